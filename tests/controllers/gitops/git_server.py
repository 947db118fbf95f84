"""Serve Git repositories on loopback, for fetching only."""

import subprocess
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from urllib.parse import urlsplit

from tests import real


@contextmanager
def serve_repository(folder: Path) -> Iterator[str]:
    """Yield the URL of the repository that is checked out in `folder`.

    The server also has the repositories and files below `folder`. As a proxy, it serves them for every host.
    """
    command = [real.tool("git"), "http-backend"]

    class Handler(SimpleHTTPRequestHandler):
        def translate_path(self, path: str) -> str:
            self.directory = str(folder)
            return super().translate_path(urlsplit(path).path)

        def do_GET(self) -> None:
            _, _, path, query, _ = urlsplit(self.path)
            if path.endswith((".yaml", ".tgz")):  # a repository of charts
                super().do_GET()
                return
            variables = {
                "GIT_PROJECT_ROOT": str(folder),
                "GIT_HTTP_EXPORT_ALL": "1",
                "PATH_INFO": path,
                "QUERY_STRING": query,
                "REQUEST_METHOD": self.command,
                "CONTENT_TYPE": self.headers.get("Content-Type", ""),
            }
            done = subprocess.run(command, input=self.read_body(), env=variables, stdout=subprocess.PIPE, check=False)
            status = b"404 Not Found" if done.stdout.startswith(b"Status: 404") else b"200 OK"
            with suppress(ConnectionError):
                self.wfile.write(b"HTTP/1.0 " + status + b"\r\n" + done.stdout)

        do_POST = do_GET  # noqa: N815

        def read_body(self) -> bytes:
            body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
            is_chunked = "Transfer-Encoding" in self.headers
            while is_chunked and (chunk := self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2]):
                body += chunk
            return body

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield f"http://127.0.0.1:{server.server_port}/.git"
        finally:
            server.shutdown()
