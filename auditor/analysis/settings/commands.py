"""Turn changes of GitHub settings into links and `gh` commands for a POSIX shell. Nothing here sends a request.

GitHub can reset the settings that a request omits. A command therefore reads the current settings, changes them with
`--jq`, and writes them only if the read succeeded.
"""

import json
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from shlex import quote
from typing import NamedTuple
from urllib import parse

from msgspec.structs import replace

from auditor.analysis.questions.accepted_bypasses import is_declared
from auditor.model.place import Source
from auditor.model.setting_change import REQUIREMENT_TYPES, REVIEW_TYPES, GithubSetting, KeptBypass
from auditor.readers.github_servers import PUBLIC_API, build_site
from auditor.words import join_quoted

_APPROVALS, _LAST_PUSH = "required_approving_review_count", "require_last_push_approval"
_ACTOR_TYPES = {
    "role": "RepositoryRole",
    "team": "Team",
    "user": "User",
    "app": "Integration",
    "organization owners": "OrganizationAdmin",
    "enterprise owners": "EnterpriseOwner",
    "deploy keys": "DeployKey",
}
_FOLDERS = {"team": "teams", "user": "users", "app": "apps"}
"""Type of an actor -> the endpoint that returns its ID."""
_ROLE_IDS = {"read": "1", "maintain": "2", "triage": "3", "write": "4", "admin": "5"}
_FORK_SETTINGS = {"secrets": "send_secrets_and_variables", "write tokens": "send_write_tokens_to_workflows"}
_NOTES = {
    "bypass": 'Also turn on "Do not allow bypassing the above settings".',
    "workflow_approvals": 'Also turn off "Allow GitHub Actions to create and approve pull requests", if it is on.',
}
_NEED_VALUES = ("checks", "environment_branches")
_ACTIONS_APP = "15368"
"""ID of GitHub Actions on github.com. Another server can have another ID."""
_REQUIRED_APP = re.compile(rf'(?<="integration_id": ){_ACTIONS_APP}\b')
_PLAIN_RULES = ("deletion", "non_fast_forward", "required_linear_history")
_REVIEW_DEFAULTS = (
    f"{{{_APPROVALS}: 0, dismiss_stale_reviews_on_push: false,\n"
    f"      require_code_owner_review: false, {_LAST_PUSH}: false,\n"
    "      required_review_thread_resolution: false} + ."
)
_RULESET_REVIEWS = {
    "dismisses_stale": ".dismiss_stale_reviews_on_push = true",
    "last_push": f".{_LAST_PUSH} = true",
    "code_owners": ".require_code_owner_review = true",
    "dismissals": '.dismissal_restriction = {enabled: true, allowed_actors: [{type: "RepositoryRole", id: 5}]}',
}
_CLASSIC_REVIEWS = _RULESET_REVIEWS | {
    "dismisses_stale": ".dismiss_stale_reviews = true",
    "code_owners": ".require_code_owner_reviews = true",
    "dismissals": ".dismissal_restrictions //= {}",
}
_RULESET_BODY = (
    "{name, target, enforcement, conditions, rules, bypass_actors}",
    '.bypass_actors |= (. // error("This account cannot change the ruleset."))',
)
_ENDPOINT = re.compile(r"(?<=gh api )((?:-X [A-Z]+ )?)(?=(?:repos|orgs|apps)/)")
_ENVIRONMENT_TYPES = frozenset({"self_review", "environment_bypass", "environment_branches"})
_ENVIRONMENT_BODY = (
    ". + (.protection_rules // [] | add)",
    "{wait_timer, reviewers, prevent_self_review, can_admins_bypass, deployment_branch_policy}",
    "del(.[] | nulls) | del(.can_admins_bypass | select(.))",
    "(.reviewers | values)[] |= {type, id: .reviewer.id}",
)
"""Converts a response to a request. It omits defaults, because GitHub rejects the keys that the plan does not offer."""


class Instruction(NamedTuple):
    """How to change the settings on one page."""

    page: str
    command: str
    """Its lines can be indented, but not wrapped. Empty if the change needs a decision, or the rule is unknown."""
    is_cleanup: bool = False
    """Whether it must wait until the edits of files are merged."""
    note: str = ""
    """What the command changes in addition to what the fix says."""


class _Repository(NamedTuple):
    name: str
    api: str
    """Start of each endpoint. Empty for github.com."""
    site: str

    def endpoint(self, *parts: str | int) -> str:
        return self.root_endpoint("repos", *self.name.split("/"), *parts)

    def root_endpoint(self, *parts: str | int) -> str:
        """Return a shell word. Encoding also prevents that `gh` replaces `{owner}` or `:repo` in a name."""
        return quote(self.api + "/".join(parse.quote(str(part), safe="") for part in parts))

    def page(self, path: str) -> str:
        return f"{self.site}/{parse.quote(self.name)}/settings/{path}"


def build_instructions(
    changes: Iterable[GithubSetting], sources: Mapping[str, Source], declared: Sequence[str] = ()
) -> list[Instruction]:
    """Return one instruction for each rule, environment or other setting. A repository that was not read from GitHub
    gets none, because its server is unknown. `declared`: the actors in `scope.bypass_actors`."""
    complete = list(dict.fromkeys(each for each in changes if each.values or each.type not in _NEED_VALUES))
    removed = {each.values[0] for each in complete if each.type == "bypass"}
    groups: dict[tuple[str, str, str, str, int], list[GithubSetting]] = {}
    for change in complete:
        subject: str = change.type if change.type in _BUILDERS else "branch"
        subject = "environment" if change.type in _ENVIRONMENT_TYPES else subject
        kept = tuple(each for each in change.kept or () if each.actor not in removed and _can_keep(each.actor))
        key = (subject, change.repository, change.name, change.rule, change.ruleset)
        groups.setdefault(key, []).append(replace(change, kept=kept))
    return [
        _add_notes(build(repository, group), group, declared)
        for (subject, name, *_), group in groups.items()
        if (repository := _find_repository(name, sources))
        for build in (_BUILDERS[subject], *([_delete_secrets] if subject == "secret" and _list_values(group) else []))
    ]


def join_commands(instructions: Iterable[Instruction]) -> str:
    """Return one command that stops at the first failure."""
    return _chain(*(each.command for each in instructions if each.command))


def join_notes(instructions: Iterable[Instruction]) -> str:
    """Return the notes of the instructions as one text."""
    return " ".join(each.note for each in instructions if each.note)


def name_server(command: str, repository: str, sources: Mapping[str, Source]) -> str:
    """Return a command of a policy for the repository's server. Policies write their commands for github.com."""
    found = _find_repository(repository, sources)
    if found is None or not found.api:
        return command
    if _REQUIRED_APP.search(command):
        lookup = "# Replace APP_ID with the output of: gh api apps/github-actions --jq .id"
        command = f"{lookup}\n{_REQUIRED_APP.sub('APP_ID', command)}"
    return _ENDPOINT.sub(lambda match: match[1] + quote(found.api), command)


def find_site(repository: str, sources: Mapping[str, Source]) -> str:
    """Return the address of the pages of a repository's server. Empty if the repository was not read from GitHub."""
    return found.site if (found := _find_repository(repository, sources)) else ""


def name_repository(repository: str, site: str) -> str:
    """Return the shell word for the option `--repo` of `gh`."""
    return quote(repository if site == "https://github.com" else f"{parse.urlsplit(site).netloc}/{repository}")


def _can_keep(actor: str) -> bool:
    """Return whether a command can put an actor on a bypass list."""
    actor_type, name = _split_actor(actor)
    if actor_type == "role":
        return name in _ROLE_IDS or name.isdecimal()
    return actor_type in _ACTOR_TYPES and bool(name or actor_type not in _FOLDERS) and not set(name) & set("*?[")


def _add_notes(instruction: Instruction, changes: list[GithubSetting], declared: Sequence[str]) -> Instruction:
    notes = [instruction.note, *(_NOTES[change.type] for change in changes if change.is_implied)]
    if kept := [each.actor for each in changes[0].kept or ()]:
        notes.append(f"A new ruleset `auditor: {changes[0].name}` keeps the bypass of {join_quoted(kept)}.")
        if others := [each for each in declared if not any(is_declared([each], actor) for actor in kept)]:
            notes.append(f"Its rules stop {join_quoted(others)}, unless you add them to its bypass list.")
        if always := [each.actor for each in changes[0].kept or () if not each.needs_pull_request]:
            notes.append(
                f'The mode of {join_quoted(always)} is "Always", which also allows direct pushes. This mode applies to '
                "each declared actor if GitHub hides today's bypass list."
            )
    elif declared and changes[0].rule == "new ruleset":
        notes.append(
            f"The ruleset `auditor: {changes[0].name}` starts without a bypass list, so its rules also stop "
            f"{join_quoted(declared)}. If they must bypass these rules in an emergency, add them to its list."
        )
    elif declared and changes[0].rule == "ruleset" and any(change.type in REQUIREMENT_TYPES for change in changes):
        notes.append("The actors that remain on the bypass list of this ruleset can also bypass the new requirements.")
    return instruction._replace(note=" ".join(filter(None, notes)))


def _find_repository(name: str, sources: Mapping[str, Source]) -> _Repository | None:
    for source in sources.values():
        api, found, _ = f"{source.uri}/".partition(f"/repos/{name}/")
        if found and source.kind == "live" and source.collector == "github":
            return _Repository(name, "" if api == PUBLIC_API else f"{api}/", build_site(api))
    return None


def _chain(*commands: str) -> str:
    return " &&\n".join(commands)


def _read(variable: str, arguments: str, *filters: str) -> str:
    program = "\n  " + "\n  | ".join(filters) if len(filters) > 1 else filters[0]
    return f"{variable}=$(gh api {arguments} --jq {quote(program)})"


def _write(method: str, endpoint: str, body: str = '"$body"') -> str:
    return f"printf %s {body} | gh api -X {method} {endpoint} --silent --input -"


def _update(endpoint: str, *filters: str) -> str:
    return _chain(_read("body", endpoint, *filters), _write("PUT", endpoint))


def _change_branch(repository: _Repository, changes: list[GithubSetting]) -> Instruction:
    first = changes[0]
    if first.rule == "classic":
        return Instruction(repository.page("branches"), _chain(*_change_classic_rule(repository, changes)))
    if first.rule == "new ruleset":
        lookups, app = _find_actions_app(repository, changes)
        filters = [*_keep_actors(repository, first.kept or (), lookups), *_add_requirements(changes, app, is_new=True)]
        return _extend_own_ruleset(repository, f"refs/heads/{first.name}", filters, lookups)
    return _change_ruleset(repository, changes) if first.rule else Instruction(repository.page("rules"), "")


def _require_reviews(changes: list[GithubSetting], switches: Mapping[str, str], default: int = 0) -> list[str]:
    """Return the filters that add requirements. They never reduce the number of approvals."""
    approvals = max((int(change.values[0]) for change in changes if change.type == "approvals"), default=default)
    filters = [f".{_APPROVALS} |= ([., {approvals}] | max)"] if approvals else []
    return filters + [text for name, text in switches.items() if any(change.type == name for change in changes)]


def _look_up_id(variable: str, endpoint: str) -> tuple[str, str]:
    """Return the command that reads an ID from the server, and the expression for this ID in later filters."""
    return f"{_read(variable, endpoint, '.id')} && export {variable}", f"(env.{variable} | tonumber)"


def _find_actions_app(repository: _Repository, changes: list[GithubSetting]) -> tuple[list[str], str]:
    """Return the commands that status checks need to find the ID of GitHub Actions, and its expression."""
    if not repository.api or all(change.type != "checks" for change in changes):
        return [], _ACTIONS_APP
    lookup, app = _look_up_id("app", repository.root_endpoint("apps", "github-actions"))
    return [lookup], app


def _add_requirements(changes: list[GithubSetting], app: str, *, is_new: bool) -> list[str]:
    """Return the filters that add requirements to a ruleset. `app`: the source of status checks. `is_new`: the ruleset
    may lack the rule for pull requests."""
    types, parameters = {change.type for change in changes}, dict[str, list[str]]()
    added: list[str] = [each for each in _PLAIN_RULES if each in types]
    if is_new and types & REVIEW_TYPES:
        added.append("pull_request")
        parameters["pull_request"] = [_REVIEW_DEFAULTS, *_require_reviews(changes, _RULESET_REVIEWS, 1)]
    elif reviews := _require_reviews(changes, _RULESET_REVIEWS):
        parameters["pull_request"] = reviews
    if names := _list_values([change for change in changes if change.type == "checks"]):
        added.append("required_status_checks")
        parameters["required_status_checks"] = [
            ".strict_required_status_checks_policy //= false",
            f".required_status_checks += ({json.dumps(names)} - [.required_status_checks[]?.context]",
            f"map({{context: ., integration_id: {app}}}))",
        ]
    return [_add_rules(added)] * bool(added) + [
        f'(.rules[] | select(.type == "{rule}").parameters) |= (\n    ' + "\n    | ".join(filters) + ")"
        for rule, filters in parameters.items()
    ]


def _add_rules(types: list[str]) -> str:
    return f".rules += ({json.dumps(types)}\n    - [.rules[]?.type] | map({{type: .}}))"


def _list_actors(changes: list[GithubSetting]) -> Iterator[tuple[str, str]]:
    """Yield the type and name of each actor to remove. Types with only one actor have no name."""
    return (_split_actor(change.values[0]) for change in changes if change.type == "bypass")


def _split_actor(actor: str) -> tuple[str, str]:
    actor_type, _, name = (actor, "", "") if actor in _ACTOR_TYPES else actor.partition(" ")
    return actor_type, name.rpartition("/")[2]


def _identify_actor(
    repository: _Repository, actor_type: str, name: str, variable: str, lookups: list[str]
) -> str | None:
    """Return the expression for the ID of an actor, and add its command to `lookups`. Returns "" for a type with one
    actor, and None if the ID is unknown."""
    identity = _ROLE_IDS.get(name, name) if actor_type == "role" else name
    if actor_type in _FOLDERS and not identity.isdecimal():
        start = ("orgs", repository.name.partition("/")[0]) if actor_type == "team" else ()
        lookup, identity = _look_up_id(variable, repository.root_endpoint(*start, _FOLDERS[actor_type], name))
        lookups.append(lookup)
        return identity
    return None if actor_type not in _ACTOR_TYPES or (identity and not identity.isdecimal()) else identity


def _keep_actors(repository: _Repository, kept: Sequence[KeptBypass], lookups: list[str]) -> list[str]:
    """Return the filter that fills the bypass list of a ruleset without rules. The list of one in use is not widened."""
    entries = []
    for index, bypass in enumerate(kept, 1):
        actor_type, name = _split_actor(bypass.actor)
        mode = "pull_request" if bypass.needs_pull_request else "always"
        identity = _identify_actor(repository, actor_type, name, f"actor{index}", lookups) or "null"
        entries.append(f'{{actor_type: "{_ACTOR_TYPES[actor_type]}", actor_id: {identity}, bypass_mode: "{mode}"}}')
    listed = ",\n    ".join(entries)
    return [f"if (.rules | length) > 0 then . else .bypass_actors = [\n    {listed}] end"] * bool(entries)


def _change_classic_rule(repository: _Repository, changes: list[GithubSetting]) -> Iterator[str]:
    path, actors = ("branches", changes[0].name, "protection"), list(_list_actors(changes))
    filters = _require_reviews(changes, _CLASSIC_REVIEWS)
    listed = [(actor_type, name) for actor_type, name in actors if actor_type in {"user", "team", "app"}]
    for actor_type, name in listed:
        is_actor = f".id == {name}" if name.isdecimal() else f"(.login // .slug) == {json.dumps(name)}"
        filters.append(f"del(.bypass_pull_request_allowances.{actor_type}s[]? | select({is_actor}))")
    if filters:
        yield _read(
            "body",
            repository.endpoint(*path),
            ".required_pull_request_reviews // {} | del(.url)",
            *filters,
            "(.[] | objects) |= {users: [.users[]?.login], teams: [.teams[]?.slug], apps: [.apps[]?.slug]}",
        )
        yield _write("PATCH", repository.endpoint(*path, "required_pull_request_reviews"))
    if len(listed) < len(actors):
        yield f"gh api -X POST {repository.endpoint(*path, 'enforce_admins')} --silent"


def _change_ruleset(repository: _Repository, changes: list[GithubSetting]) -> Instruction:
    number, owner = changes[0].ruleset, repository.name.partition("/")[0]
    endpoint, page = repository.endpoint("rulesets", number), repository.page(f"rules/{number}")
    note = ""
    if changes[0].rule == "organization ruleset":
        endpoint = repository.root_endpoint("orgs", owner, "rulesets", number)
        page = f"{repository.site}/organizations/{parse.quote(owner)}/settings/rules/{number}"
        note = "This ruleset belongs to the organization. Changing it affects all its repositories, and needs an owner."
    elif any(change.type in REQUIREMENT_TYPES - REVIEW_TYPES for change in changes):
        note = "The new rules apply to each branch that this ruleset covers."
    lookups, app = _find_actions_app(repository, changes)
    filters = [*_RULESET_BODY, *_add_requirements(changes, app, is_new=False)]
    for index, (actor_type, name) in enumerate(_list_actors(changes), 1):
        if (identity := _identify_actor(repository, actor_type, name, f"actor{index}", lookups)) is None:
            return Instruction(page, "")
        has_id = f" and .actor_id == {identity}" if identity else ""
        filters.append(f'del(.bypass_actors[] | select(.actor_type == "{_ACTOR_TYPES[actor_type]}"{has_id}))')
    return Instruction(page, _chain(*lookups, _update(endpoint, *filters)), note=note)


def _extend_own_ruleset(
    repository: _Repository, ref: str, filters: list[str], lookups: Sequence[str] = ()
) -> Instruction:
    """Return a change of the one ruleset that all commands for a ref share. The first command creates it."""
    name, is_tag = f"auditor: {ref.removeprefix('refs/heads/')}", ref.startswith("refs/tags/")
    head = json.dumps({"name": name, "target": "tag" if is_tag else "branch", "enforcement": "active", "rules": []})
    empty = f'{head[:-1]},\n  "conditions": {json.dumps({"ref_name": {"include": [ref], "exclude": []}})}}}'
    rulesets = repository.endpoint("rulesets")
    command = _chain(
        *lookups,
        _read(
            "id",
            f"--paginate {rulesets}",
            ".[]",
            f'select(.source_type == "Repository" and .name == {json.dumps(name)}).id',
        ),
        f'{{ [ -n "$id" ] || id=$(printf %s {quote(empty)} |\n  gh api -X POST {rulesets} --input - --jq .id); }}',
        _update(f'{rulesets}/"$id"', *_RULESET_BODY, '.enforcement = "active"', *filters),
    )
    return Instruction(repository.page("rules"), command)


def _restrict_refs(repository: _Repository, changes: list[GithubSetting]) -> Instruction:
    ref, types = changes[0].name, _list_values(changes)
    if not types:
        return Instruction(repository.page("rules"), "")
    return _extend_own_ruleset(repository, ref, [_add_rules(types)])


def _change_environment(repository: _Repository, changes: list[GithubSetting]) -> Instruction:
    name, page = changes[0].name, repository.page("environments")
    switches = {"self_review": ".prevent_self_review = true", "environment_bypass": ".can_admins_bypass = false"}
    filters = [*_ENVIRONMENT_BODY, *(switches[change.type] for change in changes if change.type in switches)]
    endpoint = repository.endpoint("environments", name)
    branches = _list_values(changes)
    if not branches:
        return Instruction(page, _update(endpoint, *filters))
    selected = json.dumps({"deployment_branch_policy": {"protected_branches": False, "custom_branch_policies": True}})
    # The list distinguishes an environment that does not exist yet from a failed request.
    find = f".environments[] | select((.name | ascii_downcase) == ({json.dumps(name)} | ascii_downcase))"
    policies = repository.endpoint("environments", name, "deployment-branch-policies")
    others = f'select(.type == "tag" or ([.name] - {json.dumps(branches)} != [])).id'
    command = _chain(
        _read("body", f"--paginate {repository.endpoint('environments')}", find, *filters, f". + {selected}"),
        f"body=${{body:-{quote(selected)}}}",
        _write("PUT", endpoint),
        *(f"gh api {policies} --silent -f {quote(f'name={branch}')}" for branch in branches),
        _read("others", f"--paginate {policies}", ".branch_policies[]", others),
        f'echo "$others" | xargs -I @ gh api -X DELETE {policies}/@',
    )
    return Instruction(page, command)


def _stop_workflow_approvals(repository: _Repository, _: list[GithubSetting]) -> Instruction:
    endpoint = repository.endpoint("actions", "permissions", "workflow")
    return Instruction(repository.page("actions"), _update(endpoint, ".can_approve_pull_request_reviews = false"))


def _restrict_forks(repository: _Repository, changes: list[GithubSetting]) -> Instruction:
    endpoint = repository.endpoint("actions", "permissions", "fork-pr-workflows-private-repos")
    filters = (f".{_FORK_SETTINGS[change.values[0]]} = false" for change in changes)
    return Instruction(repository.page("actions"), _update(endpoint, *filters))


def _allow_only_squashing(repository: _Repository, _: list[GithubSetting]) -> Instruction:
    command = (
        f"gh api -X PATCH {repository.endpoint()} --silent -F allow_squash_merge=true -F allow_merge_commit=false \\\n"
        "  -F allow_rebase_merge=false -f squash_merge_commit_title=PR_TITLE"
    )
    return Instruction(repository.page("").removesuffix("/"), command)


def _store_secrets(repository: _Repository, changes: list[GithubSetting]) -> Instruction:
    """GitHub returns no secret's value, so `gh secret set` asks for one."""
    options = f"--repo {name_repository(repository.name, repository.site)} --env {quote(changes[0].name)}"
    command = _chain(*(f"gh secret set {quote(name)} {options}" for name in _list_values(changes)))
    return Instruction(repository.page("secrets/actions"), command)


def _delete_secrets(repository: _Repository, changes: list[GithubSetting]) -> Instruction:
    """Return the deletion of the repository's secrets, which fails unless the environment has their replacements."""
    if any(change.is_shared for change in changes):
        return Instruction(repository.page("secrets/actions"), "", is_cleanup=True)
    environment, names = changes[0].name, _list_values(changes)
    command = _chain(
        *(f"gh api {repository.endpoint('environments', environment, 'secrets', name)} --silent" for name in names),
        *(f"gh api -X DELETE {repository.endpoint('actions', 'secrets', name)}" for name in names),
    )
    return Instruction(repository.page("secrets/actions"), command, is_cleanup=True)


def _list_values(changes: list[GithubSetting]) -> list[str]:
    return sorted({value for change in changes for value in change.values})


_BUILDERS: dict[str, Callable[[_Repository, list[GithubSetting]], Instruction]] = {
    "branch": _change_branch,
    "environment": _change_environment,
    "ref_rules": _restrict_refs,
    "workflow_approvals": _stop_workflow_approvals,
    "private_forks": _restrict_forks,
    "squash": _allow_only_squashing,
    "secret": _store_secrets,
}
