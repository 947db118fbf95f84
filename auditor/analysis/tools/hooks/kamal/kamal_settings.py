"""Read the configuration of Kamal, which is YAML with the tags of ERB."""

import re

from msgspec import Struct

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.readers.shell.state import Command
from auditor.readers.text.yaml import Node, TextError, parse

OPTIONS = frozenset({"--config-file", "--destination", "--version", "-c", "-d"})
_COMPUTED = "$ERB"
"""Replaces the tags that print a value."""
_TAG = re.compile(r"(?s)<%([=#]?)(?>[^%]++|%(?!>))*+(?:%>|\Z)")
_STATEMENT = "$STATEMENT"
"""Replaces the other tags. A value that contains one is computed."""
_STATEMENT_LINE = re.compile(r"(?m)^(?:[ \t]*\$STATEMENT)+")
_COMPUTED_LINE = re.compile(r"(?m)^[ \t]*\$ERB[ \t]*$")
_ALTERNATIVE = re.compile(r"(?s)<%-?\s*(?:else|elsif|when)\b.*?(?:<%-?\s*end\b|\Z)")
_NAME = re.compile(r"(?m)^([ \t]*(?:image|server):).*")


class Settings(Struct, frozen=True):
    """The values of the configuration. They are empty if they are missing or computed."""

    image: str = ""
    """The image that Kamal pushes, with its registry."""
    password: str = ""
    """The variable with the password of the registry."""
    is_at_aws: bool = False
    hooks: str = ""
    """The folder of the hooks."""
    build_context: str = "*"
    """As in a description. Empty for buildpacks."""
    dockerfile: str = ""
    build_args: tuple[str, ...] = ()
    problem: str = ""
    """Why a file is invalid."""


def read_settings(command: Command, context: JobContext) -> Settings:
    """Return the configuration for a command. That of its destination takes precedence. Raises Unreadable."""
    arguments = options.parse(command.words[1:], OPTIONS)
    names = [arguments.last("-c", "--config-file") or "config/deploy.yml"]
    if destination := arguments.last("-d", "--destination"):
        names.insert(0, f"{names[0].rpartition('.')[0]}.{destination}.yml")
    roots, problem = list[Node](), ""
    for path in (name for name in names if "$" not in name):
        try:
            roots += _parse(context.read_text(path, command.files) or "")
        except TextError as error:
            problem = f"the image of Kamal is unknown, because `{path}:{error.line}` is invalid: {error.message}"

    def find(*path: str) -> str:
        nodes = (node for root in roots if (node := root.get(*path)) is not None)
        return next((node.text_at() or node.text_at(0) for node in nodes), "")

    server, image = find("registry", "server"), find("image")
    name = f"{server}/{image}" if server else image
    password = next((text for root in roots if (text := root.text_at("registry", "password", 0))), "")
    return Settings(
        image=name if image and "$" not in name and not name.startswith("localhost") else "",
        password=password if password.isidentifier() else "",
        is_at_aws=".dkr.ecr." in name,
        hooks="" if "$" in find("hooks_path") else find("hooks_path"),
        build_context="" if find("builder", "pack", "builder") else find("builder", "context") or ".",
        dockerfile=find("builder", "dockerfile") or ("Dockerfile" if "$" not in "".join(names) else "*"),
        build_args=tuple(
            f"{key}={node.text_at()}" for root in roots[::-1] for key, node in root.pairs("builder", "args")
        ),
        problem=problem,
    )


def _parse(template: str) -> list[Node]:
    """Return the document of a template, [] if it is no YAML without its tags. A name that depends on a branch of the
    template is computed. Raises TextError if no tag can explain the error."""
    text = _ALTERNATIVE.sub(lambda branch: _NAME.sub(rf"\1 {_COMPUTED}", branch[0]), template)
    text = _STATEMENT_LINE.sub("", _TAG.sub(lambda tag: {"=": _COMPUTED, "#": ""}.get(tag[1], _STATEMENT), text))
    for attempt in (text, _COMPUTED_LINE.sub("", text)):  # a tag can print whole settings
        try:
            return parse(attempt, documents=1)
        except TextError as error:
            line = "".join(attempt.splitlines()[error.line - 1 : error.line])
            if text == template or (line.startswith("\t") and ":" in line):
                raise
    return []


def find_password(settings: Settings, command: Command, context: JobContext) -> str:
    """Return the secret with which Kamal logs in to its registry, "" if the files do not show one."""
    names = [settings.password or "KAMAL_REGISTRY_PASSWORD", *(["AWS_SECRET_ACCESS_KEY"] if settings.is_at_aws else [])]
    secrets = context.secrets_in(" ".join(command.variable(name) or f"${name}" for name in names))
    logins = reversed(context.actions.logins) if settings.is_at_aws else ()
    return "".join([*secrets, *(login.secret for login in logins if login.platform == "aws")][:1])
