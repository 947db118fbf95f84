"""Find the program that a launcher starts, as in `npx TOOL`, `python -m TOOL` or `pnpm --filter web exec TOOL`."""

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.launcher_names import LAUNCHERS
from auditor.analysis.tools.loading import find_program, has_trait, list_words
from auditor.analysis.vocabulary.purposes import names_deployment
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.shell.simple import SHELLS
from auditor.readers.shell.state import Command
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "launchers.yaml")
_OPTIONS = _LISTS.words("launcher_options")
_PACKAGE_PROGRAMS = _LISTS.words("package_programs")
_PROGRAM_OF_PACKAGE = _LISTS.mapping("program_of_package")
_OWN_OPTIONS = _LISTS.mapping("own_options")
_PACKAGE_MANAGERS = frozenset({"bun", "npm", "pnpm", "yarn"})
_INTERPRETERS = frozenset({"php", "python", "python3", "ruby"})
_KEEP_SEPARATOR = frozenset({"nox", "nx", "tox"})
"""Programs that need the `--` in their arguments."""
_NODE_OPTIONS = frozenset({"--env-file", "--import", "--loader", "--require", "-r"})
_WRAPPERS = {program: markers.split() for program, markers in _LISTS.mapping("wrappers").items()}
_LAUNCHING_VERBS = _LISTS.words("launching_verbs")
_PROGRAMS = frozenset({*_INTERPRETERS, *_WRAPPERS, *(launcher[0] for launcher in LAUNCHERS)})


def started_program(command: Command) -> Command | None:
    """Return the command that a launcher starts, None for other commands."""
    started = list_started_words(command.words) if not command.is_expanded else []
    return replace(command, words=[_program_name(started[0]), *started[1:]]) if started else None


def list_started_words(words: list[str]) -> list[str]:
    """Return the program that a launcher starts with its arguments, [] for other commands."""
    name = words[0].rpartition("/")[2] if words else ""
    if (interpreter := name.removesuffix("-cli").rstrip("0123456789.")) in _INTERPRETERS:  # such as `php8.2`
        name = interpreter
    if name == "node":
        return _list_ace_words(words[1:])
    if name not in _PROGRAMS:
        return []
    if name in _WRAPPERS:
        return _launched_words(name, words[1:]) or _wrapped_words(words, _WRAPPERS[name])
    end = next((index for index, word in enumerate(words) if word in _KEEP_SEPARATOR), len(words))
    arguments = [word for word in words[1:end] if word != "--"] + words[end:]
    return _interpreted_words(arguments) if name in _INTERPRETERS else _launched_words(name, arguments)


def list_passed_words(words: list[str]) -> list[str]:
    """Return the words after `--` if the words before it have the form of a launcher, otherwise []."""
    if "--" not in words[1:]:
        return []
    own = words[: words.index("--", 1)]
    is_launcher = len(own) == 1 or own[1].startswith("-") or not _LAUNCHING_VERBS.isdisjoint(own[1:3])
    return words[len(own) + 1 :] if is_launcher and not names_deployment(" ".join(own)) else []


def own_arguments(command: Command) -> list[str]:
    """Return the arguments from the command on. For a package manager, the selection of a workspace is omitted."""
    return _skip_options(command.name, command.words[1:]) if command.name in _PACKAGE_MANAGERS else command.words[1:]


def _wrapped_words(words: list[str], markers: list[str]) -> list[str]:
    """Return the command after the first marker. If it is one argument with spaces, a shell runs it."""
    index = next((index for index, word in enumerate(words) if word.partition("=")[0] in markers), len(words) - 1)
    marker, equals, script = words[index].partition("=")
    command = [script] if equals and marker in markers else words[index + 1 :]
    return ["sh", "-c", *command] if len(command) == 1 and " " in command[0] else command


def _interpreted_words(words: list[str]) -> list[str]:
    if words[:1] == ["-m"]:
        return words[1:]
    path = "".join(words[:1])
    is_binstub = path.removeprefix("./").startswith(("bin/", "vendor/bin/")) and "." not in path[1:]
    return words if is_binstub or path.rsplit("/", 1)[-1] in {"manage.py", "artisan", "craft"} else []


def _list_ace_words(words: list[str]) -> list[str]:
    """Return a command of Lucid, as in `node ace migration:run`. Other commands of `ace` run code of the project."""
    script, *arguments = options.skip(words, _NODE_OPTIONS) or [""]
    if script.rpartition("/")[2] not in {"ace", "ace.js"}:
        return []
    is_lucid = any(word.startswith("migration:") or word in list_words("ace", "migrating") for word in arguments)
    return ["ace", *arguments] if is_lucid else []


def _launched_words(name: str, arguments: list[str]) -> list[str]:
    words = _skip_options(name, arguments)
    for launcher in LAUNCHERS:
        if launcher[0] == name and words[: len(launcher) - 1] == launcher[1:]:
            started = _skip_options(name, words[len(launcher) - 1 :])
            return [] if starts_with_value(started, arguments) else started
    if name not in _PACKAGE_MANAGERS:
        return []
    words = _skip_options(name, words[1:]) if words[:1] == ["run"] else words if name != "npm" else []
    # Without arguments, the name can be a script of package.json that has its own arguments.
    is_program = len(words) > 1 and (words[0] in _PACKAGE_PROGRAMS or has_trait(words[0], "package_program"))
    return words if is_program or (len(words) > 1 and _is_deployment(words)) else []


def starts_with_value(started: list[str], arguments: list[str]) -> bool:
    """Return whether the first word of a started command can be the value of an unknown option, and not a program."""
    if not 1 < len(started) < len(arguments) or not options.may_be_value(started[0], arguments[-len(started) - 1]):
        return False
    program = _program_name(started[0])
    is_listed = any(program in names for names in (_PACKAGE_PROGRAMS, _PROGRAMS, RUNNERS, SHELLS))
    return not is_listed and find_program(program) is None


def _is_deployment(words: list[str]) -> bool:
    """Return whether words are the deployment command of a tool in the catalog."""
    from auditor.analysis.tools.unread import find_target

    target = find_target(words[0], words[1:])
    return bool(target.waits) and (target.deploys or "deploy" in words[1:3])


def _skip_options(name: str, words: list[str]) -> list[str]:
    """Return the words after the options of a launcher."""
    return options.skip(words, _OPTIONS.union(_OWN_OPTIONS.get(name, "").split()))


def _program_name(word: str) -> str:
    """Return the program of a path, or of a package with an optional version."""
    package = word[:1] + word[1:].split("@", 1)[0]
    is_client = package.startswith("@") and package.endswith("/cli")  # as in `@railway/cli`
    return _PROGRAM_OF_PACKAGE.get(package) or (package[1:-4] if is_client else package.rsplit("/", 1)[-1])
