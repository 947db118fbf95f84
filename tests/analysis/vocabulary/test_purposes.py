"""Words for purposes and for production, where they are a part of a longer text."""

import pytest

from auditor.analysis.vocabulary import purposes, stages


@pytest.mark.parametrize(
    ("text", "expected"),
    [("make predeploy", True), ("./bin/ship", True), ("check-membership", False), ("GET /shipments", False)],
)
def test_mentions_of_deployments(text, expected):
    assert purposes.mentions(text, "deployment") == expected


@pytest.mark.parametrize(
    ("text", "expected"),
    [("make production", True), ("proddb", True), ("syncPrd", True), ("product-feed", False), ("reproduce", False)],
)
def test_mentions_of_production(text, expected):
    assert stages.mentions_production(text) == expected


@pytest.mark.parametrize(
    ("identity", "expected"),
    [("notify-on-failure", True), ("test_report", True), ("test", False), ("deploy-status", False), ("", False)],
)
def test_jobs_that_only_report(identity, expected):
    assert purposes.names_reporting_job(identity) == expected
