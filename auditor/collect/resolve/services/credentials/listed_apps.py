"""Account for each App that GitHub lists, or that is on a bypass list. `machines` adds the Apps whose keys workflows use."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from auditor.analysis.people.permissions import Branch, Fix, Machine, Right
from auditor.collect.resolve.services.accounts import GITHUB
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.credentials.machine_accounts import Identity, is_public_app, list_app_actions
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.settings import App
from auditor.model.place import At
from auditor.model.question import Answer, Assumption, Topic
from auditor.words import join_words, shorten_list

_WRITES = frozenset(
    {"actions", "administration", "contents", "environments", "organization_administration", "packages"}
    | {"pull_requests", "secrets", "workflows"}
)
"""Permissions with which an App can take a step of a path."""
_VERBS: dict[Right, str] = {"push": "push to", "approve": "approve", "merge": "merge"}
_NEEDS: dict[Right, str] = {"push": "contents", "approve": "pull_requests", "merge": "contents"}
_SUFFIX = "[bot]"


def list_app_machines(branch: Branch, repository: Repository, keys: Collection[Identity]) -> Iterator[Machine]:
    """Yield the Apps that may act for every writer of a branch. `keys`: the accounts that audited workflows use."""
    installed = repository.settings.list_apps().installed
    for app in installed:
        rights = [right for right in list_app_actions(app.slug) if _NEEDS[right] in app.writes]
        if rights:
            yield _by_catalog(app, rights, branch, repository)
    named = {key.name for key in keys if key.type == "app key"}
    bypassing = {
        account.removeprefix(f"{GITHUB}:").removesuffix(_SUFFIX): bypass.at
        for bypass in branch.bypasses
        for account in sorted(bypass.group.accounts)
        if account.endswith(_SUFFIX) and repository.accounts.is_unheld(account)
    }
    apps = {name: next((app for app in installed if name in _list_names(app)), None) for name in bypassing}
    unused = [name for name, app in apps.items() if named.isdisjoint(_list_names(app) if app else [name])]
    for name in unused:
        yield _by_bypass(name, apps[name], bypassing[name], branch, repository, keys)


def assume_apps(repository: Repository) -> Iterator[Assumption]:
    """Yield what is assumed about the other Apps of the owner of a repository."""
    apps, owner = repository.settings.list_apps(), repository.branches.repository.partition("/")[0]
    if apps.unread or not apps.is_recorded:
        text = f"No App of {owner} approves, merges or pushes for a person. The list of its Apps was not read."
        yield repository.settings.assume_unread("apps", text, "`Administration: read` for the organization")
    elif writing := [app for app in apps.installed if app.writes & _WRITES and not list_app_actions(app.slug)]:
        names = shorten_list(sorted(f"`{app.slug}`" for app in writing))
        text = f"The Apps with write access ({names}) act for a person only in the audited workflows."
        answer = Answer(type="edit", text="Uninstall the Apps that you do not need, or remove their write access.")
        known = "; ".join(sorted(map(_describe, writing)))
        yield Assumption(topic=ask("apps", of=owner, known=known, answers=(answer,)), text=text, at=writing[0].at)


def _by_catalog(app: App, rights: list[Right], branch: Branch, repository: Repository) -> Machine:
    owner = repository.branches.repository.partition("/")[0]
    verbs = join_words([_VERBS[right] for right in rights], "or")
    reason = f"It is unknown whether a writer can have the App `{app.slug}` {verbs} another person's pull request."
    more = "two more approvals" if "approve" in rights else "one more approval"
    answers = (
        Answer(type="edit", text=f"Uninstall the App `{app.slug}` from {owner}."),
        Answer(
            type="edit", text=f"Require {more} for the production branch, and dismiss stale approvals.", needs="rules"
        ),
    )
    # GitHub shows neither the settings of an App nor the repositories that were selected for it.
    topic = ask("app", app.slug, of=owner, known=_describe(app), hidden=True, answers=answers)
    action = f"can have the App `{app.slug}` {verbs} a pull request"
    return _build(app.slug, frozenset(rights), action, reason, topic, app.at, branch, repository)


def _by_bypass(
    name: str, app: App | None, at: At, branch: Branch, repository: Repository, keys: Collection[Identity]
) -> Machine:
    hosted, slug = repository.branches.repository, app.slug if app else name
    reason = f"It is unknown who can act as the App `{slug}`, which can bypass the rules of {branch.name}."
    answers = [Answer(type="edit", text=f"Remove the App `{slug}` from the bypass list for {branch.name}.")]
    if not is_public_app(slug):
        unnamed = sorted(key.secret for key in keys if key.type == "app key" and key.secret)
        declared = Answer(
            type="declaration",
            text="If a workflow uses its key, add the secret with this key to `scope.credentials`.",
            example=f'scope:\n  credentials:\n    {next(iter(unnamed), "SECRET")}: "{name}{_SUFFIX}"',
        )
        answers.insert(0 if unnamed else 1, declared)
        text = f"If people hold its key, add `{slug}{_SUFFIX}` to their accounts in `scope.people`."
        answers.append(Answer(type="declaration", text=text))
    known = _describe(app) if app else slug
    topic = ask("bypass", "app", slug, of=hosted, known=known, hidden=True, answers=tuple(answers))
    rights = frozenset[Right]({"account"})
    return _build(name, rights, f"can act as the App `{slug}`", reason, topic, at, branch, repository)


def _build(
    name: str, rights: frozenset[Right], action: str, reason: str, topic: Topic, at: At, branch: Branch, own: Repository
) -> Machine:
    hint = topic.answers[0].text
    return Machine(
        account=own.accounts.machine(name + _SUFFIX),
        holders=branch.writers,
        rights=rights,
        action=action,
        unread=doubt(reason, hint, at, topic=topic),
        fix=Fix(control="", text=hint, at=at),
        at=at,
    )


def _list_names(app: App) -> list[str]:
    return [app.slug, str(app.number), *filter(None, [app.client_id.lower()])]


def _describe(app: App) -> str:
    return f"{app.slug} ({app.number}) in {'selected' if app.unread else 'all'}: {' '.join(sorted(app.writes))}"
