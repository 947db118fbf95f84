"""The organizations in the corpus, as files and recorded responses. They need AUDITOR_CORPUS."""

import os
from pathlib import Path

import msgspec
import pytest

from tests.collect.resolve.services.organization import (
    binding,
    collect,
    environment,
    github,
    interval,
    pipeline,
    workflow,
)

WORLDS = sorted((Path(os.environ.get("AUDITOR_CORPUS", "/nonexistent")) / "people").glob("*.yaml"))


def build_files(world):
    """Return the files and the environments of a world. Only GitHub Actions runs any branch."""
    files, environments = {}, {}
    for entry in world["pipelines"]:
        gate = next(iter(entry.get("gates", ())), None)
        if entry["runs"] == "any branch":
            files |= workflow(environment="production")
            environments["production"] = environment([gate["groups"]], None)
        else:
            approval = gate and {"required": gate["required"], "approver_groups": [gate["groups"]] * gate["required"]}
            files |= pipeline(entry["job"].partition("/")[0], "manual" if "starts" in entry else "push", approval)
    if owner := world.get("rules", {}).get("code_owners", {}).get("pipelines"):
        files["pay/.github/CODEOWNERS"] = f"/.gocdnext/ @my-org/{owner}\nCODEOWNERS @my-org/{owner}\n"
    if "cluster" in world:
        files |= binding("Group", world["cluster"]["by_hand"])
    return files, environments


@pytest.mark.skipif(not WORLDS, reason="AUDITOR_CORPUS is not set")
@pytest.mark.parametrize("path", WORLDS, ids=[path.stem for path in WORLDS])
def test_world(tmp_path, path):
    world = msgspec.yaml.decode(path.read_bytes())
    files, environments = build_files(world)

    evidence = collect(tmp_path, files, github(world.get("rules"), world["teams"], environments))

    assert interval(evidence) == (world["answer"]["least"], world["answer"]["most"] or 0)
