"""A new collector is one folder. Its sources are detected, read, evaluated and reported without other changes."""

import json
import sys
from pathlib import Path

import pytest

from auditor import collectors

SHIP = '''
"""Collector `ship`, made up: each file in `.ship` is a pipeline with one job, which deploys to a namespace."""

from auditor.collectors import Program
from auditor.model import Gap
from auditor.model.facts.actions import Touch
from auditor.model.facts.pipelines import Job, Pipeline, PipelineFile, Start
from auditor.model.record import Record
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError, parse
from auditor.discovery.base import Discovery

KINDS = ("pipeline_file", "pipeline", "job")
PIPELINES = ".ship"
PRODUCT = "Drone"
NOTHING = ("builds", "publishes", "scans", "signs", "attests", "tag_creations", "run_checks", "digest_checks", "checks")


class Config(Record, frozen=True, kw_only=True):
    paths: list[str]


class Ships(Discovery):
    def owns(self, path):
        return path.parent.name == PIPELINES

    def options(self, paths):
        return {"paths": paths}


discover = Ships


def programs():
    yield Program(there=True, text="Ship: afloat")


def collect(config, context):
    for path in map(context.root.joinpath, config.paths):
        file = context.fact_id(path)
        try:
            document = context.document(path)
            (node,) = parse(document.data)
        except (Unreadable, TextError) as error:
            yield from (Gap(kind=kind, path=file, reason=str(error), code="file.unreadable") for kind in KINDS)
            continue
        identity, at = f"{context.place_of(path).name}#{path.stem}", document.at(node)
        start = Start(cause="manual", at=at)
        yield file, PipelineFile(at=at, version="1", pipeline=identity, refused=[], ignored=[])
        yield identity, Pipeline(at=at, name=path.stem, file=file, starts=[start], stages=["s"], notifications=[])
        touch = Touch(
            verb="deploy", tool="ship", namespace=node.get("deploy").text, environment="", cluster="", credential="", at=at
        )
        yield identity + "/deploy", Job(
            at=at, pipeline=identity, name="deploy", stage="s", needs=[], after=[], gates=[], notification=False,
            plugin="", environment="", cluster="", docker=False, isolated="", images=[], secrets=[], touches=[touch],
            **{name: [] for name in NOTHING},
        )
'''


@pytest.fixture
def ship(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, auditor) -> Path:
    """Create a collector in its own folder, and a repository with a pipeline for it."""
    folder = tmp_path / "collectors" / "ship"
    folder.mkdir(parents=True)
    (folder / "__init__.py").write_text(SHIP)
    monkeypatch.setattr(collectors, "__path__", [*collectors.__path__, str(folder.parent)])
    monkeypatch.delitem(sys.modules, "auditor.collectors.ship", raising=False)
    repository = tmp_path / "shop"
    (repository / ".ship").mkdir(parents=True)
    (repository / ".ship/prod.yaml").write_text("deploy: shop-prod\n")
    (repository / ".drone.yml").write_text("kind: pipeline\n")
    monkeypatch.chdir(repository)
    return repository


def test_new_source_is_evaluated(ship: Path, auditor) -> None:
    """An audit without auditor.yaml reads it and evaluates its jobs. The product is no longer listed as unsupported."""
    got = auditor("audit", "--format", "json")
    report = json.loads(got.out)
    assert got.code == 1, got.err
    failed = {(row["control"], row["subject"]) for row in report["results"] if row["status"] == "fail"}
    assert ("duties.production_gated", "shop#prod/deploy") in failed
    assert not report["unsupported"]
    assert not [row for row in report["results"] if row["status"] == "error"]


def test_new_source_in_init_and_doctor(ship: Path, auditor) -> None:
    """`init` adds it to auditor.yaml, `doctor` lists it with its program, and both audits give the same results."""
    assert "  ship: {paths: [" in auditor("init", "--stdout").out
    assert auditor("init").code == 0
    got = auditor("doctor").out
    assert "sources repository, ship" in got
    assert "✓ Ship: afloat" in got
    report = json.loads(auditor("audit", "--format", "json").out)
    assert {row["status"] for row in report["results"] if row["control"] == "duties.production_gated"} == {"fail"}


def test_unreadable_file_of_a_new_source(ship: Path, auditor) -> None:
    """The results are unknown, not passed."""
    (ship / ".ship/prod.yaml").write_text("deploy: [")
    report = json.loads(auditor("audit", "--format", "json").out)
    rows = {row["status"] for row in report["results"] if row["control"] == "duties.production_gated"}
    assert rows == {"unknown"}
