"""List what may be a service, without proof of production. A service is a name and a folder in a repository.

The sources are the entries in auditor.yaml, the images that jobs push, and the folders with a Dockerfile. Sources with
the same name or folder are one candidate. `folders` then joins the candidates with what production runs.
"""

import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.readiness.footprint import Footprint, name_image
from auditor.analysis.scope.declared import matches_images
from auditor.analysis.scope.first_party import declares_images
from auditor.analysis.scope.services import is_non_production, list_named_services
from auditor.analysis.vocabulary.stages import PRODUCTION_WORDS, ends_with_other_environment, names_build_image
from auditor.model.evidence import Evidence
from auditor.model.facts.pipelines import Job
from auditor.model.ids import parent_of
from auditor.model.record import group_by

_NO_SERVICES = frozenset(
    {"benchmark", "benchmarks", "e2e", "example", "examples", "mock", "mocks", "sample", "samples"}
)
"""Images and folders for tests and examples. `production: false` removes any other wrong row."""
_OTHER_FOLDERS = frozenset(
    "devcontainer doc docs fixtures github hack local node_modules scripts template testdata third_party vendor".split()  # noqa: SIM905
)
"""Folders whose Dockerfiles count only if a job pushes their image."""
_MIGRATION = re.compile(r"(?:^|[._-]|db)migrat(?:e|ions?|or)$")
_PACKAGING = {"build", "container", "containers", "deploy", "deployment", "docker", *PRODUCTION_WORDS}
"""Folders and suffixes of a Dockerfile that belong to the service around them."""
_LITERAL = re.compile(r"[a-z0-9][\w.-]*")
_DOCKERFILE_WORD = re.compile(r"(?i)[._-]?(?:docker|container)file[._-]?")


class Candidate(Struct, kw_only=True, eq=False):
    """A possible service."""

    repository: str
    name: str
    """Empty for a push whose name a variable hides."""
    folder: str = ""
    """Its folder in the repository: `.` for the root, "" if it is unknown."""
    dockerfile: str = ""
    """Path of its Dockerfile, "" if it is unknown."""
    contexts: set[str] = set()
    """The known build contexts of its images."""
    images: list[str] = []
    jobs: set[str] = set()
    """The jobs and pipelines that push an image with its name."""
    has_code: bool = True
    is_likely: bool = True
    """Whether it gets a row even if production runs no image with its name."""
    is_declared: bool = False
    is_excluded: bool = False
    """Whether auditor.yaml states that it does not run in production."""
    has_no_images: bool = False

    def add(self, other: Candidate) -> None:
        """Add another source for the same service. The folder of a Dockerfile outranks the build context `.`."""
        self.images += [image for image in other.images if image not in self.images]
        self.dockerfile = self.dockerfile or other.dockerfile
        self.jobs |= other.jobs
        self.contexts |= other.contexts
        self.has_code |= other.has_code
        if not self.folder or (self.folder == "." and not self.is_declared):
            self.folder = other.folder or self.folder


def list_candidates(evidence: Evidence, repository: Footprint, jobs: Iterable[str]) -> list[Candidate]:
    """Return the candidates of a repository, and set its `nameless_builders`. `jobs`: those that build or publish."""
    if is_non_production(evidence.scope, repository.name):
        return []
    found = list(_list_declared(evidence, repository.name))
    if repository.has_no_images:
        return found
    releasing = (job for job in jobs if _may_release(evidence.job[job], evidence))
    pushes = [each for job in releasing for each in _list_pushes(evidence, repository.name, job)]
    named, hidden = [each for each in pushes if each.name], [each for each in pushes if not each.name]
    repository.nameless_builders.update(*(each.jobs for each in hidden))
    folders = list(_list_dockerfiles(evidence, repository.name))
    folders += _list_contexts(repository, hidden, has_dockerfile=bool(folders))

    # The entry of the repository, or the call of an unread workflow, can name what is built from these folders.
    claimed = repository.claimed_images.difference(*(each.images for each in found))
    if (hidden or not named) and (folders or repository.migration_folders):
        mentioned = sorted((claimed | repository.passed_images) - {""})
        named += [Candidate(repository=repository.name, name=it.rpartition("/")[2], images=[it]) for it in mentioned]
    found += _merge(found, [each for each in named if _may_be_service(each, evidence)])
    declared = tuple(f"{each.folder}/" for each in found if each.is_declared and each.folder)
    other_folders = [each for each in _merge(found, folders) if not each.folder.startswith(declared)]
    if pushes and all(each.dockerfile for each in hidden) and not _has_unread_builds(evidence, repository):
        _doubt_unbuilt(other_folders, {each.dockerfile for each in hidden}, found)
    # `images` in the entry of a repository lists all that its builds push.
    return found if claimed else found + other_folders


def _has_unread_builds(evidence: Evidence, repository: Footprint) -> bool:
    fact = evidence.repository.get(repository.name)
    return repository.may_push_unread or (fact is not None and fact.other_pipelines is None)


def _doubt_unbuilt(folders: list[Candidate], pushed: set[str], others: list[Candidate]) -> None:
    """Mark each Dockerfile that no job pushes as unlikely, unless its folder is beside that of a service."""
    services = [*others, *(each for each in folders if each.dockerfile in pushed)]
    parents = {each.folder.rpartition("/")[0] for each in services if each.folder not in ("", ".")}
    for each in folders:
        is_sibling = each.folder != "." and each.folder.rpartition("/")[0] in parents
        each.is_likely = is_sibling or not each.dockerfile or each.dockerfile in pushed


def _merge(found: list[Candidate], sources: list[Candidate]) -> list[Candidate]:
    """Add each source to the candidate that it stands for, or else to the one with its folder. Return the others."""
    known: dict[str, list[Candidate]] = defaultdict(list)
    for each in found:
        for key in {simplify(each), each.dockerfile, *each.images} - {""}:
            known[key.lower()].append(each)
    remaining: list[Candidate] = []
    for source in sources:
        if (namesake := _find_same(source, known)) is not None:
            namesake.add(source)
        else:
            remaining.append(source)
            known[simplify(source)].append(source)
    by_folder = group_by((each for each in found if each.folder), lambda each: each.folder)
    for folder, same in group_by(remaining, lambda each: each.folder).items():
        # Several images from one folder are several services, but a Dockerfile adds none to them.
        owners = [each for each in by_folder.get(folder, ()) if not (each.jobs and same[0].jobs)]
        if owners and len(same) == 1:
            owners[0].add(same[0])
            remaining.remove(same[0])
    return remaining


def _find_same(source: Candidate, known: Mapping[str, list[Candidate]]) -> Candidate | None:
    """Return the candidate with the image, the Dockerfile or the name of a source. `known`: by each of these."""
    exact = [*source.images, write_name(source.folder) if "/" in source.folder else ""]
    if not source.jobs:  # several images can be built from one Dockerfile
        exact += [source.dockerfile, write_name(source.dockerfile) if "/" in source.dockerfile else ""]
    namesakes = (each for each in known.get(simplify(source), ()) if _may_share_folder(each, source))
    return next(chain((each for key in exact for each in known.get(key.lower(), ())), namesakes), None)


def _may_share_folder(first: Candidate, second: Candidate) -> bool:
    """Return False for two services such as `orders/api` and `billing/api`."""
    are_comparable = not first.is_declared and bool(first.jobs) == bool(second.jobs)  # a context can be any folder
    return not are_comparable or len({first.folder, second.folder} - {"", "."}) < 2


def simplify(candidate: Candidate) -> str:
    """Return the name by which a candidate is compared. An entry can have a whole folder or image as its name."""
    return candidate.name if "/" in candidate.name else simplify_name(candidate.name, candidate.repository)


def simplify_name(name: str, repository: str) -> str:
    """Return the last part of an image without the name of a repository. In `acme/shop`, `shop-api` becomes `api`."""
    prefix, name = (re.sub(r"[^a-z0-9]", "", each.rpartition("/")[2].lower()) for each in (repository, name))
    return name.removeprefix(prefix) or prefix


def is_auxiliary(name: str, repository: str) -> bool:
    """Return whether an image is clearly for another stage, for the build, or only for migrations."""
    name = name.lower().removeprefix(repository.rpartition("/")[2].lower()).strip("._-")
    is_tool = names_build_image(name) or _MIGRATION.search(name) is not None
    return is_tool or name in _NO_SERVICES or ends_with_other_environment(name)


def is_auxiliary_folder(path: str, repository: str) -> bool:
    """Return whether a folder or one around it is clearly not for a service, such as `tests` or a project template."""
    names = path.lower().split("/")
    return "{{" in path or any(name.lstrip(".") in _OTHER_FOLDERS or is_auxiliary(name, repository) for name in names)


def write_name(text: str) -> str:
    """Return the name of a folder in the form that the key of an entry accepts."""
    return re.sub(r"[^\w./-]+", "-", text.lower()).strip("./-") or "service"


def _may_be_service(push: Candidate, evidence: Evidence) -> bool:
    scope = evidence.scope
    is_listed = not declares_images(scope) or all(matches_images(scope.production.images, it) for it in push.images)
    return is_listed and not is_auxiliary(push.name, push.repository)


def _list_declared(evidence: Evidence, repository: str) -> Iterator[Candidate]:
    for name, entry in list_named_services(evidence.scope, repository).items():
        yield Candidate(
            repository=repository,
            name=name,
            folder=entry.path,
            contexts={entry.path} - {""},
            images=list(map(name_image, entry.images or ())),
            has_code=bool(entry.path),
            is_declared=True,
            is_excluded=entry.production is False,
            has_no_images=entry.images == [],
        )


def _list_pushes(evidence: Evidence, repository: str, identity: str) -> Iterator[Candidate]:
    """Yield the images that a job builds and pushes. The last part of a name is enough, as in `$REGISTRY/api`."""
    job = evidence.job[identity]
    contexts = {each.image: each.context or "" for each in job.builds or ()}
    running = {each.image: each.name for each in job.production_images or () if each.is_release}
    pushed = [each.image for each in job.builds or () if each.pushes]
    pushed += [each.image for each in job.publishes or () if each.by == "build"]
    files = {parent_of(each).removeprefix("./") for each in job.dockerfiles or ()}
    has_one_build = len(files) == len({each.at for each in job.builds or ()}) == 1
    dockerfile = min(files) if has_one_build and "*" not in min(files) else ""
    for image in dict.fromkeys(pushed):
        whole = name_image(image) or running.get(image, "")
        name = (whole or image).rpartition("/")[2].lower()
        yield Candidate(
            repository=repository,
            name=name if _LITERAL.fullmatch(name) else "",
            folder=contexts.get(image, ""),
            dockerfile=dockerfile,
            contexts={contexts.get(image, "")} - {""},
            images=[whole] if whole else [],
            jobs={identity, job.pipeline},
        )


def _may_release(job: Job, evidence: Evidence) -> bool:
    """Return False for a job of another stage, and for one in a shared workflow, which builds the code of its callers."""
    if any(each.is_release for each in job.production_images or ()):
        return True
    pipeline = evidence.pipeline.get(job.pipeline)
    is_shared = {start.cause for start in (pipeline and pipeline.starts) or ()} == {"call"}
    return not (is_shared or (job.publishes and all(each.for_stage for each in job.publishes)))


def _list_dockerfiles(evidence: Evidence, repository: str) -> Iterator[Candidate]:
    """Yield a candidate for each Dockerfile, named after its suffix, its folder or its repository."""
    fact = evidence.repository.get(repository)
    paths = dict.fromkeys((fact and fact.dockerfiles) or ())
    for path in paths:
        *folders, file = path.split("/")
        suffix = _DOCKERFILE_WORD.sub("", file).lower()
        is_variant = suffix and "/".join([*folders, "Dockerfile"]) in paths
        if is_variant or is_auxiliary_folder("/".join([*folders, suffix]), repository):
            continue
        while folders and folders[-1].lstrip(".") in _PACKAGING:
            folders.pop()
        found = _name_folder(repository, "/".join(folders) or ".", "" if suffix in _PACKAGING else suffix)
        yield replace(found, dockerfile=path)


def _list_contexts(repository: Footprint, hidden: list[Candidate], *, has_dockerfile: bool) -> Iterator[Candidate]:
    """Yield the folders of the pushes without a name. Tools such as Jib and ko need no Dockerfile."""
    for push in hidden:
        folder = push.folder or "."
        if not (has_dockerfile or is_auxiliary_folder(folder, repository.name)):
            yield _name_folder(repository.name, folder)


def _name_folder(repository: str, folder: str, name: str = "") -> Candidate:
    name = name or (repository if folder == "." else folder).rpartition("/")[2]
    return Candidate(repository=repository, name=write_name(name), folder=folder)
