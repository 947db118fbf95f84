import pytest

from auditor.analysis.migrations.collecting import facts
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import Gap
from auditor.model.configuration import Scope
from auditor.model.evidence import Assumed
from auditor.readers import git_example
from auditor.readers.folders import walk


@pytest.fixture
def collect(tmp_path):
    """Files -> (facts by id, gaps): of a repository `o/r` with these files, whose releases.yaml becomes its history."""

    def collecting(files, *, history=None):
        for path, text in files.items():
            place = tmp_path / path
            place.parent.mkdir(parents=True, exist_ok=True)
            place.write_bytes(text if isinstance(text, bytes) else text.encode())
        git_example.create_histories(tmp_path)
        if history is not None:
            history(tmp_path)
        place = RepositoryRoot("o/r", tmp_path, tmp_path)
        context = CollectContext(tmp_path, "2026-11-24T14:30:00Z", Scope(organization="o"), [place])
        paths = [entry.relative_to(tmp_path).as_posix() for entry in walk(tmp_path) if not isinstance(entry, tuple)]
        found = [item for item in facts(place, paths, {}, {}, context) if not isinstance(item, Assumed)]
        return dict(item for item in found if not isinstance(item, Gap)), [
            item for item in found if isinstance(item, Gap)
        ]

    return collecting
