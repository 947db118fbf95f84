"""Run shell commands with the real `gh`, which can reach only the fake server."""

import os
import subprocess
import tempfile

from tests import real
from tests.servers.github.server import GitHub


def run(command: str, github: GitHub, token: str) -> subprocess.CompletedProcess[str]:
    """Run a command, and type a value if it asks for one. `gh` uses HTTP for the host `github.localhost`."""
    with tempfile.TemporaryDirectory() as home:
        environment = {
            "PATH": f"{real.tool('gh').parent}{os.pathsep}{os.defpath}",
            "HOME": home,
            "GH_HOST": "github.localhost",
            "GH_NO_UPDATE_NOTIFIER": "1",
            "GH_TELEMETRY": "0",
            **dict.fromkeys(("GH_TOKEN", "GH_ENTERPRISE_TOKEN"), token),
            **dict.fromkeys(("HTTP_PROXY", "HTTPS_PROXY"), github.host),
        }
        return subprocess.run(
            ["sh", "-c", command], env=environment, cwd=home, input="value", text=True, capture_output=True, check=False
        )
