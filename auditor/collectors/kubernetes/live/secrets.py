"""Secrets in production namespaces, and when their values last changed."""

from collections.abc import Iterable, Iterator

from auditor.analysis.scope.declared import matches_any
from auditor.collectors import Yielded
from auditor.collectors.kubernetes.live.api import Api
from auditor.collectors.kubernetes.live.secret_metadata import OPTIONS, WITHHELD, secrets_path
from auditor.model.facts.accounts import ClusterSecret
from auditor.model.gap import Gap
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument
from auditor.words import sentence

RIGHT = "Run `auditor init --kubernetes --with-secrets` to print the required role, or remove `secrets: true`."


def secrets(api: Api, production: list[str], existing: Iterable[str]) -> Iterator[Yielded]:
    """Return the facts of Secrets in production.

    If the account cannot list the Secrets of the whole cluster, each matching namespace in `existing` is requested
    separately.
    """
    try:
        yield from _facts(api, list(api.read_pages(secrets_path(), options=OPTIONS)), production)
        return
    except RequestError as error:
        cluster_error = error
    lists: dict[str, list[ResponseDocument] | RequestError] = {}
    readable = (
        sorted(namespace for namespace in existing if matches_any(production, namespace))
        if cluster_error.status == 403
        else ()
    )
    for namespace in readable:
        try:
            lists[namespace] = list(api.read_pages(secrets_path(namespace), options=OPTIONS))
        except RequestError as error:
            lists[namespace] = error
    if all(isinstance(result, RequestError) for result in lists.values()):
        yield _gap(api.name, cluster_error)
        return
    for namespace, pages in lists.items():
        if isinstance(pages, RequestError):
            yield _gap(f"{api.name}/{namespace}", pages)
        else:
            yield from _facts(api, pages, [namespace])


def access_problem(api: Api, namespaces: Iterable[str]) -> RequestError | None:
    """Return why Secrets cannot be listed, neither in the cluster nor in these namespaces. None if they can."""
    cluster_error = api.access_problem(secrets_path(), ())
    if cluster_error is None or cluster_error.status != 403:
        return cluster_error
    problems = [api.access_problem(secrets_path(namespace), ()) for namespace in namespaces]
    return next((error for error in problems if error is not None), None) if problems else cluster_error


def _gap(path: str, error: RequestError) -> Gap:
    hint = RIGHT if error.status == 403 else error.hint
    reason = sentence(f"Secrets could not be listed: {error.reason}")
    return error.gap("secret", path, reason=reason, hint=hint, source=error.source, origin="file")


def _facts(api: Api, pages: list[ResponseDocument], namespaces: list[str]) -> Iterator[Yielded]:
    for page in pages:
        if page.value["kind"] == WITHHELD:
            reason = "The cluster returned more than the names and types of Secrets. The response was discarded."
            yield Gap("secret", api.name, reason, "kubernetes.withheld-secrets", source=page.source)
        for at, secret in page.each("items", show="changed"):
            if matches_any(namespaces, secret["namespace"]):
                identity = f"{api.name}/{secret['namespace']}/Secret/{secret['name']}"
                fields = {key: secret[key] for key in ("namespace", "type", "changed", "renewed_by")}
                yield identity, ClusterSecret(at=at, **fields)
