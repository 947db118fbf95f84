"""A value that is still the placeholder of an example gives no passed result."""

import re

import pytest

from auditor.analysis.oidc_subjects import write_subject
from auditor.evidence.placeholders import find_in_value
from auditor.model.facts.federation import SubjectTemplate
from tests import auditing

ANALYSIS, TEMPLATE = "rollouts.analysis_can_fail", "cluster/error-rate.yaml"
PIPELINE, WORKFLOW = ".gocdnext/prod.yaml", "my-org/pay/.github/workflows/production.yml"
KEY = "(?s)-----BEGIN.*?END PUBLIC KEY-----"
CASES = [
    ("rollouts", TEMPLATE, "(?s)query: .*", 'query: "..."', ANALYSIS),
    ("rollouts", TEMPLATE, 'app="app"', 'app="FILL_IN_NAME"', ANALYSIS),
    ("cluster-live", "answers.yaml", "prometheus.monitoring", "FILL_IN_HOST", ANALYSIS),
    ("flagger", "cluster/latency.yaml", "prometheus.monitoring", "FILL_IN_HOST", ANALYSIS),
    ("helm", "charts/my-app/templates/analysis-template.yaml", "query: .*", 'query: {{ "..." | quote }}', ANALYSIS),
    ("helm", "charts/my-app/values.yaml", "/my-app", "/FILL_IN_NAME", "digests.chart_renders_digest"),
    ("rollouts", "cluster/app.yaml", r"sha256:\w+", "sha256:FILL_IN_DIGEST", "digests.workloads_by_digest"),
    ("kyverno", "cluster/signed.yaml", KEY, "FILL_IN_PUBLIC_KEY", "signatures.trust_anchor"),
    ("kyverno", "cluster/signed.yaml", KEY, "-----BEGIN PUBLIC KEY-----...", "signatures.trust_anchor"),
    (
        "kyverno",
        "cluster/attested.yaml",
        "https://builder.example/agent",
        "FILL_IN_BUILDER",
        "attestations.builder_pinned",
    ),
    (
        "flow",
        ".gocdnext/release.yaml",
        "https://gocdnext.example.com/builders/gocdnext-agent",
        "FILL_IN_BUILDER",
        "attestations.provenance_attested",
    ),
    ("flow", PIPELINE, r"18e5a97c\w+", "<64 hexadecimal digits>", "rollouts.watched"),
    ("flow", PIPELINE, "ghcr.io/my-org/release-tools.*", "FILL_IN_IMAGE", "rollouts.watched"),
    ("flow", PIPELINE, "https://my-app.example.com/healthz", "FILL_IN_URL", "rollouts.smoke_and_rollback"),
    (
        "github-actions",
        WORKFLOW,
        "https://pay.example.com/healthz",
        "\\\\\n            https://pay.example.com/FILL_IN_NAME",
        "rollouts.smoke_and_rollback",
    ),
]


@pytest.mark.parametrize(("base", "file", "pattern", "placeholder", "control"), CASES)
def test_a_placeholder_gives_no_pass(tmp_path, base, file, pattern, placeholder, control):
    path = auditing.lay(auditing.FIXTURES / "base" / base, None, tmp_path / "my-app") / file
    path.write_text(re.sub(pattern, placeholder, path.read_text()))
    assert {result.status for result in auditing.audit_control(tmp_path / "my-app", control)} & {"fail", "unknown"}


@pytest.mark.parametrize(
    "value",
    [
        'up{code=~"..."}',
        "up # FILL_IN_QUERY",
        "FILL_IN_REGION",
        "up #FILL_IN_QUERY",
        "id = 1 // FILL_IN_ID",
        "FILL_IN",
        "go test ./...",
    ],
)
def test_similar_values_are_no_placeholders(value):
    assert not find_in_value(value)


@pytest.mark.parametrize(("claim", "ref"), [("repository_id", ""), ("context", "refs/heads/FILL_IN_BRANCH")])
def test_the_placeholders_of_an_advised_subject_are_found(claim, ref):
    assert find_in_value(write_subject("o/r", SubjectTemplate(repository="o/r", claims=[claim]), ref=ref))
