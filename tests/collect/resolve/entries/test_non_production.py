"""`production: false` cannot hide a deployment."""

import pytest

from auditor import config
from auditor.analysis.scope.services import list_invalid_entries
from auditor.errors import ConfigurationError
from tests.helpers.service_entries import REPOSITORY, collect
from tests.helpers.workflows import job, step, write

SERVICES = {REPOSITORY: {"production": False}}


def problems(root, **settings):
    evidence = collect(root, services=SERVICES, **settings)
    return list_invalid_entries(evidence.gaps, evidence.scope)


@pytest.mark.parametrize(
    ("command", "fact"),
    [
        ("helm upgrade shop ./chart -n prod", "changes production"),
        ("flyctl deploy", "may deploy or publish"),
        ("npm publish", "may deploy or publish"),
    ],
)
def test_a_job_contradicts_the_entry(tmp_path, command, fact):
    write(tmp_path, {"ship": job(step(command, "TOKEN"))})
    [gap] = problems(tmp_path, scope={"production": {"namespaces": ["prod"]}})
    assert gap.reason.endswith(f"but `main.yml/ship` {fact}.")
    assert f"`{REPOSITORY}: {{jobs: [main.yml/ship]}}`" in gap.hint
    assert not gap.topic.can_confirm


@pytest.mark.parametrize("command", ["flyctl deploy", "npm publish"])
def test_tests_and_excluded_jobs_do_not(tmp_path, command):
    write(tmp_path, {"test": job(step("npm test", "")), "ship": job(step(command, "TOKEN"))})
    assert not problems(tmp_path, scope={"production": {"excluded_jobs": ["main.yml/ship"]}})


def test_the_entry_has_no_other_key(tmp_path):
    text = "services:\n  my-org/shop:\n    production: false\n    jobs: [a.yml/b]\n"
    with pytest.raises(ConfigurationError, match=r"auditor\.yaml:4.* cannot have `jobs`"):
        config.load_text(tmp_path / "auditor.yaml", text)
