"""Fixtures with the example chart."""

from pathlib import Path

import pytest

from auditor.collectors.helm import ChartSpec, Config, collect
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Gap
from auditor.model.configuration import Scope
from auditor.model.facts.charts import Chart
from tests.collectors.helm.example import FILES, Collect, write


@pytest.fixture
def folder(tmp_path: Path) -> Path:
    write(tmp_path / "charts/my-app", FILES)
    return tmp_path


@pytest.fixture
def gather(folder: Path) -> Collect:
    def run(*specs: ChartSpec, **options: object) -> tuple[dict[str, Chart], list[Gap], CollectContext]:
        place = RepositoryRoot("my-org/app", folder, folder)
        context = CollectContext(root=folder, as_of="2027-01-01T00:00:00Z", scope=Scope(), places=[place])
        everything = list(collect(Config(charts=list(specs) or [ChartSpec(path="charts/my-app", **options)]), context))  # type: ignore[arg-type]
        found = [
            item for item in everything if isinstance(item, Gap) or isinstance(item[1], Chart)
        ]  # rollouts: test_rollouts.py
        found = [item for item in found if not isinstance(item, Gap) or item.kind in {"chart", "chart.containers"}]
        facts = [item for item in found if isinstance(item, tuple)]
        assert len(dict(facts)) == len(facts)
        for identity, fact in facts:
            assert isinstance(fact, Chart)
            assert all(
                at.source in context.sources for at in [fact.at, *(container.at for container in fact.containers or ())]
            )
            assert (fact.containers is None) is any(isinstance(item, Gap) and item.path == identity for item in found)
        return dict(facts), [item for item in found if isinstance(item, Gap)], context  # type: ignore[arg-type]

    return run
