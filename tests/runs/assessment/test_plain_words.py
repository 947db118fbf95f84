"""No page, table or workbook of a bundle prints the names that only the code and the policies use."""

import html
import io
import re
from typing import get_args

import openpyxl
import pytest

from auditor.evidence.upgrade.runs import upgrade_causes
from auditor.model.assessment import OUTCOMES
from auditor.model.cause import Cause
from auditor.model.comparison import FactChange
from auditor.model.evidence import KINDS
from auditor.model.fact_names import FIELD_NAMES, KIND_NAMES
from auditor.model.register import TestName as RegisterTest
from auditor.runs.bundle import register
from tests import auditing
from tests.reports import minimal
from tests.runs.assessment.stories import JOB, Story
from tests.runs.history.keeping import QUORUM
from tests.runs.register import samples

PLAIN_FIELDS = """
actor administrators_bypass admitted analyses anonymous any_branch approvals approved audits authentication
automatic_runs base branch build_type builder builds bypass bypass_details changed checks code_owners commit commits complete
containers created creator declared default_branch defects differences digest digest_checks disabled_timeouts dry_run
earlier_uses early_approvals entries environment exposure exposures failure_policy first_weight fixes freezes gates groups
ignored image images in_force inherited inputs keys label last_push_approvals mark matched merged_by metrics missed missing name
not_counted not_in_force notifications number on other_reviews paths people pipeline platforms predicate problems product
production_credentials pull_request_definitions pull_requests quorum release_tags released releases remaining renewed_by
replicas required reviews scans schedules secrets signer size source started_by state steps strategy tag_creations tagged
team_approvals title unattended unprotected unrestricted unused uploads verified version written
""".split()  # noqa: SIM905 - a list of words
INTERNAL = [
    *("smokes", "touches", "attests", "federation trust", "lets past", "not asked", "nothing in scope"),
    *(name for name in OUTCOMES if name != "waived"),
    *(name for name in (*KINDS, *FIELD_NAMES, *get_args(RegisterTest), "not_applicable") if "_" in name),
]


def read_text(path, data):
    if path.endswith(".xlsx"):
        book = openpyxl.load_workbook(io.BytesIO(data))
        return "\n".join(str(cell) for sheet in book for row in sheet.values for cell in row)
    text = data.decode()
    return html.unescape(re.sub(r"(?s)<(style|script).*?</\1>|<[^>]+>", " ", text)) if path.endswith(".html") else text


def test_each_field_that_a_control_reads_has_a_plain_name():
    """Add a new field to FIELD_NAMES, or to PLAIN_FIELDS if an assessor understands it."""
    reads = {name for control in auditing.library().controls.values() for name in control.reads}
    fields = {name.split(".")[1] for name in reads if "." in name}
    assert len(fields) > 100
    assert fields - FIELD_NAMES.keys() - set(PLAIN_FIELDS) == set()
    assert KIND_NAMES.keys() <= set(KINDS)


def test_a_changed_fact_is_described_in_words():
    change = FactChange(kind="federation_trust", id="a", field="smokes", before="[]", after="[{}]")
    assert change.describe(str) == "cloud trust policy a changed (smoke tests)"


@pytest.mark.parametrize(
    ("stored", "shown"),
    [
        ("Job `a` changed (smokes)", "Job `a` changed (smoke tests)"),
        ("Exemption `a` changed (lets past: from `1` to `2`)", "changed (exempted resources: from `1` to `2`)"),
        ("Federation trust `a` was added", "Cloud trust policy `a` was added"),
    ],
)
def test_no_page_prints_internal_names(tmp_path, stored, shown):
    """Runs of earlier releases store their causes with these names."""
    story = Story(tmp_path / "store")
    controls = {QUORUM: minimal.control(QUORUM)}
    story.run(2, "pass", controls=controls)
    [cause] = upgrade_causes([{"kind": "file", "text": stored}])
    story.run(3, "fail", controls=controls, causes=[Cause(**cause, results=[(QUORUM, "design", JOB)])])
    changes = samples.build(samples.reading(samples.change(checks=[samples.check("failed")]), samples.change(11)))
    files = {**story.files(register=changes), **register.render(changes)}
    texts = {path: read_text(path, data) for path, data in files.items() if not path.endswith(".json")}
    assert shown in texts["evidence.xlsx"]
    internal = re.compile(rf"(?<![\w.])({'|'.join(INTERNAL)})\b")
    assert {path: found for path, text in texts.items() if (found := internal.findall(text))} == {}


def test_a_deployed_change_is_not_called_unreleased():
    """Many teams deploy each merge, and create no releases."""
    changes = samples.build(samples.reading(samples.change(10), samples.change(12)))
    page = read_text("register.html", register.render(changes)[register.PATHS["html"]])
    assert [bool(row.deployments) for row in changes.rows] == [True, False]
    assert re.findall("no release|not released yet", page) == ["no release", "not released yet"]
