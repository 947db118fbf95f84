"""The writers of images and charts that a mutable reference selects."""

from collections.abc import Iterator

from auditor.analysis.people.permissions import Unread
from auditor.analysis.scope.declared import on_production
from auditor.analysis.shown_names import show_names
from auditor.analysis.tools.loading import has_trait
from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.inputs import third_parties
from auditor.collect.resolve.services.inputs.writes import (
    Use,
    Write,
    ask_about_input,
    by_any_writer,
    describe,
    is_unnamed_image,
    name_of,
)
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.repository import Repository
from auditor.model.configuration import Scope
from auditor.model.facts import pipelines
from auditor.model.facts.actions import Publish, Touch
from auditor.model.facts.inputs import Input
from auditor.model.ids import id_prefix, repository_of
from auditor.readers.text.images import is_first_party, split
from auditor.words import inflect, join_quoted

TAGS = "who else can publish the image tags that a run builds and deploys"
OTHER_IMAGES = "who can publish the third-party images that are deployed by tag"
_SHARED_REGISTRIES = frozenset({"docker.io", "gcr.io", "ghcr.io", "public.ecr.aws", "quay.io", "registry.terraform.io"})
"""Registries in which the first folder is the owner."""


def list_publishers(use: Use) -> Iterator[Write]:
    """Yield the people who can publish an image or chart."""
    name = _name_image(use)
    publishers = find_publishers(use)
    if not publishers and name and not name.startswith("$"):
        owner = use.repository.audit.scope.organization or use.repository.name.rpartition("/")[0]
        if third_parties.is_trusted(use, _from_owner(name), "publishers"):
            return
        if not third_parties.is_own(use, _from_owner(name)) and not _may_be_own(use, name, owner):
            if use.input.type == "image":
                use.not_evaluated.add(OTHER_IMAGES)
            elif use.input.type != "base":
                yield from third_parties.list_owners(use, _from_owner(name), "publishers")
            return
    title = "the image" if is_unnamed_image(use) else f"`{name_of(use)}`"
    if use.input.type == "cache":
        text = f"Build without the cache `{name_of(use)}`."
    elif use.input.type == "build":
        text = f"Always build {title}, also if it exists."
    elif use.input.type == "base" and use.input.origin == "registry":
        text = f"Pin the base image {title} to a digest."
    elif use.input.origin == "registry":
        text = f"Use {title} by the digest that a reviewed run built."
        if use.job is None and use.input.type == "image" and use.input.name == name:  # updaters select the tag
            text += " If a controller updates this image, let it commit to another branch, and review its changes."
    else:
        text = f"Accept only a digest for `{name_of(use)}`, and first run `gh attestation verify` with `--source-ref`."
    is_tag = use.input.type == "image" and not use.input.fixed and use.job is not None
    touches = (use.job and use.job.touches) or ()
    if use.input.type == "image" and any(has_trait(each.tool, "tags_only") for each in touches):
        is_tag = False  # the tool cannot deploy a digest, and a waiver does not change the number of people
        text = _limit_publishers(title if "/" in use.input.name else "the image", name, publishers, use)
    fix = use.fix(show_names(text, use.repository.name), "digests.deploy_by_digest" if is_tag else "")
    action = f"publish{{es}} {title} from a new branch"
    if use.input.origin != "registry":
        action = f"publish{{es}} an image from a new branch, and start{{s}} a run with it as `{name_of(use)}`"
    reason = f"It is unknown who can publish {describe(use)}."
    if dockerfile := use.input.possible_dockerfile:
        reason = f"It is unknown whether the job builds `{dockerfile}`, which uses {describe(use)} by a mutable tag."
    unknown: Unread = doubt(reason, text, use.input.at, topic=ask_about_input(use, hidden=True))
    images = {name} if name else {each.image for _, job in publishers for each in job.publishes or ()} or {""}
    image = min(images, key=_is_package)  # if `_is_open` holds for this image, it holds for all
    access = dict.fromkeys((repository_of(identity), _is_open(job, image)) for identity, job in publishers)
    for repository, is_open in access:
        yield by_any_writer(
            use, use.find_repository(repository), action, fix, () if is_open and not dockerfile else unknown
        )
    if not publishers:
        yield by_any_writer(use, use.repository, action, fix, unknown)


def _limit_publishers(title: str, name: str, publishers: list[tuple[str, pipelines.Job]], use: Use) -> str:
    """Return how to keep other branches from publishing an image. `name`: "" if it is unknown."""
    jobs = [job for _, job in publishers]
    staging = {job.name for job in jobs if _deploys_only_elsewhere(job, use.repository.audit.scope)}
    separate = "".join(
        f" Job `{job}` does not deploy to production, so give it a separate image and its own environment, such as "
        "`staging`. Store a token there that can publish only this separate image."
        for job in sorted(staging)
    )
    if staging and all(job.name in staging for job in jobs):
        separate += " Publish the production image in a job with the production environment."
    pushes = [(job, each) for job in jobs for each in job.publishes or () if not name or each.image == name]
    if any(_has_package_access(job, each.image) or _seems_to_use_token(job, each) for job, each in pushes):
        return (
            f"Publish {title} with a token that only the production environment stores, not with `GITHUB_TOKEN`. "
            "Set `permissions` without `packages: write`. In the settings of the package, do not inherit access from "
            f'the repository, and give it only the role "Read" under "Manage Actions access".{separate}'
        )
    secrets = sorted({each.credential for job, each in pushes if each.credential and job.name not in staging})
    without = sorted({job.name for job in jobs if not job.environment} - staging)
    password = join_quoted(secrets) if secrets else "the password of the registry"
    where = f", and set this environment in {inflect(len(without), 'job')} {join_quoted(without)}" if without else ""
    return (
        f"Store {password} only in the production environment{where}. Other branches then cannot publish {title}."
        f"{separate}"
    )


def _deploys_only_elsewhere(job: pipelines.Job, scope: Scope) -> bool:
    """Return whether a job deploys, but not to production. It must not get the production environment."""
    changes = [touch for touch in job.touches or () if touch.verb != "observe"]
    return any(touch.verb == "deploy" for touch in changes) and not any(on_production(each, scope) for each in changes)


def _seems_to_use_token(job: pipelines.Job, publish: Publish) -> bool:
    """Return whether a job pushes to an unknown registry with `packages: write`, and without a stored password."""
    return publish.image.startswith("$") and not publish.credential and "packages" in job.token_writes


def list_uncounted_images(job: pipelines.Job, changes: list[Touch]) -> Iterator[str]:
    """Yield what is not evaluated for images that count as the output of a job, although others could replace them."""
    inputs = [each for each in job.inputs or () if each.type == "image"]
    counted = {each.at for each in inputs if each.origin != "job"}
    images = (image for touch in changes for image in touch.images if image.at not in counted)
    if any(image.trace.kind in {"tag", "input"} for image in images):
        yield TAGS


def list_replaceable_images(item: SelectedJob, repository: Repository) -> Iterator[Input]:
    """Yield the images that a run publishes and deploys by tag, if a job with unreviewed code gets the same credential
    for the registry. Only the registry determines whether this job can replace the tag."""
    counted = {each.at for each in item.job.inputs or () if each.type == "image" and each.origin != "job"}
    by_tag = (touch for touch in item.changes if all(image.form != "digest" for image in touch.images))
    images = [each for touch in by_tag for each in touch.images if each.trace.kind == "tag" and each.at not in counted]
    builders = {item.identity, *item.job.after}
    shared = {
        f"Job `{job.name}` can run unreviewed code, and gets the {key.kind} `{key.name}` that publishes this tag."
        for identity, job in (repository.audit.select("job", id_prefix(repository.name)) if images else ())
        for key in job.production_credentials or ()
        if key.indirect == "image" and key.same and key.used_by in builders
        if not job.gates and _may_run_unreviewed_code(job, repository, is_builder=identity in builders)
    }
    for image in images if shared else ():
        yield Input(type="image", name=image.trace.text, origin="unknown", source=" ".join(sorted(shared)), at=image.at)


def _may_run_unreviewed_code(job: pipelines.Job, repository: Repository, *, is_builder: bool) -> bool:
    """Return whether a job runs the code of a pull request, or its workflow starts for a push to any branch. In such a
    workflow, a condition usually limits the build for production."""
    starts = repository.list_starts(job)
    if job.runs_request_code and any(start.cause == "pull_request" for start in starts):
        return True
    filters = (start.branches or ["*"] for start in starts if start.cause == "push" and start.event)
    return not is_builder and any("*" in names or "**" in names for names in filters)


def find_publishers(use: Use) -> list[tuple[str, pipelines.Job]]:
    """Return the jobs that publish an image. If only its tag or digest is known, it is one of the repository."""
    audit, name = use.repository.audit, _name_image(use)
    if name or use.input.type != "image":
        return audit.list_publishers(name)
    return audit.select_publishers(use.repository.name)


def _name_image(use: Use) -> str:
    """Return the name of an image or chart without its tag, "" if only its tag or digest is known."""
    if use.input.origin == "registry":
        return use.input.source.removeprefix("oci://")
    name, tag, digest = split(use.input.name)
    return name if (tag or digest) and name != "sha256" and not name.startswith("x/x") else ""


def _may_be_own(use: Use, name: str, owner: str) -> bool:
    """Return whether an image may belong to the organization. Most deployed images in a private registry do."""
    is_own = is_first_party(name, owner)
    if use.input.type != "image":
        return bool(is_own)
    return is_own is not False or "." in _from_owner(name).partition("/")[0]


def _is_open(job: pipelines.Job, image: str) -> bool:
    """Return whether a workflow on any branch has the credentials with which a job publishes an image."""
    if job.product != "GitHub Actions" or job.unknown_environment:
        return False
    return _has_package_access(job, image) or (bool(job.secrets) and not job.environment and not job.id_tokens)


def _has_package_access(job: pipelines.Job, image: str) -> bool:
    """Return whether the token of a workflow can push an image. The package then has the permissions of the repository."""
    return _is_package(image) and not {"*", "default", "packages"}.isdisjoint(job.token_writes)


def _is_package(image: str) -> bool:
    return image.startswith("ghcr.io/")


def _from_owner(name: str) -> str:
    """Return the name of an image or chart from its owner on: `my-org/pay` for `ghcr.io/my-org/pay`."""
    host, slash, path = name.rpartition("://")[2].partition("/")
    if not slash:
        return name if "." in name else f"library/{name}"
    return _from_owner(path) if host == "docker.io" else path if host in _SHARED_REGISTRIES else f"{host}/{path}"
