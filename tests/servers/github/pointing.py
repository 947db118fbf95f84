"""Give `auditor init --github` the address of the simulated server."""

import re
from unittest import mock

from msgspec.structs import replace

from auditor.collectors import github as collector


def point_init_to(url: str):
    """Return a context in which the source `github` of a new auditor.yaml has this `api_url`, unless it has another."""
    template = collector.template

    def create(*arguments):
        found = template(*arguments)
        lines = [re.sub(r"^(  github: \{)(?!.*api_url)", rf'\1api_url: "{url}", ', line) for line in found.lines]
        return replace(found, lines=lines)

    return mock.patch.object(collector, "template", create)
