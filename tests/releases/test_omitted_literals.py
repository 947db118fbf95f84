"""A confirmation covers the literals that its question omits, also if an earlier release has printed it."""

import pytest

from tests.helpers.workflows import write_file
from tests.releases import confirmations

WORKFLOW = """\
on: {push: {branches: [main]}}
jobs:
  ship:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - run: kubectl -n prod apply -f k8s/
      - run: sh -c "$NEXT x7Kq92mZ"
  images:
    runs-on: ubuntu-24.04
    env: {TOKEN: "${{ secrets.DOCKERHUB_TOKEN }}"}
    steps:
      - run: zork publish north7x --seat x7Kq92mZ
"""
SETTINGS = """\
organization: my-org
scope: {production: {namespaces: [prod], environments: [production]}}
sources: {github_actions: {}}
confirmations:
"""
PRINTED = {"my-org#step/zork-publish-north7x": "cd8c7ba3", "my-org#steps": "03be78cf"}
APPROVAL = "reason: Checked., requested_by: ada, approved_by: cleo, expires: 2027-01-31"


@pytest.fixture
def case(tmp_path):
    write_file(tmp_path, "case.json", '{"as_of": "2026-11-24T14:30:00Z", "questions": []}')
    write_confirmations(tmp_path, PRINTED)
    write_workflow(tmp_path, WORKFLOW)
    return tmp_path


def write_confirmations(case, printed):
    entries = [f'  - {{question: "{name}", fingerprint: "{each}", {APPROVAL}}}\n' for name, each in printed.items()]
    write_file(case, "files/shop/auditor.yaml", SETTINGS + "".join(entries))


def write_workflow(case, text):
    write_file(case, "files/shop/.github/workflows/cd.yml", text)


def read_states(case):
    return confirmations.list_states(confirmations.audit_case(case))


def test_the_upgrade_converts_a_confirmation_and_an_edit_of_an_omitted_literal_ends_it(case):
    confirmations.upgrade_case(case)
    assert read_states(case) == {"my-org#step/zork-publish": "in force", "my-org#steps": "in force"}
    write_workflow(case, WORKFLOW.replace("x7Kq92mZ", "y8Lr03nA"))
    assert read_states(case) == {"my-org#step/zork-publish": "lapsed", "my-org#steps": "lapsed"}


def test_the_upgrade_converts_nothing_after_an_edit_of_an_omitted_literal(case):
    write_workflow(case, WORKFLOW.replace("x7Kq92mZ", "y8Lr03nA"))
    assert not confirmations.upgrade_case(case).changed


WITH_WORDS = """\
on: {push: {branches: [main]}}
jobs:
  ship:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - run: kubectl -n prod apply -f https://example.com/otter/a.yaml -f https://example.com/otter/b.yaml
  images:
    runs-on: ubuntu-24.04
    env: {TOKEN: "${{ secrets.DOCKERHUB_TOKEN }}"}
    steps:
      - run: zork otter --push
"""
PRINTED_BY_2_0 = {
    "my-org#step/zork-otter-push": "dd70d39a",
    "my-org#input/https://example.com/otter/a.yaml": "90af644e",
    "my-org#input/https://example.com/otter/b.yaml": "86fb33d8",
}


def test_the_upgrade_converts_the_confirmations_whose_ids_had_a_subcommand_or_a_path(case):
    write_confirmations(case, PRINTED_BY_2_0)
    write_workflow(case, WITH_WORDS)
    confirmations.upgrade_case(case)
    states = read_states(case)
    assert list(states.values()) == ["in force"] * len(PRINTED_BY_2_0)
    assert "otter" not in " ".join(states)
