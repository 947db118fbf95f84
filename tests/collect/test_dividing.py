"""Several processes read what one would have read."""

import functools
import os
from collections.abc import Callable
from pathlib import Path

import pytest

from auditor import evidence
from auditor.collect import parallel
from auditor.collect.runner import EvidenceBuilder
from auditor.errors import ConfigurationError
from auditor.evidence.collected import HostedRepository, ReleaseTags
from auditor.evidence.ledger import SourceLedger
from auditor.workers import local
from tests import auditing
from tests.benchmarks import bench_cluster


@pytest.fixture
def divided(monkeypatch: pytest.MonkeyPatch) -> list[int]:
    """Processes are started however little there is; a number for each part that came back."""
    monkeypatch.setattr(parallel, "REPOSITORIES_PER_PROCESS", 1)
    monkeypatch.setattr(parallel, "useful_jobs", lambda *_: 2 if parallel.REPOSITORIES_PER_PROCESS == 1 else 0)
    seen: list[int] = []
    every = parallel.read_parts

    def watched(*arguments, **settings):
        for number, found in enumerate(every(*arguments, **settings)):
            seen.append(number)
            yield found

    monkeypatch.setattr(parallel, "read_parts", watched)
    return seen


def services(folder: Path) -> bytes:
    return evidence.encode(auditing.collect(folder))


@pytest.mark.parametrize("collect", [auditing.demo, lambda: auditing.collect(auditing.FIXTURES / "base/flow")])
def test_the_evidence_is_the_same(collect: Callable[[], object], divided: list[int], monkeypatch) -> None:
    """Byte for byte: facts, gaps, sources with their quoted lines, and what was assumed."""
    several = evidence.encode(collect())  # type: ignore[arg-type]
    assert divided
    monkeypatch.setattr(parallel, "REPOSITORIES_PER_PROCESS", 1_000)
    assert several == evidence.encode(collect())  # type: ignore[arg-type]


def test_repositories_are_shared_out(tmp_path: Path, divided: list[int], monkeypatch) -> None:
    """Each is read by one process, and none is left out."""
    folder = bench_cluster.services(tmp_path, 11)
    found = auditing.collect(folder)
    assert len(divided) == 2 * parallel.PARTS_PER_JOB + 1
    assert len(found.pipeline) == len(found.rollout) == 11
    monkeypatch.setattr(parallel, "REPOSITORIES_PER_PROCESS", 1_000)
    assert services(folder) == evidence.encode(found)


def test_output_without_facts_is_merged() -> None:
    """Repositories, release tags and archives that a collector yields in another process are kept."""
    part = EvidenceBuilder()
    for item in (HostedRepository("my-org/a"), ReleaseTags("github.com/my-org/a", {"v1": ["c0ffee"]})):
        part._add_output(item)
    whole = EvidenceBuilder()
    assert whole.merge(part)
    assert (whole.hosted_repositories, whole.tags) == ({"my-org/a"}, {"github.com/my-org/a": {"v1": ["c0ffee"]}})


@pytest.mark.parametrize("error", ["lost", "stopped"])
def test_one_process_reads_all_where_a_part_is_of_no_use(
    tmp_path: Path, divided: list[int], monkeypatch, error: str
) -> None:
    """A process that is gone, or a collector that stopped in one, takes nothing out of the evidence."""
    folder = bench_cluster.services(tmp_path, 3)
    expected = services(folder)
    if error == "lost":
        monkeypatch.setattr(local, "_prepare_process", functools.partial(os._exit, 1))
    else:
        monkeypatch.setattr(
            parallel, "read_parts", lambda *_, **__: iter([(EvidenceBuilder(stopped=True), SourceLedger())])
        )
    assert services(folder) == expected


@pytest.mark.usefixtures("divided")
def test_a_wrong_configuration_is_said_as_ever(tmp_path: Path, monkeypatch) -> None:
    """Two entries that claim one pipeline are named by the same sentence."""
    folder = bench_cluster.services(tmp_path, 2)
    path = folder / "auditor.yaml"
    path.write_text(
        path.read_text().replace(
            "  gocdnext: {path: services/*/.gocdnext}",
            "  gocdnext:\n    - {path: services/*/.gocdnext}\n    - {path: services/*/.gocdnext, version: documented}",
        )
    )
    with pytest.raises(ConfigurationError, match="Two sources define") as several:
        auditing.collect(folder)
    monkeypatch.setattr(parallel, "REPOSITORIES_PER_PROCESS", 1_000)
    with pytest.raises(ConfigurationError) as one:
        auditing.collect(folder)
    assert str(one.value) == str(several.value)
