"""A server with the demo organization."""

import pytest

from tests.servers.github import compliant
from tests.servers.github.server import GitHub


@pytest.fixture
def github():
    with GitHub(compliant.world()) as running:
        yield running


@pytest.fixture
def pay(github):
    return github.world.repositories["my-org/pay"]
