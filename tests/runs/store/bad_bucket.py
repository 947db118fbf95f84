"""A small server with the S3 API that can misbehave."""

import json
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs, unquote, urlsplit
from xml.sax.saxutils import escape


class BadBucket(ThreadingHTTPServer):
    """The attributes define how it misbehaves.

    - `refuses`: method -> status and error code of the response; `LIST` is a method, too
    - `unconditional`: whether `If-None-Match` is ignored
    - `silent`: number of writes that are executed without a response
    - `conflicts`: number of writes that are rejected because of a simultaneous one
    - `delay`: seconds before each response
    - `hangs_up`: whether connections are closed without a response
    - `signers`: access keys that signed the writes, or their access tokens
    """

    daemon_threads = True
    block_on_close = False

    def __init__(self):
        super().__init__(("127.0.0.1", 0), _Handler)
        self.objects = {}
        self.refuses = {}
        self.unconditional = False
        self.silent = 0
        self.conflicts = 0
        self.delay = 0.0
        self.hangs_up = False
        self.signers = set()
        self.lock = threading.Lock()

    @property
    def address(self):
        return f"http://127.0.0.1:{self.server_port}"

    def handle_error(self, *_):
        """Ignore clients that closed the connection."""

    def __enter__(self):
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()
        return self

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"

    def log_message(self, *_):
        pass

    def do_GET(self):
        asked = urlsplit(self.path)
        if asked.path == "/credentials":  # as a pod or a task gets those of its role
            known = {"AccessKeyId": "of-the-role", "SecretAccessKey": "secret", "Token": self.headers["authorization"]}
            self.answer(200, json.dumps(known | {"Expiration": "2099-01-01T00:00:00Z", "RoleArn": ""}).encode())
        elif "list-type" in parse_qs(asked.query):
            if self.refused("LIST"):
                return
            prefix = parse_qs(asked.query).get("prefix", [""])[0]
            with self.server.lock:
                found = sorted(name for name in self.server.objects if name.startswith(prefix))
            entries = "".join(
                f"<Contents><Key>{escape(name)}</Key><LastModified>2026-12-24T00:00:00.000Z</LastModified>"
                f'<ETag>"x"</ETag><Size>1</Size></Contents>'
                for name in found
            )
            self.answer(200, f"<ListBucketResult><IsTruncated>false</IsTruncated>{entries}</ListBucketResult>".encode())
        elif not self.refused("GET"):
            data = self.server.objects.get(self.key)
            self.answer(*((404, b"<Error><Code>NoSuchKey</Code></Error>") if data is None else (200, data)))

    def do_PUT(self):
        login = self.headers["authorization"] or ""
        self.server.signers.add(login.partition("Credential=")[2].partition("/")[0] or login.removeprefix("Bearer "))
        data = self.rfile.read(int(self.headers["content-length"]))
        if self.refused("PUT"):
            return
        with self.server.lock:
            self.server.conflicts -= 1
            if self.server.conflicts >= 0:
                self.answer(409, b"<Error><Code>ConditionalRequestConflict</Code></Error>")
                return
            conditional = self.headers["if-none-match"] == "*" or self.headers["x-goog-if-generation-match"] == "0"
            if self.key in self.server.objects and conditional and not self.server.unconditional:
                self.answer(412, b"<Error><Code>PreconditionFailed</Code></Error>")
                return
            self.server.objects[self.key] = data
            self.server.silent -= 1
            if self.server.silent >= 0:
                self.close_connection = True
                return
        self.answer(200, b"")

    def do_DELETE(self):
        if not self.refused("DELETE"):
            self.server.objects.pop(self.key, None)
            self.answer(204, b"")

    def do_POST(self):  # several are deleted at once
        self.rfile.read(int(self.headers["content-length"]))
        self.refused("DELETE") or self.answer(200, b"<DeleteResult></DeleteResult>")

    def do_HEAD(self):
        self.answer(200 if self.key in self.server.objects else 404, b"")

    @property
    def key(self):
        return unquote(urlsplit(self.path).path).split("/", 2)[2]

    def refused(self, method):
        time.sleep(self.server.delay)
        if self.server.hangs_up:
            self.close_connection = True
            return True
        if method in self.server.refuses:
            status, code = self.server.refuses[method]
            self.answer(
                status, f"<Error><Code>{code}</Code><Message>?X-Amz-Signature=secret</Message></Error>".encode()
            )
        return method in self.server.refuses

    def answer(self, status, data):
        self.send_response(status)
        self.send_header("content-length", str(len(data)))
        self.send_header("etag", '"x"')
        self.send_header("last-modified", "Thu, 24 Dec 2026 00:00:00 GMT")
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(data)
