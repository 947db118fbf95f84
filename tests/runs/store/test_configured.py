"""The configuration that is saved with a run."""

import pytest

from auditor import config
from auditor.runs.store import configuration as configured

TEXT = """\
# password: hunter2-hunter2
organization: my-org
scope: {signers: [{name: a, public_key: keys/a.pub}, {name: b, public_key: ../b.pub}, {name: c, public_key: c.pem}]}
sources: {registry: {images: ["ghcr.io/my-org/app:v1"], trusted_root: root.json}}
"""


@pytest.fixture
def here(tmp_path):
    folder = tmp_path / "here"
    (folder / "keys").mkdir(parents=True)
    (folder / "audit.yaml").write_text(TEXT)
    for name in ("keys/a.pub", "../b.pub", "root.json"):
        (folder / name).write_text(name)
    (folder / "c.pem").write_text("-----BEGIN PRIVATE KEY-----\nabc\n-----END PRIVATE KEY-----\n")
    return folder


def test_configuration_is_saved_without_secrets(here):
    """The file name does not matter. Private keys and files outside the folder are omitted."""
    result = configured.configuration_files(config.load(here / "audit.yaml"))
    expected = TEXT.replace("hunter2-hunter2", "[redacted]")
    assert result == {"auditor.yaml": expected, "keys/a.pub": "keys/a.pub", "root.json": "root.json"}


@pytest.mark.parametrize("encoding", ["utf-16", "cp1252"])
def test_files_from_powershell_are_saved_as_text(here, encoding):
    (here / "audit.yaml").write_text(TEXT + "# Zoë\n", encoding)
    (here / "keys/a.pub").write_text("key", encoding)
    result = configured.configuration_files(config.load(here / "audit.yaml"))
    assert (result["auditor.yaml"][-6:], result["keys/a.pub"]) == ("# Zoë\n", "key")


def test_changed_configuration_is_not_saved(here):
    configuration = config.load(here / "audit.yaml")
    (here / "audit.yaml").write_text(TEXT + "# more\n")
    assert configured.configuration_files(configuration) == {}
