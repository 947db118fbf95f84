"""Rollouts in charts, and the settings that enable them."""

from pathlib import Path

import pytest

from auditor.collectors.helm import ChartSpec, Config, collect
from auditor.collectors.helm.template_lines import map_lines
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.facts.charts import Chart
from auditor.model.facts.rollouts import Analysis, AnalysisTemplate, Rollout
from auditor.model.gap import Gap
from tests import auditing, real
from tests.collectors.helm.example import FILES, write
from tests.collectors.helm.recording import record_rendering

pytestmark = pytest.mark.helm
BASE = auditing.FIXTURES / "base/flow"


def read(folder: Path, **options: object) -> list[object]:
    context = CollectContext(
        root=folder,
        as_of="2027-01-01T00:00:00Z",
        scope=auditing.config.load(BASE / "auditor.yaml").scope,
        places=[RepositoryRoot("o/r", folder, folder)],
    )
    return list(collect(Config(charts=[ChartSpec(path="charts/my-app", **options)]), context))


def facts(folder: Path, kind: type, **options: object) -> dict[str, object]:
    return {
        item[0]: item[1] for item in read(folder, **options) if not isinstance(item, Gap) and isinstance(item[1], kind)
    }


def test_rollouts_analyses_and_templates_of_a_chart():
    """IDs start with that of the chart, and locations are lines of templates."""
    real.needs_helm()
    on = {"set": {"rollout.enabled": "true"}}
    [(identity, rollout)] = facts(BASE, Rollout, **on).items()
    assert (identity, rollout.chart, rollout.replicas, rollout.first_weight) == (
        "o/r/charts/my-app#Rollout/my-app",
        "o/r/charts/my-app",
        4,
        10,
    )
    template = (BASE / "charts/my-app/templates/rollout.yaml").read_text().split("\n")
    assert [template[step.at.line - 1].strip() for step in rollout.steps[:2]] == [
        "- setWeight: 10",
        "- pause: {duration: 30s}",
    ]
    assert sorted(facts(BASE, Analysis, **on)) == sorted(rollout.analyses)
    assert list(facts(BASE, AnalysisTemplate, **on)) == ["o/r/charts/my-app#AnalysisTemplate/error-rate"]


def test_settings_that_decide():
    """The chart is rendered without each setting, and with its opposite."""
    real.needs_helm()
    [on] = facts(BASE, Chart, set={"rollout.enabled": "true"}).values()
    assert (on.rollout_switches, on.rollout_needs) == (["rollout.enabled=true"], ["rollout.enabled=true"])
    assert [(manifest.kind, manifest.name) for manifest in on.objects] == [("Rollout", "my-app")]
    [off] = facts(BASE, Chart).values()
    assert (off.rollout_switches, off.rollout_needs, [manifest.kind for manifest in off.objects]) == (
        [],
        [],
        ["Deployment"],
    )


def test_a_recording_says_which_settings_decide(tmp_path, monkeypatch):
    """Without Helm, the recording contains them. For an older recording, they are unknown."""
    real.needs_helm()
    folder = auditing.lay(BASE, None, tmp_path / "tree")
    context = CollectContext(
        root=folder,
        as_of="2027-01-01T00:00:00Z",
        scope=auditing.config.load(BASE / "auditor.yaml").scope,
        places=[RepositoryRoot("o/r", folder, folder)],
    )
    on = {"set": {"rollout.enabled": "true"}, "rendered": "rendered.yaml"}
    text = record_rendering(ChartSpec(path="charts/my-app", set=on["set"]), context)
    monkeypatch.setattr("auditor.collectors.helm.render.find_sdk", lambda: None)
    monkeypatch.setattr("auditor.collectors.helm.render.find_executable", lambda: None)
    (folder / "rendered.yaml").write_text(text)
    [chart] = facts(folder, Chart, **on).values()
    assert chart.rollout_needs == ["rollout.enabled=true"]
    assert not [item for item in read(folder, **on) if isinstance(item, Gap)]


def test_what_is_not_rendered_loses_its_rollouts_too(tmp_path):
    """There is a gap for each type of fact that the chart could contain."""
    write(tmp_path / "charts/my-app", FILES | {"templates/bad.yaml": '{{ fail "no way" }}\nkind: Rollout\n'})
    kinds = {item.kind for item in read(tmp_path) if isinstance(item, Gap)}
    assert {
        "rollout",
        "analysis",
        "analysis_template",
        "chart.objects",
        "chart.rollout_needs",
        "chart.rollout_switches",
    } <= kinds


def test_lines_of_templates():
    """Lines without a match get the line of the previous match."""
    assert map_lines("a: 1\n{{- if x }}\nb: {{ y }}\nc: 3\n", "a: 1\nb: 2\nc: 3\n")[:3] == [1, 1, 4]
    assert map_lines("x\n" * 5000, "x\n" * 5000)[4000] == 1
