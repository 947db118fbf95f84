"""The changes of each month, and the comparison of the three sources."""

import msgspec
import pytest

from auditor.collectors.github.register.lists import MergedPulls
from auditor.collectors.github.register.months import list_missing
from auditor.model.configuration import Scope
from tests.collectors.github.register.reading import BRANCH, NOVEMBER, START, TICKET, add
from tests.servers.github import checks, compliant, history, year
from tests.servers.github.server import GitHub


def test_the_test_year_has_one_record_for_each_change(read):
    """The months follow what expires sooner, newest first, and their approvals agree with the labels."""
    built = year.build()
    parts = read(built.world)
    assert not parts.stops
    assert [item.coverage[0].topic for item in parts.items[:5]] == [
        "bypasses", "deployments", "rules", "releases", "changes"
    ]  # fmt: skip
    spans = parts.of("spans")
    assert (len(spans), spans[0].end, spans[-1].start) == (13, year.NOW, START)
    assert [span.start for span in spans[:-1]] == [span.end for span in spans[1:]]
    assert not any(span.mismatches or span.missing_from or span.unread for span in spans)
    assert [(one.number, one.commit) for one in parts.changes] == [(one.number, one.commit) for one in built.changes]
    for record, change in zip(parts.changes, built.changes, strict=True):
        others = [review for review in record.approvals.reviews if not (review.machine or review.contributor)]
        status = "pass" if any(review.authorized for review in others) else "unknown" if others else "fail"
        assert status in change.expected["approved"], change
        assert (record.checks is None) == (change.expected["tested"] == {"unknown"}), change
        assert record.checks is not None or record.unread["checks"].deleted
        assert change.ticket in record.request.title + str(record.request.tickets)
        assert len(record.commits) == (3 if change.case == "rebase merge" else 1)
    by_case = {change.case: record for record, change in zip(parts.changes, built.changes, strict=True)}
    assert [(one.name, one.roles) for one in by_case["approver is co-author"].approvals.contributors] == [
        ("cleo", ["author", "commit author", "pusher"]),
        ("sam", ["co-author"]),
    ]
    assert not by_case["pushed after approval"].approvals.reviews[0].current
    assert (by_case["direct push"].entered, by_case["direct push"].merged_by) == ("push", "ada")
    assert [use.commit for use in parts.of("bypasses")] == [by_case["required check failed"].commit]


@pytest.mark.slow
def test_2000_changes_take_at_most_300_requests_and_a_further_day_few(read, monkeypatch):
    """All are merged with merge commits, which makes the history four times as long."""
    merge = history.merge
    monkeypatch.setattr(history, "merge", lambda *values, **options: merge(*values, **options | {"method": "merge"}))
    busy = year.busy()
    with GitHub(busy.world) as github:
        github.checked = False
        parts = read(github)
        approvals = [request for request in parts.requests if "/approvals" in request.path]
        assert (len(parts.changes), parts.stops, parts.mismatches()) == (2000, [], [])
        assert len(parts.requests) - len(approvals) <= 300
        assert len(approvals) == sum(one.when >= "2026-08-26T14:30" for one in parts.of("deployments"))
        busy.world.now = "2026-11-25T14:30:00Z"
        add(busy, "2026-11-25")
        settled = frozenset(one.id for one in parts.of("deployments"))
        night = read(github, stored={BRANCH: [(START, year.NOW)]}, settled_deployments=settled)
    assert [change.number for change in night.changes] == [2001]
    assert sum(request.status != 304 for request in night.requests) <= 12


def test_stored_times_are_left_out():
    stored = [("2026-02-10T00:00:00Z", "2026-03-05T00:00:00Z"), ("2025-01-01T00:00:00Z", "2025-12-31T12:00:00Z")]
    assert [(start[:13], end[:13]) for start, end in list_missing(START, "2026-03-09T08:00:00Z", stored)] == [
        ("2025-12-31T12", "2026-01-01T00"),
        ("2026-01-01T00", "2026-02-01T00"),
        ("2026-02-01T00", "2026-02-10T00"),
        ("2026-03-05T00", "2026-03-09T08"),
    ]


def test_a_push_of_several_commits_is_one_change(short, read):
    made, time = short.repository, "2026-11-10T09:00:00Z"
    first = history.commit(made, {"a": b""}, "fix: PAY-1", time, "bo", parents=(made.branches["main"],))
    second = history.commit(made, {"b": b""}, "fix: typo\n\nUrgent.", time, "eli", parents=(first.sha,))
    history.push(made, "main", second.sha, "ada", time)
    (change,) = read(short.world, NOVEMBER).changes
    assert (change.commits, change.request.title) == ([second.sha, first.sha], "fix: typo")
    assert change.request.text == "fix: PAY-1"
    assert [(one.name, one.roles) for one in change.approvals.contributors] == [
        ("ada", ["pusher"]), ("bo", ["commit author"]), ("eli", ["commit author"])
    ]  # fmt: skip


def test_a_merge_whose_two_times_are_in_different_months_is_one_change(short, read):
    pull = add(short, "2026-10-31")
    pull.merged_at = pull.updated_at = "2026-10-31T23:59:59Z"
    for entry in short.repository.activity[-2:]:
        entry["timestamp"] = NOVEMBER
    parts = read(short.world, "2026-10-01T00:00:00Z")
    assert [len(span.changes) for span in parts.of("spans")] == [0, 1]
    assert (parts.changes[0].entered, parts.mismatches()) == ("pull request", [])


def test_changes_that_the_activity_log_lacks_are_mismatches(short, read):
    """The pull request stays in its own month, and does not hide the push before it."""
    made = short.repository
    add(short, "2026-10-02")
    add(short, "2026-10-05", "direct push", "ada")
    pushed = made.activity.pop()["after"]
    pull = add(short, "2026-10-20", "rebase merge")
    del made.activity[-2]
    add(short, "2026-11-05")
    parts = read(short.world, "2026-10-01T00:00:00Z")
    assert sorted((one.number, one.entered, len(one.commits), one.merged_by) for one in parts.changes) == [
        (0, "unknown", 1, ""), (1, "pull request", 1, "bo"), (2, "unknown", 3, "bo"), (3, "pull request", 1, "bo")
    ]  # fmt: skip
    assert [span.missing_from for span in parts.of("spans")] == [
        {pushed: ["activity"]},
        {pull.merge_commit: ["activity"]},
    ]


def test_a_merge_without_a_pull_request_is_a_mismatch(short, read):
    pull = add(short, "2026-11-05", "rebase merge")
    del short.repository.pulls[pull.number]
    parts = read(short.world, NOVEMBER)
    (change,) = parts.changes
    assert (change.entered, change.approvals, change.checks, len(change.commits)) == ("unknown", None, None, 3)
    assert parts.of("spans")[0].missing_from == {pull.merge_commit: ["pull requests"]}


def test_a_change_that_a_force_push_removed_is_missing_from_the_commits(short, read):
    kept, removed = add(short, "2026-11-03"), add(short, "2026-11-05")
    history.push(short.repository, "main", kept.merge_commit, "ada", "2026-11-06T09:00:00Z", kind="force_push")
    parts = read(short.world, NOVEMBER)
    assert [(one.number, one.entered) for one in parts.changes] == [
        (1, "pull request"), (2, "pull request"), (0, "force push")
    ]  # fmt: skip
    assert parts.of("spans")[0].missing_from == {removed.merge_commit: ["commits"]}


def test_before_the_activity_log_begins_it_is_unread_and_no_mismatch(short, read):
    for date, case in (("09-03", ""), ("09-10", "direct push"), ("09-20", ""), ("11-05", "")):
        add(short, f"2026-{date}", case)
    made = short.repository
    made.activity = [entry for entry in made.activity if entry["timestamp"] >= NOVEMBER]
    parts = read(short.world, "2026-09-01T00:00:00Z")
    assert [(one.number, one.entered) for one in parts.changes if one.number] == [
        (1, "unknown"), (2, "unknown"), (3, "pull request")
    ]  # fmt: skip
    assert (len(parts.changes), parts.mismatches()) == (4, [])
    assert parts.of("spans")[-1].unread["activity"].reason == "The activity log of GitHub begins on 2026-11-05."


def test_the_months_before_a_repository_existed_are_complete(short, read):
    spans = read(short.world, "2025-08-01T00:00:00Z").of("spans")
    assert len(spans) == 16
    assert not any(span.unread or span.mismatches for span in spans)
    assert [change.entered for span in spans for change in span.changes] == ["push"]


def fill_log(made, time, count=250):
    for number in range(count):
        history.push(made, f"other-{number}", made.branches["main"], "eli", time, kind="branch_creation", result="none")


def test_a_push_by_the_approver_long_before_the_month_is_found(short, read):
    """One request for the branch replaces the pages in between."""
    made = short.repository
    pull = history.propose(made, "bo", "feat: x", {"x": b""}, "2026-08-03T09:00:00Z")
    made.activity[-1]["actor"] = "cleo"
    fill_log(made, "2026-09-01T09:00:00Z")
    history.amend(made, pull, "bo", {"y": b""}, "2026-11-03T09:00:00Z")
    history.review(made, pull, "cleo", "2026-11-03T10:00:00Z")
    history.merge(made, pull, "bo", "2026-11-03T11:00:00Z")
    parts = read(short.world, NOVEMBER)
    assert parts.changes[0].approvals.reviews[0].contributor
    assert sum("/activity" in request.path for request in parts.requests) == 3


def test_a_push_before_the_month_proves_the_access_of_a_reviewer_who_left(short, read):
    made = short.repository
    for time in ("2026-01-10T09:00:00Z", "2026-08-10T09:00:00Z"):
        history.propose(made, "finn", "feat: x", {"x": b""}, time)
    fill_log(made, "2026-08-20T09:00:00Z")
    add(short, "2026-09-10", approver="finn")
    history.propose(made, "finn", "feat: y", {"y": b""}, "2026-09-20T09:00:00Z")
    del made.collaborators["finn"]
    (review,) = read(short.world, "2026-09-01T00:00:00Z").changes[0].approvals.reviews
    assert (review.authorized, review.proof[-24:]) == (True, "and pushed on 2026-09-20")


def test_each_production_branch_has_its_spans(short, read):
    made = short.repository
    add(short, "2026-11-02")
    history.push(made, "release/1", made.branches["main"], "ada", "2026-11-03T09:00:00Z", kind="branch_creation")
    pull = history.propose(made, "bo", "fix: x", {"x": b""}, "2026-11-04T09:00:00Z", base="release/1")
    history.merge(made, pull, "bo", "2026-11-04T10:00:00Z")
    scope = msgspec.convert({"organization": "my-org", "production": {"branches": ["release/*"]}}, Scope)
    spans = read(short.world, NOVEMBER, scope=scope).of("spans")
    assert {span.branch: [change.number for change in span.changes] for span in spans} == {
        "main": [1],
        "release/1": [2],
    }


def test_edits_reviews_and_checks_without_a_push_are_current(short, read):
    pull = add(short, "2026-11-05")
    with GitHub(short.world) as github:
        assert not read(github, NOVEMBER).changes[0].request.edited
        history.describe(pull, f"PAY-7 <!-- PAY-0 --> {'x' * 3980} ghp_{'z' * 36}", "2026-11-06T09:00:00Z")
        history.retitle(pull, f"Use ghp_{'z' * 36}", "bo", "2026-11-07T09:00:00Z")
        history.review(short.repository, pull, "eli", "2026-11-08T09:00:00Z")
        history.review(short.repository, pull, "cleo", "2026-11-01T09:00:00Z", "COMMENTED")
        history.review(short.repository, pull, "dina", "2026-11-08T10:00:00Z", "COMMENTED")
        checks.run(short.repository.commits[pull.head], "scan", "2026-11-05T10:00:00Z")
        (change,) = read(github, NOVEMBER).changes
    assert (change.request.title, change.request.edited) == ("Use [redacted]", "2026-11-07T09:00:00Z")
    assert (change.request.text, change.request.tickets) == ("", {TICKET: ["PAY-7"]})
    assert [review.by for review in (*change.approvals.reviews, *change.late_reviews)] == ["cleo", "eli"]
    assert [review.by for review in change.late_comments] == ["dina"]
    assert "scan" in [check.name for check in change.checks]


def test_without_access_to_pull_requests_the_changes_are_listed_with_the_reason(short, read):
    add(short, "2026-11-05")
    del short.world.tokens[compliant.AUDITOR].permissions["pull_requests"]
    parts = read(short.world, NOVEMBER, token=compliant.AUDITOR)
    (change,) = parts.changes
    assert (change.entered, change.approvals, parts.mismatches()) == ("unknown", None, [])
    unread = change.unread["approvals"]
    assert ("2026-11-24" in unread.reason, "Pull requests: read" in unread.hint, unread.deleted) == (True, True, False)


def test_changes_under_the_previous_name_of_the_branch_are_listed(short, read):
    add(short, "2026-10-05")
    history.rename(short.repository, "trunk", "ada", "2026-11-03T09:00:00Z")
    parts = read(short.world, "2026-10-01T00:00:00Z")
    assert [(span.branch, len(span.changes)) for span in parts.of("spans")] == [("trunk", 0), ("trunk", 1)]
    assert (parts.changes[0].entered, parts.mismatches()) == ("pull request", [])


def test_a_pull_request_that_is_updated_between_two_pages_is_found(short, read, monkeypatch):
    """A comment moves it from the second page to the first one."""
    made = short.repository
    old = add(short, "2026-10-05")
    for minute in range(55):
        pull = history.propose(made, "bo", "feat: x", {"x": b"%d" % minute}, f"2026-11-05T09:{minute:02}:00Z")
        history.merge(made, pull, "bo", pull.created_at)
    read_pages = MergedPulls._read_pages

    def read_and_comment(self):
        for page in read_pages(self):
            old.updated_at = year.NOW
            yield page

    monkeypatch.setattr(MergedPulls, "_read_pages", read_and_comment)
    parts = read(short.world, "2026-10-01T00:00:00Z")
    assert (len(parts.changes), parts.changes[0].number, parts.mismatches()) == (56, old.number, [])


def test_a_commit_without_a_known_pusher_is_not_only_by_the_app(short, read):
    made = short.repository
    add(short, "2026-11-03", author="renovate[bot]")
    pull = add(short, "2026-11-05", author="renovate[bot]")
    made.activity = [entry for entry in made.activity if entry["ref"] != f"refs/heads/{pull.branch}"]
    names = [[one.name for one in change.approvals.contributors] for change in read(short.world, NOVEMBER).changes]
    assert names == [["renovate[bot]"], ["renovate[bot]", "?"]]
