"""A small HTTP server on loopback."""

import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer


@contextmanager
def serve(respond: Callable[[str], tuple[int, str]]) -> Iterator[str]:
    """Yield HOST:PORT of a server. `respond` returns the status and the body for the target of a request."""

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            status, body = respond(self.path)
            with suppress(ConnectionError):
                self.send_response_only(status)
                self.end_headers()
                self.wfile.write(body.encode())

        do_CONNECT = do_GET  # noqa: N815

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"127.0.0.1:{server.server_port}"
        finally:
            server.shutdown()
