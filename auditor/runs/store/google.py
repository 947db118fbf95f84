"""Google credentials that obstore cannot read: workload identity federation and impersonated service accounts."""

import json
import os
from pathlib import Path
from typing import Any

from auditor.errors import StoreError
from auditor.installation import package_hint

_SCOPE = "https://www.googleapis.com/auth/cloud-platform"
_READ_BY_OBSTORE = frozenset({"service_account", "authorized_user"})
"""Types of credentials that obstore supports."""
_OBSTORE_VARIABLES = ("GOOGLE_SERVICE_ACCOUNT", "GOOGLE_SERVICE_ACCOUNT_PATH", "GOOGLE_SERVICE_ACCOUNT_KEY")
"""If one of these variables is set, obstore ignores other credentials."""


def credential_options() -> dict[str, Any]:
    """Return the options for obstore, empty if it finds the credentials itself. Raises StoreError for credentials that
    cannot be used."""
    if any(os.environ.get(name) for name in _OBSTORE_VARIABLES):
        return {}
    configured = os.environ.get("GOOGLE_APPLICATION_CREDENTIALS", "")
    # Without a home directory, `Path.expanduser` raises an error.
    folder = os.environ.get("CLOUDSDK_CONFIG") or os.path.expanduser("~/.config/gcloud")  # noqa: PTH111
    file = Path(configured or f"{folder}/application_default_credentials.json")
    if not configured and not file.is_file():
        return {}
    kind = _credential_type(file)
    return {} if kind in _READ_BY_OBSTORE else {"credential_provider": _provider(file, kind)}


def _credential_type(file: Path) -> str:
    try:
        content = json.loads(file.read_bytes())
    except OSError as error:
        raise StoreError(
            f"Cannot read the Google credentials in {file}: {error.strerror}.",
            "Correct the variable GOOGLE_APPLICATION_CREDENTIALS.",
        ) from None
    except ValueError, RecursionError:
        content = None
    kind = content.get("type") if isinstance(content, dict) else None
    if not isinstance(kind, str):
        raise StoreError(
            f"{file}: this is not a file with Google credentials.",
            "Create it with `gcloud auth application-default login` or `gcloud iam workload-identity-pools create-cred-config`.",
        )
    return kind


def _provider(file: Path, kind: str) -> Any:
    """Return an object that gets access tokens through the package google-auth."""
    try:
        import google.auth
        from google.auth.exceptions import GoogleAuthError
        from obstore.auth.google import GoogleCredentialProvider
    except ImportError:
        raise StoreError(
            f"{file}: credentials of type {kind} require the package google-auth, which is not installed.",
            f"{package_hint('google-auth')}.",
        ) from None
    try:
        loaded, _ = google.auth.load_credentials_from_file(str(file), scopes=[_SCOPE])
        return GoogleCredentialProvider(loaded)
    except (GoogleAuthError, ValueError, ImportError) as error:
        raise StoreError(f"{file}: google-auth cannot use these credentials ({type(error).__name__}).") from None
