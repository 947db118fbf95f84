"""`python -m tests.bench_reports`: what a report of many services costs in each format; writes its part of
reports/bench.md.

The evidence is the demo's with 1,000 services in place of two: each has pipelines, a chart, migrations, changes and
what GitHub enforces, under names of its own. One in four is a copy of `shop`, in which much fails, the others are
copies of `pay`. It is judged once, and the report is then written in one format after the other.
"""

from __future__ import annotations

import hashlib
import json
import re
import sys
import tempfile
from pathlib import Path
from typing import TYPE_CHECKING, Any

from auditor import evidence as documents
from auditor.model.place import source_id
from auditor.reports import formats
from tests import auditing, bench_page

if TYPE_CHECKING:
    from tests.bench import Cost

TITLE = "## A report of many services"
SERVICES = 1000
CARELESS = 4
"""One service in so many is a copy of `shop`."""


def evidence(count: int) -> bytes:
    """The demo's evidence with `count` services in place of two."""
    document = json.loads(documents.encode(auditing.demo()))
    parts = {model: _part(document, model) for model in ("pay", "shop")}
    for number in range(count):
        model = "shop" if number % CARELESS == 1 else "pay"
        for key, entries in _named(parts[model], model, f"s{number:04}").items():
            if isinstance(entries, list):
                document[key] += entries
            else:
                document[key] |= entries
    return documents.compressed.encode(document) + b"\n"


def _part(document: dict[str, Any], model: str) -> dict[str, Any]:
    """Take out of the evidence what is of one service alone."""
    own = re.compile(rf'my-org/{model}\b|"repository":"{model}"|^rendered/{model}\.yaml$')
    found: dict[str, Any] = {}
    for key, entries in document.items():
        if key == "gaps":
            found[key] = [gap for gap in entries if own.search(gap["path"])]
            document[key] = [gap for gap in entries if not own.search(gap["path"])]
        elif isinstance(entries, dict) and key not in {"scope", "configuration"}:
            names = [name for name, entry in entries.items() if own.search(entry["uri"] if key == "sources" else name)]
            found[key] = {name: entries.pop(name) for name in names}
    return found


def _named(part: dict[str, Any], model: str, name: str) -> dict[str, Any]:
    """The same under another name, its sources with other ids and hashes."""
    places = rf'my-org/{model}\b|\\"repository\\":\\"{model}\\"|rendered/{model}\.yaml'
    text = re.sub(places, lambda match: match[0].replace(model, name), json.dumps(part))
    sources = json.loads(text)["sources"]
    new = {old: source_id(source["uri"]) for old, source in sources.items()}
    new |= {
        source["sha256"]: hashlib.sha256((source["uri"] + source["sha256"]).encode()).hexdigest()
        for source in sources.values()
    }
    found: dict[str, Any] = json.loads(
        re.sub('"(s[0-9a-f]{12}|[0-9a-f]{64})"', lambda match: f'"{new.get(match[1], match[1])}"', text)
    )
    return found


def judged(folder: Path, count: int) -> Cost:
    """Make report.json in a folder, and two other formats in the same run."""
    from tests.bench import run

    (folder / "evidence.json").write_bytes(evidence(count))
    written = [f"--format={name}" for name in ("html=report.html", "sarif=report.sarif", "json=report.json")]
    return run(["evaluate", "evidence.json", "-q", *written], folder)


def again(folder: Path) -> list[str]:
    """A row for each format of the report.json in a folder, and one for its comparison with another."""
    from tests.bench import run

    rows = []
    for name in formats():
        cost = run(["report", "report.json", "-q", "--format", f"{name}=written"], folder)
        size = (folder / "written").stat().st_size / 1e6
        rows.append(cost.row(f"`auditor report --format {name}`, {size:.1f} MB"))
    text = re.sub(r"\bs(\d\d\d7)\b", r"t\1", (folder / "report.json").read_text())
    (folder / "other.json").write_text(text)
    cost = run(["diff", "report.json", "other.json", "-q", "--format", "json=diff.json"], folder)
    return [*rows, cost.row("`auditor diff` with a report in which one service in ten has another name")]


def page(count: int, evaluated: Cost, rows: list[str]) -> list[str]:
    """The lines of its part of the report."""
    return [
        TITLE,
        "",
        (
            f"{count:,} services made of the demo's two by `tests/bench_reports.py`, one in four with the faults "
            "of `shop`; `python -m tests.bench_reports` writes this part alone. Each format is written by a "
            "process of its own. The targets for 1,000 are 300 MB of memory for each format, and 15 MB for the "
            "page. Other programs may have kept the cores busy: read memory and processor time."
        ),
        "",
        "| what | wall | processor | peak memory |",
        "|---|---|---|---|",
        evaluated.row("`auditor evaluate`, written as html, sarif and json"),
        *rows,
    ]


def measure(folder: Path, count: int = SERVICES) -> list[str]:
    folder = folder / "reports"
    folder.mkdir()
    return page(count, judged(folder, count), again(folder))


def main() -> int:
    with tempfile.TemporaryDirectory() as temporary:
        bench_page.write(measure(Path(temporary)))
    return 0


if __name__ == "__main__":
    sys.exit(main())
