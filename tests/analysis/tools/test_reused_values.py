"""A Helm upgrade that keeps its images is a change, and no deployment."""

import pytest

from tests.workflows import read_job, write_file


@pytest.mark.parametrize(
    ("options", "verb"),
    [
        ("./chart --reuse-values --set closed=$CLOSED", "change"),
        ("./chart --reuse-values -f closed.yaml", "change"),
        ("other/chart --reuse-values --set replicas=3", "change"),
        ("other/chart --reuse-values --set build=$BUILD", "deploy"),
        ("other/chart --reuse-values --set closed=true --version 2.0.0", "deploy"),
        ("./chart --set closed=true", "deploy"),
        ("./chart --reuse-values", "deploy"),
        ("./chart --reuse-values --set build=2", "deploy"),
        ("./chart --reuse-values -f build.yaml", "deploy"),
        ("./chart --reuse-values --set closed=true -f missing.yaml", "deploy"),
        ("./chart --reuse-values --set closed=true $OPTIONS", "deploy"),
    ],
)
def test_only_settings_keep_the_image(tmp_path, options, verb):
    write_file(tmp_path, "chart/Chart.yaml", "name: shop\n")
    write_file(tmp_path, "chart/templates/web.yaml", "- image: shop:{{ .Values.build }}\n")
    write_file(tmp_path, "closed.yaml", "closed: true\n")
    write_file(tmp_path, "build.yaml", "build: 2\n")
    assert [touch.verb for touch in read_job(tmp_path, f"helm upgrade shop {options} -n prod").touches] == [verb]
