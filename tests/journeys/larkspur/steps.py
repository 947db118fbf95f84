"""What Larkspur's engineer and owner do with the printed advice."""

import json
import re
from collections.abc import Iterator, Mapping
from textwrap import dedent

from tests.journeys import actions, printed
from tests.journeys.clone import Clone
from tests.journeys.company import steps as common
from tests.journeys.journey import Journey
from tests.journeys.larkspur import company
from tests.journeys.terminal import Output
from tests.servers.github.environments import Environment

_SUBJECT = r'StringLike   = { ("token.actions.githubusercontent.com:sub") = .* }'
_AUDIENCE = r'StringEquals = { ("token.actions.githubusercontent.com:aud" = "\S+") }'


def merge(journey: Journey, clone: Clone, title: str) -> Output | None:
    """Merge the edits of the engineer with one approval and without a bypass. Return the output of the check."""
    actions.publish_used(clone)
    pull = clone.propose(title, company.ENGINEER)
    is_checked = journey.check_workflow and clone is journey.clone
    output = journey.runner.run(journey.check_workflow, pull) if is_checked else None
    clone.merge(pull, company.REVIEWER)
    return output


def decide_services(gitops: Clone) -> None:
    """Complete the two entries that `auditor init` has left as comments. Terraform deploys, and the library does not."""
    text = gitops.read("auditor.yaml")
    library, terraform = re.findall(r"(?m)^  # larkspur/\w+:\n(?:  #   .*\n)+", text)
    uncommented = re.sub(r"(?m)^  # ", "  ", terraform)
    gitops.edit({"auditor.yaml": [(library, "  larkspur/common: {jobs: []}\n"), (terraform, uncommented)]})


def exclude_upload(gitops: Clone) -> None:
    """Answer the question whether the job that uploads the library deploys to production."""
    line = 'production: {excluded_jobs: ["larkspur/common#publish.yml/publish"]}'
    gitops.edit({"auditor.yaml": ("\nscope:\n", f"\nscope:\n  {line}\n")})


def _list_edits(text: str) -> Iterator[tuple[str, str, str, str]]:
    """Yield the repository, the file, the instruction and the text to paste of each edit. The last is first, so that
    the numbers of lines stay valid."""
    for name, path, body in re.findall(r"(?m)^larkspur/(\S+): (\S+)\n((?:.+\n)+)", text):
        for step in reversed(re.findall(printed.STEP, body)):
            yield name, path, " ".join(step.split()), dedent("".join(re.findall(r"(?m)^ {5,}.*\n", step)))


def edit_files(edits: Output, clones: Mapping[str, Clone]) -> None:
    """Make the edits that need no setting. Only the role for Terraform's plans is left for a waiver."""
    early, _, _ = edits.text.partition("Part 3:")
    for name, path, instruction, pasted in _list_edits(early):
        if path.endswith("CODEOWNERS"):
            clones[name].append(path, pasted.replace("FILL_IN_TEAM", "developers"))
        elif pin := re.search(r"Pin `(\S+)@(\S+)` to a full commit SHA", instruction):
            _pin_every_use(clones, *pin.groups())
        elif "accept only the 3 exact subjects" in instruction:
            _accept_subjects(clones[name], path, instruction, json.loads(pasted))
        elif "Give the job an environment that allows only these tags" in instruction:
            _publish_from_environment(clones["common"], "publish")
            _accept_subjects(clones[name], path, instruction, ["repo:larkspur/common:environment:publish"])
        else:
            assert "If everyone with write access may have the role's permissions, add a waiver" in instruction


def _pin_every_use(clones: Mapping[str, Clone], action: str, tag: str) -> None:
    for clone in clones.values():
        commit = actions.publish(clone.world, action, tag)
        for path in clone.folder.glob(".github/workflows/*.yml"):
            path.write_text(path.read_text().replace(f"{action}@{tag}", f"{action}@{commit} # {tag}"))


def _accept_subjects(terraform: Clone, path: str, instruction: str, subjects: list[str]) -> None:
    """Compare `sub` with exact values in the trust policy that begins at the line of an instruction."""
    lines, start = terraform.read(path).splitlines(keepends=True), int(re.search(r"Line (\d+)", instruction)[1])
    conditions = rf"StringEquals = {{ \1, \2 = {json.dumps(subjects)} }}"
    rest, count = re.subn(rf"{_AUDIENCE}\s+{_SUBJECT}", conditions, "".join(lines[start:]), count=1)
    assert count == 1
    terraform.edit({path: "".join(lines[:start]) + rest})


def _publish_from_environment(library: Clone, name: str) -> None:
    library.remote.environments.append(Environment(name, 930, refs=["tag:v*"]))
    library.edit({".github/workflows/publish.yml": ("\n  publish:\n", f"\n  publish:\n    environment: {name}\n")})


def keep_bypasses(settings: Output, gitops: Clone) -> None:
    """Declare each bypass that the list offers to keep."""
    offers = re.findall(r"bypass_actors: (\[.*?\])", settings.words)
    actors = sorted({actor for offer in offers for actor in json.loads(offer)})
    gitops.edit({"auditor.yaml": ("\nscope:\n", f"\nscope:\n  bypass_actors: {json.dumps(actors)}\n")})


def apply_settings(journey: Journey, settings: Output) -> None:
    """Do the steps of the list, except those that delete the old secrets."""
    steps = [step for step in re.findall(printed.STEP, settings.text) if "Delete the old" not in step]
    common.apply_settings(journey, Output(0, "".join(steps)))


def add_environments(edits: Output, clones: Mapping[str, Clone]) -> None:
    """Make the edits that had to wait for an environment."""
    _, _, late = edits.text.partition("Part 3:")
    for name, path, instruction, pasted in _list_edits(late):
        job = re.search(r"Add this line to job `\S+/(\S+)`", instruction)[1]
        clones[name].edit({path: (f"\n  {job}:\n", f"\n  {job}:\n    {pasted}")})


def delete_old_secrets(settings: Output, clones: Mapping[str, Clone]) -> None:
    """Delete the secrets of the organization, for which the list has no command."""
    for secret, name in re.findall(r"Delete the old `(\w+)` of larkspur/(\w+)", settings.words):
        del clones[name].remote.stored["secrets", "organization"][secret]


def list_bypass_lists(journey: Journey) -> list[str]:
    """Return the ID of the question about each ruleset, and check that only owners and administrators can bypass it."""
    identities = []
    for name, repository in journey.world.repositories.items():
        for ruleset in repository.rulesets:
            actors = {(each["actor_type"], each["actor_id"]) for each in ruleset.bypass_actors}
            assert actors <= {("OrganizationAdmin", 1), ("RepositoryRole", 5)}
            identities.append(f"{name}#ruleset/{ruleset.id}/bypass")
    return identities
