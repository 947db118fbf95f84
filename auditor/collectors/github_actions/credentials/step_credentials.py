"""Track the secrets and logins that reach each step of a job."""

import re
from collections.abc import Iterator
from typing import Literal

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions, JobContext, Login
from auditor.analysis.vocabulary.secrets import (
    gives_no_access,
    is_for_infrastructure,
    names_key,
    names_secret_manager,
    platform_of_tool,
)
from auditor.collectors.github_actions.credentials import key_uses
from auditor.collectors.github_actions.credentials.chained_roles import list_script_logins
from auditor.collectors.github_actions.credentials.cloud_logins import list_passed_roles, list_provider_roles
from auditor.collectors.github_actions.credentials.key_uses import Received
from auditor.collectors.github_actions.credentials.kubeconfigs import Kubeconfig
from auditor.collectors.github_actions.credentials.registry_keys import MAX_LOGINS, RegistryLogin, list_registry_logins
from auditor.collectors.github_actions.credentials.secrets import find_secrets
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import Touch
from auditor.model.facts.federation import CloudLogin
from auditor.model.facts.machines import AccountUse
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.text_cache import cache_by_text

# Commands that keep a value for later steps: in a file, an agent or the configuration of a tool.
_STORES = re.compile(r">\s*(?!&|/dev/null)\S|\b(?:tee|ssh-add|log-?in|auth|config|configure)\b")
# Actions that do so.
_STORING_ACTION = re.compile(
    r"log-?in|auth|credential|ssh|kube|k8s|context|secret|vault|setup|config|file|env|doctl|crypt|sops", re.IGNORECASE
)
# A redirection after a quoted text with several lines, such as a program of `jq`.
_STORES_AFTER_QUOTE = re.compile(r"(?m)^[^'\n]*' *>>? *(?![&>]|/dev/null)\S")
_LOGIN_ACTION = re.compile(
    r"(?i)/.*(?:log-?in|auth|assume|cred|oidc|kubeconfig|(?:configure|setup)-(?:aws|az|gc)|(?:aws|azure|gcp)-setup)"
)
_ECR_LOGIN = re.compile(r"ecr[ -](?:get-)?login")
_REMOTE_COMMAND = re.compile(r"\s*ssh\s")
_SSH_LOGIN = re.compile(r"(?i)(?:ssh[_-]?)?(?:(?:private[_-]?)?key|pass(?:word)?)")
_REMOTE_INPUTS = frozenset({"command", "envs", "script"})
_VARIABLE_NAME = re.compile(r"\$\{?(\w+)")
_SELECTOR = re.compile(r"secrets\[\s*env\.(\w+)")
"""A variable that contains only the name of a secret."""
_ORIGINS: dict[int, Literal["step", "job", "workflow"]] = {0: "workflow", 1: "job"}
"""The number of layers around a layer of `env` -> where it is written."""
_EXPRESSION = re.compile(r"\$\{\{.*?\}\}")


class Reach(Struct, frozen=True):
    """The credentials that reach a step."""

    secrets: tuple[Received, ...] = ()
    logins: tuple[Login, ...] = ()
    """The logins at clouds and clusters so far."""
    text: str = ""
    """The script or the name of the action."""
    sessions: tuple[Login, ...] = ()
    """The logins so far in their order, with the roles that scripts assume."""
    script: str = ""
    """The script that an action receives as an input."""
    decrypting: tuple[Login, ...] = ()
    """The logins with which the job has decrypted files since its previous change."""
    login_keys: tuple[Received, ...] = ()
    """The keys of the other logins, connections and decryptions so far."""
    title: str = ""
    """The name of the step."""


class StepCredentials(Struct):
    """The credentials of the steps that have effects."""

    accounts: list[AccountUse] = []
    """The credentials for GitHub, with their uses."""
    registries: list[RegistryLogin] = []
    """The logins at container registries, of all variants."""
    merge_keys: list[str] = []
    """The stored tokens with which the job merges pull requests."""
    script_logins: list[Login] = []
    """The roles that scripts assume, of all variants."""
    _sessions: list[Login] = []
    _login_keys: tuple[Received, ...] = ()
    _decrypting: tuple[Login, ...] = ()
    _last_roles: list[Login] = []
    """The roles that the current script assumes after its last effect."""
    _kubeconfig: Kubeconfig = field(default_factory=Kubeconfig)
    _stored: dict[tuple[str, str, str, bool], Received] = {}
    """The secrets that earlier steps have kept. Of those that differ only in their location, the first one counts."""
    _planned: list[Received] = []
    """The variables that a saved Terraform plan contains."""
    _first_login: int = 0
    _by_touch: dict[At, dict[int, tuple[Touch, Reach]]] = {}
    """The location and `id` of a change -> the change and what reaches it."""
    _by_command: dict[At, dict[int, Reach]] = {}
    """The location of an unknown command -> what reaches it in each variant."""
    _variant: int = 0

    def start_variant(self, actions: Actions) -> None:
        """Forget what the steps of the previous variant have stored."""
        self._stored, self._planned, self._first_login = {}, [], len(actions.logins)
        self._sessions, self._decrypting, self._login_keys, self._kubeconfig = [], (), (), Kubeconfig()
        self._variant += 1

    def add_script(self, commands: list[Command], context: JobContext, *, is_optional: bool) -> None:
        """Record the commands that change the role or the kubeconfig of the job, or decrypt files with its login."""
        self._kubeconfig.run_script(commands, context, is_optional=is_optional)
        for tool in dict.fromkeys(each.name for each in commands if tuple(each.words[1:3]) == ("kms", "decrypt")):
            usable = [login for login in self._sessions if login.platform and login.platform == platform_of_tool(tool)]
            self._decrypting += tuple(usable[-1:])
        if logins := list(list_script_logins(commands)):
            places = {each.at for each in context.actions.touches}
            places |= {each.at for each in context.actions.unknown_effects}
            last = max((index for index, each in enumerate(commands) if each.at in places), default=len(commands))
            self.script_logins += logins
            self._sessions += list_script_logins(commands[: last + 1])
            self._last_roles = list(list_script_logins(commands[last + 1 :]))

    def add(
        self, step: Step, lookup: Lookup, actions: Actions, before: tuple[int, int, int], *, is_optional: bool
    ) -> None:
        """Record an evaluated step. `before`: the result of `count_effects` before the step. `is_optional`: it
        belongs to a composite action that may not run."""
        touches, unknown = actions.touches[before[0] :], actions.unknown_effects[before[1] :]
        own_logins, text = actions.logins[before[2] :], _describe_step(step)
        if "gh pr merge" in text and "--auto" not in text:
            received = _list_received(step, lookup, text)
            self.merge_keys += [item.name for item in received if item.variable in {"GH_TOKEN", "GITHUB_TOKEN"}]

        # Follow the logins, which also apply to later steps.
        new = [login for login in own_logins if all(login is not each for each in self._sessions)]
        sessions = (*self._sessions, *new)
        self._sessions = [login for login in (*sessions, *self._last_roles) if not login.is_for_step]
        self._last_roles = []
        if step.uses is not None:
            logs_in = any(login.target == "cluster" and not login.is_optional for login in new) and not is_optional
            settings = _list_cluster_settings(step, lookup, has_effects=bool(touches or unknown))
            self._kubeconfig.run_action(settings, logs_in=logs_in)
        replaced = self._kubeconfig.finish_step(has_unknown_command=bool(unknown))
        if step.run is not None or not (touches or own_logins):
            self._add_login_keys(step, lookup, text, is_unknown=bool(unknown))
        may_store = _may_store(step, text)
        if not (touches or unknown or may_store):
            return

        own = _mark_forwarded(list(_list_received(step, lookup, text)), step, text)
        self._add_registries(step, lookup, text, actions, new)
        if any(touch.tool in {"pulumi", "terraform"} for touch in touches):  # their providers log in themselves
            self._add_roles(list_provider_roles(lookup), actions)
        elif step.uses and any(each.at == step.uses.at for each in unknown) and not any(map(_is_key_input, own)):
            # The `role` of a Lambda function is its execution role.
            inputs = {key: value for key, value in step.inputs.items() if key != "role" or "lambda" not in text.lower()}
            self._add_roles(list_passed_roles(inputs, lookup), actions, is_for_step=not _LOGIN_ACTION.search(text))

        # Record what reaches the effects of the step.
        secrets, logins = self._list_secrets(own, touches, replaced), self._list_logins(actions, before[2])
        script = next((value.text for key, value in step.inputs.items() if key.lower().endswith("script")), "")
        reach = Reach(secrets, logins, text, sessions, script, self._decrypting, self._login_keys, step.name)
        for touch in touches:  # the steps of a composite action were added before it
            self._by_touch.setdefault(touch.at, {}).setdefault(id(touch), (touch, reach))
        for effect in unknown:
            self._by_command.setdefault(effect.at, {}).setdefault(self._variant, reach)

        # Keep what later steps can use.
        self._follow_changes(own, touches)
        if may_store and not own_logins:  # of a known login, only its key remains
            self._store(secret for secret in own if _is_stored(secret, step))
        elif unknown and step.uses is not None:  # an unknown action can log in for later steps
            self._store(secret for secret in own if secret.origin == "step" and _is_for_infrastructure(secret))

    def _list_secrets(self, own: list[Received], touches: list[Touch], replaced: set[str]) -> tuple[Received, ...]:
        """Return the secrets that a step can use for its changes. `replaced`: those of an overwritten kubeconfig."""
        uses_kubeconfig = all(touch.tool in {"helm", "kubectl"} for touch in touches)
        stored = (secret for secret in self._stored.values() if not (uses_kubeconfig and secret.name in replaced))
        planned = self._planned if any(touch.tool == "terraform" for touch in touches) else ()
        return (*own, *stored, *planned)

    def _list_logins(self, actions: Actions, first_own: int) -> tuple[Login, ...]:
        """Return the logins at clouds and clusters that a step can use. `first_own`: the index of its own first one."""
        earlier = [login for login in actions.logins[self._first_login : first_own] if not login.is_for_step]
        return tuple(login for login in (*earlier, *actions.logins[first_own:]) if login.target != "registry")

    def _follow_changes(self, own: list[Received], touches: list[Touch]) -> None:
        """Forget the decryptions that a change has used, and keep the variables that a Terraform plan saves."""
        if any(touch.verb != "observe" for touch in touches):
            self._decrypting = ()
        if {touch.verb for touch in touches if touch.tool == "terraform"} == {"observe"}:
            variables = (secret for secret in own if secret.variable.startswith("TF_VAR_") or "-var" in secret.usage)
            self._planned = [secret for secret in variables if secret.origin == "step"] or self._planned

    def _add_registries(self, step: Step, lookup: Lookup, text: str, actions: Actions, new: list[Login]) -> None:
        """Record the logins of a step at registries and clouds. `new`: the logins that it added to `actions`."""
        cloud_key = next((login.secret for login in reversed(actions.logins) if login.platform == "aws"), "")
        registries = list_registry_logins(step, lookup, cloud_key if _ECR_LOGIN.search(text) else "")
        clouds = (RegistryLogin("", login.secret, cloud=login.platform) for login in new if login.platform)
        self.registries = list(dict.fromkeys([*self.registries, *registries, *clouds]))[:MAX_LOGINS]

    def _add_login_keys(self, step: Step, lookup: Lookup, text: str, *, is_unknown: bool) -> None:
        """Record the secrets with which an action or script logs in."""
        if step.run is None and key_uses.is_login_action(text, is_unknown=is_unknown):
            self._login_keys += tuple(filter(key_uses.is_key_of_action, _list_received(step, lookup, text)))
        elif step.run is not None and (commands := _list_key_commands(text, lookup)[:MAX_LOGINS]):
            known = {secret.name for secret in self._login_keys}
            self._login_keys += tuple(
                secret
                for secret in (*_list_received(step, lookup, text), *self._stored.values())
                if secret.name not in known and any(key_uses.is_key_of_command(secret, each) for each in commands)
            )

    def _store(self, secrets: Iterator[Received]) -> None:
        for secret in secrets:
            key = (secret.name, secret.variable, secret.usage, secret.is_input)
            self._stored.setdefault(key, replace(secret, origin="earlier"))

    def _add_roles(self, roles: Iterator[CloudLogin], actions: Actions, *, is_for_step: bool = False) -> None:
        """Record logins with an OIDC token. After another login at the same cloud, the step can use that instead."""
        for role in roles:
            if all(login.is_for_step or login.platform != role.cloud for login in actions.logins[self._first_login :]):
                actions.logins.append(Login("cloud", "identity", "", role.at, role, role.cloud, is_for_step))

    def list_stored(self) -> set[str]:
        """Return the names of the secrets that the steps so far have kept for later ones."""
        return {secret.name for secret in self._stored.values()}

    def find(self, touch: Touch) -> list[Reach]:
        """Return what reaches the steps that make a change. Steps that call the same script differ in their target."""
        same_line = self._by_touch.get(touch.at, {}).values()
        same_target = [reach for other, reach in same_line if _target(other) == _target(touch)]
        if reaches := same_target or [reach for _, reach in same_line]:
            return reaches
        commands = [self._by_command[touch.at]] if touch.at in self._by_command else self._by_command.values()
        return [reach for variants in commands for reach in variants.values()]


def count_effects(actions: Actions) -> tuple[int, int, int]:
    """Return the number of changes, unknown commands and logins."""
    return len(actions.touches), len(actions.unknown_effects), len(actions.logins)


def _describe_step(step: Step) -> str:
    """Return the script of a step, or the name of its action."""
    if step.run is not None:
        return step.run.text
    return step.uses.text.partition("@")[0] if step.uses else ""


def _list_cluster_settings(step: Step, lookup: Lookup, *, has_effects: bool) -> list[str]:
    """Return the inputs and variables with which an action can select another kubeconfig or context."""
    inputs = [*step.inputs, *(value.text for value in step.inputs.values())] if has_effects else []
    return [*inputs, *("KUBECONFIG=" for layer in lookup.env if "KUBECONFIG" in layer)]


def _may_store(step: Step, text: str) -> bool:
    """Return whether a step can keep a secret for later steps."""
    is_storing = _is_storing_script(text) if step.run is not None else _is_storing_action(text)
    return is_storing or _installs_tool(step, text)


@cache_by_text
def _is_storing_script(script: str) -> bool:
    return bool(_STORES.search(script) or key_uses.DECRYPTS.search(script))


@cache_by_text
def _is_storing_action(name: str) -> bool:
    return bool(_STORING_ACTION.search(name) or key_uses.DECRYPTS.search(name) or names_secret_manager(name))


def _list_key_commands(script: str, lookup: Lookup) -> list[str]:
    """Return the commands of a script that log in, connect, decrypt or import a key for decryption."""
    steps = (text.text for step in lookup.node.job.steps for text in (step.run, step.uses) if text is not None)
    return [*key_uses.list_login_commands(script), *key_uses.list_key_imports(script, steps)]


def _installs_tool(step: Step, action: str) -> bool:
    """Return whether an action has an input such as `TOOL-version` for the tool in its name. It then also logs in."""
    return any(key.endswith(("-version", "_version")) and key[: -len("-version")] in action for key in step.inputs)


def _is_key_input(secret: Received) -> bool:
    return secret.is_input and names_key(secret.variable) and not gives_no_access(secret.name, secret.variable)


def _is_for_infrastructure(secret: Received) -> bool:
    return is_for_infrastructure(secret.name) or (_is_key_input(secret) and is_for_infrastructure(secret.variable))


def _target(touch: Touch) -> tuple[str, ...]:
    return touch.namespace or "", touch.cluster, touch.environment, touch.name


def _list_received(step: Step, lookup: Lookup, text: str) -> Iterator[Received]:
    """Yield the secrets in the inputs, the script and the variables of a step."""
    for key, value in step.inputs.items():
        for line in value.text.splitlines() if "${{" in value.text else ():  # such as a list of `NAME=VALUE`
            variable = re.match(r"[\s-]*([\w-]+)\s*[=:]", line)
            is_continued = "${{" in line and "}}" not in line  # the expression ends in a later line
            for name in find_secrets(value.text if is_continued else line, lookup):
                yield Received(name, variable[1] if variable else key, "step", text, value.at, not variable)
    lines = text.replace("\\\n", " ").splitlines() if step.run is not None else []
    for line in lines if "${{" in text else ():
        for match in _EXPRESSION.finditer(line):
            for name in find_secrets(match[0], lookup):
                variable = re.search(r"([\w-]+)=[\"']?$", line[: match.start()][-100:])
                reference = match[0].strip("${} ").partition(".")[2].replace("-", "_")
                yield Received(name, variable[1] if variable else "", "step", line, step.at, reference=reference)
    yield from _list_in_variables(step, lookup, text, lines)


def _list_in_variables(step: Step, lookup: Lookup, text: str, lines: list[str]) -> Iterator[Received]:
    """Yield the secrets in `env` of the step, its job and its workflow. `lines`: those of its script."""
    skipped = {name for value in (*step.inputs.values(), *step.env.values()) for name in _SELECTOR.findall(value.text)}
    skipped -= step.env.keys()
    for depth, layer in enumerate(lookup.env):
        outer = replace(lookup, env=lookup.env[depth + 1 :])
        for key, value in layer.items():
            for name in find_secrets(value.text, outer) if key not in skipped else ():
                usage = "\n".join(line for line in lines if key in line and _uses_variable(line, key))
                origin = "step" if usage else _ORIGINS.get(len(outer.env), "step")
                is_for_action = origin == "step" and not lines
                yield Received(name, key, origin, text if is_for_action else usage, value.at)
        skipped.update(layer)  # an inner variable hides an outer one


def _uses_variable(line: str, name: str) -> bool:
    """Return whether a line contains `$NAME` or `${NAME`."""
    if name.isidentifier():  # this avoids a pattern for each name
        return name in _VARIABLE_NAME.findall(line)
    return re.search(rf"\$\{{?{re.escape(name)}\b", line) is not None


def _mark_forwarded(secrets: list[Received], step: Step, action: str) -> list[Received]:
    """Mark the variables and the secrets in the script of an SSH action, if an input contains its login."""
    if step.uses is None or "ssh" not in action.lower():
        return secrets
    if not any(secret.is_input and _SSH_LOGIN.fullmatch(secret.variable) for secret in secrets):
        return secrets
    settings = {text.at for name, text in step.inputs.items() if name.lower() not in _REMOTE_INPUTS}
    return [secret if secret.at in settings else replace(secret, is_forwarded=True) for secret in secrets]


def _is_stored(secret: Received, step: Step) -> bool:
    """Return whether a step that stores something can store this secret."""
    if secret.origin != "step" or key_uses.PACKAGE_LOGIN.search(secret.usage) or _REMOTE_COMMAND.match(secret.usage):
        return False
    if "ssh" in secret.usage and "script" in step.inputs and secret.at == step.inputs["script"].at:
        return False  # the script runs on a server
    script = step.run.text if step.run is not None else ""
    return (
        not script
        or "<<" in script
        or any(each.search(secret.usage or script) for each in (_STORES, key_uses.DECRYPTS))
        or (secret.usage.count("'") % 2 == 1 and _STORES_AFTER_QUOTE.search(script) is not None)
    )
