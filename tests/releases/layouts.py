"""Record how releases wrote the pages of their bundles, in `auditor/releases/pages`.

`make release` records this checkout. `make sentences` brings the catalog up to date with the code. The README of that
folder describes the records.
"""

import json
import subprocess
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path

from auditor.model.layout import PACKAGE, Layout
from auditor.runs.assessment.columns import POPULATION_SHEET
from auditor.runs.bundle import layouts, sentences

COPIED = ("runs/assessment/*.j2", "runs/assessment/*.css", "reports/common/register/page.*", "policy/frameworks.yaml")
_PRINT_CLAUSES = """
import json
from auditor.policy import library
controls = library.load().controls.values()
print(json.dumps({name: control.frameworks for control in controls for name in (control.id, *control.aliases)}))
"""


def list_lost(catalog: sentences.Catalog, current: sentences.Catalog) -> list[str]:
    """Return the sentences of the catalog that the code no longer has, not even in other words."""
    replaced = {old for patterns in sentences.compare_catalogs(catalog, current).values() for old in patterns}
    kept = replaced | {pattern for patterns in current.values() for pattern in patterns}
    return [
        f"{place}: {pattern}"
        for place, patterns in catalog.items()
        for pattern in patterns
        if pattern not in kept and pattern.count(" ") >= 2  # shorter ones are nearly always keys and codes
    ]


def update_catalog() -> list[str]:
    """Replace the catalog with the patterns of the code, and let each record refer to them. Return the lost ones."""
    catalog, current = json.loads(layouts.CATALOG.read_bytes()), sentences.read_catalog(PACKAGE)
    replaced = sentences.compare_catalogs(catalog, current)
    patterns = {pattern for patterns in current.values() for pattern in patterns}
    for position, name in enumerate(layouts.list_recorded()):
        record = json.loads((layouts.FOLDER / name / layouts.RECORD).read_bytes())
        # The other records inherit from the latest one, so only their own entries need the new patterns.
        own = {new: old for new, old in replaced.items() if position == 0 or record["sentences"].keys() & set(old)}
        wordings = sentences.update_wordings(record["sentences"], own)
        record["sentences"] = {
            pattern: earlier
            for pattern, earlier in sorted(wordings.items())
            if pattern in patterns and earlier != [sentences.number_in_order(pattern)]
        }
        _write(layouts.FOLDER / name / layouts.RECORD, record)
    _write(layouts.CATALOG, current)
    return list_lost(catalog, current)


def record_release(name: str, checkout: Path) -> None:
    """Record the files, the tables and the clauses of a checkout, as far as they differ from the release before it."""
    update_catalog()
    follows = next(each for each in layouts.list_recorded() if each != name)
    earlier, folder = Layout(folders=layouts.list_folders(follows)), layouts.FOLDER / name
    for path, content in _read_files(checkout):
        previous = earlier.find_file(path)
        (folder / path).unlink(missing_ok=True)
        if not previous.is_relative_to(layouts.FOLDER) or previous.read_bytes() != content:
            (folder / path).parent.mkdir(parents=True, exist_ok=True)
            (folder / path).write_bytes(content)
    _write(folder / layouts.RECORD, {"follows": follows, "sentences": {}})


def _read_files(checkout: Path) -> Iterator[tuple[str, bytes]]:
    package = checkout / "auditor"
    for file in sorted(file for pattern in COPIED for file in package.glob(pattern)):
        yield file.relative_to(package).as_posix(), file.read_bytes()
    files, sheets = (
        json.loads((package / f"schemas/{name}.schema.json").read_bytes()) for name in ("tables", "workbook")
    )
    tables = {**files["properties"], **sheets["properties"], POPULATION_SHEET: sheets["additionalProperties"]}
    yield layouts.TABLES, _encode({name: list(table["items"]["properties"]) for name, table in tables.items()})
    printed = subprocess.run([sys.executable, "-c", _PRINT_CLAUSES], cwd=checkout, capture_output=True, check=True)
    yield layouts.CLAUSES, _encode(dict(sorted(json.loads(printed.stdout).items())))


def _write(file: Path, content: Mapping[str, object]) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(_encode(content))


def _encode(content: Mapping[str, object]) -> bytes:
    """Return JSON with one line for each entry, also for those of `sentences`, so that a change is easy to review."""

    def format_entries(entries: Mapping[str, object], indent: str) -> str:
        lines = []
        for key, value in entries.items():
            text = (
                format_entries(value, "  ") if key == "sentences" and value else json.dumps(value, ensure_ascii=False)
            )
            lines.append(f"{indent}{json.dumps(key, ensure_ascii=False)}: {text}")
        return "{\n" + ",\n".join(lines) + f"\n{indent[1:]}}}"

    return f"{format_entries(content, ' ')}\n".encode()


if __name__ == "__main__":
    if lost := update_catalog():
        print("The code no longer has these patterns. If pages contained one, add it to each record:", *lost, sep="\n")
