"""What Terraform and helmfile say of the charts that they install."""

import pytest

from auditor.analysis.kubernetes import helm_release, helmfile
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import TextError

TERRAFORM = b"""resource "helm_release" "a" {
  name    = "a"
  chart   = "${path.module}/charts/a"
  version = local.version
  timeout = 600
  wait    = true
  lint    = null
  values  = [<<-EOT
    on: ${var.on}
    off: false
  EOT
  , templatefile("values.tftpl", {}), yamlencode({a = file("a.txt")})]
  set {
    name  = "a"
    value = "b-${var.c}"
  }
  dynamic "set_list" {
    for_each = var.lists
  }
}
resource "helm_release" "b" {
  count = 0
  chart = "b"
}
resource "null_resource" "c" {}
"""


def test_a_release_of_terraform_as_a_tree() -> None:
    """Constants are as written, what only Terraform can tell is open, and each value has its place."""
    (release,) = helm_release.objects(Document("s", "infra/main.tf", TERRAFORM))
    assert release.node.plain() == {
        "name": "a",
        "chart": "./charts/a",
        "version": "$()",
        "timeout": 600,
        "wait": True,
        "values": ["on: $()\noff: false\n", "values.tftpl", {"a": "$()"}],
        "set": [{"name": "a", "value": "b-$()"}],
        "set_list": "$()",
    }
    version = release.node.get("version")
    assert version is not None
    assert (release.name, version.line) == ("a", 4)


def test_the_json_form_of_terraform() -> None:
    """It says the same."""
    text = b'{"resource": {"helm_release": {"a": {"chart": "kyverno", "values": ["${var.a}"]}}}}'
    (release,) = helm_release.objects(Document("s", "main.tf.json", text))
    assert release.node.plain() == {"chart": "kyverno", "values": ["$()"]}


def test_text_that_is_no_terraform() -> None:
    """It is an error with its line."""
    with pytest.raises(TextError) as error:
        list(helm_release.objects(Document("s", "main.tf", b'a = 1\nb = "')))
    assert error.value.line == 2


@pytest.mark.parametrize(
    ("text", "found", "altered"),
    [
        ("- {name: a, chart: b}", [("a", "n")], False),
        ("- {name: a, chart: b, installed: false}\n- {name: a}", [], False),
        ("- name: {{ .Values.a }}-x\n  chart: b", [("$()-x", "n")], False),
        ("{{/* all */}}\n{{- $a := 1 -}}\n- {name: a, chart: b}", [("a", "n")], False),
        ("{{ range .Values.all }}\n- {name: a, chart: b}\n{{ end }}", [("a", "n")], True),
        ("- {name: a, chart: b}\n# {{ open", [("a", "n")], False),
        ("- name: {{ index\n  .Values 1 }}\n  chart: b", [("$()", "n")], False),
    ],
)
def test_the_releases_of_a_helmfile(text: str, found: list[tuple[str, str]], altered: bool) -> None:
    """Templates are read as far as their expressions give single values; where one may add lines, nothing is certain."""
    releases = list(helmfile.objects(Document("s", "helmfile.yaml", f"namespace: n\nreleases:\n{text}\n".encode())))
    assert [(release.name, release.node.get("namespace").text) for release in releases] == found  # type: ignore[union-attr]
    assert any(release.altered for release in releases) is altered
