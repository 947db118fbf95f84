"""Run a real registry, and push images to it."""

import socket
import subprocess
import time
from contextlib import contextmanager
from urllib.parse import urljoin

import requests

from tests import real

CONFIGURATION = """\
version: 0.1
log: {{level: error, accesslog: {{disabled: true}}}}
storage: {{filesystem: {{rootdirectory: {folder}}}}}
http: {{addr: "{address}"}}
"""


@contextmanager
def running(folder):
    """The address of docker's own registry, on a free port of this machine."""
    program = real.tool("docker-registry")
    with socket.socket() as free:
        free.bind(("127.0.0.1", 0))
        address = f"127.0.0.1:{free.getsockname()[1]}"
    path = folder / "registry.yml"
    path.write_text(CONFIGURATION.format(folder=folder / "storage", address=address))
    server = subprocess.Popen([program, "serve", path], stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL)
    try:
        for _ in range(100):
            try:
                requests.get(f"http://{address}/v2/", timeout=1)
                break
            except requests.ConnectionError:
                time.sleep(0.05)
        yield address
    finally:
        server.kill()
        server.wait()


def push(shelf):
    """As any client would: content, manifests, then those that are named by a tag."""
    url = f"http://{shelf.host}/v2/{shelf.name}"
    for digest, data in shelf.blobs.items():
        place = urljoin(url, requests.post(f"{url}/blobs/uploads/", timeout=10).headers["Location"])
        joint = "&" if "?" in place else "?"
        assert requests.put(f"{place}{joint}digest={digest}", data=data, timeout=10).status_code == 201
    tags = {digest: tag for tag, digest in shelf.tags.items()}
    for digest, (media_type, data) in shelf.manifests.items():
        place = f"{url}/manifests/{tags.get(digest, digest)}"
        assert requests.put(place, data=data, headers={"Content-Type": media_type}, timeout=10).status_code == 201
