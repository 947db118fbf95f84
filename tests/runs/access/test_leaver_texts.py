"""What the command and the evidence bundle state about a leaver who keeps a deploy key."""

import pytest

from auditor import api
from auditor.api.access import finish_access, select_access
from auditor.api.store.access_changes import AccessPeriod
from tests.runs.bundle.making import read_zip
from tests.servers.github.world import Key

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("any_audit_saves")]


def export_page(organization, path):
    api.export(path, api.Runtime(jobs=1), store=organization.folder / "runs")
    return read_zip(path.read_bytes())["index.html"].decode()


def test_the_changes_of_a_person_include_a_key_that_was_removed_later(organization):
    organization.pay.keys = [Key("Build server", 1, read_only=False, added_by="sam")]
    organization.audit("11-01")
    organization.remove("sam")
    organization.audit("11-03")
    organization.pay.keys = []
    organization.audit("11-04")

    period = AccessPeriod("2026-11-01", None, None, api.Runtime(config=organization.folder / "auditor.yaml"))

    def removals(name):
        return [(one.account, one.gone_in) for one in period.add_changes(select_access(period.report, name)).changes]

    assert removals("Sam") == removals("github:sam") == [("github:sam", 2), ("key:my-org/pay/build server", 3)]
    assert removals("ada") == []
    access = period.add_changes(select_access(period.report, "sam"))
    assert finish_access(period.report, access, pseudonyms=True).person.startswith("person-")


def test_only_removing_the_leavers_weakens_the_rules_and_the_page_names_a_kept_key(organization, tmp_path):
    organization.pay.keys = [Key("Build server", 1, read_only=False, added_by="sam")]
    organization.audit("11-01")
    organization.remove("sam")
    organization.scope = {"leavers": {"sam": "2026-11-02"}}
    organization.audit("11-03")
    organization.scope = {}
    organization.audit("11-04")

    page = export_page(organization, tmp_path / "evidence.zip")

    assert "Weaker rules since run 2" not in page
    assert "Weaker rules since run 3 of 2026-11-04: <code>scope.leavers</code> was removed" in page
    assert "sam<br>still holds key:my-org/pay/build server" in page
