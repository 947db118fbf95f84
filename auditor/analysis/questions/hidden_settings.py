"""The statements with which one audit that reads everything answers the questions of all tokens that read less.

Each token is refused other requests, so its questions have fingerprints of their own. These statements belong to a
repository or to the organization instead, and their fingerprints cover only what every token can read.
"""

from collections.abc import Container, Iterator
from functools import cached_property

from auditor.analysis.questions.accepted_bypasses import find_waived
from auditor.analysis.questions.app_files import describe_files, list_unread_files
from auditor.analysis.questions.doubts import MAX_DAYS_IF_HIDDEN, hash_texts
from auditor.analysis.questions.identities import MISSING_PERMISSION
from auditor.analysis.scope.services import is_non_production
from auditor.model.accounts import APP_SUFFIX
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES
from auditor.model.evidence import Evidence
from auditor.model.facts.hosting import Change
from auditor.model.ids import container_finder, join_id, local_name, parent_of
from auditor.model.question import Question
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.report import Report

_NAME = "hidden-settings"
_FOR_ROLES = tuple(
    MISSING_PERMISSION + name for name in ("administration-read", "owner", "members-read-of-the-organization")
)
"""The questions about settings that need a role. Other permissions can simply be granted."""


def is_about_hidden_settings(identity: str) -> bool:
    """Return whether an ID names one of these statements."""
    return local_name(identity).partition("/")[0] == _NAME


def find_app(identity: str) -> str:
    """Return the App that a question such as `my-org#app/claude` or one of its statements is about, or ""."""
    kind, _, rest = local_name(identity).partition("/")
    return rest.partition("/")[0] if kind == "app" else ""


class HiddenSettings:
    """The statements for the repositories of a report."""

    def __init__(self, evidence: Evidence, report: Report) -> None:
        self._evidence, self._report = evidence, report
        self._find_container = container_finder(report.containers)

    def find_needed(self) -> dict[str, list[Question]]:
        """Return the ID of each question that only a token with fewer rights has -> the statements that settle it."""
        needed: dict[str, set[str]] = {}
        for gap in self._report.gaps:
            is_refused = gap.topic and gap.topic.id.startswith(MISSING_PERMISSION)  # a hidden rule has its own entry
            if is_refused and gap.topic and (gap.topic.part_of or gap.topic.id) in _FOR_ROLES:
                needed.setdefault(gap.topic.id, set()).add(self._find_subject(self._find_container(gap.path)))
        found = {identity: [*map(self._state_settings, sorted(names))] for identity, names in needed.items()}
        for question in self._report.questions:
            if (slug := find_app(question.id)) and question.id.endswith(f"#app/{slug}") and self._lacks_apps(question):
                found[question.id] = [self._state_app(name, slug) for name in question.services]
        return found

    def _find_subject(self, container: str) -> str:
        """Return whose statement covers a container. That of the organization includes each repository with
        `production: false`, so that a large organization needs few statements."""
        return ORGANIZATION if not container or is_non_production(self._report.scope, container) else container

    def _lacks_apps(self, question: Question) -> bool:
        unread = join_id(parent_of(question.id), "apps/unread")
        return any(each.id == unread for each in self._report.questions)

    def propose(self, report: Report) -> tuple[list[Question], list[str]]:
        """Return the statements that a finished report supports, and the repositories whose findings or open questions
        prevent one."""
        hosted = sorted(self._evidence.hosted_repository)
        refused = {parent_of(each.id) for own in self.find_needed().values() for each in own}
        if report.only or not hosted or not any(each.control == PEOPLE_CONTROL for each in report.results):
            return [], []
        unsettled = set(map(self._find_subject, _find_unsettled(report, self._evidence.branch)))
        read = [name for name in (*hosted, ORGANIZATION) if name not in refused and name == self._find_subject(name)]
        # The organization, or a repository that is no service, can open a path to any service.
        has_path = not unsettled.isdisjoint(report.services)
        withheld = [name for name in read if name in unsettled or (has_path and name not in report.services)]
        names = [name for name in read if name not in withheld]
        statements = [*map(self._state_settings, names)]
        if ORGANIZATION not in refused:
            apps = ((name, slug) for name in names if name in report.services for slug in self._list_apps(name))
            statements += [self._state_app(name, slug) for name, slug in apps]
        return [each for each in statements if each.fingerprint], withheld

    @cached_property
    def _changes(self) -> dict[str, list[tuple[str, Change]]]:
        return group_by(self._evidence.change.items(), lambda item: self._find_container(item[0]))

    def _list_apps(self, repository: str) -> Iterator[str]:
        """Yield the Apps that a token without the list of Apps finds in the merged changes."""
        from auditor.analysis.tools.loading import load_tool

        changes = [change for _, change in self._changes.get(repository, ())]
        # GitHub does not count the approval of the person who requested a change from one of its own agents.
        harmless = (
            () if any(each.unknown_requester for each in changes) else load_tool("apps").words("agents of github")
        )
        logins = {it.lower() for each in changes for it in (*(each.agents or ()), *(each.program_approvers or ()))}
        slugs = (login.removesuffix(APP_SUFFIX) for login in sorted(logins) if login.endswith(APP_SUFFIX))
        return (slug for slug in slugs if slug != "github-actions" and slug not in harmless)

    def _state_settings(self, container: str) -> Question:
        name = container
        if container == ORGANIZATION:
            has_others = any(each.production is False for each in (self._report.scope.services or {}).values())
            name = "the organization" + " and its repositories with `production: false`" * has_others
        return Question(
            id=join_id(container, _NAME),
            state="open",
            text=f"An audit has read the settings of {name} that only administrators can read. It shows no path to "
            "production that needs too few people and, apart from branch rules, no finding that fails the audit.",
            fingerprint=hash_texts([_NAME]),
            max_days=MAX_DAYS_IF_HIDDEN,
        )

    def _state_app(self, repository: str, slug: str) -> Question:
        """Return the statement about an App. It lapses with the App's files, with its approvals other than those of
        updates, and with the rulesets."""
        files = self._evidence.repository.get(repository)
        approved = [
            change.commit
            for _, change in self._changes.get(repository, ())
            if slug + APP_SUFFIX in map(str.lower, change.program_approvers or ()) and not change.is_update
        ]
        known = [slug, describe_files(files, slug), *sorted(approved), *self._list_versions(repository)]
        return Question(
            id=join_id(repository, f"{_NAME}/app/{slug}"),
            state="open",
            text=f"An audit has read the permissions of the App `{slug}` and the rules of {repository}. It shows no path "
            "to production through this App that needs too few people.",
            fingerprint="" if list_unread_files(files, slug) else hash_texts(known),
            max_days=MAX_DAYS_IF_HIDDEN,
        )

    def _list_versions(self, repository: str) -> list[str]:
        """Return what is known about each ruleset. If its bypass list is hidden, only the gap has this value."""
        of_gaps = {gap.topic.id: gap.topic.known for gap in self._report.gaps if gap.topic}
        rules = (each for branch in self._evidence.branch.values() for each in branch.questions or ())
        own = (each for each in rules if each.id.startswith(join_id(repository, "ruleset/")))
        return sorted({each.known or of_gaps.get(each.id, "") for each in own})


def _find_unsettled(report: Report, branches: Container[str]) -> set[str]:
    """Return the containers with a path that needs too few people, or whose settings fail the audit or are unknown.
    The hidden rules of `branches` have their own confirmations."""
    existing = {line.key for line in report.known if line.state == "known"}
    serious = SEVERITIES[SEVERITIES.index(report.fail_on) :] if report.fail_on in SEVERITIES else ()
    accepted, names = find_waived(report), set[str]()
    for result in report.results:
        is_open = result.status in {"unknown", "error"} and not result.confirmed_by
        if result.control == PEOPLE_CONTROL:
            if is_open or (result.status in {"fail", "waived"} and result.subject not in accepted):
                names.add(result.subject)
        elif (
            result.aspect == "implementation"
            and (is_open or result.status == "fail")
            and result.subject not in branches
        ):
            is_serious = result.enforced and report.controls[result.control].severity in serious
            names.update([result.container] if is_serious and result.key not in existing else ())
    return names.union(*(each.services for each in report.questions if each.state == "open"))
