"""Find the images of the services in a Pulumi program and its configuration."""

import re
from collections.abc import Mapping

from auditor.analysis.steps.context import JobContext, Services
from auditor.analysis.steps.files.storage import full_path
from auditor.analysis.steps.images.digest_access import names_digest
from auditor.analysis.steps.images.digest_origin import image_origin
from auditor.analysis.tools.hooks.terraform.terraform_variables import MAX_MODULE_FILES
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.model.place import At
from auditor.readers.text import yaml
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split

_FILE = re.compile(r"(?!.*(?:node_modules|venv|\btests?)[/._])(?:.*\.(?:cs|go|[jt]s|py)|(?:Pulumi|config)[^/]*\.ya?ml)")
_COMMENT = re.compile(r"(?m)^[ \t]{0,80}(?://|#|/?\*).*")
_SERVICE = re.compile(
    r"(?i)\b(?:apprunner|cloudrun(?:v2)?|ecs)[.:](?:New)?(?:EC2|Fargate)?(?:Service|TaskDefinition)\b|ContainerApp\("
    r"|v1[.:](?:New)?Deployment\b|Fargate\w{0,40}\("
)
_TARGET = re.compile(r"(?i)\$\{|\*|apprunner|cloudrun|container|deployment|ecs|fargate")
_BUILD = re.compile(r"\b(?:[Ee]cr|[Dd]ocker(?:_?[Bb]uild)?)\.(?:New)?Image\(|\bbuildAndPushImage\(")
_LOOKUP = re.compile(r"(?i)(?:get|lookup)_?(?:registry_?)?image|RemoteImage")
_IMAGE = re.compile(
    r"""(?im)^[^#/\n]{0,200}?\bimage(?:_?identifier)?["']? ?[:=] ?(?:pulumi\.(?:String\(|interpolate)|f(?=["']))?"""
    r"""(?:["'`]([^"'`\n]{0,300})["'`]( ?\+)?|([\w.-]{1,100}[:/]\S{0,200}|\$\{[\w-]{1,100}\}$)"""
    r"""|(?!str(?:ing)?\b|\*)\S)"""
)
"""An image as a text with a possible continuation, as a plain value of YAML, or as an expression."""
_CONFIGURED = re.compile(r"""(?m)[ "']([\w.-]{1,100}\.\w{2,9}/[\w./-]{1,200}[:@][\w.:@-]{1,200})["']?$""")
_IGNORES = re.compile(r"(?i)ignore_?changes[^\]}]{0,300}(?:container|image|task_?def|template)")
_COMPUTED = "${image}"
_KEY = re.compile(r"\$\{([\w-]{1,100})\}")
_PLAIN = re.compile(r"(?>[\w./:-]|\$\{\{ github\.(?:sha|run_\w+|ref_name) \}\}|\$\{GITHUB_[A-Z_]+\})++")
"""A value that cannot contain a digest."""
_EXPRESSION = re.compile(r"\$\{\{[^{}]{0,300}\}\}")
_IMAGE_KEY = re.compile(r"""(?i)image\w{0,20}["']? {0,9}:""")


def note_program_images(
    folder: str, targets: list[str], config: Mapping[str, str], at: At, context: JobContext
) -> None:
    """Note the images of the program in a folder, unless `targets` limits the update to other resources.
    `config`: the configuration values that the update receives."""
    if targets and not any(map(_TARGET.search, targets)):
        return
    try:
        names = list(filter(_FILE.fullmatch, context.workspace.files(folder)))[:MAX_MODULE_FILES]
        texts = {name: context.workspace.text(full_path(folder, name), {}) or "" for name in names}
    except Unreadable:  # the program may deploy an image, by tag or by digest
        context.actions.services[at] = Services(
            images=[("image", _COMPUTED)], waits="unknown", has_digest=True, needs_image=True
        )
        return
    texts = {name: "\n".join(yaml.split_lines(text)) for name, text in texts.items()}
    stacks = [name for name in names if name.endswith("ml") and name != "Pulumi.yaml"]
    code = _COMMENT.sub("", "\n".join(text for name, text in texts.items() if name not in stacks))
    if not _SERVICE.search(code) or _IGNORES.search(code):
        return
    settings = "\n".join(texts[name] for name in stacks if not any(map(names_other_environment, name.split("."))))
    found = _IMAGE.findall(code)
    is_edited = any("Pulumi" in name for name in (*context.actions.edited_texts, *context.actions.files))
    written = [_join(*parts) for parts in found if any(parts) and not parts[1]]
    is_complete = (
        len(written) == len(found)
        and not (targets or is_edited)
        and _shows_all_images(texts.get("Pulumi.yaml", ""), written, config)
    )
    has_digest = names_digest([code]) or _LOOKUP.search(code) is not None
    given = {image: _fill(image, config) for image in written}
    given = {
        image: value
        for image, value in given.items()
        if (is_complete and "@" in value) or ((is_complete or not has_digest) and _is_tagged(value))
    }
    traces = {value: image_origin(value, context) for value in given.values()}
    images = [given.get(image, image) for image in (_join(*parts) for parts in found)]
    images += _CONFIGURED.findall(_COMMENT.sub("", settings))
    context.actions.services[at] = Services(
        images=[("image", image) for image in dict.fromkeys(images)],
        waits="unknown",
        traces=traces,
        has_digest=has_digest or "@sha256:" in settings,
        needs_image=True,
        builds_image=_BUILD.search(code) is not None,
    )


def parse_config_map(text: str) -> dict[str, str]:
    """Return the values in the input `config-map` of `pulumi/actions`, or nothing if it is invalid."""
    expressions = _EXPRESSION.findall(text)
    for number, expression in enumerate(expressions):  # GitHub replaces them before the action parses the text
        text = text.replace(expression, f"<{number}>", 1)
    entries = _parse(text).items()
    values = {key: str(entry["value"]) for key, entry in entries if isinstance(entry, dict) and "value" in entry}
    for number, expression in enumerate(expressions):
        values = {key: value.replace(f"<{number}>", expression) for key, value in values.items()}
    return values


def _parse(text: str) -> dict[str, object]:
    """Return a mapping of YAML, or an empty one for any other text."""
    try:
        documents = [node.plain() for node in yaml.parse(text)]
    except yaml.TextError:
        return {}
    return documents[0] if len(documents) == 1 and isinstance(documents[0], dict) else {}


def _fill(image: str, config: Mapping[str, str]) -> str:
    """Return an image with the given configuration values, "" unless they replace all of its variables."""
    if "$" in _KEY.sub("", image) or not set() < set(_KEY.findall(image)) <= config.keys():
        return ""
    return _KEY.sub(lambda match: config[match[1]], image)


def _shows_all_images(text: str, images: list[str], config: Mapping[str, str]) -> bool:
    """Return whether a program is YAML, and the given configuration determines all of its images."""
    program = _parse(text)
    declared, resources = program.get("config"), program.get("resources")
    if program.get("runtime") != "yaml" or "main" in program or not isinstance(declared, dict):
        return False
    shadowed = [part for part in (program.get("variables"), resources) if isinstance(part, dict)]
    known = {key: config[key] for key in declared if key in config and not any(key in part for part in shadowed)}
    is_found = len(_IMAGE_KEY.findall(str(resources))) == len(images)
    return is_found and all("$" not in image or _fill(image, known) for image in images)


def _is_tagged(image: str) -> bool:
    """Return whether an image has a tag, and no variable that can add a digest."""
    return _PLAIN.fullmatch(image) is not None and bool(split(image)[1])


def _join(text: str, continuation: str, plain: str) -> str:
    """Return an image with `${...}` for the parts that the program computes."""
    text = text.replace("${", "{").replace("{", "${")
    return text + _COMPUTED if continuation else text or plain or _COMPUTED
