"""The secrets of a repository, as GitHub lists them."""

from tests.collect.resolve.services.organization import FORBIDDEN, PAGE, PAY


def listing(key, entries):
    return entries if entries is FORBIDDEN else {"total_count": len(entries), key: entries}


def secrets(repository=(), organization=(), production=(), **others):
    places = {"actions/secrets": repository, "actions/organization-secrets": organization}
    places |= {f"environments/{name}/secrets": names for name, names in {"production": production, **others}.items()}
    return {
        f"GET /repos/{PAY}/{path}?{PAGE}": listing(
            "secrets", names if names is FORBIDDEN else [{"name": name} for name in names]
        )
        for path, names in places.items()
    }
