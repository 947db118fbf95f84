"""A folder with the manifests of a cluster and its recorded responses."""

import functools
import shutil
import sys

import pytest

from auditor import collectors
from tests import auditing

SERVER = '''
"""What a cluster says of itself, as far as this test needs it."""
import msgspec
from auditor.collectors import kubernetes
from auditor.model import Gap
from auditor.model.facts.reconciliation import Unaccounted

Config, KINDS, ASPECTS = kubernetes.Config, kubernetes.KINDS, ("implementation",)

def collect(config, reading):
    if not (reading.root / "live").exists():
        yield from (Gap(kind=kind, path="default", reason="the cluster did not answer", code="request.failed", origin="live") for kind in KINDS)
        return
    for item in kubernetes.collect(config, reading):
        if isinstance(item, Gap):
            yield msgspec.structs.replace(item, origin="live")
        elif item[0].startswith("default") and not isinstance(item[1], Unaccounted):  # only manifests have such items
            yield item[0], msgspec.structs.replace(item[1], origin="live")
'''


@pytest.fixture
def tree(tmp_path, monkeypatch):
    """The base of Rollouts, whose cluster runs what its manifests say."""
    (tmp_path / "sources").mkdir()
    (tmp_path / "sources/apiserver.py").write_text(SERVER)
    monkeypatch.setattr(collectors, "__path__", [*collectors.__path__, str(tmp_path / "sources")])
    monkeypatch.setattr(auditing, "library", functools.cache(auditing.library.__wrapped__))  # it knows who reads what
    root = auditing.lay(auditing.FIXTURES / "base/rollouts", None, tmp_path / "tree")
    shutil.copytree(root / "cluster", root / "live")
    with (root / "auditor.yaml").open("a") as file:
        file.write("  apiserver:\n    manifests: [live/]\n")
    yield root
    sys.modules.pop("auditor.collectors.apiserver", None)
