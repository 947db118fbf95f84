"""Write and read the sample of confirmations: small projects that confirm different kinds of questions.

Each case is a folder:

    case.json    the fields of `Case`
    files/NAME   the project; `confirmations` is the last key of its auditor.yaml
    answers      the recorded responses, if the project reads a server
"""

import contextlib
import shutil
import sys
import tarfile
import tempfile
from collections.abc import Iterable, Iterator
from pathlib import Path

import msgspec

from auditor import api
from auditor.analysis.questions.safe_answers import format_confirmation
from auditor.api.upgrade import Outcome, upgrade
from auditor.model.configuration import ConfirmationSpec
from auditor.model.evidence import Evidence
from auditor.model.report import Report
from tests import auditing
from tests.releases.documents import STORED

ARCHIVE, STATES = "confirmations.tar.xz", "confirmations.json"
NEW_CASES = STORED / "questions"
"""Cases for the next release. Each replaces an earlier case with the same name."""
States = dict[str, str]
"""Question -> state of its confirmation."""

_KEY = "\nconfirmations:"
_APPROVAL = {"reason": "Ada has checked the settings.", "requested_by": "ada", "approved_by": "cleo"}


class Case(msgspec.Struct, forbid_unknown_fields=True):
    """The evaluation time of a project, and the IDs of the questions to confirm."""

    as_of: str
    questions: list[str]


def read_states(release: Path) -> dict[str, States]:
    """Return the states that a release reported for each case."""
    return msgspec.json.decode((release / STATES).read_bytes(), type=dict[str, States])


def unpack_cases(release: Path, target: Path) -> None:
    """Write the cases of a release to a folder."""
    with tarfile.open(release / ARCHIVE) as archive:
        archive.extractall(target, filter="data")


def audit_case(case: Path) -> Report:
    """Collect and evaluate the project of a case."""
    return auditing.judge(collect_case(case))


def collect_case(case: Path) -> Evidence:
    """Return the evidence of a case, without access to servers."""
    with _enter_case(case) as runtime:
        return api.collect(None, runtime)


def upgrade_case(case: Path, report: Path | None = None) -> Outcome:
    """Run `auditor upgrade` in the project of a case."""
    with _enter_case(case) as runtime:
        return upgrade(None, runtime, report=report, store=None, probe=False)


@contextlib.contextmanager
def _enter_case(case: Path) -> Iterator[api.Runtime]:
    answers = case / "answers" if (case / "answers").is_dir() else None
    runtime = api.Runtime(as_of=_read_case(case).as_of, replay=answers, offline=answers is None, jobs=1)
    with contextlib.chdir(_find_configuration(case).parent), runtime:
        yield runtime


def list_states(report: Report) -> States:
    """Return the state of each confirmation. An administrator's run lacks the questions about hidden rules, and shows
    that their confirmations have lapsed by proposing new ones."""
    proposed = {entry.question for entry in report.proposed_confirmations}
    return {line.question: "lapsed" if line.question in proposed else line.state for line in report.confirmations}


def list_offered(report: Report) -> dict[str, ConfirmationSpec]:
    """Return the confirmations that a report prints, by question."""
    entries = list(report.proposed_confirmations)
    for answer in (answer for each in report.questions for answer in each.answers if answer.type == "confirmation"):
        for entry in msgspec.yaml.decode(answer.example)["confirmations"]:
            entries.append(ConfirmationSpec(**entry | {"expires": str(entry["expires"])}))
    return {entry.question: entry for entry in entries}


def remove_confirmations(case: Path) -> str:
    """Remove the confirmations of a case, and return its auditor.yaml up to their key."""
    path = _find_configuration(case)
    settings = path.read_text("utf-8").partition(_KEY)[0] + _KEY
    path.write_text(f"{settings} []\n", "utf-8")
    return settings


def confirm_case(case: Path) -> States:
    """Replace the confirmations of a case with those that this version prints. Raises RuntimeError."""
    path, questions, settings = _find_configuration(case), _read_case(case).questions, remove_confirmations(case)
    offered = list_offered(audit_case(case))
    if missing := [name for name in questions if name not in offered]:
        raise RuntimeError(f"The audit cannot confirm {missing}. Add a corrected case as {NEW_CASES / case.name}.")
    entries = [msgspec.structs.replace(offered[name], **_APPROVAL) for name in questions]
    lines = [line for entry in entries for line in format_confirmation(entry)]
    path.write_text("\n".join([settings, *lines, ""]), "utf-8")
    return list_states(audit_case(case))


def write_sample(cases: Iterable[Path], output: Path) -> None:
    """Confirm the questions of the cases, and write ARCHIVE and STATES. Omit cases without questions."""
    kept = [case for case in sorted(cases) if _read_case(case).questions]
    states = {case.name: confirm_case(case) for case in kept}
    (output / STATES).write_bytes(msgspec.json.format(msgspec.json.encode(states), indent=1) + b"\n")
    with tarfile.open(output / ARCHIVE, "w:xz") as archive:
        for case in kept:
            archive.add(case, case.name, filter=_remove_owner_and_time)


def gather_cases(target: Path) -> None:
    """Write the cases of the latest release and NEW_CASES to a folder."""
    releases = (path.parent for path in STORED.glob(f"*/{ARCHIVE}"))
    unpack_cases(max(releases, key=lambda path: tuple(map(int, path.name.split(".")))), target)
    for case in NEW_CASES.glob("*"):
        shutil.rmtree(target / case.name, ignore_errors=True)
        shutil.copytree(case, target / case.name)


def _read_case(case: Path) -> Case:
    return msgspec.json.decode((case / "case.json").read_bytes(), type=Case)


def _find_configuration(case: Path) -> Path:
    [path] = case.glob("files/*/auditor.yaml")
    return path


def _remove_owner_and_time(entry: tarfile.TarInfo) -> tarfile.TarInfo:
    return entry.replace(uid=0, gid=0, uname="", gname="", mtime=0, deep=False)


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as scratch:
        gather_cases(Path(scratch))
        write_sample(Path(scratch).glob(sys.argv[2]), Path(sys.argv[1]))
