"""Determines which resources the account can list, for `auditor doctor`."""

from auditor.collectors import Access
from auditor.collectors.kubernetes import Config
from auditor.collectors.kubernetes.live.api import open_connection
from auditor.collectors.kubernetes.live.secrets import access_problem
from auditor.collectors.kubernetes.matching.compared_fields import COMPARED_KINDS
from auditor.evidence.context import CollectContext
from auditor.readers.http.errors import RequestError


def access(config: Config, context: CollectContext) -> Access:
    """Return which resources the account can list. Requests one object of each."""
    missing: dict[frozenset[str], list[str]] = {}
    errors: list[str] = []
    readable, tried, spent = 0, 0, 0
    try:
        with open_connection(config.cluster, config.context, context) as api:
            for resource, path in api.lists():
                tried += 1
                error = path if isinstance(path, RequestError) else api.access_problem(path, resource.names)
                if error is None:
                    readable += 1
                elif error.status == 403:
                    is_compared = config.manifests and (resource.group, resource.kind) in COMPARED_KINDS
                    missing.setdefault(resource.hides | ({"applied"} if is_compared else set()), []).append(
                        resource.qualified_name
                    )
                else:
                    errors.append(f"{resource.qualified_name}: {error.reason}")
            if config.secrets:
                namespaces = [name for name in context.scope.production.namespaces if not {"*", "?"} & {*name}]
                tried += 1
                error = access_problem(api, namespaces)
                if error is None:
                    readable += 1
                elif error.status == 403:
                    missing[frozenset({"secret"})] = ["secrets"]
                else:
                    errors.append(f"secrets: {error.reason}")
            spent = api.client.requests
    except RequestError as error:
        errors.append(error.reason + (f" ({error.hint})" if error.hint else ""))
    if missing:
        option = " --with-secrets" if frozenset({"secret"}) in missing else ""
        errors.append(f"Run `auditor init --kubernetes{option}` to print the role with these permissions.")
    return Access(
        server="Kubernetes",
        owner=f"{tried or 'the'} resource types in cluster {config.cluster}",
        tried="one of each" if readable else "",
        count=readable,
        spent=spent,
        left=None,
        missing={f"to list {', '.join(names)}": set(kinds) for kinds, names in missing.items()},
        least=[],
        grantees="",
        errors=errors,
        said="can be read",
    )
