"""Combine the rules of a production branch, and determine who can bypass them."""

from collections.abc import Iterator
from functools import cache, reduce

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Bypass, Group, Requirement, Unread
from auditor.analysis.questions.accepted_bypasses import is_declared
from auditor.analysis.settings.rules import choose_rule, find_kept
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.plans.rule_changes import remove_actor, with_rule
from auditor.collect.resolve.services.ref_rules import REQUIREMENTS, Refs
from auditor.collect.resolve.services.refs import ANY_REF, is_accepted
from auditor.model.facts import hosting
from auditor.model.ids import branch_id, id_prefix, join_id
from auditor.model.place import At
from auditor.model.setting_change import GithubSetting
from auditor.readers.text.ref_patterns import is_pattern

_WORKFLOW_PERMISSIONS = "/actions/permissions/workflow"
_RULE_GAPS = ("branch_rule", "branch.team_approvals", "branch.last_push_approvals")


class Branches:
    """The references of one repository. `at`: the location of those that have none on GitHub. `label`: text after their
    names, for a repository other than that of the service."""

    def __init__(self, audit: Audit, accounts: Accounts, repository: str, at: At, label: str = "") -> None:
        self._audit, self._accounts, self._at, self._label = audit, accounts, at, label
        self.repository = audit.hosted_name(repository)
        self.hosted: hosting.HostedRepository | None = audit.facts["hosted_repository"].get(self.repository)
        self.unhosted = audit.explain_unhosted(repository)
        known = self.hosted or audit.facts["repository"].get(repository)
        self.known_default: str = (known and known.default_branch) or ""
        """Name of the default branch. Empty if it was not read."""
        self.default_ref = f"branch {self.known_default or 'main'}"
        self._production = {
            branch.name: branch for _, branch in audit.select("branch", f"{self.repository}@") if branch.production
        }
        self.writers = accounts.role(self.repository, "write", at)
        self.named = cache(self._read_branch)
        template = Branch(name="", writers=self.writers, at=at)
        self.refs = Refs(audit, accounts, self.repository, template, label, lambda: self.default)
        self.any_branch = Branch(name=f"any branch{label}", type="branches", writers=self.writers, at=at)
        """The branches that every writer can create."""

    @property
    def default(self) -> Branch:
        """Return the default branch."""
        return self.named(self.default_ref.removeprefix("branch "))

    @property
    def production_refs(self) -> list[str]:
        """Return the production branches, the default branch first."""
        return list(dict.fromkeys([self.default_ref, *(f"branch {name}" for name in self._production)]))

    def resolve(self, ref: str) -> list[Branch]:
        """Return the ways to write the branches or tags that a reference stands for. A single tag is taken to exist."""
        ref_type, _, name = ref.partition(" ")
        if ref in {ANY_REF, "branch *", "branch **"}:
            return [self.any_branch]
        if is_pattern(name):
            known = [other for other in self._production if ref_type == "branch" and is_accepted(ref, other)]
            existing = [branch for other in known for branch in self.resolve(f"branch {other}")]
            return [*existing, *self.refs.list_matching(ref, known)]
        if ref == self.default_ref:  # GitHub does not delete it
            return [self.default]
        found = self.refs.find(ref_type, name)
        if ref_type == "branch" and name in self._production:
            return [self.named(name), *self.refs.list_creations(found._replace(exists=True))]
        return list(self.refs.list_writes(found._replace(exists=True) if ref_type == "tag" else found))

    def _read_branch(self, name: str) -> Branch:
        audit, identity = self._audit, branch_id(self.repository, name)
        description = f"`{name}`{self._label}"
        fact = self._production.get(name)
        if fact is None and f"branch {name}" != self.default_ref:
            return self.refs.update(self.refs.find("branch", name))
        if fact is None:
            gaps = tuple(gap for gap in audit.gaps_around(identity, "branch", "branch_rule") if gap.origin != "history")
            reason = f"The rules for `{name}` in {self.repository} were not read."
            topic = ask("branch", name, "rules", of=self.repository, hidden=True)
            unread = self.unhosted or gaps or doubt(reason, "Collect the evidence again.", self._at, topic=topic)
            return Branch(name=description, writers=self.writers, unread=unread, at=self._at)
        by_id: dict[str, hosting.BranchRule] = dict(audit.select("branch_rule", id_prefix(identity)))
        rules = list(by_id.values())
        reviews = [review for rule in rules for review in rule.reviews]
        strictest = max(reviews, key=lambda review: review.approvals, default=None)
        approvals = strictest.approvals if strictest is not None else 0
        has_owners = self.hosted is None or self.hosted.code_owners_enforced is not False
        branch = Branch(
            name=description,
            writers=self._enough_writers(approvals + 1),
            pushers=self._find_pushers(identity, rules),
            pull_request=bool(reviews),
            approvals=approvals,
            dismisses_stale=any(review.dismisses_stale for review in reviews),
            last_push=bool(approvals) and any(review.last_push for review in reviews),  # otherwise there is a gap
            code_owner_review=has_owners and any(review.code_owners for review in reviews),
            unread=audit.gaps(identity, *_RULE_GAPS),
            at=strictest.at if strictest is not None else fact.at,
        )
        change = GithubSetting(type="pull_request", repository=self.repository, name=name)
        bypasses = (each for _, each in audit.select("bypass", id_prefix(identity)))
        branch = with_rule(branch, choose_rule(change, by_id, find_kept(fact, bypasses, audit.scope.bypass_actors)))
        if not reviews:
            return branch
        branch = self._with_bypasses(_with_required_teams(branch, rules), name, by_id)
        branch = self._with_hidden_rule(branch, identity, rules)
        return replace(branch, bypasses=(*branch.bypasses, *self._list_possible_bypasses(branch, fact)))

    def _with_hidden_rule(self, branch: Branch, identity: str, rules: list[hosting.BranchRule]) -> Branch:
        """Return a branch whose hidden classic rule does not stop administrators, if its summary exempts them.
        Otherwise, the rule's question does not replace the one about workflows, which matters after a confirmation."""
        hidden = tuple(gap for gap in branch.unread if gap.topic and gap.topic.id.endswith("/protection"))
        sources = {gap.source for gap in hidden}
        bypass = self._audit.facts["bypass"].get(join_id(identity, "role admin"))
        has_approvals = any(rule.reviews for rule in rules if rule.at.source in sources)
        if bypass is None or bypass.at.source not in sources or not has_approvals:
            return replace(branch, unread=(*branch.unread, *branch.workflows_unread)) if hidden else branch
        unread = tuple(gap for gap in branch.unread if gap not in hidden)
        return replace(branch, unread=unread, reviews_unread=(*branch.reviews_unread, *hidden))

    def _enough_writers(self, number: int) -> Group:
        """Return the writers. If they are unread, there are enough of them to meet the rules."""
        writers = self.writers
        if not writers.unread:
            return writers
        named = len(self._accounts.list_people(writers))
        unnamed = {f"{GITHUB}:?{index + 1}" for index in range(number - named)}
        return replace(writers, accounts=self._accounts.share(writers.accounts | unnamed))

    def _find_pushers(self, identity: str, rules: list[hosting.BranchRule]) -> Group | None:
        groups = []
        for rule in (rule for rule in rules if rule.restricts_pushes):
            unnamed = self._accounts.group("an account that can push", GITHUB, [], rule.at)
            if rule.pushers is None:
                unnamed = replace(unnamed, unread=self._audit.gaps(identity, "branch_rule.pushers"))
            actors = [self._accounts.pushing_actor(self.repository, actor, rule.at) for actor in rule.pushers or ()]
            groups.append(self._accounts.union(actors or [unnamed]))
        return reduce(self._accounts.intersection, groups) if groups else None

    def _with_bypasses(self, branch: Branch, name: str, rules: dict[str, hosting.BranchRule]) -> Branch:
        identity, bypasses = branch_id(self.repository, name), list[Bypass]()
        reviews = [review for rule in rules.values() for review in rule.reviews]
        for _, fact in self._audit.select("bypass", id_prefix(identity)):
            if fact.actor == "workflows":
                branch = replace(branch, workflows_approve=fact.at)
                continue
            group = self._accounts.pushing_actor(self.repository, fact.actor, fact.at)
            requirements = REQUIREMENTS.intersection(fact.lets_off)
            settings = remove_actor(self.repository, name, rules, fact.actor)
            bypass = Bypass(group=group, requirements=requirements, settings=settings, actor=fact.actor, at=fact.at)
            if is_declared(self._audit.scope.bypass_actors, fact.actor):
                bypass = replace(bypass, declared_actor=fact.actor)
            if requirements:
                bypasses.append(bypass)
            if "further approvals" in fact.lets_off and "approvals" not in fact.lets_off:
                remaining = min((r for r in reviews if r.approvals), key=lambda r: r.approvals, default=reviews[0])
                approvals = 1 if branch.unread else remaining.approvals
                if self._accounts.list_people(group):  # one of them merges with the approvals of the remaining rule
                    branch = replace(branch, approvals=approvals, at=remaining.at)
                elif group.unread:
                    bypasses.append(replace(bypass, requirements=requirements | {"approvals"}))
                elif group.accounts:  # only the holders of a machine's key can use it
                    bypasses.append(replace(bypass, approvals=approvals))
        gaps = self._audit.gaps(identity, "bypass")
        of_workflows = tuple(gap for gap in gaps if _WORKFLOW_PERMISSIONS in self._audit.repositories.uri(gap.source))
        if unread := tuple(gap for gap in gaps if gap not in of_workflows):
            group = self._accounts.unknown("an account on a bypass list", GITHUB, unread, branch.at)
            bypasses.append(Bypass(group=group, requirements=REQUIREMENTS, at=branch.at))
        return replace(branch, bypasses=tuple(bypasses), workflows_unread=of_workflows)

    def _list_possible_bypasses(self, branch: Branch, fact: hosting.Branch) -> Iterator[Bypass]:
        """Yield the bypasses that exist only in the open run."""
        for possible in fact.possible_bypasses:
            group = self._accounts.pushing_actor(self.repository, possible.actor, possible.at)
            reason = f"GitHub does not show whether all rules of {branch.name} apply to custom roles and listed actors."
            hint = 'Turn on "Do not allow bypassing the above settings", and remove all actors that can bypass pull requests.'
            requirements = REQUIREMENTS.intersection(possible.requirements)
            topic = ask("branch", fact.name, "bypass", of=self.repository, known=possible.actor, hidden=True)
            yield self._as_possible(group, requirements, doubt(reason, hint, possible.at, topic=topic), possible.at)
        reason = "GitHub does not document whether the last push needs an approval if no approvals are required."
        hint = "Also require an approval in the rule for the last push."
        for bypass in branch.bypasses if branch.last_push else ():
            remaining = REQUIREMENTS - bypass.requirements
            if "approvals" not in remaining and {"pull request", "last push approved"} <= remaining:
                topic = ask("branch", fact.name, "last-push", of=self.repository, known=bypass.actor)
                unread = doubt(reason, hint, bypass.at, topic=topic)
                requirements = bypass.requirements | {"last push approved"}
                yield self._as_possible(bypass.group, requirements, unread, bypass.at)

    def _as_possible(self, group: Group, requirements: frozenset[Requirement], unread: Unread, at: At) -> Bypass:
        """Return a bypass that does not exist in the closed run. In the open run, a group of machine accounts gives it
        only to the holders of their keys."""
        if group.unread or self._accounts.list_people(group):
            return Bypass(group=replace(group, accounts=frozenset(), unread=unread), requirements=requirements, at=at)
        return Bypass(group=group, requirements=requirements, unread=unread, at=at)


def _with_required_teams(branch: Branch, rules: list[hosting.BranchRule]) -> Branch:
    """Return a branch whose reviews prove no number if teams must approve, because the count does not include them."""
    with_teams = [max(rule.reviews, key=lambda review: review.approvals) for rule in rules if rule.required_teams]
    if not with_teams:
        return branch
    reason = f"A ruleset for {branch.name} requires approvals of certain teams, which `auditor` does not count."
    hint = "Require enough approvals for every pull request, or use code owners."
    repository, approvals = branch.writers.repository, str(branch.approvals)
    topic = ask("branch", branch.name, "team-approvals", of=repository, known=approvals, hidden=True)
    unread = doubt(reason, hint, with_teams[0].at, topic=topic)
    if all(review.approvals for review in with_teams):  # a bypass of the approvals then includes these rulesets
        return replace(branch, reviews_unread=unread)
    return replace(branch, unread=(*branch.unread, *unread))
