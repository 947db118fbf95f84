"""The writers of images and charts that a mutable reference selects."""

from __future__ import annotations

from collections.abc import Iterator

from auditor.analysis.people.permissions import Unread
from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.inputs import third_parties
from auditor.collect.resolve.services.inputs.writes import Use, Write, by_any_writer, describe, name_of
from auditor.model.facts import pipelines

_SHARED_REGISTRIES = frozenset({"docker.io", "gcr.io", "ghcr.io", "public.ecr.aws", "quay.io"})
"""Registries in which the first folder is the owner."""


def list_publishers(use: Use) -> Iterator[Write]:
    """Yield the people who can publish an image or chart."""
    audit, name = use.repository.audit, use.input.source if use.input.origin == "registry" else use.input.name
    name = name.partition("@")[0].removeprefix("oci://")
    publishers = audit.list_publishers(name)
    if not publishers and use.input.type != "image" and not third_parties.is_own(use, _from_owner(name)):
        yield from third_parties.list_owners(use, _from_owner(name))
        return
    if use.input.origin == "registry":
        text = f"Use `{name_of(use)}` by the digest that a reviewed run built."
    else:
        text = f"Before the job deploys `{name_of(use)}`, run `gh attestation verify` with `--source-ref`."
    fix = use.fix(text, "digests.deploy_by_digest" if use.input.type == "image" and use.job is not None else "")
    action = f"publish{{es}} `{name_of(use)}` from a new branch"
    unknown: Unread = doubt(f"It is unknown who can publish {describe(use)}.", text, use.input.at)
    for identity, job in publishers:
        repository = use.find_repository(identity.partition("#")[0])
        yield by_any_writer(use, repository, action, fix, () if _is_open(job, name) else unknown)
    if not publishers:
        yield by_any_writer(use, use.repository, action, fix, unknown)


def _is_open(job: pipelines.Job, image: str) -> bool:
    """Return whether a workflow on any branch has the credentials with which a job publishes an image."""
    if job.product != "GitHub Actions" or job.unknown_environment:
        return False
    if image.startswith("ghcr.io/") and not {"*", "default", "packages"}.isdisjoint(job.token_writes):
        return True  # the package has the permissions of the repository
    return bool(job.secrets) and not job.environment and not job.id_tokens


def _from_owner(name: str) -> str:
    """Return the name of an image or chart from its owner on: `my-org/pay` for `ghcr.io/my-org/pay`."""
    host, slash, path = name.rpartition("://")[2].partition("/")
    if not slash:
        return name if "." in name else f"library/{name}"
    return _from_owner(path) if host == "docker.io" else path if host in _SHARED_REGISTRIES else f"{host}/{path}"
