// Small elements that all pages share. A tone is good, bad, warn, info or muted. Each tone has an
// icon of its own, so that colour is never the only signal.

import { h, svg } from "./dom.js";

const circle = "M8 1.75a6.25 6.25 0 1 0 0 12.5a6.25 6.25 0 0 0 0-12.5";
const iconPaths = {
  good: `${circle}M5.4 8.2l1.8 1.8l3.4-3.8`,
  bad: "M5.4 1.75h5.2l3.65 3.65v5.2l-3.65 3.65H5.4L1.75 10.6V5.4zM6 6l4 4M10 6l-4 4",
  warn: "M8 2l6.4 11.5H1.6zM8 6.6v3M8 11.5v.01",
  info: `${circle}M8 7.4v3.4M8 5.2v.01`,
  muted: `${circle}M5.5 8h5`,
  busy: "M8 1.75a6.25 6.25 0 1 1-6.25 6.25",
  chevron: "M6 4l4 4l-4 4",
  search: "M7 2.5a4.5 4.5 0 1 0 0 9a4.5 4.5 0 0 0 0-9M10.3 10.3l3.2 3.2",
  plus: "M8 3.5v9M3.5 8h9",
  minus: "M3.5 8h9",
  close: "M4 4l8 8M12 4l-8 8",
  bolt: "M9 1.75L3.5 9H7.6L7 14.25L12.5 7H8.4z",
  crown: "M2.5 5l2.9 2.6L8 3.2l2.6 4.4L13.5 5l-1.1 7.3H3.6z",
};

export function icon(name) {
  const attributes = { class: `icon icon-${name}`, viewBox: "0 0 16 16", "aria-hidden": "true" };
  return svg("svg", attributes, svg("path", { d: iconPaths[name] }));
}

export function badge(tone, text, iconName = tone) {
  return h(`span.badge.${tone}`, null, icon(iconName), text);
}

export function notice(tone, title, ...text) {
  return h(
    `div.notice.${tone}`,
    null,
    icon(tone),
    h("p", null, title && h("strong", null, title, " "), text),
  );
}

export function empty(title, ...text) {
  return h("div.empty", null, h("strong", null, title), text.length > 0 && h("p", null, text));
}

export function loading(text) {
  return h("div.empty.loading", null, icon("busy"), text);
}

export function headedTable(headings, rows) {
  return h("table", null, h("thead", null, h("tr", null, headings)), h("tbody", null, rows));
}

export function sectionHead(title, note, ...extras) {
  return h(
    "div.section-head",
    null,
    h("div", null, h("h2", null, title), note && h("p", null, note)),
    extras,
  );
}

// `pairs` is a list of [label, value]. Entries that are false are left out.
export function facts(pairs) {
  return h(
    "dl.facts",
    null,
    pairs
      .filter(Boolean)
      .map(([label, value]) => h("div", null, h("dt", null, label), h("dd", null, value))),
  );
}

// The large statement at the top of a page.
export function hero(tone, title, text, iconName = tone) {
  return h(
    `div.hero.${tone}`,
    null,
    h("div.hero-mark", null, icon(iconName)),
    h("div", null, h("h1", null, title), h("p", null, text)),
  );
}

export function disclosure(summary, content, open = false) {
  return h("details", { open }, h("summary", null, icon("chevron"), summary), content);
}

export function pageHead(title, text) {
  return h("div.page-head", null, h("h1", null, title), h("p", null, text));
}

export function searchField(label, value, oninput) {
  return h(
    "label.search",
    null,
    icon("search"),
    h("input", {
      type: "search",
      value,
      oninput,
      placeholder: label,
      "aria-label": label,
      spellcheck: "false",
    }),
  );
}
