"""The parts of the IDs of questions. They stay the same if lines move, or if a workflow gets another event."""

import hashlib
import re
from collections.abc import Container, Iterable, Sequence

from auditor.model.ids import join_id, local_name, resource_id
from auditor.model.question import Topic
from auditor.model.record import ORGANIZATION

ASSUMED_PRODUCTION = "assumed-production"
"""Last part of the ID of the assumption that a job changes production."""
UNLISTED = "unlisted-jobs"
"""Last part of the ID of the question about the jobs that `services` does not list."""
NO_DEPLOYMENT = join_id(ORGANIZATION, "coverage/deployments")
"""ID of the assumption that no job deploys to production."""
SHORTER_PERIOD = join_id(ORGANIZATION, "coverage/period/")
"""Beginning of the ID of the assumption about a control that covers only a part of the audit period."""
OUTAGE = join_id(ORGANIZATION, "outage")
"""The question about all requests that may succeed later."""
MISSING_PERMISSION = join_id(ORGANIZATION, "permission/")
"""Beginning of the ID of a question about a permission or role that the token lacks."""
_OF_UNREAD_SETTING = re.compile(r"(?:apps|runners|secrets)/unread|forks|agent/[^/]+|secret/[^/]+/rules")
_VARIANT = re.compile(r" \([^()]*\)(?=$|[/#@|])")
_LINE = re.compile(r"(?<=\bline )\d+|(?<=\bcolumn )\d+|(?<=\bstep )\d+|(?<=[a-z]):\d+(?::\d+)?(?=$|[ ,;)]|\.(?!\w))")
_WORD = re.compile(r"[\w.@*][\w./@*-]*")


def remove_variants(resource: str) -> str:
    """Return the ID of a resource without the events of its workflow and the values of its matrix or chart."""
    return _VARIANT.sub("", resource_id(resource))


def remove_lines(text: str) -> str:
    """Return a text without the numbers of lines and steps. Quoted code keeps its numbers."""
    return "`".join(part if number % 2 else _LINE.sub("", part) for number, part in enumerate(text.split("`")))


def build_id(resource: str, name: str) -> str:
    """Return the ID of a question about a resource: `my-org/pay#NAME`, or `my-org/pay#ci.yml/build/NAME`."""
    return f"{remove_variants(resource)}{'/' if '#' in resource else '#'}{name}"


def spell_organization(organization: str, repositories: Iterable[str]) -> str:
    """Return the value of `organization` for IDs, whatever its letter case: as in the name of a repository, or else in
    lowercase."""
    owners = (name.partition("/")[0] for name in repositories)
    return min((owner for owner in owners if owner.lower() == organization.lower()), default=organization.lower())


def select_id(spellings: Sequence[str], questions: Container[str]) -> str:
    """Return the first ID that a question has, or else the last one."""
    return next((each for each in spellings if each in questions), spellings[-1])


def build_source_id(source: str, container: str = ORGANIZATION) -> str:
    """Return the ID of the question about a source or option that is not configured, such as `sources.github`."""
    return build_id(container, f"source/{join_as_name(source.removeprefix('sources.').removesuffix('.url'))}")


def is_about_source(identity: str) -> bool:
    """Return whether a question only asks to configure a source."""
    return local_name(identity).startswith("source/")


def build_secret_id(container: str, name: str) -> str:
    """Return the ID of the question whether a secret of a repository or organization can change production."""
    return build_id(container, f"secret/{name}")


def is_about_step_or_secret(identity: str) -> bool:
    """Return whether a question is about an unknown step or a secret, which several jobs can share."""
    return local_name(identity).startswith(("action/", "secret/", "step/"))


def is_about_unread_setting(identity: str) -> bool:
    """Return whether only a token that cannot read a list or a setting has this question."""
    return _OF_UNREAD_SETTING.fullmatch(local_name(identity)) is not None


def build_role_id(cluster: str) -> str:
    """Return the ID that joins the questions about the lists that a cluster refuses."""
    return build_id(cluster, "cluster-role")


def is_about_role(identity: str) -> bool:
    """Return whether an ID is a result of `build_role_id`."""
    return identity.endswith("#cluster-role")


def build_product_id(product: str) -> str:
    """Return the ID of the question about a product that is not supported."""
    return build_id(ORGANIZATION, f"unsupported/{join_as_name(product.lower())}")


def build_file_topic(file: str) -> Topic:
    """Return the question about a pipeline file that is rejected or cannot be read. It can contain any job, so there is
    no safe answer."""
    return Topic(id=build_id(file, "unread-file"), can_confirm=False)


def join_as_name(text: str) -> str:
    """Return the words of a text with hyphens between them."""
    return "-".join(_WORD.findall(text)).strip(".")


def shorten_id(identity: str) -> str:
    """Return the short form of a question's ID, such as `Q-3fa9c1d2`."""
    return f"Q-{hashlib.sha256(identity.encode(errors='backslashreplace')).hexdigest()[:8]}"
