"""The questions of `auditor init` in a terminal."""

import os
import re
import shutil
import sys
import textwrap
from collections.abc import Callable, Sequence

import click
from msgspec.structs import replace

from auditor.api.proposals import NONE, select_job, select_system
from auditor.cli import terminal
from auditor.cli.init.leavers import parse_leavers
from auditor.collect.proposals import Candidate, Proposal, count_systems
from auditor.errors import UsageError
from auditor.model.control import Process
from auditor.readers.text.decode import did_you_mean
from auditor.reports.common.words import one_line
from auditor.words import capitalize, clip, inflect, join_quoted, plural

MOST_PROMPTS = 5
"""With more repositories, the user first decides whether to go through them."""
_OTHER, _SKIP, _STOP = "other", "skip", "stop"
_PROCESSES: dict[Process, str] = {
    "gated": "People at an approval gate, after the merge.",
    "reviewed": "The reviewer of the pull request.",
}
_PREREQUISITES = {"now": "They fail the audit.", "later": "They are reported, but do not fail the audit."}


def is_possible() -> bool:
    """Return whether a person can answer: input and output are a terminal, and this is not a CI job."""
    is_ci = os.environ.get("CI", "").lower() not in {"", "0", "false"}
    return not is_ci and sys.stdin.isatty() and sys.stdout.isatty()


def ask_services(proposals: Sequence[Proposal]) -> list[Proposal]:
    """Return the proposals with the user's selections. Raises click.Abort at the end of the input."""
    pending = [each for each in proposals if each.selected is None and (each.has_content or len(proposals) == 1)]
    if len(pending) > MOST_PROMPTS:
        pending = _ask_whether_to_review(pending)
    answers: dict[str, Sequence[Candidate] | None] = {}
    for number, proposal in enumerate(pending, 1):
        _show_candidates(proposal, f" ({number} of {len(pending)})" if pending[1:] else "")
        answer = _ask_candidates(proposal, may_stop=number < len(pending))
        if answer == _STOP:
            break
        answers[proposal.repository] = None if isinstance(answer, str) else answer
    return [
        replace(each, selected=answers[each.repository], is_skipped=answers[each.repository] is None)
        if each.repository in answers
        else each
        for each in proposals
    ]


def ask_process(fits_reviewed: bool | None) -> Process:
    """Return the process that the user selects. `fits_reviewed`: whether merges are deployed without a gate."""
    _print_heading("Who approves a change to production?")
    if fits_reviewed is not False:
        unread = "If your merges are deployed without an approval gate, select `reviewed`."
        _print("Your merges are deployed without an approval gate." if fits_reviewed else unread)
    return _choose("Process", _PROCESSES, "reviewed" if fits_reviewed else "gated")


def ask_prerequisites() -> str:
    """Return whether findings about the five prerequisites fail the audit `now` or `later`."""
    _print_heading("When should the five prerequisites block?")
    _print("This affects findings about signatures, digests, migrations, rollouts and attestations.")
    return _choose("Block", _PREREQUISITES, "now")


def ask_trust(what: str, *descriptions: str) -> bool:
    """Return whether a signer or builder of an admission policy belongs to the user's organization."""
    _print_heading(f"Is this {what} yours?")
    for text in filter(None, descriptions):
        _print(text, "  ")
    choices = {"yes": "I have compared it with our release pipeline.", "later": "Write it as a comment."}
    return _choose("Trust", choices, "later") == "yes"


def ask_leavers() -> dict[str, str]:
    """Return the people who have left, each with their last day."""
    _print_heading("Who has left your organization in the past quarter?")
    _print("The audit checks that their access is gone. Enter each login and last day: leo=2026-11-20, mia=2026-08-31")
    return _ask("Leavers", NONE, lambda answer: {} if answer.lower() == NONE else parse_leavers([answer]))


def ask_text(question: str, label: str, example: str, check: Callable[[str], str]) -> str:
    """Return a value that has no default. `check` raises UsageError for an invalid answer."""
    _print_heading(question)
    _print(f"For example: {example}")
    return _ask(label, "", check)


def _ask_whether_to_review(pending: Sequence[Proposal]) -> list[Proposal]:
    """Return the proposals that the user wants to go through."""
    unclear = [each for each in pending if each.entry is None]
    _print_heading(f"What deploys your {plural(len(pending), 'repository', 'repositories')}?")
    _print(
        f"The evidence is clear for {len(pending) - len(unclear):,}, "
        f"and {len(unclear):,} {inflect(len(unclear), 'needs', 'need')} your decision."
    )
    choices = {NONE: "Write the clear entries, and the others as comments."}
    choices |= {"unclear": "Decide the unclear entries now."} if unclear else {}
    choices |= {"all": "Go through all entries."}
    return {NONE: [], "unclear": unclear, "all": list(pending)}[_choose("Review", choices, NONE)]


def _show_candidates(proposal: Proposal, position: str) -> None:
    _print_heading(f"What deploys {proposal.repository} to production?{position}")
    width = len(str(len(proposal.candidates)))
    for number, candidate in enumerate(proposal.candidates, 1):
        _print(candidate.name, f"  {number:>{width}}  ")
        _print(candidate.evidence, " " * (width + 4), dim=True)
    if not proposal.candidates:
        _print("No job, file or deployment record shows a deployment.")
    if proposal.doubt:
        _print(f"{capitalize(proposal.doubt).removesuffix('.')}.")


def _ask_candidates(proposal: Proposal, *, may_stop: bool) -> list[Candidate] | str:
    """Return the selected candidates, or else the word that leaves the decision open."""
    numbers = [proposal.candidates.index(each) + 1 for each in proposal.likely]
    is_range = len(numbers) > 3 and numbers[-1] - numbers[0] < len(numbers)
    default = f"{numbers[0]}-{numbers[-1]}" if is_range else " ".join(map(str, numbers))
    default = default or (NONE if proposal.entry is not None else _SKIP)
    words = [_OTHER, NONE, _SKIP, *([_STOP] if may_stop else [])]
    _print(
        f"Enter {'all numbers that apply, ' if proposal.candidates else ''}`{_OTHER}` for another system, "
        f"`{NONE}` if nothing deploys it, or `{_SKIP}` to decide later."
        + (f" `{_STOP}` ends these questions." if may_stop else "")
    )
    return _ask("Deployed by", default, lambda answer: _parse_selection(answer, proposal, words))


def _parse_selection(answer: str, proposal: Proposal, words: Sequence[str]) -> list[Candidate] | str:
    """Parse numbers, ranges, names of jobs and words. Raises UsageError."""
    if (word := answer.lower()) in words and word != _OTHER:
        return [] if word == NONE else word
    parts = re.findall(r"(?:[^\s,(]| ?\([^)]*\)|\()+", answer)
    selected = [each for part in parts if part.lower() != _OTHER for each in _parse_part(part, proposal, words)]
    selected = [each for number, each in enumerate(selected) if each not in selected[:number]]
    has_other = any(part.lower() == _OTHER for part in parts)
    if not parts or count_systems(selected) + has_other > 1:
        raise UsageError(
            "Select only one system besides the jobs." if parts else f"Enter {join_quoted(words, ' or ')}."
        )
    if has_other:
        selected.append(_ask("Name of the system", "", lambda name: select_system(proposal, name)))
    return selected


def _parse_part(part: str, proposal: Proposal, words: Sequence[str]) -> Sequence[Candidate]:
    count = len(proposal.candidates)
    if match := re.fullmatch(r"([0-9]{1,9})(?:-([0-9]{1,9}))?", part):
        first, last = int(match[1]), int(match[2] or match[1])
        if 1 <= first <= last <= count:
            return proposal.candidates[first - 1 : last]
        raise UsageError(f"There is no number {part} in the list.")
    if "/" in part:
        return [select_job(proposal, part)]
    if named := [each for each in proposal.candidates if each.name.lower() == part.lower()]:
        return named
    if part.lower() in words:
        raise UsageError(f"`{part}` cannot be combined with other answers.")
    hint = did_you_mean(part.lower(), words) or f"To name another system, enter `{_OTHER}`."
    raise UsageError(f"`{clip(part)}` is not in the list.", hint)


def _choose[Word: str](label: str, choices: dict[Word, str], default: Word) -> Word:
    """Print the choices, and return the one whose word the user enters. The beginning of a word is enough."""
    width = max(map(len, choices))
    for word, text in choices.items():
        _print(text, f"  {word:<{width}}  ")

    def parse(answer: str) -> Word:
        if len(found := [word for word in choices if word.startswith(answer.lower())]) == 1:
            return found[0]
        raise UsageError(did_you_mean(answer.lower(), choices) or f"Enter {join_quoted(list(choices), ' or ')}.")

    return _ask(label, default, parse)


def _ask[T](label: str, default: str, parse: Callable[[str], T]) -> T:
    """Repeat a prompt until the answer is valid. Raises click.Abort at the end of the input."""
    while True:
        click.echo(f"{label} [{default}]: " if default else f"{label}: ", nl=False)
        line = sys.stdin.buffer.readline().decode(sys.stdin.encoding or "utf-8", "replace")
        if not line.endswith("\n"):
            click.echo()
            raise click.Abort
        try:
            return parse(line.strip() or default)
        except UsageError as error:
            _print(f"{error} {error.hint}")


def _print_heading(text: str) -> None:
    click.echo()
    _print(text, bold=True)


def _print(text: str, prefix: str = "", *, bold: bool = False, dim: bool = False) -> None:
    """Print a paragraph that fits the terminal. Its further lines are indented like the text after `prefix`."""
    lines = textwrap.wrap(
        terminal.encode_for_stdout(one_line(text)),
        max(shutil.get_terminal_size().columns - 1, 30),
        initial_indent=prefix,
        subsequent_indent=" " * len(prefix),
        break_on_hyphens=False,
        break_long_words=False,
    )
    has_styles = (bold or dim) and "NO_COLOR" not in os.environ and os.environ.get("TERM") != "dumb"
    for line in lines:
        click.echo(click.style(line, bold=bold or None, dim=dim or None) if has_styles else line)
