"""Find the stored passwords with which a job pushes its images."""

import re
from collections.abc import Iterable, Iterator, Sequence

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.vocabulary.secrets import is_confidential, names_key
from auditor.collectors.github_actions.credentials.secrets import find_secrets
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import Publish
from auditor.readers.text.images import CLOUD_REGISTRIES
from auditor.readers.text.references import split_words

MAX_LOGINS = 20
"""For one job."""
_DOCKER_HUB = "docker.io"
_ACTION = re.compile(r"(?i)docker/login-action@|[^@]*(?:cr|docker|podman|registry)-login")
_COMMAND = re.compile(r"\b(?:buildah|crane auth|docker|oras|podman|regctl registry|skopeo) login\b([^|;&]*)")
_USER = re.compile(r"\s(?:-u|--username)[ =]+(?:\$\{\{[^{}]*\}\}|[^\s;|&])+")
_VARIABLE = re.compile(r"\$\{?(\w+)")
_REFERENCE = re.compile(r"\$[{ ]*(?:env\.|secrets\.|vars\.)?([\w.-]+)[ }]*(?:/|$)")


class RegistryLogin(Struct, frozen=True):
    """A login at a container registry."""

    host: str
    """Empty if the files do not contain it."""
    secret: str
    """The stored password, "" for other credentials."""
    reference: str = ""
    """The name of the variable or secret that contains an unknown host."""
    cloud: str = ""
    """The cloud, for a login that is valid for all of its registries."""


def list_registry_logins(step: Step, lookup: Lookup, cloud_key: str) -> Iterator[RegistryLogin]:
    """Yield the logins of an action or script. `cloud_key`: the secret with which the step requests a password."""
    if step.uses is not None and _ACTION.match(step.uses.text):
        inputs = {key.lower(): text.text for key, text in step.inputs.items()}
        address = lookup.fill(inputs.get("registry") or inputs.get("login-server") or "")
        host = _find_host(address or _DOCKER_HUB) if "password" in inputs else ""
        password = inputs.get("password") or " ".join(text for key, text in inputs.items() if names_key(key))
        yield RegistryLogin(host, _find_password(password, lookup) or cloud_key, _find_reference(address))
    for line in step.run.text.replace("\\\n", " ").splitlines() if step.run is not None else ():
        if "login" in line and (command := _COMMAND.search(line)):
            rest = line.replace(command[1], _USER.sub("", command[1]))
            variables = "".join(f" ${{{{ env.{name} }}}}" for name in _VARIABLE.findall(rest))
            address = _find_operand(split_words(lookup.fill(command[1])))
            yield RegistryLogin(
                _find_host(address or _DOCKER_HUB),
                _find_password(rest + variables, lookup) or cloud_key,
                _find_reference(address),
            )


def _find_password(text: str, lookup: Lookup) -> str:
    return next(filter(is_confidential, find_secrets(text, lookup)), "")


def _find_operand(words: Iterable[str]) -> str:
    """Return the first word that is neither an option nor its value."""
    is_value = False
    for word in words:
        if not is_value and not word.startswith("-"):
            return "" if word.startswith(("<", ">", "2>")) else word
        is_value = not is_value and word in {"-p", "-u", "--password", "--username"}
    return ""


def _find_host(address: str) -> str:
    """Return the host of a registry or image, "" if it depends on an unknown value."""
    host = address.strip().lower().removeprefix("https://").partition("/")[0]
    if "$" in host or not host:
        return ""
    return host if not {".", ":"}.isdisjoint(host) and not host.endswith(f".{_DOCKER_HUB}") else _DOCKER_HUB


def _find_reference(address: str) -> str:
    match = _REFERENCE.match(address)
    return match[1] if match else ""


def add_push_key(publish: Publish, logins: Sequence[RegistryLogin]) -> Publish:
    """Return an image with the password of its registry. Unknown hosts match by their variable, or if a single login
    remains. Without a password, the only login at the cloud of the registry counts."""
    if publish.credential:
        return publish
    host, reference = _find_host(publish.image), _find_reference(publish.image)
    same = [login for login in logins if (host or reference) and (login.host, login.reference) == (host, reference)]
    possible = [login for login in logins if not (login.cloud or (host and login.host))]
    login = same[-1] if same else possible[0] if len(possible) == 1 else None
    if login is not None and login.secret:
        return replace(publish, credential=login.secret)
    address = publish.image.partition("/")[0]
    keys = {each.secret for each in logins if address.endswith(CLOUD_REGISTRIES.get(each.cloud, ()))}
    return replace(publish, credential=keys.pop()) if len(keys) == 1 and all(keys) else publish
