"""Check pull requests with the generated workflow."""

import re
from collections.abc import Sequence

from tests.journeys.journey import Journey
from tests.journeys.team import Change


def check_changes(journey: Journey, changes: Sequence[Change]) -> None:
    """Propose each change. A harmless one passes and is merged. A dangerous one fails with its cause and is closed."""
    people = journey.team.people
    for change in changes:
        journey.clone.edit(change.edits)
        pull = journey.clone.propose(change.title, people[-1])
        output = journey.runner.run(journey.check_workflow, pull)
        assert output.code in ({1, 3} if change.cause else {0}), change.title
        if change.cause:
            annotations = re.findall(r"(?m)^::(?:error|warning) .*", output.text)
            assert any(change.cause in each for each in annotations), change.title
            assert not any("#hidden-settings" in each for each in annotations), "A token refutes what it cannot read"
            journey.clone.close(pull)
        else:
            journey.clone.merge(pull, *people[:-1][: journey.team.approvals])
