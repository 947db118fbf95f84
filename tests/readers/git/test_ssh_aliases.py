"""Remotes with an alias from the SSH configuration."""

import pytest

from auditor.readers.git.remotes import remote_name
from auditor.readers.github_servers import format_source

CONFIG = """
Include hosts/* config
Host github-* !github-old  # all accounts
  HostName=ssh.github.com
Host git.example.com
  HostName 10.0.0.1
Match exec true
  HostName other.example.com
"""


@pytest.mark.parametrize(
    ("start", "host"),
    [
        ("git@github-work:", "github.com"),
        ("ssh://git@github-work/", "github.com"),
        ("https://github-work/", "github-work"),
        ("git@github-old:", "github-old"),
        ("work:", "work.example.com"),
        ("git@git.example.com:", "git.example.com"),
    ],
)
def test_alias_is_replaced_by_its_server(tmp_path, monkeypatch, start, host):
    (tmp_path / ".ssh/hosts").mkdir(parents=True)
    (tmp_path / ".ssh/config").write_text(CONFIG)
    (tmp_path / ".ssh/hosts/work").write_text('host work\n\thostname "%h.example.com"\n')
    monkeypatch.setenv("HOME", str(tmp_path))
    assert remote_name(f"{start}my-org/pay.git", is_own=True) == f"{host}/my-org/pay"


@pytest.mark.parametrize(
    ("host", "address"),
    [
        ("github-work", ""),
        ("my.ghe.com", ", api_url: https://api.my.ghe.com"),
        ("ssh.dev.azure.com", ""),
        ("git.eastus.cloudapp.azure.com", ", api_url: https://git.eastus.cloudapp.azure.com/api/v3"),
        ("git.example.com", ", api_url: https://git.example.com/api/v3"),
    ],
)
def test_advice_has_an_address_only_for_a_server(host, address):
    assert format_source(f"{host}/my-org/pay") == f"github: {{repositories: [my-org/pay]{address}}}"
