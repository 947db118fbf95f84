import pytest

from tests.controllers.deliveries.company import Company


@pytest.fixture(scope="module")
def company(tmp_path_factory):
    with Company(tmp_path_factory.mktemp("company")) as company:
        yield company
