"""The store of answers."""

import hashlib
import os
import re

from auditor.readers.http.response_store import ResponseStore, StoredResponse

ASKED = "GET /repos/my-org/pay"


def test_what_is_kept_is_known_to_who_asked(tmp_path):
    """An answer comes back as it was sent, to the same audience; a replay takes anybody's."""
    answer = StoredResponse(ASKED, 200, b'{"a": 1}', {"etag": "x"}, given="2026-11-24T14:30:00Z")
    ResponseStore(tmp_path, now="2026-11-24T14:30:00Z").save(answer, "ana")
    assert ResponseStore(tmp_path).find(ASKED, "ana") == answer
    assert ResponseStore(tmp_path).find(ASKED, "ben") is None
    assert ResponseStore(tmp_path, replay=True).find(ASKED) == answer


def test_a_changed_body_is_not_what_was_answered(tmp_path):
    """Bytes that no longer have their hash are as good as none, and so is a request that cannot be read."""
    ResponseStore(tmp_path).save(StoredResponse(ASKED, 200, b"[]"))
    body, request = next((tmp_path / "bodies").iterdir()), next((tmp_path / "requests").iterdir())
    body.write_bytes(b"[1]")
    assert ResponseStore(tmp_path).find(ASKED) is None
    body.write_bytes(b"[]")
    assert ResponseStore(tmp_path).find(ASKED) is not None
    request.write_bytes(b"{")
    assert ResponseStore(tmp_path).find(ASKED) is None


def test_a_damaged_body_is_kept_anew(tmp_path):
    """The next answer takes its place; a replay changes nothing."""
    answer = StoredResponse(ASKED, 200, b"[]")
    ResponseStore(tmp_path).save(answer)
    [body] = (tmp_path / "bodies").iterdir()
    body.write_bytes(b"")
    assert ResponseStore(tmp_path, replay=True).find(ASKED) is None
    assert body.exists()
    assert ResponseStore(tmp_path).find(ASKED) is None
    ResponseStore(tmp_path).save(answer)
    assert ResponseStore(tmp_path).find(ASKED).body == b"[]"


def test_a_run_rests_on_content_that_nobody_reads(tmp_path):
    """As on what it reads; not on what is of another size, was another's or is no content."""
    digest = f"sha256:{hashlib.sha256(b'[]').hexdigest()}"
    answer = StoredResponse(ASKED, 200, b"[]", {"etag": "x"}, follows=digest)
    ResponseStore(tmp_path).save(answer, "ana")
    read, unread = (ResponseStore(tmp_path, used={}) for _ in range(2))
    read.record_use(answer)
    assert unread.use_if_stored(ASKED, digest, 2, "ana")
    assert unread.used == read.used
    for how in [(ASKED, digest, 3, "ana"), (ASKED, digest, 2, "ben"), (ASKED, f"{digest}0", 2, "ana"), ("", digest, 2)]:
        assert not unread.use_if_stored(*how)
    ResponseStore(tmp_path).save(StoredResponse(ASKED, 200, b"[]"), "ana")
    assert not unread.use_if_stored(ASKED, digest, 2, "ana")


def test_nobody_else_may_look(tmp_path):
    """Folders and files are readable by their owner alone."""
    ResponseStore(tmp_path / "kept").save(StoredResponse(ASKED, 200, b"[]"))
    assert {path.stat().st_mode & 0o077 for path in (tmp_path / "kept").rglob("*")} == {0}


def test_a_folder_that_cannot_be_written_stops_nothing(tmp_path):
    """Then nothing is remembered."""
    (tmp_path / "file").write_text("")
    ResponseStore(tmp_path / "file").save(StoredResponse(ASKED, 200, b"[]"))
    assert ResponseStore(tmp_path / "file").find(ASKED) is None


def test_an_answer_carries_its_time(tmp_path):
    """The latest is that of the record; one of an earlier version, which kept none, has the time of its file."""
    ResponseStore(tmp_path, now="2026-11-24T14:30:00Z").save(StoredResponse(ASKED, 200, b"[]"))
    ResponseStore(tmp_path, now="2026-11-25T08:00:00Z").save(StoredResponse(f"{ASKED}/tags", 200, b"[]"))
    assert ResponseStore(tmp_path).latest_time() == "2026-11-25T08:00:00Z"
    for request in (tmp_path / "requests").iterdir():
        request.write_text(re.sub(r',"given":"[^"]*"', "", request.read_text()))
        os.utime(request, (1_700_000_000, 1_700_000_000))
    assert ResponseStore(tmp_path).latest_time() == "2023-11-14T22:13:20Z"
    assert ResponseStore(tmp_path).find(ASKED).given == "2023-11-14T22:13:20Z"
    assert ResponseStore(tmp_path / "none").latest_time() == ""


def test_an_answer_that_changed_while_the_run_asked_is_marked(tmp_path):
    """What rests on the first one cannot be read from the last."""
    answers = ResponseStore(tmp_path, used={})
    for body in (b"[]", b"[]", b"[1]", b"[1]"):
        answers.record_use(StoredResponse(ASKED, 200, body))
        assert answers.used[ASKED].changed is (body == b"[1]")


def test_an_answer_that_still_holds_gets_a_new_time(tmp_path):
    """And nothing else; a record of an earlier version, without a time, is written anew."""
    answer = StoredResponse(ASKED, 200, b"[]", {"etag": "x"})
    ResponseStore(tmp_path, now="2026-11-24T14:30:00Z").save(answer, "ana")
    [record] = (tmp_path / "requests").iterdir()
    before = record.read_text()
    later = ResponseStore(tmp_path, now="2026-11-25T08:00:00Z")
    later.confirm(answer, "ana")
    assert record.read_text() == before.replace("2026-11-24T14:30:00Z", "2026-11-25T08:00:00Z")
    record.write_text(re.sub(r',"given":"[^"]*"', "", before))
    later.confirm(answer, "ana")
    assert ResponseStore(tmp_path).find(ASKED, "ana").given == "2026-11-25T08:00:00Z"
    record.unlink()
    later.confirm(answer, "ana")
    assert ResponseStore(tmp_path).find(ASKED, "ana") is not None


def test_responses_are_known_after_a_checkout_with_other_line_ends(tmp_path):
    """Git on Windows can replace each line feed of the recorded files."""
    answer = StoredResponse(ASKED, 200, b'{\n "a": 1\n}\n')
    ResponseStore(tmp_path).save(answer)
    for file in [*(tmp_path / "bodies").iterdir(), *(tmp_path / "requests").iterdir()]:
        file.write_bytes(file.read_bytes().replace(b"\n", b"\r\n"))
    assert ResponseStore(tmp_path, replay=True).find(ASKED).body == answer.body
