"""Modules that earlier versions documented can be imported by their earlier names."""

import importlib
import sys

import pytest


@pytest.mark.parametrize(
    ("earlier", "name", "now"),
    [
        ("auditor.http.authentication", "bearer", "auditor.readers.http.authentication"),
        ("auditor.http.client", "Server", "auditor.readers.http.client"),
        ("auditor.http.transport", "HttpTransport", "auditor.readers.http.transport"),
        ("auditor.reports.wording", "worst_first", "auditor.reports.common.shared"),
        ("auditor.reports.shared", "worst_first", "auditor.reports.common.shared"),
        ("auditor.reports.view", "Section", "auditor.reports.common.view"),
        ("auditor.reports.words", "visible", "auditor.reports.common.words"),
        ("auditor.text.files", "Unreadable", "auditor.readers.text.files"),
        ("auditor.text.reading", "Reading", "auditor.evidence.context"),
        ("auditor.text.yaml", "parse", "auditor.readers.text.yaml"),
        ("auditor.tree", "Discovery", "auditor.discovery.base"),
    ],
)
def test_an_earlier_name_gives_the_current_module(earlier, name, now):
    module = importlib.import_module(earlier)
    assert module is importlib.import_module(now)
    assert module.__spec__.name == now
    assert hasattr(module, name)


def test_the_earlier_example_of_the_http_client_has_its_names():
    """The example that earlier versions of CONTRIBUTING.md refer to uses `client.decoded` and `Unanswered`."""
    client, errors = (importlib.import_module(f"auditor.http.{name}") for name in ("client", "errors"))
    assert client.Client.decoded is client.Client.decode
    assert client.Unanswered is errors.Unanswered is errors.RequestError


def test_other_names_are_not_found():
    assert "auditor.nothing" not in sys.modules
    with pytest.raises(ModuleNotFoundError):
        importlib.import_module("auditor.nothing")
