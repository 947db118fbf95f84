"""Name a fake server in the environment while it listens, as its users would, so that it gets their tokens."""

import os
from collections import defaultdict

_listening = defaultdict(list)
"""Variable -> the servers that listen. The latest one is named. Fixtures can stop them in any order."""
_stopped = set()


def add_server(variable, url):
    _listening[variable].append(url)
    os.environ[variable] = url


def remove_server(variable, url):
    _listening[variable].remove(url)
    _stopped.add(url)
    _name_latest(variable)


def forget_stopped_servers():
    """`monkeypatch` can restore a variable after its server has stopped. The next test must not inherit it."""
    for variable, urls in _listening.items():
        if os.environ.get(variable) in _stopped.difference(urls):
            _name_latest(variable)


def _name_latest(variable):
    os.environ.pop(variable, None)
    if _listening[variable]:
        os.environ[variable] = _listening[variable][-1]
