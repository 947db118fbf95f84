"""The run store: the evidence, report and configuration of each audit, in a folder or a bucket.

    auditor-store.json           the organization and the format of the store
    runs/00000042.json           the record of a run (auditor/model/run.py), with the hash of the previous record
    timestamps/00000042.tsr      an independent timestamp of the record, if one was requested
    contents/2026-12/ab/cdef…    compressed contents of the runs of a month, by their SHA-256
    pruned/2025-11.json          marks a month whose contents were removed
    register/                    the readings for the register of changes (auditor/runs/register/storing.py)
    notifications/               messages to the webhook, and whether they were delivered (auditor/runs/outbox.py)
    cache/                       GitHub's responses for the next audit, which no run refers to (cache.py)

A run exists as soon as its record exists. The record is written last and atomically, so an interrupted run leaves only
unused contents. If two runs are written at the same time, the second one takes the next number. Contents are grouped by
month, so that `pruning` can remove them without checking whether a run that is being written refers to them.
"""

import json
import re
import secrets
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import datetime
from functools import partial
from typing import TYPE_CHECKING, Any

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from auditor import package_data
from auditor.errors import EvidenceError, StoreError
from auditor.evidence import decode_records
from auditor.evidence.chunks import Read, divide, hash_content, join_evidence, join_json, join_report
from auditor.evidence.compressed import encode
from auditor.evidence.upgrade import read_format, upgrade
from auditor.evidence.upgrade.runs import upgrade_causes
from auditor.model.cause import Cause
from auditor.model.evidence import Evidence
from auditor.model.formats import FIRST_FORMAT, FORMAT
from auditor.model.report import Report
from auditor.model.run import DeclaredProcesses, Document, Provenance, Run, StoreFile, Tree
from auditor.readers.http.response_store import ResponseStore, StoredResponse
from auditor.readers.text.excluded_store import FILE as FILE
from auditor.readers.text.times import now
from auditor.runs.store import answers, contents, objects, origin
from auditor.runs.store.contents import CONTENTS as CONTENTS

if TYPE_CHECKING:
    import tenacity

RUNS = "runs"
PRUNED = "pruned"
UPGRADE_HINT = "Use the version of `auditor` that wrote it, or a later one."
VERIFY_HINT = "Run `auditor store verify` to find missing and changed files."
_COPY_HINT = "If you copied the store, copy all of its files."
_RECORD = re.compile(rf"{RUNS}/(\d{{8}})\.json")
_MAX_ATTEMPTS = 100
"""How often a record is written again because another writer took its number."""


class _NumberTakenError(StoreError):
    """Another writer has created a record with the same number."""


def retry_while_taken() -> tenacity.Retrying:
    """Return the attempts to call `Store.create_record`."""
    import tenacity

    return tenacity.Retrying(
        retry=tenacity.retry_if_exception_type(_NumberTakenError),
        stop=tenacity.stop_after_attempt(_MAX_ATTEMPTS),
        wait=tenacity.wait_incrementing(start=0, increment=0.05, max=1),
        reraise=True,
    )


class NewRun(Struct, frozen=True, kw_only=True):
    """A run to add to the store. Fields without a description are the same as in `Run`."""

    evidence: Evidence
    report: Report
    evidence_sha256: str = ""
    """SHA-256 of the evidence as a file."""
    report_sha256: str = ""
    """SHA-256 of the report as a file."""
    policies: Mapping[str, str]
    """Path -> text."""
    configuration: Mapping[str, str] = {}
    """Path -> text."""
    causes: Sequence[Cause] = ()
    provenance: Provenance | None = None
    """None for the job or person that runs this process, unless `written_at` is set."""
    answers: ResponseStore | None = None
    every: int = 0
    lost: int = 0
    changes: dict[str, int] = {}
    build: str = ""
    """Build that evaluated the evidence. Empty for this one."""
    written_at: str = ""
    """Time of writing. Empty for the current time.

    It is set for the copy of a run, and to `as_of` for a store that is created from a single document, so that the same
    document always gives the same record. Without `provenance`, such a run counts as one whose time was not recorded.
    """


class Store:
    """The runs of one organization in a folder or bucket."""

    def __init__(self, location: str | objects.Objects) -> None:
        """Open a store. Raises StoreError if the location cannot be a store."""
        self.objects = objects.open_objects(location) if isinstance(location, str) else location
        data = self.objects.read(FILE)
        self.organization = self._read_organization(data) if data is not None else ""
        """Name of the organization. Empty if the store has no runs yet."""
        if data is None and any(map(_RECORD.fullmatch, self.objects.names(RUNS))):
            raise self.error(f"{FILE} is missing, although the store contains runs", _COPY_HINT)
        if data is None and any(self.objects.names(contents.REGISTER + "/readings")):
            raise self.error(f"{FILE} is missing, although the store contains a register of changes", _COPY_HINT)

    def error(self, problem: str, hint: str = "") -> StoreError:
        """Return an error that names the store."""
        return StoreError(f"Store {self.objects.name}: {problem}.", hint)

    def _read_organization(self, data: bytes) -> str:
        try:
            read_format(data)
            return msgspec.json.decode(data, type=StoreFile).organization
        except EvidenceError as error:
            raise self.error(f"{FILE} cannot be read: {error}", error.hint) from None
        except msgspec.MsgspecError, UnicodeDecodeError:
            raise self.error(
                f"{FILE} is incomplete or does not belong to a store",
                "Restore it from a backup, or use another location.",
            ) from None

    def claim(self, organization: str) -> None:
        """Check that runs of this organization can be written. Call it before an audit, so that no result is lost.
        Raises StoreError."""
        self.check_owner(organization)
        file = _encode_record(StoreFile(organization=organization))
        if self.organization:
            file = self.objects.read(FILE) or file
        else:
            self.objects.create(FILE, file)
            self.organization = self._read_organization(self.objects.read(FILE) or b"")
            self.check_owner(organization)
        if self.objects.create(FILE, file):
            from auditor.runs.store.bucket_errors import NO_CONDITIONAL_WRITES

            raise self.error(*NO_CONDITIONAL_WRITES)

    def rename(self, organization: str) -> None:
        """Change the organization of a store that has no runs. Raises StoreError."""
        self.objects.replace(FILE, _encode_record(StoreFile(organization=organization)))
        self.organization = organization

    def check_owner(self, organization: str) -> None:
        """Raise StoreError if the store belongs to another organization."""
        if self.organization.lower() not in {"", organization.lower()}:
            raise self.error(
                f"it contains runs of {self.organization}, not of {organization}",
                "Use a separate store for each organization.",
            )

    def record_paths(self) -> list[str]:
        """Return the paths of all records in order. Raises StoreError if one is missing."""
        paths = [path for path in self.objects.names(RUNS) if _RECORD.fullmatch(path)]
        for number, path in enumerate(paths, 1):
            if path != record_path(number):
                raise self.error(f"{record_path(number)} is missing", f"{_COPY_HINT} {VERIFY_HINT}")
        return paths

    def runs(self) -> list[Run]:
        """Return all runs, oldest first. Raises StoreError if a record is missing, changed or from a newer version."""
        runs: list[Run] = []
        previous_hash = ""
        paths = self.record_paths()
        for path, data in zip(paths, self.objects.read_all(paths), strict=True):
            run = self._decode_record(path, data or b"", last=path == paths[-1])
            if run.number != len(runs) + 1 or run.previous != previous_hash:
                raise self.error(f"{path} does not follow the record before it", VERIFY_HINT)
            runs.append(run)
            previous_hash = hash_content(data or b"")
        return runs

    def run(self, number: int) -> Run:
        """Return the run with this number. Raises StoreError."""
        path = record_path(number)
        data = self.objects.read(path)
        if data is None:
            raise self.error(f"there is no run {number}", "Run `auditor store list` to list the runs.")
        return self._decode_record(path, data)

    def latest_run(self) -> Run | None:
        """Return the latest run, or None if there are no runs. Raises StoreError."""
        latest = self._last_with_hash()
        return latest[0] if latest is not None else None

    def _last_with_hash(self) -> tuple[Run, str] | None:
        """Return the latest run and the hash of its record."""
        paths = self.record_paths()
        if not paths:
            return None
        data = self.objects.read(paths[-1]) or b""
        return self._decode_record(paths[-1], data, last=True), hash_content(data)

    def _decode_record(self, path: str, data: bytes, *, last: bool = False) -> Run:
        try:
            return decode_record(data)
        except StoreError as error:
            is_truncated = last and not data.rstrip().endswith(b"}")
            hint = "Delete this file. The runs before it are complete." if is_truncated else error.hint
            raise self.error(f"{path} {error}", hint) from None

    def add(self, new: NewRun, before_record: Callable[[Run], None] = lambda _: None) -> Run:
        """Save a run. Raises StoreError if it cannot be saved. Existing runs never change.

        `before_record` receives the run just before it exists, and again if another writer takes its number.
        """
        report = new.report
        self.claim(report.organization)
        last = self._last_with_hash()
        moment = new.written_at or now()
        provenance = new.provenance
        if provenance is None and not new.written_at:
            provenance = origin.find_reader(new.answers)
        writing = contents.ContentWriter(self.objects, self._contents_month(moment))
        documents = []
        for document, digest in ((new.evidence, new.evidence_sha256), (report, new.report_sha256)):
            tree, head = divide(document, writing.add)
            documents.append(Document(sha256=digest, tree=tree, head=head))
        responses, left_out_count = (
            answers.keep_responses(new.answers, writing.add) if new.answers is not None else ("", 0)
        )
        policies = writing.add(_encode_texts(new.policies))
        configuration = writing.add(_encode_texts(new.configuration)) if new.configuration else ""
        causes = (
            writing.add(msgspec.json.encode(list(map(_without_title, new.causes)), order="sorted"))
            if new.causes
            else ""
        )
        writing.flush()
        changes = new.evidence.change.values() if responses else ()
        proving_runs = sorted({change.approvals_from_run for change in changes if change.approvals_from_run})
        if writing.month in self.pruned_months():  # another writer pruned this month in the meantime
            return self.add(new, before_record)
        run = Run(
            number=0,
            previous="",
            organization=self.organization,
            as_of=report.as_of,
            written_at=moment,
            provenance=provenance,
            every=new.every,
            tool=report.tool,
            build=new.build or package_data.build_hash(),
            exit_code=report.exit_code,
            regressions=report.regressions.run if report.regressions is not None else msgspec.UNSET,
            summary=report.summary,
            lost=new.lost,
            changes=new.changes,
            size=writing.size,
            writer="" if new.written_at else secrets.token_hex(8),
            month=writing.month,
            evidence=documents[0],
            report=documents[1],
            policies=policies,
            configuration=configuration,
            causes=causes,
            answers=responses,
            left_out=left_out_count,
            proving_runs=proving_runs or msgspec.UNSET,
            processes=DeclaredProcesses.of_scope(report.scope),
        )
        for attempt in retry_while_taken():
            with attempt:
                if attempt.retry_state.attempt_number > 1:  # another writer was faster
                    last = self._last_with_hash()
                run = replace(run, number=last[0].number + 1 if last else 1, previous=last[1] if last else "")
                before_record(run)
                self.create_record(record_path(run.number), _encode_record(run))
        return run

    def create_record(self, path: str, data: bytes) -> None:
        """Create a numbered record. Raises StoreError. If its number is taken, `retry_while_taken` tries again."""
        # if the response to the first request was lost, the repeated one finds the record that it created
        if not self.objects.create(path, data) and self.objects.read(path) != data:
            error = self.error(f"{path} could not be written")
            raise _NumberTakenError(str(error), "Run the command again later.")

    def _contents_month(self, moment: str) -> str:
        """Return the month for new contents. It is never a pruned month, even if the clock is wrong."""
        pruned = self.pruned_months()
        return max(moment[:7], next_month(pruned[-1])) if pruned else moment[:7]

    def pruned_months(self) -> list[str]:
        """Return the months whose contents were removed, or are about to be removed."""
        return [path.removeprefix(f"{PRUNED}/").removesuffix(".json") for path in self.objects.names(PRUNED)]

    def evidence(self, run: Run) -> Evidence:
        """Return the evidence of a run. Raises StoreError."""
        if run.format == FORMAT:
            return self._join(run, run.evidence, join_evidence)
        return self._join(run, run.evidence, lambda *parts: decode_records(encode(upgrade(join_json(*parts)))))

    def report(self, run: Run, beside: Report | None = None) -> Report:
        """Return the report of a run, without its comparison with the previous run. Raises StoreError.

        `beside` is a report that is already in memory. Both then share equal parts, which saves memory.
        """
        return self._join(run, run.report, partial(_join_report, run, beside=beside))

    def report_without_results(self, run: Run) -> Report:
        """Return the report of a run without results, gaps, sources and paths, which are most of it. Raises StoreError."""

        def join(tree: Tree, head: Mapping[str, Any], read: Read) -> Report:
            members = {name: content for name, content in tree.members.items() if name != "services"}
            return _join_report(run, Tree(pieces={}, members=members, order={"gaps": [], "results": []}), head, read)

        return self._join(run, run.report, join)

    def stored_evidence(self, run: Run) -> dict[str, Any]:
        """Return the evidence of a run as plain JSON, in the format in which it was stored. Raises StoreError."""
        return self._join(run, run.evidence, join_json)

    def _join[D](self, run: Run, stored: Document, join: Callable[[Tree, Mapping[str, Any], Read], D]) -> D:
        """Assemble a document from its parts."""
        try:
            tree = msgspec.json.decode(self.content(run.month, stored.tree), type=Tree)
            return join(tree, stored.head, lambda names: self.contents(run.month, names))
        except (msgspec.MsgspecError, EvidenceError) as error:
            raise self._unreadable(run, error) from None

    def _unreadable(self, run: Run, error: Exception) -> StoreError:
        """Return the error for an unchanged content that this version cannot decode."""
        tool = run.tool.get("version", "")
        return self.error(f"run {run.number} was written by auditor {tool} and cannot be read: {error}", UPGRADE_HINT)

    def policies(self, run: Run) -> dict[str, str]:
        """Return the policies of a run: path -> text. Raises StoreError."""
        return msgspec.json.decode(self.content(run.month, run.policies), type=dict[str, str])

    def configuration(self, run: Run) -> dict[str, str]:
        """Return `auditor.yaml` and the keys that it refers to: path -> text. Empty if they were not saved. Raises
        StoreError."""
        if not run.configuration:
            return {}
        return msgspec.json.decode(self.content(run.month, run.configuration), type=dict[str, str])

    def causes(self, run: Run) -> list[Cause]:
        """Return why a run differs from the previous one. Empty if nothing was recorded. Raises StoreError."""
        try:
            causes = msgspec.json.decode(self.content(run.month, run.causes)) if run.causes else []
            return msgspec.convert(upgrade_causes(causes) if run.format == FIRST_FORMAT else causes, list[Cause])
        except (msgspec.MsgspecError, AttributeError, LookupError, TypeError) as error:
            raise self._unreadable(run, error) from None

    def answers(self, run: Run) -> Iterator[StoredResponse]:
        """Return the API responses of a run, without secrets and times. Raises StoreError."""
        if run.answers:
            index = msgspec.json.decode(self.content(run.month, run.answers), type=dict[str, str])
            for group in self.contents(run.month, index.values()):
                yield from answers.read_responses(group, lambda names: self.contents(run.month, names))

    def content(self, month: str, name: str) -> bytes:
        """Return one content by its hash. Raises StoreError."""
        return next(self.contents(month, [name]))

    def contents(self, month: str, names: Iterable[str]) -> Iterator[bytes]:
        """Return contents by their hashes, after verifying each of them. Raises StoreError."""
        wanted = list(names)
        paths = [contents.content_path(month, name) for name in wanted]
        for path, content in zip(paths, contents.unpack(self.objects.read_all(paths), wanted), strict=True):
            if isinstance(content, bytes):
                yield content
            elif month in self.pruned_months():
                raise self.error(
                    f"the content of the runs from {month} was pruned", "Only the records of these runs are left."
                )
            else:
                raise self.error(f"{path} {content}", VERIFY_HINT)


def _join_report(run: Run, tree: Tree, head: Mapping[str, Any], read: Read, beside: Report | None = None) -> Report:
    if run.format == FIRST_FORMAT:
        return msgspec.convert(upgrade(join_json(tree, head, read)), Report)
    return msgspec.structs.replace(join_report(tree, head, read, beside), schema_version=FORMAT)


def record_path(number: int) -> str:
    """Return the path of the record of a run."""
    return f"{RUNS}/{number:08}.json"


def pruned_path(month: str) -> str:
    """Return the path of the file that marks a month as pruned."""
    return f"{PRUNED}/{month}.json"


def decode_record(data: bytes) -> Run:
    """Decode the record of a run. Raises StoreError, whose message continues the path of the record."""
    try:
        read_format(data)
        run = msgspec.json.decode(data, type=Run)
        datetime.fromisoformat(run.written_at)
        datetime.fromisoformat(f"{run.month}-01")
        return run
    except EvidenceError as error:
        raise StoreError(f"cannot be read: {error}", error.hint) from None
    except ValueError as error:
        if type(error) in {msgspec.DecodeError, UnicodeDecodeError}:
            raise StoreError("is incomplete", VERIFY_HINT) from None
        raise StoreError(f"is not a valid record for this version: {error}", UPGRADE_HINT) from None


def next_month(month: str) -> str:
    """Return the month after this one (YYYY-MM)."""
    year, number = int(month[:4]), int(month[5:])
    return f"{year + number // 12:04}-{number % 12 + 1:02}"


def _without_title(cause: Cause) -> Cause:
    """Return a cause without the title of its commit, which can precede the period of a bundle with this run."""
    return replace(cause, commit=replace(cause.commit, title="")) if cause.commit else cause


def _encode_texts(texts: Mapping[str, str]) -> bytes:
    return json.dumps(dict(texts), sort_keys=True, ensure_ascii=False).encode()


def _encode_record(record: Struct) -> bytes:
    return msgspec.json.encode(record, order="sorted") + b"\n"
