"""A person who audits a repository offline, follows the starter, and pastes the other advice."""

import contextlib
import json
import re
from collections.abc import Iterator, Mapping
from dataclasses import dataclass
from pathlib import Path
from textwrap import indent
from typing import Any

import yaml

from tests.helpers import screen
from tests.helpers.pasting import fill_in, paste
from tests.helpers.repositories import git
from tests.journeys import printed
from tests.journeys.starter.following import make_edits, run_auditor
from tests.journeys.terminal import Output

_PARENTS = {"images": ["scope", "production"], "manifests": ["sources", "kubernetes"]}
"""The keys of auditor.yaml for which the starter prints an instruction, because their mappings have only one line."""


@dataclass(frozen=True)
class Fix(Output):
    """A printed fix. `block` is its text to paste, with the team's values in place of the placeholders."""

    block: str


class Reader:
    """Creates the Git repository in `folder`. `values`: what follows `FILL_IN_` -> the team's value."""

    def __init__(self, folder: Path, repository: str, values: Mapping[str, str]) -> None:
        self.folder, self.values = folder, values
        self._report = folder / ".git/report.json"
        git(folder, "init", "-q", "-b", "main")
        git(folder, "remote", "add", "origin", f"https://github.com/{repository}.git")
        self.audit()

    def run(self, *arguments: str) -> Output:
        return run_auditor(self.folder, *arguments)

    def commit(self, subject: str) -> None:
        git(self.folder, "add", "-A")
        git(self.folder, "commit", "-q", "--allow-empty", "-m", f"ci: {subject}")

    def audit(self) -> None:
        """Commit all files, and audit them for the next calls of `explain`."""
        self.commit("Follow the advice")
        assert self.run("audit", "--format", f"json={self._report}").code != 2

    def explain(self, *arguments: str) -> Output:
        return self.run("explain", *arguments, "--report", str(self._report))

    def failed(self, control: str) -> list[str]:
        """Return the resources for which a control fails."""
        results = json.loads(self._report.read_text())["results"]
        return [each["subject"] for each in results if (each["control"], each["status"]) == (control, "fail")]

    @contextlib.contextmanager
    def fixing(self, control: str) -> Iterator[Fix]:
        """Yield the fix of a control's first finding. Afterward, the finding must be gone or have a different fix."""
        assert self.failed(control), f"{control} has no finding\n{self.explain(control, '/').text}"
        resource = self.failed(control)[0]
        fix = self._read_fix(control, resource)
        yield fix
        self.audit()
        if resource in self.failed(control):
            assert self._read_fix(control, resource) != fix, f"The fix of {control} leads in a circle"

    def follow_starter(self, control: str, number: int, *options: str, instructions: int = 0) -> Output:
        """Make the step that the fix of a control names. `instructions`: how many edits remain for the caller."""
        with self.fixing(control) as fix:
            assert f"`auditor init --starter {number}`" in fix
            output = self.run("init", "--starter", str(number), *options)
            assert output.code == 0
            remaining = make_edits(self.folder, output.text)
            keys = re.findall(r"Set\s+this\s+key:\n\n((\w+): .*)", output.text)
            for block, key in keys:
                self.paste("auditor.yaml", block, _PARENTS[key])
            assert len(remaining) == len(keys) + instructions, remaining
            self.commit(f"Follow step {number} of the starter")
        return output

    def _read_fix(self, control: str, resource: str) -> Fix:
        text = re.search(r"(?m)^  Fix.*\n(?:    .*\n)*", self.explain(control, resource).text)[0]
        return Fix(0, text, fill_in(next(printed.list_blocks(text), ("", ""))[1], self.values))

    def read_example(self, control: str, first_words: str) -> str:
        """Return an example of `auditor explain CONTROL`."""
        text = self.run("explain", control).text.partition("How to fix it")[2]
        return fill_in(printed.find_block(Output(0, text), first_words), self.values)

    def paste(self, path: str, block: str, at: list[str | int] | str | None = None) -> None:
        paste(block, self.folder / path, at)

    def replace(self, path: str, pattern: str, new: str) -> None:
        """Replace each match of a pattern, which must occur."""
        text, count = re.subn(pattern, lambda _: new, (self.folder / path).read_text(), flags=re.MULTILINE)
        assert count, f"{path} does not contain {pattern}"
        (self.folder / path).write_text(text)

    @contextlib.contextmanager
    def editing_jobs(self, path: str) -> Iterator[dict[str, Any]]:
        """Yield the jobs of a pipeline file, and write them back."""
        jobs = yaml.safe_load((self.folder / path).read_text())["jobs"]
        yield jobs
        text = yaml.dump(jobs, Dumper=_Dumper, sort_keys=False, width=200)
        self.replace(path, r"^jobs:\n(?:(?: .*)?\n)*", "jobs:\n" + indent(text, "  "))

    def finish(self, service: str) -> Path:
        """Check the five marks, and return the repository."""
        [marks] = screen.read_marks(self.run("audit").text).values()
        assert marks[1:] == "✓✓✓✓✓", self.explain(service).text
        return self.folder


class _Dumper(yaml.SafeDumper):
    def represent_scalar(self, tag: str, value: str, style: str | None = None) -> yaml.ScalarNode:
        return super().represent_scalar(tag, value, "|" if "\n" in value else style)
