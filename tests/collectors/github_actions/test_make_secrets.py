"""Make inserts its variables into the argument of `sh -c`."""

import pytest


@pytest.mark.parametrize(
    ("recipe", "count"),
    [
        ("echo $(PASSWORD) | docker login --password-stdin", 1),
        ("echo ${PASSWORD} > file", 1),
        ("echo $(COPY) > file", 1),
        ("KEY=$(PASSWORD) ship", 1),
        ("docker login \\\n\t-p $(PASSWORD)", 1),
        ("echo $$PASSWORD | docker login --password-stdin", 0),
        ("echo $${PASSWORD} > file", 0),
        ("echo $(if $(PASSWORD),set,unset)", 0),
        ("echo $(if $(PASSWORD),$${PASSWORD}) > file", 0),
        ("echo $(TARGET)", 0),
    ],
)
def test_only_variables_of_the_shell_stay_out_of_the_arguments(collect_jobs, tmp_path, recipe, count):
    (tmp_path / "Makefile").write_text(f"COPY := $(PASSWORD)\ngo:\n\t{recipe}\n")
    variables = "{PASSWORD: '${{ secrets.HUB_TOKEN }}', TARGET: '${{ secrets.TARGET }}'}"
    steps = f"[{{uses: actions/checkout@v4}}, {{run: make go, env: {variables}}}]"
    (found,) = collect_jobs(f"on: push\njobs:\n  a:\n    runs-on: ubuntu-latest\n    steps: {steps}\n")
    assert [each.secret for each in found.disclosures] == ["HUB_TOKEN"] * count
