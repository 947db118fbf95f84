"""Read the rules of production branches today, and the history of their rulesets (GitHub Docs, REST, "Get repository
ruleset history"). Classic protection has no history, and GitHub does not list deleted rulesets."""

from dataclasses import dataclass, field
from fnmatch import fnmatchcase
from typing import Any

from msgspec.structs import replace

from auditor.collectors.github import moment
from auditor.collectors.github.credentials.granting import is_missing_in_plan
from auditor.collectors.github.register import evaluations
from auditor.collectors.github.register.requests import Interrupted, explain
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.rules import classic, rulesets
from auditor.collectors.github.rules.rule_types import AppliedRule, BypassList
from auditor.collectors.github.rules.tags import covers
from auditor.collectors.github.texts import clean_title
from auditor.model import Gap
from auditor.model.facts.hosting import BranchRule
from auditor.model.ids import branch_id
from auditor.model.readings import BranchRules, Coverage, Reading, RequiredCheck, Rule, RuleVersion, Unread, Wanted
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.times import seconds_between

SOURCE = "GitHub's rulesets"
HISTORY_DAYS = 180
"""How many days GitHub keeps the versions of a ruleset."""
CLASSIC = "classic"
_SAVING_SECONDS = 5
"""How much later than the creation of a ruleset GitHub can record its first version."""


@dataclass
class _Ruleset:
    """A ruleset with its known versions."""

    today: dict[str, Any]
    states: list[tuple[str, str, dict[str, Any]]] = field(default_factory=list)
    """Time, author and content of each version, oldest first."""
    unread: Unread | None = None
    """Why earlier versions are missing."""

    @property
    def id(self) -> str:
        return f"ruleset/{self.today['id']}"

    @property
    def created(self) -> str:
        """Return when the first version was saved, or "" if that is unknown."""
        created, first = _created(self.today), self.states[0][0] if self.states else ""
        return first if created and first and seconds_between(created, first) <= _SAVING_SECONDS else created


def read(repository: GithubRepository, wanted: Wanted) -> Reading:
    """Return the rules of each production branch, with the versions that applied since `wanted.start`."""
    now, start = repository.api.context.as_of, wanted.start
    try:
        histories = [_read_history(repository, ruleset, start) for ruleset in _list_rulesets(repository)]
        rules = [_read_branch(repository, branch, histories, start) for branch in repository.production_branches]
    except RequestError as error:
        unread = explain(repository, "The rulesets", error)
        rules = [BranchRules(branch=branch, current=None, unread=unread) for branch in repository.production_branches]
    starts = [_known_since(branch_rules, start, now) for branch_rules in rules]
    coverage = Coverage(
        topic="rules",
        source=SOURCE,
        start=max(starts) if all(starts) else "",
        unread=next((branch_rules.unread for branch_rules in rules if branch_rules.unread), None),
    )
    rules = [_add_evaluations(repository, each, wanted, since) for each, since in zip(rules, starts, strict=True)]
    return Reading(repository=repository.name, read_at=now, rules=rules, coverage=[coverage])


def _add_evaluations(repository: GithubRepository, rules: BranchRules, wanted: Wanted, known_since: str) -> BranchRules:
    stored = wanted.evaluated.get(branch_id(repository.name, rules.branch), ())
    found = evaluations.read(repository, rules.branch, wanted.start, known_since, stored)
    return replace(rules, evaluations=found) if found else rules


def _known_since(rules: BranchRules, start: str, now: str) -> str:
    """Return since when all rules of a branch are known, or "" if not even today's are."""
    if rules.current is None:
        return ""
    first = {version.rule.id: version.since for version in reversed(rules.versions)}
    times = {rule.id: now for rule in rules.current} | first
    return max([start, *(time for identity, time in times.items() if time > rules.created.get(identity, ""))])


def _list_rulesets(repository: GithubRepository) -> list[dict[str, Any]]:
    """Return the rulesets for branches, also inactive ones and those of the organization. Raises RequestError."""
    return [
        rulesets.read_ruleset(repository, int(entry["id"])).value
        for entry in rulesets.list_rulesets(repository, "branch")
        if entry.get("target", "branch") == "branch"
    ]


def _read_history(repository: GithubRepository, today: dict[str, Any], start: str) -> _Ruleset:
    """Return a ruleset with its versions since `start`. Its time of the last update needs no further permission."""
    ruleset = _Ruleset(today)
    updated = moment(today["updated_at"]) if today.get("updated_at") else ""
    if not updated or updated > max(start, _created(today)):
        try:
            ruleset.states = _read_versions(repository, today, start)
        except RequestError as error:
            ruleset.unread = explain(repository, f"The history of ruleset {_name(today)}", error)
    if updated and (not ruleset.states or _differs(ruleset.states[-1][2], today)):
        ruleset.states.append((max([updated, *(time for time, _, _ in ruleset.states)]), "", today))
    return ruleset


def _differs(state: dict[str, Any], today: dict[str, Any]) -> bool:
    return any(state.get(key) != today.get(key) for key in ("enforcement", "rules")) or _refs(state) != _refs(today)


def _read_versions(
    repository: GithubRepository, today: dict[str, Any], start: str
) -> list[tuple[str, str, dict[str, Any]]]:
    """Return the versions since `start` and the one before, oldest first. Raises RequestError."""
    owner, needs = repository.path, "Administration: write"
    if today.get("source_type", "Repository") != "Repository":
        owner, needs = f"/orgs/{repository.name.partition('/')[0]}", "Administration: write (of the organization)"
    path = f"{owner}/rulesets/{int(today['id'])}/history"
    entries = [entry for page in repository.api.pages(path, needs=needs) for entry in page.value]
    states: list[tuple[str, str, dict[str, Any]]] = []
    for entry in sorted(entries, key=lambda entry_: (moment(entry_["updated_at"]), entry_["version_id"]), reverse=True):
        state = _read_unchanging(repository, f"{path}/{int(entry['version_id'])}", needs)["state"]
        states.append((moment(entry["updated_at"]), _find_login(repository, entry.get("actor") or {}), state))
        if states[-1][0] <= start:
            break
    return states[::-1]


def _read_unchanging(repository: GithubRepository, path: str, needs: str = "") -> Any:
    """Return a response that never changes, without a request if it is stored. Raises RequestError."""
    client = repository.api.client
    stored = client.get_stored(path)
    if stored is not None and stored.status == 200:
        return client.decode(stored)
    return repository.api.get(path, needs=needs).value


def _find_login(repository: GithubRepository, actor: dict[str, Any]) -> str:
    if actor.get("type") != "User" or not actor.get("id"):
        return ""
    try:
        return str(_read_unchanging(repository, f"/user/{int(actor['id'])}")["login"])
    except RequestError:
        return ""


def _read_branch(repository: GithubRepository, branch: str, histories: list[_Ruleset], start: str) -> BranchRules:
    current: list[Rule] | None
    try:
        current = _read_current(repository, branch, histories)
        reasons = [_explain_classic(repository) for rule in current if rule.id == CLASSIC]
    except RequestError as error:
        current, reasons = None, [explain(repository, "The branch rules", error)]
    versions: list[RuleVersion] = []
    created: dict[str, str] = {}
    for ruleset in histories:
        known = _list_versions(repository, ruleset, branch)
        first = known[0].since if known else repository.api.context.as_of
        is_complete = first <= max(start, ruleset.created)
        if is_complete and not any(version.rule.active for version in known):
            continue  # it never applied to this branch
        versions += known
        if ruleset.created:
            created[ruleset.id] = ruleset.created
        if not is_complete:
            reasons.append(ruleset.unread or _explain_deleted(ruleset, first))
    return BranchRules(
        branch=branch,
        current=current,
        versions=sorted(versions, key=lambda version: version.since),
        created=created,
        unread=next(iter(reasons), None),
    )


def _read_current(repository: GithubRepository, branch: str, histories: list[_Ruleset]) -> list[Rule]:
    """Return the rules that GitHub applies to a branch today. Raises RequestError."""
    names = {ruleset.id: _name(ruleset.today) for ruleset in histories}
    rules: dict[str, Rule] = {}
    for source in (classic.read, rulesets.read):
        try:
            items = list(source(repository, branch))
        except RequestError as error:
            if is_missing_in_plan(error):
                continue
            raise
        for item in items:
            if isinstance(item, Gap) and item.kind == "branch_rule":  # the ruleset changed between two requests
                raise Interrupted(RequestError(item.reason, item.hint))
            if isinstance(item, AppliedRule) and isinstance(item.rule, BranchRule):
                identity = CLASSIC if source is classic.read else f"ruleset/{item.identity.rpartition(' ')[2]}"
                name = names.get(identity, item.rule.name)
                rules[identity] = _build_rule(repository, identity, name, item.rule, active=True)
    return list(rules.values())


def _list_versions(repository: GithubRepository, ruleset: _Ruleset, branch: str) -> list[RuleVersion]:
    """Return the versions of a ruleset, back to one for which it is unknown whether it selected the repository."""
    versions: list[RuleVersion] = []
    for time, author, state in reversed(ruleset.states):
        is_selected = _selects_repository(repository, state, ruleset.states[-1][2])
        if is_selected is None:
            break
        active = is_selected and state.get("enforcement") == "active" and _selects_branch(repository, state, branch)
        document = ResponseDocument("", state.get("rules") or [{}])
        locations = [(document, number) for number in range(len(document.value))]
        required = rulesets.build_rule(branch, ruleset.today["id"], locations, BypassList("")).rule
        assert isinstance(required, BranchRule)
        rule = _build_rule(repository, ruleset.id, _name(state), required, active=active)
        versions.append(RuleVersion(rule=rule, since=time, by=author))
    return versions[::-1]


def _selects_branch(repository: GithubRepository, state: dict[str, Any], branch: str) -> bool:
    default = f"refs/heads/{repository.default_branch}"
    condition = {
        key: [default if pattern == "~DEFAULT_BRANCH" else pattern for pattern in _refs(state).get(key) or []]
        for key in ("include", "exclude")
    }
    return state.get("target", "branch") == "branch" and covers(condition, f"refs/heads/{branch}")


def _selects_repository(repository: GithubRepository, state: dict[str, Any], latest: dict[str, Any]) -> bool | None:
    """Return whether a version of a ruleset selected the repository, as the latest one does. None if that depends on
    the properties that the repository had."""
    conditions, current = (
        {key: value for key, value in (version.get("conditions") or {}).items() if key != "ref_name"}
        for version in (state, latest)
    )
    if conditions == current:
        return True
    if conditions.keys() == {"repository_id"}:
        return repository.settings.value["id"] in conditions["repository_id"]["repository_ids"]
    if conditions.keys() != {"repository_name"}:
        return None
    name = repository.name.partition("/")[2].lower()
    included, excluded = (
        any(pattern == "~ALL" or fnmatchcase(name, pattern.lower()) for pattern in patterns or [])
        for patterns in map(conditions["repository_name"].get, ("include", "exclude"))
    )
    return included and not excluded


def _build_rule(repository: GithubRepository, identity: str, name: str, rule: BranchRule, *, active: bool) -> Rule:
    return Rule(
        id=identity,
        name=name,
        active=active,
        pull_request=bool(rule.reviews),
        approvals=max((reviews.approvals for reviews in rule.reviews), default=0),
        checks=[RequiredCheck(name=clean_title(check.name), app=int(check.app or 0)) for check in rule.checks],
        page=repository.page("/settings/branches" if identity == CLASSIC else f"/rules/{identity.partition('/')[2]}"),
    )


def _explain_classic(repository: GithubRepository) -> Unread:
    today = repository.api.context.as_of[:10]
    return Unread(
        reason=f"GitHub has no history of classic branch protection, so only its settings on {today} were read.",
        hint="Run an audit every night, or use a ruleset.",
        deleted=True,
    )


def _explain_deleted(ruleset: _Ruleset, first: str) -> Unread:
    reason = (
        f"GitHub keeps the versions of a ruleset for {HISTORY_DAYS} days. Ruleset {_name(ruleset.today)} is unknown "
        f"before {first[:10]}."
    )
    return Unread(reason=reason, deleted=True)


def _refs(state: dict[str, Any]) -> dict[str, Any]:
    return (state.get("conditions") or {}).get("ref_name") or {}


def _name(state: dict[str, Any]) -> str:
    return clean_title(str(state.get("name") or state["id"]))


def _created(today: dict[str, Any]) -> str:
    return moment(today["created_at"]) if today.get("created_at") else ""
