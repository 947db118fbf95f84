"""Servers on this machine that answer with JSON, as a cluster and what it asks do."""

import contextlib
import http.server
import json
import ssl
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any


class Handler(http.server.BaseHTTPRequestHandler):
    """What one of them answers is said by its method `answer`."""

    def answer(self) -> None:
        raise NotImplementedError

    def do_GET(self) -> None:
        self.answer()

    def do_POST(self) -> None:
        self.answer()

    def do_CONNECT(self) -> None:
        self.answer()

    def read(self) -> Any:
        """What was sent."""
        return json.loads(self.rfile.read(int(self.headers["Content-Length"])))

    def say(self, value: Any, status: int = 200) -> None:
        data = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(data)))
        self.end_headers()
        self.wfile.write(data)

    def log_message(self, *_: object) -> None:
        """Nothing."""


@contextlib.contextmanager
def started(
    handler: type[http.server.BaseHTTPRequestHandler],
    certificate: tuple[Path, Path] | None = None,
    clients: Path | None = None,
) -> Iterator[Any]:
    """A server with its `url`, over TLS if it has a certificate and its key. `asked` is for what the handler remembers,
    `closing` is set at the end. With `clients`, each client needs a certificate from this authority."""
    server: Any = http.server.ThreadingHTTPServer(("127.0.0.1", 0), handler)
    server.asked, server.closing = [], threading.Event()
    server.url = f"{'https' if certificate else 'http'}://127.0.0.1:{server.server_port}"
    if certificate:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(*certificate)
        if clients:
            context.verify_mode = ssl.CERT_REQUIRED
            context.load_verify_locations(clients)
        server.socket = context.wrap_socket(server.socket, server_side=True)
    threading.Thread(target=server.serve_forever, args=(0.02,), daemon=True).start()
    try:
        yield server
    finally:
        server.closing.set()
        server.shutdown()
        server.server_close()
