// Guards the views that show users' data. The password stays in this page's memory.

import { Refusal, get } from "./api.js";
import { h } from "./dom.js";
import { missingMembers, note } from "./widgets.js";

// Without this header, the browser may still send what the user gave it for http-auth.
let headers = {};
let refused = false;

function basic(user, password) {
  const bytes = new TextEncoder().encode(`${user}:${password}`);
  return `Basic ${btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""))}`;
}

// Forgets a login that the node refuses, because each further attempt would add to its ACL LOG.
async function whoAmI() {
  const sent = headers;
  const login = await get("login", sent).catch((error) => {
    if (error instanceof Refusal && sent.Authorization) return { user: null, allowed: [] };
    throw error;
  });
  if (login.user === null && sent.Authorization && sent === headers) {
    headers = {};
    refused = true;
  }
  return login;
}

function form(needs, user) {
  const input = (label, attributes) => h("label", { class: "field" }, label,
    h("input", { required: true, autocapitalize: "off", ...attributes }));
  return h("form", { "class": "card login", "data-action": "logIn" },
    user !== null && h("p", { "class": "notice warning", "data-key": "rights" },
      `${user} may not see this view.`),
    h("p", { "data-key": "needs" },
      `This view shows users' data. Log in as a user who may ${needs}.`),
    input("User", { name: "user", value: "default", autocomplete: "username" }),
    input("Password", { name: "password", type: "password", autocomplete: "current-password" }),
    refused && h("p", { class: "notice error", role: "alert" }, "Wrong name or password."),
    h("button", { type: "submit" }, "Log in"),
    note("A user without a password cannot log in here.",
      !isSecureContext && " This page does not use HTTPS, so the password travels unencrypted."));
}

const actions = {
  logIn: {
    reloads: true,
    submit(element, event) {
      event.preventDefault();
      const { user, password } = element.elements;
      headers = { Authorization: basic(user.value, password.value) };
      refused = false;
      password.value = "";
    },
  },
  logOut: { reloads: true, click: () => { headers = {}; } },
};

// Wraps a view of api/NAME. `needs` completes "a user who may ...".
export function behindLogin({ name, title, needs, draw }) {
  return {
    name,
    title,
    seconds: 5,
    actions,
    async load() {
      const login = await whoAmI();
      return { login, answer: login.allowed.includes(name) ? await get(name, headers) : null };
    },
    draw: (cluster, { login, answer }) => [
      login.user !== null && h("p", { class: "spread" }, `Logged in as ${login.user}.`,
        headers.Authorization && h("button", { "type": "button", "data-action": "logOut" },
          "Log out")),
      answer === null
        ? form(needs, login.user) : [missingMembers(cluster, answer), draw(cluster, answer)],
    ],
  };
}
