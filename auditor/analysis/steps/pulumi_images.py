"""Find the images of the services in a Pulumi program and its configuration."""

from __future__ import annotations

from auditor.analysis.production.names import names_other_environment
from auditor.analysis.steps.context import JobContext, Services
from auditor.analysis.steps.digest_access import names_digest
from auditor.analysis.steps.storage import full_path
from auditor.analysis.steps.terraform_variables import MAX_MODULE_FILES
from auditor.model.place import At
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_FILE = compile_lazily(
    r"(?!.*(?:node_modules|venv|\btests?)[/._])(?:.*\.(?:cs|go|[jt]s|py)|(?:Pulumi|config)[^/]*\.ya?ml)"
)
_COMMENT = compile_lazily(r"(?m)^[ \t]{0,80}(?://|#|/?\*).*")
_SERVICE = compile_lazily(
    r"(?i)\b(?:apprunner|cloudrun(?:v2)?|ecs)[.:](?:New)?(?:EC2|Fargate)?(?:Service|TaskDefinition)\b|ContainerApp\("
    r"|v1[.:](?:New)?Deployment\b|Fargate\w{0,40}\("
)
_TARGET = compile_lazily(r"(?i)\$\{|\*|apprunner|cloudrun|container|deployment|ecs|fargate")
_BUILD = compile_lazily(r"\b(?:[Ee]cr|[Dd]ocker(?:_?[Bb]uild)?)\.(?:New)?Image\(|\bbuildAndPushImage\(")
_LOOKUP = compile_lazily(r"(?i)(?:get|lookup)_?(?:registry_?)?image|RemoteImage")
_IMAGE = compile_lazily(
    r"""(?im)^[^#/\n]{0,200}?\bimage(?:_?identifier)?["']? ?[:=] ?(?:pulumi\.(?:String\(|interpolate)|f(?=["']))?"""
    r"""(?:["'`]([^"'`\n]{0,300})["'`]( ?\+)?|([\w.-]{1,100}[:/]\S{0,200})|(?!str(?:ing)?\b|\*)\S)"""
)
"""An image as a text with a possible continuation, as a plain value of YAML, or as an expression."""
_CONFIGURED = compile_lazily(r"""(?m)[ "']([\w.-]{1,100}\.\w{2,9}/[\w./-]{1,200}[:@][\w.:@-]{1,200})["']?$""")
_IGNORES = compile_lazily(r"(?i)ignore_?changes[^\]}]{0,300}(?:container|image|task_?def|template)")
_COMPUTED = "${image}"


def note_program_images(folder: str, targets: list[str], at: At, context: JobContext) -> None:
    """Note the images of the program in a folder, unless `targets` limits the update to other resources."""
    if targets and not any(map(_TARGET.search, targets)):
        return
    try:
        names = list(filter(_FILE.fullmatch, context.workspace.files(folder)))[:MAX_MODULE_FILES]
        texts = {name: context.workspace.text(full_path(folder, name), {}) or "" for name in names}
    except Unreadable:
        return
    stacks = [name for name in names if name.endswith("ml") and name != "Pulumi.yaml"]
    code = _COMMENT.sub("", "\n".join(text for name, text in texts.items() if name not in stacks))
    if not _SERVICE.search(code) or _IGNORES.search(code):
        return
    settings = "\n".join(texts[name] for name in stacks if not any(map(names_other_environment, name.split("."))))
    images = [_join(*parts) for parts in _IMAGE.findall(code)] + _CONFIGURED.findall(_COMMENT.sub("", settings))
    context.actions.services[at] = Services(
        images=[("image", image) for image in dict.fromkeys(images)],
        waits="unknown",
        has_digest=names_digest([code]) or "@sha256:" in settings or _LOOKUP.search(code) is not None,
        needs_image=True,
        builds_image=_BUILD.search(code) is not None,
    )


def _join(text: str, continuation: str, plain: str) -> str:
    """Return an image with `${...}` for the parts that the program computes."""
    text = text.replace("${", "{").replace("{", "${")
    return text + _COMPUTED if continuation else text or plain or _COMPUTED
