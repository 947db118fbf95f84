"""Which Applications an ApplicationSet generates."""

from pathlib import Path

import pytest

from auditor.analysis.kubernetes.generators import fill, generate_parameters
from tests.collectors.kubernetes.build import objects_of

FILES = {
    "apps/shop/a.yaml": "",
    "apps/Shop_Dev/a.yaml": "",
    "apps/old/a.yaml": "",
    "apps/.git/a": "",
    "envs/prod/config.json": '{"cluster": {"name": "eu"}, "ns": "shop"}',
    "envs/test/config.json": '[{"cluster": {"name": "lab"}, "ns": "shop-test"}]',
}
FOLDERS = "git: {directories: [{path: 'apps/*'}, {path: apps/old, exclude: true}]}"
NAMES = "list: {elements: [{env: prod, values: {ns: a}}, {env: test, values: {ns: b}}]}"
IN_LIST = "git: {directories: [{path: 'envs/{{.env}}'}]}"


@pytest.mark.parametrize(
    ("generators", "text", "expected"),
    [
        (FOLDERS, "{{path.basename}}", ["Shop_Dev", "shop"]),
        (FOLDERS, "{{ .path.path }}", ["apps/Shop_Dev", "apps/shop"]),
        (FOLDERS, "{{.path.basenameNormalized}}", ["shop-dev", "shop"]),
        (FOLDERS, "{{path[1]}}", ["Shop_Dev", "shop"]),
        (FOLDERS, "{{index .path.segments 0}}/{{index .path.segments 1}}", ["apps/Shop_Dev", "apps/shop"]),
        (NAMES, "{{.env}}-{{values.ns}}", ["prod-a", "test-b"]),
        (NAMES, "{{.other}}", ["{{.other}}", "{{.other}}"]),
        ("git: {files: [{path: 'envs/*/config.json'}]}", "{{ns}} {{cluster.name}}", ["shop eu", "shop-test lab"]),
        ("git: {files: [{path: 'envs/**/config.json'}]}", "{{.path.basename}}", ["prod", "test"]),
        (f"matrix: {{generators: [{{{NAMES}}}, {{{FOLDERS}}}]}}", "{{env}}", ["prod", "prod", "test", "test"]),
        (f"matrix: {{generators: [{{{NAMES}}}, {{{IN_LIST}}}]}}", "{{path}}", ["envs/prod", "envs/test"]),
        (
            f"merge: {{mergeKeys: [env], generators: [{{{NAMES}}}, {{list: {{elements: [{{env: prod, size: 3}}]}}}}]}}",
            "{{env}}{{size}}",
            ["prod3", "test{{size}}"],
        ),
        ("clusters: {}", "{{name}}", []),
        ("git: {directories: [{path: '../*'}]}", "{{path}}", []),
    ],
)
def test_generators_produce_parameters(tmp_path: Path, generators: str, text: str, expected: list[str]) -> None:
    for name, content in FILES.items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(content)
    application_set = (
        f"apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nspec: {{generators: [{{{generators}}}]}}\n"
    )
    found = generate_parameters(objects_of(application_set)[0], tmp_path)
    assert [fill(text, parameters) for parameters in found] == expected
