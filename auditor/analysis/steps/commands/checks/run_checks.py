"""Record checks that another workflow of GitHub Actions succeeded for a commit: `gh run list` inside a test."""

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.loading import find_options
from auditor.model.facts.actions import RunCheck
from auditor.model.record import Remark
from auditor.readers.shell.state import Command
from auditor.readers.text.references import split_words

_TESTS = frozenset({"test", "[", "[[", "grep", "egrep", "fgrep"})


def record_run_check(command: Command, context: JobContext) -> bool:
    """Record a test of the output of `gh run list`. Returns False for other commands."""
    if command.name not in _TESTS:
        return False
    for text in (*command.words[1:], command.stdin):
        start = text.find("$(gh run list")
        if start >= 0:
            listing = text[start + 2 :].split(" | ", 1)[0].rstrip(")\"' ")
            _record(split_words(listing)[3:], command, context)
            return True
    return False


def _record(words: list[str], command: Command, context: JobContext) -> None:
    arguments = options.parse([word.strip("'\"") for word in words], find_options("gh", "run"))
    commit, status = arguments.last("-c", "--commit"), arguments.last("-s", "--status")
    if "conclusion" in " ".join(words) and "success" in " ".join((*command.words, command.stdin)):
        status = "success"  # the test compares the result itself
    doubts = []
    if "--limit" in words and not commit:
        doubts.append(Remark(message="The check also accepts a run of another commit.", at=command.at))
    if command.conditional:
        doubts.append(Remark(message="The check does not always run.", at=command.at))
    context.actions.run_checks.append(
        RunCheck(
            pipeline=arguments.last("-w", "--workflow"),
            project="",
            by="revision" if commit else "none",
            statuses=[status] if status else ["success", "failure"],
            fails=command.fails,
            doubts=doubts,
            at=command.at,
        )
    )
