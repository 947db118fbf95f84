"""Find the image that Jib pushes, in its options or in the build file of Gradle or Maven."""

from __future__ import annotations

from itertools import pairwise

from auditor.analysis.steps.context import JobContext
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split
from auditor.readers.text.regex import compile_lazily

_OPTION = compile_lazily(r"(?:--image|-Dimage|-Djib\.to\.image)=(.+)")
_OTHER_SETTINGS = ("--file", "--project", "-Djib.to.tags", "-b", "-f", "-p")
_BUILD_FILES = {
    **dict.fromkeys(("jib", "jibDockerBuild"), ("build.gradle", "build.gradle.kts")),
    **dict.fromkeys(("jib:build", "jib:dockerBuild"), ("pom.xml",)),
}
"""Task of the root project -> its configuration."""
_TARGET = compile_lazily(r"\bto\s{0,9}\{((?:\{[^{}]{0,500}\}|[^{}]){1,2000})\}|<to>([\s\S]{1,2000}?)</to>")
_IMAGE = compile_lazily(r"""(?m)\bimage ?= ?["']([^"'\s]+)["'][ \t\r]*$|<image>([^<\s]+)</image>""")
_TAGS = compile_lazily(r"""\btags ?= ?(?:\[|setOf\()((?:\s*["'][^"']+["'],?)+)\s*[\])]|<tags>([\s\S]*?)</tags>""")
_VERSION = compile_lazily(r"\$\{(?:project\.)?version\}|\$(?:project\.)?version\b")
_TAG = compile_lazily(r"""["']([^"']+)["']|<tag>([^<]+)</tag>""")


def find_images(command: Command, context: JobContext) -> list[str]:
    """Return the pushed references, or an empty list if they are unknown."""
    words = [f"{one}={two}" if one == "--image" else two for one, two in pairwise(command.words)]
    if images := [match[1] for word in words if (match := _OPTION.fullmatch(word))]:
        lists = [word.partition("=")[2] for word in words if word.startswith("-Djib.to.tags=")]
        return [images[-1], *(f"{split(images[-1])[0]}:{tag}" for tags in lists[-1:] for tag in tags.split(","))]
    if any(word.startswith(_OTHER_SETTINGS) for word in command.words):
        return []
    try:
        texts = [context.read_text(name, {}) or "" for word in command.words for name in _BUILD_FILES.get(word, ())]
    except Unreadable:
        return []
    targets = ["".join(groups) for text in texts for groups in _TARGET.findall(text)]
    return _read_target(targets[0]) if len(targets) == 1 and not any("to.tags" in text for text in texts) else []


def _read_target(text: str) -> list[str]:
    """Return the references in the setting `to`, unless code computes its image or its tags."""
    images, lists = (["".join(groups) for groups in pattern.findall(text)] for pattern in (_IMAGE, _TAGS))
    if len(images) != 1 or images[0].startswith("$") or len(lists) != ("tags" in text):
        return []
    name, tag, _ = split(images[0])
    tags = [tag or "latest", *("".join(groups) for each in lists for groups in _TAG.findall(each))]
    tags = [_VERSION.sub("{{version}}", each) for each in tags]
    if any("$" in each and "{{version}}" not in each for each in tags):
        return []
    return [f"{name}:{each}" for each in dict.fromkeys(tags)]
