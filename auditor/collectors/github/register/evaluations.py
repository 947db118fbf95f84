"""Read which rules GitHub applied to single changes (GitHub Docs, REST, "Get a repository rule suite"). Each change
needs a request, so only those are read that precede the known versions of the rules."""

from collections.abc import Collection, Iterator
from itertools import islice
from typing import Any

from auditor.collectors.github import moment
from auditor.collectors.github.register.requests import Interrupted
from auditor.collectors.github.repository import GithubRepository
from auditor.model.facts.hosting import BYPASS_DAYS
from auditor.model.readings import RuleEvaluation
from auditor.readers.http.errors import RequestError

MAX_CHANGES = 200
"""Changes of a branch that one reading looks up. The next reading continues with older ones."""
_PATH, _NEEDS = "/rulesets/rule-suites", "Administration: read"


def read(
    repository: GithubRepository, branch: str, start: str, end: str, stored: Collection[str]
) -> list[RuleEvaluation]:
    """Return the evaluations of the changes from `start` to before `end`, except for the commits in `stored`."""
    start = max(start, moment(repository.api.context.as_of, days_before=BYPASS_DAYS))
    evaluations: list[RuleEvaluation] = []
    try:
        for suite in islice(_list_suites(repository, branch, start, end, stored), MAX_CHANGES if start < end else 0):
            details = repository.api.get(f"{repository.path}{_PATH}/{int(suite['id'])}", needs=_NEEDS).value
            evaluations.append(_parse(suite, details.get("rule_evaluations") or []))
    except RequestError:
        pass  # the reading of the bypasses reports a missing permission
    except Interrupted as stop:
        if stop.resumes_at or stop.is_outage:  # not if a recording lacks these responses
            raise
    return evaluations


def _list_suites(
    repository: GithubRepository, branch: str, start: str, end: str, stored: Collection[str]
) -> Iterator[dict[str, Any]]:
    ref = f"refs/heads/{branch}"
    for page in repository.pages(_PATH, needs=_NEEDS, ref=ref, time_period="month"):
        for suite in page.value:
            is_accepted = suite["ref"] == ref and suite["result"] in {"pass", "bypass"}
            if is_accepted and start <= moment(suite["pushed_at"]) < end and suite["after_sha"] not in stored:
                yield suite


def _parse(suite: dict[str, Any], rules: list[dict[str, Any]]) -> RuleEvaluation:
    active = [rule for rule in rules if rule.get("enforcement") == "active"]
    checks = {rule.get("result") for rule in active if rule.get("rule_type") == "required_status_checks"}
    return RuleEvaluation(
        commit=suite["after_sha"],
        pull_request=any(rule.get("rule_type") == "pull_request" for rule in active),
        checks_passed=checks == {"pass"},
    )
