"""Account for each secret that GitHub lists and that other refs can read, also if no workflow names it."""

from collections.abc import Iterable, Iterator, Mapping, Sequence

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Fix, Job, JobInput, Machine
from auditor.analysis.questions.commands import ask_administrator
from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary import secrets as vocabulary
from auditor.analysis.vocabulary.stages import names_production
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.credentials.key_holders import list_environment_users, name_job
from auditor.collect.resolve.services.credentials.machine_accounts import find_declared
from auditor.collect.resolve.services.packages import list_keys
from auditor.collect.resolve.services.production_jobs import SIGNING_PREFIX, SelectedJob, is_system_key
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.collect.resolve.services.settings import ListedSecret
from auditor.collect.resolve.services.triggers import ON_PUSH
from auditor.model.facts import pipelines
from auditor.model.question import Answer, Assumption, Topic
from auditor.words import shorten_list

ANY_WORKFLOW = "a new workflow"
"""Name of the job on a path through a secret that no job is known to use."""
_SERVER_TOKEN = "GOCDNEXT_TOKEN"  # noqa: S105 - the name of a variable
"""The variable that `auditor` reads. With the role `admin`, the token can remove every approval gate."""
_MOVE = "store a new value only in an environment that only production branches can use"


def add_listed_secrets(
    paths: ServicePaths, selected: Sequence[SelectedJob], jobs: Mapping[str, pipelines.Job], own: Repository
) -> None:
    """Add a possible path for each secret that may change production, and one assumption for the others."""
    listed, is_complete = own.settings.list_secrets()
    others = []
    if any(item.job.product == "gocdnext" for item in selected):
        tokens = _list_server_tokens(listed, jobs)
        for secret in tokens:
            paths.jobs += _list_paths(secret, "its role on the gocdnext server is unknown", own, on_all_refs=True)
        paths.assumptions += _assume_rules(tokens, own)
        listed = [each for each in listed if each.name != _SERVER_TOKEN]
    for secret in (each for each in listed if _is_exposed(each, own)):
        if find_declared(secret.name, own.audit) or _has_path(secret, paths, selected):
            continue
        if why := _explain_production(secret, paths, selected, jobs, own):
            paths.jobs += _list_paths(secret, why, own)
        elif machines := tuple(_list_approvers(secret, jobs, own)):
            paths.jobs = [
                replace(job, machines=(*job.machines, *machines))
                if job.source.approvals and job.source.writers.repository == own.branches.repository
                else job
                for job in paths.jobs
            ]
        else:
            others.append(secret)
    if others:
        paths.assumptions.append(_assume(others, own))
    if not is_complete:
        text = "No secret that other branches can read gives access to production. The names of secrets were not read."
        permissions = "`Secrets: read` and `Environments: read`"
        paths.assumptions.append(own.settings.assume_unread("secrets", text, permissions))


def _list_server_tokens(listed: list[ListedSecret], jobs: Mapping[str, pipelines.Job]) -> list[ListedSecret]:
    """Return where the token for gocdnext is stored. The secrets of restricted environments are not listed, so a job
    that uses the token shows its place."""
    used = {
        job.environment.lower(): ListedSecret(_SERVER_TOKEN, "environment", job.environment.lower(), "", secret.at)
        for job in jobs.values()
        for secret in job.secrets
        if job.product == "GitHub Actions" and job.environment and secret.name.upper() == _SERVER_TOKEN
    }
    return [each for each in listed if each.name == _SERVER_TOKEN] or list(used.values())


def _is_exposed(secret: ListedSecret, own: Repository) -> bool:
    return not secret.environment or bool(_list_other_refs(secret.environment, own))


def _list_other_refs(environment: str, own: Repository) -> list[str]:
    return [ref for ref in own.environments.find(environment).refs if ref not in own.branches.production_refs]


def _has_path(secret: ListedSecret, paths: ServicePaths, selected: Sequence[SelectedJob]) -> bool:
    """Return whether the paths of a job or system already include the runs that can read a secret."""
    jobs = [item for item in selected if item.job.product == "GitHub Actions"]
    if secret.environment:
        return any(item.changes and item.job.environment.lower() == secret.environment for item in jobs)
    if any(job.input and not job.input.origin and f"`{secret.name}`" in job.input.name.upper() for job in paths.jobs):
        return True
    for item in (item for item in jobs if not item.job.environment):
        keys = [key.name for touch in item.changes for key in touch.access or () if key.kind == "key"]
        keys += [key.name for key in list_keys(item.job)] if item.publishes else []
        if secret.name in map(str.upper, [*keys, item.credential_name]):
            return True
    return any(is_system_key(secret.name, system.name) for system in paths.systems if system.basis == "declared")


def _explain_production(
    secret: ListedSecret,
    paths: ServicePaths,
    selected: Sequence[SelectedJob],
    jobs: Mapping[str, pipelines.Job],
    own: Repository,
) -> str:
    """Return why a secret may change production, "" if nothing suggests it."""
    name, production = secret.name, own.audit.scope.production
    signing = {each.secret.upper() for job in jobs.values() for each in (*(job.signs or ()), *(job.attests or ()))}
    is_setting = vocabulary.gives_no_access(name) and not vocabulary.names_key(name)
    if vocabulary.is_harmless(name) or is_setting or name in signing or name.startswith(SIGNING_PREFIX):
        return ""
    if matches_any(map(str.upper, production.secrets), name):
        return "`scope.production.secrets` names it"
    if vocabulary.gives_no_access(name):
        return ""
    if secret.environment and matches_any(map(str.lower, production.environments), secret.environment):
        return "its environment is production"
    if names_production(name) and (vocabulary.is_for_infrastructure(name) or vocabulary.names_database_login(name)):
        return "its name suggests a key for production"
    if any(is_system_key(name, system.name) for system in paths.systems):
        return "it is a key for the system that deploys the service"
    for item in () if secret.environment else selected:  # each environment has its own value
        keys = (key for touch in item.changes for key in touch.access or () if key.kind == "key")
        if any(key.name.upper() == name for key in keys):
            return f"job `{item.name}` changes production with a secret of this name"
    return ""


def _list_paths(secret: ListedSecret, why: str, own: Repository, *, on_all_refs: bool = False) -> Iterator[Job]:
    """Yield the paths on which a new workflow uses a secret. `on_all_refs`: also on production branches, because the
    secret avoids approval gates that follow their review."""
    readers = "Other branches" if _is_exposed(secret, own) else "A workflow on a production branch"
    reason = f"{readers} can read {_describe(secret)}, which may change production: {why}."
    answers = [
        Answer(type="edit", text=f"If no job needs `{secret.name}`, revoke it and delete the secret."),
        Answer(type="edit", text=f"Delete {_describe(secret)}, and {_MOVE}.", needs="environments"),
    ]
    if not _is_exposed(secret, own):
        answers[1] = Answer(type="edit", text="Require an approval of the most recent push on production branches.")
    elif secret.environment:
        text = f"Allow only the production branches to deploy to environment `{secret.environment}`."
        answers.append(Answer(type="edit", text=text, needs="environments"))
    unread = doubt(reason, answers[1].text, secret.at, topic=_build_topic(secret, answers, own))
    fix = Fix(control="", text=answers[1].text, at=secret.at, needs="environments")
    gates = own.environments.find(secret.environment).gates if secret.environment else ()
    refs = own.environments.find(secret.environment).refs if secret.environment else (ANY_REF,)
    for ref in (ref for ref in refs if on_all_refs or ref not in own.branches.production_refs):
        action = f"read{{s}} {_describe(secret)} with a workflow on a new branch" if ref == ANY_REF else ""
        named = JobInput(name=f"`{secret.name}`", action=action, fix=fix, entered=secret.at, at=secret.at)
        sources = own.branches.resolve(ref)
        for source in _without_unread_rules(sources) if ref in own.branches.production_refs else sources:
            yield Job(
                name=ANY_WORKFLOW, source=source, trigger=ON_PUSH, gates=gates, input=named, unread=unread, at=secret.at
            )


def _without_unread_rules(branches: Iterable[Branch]) -> Iterator[Branch]:
    """Yield production branches as far as their rules were read. `_assume_rules` states the rest."""
    for branch in (each for each in branches if not each.unread):
        known = tuple(each for each in branch.bypasses if not (each.unread or each.group.unread))
        yield replace(branch, bypasses=known, workflows_unread=())


def _assume_rules(tokens: list[ListedSecret], own: Repository) -> Iterator[Assumption]:
    """Yield an assumption if a production branch whose rules were not read completely gets the token for gocdnext."""
    refs = {ref for each in tokens if each.environment for ref in own.environments.find(each.environment).refs}
    branches = [branch for ref in refs if ref in own.branches.production_refs for branch in own.branches.resolve(ref)]
    if list(_without_unread_rules(branches)) != branches:
        answers = (Answer(type="permission", text=ask_administrator(own.audit.find_site())),)
        topic = ask("secret", _SERVER_TOKEN, "rules", of=own.branches.repository, hidden=True, answers=answers)
        text = f"No one can use `{_SERVER_TOKEN}` by bypassing unread branch rules."
        yield Assumption(topic=topic, text=text, at=tokens[0].at)


def _list_approvers(secret: ListedSecret, jobs: Mapping[str, pipelines.Job], own: Repository) -> Iterator[Machine]:
    """Yield the machine users with write access, if an unknown program gets the secret as a token for GitHub."""
    job = next((job for job in jobs.values() if _passes_token(job, secret.name)), None)
    logins = own.accounts.list_machine_users(own.branches.writers) if job else []
    if job is None or not logins:
        return
    reason = (
        f"Job `{name_job(job)}` passes `{secret.name}` to an unknown program. It is unknown whether this token belongs "
        "to a machine user who can approve pull requests."
    )
    answers = [
        Answer(
            type="declaration",
            text=f"Add the account that `{secret.name}` belongs to under `scope.credentials` in auditor.yaml.",
            example=f'scope:\n  credentials:\n    {secret.name}: "{logins[0] if len(logins) == 1 else "LOGIN"}"',
        ),
        Answer(type="edit", text=f"Delete {_describe(secret)}, and {_MOVE}.", needs="environments"),
    ]
    unread = doubt(reason, answers[0].text, secret.at, topic=_build_topic(secret, answers, own, *logins))
    users = list_environment_users(secret.environment, own) if secret.environment else ()
    holders = [(each.group, each.unread, each.bypasses) for each in users]
    for group, why, bypasses in holders if secret.environment else [(own.branches.writers, (), ())]:
        for login in logins:
            yield Machine(
                account=own.accounts.machine(login),
                holders=group,
                rights=frozenset({"account"}),
                action=f"can read {_describe(secret)} and act as the account `{login}`",
                unread=(*unread, *why),
                fix=Fix(control="", text=answers[1].text, at=secret.at, needs="environments"),
                bypasses=bypasses,
                at=secret.at,
            )


def _passes_token(job: pipelines.Job, name: str) -> bool:
    """Return whether a job with unknown commands gets a secret as a token for GitHub. `machines` counts known uses."""
    if job.product != "GitHub Actions" or not (job.unread or job.touches is None):
        return False
    if any(use.secret.upper() == name and (use.action or use.type != "token") for use in job.accounts or ()):
        return False
    is_named = vocabulary.is_for_git_host(name) and vocabulary.names_key(name) and not vocabulary.is_harmless(name)
    return any(secret.name.upper() == name and (is_named or secret.github_token) for secret in job.secrets)


def _assume(secrets: list[ListedSecret], own: Repository) -> Assumption:
    names = shorten_list(sorted({f"`{secret.name}`" for secret in secrets}))
    answers = (
        Answer(type="edit", text="Delete these secrets, or move them to environments that only production branches can use."),
        Answer(type="declaration", text="If a secret can change production, add it to `scope.production.secrets`."),
    )  # fmt: skip
    known = "; ".join(sorted(f"{each.level} {each.environment} {each.name} {each.updated}" for each in secrets))
    topic = ask("secrets", of=own.branches.repository, known=known, answers=answers)
    text = f"The secrets that other branches can read ({names}) give no access to production."
    return Assumption(topic=topic, text=text, at=secrets[0].at)


def _build_topic(secret: ListedSecret, answers: list[Answer], own: Repository, *known: str) -> Topic:
    place = ("environment", secret.environment) if secret.environment else ()
    container = own.branches.repository
    container = container.partition("/")[0] if secret.level == "organization" else container
    facts = " ".join([secret.level, secret.updated, *known])
    return ask(*place, "secret", secret.name, of=container, known=facts, answers=tuple(answers))


def _describe(secret: ListedSecret) -> str:
    place = f"environment `{secret.environment}`" if secret.environment else f"the {secret.level}"
    return f"the secret `{secret.name}` of {place}"
