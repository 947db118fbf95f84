"""Read when rules were bypassed (GitHub Docs, REST, "List repository rule suites"). This includes rulesets and classic
protection, but not accounts to which the rules do not apply."""

from collections.abc import Iterator
from typing import Any

from auditor.collectors.github import moment, plans
from auditor.collectors.github.credentials.granting import HINT_GITHUB_APP, is_fine_grained
from auditor.collectors.github.repository import GithubRepository, Item
from auditor.model.facts.hosting import GHOST, BypassUse
from auditor.model.ids import branch_id
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the uses of bypasses on production branches. GitHub keeps them for one month, whatever the audit period is,
    and reports state this (`AskedControl.max_days`). Raises RequestError."""
    period = repository.api.context.period
    if period is None:
        return
    uses: dict[str, BypassUse] = {}
    for page in read_pages(repository):
        for at, suite in page.each(show="result"):
            branch, when = suite["ref"].removeprefix("refs/heads/"), moment(suite["pushed_at"])
            if repository.is_production(branch) and period.start <= when <= period.end:
                use = BypassUse(
                    at=at,
                    origin="history",
                    branch=branch_id(repository.name, branch),
                    actor=suite.get("actor_name") or GHOST,
                    when=when,
                )
                uses.setdefault(f"{use.branch}/{suite['after_sha'][:12]}", use)
    yield from uses.items()


def read_pages(repository: GithubRepository) -> list[ResponseDocument]:
    """Return the pages with the last month's uses of bypasses. Raises RequestError."""
    try:
        filters: dict[str, Any] = {"rule_suite_result": "bypass", "time_period": "month"}
        return list(
            repository.pages("/rulesets/rule-suites", needs="Administration: read", page="/rules/insights", **filters)
        )
    except RequestError as error:
        if error.status in {403, 404} and not error.is_stopped and plans.lacks(repository, "rules"):
            return []  # a rule that cannot exist cannot be bypassed
        if error.role or error.status != 403 or not is_fine_grained(error.message):
            raise
        hint = f"Fine-grained tokens cannot read past bypasses, even with this permission. {HINT_GITHUB_APP}"
        raise RequestError(
            error.reason, repository.api.mark_access_hint(hint), status=403, source=error.source
        ) from None
