"""The details print the entry of `services` that settles a guess. Errors in entries go to stderr."""

import re

import pytest

from tests import auditing
from tests.helpers.workflows import job, step, write
from tests.reports.text.screens import flat, screen, warnings

FLY = step("flyctl deploy", "FLY_API_TOKEN")


@pytest.mark.parametrize(
    ("before", "instruction", "after"),
    [
        ("", "add this line to auditor.yaml", "{line}"),
        ("process: gated", "add this line to auditor.yaml", "process: gated\n{line}"),
        ("services: {}", "replace `services` in auditor.yaml", "{line}"),
        ("services: {'x/*': {jobs: []}}", "replace `services` in auditor.yaml", "{line}"),
        ("services:\n  x/*: {jobs: []}", "add this line under `services`", "services:\n  x/*: {{jobs: []}}\n  {line}"),
    ],
)
def test_the_printed_line_settles_a_guess(tmp_path, before, instruction, after):
    write(folder := tmp_path / "my shop", {"ship": job(FLY)})
    if before:
        (folder / "auditor.yaml").write_text(before)
    page = screen(auditing.audit(folder), verbose=True)
    assert re.search(f": `main.yml/ship` deploys production. .* If so, {instruction}", flat(page))
    (folder / "auditor.yaml").write_text(after.format(line=re.search(r"(?m)^ +(.*\{jobs: .*)$", page)[1]))
    report = auditing.audit(folder)
    assert [service.bases for service in report.services.values()] == [{"main.yml/ship": "declared"}]
    assert ("x/*" in report.scope.services) == ("x/*" in before)
    assert "If `" not in screen(report)


def test_a_job_that_does_not_exist_is_shown_once_although_the_service_fails(tmp_path):
    write(folder := tmp_path / "shop", {"ship": job(step("flyctl deploy --app shop-prod", "PROD_TOKEN"))})
    (folder / "auditor.yaml").write_text("services:\n  shop: {jobs: [main.yml/shpi]}")
    page = warnings(auditing.audit(folder))
    assert page.count("main.yml/shpi") == 1
    assert page.startswith("auditor.yaml:2: ")


def test_an_entry_with_events_still_lists_a_job_whose_events_run_the_same_steps(tmp_path):
    write(folder := tmp_path / "shop", {"ship": job(FLY)})
    (folder / "auditor.yaml").write_text("services: {shop: {jobs: [main.yml (push)/ship]}}")
    report = auditing.audit(folder)
    assert [service.bases for service in report.services.values()] == [{"main.yml/ship": "declared"}]
