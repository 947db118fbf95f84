"""What Tidewell's engineer and owner do with the printed advice."""

import re
from collections.abc import Mapping
from datetime import timedelta
from textwrap import dedent

from tests.journeys import actions, printed
from tests.journeys.clone import Clone
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output
from tests.journeys.tidewell import company
from tests.servers.github.deployments import later


def edit_files(edits: Output, clones: Mapping[str, Clone]) -> None:
    """Make the listed edits of trust policies, code owners and pins. The others are waived later."""
    for repository, path, body in re.findall(r"(?m)^(\S+/\S+): (\S+)\n((?:.+\n)+)", edits.text):
        clone = clones[repository]
        for step in re.findall(printed.STEP, body):
            words, pasted = " ".join(step.split()), dedent("".join(re.findall(r"(?m)^ {5,}.*\n", step)))
            if path.endswith(".tf"):
                lines = clone.read(path).splitlines(keepends=True)
                lines[int(re.search(r"Line (\d+)", words)[1]) - 1] = f"  {pasted}"
                clone.edit({path: "".join(lines)})
            elif path.endswith("CODEOWNERS"):
                clone.append(path, pasted.replace("FILL_IN_TEAM", "platform"))
            elif pin := re.search(r"Pin `(\S+)@(\S+)` to a full commit SHA", words):
                commit = actions.publish(clone.world, *pin.groups())
                clone.edit({path: clone.read(path).replace(f"{pin[1]}@{pin[2]}", f"{pin[1]}@{commit} # {pin[2]}")})


def merge(journey: Journey, clone: Clone, title: str) -> Output | None:
    """Merge the edits of the engineer with one approval and without a bypass. Return the output of the check."""
    actions.publish_used(clone)
    pull = clone.propose(title, company.ENGINEER)
    is_checked = journey.check_workflow and clone is journey.clone
    output = journey.runner.run(journey.check_workflow, pull) if is_checked else None
    clone.merge(pull, company.REVIEWER)
    return output


def answer_questions(journey: Journey, plan: Output) -> None:
    """Give the first answer to the questions about the two Apps."""
    approver, key = (
        journey.run(f"auditor explain {plan.find(rf'(Q[0-9]+) {words}')}", 0)
        for words in ("The App `renovate-approve`", "It is unknown which account")
    )
    waiver = printed.find_block(approver, "waivers:")
    for value in (company.ENGINEER, company.OWNER, later(journey.world.now, timedelta(days=90))[:10]):
        waiver = waiver.replace("TODO", value, 1)
    credentials = key.find(r"scope: {(credentials: {.*?})}").replace("APP[bot]", company.RELEASER)
    scope = f"\nscope:\n  {credentials}\n"
    journey.clone.edit({"auditor.yaml": [("\nscope:\n", scope), ("\nwaivers:\n", f"\n{waiver}")]})


def add_environments(edits: Output, clone: Clone) -> None:
    """Make the edits that had to wait for an environment."""
    found = re.findall(r"Add this line to job `(\S+)/(\S+)`\. (environment: \S+)", edits.words)
    assert found
    for workflow, job, line in found:
        clone.edit({f".github/workflows/{workflow}": (f"\n  {job}:\n", f"\n  {job}:\n    {line}\n")})
