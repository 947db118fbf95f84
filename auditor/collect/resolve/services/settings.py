"""Determine where GitHub stores the secrets and variables of a repository, and which Apps are installed."""

from fnmatch import fnmatchcase
from typing import Any, Literal, NamedTuple, get_args

from msgspec import Struct

from auditor.analysis.people.permissions import Unread
from auditor.analysis.questions.commands import ask_administrator, describe_owner_audit
from auditor.analysis.vocabulary.secrets import gives_no_access
from auditor.collect.resolve.services.audit import Audit, ask, doubt
from auditor.collect.resolve.services.branches import Branches
from auditor.model.facts.hosting import DeployKey
from auditor.model.facts.settings import (
    ActionsSetting,
    EventPolicy,
    Installation,
    RunnerGroup,
    StoreLevel,
    StoreType,
    apps_id,
    names_id,
)
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.question import Answer, Assumption, Topic
from auditor.readers.text.ref_patterns import matches

Place = Literal["environment", "repository", "organization", "unknown", "not recorded", "nowhere"]
ANY_NAME = "*"
"""Stands for each secret that may give access to production."""
ENVIRONMENT_SECRETS = "secrets that are stored in the repository or organization"
APPS_NOT_RECORDED = "the permissions of Apps whose keys workflows use"
RUNNERS = "who can use the self-hosted runners of production jobs"
NOT_RECORDED = "keys of machine accounts that are stored outside of the environment of their job"
OTHER_BRANCHES = "protected branches other than the production branches"
VARIABLES = "who can change the variables that production jobs insert into commands"
FORKS = "whether the runs of forks need an approval"
UNRECORDED = {
    NOT_RECORDED: "keys",
    OTHER_BRANCHES: "branches",
    ENVIRONMENT_SECRETS: "secrets",
    APPS_NOT_RECORDED: "apps",
    RUNNERS: "runners",
    VARIABLES: "variables",
    FORKS: "forks",
}
"""A setting that recorded responses can lack -> its name in the fingerprint."""
UNREAD_LISTS = {"secrets/unread": ENVIRONMENT_SECRETS, "apps/unread": APPS_NOT_RECORDED, "runners/unread": RUNNERS}
"""The assumption for a list that was not read -> the line in `not_evaluated` that it includes."""
_SHARED: tuple[StoreLevel, ...] = ("repository", "organization")


class Stored(NamedTuple):
    """Where a secret or variable is stored. `not recorded`: the replayed responses lack the request."""

    place: Place
    unread: Unread = ()
    """Why the place is `unknown`."""
    at: At | None = None
    updated: str = ""


class ListedSecret(NamedTuple):
    """An entry in a list of secrets."""

    name: str
    level: StoreLevel
    environment: str
    """Name in lower case. Empty for the secrets of the repository and organization."""
    updated: str
    at: At


class App(Struct, frozen=True):
    """An App that is installed for the repository."""

    slug: str
    number: int
    client_id: str
    writes: frozenset[str]
    """Permissions with write access, such as `contents` and `pull_requests`."""
    at: At
    unread: Unread = ()
    """Why it may not be installed for this repository."""


class Apps(Struct, frozen=True):
    """The installed Apps. Without `unread`, a recorded list is complete."""

    installed: tuple[App, ...] = ()
    unread: Unread = ()
    is_recorded: bool = False


class Settings:
    """The settings of GitHub Actions in one repository."""

    def __init__(self, audit: Audit, branches: Branches) -> None:
        self._audit, self._branches = audit, branches

    def find_secret(self, name: str, environment: str) -> Stored:
        """Return the least protected place of a secret that a job in this environment can read. A copy in the
        repository or organization is available to every branch."""
        shared = _combine([self._find("secrets", level, name) for level in _SHARED])
        if shared.place != "nowhere" or not environment:
            return shared
        own = self._find("secrets", "environment", name, environment)
        return own if own.place == "nowhere" else Stored("environment", at=own.at)  # no other place remains

    def find_used_secret(self, name: str, environment: str) -> Stored:
        """Return the place of the value that a job in this environment gets. That of the environment counts first."""
        own = self._find("secrets", "environment", name, environment) if environment else Stored("nowhere")
        if own.place not in {"nowhere", "unknown"}:
            return own
        shared = self.find_secret(name, environment)
        return shared._replace(unread=(*shared.unread, *own.unread)) if shared.place in _SHARED else shared

    def find_variable(self, name: str, environment: str) -> Stored:
        """Return the place of the value that a job in this environment gets. That of the environment counts first.
        `unknown` without `unread`: the environment lacks it, and the other lists were not read."""
        own = self._find("variables", "environment", name, environment) if environment else Stored("nowhere")
        if own.place != "nowhere":
            return own
        shared = _combine([self._find("variables", level, name) for level in _SHARED])
        return Stored("unknown") if environment and shared.place in {"unknown", "not recorded"} else shared

    def list_secrets(self) -> tuple[list[ListedSecret], bool]:
        """Return the secrets in the lists that were read, and whether these include all that any branch can read."""
        repository = self._branches.repository
        lists = dict(self._audit.select("stored_names", join_id(repository, "secrets/")))
        prefix = names_id(repository, "secrets", "environment")
        secrets = [
            ListedSecret(each.name, fact.level, identity.partition(prefix)[2], each.updated or "", each.at)
            for identity, fact in lists.items()
            for each in fact.names
        ]
        needed = [names_id(repository, "secrets", level) for level in _SHARED]
        needed += [prefix + name.lower() for fact in lists.values() for name in fact.environments or ()]
        return secrets, all(identity in lists for identity in needed)

    def list_apps(self) -> Apps:
        """Return the Apps that are or may be installed for the repository."""
        fact, unread = self._look_up("installed_apps", apps_id(self._branches.repository))
        if fact is None:
            return Apps(unread=unread, is_recorded=bool(unread) and not self._branches.unhosted)
        apps = (
            App(app.slug, app.number, app.client_id, frozenset(app.writes), app.at, self._doubt_selection(app))
            for app in fact.apps
        )
        return Apps(tuple(apps), is_recorded=True)

    def list_deploy_keys(self) -> tuple[list[DeployKey] | None, Unread]:
        """Return the deploy keys with write access, or None and the reason. There is none if they are not recorded."""
        fact, unread = self._look_up("deploy_keys", join_id(self._branches.repository, "deploy-keys"))
        return fact and fact.keys, unread

    def list_runner_groups(self) -> tuple[list[RunnerGroup], Unread, bool]:
        """Return the runners that the repository can use, why there may be more, and whether all lists are recorded."""
        lists = [
            self._look_up("available_runners", join_id(self._branches.repository, f"runners/{name}"))
            for name in _SHARED
        ]
        groups = [group for fact, _ in lists if fact is not None for group in fact.groups]
        return groups, tuple(gap for _, unread in lists for gap in unread), all(map(any, lists))

    def assume_runners(self) -> list[Assumption]:
        """Return what is assumed about the runners of production jobs if their lists were not read."""
        _, unread, is_recorded = self.list_runner_groups()
        text = "Production jobs share no self-hosted runner with other jobs. The lists of runners were not read."
        permissions = "`Administration: read`, and `Self-hosted runners: read` for the organization"
        return [self.assume_unread("runners", text, permissions)] if unread or not is_recorded else []

    def assume_unread(self, name: Literal["secrets", "apps", "runners"], text: str, permission: str) -> Assumption:
        """Return the assumption for a list that the token cannot read, or that the recorded responses lack."""
        repository = self._branches.repository
        owner = repository.partition("/")[0]
        is_personal = getattr(self._audit.facts["hosted_repository"].get(repository), "personal", False)
        site = self._audit.find_site()
        answers = [ask_administrator(site), f"Use a GitHub App that has {permission}."]
        if is_personal and name != "secrets":
            answers = answers[:1] if name == "runners" else []  # GitHub does not list the Apps of a personal account
        elif name != "secrets":
            answers[0] = f"Ask an owner of {owner} to run {describe_owner_audit(site)}."
        ways = tuple(Answer(type="permission", text=answer) for answer in answers)
        return Assumption(topic=Topic(id=join_id(owner, f"{name}/unread"), is_hidden=True, answers=ways), text=text)

    def find_setting(self, name: str) -> tuple[ActionsSetting | None, Unread]:
        """Return an `actions_setting`, or None and the reason. There is none if it is not recorded."""
        return self._look_up("actions_setting", join_id(self._branches.repository, f"actions/{name}"))

    def blocks(self, pipeline: str, event: str) -> bool:
        """Return whether an Actions policy is known to keep an event from starting a workflow."""
        setting = self._audit.facts["actions_setting"].get(join_id(self._branches.repository, "actions/policies"))
        if setting is None or event in {"", "workflow_call"}:  # the policies of the caller apply
            return False
        path = ".github/workflows/" + self._audit.facts["pipeline"][pipeline].file.rpartition("/")[2]
        return any(event not in policy.events and _covers(policy, path) for policy in setting.policies or ())

    def _doubt_selection(self, app: Installation) -> Unread:
        if app.all_repositories:
            return ()
        repository = self._branches.repository
        reason = f"GitHub does not show whether the App `{app.slug}` is installed for {repository}."
        hint = "Store its key in an environment that only production branches can use."
        return doubt(reason, hint, app.at, topic=ask("app", app.slug, "installed", of=repository, hidden=True))

    def _find(self, store: StoreType, level: StoreLevel, name: str, environment: str = "") -> Stored:
        fact, unread = self._look_up("stored_names", names_id(self._branches.repository, store, level, environment))
        if fact is None:
            return Stored("unknown", unread) if unread else Stored("not recorded")
        entry = next((entry for entry in fact.names if _matches(name, entry.name)), None)
        return Stored("nowhere") if entry is None else Stored(level, at=entry.at, updated=entry.updated or "")

    def _look_up(self, kind: str, identity: str) -> tuple[Any, Unread]:
        """Return a fact, or None and why it is missing."""
        fact = self._audit.facts[kind].get(identity)
        return fact, () if fact is not None else self._branches.unhosted or self._audit.gaps_around(identity, kind)


def is_shared_secret(audit: Audit, repository: str, name: str) -> bool | None:
    """Return whether the repository or organization stores a secret, None if this is unknown."""
    hosted = audit.hosted_name(repository)
    lists = [audit.facts["stored_names"].get(names_id(hosted, "secrets", level)) for level in _SHARED]
    if any(_matches(name, entry.name) for fact in lists if fact is not None for entry in fact.names):
        return True
    return None if None in lists or not name.isidentifier() else False


def _covers(policy: EventPolicy, path: str) -> bool:
    """Return whether a policy certainly applies to a workflow. GitHub does not document the syntax of the patterns, so
    an exclusion counts in its widest meaning."""
    if any(set(pattern) & set("!~{[(+?\\") for pattern in (*policy.include, *policy.exclude)):
        return False
    excluded = (pattern.lower().replace("**/", "*").lstrip("./") for pattern in policy.exclude)
    is_included = not policy.include or any(matches(pattern, path) for pattern in policy.include)
    return is_included and not any(fnmatchcase(path.lower(), f"*{pattern}*") for pattern in excluded)


def _matches(wanted: str, name: str) -> bool:
    return not gives_no_access(name) if wanted == ANY_NAME else wanted.upper() == name


def _combine(results: list[Stored]) -> Stored:
    """Return the first list that contains a name, or why one of them may contain it."""
    best = min(results, key=lambda result: get_args(Place).index(result.place))
    return best._replace(unread=tuple(gap for result in results for gap in result.unread)) if best.unread else best
