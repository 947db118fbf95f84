"""A team accepts the approvals of a program: its waiver, and the marks in the register and in the bundle."""

import csv
import io
import json

import msgspec
import pytest

from auditor.browser import tables
from auditor.model.configuration import WaiverSpec
from auditor.model.register import Register
from auditor.reports.common.register import programs, render
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.bundle.registers import export
from tests.runs.register.samples import approvals, at, build, change, reading, review
from tests.servers.github import compliant, history
from tests.servers.github.server import GitHub
from tests.servers.github.world import App

pytestmark = pytest.mark.usefixtures("any_audit_saves")

# ruff: noqa: F811

STAMP, CONTROL = "stamp[bot]", "duties.changes_reviewed"
WAIVER = {
    "control": CONTROL,
    "reason": "Low risk",
    "requested_by": "cleo",
    "approved_by": "dina",
    "expires": "2027-01-30",
}


@pytest.mark.parametrize(
    ("reviews", "keys", "status"),
    [
        ([review(STAMP)], {"approvers": ["Stamp*"]}, "waived"),
        ([review(STAMP)], {"authors": ["ann"]}, "waived"),
        ([review(STAMP)], {"authors": ["ben"]}, "fail"),
        ([review(STAMP)], {"subjects": ["my-org/shop@*"]}, "fail"),
        ([review(STAMP, at(11))], {}, "fail"),
        ([review("ann")], {}, "fail"),
        ([], {}, "fail"),
    ],
)
def test_a_waiver_needs_the_approval_of_a_program_before_the_merge(reviews, keys, status):
    waiver = WaiverSpec(**WAIVER | {"approvers": ["*"]} | keys)
    [row] = build(reading(change(approvals=approvals(*reviews))), waivers=[waiver]).rows
    assert row.tests["approved"].status == status


def test_each_format_marks_programs_and_states_the_filter():
    written = change(7, approvals=approvals(review(), authors=["renovate[bot]"]))
    register = build(
        reading(written, change(8, approvals=approvals(review(STAMP))), change(9, approvals=None), change())
    )
    selected = {role: [row.number for row in programs.select(register, role).rows] for role in programs.LABELS}
    assert selected == {"wrote": [7, 9], "approved": [8, 9], "any": [7, 8, 9]}
    rows = list(csv.DictReader(io.StringIO(render(register, "csv").decode())))
    assert (rows[0]["program_writers"], rows[1]["program_approvers"]) == ("renovate[bot]", STAMP)
    assert b"#8 (2026-06-08): Approved by stamp[bot]." in render(register, "text")
    assert b"Written or approved by a program: 2</option>" in render(register, "html")
    assert b"Only changes that were written by a program" in render(programs.select(register, "wrote"), "html")
    table = tables._register_tables(register)["Register"]
    assert table.search("by a program") == [0, 1]
    assert "wrote 1 change (renovate[bot]: 1) and approved 1 change (stamp[bot]: 1)" in table.description


def test_the_push_of_a_program_is_marked():
    [row] = build(reading(change(number=0, entered="push", approvals=approvals(authors=[STAMP])))).rows
    assert row.program_writers == [STAMP]


def test_audit_register_and_bundle_agree_on_a_waiver_for_approvers(auditor, monkeypatch, tmp_path):
    world = compliant.world()
    repository, expected = world.repositories["my-org/pay"], {}
    for number, slug in enumerate(("stamp", "other")):
        world.apps[slug] = App(slug, 8000 + number, "my-org", {"pull_requests": "write"})
    for day, (reviewer, is_stale) in enumerate([(STAMP, False), (STAMP, True), ("other[bot]", False), ("", False)], 19):
        pull = history.propose(repository, "bo", "feat: x", {"x": b"%d" % day}, f"2026-11-{day}T09:00:00Z")
        if reviewer:
            history.review(repository, pull, reviewer, f"2026-11-{day}T10:00:00Z")
        if is_stale:
            history.amend(repository, pull, "bo", {"y": b"1"}, f"2026-11-{day}T11:00:00Z")
        merged = history.merge(repository, pull, "bo", f"2026-11-{day}T13:00:00Z")
        expected[merged.sha[:12]] = "fail" if expected else "waived"
    monkeypatch.setenv("GITHUB_TOKEN", compliant.ADMINISTRATOR)
    options = ("--as-of", world.now, "--format", "json")
    with GitHub(world, checked=False) as github:
        settings = {
            "organization": "my-org",
            "sources": {"github": {"api_url": github.url, "repositories": ["my-org/pay"]}},
            "store": {"place": "store"},
            "controls": {"select": [CONTROL, "audit.waivers_sound"]},
            "waivers": [WAIVER | {"approvers": [STAMP]}],
        }
        (tmp_path / "auditor.yaml").write_bytes(msgspec.yaml.encode(settings))
        register = msgspec.json.decode(auditor("changes", "--since", "9d", *options).out, type=Register)
        results = json.loads(auditor("audit", *options, "--format", "html=report.html").out)["results"]
    assert {each["subject"][-12:]: each["status"] for each in results if each["status"] != "pass"} == expected
    assert {row.commit[:12]: row.tests["approved"].status for row in register.rows[-4:]} == expected
    assert "for changes that stamp[bot] approved" in (tmp_path / "report.html").read_text()
    assert len(json.loads(auditor("changes", "--offline", "--program", "approved", *options).out)["rows"]) == 3
    assert auditor("changes", "--offline", "--program", "any", "--sample", "1").code == 2
    assert b"approved 3 changes (stamp[bot]: 2, other[bot]: 1)" in export(auditor, tmp_path)["index.html"]
    checks = json.loads(auditor("verify", "evidence.zip", "--format", "json").out)["checks"]
    assert {"register", "pages", "judgement"} <= {each["what"] for each in checks if each["state"] == "proven"}
