// Builds and updates the DOM. Strings always become text nodes, so data is never parsed as HTML.

const svgNamespace = "http://www.w3.org/2000/svg";
const listeners = new WeakMap(); // element -> names of its on... properties

function fill(element, attributes, children) {
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (value === false || value === null || value === undefined) continue;
    if (name.startsWith("on")) {
      element[name] = value;
      listeners.set(element, [...(listeners.get(element) ?? []), name]);
    } else if (name === "style") {
      element.style.cssText = value; // the content security policy forbids the attribute
    } else {
      element.setAttribute(name, value === true ? "" : value);
    }
  }
  element.append(...present(children));
  return element;
}

function present(children) {
  return children.flat(Infinity).filter((child) => child || child === 0);
}

// h("a.button.small", { href }, "text", ...) creates an HTML element with classes.
export function h(selector, attributes, ...children) {
  const [tag, ...classes] = selector.split(".");
  const element = fill(document.createElement(tag), attributes, children);
  if (classes.length) element.classList.add(...classes);
  return element;
}

export function svg(tag, attributes, ...children) {
  return fill(document.createElementNS(svgNamespace, tag), attributes, children);
}

function copyAttributes(target, source) {
  for (const { name } of [...target.attributes]) {
    if (name !== "open" && !source.hasAttribute(name)) target.removeAttribute(name);
  }
  for (const { name, value } of source.attributes) {
    if (name === "open" || target.getAttribute(name) === value) continue;
    if (name === "style") target.style.cssText = value;
    else target.setAttribute(name, value);
  }
  for (const name of listeners.get(target) ?? []) target[name] = null;
  for (const name of listeners.get(source) ?? []) target[name] = source[name];
  listeners.set(target, listeners.get(source));
}

function morphChildren(parent, wanted) {
  const keyed = new Map([...parent.children].map((child) => [child.dataset.key, child]));
  let next = parent.firstChild;
  for (const node of wanted) {
    const key = node.dataset?.key;
    const old = key === undefined ? next : keyed.get(key);
    if (key !== undefined) keyed.delete(key);
    if (old?.nodeName !== node.nodeName || old.dataset?.key !== key) {
      parent.insertBefore(node, next);
      continue;
    }
    if (old === next) next = next.nextSibling;
    else parent.insertBefore(old, next);
    if (old.nodeType === Node.ELEMENT_NODE) {
      copyAttributes(old, node);
      morphChildren(old, [...node.childNodes]);
    } else if (old.data !== node.data) {
      old.data = node.data;
    }
  }
  while (next?.nextSibling) next.nextSibling.remove();
  next?.remove();
}

// Gives `parent` these children. It reuses the existing elements, so that the focus, selected text
// and open <details> survive a refresh. Elements with a data-key are matched by that key.
export function render(parent, ...children) {
  const nodes = present(children).map((child) => (child instanceof Node ? child : new Text(child)));
  morphChildren(parent, nodes);
}
