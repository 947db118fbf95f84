"""State what two people must check before they confirm an open question, and the entry that they paste."""

import shlex
from collections.abc import Mapping
from fnmatch import fnmatchcase
from typing import Any, NamedTuple

from auditor.analysis.questions.accepted_bypasses import describe_list, is_upper_bound
from auditor.analysis.questions.commands import TERMS
from auditor.model.configuration import ConfirmationSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.hosting import ConfirmedWay
from auditor.model.ids import local_name
from auditor.model.question import UNREAD_CODE, Question
from auditor.model.report import Report
from auditor.readers.text.flow_style import flow_style
from auditor.words import plural, shorten_list

_CHECKS = {
    ("ruleset/*/bypass", "branch/*/bypass"): "on GitHub that no person, team or App can bypass these rules",
    ("branch/*/protection",): (
        "that the classic branch protection requires an approval of the last push, and that no one can bypass it"
    ),
    ("branch/*/merge/*",): "how this merge was possible, and that one person can no longer do the same",
    ("permission/*",): "that `auditor audit` with an owner's token reports no further finding",
    ("teams/*", "collaborators"): "on GitHub who these accounts are, and that no person has two of them",
    ("secret/*/readers",): "that this secret is stored only in an environment that only production branches can use",
    ("secret/*/account",): "that the account of this secret cannot approve, merge or bypass rules",
    ("secret/*", "environment/*/secret/*"): "that this secret can neither change production nor approve a change",
    ("variable/*/environment",): "that each environment that this job can use defines the variable",
    ("input/*", "cache/*"): (
        "who can change or replace this input, and that each such change needs a review or cannot reach the job"
    ),
    ("app/*", "agent/*", "bypass/app/*"): (
        "that no person alone can make this App push, approve or merge (a written policy does not prevent this)"
    ),
    ("runner/*", "runner-group/*"): "that unreviewed code cannot run on a machine that a production job uses",
    ("role/*",): "in the cloud account that only reviewed production jobs can use this role, or that it cannot change production",
    ("*gocdnext/users", "gocdnext/approvers"): "on the gocdnext server who can approve, and that no person has two accounts",
    ("leaver.complete*", "leavers/earlier-runs"): (
        "that the accounts, invitations and keys of the people who have left are removed, and that the production "
        "secrets that they could read were changed"
    ),
    ("*/production",): "that this job cannot change production",
}  # fmt: skip
"""Globs for the part of an ID after `#` -> what to check. This is the whole statement. The first match applies."""
_PLACES = {
    ("environment/*",): "the reviewers, the deployment branches and the bypass setting of this environment",
    ("action/*", "workflow/*", "step/*"): "in the code of this step what it runs, publishes and deploys",
    ("change.approvals*",): "who approved this pull request, and that this person had write access at the time",
}
"""The same for questions whose safe answer depends on the affected controls, so that only the place is known."""
_MOST_TITLES = 5


class Draft(NamedTuple):
    """A confirmation that lacks only its people, reason and date."""

    entry: ConfirmationSpec
    """Its `reason` is empty, unless the question does not show what is attested."""
    statement: str
    """What the two people attest, in sentences."""
    max_days: int
    doubt: str = ""
    """Text of the question. Empty if this audit does not have the question."""
    alternative: str = ""
    """The best answer other than a confirmation."""


def format_command(identity: str) -> str:
    """Return the command that confirms a question."""
    return f"auditor confirm {shlex.quote(identity)} {TERMS}"


class SafeAnswer(NamedTuple):
    """What two people do before they confirm a question. At least one part has a text."""

    check: str
    """The words that follow "check"."""
    conclusion: str
    """The words that follow "confirm"."""

    def describe_done(self) -> str:
        """Return the statement that the two people sign."""
        parts = {"We have checked": self.check, "We confirm": self.conclusion}
        return " ".join(f"{verb} {words}." for verb, words in parts.items() if words)

    def describe_task(self) -> str:
        """Return the words that follow "Let two people check"."""
        return ". They confirm ".join(filter(None, self))


def describe_check(identity: str) -> str:
    """Return the words that follow "check" for the question with this ID, "" if its text must suffice."""
    return _look_up(_CHECKS, identity) or _look_up(_PLACES, identity)


def find_safe_answer(question: Question, parts: Mapping[str, Mapping[str, ConfirmedWay]], report: Report) -> SafeAnswer:
    """Return what a confirmation of a question states. `parts`: the ID of each part of the question -> the declared
    actors that its confirmation names."""
    if question.state == "assumed":
        return SafeAnswer("", "that this assumption is true")
    checks = [
        f"on GitHub that {describe_list(actors)}" if actors else describe_check(it) for it, actors in parts.items()
    ]
    check = ". They also check ".join(filter(None, dict.fromkeys(checks)))
    if any(map(is_upper_bound, parts.values())):
        return SafeAnswer(check, "that these actors may keep their bypass")
    # People can check a setting, but not what follows from it for all paths to production.
    if parts and all(_look_up(_CHECKS, identity) for identity in parts):
        return SafeAnswer(check, "")
    return SafeAnswer(check, _describe_conclusion(question, report))


def _look_up(table: Mapping[Any, str], identity: str) -> str:
    name = local_name(identity)
    return next((text for globs, text in table.items() if any(fnmatchcase(name, glob) for glob in globs)), "")


def _describe_conclusion(question: Question, report: Report) -> str:
    """Return what must be true for the results of a question to pass, as a clause."""
    if question.id == UNREAD_CODE:
        return "that these images use no database"
    results = (report.results[index] for index in question.results)
    controls = sorted({each.control for each in results if each.status == "unknown"} - {PEOPLE_CONTROL})
    clauses = []
    if question.services and PEOPLE_CONTROL in report.controls:
        minimum = plural(report.controls[PEOPLE_CONTROL].values.get("minimum", 2), "person", "people")
        clauses.append(f"that a change to production by this means needs at least {minimum}")
    if controls:
        titles = [f'"{report.controls[name].title}"' for name in controls]
        clauses.append(f"that the affected resources meet {shorten_list(titles, _MOST_TITLES)}")
    return ", and ".join(clauses) or "that this cannot affect production"


def format_confirmation(entry: ConfirmationSpec) -> list[str]:
    """Return the lines of an entry of `confirmations` in auditor.yaml."""
    return [
        f"  - question: {flow_style(entry.question)}",
        f'    fingerprint: "{entry.fingerprint}"',
        *([f"    bypass_actors: {flow_style(entry.bypass_actors)}"] if entry.bypass_actors else []),
        *(f"    {key}: {flow_style(getattr(entry, key))}" for key in ("reason", "requested_by", "approved_by")),
        f"    expires: {entry.expires}",
    ]
