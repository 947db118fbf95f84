"""Decide which tests `make test-short` leaves out, and print them."""

from collections import Counter
from collections.abc import Iterable, Mapping
from typing import Any

import pytest

from tests.plugins import durations

REASON = pytest.StashKey[str]()
"""The kind of test, if it is left out."""
LONGEST_TEST = 1.0
JOURNEYS = "tests/journeys/"
COMPARISONS = "comparisons of engines, and with cosign and kustomize"
LEFT_OUT = {
    "installation of the Action": (
        "tests/project/action/test_action.py::test_it_installs_itself_and_does_not_trust_its_cache",
    ),
    "size and memory": (
        "tests/analysis/migrations/test_dumps.py",
        "tests/collectors/github/register/test_months.py::test_2000_changes",
        "tests/collectors/github_actions/test_growth.py",
        "tests/collectors/helm/test_templates.py::test_hostile_templates",
        "tests/policy/test_growth.py",
        "tests/runs/register/test_year.py::test_2000_changes",
    ),
    COMPARISONS: (
        "tests/collectors/kubernetes/manifests/test_real_kustomize.py",
        "tests/policy/engine/test_linking.py",
        "tests/readers/oci/test_real.py",
    ),
    "mutations, laws and properties": (
        "tests/analysis/people/test_properties.py",
        "tests/collect/resolve/services/test_laws.py",
        "tests/collectors/github/test_protection.py::test_no_refused_answer_settles_anything",
        "tests/policies/test_laws.py",
        "tests/policies/test_mutations.py",
        "tests/policies/test_sample.py",
    ),
}
"""Kind of test -> files and functions."""


def find_reason(item: pytest.Item, program_group: str | None, files: Mapping[str, durations.File]) -> str | None:
    """Return why a test that is not quick is left out, or None if it runs."""
    if program_group:
        return f"the group `{program_group}`"
    if item.nodeid.startswith(JOURNEYS):
        return None
    if mark := item.get_closest_marker("misconfiguration"):
        return None if mark.kwargs["is_compared"] else "further misconfigurations of the same base and controls"
    for reason, prefixes in LEFT_OUT.items():
        if item.nodeid.startswith(prefixes):
            return reason
    if item.get_closest_marker("opa"):
        return COMPARISONS
    is_long = durations.find_seconds(files, item.nodeid) >= LONGEST_TEST
    return f"other tests of at least {LONGEST_TEST:g} s" if is_long else None


class Summary:
    """A pytest plugin that prints the number of left-out tests for each reason."""

    def __init__(self) -> None:
        self._counts: Counter[str] = Counter()

    def pytest_deselected(self, items: Iterable[pytest.Item]) -> None:
        self._counts.update(item.stash[REASON] for item in items if REASON in item.stash)

    def pytest_collection_finish(self, session: pytest.Session) -> None:
        if hasattr(session.config, "workeroutput"):  # with `-n`, only the workers collect tests
            session.config.workeroutput["left_out"] = dict(self._counts)

    @pytest.hookimpl(optionalhook=True)
    def pytest_testnodedown(self, node: Any) -> None:
        self._counts |= Counter(getattr(node, "workeroutput", {}).get("left_out", {}))  # a crashed worker has none

    def pytest_terminal_summary(self, terminalreporter: Any) -> None:
        for reason, count in self._counts.most_common():
            terminalreporter.write_line(f"Left out: {reason} ({count})")
        terminalreporter.write_line("This run does not replace `.ci/run`. To run all tests, use `make test`.")
