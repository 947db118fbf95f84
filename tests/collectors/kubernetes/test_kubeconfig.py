"""The files of a kubeconfig are read like kubectl reads them."""

import json
import os

import pytest
import yaml

from auditor.collectors.kubernetes.live.login import login
from auditor.readers.http.errors import RequestError

pytest.importorskip("kubernetes")

CONFIG = """
clusters: [{name: c, cluster: {server: "https://cluster.invalid"}}]
contexts: [{name: x, context: {cluster: c, user: u}}]
users: [{name: u, user: {tokenFile: token}}]
"""


@pytest.fixture
def files(tmp_path, monkeypatch):
    """Return a function that sets `KUBECONFIG` to files with these contents, each in its own folder with a token."""

    def write(*contents):
        paths = [tmp_path / str(number) / "config" for number in range(len(contents))]
        for path, content in zip(paths, contents, strict=True):
            path.parent.mkdir()
            path.write_bytes(content)
            path.with_name("token").write_text(f"token-{path.parent.name}")
        monkeypatch.setenv("KUBECONFIG", os.pathsep.join(map(str, [*paths, tmp_path / "missing"])))
        return paths

    return write


@pytest.mark.parametrize("encoding", ["utf-8-sig", "utf-16"])
def test_the_first_file_with_an_entry_counts_and_an_empty_file_is_skipped(files, encoding):
    files(b"", CONFIG.replace("\n", "\r\n").encode(encoding), CONFIG.encode())
    assert login("x").token == "token-1"


@pytest.mark.parametrize(
    "content",
    [
        CONFIG.replace("[{name: u, user: {tokenFile: token}}]", "\n- name: u\n  user:\n    token:\ttoken-0\t"),
        json.dumps(yaml.safe_load(CONFIG), indent="\t"),
        f"{CONFIG}---\n",
        CONFIG.replace("name: c,", "name: 2026-01-31T10:00:00Z,").replace(
            "cluster: c,", "cluster: '2026-01-31T10:00:00Z',"
        ),
        CONFIG.replace("tokenFile:", "token: '', exec: null, auth-provider: null, client-key-data: null, tokenFile:"),
        CONFIG.replace('"https://cluster.invalid"', "cluster.invalid, certificate-authority: token"),
    ],
    ids=["tabs", "json-with-tabs", "second-document", "time-as-name", "empty-values", "no-scheme"],
)
def test_a_file_that_kubectl_accepts_is_read(files, content):
    files(content.encode())
    found = login("x")
    assert (found.server, found.token) == ("https://cluster.invalid", "token-0")


def test_an_empty_variable_selects_the_default_file(tmp_path, monkeypatch):
    (tmp_path / ".kube").mkdir()
    (tmp_path / ".kube/config").write_text(CONFIG.replace("{tokenFile: token}", "null"))
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setenv("KUBECONFIG", "")
    assert login("x").server == "https://cluster.invalid"


@pytest.mark.parametrize(
    ("content", "cause"),
    [(b"users:\n- token: made-up-bearer: x\n", "not valid YAML in line 2"), (b"made-up-bearer", "lists of clusters")],
)
def test_an_invalid_file_is_named_without_its_content(files, content, cause):
    _, path = files(CONFIG.encode(), content)
    with pytest.raises(RequestError, match=cause) as caught:
        login("x")
    assert f"`{path}`" in caught.value.reason
    assert "made-up-bearer" not in caught.value.reason
    assert caught.value.hint.startswith("Correct this file")
