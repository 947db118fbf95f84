"""The environment, the matrix, conditions and outputs are evaluated together if they depend on the same value."""

import json
from pathlib import Path

import pytest
import yaml

from auditor import config
from auditor.analysis.scope.declared import on_production
from auditor.collect import defaults
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job, Pipeline
from auditor.model.gap import Gap

CASES = yaml.safe_load(Path(__file__).with_name("stage_selections.yaml").read_text("utf-8"))


def write(root: Path, name: str, workflow: dict) -> None:
    jobs = {key: job if "uses" in job else {"runs-on": "ubuntu-24.04", **job} for key, job in workflow["jobs"].items()}
    document = {"on": workflow[True], "env": workflow.get("env", {}), "jobs": jobs}  # YAML 1.1 reads `on` as true
    (root / ".github/workflows").mkdir(parents=True, exist_ok=True)
    (root / f".github/workflows/{name}.yml").write_text(json.dumps(document, indent=1))


@pytest.mark.parametrize("name", [name for name in CASES if name != "x"])
def test_only_the_variants_that_can_happen_change_production(tmp_path, name):
    case, scope = CASES[name], Scope()
    for file, workflow in {"main": case, **case.get("files", {})}.items():
        write(tmp_path, file, workflow)
    sources = {"github_actions": {"path": ".github/workflows"}}
    items = list(defaults._pipeline_facts(config.from_sources(tmp_path, sources, scope), None))
    facts = dict(item for item in items if isinstance(item, tuple))
    questions = {item.path for item in items if isinstance(item, Gap) and item.kind.startswith("job.touches")}
    found, changes = set(), {}
    for identity, job in facts.items():
        if isinstance(job, Job) and "main.yml" in identity and isinstance(pipeline := facts[job.pipeline], Pipeline):
            events = {"tag" if (each.event, each.cause) == ("push", "tag") else each.event for each in pipeline.starts}
            changes[job.name] = len(job.touches or ())
            if any(on_production(touch, scope) for touch in job.touches or ()):
                found |= {f"{event} {job.name}" for event in events}
            elif identity in questions:
                found |= {f"{event} {job.name}?" for event in events}
    assert sorted(found) == case["production"]
    assert {name: changes.get(name) for name in case.get("changes", {})} == case.get("changes", {})
