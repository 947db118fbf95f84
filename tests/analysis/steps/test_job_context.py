"""Steps of a job that no CI product is behind: a JobContext is all that they need."""

import re

import pytest

from auditor.analysis.steps.context import Artifacts, JobContext, Reference, find_variables
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.scripts.scripts import run_script
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.place import At
from tests import auditing


@pytest.fixture
def run(tmp_path):
    """Runs a script as a job, and gives the job back."""

    def run(script, **known):
        workspace = Workspace((tmp_path,), CollectContext(tmp_path, auditing.AS_OF, Scope(organization="my-org")))
        job = JobContext(**{"identity": "ci/release", "variables": {}, "workspace": workspace} | known)
        run_script(script, lambda line: At(source="ci.yaml", line=line + 1), job)
        return job

    return run


RELEASE = """
docker build -t r.io/my-org/pay:$VERSION .
docker push r.io/my-org/pay:$VERSION
DIGEST=$(crane digest r.io/my-org/pay:$VERSION)
cosign sign --key env://COSIGN_KEY r.io/my-org/pay@$DIGEST
kubectl --namespace prod set image deployment/pay pay=r.io/my-org/pay@$DIGEST
echo "digest=$DIGEST" >> "$OUTPUTS"
"""


def test_build_push_sign_deploy(run):
    """One script builds, pushes, signs and deploys an image by the digest that it built; each action has its line."""
    job = run(
        RELEASE,
        variables={"VERSION": ("v1.2.3",)},
        secrets=frozenset({"COSIGN_KEY", "KUBECONFIG"}),
        outputs={"digest": "digest"},
        output_file="${OUTPUTS}",
    )
    done = job.actions
    assert [(build.image, build.tags, build.pushes) for build in done.builds] == [("r.io/my-org/pay", ["v1.2.3"], True)]
    assert [(publish.tag, publish.tag_kind) for publish in done.publishes] == [("v1.2.3", "release")]
    assert [(sign.tool, sign.target.kind, sign.target.job, sign.secret) for sign in done.signs] == [
        ("cosign", "build", "ci/release", "COSIGN_KEY")
    ]
    (touch,) = done.touches
    assert (touch.verb, touch.namespace, touch.credential, touch.at.line) == ("deploy", "prod", "KUBECONFIG", 6)
    assert [(image.form, image.trace.kind) for image in touch.images] == [("reference", "build")]
    assert done.outputs["digest"].kind == "build"
    assert not done.unknown_effects


def test_what_an_earlier_job_handed_on(run):
    """An output and a file of another job lead to what that job built; the dialect says what names them."""
    first = run(RELEASE, identity="ci/build", outputs={"digest": "digest"}, output_file="${OUTPUTS}")

    def references(text):
        found = [
            Reference("output", match[0], match.start(), match[2], f"ci/{match[1]}")
            for match in re.finditer(r"\$\{\{ (\w+)\.(\w+) \}\}", text)
        ]
        return sorted([*found, *find_variables(text)], key=lambda reference: reference.start)

    job = run(
        "kubectl set image deployment/pay pay=r.io/my-org/pay@${{ build.digest }}\n"
        "kubectl set image deployment/pay pay=r.io/my-org/pay@$(cat image/digest)",
        earlier_jobs={"ci/build": first.actions},
        artifacts=(Artifacts("ci/build", ("image/",)),),
        references=references,
    )
    traces = [touch.images[0].trace for touch in job.actions.touches]
    assert [(trace.kind, trace.job) for trace in traces] == [("build", "ci/build"), ("artifact", "ci/build")]


def test_an_expression_that_the_product_leaves_as_text(run):
    """Where scripts are not filled in, what an expression names is no value."""
    script = "kubectl set image deployment/pay pay=r.io/my-org/pay@${{ DIGEST }}"
    (touch,) = run(script, resolves_in_scripts=False).actions.touches
    assert touch.images[0].trace.kind == "unresolved"


def test_the_shell_reader_names_no_ci_system():
    """The collector of a CI system passes its variables to the reader."""
    paths = sorted((auditing.ROOT / "auditor/readers/shell").rglob("*.py"))
    strays = [path.name for path in paths if re.search(r"(?i)gocdnext|github_|gitlab_|\bCI_[A-Z]", path.read_text())]
    assert paths
    assert strays == []


def test_kubectl_sets_the_image_of_the_workload_in_a_file(run):
    (touch,) = run("kubectl set image -f pay.yaml pay=r.io/my-org/pay:1").actions.touches
    assert [image.trace.text for image in touch.images] == ["r.io/my-org/pay:1"]


def test_a_revision_is_no_workload(run):
    (touch,) = run("kubectl rollout status deployment pay --revision 3").actions.touches
    assert touch.workloads == ["pay"]
