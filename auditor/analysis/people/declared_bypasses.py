"""Count the people of a service again, without the bypasses of the actors in `scope.bypass_actors`."""

from msgspec.structs import replace

from auditor.analysis.people import Count, count_people
from auditor.analysis.people.edits import change_branches, remove_key_bypasses
from auditor.analysis.people.permissions import Branch, Job, Permissions


def count_without_declared(permissions: Permissions, count: Count) -> tuple[list[str], Count] | None:
    """Return the declared actors and the count without their bypasses. None unless these bypasses are the only proven
    paths with too few people. A bypass that outsiders can use is never an exception."""
    if not 0 < count.most < permissions.required or any(path.outsider and path.most for path in count.paths):
        return None
    of_branches = _list_branch_actors(permissions)
    # An actor of another repository is named only if its access to a key is what keeps the number low.
    with_keys = of_branches | _list_key_actors(permissions)
    attempts = [of_branches] if with_keys == of_branches else [of_branches, with_keys]
    for actors in attempts:
        if not actors:
            continue
        jobs = tuple(_remove_bypasses(job, actors) for job in permissions.jobs)
        rest = count_people(replace(permissions, jobs=jobs))
        if rest.has_path and not 0 < rest.most < permissions.required:
            return sorted(actors), rest
    return None


def _list_branch_actors(permissions: Permissions) -> frozenset[str]:
    """Return the declared actors that can bypass the rules of a branch that is deployed."""
    branches = (branch for job in permissions.jobs for branch in (job.source, job.definition, job.protected) if branch)
    return frozenset(each.declared_actor for branch in branches for each in branch.bypasses if each.declared_actor)


def _list_key_actors(permissions: Permissions) -> frozenset[str]:
    """Return the declared actors whose bypass lets them read the key of a machine account."""
    machines = (machine for job in permissions.jobs for machine in job.machines)
    actors = (each.bypass.declared_actor for machine in machines for each in machine.bypasses)
    return frozenset(filter(None, actors))


def _remove_bypasses(job: Job, actors: frozenset[str]) -> Job:
    """Return a job without the bypasses of some actors, and without the keys that they read with them."""

    def remove(branch: Branch) -> Branch:
        return replace(branch, bypasses=tuple(each for each in branch.bypasses if each.declared_actor not in actors))

    job = change_branches(job, remove)
    # The exception covers only branch rules. A key can also help its holder through an approval gate.
    if any(not gate.pull_request_into for gate in job.gates):
        return job
    return remove_key_bypasses(job, lambda bypass: bypass.declared_actor in actors)
