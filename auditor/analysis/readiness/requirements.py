"""List what must have passed for each essential part of a service, and what to do if the evidence is missing."""

from collections.abc import Collection, Iterator
from fnmatch import fnmatchcase
from typing import Literal, NamedTuple

from auditor.analysis.kinds import JOBS
from auditor.analysis.readiness.footprint import Footprint, Target, Workload
from auditor.analysis.readiness.inventory import Inventory
from auditor.model.control import PARTS, Part
from auditor.model.question import UNREAD_CODE
from auditor.words import join_words, plural


class Requirement(NamedTuple):
    """Evidence that an essential part needs, such as the coverage of one namespace."""

    resources: Collection[str]
    """A control of the part must have a result for one of these. Otherwise, the other fields apply."""
    state: Literal["unread", "unavailable", "pass", "not_applicable", "not_evaluated"]
    reason: str
    next_step: str = ""


type Requirements = dict[Part, list[Requirement]]
_ADD_MANIFESTS = "Add the repository or the cluster that has {} to `sources` in auditor.yaml."
_FIRST_POLICY = "If you have none, run `auditor explain release-workflow admission-policy`."
_RUN_ONCE = JOBS | {"Pod"}


def list_requirements(footprint: Footprint, inventory: Inventory, *, has_no_database: bool = False) -> Requirements:
    """Return at least one requirement for each essential part. `has_no_database`: this is confirmed for the services
    whose code was not read."""
    systems = join_words(footprint.other_systems) if footprint.other_systems else ""
    is_read = footprint.deploying_jobs or footprint.workloads or footprint.targets or footprint.is_synced
    migrations = _list_for_migrations(footprint, inventory, systems, has_no_database=has_no_database)
    if systems and not is_read:
        unread = dict.fromkeys(PARTS, [Requirement((), "not_evaluated", f"Deployed by {systems}.")])  # noqa: RUF024
        return unread | (migrations if footprint.migrating_jobs else {})
    if (absent := _explain_missing_images(footprint)) is not None:
        steps = _list_other_platforms(footprint.other_platforms, "Progressive delivery") or [absent]
        images = admission = digests = [absent]
        analyses = steps
    else:
        images, digests = list(_list_images(footprint, inventory)), _list_digests(footprint, inventory)
        admission = _list_admission(footprint, inventory)
        steps, analyses = (_list_rollouts(footprint, of_analyses=each) for each in (False, True))
    found: Requirements = {
        "image_signed": images,
        "signature_verified": admission,
        "deployed_by_digest": digests,
        "rollout_steps": steps,
        "rollout_analysis": analyses,
        "sbom_attested": images,
        "provenance_attested": images,
        "attestations_required": admission,
    }
    if systems and footprint.deploying_jobs:
        other = Requirement((), "unavailable", f"The deployments of {systems} are not read.")
        found = {part: [*listed, other] for part, listed in found.items()}
    return found | migrations


def list_unrecorded() -> Requirements:
    """Return the requirements of a row in a report without a table."""
    reason = "This report does not contain the evidence of each service."
    return {part: [Requirement((), "unread", reason, "Run the audit again.")] for part in PARTS}


def _declare(footprint: Footprint, setting: str) -> str:
    if not footprint.is_proven and setting.startswith("images"):
        return f"add `{setting}` to the entry `{footprint.entry}` in `services`"
    proposal = ", which `auditor init --services` proposes" * (not footprint.has_entry)
    return f"add `{setting}` to the entry of `{footprint.home}` in `services`{proposal}"


def _explain_missing_images(footprint: Footprint) -> Requirement | None:
    """Return why there is nothing to evaluate for images. None if the row has first-party images."""
    if footprint.images or footprint.builders or (footprint.sets_images and not footprint.other_workloads):
        return None
    if footprint.kind == "cluster" and footprint.is_listed:
        reason = "No workload that runs a first-party image in production was read."
        return Requirement((), "unread", reason, _ADD_MANIFESTS.format("your workloads"))
    if footprint.kind != "service":
        return Requirement((), "not_applicable", "No first-party image belongs to this row.")
    if footprint.has_no_images:
        return Requirement((), "not_applicable", "According to auditor.yaml, the service has no first-party images.")
    if footprint.image_platforms or (footprint.on_kubernetes and not footprint.other_workloads):
        return None
    if footprint.on_kubernetes or footprint.is_synced or footprint.has_unread_deployment:
        step = f"To name them, {_declare(footprint, 'images: [IMAGE]')}. If there are none, write `images: []`."
        return Requirement((), "unread", "It is unknown which first-party images the service runs.", step)
    return Requirement((), "not_applicable", "The service builds and deploys no images.")


def _list_images(footprint: Footprint, inventory: Inventory) -> Iterator[Requirement]:
    """Yield the release or the registry of each deployed image. If their names are unknown, any release counts."""
    builder = "repository" if footprint.is_proven or not footprint.code else "pipeline"
    step = f"Add the {builder} that builds the image, or `registry`, to `sources` in auditor.yaml."
    for image in sorted(footprint.images):
        producers = inventory.producers.get(image) or [footprint]
        resources = {job for each in producers for job in each.list_builders(image)}
        link = f" If this repository builds it, {_declare(footprint, f'images: [{image}]')}."
        reason = f"Neither a release of `{image}` nor its registry was read."
        resources |= inventory.in_registry.get(image, set())
        yield Requirement(resources, "unread", reason, step + link * ("" in footprint.builders))
    if not footprint.images:
        versions = (inventory.in_registry.get(image, ()) for image in footprint.builders)
        resources = set[str]().union(*footprint.builders.values(), *versions)
        if footprint.kind == "repository":
            reason = "Nothing that was read shows that its image runs in production."
            yield Requirement(resources, "unread", reason, _ADD_MANIFESTS.format("the manifests"))
        else:
            yield Requirement(resources, "unread", "No release of the service's image was read.", step)


def _list_other_platforms(tools: Collection[str], what: str) -> list[Requirement]:
    reason = "{} cannot be read for a deployment with `{}`, but only for Kubernetes."
    return [Requirement((), "unavailable", reason.format(what, tool)) for tool in sorted(tools)]


def _find_other_platforms(footprint: Footprint) -> set[str]:
    """Return the tools that may run the images outside of Kubernetes."""
    return footprint.image_platforms or (set() if footprint.on_kubernetes else footprint.other_platforms)


def _list_admission(footprint: Footprint, inventory: Inventory) -> list[Requirement]:
    others = _list_other_platforms(_find_other_platforms(footprint), "Admission control")
    targets = sorted(footprint.targets) or [Target("", "", "")] * (footprint.on_kubernetes or not others)
    return [*(_require_coverage(footprint, target, inventory) for target in targets), *others]


def _require_coverage(footprint: Footprint, target: Target, inventory: Inventory) -> Requirement:
    namespaces = inventory.namespaces
    reason = "No admission policy was read" + f" for the namespace `{target.namespace}`" * bool(target.namespace) + "."
    if not namespaces.has_policies and not namespaces.is_evaluated(target):
        step = f"{_ADD_MANIFESTS.format('your admission policies')} {_FIRST_POLICY}"
    elif not target.namespace:
        reason = "It is unknown in which namespace the service runs."
        step = f"To name it, {_declare(footprint, 'namespaces: [NAME]')}."
    elif not namespaces.is_evaluated(target):
        step = f"List it in `scope.production.namespaces`. {_ADD_MANIFESTS.format('its admission policies')}"
    elif not target.image:
        reason = f"It is unknown which image the service runs in the namespace `{target.namespace}`."
        step = f"To name it, {_declare(footprint, 'images: [IMAGE]')}."
    else:
        reason = f"The admission of `{target.image}` to the namespace `{target.namespace}` was not evaluated."
        step = "List the image in `scope.production.images`."
    resources = [*namespaces.list_coverages(target), f"{target.cluster}/Namespace/{target.namespace}"]
    return Requirement(resources, "unread", reason, step)


def _list_digests(footprint: Footprint, inventory: Inventory) -> list[Requirement]:
    """Return the proofs of each workload. A chart that can render a digest does not prove that it receives one."""
    running: dict[tuple[str, str], list[str]] = {}
    for workload in (each for each in footprint.workloads if not each.chart):
        running.setdefault((workload.kind, workload.name), []).append(workload.id)
    found = []
    for workload in footprint.workloads:
        resources, step = [workload.id], "List its image in `scope.production.images`."
        if workload.chart:
            home = inventory.footprints.get(workload.repository, footprint)
            jobs = [*footprint.charts.get(workload.chart, ()), *home.charts.get(workload.chart, ())]
            jobs = sorted(home.variants.get(workload.variant, ())) or jobs
            is_synced = home.is_synced or workload.is_synced
            is_pinned = is_synced and not workload.missing_digest
            is_final = is_pinned or workload.images.isdisjoint(workload.injected_images)
            resources = [*jobs, *running.get((workload.kind, workload.name), ()), *[workload.chart] * is_final]
            step = "Add the pipeline that installs the chart, or the cluster, to `sources` in auditor.yaml."
            if is_synced and workload.missing_digest:
                step = _advise_digest(workload.missing_digest)
        reason = f"Nothing that was read shows that {_name(workload)} runs by digest."
        found.append(Requirement(resources, "unread", reason, step))
    if found:
        for image in _list_without_manifest(footprint):
            jobs = footprint.deploying_jobs if image in footprint.deployed_images else []
            reason = f"No deployment or manifest with `{image}` was read."
            found.append(Requirement(jobs, "unread", reason, _advise_manifests(footprint)))
    reason = "No deployment or manifest with the service's image was read."
    return found or [Requirement(footprint.deploying_jobs, "unread", reason, _advise_manifests(footprint))]


def _list_rollouts(footprint: Footprint, *, of_analyses: bool) -> list[Requirement]:
    found = []
    for workload in footprint.workloads:
        for rollout, analyses in workload.rollouts.items():
            reason = f"The rollout of {_name(workload)} was not evaluated."
            step = "List its namespace in `scope.production.namespaces`."
            found.append(Requirement([rollout, *(analyses if of_analyses else ())], "unread", reason, step))
        if workload.kind in _RUN_ONCE:
            found.append(Requirement((), "not_applicable", "The service runs only Jobs, CronJobs or single Pods."))
        elif not workload.rollouts and not workload.is_stepwise:
            found.append(Requirement([workload.id], "unavailable", f"No Rollout or Canary manages {_name(workload)}."))
    others = _list_other_platforms(_find_other_platforms(footprint), "Progressive delivery")
    unread = _list_without_manifest(footprint)
    if unread or (not found and (footprint.on_kubernetes or not others)):
        reason = f"No manifest with `{unread[0]}` was read." if unread else "No manifest of the service was read."
        found.append(Requirement((), "unread", reason, _advise_manifests(footprint)))
    read = {each.name.replace("release-name", "*") for each in (*footprint.workloads, *footprint.other_workloads)}
    for name in sorted({name for _, name in footprint.workload_names} - read):
        if not any(fnmatchcase(name, pattern) for pattern in read):
            found.append(Requirement((), "unread", f"No manifest of `{name}` was read.", _advise_manifests(footprint)))
    return [*found, *others]


def _list_without_manifest(footprint: Footprint) -> list[str]:
    """Return the images that the service deploys to Kubernetes or declares, but that no workload runs."""
    running = {image for workload in footprint.workloads for image in workload.images}
    declared = footprint.claimed_images if running and not footprint.image_platforms else ()
    return sorted({*declared, *(target.image for target in footprint.targets)} - running - {""})


def _advise_digest(names: str) -> str:
    settings = ", ".join(f'{name}: "${{DIGEST}}"' for name in names.split(", "))
    return (
        f"Set `{names}` in the values of the chart. If an Application or a job already sets the digest, "
        f"add `set: {{{settings}}}` to the chart in `sources.helm.charts`."
    )


def _advise_manifests(footprint: Footprint) -> str:
    link = f" If they are there already, {_declare(footprint, 'images: [IMAGE]')}."
    return _ADD_MANIFESTS.format("the manifests") + link * (not footprint.images)


def _name(workload: Workload) -> str:
    return f"{workload.kind} `{workload.name.removeprefix('release-name-')}`"


def _list_container_migrations(footprint: Footprint) -> Iterator[Requirement]:
    for workload in (*footprint.workloads, *footprint.other_workloads):
        if workload.migrates_for is not None:
            yield Requirement([workload.id], "pass", f"The migration in {_name(workload)} is skipped.")
    for workload in (*footprint.workloads, *footprint.other_workloads, *footprint.shared_migrations):
        for command in sorted(workload.unsafe_migrations):
            reason = f"{_name(workload)} runs `{command}`, which is not known to migrate only forward."
            yield Requirement((), "unavailable", reason, "Use a command that only applies new migrations.")


def _list_migration_repositories(footprint: Footprint, inventory: Inventory) -> list[set[str]]:
    """Return for each migrating workload the repositories that have migration files, and that build its image or that
    of a workload whose database it migrates."""
    found = []
    for workload in (*footprint.workloads, *footprint.other_workloads):
        if workload.migrates_for is not None:
            users = (each for each in footprint.workloads if each.id in workload.migrates_for)
            images = workload.images.union(*(each.images for each in users))
            producers = (each.name for image in images for each in inventory.producers.get(image, ()))
            folders = inventory.migration_folders
            found.append({name for name in producers if inventory.count_migrations(folders.get(name, ()))})
    return found


def _require_code(footprint: Footprint, *, is_confirmed: bool) -> Requirement:
    """Return the requirement of a service whose migrations would be in a repository that was not read."""
    if is_confirmed:
        return Requirement((), "not_applicable", "Two people have confirmed that the service has no database.")
    reason = f"The code of `{footprint.unread_images[0]}` was not read, so it may have migrations."
    step = (
        "Add the repository that builds the image to `sources` in auditor.yaml. If the service has no database, "
        f"let two people confirm the question `{UNREAD_CODE}`."
    )
    return Requirement((), "unread", reason, step)


def _list_for_migrations(
    footprint: Footprint, inventory: Inventory, systems: str, *, has_no_database: bool
) -> Requirements:
    folders = footprint.migration_folders
    step = "Add the repository that has the migrations to `sources.repository` in auditor.yaml."
    jobs = [
        Requirement([job], "unread", f"The migration job `{job}` was not evaluated.", "Run `auditor doctor`.")
        for job in footprint.migrating_jobs
    ]
    in_containers = list(_list_container_migrations(footprint))
    with_files = _list_migration_repositories(footprint, inventory)
    count = inventory.count_migrations(folders)
    if footprint.unread_images and not (footprint.code and has_no_database):
        files = _require_code(footprint, is_confirmed=has_no_database and not (jobs or in_containers or folders))
    elif footprint.unread_source:
        files = Requirement((), "unread", f"`{footprint.unread_source}` was not read, so it may have migrations.", step)
    elif count:
        reason = f"{plural(count, 'migration was', 'migrations were')} evaluated."
        if not inventory.with_past_changes.isdisjoint(folders):
            reason += " Breaking or blocking statements that were released before the audit period do not count."
        files = Requirement((), "pass", reason)
    elif jobs or not all(with_files) or folders:
        files = Requirement((), "unread", "The service migrates a database, but no migration file was read.", step)
    elif with_files:
        names = join_words([f"`{name}`" for name in sorted({name for each in with_files for name in each})])
        files = Requirement((), "not_applicable", f"The migration files count for {names}.")
    elif owner := footprint.assumed_owner:
        reason = f"The migrations in its repository belong to `{owner}`, which is only assumed to be a service."
        files = Requirement((), "unread", reason, f"To confirm or remove that row, run `auditor explain {owner}`.")
    elif footprint.kind == "service" and not inventory.searched.issuperset(footprint.code or [footprint.name]):
        files = Requirement((), "unread", "The repository was not searched for migrations.", step)
    else:
        files = Requirement((), "not_applicable", "No migrations were found.")
    if jobs or in_containers or not count:
        return {"migrations_evaluated": [files], "forward_only": [*jobs, *in_containers] or [files]}
    without_job = (
        Requirement((), "unavailable", f"It cannot be read how {systems} runs the migrations.")
        if systems
        else Requirement((), "pass", "No pipeline job runs migrations in production.")
    )
    return {"migrations_evaluated": [files], "forward_only": [without_job]}
