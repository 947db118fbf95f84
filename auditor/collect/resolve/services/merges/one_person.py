"""Compare the merged pull requests with the rules. Like a deployment record, a merge can withdraw a pass, but not give one."""

from collections.abc import Iterator
from functools import cache

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.people.apps import describe_owners
from auditor.analysis.people.permissions import Branch, Bypass, Group, Unread
from auditor.collect.resolve.services.accounts import GITHUB
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.merges.app_rights import WORKFLOWS_APP, to_slug
from auditor.collect.resolve.services.merges.automatic_approvals import is_approved_automatically
from auditor.collect.resolve.services.ref_rules import REQUIREMENTS
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.model.accounts import AccountIndex, matches_account
from auditor.model.facts.hosting import UNKNOWN_ACCOUNT, BranchRule, Change, Reviews
from auditor.model.ids import branch_id, id_prefix
from auditor.model.question import Answer
from auditor.words import join_quoted, plural


def add_merges(paths: ServicePaths, own: Repository, others: Handovers) -> None:
    """Add a possible bypass to each branch into which one person has merged, unless the evidence explains this."""

    @cache
    def complete(branch: Branch) -> Branch:
        if branch.setting is None or not (branch.approvals or branch.code_owner_review or branch.unread):
            return branch
        name = branch.setting.repository
        repository = own if name == own.branches.repository else others.other(name, branch.at)
        return _Merges(branch, branch.setting.name, repository).add_to_branch()

    for index, job in enumerate(paths.jobs if own.audit.facts["change"] else ()):
        if not job.outsiders:
            definition, protected = (each and complete(each) for each in (job.definition, job.protected))
            paths.jobs[index] = replace(job, source=complete(job.source), definition=definition, protected=protected)


class _Merges:
    """The merges into one production branch."""

    def __init__(self, branch: Branch, name: str, repository: Repository) -> None:
        self._branch, self._name, self._repository, self._audit = branch, name, repository, repository.audit
        self._hosted = repository.branches.repository
        self._id = branch_id(self._hosted, name)

    def add_to_branch(self) -> Branch:
        """Return the branch with one question for all unexplained merges."""
        branch = self._branch
        changes = [it for it in self._repository.merges if it.branch == self._id and it.is_approved is False]
        if changes:
            index = AccountIndex.of(self._audit.scope)
            changes = [
                it for it in changes if _is_by_one(it, index) and not (self._is_bypass(it) or self._is_fixed(it))
            ]
        changes = [it for it in changes if not is_approved_automatically(it, branch, self._repository)]
        if not changes:
            return branch
        approvals = max(len(each.approvals or ()) for each in changes)
        unread = self._ask(changes, approvals)
        if not (branch.approvals or branch.code_owner_review):  # the rules are hidden, so there is nothing to bypass
            return replace(branch, unread=(*branch.unread, *unread))
        bypass = Bypass(
            group=branch.writers, requirements=REQUIREMENTS, unread=unread, merged_with=approvals, at=changes[-1].at
        )
        return replace(branch, bypasses=(*branch.bypasses, bypass))

    def _list_rules(self) -> list[BranchRule]:
        return [rule for _, rule in self._audit.select("branch_rule", id_prefix(self._id)) if rule.reviews]

    def _is_bypass(self, change: Change) -> bool:
        """Return whether GitHub recorded a bypass, or a listed or declared actor merged without the approvals. If
        neither the records nor the members of a declared actor were read, the waiver of this bypass decides."""
        if self._identify(change) in self._audit.facts["bypass_use"]:
            return True
        if self._has_approvals(change):
            return False
        if self._needs_waiver(change) and self._identify(change) in self._audit.waived_bypasses:
            return True
        login, declared = (change.merged_by or "").lower(), self._audit.scope.bypass_actors
        names = (login, f"user {login}", to_slug(login), f"app {to_slug(login)}")
        groups = self._list_declared(change)
        groups += [each.group for each in self._branch.bypasses if each.requirements & {"pull request", "approvals"}]
        is_member = any(f"{GITHUB}:{login}" in group.accounts for group in groups)
        return is_member or any(matches_account(declared, name) for name in names)

    def _identify(self, change: Change) -> str:
        return f"{self._id}/{change.commit[:12]}"

    def _has_approvals(self, change: Change) -> bool:
        return sum(each.current for each in change.approvals or ()) >= max(self._branch.approvals, 1)

    def _list_declared(self, change: Change) -> list[Group]:
        actors = (actor for name in self._audit.scope.bypass_actors for actor in (name, f"team {name}", f"role {name}"))
        return [self._repository.accounts.actor(self._hosted, actor, change.at) for actor in actors]

    def _needs_waiver(self, change: Change) -> bool:
        """Return whether a merge can be the bypass of a declared actor, and only its waiver can show this."""
        if self._has_approvals(change) or not any(group.unread for group in self._list_declared(change)):
            return False
        return bool(self._audit.gaps_around(self._identify(change), "bypass_use"))

    def _is_fixed(self, change: Change) -> bool:
        """Return whether a ruleset that was saved later rejects such a merge, or its programs have lost their rights."""
        later = (rule for rule in self._list_rules() if rule.saved and rule.saved > change.when)
        if any(self._rejects(reviews, change) for rule in later for reviews in rule.reviews):
            return True
        apps, branch = self._repository.apps, self._branch
        stops_workflows = not (branch.workflows_approve or branch.workflows_unread)
        lost = [apps.has_lost(to_slug(login), "push") for login in change.agents or ()]
        for slug in map(to_slug, change.program_approvers or ()):
            lost.append(stops_workflows if slug == WORKFLOWS_APP else apps.has_lost(slug, "approve"))
        return bool(change.approvals and lost) and all(lost)

    def _rejects(self, reviews: Reviews, change: Change) -> bool:
        counted = [each for each in change.approvals or () if each.current or not reviews.dismisses_stale]
        if len(counted) < reviews.approvals or (reviews.last_push and not any(each.current for each in counted)):
            return True
        if not (reviews.code_owners and self._branch.code_owner_review and _lacks_personal_approval(change)):
            return False
        owners = self._repository.owners.of("")
        return None not in owners.required and not owners.unread

    def _ask(self, changes: list[Change], approvals: int) -> Unread:
        """Return the question. A later merge ends its confirmation."""
        latest, name = changes[-1], self._branch.name
        reason = f"Pull request #{latest.number} was merged into {name} on {latest.when[:10]} without a second person."
        reason += f" {join_quoted(latest.agents)} wrote it." if latest.agents else ""
        reason += f" {join_quoted(latest.program_approvers)} approved it." if latest.program_approvers else ""
        reason += f" The audit period has {plural(len(changes), 'such merge')}." if changes[1:] else ""
        reason += " It is unknown whether one person can still do this."
        answers = tuple(self._list_answers(changes, approvals))
        parts = ("branch", self._name, "merge", str(latest.number))
        topic = ask(*parts, of=self._hosted, known=latest.commit, answers=answers)
        contradicted = sorted({identity for each in changes for identity in self._list_contradicted(each)})
        return doubt(reason, answers[0].text, latest.at, topic=replace(topic, contradicts=tuple(contradicted) or UNSET))

    def _list_answers(self, changes: list[Change], approvals: int) -> Iterator[Answer]:
        branch = self._branch
        if hotfixes := [each for each in changes if self._needs_waiver(each)]:
            text = (
                f"If an actor in `scope.bypass_actors` merged #{hotfixes[-1].number} as a hotfix, let another person "
                "review it. Then accept the problem of this change with `auditor waive`."
            )
            yield Answer(type="declaration", text=text)
        if approvals and not branch.code_owner_review and all(map(_lacks_personal_approval, changes)):
            yield Answer(type="edit", text=describe_owners(f"{branch.name} in a ruleset"), needs="rules")
        if approvals >= branch.approvals:
            text = f"Require {plural(approvals + 1, 'approval')} for pull requests into {branch.name} in a ruleset."
        else:
            text = (
                "Look up in the audit log of the organization how the merge was possible. Then require "
                f"{plural(branch.approvals, 'approval')} for {branch.name} in a new ruleset without a bypass list."
            )
        ending = "The question also ends when the merge leaves the audit period."
        yield Answer(type="edit", text=f"{text} {ending}", needs="rules")

    def _list_contradicted(self, change: Change) -> list[str]:
        """Return the questions whose safe answer excludes a merge: about its Apps, or else about unchanged rules."""
        if change.approvals and (programs := [*(change.agents or ()), *(change.program_approvers or ())]):
            return [ask("app", to_slug(login), of=self._hosted.partition("/")[0]).id for login in programs]
        rules, fact = self._list_rules(), self._audit.facts["branch"].get(self._id)
        is_unchanged = rules and all(rule.saved and rule.saved <= change.when for rule in rules)
        return [each.id for each in fact.questions or ()] if fact and is_unchanged else []


def _is_by_one(change: Change, index: AccountIndex) -> bool:
    """Return whether a change without an independent approval had only one person. A reviewer whose suggestion was
    accepted is a second one, and the update of a bot has none."""
    authors = {index.person(name) for name in change.accounts or change.people or () if not index.is_machine(name)}
    approvers = {index.person(it.by) for it in change.approvals or () if it.current and not index.is_machine(it.by)}
    return len((authors - {UNKNOWN_ACCOUNT}) | approvers) == 1 if approvers else bool(authors or change.agents)


def _lacks_personal_approval(change: Change) -> bool:
    return all(each.by in (change.program_approvers or ()) for each in change.approvals or ())
