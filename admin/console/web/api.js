// Reads the JSON under api/ from the node that served the page.

const TIMEOUT_MS = 8000;
const RETRY_MS = 250;

export class Refusal extends Error {}

// The node answers 202 while it is asking the other members.
export async function get(path, headers = {}) {
  // The page's own URL may hold a password, which fetch() refuses.
  const url = new URL(`api/${path}`, location.origin + location.pathname);
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  for (;;) {
    const response = await fetch(url, { headers, signal });
    if (!response.ok) {
      throw new Refusal((await response.text()).trim() || `HTTP status ${response.status}`);
    }
    const answer = await response.json();
    if (response.status !== 202) return answer;
    await new Promise((resolve) => setTimeout(resolve, RETRY_MS));
  }
}
