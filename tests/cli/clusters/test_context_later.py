"""What follows the first audit with `--context`: accepted findings, later nights, and `auditor init`."""

import re
import shlex
from itertools import count

import pytest
import yaml

from tests.cli.clusters.running_clusters import (
    DIGEST,
    clusters,  # noqa: F401 (fixture)
    flat,
    named,
    protected,
    report_of,
    running,
    subjects,
)
from tests.helpers.repositories import git

pytestmark = pytest.mark.usefixtures("any_audit_saves")

# ruff: noqa: F811

CONTEXT = ("--context", "prod-us")
PEOPLE = ("--reason", "Accepted for now", "--requested-by", "ann", "--approved-by", "bob")
NIGHTLY = "store: {place: runs}\nfail_for: regressions\n"
UNVERIFIED = "prod-us/payments|ghcr.io/my-org/*"


def company():
    objects = protected()
    rule = named(objects, "require-signed-images")["spec"]["rules"][0]
    rule["verifyImages"][0]["imageReferences"] = ["ghcr.io/my-org/*"]
    return objects + running(payments__ledger="ghcr.io/my-org/team/ledger:1")


def failed(auditor, *options):
    return subjects(report_of(auditor, *options), "fail")


@pytest.mark.parametrize("name", ["waive", "baseline"])
def test_the_printed_command_accepts_the_problem_in_the_next_audit(auditor, clusters, name):
    clusters("prod-us", company())
    explained = auditor("explain", "1", *CONTEXT, "-v").out.replace("\\\n", " ")
    words = shlex.split(re.search(rf"auditor ({name} .*)", explained)[1])
    assert "--context" in words
    before = report_of(auditor, *CONTEXT)
    outcome = auditor(*words, *PEOPLE * (name == "waive"))
    assert outcome.code == 0, outcome.err
    after = report_of(auditor, *CONTEXT)
    assert subjects(after, "fail") | subjects(after, "waived") == subjects(before, "fail")
    entries = after["waivers" if name == "waive" else "known"]
    assert {each["state"] for each in entries} == {"in force" if name == "waive" else "known"}


def test_a_confirmation_applies_in_the_next_audit(auditor, clusters):
    clusters("prod-us", company())
    preview = auditor("confirm", *CONTEXT, *PEOPLE).out
    outcome = auditor(*shlex.split(re.search(r"auditor (confirm .*--yes)", preview)[1]))
    assert outcome.code == 0, outcome.err
    assert {each["state"] for each in report_of(auditor, *CONTEXT)["confirmations"]} == {"in force"}


def test_other_namespaces_and_an_outage_are_no_change_of_the_rules(auditor, clusters, tmp_path):
    (tmp_path / "auditor.yaml").write_text(NIGHTLY)
    days = count(1)

    def night(objects, *options):
        clusters("prod-us", objects)
        outcome = auditor("audit", *CONTEXT, "-v", "--as-of", f"2026-11-{next(days):02}T02:00:00Z", *options)
        differences = outcome.out.partition("\nNext: ")[2].partition("\nScope: ")[0]
        text = flat(differences + auditor("diff", "previous", "latest").out)
        assert not re.search(r"Weaker rules|Another version|scope\.running|scope\.production\.namespaces", text)
        return outcome.code

    assert night(company(), "--starting-point") == 0
    assert night(None) == 3
    assert night(company()) == 0
    assert night(company() + running(shop__web="ghcr.io/my-org/web:1")) == 1
    assert night(company()) == 0


def test_a_list_that_omits_a_running_namespace_weakens_the_rules(auditor, clusters, tmp_path):
    clusters("prod-us", company())
    (tmp_path / "auditor.yaml").write_text(NIGHTLY)
    auditor("audit", *CONTEXT)
    (tmp_path / "auditor.yaml").write_text(NIGHTLY + "scope: {production: {namespaces: [prod]}}")
    assert "Weaker rules: `payments` was removed from `scope.production" in flat(auditor("audit", *CONTEXT, "-v").out)


def test_a_context_that_is_left_out_weakens_the_rules(auditor, clusters):
    clusters("prod-us", company())
    clusters("prod-eu", company())
    auditor("audit", *CONTEXT, "--context", "prod-eu", "--store", "runs")
    outcome = auditor("audit", *CONTEXT, "--store", "runs", "-v")
    assert "Weaker rules: `prod-eu` was removed from `--context`" in outcome.out


@pytest.mark.parametrize("is_checkout", [False, True])
def test_the_ids_stay_with_a_configuration(auditor, clusters, tmp_path, is_checkout):
    clusters("prod-us", company())
    if is_checkout:
        git(tmp_path, "init", "-q", "-b", "main")

    def of_cluster(*options):
        return {each for each in failed(auditor, *options) if each[1].startswith("prod-us")}

    before = of_cluster(*CONTEXT)
    assert UNVERIFIED in {subject for _, subject in before}
    (tmp_path / "auditor.yaml").write_text("fail_for: regressions\n")
    assert of_cluster(*CONTEXT) == before
    assert auditor("init", "--force", *CONTEXT).code == 0
    assert of_cluster() == before


@pytest.mark.parametrize("options", [(), ("--context", "prod-eu")])
def test_a_configured_cluster_keeps_its_ids(auditor, clusters, tmp_path, options):
    clusters("prod-us", company())
    clusters("prod-eu", protected())
    (tmp_path / "auditor.yaml").write_text("sources: {kubernetes: {cluster: prod-us, context: prod-us}}\n")
    assert "prod-us/payments|*" in {subject for _, subject in failed(auditor, *options)}


def test_the_run_store_still_opens_after_init(auditor, clusters):
    clusters("prod-us", company())
    auditor("audit", *CONTEXT, "--store", "runs")
    assert auditor("init", *CONTEXT).code == 0
    outcome = auditor("audit", "--store", "runs", "-v")
    assert outcome.code == 1, outcome.err
    assert "Weaker rules" not in outcome.out


def test_force_replaces_the_configuration_of_a_scheduled_job_only_for_its_options(auditor, clusters, tmp_path):
    clusters("prod-us", company())
    path = tmp_path / "auditor.yaml"
    path.write_text(NIGHTLY)
    job = ("init", "--force", "--cronjob", "--image", f"ghcr.io/my-org/auditor{DIGEST}")
    assert auditor(*job).code == 0
    assert path.read_text() == NIGHTLY
    outcome = auditor(*job, *CONTEXT, "--store", "other-runs")
    assert outcome.code == 0, outcome.err
    assert yaml.safe_load(path.read_text())["store"]["place"] == "other-runs"
