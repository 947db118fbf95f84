"""What holds for the table of services in the example organization and in every base."""

import pytest
from msgspec.structs import replace

from auditor.analysis.readiness import TableOfServices
from auditor.model.control import PREREQUISITE_FAMILIES
from auditor.model.evidence import KINDS
from tests import auditing
from tests.analysis.readiness.teams import Team, find_row, signs

BASES = sorted(path.name for path in (auditing.FIXTURES / "base").iterdir())
ADMISSION = (
    "admission_policy verify_rule attestor exemption admission_coverage attestation_coverage required_attestation"
)
PIPELINES = "pipeline_file pipeline job gate quorum_override"
REGISTRY = "image image_signature image_attestation"
WORKLOADS = "chart workload rollout analysis"
SOURCES = {
    ADMISSION: ["signatures", "attestations"],
    f"{PIPELINES} {REGISTRY}": ["signatures", "attestations"],
    f"{PIPELINES} {WORKLOADS}": ["digests"],
    "migration_folder migration schema_change": ["migrations"],
    WORKLOADS: ["rollouts"],
}
"""The fact types of all sources of an essential part -> the prerequisites that need it."""


@pytest.fixture(scope="module", params=["demo", *BASES])
def audited(request, tmp_path_factory):
    if request.param == "demo":
        evidence = auditing.demo()
    else:
        base = auditing.FIXTURES / "base" / request.param
        evidence = auditing.collect(auditing.lay(base, None, tmp_path_factory.mktemp("base") / "my-app"))
    return evidence, auditing.judge(evidence)


def describe(report, name):
    """Return a row with the keys of its results instead of their positions."""
    table = report.readiness.with_cells(lambda c: replace(c, results=[report.results[i].key for i in c.results]))
    return find_row(replace(report, readiness=table), name)


@pytest.mark.parametrize("audited", ["demo"], indirect=True)
def test_only_orders_is_ready_in_the_example_organization(audited):
    report = audited[1]
    expected = {"mail": "✕✓–✕✕", "shop": "✕✕✕✕✕", "pay": "✕✕✓✕✓", "site": "–––––", "orders": "✓✓✓✓✓"}
    assert signs(report) == {f"my-org/{name}": marks for name, marks in expected.items()}
    assert [row.name for row in report.readiness.rows if row.ready] == ["my-org/orders"]


def test_each_failure_of_a_prerequisite_is_in_a_row(audited):
    """The bases have no failures, so the test also lets every result fail."""
    evidence, original = audited
    failed = [each if each.status == "not_applicable" else replace(each, status="fail") for each in original.results]
    for report in (original, TableOfServices(original, evidence).add_table(replace(original, results=failed))):
        for index, result in enumerate(report.results):
            control = report.controls[result.control]
            if result.status == "fail" and control.prerequisite and not result.repeats:
                cells = (
                    row.prerequisites[PREREQUISITE_FAMILIES[control.prerequisite]] for row in report.readiness.rows
                )
                marks = {cell.mark for cell in cells if index in cell.results}
                assert marks, result.key
                assert control.severity == "low" or marks <= {"fail", "unknown", "partial"}, result.key


def test_removing_the_source_of_an_essential_part_never_leaves_or_gives_a_pass(audited):
    evidence, original = audited
    for kinds, families in SOURCES.items():
        empty = {kind: {} for kind in kinds.split() if getattr(evidence, kind) or getattr(evidence.live, kind)}
        without = replace(evidence, live=replace(evidence.live, **empty), **empty)
        for row in (auditing.judge(without) if empty else original).readiness.rows:
            assert "pass" not in {row.prerequisites[family].mark for family in families}, (kinds, row.name)


@pytest.fixture(scope="module")
def unrelated(tmp_path_factory):
    team = Team(tmp_path_factory.mktemp("unrelated"))
    team.add_service("blog")
    team.edit("my-org/blog/.github/workflows/release.yml", "cosign", "echo")
    return auditing.collect(team.folder)


def test_adding_an_unrelated_service_changes_no_other_service(audited, unrelated):
    evidence, before = audited
    added = {
        kind: {**getattr(evidence, kind), **{k: v for k, v in getattr(unrelated, kind).items() if "my-org/blog" in k}}
        for kind in KINDS
    }
    containers, sources = evidence.containers | {"my-org/blog": "repository"}, {**unrelated.sources, **evidence.sources}
    after = auditing.judge(replace(evidence, containers=containers, sources=sources, **added))
    assert "my-org/blog" in signs(after)
    for row in before.readiness.rows:
        if row.kind == "service" or "pass" in {cell.mark for cell in row.prerequisites.values()}:
            assert describe(after, row.name) == describe(before, row.name)


def test_a_failing_neighbor_in_the_same_namespace_changes_no_other_row(tmp_path):
    team = Team(tmp_path)
    before = auditing.audit(tmp_path)
    team.add_service("blog")
    team.edit("my-org/blog/.github/workflows/release.yml", "cosign", "echo")
    team.edit("my-org/gitops/cluster/blog.yaml", "error-rate", "missing")
    after = auditing.audit(tmp_path)
    assert signs(after) == {"my-org/blog": "✕✓✓✕✕", "my-org/shop": "✓✓✓✓✓"}
    assert describe(after, "my-org/shop") == describe(before, "my-org/shop")
