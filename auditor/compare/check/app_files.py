"""Find the confirmations about Apps whose configuration a change edits.

The token of a workflow cannot list Apps. Its reports therefore lack these questions, and show no lapse.
"""

import re
from collections.abc import Container, Iterator

from msgspec.structs import replace

from auditor.analysis.questions.app_files import select_files
from auditor.analysis.questions.commands import CONFIRM
from auditor.config import Configuration
from auditor.model.evidence import Evidence
from auditor.model.ids import is_within
from auditor.model.question import Answer, Question
from auditor.model.report import Report

_OF_APP = re.compile(r"([^#]+)#(?:bypass/)?app/([^/]+).*")
"""The ID of a question about an App, with the owner or repository and the name of the App."""
_RENEW = (
    "Let two people check the file, and renew the confirmation of `{}` in this pull request. To do so, run "
    f"`{CONFIRM}` on this branch with an owner's token."
)


def list_renewed(old: Configuration | None, new: Configuration | None) -> set[str]:
    """Return the questions whose confirmations a change edits."""
    before, after = (
        {each.question: replace(each, at=None) for each in (side and side.resolved.confirmations) or ()}
        for side in (old, new)
    )
    return {question for question, entry in after.items() if before.get(question) != entry}


def find_lapsing(old: Evidence, new: Evidence, report: Report, renewed: Container[str]) -> Iterator[Question]:
    """Yield an open question for each confirmation that the newer `report` cannot evaluate, and whose App has other
    files in a service."""
    for line in report.confirmations:
        parts = _OF_APP.fullmatch(line.question)
        if not parts or line.state != "not judged" or line.question in renewed:
            continue
        container, slug = parts.groups()
        for service in (each for each in report.services if is_within(each, container)):
            before, after = (
                {(file.path, file.sha256): file for file in select_files(side.repository.get(service), slug)}
                for side in (old, new)
            )
            if changed := sorted(before.keys() ^ after.keys()):
                yield Question(
                    id=line.question,
                    state="open",
                    text=f"The App `{slug}` was confirmed as safe before this change of `{changed[0][0]}`.",
                    at=next((after[key].at for key in changed if key in after), line.at),
                    answers=[Answer(type="confirmation", text=_RENEW.format(line.question))],
                    services=[service],
                )
