"""Read the bypass list of a ruleset, or what GitHub shows of it to accounts that cannot change the ruleset."""

import json
from collections.abc import Iterable, Iterator
from contextlib import suppress
from datetime import UTC, datetime
from hashlib import sha256
from typing import Any

from msgspec import UNSET

from auditor.analysis.questions.commands import ENTERPRISE_OWNER, describe_owner_audit, format_audit
from auditor.collectors.github.credentials.roles import FOR_ADMINISTRATOR
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.rules.rule_types import ALL_REQUIREMENTS, BypassActor, BypassDoubt, BypassList
from auditor.model.facts.hosting import RuleQuestion, Way
from auditor.model.ids import join_id
from auditor.model.question import Answer, Topic
from auditor.readers.http.errors import RequestError
from auditor.readers.text import redact
from auditor.readers.text.json_locations import ResponseDocument
from auditor.words import plural

_ACTORS = {
    "OrganizationAdmin": "organization owners",
    "EnterpriseOwner": "enterprise owners",
    "DeployKey": "deploy keys",
}
"""Actors that exist only once, independently of their ID."""
_WAYS: dict[str, Way] = {
    "always": "always",
    "pull_request": "pull requests",
    "pull_requests_only": "pull requests",
    "exempt": "unseen",
}
_ROLES = {1: "read", 2: "maintain", 3: "triage", 4: "write", 5: "admin"}
_NEEDS = "Metadata: read"
_COUNT = (
    "query($owner: String!, $repository: String!) { repository(owner: $owner, name: $repository) {\n"
    "  rulesets(first: 100, includeParents: true) { nodes { databaseId bypassActors(first: 1) { totalCount } } } } }"
)
_VIEWER = (
    "query($owner: String!, $repository: String!) { viewer { databaseId login }\n"
    "  repository(owner: $owner, name: $repository) { name } }"
)


def read(repository: GithubRepository, number: int, detail: ResponseDocument | RequestError) -> BypassList:
    """Return the bypass list of the ruleset `detail`. Its question is the same for accounts that can and cannot read it."""
    identity = join_id(repository.name, f"ruleset/{number}/bypass")
    if isinstance(detail, RequestError):
        doubt = BypassDoubt(
            detail.reason, detail.hint, code=detail.code, values=detail.values, topic=Topic(id=identity, is_hidden=True)
        )
        return BypassList(f"ruleset {number}", doubt=doubt)
    kind, source = detail.value.get("source_type", "Repository"), detail.value.get("source")
    owner_suffix = f" of {source}" if kind != "Repository" else ""
    name = redact.remove_secrets(f"ruleset {detail.value.get('name') or number}{owner_suffix}")
    actors = detail.value.get("bypass_actors")  # a missing list differs from an empty one
    can_bypass = detail.value.get("current_user_can_bypass") not in {None, "never"}
    if isinstance(actors, list) and (actors or not can_bypass):  # otherwise it lacks the account of the token
        state = f"has {plural(len(actors), 'actor')}" if actors else "is empty"
        question = RuleQuestion(
            id=identity,
            known=_describe_version(repository, detail, len(actors)),
            answer=f"The bypass list {state}." if repository.is_administrator else "",
            is_safe=not actors,
        )
        return BypassList(name, tuple(list_bypass_actors(detail)), question=question)
    count = _count_actors(repository, number) or int(can_bypass)
    answers = list_answers(repository, kind, "Administration: write")
    whole = FOR_ADMINISTRATOR if kind == "Repository" else UNSET
    doubt = BypassDoubt(
        f"GitHub shows the bypass list of {name} only to accounts that can change it."
        + " The list is not empty." * bool(count),
        answers[0].text,
        code="bypass.hidden-list",
        topic=Topic(
            id=identity,
            known=_describe_version(repository, detail, count),
            is_hidden=True,
            answers=answers,
            part_of=whole,
        ),
    )
    question = RuleQuestion(id=identity, hidden_actors=count if repository.api.context.scope.bypass_actors else UNSET)
    return BypassList(name, _find_own_bypass(repository, detail), doubt, question)


def list_answers(repository: GithubRepository, level: str, needs: str) -> tuple[Answer, ...]:
    """Return the answers to the question about a hidden rule. `level`: its `source_type`; `needs`: the permission that
    shows it. No permission shows the lists of an enterprise."""
    who = f"an administrator of {repository.name}" if level == "Repository" else ENTERPRISE_OWNER
    command = f"`{format_audit(repository.api.host)}`"
    if level == "Organization":
        who = f"an owner of the organization {repository.name.partition('/')[0]}"
        needs += " (of the organization)"
        command = describe_owner_audit(repository.api.host)
    texts = [f"Ask {who} to run {command}. It prints findings, or the command that confirms the list."]
    texts += [f"Use a GitHub App with the permission {needs}."] * (who != ENTERPRISE_OWNER)
    return tuple(Answer(type="permission", text=repository.api.mark_access_hint(text)) for text in texts)


def describe_other_rules(repository: GithubRepository, branches: Iterable[str], own: int | None = None) -> str:
    """Return a digest of what the rulesets other than `own` require for these branches, "" if there are none. A weak
    rule can be safe only because of them, so its confirmation must end if they change."""
    rules: list[str] = []
    for branch in branches:
        with suppress(RequestError):  # the branch has this gap, and the digest differs without its rules
            rules += [
                json.dumps([branch, rule["ruleset_id"], rule.get("type"), rule.get("parameters")], sort_keys=True)
                for page in repository.read_rules(branch)
                for rule in page.value
                if rule["ruleset_id"] != own
            ]
    return f" {sha256(''.join(sorted(rules)).encode()).hexdigest()[:16]}" if rules else ""


def _describe_version(repository: GithubRepository, detail: ResponseDocument, count: int) -> str:
    """Return what ends a confirmation if it changes. GitHub can write the time in the time zone of the account, and
    does not document that each change of the list updates it."""
    time = str(detail.value.get("updated_at") or "")
    if time and not time.endswith("Z"):
        in_utc = datetime.fromisoformat(time).astimezone(UTC).replace(tzinfo=None)
        time = in_utc.isoformat(timespec="milliseconds" if "." in time else "seconds") + "Z"
    if not count:
        return time
    branches = () if detail.value.get("target") == "tag" else repository.production_branches
    return f"{time} {count}{describe_other_rules(repository, branches, detail.value.get('id'))}"


def _count_actors(repository: GithubRepository, number: int) -> int:
    """Return the length of a hidden list, 0 if it is unknown. GitHub does not document that every account can read
    it, so 0 proves nothing."""
    with suppress(RequestError, LookupError, TypeError):
        response = repository.once("bypass counts", lambda: repository.query("bypass counts", _COUNT, needs=_NEEDS))
        nodes = response.value["data"]["repository"]["rulesets"]["nodes"]
        return sum(node["bypassActors"]["totalCount"] for node in nodes if node and node["databaseId"] == number)
    return 0


def _find_own_bypass(repository: GithubRepository, detail: ResponseDocument) -> tuple[BypassActor, ...]:
    """Return the user of the token if they have write access and can bypass the ruleset. If auditor.yaml accepts
    bypasses, the user may belong to an accepted team or role, so nothing is proven."""
    way, scope = _WAYS.get(detail.value.get("current_user_can_bypass")), repository.api.context.scope
    accepted = scope.releasers if detail.value.get("target") == "tag" else scope.bypass_actors
    if way and not accepted and (repository.settings.value.get("permissions") or {}).get("push") is True:
        with suppress(RequestError):
            response = repository.once("viewer", lambda: repository.query("viewer", _VIEWER, needs=_NEEDS))
            user, at = response.value["data"]["viewer"], detail.at("current_user_can_bypass")
            if not user["login"].endswith("[bot]"):
                return (BypassActor(f"user {user['databaseId']}", way, ALL_REQUIREMENTS, at, user["login"]),)
    return ()


def list_bypass_actors(detail: ResponseDocument) -> Iterator[BypassActor]:
    """Yield the actors that can bypass a ruleset. An unknown bypass mode counts as the most permissive one."""
    for number, actor in enumerate(detail.value["bypass_actors"]):
        way = _WAYS.get(actor.get("bypass_mode") or "always", "always")
        yield BypassActor(_actor_name(actor), way, ALL_REQUIREMENTS, detail.at("bypass_actors", number))


def _actor_name(actor: dict[str, Any]) -> str:
    identity, actor_type = actor.get("actor_id"), str(actor.get("actor_type"))
    match actor_type:
        case "RepositoryRole":
            return f"role {_ROLES.get(identity or 0, identity)}"
        case "Team" | "User" | "Integration":
            return f"{ {'Integration': 'app'}.get(actor_type, actor_type.lower()) } {identity}"
    return _ACTORS.get(actor_type) or (f"{actor_type} {identity}" if identity else actor_type)
