"""Compare commands, actions and the grants of Argo CD with the shapes in `people.yaml`."""

from collections.abc import Callable, Iterator, Sequence

from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "people.yaml")
_COMMANDS = {
    "git": [each.split() for each in _LISTS.words("git_commands")],
    "gh": [each.split() for each in _LISTS.words("gh_commands")],
}
_FILE_COMMANDS, _ROLE_READERS = _LISTS.words("git_file_commands"), _LISTS.words("role_readers")
_READING_ACTIONS, _READING_ROLES = _LISTS.words("reading_actions"), _LISTS.words("reading_roles")
_BUILT_IN_ADMINISTRATOR = "role:admin"
CLIENTS = frozenset(_COMMANDS)
"""The programs that fetch code, and whose subcommands are listed."""


def find_unlisted_command(
    program: str, operands: Sequence[str], flags: Sequence[str], is_own: Callable[[str], bool]
) -> str:
    """Return a client with its subcommand if it can bring in code of unknown origin, or else "". `is_own`: whether a
    path is a file of the repository."""
    for listed in _COMMANDS[program]:
        names = [word for word in listed if not word.startswith("-")]
        if list(operands[: len(names)]) == names and all(word in flags for word in listed[len(names) :]):
            return ""
    if not operands or (operands[0] in _FILE_COMMANDS and operands[1:] and all(map(is_own, operands[1:]))):
        return ""
    has_group = any(listed[0] == operands[0] for listed in _COMMANDS[program])
    return " ".join([program, *operands[: 2 if has_group else 1]])


def reads_with_role(action: str) -> bool:
    """Return whether an action reads secrets with the cloud role of its job."""
    return action.partition("/")[0].lower() in _ROLE_READERS


def list_unlisted_grants(default: str, policy: str) -> Iterator[str]:
    """Yield the grants of Argo CD that may let someone change production. `policy`: lines as in `policy.csv`."""
    lines = (line.strip() for line in policy.splitlines())
    rows = [[field.strip(' "') for field in line.split(",")] for line in lines if line and not line.startswith("#")]
    defined = {row[1] for row in rows if row[0] == "p" and row[1:]} - {_BUILT_IN_ADMINISTRATOR}
    if default and default not in _READING_ROLES | defined:
        yield f"policy.default: {default}"
    for row in rows:
        match row:
            case ["g", _, role] if role in _READING_ROLES | defined:
                pass
            case ["p", _, _, action, _, effect] if effect == "deny" or action in _READING_ACTIONS:
                pass
            case ["p", _, "applications" | "exec", _, target, _] if names_other_environment(target.partition("/")[0]):
                pass  # a project for another stage
            case _:
                yield ", ".join(row)
