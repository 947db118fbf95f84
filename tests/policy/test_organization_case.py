"""The letter case of `organization` changes nothing."""

import pytest

from auditor.compare.causes.scope import scope_settings
from tests import auditing
from tests.helpers import service_entries
from tests.helpers.workflows import job, step, write
from tests.policy.confirming import confirm, list_open

NAME = "input/vendor/setup-tool"


def collect(root, organization, **settings):
    steps = {"uses": "vendor/setup-tool@v1"}, step("flyctl deploy --app shop", "FLY_API_TOKEN")
    write(root, {"ship": job(*steps, environment="production")})
    return service_entries.collect(root, ["main.yml/ship"], organization=organization, **settings)


def find_question(evidence):
    return next(each for each in list_open(auditing.judge(evidence)) if each.id.endswith(NAME))


@pytest.mark.parametrize("organization", ["my-org", "MY-ORG"])
@pytest.mark.parametrize("written", ["my-org", "MY-ORG", "My-Org"])
def test_the_question_keeps_its_id_and_its_confirmation(tmp_path, organization, written):
    question = find_question(collect(tmp_path, organization))
    assert question.id == f"my-org#{NAME}"

    entry = confirm(question, question=f"{written}#{NAME}")
    report = auditing.judge(collect(tmp_path, organization, confirmations=[entry]))

    assert report.confirmations[0].state == "in force"


def test_another_letter_case_is_no_change_of_the_rules():
    assert [*scope_settings({"organization": "MY-ORG"})] == [*scope_settings({"organization": "my-org"})]
