"""The commands with which people work on a saved audit, such as the run of a scheduled job.

A new audit would use their own token, and thus show other problems and questions than those that fail the job.
"""

import shlex

from msgspec import UnsetType
from msgspec.structs import replace

from auditor.analysis.questions.commands import TERMS, list_login_commands
from auditor.analysis.questions.safe_answers import format_command
from auditor.model.question import Answer, Question
from auditor.model.run import RUNS_ARTIFACT, SavedAs


def format_download(saved: SavedAs) -> str:
    """Return the command that downloads the run store. Empty if the store is no artifact."""
    if not saved.workflow_run:
        return ""
    folder = _locate_store(saved)
    return shlex.join(["gh", "run", "download", saved.workflow_run, "--name", RUNS_ARTIFACT, "--dir", folder])


def format_options(saved: SavedAs) -> str:
    """Return the options that select the audit."""
    return f"--report {_select(saved)}"


def format_report(saved: SavedAs) -> str:
    """Return the command that shows the audit."""
    return f"auditor report {_select(saved)}"


def format_explain(saved: SavedAs) -> str:
    """Return `auditor explain` for the audit, without its argument."""
    return f"auditor explain {format_options(saved)}"


def format_export(saved: SavedAs) -> str:
    """Return the command that writes the evidence bundle of the audit's store."""
    return shlex.join(["auditor", "export", "--store", _locate_store(saved)])


def format_waive(saved: SavedAs, problem: str) -> str:
    """Return the command that waives a problem of the audit."""
    return f"auditor waive {problem} {format_options(saved)} {TERMS}"


def format_confirm(saved: SavedAs) -> str:
    """Return the command that shows the statements that the audit needs."""
    return f"auditor confirm {format_options(saved)} {TERMS}"


def list_answers(question: Question, saved: SavedAs | UnsetType) -> list[Answer]:
    """Return the answers to a question, best first. For a saved audit, the confirmation uses this audit. It comes
    before an audit with a person's token, which does not settle the question for the saved one."""
    if not saved:
        return question.answers
    command = format_command(question.id)
    with_options = f"{command} {format_options(saved)}"
    answers = [replace(each, text=each.text.replace(command, with_options)) for each in question.answers]
    if answers and list_login_commands(answers[0].text):
        answers.sort(key=lambda answer: answer.type != "confirmation")
    return answers


def _select(saved: SavedAs) -> str:
    store = ["--store", _locate_store(saved)] if saved.store else []
    return shlex.join([saved.report, *store])


def _locate_store(saved: SavedAs) -> str:
    """Return the store as people reach it. Each download has its own folder, because `gh` replaces no files."""
    return f"../runs-{saved.workflow_run}" if saved.workflow_run else saved.store
