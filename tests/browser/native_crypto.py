"""WebCrypto for tests without a browser, with `cryptography`."""

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, padding

from auditor.browser.webcrypto import WebCrypto


class NativeCrypto(WebCrypto):
    def is_signature(self, key, signature, data, hash_name="sha256"):
        algorithm = getattr(hashes, hash_name.upper())()
        scheme = (padding.PKCS1v15(), algorithm) if key.kind == "rsa" else (ec.ECDSA(algorithm),)
        try:
            serialization.load_der_public_key(key.der).verify(signature, data, *scheme)
        except InvalidSignature:
            return False
        return True
