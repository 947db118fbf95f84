"""Find the program that wrote a bundle, and load its layout from the records in `auditor/releases/pages`."""

import functools
from collections.abc import Sequence
from pathlib import Path

import msgspec

from auditor import __version__, package_data, releases
from auditor.model.bundle import ExportInputs
from auditor.model.layout import PACKAGE, THIS_BUILD, Feature, Layout
from auditor.model.record import Record
from auditor.model.run import Run
from auditor.runs.bundle import sentences
from auditor.runs.bundle.rewording import Rewording
from auditor.version import parse_version

FOLDER = releases.FOLDER / "pages"
CATALOG = FOLDER / "sentences.json"
"""The patterns to which the records refer. The code can have changed since, because the two are compared on use."""
RECORD, CLAUSES, TABLES = "layout.json", "clauses.json", "tables.json"


class LayoutRecord(Record, frozen=True, kw_only=True):
    """`layout.json` of a release. What it states about features and sentences also applies to earlier releases."""

    follows: str = ""
    """The previous release. A release has its own copy of a file only if the file differs from that one's."""
    is_complete: bool = True
    """False if some pages of the release can differ in ways that the record does not describe."""
    lacks: frozenset[Feature] = frozenset()
    sentences: dict[str, list[str]] = {}
    """Pattern of the catalog -> the release's wordings of it, if they differ."""


class Writer(msgspec.Struct, frozen=True, dict=True):
    """The program that wrote a bundle, according to the bundle."""

    name: str
    layout: Layout = THIS_BUILD
    is_known: bool = False
    """Whether this build can derive all pages of this program. Otherwise, a difference does not prove an edit."""
    is_later: bool = False
    is_release: bool = False
    """Whether it is a release with a recorded layout."""

    @functools.cached_property
    def words(self) -> Rewording:
        """The words of this program."""
        return Rewording(self.layout.sentences)


def find_writer(inputs: ExportInputs, all_runs: Sequence[Run]) -> Writer:
    """Return the program that wrote a bundle with these inputs and runs."""
    if inputs.build == package_data.build_hash():
        return Writer("this build", is_known=True)
    version = parse_version(inputs.version)
    if version > parse_version(__version__):
        return Writer(f"a later version, {inputs.version},", is_later=True)
    release = releases.find(inputs.version)
    # An earlier layout shows less, so the runs of a later version must not get it.
    has_later_runs = any(parse_version(run.tool.get("version", "")) > version for run in all_runs)
    if release is None or has_later_runs or release.name not in list_recorded():
        is_this_version = bool(inputs.build) and inputs.version.partition("+")[0] == __version__
        layout = Layout(sentences=sentences.update_wordings({}, _compare_with_catalog()))
        return Writer(f"another build of `auditor`, {inputs.version},", layout, is_known=is_this_version)
    is_complete = read_record(release.name).is_complete
    return Writer(f"release {release.name}", load(release.name), is_known=is_complete, is_release=True)


def read_record(release: str) -> LayoutRecord:
    """Return the record of a release."""
    return msgspec.json.decode((FOLDER / release / RECORD).read_bytes(), type=LayoutRecord)


def list_recorded() -> list[str]:
    """Return the releases whose layout is recorded, the latest first."""
    names = [file.parent.name for file in FOLDER.glob(f"*/{RECORD}")]
    return sorted(names, key=lambda name: -len(list_folders(name)))


def list_folders(release: str) -> list[Path]:
    """Return the folder of a release and those of the earlier ones, the latest first."""
    return [FOLDER / release, *list_folders(read_record(release).follows)] if release else []


def load(release: str) -> Layout:
    """Return the layout of a release."""
    names = list_recorded()
    records = [read_record(name) for name in names[: names.index(release) + 1]]
    wordings = {pattern: earlier for record in records for pattern, earlier in record.sentences.items()}
    files = Layout(folders=list_folders(release))
    return Layout(
        folders=files.folders,
        lacks=frozenset(feature for record in records for feature in record.lacks),
        clauses=msgspec.json.decode(files.find_file(CLAUSES).read_bytes()),
        tables=msgspec.json.decode(files.find_file(TABLES).read_bytes()),
        sentences=sentences.update_wordings(wordings, _compare_with_catalog()),
    )


@functools.cache
def _compare_with_catalog() -> dict[str, list[str]]:
    return sentences.compare_catalogs(msgspec.json.decode(CATALOG.read_bytes()), sentences.read_catalog(PACKAGE))
