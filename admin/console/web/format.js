// Numbers and times as short texts. Sizes use powers of 1000, like the command line.

const exact = new Intl.NumberFormat("en");
const rounded = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

function scaled(value, units) {
  let step = 0;
  for (; value >= 999.5 && step < units.length - 1; step++) value /= 1000;
  return `${rounded.format(value)} ${units[step]}`;
}

export const count = (value) => exact.format(value);
export const amount = (value) => compact.format(value);
export const bytes = (value) => scaled(value, ["B", "kB", "MB", "GB", "TB"]);
export const micros = (value) => scaled(value, ["µs", "ms", "s"]);
export const percent = (share) => `${rounded.format(Number((100 * share).toFixed(3)))}%`;
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

export function seconds(value) {
  if (value < 120) return `${Math.round(value)} s`;
  if (value < 7200) return `${Math.round(value / 60)} min`;
  return value < 172800 ? `${Math.round(value / 3600)} h` : `${Math.round(value / 86400)} d`;
}

// The Swedish locale writes local times in the order of ISO 8601.
export const dateAndTime = (unixMillis) => new Date(unixMillis).toLocaleString("sv");
export const timeOfDay = (unixMillis) => new Date(unixMillis).toLocaleTimeString("sv");

export function ranges(list, shown = 4) {
  const texts = list.map(([first, last]) => (first === last ? first : `${first}-${last}`));
  const more = texts.length > shown ? ` and ${texts.length - shown} more` : "";
  return texts.slice(0, shown).join(", ") + more;
}
