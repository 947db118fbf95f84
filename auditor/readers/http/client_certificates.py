"""Use a client certificate without writing its private key to a file."""

import os
import ssl
import tempfile
from pathlib import Path

from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import serialization

from auditor.readers.http.errors import TransportError
from auditor.readers.http.trust import select_certificates


def load_client_certificate(context: ssl.SSLContext, certificate: str, key: str) -> None:
    """Add a certificate and its key, both PEM texts, to a context. Raises TransportError if they are unusable.

    `ssl` reads them only from a file, which would stay if the process were killed. The key in this file is therefore
    encrypted with a random password that exists only in memory.
    """
    password = os.urandom(32).hex().encode()
    try:
        encrypted = serialization.load_pem_private_key(key.encode(), None).private_bytes(
            serialization.Encoding.PEM,
            serialization.PrivateFormat.PKCS8,
            serialization.BestAvailableEncryption(password),
        )
        with tempfile.TemporaryDirectory() as folder:
            path = Path(folder, "client.pem")
            path.write_bytes(select_certificates(certificate).encode() + encrypted)
            context.load_cert_chain(path, password=password)
    except ValueError, TypeError, UnsupportedAlgorithm, ssl.SSLError:
        raise TransportError("the configured client certificate or its key is invalid") from None
