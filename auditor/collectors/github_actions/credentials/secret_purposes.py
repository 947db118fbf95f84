"""Recognize the purpose of one secret in a step of a GitHub Actions job, by its name and by how the step uses it.

Each function tests one indication, and `step_keys` combines them. The main difference is between a *key*, with which the
step logs in, and a secret that the step only passes to the application:

    kubectl apply --token "$TOKEN" -f app.yaml        # `is_key_argument`
    helm upgrade shop . --set "password=$PASSWORD"    # `is_deployed_value`

A secret (`Received`) has its `name` in GitHub, the `variable` or input that contains it, and its `usage`, which is the lines
of the script that mention it or the name of the action. Its `origin` is `step`, `job` or `workflow`, or `earlier` if an
earlier step stored it. The `Touch` is the change that the step makes, and is `unread` if its command is not understood.
A *platform* is the service that accepts a key, such as `aws`, `kubernetes` or `ssh`, and "" if it is unknown.
"""

import re

from auditor.analysis.steps.credentials.leaked_secrets import list_login_names
from auditor.analysis.vocabulary import secrets as secret_names
from auditor.analysis.vocabulary.purposes import names_secret_reading
from auditor.analysis.vocabulary.secrets import (
    has_setting_noun,
    is_browser_variable,
    is_for_git_host,
    is_harmless,
    may_be_browser_value,
)
from auditor.collectors.github_actions.credentials.key_uses import Received, list_tool_options, names_key_parameter
from auditor.model.facts.actions import Credential, Touch
from auditor.readers.text.text_cache import cache_by_text

LARGE_CLOUDS = frozenset({"aws", "azure", "gcp"})
"""Platforms whose keys applications use too."""
CLOUDS = LARGE_CLOUDS | {secret_names.OTHER}
"""Platforms whose keys also give access to their clusters."""
OPTION_VALUE = r"""[= ]+["']?(\$\{\{[^}]*|\$\{?\w+)"""
"""Pattern for the value of an option. Its group is the expression or variable with which the value starts."""
_WITH_OTHER_PASSWORDS = frozenset({"docker", "pulumi", "serverless", "terraform"})
"""Tools that use the role of a cloud, and other passwords for registries, licenses or their state."""
_OVER_SSH = frozenset({"docker", "fab", "mina", "pm2"})
"""Tools that can connect with the SSH key of an earlier step."""
_ACTION_NAME = re.compile(r"[\w-]+/[\w./-]+")
_WHOLE_FILE = re.compile(
    r"""(?m)^\s*(?:echo|printf)(?: -\w| ["']%s(?:\\n)?["'])? ["']?\$(?:\{\{[^{}]*\}\}|\{?\w+\}?)["']? *(?:\|[^|>]*)?> *"""
    r"""(?!\S*(?:known_hosts|\.pub|ssh/config))([^\s;>]+)"""
)
"""A command that writes only one value, and its file."""
_DETACHED = re.compile(r"\s*(?:sudo )?(?:docker|podman) run\b[^;|&]*\s(?:-d|--detach)\s")
"""A command that starts a container in the background."""
_DEPLOYED_VALUE = re.compile(
    r"\s--(?:set(?:-json|-literal|-string)?|from-literal|docker-password)[= ]+(?:\$\{\{[^{}]*\}\}|[^\s;|&])+"
)
"""An option of `helm` or `kubectl` whose value goes to the application."""
_REFERENCED = re.compile(r"(?:\$\{?|\b(?:env|secrets)\.)(\w+)")
"""The name of a variable or secret in a script."""
_SSH_PASSWORD = re.compile(rf"sshpass -p{OPTION_VALUE}")
_CLUSTER_KEY = re.compile(
    r"(?i)(?:KUBE|K8S|OPENSHIFT|RANCHER|^CLUSTER)[\w-]{0,40}(?:CONFIG(?!_?MAP)|(?<!MAP_)DATA|TOKEN)"
)
"""The name of a kubeconfig or of a token for a cluster."""
_DECRYPTING_TOOL = re.compile(r"(?i)ANSIBLE_VAULT|SOPS")


def as_key(secret: Received, default_platform: str = "") -> Credential:
    """Return a secret as a key. It gets the default platform unless its variable, usage or name shows a specific one."""
    variable_platform = secret_names.platform_of_variable(secret.variable)
    platform = (
        variable_platform
        or secret_names.platform_of_login(secret.usage)
        or secret_names.platform_of_name(f"{secret.variable}_{secret.name}")
    )
    if default_platform in LARGE_CLOUDS and variable_platform:
        default_platform = ""  # a role of the cloud does not replace the token of another service
    if platform in {"", secret_names.OTHER}:
        platform = default_platform
    return Credential(kind="key", name=secret.name, platform=platform, at=secret.at)


# What the name shows


def may_give_access(secret: Received) -> bool:
    """Return whether a secret can be a key. Settings and the public values of a web application cannot."""
    if is_browser_variable(secret.variable) and may_be_browser_value(secret.name):
        return False
    return is_login_named_like_setting(secret) or not secret_names.gives_no_access(secret.name, secret.variable)


def is_login_named_like_setting(secret: Received) -> bool:
    """Return whether a command uses a secret as a token or password, although its name indicates a setting."""
    return has_setting_noun(secret.name) and bool(list_login_names(secret.usage) & {secret.name, secret.variable})


def is_named_like_key(secret: Received) -> bool:
    """Return whether the name of a secret or of its variable indicates a key, token or password."""
    return secret_names.names_key(secret.name) or secret_names.names_key(secret.variable)


def is_stored_key(secret: Received) -> bool:
    """Return whether an earlier step has kept a key, with which it can have read a secret manager."""
    return secret.origin == "earlier" and is_named_like_key(secret)


def is_named_after(secret: Received, tool: str) -> bool:
    """Return whether a secret is named like the key of a tool. Outside of the step, the name must start with the tool."""
    if tool in _WITH_OTHER_PASSWORDS:
        return False
    word = f"_{tool.upper()}_"
    # With an underscore before the name, the word also matches at its start.
    names = (f"_{name.upper()}" for name in (secret.variable, secret.name) if secret_names.names_key(name))
    if secret.origin == "step":
        return any(word in name for name in names)
    return any(name.startswith(word) for name in names)


def is_manager_key(secret: Received) -> bool:
    """Return whether a secret is a key that reads or decrypts other secrets, by its name or that of its action."""
    names = (secret.name, secret.variable)
    action = secret.usage if _ACTION_NAME.fullmatch(secret.usage) else ""
    is_for_secrets = (
        any(map(secret_names.names_secret_manager, (*names, action)))
        or names_secret_reading(action)
        or any(map(secret_names.names_decryption_key, names))
    )
    return is_for_secrets and is_named_like_key(secret)


def opens_secrets(secret: Received) -> bool:
    """Return whether a step can read other secrets with a secret, and does not pass it to the application."""
    name = secret.variable or secret.name
    is_passed_on = secret.is_forwarded or "=" in secret.usage
    if secret.origin == "workflow" or is_passed_on or not secret_names.names_key(name):
        return False
    return secret_names.names_secret_manager(name) or _DECRYPTING_TOOL.search(name) is not None


# Secrets with which the tool logs in


def is_read_by(secret: Received, touch: Touch, platform: str) -> bool:
    """Return whether a tool of this platform finds the secret where it looks for its key: in a variable or a file."""
    if is_for_container(secret, touch):
        return False
    if variable_platform := secret_names.platform_of_variable(secret.variable):
        opens_cluster = platform == "kubernetes" and variable_platform in CLOUDS
        return touch.verb != "migrate" and (platform in {"", variable_platform} or opens_cluster)
    if is_deployed_value(secret, touch):
        return False

    login_platform = secret_names.platform_of_login(secret.usage)
    if not login_platform:
        return False
    is_ssh_password = login_platform == "ssh" and is_among(secret, _SSH_PASSWORD.findall(secret.usage))
    is_in_effect = login_platform == "kubernetes" or is_ssh_password or secret.origin == "earlier"
    fits_tool = login_platform == platform or (login_platform in CLOUDS and platform in {"", "kubernetes"})
    return is_in_effect and fits_tool


def is_tool_login(secret: Received, touch: Touch, platform: str) -> bool:
    """Return whether a secret is the key of a tool, according to its name or the command that stores it."""
    program = _find_program(touch)
    login_platform = secret_names.platform_of_login(secret.usage)
    if platform in LARGE_CLOUDS:
        return login_platform == platform
    if platform == "kubernetes":
        is_stored = secret.origin == "earlier" or ">" in secret.usage
        return is_stored and any(map(_CLUSTER_KEY.search, (secret.variable, secret.name)))
    if platform:
        return False
    if login_platform == "ssh":
        return secret.origin == "earlier" and program in _OVER_SSH
    return is_named_after(secret, program)


def is_used_as_key(secret: Received, touch: Touch, script: str) -> bool:
    """Return whether a known tool logs in with a key, whatever service its name suggests.

    The key is in an option or input for the login, or in the file from which the tool reads its key.
    """
    platform = secret_names.platform_of_tool(touch.tool)
    if touch.unread or not platform or secret.is_forwarded:
        return False
    if secret.is_input:
        return is_login_input(secret) and secret_names.names_key(secret.name)
    written_files = _WHOLE_FILE.findall(secret.usage)
    if platform in map(secret_names.platform_of_login, written_files):
        return True
    return secret_names.names_key(secret.name) and is_key_argument(secret, touch, script)


def is_key_argument(secret: Received, touch: Touch, script: str) -> bool:
    """Return whether a tool receives a secret in an option for its own key."""
    program = _find_program(touch)
    if touch.verb == "migrate" or program in {"docker", "ssh"} or not secret.usage:
        return False
    platform = secret_names.platform_of_tool(touch.tool)
    options = set(list_tool_options(secret, program, script)) - {"key", "secret"}
    if platform in LARGE_CLOUDS or program in {"helm", *_WITH_OTHER_PASSWORDS}:  # passwords are for their resources
        options = {option for option in options if option.endswith("token")}
    return any(map(names_key_parameter, options)) or ("p" in options and not platform)


def is_passed_as_key(secret: Received, touch: Touch) -> bool:
    """Return whether a step gets a secret for its own login: as the key of an action, or as a deployment key."""
    if secret.origin != "step":
        return False
    if secret.is_input and secret_names.names_key(secret.variable):
        return True
    if touch.tool == "curl" and "curl" in secret.usage and secret_names.names_key(secret.name):
        return True
    if is_named_after(secret, touch.tool):
        return True
    is_for_deployment = secret_names.platform_of_name(f"{secret.variable}_{secret.name}") not in {"", *LARGE_CLOUDS}
    return bool(touch.unread) and is_for_deployment and secret_names.names_key(secret.name)


def is_login_input(secret: Received) -> bool:
    """Return whether the action of a step gets a secret in an input for its key, other than the input `token`."""
    is_action_input = secret.is_input and secret.origin == "step"
    return is_action_input and secret.variable != "token" and names_key_parameter(secret.variable)


def is_git_input(secret: Received) -> bool:
    """Return whether the action of a step gets a secret as its key for GitHub."""
    is_key = secret.is_input and secret.origin == "step" and secret_names.names_key(secret.variable)
    return is_key and is_for_git_host(secret.variable.replace("-", "_")) and not is_harmless(secret.name)


def is_among(secret: Received, arguments: list[str]) -> bool:
    """Return whether one of the arguments mentions a secret or its variable."""
    words = re.findall(r"\w+", " ".join(arguments))
    return secret.name in words or secret.variable in words


def _find_program(touch: Touch) -> str:
    """Return the tool of a change without its subcommand or version."""
    return re.split(r"[ @]", touch.tool)[0]


# Secrets for the application


def is_for_container(secret: Received, touch: Touch) -> bool:
    """Return whether Docker only passes a secret to a container that keeps running."""
    if not touch.unread and touch.tool not in {"docker", "podman"}:
        return False
    env_option = rf"\s(?:-e|--env)[ =][\"']?{re.escape(secret.variable)}="
    lines = secret.usage.splitlines()
    return bool(lines) and all(_DETACHED.match(line) and re.search(env_option, line) for line in lines)


def is_deployed_value(secret: Received, touch: Touch) -> bool:
    """Return whether a step only passes a secret to the application, as a value of a chart or a Kubernetes Secret."""
    if touch.unread or touch.tool not in {"helm", "kubectl"} or secret.origin != "step":
        return False
    return not _list_deployed_values(secret.usage).isdisjoint((secret.name, secret.variable))


@cache_by_text
def _list_deployed_values(usage: str) -> frozenset[str]:
    """Return the secrets and variables that the lines of a script use only in options such as `--set`."""
    options = " ".join(_DEPLOYED_VALUE.findall(usage))
    rest = _DEPLOYED_VALUE.sub(" ", usage)
    return frozenset(_REFERENCED.findall(options)).difference(_REFERENCED.findall(rest))
