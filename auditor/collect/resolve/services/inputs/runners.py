"""The people who can run a job on the self-hosted runner of a production job."""

from __future__ import annotations

from collections.abc import Iterator

from auditor.collect.resolve.services.inputs.members import list_unknown
from auditor.collect.resolve.services.inputs.writes import Use, Write


def list_runner_users(use: Use) -> Iterator[Write]:
    """Yield the people who can run a job on a runner. It can stay compromised for later jobs."""
    yield from list_unknown(use, "The runners were not read.")
