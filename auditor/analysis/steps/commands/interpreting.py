"""Record the effects of one command with the module or hook that supports its program."""

import re
from collections.abc import Callable
from functools import cache
from itertools import filterfalse

from msgspec.structs import replace

from auditor.analysis.steps.commands import described, launchers, nested, triggers
from auditor.analysis.steps.commands.checks import checks, polls, smoke_targets, smoke_tests
from auditor.analysis.steps.commands.checks.run_checks import record_run_check
from auditor.analysis.steps.commands.declared_matches import find_match
from auditor.analysis.steps.commands.declared_steps import DeclaredStep
from auditor.analysis.steps.commands.migrations import indirect_migrations, local_databases, migrations
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.credentials.loaded_secrets import note_token_use
from auditor.analysis.steps.effects import messages, sboms, uploading
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.effects.github_writes import is_auto_release, record_github_write
from auditor.analysis.steps.files import file_text
from auditor.analysis.steps.files.manifest_edits import record_image_edit, record_manifest_command
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.images.deletions import record_deleting_command
from auditor.analysis.steps.images.digest_checks import record_comparison
from auditor.analysis.steps.images.digest_origin import note_lookup
from auditor.analysis.steps.images.implied_images import note_script_images
from auditor.analysis.steps.inputs.verifications import record_image_verification
from auditor.analysis.steps.options import HTTP_CLIENTS
from auditor.analysis.steps.scripts import tasks
from auditor.analysis.tools.hooks import git
from auditor.analysis.tools.hooks.docker import remote_docker
from auditor.analysis.tools.hooks.docker.images import record_unknown_push
from auditor.analysis.tools.hooks.scanners import scanning
from auditor.analysis.tools.hooks.ssh import servers
from auditor.analysis.tools.loading import has_trait, is_evaluated, load_hook
from auditor.analysis.tools.matching import find_tool
from auditor.analysis.tools.unread import find_target
from auditor.analysis.vocabulary.purposes import is_sentence, names_deployment, names_version
from auditor.analysis.vocabulary.secrets import may_be_deploy_hook
from auditor.readers.shell import powershell
from auditor.readers.shell.expand import certain_values
from auditor.readers.shell.runners import RUNNERS
from auditor.readers.shell.simple import SHELLS, WRAPPERS
from auditor.readers.shell.state import Command
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "programs.yaml")
_MANAGES_MACHINE = re.compile(
    r"(?:killall|pkill|pgrep|pidof|openconnect|openfortivpn|openvpn(?!.* --(?:down|route-up|up) )|wg|wg-quick"
    r"|(?:netbird|tailscale) (?:down|logout|status|up))(?: |$)"
)
"""Commands that stop processes or connect to a private network."""
_READS_OR_CONFIGURES = re.compile(
    r"(?:--help|--version|about|du|help|list|listremotes|ls(?:[dfl]|json)?|obscure|size|version|whoami"
    r"|config (?:create|dump|file|get|list|paths|show|touch))(?: |$)"
)
"""Subcommands of the clients that upload files or source code."""


def values_reader(workspace: Workspace) -> Callable[[str], dict[str, str] | None]:
    """Return `helm_settings.read_values_file` for a repository. It reads each file once."""
    return cache(lambda name: load_hook("helm.helm_settings.read_values_file")(name, workspace))


HARMLESS = _LISTS.words("harmless")
_BASIC = _LISTS.words("basic")
_INTERPRETERS = _LISTS.words("interpreters")
_AUDITING = frozenset({"bun", "cargo", "composer", "importmap", "npm", "pnpm", "yarn"})
_INSTALLS_PACKAGES = re.compile(r"((?:p?npm|yarn)(?: global)? (?:add|i|install))(?: [\w@-]\S*)+")
"""The name of a package, such as `ftp-deploy`, does not show what its installation does."""
_PACKAGE_MANAGERS = frozenset({"bundle", "cargo", "npm", "pnpm", "uv", "yarn"})
RUNS_CODE = _INTERPRETERS | _AUDITING | {"bundle", "docker-compose", "go", "pipx", "uv"}
_TASKS_OR_PROGRAMS = frozenset({"hatch", "pdm", "pipenv", "pixi", "rye"})
_TESTS = re.compile(r"smoke|e2e|integration|acceptance|health|probe|canary-test", re.IGNORECASE)
_TEST_SCRIPT = re.compile(
    rf"(?:^|/)(?:(?:run|check|verify)[-_]?)?(?i:test(?![-_]?data)|{_TESTS.pattern})[^/]*\.\w+$"
    r"|(?<![-_]to)(?:[-_.](?:tests?|e2e|smoke)|Tests?)\.\w+$"
)
"""A file whose name begins or ends with a word for tests. `seed_test_data.py` is no test."""


def interpret(command: Command, context: JobContext) -> None:
    """Record the effects of one command in `context.actions`."""
    if command.name not in {":", "[", "[[", "echo", "test", "unset"}:
        note_token_use(" ".join([*command.words, command.stdin]), command.at, context)
    if (match := find_match(command, context)) is None:
        _interpret_built_in(command, context)
        return
    with DeclaredStep(match.name, match.location, context) as step:
        _interpret_built_in(command, context)
    described.record_declared(match, step, interpret)


def _interpret_built_in(command: Command, context: JobContext) -> None:
    name = command.name
    if powershell.is_internal(name):
        from auditor.analysis.steps.commands.cmdlets import record_cmdlet

        if record_cmdlet(command, context, interpret):
            return
    sboms.record_sboms(command, context)
    note_lookup(command, context)
    record_deleting_command(command, context)
    record_github_write(command, context)
    record_image_verification(command, context)
    context.actions.has_tunnel |= smoke_targets.opens_tunnel(command.words)
    local_databases.note_start(command, context)
    checks.note_staging(command, context)
    indirect_migrations.note_task_command(command, context)
    checks.record_format_comparison(command, context)
    if record_manifest_command(command, context):
        return
    if name == "cd":
        file_text.change_folder(command, context)
    if file_text.record_edit(command, context):
        record_image_edit(command, context)
        return
    if record_run_check(command, context) or record_comparison(command, context):
        return
    if name in _BASIC and name == command.words[0]:
        return
    remote = nested.nested_commands(command, context) if name != "ssh" else ()  # its handler reads the script
    for nested_command in remote:
        migrations.forget_local_database(context)
        migrations.record_migration(started_tool(nested_command) or nested_command, context)
        if nested_command.name in HTTP_CLIENTS and has_trait(name, "remote_requests"):
            smoke_tests.record_remote_request(nested_command, command, context)
    contained = nested.container_command(command)
    for inner in nested.unwrap_command(contained, contained.words, context) if contained is not None else ():
        checks.record_container_check(started_tool(inner) or inner, context)
    started = started_tool(command)
    if started is not None:
        before = described.count_effects(context)
        context.actions.launchers.append(" ".join(command.words[: -len(started.words)]))
        interpret(started, context)
        context.actions.launchers.pop()
        if (
            _is_known(name)
            or launchers.started_program(command) is not None
            or described.count_effects(context) != before
        ):
            return  # otherwise, an unknown launcher may run a harmless command on a server
    uploading.record_package_upload(command, context, launchers.own_arguments(command))
    checks.record_check_command(command, context)
    migrations.record_hosted_migration(command, context)
    indirect_migrations.record_named_migration(command, context)
    if name in remote_docker.CLIENTS and remote_docker.record_command(command, context):
        return
    if is_auto_release(command):
        git.release_tool(replace(command, words=command.words[:2]), context)  # its `-v` means verbose
    elif not (
        described.record_command(command, context, interpret)
        or _run_dependency_audit(command, context)
        or migrations.record_migration(command, context)
        or checks.record_check(command, context)
    ):
        _run_other_program(command, context)


def started_tool(command: Command) -> Command | None:
    """Return the tool that a launcher starts. `go run` can also start a program of the repository."""
    started = launchers.started_program(command)
    if started is None and not command.is_expanded and (words := _list_passed_words(command.words)):
        return replace(command, words=words)
    if started is not None and command.name in _TASKS_OR_PROGRAMS and started.words == [started.name]:
        return None if started.name in HARMLESS else started  # `pixi run test` names a task that was not read
    if started is not None and command.name == "corepack":
        return started if started.name in {"npm", "npx", "pnpm", "yarn"} else None
    if started is not None and command.name == "go":
        is_known = is_evaluated(started.name) or migrations.list_changes(started.name) or started.name in checks.LINTERS
        return started if is_known else None
    return started


def list_launched_words(words: list[str]) -> list[str]:
    """Return the command that a known or unknown launcher starts, [] for other commands."""
    return launchers.list_started_words(words) or _list_passed_words(words)


def _list_passed_words(words: list[str]) -> list[str]:
    """Return the known program or script that an unknown program starts, as in `TOOL run --env prod -- COMMAND`."""
    passed = launchers.list_passed_words(words)
    if not passed or _is_known(words[0]) or "/" in words[0] or "$" in words[0]:
        return []
    is_program = _is_known(passed[0]) and (passed[0] not in HARMLESS or passed[0] in RUNS_CODE)
    return passed if is_program or passed[0].startswith("./") or passed[0].endswith(".sh") else []


def _is_known(program: str) -> bool:
    tables = (HARMLESS, RUNS_CODE, SHELLS, WRAPPERS, RUNNERS, checks.PROGRAMS)
    is_described = (tool := find_tool([program])) is not None and tool.is_evaluated
    return is_described or migrations.is_tool(program) or any(program in table for table in tables)


def _run_dependency_audit(command: Command, context: JobContext) -> bool:
    """Record `npm audit`, `yarn audit`, `cargo audit` and similar commands. Return whether it is one of them."""
    if command.is_expanded:
        return False
    if command.name == "bundle" and command.words[1:2] == ["audit"]:
        scanning.record_other_scan(replace(command, words=["bundler-audit", *command.words[2:]]), context)
        return True
    is_audit = command.name in _AUDITING and "audit" in command.words[1:3] and command.words[1] != "run"
    is_deny = command.words == ["cargo", "deny", "check"]
    if is_audit or is_deny or command.words[:2] in (["mix", "sobelow"], ["mix", "deps.audit"]):
        tool = f"{command.name}-{'audit' if is_audit else command.words[1]}"
        scanning.record_other_scan(replace(command, words=["npm-audit", *command.words[2:]]), context, tool)
        return True
    return False


def _run_other_program(command: Command, context: JobContext) -> None:
    """Record a request, a smoke test, or a program whose effect is unknown."""
    name, text = command.name, clip(" ".join([command.words[0], *filterfalse(is_sentence, command.words[1:])]))
    if messages.is_deployment_marker(command.words) or _is_local(command, context):
        return
    if command.is_expanded:
        return
    if (name in HTTP_CLIENTS or name not in HARMLESS) and polls.record_poll(command, context):
        return
    if (
        name not in HARMLESS
        and not name.startswith("$")
        and "/" not in command.words[0].replace("node_modules/.bin/", "")
    ):
        checks.record_unknown_check(command, context)
    if name in _INTERPRETERS or name not in HARMLESS:
        resolved = tasks.resolve_entry_point(command, context)
        note_script_images(resolved, context)
        _note_script_waiting(resolved, context)
    script = "".join(command.words[1:2]) if name in _INTERPRETERS else command.words[0]
    if "/" in script or (name in _INTERPRETERS and "." in script):
        checks.record_named_checks(script.rpartition("/")[2], command, context, since=len(context.actions.checks))
    if name in _INTERPRETERS or not (name in HARMLESS or name in HTTP_CLIENTS):
        indirect_migrations.record_wrapped_migration(command, context)
    if name in HTTP_CLIENTS:
        _record_request(command, context)
    elif _TESTS.search(name) or (name in _INTERPRETERS and any(map(_TEST_SCRIPT.search, command.words[1:2]))):
        smoke_tests.record_probe(command, context, name)
        context.add_unknown_command(text, command.at)
    elif name in {"wait-for-it", "wait-on"}:
        smoke_tests.record_probe(
            command, context, name, host=smoke_targets.requested_host(command.words), calls_service=True
        )
    elif name.startswith("$"):
        if not {"true", "false"}.issuperset(certain_values(command.words[0])):  # such as `${{ a == b }} && COMMAND`
            context.add_unknown_effect(f"the command `{text}` is a variable", command.at, text, "hidden")
    elif name in _INTERPRETERS and name not in {"npm", "yarn", "pnpm"}:
        has_work = len(command.words) > 1 or name in {"just", "make", "task"}  # they have a default task
        if has_work and command.words[-1] != "--version" and command.words[1:] not in (["-V"], ["-v"]):
            context.add_unknown_command(text, command.at)
            smoke_tests.record_unread_test(command, context)
    elif name not in HARMLESS or (name in _PACKAGE_MANAGERS and command.words[2:]) or checks.runs_own_program(command):
        installs = "deploy" in text and _INSTALLS_PACKAGES.fullmatch(" ".join(command.words))
        context.add_unknown_command(installs[1] if installs else text, command.at)
        record_unknown_push(command, context)
        servers.note_recipe(name, command.at, context)
        smoke_tests.record_unread_test(command, context)


def _note_script_waiting(command: Command, context: JobContext) -> None:
    """Read a script of the repository if its job has the credentials for a deployment."""
    has_access = context.secrets - {"GITHUB_TOKEN"} or context.identity_tokens
    if has_access and (path := tasks.find_script_path(command)) and not _TEST_SCRIPT.search(path):
        from auditor.analysis.steps.commands.script_summaries import note_waiting

        note_waiting(path, command, context)


def _record_request(command: Command, context: JobContext) -> None:
    """Record an HTTP request: a smoke test if it only reads, a change if it sends data. Messages to chats are
    ignored."""
    if triggers.record_hook(command, context) or triggers.record_secret_url(command, context):
        return
    words = command.words[1:]
    text = " ".join(words).lower()
    sends = smoke_tests.sends_data(command) or any(map(may_be_deploy_hook, context.secrets_in(" ".join(words))))
    is_download = smoke_tests.is_download(command) and (
        command.is_output_installed or not smoke_tests.names_service_test(command, context)
    )
    if not sends and not is_download and not triggers.record_possible_change(command, context):
        smoke_tests.record_request(command, context, smoke_targets.requested_host(command.words))
    if sends and not git.record_api_request(command, context) and not messages.is_message(command.words):
        _record_sent_request(command, text, context)


def _record_sent_request(command: Command, text: str, context: JobContext) -> None:
    """Record a request that sends data: a new tag or release, a deployment, or an unknown effect."""
    secrets = context.secrets_in(" ".join(command.words))
    is_git_host = any(host in text for host in ("api.github.com", "/api/v3/", "gitlab", "/api/v4/", "bitbucket"))
    if is_git_host and ("refs/tags/" in text or "/repository/tags" in text):
        git.record_creation(context, command.at, command.name, "tag")
    elif is_git_host and "/releases" in text:
        git.record_creation(context, command.at, command.name, "release")
    elif is_git_host or not secrets or ("webhook" in text and "deploy" not in text):
        context.add_unknown_effect("the effect of the request with `curl` is unknown", command.at, "curl")
    elif smoke_tests.is_in_test(context) and not (names_deployment(text) or names_version(text)):
        smoke_tests.record_probe(command, context, command.name, calls_service=True, is_possible=True)
    else:
        record_touch(context, command.at, "change", "curl", credentials=secrets)


def _is_local(command: Command, context: JobContext) -> bool:
    """Return whether a command only manages the temporary machine of its job, or reads or configures a client."""
    words = command.words[1:]
    if _MANAGES_MACHINE.match(" ".join([command.name, *words])):
        return context.actions.has_temporary_machine
    return bool(_READS_OR_CONFIGURES.match(" ".join(words[:2]))) and find_target(command.name, []).platform == "source"
