"""Where people can see what `auditor` read from a server: a page to open, an image, or a command to run."""

import json
import re
import shlex
from urllib.parse import parse_qs, urlsplit

from auditor.model.facts.deliveries import name_delivery
from auditor.model.place import Source

AMBIGUOUS_KINDS = frozenset({"ClusterImagePolicy", "PolicyException", "Verifier"})
"""Kinds that several API groups define, so that `kubectl` requires the group."""
_KUBERNETES = re.compile(r"kubernetes://(?P<cluster>.*?)(?P<path>/apis?(?:/[^?#]*)?)(?:\?(?P<query>[^#]*))?(?:#.*)?")
_LIST = re.compile(r"/(?:api|apis/(?P<group>[^/]+))/v[^/]+/(?P<plural>[^/]+)")
_REGISTRY = re.compile(
    r"https?://(?P<host>[^/]+)/v2/(?P<name>.+)/(?P<what>manifests|blobs|referrers|tags)/(?P<reference>[^/?#]+)(?:[?#].*)?"
)
_ATTACHED = re.compile(r"(?P<algorithm>sha\d+)-(?P<hex>[0-9a-f]+)(?:\.(?P<suffix>sig|att|sbom))?")
_GITHUB = re.compile(r"https://(?:api\.github\.com|(?P<host>[^/]+)/api(?:/v3)?)/(?P<path>.+)", re.DOTALL)
_DOWNLOAD = {"sig": "download signature", "att": "download attestation", "sbom": "download sbom"}
_DOCKER_HUB = frozenset({"index.docker.io", "registry-1.docker.io"})


def live_location(source: Source, object_id: str = "") -> str:
    """Return how to see the current state of a response that has no page: an image or a command. Returns an empty
    string if there is none. `object_id` is the Kubernetes object in a list."""
    if source.collector == "registry":
        return _registry(source.uri)
    if source.collector == "github":
        return _github(source.uri)
    return _kubernetes(source.uri, object_id)


def _kubernetes(uri: str, object_id: str) -> str:
    """Return `kubectl get deployment pay -n prod`. Without an object, return the command that lists all objects of this
    kind."""
    request = _KUBERNETES.fullmatch(uri)
    if request is None:
        return ""
    resource_list = _LIST.fullmatch(request["path"])
    if resource_list is None:
        return _command("kubectl", "get", "--raw", request["path"])
    group = f".{resource_list['group']}" if resource_list["group"] else ""
    within = object_id.removeprefix(f"{request['cluster']}/")
    selectors = [f"--field-selector={value}" for value in parse_qs(request["query"] or "").get("fieldSelector", [])]
    if delivery := name_delivery(within):  # its ID has no namespace
        selectors = [f"--field-selector=metadata.name={delivery.partition('/')[2]}"]
    elif within:
        *namespace, kind, name = within.split("/")
        resource = f"{kind.lower()}{group}" if kind in AMBIGUOUS_KINDS else kind.lower()
        return _command("kubectl", "get", resource, name, *(["-n", *namespace] if namespace else []))
    return _command("kubectl", "get", f"{resource_list['plural']}{group}", "-A", *selectors)


def _registry(uri: str) -> str:
    """Return the image, or the command that shows what is attached to it."""
    request = _REGISTRY.fullmatch(uri)
    if request is None:
        return ""
    image = f"{'docker.io' if request['host'] in _DOCKER_HUB else request['host']}/{request['name']}"
    endpoint, reference = request["what"], request["reference"]
    if endpoint == "tags":
        return _command("crane", "ls", image)
    if endpoint == "blobs":
        return _command("crane", "blob", f"{image}@{reference}")
    if endpoint == "referrers":
        return _command("cosign", "tree", f"{image}@{reference}")
    if attached := _ATTACHED.fullmatch(reference):
        subcommand = _DOWNLOAD.get(attached["suffix"] or "", "tree").split()
        return _command("cosign", *subcommand, f"{image}@{attached['algorithm']}:{attached['hex']}")
    return f"{image}@{reference}" if ":" in reference else f"{image}:{reference}"


def _github(uri: str) -> str:
    """Return the `gh` command for a request. For GraphQL, return the page of the repository, because there is no short
    command."""
    request = _GITHUB.fullmatch(uri)
    if request is None:
        return ""
    host = request["host"] or "github.com"
    if not request["path"].startswith("graphql"):
        return _command("gh", "api", *(["--hostname", host] if request["host"] else []), request["path"])
    try:
        variables = json.loads(request["path"][request["path"].index("{") :])
        return urlsplit(f"https://{host}/{variables['owner']}/{variables['repository']}").geturl()
    except KeyError, ValueError:
        return ""


def _command(*words: str) -> str:
    return shlex.join(words)
