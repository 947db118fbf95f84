"""Record changes of machines and clouds: ssh, rsync and command lines of cloud providers."""

from __future__ import annotations

from itertools import takewhile
from typing import Any

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import platforms
from auditor.analysis.steps.commands.checks import polls, smoke_tests
from auditor.analysis.steps.commands.checks.smoke_tests import STEP_NAME
from auditor.analysis.steps.commands.migrations import indirect_migrations
from auditor.analysis.steps.commands.nested import SSH_OPTIONS, ssh_commands
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects import messages
from auditor.analysis.steps.effects.deployments import record_touch, referenced_images
from auditor.analysis.tools.hooks.docker import cloud_registries
from auditor.analysis.tools.hooks.ssh import dokku, server_files, servers
from auditor.analysis.vocabulary.secrets import is_for_cloud, is_ssh_key
from auditor.model.facts.actions import Check
from auditor.readers.shell.state import Command
from auditor.readers.text.references import is_reference, mask_references
from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "remote.yaml")
_HOSTING = _LISTS.words("hosting_clients")
_CLOUD_OPTIONS = _LISTS.words("cloud_options")
_SOURCE_SERVICES = _LISTS.words("source_services")
_IMAGE_SERVICES = _LISTS.words("image_services")
_IMAGE_OPTIONS = _LISTS.words("image_options")
_SHORT_IMAGE_OPTION = frozenset({"az", "fly", "flyctl"})  # elsewhere, `-i` sets instances or an input
VERCEL_OPTIONS = _LISTS.words("vercel_options")
_KAMAL = _LISTS.mapping("kamal_effects")
_BUILDS = frozenset({"cdk synth", "netlify build", "sam build", "serverless package", "sls package"})
_VERCEL_LOCAL = frozenset({"build", "dev", "link", "pull", "whoami"})

_HOST = compile_lazily(r"[^/:\s]+@[^/:\s]+:|[A-Za-z0-9._${}-]+:(?!//)|(?:scp|rsync)://")
_OUTSIDE_JOB = compile_lazily(r"(?i)\$(?![{ ]*(?:github.workspace|runner.temp))|~|/(?!(?:tmp|workspace)\b)")
"""On a self-hosted runner, such a folder can be served."""
_NEW_TASKS = compile_lazily(r"--(?:cli-input|force-new|task-def)")
_BUCKET = compile_lazily(r"(?:gs|s3)://")
_STORED = compile_lazily(r"\$\{\{ *(?:secrets|vars)\.")
_LOCAL_FOLDER = compile_lazily(r"(?i)te?mp(?!l)|workspace|\$\{?(?:HOME|PWD)\b|cache")
_READ_VERBS = compile_lazily(
    r"(?:describe|list|(?:batch-)?get|show|head|print)\b.*|info|status|wait|logs?|help|version|config|login|auth"
    r"|configure|sts|components|ls|account|tail|read|query|tokens?"
)
_NOUNS = frozenset({"account", "auth", "components", "config", "log", "login", "logs", "query", "token", "tokens"})
"""Commands that only read. After the verb of a hosting client, such a word is the name of an application."""
_WRITE_VERBS = compile_lazily(
    r"deploy.*|create.*|update.*|set.*|apply|delete.*|remove.*|sync|cp|mv|rm|run.*|start.*|stop.*|restart"
    r"|put.*|publish.*|promote.*|rollback.*|register.*|replace.*|import|up|push|scale|resize|patch.*"
    r"|modify.*|execute.*|invoke.*|import.*|submit|upload.*|reboot.*|terminate.*|add.*|attach.*|detach.*"
    r"|change-.*|enable.*|disable.*|rollout|rsync|ssh|scp|send-command|purge|restage|restore.*"
)
_PREPARATION = compile_lazily(
    r"\$|container:p|\b(?:build|builds(?! )|package|synth(?:esize)?|diff|validate|init|install|plugins?|log-?(?:in|out)"
    r"|auth|whoami|link|use|local|emulators|doctor|context)\b"
)
"""Commands of cloud clients that change nothing in the cloud. `$`: a variable, which is recorded separately."""
_WITHOUT_VERB = compile_lazily(
    r"(?:az (?:bicep|extension)|cf (?:api|apps?|curl(?!.* -[Xd])|env|events|routes|services?|target|tasks)|kamal)(?!\S)"
)
"""Commands that only read or prepare, unless they have a known effect."""
_READS_DEPLOYMENT = compile_lazily(r"describe|list|list-.*|show|status|tail|validate|view|wait|what-if")
_MAY_PROMOTE = compile_lazily(r" (?:-p|--prod\S*|--target\S*|promote|alias|redeploy)(?: |$)| \$")
_OPTION_VALUE = compile_lazily(r"(?:--(?:alias|auth|dir|message|scope|site|token)|-[adst])[ =](?:\$\{\{.*?\}\}|\S)+")
_SEVERAL_COMMANDS = compile_lazily(r"[\n;&]")
_RUN_COMMAND = "az vm run-command"
_IGNORED_RESULT = f"`{_RUN_COMMAND}` succeeds even if its script fails"
_LOCAL = _LISTS.words("local_cloud_commands")


def ssh(
    command: Command, context: JobContext, logins: list[str] | None = None, cluster: str = "", program: str = ""
) -> None:
    """Record `ssh` or a copy. `logins`, `cluster`, `program`: the credentials, the project and the name of a cloud client
    that runs it."""
    arguments = options.parse(command.words[1:], SSH_OPTIONS)
    if command.name in {"scp", "rsync"} and not _copies_to_host(arguments.positional, command, context):
        return
    context.actions.forwarded |= {
        each.removeprefix("localhost:").removeprefix("127.0.0.1:").partition(":")[0] for each in arguments.all("-L")
    } - {""}
    key = arguments.last("-i")
    secrets = logins or context.secrets_in(key + command.files.get(key, ""))

    def record(verb: str = "", **details: Any) -> None:
        if command in context.actions.rollback_commands:
            verb, details = "rollback", {}
        elif not verb and command in context.actions.failure_handlers and command.precedes_failure:
            details = {}  # an attempt to repair the deployment is no further one
        verb, credentials = verb or ("deploy" if details else "change"), secrets or context.secrets_like(is_ssh_key)
        details |= {"program": program} if program else {}
        record_touch(context, command.at, verb, command.name, cluster=cluster, credentials=credentials, **details)

    if command.name in {"scp", "rsync"}:
        server_files.record_copy_command(command, context)
    files = server_files.ServerFiles(arguments.verb, context, sent=command.stdin, written=command.files)
    commands = ssh_commands(command, context, files.find_script) if command.name == "ssh" else []
    server_files.record_clones(arguments.verb, commands, context)
    if dokku.is_login(arguments):
        commands = [
            replace(each, words=["dokku", *each.words]) if dokku.is_verb(each.name) else each for each in commands
        ]
    servers.record_commands(commands, command.at, context, record, arguments.verb)


def _copies_to_host(paths: list[str], command: Command, context: JobContext) -> bool:
    """Return whether a path is on another machine. A secret or variable can contain the whole target."""
    if any(_HOST.match(mask_references(path)) for path in paths):
        return True
    target = "".join(paths[-1:])
    is_unknown = bool(is_reference(target) or _STORED.match(target)) and not _LOCAL_FOLDER.search(target.split("/")[0])
    return is_unknown and (command.name == "scp" or bool(context.secrets_like(is_ssh_key)))


def _normalize(command: Command) -> Command:
    """Remove the version from the name of `cf`. A command fails the job if its failure only leads to a retry that does."""
    if command.name in {"cf6", "cf7", "cf8"}:
        return replace(command, words=["cf", *command.words[1:]])
    handlers = [each for each in command.on_failure if each.name not in {"echo", "printf", "sleep"}]
    is_retried = len(handlers) == 1 and handlers[0].words == command.words and handlers[0].fails
    return replace(command, fails=True, why="") if is_retried else command


def cloud(command: Command, context: JobContext) -> None:
    """Record the effect of gcloud, aws, az and similar tools, based on the verbs in their arguments."""
    command = _normalize(command)
    own_options = VERCEL_OPTIONS if command.name == "vercel" else _IMAGE_OPTIONS
    arguments = options.parse(command.words[1:], _CLOUD_OPTIONS | own_options)
    words = arguments.positional
    if command.name == "vercel" and _VERCEL_LOCAL & set(words[:2] if words[:1] == ["env"] else words[:1]):
        return
    if {"get-credentials", "update-kubeconfig"} & set(words):
        cluster = arguments.last("--name", "-n") or words[-1]
        context.actions.current["cluster"] = cluster if cluster not in _LOCAL else ""
    secrets = _used_secrets(command, context)
    if "activate-service-account" in words or words[:1] == ["login"]:
        context.actions.current["credential"] = " ".join(
            f"${name}" for name in secrets or context.secrets_in(" ".join([*command.words, command.stdin]))
        )
    if _LOCAL & set(words) or words[:1] in (["auth"], ["config"], ["configure"], ["login"], ["sts"]):
        return
    if arguments.has("--help") or _sends_notification(command, context):
        return
    indirect_migrations.mark_awaited_migrations(words, context)
    if (
        _record_cloud_ssh(command, words, context)
        or _record_vm_script(command, words, context)
        or platforms.record_remote_build(command, words, context)
        or _record_ssm(command, words, context)
    ):
        return
    if " ".join([command.name, *words[:1]]) in _BUILDS:
        context.actions.checks.append(Check(of="build", blocks=command.fails, why=command.why, at=command.at))
    known, is_waiter = platforms.find_target(command.name, words), platforms.waits_for_deployment(command, words)
    if is_poll := polls.awaits_cloud_deployment(command, context):  # its output decides, and not its exit code
        command, is_waiter = replace(command, fails=True, conditional=False), True
    verb = "observe" if is_waiter else "deploy" if known.deploys else cloud_effect(command, words)
    verb = verb or record_variable_command(command, words, context)
    if not verb:
        record_unknown_verb(command, words, context)
    if verb == "observe" and command.is_polled and not is_waiter:
        platforms.note_polling(command, context)
    platforms.note_preparation(command, words, context)
    platforms.note_default_target(command, context)
    references = [
        *arguments.all(*sorted(_IMAGE_OPTIONS - (set() if command.name in _SHORT_IMAGE_OPTION else {"-i"}))),
        *(word.partition("=")[2] for word in words if word.startswith("registry-image=")),
    ]
    if references and verb != "observe" and _service(command, words) in _IMAGE_SERVICES:
        verb = "deploy"
    if verb == "deploy" and command in context.actions.rollback_commands:
        verb = "rollback"
    if verb == "change" and _is_download(words):
        verb = "observe"
    if verb and arguments.is_on("--dry-run", "--dryrun", "--what-if", "--no-execute-changeset"):
        verb = "observe"
    images = referenced_images(command, references, context)
    environment = "production" if arguments.is_on("--prod", "--production") else ""
    if verb == "deploy" and command.name in {"netlify", "vercel"} and _is_preview(command):
        environment = "preview"
    if command.name == "vercel" and "$" not in (stage := arguments.last("--target")):
        environment = environment or stage
    if verb:
        verb = _note_service(command, verb, words, context)
        cluster = arguments.last("--cluster", "--project", "--resource-group", "-g")
        images = images or platforms.find_images(command, words, known, context) if verb == "deploy" else []
        platform = "task" if images and platforms.deploys_schedule(command, context) else known.platform
        record_touch(
            context,
            command.at,
            verb,
            _deploying_tool(command, words) if verb == "deploy" else command.name,
            environment=environment,
            cluster=cluster or context.actions.current.get("cluster", ""),
            credentials=cloud_credentials(command, context),
            images=images,
            command="poll" if is_poll else "",
            name=indirect_migrations.find_cloud_job(command) if verb == "deploy" else "",
            platform=platform if verb == "deploy" else UNSET,
            builds_image=verb == "deploy" and platforms.builds_image(command.name, command.words, command.at, context),
            waits=known.waiting(command.words) if verb == "deploy" else "deployment" if is_waiter else "",
            why=command.weakness if is_waiter else command.why if verb == "deploy" and not command.fails else "",
        )


def _sends_notification(command: Command, context: JobContext) -> bool:
    """Return whether a message is named like a notification. Other messages can start a deployment."""
    names = f"{context.identity.rpartition('/')[2]} {context.actions.current.get(STEP_NAME, '')}"
    return messages.is_message(command.words) and "notif" in names.lower()


def _note_service(command: Command, verb: str, words: list[str], context: JobContext) -> str:
    """Record how a change affects the images and other deployments of its job, and return its verb. Like a push, a tag
    for the commit changes no service. `words`: its positional arguments."""
    count = len(context.actions.publishes)
    smoke_tests.note_traffic(command, words, context)
    if words and verb in {"change", "deploy"}:
        cloud_registries.record_promotion(command, context)
        platforms.note_changed_service(command, words[0], context)
        platforms.note_swap(command, words, context)
    return "observe" if {each.tag_kind for each in context.actions.publishes[count:]} == {"commit"} else verb


def record_unknown_verb(command: Command, words: list[str], context: JobContext) -> None:
    """Record a command without a known verb as unknown, unless it only reads or prepares."""
    text = " ".join([command.name, *command.words[1:]])
    subcommand = " ".join([*words[:1], *(word for word in words[1:2] if "$" not in word)])
    if words and not (_PREPARATION.search(subcommand) or _WITHOUT_VERB.match(text)):
        context.add_unknown_command(clip(" ".join(command.words)), command.at)


def _record_cloud_ssh(command: Command, words: list[str], context: JobContext) -> bool:
    """Record the script of `gcloud compute ssh --command`. Return False for other commands."""
    if [command.name, *words[:2]] == ["gcloud", "compute", "scp"]:
        server_files.record_copy_command(replace(command, words=words[1:]), context)
    if [command.name, *words[:2]] != ["gcloud", "compute", "ssh"]:
        return False
    arguments = options.parse(command.words, frozenset({"--command", "--project"}))
    if script := arguments.last("--command"):
        client = replace(command, words=["ssh", "".join(words[2:3]), script])
        cluster = arguments.last("--project") or context.actions.current.get("cluster", "")
        ssh(client, context, cloud_credentials(command, context), cluster)
    return bool(script)


def _record_vm_script(command: Command, words: list[str], context: JobContext) -> bool:
    """Record the shell script of `az vm run-command invoke`. Return False for other commands."""
    is_invocation = command.name == "az" and words[1:3] == ["run-command", "invoke"] and "--scripts" in command.words
    if not is_invocation or "RunShellScript" not in command.words:
        return False
    lines = list(takewhile(lambda word: word[:1] != "-", command.words[command.words.index("--scripts") + 1 :]))
    arguments = options.parse(command.words, frozenset({"--name", "--resource-group", "-g", "-n"}))
    script, stdin = "\n".join(lines), ""
    if script.startswith("@"):
        script, stdin = "", f"$(cat {script[1:]})"
    if command.output_use and (stdin or _SEVERAL_COMMANDS.search(script.strip())):
        return False  # it is unknown which failures the job finds in the output
    words = ["ssh", arguments.last("--name", "-n") or "vm", *filter(None, [script])]
    client = replace(command, words=words, stdin=stdin, fails=False, why=_IGNORED_RESULT)
    ssh(client, context, cloud_credentials(command, context), arguments.last("--resource-group", "-g"), _RUN_COMMAND)
    return True


def _record_ssm(command: Command, words: list[str], context: JobContext) -> bool:
    if words[:1] != ["ssm"]:
        return False
    from auditor.analysis.tools.hooks import ssm

    return ssm.record_command(command, words, cloud_credentials(command, context), context)


def _is_download(words: list[str]) -> bool:
    """Return whether a command copies files from a bucket to a folder of the job."""
    is_copy = len(words) > 2 and words[-3] in {"cp", "rsync", "sync"} and _BUCKET.match(words[-2]) is not None
    return is_copy and "://" not in words[-1] and not _OUTSIDE_JOB.match(words[-1])


def record_variable_command(command: Command, words: list[str], context: JobContext) -> str:
    """Return `change` if the person who starts the job types the subcommand. Record other variables as unknown."""
    if not words or "$" not in words[0]:
        return ""
    if "inputs." in words[0]:
        return "change"
    text = clip(" ".join(command.words))
    context.add_unknown_effect(f"the subcommand of `{text}` is a variable", command.at, text, "hidden")
    return ""


def _is_preview(command: Command) -> bool:
    """Return whether Netlify or Vercel deploys a preview, as they do without `--prod`. A variable can contain this flag."""
    return _MAY_PROMOTE.search(_OPTION_VALUE.sub("-", " ".join(command.words))) is None


def cloud_credentials(command: Command, context: JobContext) -> list[str]:
    """Return the secrets with which a cloud client may authenticate."""
    return (
        _used_secrets(command, context)
        or context.secrets_in(context.actions.current.get("credential", ""))
        or context.login_credentials()
        or context.secrets_like(is_for_cloud)
    )


def _service(command: Command, words: list[str]) -> str:
    """Return the client and its service, such as `gcloud run`."""
    return f"{command.name} {next((word for word in words if word not in {'alpha', 'beta'}), '')}"


def _deploying_tool(command: Command, words: list[str]) -> str:
    """Return the client, followed by the service if the service can deploy code without an image."""
    tool = _service(command, words)
    has_image = any(word.startswith("--image") for word in command.words)
    return tool if tool in _SOURCE_SERVICES and not has_image else command.name


def cloud_effect(command: Command, words: list[str]) -> str:
    """Return `deploy`, `rollback`, `change` or `observe`, "" if the command has no known effect. `words`: the
    positional arguments."""
    verb = ""
    if command.name == "kamal":
        return next((_KAMAL[phrase] for length in (2, 1) if (phrase := " ".join(words[:length])) in _KAMAL), "")
    if words[:1] == ["run"] and command.name == "gcloud":  # the product Cloud Run
        if words[1:2] == ["deploy"]:
            return "deploy"
        if "update-traffic" in words and any(word.startswith("--to-revisions") for word in command.words):
            return "rollback"
        words = words[1:]
    if command.name == "aws" and words[:1] == ["deploy"] and words[1:2] != ["create-deployment"]:  # CodeDeploy
        words = words[1:]
    if command.name == "az":  # a group of commands, as in `az webapp config appsettings set`
        words = words[:1] + [word for word in words[1:] if word not in {"account", "config"}]
    if "releases:rollback" in words[:1]:
        return "rollback"
    if command.name == "heroku" and words[:1] in (["builds:create"], ["pipelines:promote"]):
        return "deploy"
    if command.name in {"fly", "flyctl"} and words[:1] == ["launch"] and "--now" in command.words:
        return "change" if "--no-deploy" in command.words else "deploy"
    if "update-service" in words[:5] and not any(map(_NEW_TASKS.match, command.words)):
        return "change" if "--desired-count" in command.words else "deploy"
    for index, word in enumerate(words[:5]):
        if index > 1 and command.name in _HOSTING and command.name != "vercel" and word in _NOUNS:
            continue
        if word.startswith("deployment") and any(map(_READS_DEPLOYMENT.fullmatch, words[:5])):
            return verb or "observe"
        if _WRITE_VERBS.fullmatch(word):
            verb = verb or (
                "deploy"
                if word.startswith(("deploy", "rollout")) or word in {"update-service", "update-function-code"}
                else "rollback"
                if word.startswith("rollback")
                else "change"
            )
        elif _READ_VERBS.fullmatch(word) and not verb:
            verb = "observe"
    if command.name in _HOSTING:
        verb = verb or ("deploy" if command.name == "vercel" else "")
        verb = "deploy" if (verb == "change" and "deploy" in words) or "container:release" in words else verb
    if command.name in {"cf", "nomad", "skaffold", "waypoint"} and verb == "change":
        keeps_version = (
            words[0] in {"restage", "restart", "run-task", "scale", "set-env", "stop"} or "-service" in words[0]
        )
        verb = (
            "change"
            if keeps_version or words[0].startswith(("add-", "delete", "remove-")) or "--task" in command.words
            else "deploy"
        )
    return verb


def _used_secrets(command: Command, context: JobContext) -> list[str]:
    """Return the secrets in the variables of a command, and in the files that its arguments name."""
    files = [
        text
        for name, text in command.files.items()
        if any(word.endswith(name) and word[: -len(name)][-1:] in {"", "=", "/"} for word in command.words)
    ]
    return context.secrets_in(" ".join([*command.prefix.values(), *files]))
