// Connects the page to its address, and prepares it for printing.
// The filters are in the fragment of the address, so that a link contains them and the back button restores them.
const FILTER = /^(status|service|q|severity|section|framework)=/;
let timer = 0;
let wasTyping = false;

function saveFilters(isTyping = false) {
  applyFilters();
  const hash = readFilters().size ? `#${readFilters()}` : "";
  if (hash !== location.hash) history[isTyping && wasTyping ? "replaceState" : "pushState"](null, "", hash || location.pathname + location.search);
  wasTyping = isTyping;
}

// Shows what the address contains: filters, or a part of the page.
function follow() {
  clearTimeout(timer); // pending input belongs to the previous address
  wasTyping = false;
  const fragment = location.hash.slice(1);
  if (fragment && !FILTER.test(fragment)) {
    showPart(fragment);
    return;
  }
  const previous = form.elements.service.value;
  setFilters(new URLSearchParams(fragment));
  const service = form.elements.service.value;
  if (service && service !== previous) {
    scrollTo(0, 0);
    moveFocus(viewList.body.querySelector("h2"), { preventScroll: true });
  } else if (previous && !service) {
    moveFocus(all("#readiness tbody th a").find((link) => link.textContent === previous) || form.elements.service);
  } else if (!document.activeElement.checkVisibility() || document.activeElement === document.body) {
    moveFocus(document.getElementById("main"), { preventScroll: true });
  }
}

// Opens a part of the page. The filters stay unless they hide it, and the history remembers them for the back button.
function showPart(id) {
  if (history.state && history.state.filters !== String(readFilters())) setFilters(new URLSearchParams(history.state.filters));
  const hasPart = (item) => item.id === id || item.querySelector(`[id="${CSS.escape(id)}"]`);
  const list = lists.find((each) => each.items.some(hasPart) || (!document.getElementById(id) && readRest(each).includes(`id="${id}"`)));
  if (!list && !document.getElementById(id)) return;
  const isHidden = (list ? list.root : document.getElementById(id)).closest("[hidden]");
  if (isHidden || (list?.shown && !list.shown.some(hasPart))) setFilters(new URLSearchParams());
  history.replaceState({ filters: String(readFilters()) }, "");
  if (!document.getElementById(id)) {
    list.limit = (list.shown || loadItems(list)).findIndex(hasPart) + 1;
    draw(list);
  }
  const target = document.getElementById(id);
  for (let fold = target.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
  for (const fold of all(":scope > .closed", target)) fold.open = true;
  const head = target.matches("details > div") ? target.previousElementSibling : target;
  head.scrollIntoView();
  moveFocus(head, { preventScroll: true });
}

function addSelfLink(found) {
  if (found && !found.querySelector(".self")) found.append(create("a", { className: "self", href: `#${found.id}`, textContent: "Link to this result" }));
}

for (const label of services.keys()) form.elements.service.add(new Option(label, label));
for (const part of all("#search, .filters")) part.hidden = false;
document.body.classList.add("scripted");
addCopyButtons(document);
all("[open] > .found").forEach(addSelfLink);
setTimeout(() => { for (const sheet of sheets) sheet.names.forEach(readNames); }); // after the page is shown

document.addEventListener("input", (event) => {
  const isTyping = event.target.name === "q";
  clearTimeout(timer);
  timer = setTimeout(() => saveFilters(isTyping), isTyping ? 150 : 0);
});
form.addEventListener("submit", (event) => { event.preventDefault(); saveFilters(); });
form.addEventListener("reset", (event) => {
  event.preventDefault();
  setFilters(new URLSearchParams());
  saveFilters();
  form.elements.q.focus();
});
for (const chip of all(".chip")) {
  chip.addEventListener("click", () => { chip.ariaPressed = String(chip.ariaPressed !== "true"); saveFilters(); });
}
for (const link of all("a[data-section]")) {
  link.addEventListener("click", (event) => {
    event.preventDefault();
    setFilters(new URLSearchParams({ section: link.dataset.section }));
    saveFilters();
    document.getElementById("findings").scrollIntoView();
    form.elements.section.focus({ preventScroll: true });
  });
}
document.addEventListener("toggle", (event) => { if (event.target.open) addSelfLink(event.target.querySelector(":scope > .found")); }, true);
addEventListener("hashchange", follow);
document.addEventListener("click", (event) => {
  const link = event.target.closest('a[href^="#"]');
  if (link && !event.defaultPrevented && link.hash === location.hash) follow(); // the browser sends no event if the address does not change
});

// A printed page has all items of its lists. page.css opens the sections without JavaScript, but only in newer browsers.
const printed = lists.filter((list) => list.root.closest(".sheet, #readiness, #services, #fixes"));
let beforePrint = { limits: [], closed: [] };
addEventListener("beforeprint", () => {
  const limits = printed.map((list) => list.limit);
  for (const list of printed) { list.limit = Infinity; draw(list); }
  beforePrint = { limits, closed: all(":is(.closed, .filtered .causes > li > details):not([open])") };
  for (const fold of beforePrint.closed) fold.open = true;
});
addEventListener("afterprint", () => {
  beforePrint.limits.forEach((limit, position) => { printed[position].limit = limit; draw(printed[position]); });
  for (const fold of beforePrint.closed) fold.open = false;
});

if (location.hash.length > 1) follow();
if (readFilters().size && !form.elements.q.value && !form.elements.service.value) document.getElementById("findings").scrollIntoView();
