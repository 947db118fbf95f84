"""Limit the work for one workflow. Calls, matrices, events and scripts multiply each other, so a short file can need hours.

The work is counted and not timed, so that every machine gives the same report.
"""

from collections.abc import Iterable

from msgspec import Struct, field

from auditor.collectors.github_actions.forecast import Forecast
from auditor.collectors.github_actions.parsing.workflow import Step

MAX_OPERATIONS = 500_000
STEP, COMMAND = 50, 4
"""The operations for a step, and for the first evaluation of a command. Reading a value in an expression, or tracing the
values of a command, is one operation."""
EFFECTS = 3
"""The operations for recording the effects of a command, which each event and matrix value repeats."""
OPERATION_CHARACTERS = 4
"""The characters of a script that one operation parses."""
CHANGING_JOB = 600
"""The operations for a job that changes an environment or publishes. They stand for the controls that evaluate it later."""
MAX_RUN_JOBS = 1200
"""Jobs of one workflow, with those of the workflows that it calls. Jobs that call a workflow are counted separately."""
MAX_RUN_BYTES = 4_000_000
"""Bytes of one workflow, with the workflows of its repository that it calls. They are counted before parsing."""
MAX_DEPLOYMENTS = 1200
"""Deployments of one workflow for all events and matrix values. Each costs as much as several steps."""
MAX_PAIRS = 125_000
"""Pairs of jobs of which one waits for the other, also through further jobs."""
MAX_TEST_PAIRS = 30_000
"""Pairs of a deployment and a migration, or a test or wait that can follow it. The controls evaluate each pair."""
MAX_IMAGE_PAIRS = 30_000
"""Pairs of a deployment and a push in the same or an earlier job. Each image can be an input of each deployment."""
MAX_RUN_STEPS = MAX_OPERATIONS // STEP
"""Steps of one workflow for all events and matrix values. They are counted before the work begins."""


class TooLargeError(Exception):
    """A workflow exceeds a limit. The message names the limit."""


class Budget(Struct, eq=False):
    """The work for one workflow so far."""

    operations: int = 0
    is_limited: bool = False
    _deployments: int = 0
    _image_pairs: int = 0
    _text_operations: int = 0
    _planned_steps: int = 0
    _step_deployments: int = 0
    _later_operations: Forecast = field(default_factory=Forecast)
    _later_deployments: Forecast = field(default_factory=Forecast)

    def count_scripts(self, steps: Iterable[Step]) -> None:
        """Count the parsing of all different scripts in advance. Raises TooLargeError."""
        self._text_operations = sum(map(len, {step.run.text for step in steps if step.run})) // OPERATION_CHARACTERS
        self.spend(self._text_operations)

    def plan(self, steps: Iterable[Step], count: int) -> None:
        """Record how often the steps of a job are to be evaluated. Raises TooLargeError."""
        for step in steps:
            name = _name_step(step)
            self._planned_steps += count
            self._later_operations.plan(name, count, _weigh_step(step))
            self._later_deployments.plan(name, count)
        self._check(STEP * self._planned_steps)

    def finish_step(self, step: Step, operations: int) -> None:
        """Estimate the remaining work from that for a step. Raises TooLargeError if a total exceeds its limit. Early
        estimates do not count, because they are too high if results can be reused."""
        name = _name_step(step)
        later_operations = self._later_operations.add(name, operations, _weigh_step(step))
        later_deployments = self._later_deployments.add(name, self._step_deployments)
        self._step_deployments = 0
        if self.operations > MAX_OPERATIONS // 10:
            self._check(later_operations, later_deployments)

    def evaluate(self, commands: int) -> None:
        """Count the first evaluation of commands. Raises TooLargeError."""
        self.spend(COMMAND * commands)

    def spend(self, operations: int) -> None:
        """Count work. Raises TooLargeError."""
        self.operations += operations
        if self.operations > MAX_OPERATIONS:
            self._check()

    def add_deployments(self, count: int) -> None:
        """Count deployments. Raises TooLargeError."""
        self._deployments += count
        self._step_deployments += count
        self._check()

    def add_image_pairs(self, count: int) -> None:
        """Count pairs of a deployment and a push. Raises TooLargeError."""
        self._image_pairs += count
        if self.is_limited and self._image_pairs > MAX_IMAGE_PAIRS:
            raise TooLargeError(f"it has more than {MAX_IMAGE_PAIRS:,} pairs of a deployment and a pushed image")

    def _check(self, later_operations: int = 0, later_deployments: int = 0) -> None:
        """Raise TooLargeError above a limit. After the first part of the work, the operations can exceed their limit a
        little, because finishing is then better than a late refusal."""
        if not self.is_limited:
            return
        if self._deployments + later_deployments > MAX_DEPLOYMENTS:
            raise TooLargeError(f"it has more than {MAX_DEPLOYMENTS:,} deployments for all events and matrix values")
        is_late = self.operations - self._text_operations > MAX_OPERATIONS // 5
        if self.operations + later_operations > MAX_OPERATIONS + (MAX_OPERATIONS // 5 if is_late else 0):
            raise TooLargeError(
                f"its jobs, commands and expressions need more than {MAX_OPERATIONS:,} operations "
                "for all events and matrix values"
            )


def _weigh_step(step: Step) -> int:
    """Return the most operations that a usual step of this size needs."""
    return 2 * STEP + (len(step.run.text) // 2 if step.run is not None else 0)


def _name_step(step: Step) -> str:
    """Return a name that is equal for steps with the same action or script, regardless of the arguments of a command."""
    if step.run is None:
        return step.uses.text if step.uses is not None else ""
    text = step.run.text.strip()
    return text if "\n" in text else " ".join(text.split()[:2])
