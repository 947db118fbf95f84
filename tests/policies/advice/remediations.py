"""Apply the examples of a remediation to a misconfiguration."""

import functools
import tempfile
from pathlib import Path

import msgspec

from auditor.model import Report, Result
from auditor.reports.common.words import split_code
from tests import auditing
from tests.helpers.pasting import fill_in
from tests.journeys.prerequisites import gocdnext

VALUES = gocdnext.VALUES | {
    "BUILDER": "https://gocdnext.example.com/builders/gocdnext-agent",
    "NUMBER": "10",
    "PUBLIC_KEY": (auditing.FIXTURES / "base/kyverno/keys/cosign.pub").read_text(),
    "SUBJECT": "https://github.com/my-org/my-app/.github/workflows/release.yml@refs/heads/main",
}


def pasteable(text: str) -> list[str]:
    return [block for kind, block in split_code(text) if kind == "code"]


def filled(block: str, names: dict[str, str]) -> str:
    """The block with what a reader writes in place of the example's names, its keys and digests."""
    for name, own in names.items():
        assert name in block, f"{name} is not in the block"
        block = block.replace(name, own)
    for placeholder, own in {"REASON": "Reviewed afterwards", "REQUESTER": "ana", "APPROVER": "ben"}.items():
        block = block.replace(f": {placeholder}\n", f": {own}\n")
    return fill_in(block, VALUES).replace("<64 hexadecimal digits>", "5e" * 32)


def lay(trap: str, target: Path) -> Path:
    folder = auditing.FIXTURES / "traps" / trap
    about = msgspec.yaml.decode((folder / "trap.yaml").read_bytes())
    return auditing.lay(auditing.FIXTURES / "base" / about["base"], folder, target)


@functools.cache
def audited(trap: str) -> Report:
    with tempfile.TemporaryDirectory() as folder:
        return auditing.audit(lay(trap, Path(folder) / "tree"))


def results(report: Report, control: str, *statuses: str) -> dict[tuple[str, str], Result]:
    return {
        (result.aspect, result.subject): result
        for result in report.results
        if result.control == control and result.status in statuses
    }
