"""Look up the values of the context `github` for an event. A value that can differ between its runs is unknown."""

from auditor.collectors.github_actions.events.event_types import PAYLOAD_KEYS, find_event_type
from auditor.collectors.github_actions.events.events import REQUEST_EVENTS, Event
from auditor.readers.filter_patterns import list_filter_values
from auditor.readers.github_expressions import ANY_TEXT, UNKNOWN, Prefix, Value, Values, known
from auditor.readers.github_expressions.values import NONEMPTY_TEXT

_PRERELEASES = {"prereleased": (True,), "released": (False,)}
"""Activity type -> `github.event.release.prerelease`."""
_REF_TYPES = {"heads": "branch", "pull": "branch", "tags": "tag"}
"""Folder in `refs` -> `github.ref_type`."""


def look_up_github(path: tuple[str, ...], event: Event, repository: str, default_branch: str, host: str = "") -> Values:
    """Return the value at a path in the context `github`, without the first part. `repository`: OWNER/NAME.
    `host`: the host of its remote. Both are "" if they are unknown."""
    names = tuple(map(str.lower, path))
    if names in event.values:
        return event.values[names]
    if names[:1] == ("event",):
        return _event_value(event, names[1:], repository, default_branch)
    return _run_value(names[0], event, repository, host) if len(names) == 1 else UNKNOWN


def _run_value(name: str, event: Event, repository: str, host: str) -> Values:
    """Return a member of the context `github` other than `event`."""
    if name == "base_ref" and event.name in REQUEST_EVENTS:
        return list_filter_values(event.trigger.branches)
    if name in {"head_ref", "base_ref"}:
        return ANY_TEXT if _may_contain(event, "pull_request") else known("")
    if name in {"ref", "ref_name", "ref_type"}:
        return event.refs if name == "ref" else (_short_names if name == "ref_name" else _ref_types)(event.refs)
    if name in {"actor", "run_attempt", "run_id", "run_number", "sha", "triggering_actor"}:
        return NONEMPTY_TEXT
    texts: dict[str, Value] = {
        "event_name": "" if event.name == "workflow_call" else event.name,
        "repository": repository,
        "repository_owner": repository.partition("/")[0],
        "workspace": "/workspace",
        "server_url": "https://github.com" if host in {"", "github.com"} else Prefix("https://"),
    }
    return known(texts[name]) if texts.get(name) else ANY_TEXT


def _may_contain(event: Event, key: str) -> bool:
    """Return whether the payload of an event can contain a key."""
    payload = find_event_type(event.name).payload
    return payload is None or key in payload or key not in PAYLOAD_KEYS


def _split_ref(ref: Value) -> tuple[str, str]:
    """Return the folder of a ref, such as `heads`, and the known part of its name."""
    text = ref.text if isinstance(ref, Prefix) else ref if isinstance(ref, str) else ""
    folder, _, name = text.removeprefix("refs/").partition("/")
    return folder, name


def _short_names(refs: Values) -> Values:
    """Return `github.ref_name` for the values of `github.ref`. That of a pull request is `NUMBER/merge`."""
    if refs.options == (Prefix("refs/pull/"),):
        return known(*(Prefix(digit, (("endswith", "/merge", True),)) for digit in "123456789"))
    return known(*map(_short_name, refs.options))


def _short_name(ref: Value) -> Value:
    folder, name = _split_ref(ref)
    if not isinstance(ref, Prefix):
        return name if isinstance(ref, str) else Prefix("")
    start = f"refs/{folder}/"
    tests = [
        (test, text.removeprefix(start), result)
        for test, text, result in ref.tests
        if text.startswith(start) == (test in {"==", "startswith"}) and "/" not in text.removeprefix(start)
    ]
    return Prefix(name, tuple(tests))


def _ref_types(refs: Values) -> Values:
    """Return `github.ref_type` for the values of `github.ref`."""
    return known(*(_REF_TYPES.get(_split_ref(ref)[0], Prefix("")) for ref in refs.options))


def _event_value(event: Event, path: tuple[str, ...], repository: str, default_branch: str) -> Values:
    """Return a value of the event's payload. An object that the payload does not contain is null."""
    if path and not _may_contain(event, path[0]):
        return known(None)
    match path:
        case ("action",):
            return event.actions
        case ("ref",) if event.name == "push":
            return event.refs
        case ("ref",) if event.name.startswith("pull_request"):
            return known(None)
        case ("ref_type",) if event.name == "create":
            return _ref_types(event.refs)
        case ("repository", "owner", "login") if repository:
            return known(repository.partition("/")[0])
        case ("repository", "default_branch") if default_branch:
            return known(default_branch)
        case ("repository", "full_name") | ("pull_request", "base", "repo", "full_name") if repository:
            return known(repository)
        case ("repository", "name") if repository:
            return known(repository.partition("/")[2])
        case ("repository", "fork"):
            return known(False)
        case ("pull_request", "merged") if event.merged is not None:
            return known(event.merged)
        case ("pull_request", "base", "ref") if event.name in REQUEST_EVENTS:
            return list_filter_values(event.trigger.branches)
        case ("workflow_run", "head_branch") if event.name == "workflow_run" and event.trigger.branches:
            return list_filter_values(event.trigger.branches)
        case ("release", "prerelease") if event.name == "release":
            return known(
                *(each for name in event.actions.options for each in _PRERELEASES.get(str(name), (True, False)))
            )
        case ("workflow_run", "conclusion") if event.conclusion:
            return known(event.conclusion)
        case ("workflow_run", "event"):
            return known(*event.upstream)
        case ("workflow_run", "name"):
            return known(*(name for names in event.upstream_names.values() for name in names.options))
    return UNKNOWN
