"""The responses of GitHub in the cache of a run store."""

import gzip
from types import SimpleNamespace

from auditor.collect import github_responses
from auditor.readers.http.response_store import ResponseStore, StoredResponse

SECRET = b"ghp_" + b"s" * 36
CHECKPOINT = "CHECKPOINT https://api.github.com/my-org"


def test_secrets_and_files_do_not_reach_the_store(tmp_path):
    objects = {}
    cache = SimpleNamespace(load=objects.get, save=objects.__setitem__)
    answers = ResponseStore(tmp_path / "first", used={}, checkpoints={CHECKPOINT: True})
    bodies = {
        "GET /repos/my-org/pay": b'{"id":1,"temp_clone_token":"ABCDEFGHIJKLMNOP"}',
        "GET /repos/my-org/pay/tags": b"[]",
        "GET /repos/my-org/pay/pulls": b'[{"body":"%b"}]' % SECRET,
        "GET /repos/my-org/pay/tarball": gzip.compress(SECRET),
        "GET /repos/my-org/ci/contents/action.yml?ref=main": b'{"content":"cnVuczoge30="}',
        CHECKPOINT: b'{"my-org/api-token":"2026-11-24T03:00:00Z"}',
    }
    with github_responses.kept(cache, answers):
        for request, body in bodies.items():
            answers.save(response := StoredResponse(request, 200, body, {"etag": "1"}))
            answers.record_use(response)

    later = ResponseStore(tmp_path / "second")
    with github_responses.kept(cache, later):
        assert {request: (found.body, found.headers) for request in bodies if (found := later.find(request))} == {
            "GET /repos/my-org/pay": (b'{"id":1,"temp_clone_token":"[redacted]"}', {"etag": "1"}),
            "GET /repos/my-org/pay/tags": (b"[]", {"etag": "1"}),
            CHECKPOINT: (bodies[CHECKPOINT], {"etag": "1"}),
        }
