"""The small organizations of the corpus, whose numbers are known. They need AUDITOR_CORPUS."""

import os
from pathlib import Path

import pytest
import yaml

from auditor.analysis.people import count_people
from tests.analysis.people.building import any_branch, branch, bypass, direct, gate, group, job, service

WORLDS = sorted(Path(os.environ.get("AUDITOR_CORPUS", "/nonexistent"), "people").glob("*.yaml"))
DESCRIBED = {
    "new control on people with rights in the cluster": "credentials.no_direct_access",
    "a gate that the server keeps (a compliance policy)": "compliance policy",
}


def convert(world):
    def team(name, system="github"):
        members = "unread" if name == "unread" else world["teams"][name]
        known = [] if members == "unread" else members["sure"] if isinstance(members, dict) else members
        return group(known, system, f"a member of `{name}`", "" if isinstance(members, list) else name)

    rules = dict(world.get("rules", {}))
    owners = {files: (team(name),) for files, name in rules.pop("code_owners", {}).items()}
    if "bypass" in rules:
        rules["bypasses"] = (bypass(team(rules.pop("bypass"))),)
    main = branch(team("write"), **rules, **({"code_owner_review": True} if owners else {}))
    parts = []
    for pipeline in world["pipelines"]:
        system = "github" if ".yml/" in pipeline["job"] else "gocdnext"
        source = main if pipeline["runs"] == "main" else any_branch(team("write"))
        gates = [
            gate(team(entry["groups"], system), entry["required"], kept_by_server="kept_by" in entry)
            for entry in pipeline.get("gates", [])
        ]
        options = {
            "starters": team(pipeline["starts"], system) if "starts" in pipeline else None,
            "definition_owners": owners.get("pipelines", (None,)),
        }
        parts.append(job(source, *gates, name=pipeline["job"], definition=source, protected=main, **options))
    if "cluster" in world:
        parts.append(direct("cluster", team(world["cluster"]["by_hand"], "cluster")))
    names = {name for members in world["teams"].values() if isinstance(members, list) for name in members}
    systems = ("github", "gocdnext", "cluster")
    return service(*parts, holders={f"{system}:{name}": name for name in names for system in systems})


@pytest.mark.skipif(not WORLDS, reason="AUDITOR_CORPUS is not set")
@pytest.mark.parametrize("path", WORLDS, ids=[path.stem for path in WORLDS])
def test_a_world_has_its_known_numbers_and_fixes(path):
    world = yaml.safe_load(path.read_text())
    answer, count = world["answer"], count_people(convert(world))
    assert (count.least, count.most) == (answer["least"], answer["most"] or 0)
    assert bool(count.unread) == (count.least != count.most)
    offered = [control for path in count.paths if path.least == count.least for control in path.closed_by]
    offered += [f"{fix.control} {fix.text}" for fix in count.fixes]
    for control in answer["closes"]:
        assert DESCRIBED.get(control, control) in " ".join(offered)
