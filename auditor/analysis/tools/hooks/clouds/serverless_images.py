"""Return the images in a configuration of the Serverless Framework."""

import re
from itertools import filterfalse

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import referenced_images
from auditor.analysis.steps.files.manifests import unknown_setting
from auditor.analysis.tools.effects import Deployment
from auditor.analysis.tools.unread import Invocation
from auditor.analysis.vocabulary.stages import names_production
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import Node, TextError, parse

_CONFIG = frozenset({"-c", "--config"})
_OWN_IMAGE = re.compile(r"[\w.-]+")  # a key of `provider.ecr.images`
_OWN_VALUE = re.compile(r"\$\{self:([\w.-]+?)(?:\.\$\{.*)?\}")
_VARIABLE = re.compile(r"\$\{env:(\w+)\}")


def builds_image(deployment: Invocation, context: JobContext) -> bool:
    """Return whether a function runs an image that the framework builds. Raises Unreadable."""
    if (images := _list_images(deployment.words, context)) is None:
        raise Unreadable("the file is unreadable or not valid YAML")
    return any(image.get("path") is not None for _, image in images)


def add_images(deployment: Deployment, command: Command, context: JobContext) -> None:
    """Add the images of the functions. Of a table with an image for each stage, that of production counts."""
    if deployment.images:
        return
    references: list[str] = []
    if (images := _list_images(command.words, context)) is None:
        deployment.images = [unknown_setting("serverless.yml", command)]
        return
    for document, image in images:
        text = image.text if image.kind == "scalar" else image.text_at("uri")
        if (own := _OWN_VALUE.fullmatch(text)) and (value := document.get(*own[1].split("."))) is not None:
            stages = [node.text for stage, node in value.pairs() if names_production(stage)]
            text = value.text if value.kind == "scalar" else "".join(stages[:1]) or text
        references += [context.fill(_VARIABLE.sub(r"${\1}", text))] if text else []
    for text in filterfalse(_OWN_IMAGE.fullmatch, dict.fromkeys(references)):
        found = [unknown_setting(text, command)] if _is_computed(text) else referenced_images(command, [text], context)
        deployment.images += found


def _is_computed(reference: str) -> bool:
    """Return whether a variable of the framework ends a reference, and can therefore contain a digest."""
    return reference.endswith("}") and ":" in reference.rpartition("${")[2]


def _list_images(words: list[str], context: JobContext) -> list[tuple[Node, Node]] | None:
    """Return the configuration and the definition of the image for each function that has one, None if the
    configuration is unreadable."""
    names = options.parse(words, _CONFIG).all(*sorted(_CONFIG)) or ["serverless.yml", "serverless.yaml"]
    try:
        documents = [document for name in names for document in parse(context.read_text(name, {}) or "", documents=1)]
    except TextError, Unreadable:
        return None
    images = []
    for document in documents:
        for _, function in document.pairs("functions"):
            if (image := function.get("image")) is not None:
                name = image.text if image.kind == "scalar" else image.text_at("name")
                named = document.get("provider", "ecr", "images", name)
                images.append((document, image if named is None else named))
    return images
