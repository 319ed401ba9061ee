// Reads the JSON under api/, and the metrics, from the node that served the page.

const TIMEOUT_MS = 8000;
const RETRY_MS = 250;

export class Refusal extends Error {}

// The page's own URL may hold a password, which fetch() refuses.
const urlOf = (path) => new URL(path, location.origin + location.pathname);

// The node answers 202 while it is asking the other members.
export async function get(path, headers = {}) {
  const url = urlOf(`api/${path}`);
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

// Returns the node's id as `node`, and each metric without labels by its name without "slotmesh_".
// Returns null after a failure, because a proxy may withhold the metrics.
export async function getMetrics() {
  const text = await fetch(urlOf("metrics"), { signal: AbortSignal.timeout(TIMEOUT_MS) })
    .then((response) => (response.ok ? response.text() : "")).catch(() => "");
  const node = text.match(/^slotmesh_build_info\{.*\bnode="(\w*)"/m)?.[1];
  if (node === undefined) return null;
  const values = [...text.matchAll(/^slotmesh_(\w+) (\S+)$/gm)];
  return { ...Object.fromEntries(values.map(([, name, value]) => [name, Number(value)])), node };
}
