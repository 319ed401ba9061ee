// Draws the 16,384 hash slots as a square, row by row, and maps pointer and keys to slots.

export const SIDE = 128;
export const SLOT_COUNT = SIDE * SIDE;
export const PIXELS = 6 * SIDE;

const CELL = PIXELS / SIDE;
// Five colours of the viridis scale, which readers with colour blindness can tell apart.
// console.css repeats them for the legend.
const SCALE = [[68, 1, 84], [59, 82, 139], [33, 145, 140], [94, 201, 98], [253, 231, 37]];
const UNASSIGNED = "#808080";
const MARK = "#ff5c5c";
const KEY_STEPS = {
  ArrowLeft: -1,
  ArrowRight: 1,
  ArrowUp: -SIDE,
  ArrowDown: SIDE,
  PageUp: -8 * SIDE,
  PageDown: 8 * SIDE,
  Home: -SLOT_COUNT,
  End: SLOT_COUNT,
};

function colourOf(share) {
  const position = Math.min(share, 1) * (SCALE.length - 1);
  const below = Math.min(Math.floor(position), SCALE.length - 2);
  const channels = SCALE[below].map(
    (low, channel) => Math.round(low + (position - below) * (SCALE[below + 1][channel] - low)));
  return `rgb(${channels})`;
}

function cornerOf(slot) {
  return [(slot % SIDE) * CELL, Math.floor(slot / SIDE) * CELL];
}

function ring(context, slot, radius, colour) {
  const [x, y] = cornerOf(slot);
  context.beginPath();
  context.arc(x + CELL / 2, y + CELL / 2, radius, 0, 2 * Math.PI);
  context.strokeStyle = colour;
  context.lineWidth = 3;
  context.stroke();
}

// `values` and `owners` are indexed by slot. The scale ends at `max`. White lines separate shards,
// and rings mark the slots in `marked`.
export function paint(canvas, { values, owners, max, marked, chosen }) {
  const context = canvas.getContext("2d");
  for (let slot = 0; slot < SLOT_COUNT; slot++) {
    const [x, y] = cornerOf(slot);
    context.fillStyle = owners[slot] ? colourOf(max > 0 ? values[slot] / max : 0) : UNASSIGNED;
    context.fillRect(x, y, CELL, CELL);
    context.fillStyle = "white";
    if (x > 0 && owners[slot - 1] !== owners[slot]) context.fillRect(x, y, 2, CELL);
    if (y > 0 && owners[slot - SIDE] !== owners[slot]) context.fillRect(x, y, CELL, 2);
  }
  for (const slot of marked) ring(context, slot, 2 * CELL, MARK);
  if (chosen !== null && chosen < SLOT_COUNT) ring(context, chosen, 3 * CELL, "white");
}

export function slotAtPointer(canvas, event) {
  const box = canvas.getBoundingClientRect();
  const cell = (share) => Math.max(0, Math.min(SIDE - 1, Math.floor(share * SIDE)));
  return cell((event.clientY - box.top) / box.height) * SIDE +
    cell((event.clientX - box.left) / box.width);
}

// Returns null for a key that does not move the choice.
export function slotAfterKey(slot, key) {
  if (!Object.hasOwn(KEY_STEPS, key)) return null;
  return Math.max(0, Math.min(SLOT_COUNT - 1, slot + KEY_STEPS[key]));
}
