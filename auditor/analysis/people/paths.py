"""Describe the paths of a service. Paths that differ only in a job of the same pipeline file become one."""

from collections.abc import Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.people import controls
from auditor.analysis.people.alone import find_widest
from auditor.analysis.people.counter import TOO_MANY, Counter, Solution, size_of
from auditor.analysis.people.methods import describe_method
from auditor.analysis.people.permissions import DirectAccess, Job, JobInput, Permissions
from auditor.analysis.people.plans import Plan
from auditor.analysis.people.routes import Change, Path, find_outsiders, list_paths
from auditor.analysis.people.steps import list_machines, list_steps, name_target, uses_second_account
from auditor.analysis.people.words import conjugate, quote
from auditor.analysis.vocabulary.stages import names_production
from auditor.model.facts.services import LABELED_AUTHORS, UNKNOWN_PATH, UNREAD_FILES, ProductionPath
from auditor.words import capitalize, join_words, plural


def describe_paths(permissions: Permissions, counter: Counter) -> list[ProductionPath]:
    """Return the paths that can exist: the proven ones by `most`, then the others by `least`. Among equals, a
    path of outsiders is first, then the one that most people can take alone, then a bypass, because it is the shorter
    proof, then a job that is named production."""
    alike: dict[object, list[Path]] = {}
    for path in list_paths(permissions):
        target = path.target
        key: object = path
        if isinstance(target, Job) and not target.other_system:
            key = path.type, path.route, target.at.source, _trigger(path), target.input
        alike.setdefault(key, []).append(path)
    described, entries, solved = [], dict[int, object](), dict[int, tuple[Path, Solution]]()
    routes = (path.route for path, *_ in alike.values() if _is_for_members(path))
    single = {route: found for route in routes if (found := counter.proven(route)) and size_of(found) == 1}
    widest = find_widest(single, counter.directory)
    for path, *others in alike.values():
        if possible := counter.possible(path.route):
            is_single = path.route in widest and _is_for_members(path)
            proven, alone = widest[path.route] if is_single else (counter.proven(path.route), None)
            names = {other.target.name for other in others} - {path.target.name}
            least = counter.least(path.route)
            solution, is_gated = proven or possible, permissions.process == "gated"
            entry = _describe(path, sorted(names), least, solution, bool(proven), is_gated)
            described.append(replace(entry, alone=alone or UNSET))
            solved[id(described[-1])] = path, proven or possible
            if path.route.outsiders:
                entries[id(described[-1])] = path.route.machines[0].entry
            elif find_outsiders(path):
                entries[id(described[-1])] = _input_of(path)
    distinct: dict[object, ProductionPath] = {}
    for entry in sorted(described, key=_rank):
        # Paths that are not proven can differ only in the evidence that they depend on.
        identity = id(entry) if entry.most else (entry.summary, entry.trigger, entry.at)
        distinct.setdefault(entries.get(id(entry), identity), entry)  # one path for each entry of outsiders
    return [replace(entry, steps=list_steps(*solved[id(entry)])) for entry in distinct.values()]


def _rank(path: ProductionPath) -> tuple[int, ...]:
    is_other_job = not any(map(names_production, path.name.split("/")))
    actor = 2 if path.actor != "outsider" else path.outsider == capitalize(LABELED_AUTHORS)
    people, is_unlimited = (
        (path.alone.count, path.alone.any_writer and path.alone.incomplete) if path.alone else (0, False)
    )
    return path.most or TOO_MANY, path.least, actor, -people, not is_unlimited, path.entry != "bypass", is_other_job


def _is_for_members(path: Path) -> bool:
    used = _input_of(path)
    return not find_outsiders(path) and not (used and used.actor == "third_party")


def _input_of(path: Path) -> JobInput | None:
    return path.target.input if isinstance(path.target, Job) else None


def _trigger(path: Path) -> str:
    if isinstance(path.target, DirectAccess):
        return ""
    return path.target.trigger if path.type != "job file" else "on a push"


def _describe(
    path: Path, other_jobs: list[str], least: int, solution: Solution, proven: bool, is_gated: bool
) -> ProductionPath:
    """Return a path without its steps, because many paths are not kept."""
    target, change, plan = path.target, path.route.change, solution.plan
    summary, used = _summarize(path, plan, other_jobs), _input_of(path)
    machines = list_machines(solution)
    actor = used.actor if used and used.actor != "person" else "machine" if machines else "person"
    outsiders = find_outsiders(path)
    if path.route.outsiders and machines:
        summary = _summarize_entry(path, solution)
    elif machines:
        causes = join_words([f"{machine.holders.name} {machine.action}" for machine in machines])
        summary = f"{summary.removesuffix('.')}, because {causes}."
    elif uses_second_account(solution):
        summary = f"{summary.removesuffix('.')} (one person uses two accounts)."
    if limit := target.gate_limit if isinstance(target, Job) and not path.route.gates else "":
        summary += f" An approval does not help, because {limit}." if proven else ""
    return ProductionPath(
        type=path.type,
        actor="outsider" if outsiders else UNSET if actor == "person" else actor,
        outsider=capitalize(outsiders.name) if outsiders else UNSET,
        input=UNSET if used is None else used.name,
        entry=change.entry if change and not (used and used.action) else "",
        name=target.name,
        other_system=(isinstance(target, Job) and target.other_system) or UNSET,
        trigger="manually" if path.type == "job file" and plan.starters else _trigger(path),
        approvals=sum(passage.gate.required for passage in plan.passages if not passage.bypass),
        evades_approval=bool(limit) or UNSET,
        summary=capitalize(("" if proven else "not proven: ") + summary),
        method=describe_method(path, solution) if proven else UNSET,
        least=least,
        most=size_of(solution) if proven else 0,
        steps=[],
        images=(isinstance(target, DirectAccess) and list(target.images)) or UNSET,
        closed_by=list(dict.fromkeys(filter(None, _list_controls(path, plan, is_gated)))),
        at=target.at if isinstance(target, Job) else target.group.at,
    )


def summarize_input(path: Path, plan: Plan) -> str:
    """Return the summary of a path through an input of one job."""
    return capitalize(_summarize(path, plan, []))


def _summarize_entry(path: Path, solution: Solution) -> str:
    """Return how an outsider gets machine accounts, and what these reach."""
    machines = list(list_machines(solution))
    first, name, used = machines[0], quote(path.target.name), _input_of(path)
    assert first.entry
    assert path.route.change
    reached = used.name if used else name_target(path.route.change.branch)
    return (
        f"{first.holders.name} {conjugate(first.entry.action)}, and {first.entry.name}. This person "
        f"{join_words([machine.action for machine in machines])}. The change reaches {name} through {reached}."
    )


def _summarize(path: Path, plan: Plan, other_jobs: list[str]) -> str:
    target, change, name = path.target, path.route.change, quote(path.target.name)
    gates = _summarize_gates(path, plan)
    if isinstance(target, DirectAccess):
        if target.type == "cluster":
            return f"{target.group.name} changes a workload directly in the cluster {name}."
        return f"{target.group.name} sends a pipeline to the CI server {name}, which runs it {gates}."
    if target.name == UNREAD_FILES:
        return "a file that was not read may define another deployment."
    if target.name == UNKNOWN_PATH:
        return "deployment records show a change that may have taken another path."
    assert change
    if target.other_system:
        return f"{_summarize_change(change, plan, 'a change')}, and {name} deploys it."
    if len(other_jobs) > 2:
        name += f" (or {len(other_jobs)} other jobs)"
    elif other_jobs:
        name += f" (or {' or '.join(map(quote, other_jobs))})"
    if used := target.input:
        who = "" if used.actor == "third_party" else f"{change.branch.writers.name} "
        edit = who + conjugate(used.action) if used.action else _summarize_change(change, plan, "a change")
        use = f"{name} uses {used.name}{f' {gates}' if path.route.gates else ''}"
        if target.credential and used.actor == "outsider":
            return f"{edit}. Job {use}, and has {target.credential}."
        return f"{edit}, and {use}."
    if target.credential:
        gates = f"with {target.credential}, {gates}"
    if path.type == "job file":
        return f"{_summarize_change(change, plan, 'a pipeline change')}, and the edited {name} runs {gates}."
    start = f"{plan.starters.name} starts {name}, which" if plan.starters else name
    return f"{_summarize_change(change, plan, 'a change')}, and {start} runs {gates}."


def _summarize_change(change: Change, plan: Plan, what: str) -> str:
    review, branch = plan.review, change.branch
    approvals = []
    if review.fresh:
        approvals.append(plural(review.fresh, "approval", commas=False))
    if review.earlier:
        approvals.append(f"{plural(review.earlier, 'approval', commas=False)} of an earlier state")
    if review.workflow == "approves":
        approvals.append("the approval of a workflow")
    how = f"with {join_words(approvals)}" if approvals else "without a review"
    if change.bypasses:
        first, *others = dict.fromkeys(bypass.group.name for bypass in change.bypasses)
        who = f"{first} who is also {join_words(others)}" if others else first
        return f"{who} bypasses the rules of {branch.name} to add {what} {how}"
    if review.fresh and not change.rules.last_push:
        return f"{what} reaches {branch.name} {how} (the last pusher can approve)"
    return f"{what} reaches {name_target(branch)} {how}"


def _summarize_gates(path: Path, plan: Plan) -> str:
    parts = [
        f"{'a bypass of' if bypass else plural(gate.required, 'approval', commas=False) + ' in'} {quote(gate.name)}"
        for gate, bypass, _ in plan.passages
    ]
    if parts:
        return f"after {join_words(parts)}"
    if any(gate.unread for gate in path.route.gates):
        return "unless an approval gate that could not be read stops it"
    return "without an approval gate"


def _list_controls(path: Path, plan: Plan, is_gated: bool) -> Iterator[str]:
    """Yield the controls that close a path or make it need more people, in the order of the steps."""
    target, change = path.target, path.route.change
    if isinstance(target, DirectAccess):
        yield target.fix.control
        return
    if target.name == UNREAD_FILES or (target.other_system and target.unread and target.source.type == "branches"):
        return
    assert change
    branch = change.branch
    if target.outsiders or (target.input and target.input.actor == "outsider" and target.input.origin != "runner"):
        yield controls.OUTSIDERS
    if target.input:
        yield target.input.fix.control
        if target.input.action or not controls.is_single_branch(branch):
            return
    if change.bypasses or plan.review.workflow:
        yield controls.NO_BYPASS
    if branch.fix or branch.restriction:
        yield from (fix.control for fix in (branch.restriction, branch.fix) if fix)
    elif not controls.is_single_branch(branch):
        yield controls.TAGS if branch.type == "tags" else controls.SCOPED
    elif not change.bypasses:
        if not branch.pull_request:
            yield controls.PULL_REQUEST
        if branch.approvals and not branch.dismisses_stale:
            yield controls.STALE_APPROVALS
        if (branch.approvals or plan.review.owner) and not branch.last_push:
            yield controls.LAST_PUSH
        yield controls.APPROVALS
    if path.type == "job file":
        if change.entry == "review":
            yield controls.CODE_OWNERS
    elif target.credential and not branch.fix:
        yield controls.SCOPED
    elif not target.gates and target.definition and (is_gated or change.entry == "push"):
        yield controls.GATED
    for gate, bypass, _ in plan.passages if is_gated else ():
        if not controls.is_environment(gate):
            yield controls.GATE_APPROVALS
        elif bypass or not gate.excludes:
            yield controls.ENVIRONMENTS
