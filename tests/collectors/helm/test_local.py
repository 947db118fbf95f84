"""Dependencies from a folder of the repository."""

import itertools
import json
import shutil
import subprocess
from pathlib import Path

import pytest

from auditor.readers.text.version_ranges import satisfies
from tests import real
from tests.collectors.helm.example import FILES, Collect, write

ID = "my-org/app/charts/my-app"
MISSING = "Chart.yaml declares the dependency `common`, but charts/ does not contain it"
JOB = (
    "kind: Job\nmetadata: {name: job}\nspec:\n template:\n  spec:\n   containers:\n    - name: job\n      image: '%s'\n"
)


def declare(folder: Path, entry: str = "", *, place: str = "file://../common", version: str = "1.x") -> None:
    """Add a dependency on charts/common, which contains a Job, to the example chart."""
    real.needs_helm()
    declared = f"dependencies: [{{name: common, version: '{version}', repository: '{place}', {entry}}}]\n"
    write(folder / "charts/my-app", {"Chart.yaml": FILES["Chart.yaml"] + declared})
    write(folder / "charts/common", {"Chart.yaml": "apiVersion: v2\nname: common\nversion: 1.2.0\n"})
    write(folder / "charts/common", {"templates/job.yaml": JOB % "curl:8"})


def images(gather: Collect) -> tuple[list[str], list[str]]:
    """Return the images of Jobs, and the reasons of gaps."""
    facts, gaps, _ = gather()
    found = facts[ID].containers or ()
    return [item.image for item in found if item.object.startswith("Job/")], [gap.reason for gap in gaps]


def test_a_chart_is_rendered_with_what_it_takes_from_a_folder(gather: Collect, folder: Path) -> None:
    """Its containers are located in the file of that folder."""
    declare(folder, "alias: jobs")
    facts, gaps, context = gather()
    (job,) = [container for container in facts[ID].containers or () if container.object == "Job/job"]
    assert (context.sources[job.at.source].uri, job.at.line) == ("charts/common/templates/job.yaml", 8)
    assert gaps == []


def test_what_lies_in_charts_counts_before_the_folder(gather: Collect, folder: Path) -> None:
    """Helm also deploys the chart in charts/."""
    declare(folder)
    shutil.copytree(folder / "charts/common", folder / "charts/my-app/charts/common")
    write(folder / "charts/common", {"templates/job.yaml": JOB % "curl:9"})
    assert images(gather) == (["curl:8"], [])


def test_a_folder_takes_from_others_too(gather: Collect, folder: Path) -> None:
    """Each path is relative to the chart that declares it."""
    declare(folder)
    inner = "dependencies: [{name: lib, version: 0.1.0, repository: 'file://../../lib'}]\n"
    write(folder / "charts/common", {"Chart.yaml": f"apiVersion: v2\nname: common\nversion: 1.2.0\n{inner}"})
    write(folder / "charts/common", {"templates/job.yaml": JOB % '{{ include "lib.image" . }}'})
    assert images(gather)[1] != []
    write(folder / "lib", {"Chart.yaml": "apiVersion: v2\nname: lib\nversion: 0.1.0\ntype: library\n"})
    write(folder / "lib", {"templates/_lib.tpl": '{{ define "lib.image" }}curl:7{{ end }}'})
    assert images(gather) == (["curl:7"], [])


@pytest.mark.parametrize(
    ("place", "version", "files", "reason"),
    [
        ("file://../common", "2.x", {}, "its version is 1.2.0, but `2.x` is required"),
        ("file://../other", "1.x", {}, "no such file or directory"),
        ("file://../../../outside", "1.x", {}, "it is outside the repository"),
        ("file:///etc", "1.x", {}, "it is outside the repository"),
        ("file://.", "1.x", {}, "it depends on itself"),
        ("file://../common", "1.x", {"Chart.yaml": "name: other\nversion: 1.2.0\n"}, "it contains the chart `other`"),
        ("file://../common", "1.x", {".helmignore": "!a"}, ".helmignore contains the unsupported rule `!a`"),
        (
            "file://../common",
            "1.x",
            {
                "Chart.yaml": "name: common\nversion: 1.2.0\ndependencies: [{name: lib, repository: 'https://x.example'}]\n"
            },
            "its dependency `lib` is not in charts/",
        ),
        (
            "file://../common",
            "1.x",
            {
                "Chart.yaml": "name: common\nversion: 1.2.0\ndependencies: [{name: my-app, version: 1.x, repository: 'file://../my-app'}]\n"
            },
            "file://../my-app: it depends on itself",
        ),
    ],
)
def test_a_folder_that_cannot_be_taken_leaves_the_dependency_missing(
    gather: Collect, folder: Path, place: str, version: str, files: dict[str, str], reason: str
) -> None:
    """The gap has the reason, and the containers of the chart itself are known."""
    declare(folder, place=place, version=version)
    write(folder / "charts/common", files)
    said = f"{MISSING}, and it cannot be read from {place}: {reason}."
    assert images(gather) == ([], [said])
    assert len(gather()[0][ID].containers or ()) == 3


def test_files_that_helm_does_not_copy_are_not_rendered(gather: Collect, folder: Path) -> None:
    """These are hidden templates and those in .helmignore of the dependency."""
    declare(folder)
    left_out = ["old.yaml", "a~", "dev/a.yaml", ".hidden.yaml"]
    write(folder / "charts/common", {".helmignore": "# none\n*~\n/templates/old.yaml\ndev/\njob.yaml/\n"})
    write(folder / "charts/common", {f"templates/{name}": JOB % "curl:1" for name in left_out})
    assert images(gather) == (["curl:8"], [])


def test_of_two_dependencies_with_one_name_both_have_to_be_there(gather: Collect, folder: Path) -> None:
    """The other one is downloaded, and may contain other containers."""
    declare(folder)
    text = (folder / "charts/my-app/Chart.yaml").read_text()
    more = "{name: common, alias: b, version: 2.x, repository: 'https://x.example'}"
    write(folder / "charts/my-app", {"Chart.yaml": text.replace("[{", f"[{more}, {{")})
    assert images(gather) == ([], [f"{MISSING}."])


VERSIONS = [
    "0.0.0",
    "0.0.3",
    "0.2.3",
    "0.3.0",
    "1.2.2",
    "1.2.3",
    "1.3.0",
    "2.0.0",
    "12.0.0",
    "v1.2.3",
    "1.2",
    "1.2.3+b",
]
PREVIEWS = ["1.2.3-rc.1", "1.2.3-rc.10", "1.2.3-beta", "2.0.0-0"]
NUMBERS = ["1.2.3", "1.2", "1", "0.2.3", "0.0.3", "0.0", "0", "0.0.0", "*", "1.x", "1.2.3-0", "1.2.3-rc.2", "v1.0.0"]
OPERATORS = ["", "=", "!=", ">", "<", ">=", "=>", "<=", "=<", "~", "~>", "^"]
SEVERAL = [">=1.0.0 <2.0.0", ">= 1.0.0,< 1.2", "1.2 - 1.3", "1.2.3 - 2.0.0", "^1 || ^12", ">0.0.0-0"]


def test_ranges_of_versions_are_those_of_helm(tmp_path: Path) -> None:
    """The results are compared with those of Helm."""
    real.tool("helm")
    ranges = [*(operator + number for operator in OPERATORS for number in NUMBERS), *SEVERAL]
    pairs = list(itertools.product([*VERSIONS, *PREVIEWS], ranges))
    asked = [f"- {{{{ semverCompare {json.dumps(wanted)} {json.dumps(version)} }}}}\n" for version, wanted in pairs]
    write(tmp_path, {"Chart.yaml": FILES["Chart.yaml"], "templates/a.yaml": "a:\n" + "".join(asked)})
    text = subprocess.run(["helm", "template", "a", tmp_path], capture_output=True, text=True, check=True).stdout
    answers = [line == "- true" for line in text.splitlines() if line.startswith("- ")]
    wrong = [pair for pair, answer in zip(pairs, answers, strict=True) if satisfies(*pair) != answer]
    assert wrong == []


@pytest.mark.parametrize(
    ("version", "wanted"),
    [("1.2.3", ""), ("1.2.3", "abc"), ("1.2.3", ">1 abc"), ("1.x", "*"), ("", "*"), ("1" * 5000, "*")],
)
def test_what_is_no_version_or_range_satisfies_nothing(version: str, wanted: str) -> None:
    """Helm rejects invalid versions and ranges."""
    assert not satisfies(version, wanted)
