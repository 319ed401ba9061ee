// Drives one page of Debian's Chromium for harness/browser.py.
//
// Each line of the input is a JSON list of an action and its arguments. Each gets one line with
// {"result": ...} or {"error": "..."}.
"use strict";

const readline = require("node:readline");
const axe = require("axe-core");
const { chromium } = require("playwright-core");

const WAIT_MS = 60000;
// The browser reaches nothing but loopback. The other name stands for a host without HTTPS.
const HOST_RULES = "MAP console.test 127.0.0.1, MAP * ~NOTFOUND, EXCLUDE 127.0.0.1";

class Driver {
  #page = null;
  #session = null;
  #problems = [];

  constructor(browser) {
    this.browser = browser;
  }

  // `options` are those of a Playwright context. `answers` replaces the JSON of some paths.
  async open(url, options, answers) {
    await this.#page?.context().close();
    const context = await this.browser.newContext(options);
    context.setDefaultTimeout(WAIT_MS);
    const page = (this.#page = await context.newPage());
    this.#session = await context.newCDPSession(page);
    page.on("console", (message) => {
      if (["error", "warning"].includes(message.type())) this.#problems.push(message.text());
    });
    page.on("pageerror", (error) => this.#problems.push(error.stack));
    page.on("request", (request) => {
      if (new URL(request.url()).host !== new URL(url).host) this.#problems.push(request.url());
    });
    for (const [path, json] of Object.entries(answers)) {
      await page.route(`**/${path}`, (route) => route.fulfill({ json }));
    }
    await page.goto(url);
  }

  // The debugger's own evaluation is exempt from the page's content policy.
  async evaluate(expression) {
    const { result, exceptionDetails } = await this.#session.send(
      "Runtime.evaluate", { expression, awaitPromise: true, returnByValue: true });
    if (exceptionDetails) throw new Error(exceptionDetails.exception.description);
    return result.value;
  }

  async violations() {
    if (!(await this.evaluate("'axe' in window"))) await this.evaluate(`${axe.source}; null`);
    return this.evaluate(`axe.run({ preload: false, resultTypes: ["violations"] }).then(
      ({ violations }) => violations.map((one) => one.id + ": " + one.nodes[0].html))`);
  }

  problems() {
    return this.#problems.splice(0);
  }

  click(selector) {
    return this.#page.click(selector);
  }

  press(key) {
    return this.#page.keyboard.press(key);
  }

  type(text) {
    return this.#page.keyboard.type(text);
  }

  select(selector, index) {
    return this.#page.selectOption(selector, { index });
  }

  async screenshot(path) {
    await this.#page.screenshot({ path, fullPage: true, caret: "initial" });
  }
}

async function main() {
  const browser = await chromium.launch(
    { executablePath: "/usr/bin/chromium", args: [`--host-resolver-rules=${HOST_RULES}`] });
  const driver = new Driver(browser);
  for await (const line of readline.createInterface({ input: process.stdin })) {
    const [action, ...words] = JSON.parse(line);
    try {
      console.log(JSON.stringify({ result: (await driver[action](...words)) ?? null }));
    } catch (error) {
      console.log(JSON.stringify({ error: error.stack }));
    }
  }
  await browser.close();
}

main();
