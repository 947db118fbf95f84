"""Where secrets may be sent."""

import pytest

from auditor.readers.http.address import find_url_problem


@pytest.mark.parametrize(
    "url",
    [
        "https://api.github.com",
        "https://ghe.example.com:8443/api/v3",
        "http://127.0.0.1:8080",
        "http://[::1]:80/api",
        "http://localhost",
    ],
)
def test_over_tls_or_within_this_machine(url):
    """TLS to any host, plain HTTP only to the loopback."""
    assert find_url_problem(url) == ""


@pytest.mark.parametrize(
    "url",
    [
        "http://ghe.example.com",
        "http://127.0.0.1.example.com",
        "http://localhost.example.com",
        "http://10.0.0.1",
        "https://ana:secret@ghe.example.com",
        "ftp://x",
        "ghe.example.com",
        "https://",
        "https://x?token=1",
        "https://x/#y",
        "https://[x",
        "https://x:port",
        "https://x\n.example.com",
    ],
)
def test_nowhere_else(url):
    """Other addresses are refused with a reason that does not repeat them, names that begin like this machine's too."""
    said = find_url_problem(url)
    assert said
    assert "secret" not in said


def test_plain_http_if_its_owner_accepts_it():
    """`insecure` allows plain HTTP, and nothing else."""
    assert find_url_problem("http://ghe.example.com", insecure=True) == ""
    assert find_url_problem("http://ana:secret@ghe.example.com", insecure=True)
