"""Each row of the production table decides a case, and the documentation shows the table. No policy runs."""

import pytest

from auditor import config
from auditor.analysis.production.rules import PARTS, RULES
from auditor.collect import defaults
from auditor.model.facts.pipelines import Job
from tests import auditing
from tests.analysis.production import table
from tests.analysis.production.cases import CASES, fly
from tests.analysis.production.commits import commit
from tests.collect.resolve.handovers.commits import CHECKOUT, DEPLOYMENT, PUSH
from tests.helpers.handovers import Audit, script, workflow
from tests.helpers.workflows import job, statuses, step, write


def read_jobs(root, scope):
    settings = config.from_sources(root, {"github_actions": {"path": ".github/workflows"}}, scope)
    facts = (item[1] for item in defaults._pipeline_facts(settings, None) if isinstance(item, tuple))
    return [fact for fact in facts if isinstance(fact, Job)]


@pytest.mark.parametrize("case", CASES, ids=lambda case: case.rule)
def test_the_first_row_that_applies_decides(tmp_path, case):
    case.write(tmp_path)
    found = next(each for each in read_jobs(tmp_path, case.scope) if each.name.partition(" (")[0] == case.name)
    reason = found.touches[-1].production_reason
    word = f"{reason.word} in {reason.found_in}" if reason.word else ""
    assert (reason.rule, statuses(tmp_path, case.scope)[found.name], word) == (case.rule, case.status, case.word)


def test_each_row_has_a_case_and_a_name_of_its_own():
    names = [rule.name for part in PARTS for rule in part]
    assert list(dict.fromkeys(case.rule for case in CASES)) == names


def test_the_documentation_contains_the_table():
    assert table.PAGE.read_text(encoding="utf-8") == table.page(), "run `make docs`"


@pytest.mark.parametrize(
    ("name", "content", "text"),
    [
        ("go", job(fly(), environment="production"), '"environment": "production"'),
        ("go", job(step("true", ""), fly("--app shop-prod")), "shop-prod"),
        ("deploy-prod", job(fly()), '"deploy-prod"'),
    ],
)
def test_the_location_is_the_line_of_the_word(tmp_path, name, content, text):
    write(tmp_path, {name: content})
    (found,) = auditing.collect(tmp_path).job.values()
    lines = (tmp_path / ".github/workflows/main.yml").read_text().splitlines()
    assert text in lines[found.touches[0].production_reason.at.line - 1]


def test_the_word_contains_nothing_else_of_its_argument(tmp_path):
    write(tmp_path, {"go": job(step("zork deploy --key Hunter2ProdKey"))})
    (found,) = auditing.collect(tmp_path).job.values()
    assert found.touches[0].production_reason.word == "prod"


@pytest.mark.parametrize(("namespace", "rule"), [("prod", "production-files"), ("pay-dev", "other-files")])
def test_the_manifests_in_a_commit_decide(tmp_path, namespace, rule):
    edit = script('sed -i "s|image: .*|image: ghcr.io/my-org/pay@$DIGEST|" blue/pay.yaml\n' + PUSH)
    files, sources = (
        {"gitops/blue/pay.yaml": DEPLOYMENT.format(namespace)},
        {"kubernetes": {"manifests": ["my-org/gitops"]}},
    )
    evidence = Audit(tmp_path, workflow(CHECKOUT + edit), files, sources=sources).evidence
    assert [touch.production_reason.rule for each in evidence.job.values() for touch in each.touches] == [rule]
    assert rule in RULES


NEW_BRANCH = commit("gitops", "git checkout -b bump\nkustomize edit set image acme/shop:$GITHUB_SHA")
DISPATCH = step("gh workflow run deploy.yml --repo acme/platform", "GH_TOKEN")


@pytest.mark.parametrize(
    ("name", "steps", "rule"),
    [
        ("deploy-prod", NEW_BRANCH, "unknown-files"),
        ("deploy-prod", [DISPATCH], "named-dispatch"),
        ("go", [DISPATCH], "unknown-step"),
    ],
)
def test_a_handover_to_an_unread_repository_has_a_row(tmp_path, name, steps, rule):
    write(tmp_path, {name: job(*steps)})
    (found,) = auditing.collect(tmp_path).job.values()
    assert [touch.production_reason.rule for touch in found.touches] == [rule]
    assert rule in RULES
