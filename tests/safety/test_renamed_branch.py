"""Renaming the default branch removes no run from a bundle."""

import pytest

from auditor.model.run import Provenance
from auditor.runs.assessment.assessing import Options, assess
from auditor.runs.bundle import layouts
from auditor.runs.history import Names
from auditor.runs.store import NewRun, Store
from tests.safety.team import CONFIG


def save_earlier_run(team, days_ago):
    """Add the run of a cron job without a name, whose record does not state whether it is official."""
    own = team.home / f"run-{days_ago}"
    team.audit("--offline", "--store", own, days_ago=days_ago)
    source = Store(str(own))
    run = source.run(1)
    documents = {"evidence": source.evidence(run), "report": source.report(run), "policies": source.policies(run)}
    hashes = {"evidence_sha256": run.evidence.sha256, "report_sha256": run.report.sha256}
    new = NewRun(**documents, **hashes, provenance=Provenance(person="cron"), written_at=run.written_at)
    Store(str(team.store)).add(new)


def set_default_branch(team, name):
    team.commit(name)
    team.git("update-ref", f"refs/remotes/origin/{name}", name)
    team.git("symbolic-ref", "refs/remotes/origin/HEAD", f"refs/remotes/origin/{name}")


@pytest.mark.slow
def test_runs_of_the_former_default_branch_count_and_those_of_other_branches_do_not(team):
    team.append(CONFIG, "controls: {select: [credentials.not_on_argv]}\n")
    team.keep_runs()
    set_default_branch(team, "master")
    save_earlier_run(team, days_ago=3)
    team.commit("fix")
    save_earlier_run(team, days_ago=2)
    set_default_branch(team, "main")
    team.audit("--offline", AUDITOR_JOB_NAME="nightly")

    assert [len(team.export("runs", *options)) for options in (["--pseudonyms"], [])] == [2, 2]
    checks = team.run("verify", team.home / "evidence.zip").out
    assert "✓ proven pages" in " ".join(checks.split())
    # A bundle of 2.0.0 left out both runs, and `verify` must derive the rows that it has.
    store = Store(str(team.store))
    earlier = Options(framework="soc2-tsc-2017-2022", names=Names({}, dict), layout=layouts.load("2.0.0"))
    assert assess(store, store.runs(), earlier).unofficial == [1, 2]
