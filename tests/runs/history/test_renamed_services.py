"""The entry of a renamed repository in `services` is not a change of the scope."""

import pytest

from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.helpers.service_entries import checkout
from tests.helpers.workflows import job, step, write

pytestmark = pytest.mark.usefixtures("any_audit_saves")

SETTINGS = """\
store: {{place: runs, renamed: {{{renamed}}}}}
controls: {{select: [duties.two_people_at_least]}}
services: {{{name}: {{jobs: [main.yml/ship]}}}}
"""


def test_the_entry_follows_a_renamed_repository(auditor, tmp_path):  # noqa: F811
    write(tmp_path, {"ship": job(step("flyctl deploy", "FLY_API_TOKEN"))})
    for name, renamed in (("my-org/shop", ""), ("my-org/store", "my-org/shop: my-org/store")):
        (checkout(tmp_path, name) / "auditor.yaml").write_text(SETTINGS.format(name=name, renamed=renamed))
        auditor("audit", "--offline")
    history = auditor("history").out
    assert "my-org/shop was renamed to my-org/store" in history
    assert "services" not in history
