"""The stages and instructions of a Dockerfile."""

import pytest

from auditor.readers.text.dockerfile import Instruction, parse_dockerfile

PLAIN = "FROM --platform=arm64 r.io/a/b:1 AS build\nRUN make test\nFROM scratch\nCOPY --from=build /a /b\n"


@pytest.mark.parametrize(
    "text",
    [
        PLAIN.replace(" ", " \\\n"),
        PLAIN.replace(" ", " \\ \t\n  # a comment\n\n"),
        PLAIN.replace(" ", " \\\n").replace("\n", "\r\n"),
        PLAIN.replace("r.io/", "r.io/\\\n"),
        "# syntax=docker/dockerfile:1\n# escape=`\n" + PLAIN.replace(" ", " `\n"),
        "# a comment\n# escape=`\n" + PLAIN.replace(" ", " \\\n"),
        PLAIN.replace("FROM", "  from").replace("RUN", "run"),
    ],
)
def test_spellings_of_one_dockerfile_are_equal(text):
    assert parse_dockerfile(text) == parse_dockerfile(PLAIN)


def test_the_name_of_a_stage_ignores_case():
    assert parse_dockerfile("FROM a as Build").stages[0].name == "build"


def test_a_stage_names_what_it_needs():
    dockerfile = parse_dockerfile(f"FROM unused\n{PLAIN}RUN --mount=type=bind,from=r.io/c,target=/c uvx --from=tool x")
    needed = [stage.sources for stage in dockerfile.list_needed_stages("")]

    assert needed == [["scratch", "build", "r.io/c"], ["r.io/a/b:1"]]
    assert [stage.name for stage in dockerfile.list_needed_stages("Build")] == ["build"]


def test_a_here_document_contains_no_instructions():
    (stage,) = parse_dockerfile("FROM a\nRUN python <<-'END' || true\n\tfrom b import c\n\tEND\nCMD d").stages

    assert stage.instructions == (
        Instruction("RUN", (), "python  || true", ("from b import c",)),
        Instruction("CMD", (), "d"),
    )


@pytest.mark.parametrize("script", ["echo 'a <<END b'", 'echo "a <<END b"', "echo $((1<<2))", "cat <<<END"])
def test_other_angle_brackets_hide_no_instructions(script):
    assert [stage.base for stage in parse_dockerfile(f"FROM a\nRUN {script}\nFROM b").stages] == ["a", "b"]


@pytest.mark.parametrize("text", ["FROM", "FROM \\", "FROM\nRUN <<END\nFROM a"])
def test_an_incomplete_file_is_no_error(text):
    assert [stage.base for stage in parse_dockerfile(text).stages] == [""]
