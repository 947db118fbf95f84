"""Find the images that Jib pushes, in its options or in the build files of Gradle or Maven."""

import re
from collections.abc import Iterator
from itertools import pairwise

from auditor.analysis.steps.context import JobContext
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split

_MAX_FILES = 300
_OPTION = re.compile(r"(?:--image|-Dimage|-Djib\.to\.image)=(.+)")
_OTHER_PROJECTS = ("--exclude", "--file", "--non-recursive", "--project", "-N", "-b", "-f", "-p")
_TASK = re.compile(r"(?:([\w:-]*):)?jib(?:DockerBuild)?")
_COMMENT = re.compile(r"(?m)(?:^|[ \t])//.*|<!--[\s\S]{0,2000}?-->")
_TARGET = re.compile(r"\bto\s{0,9}\{((?:\{[^{}]{0,500}\}|[^{}]){1,2000})\}|<to>([\s\S]{1,2000}?)</to>")
_IMAGE = re.compile(r"\bimage[ \t]{0,40}=[ \t]{0,40}(.+)|<image>([^<\s]+)</image>")
_TAGS = re.compile(r"(?m)\btags[ \t]{0,40}=[ \t]{0,40}(?:\[|setOf\()([^\]]+?)[\])][ \t\r]*$|<tags>([\s\S]*?)</tags>")
_TAG = re.compile(r"<tag>([^<]+)</tag>")
_TEXT = re.compile(r"""["']([^"'\s]*)["']""")
_VARIABLE = re.compile(r"\$\{([^{}]+)\}|\$([\w.]+)")
_ENVIRONMENT = re.compile(r"""System\.getenv\(["'](\w+)["']\)|(?:System\.)?env\.(\w+)""")


def find_images(command: Command, context: JobContext) -> list[str]:
    """Return the pushed references, or an empty list if they are unknown. Options override the build files."""
    words = [f"{one}={two}" if one == "--image" else two for one, two in pairwise(command.words)]
    image = "".join([match[1] for word in words if (match := _OPTION.fullmatch(word))][-1:])
    tags = "".join([word.partition("=")[2] for word in words if word.startswith("-Djib.to.tags=")][-1:])
    needed = [key for key, value in (("image", image), ("tags", tags)) if not value]
    references = []
    try:
        for project in list(_list_projects(needed, command, context)) or [_Project("", "", command)]:
            first = image or project.find_image()
            others = tags.split(",") if tags else project.list_tags()
            references += [first, *(f"{split(first)[0]}:{tag}" for tag in others)]
    except Unreadable:
        return []
    return list(dict.fromkeys(references))


def _list_projects(keys: list[str], command: Command, context: JobContext) -> Iterator[_Project]:
    """Yield the selected projects that set one of the keys of `to`. Raises Unreadable."""
    paths = [match[1] for word in command.words if (match := _TASK.fullmatch(word))]
    selected = {path.strip(":").replace(":", "/") for path in paths if path is not None}
    suffixes = (".gradle", ".gradle.kts", "gradle.properties") if paths else ("pom.xml",)
    start = "" if context.folder == "." else f"{context.folder}/"
    names = [name for name in context.workspace.all_files() if keys and name.endswith(suffixes)]
    names = [name.removeprefix(start) for name in names if name.startswith(start)]
    if len(names) > _MAX_FILES:
        raise Unreadable(f"the project has more than {_MAX_FILES} build files")
    texts = {name: _COMMENT.sub("", context.read_text(name, {}) or "") for name in names}
    members = "".join(texts.get(name, "") for name in ("pom.xml", "settings.gradle", "settings.gradle.kts"))
    members = members.replace(":", "/")
    has_selection = any(word.startswith(_OTHER_PROJECTS) for word in command.words) or len(paths) > len(selected) > 0
    for name, text in texts.items():
        folder, _, file = name.rpartition("/")
        is_project = file.startswith(("build.gradle", "pom.xml"))
        if folder and ("jib" not in text.lower() or (is_project and selected and folder not in selected)):
            continue
        targets = [each for each in map("".join, _TARGET.findall(text)) if any(key in each.lower() for key in keys)]
        is_member = re.search(rf"""["'>]/?{re.escape(folder)}["'<]""", members) if folder else selected <= {""}
        is_clear = len(targets) == 1 and is_project and is_member and not has_selection
        if (targets and not is_clear) or any(f"to.{key}" in text for key in keys):
            raise Unreadable(f"{name} may set the image")
        yield from (_Project(target, text, command) for target in targets)


class _Project:
    """The setting `to` of a build file. The methods raise Unreadable if code computes a value."""

    def __init__(self, target: str, text: str, command: Command) -> None:
        self._target, self._text, self._command = target, text, command

    def find_image(self) -> str:
        """Return the main reference. Unknown variables can remain in its name, after a literal start."""
        code, text = self._find_setting(_IMAGE.findall(self._target))
        if literal := text or "".join(_TEXT.findall(code) if _TEXT.fullmatch(code.strip()) else ()):
            name, tag, _ = split(literal)
            if not name.startswith("$"):
                return f"{name}:{self._fill(tag) or 'latest'}"
        return self._fill(text) or self._evaluate(code)

    def list_tags(self) -> list[str]:
        """Return the additional tags."""
        count = len(re.findall(r"(?i)(?<!/)tags", self._target))
        if not count:
            return []
        code, text = self._find_setting(_TAGS.findall(self._target) if count == 1 else [])
        return [*map(self._evaluate, filter(str.strip, code.split(","))), *map(self._fill, _TAG.findall(text))]

    def _find_setting(self, matches: list[tuple[str, str]]) -> tuple[str, str]:
        if len(matches) != 1 or re.search(r"\bif ?\(", self._target):
            raise Unreadable("code selects the value")
        return matches[0]

    def _evaluate(self, code: str) -> str:
        """Return the value of texts and variables that are joined with `+`."""
        parts = [part.strip() for part in code.split("+")]
        return "".join(self._fill(part[1:-1]) if _TEXT.fullmatch(part) else self._look_up(part) for part in parts)

    def _fill(self, text: str) -> str:
        return _VARIABLE.sub(lambda match: self._look_up(match[1] or match[2]), text)

    def _look_up(self, name: str) -> str:
        """Return the version, or an environment variable of the command, also through a single assignment."""
        if name in {"project.version", "version"}:
            return "{{version}}"
        assigned = re.findall(rf"\b{re.escape(name)}[ \t]*([+?]?=.*)", self._text)
        variable = _ENVIRONMENT.fullmatch(assigned[0][1:].strip() if len(assigned) == 1 else name)
        if variable and (value := self._command.variable(variable[1] or variable[2])):
            return value
        raise Unreadable("code computes the value")
