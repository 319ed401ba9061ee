// Guards the views that show users' data. The password stays in this page's memory.

import { Refusal, get } from "./api.js";
import { callCommand, findMember, toolCommand } from "./cluster.js";
import { h } from "./dom.js";
import { command, missingMembers, note } from "./widgets.js";

// The user that the page proposes. Its rules open all views, and allow no data command.
const PROPOSED = {
  user: "console",
  password: Array.from(crypto.getRandomValues(new Uint8Array(16)),
    (byte) => byte.toString(16).padStart(2, "0")).join(""),
  rules: ["%R~*", "+info", "+serverload|hotkeys", "+slowlog|get", "+client|list"],
};

// Without this header, the browser may still send what the user gave it for http-auth.
let headers = {};
let refused = false;

function basic(user, password) {
  const bytes = new TextEncoder().encode(`${user}:${password}`);
  return `Basic ${btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(""))}`;
}

function logIn(user, password) {
  headers = { Authorization: basic(user, password) };
  refused = false;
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
    h("h2", {}, "Log in"),
    user !== null && h("p", { "class": "notice warning", "data-key": "rights" },
      `${user} may not see this view.`),
    h("p", { "data-key": "needs" },
      `This view shows users' data. Log in as a user who may ${needs}.`),
    input("User", { name: "user", value: "default", autocomplete: "username" }),
    input("Password", { name: "password", type: "password", autocomplete: "current-password" }),
    refused && h("p", { class: "notice error", role: "alert" }, "Wrong name or password."),
    h("button", { type: "submit", class: "primary" }, "Log in"),
    note("A user without a password cannot log in here.",
      !isSecureContext && " This page does not use HTTPS, so the password travels unencrypted."));
}

function proposal(cluster) {
  const definition = [PROPOSED.user, "on", `>${PROPOSED.password}`, ...PROPOSED.rules];
  const line = cluster.standalone
    ? callCommand(findMember(cluster, cluster.myself), ["ACL", "SETUSER", ...definition])
    : toolCommand(cluster, ["users", "set", ...definition]);
  return h("div", { class: "card proposal" },
    h("h2", {}, "No such user yet?"),
    h("p", {}, "This command creates one that may see all views. Its password is random, so ",
      "keep it for your next visit."),
    command(line),
    h("button", { "type": "button", "data-action": "logInAsProposed" },
      `I ran it: continue as ${PROPOSED.user}`));
}

const actions = {
  logIn: {
    reloads: true,
    submit(element, event) {
      event.preventDefault();
      const { user, password } = element.elements;
      logIn(user.value, password.value);
      password.value = "";
    },
  },
  logInAsProposed: { reloads: true, click: () => logIn(PROPOSED.user, PROPOSED.password) },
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
    isPending: ({ answer }) => answer?.measured === false,
    controls: (cluster, { login }) => login.user !== null && [
      note(`Logged in as ${login.user}`),
      headers.Authorization &&
        h("button", { "type": "button", "data-action": "logOut" }, "Log out"),
    ],
    draw: (cluster, { login, answer }) => (answer === null
      ? h("div", { "class": "cards", "data-key": "login" },
        form(needs, login.user), proposal(cluster))
      : [missingMembers(cluster, answer), draw(cluster, answer)]),
  };
}
