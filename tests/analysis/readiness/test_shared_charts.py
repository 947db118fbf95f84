"""Services whose Applications install one chart with different values."""

import json
import re

import pytest

from auditor.analysis.readiness import matches_results
from tests import real
from tests.analysis.readiness.companies import DIGEST, write, write_company
from tests.analysis.readiness.teams import service_signs
from tests.auditing import audit

CHART = "my-org/platform/charts/app"


def audit_chart(folder, **values):
    """Audit `api` and `cart`, whose workloads have the same name. `values`: those that differ, for each service."""
    real.needs_helm()
    write_company(folder, "monorepo and gitops", {"api": "none", "cart": "none"})
    platform = folder / "my-org/platform"
    rollout = re.sub("image: .*", "image: {{ .Values.image }}", (platform / "cluster/api.yaml").read_text())
    rollout = rollout.replace("name: api", "name: app")
    plain = rollout.partition("  strategy:")[0]
    deployment = plain.replace("argoproj.io/v1alpha1", "apps/v1").replace("Rollout", "Deployment")
    target = "  workloadRef: {kind: Deployment, name: app, scaleDown: progressively}\n"
    reference = re.sub("(?s)  template:.*(?=  strategy:)", target, rollout)
    forms = {
        "rollout": rollout,
        "without steps": f"{plain}  strategy: {{canary: {{}}}}\n",
        "deployment": deployment,
        "reference": f"{deployment}---\n{reference}",
    }
    template = "".join(f'{{{{ if eq .Values.form "{name}" }}}}\n{text}{{{{ end }}}}\n' for name, text in forms.items())
    write(folder, "platform/charts/app/Chart.yaml", "apiVersion: v2\nname: app\nversion: 1.0.0\n")
    write(folder, "platform/charts/app/values.yaml", "image: nginx:1\nform: rollout\n")
    write(folder, "platform/charts/app/templates/app.yaml", template)
    application = (platform / "applications/platform.yaml").read_text()
    for name in ("api", "cart"):
        (platform / f"cluster/{name}.yaml").unlink()
        own = json.dumps({"image": f"ghcr.io/my-org/{name}{DIGEST}", **values.get(name, {})})
        text = application.replace("path: cluster", f"path: charts/app, helm: {{valuesObject: {own}}}")
        write(folder, f"platform/applications/{name}.yaml", text.replace("name: platform", f"name: {name}"))
    if any(each.get("form") == "reference" for each in values.values()):
        ban = platform / "cluster/rollouts.yaml"
        exclusion = "      exclude: {any: [{resources: {kinds: [Deployment], names: [app]}}]}\n"
        ban.write_text(ban.read_text().replace("      validate:", f"{exclusion}      validate:"))
    path = folder / "auditor.yaml"
    path.write_text(path.read_text().replace("sources:\n", f"sources:\n  helm: {{charts: [{{path: {CHART}}}]}}\n"))
    report = audit(folder)
    assert matches_results(report)
    signs = service_signs(report)
    return report, {name: signs[f"my-org/mono:{name}"] for name in ("api", "cart")}


@pytest.mark.parametrize(("faulty", "sound"), [("api", "cart"), ("cart", "api")])
def test_a_tag_affects_only_the_service_that_sets_it(tmp_path, faulty, sound):
    report, signs = audit_chart(tmp_path, **{faulty: {"image": f"ghcr.io/my-org/{faulty}:1"}})
    (index,) = (at for at, each in enumerate(report.results) if each.control == "digests.chart_renders_digest")

    assert signs == {faulty: "✓✕✓✓✓", sound: "✓✓✓✓✓"}
    assert (report.results[index].subject, report.results[index].status) == (CHART, "fail")
    linked = [row.name for row in report.readiness.shown if index in row.prerequisites["digests"].results]
    assert linked == [f"my-org/mono:{faulty}"]


@pytest.mark.parametrize(
    ("sound", "faulty"), [("rollout", "deployment"), ("rollout", "without steps"), ("reference", "deployment")]
)
@pytest.mark.parametrize("names", [("api", "cart"), ("cart", "api")])
def test_a_rollout_counts_only_for_the_service_that_renders_it(tmp_path, names, sound, faulty):
    report, signs = audit_chart(tmp_path, **{names[0]: {"form": sound}, names[1]: {"form": faulty}})
    (cell,) = (row.prerequisites["rollouts"] for row in report.readiness.shown if row.name.endswith(names[1]))

    assert signs == {names[0]: "✓✓✓✓✓", names[1]: "✓✓✓✕✓"}
    assert set(cell.parts.values()) == {"unavailable" if faulty == "deployment" else "fail"}


def test_a_waiver_for_the_chart_affects_only_the_service_with_the_finding(tmp_path):
    audit_chart(tmp_path, cart={"image": "ghcr.io/my-org/cart:1"})
    with (tmp_path / "auditor.yaml").open("a") as file:
        file.write(
            f"waivers:\n  - {{control: digests.chart_renders_digest, subject: {CHART}, reason: The digest comes later.,\n"
            "     items: [container], requested_by: ana, approved_by: ben, expires: 2026-12-31}\n"
        )
    report = audit(tmp_path)
    marks = {row.name: row.prerequisites["digests"].mark for row in report.readiness.shown}

    assert (marks["my-org/mono:api"], marks["my-org/mono:cart"]) == ("pass", "partial")
    assert matches_results(report)
