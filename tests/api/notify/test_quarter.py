"""A quarter of scheduled audits: one useful message for each event, and none for a quiet day."""

import json

import jsonschema
import pytest

from auditor import schemas
from tests.api.notify.organization import QUORUM, WAIVER, Organization

pytestmark = pytest.mark.usefixtures("any_audit_saves")

PARAMETER = f"  parameters: {{{QUORUM}: {{minimum: 1}}}}\n"


@pytest.mark.slow
def test_quarter(organization: Organization):
    """The audit runs every week."""
    org, messages = organization, []

    def week(*effects):
        got = org.next_run()
        assert len(got) == bool(effects), got
        assert [cause["effect"] for message in got for cause in message["causes"]] == list(effects), got
        messages.extend(got)
        return got[0]["causes"][0] if got else None

    def assert_origin(cause, file, commit, author):
        assert cause["file"].endswith(file)
        assert (cause["commit"]["id"], cause["commit"]["author"]) == (commit, author)
        assert cause["commit"]["link"] == f"https://github.com/my-org/shop/commit/{commit}"

    assert str(org.store) in week("new store")["text"]
    week()

    commit = org.edit("auditor.yaml", "controls:\n", f"controls:\n{PARAMETER}", "ana")
    cause = week("rules weakened")
    assert "minimum" in cause["text"]
    assert "from 2 to 1" in cause["text"].replace("`", "")
    assert_origin(cause, "auditor.yaml", commit, "ana")
    commit = org.edit("auditor.yaml", PARAMETER, "", "ben")
    assert_origin(week("resolved"), "auditor.yaml", commit, "ben")

    org.edit(".gocdnext/prod.yaml", "required: 2", "required: 1", "ana")
    commit = org.edit("auditor.yaml", "controls:\n", f"{WAIVER}controls:\n", "ana")
    cause = week("rules weakened")
    assert (cause["kind"], cause["impact"]) == ("waiver", "2 new findings are waived")
    assert cause["worst"]["subject"] == "my-org/shop#prod/deploy-prod"
    assert_origin(cause, "auditor.yaml", commit, "ana")
    org.edit(".gocdnext/prod.yaml", "required: 1", "required: 2", "ben")
    org.edit("auditor.yaml", WAIVER, "", "ben")
    assert week("resolved")["kind"] == "waiver"

    commit = org.edit(".gocdnext/prod.yaml", "jobs:", "jobs: [", "ana")
    assert_origin(week("evidence lost"), "prod.yaml", commit, "ana")
    week()
    org.edit(".gocdnext/prod.yaml", "jobs: [", "jobs:", "ben")
    assert week("resolved")["text"] == "`.gocdnext/prod.yaml` can be evaluated again"

    org.edit("auditor.yaml", "controls:", "controls: [", "ana")
    assert "auditor.yaml:" in week("audit failed")["text"]
    commit = org.edit(".gocdnext/prod.yaml", "required: 2", "required: 1", "ana")
    week("audit failed")
    org.edit("auditor.yaml", "controls: [", "controls:", "ben")
    assert_origin(week("findings", "resolved"), "prod.yaml", commit, "ana")
    assert "the audit runs again" in messages[-1]["text"]
    week()
    org.edit(".gocdnext/prod.yaml", "required: 1", "required: 2", "ben")
    assert week("resolved")["impact"] == "2 fixed findings"

    org.skip_run()
    assert "1 scheduled run is missing" in week("run missing")["text"]
    week()

    schema = json.loads(schemas.generate("notification"))
    for message in messages:
        jsonschema.validate(message, schema)
