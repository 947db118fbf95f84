"""A ✓ needs evidence for each essential part of the service itself."""

import shutil

import pytest
from msgspec.structs import replace

from auditor import api, config
from auditor.analysis.readiness import readiness_of
from auditor.errors import AuditorError
from auditor.model.facts.migrations import SchemaChange
from auditor.policy.baseline import record_findings
from tests.analysis.readiness.teams import DEPLOY, Team, find_row, signs
from tests.auditing import audit, collect, judge

SHOP, WORKFLOW, MANIFEST = "my-org/shop", "my-org/shop/.github/workflows/release.yml", "my-org/gitops/cluster/shop.yaml"
COMMAND = DEPLOY.replace("NAME", "shop")
DIGEST = "@sha256:4c9a75cca717efb68c856f26ba8250737f44e6980d33193c94fa0b8e9cd7618c"
KUBERNETES = "  kubernetes: {manifests: [my-org/gitops/cluster/]}\n"
WORKLOAD = """\
apiVersion: apps/v1
kind: {kind}
metadata: {{name: other, namespace: prod}}
spec:
  selector: {{matchLabels: {{app: other}}}}
  template:
    metadata: {{labels: {{app: other}}}}
    spec: {{containers: [{{name: other, image: "{image}"}}]}}
"""
APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: production, namespace: argocd}
spec:
  destination: {server: "https://kubernetes.default.svc", namespace: prod}
  syncPolicy: {automated: {}}
  source: {repoURL: "https://github.com/my-org/gitops.git", targetRevision: main, path: cluster}
"""
CUSTOM = """\
# METADATA
# title: The platform verifies signatures
# description: An example.
# custom:
#   severity: high
#   aspects: [design]
#   subjects: [repository]
#   per: repository
#   prerequisite: 1
#   essential: [signature_verified]
#   remediation: Turn on `verification`.
#   added_in: 1.0.0
package controls.team.verified

subjects contains id if some id, _ in input.repository

failures contains {"subject": id, "message": "It is off.", "at": each.at} if {
\tsome id, each in input.repository
\teach.path == "elsewhere"
}
"""


@pytest.fixture
def team(tmp_path):
    return Team(tmp_path)


def test_an_application_is_joined_with_its_manifests_and_policies_in_another_repository(team):
    report = audit(team.folder)
    assert signs(report) == {SHOP: "✓✓✓✓✓"}
    row = find_row(report)
    assert {(cell.basis, *cell.proven_by) for cell in row.prerequisites.values()} == {("files", "files")}
    assert "`migrations.contract_documented`" in row.prerequisites["migrations"].note
    assert row.meets_prerequisites
    assert not row.ready  # GitHub was not read


def test_signing_without_an_admission_policy_names_what_was_not_read(team):
    team.edit("auditor.yaml", KUBERNETES, "")
    report = audit(team.folder)
    cell = find_row(report).prerequisites["signatures"]
    assert signs(report) == {SHOP: "?✓✓??"}
    assert cell.parts == {"image_signed": "pass", "signature_verified": "unread"}
    assert cell.reason == "No admission policy was read for the namespace `prod`."
    assert "`sources`" in cell.next_step
    assert "`auditor explain release-workflow admission-policy`" in cell.next_step


def test_each_namespace_of_the_service_needs_admission(team):
    team.edit(WORKFLOW, COMMAND, f"{COMMAND} && {COMMAND}-eu")
    cell = find_row(audit(team.folder)).prerequisites["signatures"]
    assert (cell.mark, cell.reason) == ("unknown", "No admission policy was read for the namespace `prod-eu`.")


def test_a_namespace_without_the_service_keeps_its_findings_in_the_row_of_the_cluster(team):
    team.edit("auditor.yaml", "[prod]", "[prod, open]")
    assert signs(audit(team.folder)) == {SHOP: "✓✓✓✓✓", "default": "✕––!✕"}
    team.configure("services: {my-org/shop: {jobs: [release.yml/deploy], namespaces: [open]}}")
    assert signs(audit(team.folder)) == {SHOP: "✕✓✓!✕"}


def test_a_similar_name_is_no_link(team):
    team.write(
        "my-org/gitops/cluster/other.yaml", WORKLOAD.format(kind="Deployment", image="ghcr.io/my-org/shop-api:1")
    )
    assert signs(audit(team.folder)) == {SHOP: "✓✓✓✓✓", "my-org/gitops": "?✕?✕?"}


def test_each_workload_needs_a_rollout(team):
    team.write(
        "my-org/gitops/cluster/o.yaml", WORKLOAD.format(kind="StatefulSet", image=f"ghcr.io/my-org/shop{DIGEST}")
    )
    cell = find_row(audit(team.folder)).prerequisites["rollouts"]
    assert (cell.mark, cell.reason) == ("partial", "No Rollout or Canary manages StatefulSet `other`.")


def test_each_deployed_image_needs_a_release(team):
    team.edit(MANIFEST, "  strategy:", f"        - {{name: proxy, image: ghcr.io/my-org/proxy{DIGEST}}}\n  strategy:")
    report = audit(team.folder)
    assert signs(report) == {SHOP: "?✓?✓?"}
    assert "`ghcr.io/my-org/proxy`" in find_row(report).prerequisites["signatures"].reason


def test_a_declaration_names_the_image_in_a_variable(team):
    team.edit(WORKFLOW, "ghcr.io/my-org/shop", '"${{ vars.IMAGE }}"')
    report = audit(team.folder)
    assert signs(report)[SHOP] == "?✓✓✓?"
    assert "`images: [ghcr.io/my-org/shop]`" in find_row(report).prerequisites["signatures"].next_step
    team.configure("services: {my-org/shop: {jobs: [release.yml/deploy], images: [ghcr.io/my-org/shop]}}")
    assert signs(audit(team.folder)) == {SHOP: "✓✓✓✓✓"}


def test_a_declaration_removes_no_link(team):
    team.edit("my-org/gitops/cluster/signed.yaml", "Enforce", "Audit")
    team.configure("services: {my-org/shop: {jobs: [release.yml/deploy], images: [], namespaces: []}}")
    assert signs(audit(team.folder)) == {SHOP: "✕✓✓✓✓"}


@pytest.mark.parametrize("setting", ['images: ["ghcr.io/my-org/*"]', 'namespaces: ["prod-*"]'])
def test_a_glob_in_a_declaration_is_rejected_with_its_line(team, setting):
    team.configure(f"services: {{my-org/shop: {{jobs: [], {setting}}}}}")
    with pytest.raises(AuditorError, match=r"auditor.yaml:6.*is not an? "):
        config.load(team.folder / "auditor.yaml")


def test_a_gitops_repository_has_the_releases_of_the_images_that_it_runs(team):
    team.write("my-org/gitops/cluster/application.yaml", APPLICATION)
    assert signs(audit(team.folder)) == {SHOP: "✓✓✓✓✓", "my-org/gitops": "✓✓✓✓✓"}
    team.edit(WORKFLOW, "cosign sign", "echo")
    assert signs(audit(team.folder)) == {SHOP: "✕✓✓✓✓", "my-org/gitops": "✕✓✓✓✓"}


def test_third_party_images_by_digest_prove_nothing(team):
    shutil.rmtree(team.folder / SHOP)
    team.edit("auditor.yaml", "  github_actions: {path: my-org/*/.github/workflows}\n", "")
    team.write("my-org/gitops/cluster/application.yaml", APPLICATION)
    team.write(MANIFEST, WORKLOAD.format(kind="Deployment", image=f"docker.io/library/nginx{DIGEST}"))
    team.edit("auditor.yaml", "ignore: [", "ignore: [rollouts.deployments_forbidden, ")
    report = audit(team.folder)
    assert signs(report) == {"my-org/gitops": "–––––"}
    assert [(row.runs_no_service, row.ready) for row in report.readiness.services] == [(True, False)]


def test_another_platform_has_no_admission_and_no_rollout_to_read(team):
    team.edit("auditor.yaml", KUBERNETES, "")
    team.edit(WORKFLOW, COMMAND, 'gcloud run deploy shop --image "$IMAGE@$DIGEST"')
    assert signs(audit(team.folder)) == {SHOP: "!✓✓!!"}


def test_a_custom_control_supplies_a_part(team):
    team.edit("auditor.yaml", KUBERNETES, "")
    team.write("policies/controls/team/verified.rego", CUSTOM)
    team.configure("policies: [policies]")
    assert signs(api.audit(team.folder, api.Runtime(offline=True))) == {SHOP: "✓✓✓??"}
    team.edit("policies/controls/team/verified.rego", "prerequisite: 1", "prerequisite: 2")
    with pytest.raises(AuditorError, match="needs `prerequisite: 1`"):
        api.audit(team.folder, api.Runtime(offline=True))


@pytest.mark.parametrize(
    ("ignored", "expected"),
    [("signatures.admission_policy", "?✓✓✓✓"), ("migrations.expand_contract", "✓✓?✓✓"), ("rollouts.*", "✓✓✓–✓")],
)
def test_an_ignored_essential_control_gives_no_pass(team, ignored, expected):
    team.edit("auditor.yaml", "ignore: [", f"ignore: [{ignored}, ")
    report = audit(team.folder)
    assert signs(report) == {SHOP: expected}
    assert not find_row(report).meets_prerequisites


def test_accepted_and_postponed_findings_give_no_pass(team):
    team.edit(WORKFLOW, "migrations up", "migrations down")
    evidence = collect(team.folder)
    report = judge(evidence)
    assert signs(report) == {SHOP: "✓✓✕✓✓"}
    cell = find_row(judge(replace(evidence, known=[*record_findings(report).values()]))).prerequisites["migrations"]
    assert (cell.mark, cell.parts["forward_only"]) == ("partial", "accepted")
    team.edit("auditor.yaml", "controls:\n", "controls:\n  advise: [migrations.*]\n")
    report = audit(team.folder)
    assert (signs(report), report.readiness.postponed) == ({SHOP: "✓✓!✓✓"}, ["migrations"])


def test_an_unreadable_workload_affects_each_service_in_the_cluster(team):
    team.write("my-org/gitops/cluster/broken.yaml", "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: [\n")
    assert signs(audit(team.folder)) == {SHOP: "✓?✓?✓"}


def test_a_report_without_the_table_keeps_its_findings_and_has_no_pass(team):
    team.edit(WORKFLOW, "migrations up", "migrations down")
    report = replace(audit(team.folder), readiness=None)
    assert signs(replace(report, readiness=readiness_of(report))) == {SHOP: "??✕??"}


@pytest.mark.parametrize(("severity", "sign"), [("critical", "✕"), ("high", "✕"), ("medium", "!"), ("low", "✓")])
def test_the_severity_of_a_finding_decides_the_mark(team, severity, sign):
    control = CUSTOM.replace("#   essential: [signature_verified]\n", "").replace("==", "!=")
    team.write("policies/controls/team/verified.rego", control.replace("severity: high", f"severity: {severity}"))
    team.configure("policies: [policies]")
    assert signs(api.audit(team.folder, api.Runtime(offline=True)))[SHOP][0] == sign


def test_a_pass_for_migrations_says_that_past_statements_do_not_count(team):
    evidence = collect(team.folder)
    [(name, migration)] = evidence.migration.items()
    change = SchemaChange(at=migration.at, migration=name, change="drop table", object="a", released=True, recent=False)
    past = {f"{name}#drop a": change}
    cell = find_row(judge(replace(evidence, schema_change=past))).prerequisites["migrations"]
    assert cell.mark == "pass"
    assert "released before the audit period do not count" in cell.reason


@pytest.mark.parametrize(
    ("command", "expected"),
    [
        ('kubectl set image deploy/worker "app=$IMAGE@$DIGEST" -n prod', "✓✓✓?✓"),
        (COMMAND.replace("-n prod", "-n ${{ vars.NAMESPACE }}"), "?✓✓✓?"),
    ],
)
def test_a_second_deployment_needs_its_own_evidence(team, command, expected):
    team.edit(WORKFLOW, COMMAND, f"{COMMAND}\n      - run: {command}")
    assert signs(audit(team.folder))[SHOP] == expected


def test_terraform_can_deploy_images(team):
    steps = "runs-on: ubuntu-24.04, environment: production, steps: [{run: terraform apply -auto-approve}]"
    team.write(WORKFLOW, f"on: {{push: {{branches: [main]}}}}\njobs: {{deploy: {{{steps}}}}}\n")
    assert signs(audit(team.folder))[SHOP] == "??✓??"


def test_a_report_with_an_edited_mark_is_rejected(team):
    team.edit(WORKFLOW, "migrations up", "migrations down")
    report = audit(team.folder)
    table = report.readiness.with_cells(lambda cell: replace(cell, mark="pass"))
    table = replace(table, overall=dict.fromkeys(table.overall, "pass"))
    team.write("report.json", api.render(replace(report, readiness=table), "json").decode())
    with pytest.raises(AuditorError, match="`readiness` does not match"):
        api.read_report(team.folder / "report.json")


def test_a_pod_that_kubectl_runs_is_subject_to_admission_control(tmp_path):
    team = Team(tmp_path)
    team.edit(WORKFLOW, "goose -dir migrations up", 'kubectl run once -n prod --rm -i --image "$IMAGE@$DIGEST"')
    marks = find_row(audit(tmp_path)).prerequisites
    assert (marks["signatures"].mark, marks["attestations"].mark) == ("pass", "pass")


def record_baseline(evidence, control):
    """Return the evidence with the findings of one control in the baseline."""
    entries = [each for each in record_findings(judge(evidence)).values() if each.control == control]
    assert entries
    return replace(evidence, known=entries)


def test_an_existing_finding_decides_the_mark_although_other_evidence_is_missing(team):
    team.edit(WORKFLOW, "cosign sign", "echo")
    team.edit("auditor.yaml", KUBERNETES, "")
    evidence = collect(team.folder)
    assert signs(judge(evidence))[SHOP][0] == "✕"

    cell = find_row(judge(record_baseline(evidence, "signatures.release_signs_digest"))).prerequisites["signatures"]

    assert (cell.mark, cell.parts) == ("partial", {"image_signed": "accepted", "signature_verified": "unread"})
    assert cell.reason.endswith("This finding is in the baseline.")


def test_an_existing_finding_hides_no_new_one(team):
    team.write(
        MANIFEST.replace("shop.yaml", "other.yaml"), WORKLOAD.format(kind="Deployment", image="ghcr.io/my-org/shop:1")
    )
    team.edit(WORKFLOW, "app=$IMAGE@$DIGEST", "app=$IMAGE:v1")
    evidence = record_baseline(collect(team.folder), "digests.deploy_by_digest")

    assert signs(judge(evidence))[SHOP][1] == "✕"
