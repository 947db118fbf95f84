"""Find why two audits differ: every change of the rules, and one cause for each changed result.

After an upgrade, a result can change although the team changed nothing. `upgrade` decides whether only the other
version explains it. `changed_inputs` lists the files, settings and events that could explain it too, and
`checked_commits` rules them out by evaluating the older commit with the new version. In doubt, the team caused the
change. A run stores this decision in its causes.
"""

from collections import Counter
from collections.abc import Sequence

from msgspec.structs import replace

from auditor.compare.causes.attribution import Attribution, Case, Explanation
from auditor.compare.causes.changed_inputs import ChangedInputs
from auditor.compare.causes.checked_commits import CheckedCommits
from auditor.compare.causes.confirmations import confirmation_changes
from auditor.compare.causes.context import Audits
from auditor.compare.causes.controls import parameter_changes, selection_changes
from auditor.compare.causes.gaps import RESOLVED
from auditor.compare.causes.leavers import leaver_changes
from auditor.compare.causes.moves import FindPath, MovedSources
from auditor.compare.causes.origins import Origins
from auditor.compare.causes.policies import describe_build, policy_changes
from auditor.compare.causes.scope import scope_changes
from auditor.compare.causes.services import service_changes
from auditor.compare.causes.upgrade import Upgrade
from auditor.compare.causes.waivers import waiver_changes
from auditor.model.cause import Cause, UpgradeRole
from auditor.model.comparison import Difference, FactChange
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.record import ORGANIZATION
from auditor.readers.text.redact import remove_secrets
from auditor.words import capitalize, plural

__all__ = ["Audits", "Case", "FindPath", "find_causes"]

_RULES = (
    parameter_changes,
    policy_changes,
    selection_changes,
    waiver_changes,
    confirmation_changes,
    scope_changes,
    service_changes,
    leaver_changes,
)


def find_causes(
    audits: Audits, cases: Sequence[Case], find_path: FindPath | None, numbers: Sequence[Case] = ()
) -> tuple[list[Cause], list[Difference], dict[str, UpgradeRole]]:
    """Return the causes, the differences with only the facts that belong to their cause, and the role of an upgrade for
    each service in `numbers`, whose result need not differ.

    Changes that weaken the rules come first, then the causes in the order of their first difference.
    """
    rules = [rule for find in _RULES for rule in find(audits)]
    inputs = ChangedInputs(Origins(audits))
    commits = CheckedCommits(inputs.origins)
    if audits.is_upgrade:  # another version detects other names in the same files
        rules = [rule for rule in rules if rule.detected is None or inputs.change_names(rule.detected, commits.files)]
    attribution = Attribution(audits, rules, MovedSources(audits, find_path), inputs.origins)
    explanations, changed_rules = _explain_cases(attribution, cases), [rule.cause for rule in rules]
    roles: dict[str, UpgradeRole] = {}
    if audits.is_upgrade:
        upgrade = Upgrade(describe_build(audits), attribution, inputs, commits)
        explanations = list(map(upgrade.decide, cases, explanations))
        changed_rules.append(upgrade.cause)
        roles = {one.difference.subject: upgrade.decide_number(one) for one in numbers}
    groups: dict[object, tuple[Cause, list[tuple[Case, Explanation]]]] = {}
    differences = []
    for case, explanation in zip(cases, explanations, strict=True):
        groups.setdefault(_identity(explanation.cause), (explanation.cause, []))[1].append((case, explanation))
        difference = replace(case.difference, facts=list(explanation.facts))
        if explanation.cause.declaration and difference.before == "fail" and difference.change in {"fixed", "gone"}:
            difference = replace(difference, change="accepted", why="")
        differences.append(difference)
    for cause in [*attribution.moves.causes.values(), *changed_rules]:
        groups.setdefault(_identity(cause), (cause, []))
    edits: dict[object, list[Cause]] = {}
    for identity, (cause, members) in groups.items():
        completed = _complete(cause, members, attribution)
        values = {(fact.kind, fact.field, fact.before, fact.after) for _, one in members for fact in one.facts}
        is_edit = completed.kind == "file" and completed.commit is not None and bool(values)
        edits.setdefault((completed.commit, cause.upgrade, frozenset(values)) if is_edit else identity, []).append(
            completed
        )
    causes = [_merge(same) for same in edits.values()]
    return sorted(causes, key=lambda cause: not cause.weakens), differences, roles


def _merge(causes: list[Cause]) -> Cause:
    """Return one cause for a commit that makes the same edit in several files."""
    if len(causes) == 1:
        return causes[0]
    text = f"{causes[0].text}, and likewise in {plural(len(causes) - 1, 'other file')}"
    return replace(causes[0], text=text, results=[key for cause in causes for key in cause.results])


def _identity(cause: Cause) -> object:
    """Return what causes have in common that are the same. One edit of a file can cause both findings and gaps."""
    if cause.kind in {"file", "source"} and cause.file:
        return cause.file, cause.commit, cause.upgrade
    return cause.kind, cause.text, cause.file, cause.commit, tuple(cause.controls[:1])


def _complete(cause: Cause, members: list[tuple[Case, Explanation]], attribution: Attribution) -> Cause:
    """Return a cause with its results and its final text, without secrets."""
    facts = list(dict.fromkeys(fact for _, explanation in members for fact in explanation.facts))
    if cause.kind in {"file", "source"} and cause.file:
        counts = Counter((one.cause.kind, one.cause.text) for _, one in members)
        cause = max((one.cause for _, one in members), key=lambda one: (_rank(one), counts[one.kind, one.text]))
        if not attribution.origins.changed_files[cause.file][0]:  # a gap of a new file does not explain its findings
            findings = (one.cause for case, one in members if case.difference.after == "fail")
            cause = next((one for one in findings if one.kind == "file"), cause)
    text = cause.text
    if cause.kind == "file":
        line = next((explanation.line for _, explanation in members if explanation.line), 0)
        before, after = attribution.origins.changed_files[cause.file]
        text = f"`{cause.file}` {'changed' if before and after else 'was added' if after else 'was removed'}"
        text = _describe_facts(facts) if facts and before and after else text
        cause = attribution.audits.checkouts.locate(cause, cause.file, line, cause.commit)
    elif cause.kind in {"setting", "event"}:
        results = (case.now for case, _ in members if case.now is not None and case.now.subject == cause.text)
        about = next((result.about for result in results if result.about), "") if cause.kind == "event" else ""
        text = (_describe_facts(facts) if facts else f"`{text}` changed") + (
            f": {about.removesuffix('.')}" if about else ""
        )
    elif cause.kind == "build" and any(_is_accepted(case.difference) for case, _ in members):
        cause = replace(cause, weakens=True)
    elif cause.declaration and any(rule.may_hide and rule.cause.text == cause.text for rule in attribution.rules):
        hides = any(case.was and attribution.audits.hidden.is_hidden(case.was, case.now) for case, _ in members)
        cause = replace(cause, weakens=cause.weakens or hides)
    if cause.upgrade != "only" and any(explanation.cause.upgrade for _, explanation in members):
        cause = replace(cause, upgrade="possibly")
    keys = [case.difference.key for case, _ in members]
    return replace(cause, text=remove_secrets(text), fix=remove_secrets(cause.fix), results=keys)


def _is_accepted(difference: Difference) -> bool:
    return difference.before == "fail" and difference.after != "fail"


def _rank(cause: Cause) -> int:
    """Return how well a cause describes the edit of a file: a new gap best, a resolved one least."""
    return 1 if cause.kind == "file" else 0 if cause.text.startswith(RESOLVED) else 2


def _describe_facts(facts: list[FactChange]) -> str:
    """Return the shortest change, and the number of others. Long values are omitted."""
    fact = min(facts, key=lambda fact: len(fact.before) + len(fact.after))
    others = f", with {plural(len(facts) - 1, 'other change')}" if facts[1:] else ""
    return capitalize(fact.describe("`{}`".format)) + others


def _explain_cases(attribution: Attribution, cases: Sequence[Case]) -> list[Explanation]:
    """Return the explanation of each case. A number of people summarizes other controls, so it shares their cause."""
    explanations = [attribution.explain(case) for case in cases]
    causes: dict[tuple[str, str], list[Cause]] = {}
    for case, explanation in zip(cases, explanations, strict=True):
        result = case.now or case.was
        if result is not None and result.control != PEOPLE_CONTROL and explanation.cause.kind != "unknown":
            is_repository = attribution.audits.new.containers.get(result.container) == "repository"
            key = (result.container if is_repository else ORGANIZATION, result.control)
            causes.setdefault(key, []).append(explanation.cause)
    return [
        _explain_number(attribution, case, causes) or explanation
        if case.difference.control == PEOPLE_CONTROL and explanation.cause.kind == "unknown"
        else explanation
        for case, explanation in zip(cases, explanations, strict=True)
    ]


def _explain_number(
    attribution: Attribution, case: Case, causes: dict[tuple[str, str], list[Cause]]
) -> Explanation | None:
    """Return the only cause of the controls that close the cheapest path, or else the only change in the repository.
    `causes`: repository or `organization`, and control -> causes of its differences."""
    name, audits = case.difference.subject, attribution.audits
    services = (audits.new.services.get(name), audits.old.services.get(case.difference.formerly or name))
    controls = {control for service in services if service for path in service.paths[:1] for control in path.closed_by}
    candidates = [
        cause
        for container in (name, ORGANIZATION)
        for control in sorted(controls)
        for cause in causes.get((container, control), ())
    ]
    if candidates:
        return Explanation(candidates[0]) if len({(cause.kind, cause.text) for cause in candidates}) == 1 else None
    return attribution.only_change_in(name, case)
