"""Values that a job passes to a chart of the repository."""

from collections.abc import Callable
from typing import Any

import pytest

CHART = {
    "c/Chart.yaml": "name: c\n",
    "c/templates/a.yaml": "image: '{{ .Values.image.repository }}@{{ .Values.image.digest }}'\n",
}
DIGEST = "sha256:" + "0" * 64


@pytest.fixture
def why(does):
    def why(command, files):
        job = does(
            f"uses: gocdnext/helm@v1\nwith: {{command: '{command}'}}",
            **{name.replace("/", "__"): text for name, text in files.items()},
        )
        return job.touches[0].images[0].why

    return why


@pytest.mark.parametrize(
    ("key", "template", "said"),
    [
        ("image.digest", "", ""),
        ("imagez.digest", "", "does not use the value `imagez`"),
        (
            "image.digest",
            "image: '{{ .Values.image.repository }}:{{ .Values.image.tag }}'\n",
            "does not use the value `digest`",
        ),
        ("image.digest", "{{ toYaml .Values }}\n", ""),
        ("image.digest", '{{ index .Values "x" }}\n', ""),
        ("image.digest", '{{ include "lib.image" .Values }}\n', ""),
    ],
)
def test_a_key_that_the_chart_does_not_read(why, key, template, said):
    """A value that no template uses has no effect. Charts that pass on all values are not evaluated."""
    files = CHART | ({"c/templates/a.yaml": template} if template else {})
    found = why(f"upgrade a c --set {key}={DIGEST}", files)
    assert (said in found) if said else found == ""


def test_charts_that_rest_on_others_are_not_judged(why):
    """A dependency or an external chart may use the value."""
    assert (
        why(
            f"upgrade a c --set x.image.digest={DIGEST}",
            CHART | {"c/Chart.yaml": "name: c\ndependencies: [{name: x}]\n"},
        )
        == ""
    )
    assert why(f"upgrade a oci://r.io/c --set x.image.digest={DIGEST}", CHART) == ""


def test_a_switch_that_turns_the_digest_off(why):
    """`useDigest=false` has an effect if the chart uses it."""
    switched = CHART | {"c/templates/a.yaml": "{{ if .Values.image.useDigest }}{{ .Values.image.digest }}{{ end }}\n"}
    command = f"upgrade a c --set image.digest={DIGEST} --set image.useDigest=false"
    assert "disables the digest" in why(command, switched)
    assert why(command, CHART) == ""


def test_a_template_that_cannot_be_read_is_a_gap(collect, tmp_path):
    """The values that the chart uses are then unknown, and so are the deployed images."""
    text = f"stages: [s]\njobs:\n  j: {{stage: s, uses: gocdnext/helm@v1, with: {{command: 'upgrade a c --set image.digest={DIGEST}'}}}}\n"
    (tmp_path / "c/templates").mkdir(parents=True)
    (tmp_path / "c/templates/b.yaml").write_bytes(b"\xff")
    found = collect({"p.yaml": text} | CHART)
    assert found.job().touches is None
    assert found.gap_kinds() == [("job.authentication", "my-org#p/j"), ("job.touches", "my-org#p/j")]


@pytest.mark.parametrize(
    ("line", "expected"),
    [
        ('image: "{{ .Values.name }}:{{ .Values.release }}"', [("release", "tag")]),
        ("image: shop:{{ .Values.web.build | default .Values.release }}", [("release", "tag")]),
        ('image: {{ printf "%s:%s" .Values.name .Values.release | quote }}', [("release", "tag")]),
        ("image: shop@{{ .Values.release }}", [("release", "digest")]),
        ("image: {{ .Values.release }}/shop:1", []),
        ("version: {{ .Values.release }}", []),
    ],
)
def test_the_template_shows_which_value_sets_the_image(
    does: Callable[..., Any], line: str, expected: list[tuple[str, str]]
) -> None:
    """The name of the value does not matter."""
    files = {"c__Chart.yaml": "name: c\n", "c__templates__a.yaml": f"{line}\n"}
    job = does("uses: gocdnext/helm@v1\nwith: {command: 'upgrade a c --set release=1.2'}", **files)
    assert [(image.key, image.form) for image in job.touches[0].images] == expected
