"""A control is not applicable to the resources of a service whose process is not in its METADATA."""

import msgspec
import pytest
from msgspec.structs import replace

from auditor import api
from auditor.errors import AnnotationError
from auditor.model.configuration import Known, ServiceEntry, WaiverSpec
from auditor.model.gap import Gap
from auditor.policy import catalogue
from auditor.policy.metadata.annotations import control_of
from auditor.policy.scaffold import scaffold
from tests import auditing
from tests.collect.resolve.services.organization import PAY, collect, pipeline
from tests.reports.text.screens import flat, screen

MANUAL = "pipelines.production_manual_only"
SHOP = "my-org/shop"


@pytest.fixture(scope="module")
def mixed(tmp_path_factory):
    """Two services that deploy each merge. Only `pay` has the process `reviewed`."""
    (content,) = pipeline().values()
    files = pipeline() | {"shop/.gocdnext/main.yaml": content}
    services = {PAY: {"jobs": ["main/deploy"], "process": "reviewed"}}
    return collect(tmp_path_factory.mktemp("mixed"), files, services=services)


def statuses(report, control=MANUAL):
    return {result.subject: result.status for result in report.results if result.control == control}


def test_one_audit_has_both_processes(mixed):
    report = auditing.judge(mixed)
    assert statuses(report) == {f"{PAY}#main": "not_applicable", f"{SHOP}#main": "fail"}
    assert statuses(report, "duties.production_gated") == {
        f"{PAY}#main/deploy": "unknown",
        f"{SHOP}#main/deploy": "fail",
    }
    assert (report.controls[MANUAL].processes, report.controls[MANUAL].population.count) == (["gated"], 1)
    assert report.controls["duties.production_gated"].processes is msgspec.UNSET
    result = next(result for result in report.results if result.key == (MANUAL, "design", f"{PAY}#main"))
    assert result.about == "The process is `reviewed`, and this control applies only to `gated`."
    assert f"{MANUAL} {PAY}#main (the process is reviewed)" in flat(screen(report, verbose=1))
    assert f"{PAY}#main (the process is reviewed)" in api.render(report, "html").decode()


def test_a_gap_affects_only_services_that_the_control_applies_to(mixed):
    gaps = [Gap("pipeline", f"{name}#other", "Unread.", "test.unread") for name in (PAY, SHOP, "elsewhere/api")]
    found = statuses(auditing.judge(replace(mixed, gaps=[*mixed.gaps, *gaps])))
    assert [found[gap.path] for gap in gaps] == ["not_applicable", "unknown", "unknown"]


def test_a_control_for_no_service_needs_no_source(mixed):
    control = "duties.approvers_staffed"
    assert auditing.judge(mixed).controls[control].missing
    report = auditing.judge(replace(mixed, scope=replace(mixed.scope, process="reviewed")))
    assert not report.controls[control].missing
    assert [(r.status, r.process) for r in report.results if r.control == control] == [("not_applicable", "reviewed")]


def test_waivers_and_existing_findings_cause_no_new_finding(mixed):
    subject = f"{PAY}#main"
    waiver = WaiverSpec(
        control=MANUAL, subject=subject, reason="Plan", requested_by="ana", approved_by="ben", expires="2027-03-01"
    )
    known = [Known(control=MANUAL, aspect="design", subject=subject, findings=[], since="2026-01-01")]
    report = auditing.judge(replace(mixed, configuration=replace(mixed.configuration, waivers=[waiver]), known=known))
    assert [line.state for line in (*report.waivers, *report.known)] == ["in force", "mended"]


def custom_control(folder, processes):
    policy, _ = scaffold("team.images", folder)
    policy.write_text(policy.read_text().replace("[gated, reviewed]", processes))
    return policy


def test_a_custom_control_names_its_process(mixed, tmp_path):
    custom_control(tmp_path, "[reviewed]")
    scope = replace(mixed.scope, services={"my-org/p*": ServiceEntry(process="reviewed")})
    report = auditing.judge(replace(mixed, scope=scope), folders=(tmp_path,))
    assert statuses(report, "team.images") == {f"{PAY}#main/deploy": "pass", f"{SHOP}#main/deploy": "not_applicable"}
    control = auditing.library(tmp_path).controls["team.images"]
    assert "(only process `reviewed`)" in catalogue.text([control], None)
    assert "only to services with the process `reviewed`" in catalogue.explain(control)


@pytest.mark.parametrize(("processes", "message"), [("[reveiwed]", "Did you mean `reviewed`"), ("[]", "must contain")])
def test_a_bad_process_is_an_error(tmp_path, processes, message):
    source = custom_control(tmp_path, processes).read_text()
    with pytest.raises(AnnotationError, match=message) as error:
        control_of("images.rego", source)
    line = source.splitlines().index(f"#   processes: {processes}") + 1
    assert str(error.value).startswith(f"images.rego:{line}:")
