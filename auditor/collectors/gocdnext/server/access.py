"""Test what the token can read on a server, for `auditor doctor`."""

from collections.abc import Iterator

from auditor.collectors import Notice
from auditor.collectors.gocdnext import TOKEN, Config
from auditor.collectors.gocdnext.server import records, settings
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.projects import Server
from auditor.collectors.gocdnext.server.repository import Repository
from auditor.evidence.context import CollectContext
from auditor.model.gap import Gap
from auditor.readers.text import globs
from auditor.words import plural

_RECOMMENDED = "Use a service account with the role `viewer`, and give its token an expiry date."
_VIEWER_FIELDS = ("server_secret.written", "server_pipeline.differences")
_MAINTAINER_FIELDS = ("server_pipeline.schedules", "server_project.pull_request_definitions")
_ADMIN_FIELDS = (
    "server_gate.people",
    "gate.approving_authors",
    "deployment.approvals",
    "deployment.early_approvals",
    "deployment.bypass",
    "deployment.freezes",
)
_ADMIN_DATA = "Users, groups and the audit log"


def check(config: Config, context: CollectContext) -> Iterator[Notice]:
    """Yield the account, the source of the administrative data, the projects and problems with the clock. Raises
    UsageError if the server rejects the token."""
    server = Server(config, context)
    try:
        for item in settings.server_facts(server):
            if isinstance(item, Gap):
                raise Missing(item.reason, item.hint, code=item.code, values=item.values, hint_type=item.hint_type)
        user = None if server.is_open else server.api.get("/me", records.Identity)[0].user
        server.projects()
    except Missing as error:
        yield _notice(server, error, is_problem=True)
        return
    if user is None:
        text = "authentication is turned off, so anyone can deploy, and approvals cannot be attributed to people."
        yield Notice("note", f"gocdnext {server.api.host}: {text} Unknown results:", _ADMIN_FIELDS)
    else:
        yield from _describe_account(server, user)
        yield _check_admin_data(server, user)
    yield from _check_repositories(server)
    if error_of_clock := settings.clock_error(server):
        yield _notice(server, error_of_clock)


def _notice(server: Server, error: Missing, *, is_problem: bool = False) -> Notice:
    return Notice("problem" if is_problem else "note", f"gocdnext {server.api.host}: {_with_hint(error)}")


def _with_hint(error: Missing) -> str:
    return f"{error.reason} {error.hint}".strip()


def _describe_account(server: Server, user: records.User) -> Iterator[Notice]:
    is_person = user.provider != "service_account"
    account = f"the person {user.email}" if is_person else f"the service account {user.name or user.email}"
    yield Notice("ok", f"gocdnext {server.api.host}: {TOKEN} belongs to {account}, with the role `{user.role}`")
    risks = ["A person's token can act in their name."] if is_person else []
    if user.role == "admin":
        risks.append("A token with the role `admin` can change users, groups and secrets.")
    elif user.role == "maintainer":
        risks.append("A token with the role `maintainer` can change pipelines and start deployments.")
    if risks:
        yield Notice("note", f"Warning: {' '.join(risks)} {_RECOMMENDED}")
    else:
        yield Notice("note", "This is the recommended type of account. Check that its token has an expiry date.")
    yield Notice("ok", "The role `viewer` provides the data for:", _VIEWER_FIELDS)
    if user.role in {"maintainer", "admin"}:
        yield Notice("ok", "The role `maintainer` adds:", _MAINTAINER_FIELDS)
    else:
        text = "Missing role `maintainer` (also allows changes: grant it only if you need these results)."
        yield Notice("note", f"{text} Unknown results:", _MAINTAINER_FIELDS)


def _check_admin_data(server: Server, user: records.User) -> Notice:
    """Read users, groups and the audit log as an audit does, and return where they come from."""
    config, admin = server.config, server.admin
    try:
        source = admin.source()
        admin.require_current(server.end)
        admin.users()
        for group in admin.groups().values():
            admin.members(group)
        admin.log(source.end, source.end)
    except Missing as error:
        is_expected = config.admin_file or config.admin_url or user.role == "admin"
        text = f"{_ADMIN_DATA} are missing. {_with_hint(error)} Unknown results:"
        return Notice("problem" if is_expected else "note", text, _ADMIN_FIELDS)
    origin = "the proxy in `admin_url`" if config.admin_url else f"{TOKEN} (role `admin`)"
    if source.file:
        hours = max(int((server.end - source.end).total_seconds() // 3600), 0)
        age = f"{hours // 24} days" if hours >= 48 else plural(hours, "hour", commas=False)
        origin = f"`admin_file` ({source.file}, {age} old)"
    return Notice("ok", f"{_ADMIN_DATA} come from {origin}. They add:", _ADMIN_FIELDS)


def _check_repositories(server: Server) -> Iterator[Notice]:
    """Yield the project of each repository, and what its clone lacks. `auditor doctor` reports missing paths itself."""
    config, context = server.config, server.context
    for path in filter(globs.may_exist, globs.expand_path(config.path, context.root)):
        repository = Repository(path, config.version, context)
        try:
            project = server.find_project(repository)
        except Missing as error:
            yield _notice(server, error, is_problem=True)
            continue
        yield Notice("ok", f"{repository.name}: gocdnext project `{project.slug}`")
        try:
            if repository.history().shallow:
                reason = f"The clone of {repository.name} is shallow, so the authors of deployments can be unknown."
                hint = "Run `git fetch --unshallow`."
                raise Missing(reason, hint, code="git.shallow-clone", values=(repository.name,))
            project.require_current_checkout()
        except Missing as error:
            yield Notice("note", _with_hint(error))
