"""Run the scripts of jobs with only the listed programs, and without the variables of this machine."""

import shlex
import subprocess
import sys
import time
from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from pathlib import Path

from tests import auditing, real
from tests.controllers.programs import PROGRAMS
from tests.controllers.sigstore.server import Sigstore

REAL_PROGRAMS = ("helm", "kubectl", "jq", "git", "kustomize", "bash", "sh", "cat", "chmod", "mkdir", "mktemp", "rm")
SKIPPED_PROGRAMS = ("apk", "sudo", "sha256sum", "migrate")
"""They install other programs, or migrate the database."""


@dataclass(frozen=True)
class Step:
    """A script that ran."""

    script: str
    code: int
    output: str


class Shell:
    """`steps`: the scripts that ran. pytest prints them if a test fails."""

    def __init__(self, folder: Path, sigstore: Sigstore, variables: Mapping[str, str]) -> None:
        self.folder, programs = folder, folder / "bin"
        self.sigstore = sigstore
        self.steps: list[Step] = []
        self.variables = {"HOME": str(folder), "TMPDIR": str(folder), "PATH": str(programs), **variables}
        self.variables |= {"TEST_PATH": real.search_path(), "COSIGN_PASSWORD": "", "TEST_SIGSTORE": sigstore.public.url}
        self.variables |= {"TUF_MIRROR": sigstore.mirror, "TUF_ROOT_JSON": str(sigstore.mirror_root)}
        programs.mkdir(parents=True)
        for name in REAL_PROGRAMS:
            (programs / name).symlink_to(real.tool(name))
        python = f"PYTHONPATH={shlex.quote(str(auditing.ROOT))} exec {shlex.quote(sys.executable)} -P -S"
        for name in PROGRAMS:
            _write_script(programs / name, f'{python} -m tests.controllers.programs {name} "$@"')
        for name in SKIPPED_PROGRAMS:
            _write_script(programs / name, "cat >/dev/null")
        self._run_cosign("initialize", "--mirror", sigstore.mirror, "--root", sigstore.mirror_root)

    def run(self, script: str, folder: Path, variables: Mapping[str, str]) -> tuple[bool, dict[str, str]]:
        """Return whether a script succeeds, and its outputs for other steps."""
        outputs, start = self.folder / "outputs", time.monotonic()
        outputs.write_text("")
        done = subprocess.run(
            ["bash", "--norc", "-ec", script.replace("/usr/local/bin", str(self.folder))],
            cwd=folder,
            env={**self.variables, **variables, "GITHUB_OUTPUT": str(outputs), "GOCDNEXT_OUTPUT_FILE": str(outputs)},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=subprocess.STDOUT,
            text=True,
            timeout=400,
            check=False,
        )
        print(f"$ {script.strip()}\n{done.stdout}[exit code {done.returncode}, {time.monotonic() - start:.0f} s]\n")
        self.steps.append(Step(script, done.returncode, done.stdout))
        return done.returncode == 0, dict(line.split("=", 1) for line in outputs.read_text().splitlines())

    @cached_property
    def key(self) -> Path:
        """The private key of a team that signs with one. The public key has the suffix `.pub`."""
        self._run_cosign("generate-key-pair")
        return self.folder / "cosign.key"

    def _run_cosign(self, *arguments: str | Path) -> None:
        command = [real.tool("cosign"), *arguments]
        subprocess.run(command, cwd=self.folder, env=self.variables, capture_output=True, check=True)


def _write_script(path: Path, command: str) -> None:
    path.write_text(f"#!/bin/sh\n{command}\n")
    path.chmod(0o755)
