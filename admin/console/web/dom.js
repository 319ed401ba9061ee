// Builds elements, and updates the page in place so that selection and focus survive.
//
// A string always becomes a text node. Two attributes steer an update: `data-key` identifies an
// element among its siblings, and `data-own` leaves an element to the code that draws on it.

// Leaves out attributes and children that are false, null or undefined.
export function h(tag, attributes, ...children) {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(attributes)) {
    if (isShown(value)) setAttribute(element, name, value === true ? "" : value);
  }
  element.append(...flatten(children));
  return element;
}

// Makes the children of `parent` equal to `children`, with the fewest changes.
export function update(parent, ...children) {
  const selection = getSelection();
  const selected = selection.isCollapsed ? null : selection.getRangeAt(0);
  updateChildren(parent, h("div", {}, children), selected);
}

// The content policy forbids the attribute `style`, but allows the style object.
function setAttribute(element, name, value) {
  if (name === "style") element.style.cssText = value;
  else element.setAttribute(name, value);
}

function isShown(value) {
  return value !== false && value !== null && value !== undefined;
}

function flatten(children) {
  return children.flat(Infinity).filter((child) => isShown(child) && child !== "");
}

// Siblings without a key are told apart by their kind and their order.
function byIdentity(parent) {
  const nodes = new Map();
  const counts = new Map();
  for (const node of parent.childNodes) {
    const kind = `${node.nodeName} ${node.dataset?.key ?? ""}`;
    counts.set(kind, (counts.get(kind) ?? 0) + 1);
    nodes.set(`${counts.get(kind)} ${kind}`, node);
  }
  return nodes;
}

function updateChildren(parent, model, selected) {
  const present = byIdentity(parent);
  const wanted = byIdentity(model);
  for (const [identity, node] of present) {
    if (!wanted.has(identity)) node.remove();
  }
  let place = parent.firstChild;
  for (const [identity, fresh] of wanted) {
    const node = present.get(identity) ?? fresh;
    if (node !== fresh) updateNode(node, fresh, selected);
    if (node !== fresh && node !== place && isInUse(node, selected)) {
      // Moving a node drops its selection and focus, so its predecessors move instead.
      while (place !== node) {
        const next = place.nextSibling;
        parent.append(place);
        place = next;
      }
    }
    if (node === place) place = place.nextSibling;
    else parent.insertBefore(node, place);
  }
}

function isInUse(node, selected) {
  return node.contains(document.activeElement) || selected?.intersectsNode(node);
}

function updateNode(node, fresh, selected) {
  if (node.nodeType === Node.TEXT_NODE) {
    // A selected text keeps its value until the user lets go of it.
    if (node.data !== fresh.data && !selected?.intersectsNode(node)) node.data = fresh.data;
    return;
  }
  if (node.hasAttribute("data-own")) return;
  for (const name of node.getAttributeNames()) {
    // Only the user opens and closes a <details>.
    if (!fresh.hasAttribute(name) && name !== "open") node.removeAttribute(name);
  }
  for (const { name, value } of fresh.attributes) {
    if (node.getAttribute(name) !== value) setAttribute(node, name, value);
  }
  updateChildren(node, fresh, selected);
}
