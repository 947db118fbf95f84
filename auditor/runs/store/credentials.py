"""Credentials for buckets, as the command line tools of the clouds find them.

obstore reads environment variables, web identities, and the credentials of containers and machines. This module adds
AWS profiles, the short variable names of Azure, and Google's workload identity federation.
"""

import configparser
import os
from pathlib import Path
from typing import Any

from auditor.errors import StoreError
from auditor.runs.store import google

_OTHER_CREDENTIALS = (
    "AWS_ACCESS_KEY_ID",
    "AWS_WEB_IDENTITY_TOKEN_FILE",
    "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI",
    "AWS_CONTAINER_CREDENTIALS_FULL_URI",
    "AWS_SKIP_SIGNATURE",
)
"""If one of these variables is set, keys in AWS profiles are ignored."""
_PROFILE_OPTIONS = {
    "aws_access_key_id": "access_key_id",
    "aws_secret_access_key": "secret_access_key",
    "aws_session_token": "session_token",
}
_AZURE = {
    "AZURE_STORAGE_ACCOUNT": ("account_name", "AZURE_STORAGE_ACCOUNT_NAME"),
    "AZURE_STORAGE_KEY": ("account_key", "AZURE_STORAGE_ACCOUNT_KEY"),
}
"""Variable of the `az` program -> option of obstore, and the variable that obstore reads."""


def bucket_options(scheme: str) -> dict[str, Any]:
    """Return the options that obstore does not find itself. Raises StoreError for credentials that cannot be used."""
    if scheme == "az":
        return {
            option: os.environ[name]
            for name, (option, obstore_name) in _AZURE.items()
            if name in os.environ and obstore_name not in os.environ
        }
    return _aws_options() if scheme == "s3" else google.credential_options()


def endpoint() -> str:
    """Return the URL of the server with the S3 API, "" for AWS."""
    return os.environ.get("AWS_ENDPOINT_URL_S3") or os.environ.get("AWS_ENDPOINT_URL", "")


def _aws_options() -> dict[str, str]:
    options = {"endpoint": endpoint()} if endpoint() else {}
    name = os.environ.get("AWS_PROFILE", "")
    profile = _read_profile(name or "default")
    if "region" in profile and not {"AWS_REGION", "AWS_DEFAULT_REGION"} & os.environ.keys():
        options["region"] = profile["region"]
    if any(os.environ.get(variable) for variable in _OTHER_CREDENTIALS):
        return options
    if "aws_access_key_id" not in profile and name:
        raise StoreError(
            f"The AWS profile {name} contains no keys." if profile else f"There is no AWS profile {name}.",
            f'To export its credentials to this shell, run: eval "$(aws configure export-credentials --profile {name} --format env)"'
            if profile
            else "Correct the variable AWS_PROFILE.",
        )
    return options | {option: profile[key] for key, option in _PROFILE_OPTIONS.items() if key in profile}


def _read_profile(name: str) -> dict[str, str]:
    """Read an AWS profile. Empty if there is none."""
    home = Path(os.path.expanduser("~/.aws"))  # noqa: PTH111 - where there is no home, Path.expanduser raises
    settings: dict[str, str] = {}
    for file, section in (
        (os.environ.get("AWS_CONFIG_FILE") or home / "config", name if name == "default" else f"profile {name}"),
        (os.environ.get("AWS_SHARED_CREDENTIALS_FILE") or home / "credentials", name),
    ):
        parser = configparser.RawConfigParser()
        try:
            parser.read(file, encoding="utf-8")
        except configparser.Error, ValueError:
            raise StoreError(f"{file}: this is not a valid AWS configuration file") from None
        if parser.has_section(section):
            settings |= dict(parser.items(section))
    return settings
