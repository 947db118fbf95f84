"""Find the cloud roles that reach a deployment or publish its image, although no tool names them."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from auditor.analysis.production.names import names_other_environment, names_production, names_reader
from auditor.model.facts.actions import Publish, Touch
from auditor.model.facts.pipelines import Job
from auditor.model.place import At
from auditor.readers.text.regex import compile_lazily

_FOR_BUILDS = compile_lazily(r"(?i)cache|code-?artifact|(?<![a-z])(?:maven|npm|pull|pypi)(?![a-z])")
_REGISTRIES = {"aws": (".amazonaws.com",), "azure": (".azurecr.io",), "gcp": ("gcr.io", ".pkg.dev")}


def list_session_roles(job: Job, touch: Touch) -> Iterator[str]:
    """Yield the roles that are in effect for a deployment with another key."""
    if touch.unread and "/.github/workflows/" in touch.tool:  # the roles are inputs of the call
        roles = [login.role for login in job.cloud_logins if job.id_tokens and _may_deploy(login.role)]
        yield from (role for role in roles if not names_other_environment(role))
    elif touch.verb == "deploy" and not any(item.kind == "role" for item in touch.access or ()):
        clouds = {login.cloud for login in job.cloud_logins}
        yield from (role for role in _list_roles(job, touch.at, clouds) if not names_other_environment(role))


def is_deployment_role(role: str, touch: Touch) -> bool:
    """Return whether a role is named after production, or the deployment runs commands that can use it. Beside other
    tools, the role may have another purpose, such as an upload of source maps."""
    return names_production(role) or bool(touch.unread) or touch.tool == "kamal"


def find_push_role(job: Job, image: Publish) -> str:
    """Return the role with which a job pushes an image to the registry of a cloud, "" if there is none."""
    host = image.image.partition("/")[0]
    clouds = [cloud for cloud, endings in _REGISTRIES.items() if host.endswith(endings)]
    is_unknown = not clouds and host.startswith("$") and "github." not in host
    return next(_list_roles(job, image.at, _REGISTRIES if is_unknown else clouds), "")


def _list_roles(job: Job, at: At, clouds: Iterable[str]) -> Iterator[str]:
    """Yield the last role of each cloud before a location, unless its name shows that it only reads or builds."""
    logins = job.cloud_logins if job.id_tokens else ()
    last: dict[str, str] = {
        each.cloud: each.role for each in logins if each.at.source != at.source or each.at.line <= at.line
    }
    roles = (last.get(cloud, "") for cloud in sorted(clouds))
    return filter(_may_deploy, roles)


def _may_deploy(role: str) -> bool:
    return bool(role) and not (names_reader(role) or _FOR_BUILDS.search(role))
