"""A condition of a Makefile is decided only if all variables of the job are known."""

import pytest

BRANCHES = "go:\nifdef {}\n\thelm upgrade a b -n set\nelse\n\thelm upgrade a b -n unset\nendif\n"
BOTH = {"set", "unset"}


@pytest.fixture
def list_namespaces(collect_jobs, tmp_path):
    def collect(makefile, *, job="runs-on: ubuntu-latest", before="run: 'true'", command="make go"):
        (tmp_path / "Makefile").write_text(makefile)
        steps = f"    steps:\n    - uses: actions/checkout@v4\n    - {before}\n    - run: {command}\n"
        (found,) = collect_jobs(f"on: push\njobs:\n  a:\n    {job}\n{steps}")
        return {touch.namespace for touch in found.touches}

    return collect


@pytest.mark.parametrize(
    ("name", "settings", "expected"),
    [
        ("LIVE", {}, {"unset"}),
        ("CI", {}, {"set"}),
        ("CI", {"job": "runs-on: self-hosted"}, {"set"}),
        ("CI", {"command": "unset CI; make go"}, BOTH),
        ("JAVA_HOME", {}, BOTH),
        ("LIVE", {"job": "runs-on: self-hosted"}, BOTH),
        ("LIVE", {"job": "runs-on: ubuntu-latest\n    container: my-org/tools"}, BOTH),
        ("LIVE", {"job": "runs-on: ubuntu-latest\n    env:\n      LIVE: ${{ secrets.LIVE }}"}, BOTH),
        ("LIVE", {"before": "uses: my-org/settings@v1"}, BOTH),
        ("LIVE", {"before": "run: cat settings >> $GITHUB_ENV"}, BOTH),
        ("LIVE", {"before": "run: echo LIVE=$(cat a) >> $GITHUB_ENV"}, BOTH),
        ("LIVE", {"command": "source settings; make go"}, BOTH),
        ("LIVE", {"command": "export $(cat settings); make go"}, BOTH),
        ("LIVE", {"command": "env $(cat settings) make go"}, None),
        ("LIVE", {"command": "doppler run -- make go"}, BOTH),
        ("LIVE", {"command": "make go $(cat settings)"}, BOTH),
    ],
)
def test_the_job_decides_a_condition(list_namespaces, name, settings, expected):
    found = list_namespaces(BRANCHES.format(name), **settings)
    assert found == expected if expected else found != {"unset"}


@pytest.mark.parametrize("start", ["-include .env", "-include local.mk", "ifndef LIVE\n$(error set LIVE)\nendif"])
def test_a_variable_that_the_makefile_can_receive_stays_unknown(list_namespaces, start):
    assert list_namespaces(f"{start}\n{BRANCHES.format('LIVE')}") == BOTH
