"""Determine who chooses the fields of the context `github`: the texts of an event, and the code that it refers to."""

import re
from collections.abc import Iterator, Mapping, Sequence

from auditor.analysis.steps.scripts.traced_values import (
    EMPTY,
    FORK_ONLY,
    OTHER,
    Form,
    Traced,
    ValueOrigin,
    chosen,
    either,
    own_ref,
)
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.events.events import Event
from auditor.collectors.github_actions.values.conditions import is_possible
from auditor.collectors.github_actions.values.lookup import Lookup, Path
from auditor.model.place import At
from auditor.readers.github_expressions import (
    ANY_STATUS,
    Values,
    known,
)
from auditor.readers.text.located import Text

_OWN = re.compile(
    r"sha|workflow_sha|ref|ref_name|event\.(?:after|before|ref|head_commit\.id|release\.(?:tag_name|target_commitish)"
    r"|deployment\.(?:sha|ref)|merge_group\.(?:head|base)_(?:sha|ref))"
)
_JOB_OUTPUT = re.compile(r"\b(?:jobs|needs)\.([\w-]+)\.outputs\.([\w-]+)")
_RELEASED = re.compile(r"\$\{\{ *steps\.[\w-]+\.outputs\.(?:releases?_created|new[-_]release[-_]published) *\}\}")
_BASE = re.compile(r"base_ref|event\.pull_request\.base\.(?:ref|sha)")
_COMMIT = re.compile(
    r"event\.(?:pull_request\.(?:head\.sha|merge_commit_sha)|review\.commit_id|sha"
    r"|(?:workflow_run|check_suite|check_run)\.(?:head_sha|head_commit\.id|pull_requests\.[^.]+\.head\.sha))"
)
_SELECTING = re.compile(
    r"event\.(?:(?:pull_request\.|issue\.|workflow_run\.pull_requests\.[^.]+\.)?number|(?:issue|pull_request)\.\w*url"
    r"|(?:pull_request\.head\.repo|workflow_run\.head_repository)\.(?:full_name|name|\w+_url))"
)
_LINES = re.compile(r"event\..*\b(?:body|body\.from|message|payload(?:\..*)?)")
_LINE = re.compile(
    r"head_ref|event\.(?:.*\b(?:title|title\.from|display_title|description|homepage|page_name|head_branch|email"
    r"|head\.(?:ref|label|repo\.default_branch)|(?:author|committer|release|label|labels\.[^.]+|assets\.[^.]+)\.name)"
    r"|workflow_run\.path|deployment\.(?:task|environment)|deployment_status\.(?:environment|\w+_url)|context|target_url)"
)
_OBJECT = re.compile(
    r"|event|event\.(?:.*\.)?(?:pull_request|issue|comment|review|discussion|release|head_commit|commits|workflow_run"
    r"|deployment|deployment_status|head|labels?|changes|pages|forkee|author|committer)(?:\.\*|\.\d+)?"
)
_SETTINGS = ("event.repository.", "event.organization.", "event.sender.", "event.pull_request.base.")
_REQUESTS = frozenset({"issue_comment", "pull_request", "pull_request_target"})
_STRING = re.compile(r"'([\w./-]+)'")
_RUN = "github.event.workflow_run."
_OWN_NAMES = ("github.repository", "github.event.repository.full_name", f"{_RUN}repository.full_name")


def has_own_code(event: Event) -> bool:
    """Return whether the author of an event also writes the workflow file of its run, so that its texts add nothing."""
    return event.runs_request_code or event.name in {"merge_group", "workflow_call"}


def is_about_request(event: Event) -> bool:
    """Return whether a run with reviewed workflow files belongs to a pull request."""
    return (event.name in _REQUESTS or event.follows_request) and not has_own_code(event)


def lacks_request_runs(event: Event) -> bool:
    """Return whether `workflow_run` follows workflows that no pull request starts. A fork can add one with such a name."""
    triggers = (trigger.event for workflow in event.earlier for trigger in workflow.triggers)
    return event.name == "workflow_run" and not (event.follows_request or "pull_request" in triggers)


def trace_field(path: Path, lookup: Lookup, at: At) -> Traced:
    """Return a field of the context `github`. `lookup` has one event."""
    event, field = lookup.run.events[0], ".".join(path).lower()
    values = lookup.run.github(path) if path else None
    if (traced := _trace_run_field(field, values.texts if values is not None else None, event, at)) is not None:
        return traced
    is_commit = _COMMIT.fullmatch(field) is not None
    if _BASE.fullmatch(field) or (is_commit and event.merged):  # `pull_request_target` runs for every base branch
        branches = _include(event.trigger.branches) if event.name == "pull_request_target" else None
        return own_ref() if branches is None else _of_branches(branches or ["*"], field, lookup, at)
    if field.startswith(_SETTINGS):  # only members change them
        return OTHER
    is_head = is_commit or field.endswith("head_branch")
    if has_own_code(event):
        return own_ref() if is_head or _SELECTING.fullmatch(field) or _LINE.fullmatch(field) else OTHER
    if event.name == "workflow_run" and (is_head or "head_repository" in field):
        traced = _trace_earlier_run(field, lookup, at, is_commit=is_commit, is_head=is_head)
        if traced is not None:
            return traced
    if (form := _find_field_form(field, event)) is None:
        return OTHER
    return chosen(ValueOrigin(f"github.{field}".rstrip("."), "event", event.name, at, form, is_commit=is_commit))


def _trace_run_field(field: str, texts: Sequence[str] | None, event: Event, at: At) -> Traced | None:
    """Return a field that describes the run itself, None for other fields. `texts`: its values, if they are known."""
    if texts and not any(texts):  # this event does not have the field
        return EMPTY
    if field == "event_path":
        return Traced(("$GITHUB_EVENT_PATH",))
    if field == "event.ref" and event.name == "delete":  # the deleted ref is not that of the run
        return chosen(ValueOrigin(f"github.{field}", "event", event.name, at, "name"))
    if _OWN.fullmatch(field):  # it has no origin: the person who chooses the ref also chooses its commit
        return either(map(own_ref, texts or ("",)))
    if texts:
        return Traced(tuple(texts))
    if field in {"repository", "repository_owner", "server_url"}:
        return Traced((f"${{{{ github.{field} }}}}",))
    if field == "event.repository.default_branch":
        return own_ref()
    if field.startswith("event.client_payload") and event.name == "repository_dispatch":
        return chosen(ValueOrigin(f"github.{field}", "starter", event.name, at))
    return None


def _trace_earlier_run(field: str, lookup: Lookup, at: At, *, is_commit: bool, is_head: bool) -> Traced | None:
    """Return the commit, branch or repository of the run that `workflow_run` follows. None if anyone can choose it."""
    event = lookup.run.events[0]
    branches = _list_head_branches(event, lookup)
    # A fork can use an allowed name for its branch, but the name is then still harmless.
    named = _list_named_branches(event, lookup) if is_head and not is_commit else []
    if named and not any("*" in name for name in named):
        return _of_branches(named, field, lookup, at)
    form: Form = "name" if field.endswith("branch") else "line" if _LINE.fullmatch(field) else "word"
    fork = ValueOrigin(f"github.{field}", "event", event.name, at, form, is_commit=is_commit, ref=FORK_ONLY)
    forks = [chosen(fork)] if lacks_request_runs(event) else []
    if "head_repository" in field and not event.follows_request:
        return either([Traced((lookup.run.repository,)), *forks])
    if is_head and branches and (is_commit or not any("*" in name for name in branches)):
        return either([_of_branches(branches, field, lookup, at), *forks])
    return None


def _find_field_form(field: str, event: Event) -> Form | None:
    """Return how freely the author of an event can choose the text of a field, None if they cannot choose it."""
    if _COMMIT.fullmatch(field) or _SELECTING.fullmatch(field):
        return "word"
    if _LINES.fullmatch(field) or (_OBJECT.fullmatch(field) and event.name not in {"schedule", "workflow_dispatch"}):
        return "lines"
    if _LINE.fullmatch(field):
        return "name" if field.endswith(("ref", "branch", "head.label")) else "line"
    return None


def _include(patterns: tuple[str, ...]) -> list[str]:
    return [pattern for pattern in patterns if not pattern.startswith("!")]


def _of_branches(names: list[str], field: str, lookup: Lookup, at: At) -> Traced:
    """Return a commit or name of one of these branches. A name can also be `tag NAME`."""
    is_commit = field.endswith(("sha", "id"))
    refs = {name: name if " " in name or name == "*" else f"branch {name}" for name in names}
    return either(
        own_ref()
        if name == lookup.run.default_branch
        else chosen(ValueOrigin(f"github.{field}", "ref", "", at, "word", is_commit=is_commit, ref=ref))
        for name, ref in refs.items()
    )


def _list_head_branches(event: Event, lookup: Lookup) -> list[str]:
    """Return the branches whose runs start a job with `workflow_run`, [] if any branch or fork can do so."""
    fork = {f"{_RUN}head_repository.full_name": known("a/fork"), f"{_RUN}head_repository.fork": known(True)}
    fork |= dict.fromkeys(_OWN_NAMES, known(lookup.run.repository or "an/owner"))
    if event.follows_request and _can_run(lookup, fork):  # a fork can give its branch any name
        return []
    names = _list_named_branches(event, lookup)
    if not names and event.upstream and not event.follows_request:
        names = list(dict.fromkeys(_list_first_refs(event, lookup)))
    return [] if {"*", "**"} & set(names) else names


def list_source_branches(lookup: Lookup) -> list[str]:
    """Return the head branches for which `workflow_run` starts a job, [] for any branch."""
    event = next((event for event in lookup.run.events if event.name == "workflow_run"), None)
    return _list_named_branches(event, lookup) if event is not None else []


def needs_new_release(lookup: Lookup, nodes: Mapping[str, JobNode]) -> bool:
    """Return whether a job is skipped unless a tool such as release-please has created a release in the run."""
    if not any(node.workflow.has_output_conditions for node in lookup.node.chain):
        return False
    return any(
        not _can_run(lookup, {match[0].lower(): known("")}, "needs.")
        for text, position in list_conditions(lookup.node, lookup)
        for match in _JOB_OUTPUT.finditer(text)
        if _reports_release(match[0], position.node.caller, nodes)
    )


def _reports_release(text: str, caller: JobNode | None, nodes: Mapping[str, JobNode]) -> bool:
    """Return whether an output of a job passes on that a step has created a release."""
    match = _JOB_OUTPUT.fullmatch(text.strip("${} "))
    node = nodes.get(f"{caller.id}/{match[1]}" if caller else match[1]) if match else None
    if match is None or node is None:
        return False
    value = (nodes[node.called[0]].workflow if node.called else node.job).outputs.get(match[2])
    return value is not None and bool(_RELEASED.fullmatch(value.text) or _reports_release(value.text, node, nodes))


def _list_named_branches(event: Event, lookup: Lookup) -> list[str]:
    """Return the names of head branches that the conditions or the filter of `workflow_run` allow, [] for any name."""
    if not _can_run(lookup, {f"{_RUN}head_branch": known("\0")}):
        written = [name for condition, _ in list_conditions(lookup.node, lookup) for name in _STRING.findall(condition)]
        names = [
            name
            for name in dict.fromkeys([*written, lookup.run.default_branch or "main"])
            if _can_run(lookup, {f"{_RUN}head_branch": known(name)})
        ]
        if names and not any(_can_run(lookup, {f"{_RUN}head_branch": known(f"{name}\0")}) for name in names):
            return names
    return _include(event.trigger.branches)


def _list_first_refs(event: Event, lookup: Lookup) -> Iterator[str]:
    """Yield the refs of the runs of the other workflows, as far as the conditions of the job allow their events."""
    for trigger in (trigger for workflow in event.earlier for trigger in workflow.triggers):
        if trigger.event not in event.upstream or not _can_run(lookup, {f"{_RUN}event": known(trigger.event)}):
            continue
        if trigger.event == "push":
            yield from [*_include(trigger.branches), *(f"tag {name}" for name in _include(trigger.tags))] or ["*"]
        elif trigger.event in {"schedule", "repository_dispatch", "workflow_run"}:
            yield lookup.run.default_branch or "main"
        else:
            yield "tag *" if trigger.event == "release" else "*"


def list_conditions(node: JobNode, lookup: Lookup) -> Iterator[tuple[str, Lookup]]:
    """Yield the conditions that must be true for a job: its own, and those of its callers and of the jobs it needs."""
    pending, seen = [node.job], {node.job.id}
    for job in pending:
        text = job.condition.text if job.condition is not None else ""
        yield text, Lookup(run=lookup.run, node=node)
        needs = {need.text for need in job.needs} - seen if not ignores_results(text) else set()
        seen |= needs
        pending += [node.workflow.jobs[name] for name in sorted(needs) if name in node.workflow.jobs]
    if node.caller is not None:
        yield from list_conditions(node.caller, lookup)


def ignores_results(condition: str) -> bool:
    """Return whether a job or step with this condition may run after a failure."""
    return any(function in condition.lower() for function in ("always(", "cancelled(", "failure("))


def _can_run(lookup: Lookup, fields: Mapping[str, Values], word: str = "workflow_run") -> bool:
    """Return whether the conditions of a job that contain a word allow these values."""
    for text, position in list_conditions(lookup.node, lookup):

        def read(path: Path, position: Lookup = position) -> Values:
            return fields.get(".".join(path).lower()) or position(path)

        if word in text and not is_possible(Text(text, position.node.job.at), read, ANY_STATUS):
            return False
    return True
