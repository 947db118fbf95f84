"""What made a deployment, and where its commit is."""

import pytest
from msgspec import UNSET

from auditor.model.configuration import Scope, ServiceEntry
from tests.collectors.github.register.reading import NOVEMBER, add
from tests.servers.github import compliant, deployments, history, platforms, year

TIME = "2026-11-10T09:00:00Z"


def origins(parts):
    return [(record.environment, record.creator, record.ancestry) for record in parts.of("deployments")]


def test_records_of_a_platform(short, read):
    made = short.repository
    add(short, "2026-11-03")
    platforms.vercel(made, "2026-11-04T09:00:00Z", project="shop")
    tagged = made.tags["v2.0.0"] = platforms.unmerged_commit(made, "bo", "2026-11-05T08:00:00Z", "release")
    made.rulesets.append(compliant.tags())
    platforms.deploy(made, "2026-11-05T09:00:00Z", commit=tagged, environment="production")
    other = platforms.unmerged_commit(made, "bo", "2026-11-06T08:00:00Z")
    platforms.vercel(made, "2026-11-06T09:00:00Z", commit=other, stage="Preview")
    platforms.deploy(made, TIME, commit=other, environment="production", creator="sam")
    assert origins(read(short.world, NOVEMBER)) == [
        ("Production \N{EN DASH} shop", "vercel[bot]", "branch"),
        ("production", "vercel[bot]", "tag"),
        ("production", "sam", "none"),
    ]


def test_a_skipped_build_is_no_deployment(short, read):
    platforms.deploy(short.repository, TIME, state="inactive")
    assert origins(read(short.world, NOVEMBER)) == []


def test_an_entry_names_the_environment_and_the_branch(short, read):
    made = short.repository
    platforms.unmerged_commit(made, "bo", "2026-11-05T08:00:00Z", "live")
    platforms.render(made, TIME, "sam", branch="live")
    entry = ServiceEntry(deployed_by="Render", branch="live", environment="live - *")
    parts = read(short.world, NOVEMBER, scope=Scope(organization="my-org", services={year.REPOSITORY: entry}))
    assert origins(parts) == [("live - payouts", "sam", "branch")]
    assert {span.branch for span in parts.of("spans")} == {"main", "live"}


@pytest.mark.parametrize(
    ("process", "approver", "expected"),
    [("gated", "dina", (UNSET, UNSET)), ("reviewed", "dina", ("none", UNSET)), ("gated", "", ("none", "deploy.yml"))],
)
def test_a_job_that_deploys_another_branch(short, read, process, approver, expected):
    commit = platforms.unmerged_commit(short.repository, "bo", "2026-11-06T08:00:00Z")
    deployments.deploy(short.repository, "bo", approver, TIME, commit=commit)
    [record] = read(short.world, NOVEMBER, scope=Scope(organization="my-org", process=process)).of("deployments")
    assert (record.ancestry, record.unknown_workflow) == expected


@pytest.mark.parametrize(("merged", "ancestry"), [("2026-11-09T09:00:00Z", "branch"), ("2026-11-11T09:00:00Z", "none")])
def test_a_commit_counts_from_its_merge(short, read, merged, ancestry):
    made = short.repository
    pull = history.propose(made, "bo", "feat: search", {"search.js": b""}, "2026-11-08T09:00:00Z")
    history.merge(made, pull, "bo", merged, method="merge")
    platforms.vercel(made, TIME, commit=pull.head)
    assert origins(read(short.world, NOVEMBER)) == [("production", "vercel[bot]", ancestry)]
