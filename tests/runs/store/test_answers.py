"""API responses in the run store."""

import json
from pathlib import Path

import pytest

from auditor.evidence.chunks import hash_content
from auditor.readers.http.response_store import ResponseStore, StoredResponse
from auditor.runs.store.answers import keep_responses

TOKEN = "ghp_" + "a1B2" * 9


@pytest.mark.parametrize(
    ("body", "kept"),
    [
        ({"name": "pay", "private": True}, {"name": "pay", "private": True}),
        ({"temp_clone_token": "ABCDEFGHIJKL"}, {"temp_clone_token": "[redacted]"}),
        ({"token": 1234567890123, "id": 1234567890123}, {"token": "[redacted]", "id": 1234567890123}),
        ({"hooks": [{"url": f"https://x:{TOKEN}@h/"}]}, {"hooks": [{"url": "https://[redacted]@h/"}]}),
        ({"body": f'see {TOKEN} " and more'}, {"body": 'see [redacted] " and more'}),
        ({"token": None, "secret": False}, {"token": None, "secret": False}),
    ],
)
def test_secrets_are_removed_from_responses(body, kept):
    """The other parts of the response can still be replayed."""
    contents = {}

    def keep(data):
        contents[hash_content(data)] = data
        return hash_content(data)

    answers = ResponseStore(Path("nowhere"), used={})
    answers.record_use(StoredResponse("GET /repos/my-org/pay", 200, json.dumps(body).encode()))
    index, left_out = keep_responses(answers, keep)
    assert left_out == 0
    group = json.loads(contents[json.loads(contents[index])["GET /repos/my-org/pay"]])
    assert json.loads(contents[group["GET /repos/my-org/pay"]["body"]]) == kept
