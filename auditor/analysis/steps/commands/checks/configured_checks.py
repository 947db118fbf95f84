"""Note the checks that the settings of a build tool or test runner may add to its command."""

import re
from collections.abc import Mapping, Sequence
from posixpath import join

from auditor.analysis.steps.context import JobContext
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_SCAN = "vulnerabilities"
_MAVEN = (
    ("pom.xml",),
    {
        "lint": re.compile(r"(?:checkstyle|detekt|ktlint|pmd|spotbugs|spotless)(?:-maven)?-plugin"),
        _SCAN: re.compile(r"dependency-check-maven"),
    },
)
_BUILD_SCRIPT = r'"(?:pre|post|vercel-)?build(?::azure)?" *: *"(?:[^"\\\n]|\\.){0,500}?'
_HOST = (
    ("package.json",),
    {
        "lint": re.compile(
            rf"{_BUILD_SCRIPT}(?:(?<!no-)lint|\btsc\b|type-?check)"
            rf'|\A(?=(?s:.*)"(?:eslint|typescript)" *:)(?s:.*){_BUILD_SCRIPT}next build'
        ),
        "test": re.compile(rf"{_BUILD_SCRIPT}\b(?:jest|(?:p?npm|run|yarn) test|vitest)\b"),
    },
)
"""Hosting tools run the `build` script of the package."""
_SETTINGS = {
    "dotnet": (
        ("Directory.Build.props",),
        {
            "lint": re.compile(r"(?i)<(?:EnforceCodeStyleInBuild|TreatWarningsAsErrors)[^<>]{0,200}>true"),
            _SCAN: re.compile(r"(?i)<TreatWarningsAsErrors[^<>]{0,200}>true|<WarningsAsErrors[^<]{0,200}NU190"),
        },
    ),
    "mvn": _MAVEN,
    "mvnw": _MAVEN,
    "netlify": _HOST,
    "next": (("package.json",), {"lint": re.compile(r'"(?:eslint|typescript)" *:')}),
    "pytest": (
        ("pyproject.toml", "pytest.ini", "setup.cfg", "tox.ini"),
        {"lint": re.compile(r"--(?:black|flake8|flakes|isort|mypy|pycodestyle|pylint|ruff)\b")},
    ),
    "rake": (
        ("Rakefile",),
        {
            "lint": re.compile(r"(?i)lint|rubocop|standard/rake"),
            "build": re.compile(r"build|compile"),
            _SCAN: re.compile(r"(?i)brakeman|bundler?\W{1,2}audit"),
        },
    ),
    "swa": _HOST,
    "vercel": _HOST,
}
"""Program -> its files, and the texts in them that suggest each task."""


def note_configured_checks(command: Command, context: JobContext) -> None:
    """Note these checks as unread tasks, so that they count neither as present nor as missing."""
    name, words = command.name, command.words[1:]
    if name in {"netlify", "next", "vercel"} and {"--build", "build"}.isdisjoint(words):
        return
    if name == "rake" and any(word != "default" and not word.startswith("-") for word in words):
        return  # the name of the task shows its purpose
    note_settings(name, words, command.files, context)


def note_settings(
    name: str, words: Sequence[str], written: Mapping[str, str], context: JobContext, folder: str = ""
) -> None:
    """Note the checks that the arguments of a program and its files in a folder suggest."""
    files, patterns = _SETTINGS[name]
    try:
        lines = [line for file in files for line in (context.read_text(join(folder, file), written) or "").splitlines()]
    except Unreadable:
        context.actions.unread_tasks += patterns
        return
    text = "\n".join(line for line in (*words, *lines) if not line.lstrip().startswith("#"))
    context.actions.unread_tasks += [task for task, pattern in patterns.items() if pattern.search(text)]
