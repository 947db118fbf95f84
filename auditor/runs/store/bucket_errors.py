"""Error messages for buckets, with the next step.

The text of an error can contain a signed URL. Messages therefore contain only the HTTP status and the error code.
"""

import re

from auditor.errors import StoreError
from auditor.runs.store import credentials

_STATUS = re.compile(r"status code: (\d{3})")
_CODE = re.compile(r"<Code>(\w{1,60})</Code>")
_PERMISSIONS = {
    "s3": {
        "list": "s3:ListBucket on the bucket",
        "read": "s3:GetObject on its objects and s3:ListBucket on the bucket",
        "write": "s3:PutObject on its objects",
        "remove": "s3:DeleteObject on its objects",
    },
    "gs": {
        "list": "storage.objects.list",
        "read": "storage.objects.get",
        "write": "storage.objects.create",
        "remove": "storage.objects.delete",
    },
    "az": dict.fromkeys(("list", "read", "write", "remove"), "the role Storage Blob Data Contributor"),
}
"""Cloud -> operation -> permission that it requires."""
_CREDENTIALS = {
    "s3": "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_PROFILE, or the role that the machine or pod has",
    "gs": "GOOGLE_APPLICATION_CREDENTIALS, `gcloud auth application-default login`, or the machine's service account",
    "az": "AZURE_STORAGE_ACCOUNT with AZURE_STORAGE_KEY, or a workload or managed identity",
}
_MISSING_BUCKET = ("<Code>NoSuchBucket<", "<Code>ContainerNotFound<", "specified bucket does not exist")
_WRONG_REGION = frozenset(
    {"PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException", "TemporaryRedirect"}
)
_UNSUPPORTED = frozenset({"NotImplemented", "NotSupported"})
_REJECTED_CREDENTIALS = frozenset(
    {"InvalidAccessKeyId", "SignatureDoesNotMatch", "ExpiredToken", "InvalidToken", "AuthenticationFailed"}
)
_CREDENTIAL_ENDPOINTS = (
    "/latest/api/token",
    "/latest/meta-data",
    "computeMetadata",
    "/metadata/identity",
    "MissingToken",
)
"""Parts of the URLs from which cloud machines get credentials."""


def is_missing_bucket(text: str) -> bool:
    """Return whether an error means that the bucket does not exist."""
    return any(message in text for message in _MISSING_BUCKET)


def is_conflict(text: str) -> bool:
    """Return whether a write was rejected with status 409. S3 uses it for simultaneous writes of one object, and Azure
    also for existing objects."""
    return (match := _STATUS.search(text)) is not None and match[1] == "409"


def is_interrupted(text: str) -> bool:
    """Return whether the connection was closed during a request. MinIO closes it after it has rejected a conditional
    write, and the client does not repeat the next one."""
    return "kind: Interrupted" in text


def store_error(name: str, error: Exception, operation: str, timeout: int) -> StoreError:
    """Return the error for a failed operation: `list`, `read`, `write` or `remove`."""
    reason, hint = _explain(name.partition("://")[0], str(error), operation, timeout)
    return StoreError(f"Store {name}: {reason}.", hint)


def _explain(scheme: str, text: str, operation: str, timeout: int) -> tuple[str, str]:
    status = int(match[1]) if (match := _STATUS.search(text)) else 0
    code = match[1] if (match := _CODE.search(text)) else ""
    address_hint = "Check AWS_ENDPOINT_URL." if scheme == "s3" and credentials.endpoint() else ""
    if is_missing_bucket(text):
        return "the bucket does not exist", "Create the bucket, or correct its name."
    if "performing POST" in text and operation != "remove":  # only requests for a role use POST
        detail = f" ({code or status})" if status else ""
        return f"this job could not assume its role{detail}", "Check that the trust policy of the role allows this job."
    if "credential provider" in text:
        return (
            "this job could not get an access token from Google",
            "Check that the workload identity provider and the service account allow this job.",
        )
    if "service account file" in text:
        return "the file with Google credentials is missing or invalid", f"Use {_CREDENTIALS[scheme]}."
    if any(endpoint in text for endpoint in _CREDENTIAL_ENDPOINTS) or "Account must be specified" in text:
        return "no credentials were found", f"Use {_CREDENTIALS[scheme]}."
    if status == 401 or code in _REJECTED_CREDENTIALS:
        return f"the credentials were rejected ({code or status})", f"Use {_CREDENTIALS[scheme]}."
    if status == 403:
        return (
            f"these credentials have no permission to {operation} objects ({code or status})",
            f"Grant {_PERMISSIONS[scheme][operation]}.",
        )
    if code in _WRONG_REGION or status in {301, 307}:
        return "the bucket is in another region", "Set AWS_REGION to the region of the bucket."
    if operation == "write" and (status == 501 or code in _UNSUPPORTED):
        return NO_CONDITIONAL_WRITES
    if status:
        hint = "Run the command again later." if status >= 500 or status in {409, 429} else ""
        return f"the server returned status {status}" + (f" ({code})" if code else ""), hint
    if "Timeout" in text or "timed out" in text:
        return f"no response within {timeout} seconds", address_hint or "Run the command again later."
    return "the server could not be reached", address_hint


NO_CONDITIONAL_WRITES = (
    "the server overwrites existing files, so one of two simultaneous runs would be lost",
    "Use a folder, or a bucket that supports `If-None-Match`, such as those of AWS, Google and Azure.",
)
"""Error for a server that ignores or rejects the condition of `create`."""
