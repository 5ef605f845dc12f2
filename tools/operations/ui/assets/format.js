// Formats numbers and times, and has a few functions on lists.

export function count(number) {
  return Math.round(number).toLocaleString("en-US");
}

export function plural(number, one, many = `${one}s`) {
  return `${count(number)} ${number === 1 ? one : many}`;
}

// 0.042 -> "42 µs", 1310 -> "1.3 s", 150000 -> "2 min 30 s"
export function duration(ms) {
  if (ms === null || ms === undefined) return "–";
  const short = (value) => (value < 9.95 ? value.toFixed(1) : value.toFixed(0));
  if (ms === 0) return "0 ms";
  if (ms < 0.0995) return `${Math.max(1, Math.round(ms * 1000))} µs`;
  if (ms < 999.5) return `${short(ms)} ms`;
  if (ms < 59_500) return `${short(ms / 1000)} s`;
  const seconds = Math.round(ms / 1000);
  const both = (large, unit, small, smallUnit) =>
    `${Math.floor(large)} ${unit}${small >= 1 ? ` ${Math.floor(small)} ${smallUnit}` : ""}`;
  if (seconds < 3600) return both(seconds / 60, "min", seconds % 60, "s");
  if (seconds < 172_800) return both(seconds / 3600, "h", (seconds % 3600) / 60, "min");
  return `${Math.floor(seconds / 86_400)} days`;
}

// A time since the start of a run: 94120.5 -> "1:34.121" with three decimals.
export function offset(ms, decimals = 0) {
  const seconds = Number((Math.abs(ms) / 1000).toFixed(decimals));
  const rest = (seconds % 60).toFixed(decimals).padStart(decimals ? decimals + 3 : 2, "0");
  return `${ms < 0 ? "−" : ""}${Math.floor(seconds / 60)}:${rest}`;
}

export function dateAndTime(text) {
  return new Date(text).toLocaleString(undefined, { dateStyle: "medium", timeStyle: "short" });
}

// ["a", "b", "c"] -> "a, b and c"
export function listed(names) {
  return names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1)}`;
}

export function capitalized(text) {
  return text.charAt(0).toUpperCase() + text.slice(1);
}

export function sentence(text) {
  return /[.!?]$/.test(text) ? text : `${text}.`;
}

export function sum(numbers) {
  return numbers.reduce((total, number) => total + number, 0);
}

export function clamp(value, low, high) {
  return Math.min(Math.max(value, low), high);
}
