"""References in texts."""

import pytest

from auditor.collectors.gocdnext.expressions import find_references, job_texts


def parse(text):
    return list(find_references(text))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("${{ TOKEN }}", ("name", "TOKEN", "", "", "")),
        ("${{TOKEN}}", ("name", "TOKEN", "", "", "")),
        ("${{ needs.build-1.outputs.image-digest }}", ("output", "", "build-1", "image-digest", "")),
        ("${{ needs.b.matrix[OS=linux,V=1.2].outputs.d }}", ("output", "", "b", "d", "OS=linux,V=1.2")),
        ("${{ secrets.X }}", ("name", "X", "", "", "")),
        ("${{ env.X }}", ("other", "env.X", "", "", "")),
        ("${{ needs.b.outputs.Digest }}", ("other", "needs.b.outputs.Digest", "", "", "")),
        ("${TAG}", ("variable", "TAG", "", "", "")),
        ("$TAG", ("variable", "TAG", "", "", "")),
        ("${TAG:-latest}", ("variable", "TAG", "", "", "")),
    ],
)
def test_forms(text, expected):
    """Each form of a reference is recognized, with its position."""
    (found,) = parse(f"a {text} b")
    assert (found.form, found.name, found.job, found.alias, found.cell) == expected
    assert found.start == 2


@pytest.mark.parametrize("text", ["", "$", "${", "${{", "${{ }", "${{ a } }}", "$1 $$ ${}", '{{ hash "x" }}'])
def test_what_is_no_reference(text):
    """Similar text is not a reference."""
    assert parse(text) == []


@pytest.mark.slow
@pytest.mark.parametrize(
    "text",
    [
        "${{" * 300_000,
        "${{" * 300_000 + "} ",
        "${{" + " " * 900_000,
        "${A" * 300_000,
        "${{ } " * 150_000,
        "$" * 900_000,
    ],
)
def test_hostile_text_takes_linear_time(text):
    """A megabyte of incomplete references does not take long."""
    assert len(parse(text)) == text.count("${A")


def test_every_text_of_a_job_is_offered(job):
    """Inputs, variables and the deploy block support expressions. Scripts, images and plugin references do not."""
    file = job("image: i\nscript: [s]\nvariables: {A: b}\ndeploy: {environment: e, version: v}")
    found = {use.key: use.supports_expressions for use in job_texts(file.pipeline.jobs["j"])}
    assert found == {"image": False, "script": False, "variables.A": True, "deploy.version": True}
