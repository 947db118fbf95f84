"""Name a fake server in the environment while it listens, as its users would, so that it gets their tokens."""

import os
from collections import defaultdict

_listening = defaultdict(list)
"""Variable -> the servers that listen. The latest one is named. Fixtures can stop them in any order."""


def add_server(variable, url):
    _listening[variable].append(url)
    os.environ[variable] = url


def remove_server(variable, url):
    _listening[variable].remove(url)
    os.environ.pop(variable, None)
    if _listening[variable]:
        os.environ[variable] = _listening[variable][-1]
