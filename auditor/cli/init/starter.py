"""`auditor init --starter`: write the files of one step, and print the edits that remain."""

import os
import textwrap
from collections.abc import Callable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import Any

from auditor.cli import common, terminal
from auditor.cli.init import dialog
from auditor.errors import UsageError
from auditor.model.record import group_by
from auditor.readers.text.redact import remove_secrets
from auditor.reports.common.words import escape_controls, one_line
from auditor.words import join_words, plural, shorten
lazy from auditor.api.starter import create_files, plan_starter
lazy from auditor.collect.starter.step import Edit, Step, Value
lazy from auditor.model.report import Report
lazy from auditor.reports.text.starter_remainder import list_remaining

VALUES = {
    "build_job": ("WORKFLOW/JOB", "With --starter 1: job that pushes the image (default: from your pipelines)."),
    "prometheus": ("URL", "With --starter 2: address of Prometheus in the cluster."),
    "counter": ("NAME", "With --starter 2: Prometheus counter of HTTP requests, such as http_requests_total."),
    "health_url": (
        "[RELEASE=]URL",
        "With --starter 2: address that tests a Helm release of your pipeline. Repeatable.",
    ),
    "tools_image": ("IMAGE", "With --starter and gocdnext: image with the programs for the scripts."),
    "public_key": ("FILE", "With --starter 1 and gocdnext: public key of the signatures."),
    "builder": ("URL", "With --starter 1 and gocdnext: ID of the builder in the provenance."),
}
"""Parameter -> its placeholder and help."""
_WIDTH = 100


def options(command: Callable[..., Any]) -> Callable[..., Any]:
    """Add `--starter`, and an option for each value that it can ask for."""
    for name, (metavar, text) in reversed(VALUES.items()):
        option = common.option(f"--{name.replace('_', '-')}", metavar=metavar, multiple=name == "health_url", help=text)
        command = option(command)
    text = "Write the files of a step toward safe releases: 1 signs, 2 rolls out, 3 enforces."
    return common.option("--starter", metavar="1|2|3", help=text)(command)


class _Answers:
    """The values in the options. `missing`: those that no option and no terminal supplied."""

    def __init__(self, chosen: Mapping[str, Any], *, has_dialog: bool) -> None:
        self._chosen, self._has_dialog = chosen, has_dialog
        self._known: dict[tuple[str, str], str] = {}
        self.missing: list[Value] = []

    def ask(self, value: Value) -> str:
        """Return a value, and ask for it only once. Raises UsageError if an option is invalid."""
        key = value.option, value.release
        if key not in self._known:
            self._known[key] = self._find(value)
        return self._known[key]

    def _find(self, value: Value) -> str:
        given = self._chosen[value.option.removeprefix("--").replace("-", "_")]
        if value.release:
            named = (each.removeprefix(f"{value.release}=") for each in given if each.startswith(f"{value.release}="))
            is_first = not any(option == value.option for option, _ in self._known)
            given = next(named, None) or next(
                (each for each in given if is_first and "=" not in each.partition("://")[0]), None
            )
        if given is not None:
            return value.check(given)
        if value.default:
            return value.default
        if not self._has_dialog:
            self.missing.append(value)
            return ""
        subject = f"For `{value.release}`, enter" if value.release else "Enter"
        return dialog.ask_text(f"{subject} {value.description}.", value.option, value.example, value.check)

    def check_complete(self) -> None:
        """Raise UsageError with the options of all missing values."""
        if self.missing:
            lines = [
                f"`{each.option} {each.release + '=' if each.release else ''}{each.example}` ({each.description})"
                for each in self.missing
            ]
            reason = f"The starter needs {plural(len(lines), 'value')} that your files do not show."
            raise UsageError(reason, f"Add {join_words(lines)}. Replace the examples with your own values.")


def run(number: int, chosen: Mapping[str, Any], *, has_dialog: bool, stdout: bool) -> None:
    """Write or print the files of a step, and print its edits. Raises AuditorError."""
    answers = _Answers(chosen, has_dialog=has_dialog)
    step, report = plan_starter(number, common.open_runtime(), answers.ask)
    answers.check_complete()
    if stdout:
        lines = [line for path, text in step.files.items() for line in (f"==> {_show(path)} <==", *text.split("\n"))]
    else:
        created = create_files(step.files)
        lines = [f"{'Created' if path in created else 'Unchanged:'} {_show(path)}" for path in step.files]
    output = [
        *_wrap(f"Step {step.number} of 3: {step.title}."),
        *_format_tests(step.tests),
        *([""] if lines else []),
        *lines,
        *_format_edits(step),
        *_format_list("Good to know:", step.notes),
        *(_format_remaining(report) if report else ()),
        "",
        *_wrap(step.then),
    ]
    common.print_document(terminal.encode_for_stdout(f"{escape_controls(line)}\n").encode() for line in output)


def _show(path: Path) -> str:
    return one_line(Path(os.path.relpath(path)).as_posix())


def _wrap(text: str, prefix: str = "") -> list[str]:
    """Return a paragraph. Code between backticks, and a command at the end, stay in one line."""
    before, program, arguments = one_line(remove_secrets(text)).partition("run: auditor ")
    parts = before.split("`")
    kept = "`".join(part.replace(" ", "\0") if index % 2 else part for index, part in enumerate(parts))
    lines = textwrap.wrap(
        kept + (program + arguments).replace(" ", "\0"),
        _WIDTH,
        initial_indent=prefix,
        subsequent_indent=" " * len(prefix),
        break_on_hyphens=False,
        break_long_words=False,
    )
    return [line.replace("\0", " ") for line in lines]


def _format_tests(commands: Sequence[str]) -> Iterator[str]:
    if commands:
        text = (
            "First, test that the cluster has the policy, and that the running Pods pass it. If a Pod would be rejected, "
            "release its service first. If a Pod could not be tested, resolve the error, and run the test again."
        )
        yield from ("", *_wrap(text), "", *(f"    {line}" for command in commands for line in command.split("\n")))


def _format_list(heading: str, items: Sequence[str]) -> Iterator[str]:
    if items:
        yield from ("", *_wrap(heading))
        yield from (line for item in items for line in _wrap(item, "- "))


def _format_edits(step: Step) -> Iterator[str]:
    """Yield the edits of each file. Text to paste has the indentation that it needs in the file."""
    for path, edits in group_by(step.list_edits(), lambda edit: edit.path).items():
        ways = f" in {len(edits)} ways. The line numbers are those before your edits" if len(edits) > 1 else ""
        yield from ("", f"Edit {_show(path)}{ways}.")
        for number, edit in enumerate(edits, 1):
            yield from ("", *_wrap(_instruct(edit), f"{number}. "))
            if edit.lines:
                shown = remove_secrets("\n".join(edit.lines)).split("\n")
                yield from ("", *shown)
                if shown != list(edit.lines):
                    yield from (
                        "",
                        "   This text hides a value that may be a secret. Keep your own value in its place.",
                    )


def _instruct(edit: Edit) -> str:
    if edit.action == "describe":
        return f"Line {edit.first}: {edit.text}" if edit.first else edit.text
    anchor = f"(`{shorten(remove_secrets(edit.anchor).strip().replace('`', ''), 40)}`)"
    if edit.action == "add":
        return f"{edit.text} After line {edit.first} {anchor}, add:"
    place = f"line {edit.first} {anchor}" if edit.first == edit.last else f"lines {edit.first} {anchor} to {edit.last}"
    return f"{edit.text} Replace {place} with:" if edit.lines else f"{edit.text} Delete {place}."


def _format_remaining(report: Report) -> Iterator[str]:
    """Yield the fixes that five ✓ need, and that the starter does not cover."""
    fixes = list_remaining(report)
    heading = "The starter does not cover these findings. Five ✓ can depend on them. Fix them in a later pull request:"
    yield from _format_list(heading, fixes)
    if fixes:
        yield "For the text to paste, run `auditor explain migrations --edits` and `auditor explain rollouts --edits`."
