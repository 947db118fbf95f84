"""The source repository and commit in the provenance of each build system."""

import base64
import json

import pytest

from auditor.readers.oci.facts import read_predicate
from auditor.readers.oci.provenance import normalize_repository
from tests.readers.oci.writing import COMMIT, SLSA

V02 = "https://slsa.dev/provenance/v0.2"
URL = "https://github.com/my-org/my-app"
APP = "github.com/my-org/my-app"
CATALOG = {"name": "pipeline", "uri": "git+https://github.com/tektoncd/catalog.git", "digest": {"sha1": "d" * 40}}
BUILDER_IMAGE = {"uri": "gcr.io/cloud-builders/docker@sha256:" + "e" * 64, "digest": {"sha256": "e" * 64}}
NO_SOURCE = "it does not specify the source repository"
NO_COMMIT = "it does not specify the commit (resolvedDependencies or materials)"


def git(uri=f"git+{URL}@refs/heads/main", *, key="gitCommit", commit=COMMIT, **fields):
    return {"uri": uri, "digest": {key: commit}, **fields}


def read(parameters, dependencies, byproducts=()):
    """Return (source, commits, problems) of provenance of version 1."""
    definition = {"buildType": "t", "externalParameters": parameters, "resolvedDependencies": dependencies}
    details = {"builder": {"id": "b"}, "byproducts": list(byproducts)}
    content = read_predicate(SLSA, {"buildDefinition": definition, "runDetails": details}, [])
    return content.source, content.commits, content.problems


@pytest.mark.parametrize(
    ("parameters", "dependencies"),
    [
        ({"repository": URL, "ref": "refs/heads/main"}, [git()]),
        ({"repository": {"uri": f"git+{URL}"}}, [git()]),
        ({"workflow": {"repository": URL, "ref": "refs/tags/v1", "path": ".github/workflows/release.yml"}}, [git()]),
        ({"source": {"uri": f"git+{URL}@refs/tags/v1", "digest": {"sha1": COMMIT}}}, [git(key="sha1")]),
        ({"buildConfigSource": {"repository": f"git+{URL}", "path": "cloudbuild.yaml"}}, [git(), BUILDER_IMAGE]),
        (
            {"buildConfigSource": {"repository": "https://github.com/my-org/ci"}, "sourceToBuild": {"repository": URL}},
            [git("git+https://github.com/my-org/ci@main", commit="d" * 40), git()],
        ),
        ({"buildConfig": {"steps": []}, "substitutions": {}}, [BUILDER_IMAGE, git()]),
        ({"source": URL, "entryPoint": "build", "variables": {}}, [git(URL, key="sha256")]),
        ({"configSource": {"uri": f"{URL}.git#refs/tags/v1", "path": "Dockerfile"}}, [git(f"{URL}.git", key="sha1")]),
        (
            {"target": {"repository": f"{URL}.git"}, "workflow": {"repository": "https://github.com/my-org/ci"}},
            [git("https://github.com/my-org/ci", commit="d" * 40), git()],
        ),
        ({"inputs": {}, "target": "docker/release"}, [git()]),
        ({}, [{"uri": "https://repo.example.com/a.jar", "digest": {"sha1": "d" * 40}}, git()]),
        ({"source": URL}, [{"digest": {"gitCommit": COMMIT}}]),
        ({"source": URL}, [git(f"{URL}/commit/{COMMIT}")]),
        ({"source": "git@github.com:my-org/my-app.git"}, [git("pkg:github/my-org/my-app@v1")]),
    ],
    ids=[
        "specification",
        "specification, object",
        "GitHub",
        "generator for GitHub",
        "Google Cloud Build",
        "Google Cloud Build, two repositories",
        "Google Cloud Build, inline",
        "GitLab",
        "BuildKit",
        "Jenkins",
        "unknown fields",
        "file before the commit",
        "commit without a repository",
        "URL of the commit",
        "package URL",
    ],
)
def test_each_build_system_names_the_source(parameters, dependencies):
    """In its own field, or only in the resolved dependencies."""
    assert read(parameters, dependencies) == (APP, [COMMIT], [])


RUN = {"pipelineRef": {"resolver": "git", "params": [{"name": "url", "value": "https://github.com/tektoncd/catalog"}]}}
RESULT = {
    "name": "pipelineRunResults/build/CHAINS-GIT_URL",
    "content": base64.b64encode(json.dumps(URL).encode()).decode(),
}


@pytest.mark.parametrize(
    ("run", "dependencies", "byproducts", "expected"),
    [
        ({}, [CATALOG, BUILDER_IMAGE, git(f"git+{URL}.git", key="sha1", name="inputs/result")], [], APP),
        ({}, [CATALOG], [], ""),
        ({"params": [{"name": "git-repo", "value": URL}]}, [git(key="sha1", name="pipeline"), CATALOG], [], APP),
        ({}, [git(key="sha1", name="pipeline"), CATALOG], [RESULT, {"content": "%"}, {"content": "e30="}], APP),
    ],
    ids=["source code", "only the pipeline", "same repository, parameter", "same repository, result"],
)
def test_the_definition_of_a_pipeline_is_not_its_source_code(run, dependencies, byproducts, expected):
    """Unless Tekton Chains omitted the source code because the pipeline is defined in the same commit."""
    parameters = {"runSpec": RUN | run, "buildConfigSource": {"repository": "https://github.com/tektoncd/catalog"}}
    source, commits, problems = read(parameters, dependencies, byproducts)
    assert (source, commits) == (expected, [COMMIT] if expected else [])
    assert problems == ([] if expected else [NO_SOURCE, NO_COMMIT])


@pytest.mark.parametrize(
    ("parameters", "dependencies", "problems"),
    [
        ({"source": URL}, [CATALOG], [NO_COMMIT]),
        ({"source": URL, "ref": COMMIT}, [], [NO_COMMIT]),
        ({"configSource": {"path": "Dockerfile"}, "request": {}}, [CATALOG], [NO_SOURCE, NO_COMMIT]),
        ({}, [BUILDER_IMAGE], [NO_SOURCE, NO_COMMIT]),
        ("text", [1, None, {"uri": 7, "digest": []}], [NO_SOURCE, NO_COMMIT]),
    ],
    ids=["commit of another repository", "commit as a parameter", "BuildKit, local folder", "no commit", "invalid"],
)
def test_the_commit_of_another_repository_does_not_count(parameters, dependencies, problems):
    """Provenance must identify the commit of the source repository."""
    assert read(parameters, dependencies)[2] == problems


def test_provenance_of_witness_is_read():
    """It has another predicate type, other spellings of the fields, and the remote as the name of a dependency."""
    predicate = {
        "build_definition": {
            "build_type": "https://witness.dev/slsa-build@v0.1",
            "external_parameters": {"command": "make"},
            "resolved_dependencies": [
                {"name": "src/main.go", "digest": {"sha256": "a" * 64}},
                {"name": "git@github.com:my-org/my-app.git", "digest": {"sha1": COMMIT}},
            ],
        },
        "run_details": {"builder": {"id": "b"}, "metadata": {"invocation_id": "run-7", "started_on": {"seconds": 1}}},
    }
    content = read_predicate("https://slsa.dev/provenance/v1.0", predicate, [])
    assert (content.predicate, content.problems) == ("provenance", [])
    assert (content.source, content.commits, content.invocation) == (APP, [COMMIT], "run-7")


@pytest.mark.parametrize(
    ("build_type", "definition", "materials", "source"),
    [
        ("https://github.com/jenkinsci/slsa-plugin", git("git+git@github.com:my-org/my-app.git@origin/main"), [], APP),
        ("https://gitlab.com/gitlab-org/gitlab-runner/-/blob/v15/PROVENANCE.md", git(URL, key="sha256"), [], APP),
        ("https://mobyproject.org/buildkit@v1", git(f"{URL}.git#main", key="sha1"), [BUILDER_IMAGE], APP),
        ("https://mobyproject.org/buildkit@v1", {"entryPoint": "Dockerfile"}, [CATALOG], ""),
        ("tekton.dev/v1/PipelineRun", CATALOG, [CATALOG, git(key="sha1")], APP),
        ("tekton.dev/v1/PipelineRun", {}, [git(key="sha1")], APP),
    ],
)
def test_version_0_2(build_type, definition, materials, source):
    """The configuration source is the source repository, except with Tekton and for local folders."""
    predicate = {
        "builder": {"id": "b"},
        "buildType": build_type,
        "invocation": {"configSource": definition},
        "materials": materials,
    }
    content = read_predicate(V02, predicate, [])
    assert (content.source, content.commits) == (source, [COMMIT] if source else [])


@pytest.mark.parametrize(
    ("url", "name"),
    [
        ("ssh://git@github.com:22/My-Org/my-app.git", APP),
        ("git+ssh://git@github.com/my-org/my-app.git#main:folder", APP),
        ("https://user:secret@github.com/my-org/my-app/", APP),
        ("github.com/my-org/my-app@refs/heads/a/b", APP),
        ("https://git.example.com:8443/app@@refs/heads/main", "git.example.com:8443/app"),
        ("my-org/my-app", "my-org/my-app"),
        ("pkg:docker/alpine@3.17", ""),
        ("release", ""),
        ("git+", ""),
    ],
)
def test_names_of_repositories(url, name):
    """Each URL of a repository has the same name."""
    assert normalize_repository(url) == name
