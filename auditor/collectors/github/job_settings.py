"""Read the settings on which the jobs of a repository depend: the names of secrets and variables, installed Apps, deploy
keys and runners (GitHub Docs, REST, "Actions" and "List app installations for an organization")."""

from collections.abc import Callable, Iterator
from functools import cached_property, partial
from typing import Any

import msgspec

from auditor.collectors.github import actions_settings, shortcuts
from auditor.collectors.github.accounts import account_lists
from auditor.collectors.github.accounts.permissions import list_keys
from auditor.collectors.github.api import Api, encode_path
from auditor.collectors.github.credentials.granting import is_missing_in_plan
from auditor.collectors.github.deployments import recorded
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.collectors.github.rules import ref_rules
from auditor.collectors.github.settings import find_visibility
from auditor.collectors.github.steps import Content, check_format
from auditor.evidence.collected import Output, WantedSettings
from auditor.model.facts import settings as facts
from auditor.model.facts.hosting import Environment
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.record import Fact
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

MAX_OPEN_ENVIRONMENTS = 10
"""Environments that no job needs, and whose secrets are listed."""
_RUNNERS = "Self-hosted runners: read (of the organization)"
_PAGE_SIZES = {"secrets": 100, "variables": 30}
type _Request = tuple[str, str, Callable[[], Fact]]
"""The type and ID of a fact, and the function that reads it."""


def read(name: str, wanted: WantedSettings, api: Api) -> Content:
    """Return a fact or a gap for each wanted list of a repository."""
    items: list[Item | Output] = []
    for kind, identity, read_fact in _Lists(api, name).select(wanted):
        if identity in wanted.skipped:
            continue
        try:
            items.append((identity, check_format(read_fact)))
        except RequestError as error:
            items.append(msgspec.structs.replace(build_gap(kind, identity, error), unconfigured=bool(error.unrecorded)))
    try:
        items += check_format(lambda: _read_branches(api, name, wanted.branches)) if wanted.branches else []
    except RequestError as error:
        items += [build_gap("ref_rules", join_id(name, f"refs/heads/{branch}"), error) for branch in wanted.branches]
    try:
        items += check_format(lambda: _read_records(api, name, wanted.records)) if wanted.records else []
    except RequestError as error:
        items.append(build_gap(recorded.KIND, name, error))
    return name, items


def _read_records(api: Api, name: str, environments: tuple[str, ...]) -> list[Item]:
    return list(recorded.read_of_jobs(GithubRepository(api, name, api.get(f"/repos/{name}")), environments))


def _read_branches(api: Api, name: str, branches: tuple[str, ...]) -> list[Item]:
    repository = GithubRepository(api, name, api.get(f"/repos/{name}"))
    return list(ref_rules.read_branches(repository, set(branches), is_late=True))


def guess_wanted(content: Content) -> WantedSettings:
    """Return the settings that a repository probably needs, without its files: its secrets and runners."""
    found = (item[1] for item in content[1] or () if isinstance(item, tuple))
    secrets = tuple(fact.name for fact in found if isinstance(fact, Environment) and fact.production)
    is_service = bool(secrets)
    return WantedSettings(
        secrets=secrets, open_environments=is_service, runners=is_service, accounts=is_service, private_forks=is_service
    )


class _Lists:
    """The lists of one repository. Each function that reads one raises RequestError."""

    def __init__(self, api: Api, name: str) -> None:
        value = shortcuts.find_stored_settings(api, name)
        self._repository = GithubRepository(api, name, ResponseDocument("", value))
        self._api, self._organization = api, f"/orgs/{name.partition('/')[0]}"
        self._readable: set[str] = set()
        """The types of which the repository's list was read."""

    def select(self, wanted: WantedSettings) -> Iterator[_Request]:
        """Yield the wanted lists."""
        name = self._repository.name
        others = self._open_environments[:MAX_OPEN_ENVIRONMENTS] if wanted.open_environments else []
        secrets = {name.lower(): name for name in (*wanted.secrets, *others)}.values()
        stores: dict[facts.StoreType, tuple[str, ...]] = {"secrets": tuple(secrets), "variables": wanted.variables}
        for store, environments in stores.items():
            places: list[tuple[facts.StoreLevel, str]] = [("repository", ""), ("organization", "")]
            places += [("environment", environment) for environment in environments if environment]
            for place in places if environments else ():
                yield "stored_names", facts.names_id(name, store, *place), partial(self._read_names, store, *place)
        if wanted.apps:
            yield "installed_apps", facts.apps_id(name), self._read_apps
        if wanted.deploy_keys:
            yield "deploy_keys", join_id(name, "deploy-keys"), self._read_keys
        if wanted.runners:
            yield "available_runners", join_id(name, "runners/repository"), self._read_own_runners
            yield "available_runners", join_id(name, "runners/organization"), self._read_groups
        for setting, read_fact in actions_settings.select(self._repository, wanted):
            yield "actions_setting", join_id(name, f"actions/{setting}"), partial(read_fact, self._repository)
        if wanted.accounts:
            yield from account_lists.select(self._repository, self._read_apps, with_organization=wanted.organization)

    @cached_property
    def _open_environments(self) -> list[str]:
        """Return the environments that any branch can use, from the response that this run has stored."""
        path, answers = f"/repos/{self._repository.name}/environments?per_page=100", self._api.context.answers
        is_stale = self._api.client.server.url + path in answers.outages.unanswered  # stored by an earlier run
        stored = None if is_stale else answers.find_with_audience(f"GET {path}")
        value = self._api.client.decode(stored[0]) if stored is not None and stored[0].status == 200 else {}
        entries = value.get("environments") if isinstance(value, dict) else None
        return [
            str(entry.get("name"))
            for entry in (entries if isinstance(entries, list) else ())
            if isinstance(entry, dict) and not entry.get("deployment_branch_policy")
        ]

    def _read_names(self, store: facts.StoreType, level: facts.StoreLevel, environment: str) -> facts.StoredNames:
        path, needs, page = f"/actions/{store}", f"{store.title()}: read", f"/settings/{store}/actions"
        if level == "environment":
            path = f"/environments/{encode_path(environment)}/{store}"
            needs, page = "Environments: read", "/settings/environments"
        elif level == "organization" and not self._repository.is_personal:
            path = f"/actions/organization-{store}"
        try:
            pages = list(self._repository.pages(path, needs=needs, page=page, per_page=_PAGE_SIZES[store]))
        except RequestError as error:
            if not (level == "environment" and error.status == 404 and store in self._readable):
                raise
            # GitHub creates the environment when a job first uses it
            return facts.StoredNames(at=At(source=error.source), origin="live", type=store, level=level, names=[])
        self._readable.add(store)
        entries = [] if level == "organization" and self._repository.is_personal else _list_entries(pages, store)
        is_dated = store == "secrets" or self._api.context.scope.has_leavers is True
        names = [
            facts.StoredName(
                name=entry["name"].upper(),
                updated=str(entry.get("updated_at") or "") if is_dated else msgspec.UNSET,
                at=at,
            )
            for at, entry in entries
        ]
        fact = facts.StoredNames(at=pages[0].at("total_count"), origin="live", type=store, level=level, names=names)
        if (store, level) == ("secrets", "repository") and self._open_environments:
            return msgspec.structs.replace(fact, environments=self._open_environments)
        return fact

    def _read_apps(self) -> facts.InstalledApps:
        if self._repository.is_personal:
            raise RequestError("GitHub does not list the Apps of a personal account.")
        needs = "Administration: read (of the organization)"
        pages = self._api.shared_pages(f"{self._organization}/installations", needs=needs)
        apps = [
            facts.Installation(
                slug=str(entry["app_slug"]),
                number=int(entry["app_id"]),
                client_id=str(entry.get("client_id") or ""),
                writes=sorted(name for name, level in entry["permissions"].items() if level != "read"),
                all_repositories=entry.get("repository_selection") == "all",
                at=at,
            )
            for at, entry in _list_entries(pages, "installations", "app_slug")
            if not entry.get("suspended_at")
        ]
        return facts.InstalledApps(at=pages[0].at("total_count"), origin="live", apps=apps)

    def _read_keys(self) -> facts.DeployKeys:
        keys = list(list_keys(self._repository))
        return facts.DeployKeys(at=self._repository.key_pages[0].at(), origin="live", keys=keys)

    @cached_property
    def _own_runners(self) -> list[ResponseDocument]:
        page = "/settings/actions/runners"
        return list(self._repository.pages("/actions/runners", needs="Administration: read", page=page))

    def _read_own_runners(self) -> facts.AvailableRunners:
        at = self._own_runners[0].at("total_count")
        group = facts.RunnerGroup(name="", runners=_list_runners(self._own_runners), at=at)
        return facts.AvailableRunners(at=at, origin="live", groups=[group])

    def _read_groups(self) -> facts.AvailableRunners:
        if self._repository.is_personal:
            return facts.AvailableRunners(at=self._own_runners[0].at(), origin="live", groups=[])
        pages = self._shared_pages("")
        groups = [
            facts.RunnerGroup(
                name=str(entry["name"]),
                runners=[*_list_runners(self._shared_pages(f"/{int(entry['id'])}/runners")), *self._list_hosted(entry)],
                restricted=entry.get("restricted_to_workflows") is True,
                workflows=[str(workflow) for workflow in entry.get("selected_workflows") or ()],
                public_repositories=self._list_public(entry),
                at=at,
            )
            for at, entry in _list_entries(pages, "runner_groups", "restricted_to_workflows")
            if self._can_use(entry)
        ]
        return facts.AvailableRunners(at=pages[0].at("total_count"), origin="live", groups=groups)

    def _shared_pages(self, path: str) -> list[ResponseDocument]:
        return self._api.shared_pages(f"{self._organization}/actions/runner-groups{path}", needs=_RUNNERS)

    def _can_use(self, group: dict[str, Any]) -> bool:
        is_public = find_visibility(self._repository.settings.value) == "public"
        if is_public and group.get("allows_public_repositories") is False:
            return False
        if group["visibility"] != "selected":
            return True
        return any(entry["full_name"].lower() == self._repository.name.lower() for entry in self._list_selected(group))

    def _list_selected(self, group: dict[str, Any]) -> list[dict[str, Any]]:
        pages = self._shared_pages(f"/{int(group['id'])}/repositories")
        return [entry for page in pages for entry in page.value["repositories"]]

    def _list_public(self, group: dict[str, Any]) -> list[str]:
        """Return the other public repositories that can use a group."""
        if group.get("allows_public_repositories") is not True or group["visibility"] == "private":
            return []
        if group["visibility"] != "selected":
            return ["*"]
        names = [str(entry["full_name"]) for entry in self._list_selected(group) if find_visibility(entry) == "public"]
        return [name for name in names if name.lower() != self._repository.name.lower()]

    def _list_hosted(self, group: dict[str, Any]) -> list[facts.Runner]:
        """Return the larger runners of a group. Enterprise Server and some plans have none."""
        try:
            pages = self._shared_pages(f"/{int(group['id'])}/hosted-runners") if "hosted_runners_url" in group else []
        except RequestError as error:
            if error.status != 404 and not is_missing_in_plan(error):
                raise
            return []
        entries = _list_entries(pages, "runners")
        return [facts.Runner(labels=[entry["name"].lower()], hosted=True, at=at) for at, entry in entries]


def _list_entries(pages: list[ResponseDocument], key: str, show: str = "name") -> list[tuple[At, Any]]:
    return [entry for page in pages for entry in page.each(key, show=show)]


def _list_runners(pages: list[ResponseDocument]) -> list[facts.Runner]:
    """Return one self-hosted runner for each set of labels. The runners of a scale set have none."""
    runners: dict[object, facts.Runner] = {}
    for at, entry in _list_entries(pages, "runners"):
        labels, ephemeral = sorted(label["name"].lower() for label in entry["labels"]), entry.get("ephemeral") is True
        runners.setdefault((*labels, ephemeral), facts.Runner(labels=labels, ephemeral=ephemeral, at=at))
    return list(runners.values())
