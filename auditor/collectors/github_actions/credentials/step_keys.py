"""Select the credentials with which one step of a GitHub Actions job logs in to the system that it changes.

A step often receives many secrets, but logs in with only one of them. In this step, `KUBECONFIG` is the `key`, and the
password of the application is only a `secret`. A cloud role that the job assumes with its OIDC token is a `role`.

    run: helm upgrade shop ./chart --set "password=$DB_PASSWORD"
    env: {KUBECONFIG: "${{ secrets.KUBECONFIG }}", DB_PASSWORD: "${{ secrets.DB_PASSWORD }}"}

`list_credentials` takes the change (`Touch`) and the secrets and logins that are available to its step (`Reach`):

1. Ignore the secrets that give no access.
2. Find the keys that the tool reads itself.
3. Unless one of them is for the platform of the tool, add the keys and roles of the earlier logins.
4. Add the keys that are still missing, for example for a database. If nothing shows a key, guess it from names.
5. Remove the keys of applications and of other environments.
6. List the remaining secrets.

A *platform* is the service that accepts a key, such as `aws`, `kubernetes` or `ssh`, and "" if it is unknown. A change is
`unread` if its command is not understood. `Touch.credential` is the secret that the evaluation of the command has found.
`Received.origin` shows how a secret gets to the step: `step`, `job`, `workflow`, or `earlier` if an earlier step stored it.
"""

import re

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.context import Login
from auditor.analysis.vocabulary import secrets as secret_names
from auditor.analysis.vocabulary.secrets import is_for_git_host, is_for_infrastructure, is_harmless, may_be_deploy_hook
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.github_actions.credentials import secret_purposes as purposes
from auditor.collectors.github_actions.credentials.chained_roles import list_current_chain
from auditor.collectors.github_actions.credentials.guessed_keys import guess_keys
from auditor.collectors.github_actions.credentials.key_uses import Received
from auditor.collectors.github_actions.credentials.runner_credentials import Runner, names_deployment_key
from auditor.collectors.github_actions.credentials.secret_purposes import CLOUDS, LARGE_CLOUDS, OPTION_VALUE, as_key
from auditor.collectors.github_actions.credentials.step_credentials import Reach
from auditor.model.facts.actions import Credential, Touch

_WITHOUT_VARIABLES = frozenset({"aws", "az", "flyctl", "fly", "gcloud", "helm", "kubectl", "rsync", "scp", "ssh"})
"""Tools that read no variables other than their own."""
_SERVER_LOGIN = re.compile(r"(?i)BECOME|ROOT_PASS|SUDO")
"""Passwords with which a script gains privileges on a server."""
_STORAGE_OPTION = re.compile(rf"\s--(?:account-key|connection-string|sas-token){OPTION_VALUE}")
_STORAGE_VARIABLES = "AZURE_STORAGE_CONNECTION_STRING AZURE_STORAGE_KEY AZURE_STORAGE_SAS_TOKEN"
"""The variables that `az storage` reads if it has none of these options."""


class _Step(Struct, frozen=True):
    """A step that makes a change, in one variant of its job."""

    touch: Touch
    reach: Reach
    runner: Runner
    platform: str
    """The platform of the tool."""
    secrets: list[Received]
    """The secrets in `reach` that may give access."""


def list_credentials(touch: Touch, reach: Reach, runner: Runner) -> list[Credential]:
    """Return the keys, roles and other secrets of one step, in this order. A name can occur several times."""
    platform = secret_names.platform_of_tool(touch.tool)
    step = _Step(touch, reach, runner, platform, _select_secrets(touch, reach))

    argument_keys = [
        as_key(secret, platform) for secret in step.secrets if purposes.is_key_argument(secret, touch, reach.text)
    ]
    keys = _list_read_keys(step)
    if platform or reach.logins:
        keys += argument_keys

    platform_keys = [key for key in keys if platform and key.platform == platform]
    has_platform_key = bool(platform_keys)
    if has_platform_key:  # the tool then does not use the logins of earlier steps
        keys, logins = platform_keys, []
    else:
        logins = _list_last_logins(reach)
        keys = _combine_with_logins(step, keys, logins)
    if touch.tool == "az":
        keys += _list_storage_keys(step.secrets, reach.script or reach.text)
    if any(map(has_fetched_key, logins)):  # a stored key can have fetched the key of this login
        keys += [as_key(secret) for secret in step.secrets if purposes.is_stored_key(secret)]

    roles = _list_roles(step, logins, has_platform_key=has_platform_key)
    uses_identity = runner.has_identity and any(
        login.method == "identity" and not is_at_other_cloud(login, platform) for login in logins
    )
    keys += _list_missing_keys(step, keys, has_platform_key=has_platform_key, uses_identity=uses_identity)
    keys = _remove_unused_keys(step, [*keys, *argument_keys, *_list_input_keys(step)])
    keys += _list_decryption_keys(reach)

    others = _list_other_secrets(step, has_login=bool(keys or roles), uses_identity=uses_identity)
    return [*keys, *roles, *others]


def has_fetched_key(login: Login) -> bool:
    """Return whether a login uses a key that is not a secret of the workflow, but the result of an earlier step."""
    return login.method == "secret" and not login.secret


def is_at_other_cloud(login: Login, platform: str) -> bool:
    """Return whether a login and a platform are different ones of AWS, Azure and Google Cloud."""
    return login.platform != platform and {login.platform, platform} <= LARGE_CLOUDS


def _select_secrets(touch: Touch, reach: Reach) -> list[Received]:
    """Return the secrets that may give access, and that the tool can read."""
    is_deployment_key = touch.verb == "deploy" and (may_be_deploy_hook(touch.credential) or _has_vendor_token(touch))
    key_name = touch.credential if is_deployment_key else ""
    secrets = [
        secret
        for secret in reach.secrets
        if purposes.may_give_access(secret)
        or secret.name == key_name
        or purposes.is_used_as_key(secret, touch, reach.text)
    ]
    if touch.tool == "nais":  # the other variables of the workflow are not for its action
        return [secret for secret in secrets if secret.origin != "workflow" or secret.variable in {"APIKEY", "VAR"}]
    if touch.tool == "curl":  # it reads no variables, and the address alone can start a deployment
        if passed := [secret for secret in secrets if secret.origin in {"step", "earlier"}]:
            return passed
        return [secret for secret in reach.secrets if secret.name == touch.credential and not is_harmless(secret.name)]
    return secrets


def _has_vendor_token(touch: Touch) -> bool:
    """Return whether a tool deploys with a personal access token (`TOOL_PAT`) that is not named after GitHub."""
    vendor, _, rest = touch.credential.lower().partition("_")
    return "pat" in rest.split("_") and vendor == re.split(r"\W", touch.tool.lower())[0] and not is_for_git_host(vendor)


def _list_read_keys(step: _Step) -> list[Credential]:
    """Return the keys that the tool finds in its variables and files."""
    touch, platform, logins = step.touch, step.platform, step.reach.logins
    has_aws_login = any(login.platform == "aws" for login in logins)
    keys = []
    for secret in step.secrets:
        is_license = has_aws_login and secret.variable == "SERVERLESS_ACCESS_KEY"
        if not is_license and purposes.is_read_by(secret, touch, platform):
            keys.append(as_key(secret))
    if logins and touch.verb != "migrate":  # a login at a cloud does not replace the key of the tool
        keys += [as_key(secret, platform) for secret in step.secrets if purposes.is_tool_login(secret, touch, platform)]
    return keys


def _list_last_logins(reach: Reach) -> list[Login]:
    """Return the logins that are in effect. A login with a key or role replaces an earlier one at the same platform."""
    last_by_platform: dict[str, Login] = {}
    others = []
    for login in reach.logins:
        if login.secret or login.cloud is not None:
            last_by_platform[_platform_of(login)] = login
        else:
            others.append(login)
    return [*last_by_platform.values(), *others]


def _platform_of(login: Login) -> str:
    return login.platform or secret_names.platform_of_name(login.secret)


def _combine_with_logins(step: _Step, keys: list[Credential], logins: list[Login]) -> list[Credential]:
    """Return the keys of a step, followed by those of the logins."""
    if logins and (step.platform or step.touch.unread):  # the keys of other clouds are for the application
        other_clouds = LARGE_CLOUDS.difference(map(_platform_of, logins))
        keys = [key for key in keys if key.platform not in other_clouds]
    login_keys = [
        Credential(kind="key", name=login.secret, platform=_platform_of(login), at=login.at)
        for login in logins
        if login.secret
    ]
    return keys + login_keys


def _list_storage_keys(secrets: list[Received], script: str) -> list[Credential]:
    """Return the keys that `az storage` prefers to the login of the job. Other commands still use this login."""
    values = []
    for command in script.replace("\\\n", " ").splitlines():
        if "az storage " in command and "--auth-mode login" not in command.replace("=", " "):
            values += _STORAGE_OPTION.findall(command) or [_STORAGE_VARIABLES]
    storage_keys = (secret for secret in secrets if purposes.is_among(secret, values))
    return [replace(as_key(secret), platform="azure storage") for secret in storage_keys]


def _list_roles(step: _Step, logins: list[Login], *, has_platform_key: bool) -> list[Credential]:
    """Return the roles of the logins, followed by the roles that the job has assumed with another role or a key."""
    roles = []
    if step.runner.has_identity:
        clouds = (login.cloud for login in logins if login.cloud is not None)
        roles = [Credential(kind="role", name=cloud.role, at=cloud.at) for cloud in clouds if cloud.role]
    # The tool of a large cloud uses only the sessions of this cloud. Other tools can use those of any cloud.
    may_need_cloud = bool(logins) or (step.platform in {"", "kubernetes"} and not has_platform_key)
    uses_any_cloud = step.platform not in LARGE_CLOUDS and may_need_cloud
    sessions = (login for login in step.reach.sessions if uses_any_cloud or login.platform == step.platform)
    return [*roles, *list_current_chain(sessions, step.touch.at)]


def _list_missing_keys(
    step: _Step, keys: list[Credential], *, has_platform_key: bool, uses_identity: bool
) -> list[Credential]:
    """Return the keys that a step needs in addition to `keys`. `uses_identity`: it can use an OIDC login."""
    touch, platform, secrets = step.touch, step.platform, step.secrets
    if touch.verb == "migrate":
        return _list_migration_keys(step, uses_identity=uses_identity)
    if uses_identity and platform in {"", "kubernetes", *CLOUDS}:
        if platform:  # the role is enough for this tool
            return []
        return [as_key(secret) for secret in secrets if purposes.is_passed_as_key(secret, touch)]
    if all(key.platform == secret_names.DATABASE for key in keys):  # also if there is no key so far
        return guess_keys(secrets, touch, step.reach, step.runner)
    if platform in {"ssh", *secret_names.HOSTS} and not has_platform_key:  # the key of a cloud is not enough for it
        candidates = [secret for secret in secrets if secret.name == touch.credential or purposes.is_stored_key(secret)]
        return guess_keys(candidates, touch, step.reach, step.runner)
    return []


def _list_migration_keys(step: _Step, *, uses_identity: bool) -> list[Credential]:
    """Return the keys for a database, or else those of a secret manager. Add the access token of the migration tool."""
    keys = _list_database_keys(step.secrets, step.touch)
    if not keys and not uses_identity:
        stored_keys = filter(purposes.is_stored_key, step.secrets)
        keys = [as_key(secret) for secret in stored_keys if purposes.is_manager_key(secret)]
    token_variable = f"{step.touch.tool.upper()}_ACCESS_TOKEN"
    return keys + [as_key(secret) for secret in step.secrets if secret.variable.upper() == token_variable]


def _list_database_keys(secrets: list[Received], touch: Touch) -> list[Credential]:
    """Return the passwords with which a migration logs in, the URLs that contain them, or the token of a host."""
    names_login = secret_names.names_database_login
    logins = [secret for secret in secrets if names_login(secret.variable) or names_login(secret.name)]
    if not logins:
        logins = [secret for secret in secrets if secret.name == touch.credential and secret.origin == "step"]
    keys = []
    for secret in logins:
        if names_other_environment(secret.name):
            continue
        if secret_names.platform_of_variable(secret.variable) in secret_names.HOSTS:
            keys.append(as_key(secret))
        else:
            keys.append(Credential(kind="key", name=secret.name, platform=secret_names.DATABASE, at=secret.at))
    return keys


def _list_input_keys(step: _Step) -> list[Credential]:
    """Return the keys in the inputs of the step's action."""
    return [as_key(secret, step.platform) for secret in step.secrets if purposes.is_login_input(secret)]


def _remove_unused_keys(step: _Step, keys: list[Credential]) -> list[Credential]:
    """Return the keys without those of applications and of other environments, as long as another key remains."""
    application_secrets = _list_application_secrets(step.secrets)
    if remaining := [key for key in keys if not (key.platform == "ssh" and key.name in application_secrets)]:
        keys = remaining
    # A key such as `STAGING_KEY` does not count if there is another key for the same platform.
    covered_platforms = {key.platform for key in keys if not names_other_environment(key.name)}
    return [key for key in keys if not (names_other_environment(key.name) and key.platform in covered_platforms)]


def _list_application_secrets(secrets: list[Received]) -> set[str]:
    """Return the secrets that SSH actions only pass to a server, except those for servers, clouds and databases."""
    names = {secret.name for secret in secrets if secret.is_forwarded}
    names -= {secret.name for secret in secrets if not secret.is_forwarded and secret.origin in {"step", "earlier"}}
    return {
        name
        for name in names
        if not (_SERVER_LOGIN.search(name) or is_for_infrastructure(name) or secret_names.names_database_login(name))
    }


def _list_decryption_keys(reach: Reach) -> list[Credential]:
    """Return the keys of the logins with which the job has decrypted files since its previous change."""
    return [
        Credential(kind="key", name=login.secret, platform=login.platform, at=login.at)
        for login in reach.decrypting
        if login.secret and not names_other_environment(login.secret)
    ]


def _list_other_secrets(step: _Step, *, has_login: bool, uses_identity: bool) -> list[Credential]:
    """Return the secrets of a step with the kind `secret`. The keys are among them, and the caller prefers those."""
    ignores_variables = has_login and step.touch.tool in _WITHOUT_VARIABLES
    possible_keys = _list_download_keys(step.reach) if step.touch.unread and uses_identity else set()
    credentials = []
    for secret in step.secrets:
        is_ignored = ignores_variables and secret.origin == "workflow"
        if is_ignored or names_other_environment(secret.name) or secret.is_identifier():
            continue
        if secret.name in possible_keys:
            platform = secret_names.POSSIBLE_KEY
        elif purposes.is_manager_key(secret):
            platform = secret_names.SECRET_MANAGER
        else:
            platform = ""
        credentials.append(Credential(kind="secret", name=secret.name, platform=platform, at=secret.at))
    return credentials


def _list_download_keys(reach: Reach) -> set[str]:
    """Return the SSH keys of earlier steps that may only download code, because the step shows no server."""
    texts = [reach.text, *(f"{secret.name} {secret.variable}" for secret in reach.secrets)]
    if "HOST" in " ".join(texts).upper():
        return set()
    ssh_keys = (secret for secret in reach.secrets if secret.origin == "earlier" and as_key(secret).platform == "ssh")
    return {secret.name for secret in ssh_keys if not names_deployment_key(secret.name)}
