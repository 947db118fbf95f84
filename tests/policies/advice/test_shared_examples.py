"""The examples in policies/lib/examples are the same in fixes and in METADATA, and fit the way in which a team signs."""

import json
import re
from textwrap import indent

import pytest
import yaml

from auditor.errors import AnnotationError
from auditor.policy import library, testing
from auditor.policy.metadata.shared_examples import SharedExamples
from tests import auditing
from tests.helpers.pasting import fill_in
from tests.policies.advice.remediations import VALUES

MODULES = auditing.library().modules
EXAMPLES = SharedExamples(MODULES)
ORDERS = auditing.FIXTURES / "demo/my-org/orders"
WORKFLOW = """\
on: {push: {%s}}
jobs:
  build:
    runs-on: ubuntu-latest
    environment: production
    permissions: {id-token: write, packages: write}
    steps:
      - {id: push, uses: docker/build-push-action@v6, with: {push: true, tags: "ghcr.io/acme/web:${{ github.sha }}"}}
      - uses: sigstore/cosign-installer@v4
      - run: cosign sign --yes %s ghcr.io/acme/web@${{ steps.push.outputs.digest }}
        env: {KEY: "${{ secrets.SIGNING_KEY }}"}
"""


def test_metadata_has_the_text_that_the_engine_computes():
    references = sorted(set(re.findall(r"(?m)^#.*: (data\.lib\.examples\.\S+)$", "\n".join(MODULES.values()))))
    tests = "package lib.same_test\n"
    for number, reference in enumerate(references):
        text = EXAMPLES.render(reference).removesuffix("\n")
        assert not re.search(r"<[a-z_]+>", text)
        lines = json.dumps([line.strip() for line in text.split("\n")], indent=1)
        computed = f'split(data.lib.examples.slots.fill({reference}, {{}}), "\\n")'
        tests += f"test_{number} if [trim_space(line) | some line in {computed}] == {lines}\n"
    modules = {path: source for path, source in MODULES.items() if "/examples/" in path}
    outcomes = testing.run_tests(modules | {"policies/lib/same_test.rego": tests}, b"{}")
    assert references
    assert [each.passed for each in outcomes] == [True] * len(references)


@pytest.mark.parametrize("source", ["", "\nimage := `x`" + '\nlong := concat("\\n", [missing])'])
def test_a_missing_example_is_an_error_of_its_control(source):
    path = "policies/controls/digests/chart_renders_digest.rego"
    with pytest.raises(AnnotationError, match="not an example"):
        library.load_stored(
            {path: MODULES[path], "policies/lib/examples/workloads.rego": "package lib.workloads" + source}
        )


def test_the_release_guide_agrees_with_the_examples():
    """`orders` has the same limits, rollback window, policy settings and versions of tools."""
    analysis, rollout = yaml.safe_load_all((ORDERS / "../../rendered/orders.yaml").read_text().rpartition("---")[0])
    text = EXAMPLES.render("workloads.canary").replace("my-app", "orders").replace('"prod"', '"default"')
    canary, template = yaml.safe_load_all(fill_in(text, VALUES))
    limits = [each["spec"]["metrics"][0] | {"provider": None} for each in (analysis, template)]
    assert limits[0] == limits[1]
    assert rollout["spec"]["rollbackWindow"] == canary["spec"]["rollbackWindow"]
    policy = next(yaml.safe_load_all((ORDERS / "cluster/admission-policy.yaml").read_text()))["spec"]
    advised = yaml.safe_load(EXAMPLES.render("admission.signed_keyless"))["spec"]
    for key in ("evaluation", "webhookConfiguration"):
        assert policy[key] == advised[key]
    workflows = "".join(file.read_text() for file in ORDERS.glob(".github/**/*.yml"))
    steps = "".join(EXAMPLES.render(f"github_actions.{name}") for name in ("preflight", "sbom_in_build", "staging"))
    assert [pin for pin in re.findall(r"[0-9a-f]{40,}|download/\S+", steps) if pin not in workflows] == []


def test_each_policy_in_the_reference_only_warns():
    examples = [text for each in auditing.library().controls.values() for text in each.remediation_examples.values()]
    policies = [yaml.safe_load(text)["spec"] for text in examples if re.search(r"(?m)^kind: \w+Policy$", text)]
    assert {str(each.get("validationActions") or each["mode"]) for each in policies} == {"['Audit', 'Warn']", "warn"}
    assert "Fail" not in {each.get("failurePolicy") for each in policies}


def write_team(folder, options, start="branches: [main]"):
    (folder / ".github/workflows").mkdir(parents=True)
    (folder / ".github/workflows/release.yml").write_text(WORKFLOW % (start, options))
    (folder / "policy.yaml").write_text(EXAMPLES.render("admission.rollouts_only"))
    (folder / "auditor.yaml").write_text(
        "scope: {production: {namespaces: [prod], environments: [production], images: ['ghcr.io/acme/*']}}\n"
        "sources: {repository: {path: .}, github_actions: {path: .github/workflows},\n"
        "  kubernetes: {manifests: [policy.yaml]}}\n"
    )


@pytest.mark.parametrize(
    ("options", "start", "expected"),
    [
        ("", "branches: [main]", "/.github/workflows/release.yml@refs/heads/main"),
        ("", "tags: ['v*']", r"/FILL_IN_REPOSITORY/\.github/workflows/release\.yml@refs/tags/v.+$'"),
        ("--key env://KEY", "branches: [main]", "FILL_IN_PUBLIC_KEY"),
    ],
)
def test_the_policy_trusts_the_signer_of_the_team(tmp_path, options, start, expected):
    write_team(tmp_path, options, start)
    [result] = auditing.audit_control(tmp_path, "signatures.admission_policy")
    assert expected in result.findings[0].example


@pytest.mark.parametrize("control", ["attestations.sbom_attested", "attestations.provenance_attested"])
@pytest.mark.parametrize(
    ("options", "expected"),
    [("--key env://KEY", "secrets.SIGNING_KEY"), ("--new-bundle-format=false", "--new-bundle-format=false")],
)
def test_attestations_have_the_key_and_format_of_the_signature(tmp_path, control, options, expected):
    write_team(tmp_path, options)
    [result] = auditing.audit_control(tmp_path, control)
    values = VALUES | {"IMAGE_NAME": "ghcr.io/acme/web"}
    steps = yaml.safe_load(fill_in(result.findings[0].example, values))["jobs"]["build"]["steps"]
    assert expected in str(steps)
    with (tmp_path / ".github/workflows/release.yml").open("a") as workflow:
        workflow.write(indent(yaml.safe_dump(steps), "      "))
    assert [each.status for each in auditing.audit_control(tmp_path, control)] == ["pass"]


def test_the_digest_check_for_a_workflow_is_complete(tmp_path):
    write_team(tmp_path, "")
    workflow = yaml.safe_load(fill_in(EXAMPLES.render("github_actions.preflight"), VALUES))
    job = workflow["jobs"]["deploy"] | {"runs-on": "ubuntu-latest", "environment": "production"}
    job["steps"].append({"run": "helm upgrade web web -n prod --set image.digest=${{ steps.released.outputs.digest }}"})
    text = yaml.safe_dump({"on": "workflow_dispatch", "jobs": {"deploy": job}})
    (tmp_path / ".github/workflows/release.yml").write_text(text)
    assert [each.status for each in auditing.audit_control(tmp_path, "digests.preflight_match")] == ["pass"]
