"""Follow the plan that `auditor explain SERVICE` prints."""

import re
from textwrap import indent

from tests.journeys import printed
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output
from tests.servers.github import jobs

ALTERNATIVE = "To keep this bypass for emergencies instead"
"""The teams remove each bypass, so they skip the text to paste after these words."""


def print_plan(journey: Journey, audit: Output) -> Output:
    """Run the next command of an audit, which explains its first problem, and then the next command of this problem."""
    problem = journey.run(audit.next_command, 0)
    return journey.run(problem.next_command, 0)


def follow_plan(journey: Journey, audit: Output) -> Output:
    """Print the plan that an audit leads to, and do its steps in their order. Each must have a command or text to paste."""
    plan = print_plan(journey, audit)
    for step in re.findall(printed.STEP, plan.text):
        working = jobs.list_working(journey.world, journey.remote)
        blocks = [pair for pair in printed.list_blocks(step) if ALTERNATIVE not in " ".join(pair[0].split())]
        assert blocks, f"This step has nothing to run or to paste:\n{step}"
        for before, block in blocks:
            if "After you have merged these edits" in before:
                journey.merge("ci: follow the plan")
            if re.search(r"\bgh ", block):
                journey.terminal.run_shell(block)
            else:
                _add_to_job(journey, before, block)
        if journey.clone.has_changes:
            journey.merge("ci: follow the plan")
        jobs.assert_named(working - jobs.list_working(journey.world, journey.remote), step)
    return plan


def _add_to_job(journey: Journey, instruction: str, block: str) -> None:
    """Insert a block below the quoted line."""
    match = re.search(r"(\S+):\d+\n +\d+ │ (.*)\n +Add (?:this line|these lines) to job", instruction)
    assert match, f"This instruction needs a step of its own:\n{instruction}"
    [line] = [line for line in journey.clone.read(match[1]).splitlines() if line.strip() == match[2] and line[0] == " "]
    margin = " " * (len(line) - len(line.lstrip()) + 2)
    journey.clone.edit({match[1]: (f"\n{line}\n", f"\n{line}\n{indent(block, margin)}\n")})
