"""The kinds of runs of a workflow, and the context `github` in them."""

from functools import partial

import pytest

from auditor.collectors.github_actions.events.event_context import look_up_github
from auditor.collectors.github_actions.events.event_types import EVENT_TYPES
from auditor.collectors.github_actions.events.events import list_events
from auditor.collectors.github_actions.parsing.schema import load_schema
from auditor.readers.filter_patterns import is_selected, select_names
from auditor.readers.github_expressions import Prefix
from tests.collectors.github_actions.workflows import decode_text

JOBS = "\njobs: {test: {runs-on: x, steps: [{run: make}]}}\n"
OTHERS = {
    name: [
        decode_text(f"name: {name}\non: {on}{JOBS}", f"{name}-{number}.yml").workflow
        for number, on in enumerate(several)
    ]
    for name, several in {
        "CI": ["[pull_request, push]"],
        "Main": ["push"],
        "Same": ["push", "pull_request"],
        "Report": ["{workflow_run: {workflows: [CI]}}"],
    }.items()
}


def events_of(on: str) -> list:
    """Return the events of a workflow. It can run after those in OTHERS."""
    file = decode_text(f"on: {on}{JOBS}")
    assert file.refused == []
    return list_events(file.workflow, OTHERS, "trunk")


@pytest.mark.parametrize(
    ("on", "expected"),
    [
        # Without a filter, a push of a branch and a push of a tag both start the workflow.
        ("push", [("push", "push", [Prefix("refs/heads/")]), ("tag", "tag", [Prefix("refs/tags/")])]),
        (
            "{push: {paths: [src/**]}}",
            [("push", "push", [Prefix("refs/heads/")]), ("tag", "tag", [Prefix("refs/tags/")])],
        ),
        # A filter for one of them excludes the other.
        ("{push: {branches: [main]}}", [("push", "push", ["refs/heads/main"])]),
        ("{push: {branches-ignore: [main]}}", [("push", "push", [Prefix("refs/heads/")])]),
        ("{push: {tags: ['v*', latest]}}", [("tag", "tag", ["refs/tags/latest", Prefix("refs/tags/v")])]),
        # The character before `?` and `+` is optional.
        ("{push: {branches: ['rel?', '!rel1']}}", [("push", "push", [Prefix("refs/heads/re")])]),
        (
            "{push: {branches: [main], tags: [v1]}}",
            [("push", "push", ["refs/heads/main"]), ("tag", "tag", ["refs/tags/v1"])],
        ),
        ("pull_request", [("pull_request", "pull_request", [Prefix("refs/pull/")])]),
        ("pull_request_target", [("pull_request_target", "pull_request", [Prefix("refs/heads/")])]),
        # A merge is a push; a request that is closed without a merge is not.
        (
            "{pull_request: {types: [closed]}}",
            [
                ("merged", "push", [Prefix("refs/heads/")]),
                ("pull_request closed", "pull_request", [Prefix("refs/pull/")]),
            ],
        ),
        ("release", [("release", "tag", [Prefix("refs/tags/")])]),
        ("issue_comment", [("issue_comment", "comment", ["refs/heads/trunk"])]),
        ("{schedule: [{cron: 0 0 * * *}]}", [("schedule", "schedule", ["refs/heads/trunk"])]),
        ("create", [("create", "event", [Prefix("refs/heads/")]), ("create tag", "tag", [Prefix("refs/tags/")])]),
        ("merge_group", [("merge_group", "pull_request", [Prefix("refs/heads/gh-readonly-queue/")])]),
        ("pull_request_review", [("pull_request_review", "comment", [Prefix("refs/pull/")])]),
        (r"{push: {branches: ['c\+\+']}}", [("push", "push", ["refs/heads/c++"])]),
        ("watch", [("watch", "event", ["refs/heads/trunk"])]),
        # Only a workflow without other events is evaluated for calls alone.
        ("[workflow_dispatch, workflow_call]", [("workflow_dispatch", "manual", [Prefix("")])]),
        ("workflow_call", [("workflow_call", "call", [Prefix("")])]),
    ],
)
def test_kinds_of_runs(on, expected):
    """Each has a label, a cause and the refs for which it runs."""
    assert [(event.label, event.cause, list(event.refs.options)) for event in events_of(on)] == expected


@pytest.mark.parametrize(
    ("on", "runs"),
    [
        ("pull_request", [True]),
        ("{pull_request: {types: [closed]}}", [False, True]),
        ("pull_request_target", [False]),  # only if a step checks it out
        ("[pull_request_review, pull_request_review_comment, issue_comment]", [True, True, False]),
        ("push", [False, False]),
    ],
)
def test_unreviewed_code(on, runs):
    """`pull_request` runs the workflow file of the request."""
    assert [event.runs_request_code for event in events_of(on)] == runs


@pytest.mark.parametrize(
    ("names", "expected"),
    [
        ("[CI]", [("workflow_run", ("push",)), ("workflow_run of pull requests", ("pull_request",))]),
        ("[Main]", [("workflow_run", ("push",))]),
        # CodeQL can run without a file.
        ("[CI, CodeQL]", [("workflow_run", ()), ("workflow_run of pull requests", ("pull_request",))]),
        ("[CodeQL]", [("workflow_run", ())]),
        # The entries are patterns, without regard to case.
        ("['ma*']", [("workflow_run", ("push",))]),
        ("['*', '!CI', '!Same', '!Report']", [("workflow_run", ())]),
        ("['C?I']", [("workflow_run", ("push",)), ("workflow_run of pull requests", ("pull_request",))]),
        # Two workflows with the same name
        ("[Same]", [("workflow_run", ("push",)), ("workflow_run of pull requests", ("pull_request",))]),
        ("[Report]", [("workflow_run", ("workflow_run",)), ("workflow_run of pull requests", ("workflow_run",))]),
    ],
)
def test_a_run_after_another_workflow(names, expected):
    """Runs that a pull request causes are separate. The other events are unknown if a workflow has no file."""
    events = events_of(f"{{workflow_run: {{workflows: {names}}}}}")
    assert [(event.label, event.upstream) for event in events] == expected
    assert [event.follows_request for event in events] == ["requests" in label for label, _ in expected]


@pytest.mark.parametrize(
    ("on", "path", "expected"),
    [
        ("{push: {branches: [main]}}", "ref_name", ["main"]),
        ("{push: {branches: ['release/**']}}", "ref_name", [Prefix("release/")]),
        ("{push: {tags: [v1]}}", "ref_type", ["tag"]),
        ("{push: {branches: [main]}}", "Event_Name", ["push"]),
        ("{push: {branches: [main]}}", "repository_owner", ["my-org"]),
        ("{push: {branches: [main]}}", "head_ref", [""]),
        ("{push: {branches: [main]}}", "event.repository.default_branch", ["trunk"]),
        ("{push: {branches: [main]}}", "event.pull_request.merged", [None]),
        ("pull_request", "head_ref", [Prefix("")]),
        ("pull_request", "event.pull_request.merged", [False]),
        ("{pull_request: {types: [labeled]}}", "event.action", ["labeled"]),
        ("{workflow_run: {workflows: [Main]}}", "event.workflow_run.event", ["push"]),
        ("{workflow_run: {workflows: [Main]}}", "event.workflow_run.name", ["Main"]),
    ],
)
def test_the_context_github(on, path, expected):
    """An object that the payload of the event does not contain is null."""
    (event,) = events_of(on)
    look_up = partial(look_up_github, event=event, repository="my-org/shop", default_branch="trunk")
    assert list(look_up(tuple(path.split("."))).options) == expected


def test_the_server_is_unknown_for_another_host():
    (event,) = events_of("workflow_dispatch")
    assert look_up_github(("server_url",), event, "my-org/shop", "main", "git.example.com").texts is None
    assert look_up_github(("server_url",), event, "my-org/shop", "main", "github.com").texts == ("https://github.com",)


def test_the_schema_contains_each_event_of_the_table():
    assert EVENT_TYPES.keys() <= load_schema().events.keys()


@pytest.mark.parametrize(
    ("patterns", "name", "expected"),
    [
        (["Build *"], "Build web", True),
        (["Build *"], "Rebuild web", False),
        (["Build *", "!Build docs"], "Build docs", False),
        (["!Build docs", "Build *"], "Build docs", True),
        (["v[0-9]+"], "v12", True),
        (["v[0-9]+"], "v", False),
        (["BUILD"], "Build", True),
        (["Build", "!build"], "BUILD", False),
        (["Tests?"], "Test", True),
        ([r"\[web\] C\+\+"], "[web] C++", True),
        (["*a" * 200 + "b"], "a" * 250, False),
    ],
)
def test_patterns_of_workflows(patterns, name, expected):
    assert is_selected(patterns, name) == expected
    assert select_names(patterns, [name]) == [name] * expected
