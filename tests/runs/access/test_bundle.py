"""Reviews and leavers from the fake server, in an evidence bundle that is verified."""

import re

import pytest

from auditor import api
from auditor.runs.bundle import verifying
from tests.runs.assessment.workbooks import select
from tests.runs.bundle.making import read_zip
from tests.servers.github.world import Key

pytestmark = pytest.mark.usefixtures("any_audit_saves")


@pytest.mark.slow
@pytest.mark.parametrize("pseudonyms", [False, True])
def test_the_bundle_shows_when_a_leaver_lost_account_and_key(organization, tmp_path, pseudonyms):
    organization.pay.keys = [Key("Build server", 1, read_only=False, added_by="sam")]
    organization.audit("11-01")
    organization.review("11-02", sam="decision: remove, by: ada, reason: Sam leaves")
    organization.scope = {"leavers": {"sam": "2026-11-02"}}
    organization.remove("sam")
    organization.audit("11-03")
    organization.pay.keys = []
    organization.audit("11-04")

    path = tmp_path / "evidence.zip"
    api.export(path, api.Runtime(jobs=1), store=organization.folder / "runs", pseudonyms=pseudonyms)

    files = read_zip(path.read_bytes())
    [(name, *leaver)] = select(files, "leavers", "Name", "Last seen", "Proven on", "Proven in run")
    assert leaver == ["2026-11-03", "2026-11-04", "3"]
    assert select(files, "access-reviews", "Reviewed on", "Result") == [("2026-11-02", "complete")]
    assert select(files, "review-decisions", "Name", "Removal", "Proven in run")[0] == (name, "proven", "3")
    [(reviewers,)] = select(files, "access-reviews", "Reviewers")
    assert (reviewers.count(", "), reviewers.count(" (no known account)")) == (1, 1)
    workbook = b"".join(read_zip(files["evidence.xlsx"]).values())
    assert (b"has_leavers" in workbook, b"The list of leavers was added" in workbook) == (False, True)
    periods = select(files, "access", "Name", "Last seen", "Afterwards")
    assert [row[1:] for row in periods if row[0] == name] == [("2026-11-01", "changed"), ("2026-11-03", "removed")]
    texts = b"\n".join(data for file, data in files.items() if file.endswith((".csv", ".html")))
    assert bool(re.search(rb"(?i)\b(sam|ada|maria|build server)\b", texts)) != pseudonyms
    states = {check.what: check.state for check in verifying.verify(path, verifying.TrustAnchors()).checks}
    assert (states["judgement"], states["pages"]) == ("proven", "proven")
