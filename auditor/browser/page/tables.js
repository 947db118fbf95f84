// Shows the tables of reading.py, one page of rows at a time. The worker keeps the rows and searches them.
"use strict";

const SEARCH_DELAY = 200;

class Tables {
  /** `tables` is the result of `list_tables` in reading.py. */
  constructor(verifier, tables, onFailure) {
    Object.assign(this, { verifier, tables, onFailure, lastRequest: 0 });
    this.tabs = tables.map((table, index) => element("button", { type: "button", onclick: () => this.select(index) }));
    byId("tabs").replaceChildren(...this.tabs);
    byId("search").value = "";
    byId("search").oninput = () => {
      clearTimeout(this.typing);
      this.typing = setTimeout(() => this.load(0), SEARCH_DELAY);
    };
    byId("previous").onclick = () => this.turn(-1);
    byId("next").onclick = () => this.turn(1);
    this.labelTabs();
    this.select(0);
    byId("reading").hidden = false;
  }

  close() {
    clearTimeout(this.typing);
    this.lastRequest++;
    byId("table").tBodies[0].replaceChildren();
    byId("reading").hidden = true;
  }

  labelTabs() {
    this.tables.forEach((table, index) => {
      const done = `${formatNumber(conclusions.count(index))} of ${formatNumber(table.count ?? 0)} concluded`;
      const count = table.conclusions ? element("small", {}, ` ${table.count ? done : "none"}`) : "";
      this.tabs[index].replaceChildren(table.title, count);
    });
  }

  select(index) {
    this.index = index;
    const table = this.tables[index];
    this.tabs.forEach((tab, other) => tab.setAttribute("aria-pressed", other === index));
    byId("table-title").textContent = table.title;
    byId("table-description").replaceChildren(...withCode(table.description));
    const headings = [...table.main.map((column) => table.headings[column]), ...(table.conclusions ? ["Your conclusion"] : [])];
    byId("table").tHead.replaceChildren(element("tr", {}, ...headings.map((text) => element("th", { scope: "col" }, text))));
    byId("table").tBodies[0].replaceChildren();
    byId("search").value = "";
    this.load(0);
  }

  async turn(direction) {
    await this.load(this.start + direction * this.size);
    byId("table-title").focus();
  }

  async load(start) {
    const request = ++this.lastRequest;
    byId("matches").textContent = "Loading…";
    byId("pager").hidden = true;
    const query = wellFormed(byId("search").value).trim();
    try {
      const page = await this.verifier.call("read_rows", this.index, query, start);
      if (request === this.lastRequest) this.show(page, start, query);
    } catch (failure) {
      if (request !== this.lastRequest) return;
      byId("matches").textContent = "The rows cannot be shown.";
      this.onFailure(failure);
    }
  }

  show({ rows, matches, total, size }, start, query) {
    Object.assign(this, { start, size });
    byId("table").tBodies[0].replaceChildren(...rows.flatMap((row) => this.createRows(row)));
    byId("table").hidden = !rows.length;
    const range = `Rows ${formatNumber(start + 1)} to ${formatNumber(start + rows.length)} of ${formatNumber(matches)}`;
    const filtered = query ? ` that match (${formatNumber(total)} in total)` : "";
    const empty = total ? `No row matches (${formatNumber(total)} in total).` : "This table has no rows.";
    byId("matches").textContent = rows.length ? range + filtered : empty;
    byId("pager").hidden = matches <= size;
    byId("previous").disabled = start === 0;
    byId("next").disabled = start + size >= matches;
  }

  /** Return a row with the main columns, and a row that expands to the other columns. */
  createRows({ number, cells }) {
    const { headings, main, conclusions: takesConclusions } = this.tables[this.index];
    const cell = (heading, nodes, className = "") => {
      const created = element("td", { className }, ...nodes);
      created.dataset.heading = heading;
      return created;
    };
    const row = element("tr", {}, ...main.map((column) => cell(headings[column], cellNodes(cells[column]))));
    if (takesConclusions) {
      const label = main.slice(0, 2).map((column) => cells[column][0]?.text ?? "").join(" ");
      const fields = conclusions.fields(this.index, number, label, () => this.labelTabs());
      row.append(cell("Your conclusion", fields, "conclusion"));
    }
    const others = headings.flatMap((heading, column) =>
      main.includes(column) || !cells[column].length ? [] : [[heading, cellNodes(cells[column])]],
    );
    if (!others.length) return [row];
    const details = element("details", {}, element("summary", {}, "Details"), element("dl", {}, ...descriptions(others)));
    return [row, element("tr", { className: "more" }, element("td", { colSpan: row.cells.length }, details))];
  }
}

function cellNodes(parts) {
  return parts.map(({ text, url }) =>
    url?.startsWith("https://")
      ? element("div", {}, element("a", { href: url, title: url, target: "_blank", rel: "noopener noreferrer" }, text))
      : element("div", {}, ...withCode(text)),
  );
}
