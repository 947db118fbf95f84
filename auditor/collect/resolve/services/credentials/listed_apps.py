"""Account for each App that GitHub lists, that a person holds, that is on a bypass list, or that took part in a merge.

`machines` adds the Apps whose keys workflows use.
"""

from collections.abc import Collection, Iterator

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Fix, Machine, Right
from auditor.analysis.questions.app_files import describe_files, list_unread_files
from auditor.collect.resolve.services.accounts import GITHUB
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.credentials.machine_accounts import Grant, Identity, list_grants
from auditor.collect.resolve.services.merges.app_rights import is_public_app, list_app_actions, to_slug
from auditor.collect.resolve.services.merges.automatic_approvals import find_update_approver, list_automatic_approvers
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.settings import App
from auditor.model.accounts import APP_SUFFIX
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.question import Answer, Assumption, Statement, Topic
from auditor.words import join_quoted, join_words, shorten_list

_WRITES = frozenset(
    {"actions", "administration", "contents", "environments", "organization_administration", "packages"}
    | {"pull_requests", "secrets", "workflows"}
)
"""Permissions with which an App can take a step of a path."""
_VERBS: dict[Right, str] = {"push": "push to", "approve": "approve", "merge": "merge"}
_PAST: dict[Right, str] = {"push": "wrote", "approve": "approved"}


def list_app_machines(branch: Branch, repository: Repository, keys: Collection[Identity]) -> Iterator[Machine]:
    """Yield the Apps that may act for every writer of a branch. `keys`: the accounts that audited workflows use."""
    installed = repository.settings.list_apps().installed
    names = (name.lower() for accounts in repository.audit.scope.people.values() for name in accounts)
    declared = sorted({to_slug(name) for name in names if name.endswith(APP_SUFFIX)})
    for slug in declared:
        yield from _by_declaration(slug, branch, repository)
    yield from list_automatic_approvers(branch, repository)
    for slug, rights in repository.apps.list_rights().items():
        if slug not in declared or is_public_app(slug):
            yield _by_rights(slug, rights, branch, repository)
    named = {key.name for key in keys if key.type == "app key"}
    bypassing = {
        account.removeprefix(f"{GITHUB}:").removesuffix(APP_SUFFIX): bypass.at
        for bypass in branch.bypasses
        for account in sorted(bypass.group.accounts)
        if account.endswith(APP_SUFFIX) and repository.accounts.is_unheld(account)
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
    elif writing := [
        app for app in apps.installed if app.writes & _WRITES and "push" not in list_app_actions(app.slug)
    ]:
        names = shorten_list(sorted(f"`{app.slug}`" for app in writing))
        text = f"The Apps with write access ({names}) act for a person only in the audited workflows."
        if counted := sorted(repository.apps.list_rights().keys() & {app.slug for app in writing}):
            text = f"{text[:-1]}, except for what the count includes for {join_quoted(counted)}."
        answer = Answer(type="edit", text="Uninstall the Apps that you do not need, or remove their write access.")
        known = "; ".join(sorted(map(_describe, writing)))
        yield Assumption(topic=ask("apps", of=owner, known=known, answers=(answer,)), text=text, at=writing[0].at)


def ask_about_agent(machine: Machine, slug: str, repository: str) -> Machine:
    """Return the App of a workflow's agent with a question of its own, if the list of Apps was not read."""
    reason = f"If the coding agent `{slug}` is installed, a writer {machine.action}, and then approve it."
    topic = ask("agent", slug, of=repository, hidden=True, answers=(Answer(type="edit", text=machine.fix.text),))
    return replace(machine, program="app", unread=doubt(reason, machine.fix.text, machine.at, topic=topic))


def _by_declaration(slug: str, branch: Branch, repository: Repository) -> Iterator[Machine]:
    """Yield the rights of an App for the people who list it in `scope.people`."""
    login, name, used = slug + APP_SUFFIX, f"the App `{slug}`", repository.apps.used.get(slug, {})
    app = repository.apps.installed.get(slug)
    at = app.at if app else branch.at
    holders = repository.accounts.group(f"a person with the key of {name}", GITHUB, [login], at)
    text = f"Revoke the keys of {name} that people hold, and remove `{login}` from `scope.people`."
    grants = list(list_grants(Identity("app key", slug, writes=True), repository, set(), is_used=bool(used)))
    for grant in (*grants, Grant(login, name, frozenset(() if app else used))):
        if grant.rights - {"account"}:  # the groups that list the App already include its holders
            yield Machine(
                account=repository.accounts.machine(grant.account),
                holders=holders,
                rights=grant.rights,
                action=f"can act as {name}",
                unread=grant.unread,
                fix=Fix(control="", text=text, at=at),
                program="agent",
                at=at,
            )


def _by_rights(slug: str, rights: list[Right], branch: Branch, repository: Repository) -> Machine:
    """Return an App that may act for every writer. The count adds the answers that keep it."""
    hosted = repository.branches.repository
    app, used = repository.apps.installed.get(slug), repository.apps.used.get(slug, {})
    owner, verbs = hosted.partition("/")[0], join_words([_VERBS[right] for right in rights], "or")
    reason = f"It is unknown whether a writer can have the App `{slug}` {verbs} another person's pull request."
    if used:
        actions = join_words([f"{_PAST[right]} {hosted}#{change.number}" for right, change in used.items()], "and")
        reason = f"The App `{slug}` {actions}. It is unknown whether one person can have it {verbs} a pull request."
    # GitHub shows neither the settings of an App nor the repositories that were selected for it.
    answers = tuple(_list_answers(slug, rights, app, owner))
    topic = _with_subject(ask("app", slug, of=owner, hidden=True, answers=answers), slug, app, repository)
    statement = Statement(
        id=f"{topic.id}/approvals-off",
        text=f"the approvals of the App `{slug}` are off",
        known=f"{topic.known} {used['approve'].commit}" if "approve" in used else topic.known,
    )
    if approver := find_update_approver(slug, topic, repository) if "approve" in rights else None:
        statement = approver.statement or statement
    absence = Statement(
        id=join_id(hosted, f"app/{slug}/not-installed"),
        text=f"the App `{slug}` has no access to {hosted}",
        known=topic.known,
    )
    action, at = f"can have the App `{slug}` {verbs} a pull request", (app or next(iter(used.values()))).at
    machine = _build(slug, frozenset(rights), action, reason, topic, at, branch, repository)
    return replace(
        machine,
        program="app",
        approvals_off=statement if "approve" in rights and topic.can_confirm else None,
        best_answer=approver.answer if approver else None,
        not_installed=absence if app and app.unread and not used and topic.can_confirm else None,
    )


def _list_answers(slug: str, rights: list[Right], app: App | None, owner: str) -> Iterator[Answer]:
    if app and is_public_app(slug):
        yield Answer(type="edit", text=f"Uninstall the App `{slug}` from {owner}.")
        return
    if rights == ["push"] and not is_public_app(slug):
        text = "If the App only updates dependencies or prepares releases, add it to `changes.standard`."
        yield Answer(type="declaration", text=text, example=f'changes: {{standard: ["{slug}{APP_SUFFIX}"]}}')
    text = f"Stop using the App `{slug}`. The question ends when its pull requests leave the audit period."
    yield Answer(type="edit", text=text)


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
            example=f'scope:\n  credentials:\n    {next(iter(unnamed), "SECRET")}: "{name}{APP_SUFFIX}"',
        )
        answers.insert(0 if unnamed else 1, declared)
        text = f"If people hold its key, add `{slug}{APP_SUFFIX}` to their accounts in `scope.people`."
        answers.append(Answer(type="declaration", text=text))
    topic = ask("bypass", "app", slug, of=hosted, hidden=True, answers=tuple(answers))
    topic = _with_subject(topic, slug, app, repository)
    rights = frozenset[Right]({"account"})
    return _build(name, rights, f"can act as the App `{slug}`", reason, topic, at, branch, repository)


def _with_subject(topic: Topic, slug: str, app: App | None, repository: Repository) -> Topic:
    """Return a topic that covers the installation and the configuration files of an App."""
    installation = _describe(app) if app else slug
    checkout = repository.audit.facts["repository"].get(repository.name)
    files = describe_files(checkout, slug)
    if unread := list_unread_files(checkout, slug):
        text = (
            f"To confirm the App's settings, first replace {join_quoted(unread)} with a file that `auditor` can read."
        )
        topic = replace(topic, can_confirm=False, answers=(*topic.answers, Answer(type="edit", text=text)))
    return replace(topic, known=installation + files)


def _build(
    name: str, rights: frozenset[Right], action: str, reason: str, topic: Topic, at: At, branch: Branch, own: Repository
) -> Machine:
    hint = topic.answers[0].text
    return Machine(
        account=own.accounts.machine(name + APP_SUFFIX),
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
