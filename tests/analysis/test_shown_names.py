"""Messages name images and workflows without expressions, and fixes begin with an edit."""

import re

import msgspec
import pytest

from auditor.analysis.shown_names import show_name
from auditor.model.report import Report
from tests import auditing
from tests.helpers.names import find_raw_names


@pytest.mark.parametrize(
    ("written", "shown"),
    [
        ("ghcr.io/${GITHUB_REPOSITORY}:${{ github.sha }}", "ghcr.io/my-org/shop"),
        ("ghcr.io/${{ github.repository_owner }}/api:latest", "ghcr.io/my-org/api:latest"),
        ("ghcr.io/my-org/shop:pr-${CI_PULL_REQUEST_KEY}", "ghcr.io/my-org/shop:pr-*"),
        ("r.io/api:$(git rev-parse --short=7 ${{ github.sha }})", "r.io/api"),
        ("${{ steps.login.outputs.registry }}/${{ fromJSON(vars.A)['prod'] }}-prod:latest", "*/*-prod:latest"),
        ("${{ steps.meta.outputs.tags }}", "steps.meta.outputs.tags"),
        ("${{ steps.meta.outputs.image }}:latest", "steps.meta.outputs.image:latest"),
        ("ci.yml (push, workflow_dispatch)/deploy", "ci.yml/deploy"),
    ],
)
def test_a_name_has_no_expression(written, shown):
    assert show_name(written, "My-Org/shop") == shown


@pytest.mark.parametrize("code", ["login --token ${{ secrets.TOKEN }}", "image.tag=${TAG}", "$IMAGE", "build (arm64)"])
def test_commands_and_settings_stay_as_written(code):
    assert show_name(code, "my-org/shop") == code


@pytest.fixture(scope="module")
def demo() -> Report:
    return msgspec.json.decode((auditing.ROOT / "reports/demo/report.json").read_bytes(), type=Report)


def test_the_demo_has_no_raw_name(demo):
    assert find_raw_names(demo) == []


def test_the_first_sentence_of_a_fix_has_no_command_of_auditor(demo):
    fixes = [finding.fix for result in demo.results for finding in result.findings]
    fixes += [control.remediation for control in demo.controls.values()]
    assert [fix for fix in fixes if re.search(r"`auditor (?!check`)", re.split(r"\.\s", fix)[0])] == []


def test_only_an_absent_safeguard_is_missing(demo):
    missing = {result.control for result in demo.results if any(finding.missing for finding in result.findings)}
    assert "migrations.contract_documented" in missing
    assert missing.isdisjoint({"signatures.admission_policy", "duties.gate_quorum", "digests.deploy_by_digest"})
