"""Record the steps that run `auditor check` or `auditor audit`, with the options that decide their exit code."""

import posixpath
import re

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.checks.ineffective_checks import ineffective_reason
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.loading import find_options
from auditor.model.facts.actions import AuditStep
from auditor.readers.shell.state import Command

_LIMITING = (
    "--allow-unknown", "--as-of", "--base", "--config", "--control", "--demo", "--evidence", "--head", "--offline",
    "--replay",
)  # fmt: skip
"""Options with which the command can evaluate less, or something else."""
_TARGET = r"github\.(?:base_ref|event\.pull_request\.base\.(?:ref|sha)|event\.merge_group\.base_(?:ref|sha))"
_DEFAULT_BASE = re.compile(rf"(?:origin/)?(?:\$\{{GITHUB_BASE_REF\}}|\$\{{\{{ {_TARGET}(?: \|\| {_TARGET})* \}}\}})?")
"""Matches a value of `--base` that names the target of the pull request. For other events, it can be empty."""


def record_audit(command: Command, context: JobContext, action: str = "") -> None:
    """Record a command of `auditor` if it is `check` or `audit`. `action`: the action that runs it."""
    if command.words[1:2] not in (["check"], ["audit"]):
        return
    words = ["--config" if word == "-c" else str(word) for word in command.words[2:]]
    for index, word in enumerate(words):  # its value is optional
        if word == "--allow-unknown" and "".join(words[index + 1 : index + 2] or "-").startswith("-"):
            words[index] = "--allow-unknown=*"
    given = options.parse(words, find_options("auditor"))

    def read(option: str) -> list[str]:
        variable = command.variable("AUDITOR_" + option.removeprefix("--").replace("-", "_").upper())
        return given.all(option) or ([str(variable)] if variable else [])

    why = ("" if command.fails else command.why) or ineffective_reason("lint", command, context) or command.weakness
    if not why and read("--base")[-1:] == (read("--head")[-1:] or ["HEAD"]):
        why = "`--base` compares the change with itself"
    limits = [
        f"`{f'{option} {value}'.strip()}`"
        for option in _LIMITING
        for value in read(option)
        if not (option == "--base" and _DEFAULT_BASE.fullmatch(value))
    ]
    folder = posixpath.normpath(posixpath.join(context.actions.current.get("folder", ""), given.verb))
    context.actions.audits.append(
        AuditStep(
            command="check" if command.words[1] == "check" else "audit",
            blocks=not why,
            why=why,
            fail_on="".join(read("--fail-on")[-1:]),
            limits=limits + [f"the folder `{folder}`"] * (folder != "."),
            action=action,
            publishes_check="github" in read("--publish"),
            at=command.at,
        )
    )
