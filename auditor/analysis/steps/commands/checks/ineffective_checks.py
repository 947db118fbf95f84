"""Determine why a linter, a test run or a build checks nothing or ignores findings. Options, variables and settings
files can cause this.

Sources: golangci-lint ("Configuration File"), Surefire ("Skipping Tests"), Maven ("Configuring Maven"), Gradle
("Command-Line Interface"), the documentation of pytest and Go.
"""

import re
from typing import Any

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.checks import exit_codes
from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.loading import list_words
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import TextError, parse

_LISTS = WordLists(__file__, "ineffective_checks.yaml")

_NO_TESTS = _LISTS.words("options_without_tests")
_NO_LINTERS = frozenset({"--disable-all", "--default=none", "--default none"})
_CHOSEN = re.compile(r"-E.*|--enable(?:-only)?(?:=.*)?")
_RUNS_NOTHING = re.compile(
    r"(?:-run|--run|-k|-t|--testPathPatterns?|--testNamePattern)[\s=]*['\"]?(?:\^\$|XXX|NONE|none|nothing)['\"]?$"
)
_EXCLUDES = re.compile(r"(?:-x|--exclude-task)[\s=]*(?:\S*:)?(?:test|check)")
_SKIPS = re.compile(r"(?:-?-skip[\s=]+['\"]?(?:\.|\.\*|Test|\^Test)['\"]?|-exec[\s=]+(?:/bin/)?true)$", re.IGNORECASE)
_HIDES_TESTS = re.compile(
    r"-D(?:skipTests|maven\.test\.skip(?:\.exec)?|(?P<failures>maven\.test\.failure\.ignore))(?:=(?i:true))?"
)
_HIDES_LINTER = re.compile(
    r"-D(?:checkstyle|detekt|ktlint|spotless(?:\.check)?)\.(?:skip(?:=true)?|failOnViolation=false)"
)
_WAITS = re.compile(r"sonar\.qualitygate\.wait(?:[\s\"'>=:,]|value|<)*(true|false)", re.IGNORECASE)
_OFF_IN_POM = re.compile(
    r"<(?:skipTests|maven\.test\.skip|maven\.test\.failure\.ignore|testFailureIgnore)>\s{0,80}true\s{0,80}<"
)
_OFF_IN_GRADLE = re.compile(
    r"(?:\btest|\(['\"]test['\"]\)|\(Test(?:::class)?(?:\.java)?\)|<Test>(?:\(\))?)\s{0,80}"
    r"\{[^{}]{0,2000}?(?:\bignoreFailures\s{0,9}=\s{0,9}true|\benabled\s{0,9}=\s{0,9}false)"
    r"|\btest\.enabled\s{0,9}=\s{0,9}false"
)
_GOLANGCI = (".golangci.yml", ".golangci.yaml", ".golangci.toml", ".golangci.json")


def ineffective_reason(kind: str, command: Command, context: JobContext) -> str:
    """Return why a check cannot fail, "" if it can. `kind` is `lint`, `tests`, `build` or `sonar`. If a settings file
    cannot be read, the checks of the job become unknown."""
    name, words = command.name, [str(word) for word in command.words[1:]]
    try:
        if kind == "sonar":
            return _reason_for_sonar(words, command, context)
        complete = replace(command, words=[name, *words, *list_added_words(command, context)])
        reason = _reason_in_words(kind, name, complete.words[1:])
        idle = exit_codes.idle_argument(complete)
        if not reason and idle and (kind, idle) != ("build", "--version"):  # as in `cargo install NAME --version 1`
            reason = f"with `{idle}`, it checks nothing"
        reason = reason or exit_codes.ignoring_reason(complete, context)
        if name == "golangci-lint":
            return reason or _reason_for_golangci(words, command, context)
        return reason or (_reason_in_build_file(name, words, command, context) if kind == "tests" else "")
    except Unreadable as error:
        context.mark_unreadable(("checks",), error, command.at)
        return ""


def list_added_words(command: Command, context: JobContext) -> list[str]:
    """Return the options that variables and settings files add to the command line."""
    texts = [command.variable(variable) for variable in list_words(command.name, "option_variables")]
    texts += [context.read_text(file, command.files) or "" for file in list_words(command.name, "option_files")]
    return [word for text in texts for word in text.split()]


def _reason_in_words(kind: str, name: str, words: list[str]) -> str:
    if name == "go" and "-c" in words:
        return "`-c` compiles the tests without running them"
    words = [word for word in words if (name, word) != ("php-cs-fixer", "--dry-run")]  # it checks instead of fixing
    for word, following in zip(words, [*words[1:], ""], strict=False):
        pair = f"{word} {following}"
        if name in {"mvn", "mvnw"} and word in {"-fn", "--fail-never"}:
            return f"`{word}` ignores failures"
        if name in {"mvn", "mvnw"} and kind == "lint" and _HIDES_LINTER.fullmatch(word):
            return f"`{word}` skips the linter or ignores its findings"
        if name in {"mvn", "mvnw"} and kind == "tests" and (hidden := _HIDES_TESTS.fullmatch(word)) is not None:
            return f"`{word}` ignores test failures" if hidden["failures"] else f"`{word}` skips the tests"
        if kind in {"lint", "tests"} and (
            word in _NO_TESTS or (_NO_LINTERS & {word, pair} and not any(map(_CHOSEN.fullmatch, words)))
        ):
            return f"`{word}` disables all checks"
        if kind == "tests" and (_RUNS_NOTHING.match(pair) or _RUNS_NOTHING.match(word)):
            return f"`{word}` matches no tests"
        skips = _EXCLUDES if name in {"gradle", "gradlew"} else _SKIPS
        if kind == "tests" and (skips.fullmatch(pair) or skips.fullmatch(word)):
            return f"`{word if skips.fullmatch(word) else pair}` skips the tests"
    return ""


def _reason_in_build_file(name: str, words: list[str], command: Command, context: JobContext) -> str:
    """Return a message if a build file disables the tests. Profiles and comments are ignored. Properties on the
    command line take precedence."""
    if any(word.lower() in {"-dskiptests=false", "-dmaven.test.skip=false"} for word in words):
        return ""
    for file in list_words(name, "build_files"):
        text = context.read_text(file, command.files) or ""
        for opening, closing in (("<!--", "-->"), ("<profiles>", "</profiles>"), ("/*", "*/")) if text else ():
            before, *sections = text.split(opening)
            text = before + "".join(section.partition(closing)[2] for section in sections)
        text = "\n".join(line for line in text.splitlines() if not line.lstrip().startswith("//"))
        if (_OFF_IN_POM if file == "pom.xml" else _OFF_IN_GRADLE).search(text):
            return f"{file} disables the tests or ignores their failures"
    return ""


def _reason_for_sonar(words: list[str], command: Command, context: JobContext) -> str:
    """Return a message if the scan does not wait for the quality gate. The last property on the command line takes
    precedence over files."""
    names = ["sonar-project.properties"] if command.name == "sonar-scanner" else list_words(command.name, "build_files")
    files = [context.read_text(name, command.files) or "" for name in names]
    settings = _WAITS.findall(" ".join(words))[-1:] or [value for text in files for value in _WAITS.findall(text)]
    waits = "true" in map(str.lower, settings)
    return "" if waits else "it does not wait for the quality gate (`sonar.qualitygate.wait` is false by default)"


def _reason_for_golangci(words: list[str], command: Command, context: JobContext) -> str:
    """Return a message if the settings disable all linters or ignore findings. Without `--config`, the tool reads the
    first settings file in the current folder and its parent folders. Options take precedence."""
    if "--no-config" in words or any(word.startswith("--issues-exit-code") for word in words):
        return ""
    config = options.parse(words, frozenset({"-c", "--config"})).last("-c", "--config")
    folders = ["/".join([".."] * level) or "." for level in range(context.folder.count("/") + 2)]
    folders = ["."] if context.folder == "." else folders
    for name in [config] if config else [f"{folder}/{file}" for folder in folders for file in _GOLANGCI]:
        text = context.read_text(name, command.files)
        if text is not None:
            file_name = name.removeprefix("./")
            run, linters = (_section(parse_settings(file_name, text), section) for section in ("run", "linters"))
            if str(run.get("issues-exit-code")) == "0":
                return f"`issues-exit-code` is 0 in {file_name}"
            disables_all = linters.get("disable-all") is True or linters.get("default") == "none"
            enables_some = linters.get("enable") or any(map(_CHOSEN.fullmatch, words))
            return f"{file_name} enables no linters" if disables_all and not enables_some else ""
    return ""


def _section(settings: Any, name: str) -> dict[str, Any]:
    section = settings.get(name) if isinstance(settings, dict) else None
    return section if isinstance(section, dict) else {}


def parse_settings(name: str, text: str) -> Any:
    """Parse a settings file in YAML, JSON or TOML.  Raises Unreadable."""
    try:
        if name.endswith(".toml"):
            import tomllib

            return tomllib.loads(text)
        documents = parse(text, documents=1)
        return documents[0].plain() if documents else None
    except ValueError, RecursionError:
        raise Unreadable(f"{name}: invalid TOML") from None
    except TextError as error:
        raise Unreadable(f"{name}: {error.message}") from None
