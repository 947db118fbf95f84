"""The image of a staging deployment is no release if production builds its own."""

import pytest

from tests import auditing
from tests.test_production_jobs import job, step, write


@pytest.mark.parametrize(
    ("command", "released"),
    [
        ("kamal deploy -d production", {"second"}),
        ("kamal deploy", {"second"}),
        ("kamal deploy -d production --skip-push", {"first"}),
        ("kamal deploy -d production -P", {"first"}),
        ("kamal deploy -d production --version latest", {"second"}),
        ("docker build -t tools .\nkamal deploy -d production -P", {"first"}),
    ],
)
def test_staging_image_needs_a_signature_only_if_production_may_run_it(tmp_path, command, released):
    first, second = job(step("kamal deploy -d staging", "SSH_KEY")), job(step(command, "SSH_KEY"), needs="first")
    write(tmp_path, {"first": first, "second": second})
    results = (each for each in auditing.audit(tmp_path).results if each.control == "signatures.release_signs_digest")
    assert {each.subject.rpartition("/")[2] for each in results if each.status == "fail"} == released
