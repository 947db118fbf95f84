"""A template that renders a Rollout or a Deployment, depending on the values."""

import pytest

from tests import auditing, real

TRAP = auditing.FIXTURES / "traps/helm/R-either-at-once"
PLAIN = "apiVersion: apps/v1\nkind: Deployment\n"


@pytest.mark.parametrize(("either", "expected"), [(True, {"fail"}), (False, set())])
def test_what_could_be_rolled_out_step_by_step_is_asked_whoever_publishes_it(tmp_path, either, expected):
    """The control also applies to a third-party image if the chart supports a Rollout."""
    real.needs_helm()
    folder = auditing.lay(auditing.FIXTURES / "base/helm", TRAP, tmp_path / "tree")
    (folder / ".git").mkdir()
    (folder / ".git/HEAD").write_text("ref: refs/heads/main\n")
    (folder / ".git/config").write_text('[remote "origin"]\n\turl = https://github.com/my-org/web.git\n')
    template = folder / "charts/my-app/templates/web.yaml"
    if not either:
        template.write_text(PLAIN + template.read_text().partition("{{- end }}\n")[2])
    found = {
        status
        for (control, _, subject), status in auditing.statuses(auditing.audit(folder)).items()
        if control == "rollouts.production_uses_rollouts" and subject.endswith("Deployment/web")
    }
    assert found == expected
