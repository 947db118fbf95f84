"""Find the commands that `gcloud builds submit` runs in Google Cloud Build."""

import re
import shlex
from collections.abc import Iterable, Mapping

from auditor.readers.shell.runners.task import MAX_TASKS, Call, Task, excerpt, join, split_all_options, values_of
from auditor.readers.shell.state import MAX_VALUE, Script
from auditor.readers.text.images import split
from auditor.readers.text.yaml import Node, TextError, parse

_FLAGS = frozenset({"--async", "--no-cache", "--no-source", "--quiet", "--suppress-logs", "-q"})
"""The options without a value."""
_TOOL_IMAGE = re.compile(r"(?:gcr\.io/(?:cloud-builders|k8s-skaffold|kaniko-project)/|(?=docker$))([\w-]+)")
"""An image whose entrypoint is the program of the same name."""
_SDK_IMAGES = ("/cloud-sdk", "/google-cloud-cli")
_SUBSTITUTION = re.compile(r"\$\$|\$\{(\w+)\}|\$(\w+)")
_ERREXIT = re.compile(r"(?:#!|-|\S{0,20}sh )(?:.{0,80}-)?[a-z]{0,9}e[a-z]{0,9}(?:\s|$)")
_SPECIAL = re.compile(r'["\\`]')


def read_tasks(call: Call) -> list[Task] | None:
    """Return the steps of the build and the pushes of its `images`. Return None for other commands."""
    valued = {word for word in call.arguments if word.startswith("-")} - _FLAGS
    options, operands, _ = split_all_options(call.arguments, valued)
    operands = [word for word in operands if word not in {"alpha", "beta"}]
    if operands[:2] != ["builds", "submit"] or values_of(options, "--pack", "--tag", "-t"):
        return None
    file = call.read(call.folder, values_of(options, "--config")[-1:] or ["cloudbuild.yaml"])
    build = _parse_build(file) if file is not None else None
    values = _read_substitutions(build, options) if build is not None else None
    if file is None or build is None or values is None:
        return None
    folder, is_async = join(call.folder, "".join(operands[2:3])), "--async" in options
    tasks = [
        Task(
            _read_commands(step, file, values),
            join(folder, _fill(step.text_at("dir"), values)),
            values | _parse_pairs(_fill(text, values) for text in step.texts_at("env")),
            errexit=_ERREXIT.match(step.text_at("script") or " ".join(step.texts_at("args")[:-1])) is not None,
            ignores_failure=is_async or bool(step.boolean_at("allowFailure") or step.get("allowExitCodes")),
        )
        for step in build.children("steps")
    ]
    for image in build.children("images"):
        push = excerpt(file, _quote(["docker", "push", _fill(image.text, values)]), image.line - 1)
        tasks.append(Task(push, folder, ignores_failure=is_async))
    return tasks if len(tasks) <= MAX_TASKS else None


def _parse_build(file: Script) -> Node | None:
    """Return a configuration, None if it has no steps or a step has no image."""
    try:
        build = next(iter(parse(file.text)), None)
    except TextError:
        return None
    images = [step.text_at("name") for step in build.children("steps")] if build is not None else []
    return build if images and all(images) else None


def _read_substitutions(build: Node, options: Mapping[str, list[str]]) -> dict[str, str] | None:
    """Return the values of the substitutions, None if it is unknown which defaults the command replaces."""
    pairs = [pair for text in values_of(options, "--substitutions") for pair in text.split(",")]
    if any(pair.startswith(("$", "^")) for pair in pairs):
        return None
    values = {name: node.text for name, node in build.pairs("substitutions")} | _parse_pairs(pairs)
    if projects := values_of(options, "--project"):
        values["PROJECT_ID"] = projects[-1]
    return {name: _fill(value, values) for name, value in values.items()}


def _read_commands(step: Node, file: Script, values: Mapping[str, str]) -> Script:
    """Return the commands of a step as a shell script."""
    script, arguments = step.get("script"), list(step.children("args"))
    if script is not None and (not script.text.startswith("#!") or "sh" in script.text.partition("\n")[0]):
        return excerpt(file, script.text, _first_line(script))
    words = [*_find_program(step), *(_fill(node.text, values) for node in arguments)]
    if len(words) > 2 and words[0].rpartition("/")[2] in {"bash", "sh"} and words[-2] in {"-c", "-ce", "-ec"}:
        return excerpt(file, words[-1], _first_line(arguments[-1]))
    return Script(_quote(words), lambda _: file.locate(step.line - 1))


def _find_program(step: Node) -> list[str]:
    """Return the words that precede the arguments of a step."""
    image = split(step.text_at("name"))[0]
    if entrypoint := step.text_at("entrypoint"):
        return [entrypoint]
    if step.get("script") is None and (tool := _TOOL_IMAGE.fullmatch(image)):
        return [tool[1]]
    return [] if image.endswith(_SDK_IMAGES) and step.texts_at("args") else ["docker", "run", step.text_at("name")]


def _first_line(node: Node) -> int:
    """Return the line in which the text of a node starts, counted from 0."""
    return node.line if "\n" in node.text and not node.quoted else node.line - 1


def _parse_pairs(pairs: Iterable[str]) -> dict[str, str]:
    return {name.strip(): value for name, equals, value in (pair.partition("=") for pair in pairs) if equals}


def _fill(text: str, values: Mapping[str, str]) -> str:
    """Replace the known substitutions, and `$$` by `$`. Long values remain references."""
    limit = 100 * MAX_VALUE // (text.count("$") or 1)

    def find_value(name: str | None, written: str) -> str:
        value = values.get(name, written) if name else "$"
        return value if len(value) <= max(limit, 1) else written

    return _SUBSTITUTION.sub(lambda match: find_value(match[1] or match[2], match[0]), text)


def _quote(words: Iterable[str]) -> str:
    """Return arguments as text for a shell. Variables remain references."""
    return " ".join('"' + _SPECIAL.sub(r"\\\g<0>", word) + '"' if "$" in word else shlex.quote(word) for word in words)
