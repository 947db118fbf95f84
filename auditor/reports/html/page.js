(() => {
  "use strict";
  const all = (selector, root = document) => [...root.querySelectorAll(selector)];
  const form = document.querySelector(".filters");
  const names = JSON.parse(document.getElementById("index").textContent);
  const STEP = 100;
  const NAMES_SHOWN = 1000;
  const SEVERITIES = ["low", "medium", "high", "critical"];
  const counted = (count, one) => `${count.toLocaleString("en")} ${one}${count === 1 ? "" : "s"}`;

  // A list shows its first items; the others are text in a noscript element, or compressed, until they are requested.
  const lists = all("[data-list]").map((root) => {
    const body = root.querySelector("[data-items]");
    const list = { root, body, items: [...body.children], fold: null, rest: "", total: body.children.length, limit: body.children.length, button: null };
    const fold = root.querySelector(":scope > details.more");
    if (fold) {
      list.fold = fold;
      const counts = fold.querySelector("summary").textContent.replaceAll(",", "").match(/[0-9]+/g);
      for (const count of counts) list.total += Number(count); // a title can count several kinds of items
      list.button = document.createElement("button");
      list.button.type = "button";
      list.button.className = "more";
      list.button.addEventListener("click", () => { list.limit += STEP; draw(list); });
      fold.replaceWith(list.button);
    }
    list.start = list.limit;
    list.shown = null; // the items that the filter leaves; null: all
    label(list, list.total - list.limit);
    return list;
  });

  // The items that are not in the page yet, as HTML.
  function rest(list) {
    if (list.fold) list.rest = list.fold.dataset.packed ? inflate(list.fold.dataset.packed) : list.fold.querySelector("noscript").textContent;
    list.fold = null;
    return list.rest;
  }
  function unfold(list) {
    const held = rest(list);
    if (!held) return;
    const holder = document.createElement("template");
    holder.innerHTML = held;
    list.rest = "";
    const found = all("tbody > tr, ul.items > li, ol.causes > li", holder.content);
    list.items.push(...(found.length ? found : [...holder.content.children]).map((item) => document.importNode(item, true)));
    for (const item of list.items) if (item.matches("tr[data-in]")) narrowing(item);
    if (list.root.closest("#fixes")) for (const item of list.items) all("pre.paste", item).forEach(addCopyButton);
  }
  function draw(list) {
    if (list.root.closest("#readiness")) closePath();
    if (list.limit > list.start || list.shown) unfold(list);
    const items = list.shown || list.items;
    list.body.replaceChildren(...items.slice(0, list.limit));
    markOpeners(list.body);
    label(list, (list.shown ? items.length : list.total) - list.limit);
  }
  function label(list, left) {
    if (!list.button) return;
    list.button.hidden = left <= 0;
    list.button.textContent = left > STEP ? `Show ${STEP} more of ${left.toLocaleString("en")}` : `Show ${left} more`;
  }

  const byRoot = new Map(lists.map((list) => [list.root, list]));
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
      list: byRoot.get(el.querySelector("[data-list]")) || null,
      names: all("pre[data-runs]", el).map((pre) => ({ pre, fold: pre.parentElement, lines: null, open: pre.parentElement.open })),
    };
  });
  const byControl = new Map(sheets.map((sheet) => [sheet.el.querySelector(".body").id.slice(2), sheet]));

  // The lines of a list of names and the container of each: "3x2 5" is two of container 3, one of 5.
  function named({ pre }) {
    if (pre.dataset.packed) pre.textContent = inflate(pre.dataset.packed);
    delete pre.dataset.packed;
  }
  function lines(entry) {
    if (entry.lines) return entry.lines;
    named(entry);
    const whose = [];
    for (const run of entry.pre.dataset.runs.split(" ")) {
      const [number, length] = run.split("x");
      for (let n = 0; n < Number(length || 1); n++) whose.push(number);
    }
    entry.text = entry.pre.textContent;
    entry.lines = entry.text.split("\n").map((line, n) => ({ line, lower: line.toLowerCase(), inside: whose[n] }));
    return entry.lines;
  }
  // The search covers resources, messages and locations.
  const lower = new WeakMap();
  function words(item) {
    if (!lower.has(item)) lower.set(item, all(".subject, .msg, .at", item).map((part) => part.textContent).join("\n").toLowerCase());
    return lower.get(item);
  }

  const wanted = () => ({
    words: form.elements.q.value.toLowerCase().split(/\s+/).filter(Boolean),
    status: all(".chip[aria-pressed=true]", form).map((chip) => chip.dataset.status),
    severity: SEVERITIES.indexOf(form.elements.severity.value),
    section: form.elements.section.value,
    inside: form.elements.in.value,
    framework: form.elements.framework.value,
  });

  function apply() {
    const want = wanted();
    const fine = Boolean(want.words.length || want.status.length || want.inside);
    const active = Boolean(fine || want.severity >= 0 || want.section || want.framework);
    let results = 0;
    const left = [];
    for (const sheet of sheets) {
      const asked = sheet.severity >= want.severity && (!want.section || sheet.section === want.section)
        && (!want.framework || sheet.frameworks.some((key) => (want.framework.endsWith("/") ? key.startsWith(want.framework) : key === want.framework)));
      const found = asked ? filter(sheet, want, fine) : 0;
      sheet.el.hidden = !found;
      results += found;
      if (found) left.push(sheet);
      if (sheet.opened) sheet.el.open = sheet.opened = false;
    }
    if (active && left.length === 1 && !left[0].el.open) left[0].el.open = left[0].opened = true;
    for (const group of all(".group")) group.hidden = all(".sheet", group).every((sheet) => sheet.hidden);
    for (const fold of all(".group > .closed")) fold.open = fold.open || active;
    overview(want, active);
    document.body.classList.toggle("filtered", active);
    document.getElementById("none").hidden = left.length > 0;
    form.querySelector("[role=status]").textContent = active ? `${counted(results, "result")} in ${counted(left.length, "control")}` : "";
    form.querySelector("[type=reset]").hidden = !active;
  }

  // Returns how many results of a control match, and shows only these.
  function filter(sheet, want, fine) {
    const missing = want.words.filter((word) => !sheet.head.includes(word));
    const has = (text) => missing.every((word) => text.includes(word));
    let total = 0;
    let found = 0;
    let first = null;
    if (sheet.list) {
      const list = sheet.list;
      if (fine) unfold(list);
      const items = fine ? list.items.filter((item) => (!want.status.length || want.status.some((status) => item.classList.contains(status)))
        && (!want.inside || item.dataset.in === want.inside) && has(words(item))) : null;
      if (items || list.shown) { list.shown = items; list.limit = list.start; draw(list); }
      total += list.total;
      found += items ? items.length : list.total;
      first = items && items[0];
      list.root.hidden = Boolean(items) && !items.length;
    }
    for (const entry of sheet.names) {
      const every = lines(entry);
      const status = !want.status.length || want.status.includes(entry.fold.dataset.st);
      const kept = !status ? [] : fine ? every.filter((line) => (!want.inside || line.inside === want.inside) && has(line.lower)) : every;
      total += every.length;
      found += kept.length;
      entry.fold.hidden = !kept.length;
      const more = kept.length - NAMES_SHOWN;
      const text = fine ? kept.slice(0, NAMES_SHOWN).map((line) => line.line).join("\n") + (more > 0 ? `\nand ${more.toLocaleString("en")} more` : "") : entry.text;
      if (entry.pre.textContent !== text) entry.pre.textContent = text;
      entry.fold.open = entry.open || (fine && kept.length < every.length && kept.length <= 50);
    }
    const title = sheet.el.dataset.title; // replaces the risk if the filter leaves no finding
    if (title) sheet.el.querySelector("h4").replaceChildren(...(fine && !first ? [`${title} `, sheet.heading.at(-1)] : sheet.heading));
    sheet.counts.textContent = fine ? `${found.toLocaleString("en")} of ${counted(total, "result")}` : sheet.tally;
    sheet.where.replaceChildren(...(!fine ? sheet.first : first ? all("summary .id > *", first).map((part) => part.cloneNode(true)) : []));
    return found;
  }

  function overview(want, active) {
    for (const row of all("tr[data-row]")) row.hidden = active && (byControl.get(row.dataset.row)?.el.hidden ?? true);
    for (const body of all(".matrix tbody")) {
      const rows = all("tr[data-row]", body);
      if (rows.length) body.hidden = rows.every((row) => row.hidden);
    }
    const list = byRoot.get(document.querySelector("#overview [data-list]"));
    if (!list || (!want.inside && !list.shown)) return;
    unfold(list);
    list.shown = want.inside ? list.items.filter((item) => item.dataset.in === want.inside) : null;
    draw(list);
  }

  // The filters are in the fragment of the address, so that a link contains them and the back button restores them.
  const FIELDS = ["q", "severity", "section", "in", "framework"];
  const filtered = () => /^#(q|status|severity|section|in|framework)=/.test(location.hash);
  let typing = false;
  function changed(typed = false) {
    apply();
    const state = new URLSearchParams();
    const status = wanted().status;
    if (status.length) state.set("status", status.join(","));
    for (const field of FIELDS) {
      const value = form.elements[field].value.trim();
      if (value) state.set(field, field === "in" ? names[Number(value)] : value);
    }
    const hash = state.toString() && "#" + state;
    if (hash !== location.hash) history[typed && typing ? "replaceState" : "pushState"](null, "", hash || location.pathname + location.search);
    typing = typed;
  }
  function set(state) {
    const status = (state.get("status") || "").split(",");
    for (const chip of all(".chip", form)) chip.setAttribute("aria-pressed", String(status.includes(chip.dataset.status)));
    for (const field of FIELDS) {
      const value = state.get(field) || "";
      form.elements[field].value = field === "in" && value ? String(names.indexOf(value)) : value;
      if (form.elements[field].selectedIndex === -1) form.elements[field].value = "";
    }
    typing = false;
  }

  // Shows what the address contains: filters, or a part of the page.
  let timer = 0;
  function follow() {
    clearTimeout(timer); // pending input belongs to the previous address
    const id = location.hash.slice(1);
    if (filtered() || !id) {
      set(new URLSearchParams(id));
      apply();
      return;
    }
    const inside = (item) => item.id === id || item.querySelector(`[id="${CSS.escape(id)}"]`);
    let target = document.getElementById(id);
    let list = lists.find((one) => one.items.some(inside));
    if (!target && !list) {
      list = lists.find((one) => rest(one).includes(`id="${id}"`));
      if (list) unfold(list);
    }
    if (!target && !list) return;
    if (!target || target.closest("[hidden]")) {
      set(new URLSearchParams());
      apply();
    }
    if (list && !document.getElementById(id)) {
      list.limit = Math.max(list.limit, list.items.findIndex(inside) + 1);
      draw(list);
    }
    target = document.getElementById(id);
    for (let fold = target.closest("details"); fold; fold = fold.parentElement.closest("details")) fold.open = true;
    for (const fold of all(":scope > .closed", target)) fold.open = true;
    target.scrollIntoView();
    const head = target.matches("details > div") ? target.previousElementSibling : target;
    if (head === target) head.tabIndex = -1;
    head.focus({ preventScroll: true });
  }

  function narrowing(row) {
    const head = row.querySelector("th");
    if (head.querySelector("button")) return;
    const button = document.createElement("button");
    button.type = "button";
    button.className = "link";
    button.title = "Show only this one";
    button.append(...head.childNodes);
    button.addEventListener("click", () => { set(new URLSearchParams({ in: names[Number(row.dataset.in)] })); changed(); form.scrollIntoView(); });
    head.append(button);
  }

  setTimeout(() => { for (const sheet of sheets) sheet.names.forEach(named); }); // after the page is shown
  names.forEach((name, number) => form.elements.in.add(new Option(name, String(number))));
  for (const row of all("tr[data-in]")) narrowing(row);
  form.hidden = false;
  form.addEventListener("input", (event) => {
    const typed = event.target.name === "q";
    clearTimeout(timer);
    timer = setTimeout(() => changed(typed), typed ? 150 : 0);
  });
  form.addEventListener("submit", (event) => { event.preventDefault(); changed(); });
  form.addEventListener("reset", (event) => { event.preventDefault(); set(new URLSearchParams()); changed(); form.elements.q.focus(); });
  for (const chip of all(".chip", form)) {
    chip.addEventListener("click", () => { chip.setAttribute("aria-pressed", String(chip.getAttribute("aria-pressed") !== "true")); changed(); });
  }
  function share(found) {
    if (!found || found.querySelector(".self")) return;
    const link = document.createElement("a");
    link.className = "self";
    link.href = "#" + found.id;
    link.textContent = "Link to this result";
    found.append(link);
  }
  for (const found of all("[open] > .found")) share(found);
  document.addEventListener("toggle", (event) => { if (event.target.open) share(event.target.querySelector(":scope > .found")); }, true);
  for (const link of all("a[data-section]")) {
    link.addEventListener("click", (event) => {
      event.preventDefault();
      set(new URLSearchParams({ section: link.dataset.section }));
      changed();
      document.getElementById("findings").scrollIntoView();
      form.elements.section.focus({ preventScroll: true });
    });
  }
  all("pre.paste").forEach(addCopyButton);
  function addCopyButton(pre) {
    if (!navigator.clipboard || pre.closest(".copier")) return;
    const holder = Object.assign(document.createElement("div"), { className: "copier" });
    const button = Object.assign(document.createElement("button"), { type: "button", textContent: "Copy" });
    button.addEventListener("click", () => navigator.clipboard.writeText(`${pre.textContent}\n`).then(
      () => { button.textContent = "Copied"; }, () => getSelection().selectAllChildren(pre)));
    pre.replaceWith(holder);
    holder.append(pre, button);
  }

  // A row of the table is a link to its path to production. With JavaScript, it shows a copy of the path below itself.
  function markOpeners(root) {
    for (const opener of all(".opener", root)) opener.setAttribute("aria-expanded", "false");
  }
  function closePath() {
    const shown = document.querySelector("#readiness .opened");
    if (!shown) return;
    markOpeners(shown.previousElementSibling);
    shown.remove();
  }
  function findPath(link) {
    const list = byRoot.get(document.querySelector("#services [data-list]"));
    const find = () => list.items.find((item) => item.id === link.hash.slice(1));
    if (!find()) unfold(list);
    return find();
  }
  function copyPath(opener) {
    const copy = findPath(opener).cloneNode(true);
    copy.removeAttribute("id");
    const shares = copy.querySelector(".shares");
    if (shares) {
      const captions = copy.querySelector(".captions");
      const track = findPath(shares.querySelector("a")).querySelector(".track").cloneNode(true);
      [...track.children].forEach((stage, n) => stage.replaceChildren(stage.querySelector("svg"), ...captions.children[n].childNodes));
      captions.replaceWith(track);
      shares.remove();
    }
    if (opener.dataset.delivery) copy.querySelector(".track .job b").textContent = opener.dataset.delivery;
    return copy;
  }
  function togglePath(opener) {
    const wasOpen = opener.getAttribute("aria-expanded") === "true";
    closePath();
    if (wasOpen) return;
    const row = opener.closest("tr");
    const shown = Object.assign(document.createElement("tr"), { className: "opened" });
    const cell = Object.assign(shown.insertCell(), { colSpan: row.closest("table").rows[0].cells.length });
    cell.appendChild(Object.assign(document.createElement("ul"), { className: "items" })).append(copyPath(opener));
    row.after(shown);
    opener.setAttribute("aria-expanded", "true");
    shown.scrollIntoView({ block: "nearest" });
  }
  markOpeners(document);
  document.querySelector("#readiness tbody")?.addEventListener("click", (event) => {
    const opener = event.target.closest("tr")?.querySelector(".opener");
    if (!opener || event.target.closest("details, a:not(.opener)")) return;
    event.preventDefault();
    togglePath(opener);
  });

  // The table of containers has its own filters.
  for (const choices of all("#containers .choices")) {
    const list = byRoot.get(choices.nextElementSibling);
    choices.hidden = false;
    choices.addEventListener("change", () => {
      const [state, service] = all("select", choices).map((select) => select.value);
      unfold(list);
      list.shown = list.items.filter(({ dataset }) => (!state || dataset.state === state) && (!service || dataset.services.split("\n").includes(service)));
      list.limit = list.start;
      draw(list);
    });
  }

  addEventListener("hashchange", follow);
  document.addEventListener("click", (event) => {
    const link = event.target.closest('a[href^="#"]');
    if (link && !event.defaultPrevented && link.hash === location.hash) follow(); // the browser sends no event if the address does not change
  });
  function closeCells(except) {
    for (const cell of all("#readiness td > [open]")) cell.open = cell.contains(except);
  }
  document.addEventListener("click", (event) => closeCells(event.target));
  document.addEventListener("keydown", (event) => { if (event.key === "Escape") closeCells(null); });
  const printed = lists.filter((list) => list.root.closest(".sheet, #readiness, #services, #fixes"));
  let openedForPrint = []; // page.css does the same without JavaScript, but only in newer browsers
  addEventListener("beforeprint", () => {
    for (const list of printed) { list.limit = Infinity; draw(list); }
    openedForPrint = all(".closed:not([open]), .first > details:not([open])");
    for (const fold of openedForPrint) fold.open = true;
  });
  addEventListener("afterprint", () => {
    for (const list of printed) { list.limit = list.start; draw(list); }
    for (const fold of openedForPrint) fold.open = false;
  });
  if (location.hash.length > 1) follow();
  if (filtered()) document.getElementById("findings").scrollIntoView();
})();
