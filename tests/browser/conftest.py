"""Fixtures for the tests of `verify.html`."""

import subprocess
import sys
from pathlib import Path

import pytest

from auditor.browser.build import cache, inputs
from tests import real


@pytest.fixture(scope="session")
def page_inputs() -> None:
    """Skip the test if Chromium or the inputs of the page are missing."""
    real.tool("chromium-headless-shell")
    if not inputs.are_cached():
        real.lacking("the inputs of verify.html are missing or outdated: run .ci/tools verify-page")


@pytest.fixture(scope="session")
def verify_page(page_inputs: None, tmp_path_factory: pytest.TempPathFactory) -> Path:
    """Return the path of `verify.html`, built from this checkout."""
    if not (cache.ROOT / ".git").exists():
        pytest.skip("verify.html is built only from a Git checkout")
    real.tool("node")
    page = tmp_path_factory.mktemp("page") / "verify.html"
    subprocess.run([sys.executable, "-m", "auditor.browser.build", page], check=True, stdin=subprocess.DEVNULL)
    return page
