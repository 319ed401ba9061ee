// Numbers and times as short texts. As in the tool, sizes use powers of 1000 and times are in UTC.

const exact = new Intl.NumberFormat("en");
const rounded = new Intl.NumberFormat("en", { maximumSignificantDigits: 3 });
const compact = new Intl.NumberFormat("en", { notation: "compact", maximumSignificantDigits: 3 });

function scaled(value, units) {
  let step = 0;
  for (; value >= 999.5 && step < units.length - 1; step++) value /= 1000;
  return `${rounded.format(value)} ${units[step]}`;
}

export const isKnown = (value) => value !== null && value !== undefined;
export const atLeast = (text, isPartial) => (isPartial ? `≥ ${text}` : text);

export const count = (value) => exact.format(value);
export const amount = (value) => compact.format(value);
export const bytes = (value) => scaled(value, ["B", "kB", "MB", "GB", "TB"]);
export const micros = (value) => scaled(value, ["µs", "ms", "s"]);
export const percent = (share) => `${rounded.format(Number((100 * share).toFixed(3)))}%`;
export const rate = (perSecond) => `${amount(perSecond)}/s`;
export const cpu = (microsPerSecond) => percent(microsPerSecond / 1e6);
export const counted = (value, noun) => `${count(value)} ${noun}${value === 1 ? "" : "s"}`;

export function seconds(value) {
  if (value < 120) return `${Math.round(value)} s`;
  if (value < 7200) return `${Math.round(value / 60)} min`;
  return value < 172800 ? `${Math.round(value / 3600)} h` : `${Math.round(value / 86400)} d`;
}

export const age = (unixMillis, nowMillis) => seconds(Math.max(0, nowMillis - unixMillis) / 1e3);

const iso = (unixMillis) => new Date(unixMillis).toISOString();
export const clock = (unixMillis) => iso(unixMillis).slice(11, 19);
export const timeOfDay = (unixMillis) => `${clock(unixMillis)} UTC`;
export const dateAndTime = (millis) => `${iso(millis).slice(0, 10)} ${timeOfDay(millis)}`;

export function ranges(list) {
  return list.map(([first, last]) => (first === last ? first : `${first}-${last}`)).join(", ");
}
