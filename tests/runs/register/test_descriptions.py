"""Of descriptions and commit bodies, only tickets and trailers are kept."""

import json
import zlib

import pytest

from auditor.collectors.github.response_texts import without_texts
from auditor.readers.http.response_store import ResponseStore, StoredResponse
from tests.cli.conftest import auditor  # noqa: F401 (a fixture)
from tests.runs.register.year import serve  # noqa: F401 (a fixture)
from tests.servers.github import history, year

# ruff: noqa: F811

WORD = "marblecedar"
TRAILER = "Co-authored-by: Eli <eli@example.com>"
NOVEMBER = ("--since", "20d")


def describe(body):
    """Return a year with one pull request, whose only ticket is in its description."""
    made = year.start()
    pull = made.repository.pulls[made.add(year.Change("2026-11-05", "bo", "cleo", case="no ticket")).number]
    pull.body = body
    made.repository.commits[pull.head].message += f"\n\nLog in with {WORD}."
    return made


def find_word(folder):
    def read(path):
        return zlib.decompress(path.read_bytes()) if "contents" in path.parts else path.read_bytes()

    return [path for path in folder.rglob("*") if path.is_file() and WORD.encode() in read(path)]


def test_the_store_and_the_responses_have_the_tickets_but_no_other_words(serve, tmp_path):
    made = describe(f"Fixes PAY-7. Log in with {WORD}. <!-- such as PAY-0 -->")
    repository, time = made.repository, "2026-11-10T09:00:00Z"
    pushed = history.commit(repository, {}, f"fix\n\n{WORD} PAY-8", time, "bo", parents=(repository.branches["main"],))
    history.push(repository, "main", pushed.sha, "ada", time)
    assert [row.tickets for row in serve(made).register(*NOVEMBER).rows] == [["PAY-7"], ["PAY-8"]]
    assert find_word(tmp_path) == []


def test_a_cached_whole_description_is_reduced_before_it_is_used(serve, tmp_path):
    team = serve(describe("Fixes PAY-7."))
    team.register(*NOVEMBER)
    cache = ResponseStore(tmp_path / "cache/auditor/answers")
    for path in (cache.folder / "requests").iterdir():
        answer, audience = cache.find_with_audience(json.loads(path.read_bytes())["request"])
        whole = answer.body.replace(b'"messageBody":""', f'"messageBody":"{WORD}"'.encode())
        cache.save(StoredResponse(answer.request, answer.status, whole, answer.headers, answer.follows), audience)
    assert find_word(cache.folder)
    team.register(*NOVEMBER, "--replay", cache.folder, "--store", tmp_path / "second")
    assert find_word(tmp_path / "second") == []


@pytest.mark.parametrize(("edited", "status"), [(False, "pass"), (True, "unknown")])
def test_after_an_edit_of_the_pattern_a_description_is_unknown_until_it_is_read_again(serve, tmp_path, edited, status):
    """The new pattern needs the words before the ticket. A ticket that was added after the merge does not pass."""
    made = describe("Nothing." if edited else "Ticket: 4711")
    team = serve(made)
    assert team.register(*NOVEMBER).rows[0].tests["requested"].status == "fail"
    path = tmp_path / "auditor.yaml"
    path.write_text(path.read_text().replace("PAY-", "(?<=Ticket: )"))
    assert team.register(*NOVEMBER, "--offline").rows[0].tests["requested"].status == "unknown"
    if edited:
        history.describe(*made.repository.pulls.values(), "Ticket: 4711", "2026-11-20T09:00:00Z")
    register = team.register(*NOVEMBER)
    assert (register.rows[0].tests["requested"].status, register.contradictions) == (status, [])


@pytest.mark.parametrize(
    ("path", "value", "kept"),
    [
        ("/graphql#pulls", {"body": f"{WORD}\nRequested by: {WORD} @cleo"}, "Requested by @cleo"),
        ("/graphql#pulls", {"author": None, "message": f"fix: a\n\n{WORD}\n{TRAILER}"}, f"fix: a\\n\\n{TRAILER}"),
        ("/graphql#releases", {"tagName": "v1", "description": f"{WORD} a@sha256:{'a' * 64}"}, "a" * 64),
        ("/repos/a/b/compare/c...d", {"files": [{"filename": "e", "patch": WORD}]}, "filename"),
        ("/repos/a/b/actions/runs/1", {"head_commit": {"author": {}, "message": f"fix\n{WORD}"}}, "fix"),
        ("/repos/a/b/actions/workflows/1/runs", [{"head_commit": {"author": {}, "message": f"fix\n{WORD}"}}], "fix"),
        ("/repos/a/b/actions/runs/1/approvals", [{"state": "approved", "comment": WORD}], "approved"),
        ("/graphql#payloads", {"payload": f'{{"{WORD}": 1, "image": "a@sha256:{"a" * 64}"}}'}, "a" * 64),
        ("/repos/a/b/branches/c", {"author": {}, "message": "fix", "verification": {"payload": WORD}}, "fix"),
    ],
)
def test_a_response_keeps_only_what_is_read(path, value, kept):
    body = without_texts(f"GET {path}", json.dumps(value).encode())
    assert (WORD in body.decode(), kept in body.decode()) == (False, True)
    assert without_texts(f"GET {path}", body) == body
