"""Make the edits that `auditor init --starter` prints, as its reader does."""

import contextlib
import io
import re
from pathlib import Path

from auditor.cli import run
from tests.journeys.terminal import Output

_FILE = re.compile(r"(?m)^Edit (.+?)(?: in \d+ ways\..*|\.)\n")
_EDIT = re.compile(
    r"(?m)^\d+\. (?P<text>.+(?:\n {3,4}\S.*)*)\n(?:\n(?P<lines>(?!\d+\. |Good to know|Merge, |The starter )(?:.+\n)+))?"
)
_PLACE = re.compile(r"(After|Replace|Delete) lines? (\d+) \(`.*`\)(?: to (\d+))?")


def run_auditor(folder: Path, *arguments: str) -> Output:
    """Run `auditor` offline, and print its output for pytest. The text includes the errors."""
    stream = io.TextIOWrapper(io.BytesIO(), encoding="utf-8", write_through=True)
    with contextlib.chdir(folder), contextlib.redirect_stdout(stream), contextlib.redirect_stderr(stream):
        code = run([*arguments, "--offline", "--no-progress"])
    stream.seek(0)
    output = Output(code, stream.read())
    print(f"$ auditor {' '.join(arguments)}\n{output.text}")
    return output


def follow_step(folder: Path, number: int, *options: str) -> tuple[Output, list[str]]:
    """Run a step, and make its edits. Return the output, and the edits that have only an instruction."""
    output = run_auditor(folder, "init", "--starter", str(number), *options)
    assert output.code == 0, output.text
    return output, make_edits(folder, output.text)


def make_edits(folder: Path, text: str) -> list[str]:
    """Make each edit that names its lines, and return the instructions of the others."""
    _, *parts = _FILE.split(text)
    instructions = []
    for name, edits in zip(parts[::2], parts[1::2], strict=True):
        lines = (folder / name).read_text().splitlines()
        for edit in reversed(list(_EDIT.finditer(edits))):
            instruction = " ".join(edit["text"].split())
            if place := _PLACE.search(instruction):
                first, last = int(place[2]), int(place[3] or place[2])
                lines[first - (place[1] != "After") : last] = (edit["lines"] or "").splitlines()
            else:
                instructions.append(f"{name}: {instruction}")
        (folder / name).write_text("\n".join(lines) + "\n")
    return instructions
