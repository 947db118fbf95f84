"""Determine how a commit gets into the branches or tags that match a pattern, also into those that do not exist yet.

A ref can be created, updated, or deleted and created again. Reviews apply only to updates: GitHub accepts a new branch
at any commit, even if its rules require pull requests.
"""

from collections.abc import Callable, Iterator
from functools import reduce
from typing import NamedTuple, get_args

from msgspec.structs import replace

from auditor.analysis.people import controls
from auditor.analysis.people.permissions import Branch, Bypass, Fix, Group, Requirement, Unread
from auditor.collect.resolve.services.accounts import GITHUB, Accounts
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.plans.rule_changes import with_rule
from auditor.collect.resolve.services.refs import is_accepted, list_examples
from auditor.model.facts.refs import RefAction, RefRule, RefRules
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.setting_change import GithubSetting
from auditor.readers.text.ref_patterns import matches

REQUIREMENTS: frozenset[Requirement] = frozenset(get_args(Requirement))
_FOLDERS = {"branch": "refs/heads", "tag": "refs/tags"}
_VERBS: dict[RefAction, str] = {
    "creation": "create",
    "update": "update",
    "deletion": "delete",
    "unreviewed update": "bypass the reviews of",
}
_RULESET_HINT = "Use a ruleset that restricts creations, updates and deletions, or requires approvals, for everyone."
_HINTS = {
    "rules": "Use simpler patterns in the rulesets, or deploy only branches and tags with fixed names.",
    "future": "Deploy only branches with fixed names, or remove all actors that can create these refs.",
    "workflow-approvals": "Add the branch to `scope.production.branches`.",
    "approvals": "Require at least 1 approval in the ruleset, and use code owners instead of required teams.",
    "reviews": "Use the same bypass list in all rules that require reviews for this branch.",
}
"""The end of the ID of a question -> its answer."""


class Ref(NamedTuple):
    """A branch or tag with its rules."""

    type: str
    name: str
    exists: bool | None
    rules: tuple[RefRule, ...]
    unread: Unread
    """Why there may be more rules."""
    hidden: Unread
    """Why bypass lists are unknown."""


class Refs:
    """The refs of one repository. `template`: a branch without rules; `label`: see `Branches`; `default` returns the
    default branch."""

    def __init__(
        self,
        audit: Audit,
        accounts: Accounts,
        repository: str,
        template: Branch,
        label: str,
        default: Callable[[], Branch],
    ) -> None:
        self._audit, self._accounts, self._repository = audit, accounts, repository
        self._template, self._label, self._default = template, label, default

    @property
    def is_read(self) -> bool:
        """Return whether the evidence has the facts about refs."""
        return join_id(self._repository, "refs/tags") in self._audit.facts["ref_rules"]

    def find(self, ref_type: str, name: str) -> Ref:
        """Return one branch or tag."""
        own = join_id(self._repository, _FOLDERS[ref_type])
        facts: list[tuple[str, RefRules]] = [
            (identity, fact)
            for identity in (f"{own}/{name}", own)
            if (fact := self._audit.facts["ref_rules"].get(identity))
        ]
        known = [name in fact.existing for _, fact in facts if fact.all_existing or name in fact.existing]
        identity, fact = max(facts, key=lambda entry: bool(entry[1].complete), default=(f"{own}/{name}", None))
        rules = _select(fact.rules if fact else [], lambda pattern: matches(pattern, f"{_FOLDERS[ref_type]}/{name}"))
        return Ref(ref_type, name, known[0] if known else None, rules, *self._explain(identity, fact, f"`{name}`"))

    def find_all(self, ref_type: str) -> tuple[list[RefRule], Unread]:
        """Return the known rules of all branches or tags, and the failed requests for others."""
        identity = join_id(self._repository, _FOLDERS[ref_type])
        fact = self._audit.facts["ref_rules"].get(identity)
        return fact.rules if fact else [], self._audit.gaps_around(identity, "ref_rules", "ref_rules.complete")

    def list_existing(self, ref_type: str) -> list[str]:
        """Return the names of the branches or tags that are known to exist."""
        fact = self._audit.facts["ref_rules"].get(join_id(self._repository, _FOLDERS[ref_type]))
        return fact.existing if fact else []

    def has_all(self, ref_type: str) -> bool:
        """Return whether the rules of all branches or tags were read."""
        fact = self._audit.facts["ref_rules"].get(join_id(self._repository, _FOLDERS[ref_type]))
        return fact is not None and bool(fact.complete)

    def list_writes(self, ref: Ref) -> Iterator[Branch]:
        """Yield the ways to write one branch or tag."""
        creators = self._find_actors(ref, "creation")
        if ref.exists is not False or not _is_empty(creators):
            yield self.update(ref)
        is_unknown = ref.unread and not ref.rules  # the update is then as easy as a creation
        if not is_unknown and (ref.type == "branch" or self._find_actors(ref, "update") is not None):
            yield from self.list_creations(ref)

    def list_creations(self, ref: Ref) -> Iterator[Branch]:
        """Yield the ways to create one ref: because it does not exist, or after its deletion."""
        name, creators = f"`{ref.name}`{self._label}", self._find_actors(ref, "creation")
        actors = self._combine(self._find_actors(ref, "deletion"), creators)
        control = controls.DELETION if ref.type == "branch" else controls.TAGS
        if ref.exists is not False and not _is_empty(actors):
            text = f'Turn on "Restrict deletions" in a ruleset for {name} that has no bypass list.'
            yield self._create(ref, f"a deleted and recreated {name}", actors, text, control, forbidden=("deletion",))
        if not ref.exists and not _is_empty(creators):
            unread = (
                () if ref.exists is False else ref.unread or self._doubt(f"whether {name} exists", ref.name, "exists")
            )
            text = f'Create {name} at a reviewed commit, and turn on "Restrict deletions" for it.'
            yield self._create(
                ref._replace(unread=unread or ref.unread), f"the new {ref.type} {name}", creators, text, ""
            )

    def list_matching(self, accepted: str, skipped: list[str]) -> Iterator[Branch]:
        """Yield the ways to write the refs that match a pattern, with an example for each combination of rules.
        `skipped`: the existing refs that the caller evaluates."""
        ref_type, _, pattern = accepted.partition(" ")
        folder = _FOLDERS[ref_type]
        identity = join_id(self._repository, folder)
        fact: RefRules | None = self._audit.facts["ref_rules"].get(identity)
        rules, (unread, hidden) = fact.rules if fact else [], self._explain(identity, fact, f"`{pattern}`")
        existing = [name for name in (fact.existing if fact else ()) if is_accepted(accepted, name)]
        patterns = tuple(dict.fromkeys(text for rule in rules for text in (*rule.include, *rule.exclude)))
        examples = list_examples(accepted, f"{folder}/", patterns, existing)
        if examples is None or fact is None or not (rules or fact.complete):
            unread = unread or self._doubt(
                f"which rules apply to `{pattern}`, because the patterns are too complex", pattern, "rules"
            )
            yield self._create(Ref(ref_type, "", None, (), unread, ()), f"a {ref_type} `{pattern}`{self._label}", None)
            return
        new, old = dict[tuple[int, ...], Ref](), dict[tuple[int, ...], Ref]()
        for name, exists in (*((name, False) for name in examples), *((name, True) for name in existing)):
            applied = _select(rules, lambda text, name=name: matches(text, f"{folder}/{name}"))  # type: ignore[misc]
            if name not in skipped:
                ref = Ref(ref_type, name, exists, applied, unread, hidden)
                (old if exists else new).setdefault(tuple(map(id, applied)), ref)
        narrower = self._find_narrower(ref_type, rules, [rule for ref in new.values() for rule in ref.rules])
        for key, ref in new.items():
            creators, has_reviews = self._find_actors(ref, "creation"), any(rule.reviews for rule in ref.rules)
            text = _describe_fix(ref, accepted, narrower, has_reviews) if creators is None else ""
            control = controls.TAGS if ref_type == "tag" else ""
            name = f"the new {ref_type} `{ref.name}`{self._label}"
            yield self._create(ref, name, creators, text, control, narrower.at if narrower else None)
            if creators is None and not has_reviews:  # no other way is easier
                old.pop(key, None)
            elif key not in old and not (_is_empty(creators) and fact.all_existing):
                possible = (
                    ()
                    if creators is None
                    else self._doubt(f"whether a {ref_type} such as `{ref.name}` will exist", pattern, "future")
                )
                updated = self.update(ref._replace(unread=(*unread, *possible)))
                yield from () if _is_empty(updated.pushers) or (creators and updated.pushers == creators) else [updated]
        for ref in old.values():
            yield from (branch for branch in self.list_writes(ref) if not _is_empty(branch.pushers))

    def update(self, ref: Ref) -> Branch:
        """Return the way to change an existing ref."""
        name, reviews = f"`{ref.name}`{self._label}", [review for rule in ref.rules for review in rule.reviews]
        branch = replace(self._template, name=name, pushers=self._find_actors(ref, "update"), unread=ref.unread)
        branch = replace(branch, at=ref.rules[0].at) if ref.rules else branch
        if ref.type == "tag":
            text = f'Turn on "Restrict updates" and "Restrict deletions" in a ruleset for the tag {name}.'
            settings = self._forbid(ref, "update", "deletion")
            fix = Fix(control=controls.TAGS, text=text, at=branch.at, needs="rules", settings=settings)
            return replace(
                branch, name=f"the existing tag {name}", type="tags", restriction=None if branch.pushers else fix
            )
        rule = GithubSetting(type="pull_request", repository=self._repository, name=ref.name, rule="new ruleset")
        branch = with_rule(branch, rule) if ref.exists else branch
        if not reviews:
            return branch
        strictest, default = max(reviews, key=lambda review: review.approvals), self._default()
        has_last_push = any(review.last_push for review in reviews)
        is_uncounted = any(rule.required_teams for rule in ref.rules) or (has_last_push and not strictest.approvals)
        workflows_unread, reviews_unread = default.workflows_unread, Unread()
        if not default.approvals:
            question = f"whether workflows can approve pull requests into {name}"
            workflows_unread = self._doubt(question, ref.name, "workflow-approvals")
        if is_uncounted:
            reviews_unread = self._doubt(f"how many approvals {name} requires", ref.name, "approvals")
        return replace(
            branch,
            pull_request=True,
            approvals=strictest.approvals,
            dismisses_stale=any(review.dismisses_stale for review in reviews),
            last_push=has_last_push and bool(strictest.approvals),
            code_owner_review=any(review.code_owners for review in reviews),
            workflows_approve=default.workflows_approve,
            workflows_unread=workflows_unread,
            bypasses=tuple(self._list_bypasses(ref)),
            reviews_unread=reviews_unread,
            at=strictest.at,
        )

    def _find_narrower(self, ref_type: str, rules: list[RefRule], applied: list[RefRule]) -> RefRule | None:
        """Return a ruleset that would protect all refs of a pattern if it covered them: one that covers some of them, or
        one for tags that no person can bypass."""
        for rule in applied + (rules if ref_type == "tag" else []):
            if not rule.classic and _restricts(rule, "creation") and (rule.reviews or _restricts(rule, "update")):
                exempt = (actor for entry in rule.restrictions for actor in entry.exempt or ())
                if rule in applied or all(actor.startswith("app ") for actor in exempt):
                    return rule
        return None

    def _list_bypasses(self, ref: Ref) -> Iterator[Bypass]:
        """Yield the accounts that can bypass all reviews. Those that can bypass only some rules count in the open run."""
        groups = list(self._list_exempt(ref, "unreviewed update"))
        everywhere = reduce(self._accounts.intersection, groups)
        if not _is_empty(everywhere):
            yield Bypass(group=everywhere, requirements=REQUIREMENTS, at=everywhere.at)
        for group in groups:
            if group.accounts - everywhere.accounts or (group.unread and not everywhere.unread):
                unread = self._doubt(f"which reviews of `{ref.name}` apply to {group.name}", ref.name, "reviews")
                possible = replace(group, accounts=frozenset(), unread=unread)
                yield Bypass(group=possible, requirements=REQUIREMENTS, at=group.at)

    def _create(
        self,
        ref: Ref,
        name: str,
        actors: Group | None,
        fix: str = "",
        control: str = "",
        fix_at: At | None = None,
        *,
        forbidden: tuple[RefAction, ...] = (),
    ) -> Branch:
        at = actors.at if actors else ref.rules[0].at if ref.rules else self._template.at
        settings = self._forbid(ref, *forbidden)
        return replace(
            self._template,
            name=name,
            type="tags" if ref.type == "tag" else "branches",
            pushers=actors,
            unread=ref.unread,
            restriction=Fix(control=control, text=fix, at=fix_at or at, needs="rules", settings=settings)
            if fix
            else None,
            at=at,
        )

    def _forbid(self, ref: Ref, *actions: RefAction) -> tuple[GithubSetting, ...]:
        """Return a new ruleset that forbids these actions for everyone. Without actions, it gives only a link."""
        name = f"{_FOLDERS[ref.type]}/{ref.name}" if actions else ""
        return (GithubSetting(type="ref_rules", repository=self._repository, name=name, values=actions),)

    def _find_actors(self, ref: Ref, action: RefAction) -> Group | None:
        """Return the accounts that all rules exempt. None if no rule restricts the action."""
        return self._combine(*self._list_exempt(ref, action))

    def _combine(self, *groups: Group | None) -> Group | None:
        known = sorted(filter(None, groups), key=lambda group: bool(group.unread))
        return reduce(self._accounts.intersection, known) if known else None

    def _list_exempt(self, ref: Ref, action: RefAction) -> Iterator[Group]:
        name = f"an account that can {_VERBS[action]} {'tags' if ref.type == 'tag' else 'the branch'}"
        for rule in ref.rules:
            for exempt in (entry.exempt for entry in rule.restrictions if entry.action == action):
                groups = [self._accounts.pushing_actor(self._repository, actor, rule.at) for actor in exempt or ()]
                unnamed = self._accounts.unknown(name, GITHUB, ref.hidden if exempt is None else (), rule.at)
                yield replace(self._accounts.union(groups or [unnamed]), at=rule.at)

    def _explain(self, identity: str, fact: RefRules | None, what: str) -> tuple[Unread, Unread]:
        """Return why there may be more rules, and why bypass lists are unknown."""

        def list_gaps(kind: str) -> Unread:
            return tuple(gap for gap in self._audit.gaps_around(identity, kind) if gap.path == identity)

        hidden = list_gaps("ref_rules.rules.restrictions.exempt") or self._doubt(
            f"who can bypass the rules for {what}", what, "bypass"
        )
        if fact is not None and fact.complete:
            return (), hidden
        gaps = list_gaps("ref_rules.complete") if fact else self._audit.gaps_around(identity, "ref_rules")
        reason = f"The rules for {what} in {self._repository} were not read{' completely' if fact else ''}."
        topic = ask("ref", what, "rules", of=self._repository, hidden=True)
        unread = doubt(
            reason, "Add it to `scope.production.branches`.", self._template.at, topic=topic, by="declaration"
        )
        return self._audit.explain_unhosted(self._repository) or gaps or unread, hidden

    def _doubt(self, question: str, ref: str, aspect: str) -> Unread:
        reason, hint = f"In {self._repository}, it is unknown {question}.", _HINTS.get(aspect, _RULESET_HINT)
        topic = ask("ref", ref, aspect, of=self._repository, hidden=True)
        return doubt(reason, hint, self._template.at, topic=topic)


def _select(rules: list[RefRule], is_match: Callable[[str], bool]) -> tuple[RefRule, ...]:
    """Return the rules that apply to a ref: all rulesets that match it, and the first classic rule."""
    matching = [rule for rule in rules if any(map(is_match, rule.include)) and not any(map(is_match, rule.exclude))]
    return (*(rule for rule in matching if not rule.classic), *[rule for rule in matching if rule.classic][:1])


def _restricts(rule: RefRule, action: RefAction) -> bool:
    return any(entry.action == action for entry in rule.restrictions)


def _is_empty(group: Group | None) -> bool:
    return group is not None and not (group.accounts or group.unread)


def _describe_fix(ref: Ref, accepted: str, narrower: RefRule | None, has_reviews: bool) -> str:
    """Return how to stop the creation of a ref, "" if this leaves no way to deploy such refs."""
    pattern = accepted.partition(" ")[2]
    deeper = "**/*" if pattern == "*" else f"{pattern}/**/*"
    patterns = f"`{pattern}`" + (
        f" and `{deeper}`" if pattern.endswith("*") and is_accepted(accepted, f"{ref.name}/9") else ""
    )
    if narrower is not None:
        return f"Extend {narrower.name} to {patterns} without exclusions, so that it also covers `{ref.name}`."
    return f'Turn on "Restrict creations" in a ruleset for {patterns} that has no bypass list.' if has_reviews else ""
