"""Determine from the files of a repository whether a platform builds an image. Each function can raise Unreadable."""

import re

from auditor.analysis.steps.context import JobContext
from auditor.analysis.tools.unread import Invocation

_DOCKER_PLATFORM = re.compile(r"(?i)default_platform:.*docker")
_AZD_CONTAINERS = re.compile(r"""(?m)^[ \t]+host:[ \t]*["']?(?:aks|containerapp)\b""")


def has_dockerfile(deployment: Invocation, context: JobContext) -> bool:
    return context.workspace.path("Dockerfile") is not None


def has_registry(deployment: Invocation, context: JobContext) -> bool:
    """Return whether the job has a registry of its own. Otherwise, it only provides source code."""
    return any(login.target == "registry" for login in context.actions.logins)


def railway(deployment: Invocation, context: JobContext) -> bool:
    """Return whether `railway up` finds a Dockerfile. The settings of a service can select any folder."""
    if deployment.verb != "up":
        return False
    has_service = any(word.startswith(("--service", "-s")) for word in deployment.words)
    return context.workspace.has_dockerfile() if has_service else has_dockerfile(deployment, context)


def azure_developer(deployment: Invocation, context: JobContext) -> bool:
    if deployment.verb not in {"deploy", "up"} or deployment.arguments.has("--from-package"):
        return False
    return _AZD_CONTAINERS.search(context.read_text("azure.yaml", {}) or "") is not None


def elastic_beanstalk(deployment: Invocation, context: JobContext) -> bool:
    """Return whether an application for the Docker platform has a Dockerfile and names no image."""
    if deployment.verb != "deploy" and "/" not in deployment.program:
        return False
    names = ("Dockerfile", "Dockerrun.aws.json", "docker-compose.yml", ".elasticbeanstalk/config.yml")
    dockerfile, definition, compose, settings = (context.read_text(name, {}) or "" for name in names)
    is_docker = bool(definition) or _DOCKER_PLATFORM.search(settings) is not None
    return (
        bool(dockerfile) and is_docker and '"image"' not in definition.lower() and (not compose or "build:" in compose)
    )
