"""Return the images that a pipeline passes to Terraform: with options, environment variables and variable files."""

import re
from collections.abc import Iterator
from typing import NamedTuple

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.effects.deployments import image_setting
from auditor.analysis.steps.files import file_text
from auditor.analysis.steps.files.storage import JobFile, full_path
from auditor.analysis.steps.images.digest_origin import locate_file
from auditor.analysis.steps.scripts import json_values
from auditor.analysis.steps.scripts.origins import SOUND
from auditor.model.facts.actions import ImageSetting
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import mask_references, split_words

MAX_MODULE_FILES = 100
_OPTIONS = frozenset({"-chdir", "-var", "-var-file", "-out", "-target", "-replace", "-lock-timeout", "-parallelism"})
_ASSIGNMENT = re.compile(r'(?m)^[ \t]*([A-Za-z_][\w-]*)[ \t]*=[ \t]*"?([^"\n]*)')
_DECLARATION = re.compile(r'(?m)^[ \t]*variable[ \t]+"?([\w-]+)')
# Names of variables -> the name of the same setting in a chart. Images of virtual machines do not count.
_NAMES = {
    re.compile(r"(?:.*_)?(?:image|docker|container)_(?:digest|sha256)|digest"): "digest",
    re.compile(r"(?:.*_)?(?:image|docker|container)_(?:tag|version|sha)"): "tag",
    re.compile(r"(?:.*_)?image(?:_(?:id|uri|url|ref|reference|name))?"): "image",
}
_MACHINE = re.compile(r"(?:^|_)(?:ami|vm|os|machine|boot|disk|node|instance|source)_")


class _Value(NamedTuple):
    """A value of a variable."""

    name: str
    """The name of the variable, "" for a file whose variables are unknown."""
    text: str = ""
    word: str = ""
    """The argument that contains the value."""
    file: str = ""
    """The file of the repository that contains the value. Empty if the pipeline sets it."""


def with_default_arguments(command: Command) -> Command:
    """Insert the options in `TF_CLI_ARGS` and `TF_CLI_ARGS_name` after `apply` or `plan`, as Terraform does."""
    words = command.words
    end = next((number for number, word in enumerate(words, 1) if word in {"apply", "plan"}), 0)
    texts = [command.variable(name) for name in ("TF_CLI_ARGS", f"TF_CLI_ARGS_{words[end - 1]}")] if end else []
    added = [word for text in texts if text.lstrip().startswith("-") for word in split_words(text)]
    if any(word.startswith("-target") for word in added):  # it may only prepare a task, such as a migration
        return command
    return replace(command, words=[*words[:end], *added, *words[end:]]) if added else command


def find_images(command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images that `terraform apply` deploys. For `terraform plan`, keep them with the saved plan."""
    arguments = options.parse(command.words[1:], _OPTIONS, single_dash=True)
    words = [word for word in arguments.positional if word not in {"run-all", "run"}]
    folder, files = locate_file(arguments.last("-chdir") or ".", context), context.actions.storage
    has_plan = words[:1] == ["apply"] and len(words) > 1
    plans = files.find(full_path(folder, words[-1])).values() if has_plan else ()
    if any(plan.images is not None for plan in plans):  # a saved plan contains all variables
        return [image for plan in plans for image in plan.images or ()]
    if words[:1] not in (["apply"], ["plan"]) or arguments.has("-destroy", "-refresh-only"):
        return []
    try:
        images = _effective_images(folder, command, context)
    except Unreadable as error:
        context.mark_unknown(("touches",), error.reason, command.at)
        return []
    if has_plan:  # the variables show that the plan contains images, but not which digests
        return [
            image if image.trace.kind == "tag" else replace(_make_unknown(image), form="reference", why="")
            for image in images or _find_planned_tags(full_path(folder, words[-1]), context)
        ]
    if plan := arguments.last("-out"):
        files.by_path[full_path(folder, plan)] = JobFile(images=images)
        files.plans.append((remove_marks(full_path(folder, plan)), images))
    return images if words[0] == "apply" else []


def _find_planned_tags(path: str, context: JobContext) -> list[ImageSetting]:
    """Return the images of a plan that earlier jobs save under the same path, if each of them sets only tags."""
    saved = (plan for job in context.earlier_jobs.values() for plan in job.storage.plans)
    plans = [images for name, images in saved if name == remove_marks(path)]
    if not plans or any({image.trace.kind for image in images} != {"tag"} for images in plans):
        return []
    return [  # the tag can differ between environments
        image if all(image in images for images in plans) else replace(image, trace=replace(image.trace, text=""))
        for image in plans[0]
    ]


def _effective_images(folder: str, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the last value that the pipeline sets for each image, with the reason if it has no effect."""
    images: dict[str, ImageSetting] = {}
    for value in _list_values(folder, command, context):
        if not value.name:  # the file may replace earlier values
            images = {
                name: _make_unknown(image) if image.trace.kind in SOUND else image for name, image in images.items()
            }
        elif value.file and value.name in images:
            images[value.name] = replace(images[value.name], why=f"{value.file[:120]} overrides the variable")
        elif not value.file and (image := variable_setting(*value[:3], command, context)) is not None:
            images[value.name] = image
    for path in context.actions.storage.by_path if command.name != "terragrunt" else ():
        if path.endswith(".tfvars") and path.rpartition("/")[0] == folder.removeprefix("."):
            for value in _read_values(path, command, context):
                if value.name not in images and (image := variable_setting(*value[:3], command, context)) is not None:
                    images[value.name] = replace(image, why=f"Terraform does not load {path[:120]} without `-var-file`")
    declared = _list_declared(folder, context) if images else None
    if declared is not None and not declared & images.keys():
        return [replace(image, why="the module does not declare the variable") for image in images.values()]
    return [image for name, image in images.items() if declared is None or name in declared]


def find_values(folder: str, command: Command, context: JobContext) -> dict[str, str]:
    """Return the variables that `terraform apply` receives. The name "" stands for unknown ones, as in a saved plan."""
    words = options.parse(command.words[1:], _OPTIONS, single_dash=True).positional
    try:
        values = {value.name: value.text for value in _list_values(folder, command, context)}
    except Unreadable:
        return {"": ""}
    return values if words[-1:] == ["apply"] else values | {"": ""}


def _make_unknown(image: ImageSetting) -> ImageSetting:
    return replace(image, trace=replace(image.trace, kind="unknown", job=""))


def _list_values(folder: str, command: Command, context: JobContext) -> Iterator[_Value]:
    """Yield the values of all variables. Later ones take precedence."""
    # upstream: hashicorp/terraform internal/command/meta_vars.go, since 0.12.0
    for name in {**command.variables, **command.prefix}:
        if name.startswith("TF_VAR_"):
            for text in [command.prefix[name]] if name in command.prefix else command.variables[name][:1]:
                yield _Value(name.removeprefix("TF_VAR_"), text)
    paths = {*context.actions.storage.by_path, *(full_path(folder, name) for name in _list_files(folder, context))}
    automatic = sorted(path for path in paths if path.endswith((".auto.tfvars", ".auto.tfvars.json")))
    for path in (full_path(folder, "terraform.tfvars"), full_path(folder, "terraform.tfvars.json"), *automatic):
        if path in paths and full_path(path, "..") == folder:
            yield from _read_values(path, command, context)
    for index, word in enumerate(command.words):
        option, equals, text = word.partition("=")
        text = text if equals else "".join(command.words[index + 1 : index + 2])
        if option in {"-var", "--var"} and "=" in text:
            yield _Value(*text.partition("=")[::2], word=word)
        elif option in {"-var-file", "--var-file"}:
            yield from _read_values(full_path(folder, text), command, context)


def _read_values(path: str, command: Command, context: JobContext) -> list[_Value]:
    """Return the values in a variable file, which the job can have written or edited."""
    original = context.workspace.text(path, {})
    file = context.actions.storage.by_path.get(path)
    text = context.actions.edited_texts.get(path, original) if file is None else command.files.get(file.name, file.text)
    if text is not None and text.startswith("$(") and not text.startswith("$(jq "):
        text = file_text.resolve_output(text, command, context)
    values = parse_values(text) if text is not None else None
    if values is None:
        return [_Value("")]
    before = parse_values(original or "") or {}
    return [_Value(name, value, file=path if before.get(name) == value else "") for name, value in values.items()]


def parse_values(text: str) -> dict[str, str] | None:
    """Return the variables in the text of a variable file, None if they are unknown."""
    if text.lstrip().startswith(("{", "$(")):
        return json_values.read_values(text)
    return {name: value.strip() for name, value in _ASSIGNMENT.findall(text)}


def variable_setting(variable: str, text: str, word: str, command: Command, context: JobContext) -> ImageSetting | None:
    """Return the image that a variable of a module or template sets, None if it sets something else. `word`: the
    argument that contains the value."""
    name = re.sub(r"(?<=[a-z])(?=[A-Z])|-", "_", variable).lower()
    key = next((key for pattern, key in _NAMES.items() if pattern.fullmatch(name)), None)
    if key is None or _MACHINE.search(name):
        return None
    setting = image_setting(command, word, key, text, context)
    has_digest = "@" in mask_references(text)
    if setting is None or (key == "image" and setting.trace.kind in {"input", "other"} and not has_digest):
        return None  # the variable may contain only the name of the image
    if name.endswith("_id") and setting.trace.kind == "unknown" and not has_digest:
        return None  # it can be the image of a virtual machine
    return replace(setting, key=variable)


def _list_files(folder: str, context: JobContext) -> list[str]:
    """Return the names of the files in a folder of the repository. Raises Unreadable."""
    path = context.workspace.folder(folder)
    try:
        return sorted(item.name for item in path.iterdir()) if path is not None else []
    except OSError as error:
        raise Unreadable(f"{folder}: {(error.strerror or 'cannot be read').lower()}") from None


def _list_declared(folder: str, context: JobContext) -> set[str] | None:
    """Return the variables of a module, None if they are unknown. Raises Unreadable."""
    names = [name for name in _list_files(folder, context) if name.endswith((".tf", ".tofu", ".tf.json", ".hcl"))]
    names = [name for name in names if not name.startswith(".")]
    if not 0 < len(names) <= MAX_MODULE_FILES or any(name.endswith((".json", ".hcl")) for name in names):
        return None
    texts = [context.workspace.text(full_path(folder, name), {}) or "" for name in names]
    return {name for text in texts for name in _DECLARATION.findall(text)}
