"""Run `auditor` in this process and `gh` in a shell. Both can reach only the simulated GitHub.

The terminal shows what github.com would cause: the address of the simulated server is removed from the output.
Every command and its output also go to stdout, so that pytest shows the whole journey if a test fails, or with `-s`.
"""

import contextlib
import io
import os
import re
import shlex
from collections.abc import Mapping
from dataclasses import dataclass
from pathlib import Path
from unittest import mock

from auditor.cli import run
from auditor.collectors import github as collector
from tests.helpers import screen
from tests.servers.github import pointing, shell
from tests.servers.github.server import GitHub


@dataclass(frozen=True)
class Output:
    """The exit code of a command, and its stdout and stderr. `"words" in output` ignores where lines are wrapped."""

    code: int
    text: str

    @property
    def words(self) -> str:
        return " ".join(self.text.split())

    @property
    def people(self) -> dict[str, str]:
        """The first column of the table of services."""
        return screen.read_people(self.text)

    @property
    def next_command(self) -> str:
        return screen.read_part(self.text, "Next")

    def __contains__(self, sentence: str) -> bool:
        return " ".join(sentence.split()) in self.words

    def find(self, pattern: str) -> str:
        """Return the first group of a pattern that must occur in the unwrapped text."""
        match = re.search(pattern, self.words)
        assert match, f"The output does not contain {pattern}"
        return match[1]


class Terminal:
    """A terminal in a folder. `variables` is its whole environment."""

    def __init__(self, github: GitHub, folder: Path, variables: Mapping[str, str]) -> None:
        self.github, self.folder, self.variables = github, folder, dict(variables)

    def run(self, command: str, code: int | None = None) -> Output:
        """Run a command line that begins with `auditor`. `code`: the exit code that it must have."""
        program, *arguments = shlex.split(command)
        assert program == "auditor", command
        self._point_to_server()
        stream = io.TextIOWrapper(io.BytesIO(), encoding="utf-8", write_through=True)
        for_checkouts, url = collector.for_checkouts, self.github.url
        with (
            mock.patch.dict(os.environ, {"GITHUB_API_URL": url} | self.variables, clear=True),
            mock.patch.object(  # without auditor.yaml, a token adds the source `github`
                collector, "for_checkouts", lambda *each: (found := for_checkouts(*each)) and found | {"api_url": url}
            ),
            pointing.point_init_to(url),
            contextlib.chdir(self.folder),
            contextlib.redirect_stdout(stream),
            contextlib.redirect_stderr(stream),
        ):
            actual = run(arguments)
        self._point_to_server()
        stream.seek(0)
        output = Output(actual, self._hide_server(stream.read()))
        print(f"$ {command}\n{output.text}[exit code {actual}]\n")
        assert code in {None, actual}, f"`{command}` exits with {actual}, not {code}"
        return output

    def run_shell(self, command: str) -> str:
        """Run commands of `gh`, which must succeed, and return their output."""
        result = shell.run(command, self.github, self.variables["GITHUB_TOKEN"])
        print(f"$ {command.strip()}\n")
        assert result.returncode == 0, result.stderr
        return result.stdout

    def _point_to_server(self) -> None:
        """Add `api_url` to the source `github` of auditor.yaml."""
        path = self.folder / "auditor.yaml"
        if path.exists() and "api_url" not in (text := path.read_text()):
            text, count = re.subn(r"(?m)^( +github: \{)", rf'\1api_url: "{self.github.url}", ', text)
            assert count == 1, "auditor.yaml must have one source `github`, in flow style"
            path.write_text(text)

    def _hide_server(self, text: str) -> str:
        url = self.github.url
        text = re.sub(rf"{re.escape(url)}/(?=(?:repos|orgs|users|apps)/)", "", text)
        return text.replace(url, "https://github.com").replace(f"--repo {url.removeprefix('http://')}/", "--repo ")
