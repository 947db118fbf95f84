import pytest

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.scripts.scripts import run_script
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.place import At
from tests import auditing


@pytest.fixture
def actions(tmp_path):
    """Return a function that evaluates a script in a repository with these files, and returns its actions."""

    def evaluate(script, files=None, **settings):
        for name, text in (files or {}).items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        workspace = Workspace((tmp_path,), CollectContext(tmp_path, auditing.AS_OF, Scope(organization="my-org")))
        job = JobContext(identity="ci/job", variables={}, workspace=workspace, **settings)
        run_script(script, lambda line: At(source="ci.yaml", line=line + 1), job)
        return job.actions

    return evaluate
