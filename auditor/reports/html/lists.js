// Long lists. A list shows its first items. The others are text in a noscript element, or compressed, until they are needed.
const all = (selector, root = document) => [...root.querySelectorAll(selector)];
const create = (tag, properties) => Object.assign(document.createElement(tag), properties);
const STEP = 100;

const lists = all("[data-list]").map((root) => {
  const body = root.querySelector("[data-items]");
  const fold = root.querySelector(":scope > details.more");
  const start = body.children.length;
  // `shown` has the items that match the filters, and is null without filters.
  const list = { root, body, fold, start, items: [...body.children], rest: "", total: start, limit: start, shown: null, button: null };
  if (fold) {
    const counts = fold.querySelector("summary").textContent.replaceAll(",", "").match(/[0-9]+/g);
    for (const count of counts) list.total += Number(count); // a title can count several kinds of items
    list.button = create("button", { type: "button", className: "more", onclick: () => showMore(list) });
    fold.replaceWith(list.button);
    labelButton(list);
  }
  return list;
});
const listIn = (root) => lists.find((list) => root?.contains(list.root));

// Returns the items that are not in the page yet, as HTML.
function readRest(list) {
  if (list.fold) list.rest = list.fold.dataset.packed ? inflate(list.fold.dataset.packed) : list.fold.querySelector("noscript").textContent;
  list.fold = null;
  return list.rest;
}

// Returns all items of a list.
function loadItems(list) {
  if (!readRest(list)) return list.items;
  const { content } = create("template", { innerHTML: list.rest });
  list.rest = "";
  const wrapper = content.querySelector(":is(tbody, ul.items, ol.causes):not(li *)") || content; // compressed items have none
  for (const item of wrapper.children) list.items.push(document.importNode(item, true));
  return list.items;
}

function draw(list) {
  const focused = document.activeElement;
  const items = list.shown || (list.limit > list.start ? loadItems(list) : list.items);
  list.body.replaceChildren(...items.slice(0, list.limit));
  addCopyButtons(list.body);
  labelButton(list);
  if (list.body.contains(focused)) focused.focus({ preventScroll: true }); // replacing an element takes its focus
}

// Shows only the items that pass a test, or all of them if the test is null. `limit` is the number to show at first.
function filterList(list, test, limit = list.start) {
  if (!test && !list.shown) return;
  list.shown = test && loadItems(list).filter(test);
  list.limit = test ? limit : list.start;
  draw(list);
}

function labelButton(list) {
  if (!list.button) return;
  const left = (list.shown ? list.shown.length : list.total) - list.limit;
  list.button.hidden = left <= 0;
  list.button.textContent = left > STEP ? `Show ${STEP} more of ${left.toLocaleString("en")}` : `Show ${left} more`;
}

// The button may disappear, so the focus moves to the first new item.
function showMore(list) {
  const first = list.limit;
  list.limit += STEP;
  draw(list);
  const item = list.body.children[first];
  moveFocus(item.querySelector("summary, a") || item);
}

function moveFocus(element, options) {
  if (element.tabIndex < 0) element.tabIndex = -1;
  element.focus(options);
}
