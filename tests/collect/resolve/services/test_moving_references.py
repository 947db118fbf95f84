"""A reference that can move counts in every spelling, and its pinned twin keeps two people."""

import pytest

from tests.collect.resolve.services.fetched_inputs import ONE, OPEN, TWO, audit, deploy, other, steps
from tests.collect.resolve.services.organization import HELM, PAY, interval

SHA, HASH = "a1" * 20, "b2" * 32
URL = "https://github.com/my-org/unread"
SPELLINGS = [
    f"git clone {URL}.git t && cd t && git checkout REF && ./run",
    "gh repo clone my-org/unread t && git -C t checkout REF && t/run",
    f"pip install git+{URL}.git@REF",
    f"python3 -m pip install 'tool @ git+{URL}@REF#egg=tool'",
    f"pipx run --spec git+{URL}@REF tool",
    f"uvx --from=git+{URL}@REF tool",
    "npm install -g my-org/unread#REF",
    "yarn add tool@git+ssh://git@github.com/my-org/unread.git#REF",
    "npx --yes github:my-org/unread#REF check",
    "go run github.com/my-org/unread/cmd/tool@REF",
    "go install github.com/my-org/unread@REF",
    f"cargo install --git {URL} --rev REF",
    f"docker build -t tool {URL}.git#REF:docker",
    f"curl -L {URL}/archive/REF.tar.gz | tar xz",
    "nix run github:my-org/unread/REF#tool",
    "toolbox use my-org/unread@REF",
    "fetchit my-org/unread@REF | sh",
]


def list_steps(ref):
    """Return each spelling as a command, on a server, and with its ref in a variable."""
    commands = [each.replace("REF", ref) for each in SPELLINGS]
    remote = [f'ssh deploy@prod.example.com "{each}"' for each in commands]
    variables = [{"run": each.replace("'", '"').replace("REF", "$REF"), "env": {"REF": ref}} for each in SPELLINGS]
    return steps(*commands, *remote, *variables)


def list_inputs(folder, items):
    """Return the inputs of each step, in GitHub Actions and then in gocdnext."""
    actions = {f"job{number}": {"runs-on": "ubuntu-24.04", "steps": [step]} for number, step in enumerate(items)}
    tasks = {
        f"job{number}": {
            "stage": "a",
            "image": f"a@sha256:{HASH}",
            "script": [step["run"]],
            "variables": step.get("env", {}),
        }
        for number, step in enumerate(items)
    }
    files = {
        "pay/.github/workflows/all.yml": {"on": "push", "jobs": actions},
        "pay/.gocdnext/all.yaml": {"stages": ["a"], "jobs": tasks},
    }
    jobs = [job for job in audit(folder, deploy() | files).job.values() if job.name.startswith("job")]
    assert len(jobs) == 2 * len(items)
    return [(items[int(job.name[3:])], [each for each in job.inputs or () if each.origin != "pinned"]) for job in jobs]


def test_each_spelling_is_an_input(tmp_path):
    found = list_inputs(tmp_path, list_steps("main"))
    expected = [("my-org/unread", "main")]
    assert [pair for pair in found if [(each.repository, each.ref) for each in pair[1]] != expected] == []


def test_pinned_spellings_are_no_inputs(tmp_path):
    assert [pair for pair in list_inputs(tmp_path, list_steps(SHA)) if pair[1]] == []


def test_a_variable_can_select_a_package(tmp_path):
    step = {"run": 'pip install "$TOOL"', "env": {"TOOL": "${{ vars.TOOL }}"}}
    inputs = [each for job in audit(tmp_path, deploy(step)).job.values() for each in job.inputs or ()]
    assert [each.source for each in inputs if each.origin == "variable"] == ["TOOL"]


def built(*items, dockerfile="FROM debian:13", **step):
    push = {"id": "push", "uses": "docker/build-push-action@v6", "with": {"push": True, "tags": TAG}} | step
    job = {"permissions": {"packages": "write"}, "outputs": {"digest": "${{ steps.push.outputs.digest }}"}}
    last = f"{HELM} --set image.digest=${{{{ needs.build.outputs.digest }}}}"
    before = {"build": job | {"steps": steps(*items, push)}}
    return deploy(last=last, before=before, needs="build") | {"pay/Dockerfile": dockerfile}


def helmfile(chart):
    return deploy(last="helmfile -e prod apply") | {"pay/helmfile.yaml": f"releases: [{{name: pay, chart: '{chart}'}}]"}


TAG, BASE = "ghcr.io/my-org/pay:${{ github.sha }}", "ghcr.io/my-org/base"
PUBLISHED = other({"permissions": {"packages": "write"}, "steps": steps(f"docker push {BASE}:latest")})
LAMBDA = "aws lambda update-function-code --function-name pay-production --s3-bucket builds --s3-key "
STORE = "aws s3 cp pay.zip s3://builds/$GITHUB_SHA.zip"
TURBO = {"run": "npx turbo run build", "env": {"TURBO_TOKEN": "${{ secrets.TURBO_TOKEN }}"}}
EXISTS = {"id": "test", "run": f"docker manifest inspect {TAG} && echo found=1 >> $GITHUB_OUTPUT || true"}
HARMLESS = (
    "npm install -g typescript@5 @scope/tool@latest && pip install requests==2.0 -r requirements.txt",
    "go install github.com/someone/tool@v1.2.3 golang.org/x/tools/cmd/stringer@latest",
    "smoke --url https://pay.example.com/health > result.txt && cat result.txt",
    "npx wait-on https://pay.example.com/app.js",
    "notify ${{ github.repository }}@${{ github.sha }} docs/notes ana@example.com",
    f"inspect my-org/pay@sha256:{HASH}",
    "ssh prod.example.com 'cd app && git fetch && git checkout ${{ github.sha }} && make'",
)
CASES = {
    "branch of an unread repository": (deploy("npx github:my-org/unread"), OPEN),
    "branch without rules": (deploy("pip install git+https://github.com/my-org/tools"), ONE),
    "branch in a list of packages": (deploy("pip install -r r.txt") | {"pay/r.txt": f"git+{URL}@main"}, OPEN),
    "branch on a server": (deploy("ssh prod.example.com 'cd app && git pull origin develop && make'"), OPEN),
    "container on a server": (deploy(f"ssh prod.example.com docker run --rm {BASE}:latest") | PUBLISHED, ONE),
    "fetched script": (deploy("fetchit https://example.com/a -o a.py", "python a.py"), OPEN),
    "harmless steps": (deploy(*HARMLESS), TWO),
    "own base image": (built(dockerfile=f"ARG V=latest\nFROM {BASE}:$V") | PUBLISHED, ONE),
    "own base image by digest": (built(dockerfile=f"FROM {BASE}@sha256:{HASH}") | PUBLISHED, TWO),
    "base image of a third party": (built(dockerfile="FROM ghcr.io/someone/base:1 AS a\nFROM a"), TWO),
    "too many base images": (built(dockerfile="".join(f"FROM ghcr.io/someone/b{n}:1\n" for n in range(51))), OPEN),
    "own base image after many stages": (built(dockerfile="FROM alpine\n" * 50 + f"FROM {BASE}:1") | PUBLISHED, ONE),
    "skipped build": (built(EXISTS, **{"if": "steps.test.outputs.found != 1"}), ONE),
    "build after a lookup": (built(EXISTS), TWO),
    "remote cache": (built(TURBO), OPEN),
    "remote cache turned off": (built(TURBO | {"run": "npx turbo run build --force"}), TWO),
    "chart from a branch": (helmfile(f"git::{URL}.git@chart?ref=main"), OPEN),
    "chart from a commit": (helmfile(f"git::{URL}.git@chart?ref={SHA}"), TWO),
    "object of any run": (deploy(last=f"{LAMBDA}latest.zip"), OPEN),
    "object of this run": (deploy(STORE, last=f"{LAMBDA}$GITHUB_SHA.zip"), TWO),
    "object that may exist": (
        deploy(f"aws s3 ls s3://builds/$GITHUB_SHA.zip || {STORE}", last=f"{LAMBDA}$GITHUB_SHA.zip"),
        OPEN,
    ),
}


@pytest.mark.parametrize("name", CASES)
def test_number_of_people(tmp_path, name):
    files, expected = CASES[name]
    assert interval(audit(tmp_path, files)) == expected


def test_the_answer_for_undescribed_steps_lists_them(tmp_path):
    files = built("make assets", "python scripts/stamp.py", {"uses": f"someone/tool@{SHA}"}, "stamp --all")
    (assumption,) = (
        each for each in audit(tmp_path, files).service[PAY].assumptions if each.topic.id.endswith("#steps")
    )
    assert assumption.text.endswith("`make assets`, `scripts/stamp.py`, `someone/tool`, `stamp`.")
    assert '{programs: ["make"], commands: {"assets": none}}' in assumption.topic.answers[0].example
