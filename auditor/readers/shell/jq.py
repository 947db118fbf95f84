"""Evaluate the programs of `jq` that only build a document from texts."""

import json
import re
import shlex
from collections.abc import Callable, Mapping

from auditor.readers.shell.state import Command

MAX_SIZE = 1_000_000
"""The total size of all intermediate values."""
_NAME = re.compile(r"(?:env\.|\$ENV\.|[$@])?\w+|\.")
_TEXT = re.compile(r'(?:[^"\\]|\\[^(])*')
_SKIPS_EMPTY_LINES = re.compile(r'\| ?map\(select\((?:length ?> ?0|\. ?!= ?"")\)\)|(?<=split\("\\n"\))\[:-1\]')


def evaluate(command: Command, resolve: Callable[[str], str]) -> str:
    """Return the output of `jq`. `resolve` replaces the references in its input. Raises ValueError if it is unknown."""
    variables: dict[str, object] = {}
    words, operands, flags = iter(command.words[1:]), [], ""
    for word in words:
        if word in {"--arg", "--argjson", "--rawfile"}:
            name, value = next(words, ""), next(words, "")
            value = resolve(f"$(cat {value})" if word == "--rawfile" else value)
            variables[f"${name}"] = json.loads(value) if word == "--argjson" else value
        elif word.startswith("-"):
            flags += {"--raw-input": "R", "--slurp": "s", "--null-input": "n"}.get(word, "" if "--" in word else word)
        else:
            operands.append(word)
    program, *files = operands or ["."]
    text = resolve(f"$(cat {files[0]})" if files else command.stdin)
    inputs: list[object] = [None]
    if "R" in flags:
        inputs = [text] if "s" in flags else [*text.splitlines()]
    elif "n" not in flags:
        inputs = [list(map(json.loads, text.splitlines())) if "s" in flags else json.loads(text)]
    reader = _Program(_SKIPS_EMPTY_LINES.sub("", program), variables, command)
    return "\n".join(json.dumps(reader.run(each)) for each in inputs)


class _Program:
    """A program, which is evaluated while it is parsed."""

    def __init__(self, text: str, variables: Mapping[str, object], command: Command) -> None:
        self._text, self._variables, self._command = text, dict(variables), command
        self._position = self._size = 0

    def run(self, value: object) -> object:
        self._position, self._size = 0, self._size + len(self._text)
        result = self._read_pipe(value)
        if self._text[self._position :].strip():
            raise ValueError("unsupported operator")
        return result

    def _accept(self, token: str) -> bool:
        while self._text[self._position : self._position + 1].isspace():
            self._position += 1
        is_next = self._text.startswith(token, self._position)
        self._position += len(token) if is_next else 0
        return is_next

    def _expect(self, token: str) -> None:
        if not self._accept(token):
            raise ValueError(f"expected {token}")

    def _read(self, *, is_text: bool = False) -> str:
        match = (_TEXT if is_text else _NAME).match(self._text, self._position)
        if match is None:
            raise ValueError("expected a name")
        self._position = match.end()
        return match[0]

    def _read_pipe(self, value: object) -> object:
        result = self._read_term(value)
        while self._accept("+"):
            other = self._read_term(value)
            if isinstance(result, str) and isinstance(other, str):
                result += other
            elif isinstance(result, list) and isinstance(other, list):
                result = [*result, *other]
            else:
                raise ValueError("unsupported operands")  # noqa: TRY004
        if self._accept("as "):
            self._variables[self._read()], result = result, value
        return self._read_pipe(result) if self._accept("|") else result

    def _read_term(self, value: object) -> object:
        result: object
        if self._accept('"'):
            result = self._read_text(value)
        elif self._accept("("):
            result = self._read_pipe(value)
            self._expect(")")
        elif self._accept("["):
            result = items = list[object]()
            while not self._accept("]"):
                items.append(self._read_pipe(value))
                self._accept(",")
        elif self._accept("{"):
            result = entries = dict[str, object]()
            while not self._accept("}"):
                key = self._read_text(value) if self._accept('"') else self._read()
                self._expect(":")
                entries[key] = self._read_pipe(value)
                self._accept(",")
        else:
            result = self._apply(self._read(), value)
        self._size += len(str(result))
        if self._size > MAX_SIZE:
            raise ValueError("the document is too large")
        return result

    def _read_text(self, value: object) -> str:
        text = ""
        while True:
            text += str(json.loads(f'"{self._read(is_text=True)}"', strict=False))
            if self._accept('"'):
                return text
            self._expect("\\(")
            text += str(self._read_pipe(value))
            self._expect(")")

    def _apply(self, name: str, value: object) -> object:
        if name in self._variables:
            return self._variables[name]
        if name == "." or name.isdigit():
            return value if name == "." else name
        if variable := name.partition(".")[2]:
            return self._command.variable(variable) or f"${{{variable}}}"
        if name in {"@sh", "split"} and isinstance(value, str):
            return shlex.quote(value) if name == "@sh" else value.split(str(self._read_term(value)))
        if name == "join" and isinstance(value, list):
            return str(self._read_term(value))[:10].join(map(str, value))
        raise ValueError(f"unsupported function {name}")
