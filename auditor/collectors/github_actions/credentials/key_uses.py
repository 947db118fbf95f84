"""Recognize a key by the place where a step uses it: in a login, a connection, a decryption or an option for a key."""

import re
from collections.abc import Iterable
from typing import Literal

from msgspec import Struct

from auditor.analysis.steps.credentials.identifier_uses import OTHER_VALUE, VALUE, is_only_identifier
from auditor.analysis.steps.credentials.leaked_secrets import may_be_identifier
from auditor.analysis.vocabulary.secrets import (
    gives_no_access,
    is_harmless,
    may_deploy_with,
    names_key,
    names_secret_manager,
    platform_of_tool,
)
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.analysis.vocabulary.words import normalize
from auditor.model.place import At
from auditor.readers.text.memo import remember
from auditor.readers.text.text_cache import cache_by_text

DECRYPTS = re.compile(
    r"decrypt|\b(?:git[- ]crypt unlock|git secret reveal|transcrypt|op inject|(?:env|dotenv-vault) pull|secrets download)\b"
    r"|\b(?:age|gpg2?|openssl|sops)\b[^\n|;]{0,200} -d\b"
)
"""Commands that leave decrypted or downloaded secrets in files. They can read their key from any variable."""
_IMPORTS_KEY = re.compile(r"\bgpg2?\b.{0,200} --import(?!\S)")
PACKAGE_LOGIN = re.compile(r"(?:docker|podman|buildah|\bko|nerdctl|registry|oras|crane|npm) login|\.npmrc")
_CONNECTION = r"vpn|wireguard|tailscale|tunnel|proxy|(?<!dis)connect"
_LOGIN_ACTION = re.compile(
    rf"(?i)/(?!.*(?:app|build|cr-|deploy|detect|disconnect|scan|test))(?:.*(?:{_CONNECTION}|log-?in|auth\b|crypt|sops|secrets\b))"
)
_VENDOR_ACTION = re.compile(r"(?i)[\w-]+/(?:github-)?action")
_LOGIN_COMMAND = re.compile(
    rf"[\w-]{{0,30}}(?:{_CONNECTION})|wg\b|\S+ (?:[a-z]+ )?(?:access|auth|connect|login|proxy|signin|tunnel)(?:\s|$)"
    r"|\S+ (?:join|up) .{0,200}(?:key|token)[ =]"
)
_LAUNCHER = re.compile(r"\s*(?:(?:export|if|nohup|npx|sudo|then|-\S+) +|\w+=\"?\$\(|\w+=\S* +){0,9}(?:\S*/)?")
_ASSIGNMENT = re.compile(r"\S*[=:]|\S+ +=")
_WITHOUT_LOGIN = frozenset({"bun", "cat", "cd", "echo", "make", "pnpm", "printf", "sed", "skopeo", "yarn"})
_KEY_PARAMETER = re.compile(
    r"(?:(?:ACCESS|API|AUTH|BEARER|CLIENT|DEPLOY|DEPLOYMENT|KUBE|PRIVATE|PROXY|SECRET|SERVICE|SSH)_?){0,2}"
    r"(?:KEY|PASSWORD|SECRET|TOKEN)(?:_FILE)?"
)
_REFERENCE = re.compile(r"\$\{\{([^{}]*)\}\}")
_ARGUMENT = re.compile(r"(?:(?<!\S)--?([\w-]+)[= ]+)?([^\s-]\S*)")
WRITTEN_FILE = re.compile(r"(?:>|\btee )\s*[\"']?(?!&|/dev/|\$\{?GITHUB_(?:ENV|OUTPUT))([^\s\"';>]+)")
_COPY_ACTION = re.compile(r"(?i)rsync|scp")
_VARIABLE = re.compile(r"\$\{\{.*?\}\}|\$\{\w+\}|\$\w+")


class Received(Struct, frozen=True):
    """A secret that a step can read."""

    name: str
    variable: str
    """The variable or input that contains it, "" if it is in the text of a script."""
    origin: Literal["step", "job", "workflow", "earlier"]
    """`step`: the step sets or mentions it; `job`, `workflow`: their `env`; `earlier`: an earlier step stored it."""
    usage: str
    """The lines of the script that mention it, or the name of the action."""
    at: At
    is_input: bool = False
    """Whether `variable` is an input of an action."""
    is_forwarded: bool = False
    """Whether an action only passes it to a server, because another input contains its SSH key or password."""
    reference: str = ""
    """Its name in an expression of the script, if a variable, input or caller renames it."""

    def is_identifier(self) -> bool:
        """Return whether the step uses the secret only in names and addresses."""
        if not (may_be_identifier(self.name) and may_be_identifier(self.variable)):
            return False
        if self.is_input and self.variable in {"local", "remote"} and _COPY_ACTION.search(self.usage):
            return True
        return remember(("identifier", self.name, self.variable, self.usage), self._is_used_as_identifier, lambda _: 0)

    def _is_used_as_identifier(self) -> bool:
        names = {self.name, self.variable}
        marked = _VARIABLE.sub(
            lambda found: OTHER_VALUE if names.isdisjoint(re.findall(r"\w+", found[0])) else VALUE, self.usage
        )
        return is_only_identifier(marked.split())


@cache_by_text
def _split_commands(script: str) -> list[str]:
    """Return the commands of a script, each with its pipe. An expression becomes one word with `$` before each name."""
    text = _REFERENCE.sub(
        lambda found: re.sub(r"\W+", "$", f" {found[1]}".replace("-", "_")), script.replace("\\\n", " ")
    )
    return [command for command in re.split(r"\n|;|&&|\|\|", text) if not command.lstrip().startswith("#")]


@cache_by_text
def list_login_commands(script: str) -> list[str]:
    """Return the commands that log in, connect or decrypt, except logins at registries and known platforms."""
    commands = (command for command in _split_commands(script) if any(map(_is_login, command.split("|"))))
    return [command for command in commands if not PACKAGE_LOGIN.search(command)]


def list_key_imports(script: str, steps: Iterable[str]) -> list[str]:
    """Return the commands that import a GnuPG key, if a script or action in `steps` decrypts. Other keys only sign."""
    commands = list(filter(_IMPORTS_KEY.search, _split_commands(script))) if "--import" in script else []
    return commands if commands and any("sops" in text or DECRYPTS.search(text) for text in steps) else []


@cache_by_text
def _is_login(command: str) -> bool:
    command = _LAUNCHER.sub("", command, count=1)
    program = command.partition(" ")[0]
    if program in _WITHOUT_LOGIN or "test" in program or _ASSIGNMENT.match(command):
        return False
    if DECRYPTS.search(command) or " --vault-pass" in command:
        return True
    is_login = _LOGIN_COMMAND.match(command) is not None or (program.isalpha() and names_secret_manager(program))
    return is_login and may_deploy_with(program) and platform_of_tool(program) in {"", "cloudflare"}


def is_login_action(name: str, *, is_unknown: bool) -> bool:
    """Return whether an action is named like a login, or only after a vendor that is not known to be harmless."""
    is_vendor = _VENDOR_ACTION.fullmatch(name) and (is_unknown or re.search(_CONNECTION, name))
    return bool(is_vendor or _LOGIN_ACTION.search(name) or names_secret_manager(name)) and may_deploy_with(name)


def is_key_of_action(secret: Received) -> bool:
    """Return whether a login action receives a secret as its key."""
    is_key = names_key(secret.variable) and not gives_no_access(secret.variable, secret.variable)
    is_for_github = secret.variable == "token" and gives_no_access(secret.name)
    return secret.origin == "step" and is_key and not (is_for_github or _is_unrelated(secret))


def is_key_of_command(secret: Received, command: str) -> bool:
    """Return whether a login reads a secret: as an argument, from a file, or from a variable with the program's name."""
    if _IMPORTS_KEY.search(command):
        is_for_other_use = _is_unrelated(secret) or "SIGN" in secret.name.upper()
        return not is_for_other_use and bool(_list_options(secret, command))
    if _is_unrelated(secret) or (gives_no_access(secret.name, secret.variable) and not names_key(secret.name)):
        return False
    if options := _list_options(secret, command):
        return any(option in {"", "k", "p"} or names_key(option.removesuffix("-file")) for option in options)
    if secret.origin == "step" and secret.usage.lstrip().startswith(("PrivateKey", "PresharedKey")):
        return True  # a line in the configuration of WireGuard
    program = _LAUNCHER.sub("", command, count=1).partition(" ")[0]
    return secret.variable.startswith(f"{normalize(program)}_") and names_key(secret.variable)


def _is_unrelated(secret: Received) -> bool:
    return is_harmless(secret.name) or names_other_environment(secret.name)


def names_key_parameter(name: str) -> bool:
    """Return whether an option or input is for the key of the tool itself, unlike `--stripe-key`."""
    return _KEY_PARAMETER.fullmatch(normalize(name)) is not None


def list_tool_options(secret: Received, tool: str, script: str) -> list[str]:
    """Return the options with which a tool receives a secret or its file. `-p` of a login is returned as `token`."""
    text = script if WRITTEN_FILE.search(secret.usage) else secret.usage
    program = rf"(?<![\w-]){re.escape(tool)}\b"
    return [
        "token" if option in {"p", "password"} and f"{tool} login" in command else option
        for command in _split_commands(text)
        if tool in command and re.search(program, command)
        for option in _list_options(secret, command)
    ]


def _list_options(secret: Received, command: str) -> list[str]:
    """Return the option before each argument that contains a secret or names its file, "" for other arguments."""
    own = _split_commands(secret.usage)
    names = {secret.name, secret.variable, secret.reference}
    paths = (path for each in own if _has_name(each, names) for path in WRITTEN_FILE.findall(each))
    files = set(map(_find_file_name, paths)) - {"", ".env"}
    arguments = _ARGUMENT.findall(command.partition(" >")[0])
    return [option for option, value in arguments if _has_name(value, names) or _find_file_name(value) in files]


def _has_name(text: str, names: set[str]) -> bool:
    return not names.isdisjoint(re.findall(r"\$\{?(\w+)", text))


def _find_file_name(path: str) -> str:
    return path.strip("\"'").rpartition("/")[2].removesuffix(".conf")
