"""Parse a Dockerfile into stages and instructions. Variables are not replaced."""

import json
import re
import shlex
from collections.abc import Iterator

from msgspec import Struct

from auditor.readers.text.text_cache import cache_syntax_trees

# upstream: moby/buildkit frontend/dockerfile/parser/parser.go, since 0.10
_DIRECTIVE = re.compile(r"[ \t]*#[ \t]*(?i:(syntax|escape|check))[ \t]*=[ \t]*(\S.*)")
START = ("ENTRYPOINT", "CMD")
_INSTRUCTION = re.compile(r"\s*(\S+)((?>\s+--\S+)*+)(.*)")
_QUOTE_OR_HEREDOC = re.compile(
    r"""\\.|"(?>\\.|[^"\\])*+"?|'[^']*+'?|(?<!\S)\d*+<<(?P<dash>-?)\s*+["']?(?P<end>[\w.-]++)["']?(?!\S)"""
)
_WITH_HEREDOCS = frozenset({"ADD", "COPY", "ONBUILD", "RUN"})
_NAME = re.compile(r"(?i)(?:docker|container)file(?!.*\.(?:dockerignore|md)$)")
_SOURCE = re.compile(r"""(?:^--|[,=])from=["']?([^,"']+)""")


class Instruction(Struct, frozen=True):
    """An instruction, whose continued lines are joined."""

    name: str
    """In upper case, such as `RUN`."""
    options: tuple[str, ...]
    """The options before the arguments, such as `--from=build`."""
    arguments: str
    """The remaining text, without the markers of here-documents."""
    documents: tuple[str, ...] = ()
    """The content of its here-documents."""

    @property
    def sources(self) -> list[str]:
        """The stages and images from which it copies or mounts files."""
        return [source for option in self.options for source in _SOURCE.findall(option)]


class Stage(Struct, frozen=True):
    """A `FROM`, with the instructions after it."""

    base: str
    """An image, or the name of an earlier stage."""
    name: str
    """In lower case, because Docker ignores the case. Empty without `AS`."""
    instructions: tuple[Instruction, ...]

    @property
    def sources(self) -> list[str]:
        """The stages and images that it needs, beginning with its base."""
        return [self.base, *(source for each in self.instructions for source in each.sources)]


class Dockerfile(Struct, frozen=True):
    """The content of a Dockerfile."""

    instructions: tuple[Instruction, ...]
    """All instructions, including each `FROM` and those before the first."""
    stages: tuple[Stage, ...]

    def list_needed_stages(self, target: str) -> list[Stage]:
        """Return a stage ("" for the last), and then those that it needs. BuildKit skips all others."""
        needed, stages = {target.lower() or str(len(self.stages) - 1)}, []
        for number, stage in reversed(list(enumerate(self.stages))):
            if str(number) in needed or stage.name in needed:
                needed.update(source.lower() for source in stage.sources if source)
                stages.append(stage)
        return stages


def is_dockerfile(path: str) -> bool:
    """Return whether a path has the name of a Dockerfile, such as `api/Dockerfile.prod` or `Containerfile`."""
    return _NAME.search(path.rpartition("/")[2]) is not None


@cache_syntax_trees
def parse_dockerfile(text: str) -> Dockerfile:
    """Return the content of a Dockerfile. An invalid instruction is no error."""
    instructions = tuple(_read_instructions(text.replace("\r\n", "\n").split("\n")))
    starts = [index for index, each in enumerate(instructions) if each.name == "FROM"]
    stages = []
    for start, end in zip(starts, [*starts[1:], len(instructions)], strict=False):
        base, keyword, name, *_ = *instructions[start].arguments.split(), "", "", ""
        stages.append(Stage(base, name.lower() if keyword.upper() == "AS" else "", instructions[start + 1 : end]))
    return Dockerfile(instructions, tuple(stages))


def read_start(given: dict[str, str]) -> str:
    """Return the command with which a container starts. `given`: the arguments of the last instruction with each name.
    Raises ValueError and TypeError."""
    values = [given[name] for name in START if name in given]
    if values and not values[0].startswith("["):
        return values[0]
    return shlex.join(word for each in values for word in (json.loads(each) if each[:1] == "[" else ["sh", "-c", each]))


def _read_instructions(lines: list[str]) -> Iterator[Instruction]:
    escape, remaining = _find_escape(lines), iter(lines)
    while (line := _join_next_lines(remaining, escape)) is not None:
        if found := _INSTRUCTION.match(line):
            name, arguments, documents = found[1].upper(), found[3], list[str]()
            if name in _WITH_HEREDOCS and "<<" in arguments:
                markers = (each for each in _QUOTE_OR_HEREDOC.finditer(arguments) if each["end"])
                documents = [_read_document(remaining, each["end"], is_indented=bool(each["dash"])) for each in markers]
                arguments = _QUOTE_OR_HEREDOC.sub(lambda each: "" if each["end"] else each[0], arguments)
            yield Instruction(name, tuple(found[2].split()), arguments.strip(), tuple(documents))


def _find_escape(lines: list[str]) -> str:
    """Return the character that continues a line. Only the directives at the top of the file can change it."""
    for line in lines:
        if (directive := _DIRECTIVE.fullmatch(line)) is None:
            break
        if directive[1].lower() == "escape" and directive[2].strip() == "`":
            return "`"
    return "\\"


def _join_next_lines(lines: Iterator[str], escape: str) -> str | None:
    """Consume the lines of one instruction. Comments and empty lines do not end it. Return None at the end."""
    parts = []
    for line in lines:
        text = line.rstrip(" \t")
        if not text or text.lstrip().startswith("#"):
            continue
        parts.append(text.removesuffix(escape))
        if not text.endswith(escape):
            break
    return "".join(parts) if parts else None


def _read_document(lines: Iterator[str], end: str, *, is_indented: bool) -> str:
    """Consume the lines of a here-document."""
    content = []
    for line in lines:
        text = line.lstrip("\t") if is_indented else line
        if text == end:
            break
        content.append(text)
    return "\n".join(content)
