"""Record which files a job edits, and the images that it writes to them. A later commit deploys these images."""

import re
from collections.abc import Iterator
from posixpath import basename

from auditor.analysis.steps.context import Edit, JobContext
from auditor.analysis.steps.effects.deployments import image_setting, reference_setting
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.scripts.key_values import find_pairs
from auditor.analysis.vocabulary.stages import names_production
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import mask_references

_MAX_EXPRESSION = 4000
_MAX_EDITS = 200
_YAML = (".yaml", ".yml")
_MANIFESTS = (*_YAML, ".json")
_METADATA = {"server.json": "modelcontextprotocol.io/schemas/", "devcontainer.json": "", ".devcontainer.json": ""}
"""Name of a file whose image is not deployed -> a text that it must contain."""
_COPYING = frozenset({"cp", "mv", "rsync"})
# `s|OLD|NEW|` of sed, also after an address.
_SUBSTITUTION = re.compile(r"(?<![A-Za-z])s([^\w\s\\])((?:\\.|(?!\1)[^\\])*)\1((?:\\.|(?!\1)[^\\])*)\1")
_GROUP = re.compile(r"\\\d")
_KEY_IN_PATTERN = re.compile(r"(?i)(newTag|image_?tag|tag|digest|image)\W{0,4}[:=]")
# `.image.tag = VALUE` of yq, also after `select(...)`.
_ASSIGNMENT = re.compile(r"\.([\w.\[\]-]{1,200})\)?\s*\|?=(?!=)\s*([^|;]+)")
_ENVIRONMENT = re.compile(r"(?:str)?env\(\s*\$?(\w+)\s*\)")
_CONCATENATION = re.compile(r"""["']?\s+\+\s+["']?""")


def record_image_edit(command: Command, context: JobContext) -> None:
    """Record the files that `yq -i` or `sed -i` edits."""
    words = [word for word in command.words[1:] if word and not word.startswith("-") and word not in {"e", "eval"}]
    count = max(1, sum(word in {"-e", "--expression"} for word in command.words)) if command.name == "sed" else 1
    for file in words[count:]:
        record_values(command, file, _find_values(command, words[:count]), context)


def record_manifest_command(command: Command, context: JobContext) -> bool:
    """Record other commands that change manifests or the current folder. Return whether this is their only effect."""
    if command.name in {"cd", "pushd"} and context.actions.checkouts and command.words[1:] not in ([], ["-"]):
        _change_folder(command, context)
        return True
    if command.words[1:4] == ["edit", "set", "image"] and command.name == "kustomize":
        parts = ((word, *word.rpartition("=")[::2]) for word in command.words[4:])
        images = [reference_setting(command, word, key or "image", value, context) for word, key, value in parts]
        _add_edit("kustomization.yaml", images, context)
    if command.name == "mv" and len(command.words) > 2:
        old, new = (workspace_path(word, context) for word in command.words[-2:])
        edits = context.actions.edits
        context.actions.edits = [edit._replace(path=new) if edit.path == old else edit for edit in edits]
    for file in _list_replaced_manifests(command, context):
        _add_edit(file, [], context)
    for file in [file for file in command.writes if file.endswith(_MANIFESTS) or "$" in file]:
        is_output = "GITHUB_" in file or file == context.output_file
        if not is_output and (values := _find_values(command, [*command.words[1:], command.stdin])):
            record_values(command, file, values, context)
    return command.name == "kubectl" and "--local" in command.words


def _change_folder(command: Command, context: JobContext) -> None:
    """Follow `cd`. A command with a variable repeats for each value, from the same folder. Production counts if it is
    one of these values."""
    current, word, previous = context.actions.current, command.words[-1], context.folder
    values, key = getattr(word, "dynamic", ""), f"{command.at} {len(context.actions.edits)}"
    changed = set(values.split()) ^ set(current.get("values of cd", "").split())
    is_repeated = current.get("last cd") == f"{key} {previous}"
    if is_repeated and any(len(changed.intersection(each)) > 1 for each in command.variables.values()):
        if names_production(previous):
            return
        current["folder"] = current["before cd"]
    current["before cd"], current["values of cd"] = context.folder, values
    current["folder"] = workspace_path(word, context)
    current["last cd"] = f"{key} {context.folder}"


def _list_replaced_manifests(command: Command, context: JobContext) -> list[str]:
    """Return the YAML files that a command copies or writes, if the job has checked out another repository."""
    may_write = command.writes or command.name in _COPYING or command.name == "tee"
    if not (may_write and any(checkout.repository for checkout in context.actions.checkouts.values())):
        return []
    files = list(command.writes)
    operands = [word for word in command.words[1:] if not word.startswith("-")]
    if command.name in _COPYING and len(operands) > 1:
        *sources, target = operands
        files += [target] if target.endswith(_MANIFESTS) else [f"{target}/{basename(source)}" for source in sources]
    elif command.name == "tee":
        files += operands
    return [file for file in files if file.endswith(_YAML)]


def record_values(command: Command, file: str, values: list[tuple[str, str, str]], context: JobContext) -> None:
    """Record an edit of a file. `values`: the argument, key and new value of each changed setting."""
    images = [image_setting(command, word, key, value, context) for word, key, value in values]
    _add_edit(file, [] if any(images) and _is_metadata(file, context) else images, context)


def _is_metadata(file: str, context: JobContext) -> bool:
    """Return whether a JSON file of the job's repository describes a package or a development container. The folder of
    a command can be uncertain, so this must be true for each file with the same name."""
    name, actions = basename(file), context.actions
    if name not in _METADATA or actions.has_cloned or any(each.repository for each in actions.checkouts.values()):
        return False
    try:
        paths = [path for path in context.workspace.all_files() if basename(path) == name]
        return bool(paths) and all(_METADATA[name] in (context.workspace.text(path, {}) or "") for path in paths)
    except Unreadable:
        return False


def _add_edit(file: str, images: list[ImageSetting | None], context: JobContext) -> None:
    if len(context.actions.edits) < _MAX_EDITS:
        context.actions.edits.append(Edit(workspace_path(file, context), tuple(filter(None, images))))


def workspace_path(name: str, context: JobContext) -> str:
    """Return a path relative to the workspace. Folders outside of it count as if they were inside."""
    for start in (context.workspace.mount, "${{ github.workspace }}", "/", "~"):
        if name.startswith(start):
            return join_path("", name.removeprefix(start))
    return join_path(context.folder, name)


def _find_values(command: Command, words: list[str]) -> list[tuple[str, str, str]]:
    """Return the argument, key and new value of each setting that the arguments of a command change."""
    return [(word, *pair) for word in words for pair in _word_values(word[:_MAX_EXPRESSION], command)]


def _word_values(word: str, command: Command) -> Iterator[tuple[str, str]]:
    if command.name == "sed":
        return _sed_values(word)
    return _yq_values(word, command) if command.name == "yq" else find_pairs(word)


def _sed_values(expression: str) -> Iterator[tuple[str, str]]:
    """Yield the values that substitutions insert. The key can also be in a group of the pattern."""
    for match in _SUBSTITUTION.finditer(mask_references(expression)):
        written = expression[match.start(3) : match.end(3)]
        value = _GROUP.sub("", written).replace("\\", "").strip().strip("'\"")
        key = _KEY_IN_PATTERN.search(match[2])
        if pairs := list(find_pairs(value if value[-1:] != ":" and '"' not in value else value + '"', spaced=True)):
            yield from pairs
        elif "@" in mask_references(value):
            yield "digest", value.rpartition("@")[2]
        elif key is not None and _GROUP.search(written):
            is_tag = key[1].lower() == "image" and ":" in match[2][key.end() :].partition(")")[0]
            yield "tag" if is_tag else key[1], value
        elif ":" in mask_references(value) and "://" not in value and " " not in mask_references(value):
            yield "image", value


def _yq_values(expression: str, command: Command) -> Iterator[tuple[str, str]]:
    """Yield the values that assignments set."""
    for match in _ASSIGNMENT.finditer(mask_references(expression)):
        value = _ENVIRONMENT.sub(
            lambda name: command.variable(name[1]) or f"${{{name[1]}}}", expression[match.start(2) : match.end(2)]
        )
        yield match[1], _CONCATENATION.sub("", value).strip()
