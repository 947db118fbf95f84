"""Which services a finding of the demo affects."""

import pytest

from auditor.analysis.joined_findings import join_sides
from auditor.reports.html.affected import AffectedRows
from tests import regenerate


@pytest.fixture(scope="module")
def demo():
    return join_sides(regenerate.demo())


@pytest.mark.parametrize(
    ("control", "subject", "expected"),
    [
        ("branches.no_bypass", "my-org/shop@main", "shop"),
        ("digests.running_by_digest", "production/prod/Deployment/pay-debug", "pay"),
        ("signatures.admission_policy", "production/prod|", "mail pay"),
        ("signatures.running_images_signed", "organization/image/ghcr.io/my-org/shop", "shop"),
        ("audit.cluster_matches_files", "production/ClusterPolicy/", "mail orders pay shop"),
        ("access.two_factor", "organization/", "mail orders pay shop site"),
        ("audit.waivers_sound", "organization/", ""),
    ],
)
def test_finding_affects_the_services_that_depend_on_its_resource(demo, control, subject, expected):
    affected = AffectedRows(demo, demo.readiness.shown)
    findings = (each for each in demo.results if each.status == "fail" and each.control == control)
    group = int(affected.format_groups([next(each for each in findings if each.subject.startswith(subject))]))
    names = sorted(name.removeprefix("my-org/") for name, groups in affected.groups.items() if group in groups)
    assert names == expected.split()
