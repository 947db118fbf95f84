from tests.cli.conftest import auditor  # noqa: F401
