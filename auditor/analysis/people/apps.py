"""Find the answers with which a team keeps its Apps. Each is proven by counting again with all Apps together."""

from collections.abc import Collection, Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.people import controls
from auditor.analysis.people.counter import Counter
from auditor.analysis.people.permissions import Branch, Job, Permissions, Unread
from auditor.analysis.people.routes import paths_through
from auditor.model.facts.services import MOST_PEOPLE
from auditor.model.gap import Gap
from auditor.model.question import Answer, Statement
from auditor.words import join_words

USUAL_APPROVALS = 2
"""Before more approvals than these, the answers offer to confirm that approvals of Apps are off."""
_MORE_APPROVALS = Answer(
    type="edit",
    text="Require one more approval for the production branch, dismiss stale approvals, and run the audit again.",
    needs="rules",
)
"""The answer for Apps that matter only together with other open questions."""


def with_answers(gaps: Unread, permissions: Permissions, counter: Counter) -> Unread:
    """Return the gaps with the proven answers first in each question about an App."""
    asked = {gap: it for job in permissions.jobs for it in job.machines if it.program == "app" for gap in it.unread}
    if asked.keys().isdisjoint(gaps):
        return gaps
    apps = _Apps(permissions, counter)
    answers, statements = apps.find_answers() if apps.affected else ([_MORE_APPROVALS], UNSET)

    def answer(gap: Gap) -> Gap:
        if not (answers and gap.topic and gap in asked):
            return gap
        best = asked[gap].best_answer
        own = [best, *answers] if best and (statements or best.type != "confirmation") else answers
        topic = replace(gap.topic, answers=(*own, *gap.topic.answers), settled_by=statements)
        return replace(gap, hint=own[0].text, topic=topic)

    return tuple(map(answer, gaps))


def is_safe_with_apps(job: Job, most: int, counter: Counter) -> bool:
    """Return whether each path that needs more than `most` people without the Apps still does with all of them."""
    apps = frozenset(each.unread for each in job.machines if each.program == "app")
    for route in (path.route for path in paths_through(job) if apps):
        # Unread rules would close the path, so only the known ones count.
        rules = route.change.unread if route.change else ()
        base = frozenset(filter(None, (route.unread, *rules, *(gate.unread for gate in route.gates))))
        if counter.solve(route, base | apps, most) and not counter.solve(route, base, most):
            return False
    return True


def describe_owners(branch: str) -> str:
    """Return the instruction after which the approval of a program is not enough for a branch."""
    return (
        f"Require a review from code owners for {branch}, and give all files an owner: start `.github/CODEOWNERS` "
        "with `* @ORG/TEAM`. An App cannot be a code owner."
    )


class _Apps:
    """The jobs of a service that need too few people only because of Apps."""

    def __init__(self, permissions: Permissions, counter: Counter) -> None:
        self._counter, self._required = counter, permissions.required
        self._jobs = [job for job in permissions.jobs if any(each.program == "app" for each in job.machines)]
        self.affected = [job for job in self._jobs if controls.is_single_branch(job.source) and not self._is_safe(job)]

    def _is_safe(self, job: Job) -> bool:
        return is_safe_with_apps(job, self._required - 1, self._counter)

    def find_answers(self) -> tuple[list[Answer], tuple[Statement, ...]]:
        """Return the answers, best first, and the statements of the one that is a confirmation."""
        jobs = self.affected
        names = join_words(sorted({job.source.name for job in jobs}), "and")
        answers = list(self._list_token_answers())
        if all(self._is_safe(_with_owners(job)) for job in jobs):
            answers.append(Answer(type="edit", text=describe_owners(names), needs="rules"))
        current = max(job.source.approvals for job in jobs)
        numbers = range(max(current, 1), MOST_PEOPLE + 1)
        needed = next((n for n in numbers if all(self._is_safe(_with_approvals(job, n)) for job in jobs)), 0)
        statements = self._find_statements(self._jobs)
        last = [self._require(needed)] if needed else []
        if 0 < needed <= USUAL_APPROVALS:
            answers, last = [*answers, *last], []
        elif not statements and (later := self._find_statements([_with_approvals(j, USUAL_APPROVALS) for j in jobs])):
            first = self._require(USUAL_APPROVALS)
            text = f"{first.text} The next audit then prints the confirmation that {_join(later)}."
            answers.append(replace(first, text=text))
        if statements:
            answers.append(Answer(type="confirmation", text=f"Let two people confirm that {_join(statements)}."))
        return [*answers, *last], statements

    def _require(self, number: int) -> Answer:
        branches = [job.source for job in self.affected]
        lacking = [it for it in branches if it.approvals < number or not (it.dismisses_stale and it.last_push)]
        names = ", and into ".join(sorted({each.name for each in lacking or branches}))
        text = f"Require {number} approvals for pull requests into {names}."
        text += "" if all(each.dismisses_stale for each in branches) else " Dismiss stale approvals."
        text += "" if all(each.last_push for each in branches) else " Require approval of the most recent push."
        if any(not each.writers.unread and len(each.writers.accounts) <= number for each in branches):
            text += f" Make sure that at least {number + 1} people have write access."
        return Answer(type="edit", text=text, needs="rules")

    def _list_token_answers(self) -> Iterator[Answer]:
        fixes = dict.fromkeys(it.fix.text for job in self.affected for it in job.machines if it.program == "token")
        without = (replace(j, machines=tuple(it for it in j.machines if it.program != "token")) for j in self.affected)
        if fixes and all(map(self._is_safe, without)):
            yield Answer(type="edit", text=" ".join(fixes))

    def _find_statements(self, jobs: list[Job]) -> tuple[Statement, ...]:
        """Return statements about the Apps which together are enough, and of which none can be omitted. That an App has
        no access is stated only where it is not enough that approvals are off."""

        def suffices(stated: Collection[Statement]) -> bool:
            return all(self._is_safe(_with_statements(job, stated)) for job in jobs)

        machines = sorted((each for job in jobs for each in job.machines), key=lambda each: "push" not in each.rights)
        offered = (*(each.not_installed for each in machines), *(each.approvals_off for each in machines))
        needed = list(dict.fromkeys(filter(None, offered)))
        if any(job.source.unread for job in jobs) or not suffices(needed):  # hidden rules prove no number
            return ()
        for statement in tuple(needed):
            if suffices(rest := [each for each in needed if each != statement]):
                needed = rest
        return tuple(needed)


def _join(statements: tuple[Statement, ...]) -> str:
    return join_words(list(dict.fromkeys(each.text for each in statements)), "and")


def _with_owners(job: Job) -> Job:
    owners = (job.source.writers,)
    definition = job.definition and replace(job.definition, code_owner_review=True)
    source = replace(job.source, code_owner_review=True)
    return replace(job, source=source, definition=definition, owners=owners, definition_owners=owners)


def _with_approvals(job: Job, number: int) -> Job:
    """Return a job with complete review rules, and with enough writers for them."""

    def change(branch: Branch) -> Branch:
        writers = branch.writers
        added = {f"{writers.system}:?new {index}" for index in range(number + 1 - len(writers.accounts))}
        writers = replace(writers, accounts=writers.accounts | added) if added else writers
        approvals = max(number, branch.approvals)
        return replace(branch, writers=writers, approvals=approvals, dismisses_stale=True, last_push=True)

    return replace(job, source=change(job.source), definition=job.definition and change(job.definition))


def _with_statements(job: Job, stated: Collection[Statement]) -> Job:
    machines = (
        replace(each, rights=each.rights - {"approve"}) if each.approvals_off in stated else each
        for each in job.machines
        if each.not_installed not in stated
    )
    return replace(job, machines=tuple(machines))
