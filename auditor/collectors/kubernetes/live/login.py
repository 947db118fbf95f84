"""Gets the credentials for a cluster from the kubeconfig or the ServiceAccount of the Pod.

The official Kubernetes client gets the tokens in a separate process (`python -m` with this module). A credential plugin can
then be ended with all of its child processes, it has no terminal to wait for input, and the client uses no memory in
the main process.
"""

import importlib
import importlib.util
import json
import shlex
import sys
from collections.abc import Mapping
from pathlib import Path
from typing import Any
from urllib.parse import quote, urlsplit

import msgspec
from msgspec import Struct

from auditor import programs
from auditor.collectors.kubernetes.live.kubeconfig import Entry, InvalidKubeconfig, read_kubeconfig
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


def _read_credentials(context: str) -> Login:
    """Return the credentials of a context. "" selects the ServiceAccount of the Pod."""
    if not context:
        return _read_service_account()
    try:
        kubeconfig = read_kubeconfig()
    except InvalidKubeconfig as error:
        return Login(invalid_file=str(error))
    if (selected := kubeconfig.contexts.get(context)) is None:
        return Login(other_contexts=sorted(kubeconfig.contexts))
    if (cluster := kubeconfig.clusters.get(selected.text("cluster"))) is None:
        return Login(error=f"the kubeconfig contains no cluster `{selected.text('cluster')}`")
    user = kubeconfig.users.get(selected.text("user"), Entry())
    token = _read_token(user)
    try:
        issued = _run_plugin(user, cluster) if "exec" in user.settings and not token else {}
    except FileNotFoundError as error:
        return Login(error=str(error), missing_plugin=Path(user.settings["exec"]["command"]).name)
    token = token or issued.get("token") or ""
    authority = cluster.read_pem("certificate-authority")
    certificate = issued.get("clientCertificateData") or user.read_pem("client-certificate")
    insecure = bool(cluster.settings.get("insecure-skip-tls-verify"))
    return Login(
        server=_with_scheme(cluster.text("server"), uses_tls=bool(authority or certificate or insecure)),
        authority=authority,
        certificate=certificate,
        key=issued.get("clientKeyData") or user.read_pem("client-key"),
        token=token,
        user="" if token else user.text("username"),
        password="" if token else user.text("password"),
        impersonation=impersonation_headers(user.settings),
        insecure=insecure,
        named=cluster.text("tls-server-name"),
        proxy=cluster.text("proxy-url"),
        namespace=selected.text("namespace"),
    )


def _read_service_account() -> Login:
    configuration = _import_client("client").Configuration()
    _import_client("config").load_incluster_config(client_configuration=configuration)
    authority = Path(configuration.ssl_ca_cert).read_text()
    return Login(configuration.host, authority, token=_get_token(configuration))


def _read_token(user: Entry) -> str:
    """Return the token in the settings of a user, in their `tokenFile` or from their `auth-provider`, "" if there is none."""
    # The client gets only these keys, because it would copy certificates and keys to temporary files.
    settings = {key: value for key, value in user.settings.items() if key in {"token", "tokenFile", "auth-provider"}}
    kubeconfig = {
        "clusters": [{"name": "only", "cluster": {}}],
        "users": [{"name": "only", "user": settings}],
        "contexts": [{"name": "only", "context": {"cluster": "only", "user": "only"}}],
    }
    configuration = _import_client("client").Configuration()
    loader = _import_client("config.kube_config").KubeConfigLoader(kubeconfig, "only", config_base_path=user.folder)
    loader.load_and_set(configuration)
    return _get_token(configuration)


def _get_token(configuration: Any) -> str:
    header = str(configuration.api_key.get("BearerToken") or configuration.api_key.get("authorization") or "")
    return header.removeprefix("Bearer ").removeprefix("bearer ").strip()


def _run_plugin(user: Entry, cluster: Entry) -> dict[str, str]:
    """Return the `status` that the credential plugin of a user prints. Raises FileNotFoundError if it is not installed."""
    node = _import_client("config.kube_config").ConfigNode
    provider = _import_client("config.exec_provider").ExecProvider
    plugin = provider(node("exec", user.settings["exec"]), user.folder, node("cluster", cluster.settings))
    status: dict[str, str] = plugin.run()
    if not (status.get("token") or (status.get("clientCertificateData") and status.get("clientKeyData"))):
        raise ValueError("the credential plugin returned neither a token nor a certificate with its key")
    return status


def _import_client(module: str) -> Any:
    """Return a module of the Kubernetes client, which is optional and has no type annotations."""
    return importlib.import_module(f"kubernetes.{module}")


def _with_scheme(server: str, *, uses_tls: bool) -> str:
    """Return the URL of a server. Like kubectl, choose the scheme if the kubeconfig has only the host and port."""
    if "://" not in server:
        server = f"{'https' if uses_tls else 'http'}://{server}"
    return server.rstrip("/")


# upstream: kubernetes/client-go transport/round_trippers.go, since 0.22
def impersonation_headers(user: Mapping[str, Any]) -> list[tuple[str, str]]:
    """Return the headers for `as` and the keys that begin with `as-` in a user of a kubeconfig.

    Raises ValueError if kubectl rejects them.
    """
    extra = user.get("as-user-extra") or {}
    headers = [("Impersonate-User", user.get("as")), ("Impersonate-Uid", user.get("as-uid"))]
    headers += [("Impersonate-Group", group) for group in user.get("as-groups") or ()]
    for key, values in extra.items():
        headers += [(f"Impersonate-Extra-{quote(key, safe=_HEADER_NAME)}", value) for value in values]
    texts = [(name, str(value)) for name, value in headers if value]
    if texts and not user.get("as"):
        raise ValueError("the kubeconfig sets groups, a UID or extra fields to impersonate, but no user (`as`)")
    if not all(value.isprintable() for _, value in texts):
        raise ValueError("a value to impersonate in the kubeconfig contains a control character")
    return [(name, value.encode().decode("latin-1")) for name, value in texts]  # HTTP sends the bytes of UTF-8


def main() -> None:
    """Print the credentials of the context in the first argument."""
    try:
        credentials = _read_credentials(sys.argv[1])
    except Exception as error:  # the main process reports every error, also of login programs
        credentials = Login(error=str(error) or type(error).__name__)
    sys.stdout.write(json.dumps(msgspec.to_builtins(credentials)))


if __name__ == "__main__":
    main()
