"""Find the cause of a changed number of people. The number summarizes other controls, so it shares their cause."""

from collections.abc import Sequence

from auditor.compare.causes.attribution import Attribution, Case, Explanation
from auditor.model.cause import Cause
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.record import ORGANIZATION


def explain_cases(attribution: Attribution, cases: Sequence[Case]) -> list[Explanation]:
    """Return the explanation of each case."""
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
