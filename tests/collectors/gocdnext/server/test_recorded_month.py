"""A month without a breach that was recorded from a real server. It needs AUDITOR_CORPUS."""

import json
import os
import subprocess
import sys
from pathlib import Path

import pytest

from auditor.readers.http.response_store import ResponseStore
from tests.servers.gocdnext.auditing import CONTROLS, audit_file

CORPUS = Path(os.environ.get("AUDITOR_CORPUS", "")) / "gocdnext-server"


@pytest.mark.skipif(not CORPUS.is_dir(), reason="AUDITOR_CORPUS does not contain gocdnext-server")
def test_the_recorded_month_has_no_finding_with_any_role(tmp_path, monkeypatch):
    world = json.loads((CORPUS / "clean/world.json").read_text())
    subprocess.run(["git", "clone", "-qb", "main", CORPUS / "clean/repo.bundle", tmp_path / "clone"], check=True)
    command = [sys.executable, CORPUS / "serve.py", CORPUS / "clean", "--port", "0"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True) as server:
        try:
            url, path = server.stdout.readline().split()[-1], tmp_path / "clone/auditor.yaml"
            monkeypatch.setenv("GOCDNEXT_SERVER_URL", url)
            text = path.read_text().replace('version: "0.93"', f'url: "{url}"')
            path.write_text(f"{text}controls: {{select: {CONTROLS}}}\n")
            found = {
                role: audit_file(path, world["as_of"], token or "", ResponseStore(tmp_path / "responses"))
                for role, token in world["roles"].items()
            }
        finally:
            server.kill()

    assert {result.status for result in found["admin"].results} == {"pass"}
    assert len(found["admin"].evidence.deployment) == 11
    assert [audit.having("fail") for audit in found.values()] == [[]] * 4
    unknown = [len(found[role].controls("unknown")) for role in ("maintainer", "viewer", "anonymous")]
    assert unknown == [7, 9, 11]
