// Small helpers for the page. Strings always become text nodes, never markup.

export const byId = (id) => document.getElementById(id);

const fill = (node, attributes, children) => {
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, value);
  node.append(...children);
  return node;
};

export const element = (tag, attributes = {}, ...children) =>
  fill(document.createElement(tag), attributes, children);

export const shape = (tag, attributes = {}, ...children) =>
  fill(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

// Leaves equal text alone, which keeps a selection and spares screen readers a repetition.
export const setText = (node, text) => {
  if (node.textContent !== text) node.textContent = text;
};

// Gives a parent one child for each key, in order. Existing children stay, and so keep the focus.
export const keyed = (parent, keys, create) => {
  const known = new Map();
  for (const child of [...parent.children]) {
    if (keys.includes(child.dataset.key)) known.set(child.dataset.key, child);
    else child.remove();
  }
  return keys.map((key, index) => {
    const child = known.get(key) ?? create(key, index);
    child.dataset.key = key;
    if (parent.children[index] !== child) parent.insertBefore(child, parent.children[index] ?? null);
    return child;
  });
};

// The members in the timeline's order, which determines their colours.
let order = [];
export const setMemberOrder = (names) => { order = names; };
export const colourOf = (name) => `var(--m${Math.max(0, order.indexOf(name)) % 7})`;
