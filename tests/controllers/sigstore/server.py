"""Substitutes for three instances of Sigstore and a TUF mirror, on a free loopback port."""

import base64
import json
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any

from cryptography.hazmat.primitives.serialization import load_der_public_key, load_pem_public_key

from tests.controllers.sigstore.encoding import encode_json
from tests.controllers.sigstore.instance import Instance
from tests.controllers.sigstore.mirror import write_mirror

ISSUER = "https://token.actions.githubusercontent.com"


class Sigstore:
    """`mirror` distributes `public`. `github` has timestamps instead of logs. `other` is a company's own instance."""

    def __init__(self, folder: Path, url: str) -> None:
        self.public = Instance(folder / "public", f"{url}/public", has_logs=True)
        self.github = Instance(folder / "github", f"{url}/github", has_logs=False)
        self.other = Instance(folder / "other", f"{url}/other", has_logs=True)
        self.mirror, self.mirror_root = f"{url}/tuf", folder / "tuf/root.json"
        write_mirror(folder / "tuf", self.public.list_targets())


@contextmanager
def running(folder: Path) -> Iterator[Sigstore]:
    with ThreadingHTTPServer(("127.0.0.1", 0), partial(_Handler, directory=folder)) as server:
        server.sigstore = Sigstore(folder, f"http://127.0.0.1:{server.server_port}")
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield server.sigstore
        finally:
            server.shutdown()


def create_token(workflow: str) -> str:
    """Return an unsigned identity token for a job in the workflow OWNER/REPOSITORY/PATH@REF."""
    parts = {"alg": "RS256"}, {"iss": ISSUER, "sub": "job", "job_workflow_ref": workflow}, "unsigned"
    return ".".join(base64.urlsafe_b64encode(encode_json(part)).decode().rstrip("=") for part in parts)


class _Handler(SimpleHTTPRequestHandler):
    """Serves the mirror's files, and the APIs under /INSTANCE."""

    def do_POST(self) -> None:
        _, name, path = self.path.split("/", 2)
        instance, body = getattr(self.server.sigstore, name), self.rfile.read(int(self.headers["Content-Length"]))
        match path:
            case "api/v1/timestamp":
                self._respond(201, "application/timestamp-reply", instance.authority.stamp(body))
            case "api/v1/log/entries":
                [entry_id] = entries = instance.log.record(json.loads(body))
                self._respond(201, "application/json", encode_json(entries), ETag=entry_id)
            case "api/v1/signingCert":
                chain = self._certify(instance, base64.b64decode(json.loads(body)["publicKey"]["content"]))
                self._respond(201, "application/pem-certificate-chain", "".join(chain).encode())
            case "api/v2/signingCert":
                chain = self._certify(instance, json.loads(body)["publicKeyRequest"]["publicKey"]["content"].encode())
                response = {"signedCertificateEmbeddedSct": {"chain": {"certificates": chain}}}
                self._respond(200, "application/json", encode_json(response))
            case _:
                self.send_error(404)

    def log_message(self, *_: Any) -> None:
        pass

    def _certify(self, instance: Instance, key: bytes) -> list[str]:
        """As in Fulcio, the subject is the workflow that contains the job."""
        claims = json.loads(base64.urlsafe_b64decode(self.headers["Authorization"].split(".")[1] + "=="))
        public_key = load_pem_public_key(key) if key.startswith(b"-") else load_der_public_key(key)
        return instance.authority.certify(claims["iss"], f"https://github.com/{claims['job_workflow_ref']}", public_key)

    def _respond(self, status: int, content_type: str, body: bytes, **headers: str) -> None:
        self.send_response(status)
        for name, value in (headers | {"Content-Type": content_type, "Content-Length": str(len(body))}).items():
            self.send_header(name, value)
        self.end_headers()
        self.wfile.write(body)
