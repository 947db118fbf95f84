"""The certificate authorities that HTTPS connections trust, and the messages about other certificates."""

import contextlib
import os
import re
import ssl
from collections.abc import Iterator
from urllib.parse import urlsplit

from auditor.readers.http.errors import CertificateError, TransportError

VARIABLES = ("SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE")
_CERTIFICATE = re.compile(r"-----BEGIN CERTIFICATE-----[A-Za-z0-9+/=\s]+-----END CERTIFICATE-----", re.ASCII)
_EXPIRED = ("it has expired or is not valid yet", "Renew the certificate, or correct the clock of this machine.")
_OTHER_NAME = ("it was issued for another name", "Use a host name that the certificate contains.")
_CAUSES = {9: _EXPIRED, 10: _EXPIRED, 62: _OTHER_NAME, 64: _OTHER_NAME}
"""Verification code of OpenSSL -> cause and fix, where another authority would not help."""
_ADD_AUTHORITY = (
    "Add your company's certificate authority to the system's certificates, or set SSL_CERT_FILE or REQUESTS_CA_BUNDLE "
    "to its PEM file."
)


def create_context() -> ssl.SSLContext:
    """Return a context that trusts the authorities of the system, of `requests`, and of the files in VARIABLES."""
    import truststore
    from requests.utils import DEFAULT_CA_BUNDLE_PATH

    context = truststore.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    for path in {DEFAULT_CA_BUNDLE_PATH, *(os.environ.get(name, "") for name in VARIABLES)} - {""}:
        with contextlib.suppress(OSError):  # if a certificate is then not trusted, the message names the variable
            _load_authorities(context, path)
    return context


def create_context_for(authority: str) -> ssl.SSLContext:
    """Return a context that trusts only the certificates in a PEM text. Raises TransportError if it has none."""
    from urllib3.util import create_urllib3_context

    context = create_urllib3_context()
    # Like kubectl, accept an authority without key identifiers, which older clusters have. The chain and the name are
    # still verified.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    try:
        context.load_verify_locations(cadata=select_certificates(authority))
    except ValueError, ssl.SSLError:
        raise TransportError("the configured certificate authority is invalid") from None
    return context


def select_certificates(text: str) -> str:
    """Return the certificates in a PEM text, without comments and keys."""
    return "".join(f"{certificate}\n" for certificate in _CERTIFICATE.findall(text))


def find_certificate_error(error: BaseException, url: str, authority: str = "") -> CertificateError | None:
    """Return why the certificate at a URL was rejected, or None if a request failed for another reason. `authority`:
    the setting with the only authority that was trusted, or ""."""
    rejection = next((each for each in _list_causes(error) if isinstance(each, ssl.SSLCertVerificationError)), None)
    if rejection is None:
        return None
    host = urlsplit(url).hostname or ""
    if known := _CAUSES.get(getattr(rejection, "verify_code", 0)):
        return CertificateError(host, *known)
    if authority:
        return CertificateError(host, "another authority issued it", f"Check {authority}.")
    return CertificateError(host, "no trusted authority issued it", _explain_unusable_file() or _ADD_AUTHORITY)


def _load_authorities(context: ssl.SSLContext, path: str) -> None:
    """Trust the certificates in a PEM file or in a folder. Raises OSError."""
    if os.path.isdir(path):  # noqa: PTH112 - does not raise
        context.load_verify_locations(capath=path)
    else:
        context.load_verify_locations(cafile=path)


def _explain_unusable_file() -> str:
    for name in filter(os.environ.get, VARIABLES):
        try:
            _load_authorities(ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT), os.environ[name])
        except OSError:
            return f"{name} does not name a readable PEM file. Set it to that of your company's certificate authority."
    return ""


def _list_causes(error: BaseException) -> Iterator[BaseException]:
    """Yield an error and those that `requests` and `urllib3` have wrapped in it."""
    yield error
    for cause in (*error.args, getattr(error, "reason", None)):
        if isinstance(cause, BaseException):
            yield from _list_causes(cause)
