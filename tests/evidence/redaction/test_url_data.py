"""The evidence contains no query values and fragments of the URLs in audited files."""

import pytest

from auditor.evidence import encode
from auditor.evidence.redaction import remove_url_data
from tests import auditing
from tests.helpers.workflows import job, step, write, write_file


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("https://example.com/a//b?ref=main&k=walrus", "https://example.com/a//b?ref=main&k=…"),
        ("It reads https://example.com/a.tgz?k=walrus&version=1.", "It reads https://example.com/a.tgz?k=…&version=1."),
        ("(https://example.com/i.sh?k=walrus#walrus).", "(https://example.com/i.sh?k=…#…)."),
    ],
)
def test_the_data_of_a_url_is_removed(text, expected):
    assert remove_url_data(text) == remove_url_data(expected) == expected


@pytest.mark.parametrize(
    "text",
    [
        "kubernetes://default/api/v1/pods?limit=500",
        "https://github.com/my-org/shop/blob/main/a.yaml#L12",
        "https://github.com/my-org/shop/pull/7#discussion_r1",
        "https://example.com/api.git#main",
        "https://example.com/?key=$KEY&token=[redacted]",
        "my-org/shop#main.yml/deploy",
    ],
)
def test_links_references_and_ids_stay(text):
    assert remove_url_data(text) == text


def test_the_evidence_contains_no_data_of_urls(tmp_path):
    commands = [
        'kubectl apply -n prod -f "https://example.com/b.yaml?k=walrus"',
        'helm upgrade a "https://example.com/a.tgz?k=walrus" -n prod -f "https://example.com/v.yaml?k=walrus"',
        'curl -sSL "https://example.com/i.sh#walrus" | sh',
    ]
    write(tmp_path, {"deploy": job(*map(step, commands), environment="production")})
    write_file(tmp_path, "k8s/kustomization.yaml", 'resources: ["https://example.com/a/b//x?ref=main&k=walrus#walrus"]')
    text = encode(auditing.consistent_evidence(tmp_path)).decode()
    assert "example.com/…#" in text
    assert "walrus" not in text
