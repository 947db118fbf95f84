"""Plugin references and inputs."""

import pytest

from auditor.collectors.gocdnext.catalogue import load_manifests
from auditor.collectors.gocdnext.plugins import parse_identity, plugin_of, variable_name


@pytest.mark.parametrize(
    ("reference", "name", "version", "catalogue"),
    [
        ("gocdnext/cosign@v1", "cosign", "v1", "cosign"),
        ("gocdnext/cosign", "cosign", "", "cosign"),
        ("ghcr.io/klinux/gocdnext-plugin-cosign@v1", "cosign", "v1", "gocdnext-plugin-cosign"),
        ("ghcr.io/klinux/gocdnext-plugin-cosign:v1", "cosign", "v1", "gocdnext-plugin-cosign"),
        ("registry:5000/mirror/gocdnext-plugin-helm:v2", "helm", "v2", "gocdnext-plugin-helm"),
        ("registry:5000/helm", "helm", "", "helm"),
    ],
)
def test_spellings_share_a_name(reference, name, version, catalogue):
    """Registry, prefix, tag and version do not change the name. Only the short form is in the server's catalogue."""
    found = parse_identity(reference)
    assert (found.name, found.tag, found.catalogue_name) == (name, version, catalogue)


def test_digests_pin():
    """A reference can have a tag and a digest."""
    found = parse_identity("ghcr.io/klinux/gocdnext-plugin-trivy:v1@sha256:abc")
    assert (found.name, found.tag, found.digest) == ("trivy", "v1", "sha256:abc")


def test_inputs_fall_back_to_defaults(job):
    """Missing inputs have the default value."""
    plugin = job("uses: gocdnext/buildx@v1\nwith: {image: i}").pipeline.jobs["j"].plugin
    assert [plugin.value(name) for name in ("image", "push", "tags", "registry", "nonsense")] == [
        "i",
        "true",
        "latest",
        "",
        "",
    ]


def test_the_legacy_form_is_a_plugin_without_a_script(job):
    """`image` with `settings` runs the entry point of the image, unless there is a script."""
    legacy = job("image: ghcr.io/klinux/gocdnext-plugin-helm:v1\nsettings: {command: x}").pipeline.jobs["j"].plugin
    assert (legacy.name, legacy.value("command")) == ("helm", "x")
    assert job("image: a\nsettings: {b: c}\nscript: [x]").pipeline.jobs["j"].plugin is None
    assert job("image: a").pipeline.jobs["j"].plugin is None


def test_the_catalogue_says_what_0_93_has():
    """Documented inputs and outputs are missing in 0.93. Plugins that run commands can write any output."""
    real, documented = load_manifests("0.93"), load_manifests("documented")
    assert (real["buildx"].outputs, documented["buildx"].outputs) == (frozenset(), {"IMAGE_DIGEST"})
    assert "require-digest-match" not in real["check-pipeline-run"].inputs
    assert "require-digest-match" in documented["check-pipeline-run"].inputs
    assert documented["check-pipeline-run"].outputs > real["check-pipeline-run"].outputs
    assert real["image-copy"].outputs == {"PROMOTED_DIGEST", "SOURCE", "TARGET", "BACKEND"}
    assert (real["go"].outputs, real["trivy"].inputs["exit-code"].default, real["tag"].inputs["force"].default) == (
        None,
        "1",
        "false",
    )


@pytest.mark.parametrize(
    ("name", "becomes"),
    [
        ("exit-code", "PLUGIN_EXIT_CODE"),
        ("exit_code", "PLUGIN_EXIT_CODE"),
        ("exitCode", "PLUGIN_EXIT_CODE"),
        ("a.b c", "PLUGIN_A_B_C"),
        ("apiURL", "PLUGIN_API_URL"),
    ],
)
def test_an_input_becomes_a_variable(name, becomes):
    """Names with hyphens, underscores and capitals result in the same variable."""
    assert variable_name(name) == becomes


@pytest.mark.parametrize(
    ("more", "head", "value"),
    [
        ("with: {image: i, push: 'false'}", "", "false"),
        ("with: {image: i, push: }", "", "true"),
        ("with: {image: i, push: 'false'}\nvariables: {PLUGIN_PUSH: 'true'}", "", "true"),
        ("with: {image: i, push: 'false'}\nvariables: {PLUGIN_PUSH: ''}", "", "true"),
        ("with: {image: i}", "variables: {PLUGIN_PUSH: 'false'}", "false"),
        ("with: {image: i}\nvariables: {PLUGIN_PUSH: 'true'}", "variables: {PLUGIN_PUSH: 'false'}", "true"),
        ("with: {image: i}\nsecrets: [PLUGIN_PUSH]\nvariables: {PLUGIN_PUSH: 'true'}", "", "${{ PLUGIN_PUSH }}"),
    ],
)
def test_the_environment_of_the_job_wins_over_an_input(job, more, head, value):
    """Variables override inputs, and secrets override both. Empty values select the default."""
    pipeline = job(f"uses: gocdnext/buildx@v1\n{more}", head=head).pipeline
    assert plugin_of(pipeline.jobs["j"], "0.93", pipeline).value("push") == value


def test_each_cell_of_a_matrix_has_its_own_input(does):
    """A dimension with the name of an input sets its value in each cell."""
    job = does(
        "uses: gocdnext/buildx@v1\nwith: {image: r.io/a/b, tags: x}\nparallel: {matrix: [{PLUGIN_PUSH: ['true', 'false']}]}"
    )
    assert sorted(build.pushes for build in job.builds) == [False, True]
