"""Record the images of Heroku, which runs the tag `latest` of its own registry."""

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import (
    record_build,
)
from auditor.analysis.tools.effects import Deployment
from auditor.model.facts.actions import ImageSetting, Trace
from auditor.readers.shell.state import Command


def record_push(command: Command, context: JobContext) -> bool:
    arguments = options.parse(command.words[1:], frozenset({"--app", "-a"}))
    arguments.drop_unknown_values(verbs=1, operands=1)
    app = arguments.last("-a", "--app") or "${HEROKU_APP}"
    image = "/".join(["registry.heroku.com", app, *arguments.positional[1:2]])
    record_build(context, image, ["latest"], command.at, pushes=True)
    return False


def add_latest_image(deployment: Deployment, command: Command, context: JobContext) -> None:
    latest = ImageSetting(key="container:release", form="tag", trace=Trace(kind="tag", text="latest"), at=command.at)
    deployment.images = deployment.images or [latest]
