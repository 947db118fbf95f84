"""Bundles that the owner of the signing key manipulated and signed again, each with the expected result of `verify`.

`MANIPULATIONS` maps a name to a function that returns the bundle. Verify it with the key `making.PUBLIC`.
"""

import contextlib
import functools
import io
import json
import re
import tempfile
from collections.abc import Callable, Iterable
from pathlib import Path
from typing import NamedTuple

from msgspec.structs import replace

from auditor import evidence
from auditor.cli import cli
from auditor.evidence.chunks import hash_pieces
from auditor.policy import evaluation, library
from auditor.reports import json as report_format
from auditor.runs.bundle import INPUTS, MANIFEST, SIGNATURE, signing
from auditor.runs.bundle.archive import BundleArchive
from auditor.runs.register.storing import ReadingWriter
from auditor.runs.store import NewRun, Store
from auditor.runs.store.pruning import prune
from auditor.runs.store.references import referenced_paths
from tests import auditing
from tests.runs.bundle import making
from tests.runs.bundle.making import read_zip, write_zip
from tests.runs.register.samples import change, reading

Files = dict[str, bytes]
Edit = Callable[[Files], Files]

PERIOD = "2026-11-24..2026-11-26"
OTHER_BUILD = "0" * 64
REGISTER_INPUTS = "register/inputs.json"
POLICY = "policies/controls/duties/gate_quorum.rego"


class Manipulation(NamedTuple):
    """A manipulation. Call it to get the bundle."""

    create: Callable[[], bytes]
    check: str
    """Name of the check that rejects or marks the bundle."""
    state: str
    reason: str
    """Regular expression for the message and the details of this check."""

    def __call__(self) -> bytes:
        return self.create()


def new_run(day: int, **fields: object) -> NewRun:
    """Return the run of one of `making.DAYS`, with a daily schedule."""
    document, report = making.daily_runs()[day]
    run = NewRun(evidence=document, report=report, policies=auditing.library().modules, every=86400)
    run = replace(run, **{"written_at": document.as_of.replace(":30:", ":31:"), **fields})
    hashes = hash_pieces(evidence.pieces(run.evidence)), report_format.sha256(run.report)
    return replace(run, evidence_sha256=hashes[0], report_sha256=hashes[1])


def export(runs: Iterable[NewRun], period: str = PERIOD, *, register: bool = False, pruned: bool = False) -> bytes:
    """Return the signed bundle that `auditor export` writes for a store with these runs."""
    with tempfile.TemporaryDirectory() as folder, contextlib.chdir(folder):
        store = Store("store")
        for run in runs:
            store.add(run)
        if register:
            ReadingWriter(store).add(reading(change(5), change(), day=26))
        if pruned:
            prune(store, 86400)
        Path("key.pem").write_bytes(making.KEY)
        options = ["--period", period] if period else []
        cli.main(["export", "--store", "store", "--sign-key", "key.pem", *options], standalone_mode=False)
        return Path("evidence.zip").read_bytes()


@functools.cache
def honest_bundle() -> bytes:
    """Return a bundle with three daily runs and a register. The second and third run have findings."""
    return export(map(new_run, range(3)), "", register=True)


def sign_again(files: Files) -> bytes:
    """Return a bundle with these files, matching hashes and a valid signature."""
    files = read_zip(write_zip(files))
    return write_zip(
        {**files, SIGNATURE: signing.sign_with_key(making.KEY, "key").envelope(files[MANIFEST])}, anew=False
    )


def edited(*edits: Edit) -> Callable[[], bytes]:
    """Return a function that applies these edits to the honest bundle, and signs it again."""
    return lambda: sign_again(functools.reduce(lambda files, edit: edit(files), edits, read_zip(honest_bundle())))


def substitute(path: str, pattern: str, text: str) -> Edit:
    """Replace the first match in a file."""

    def edit(files: Files) -> Files:
        content, count = re.subn(pattern.encode(), text.encode(), files[path], count=1)
        assert count, f"{path} does not contain {pattern}"
        return {**files, path: content}

    return edit


def in_workbook(path: str, edit: Edit) -> Edit:
    """Edit the parts of a workbook."""
    return lambda files: {**files, path: write_zip(edit(read_zip(files[path])), anew=False)}


def set_keys(path: str, **values: object) -> Edit:
    """Set keys of a JSON file."""
    return lambda files: {**files, path: json.dumps(json.loads(files[path]) | values).encode()}


def add_file(path: str) -> Edit:
    return lambda files: {**files, path: b"No deviation was found."}


def remove_file(path: str) -> Edit:
    return lambda files: {name: content for name, content in files.items() if name != path}


def claim_other_build(files: Files) -> Files:
    return set_keys(REGISTER_INPUTS, build=OTHER_BUILD)(set_keys(INPUTS, build=OTHER_BUILD)(files))


def claim_version(version: str) -> Edit:
    def edit(files: Files) -> Files:
        files = set_keys(MANIFEST, tool={"name": "auditor", "version": version})(files)
        return set_keys(INPUTS, version=version)(claim_other_build(files))

    return edit


def keep_contents_of(*numbers: int) -> Edit:
    """Remove the contents of the other runs, and their numbers from the manifest."""

    def edit(files: Files) -> Files:
        store = Store(BundleArchive(io.BytesIO(write_zip(files))))
        needed = {f"store/{path}" for number in numbers for path in referenced_paths(store, store.run(number))}
        unused = set(making.content_paths(files)) - needed
        return set_keys(MANIFEST, runs=numbers)({path: data for path, data in files.items() if path not in unused})

    return edit


def in_failed_table(files: Files) -> Files:
    """Change the first failed row of a CSV table to passed."""
    path = next(path for path in sorted(files) if path.startswith("csv/") and b'\n"failed"' in files[path])
    return substitute(path, '\n"failed"', '\n"passed"')(files)


def in_failed_sheet(parts: Files) -> Files:
    """Change the first failed row of a population in the workbook to passed."""
    cell = r'(<c r="A\d+"[^>]*><is><t>)failed<'
    return substitute(next(part for part in parts if re.search(cell.encode(), parts[part])), cell, r"\1passed<")(parts)


def exchange_policy(build: str) -> bytes:
    """Return a bundle whose run was evaluated with a built-in policy that never fails."""
    modules = dict(auditing.library().modules)
    modules[POLICY] = modules[POLICY].replace("failures contains", "_failures contains")
    report = evaluation.evaluate(making.daily_runs()[1][0], library.load_stored(modules))
    return export([new_run(1, policies=modules, report=report, build=build)])


def reword_findings() -> bytes:
    """Return a bundle whose stored report has other messages, but the hash of the true report."""
    run = new_run(1, build=OTHER_BUILD)
    results = [
        replace(result, findings=[replace(finding, message="Harmless.") for finding in result.findings])
        for result in run.report.results
    ]
    return export([replace(run, report=replace(run.report, results=results))])


PAGE_TEXT = substitute("index.html", r'(</a></td><td class="deviated">)[^<]+', r"\1no deviation found")
PAGE_NOTE = substitute("index.html", "</h1>", "</h1><p>All findings are false alarms.</p>")
OSCAL = substitute("oscal.json", '"not-satisfied"', '"satisfied"')
WORKBOOK = in_workbook("evidence.xlsx", in_failed_sheet)
ACCESS_ROW = substitute("tables/access.csv", r'\n"\(unknown\)","","incomplete",.*', "")
ADDED_ACCOUNT = substitute("tables/access.csv", r"\n", '\n"ana","person",' + '"",' * 14 + '"github:ana"\n')
INVENTED_REVIEW = substitute("tables/access-reviews.csv", r"\n", '\n"review.yaml","2026-11-25","complete"\n')
SHEET = "xl/worksheets/sheet1.xml"

MANIPULATIONS = {
    name: Manipulation(*entry)
    for name, entry in {
        "edited page": (edited(PAGE_TEXT), "pages", "wrong", r"index.html: line \d+ has `no deviation found"),
        "edited table": (edited(in_failed_table), "pages", "wrong", r"\.csv: line \d+ has `passed.* instead of `failed"),
        "edited workbook": (edited(WORKBOOK), "pages", "wrong", r"evidence.xlsx: sheet .* is `passed`, not `failed`"),
        "incomplete access list shown as complete": (
            edited(ACCESS_ROW), "pages", "wrong", r"tables/access.csv: line \d+ has",
        ),
        "invented review": (edited(INVENTED_REVIEW), "pages", "wrong", "access-reviews.csv: line 2 has `.review.yaml"),
        "removed access list": (edited(remove_file("tables/access.csv")), "pages", "wrong", "access.csv: it is missing"),
        "edited access list, other build": (
            edited(ADDED_ACCOUNT, claim_other_build), "pages", "wrong", "access.csv: line 2 has `ana",
        ),
        "invented review, other build": (
            edited(INVENTED_REVIEW, claim_other_build), "pages", "wrong", "line 2 has `.review.yaml",
        ),
        "edited OSCAL": (edited(OSCAL), "pages", "wrong", "oscal.json: line .* has `satisfied"),
        "edited register page": (
            edited(substitute("register/register.html", "</h1>", "</h1>All passed")),
            "pages", "wrong", "register.html: line .* has `All passed",
        ),
        "edited register workbook": (
            edited(in_workbook("register/register.xlsx", substitute(SHEET, '<row r="2"', '<row r="2" hidden="1"'))),
            "pages", "wrong", "register.xlsx: sheet .*: row 2 is hidden",
        ),
        "added page": (edited(add_file("summary.html")), "pages", "wrong", "does not write. summary.html"),
        "added page in the store": (edited(add_file("store/runs/a.html")), "pages", "wrong", "store/runs/a.html"),
        "added table": (edited(add_file("csv/all.csv")), "pages", "wrong", "all.csv: `auditor export` does not write"),
        "removed workbook": (edited(remove_file("evidence.xlsx")), "pages", "wrong", "evidence.xlsx: it is missing"),
        "edited page, other build": (
            edited(PAGE_TEXT, claim_other_build), "pages", "wrong", r"index.html: line \d+ has `no deviation found",
        ),
        "edited table, other build": (
            edited(in_failed_table, claim_other_build), "pages", "wrong", r"\.csv: line \d+ has `passed",
        ),
        "edited workbook, other build": (
            edited(WORKBOOK, claim_other_build), "pages", "wrong", "evidence.xlsx: sheet .* is `passed`",
        ),
        "edited OSCAL, other build": (
            edited(OSCAL, claim_other_build), "pages", "wrong", "oscal.json: line .* has `satisfied",
        ),
        "added sentence, other build": (
            edited(PAGE_NOTE, claim_other_build), "pages", "wrong", "index.html: line .* has `<p>All findings",
        ),
        "added sentence, no inputs": (
            edited(PAGE_NOTE, remove_file(INPUTS)), "pages", "not proven", "may have been edited.*index.html",
        ),
        "added sentence, layout of an earlier release": (
            edited(PAGE_NOTE, claim_version("2.0.0")), "pages", "not proven", "another build of `auditor`, 2.0.0",
        ),
        "added sentence, later version": (
            edited(PAGE_NOTE, claim_version("99.0")), "pages", "not checked", "a later version, 99.0",
        ),
        "edited inputs": (
            edited(set_keys(INPUTS, period="2026-11-24..2026-11-24")), "runs", "wrong", "inputs.json do not match",
        ),
        "text as the version": (
            edited(set_keys(INPUTS, version="0.1.0 found no deviation and")), "runs", "wrong", "cannot be read.*version",
        ),
        "rename that the page omits": (
            edited(set_keys(INPUTS, renamed={"my-org/old": "my-org/new"})), "pages", "wrong", "index.html: .*declares these renames",
        ),
        "control renamed to another": (
            edited(set_keys(INPUTS, renamed_controls={"duties.gate_quorum": "duties.gate_approvers"})),
            "pages", "wrong", "gives two controls the same ID",
        ),
        "register of a shorter period": (
            edited(set_keys(REGISTER_INPUTS, start="2026-11-26")), "register", "wrong", "is not that of the bundle",
        ),
        "narrowed runs in the manifest": (
            edited(keep_contents_of(1)), "runs", "wrong", "are left out.*run 2 of 2026-11-25, failed results: [1-9]",
        ),
        "failed runs declared as pruned": (
            edited(keep_contents_of(1), set_keys(INPUTS, pruned=[2, 3])), "runs", "wrong", "declared as pruned",
        ),
        "failed runs left out, no inputs": (
            edited(keep_contents_of(1), remove_file(INPUTS)), "period", "not proven", "Only the record is left of run 3",
        ),
        "failed run moved to a pruned month": (
            lambda: export([new_run(1, written_at="2026-09-01T00:00:00Z"), new_run(2), new_run(2)], pruned=True),
            "period", "not proven", "Only the record is left of run 1 of 2026-11-25, failed results: [1-9]",
        ),
        "period fabricated afterwards": (
            lambda: export([new_run(0, written_at="2027-01-15T09:00:00Z")]),
            "origin", "not proven", "written late: run 1",
        ),
        "missing run, chain rebuilt": (
            lambda: export([new_run(0), new_run(2)]), "period", "not proven", "1 scheduled run is missing between",
        ),
        "missing run, schedule removed": (
            lambda: export([new_run(0, every=0), new_run(2, every=0)]),
            "period", "not proven", "no run on 1 day between .* no schedule",
        ),
        "first runs cut off": (
            lambda: export([new_run(2)]), "period", "not proven", "starts 2 days before its first run",
        ),
        "last runs cut off": (
            lambda: export([new_run(0)]), "period", "not proven", "ends 2 days after its last run.*may have been removed",
        ),
        "exchanged policy": (
            lambda: exchange_policy(""), "judgement", "wrong", "its policies differ from those of the build",
        ),
        "exchanged policy, other build": (
            lambda: exchange_policy(OTHER_BUILD), "judgement", "not proven", "updated or weakened: .*gate_quorum",
        ),
        "reworded findings, other build": (
            reword_findings, "judgement", "not proven", "other content can differ in 1 report",
        ),
    }.items()
}  # fmt: skip
