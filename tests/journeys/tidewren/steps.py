"""What Tidewren's engineer and owner do with the printed plan. Each deployment must work after each step."""

import re
from collections.abc import Iterator, Mapping
from textwrap import dedent

from tests.journeys import actions, printed
from tests.journeys.clone import Clone
from tests.journeys.company import steps as common
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output
from tests.journeys.tidewren import company
from tests.servers.github import jobs

_READER = "  plan:\n    env:\n      ARM_CLIENT_SECRET: ${{ secrets.ARM_READER_SECRET }}\n"


def merge(journey: Journey, clone: Clone, title: str) -> None:
    """Merge the edits of the engineer with one approval and without a bypass."""
    actions.publish_used(clone)
    pull = clone.propose(title, company.ENGINEER)
    if clone is journey.clone:
        journey.runner.run(journey.check_workflow, pull)
    clone.merge(pull, company.REVIEWER)


def assert_all_deploy(clones: Mapping[str, Clone], step: str) -> None:
    for clone in clones.values():
        working = {run.job for run in jobs.list_working(clone.world, clone.remote) if run.ref == "refs/heads/main"}
        assert working >= set(clone.team.jobs), f"{clone.remote.name} cannot deploy after:\n{step}"


def _list_edits(edits: Output, part: int) -> Iterator[tuple[str, str, str]]:
    """Yield the repository, the file and the text of each edit in a part."""
    for name, path, body in re.findall(r"(?m)^tidewren/(\S+): (\S+)\n((?:.+\n)+)", edits.text):
        yield from ((name, path, step) for step in re.findall(printed.STEP, body) if step.startswith(f"{part}."))


def merge_part(journey: Journey, clones: Mapping[str, Clone], edits: Output, part: int) -> None:
    """Merge each edit of a part in its own pull request, in the printed order."""
    for name, path, step in _list_edits(edits, part):
        _edit(clones[name], path, step)
        if clones[name].has_changes:
            merge(journey, clones[name], f"TW-501 Make edit {step.split()[0]}")
        assert_all_deploy(clones, step)


def _edit(clone: Clone, path: str, step: str) -> None:
    words, pasted = " ".join(step.split()), dedent("".join(re.findall(r"(?m)^ {5,}.*\n", step)))
    if path.endswith("CODEOWNERS"):
        clone.append(path, pasted.replace("FILL_IN_TEAM", "developers"))
    elif pin := re.search(r"Pin `(([^/]+/[^/@]+)\S*)@(\S+)` to a", words):
        commit = clone.world.repositories[pin[2]].branches["main"]
        clone.edit({path: clone.read(path).replace(f"{pin[1]}@{pin[3]}", f"{pin[1]}@{commit}")})
    elif job := re.search(r"Add this line to job `[^`]*/(\w+)`", words):
        clone.edit({path: (f"\n  {job[1]}:\n", f"\n  {job[1]}:\n    {pasted}")})
    else:
        assert re.search(r"plan`.* a secret that cannot change production", words), step
        clone.remote.stored["secrets", "repository"]["ARM_READER_SECRET"] = ""
        if _READER not in clone.read(path):
            clone.edit({path: ("  plan:\n", _READER)})


def apply_part(journey: Journey, clones: Mapping[str, Clone], settings: Output, part: int) -> None:
    """Do each step of a part. No command deletes a secret of the organization, so the owner does that on its page."""
    for step in (each for each in re.findall(printed.STEP, settings.text) if each.startswith(f"{part}.")):
        if "Delete the old `KUBE_CONFIG`" in step:
            for name in company.SERVICES:
                clones[name].remote.stored["secrets", "organization"].pop("KUBE_CONFIG", None)
        else:
            common.apply_settings(journey, Output(0, step))
        assert_all_deploy(clones, step)
