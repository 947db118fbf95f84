"""Other words in the messages change no status, exit code, ID, fingerprint, type of an answer or entry of a baseline."""

import os
import subprocess
import sys

import msgspec
import pytest
from msgspec.structs import replace

from auditor.model.report import Report
from auditor.policy.baseline import with_baseline
from tests.releases import confirmations, rewording
from tests.releases.decisions import Decisions, list_decisions
from tests.releases.documents import STORED

CASES = """
    admission-policy-reaches-production app-pre-commit-ci argo-cd-source-github-com branch-main-bypass
    branch-main-last-push build-yml-build-build cloud-roles-of-shop code-owners credentials-scoped
    deployments-environment description-of-helm-upgrade digests-preflight-match effect-of-acme-actions-build
    entries-of-services-without-an excluded-archived-repositories files-of-pay-live future-leavers gate gocdnext-gates
    job-bot-yml-deploy-starts job-deploy-yml-release-registry job-digest-checks job-disclosures leavers-earlier-runs
    more-yml-go-other-stage permission-members-read-of-the pipeline-starts-sender pipelines-pr-never-publishes plan
    released-version-of-shop released-version-of-shop-2 role-aws-iam-role-deploy rollout-defects ruleset-bypass
    secret-bot-pat-readers tag-creation-vercel unlisted-jobs unsupported-jenkins what-counts-as-a-release
""".split()  # noqa: SIM905 - shorter than a list
ADVICE = "A decision depends on the words of a message. See `Confirmations` in fixtures/formats/README.md."
Audits = dict[str, tuple[Report, Decisions]]
"""Case -> its report, and the decisions of the reworded version."""


@pytest.fixture(scope="module")
def audits(tmp_path_factory: pytest.TempPathFactory) -> Audits:
    scratch = tmp_path_factory.mktemp("reworded")
    confirmations.unpack_cases(STORED / "1.0.0", scratch / "cases")
    cases, output = [scratch / "cases" / name for name in CASES], scratch / "decisions.json"
    for case in cases:
        confirmations.remove_confirmations(case)
    command = [sys.executable, "-m", rewording.__name__, scratch, list_decisions.__module__, output, *cases]
    subprocess.run(command, cwd=rewording.ROOT, env=os.environ | {"XDG_CACHE_HOME": str(scratch)}, check=True)
    reworded = msgspec.json.decode(output.read_bytes(), type=dict[str, Decisions])
    return {case.name: (confirmations.audit_case(case), reworded[case.name]) for case in cases}


def test_no_decision_depends_on_the_wording(audits: Audits) -> None:
    messages = [text for _, reworded in audits.values() for entry in reworded.baseline for text in entry.findings]
    assert sum(rewording.FILLER in text for text in messages) > 0.9 * len(messages) > 0
    for name, (report, reworded) in audits.items():
        original = list_decisions(report)
        assert reworded.statuses == original.statuses, (name, ADVICE)
        assert reworded.fingerprints == original.fingerprints, (name, ADVICE)
        assert reworded.answers == original.answers, (name, ADVICE)
        assert reworded.exit_code == original.exit_code, (name, ADVICE)
        before, after = ([replace(each, findings=[]) for each in side.baseline] for side in (original, reworded))
        assert after == before, (name, ADVICE)
        accepted = with_baseline(report, reworded.baseline)
        assert [line.key for line in accepted.known if line.state != "known"] == [], (name, ADVICE)
        assert accepted.exit_code == with_baseline(report, original.baseline).exit_code, (name, ADVICE)
