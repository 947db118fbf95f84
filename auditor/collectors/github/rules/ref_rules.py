"""Read the rules of tags, and of the branches that can deploy, with their patterns. They are read after the environments,
which name these branches.

Rules must cover every name that a pattern accepts. In environments and rules, `*` does not match a slash, but in
trust policies it does. A range of versions in Argo CD or Flux accepts tags with and without `v`. "Protected branches
only" accepts each branch that matches a classic rule, and all branches in a repository without rules.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import suppress
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.collectors.github.accounts.people import name_actor
from auditor.collectors.github.credentials.granting import is_missing_in_plan
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.collectors.github.rules import bypass_lists, classic, classic_summary, rulesets
from auditor.collectors.github.rules.bypasses import DEPLOY_KEYS
from auditor.collectors.github.rules.rule_types import BypassActor, BypassDoubt
from auditor.model.facts.hosting import Reviews, RuleQuestion
from auditor.model.facts.refs import RefAction, RefRestriction, RefRule, RefRules
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.ref_patterns import is_pattern

MAX_BRANCHES = 10
"""With more branches, the lists of all rules are read instead of the rules of each branch."""
_ACTIONS: tuple[RefAction, ...] = ("creation", "update", "deletion")
_ACTORS = (
    "(first: 100) { nodes { actor { __typename ... on User { databaseId login } ... on Team { databaseId slug } "
    "... on App { databaseId slug } } } }"
)
_CLASSIC_RULES = (
    "query($owner: String!, $repository: String!) { repository(owner: $owner, name: $repository) {\n"
    "  branchProtectionRules(first: 50) { pageInfo { hasNextPage } nodes { pattern isAdminEnforced allowsDeletions "
    "blocksCreations lockBranch restrictsPushes requiresApprovingReviews requiredApprovingReviewCount "
    "dismissesStaleReviews requiresCodeOwnerReviews requireLastPushApproval\n"
    f"    pushAllowances{_ACTORS} bypassPullRequestAllowances{_ACTORS} }} }} }} }}"
)


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the rules of all tags, and those of the branches that the scope or an environment names."""
    yield from _Rules(repository, "refs/tags").read_tags()
    names = {*repository.configured_branches, *repository.production_branches}
    yield from read_branches(repository, names | repository.deploying_branches)


def read_branches(repository: GithubRepository, names: set[str], *, is_late: bool = False) -> Iterator[Item]:
    """Yield the rules of branches, and those of all branches if a name is a pattern or does not exist. `is_late`:
    the deploy keys are not read afterward."""
    literal = sorted(name for name in names - {repository.default_branch} if not is_pattern(name))
    needs_all = len(literal) > MAX_BRANCHES or any(map(is_pattern, names))
    for name in literal[:MAX_BRANCHES]:
        rules = _Rules(repository, f"refs/heads/{name}", is_late=is_late)
        yield from rules.read_branch(name)
        needs_all = needs_all or rules.is_missing
    if needs_all:
        yield from _Rules(repository, "refs/heads", is_late=is_late).read_all_branches()


class _Rules:
    """The rules of the refs below `prefix`, while they are read."""

    def __init__(self, repository: GithubRepository, prefix: str, *, is_late: bool = False) -> None:
        self._repository, self._prefix, self._is_late = repository, prefix, is_late
        self._rules, self._errors, self._hidden = list[RefRule](), list[RequestError](), list[BypassDoubt]()
        self._existing, self._all_existing = list[str](), False
        self._questions = list[RuleQuestion]()
        self.is_missing = False

    def read_tags(self) -> Iterator[Item]:
        self._try(self._add_rulesets, "tag")
        with suppress(RequestError):
            nodes = (self._repository.overview.value["data"]["repository"].get("refs") or {}).get("nodes") or []
            self._existing, self._all_existing = [str(node["name"]) for node in nodes], len(nodes) < 100
        return self._build()

    def read_all_branches(self) -> Iterator[Item]:
        self._try(self._add_rulesets, "branch")
        self._try(self._add_classic_rules)
        with suppress(RequestError):
            self._existing, self._all_existing = self._repository.list_branches(), True
        return self._build()

    def read_branch(self, name: str) -> Iterator[Item]:
        self._try(self._add_rulesets_of, name)
        self._try(self._add_classic_rule_of, name)
        return self._build()

    def _try(self, add: Callable[..., None], *arguments: str | int) -> None:
        try:
            add(*arguments)
        except RequestError as error:
            self._errors += [] if is_missing_in_plan(error) else [error]

    def _build(self) -> Iterator[Item]:
        identity = join_id(self._repository.name, self._prefix)
        if self._errors:
            error = min(self._errors, key=lambda error: bool(error.unrecorded))
            gap = build_gap("ref_rules.complete", identity, error)
            gap = replace(gap, topic=error.topic) if isinstance(error, classic.HiddenRule) else gap
            yield replace(gap, unconfigured=gap.unconfigured and not self._is_late)  # a fact keeps its gap
        for doubt in dict.fromkeys(self._hidden):
            error = RequestError(doubt.reason, doubt.hint, code=doubt.code, values=doubt.values)
            gap = build_gap("ref_rules.rules.restrictions.exempt", identity, error)
            yield replace(gap, topic=doubt.topic)
        fact = RefRules(
            at=self._repository.settings.at(),
            origin="live",
            rules=self._rules,
            complete=None if self._errors else not self.is_missing,
            existing=self._existing,
            all_existing=self._all_existing,
            questions=self._questions or UNSET,
        )
        yield identity, fact

    def _add_rulesets(self, target: str) -> None:
        for number in rulesets.list_active(self._repository, target):
            self._try(self._add_with_patterns, number)

    def _add_with_patterns(self, number: int) -> None:
        detail = rulesets.read_ruleset(self._repository, number)
        condition = rulesets.read_condition(detail)
        names = {"~ALL": f"{self._prefix}/**/*", "~DEFAULT_BRANCH": f"refs/heads/{self._repository.default_branch}"}
        include, exclude = (
            [names.get(pattern, str(pattern)) for pattern in condition.get(key) or []] for key in ("include", "exclude")
        )
        entries = [(rule, detail.at("rules", index)) for index, rule in enumerate(detail.value.get("rules") or [])]
        self._add_ruleset(number, entries, include or ([names["~ALL"]] if exclude else []), exclude)

    def _add_rulesets_of(self, branch: str) -> None:
        for number, entries in sorted(rulesets.group_rules(self._repository, branch).items()):
            self._add_ruleset(number, [(page.value[index], page.at(index)) for page, index in entries], [self._prefix])

    def _add_ruleset(
        self, number: int, entries: list[tuple[dict[str, Any], At]], include: list[str], exclude: Iterable[str] = ()
    ) -> None:
        try:
            detail: ResponseDocument | RequestError = rulesets.read_ruleset(self._repository, number)
        except RequestError as error:
            detail = error
        name, actors, doubt, question = bypass_lists.read(self._repository, number, detail)
        self._questions += [question] if question else []
        types = {rule.get("type") for rule, _ in entries}
        requests = [
            (rule.get("parameters") or {}, at)
            for rule, at in entries
            if rule.get("type") in {"pull_request", "merge_queue"}
        ]
        actions: list[RefAction] = [action for action in _ACTIONS if action in types]
        actions += ["unreviewed update"] if requests else []
        if doubt and actions:
            self._hidden.append(doubt)
        pushers = [actor for actor in actors if actor.way != "pull requests"]
        self._rules.append(
            RefRule(
                name=name,
                include=include,
                exclude=list(exclude),
                reviews=[rulesets.build_reviews(*request) for request in requests],
                required_teams=any(rulesets.requires_teams(parameters) for parameters, _ in requests),
                restrictions=[
                    self._restrict(action, None if doubt else actors if "update" in action else pushers)
                    for action in actions
                ],
                at=detail.at("conditions") if isinstance(detail, ResponseDocument) else entries[0][1],
            )
        )

    def _add_classic_rule_of(self, branch: str) -> None:
        try:
            response = classic.read_protection(self._repository, branch)
        except classic.HiddenRule:
            self._existing, self._all_existing = [branch], True
            raise
        except RequestError as error:
            if not classic.is_missing_branch(error):
                raise
            self.is_missing = self._all_existing = True
            return
        self._existing, self._all_existing = [branch], True
        if response is not None:
            self._questions.append(classic.answer_question(self._repository, branch, response))
            self._add_classic(self._prefix, response.value, list(classic.read_reviews(response)), response.at())

    def _add_classic_rules(self) -> None:
        """Add the classic rules in the order of their priority: names, and then patterns by their age."""
        rulesets.require_plan(self._repository, self._repository.default_branch)
        response = self._repository.query(
            "classic rules", _CLASSIC_RULES, needs=classic.NEEDS, page="/settings/branches"
        )
        path = ("data", "repository", "branchProtectionRules")
        rules = response.value["data"]["repository"]["branchProtectionRules"]
        if not rules["nodes"] and self._hides_classic_rules():
            reason = "GitHub lists the patterns of classic protection only for administrators."
            raise self._repository.explain_hidden(reason, classic.NEEDS, response.source)
        for index, node in sorted(enumerate(rules["nodes"]), key=lambda entry: is_pattern(entry[1]["pattern"])):
            at = response.at(*path, "nodes", index, "pattern")
            reviews = Reviews(
                approvals=int(node["requiredApprovingReviewCount"] or 0),
                code_owners=node["requiresCodeOwnerReviews"] is True,
                dismisses_stale=node["dismissesStaleReviews"] is True,
                last_push=node["requireLastPushApproval"] is True,
                at=at,
            )
            required = [reviews] if node["requiresApprovingReviews"] else []
            self._add_classic(f"refs/heads/{node['pattern']}", _as_rest(node), required, at)
        if rules["pageInfo"]["hasNextPage"]:
            raise RequestError("The repository has more than 50 classic rules.", source=response.source)

    def _hides_classic_rules(self) -> bool:
        """Return whether an empty list of rules proves nothing. A recording without the needed response keeps its results."""
        if self._repository.is_administrator is not False:
            return False
        try:
            classic_summary.read_own_rule(self._repository, self._repository.default_branch)
        except RequestError as error:
            return not error.unrecorded
        return True

    def _add_classic(self, pattern: str, value: dict[str, Any], reviews: list[Reviews], at: At) -> None:
        """Add a classic rule in the format of the REST API."""

        def list_actors(listed: dict[str, Any] | None) -> list[BypassActor]:
            return [
                BypassActor(f"{kind} {actor['id']}", "always", frozenset(), at, actor.get("slug") or actor["login"])
                for kind in ("user", "team", "app")
                for actor in (listed or {}).get(f"{kind}s") or []
            ]

        applies_to_all = classic.is_enabled(value, "enforce_admins")
        admins = [] if applies_to_all else [BypassActor("role admin", "always", frozenset(), at)]
        restrictions = [] if classic.is_enabled(value, "allow_deletions") else [self._restrict("deletion", [])]
        if isinstance(value.get("restrictions"), dict):
            pushers = [BypassActor("role maintain", "always", frozenset(), at), *list_actors(value["restrictions"])]
            actions = _ACTIONS if classic.is_enabled(value, "block_creations") else _ACTIONS[1:]
            restrictions += [self._restrict(action, pushers) for action in actions]
        if classic.is_enabled(value, "lock_branch"):
            restrictions += [self._restrict("update", admins), self._restrict("deletion", admins)]
        if reviews:
            allowed = list_actors(
                (value.get("required_pull_request_reviews") or {}).get("bypass_pull_request_allowances")
            )
            if is_unknown := bool(allowed) and applies_to_all:
                hint = "Remove these accounts from the rule."
                self._hidden.append(
                    BypassDoubt(classic.UNKNOWN_ALLOWANCE.reason, hint, code=classic.UNKNOWN_ALLOWANCE.code)
                )
            restrictions.append(self._restrict("unreviewed update", None if is_unknown else admins + allowed))
        self._rules.append(
            RefRule(
                name=classic.NAME, classic=True, include=[pattern], reviews=reviews, restrictions=restrictions, at=at
            )
        )

    def _restrict(self, action: RefAction, exempt: Iterable[BypassActor] | None) -> RefRestriction:
        """Return a restriction, and record its actors so that their members are read."""
        listed = self._repository.listed_actors
        for actor in exempt or ():
            listed[actor.actor] = actor.name or listed.get(actor.actor, "")
        names = None if exempt is None else sorted({name_actor(self._repository, actor) for actor in exempt})
        if self._is_late and DEPLOY_KEYS in (names or ()):
            reason = f"The deploy keys that can bypass a rule for `{self._prefix}` were not read."
            hint = "Add the branch to `scope.production.branches`."
            self._hidden.append(BypassDoubt(reason, hint, code="bypass.unread-deploy-keys", values=(self._prefix,)))
            names = None
        return RefRestriction(action=action, exempt=names)


def _as_rest(node: dict[str, Any]) -> dict[str, Any]:
    """Return the restrictions of a classic rule from GraphQL in the format of the REST API."""

    def group_actors(name: str) -> dict[str, list[dict[str, Any]]]:
        groups: dict[str, list[dict[str, Any]]] = {}
        for actor in filter(None, (entry["actor"] for entry in node[name]["nodes"])):
            groups.setdefault(f"{actor['__typename'].lower()}s", []).append({**actor, "id": actor["databaseId"]})
        return groups

    return {
        "enforce_admins": {"enabled": node["isAdminEnforced"]},
        "allow_deletions": {"enabled": node["allowsDeletions"]},
        "block_creations": {"enabled": node["blocksCreations"]},
        "lock_branch": {"enabled": node["lockBranch"]},
        "restrictions": group_actors("pushAllowances") if node["restrictsPushes"] else None,
        "required_pull_request_reviews": {
            "bypass_pull_request_allowances": group_actors("bypassPullRequestAllowances")
        },
    }
