"""List the functions and members in an expression."""

from contextlib import suppress

from msgspec import Struct

from auditor.readers.text.cel.parse import MAX_LENGTH, CelError, parse_string, tokenize


class Names(Struct, frozen=True):
    """The names in an expression, without duplicates and in their order."""

    calls: list[str]
    """Functions and methods."""
    members: list[tuple[str, str]]
    """(variable, key) for `variable.key` and `variable["key"]`."""

    def keys_of(self, variable: str) -> list[str]:
        """Return the keys that are read from a variable."""
        return [key for name, key in self.members if name == variable]


def list_names(text: str) -> Names:
    """List the names in an expression, ignoring strings and comments. Stops at the first syntax error."""
    all_tokens = [("", "", 0), *tokenize(text[:MAX_LENGTH], strict=False), *[("end", "", 0)] * 3]
    calls: dict[str, None] = {}
    members: dict[tuple[str, str], None] = {}
    for index in range(1, len(all_tokens) - 3):
        kind, name, _ = all_tokens[index]
        if kind != "name":
            continue
        following = [token for token in all_tokens[index + 1 : index + 4] if token[1] != "?"]
        is_member = all_tokens[index - 1][1] == "." or (
            all_tokens[index - 1][1] == "?" and all_tokens[index - 2][1] == "."
        )  # `a.b`, `a.?b`
        if following[0][1] == "(":
            calls[name] = None
        elif not is_member and following[0][1] == "." and following[1][0] == "name":
            members[name, following[1][1]] = None
        elif not is_member and following[0][1] == "[" and following[1][0] == "text":
            with suppress(CelError):  # an invalid escape sequence
                members[name, parse_string(following[1][1], following[1][2])] = None
    return Names(list(calls), list(members))
