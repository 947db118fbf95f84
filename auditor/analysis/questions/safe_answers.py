"""State what two people must check before they confirm an open question, and the entry that they paste."""

from __future__ import annotations

import shlex
from collections.abc import Mapping
from fnmatch import fnmatchcase
from typing import NamedTuple

from auditor.analysis.questions.accepted_bypasses import describe_list
from auditor.analysis.questions.commands import TERMS
from auditor.model.configuration import ConfirmationSpec
from auditor.model.facts.hosting import Way
from auditor.readers.text.flow_style import flow_style

_CHECKS = {
    ("ruleset/*/bypass", "branch/*/bypass"): "on GitHub that no person, team or App can bypass these rules",
    ("branch/*/protection",): (
        "that the classic branch protection requires an approval of the last push, and that no one can bypass it"
    ),
    ("branch/*/merge/*",): "how this merge was possible, and that one person can no longer do the same",
    ("permission/*",): "on GitHub, as an administrator, the settings that the token cannot read",
    ("teams/*", "collaborators"): "on GitHub who these accounts are, and that no person has two of them",
    ("secret/*/readers",): "that this secret is stored only in an environment that only production branches can use",
    ("secret/*/account",): "that the account of this secret cannot approve, merge or bypass rules",
    ("secret/*", "environment/*/secret/*"): "that this secret can neither change production nor approve a change",
    ("environment/*",): "the reviewers, the deployment branches and the bypass setting of this environment",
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
    ("action/*", "workflow/*", "step/*"): "in the code of this step what it runs, publishes and deploys",
    ("*/production",): "that this job cannot change production",
}  # fmt: skip
"""Globs for the part of an ID after `#` -> what to check. The first match applies."""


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


def describe_check(identity: str, actors: Mapping[str, Way] | None = None) -> str:
    """Return the words that follow "check" for the question with this ID, "" if its text must suffice. `actors`: the
    declared actors that the confirmation names."""
    if actors:
        return f"on GitHub that {describe_list(actors)}"
    name = identity.partition("#")[2]
    return next((text for globs, text in _CHECKS.items() if any(fnmatchcase(name, glob) for glob in globs)), "")


def format_confirmation(entry: ConfirmationSpec) -> list[str]:
    """Return the lines of an entry of `confirmations` in auditor.yaml."""
    return [
        f"  - question: {flow_style(entry.question)}",
        f'    fingerprint: "{entry.fingerprint}"',
        *([f"    bypass_actors: {flow_style(entry.bypass_actors)}"] if entry.bypass_actors else []),
        *(f"    {key}: {flow_style(getattr(entry, key))}" for key in ("reason", "requested_by", "approved_by")),
        f"    expires: {entry.expires}",
    ]
