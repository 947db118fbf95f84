// The filters. The search and the service apply to problems, questions and results, the other filters only to results.
const form = document.getElementById("search");
const banner = document.getElementById("filtered");
// Label of a service -> the numbers of its groups. `data-in` has the groups that an item affects (see affected.py).
const services = new Map(JSON.parse(document.getElementById("index").textContent).map(([label, groups]) => [label, new Set(groups.map(String))]));
const FIELDS = ["service", "q", "severity", "section", "framework"];
const SEVERITIES = ["low", "medium", "high", "critical"];
const NAMES_SHOWN = 1000;
const PROBLEMS_SHOWN = 25;
const PROBLEMS_OPEN = 3;
const counted = (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

const [problemList, viewList, containerList] = ["fixes", "services", "containers"].map((id) => listIn(document.getElementById(id)));
const problemHeading = document.getElementById("h-fixes");
const unfiltered = { title: document.title, heading: problemHeading.textContent };
const sheets = all(".sheet").map((el) => {
  const where = el.querySelector(".where");
  const counts = el.querySelector(".counts");
  return {
    el, where, counts, first: [...where.childNodes], tally: counts.textContent,
    heading: [...el.querySelector("h4").childNodes],
    section: el.dataset.sec,
    severity: SEVERITIES.indexOf(el.dataset.sev),
    frameworks: el.dataset.fw ? el.dataset.fw.split("\n") : [],
    head: el.querySelector("h4").textContent.toLowerCase(),
    list: listIn(el),
    names: all(".names > pre", el).map((pre) => ({ pre, fold: pre.parentElement, lines: null, open: pre.parentElement.open })),
  };
});

function readFilters() {
  const state = new URLSearchParams();
  const status = all(".chip[aria-pressed=true]").map((chip) => chip.dataset.status);
  if (status.length) state.set("status", status.join(","));
  for (const field of FIELDS) if (form.elements[field].value.trim()) state.set(field, form.elements[field].value.trim());
  return state;
}

function setFilters(state) {
  const status = (state.get("status") || "").split(",");
  for (const chip of all(".chip")) chip.ariaPressed = String(status.includes(chip.dataset.status));
  for (const field of FIELDS) {
    form.elements[field].value = state.get(field) || "";
    if (form.elements[field].selectedIndex === -1) form.elements[field].value = "";
  }
  applyFilters();
  const service = state.get("service");
  if (service && !services.has(service)) showBanner(`This report has no service "${service}". It shows all services.`);
}

function applyFilters() {
  const state = readFilters();
  const service = state.get("service");
  const want = {
    service,
    words: (state.get("q") || "").toLowerCase().split(/\s+/).filter(Boolean),
    status: state.get("status")?.split(","),
    severity: SEVERITIES.indexOf(state.get("severity")),
    section: state.get("section"),
    framework: state.get("framework"),
    affects: (item) => !service || item.dataset.in.split(" ").some((group) => services.get(service).has(group)),
  };
  for (const part of all(".overall")) part.hidden = Boolean(service); // these parts are about the whole audit
  if (viewList) filterList(viewList, service ? (view) => view.querySelector("h2 bdi").textContent === service : null, 1);
  filterQuestions(want);
  const problems = filterProblems(want);
  const results = filterResults(want, state.size > 0);
  if (containerList) filterList(containerList, want.words.length ? (row) => contains(textOf(row), want.words) : null, STEP);

  const needsResults = state.size > Number(Boolean(service)); // a service alone leaves the details closed
  if (needsResults) for (const fold of all("#details > .closed, .group > .closed")) fold.open = true;
  const names = [...state].map(([field, value]) => nameFilter(field, value)).join(", ");
  document.querySelector(".hits").textContent = state.size ? results : "";
  document.body.classList.toggle("filtered", state.size > 0);
  document.title = service ? `${service}: ${unfiltered.title}` : unfiltered.title;
  showBanner(state.size ? `${names}: ${[problems, needsResults && results].filter(Boolean).join("; ")}` : "");
}

function nameFilter(field, value) {
  if (field === "service") return value;
  if (field === "q") return `Search "${value}"`;
  return field === "status" ? `Status ${value}` : `${form.elements[field].labels[0].firstChild.textContent} ${form.elements[field].selectedOptions[0].text}`;
}

function showBanner(text) {
  banner.querySelector("[role=status]").textContent = text;
  banner.querySelector("button").hidden = !text;
}

// Returns the text that the search covers: that of the parts of an item, or else all of it.
const texts = new WeakMap();
function textOf(item, parts) {
  if (!texts.has(item)) texts.set(item, (parts ? all(parts, item) : [item]).map((part) => part.textContent).join("\n").toLowerCase());
  return texts.get(item);
}
const textOfResult = (item) => textOf(item, ".subject, .msg, .at, .fix p, .fix pre");
const textOfProblem = (item) => textOf(item, ":is(h3, .part summary, .at, .key, .todo, pre, .resolved li, .resolved a):not(.own *)");
const contains = (text, words) => words.every((word) => text.includes(word));

function filterQuestions(want) {
  // A question without results, such as an assumption about the whole audit, concerns each service.
  for (const item of all("#questions li")) item.hidden = !((!item.dataset.in || want.affects(item)) && contains(textOf(item), want.words));
  for (const part of all("#questions, #questions details")) {
    part.hidden = !part.querySelector("li:not([hidden])");
    if (want.words.length && part.matches("details")) part.open = true;
  }
}

// Returns how many problems match, as text. It is empty if no filter applies to problems.
function filterProblems(want) {
  const isFiltered = Boolean(want.service || want.words.length);
  const results = isFiltered ? sheets.flatMap((sheet) => (sheet.list ? loadItems(sheet.list) : [])) : [];
  const byProblem = Map.groupBy(results, (item) => item.dataset.problem);
  const resultsOf = (item) => byProblem.get(item.querySelector(".remedy").id) || [];
  // A problem shows only its first findings, but the search covers all of them.
  const readText = (item) => [textOfProblem(item), ...resultsOf(item).map(textOfResult)].join("\n");
  const matches = (item) => want.affects(item) && (!want.words.length || contains(readText(item), want.words));
  const wasFiltered = Boolean(problemList?.shown);
  if (problemList) filterList(problemList, isFiltered ? matches : null, PROBLEMS_SHOWN);
  const found = problemList ? problemList.shown || problemList.items : [];
  for (const [position, item] of isFiltered || wasFiltered ? found.entries() : []) {
    item.firstElementChild.open = position < PROBLEMS_OPEN;
    showOwnFinding(item.querySelector(".remedy"), resultsOf(item), want);
  }

  const count = (items) => items.filter((item) => !item.matches(".advice")).length;
  const advice = found.length - count(found);
  const summary = `${count(found).toLocaleString("en")} of ${counted(count(problemList?.items || []), "problem")}${advice ? `, and ${advice} as advice` : ""}`;
  problemHeading.textContent = isFiltered ? summary : unfiltered.heading;
  const note = want.words.length ? "No problem matches the search." : "No problem affects this service.";
  Object.assign(document.getElementById("no-problem"), { hidden: !isFiltered || found.length > 0, textContent: note });
  return isFiltered ? summary : "";
}

// A problem that several services share can begin with the finding of another service. The own finding then comes first.
function showOwnFinding(remedy, results, want) {
  remedy.querySelector(".own")?.remove();
  const result = !want.affects(remedy) && results.find(want.affects);
  if (!result) return;
  const own = create("div", { className: "own" });
  const [message, location] = [".msg", "figure"].map((part) => result.querySelector(part).cloneNode(true));
  own.append(create("b", { textContent: `For ${want.service}: ` }), ...message.childNodes, location);
  remedy.prepend(own);
  addCopyButtons(own);
}

// Returns how many results match, as text.
function filterResults(want, isActive) {
  const inFramework = (key) => (want.framework.endsWith("/") ? key.startsWith(want.framework) : key === want.framework);
  let results = 0;
  const left = [];
  for (const sheet of sheets) {
    const isWanted = sheet.severity >= want.severity && (!want.section || sheet.section === want.section) && (!want.framework || sheet.frameworks.some(inFramework));
    const found = isWanted ? filterControl(sheet, want) : 0;
    sheet.el.hidden = !found;
    results += found;
    if (found) left.push(sheet);
    if (sheet.opened) sheet.el.open = sheet.opened = false;
  }
  if (isActive && left.length === 1 && !left[0].el.open) left[0].el.open = left[0].opened = true;
  for (const group of all(".group")) group.hidden = all(".sheet", group).every((sheet) => sheet.hidden);
  document.getElementById("none").hidden = left.length > 0;
  return `${counted(results, "result")} in ${counted(left.length, "control")}${want.service ? ", without passed results" : ""}`;
}

// Returns how many results of a control match, and shows only these.
function filterControl(sheet, want) {
  const isFiltered = Boolean(want.words.length || want.status || want.service);
  const words = want.words.filter((word) => !sheet.head.includes(word));
  const { list } = sheet;
  let total = 0;
  let found = 0;
  if (list) {
    const hasStatus = (item) => !want.status || want.status.some((status) => item.classList.contains(status));
    filterList(list, isFiltered ? (item) => hasStatus(item) && want.affects(item) && contains(textOfResult(item), words) : null);
    total = list.total;
    found = list.shown ? list.shown.length : total;
    list.root.hidden = !found;
  }
  for (const entry of sheet.names) {
    const lines = readNames(entry);
    const isWanted = !want.service && (!want.status || want.status.includes(entry.fold.dataset.st));
    const kept = isWanted ? lines.filter((line) => contains(line.toLowerCase(), words)) : [];
    total += lines.length;
    found += kept.length;
    showNames(entry, kept, isFiltered);
  }
  const first = list?.shown?.[0];
  const title = sheet.el.dataset.title; // replaces the risk if the filter leaves no finding
  if (title) sheet.el.querySelector("h4").replaceChildren(...(isFiltered && !first ? [`${title} `, sheet.heading.at(-1)] : sheet.heading));
  sheet.counts.textContent = isFiltered ? `${found.toLocaleString("en")} of ${counted(total, "result")}` : sheet.tally;
  const where = first ? all("summary .id > *", first).map((part) => part.cloneNode(true)) : [];
  sheet.where.replaceChildren(...(isFiltered ? where : sheet.first));
  return found;
}

// Returns the lines of a list of passed results.
function readNames(entry) {
  const { pre } = entry;
  if (pre.dataset.packed) pre.textContent = inflate(pre.dataset.packed);
  delete pre.dataset.packed;
  return (entry.lines ??= pre.textContent.split("\n"));
}

function showNames(entry, lines, isFiltered) {
  const more = isFiltered ? lines.length - NAMES_SHOWN : 0;
  const text = (more > 0 ? [...lines.slice(0, NAMES_SHOWN), `and ${more.toLocaleString("en")} more`] : lines).join("\n");
  if (entry.pre.textContent !== text) entry.pre.textContent = text;
  entry.fold.hidden = !lines.length;
  entry.fold.open = entry.open || (lines.length < entry.lines.length && lines.length <= 50);
}
