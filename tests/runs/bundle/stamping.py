"""Create a timestamp authority with OpenSSL."""

import subprocess
from types import SimpleNamespace as Answer

import pytest

from tests import real

SETTINGS = """
[req]
distinguished_name = name
prompt = no
[name]
CN = Example root
[root]
basicConstraints = critical, CA:TRUE
[authority]
extendedKeyUsage = critical, timeStamping
[tsa]
default_tsa = one
[one]
serial = {0}/serial
signer_cert = {0}/authority.crt
signer_key = {0}/authority.key
signer_digest = sha256
default_policy = 1.2.3.4
digests = sha256
ess_cert_id_alg = sha256
"""


@pytest.fixture(scope="module")
def folder(tmp_path_factory):
    """Return the folder of a new authority."""
    return create_authority(tmp_path_factory.mktemp("authority"))


def create_authority(folder):
    """Create an authority with its root certificate in a folder, and return the folder."""
    openssl = real.tool("openssl")
    (folder / "settings").write_text(SETTINGS.format(folder))
    (folder / "serial").write_text("01\n")
    root = "req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -config settings -extensions root -keyout root.key -out root.crt"
    own = "req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -config settings -subj /CN=Example -keyout authority.key -out request"
    signed = "x509 -req -in request -CA root.crt -CAkey root.key -CAcreateserial -extfile settings -extensions authority -out authority.crt"
    lifetime = " -days 36500"  # the samples of each release contain these certificates
    for arguments in (root + lifetime, own, signed + lifetime):
        subprocess.run([openssl, *arguments.split()], cwd=folder, check=True, capture_output=True)
    return folder


def answer_query(folder, request):
    """Return the response of the authority in a folder to an HTTP request."""
    (folder / "query").write_bytes(request.rfile.read(int(request.headers["Content-Length"])))
    assert request.headers["Content-Type"] == "application/timestamp-query"
    command = [real.tool("openssl"), "ts", "-reply", "-config", "settings", "-queryfile", "query"]
    result = subprocess.run(command, cwd=folder, check=True, capture_output=True)
    return Answer(status=200, headers={"Content-Type": "application/timestamp-reply"}, body=result.stdout, drip=0)
