"""Record the effects of Wrangler, the client for Cloudflare Workers and Pages."""

import re

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools import unread
from auditor.analysis.tools.effects import find_credentials
from auditor.analysis.tools.hooks.clouds import verbs
from auditor.analysis.tools.matching import match_words, require_tool
from auditor.analysis.vocabulary.stages import names_other_environment, names_production
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_BUILD = re.compile(r"""(?m)^[^#/\n]{0,200}\bimage"? *[=:] *["'][^"'\n]{0,200}[Dd]ockerfile""")
_LOCAL_BY_DEFAULT = frozenset({"d1 execute", "d1 migrations apply"})
_OLD_VERSION = re.compile(r'"wrangler": *"[~^]?(?:2\.|3\.(?:[12]?\d|3[0-2])\.)')
_PULL_REQUEST = re.compile(r"(?i)head[_.]ref|pull_request|event\.number|PR_NUMBER")


def record_command(command: Command, context: JobContext) -> None:
    """Record the effect of a Wrangler command, with the environment that `--env` or `--branch` selects."""
    tool = require_tool(command)
    arguments = options.parse(command.words[1:], tool.options, aliases={"-e": "--env"})
    words = [part for word in arguments.positional for part in word.split(":")]  # `kv:key put` is `kv key put`
    if arguments.is_on("--dry-run", "--local", "--help", "-h"):
        return
    call = match_words(tool, words, command.words)
    phrase = call.key
    token = " ".join(map(command.variable, ("CLOUDFLARE_API_TOKEN", "CF_API_TOKEN", "CLOUDFLARE_API_KEY")))
    credentials = context.secrets_in(token) or find_credentials(command, context)
    if phrase in _LOCAL_BY_DEFAULT and not (arguments.is_on("--remote") or (credentials and _is_old(context))):
        return
    verb = call.rule.effect.removeprefix("none") if phrase else verbs.find_effect(tool, command, words)
    if not (verb or phrase) and words[1:]:
        verbs.record_unknown_verb(command, words, context)
    environment = arguments.last("--env") or command.variable("CLOUDFLARE_ENV")
    subcommand = ""
    if call.rule.environment == "preview":
        worker = (environment, arguments.last("--name"), arguments.last("--config"))
        subcommand = "" if any(map(names_other_environment, worker)) else "upload"
        environment = "preview"
    elif verb == "deploy" and words[0] == "pages":
        environment = pages_environment(arguments.last("--branch"), context)
    if verb:
        # These changes can affect production without `--env`, so their tool includes the subcommand.
        is_general = verb in {"change", "migrate"} and bool(phrase) and environment != "preview"
        is_migration = verb == "migrate"
        record_touch(
            context,
            command.at,
            verb,
            f"wrangler {words[0]}" if is_general else "wrangler",
            environment="" if "$" in environment else environment,
            credentials=credentials,
            builds_image=phrase == "deploy" and unread.builds_image("wrangler", command.words, command.at, context),
            command="apply" if is_migration else subcommand,
            why=command.why if (verb == "deploy" or is_migration) and not command.fails else "",
        )


def builds_image(deployment: unread.Invocation, context: JobContext) -> bool:
    """Return whether the configuration has a container with a Dockerfile. Raises Unreadable."""
    file = deployment.arguments.last("--config", "-c")
    names = [file] if file else ["wrangler.toml", "wrangler.jsonc", "wrangler.json"]
    return any(_BUILD.search(context.read_text(name, {}) or "") for name in names)


def _is_old(context: JobContext) -> bool:
    """Return whether the project names a Wrangler before 3.33, which changes the hosted database by default."""
    try:
        return _OLD_VERSION.search(context.read_text("package.json", {}) or "") is not None
    except Unreadable:
        return False


def pages_environment(branch: str, context: JobContext) -> str:
    """Return `production` or `preview` for a deployment of this branch to Cloudflare Pages, "" if it can be either."""
    production_branches = ["main", "master", *context.workspace.context.scope.production.branches]
    if "$" in branch:
        prefix = branch.partition("$")[0]
        may_be_production = not prefix or names_production(prefix) or matches_any(production_branches, branch)
        return "" if (may_be_production and not _PULL_REQUEST.search(branch)) or "||" in branch else "preview"
    if matches_any(production_branches, branch) or names_production(branch):
        return "production"
    return "preview" if branch else ""
