"""Fix the problems that `auditor audit -v` lists besides the plan."""

from tests.journeys import printed
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output


def turn_on(journey: Journey, report: Output, *settings: str) -> None:
    """Run the command that the report prints for each setting."""
    for setting in settings:
        journey.terminal.run_shell(printed.find_block_after(report, f'Turn on "{setting}"'))


def add_code_owners(journey: Journey, report: Output) -> None:
    """Create CODEOWNERS for the team `developers`, and require its review."""
    block = printed.find_block_after(report, "Create `.github/CODEOWNERS` with a team that has write access.")
    journey.clone.edit({".github/CODEOWNERS": block.replace("FILL_IN_TEAM", "developers") + "\n"})
    journey.merge("chore: add code owners")
    turn_on(journey, report, "Require review from Code Owners")
