"""Determine whether a scanner, linter or test runner checks anything, and whether it exits with 0 despite findings.
The `lists` in the catalog contain the options of each program. Long options match with one dash or two."""

from itertools import takewhile

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext, UnknownValue
from auditor.analysis.tools.hooks.scanners.scan_exclusions import settings_file
from auditor.analysis.tools.loading import find_options, find_program
from auditor.readers.shell.state import Command

_FOR_ALL = {
    "ignoring_options": (
        "--exit-zero", "--issues-exit-code=0", "--no-fail", "--pass-on-failing-test-suite", "--soft-fail",
        "--testFailureExitCode=0",
    ),
    "idle_arguments": ("--help", "--version", "-h", "-help", "help", "version"),
    "idle_single_arguments": ("-version",),
}  # fmt: skip
_TRUE = frozenset({"1", "on", "true", "y", "yes"})


def idle_argument(command: Command) -> str:
    """Return the option or command with which a program checks nothing, such as `--help`, otherwise ""."""
    words = list(takewhile("--".__ne__, command.words[1:]))
    if len(words) == 1 and words[0] in _entries("idle_single_arguments", command):
        return words[0]
    names = {word.partition("=")[0] for word in words if not word.endswith("=false")}
    for entry in _entries("idle_arguments", command):
        if entry in (names if entry.startswith("-") else words[:1]):
            return entry
    return ""


def ignoring_reason(command: Command, context: JobContext) -> str:
    """Return why a program exits with 0 despite findings, "" if it does not. Raises Unreadable."""
    words = command.words[1:]
    required = _own_entries("required_options", command)
    if required and not any(_is_set(option, words) for option in required):
        is_only_in_fork = command.name == "detect-secrets"  # only the version of IBM has these options
        return "only `detect-secrets-hook` fails for new secrets" if is_only_in_fork else f"`{required[0]}` is missing"
    if _has_option("overriding_options", command):
        return "`--exit-zero` ignores findings" if _is_set("--exit-zero", words) else ""
    return _reason_in_options(command) or _reason_in_variables(command) or _reason_in_settings(command, context)


def formatter_reason(command: Command) -> str:
    """Return why a formatter that only lists unformatted files succeeds, "" if it fails or the program is no formatter."""
    required = _own_entries("checking_options", command)
    if not required or _has_option("checking_options", command):
        return ""
    return f"without `{required[0]}`, the formatter also succeeds for unformatted files"


def only_formats(command: Command) -> bool:
    """Return whether a formatter writes files instead of checking them."""
    if _has_option("rewriting_options", command):
        return True
    is_formatter = _own_entries("checking_options", command) is not None
    return is_formatter and not (_has_option("checking_options", command) or _has_option("listing_options", command))


def fixes_findings(command: Command) -> bool:
    """Return whether a linter corrects the files. It still fails for the findings that it cannot correct."""
    return _has_option("fixing_options", command)


def _reason_in_options(command: Command) -> str:
    words = command.words[1:]
    for entry in _entries("ignoring_options", command):
        option, _, ignoring = entry.partition("=")
        if not ignoring and _is_set(option, words):
            return f"`{option}` ignores findings"
        value = _last_value(option, words) if ignoring else ""
        if "$" in value:
            raise UnknownValue(f"`{option}` of {command.name}")
        if ignoring and value.lower() == ignoring:
            return f"with `{option} {value}`, the exit code for findings is 0"
    return ""


def _reason_in_variables(command: Command) -> str:
    for entry in _entries("ignoring_variables", command):
        name, _, ignoring = entry.partition("=")
        value = command.variable(name).lower()
        if "$" in value:
            raise UnknownValue(f"`{name}`")
        if value in ({ignoring} if ignoring else _TRUE):
            return f"the variable `{name}` ignores findings"
    return ""


def _reason_in_settings(command: Command, context: JobContext) -> str:
    for entry in _entries("ignoring_settings", command):
        name, _, key = entry.partition(":")
        settings = settings_file(context, [name], command.files)
        value = settings.get(key) if settings is not None else None
        if settings is not None and value is not None and value.text.lower() in _TRUE:
            is_overridden = any(settings.get(option.lstrip("-")) for option in _entries("overriding_options", command))
            return "" if is_overridden else f"`{key}` in {name} ignores findings"
    return ""


def _own_entries(name: str, command: Command) -> list[str] | None:
    """Return the entries for a program with its command, otherwise for the program. Return None if it is not listed."""
    words = options.parse(command.words[1:], find_options(command.name)).positional
    verb = next((word for word in words if not word.startswith(("-", "+"))), "")
    lists = tool.description.lists if (tool := find_program(command.name)) is not None else {}
    text = lists.get(f"{name} of {verb}", lists.get(name))
    return None if text is None else text.split()


def _entries(name: str, command: Command) -> list[str]:
    """Return the entries for all programs and for this program."""
    return [*_FOR_ALL.get(name, ()), *(_own_entries(name, command) or ())]


def _has_option(name: str, command: Command) -> bool:
    """Return whether a command has one of the options in a list."""
    return any(_is_set(option, command.words[1:]) for option in _entries(name, command))


def _is_option(word: str, option: str) -> bool:
    name = word.partition("=")[0]
    return name == option or (len(option) > 2 and name.startswith("-") and name.lstrip("-") == option.lstrip("-"))


def _is_set(option: str, words: list[str]) -> bool:
    """Return whether an option is present, and not set to false."""
    name = option.lstrip("-")
    values = [word.partition("=")[2].lower() for word in words if name in word and _is_option(word, option)]
    return bool(values) and values[-1] != "false"


def _last_value(option: str, words: list[str]) -> str:
    """Return the last value of an option, "" if it is not set."""
    values = [
        word.partition("=")[2] if "=" in word else following
        for word, following in zip(words, [*words[1:], ""], strict=False)
        if _is_option(word, option)
    ]
    return str(values[-1]) if values else ""
