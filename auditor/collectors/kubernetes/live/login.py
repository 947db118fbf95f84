"""Gets the credentials for a cluster from the kubeconfig or the ServiceAccount of the Pod.

The official Kubernetes client reads them in a separate process (`python -m` with this module). A credential plugin can
then be ended with all of its child processes, it has no terminal to wait for input, and the client uses no memory in
the main process.
"""

import errno
import importlib
import importlib.util
import json
import logging
import os
import shlex
import sys
import tempfile
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

import msgspec
from msgspec import Struct

from auditor import programs
from auditor.installation import stored_hint
from auditor.readers.http import address
from auditor.readers.http.authentication import basic, bearer
from auditor.readers.http.errors import RequestError
from auditor.readers.text import redact
from auditor.readers.text.decode import did_you_mean
from auditor.words import sentence, shorten_list

PATIENCE = 30.0
"""Maximum number of seconds for the login."""
_OUTSIDE = "Use `in_cluster` only in a Pod of the cluster. Elsewhere, set `context`."
_NO_KUBECONFIG = (
    "No kubeconfig with contexts was found. Set `KUBECONFIG` to its path, or create `~/.kube/config` with the tool of "
    "your cluster's provider."
)
_PROXY = "Set an HTTP proxy, such as http://proxy.example.com:3128, or use a context that requires none."
_HEADER_NAME = "!#$&'*+-.^_`|~"
"""Characters besides letters and digits that the name of a header can contain (RFC 9110), without `%`."""
_INSTALL = stored_hint("kubernetes")


class Login(Struct, frozen=True):
    """The connection to a cluster. Certificates and keys are PEM texts, "" if there is none."""

    server: str = ""
    authority: str = ""
    certificate: str = ""
    key: str = ""
    token: str = ""
    """Bearer token, "" if there is none."""
    user: str = ""
    """User name for basic authentication, "" if there is none."""
    password: str = ""
    impersonation: list[tuple[str, str]] = []
    """Headers that select the user, groups and other properties with which the server evaluates permissions."""
    insecure: bool = False
    named: str = ""
    """Host name to verify in the server's certificate, if it differs from the address."""
    proxy: str = ""
    """Address of the proxy. "" uses the environment variables."""
    namespace: str = ""
    """Namespace of the context, "" if it sets none."""
    error: str = ""
    """Why there are no credentials."""
    other_contexts: list[str] | None = None
    """The contexts of a kubeconfig that does not contain the requested one. None if it does."""
    invalid_file: str = ""
    """Which file of the kubeconfig cannot be read, and why."""
    missing_plugin: str = ""
    """Name of the credential plugin if it is not installed."""

    def __repr__(self) -> str:
        return f"Login({self.server})"

    @property
    def authorization(self) -> str:
        """Return the header `Authorization`, "" if there are no credentials for it."""
        if self.user:
            return basic(self.user, self.password)
        return bearer(self.token) if self.token else ""


def login(context: str) -> Login:
    """Return the credentials of a context. "" selects the ServiceAccount of the Pod. Raises RequestError."""
    subject = f"Context `{context}`" if context else "The ServiceAccount of the Pod"
    if importlib.util.find_spec("kubernetes") is None:
        raise RequestError("The Python package `kubernetes`, which connects to clusters, is not installed.", _INSTALL)
    credentials = _run_client(context, subject)
    if credentials.invalid_file:
        raise RequestError(credentials.invalid_file, "Correct this file, or set `KUBECONFIG` to another one.")
    if (others := credentials.other_contexts) is not None:
        raise RequestError(f"The kubeconfig contains no context `{context}`.", _propose_contexts(context, others))
    if credentials.error:
        reason = sentence(f"{subject} provides no credentials: {redact.remove_secrets(credentials.error)[:300]}")
        raise RequestError(reason, _advise_login(context, credentials.missing_plugin))
    if credentials.insecure:
        hint = "Set `certificate-authority` in the kubeconfig."
        raise RequestError(f"{subject} does not verify the certificate of the server.", hint)
    if refused := address.find_url_problem(credentials.server):
        raise RequestError(sentence(f"{subject} has an unsupported server address: {refused}"))
    if refused := _proxy_problem(credentials):
        raise RequestError(f"{subject} has an unsupported `proxy-url`: {refused}.", _PROXY)
    return credentials


def _propose_contexts(context: str, others: list[str]) -> str:
    """Return the hint for an unknown context. The names of clouds often end with the name of the cluster."""
    if not others:
        return _NO_KUBECONFIG
    containing = [name for name in others if context in name]
    closest = f"Did you mean `{containing[0]}`?" if len(containing) == 1 else did_you_mean(context, others)
    choice = closest or f"Use one of its contexts: {shorten_list([f'`{name}`' for name in others], 5)}."
    return f"{choice} To list the contexts, run `kubectl config get-contexts`."


def _advise_login(context: str, missing_plugin: str = "") -> str:
    """Return the hint for a login that failed."""
    if missing_plugin:
        return f"Install the credential plugin `{missing_plugin}`, or add its folder to `PATH`."
    command = shlex.join(["kubectl", "--context", context, "get", "namespaces"])
    return f"Log in again until `{command}` works without input." if context else _OUTSIDE


def _proxy_problem(credentials: Login) -> str:
    """Return why the proxy of a context cannot be used, "" if it can."""
    if not credentials.proxy:
        return ""
    try:
        parts = urlsplit(credentials.proxy)
        scheme, host, _ = parts.scheme.lower(), parts.hostname, parts.port
    except ValueError:
        return "it is not a valid URL"
    if scheme.startswith("socks"):
        return "SOCKS proxies are not supported"
    if scheme not in {"http", "https"} or not host:
        return "it does not begin with http:// or https://"
    if credentials.server.startswith("http://"):
        return "the proxy could read the credentials, because the server does not use TLS"
    return ""


def _run_client(context: str, subject: str) -> Login:
    command = [sys.executable, "-P", "-m", __name__, context]
    try:
        return msgspec.json.decode(programs.run(command, programs.Limits(seconds=PATIENCE)).stdout, type=Login)
    except programs.TimedOut:
        reason = (
            f"{subject} provided no credentials within {PATIENCE:.0f} seconds. The login program may wait for input."
        )
        raise RequestError(reason, _advise_login(context)) from None
    except programs.ProgramError, msgspec.MsgspecError:
        raise RequestError(f"{subject} provides no credentials: the Kubernetes client stopped unexpectedly.") from None


class _PluginErrors(logging.Handler):
    """Collects errors of credential plugins. The client continues without credentials after an error."""

    def __init__(self) -> None:
        super().__init__(logging.ERROR)
        self.texts: list[str] = []

    def emit(self, record: logging.LogRecord) -> None:
        self.texts.append(record.getMessage())


def _read_credentials(context: str) -> Login:
    """Return the credentials that the Kubernetes client reads."""
    from auditor.collectors.kubernetes.live.kubeconfig import InvalidKubeconfig, read_kubeconfig

    client, config = (importlib.import_module(f"kubernetes.{part}") for part in ("client", "config"))
    errors = _PluginErrors()
    logging.getLogger().addHandler(errors)
    configuration = client.Configuration()
    if context:
        try:
            kubeconfig = read_kubeconfig(config.kube_config)
        except InvalidKubeconfig as error:
            return Login(invalid_file=str(error))
        if context not in (names := sorted(str(each["name"]) for each in kubeconfig.value["contexts"])):
            return Login(other_contexts=names)
        config.kube_config.KubeConfigLoader(kubeconfig, context, config_base_path=None).load_and_set(configuration)
    else:
        config.load_incluster_config(client_configuration=configuration)
    user = _user(kubeconfig, context) if context else {}
    if errors.texts:
        return Login(error=errors.texts[0], missing_plugin=_find_missing_plugin(user, errors.texts[0]))
    keys: dict[str, Any] = configuration.api_key
    token = str(keys.get("BearerToken") or keys.get("authorization") or "")
    uses_password = bool(user.get("username")) and (not token or token.startswith("Basic "))
    return Login(
        server=str(configuration.host).rstrip("/"),
        authority=_text(configuration.ssl_ca_cert),
        certificate=_text(configuration.cert_file),
        key=_text(configuration.key_file),
        token="" if uses_password else token.removeprefix("Bearer ").removeprefix("bearer ").strip(),
        user=str(user["username"]) if uses_password else "",
        password=str(user.get("password") or "") if uses_password else "",
        impersonation=impersonation_headers(user),
        insecure=not configuration.verify_ssl,
        named=str(getattr(configuration, "tls_server_name", None) or ""),
        proxy=_proxy(kubeconfig, context) if context else "",
        namespace=_namespace(kubeconfig, context) if context else "",
    )


# upstream: kubernetes/client-go transport/round_trippers.go, since 0.22
def impersonation_headers(user: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Return the headers for `as` and the keys that begin with `as-` in a user of a kubeconfig.

    Raises ValueError if kubectl rejects them.
    """
    extra = user.get("as-user-extra") or {}
    headers = [
        ("Impersonate-User", user.get("as")),
        ("Impersonate-Uid", user.get("as-uid")),
        *(("Impersonate-Group", group) for group in user.get("as-groups") or ()),
        *(
            (f"Impersonate-Extra-{quote(key, safe=_HEADER_NAME)}", value)
            for key, values in extra.items()
            for value in values
        ),
    ]
    texts = [(name, str(value)) for name, value in headers if value]
    if texts and not user.get("as"):
        raise ValueError("the kubeconfig sets groups, a UID or extra fields to impersonate, but no user (`as`)")
    if not all(value.isprintable() for _, value in texts):
        raise ValueError("a value to impersonate in the kubeconfig contains a control character")
    return [(name, value.encode().decode("latin-1")) for name, value in texts]  # HTTP sends the bytes of UTF-8


def _user(kubeconfig: Any, context: str) -> Mapping[str, Any]:
    """Return the settings of a context's user."""
    name = kubeconfig["contexts"].get_with_name(context)["context"].safe_get("user")
    user = kubeconfig["users"].get_with_name(name, safe=True) if name else None
    settings = user.safe_get("user") if user is not None else None
    return settings if isinstance(settings, Mapping) else {}


def _find_missing_plugin(user: Mapping[str, Any], error: str) -> str:
    """Return the name of a user's credential plugin if an error states that it does not exist, otherwise ""."""
    is_missing = error.startswith(f"[Errno {errno.ENOENT}]")
    return Path(str((user.get("exec") or {}).get("command") or "")).name if is_missing else ""


def _proxy(kubeconfig: Any, context: str) -> str:
    """Return the `proxy-url` of a context, "" if it has none. Older versions of the client ignore it, and newer ones
    combine it with the environment variables."""
    cluster = kubeconfig["contexts"].get_with_name(context)["context"]["cluster"]
    return str(kubeconfig["clusters"].get_with_name(cluster)["cluster"].safe_get("proxy-url") or "")


def _namespace(kubeconfig: Any, context: str) -> str:
    """Return the namespace of a context, "" if it sets none."""
    return str(kubeconfig["contexts"].get_with_name(context)["context"].safe_get("namespace") or "")


def _text(path: str | None) -> str:
    return Path(path).read_text() if path else ""


def write_file(text: str, folder: str) -> str:
    """Write a text to a new file in a folder. Return its path, "" for an empty text."""
    if not text:
        return ""
    descriptor, path = tempfile.mkstemp(dir=folder)
    with os.fdopen(descriptor, "w") as file:
        file.write(text)
    return path


def main() -> None:
    """Print the credentials of the context in the first argument."""
    try:
        credentials = _read_credentials(sys.argv[1])
    except Exception as error:  # the main process reports every error, also of login programs
        credentials = Login(error=str(error) or type(error).__name__)
    sys.stdout.write(json.dumps(msgspec.to_builtins(credentials)))


if __name__ == "__main__":
    main()
