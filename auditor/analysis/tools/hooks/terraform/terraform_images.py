"""Find the image of a Terraform module whose variables the pipeline sets in a way that is not understood."""

import re
from collections.abc import Iterable

from auditor.analysis.steps.context import JobContext, Services
from auditor.analysis.steps.images.digest_access import names_digest
from auditor.analysis.steps.images.digest_origin import exports_digest
from auditor.analysis.tools.hooks.terraform.terraform_modules import Module, list_web_app_images
from auditor.analysis.tools.hooks.terraform.terraform_variables import find_values
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split

_IMAGE = re.compile(
    r'(?m)^[ \t]{0,80}"?((?:container_|docker_)?image(?:_uri)?)"?[ \t]{0,80}[=:][ \t]{0,80}"?([^"\n]{1,300})'
)
_SERVICE = re.compile(r"(?i)apprunner|cloud_?run|container|docker|\becs|_ecs_|kubernetes|lambda|portMappings")
_OWN_IMAGE = re.compile(r"\b(?:aws_ecr_|ko_(?:build|image)\.|local\.|module\.)|\.dkr\.ecr\.|\.azurecr\.io/|\$\{\w+\}$")
"""An image from a private registry, or one that the module or a template computes."""
_IGNORED = re.compile(r"ignore_changes\s{0,40}=\s{0,40}(?:all|\[[^=}]{0,500}(?:container|image|task_def|template))")
_BUILDS = re.compile(
    r'(?m)^(?:resource "(?:docker_registry_image|ko_build|ko_image)"|[ \t]{1,80}docker_?file_?(?:name|path)? {0,80}=)'
)
_RESOLVES = re.compile(r'"(?:aws_ecr_image|\w{0,40}docker_(?:registry_)?image|ko_build|ko_image)"[ \t]{1,9}"')
"""A resource or data source that returns a reference with a digest."""
_MODULE_OUTPUT = re.compile(r"\$\{module\.([\w-]+)\.\w+\}")
_LOOKED_UP = re.compile(r"\$\{data\.aws_ecr_image\.([\w-]+)\.(?:id|image_digest)\}")
_BLOCK = re.compile(r'(?m)^(module|data "aws_ecr_image") "([\w-]+)" \{\n((?:[ \t].*\n|\n){0,200})')
_BUILD_INPUT = re.compile(
    r"(?m)^[ \t]{1,80}(?:\w{0,20}context|docker_?(?:file\w*|path)|(?:root|source)_(?:dir|path)) {0,80}="
)
_TAG_INPUT = re.compile(r"(?m)^[ \t]{1,80}(?:image_)?tag {0,80}= {0,80}(\S+)$")
_CONTAINERS = re.compile(
    r'(?m)^resource "(?:aws_apprunner_service|aws_ecs_task_definition|azurerm_container_(?:app|group)|google_cloud_run_'
    r'(?:v2_)?(?:job|service)|kubernetes_deployment(?:_v1)?)"'
)
_COMMENT = re.compile(r"(?ms)^[ \t]{0,80}/\*.*?(?:\*/|\Z)")
_DEFAULT = re.compile(r'(?m)^variable "(\w+)" \{\n(?:[ \t].*\n|\n){0,9}?[ \t]+default {0,40}= "([^"\n]+)"')
_VARIABLE = re.compile(r"^(?:\$\{var\.(\w+)\}|var\.(\w+)$)")


def find_module_images(module: Module, folder: str, command: Command, context: JobContext) -> list[ImageSetting]:
    """Return the images that a module computes or takes from a private registry, if the run or the module may push one."""
    has_pushed = any(job.publishes or job.possible_pushes for job in context.jobs)
    texts = [_COMMENT.sub("", text) for text in module.texts]
    if any(_IGNORED.search(text) and _SERVICE.search(text) for text in texts):  # another tool deploys the image
        return []
    settings = list(dict.fromkeys(pair for text in texts if _SERVICE.search(text) for pair in _IMAGE.findall(text)))
    web_app_images = list_web_app_images(texts)
    settings += web_app_images
    has_digest = bool(settings) and (names_digest(texts) or any(map(_RESOLVES.search, texts)))
    values = find_values(folder, command, context) if settings else {}
    context.actions.services[command.at] = Services(
        images=_fill_variables(settings, texts, values),
        waits=module.find_waiting(),
        has_digest=has_digest or any("@sha256:" in value for value in values.values()),
        needs_image=bool(web_app_images) or any(map(_CONTAINERS.search, texts)),
    )
    if not has_pushed and not any(map(_BUILDS.search, texts)):
        return []
    # A variable after `:` can also contain a digest.
    may_have_digest = any(map(exports_digest, context.jobs)) or bool(context.actions.publishes)
    pushed = {publish.image.rpartition("/")[2] for job in context.jobs for publish in job.publishes}
    pushed |= {image.rpartition("/")[2] for job in context.jobs for image in job.pushed_images}
    images = []
    for key, value in settings:
        image, tag, digest = split(value)
        if "var." in (digest or tag or value) or _OWN_IMAGE.search(value):
            name = image.rpartition("/")[2]
            is_own = "$" in name + tag or name in pushed  # other publishers use the same registries
            is_plain = "$" not in tag or (not may_have_digest if has_pushed else _is_built_tag(image, tag, texts))
            is_tag = _is_looked_up(digest, texts) if digest else is_own and tag and is_plain
            trace = Trace(kind="tag" if is_tag else "unknown", text=value)
            images.append(ImageSetting(key=key, form="reference", trace=trace, at=command.at))
    context.actions.may_have_digest |= bool(images) and has_digest
    if images and not has_pushed:
        reason, hint = "the Terraform module may build and push an image", "Build and push the image in the pipeline."
        context.mark_unknown(("publishes",), reason, command.at, hint)
    return images


def _fill_variables(settings: list[tuple[str, str]], texts: list[str], values: dict[str, str]) -> list[tuple[str, str]]:
    """Replace each variable for the name of an image by its literal value or default, which shows the publisher.
    `values`: the result of `find_values`."""
    defaults = dict(pair for text in texts for pair in _DEFAULT.findall(text)) if settings and "" not in values else {}
    known = {name: value for name, value in (defaults | values).items() if value and "$" not in value}
    return [
        (key, _VARIABLE.sub(lambda match: known.get(match[1] or match[2], match[0]), value)) for key, value in settings
    ]


def _is_built_tag(image: str, tag: str, texts: Iterable[str]) -> bool:
    """Return whether the module that returns an image receives the same expression as its tag. A module that builds an
    image cannot push it to a digest."""
    module = _MODULE_OUTPUT.fullmatch(image)
    blocks = _list_blocks("module", module[1], texts) if module else []
    return any(
        _BUILD_INPUT.search(body) and tag in {f"${{{value}}}", value.strip('"')}
        for body in blocks
        for value in _TAG_INPUT.findall(body)
    )


def _is_looked_up(digest: str, texts: Iterable[str]) -> bool:
    """Return whether a data source reads a digest from a tag during the deployment."""
    source = _LOOKED_UP.fullmatch(digest)
    blocks = _list_blocks("data", source[1], texts) if source else []
    return bool(blocks) and all(_TAG_INPUT.search(body) and "image_digest" not in body for body in blocks)


def _list_blocks(kind: str, name: str, texts: Iterable[str]) -> list[str]:
    """Return the bodies of the modules or image data sources with a name."""
    blocks = (block for text in texts for block in _BLOCK.findall(text))
    return [body for start, label, body in blocks if start.startswith(kind) and label == name]
