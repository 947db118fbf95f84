"""The test "tested": the required checks had passed at the merge."""

from auditor.model.readings import CheckResult, RequiredCheck
from auditor.model.register import Origin, TestResult
from auditor.runs.register.facts import Change
from auditor.runs.register.rules import RulesAt
from auditor.runs.register.words import explain, join_code, unknown

_WORST_FIRST = ("failed", "pending", "passed", "skipped")


def _find(required: RequiredCheck, checks: list[CheckResult]) -> CheckResult | None:
    """Return the worst result of a required check. Results of other apps do not count."""
    matching = (check for check in checks if check.name == required.name and required.app in {0, check.app})
    return min(matching, key=lambda check: _WORST_FIRST.index(check.state), default=None)


def _find_status(required: RequiredCheck, checks: list[CheckResult]) -> CheckResult | None:
    """Return the commit status with the name of a required check, whose app is unknown."""
    return _find(RequiredCheck(name=required.name), [check for check in checks if not check.app])


def drop_disproved(rules: RulesAt, checks: list[CheckResult] | None) -> RulesAt:
    """Return the rules without the assumed checks that cannot have been required: they had not passed, although GitHub
    recorded that all required checks had."""
    if not rules.checks_passed or checks is None:
        return rules
    results = {check: _find(check, checks) or _find_status(check, checks) for check in rules.assumed}
    return rules._replace(
        assumed=[check for check, result in results.items() if result and result.state in {"passed", "skipped"}]
    )


def required_results(checks: list[CheckResult] | None, rules: RulesAt) -> list[CheckResult] | None:
    """Return the results of the required checks, or all results if no check was required."""
    required = [*rules.required, *rules.assumed]
    if checks is None or not required:
        return checks
    return [
        _find(check, checks)
        or _find_status(check, checks)
        or CheckResult(name=check.name, state="pending", app=check.app)
        for check in required
    ]


def evaluate_checks(change: Change, rules: RulesAt) -> TestResult:
    """Return whether a change was tested before its merge."""
    checks = change.record.checks
    if checks is None:
        return unknown(explain(change.record.unread.get("checks")))
    origin = change.origin("checks")
    results = {required: _find(required, checks) for required in (*rules.required, *rules.assumed)}
    if not results:
        return _without_requirement(checks, rules, origin)
    note = ""
    if rules.assumed:
        state = "was switched off" if rules.is_complete else "is unknown"
        note = f" The rule of that time {state}, so its nearest known version is used."
    problems, missing = [], []
    for required, result in results.items():
        if result is None and (status := _find_status(required, checks)) is not None and status.state == "passed":
            missing.append(
                f"`{required.name}` had passed as a commit status, but it is unknown whether the required app set it."
            )
        elif result is None and required in rules.assumed:
            missing.append(_describe_problem(required, result, checks))
        elif result is None or result.state in {"failed", "pending"}:
            problems.append(_describe_problem(required, result, checks))
    if problems:
        return TestResult(status="fail", detail=" ".join(problems) + note, origin=origin)
    if missing:
        return unknown(" ".join(missing) + note)
    found = [result for result in results.values() if result is not None]
    parts = []
    if passed := join_code(result.name for result in found if result.state == "passed"):
        parts.append(f"{passed} had passed before the merge.")
    if skipped := join_code(result.name for result in found if result.state == "skipped"):
        parts.append(f"GitHub skipped {skipped}, and counts a skipped check as passed.")
    if not passed:
        return unknown(f"{parts[0]} No required check ran, so it is unknown whether the change was tested.{note}")
    return TestResult(status="pass", detail=" ".join(parts) + note, origin=origin)


def _describe_problem(required: RequiredCheck, result: CheckResult | None, checks: list[CheckResult]) -> str:
    result = result or _find_status(required, checks)
    if result is not None:
        problem = "had failed" if result.state == "failed" else "had not finished"
    elif any(check.name == required.name for check in checks):
        problem = f"had no result from the required app (ID {required.app})"
    else:
        problem = "had no result"
    return f"The required check `{required.name}` {problem} at the merge."


def _without_requirement(checks: list[CheckResult], rules: RulesAt, origin: Origin) -> TestResult:
    start = "No check was required." if rules.is_complete else "No required check is known for that time."
    failed, pending, passed = (
        join_code(check.name for check in checks if check.state == state) for state in _WORST_FIRST[:3]
    )
    if failed:
        return TestResult(status="fail", detail=f"{start} {failed} had failed at the merge.", origin=origin)
    if not passed:
        detail = f"{start} No check had passed before the merge."
        return TestResult(status="fail", detail=detail, origin=origin) if rules.is_complete else unknown(detail)
    if pending:
        return unknown(f"{start} {passed} had passed, but {pending} had not finished at the merge.")
    return TestResult(status="pass", detail=f"{start} {passed} had passed before the merge.", origin=origin)
