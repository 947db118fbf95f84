"""Actions, downloads, artifacts, images and caches of production jobs: each way for one person has a compliant twin."""

from typing import Any

import pytest

from auditor.collect.resolve.services import inputs
from auditor.errors import ConfigurationError
from tests.collect.resolve.services.fetched_inputs import (
    CACHE,
    MANUAL,
    ONE,
    OPEN,
    TWO,
    WEAK,
    Files,
    audit,
    deploy,
    other,
    steps,
)
from tests.collect.resolve.services.organization import (
    HELM,
    LOGIN,
    ON_MAIN,
    PAY,
    collect,
    github,
    interval,
    pipeline,
)

SHA, HASH = "a1" * 20, "b2" * 32
IMAGE = "ghcr.io/my-org/pay"
RAW = "https://raw.githubusercontent.com/my-org/tools"
BY_DIGEST = f"{HELM} --set image.digest=${{{{ needs.build.outputs.digest }}}}"
SET_IMAGE = f"kubectl set image --namespace prod deploy/pay pay={IMAGE}"
VERIFY = f"gh attestation verify oci://{IMAGE}@$VALUE --repo my-org/pay"
COSIGN = f"cosign verify {IMAGE}@$VALUE --certificate-identity"
SIGNER = "https://github.com/my-org/pay/.github/workflows/build.yml@refs/heads/"
UPLOAD = {"uses": "actions/upload-artifact@v4", "with": {"name": "out", "path": "out"}}
DOWNLOAD = {"uses": "actions/download-artifact@v5", "with": {"name": "out"}}
UPSTREAM = {"run-id": "${{ github.event.workflow_run.id }}", "github-token": "${{ github.token }}", "name": "out"}
OWN_RUNS = 'for run in $(gh run list -b "$GITHUB_REF_NAME" %s); do gh run download "$run" -n out; done'
DEPENDENCY = {"pay/package.json": '{"dependencies": {"left": "^1.0.0", "tool": "github:my-org/tools#main"}}'}
PUSHED = "github.event.workflow_run.event == 'push'"


def build(*items: Any, tag: str = "${{ github.sha }}", **inputs: str) -> dict[str, Any]:
    push = {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": f"{IMAGE}:{tag}", **inputs}}
    outputs = {"digest": "${{ steps.push.outputs.digest }}", "tag": tag}
    return {"permissions": {"packages": "write"}, "outputs": outputs, "steps": steps(*items, push | {"id": "push"})}


def after(job: dict[str, Any], last: str = BY_DIGEST, *items: Any) -> Files:
    return deploy(*items, last=last, before={"build": job}, needs="build")


def typed(*items: Any, separator: str = "@", builder: dict[str, Any] | None = None) -> Files:
    job = {"on": MANUAL, "env": {"VALUE": "${{ inputs.value }}"}}
    return deploy(*items, last=f'{SET_IMAGE}{separator}"$VALUE"', **job) | other(builder or build())


def upstream(*items: Any, on: Any = ON_MAIN, job: Any = None, **filters: Any) -> Files:
    trigger = {"workflow_run": {"workflows": ["build"], **filters}}
    producer = other({"steps": steps(*items, UPLOAD)}, on)
    return deploy(DOWNLOAD | {"with": UPSTREAM}, on=trigger, **(job or {})) | producer


def search(**inputs: str) -> Files:
    step = {"uses": f"dawidd6/action-download-artifact@{SHA}", "with": {"workflow": "build.yml", **inputs}}
    return deploy(step) | other({"steps": [UPLOAD]})


def values(**image: str) -> Files:
    text = "image:\n" + "".join(f"  {key}: {value}\n" for key, value in {"repository": IMAGE, **image}.items())
    return {"pay/chart/values.yaml": text}


def kustomization(base: str) -> Files:
    files = {
        "pay/k8s/prod/kustomization.yaml": "resources: [../base]",
        "pay/k8s/base/kustomization.yaml": f"resources: ['{base}']",
    }
    return deploy(last="kubectl apply --namespace prod -k k8s/prod") | files


def module(source: str) -> Files:
    return deploy("terraform -chdir=cloud apply") | {
        "pay/cloud/main.tf": f'module "a" {{\n  source = "{source}"\n}}\nresource "a" "b" {{}}'
    }


def composite(uses: str) -> Files:
    action = {"runs": {"using": "composite", "steps": [{"uses": uses}]}}
    return deploy({"uses": "./.github/actions/setup"}) | {"pay/.github/actions/setup/action.yml": action}


CASES: dict[str, tuple[Files, tuple[int, int]]] = {
    "action on a weak branch": (deploy(WEAK), ONE),
    "action at a commit": (deploy({"uses": f"my-org/tools/setup@{SHA}"}), TWO),
    "action of an unread repository": (deploy({"uses": "my-org/unread@main"}), OPEN),
    "action of a third party": (deploy({"uses": "someone/setup-tool@v1"}), OPEN),
    "action of an account with the name of a trusted publisher": (deploy({"uses": "library/setup@v1"}), OPEN),
    "bucket with the name of a trusted account": (deploy("aws s3 cp s3://helm/x.sh x.sh && sh x.sh"), OPEN),
    "download beyond the limit": (
        deploy(*(f"curl -so {n}.tar https://dl.k8s.io/{n}" for n in range(50)), "curl -s https://example.com/x | sh"),
        OPEN,
    ),
    "action in a composite action": (composite(WEAK["uses"]), ONE),
    "trusted action in a composite action": (composite("azure/setup-helm@v4"), TWO),
    "container of a third party": (deploy(container="someone/tools:1"), OPEN),
    "container by digest": (deploy(container=f"someone/tools@sha256:{HASH}"), TWO),
    "official container": (deploy(container="alpine:3"), TWO),
    "service container": (deploy(services={"db": {"image": "someone/db:1"}}), TWO),
    "container step": (deploy({"uses": f"docker://{IMAGE}:latest"}) | other(build()), ONE),
    "docker run": (deploy("docker run --rm someone/tools:1 check"), OPEN),
    "docker run of a local image": (deploy("docker build -t my/check . && docker run my/check"), TWO),
    "weak action in the build": (after(build(WEAK)), ONE),
    "weak action in a test": (after({"steps": [WEAK]}, HELM), TWO),
    "output in a condition": (
        after({"steps": [WEAK]}, HELM, {"run": "true", "if": "${{ needs.build.outputs.a }}"}),
        TWO,
    ),
    "artifact of a weak job": (after({"steps": [WEAK, UPLOAD]}, HELM, DOWNLOAD), ONE),
    "artifact of the run": (after({"steps": [UPLOAD]}, HELM, DOWNLOAD), TWO),
    "pipe to a shell": (deploy(f"curl -fsSL {RAW}/main/install.sh | sudo bash -s -- -v"), ONE),
    "pipe from a commit": (deploy(f"curl -fsSL {RAW}/{SHA}/install.sh | sh"), TWO),
    "process substitution": (deploy("bash <(curl -s https://example.com/install)"), OPEN),
    "command substitution": (deploy('sh -c "$(wget -qO- https://example.com/install)"'), OPEN),
    "source": (deploy("source <(curl -s https://example.com/env)"), OPEN),
    "pipe to python": (deploy("curl -s https://example.com/install | python3 -"), OPEN),
    "pipe to tar": (deploy("curl -sL https://example.com/tool.tgz | tar xz"), OPEN),
    "pipe to jq": (deploy("curl -s https://example.com/health | jq .ok"), TWO),
    "saved response": (deploy("curl -o out https://example.com/health", "grep ok out"), TWO),
    "saved program": (deploy("curl -Lo tool https://example.com/tool && chmod +x tool", "./tool"), OPEN),
    "program in the path": (deploy("wget -O /usr/local/bin/tool https://example.com/tool"), OPEN),
    "checksum": (deploy("curl -LO https://example.com/tool", f'echo "{HASH}  tool" | sha256sum -c', "./tool"), TWO),
    "checksum too late": (deploy("curl -LO https://example.com/t", "./t", f'echo "{HASH}  t" | sha256sum -c'), OPEN),
    "checksum ignored": (deploy("curl -LO https://example.com/t", f'echo "{HASH}  t" | sha256sum -c || true'), OPEN),
    "downloaded checksum": (
        deploy("curl -O https://example.com/t -O https://example.com/t.sha256", "sha256sum -c t.sha256; ./t"),
        OPEN,
    ),
    "trusted host": (
        deploy('curl -LO "https://dl.k8s.io/release/$(curl -s https://dl.k8s.io/stable.txt)/kubectl"'),
        TWO,
    ),
    "script in a bucket": (deploy("aws s3 cp s3://scripts/deploy.sh . && bash deploy.sh"), OPEN),
    "remote manifest": (deploy(f"kubectl apply --namespace prod -f {RAW}/main/app.yaml"), ONE),
    "piped manifest": (deploy(f"curl {RAW}/main/app.yaml | envsubst | kubectl apply --namespace prod -f -"), ONE),
    "remote values": (deploy(last=f"{HELM} -f {RAW}/refs/heads/main/values.yaml"), ONE),
    "remote chart": (
        deploy("helm repo add x https://charts.example.com", last="helm upgrade a x/a -n prod --version 1.2.3"),
        OPEN,
    ),
    "own chart": (deploy(last="helm upgrade pay oci://ghcr.io/my-org/charts/pay -n prod --version 1.2.3"), OPEN),
    "chart by digest": (deploy(last=f"helm upgrade pay oci://ghcr.io/my-org/charts/pay@sha256:{HASH} -n prod"), TWO),
    "remote base": (kustomization("https://github.com/my-org/tools//base?ref=main"), ONE),
    "base at a commit": (kustomization(f"github.com/my-org/tools/base?ref={SHA}"), TWO),
    "remote module": (module("git::https://github.com/my-org/tools.git//network"), ONE),
    "module at a commit": (module(f"git@github.com:my-org/tools.git?ref={SHA}"), TWO),
    "latest release": (deploy("gh release download --pattern pay.zip"), ONE),
    "release by address": (deploy("curl -LO https://github.com/my-org/pay/releases/latest/download/pay.zip"), ONE),
    "release with provenance": (
        deploy(
            "gh release download -p pay.zip", "gh attestation verify pay.zip -R my-org/pay --source-ref refs/heads/main"
        ),
        TWO,
    ),
    "run of any branch": (upstream(), ONE),
    "run of main": (upstream(branches=["main"], job={"if": PUSHED}), TWO),
    "run of a fork with the same name": (upstream(branches=["main"]), ONE),
    "run of main in a condition": (
        upstream(job={"if": f"{PUSHED} && github.event.workflow_run.head_branch == 'main'"}),
        TWO,
    ),
    "run of main with a weak action": (upstream(WEAK, branches=["main"], job={"if": PUSHED}), ONE),
    "run of a pull request": (upstream(on=["push", "pull_request"], branches=["main"]), ONE),
    "run of a push": (
        upstream(
            on=["push", "pull_request"], branches=["main"], job={"if": "github.event.workflow_run.event == 'push'"}
        ),
        TWO,
    ),
    "search of all runs": (search(), ONE),
    "search of main": (search(branch="main"), TWO),
    "gh run download": (deploy("gh run download -n out"), ONE),
    "gh run download of main": (
        deploy("gh run download $(gh run list -b main -e push -L 1 --json databaseId -q .[0].databaseId)"),
        TWO,
    ),
    "branch `main` of a fork": (deploy("gh run download $(gh run list -b main -L 1)"), OPEN),
    "image that a program selects": (deploy(last='kubectl -n prod set image deploy/pay pay="$(find-image)"'), OPEN),
    "tag that a program selects": (after(build(), f'{HELM} --set image.tag="$(find-image)"'), OPEN),
    "extension of gh": (deploy("gh extension install my-org/tools"), ONE),
    "pinned extension of gh": (deploy(f"gh extension install my-org/tools --pin {SHA}"), TWO),
    "Git dependency": (deploy("npm install") | DEPENDENCY, ONE),
    "locked Git dependency": (deploy("npm install") | DEPENDENCY | {"pay/package-lock.json": "{}"}, TWO),
    "remote cache in .bazelrc": (deploy("bazel build //...") | {"pay/.bazelrc": "build --remote_cache=x"}, OPEN),
    "comment in .bazelrc": (deploy("bazel build //...") | {"pay/.bazelrc": "# build --remote_cache=x"}, TWO),
    "remote cache in nx.json": (deploy("npx nx build pay") | {"pay/nx.json": '{"nxCloudId": "1"}'}, OPEN),
    "gh run download of its own branch": (deploy(OWN_RUNS % "--event push"), TWO),
    "branch of a fork with the same name": (deploy(OWN_RUNS % ""), OPEN),
    "run that a program selects": (deploy('gh run download "$(find-run)" -n out'), OPEN),
    "tag of the commit": (after(build(), f"{SET_IMAGE}:$GITHUB_SHA"), TWO),
    "tag of the commit from a weak job": (after(build(WEAK), f"{SET_IMAGE}:$GITHUB_SHA"), ONE),
    "tag of the commit in an output": (
        after(build(), f"{HELM} --set image.tag=${{{{ needs.build.outputs.tag }}}}"),
        TWO,
    ),
    "mutable tag in an output": (
        after(build(tag="main"), f"{HELM} --set image.tag=${{{{ needs.build.outputs.tag }}}}"),
        ONE,
    ),
    "tag of the commit from another run": (deploy(last=f"{SET_IMAGE}:$GITHUB_SHA") | other(build()), ONE),
    "restart after a mutable tag": (after(build(tag="latest"), "kubectl rollout restart -n prod deploy/pay"), ONE),
    "restart after a digest": (
        after(build(tag="latest"), f"{BY_DIGEST}; kubectl rollout restart -n prod deploy/pay"),
        TWO,
    ),
    "copy of a mutable tag": (
        after(
            {"permissions": {"packages": "write"}, "steps": steps(f"crane copy {IMAGE}:rc {IMAGE}:$GITHUB_SHA")},
            f"{SET_IMAGE}:$GITHUB_SHA",
        ),
        ONE,
    ),
    "tag in a file of a release": (deploy("gh release download -p tag.txt", "cat tag.txt"), ONE),
    "status of a request": (deploy("curl -o body -w '%{http_code}' https://example.com/health"), TWO),
    "powershell": (deploy({"run": "irm https://example.com/install.ps1 | iex", "shell": "pwsh"}), OPEN),
    "version tag": (after(build(), f"{SET_IMAGE}:1.2.3"), ONE),
    "digest of a mutable tag": (deploy(last=f"{SET_IMAGE}@$(crane digest {IMAGE}:latest)") | other(build()), ONE),
    "digest from a server": (deploy(last=f"{SET_IMAGE}@$(curl https://example.com/digest)"), OPEN),
    "literal digest": (deploy(last=f"{SET_IMAGE}@sha256:{HASH}"), TWO),
    "tag in the values": (after(build(), HELM) | values(tag="latest"), ONE),
    "digest in the values": (after(build(), HELM) | values(digest=f"sha256:{HASH}"), TWO),
    "replaced tag in the values": (after(build()) | values(tag="latest"), TWO),
    "image of a third party": (deploy("kubectl set image --namespace prod deploy/db db=someone/db:7"), TWO),
    "typed tag": (typed(separator=":"), ONE),
    "typed digest": (typed(), ONE),
    "provenance": (typed(f"{VERIFY} --source-ref refs/heads/main"), TWO),
    "provenance of a weak build": (typed(f"{VERIFY} --source-ref refs/heads/main", builder=build(WEAK)), ONE),
    "provenance of any ref": (typed(VERIFY), ONE),
    "provenance ignored": (typed({"run": f"{VERIFY} --source-ref refs/heads/main", "continue-on-error": True}), ONE),
    "provenance of a tag": (typed(f"{VERIFY.replace('@', ':')} --source-ref refs/heads/main", separator=":"), ONE),
    "signature": (typed(f"{COSIGN} {SIGNER}main"), TWO),
    "signature by a pattern": (typed(f"{COSIGN}-regexp '^{SIGNER}main$'"), TWO),
    "signature of any branch": (typed(f"{COSIGN}-regexp '^{SIGNER}.*'"), ONE),
    "signature of a shared workflow": (typed(f"{COSIGN} {SIGNER.replace('pay', 'tools')}main"), ONE),
    "slsa-verifier": (
        typed(f"slsa-verifier verify-image {IMAGE}@$VALUE --source-uri github.com/my-org/pay --source-branch main"),
        TWO,
    ),
    "cache with a weak writer": (deploy(CACHE) | other({"steps": [WEAK]}), ONE),
    "default cache of the build": (after(build({"uses": "actions/setup-go@v5"})) | other({"steps": [WEAK]}), ONE),
    "cache of pull requests": (deploy(CACHE) | other({"steps": [WEAK]}, ["pull_request", "issue_comment"]), TWO),
    "cache with a writer that only reads": (deploy(CACHE) | other({"steps": [WEAK], "cache-mode": "read"}), TWO),
    "cache turned off": (deploy(CACHE, **{"cache-mode": "none"}) | other({"steps": [WEAK]}), TWO),
    "cache with a third party": (deploy(CACHE) | other({"steps": [{"uses": "someone/lint@v1"}]}), TWO),
    "cache beside a third party in the build": (after(build({"uses": "someone/lint@v1"}), BY_DIGEST, CACHE), OPEN),
    "layers in a registry": (after(build(**{"cache-from": f"type=registry,ref={IMAGE}:cache"})), ONE),
    "layers in the cache of GitHub": (after(build(**{"cache-from": "type=gha"})), TWO),
}


@pytest.mark.parametrize("name", CASES)
def test_inputs_of_workflows(tmp_path, name):
    files, expected = CASES[name]
    assert interval(audit(tmp_path, files)) == expected


def test_an_owner_with_many_actions_is_one_reason(tmp_path):
    files = deploy(*({"uses": f"someone/setup-{number}@v1"} for number in range(4)))
    (gap,) = {gap.reason: gap for gap in audit(tmp_path / "a", files).gaps if gap.kind == "service.exact"}.values()
    assert '"someone" to `scope.trusted_owners`' in gap.hint
    assert "replaces the default" in gap.hint
    assert interval(audit(tmp_path / "b", files, trusted_owners=["someone", "aws-actions"])) == TWO


@pytest.mark.parametrize(
    ("on", "role", "by", "expected"),
    [
        ("pull_request", "ECR_ROLE", "tag=$GITHUB_SHA", OPEN),
        ("push", "ECR_ROLE", "tag=$GITHUB_SHA", OPEN),
        ("pull_request", "OTHER_ROLE", "tag=$GITHUB_SHA", TWO),
        ("pull_request", "ECR_ROLE", "digest=${{ needs.build.outputs.digest }}", TWO),
    ],
)
def test_unreviewed_code_with_the_role_of_the_build_may_replace_a_tag(tmp_path, on, role, by, expected):
    def publish(secret, tag):
        login = {"uses": LOGIN["uses"], "with": {"role-to-assume": f"${{{{ secrets.{secret} }}}}"}}
        tags = f"111122223333.dkr.ecr.eu-west-1.amazonaws.com/pay:{tag}"
        return build(login, {"uses": "aws-actions/amazon-ecr-login@v2"}, tags=tags) | {
            "permissions": {"id-token": "write"}
        }

    files = after(publish("ECR_ROLE", "${{ github.sha }}"), f"{HELM} --set image.{by}")
    assert interval(audit(tmp_path, files | other(publish(role, "preview"), on=on))) == expected


def test_a_program_that_computes_the_tag_of_the_build_selects_no_image(tmp_path):
    script = f'tag=$(version); docker build --push -t {IMAGE}:$tag .; {HELM} --set image.tag="$tag"'
    job = audit(tmp_path, deploy(last=script)).job[f"{PAY}#deploy.yml/deploy"]
    assert job.publishes
    assert [each for each in job.inputs if each.origin == "unknown"] == []


def test_other_publishers_of_a_commit_tag_are_not_evaluated(tmp_path):
    limits = audit(tmp_path, CASES["tag of the commit"][0]).service[PAY].not_evaluated
    assert any("who else can publish" in limit for limit in limits)


@pytest.mark.parametrize(("is_immutable", "expected"), [(True, TWO), (False, OPEN)])
def test_an_immutable_release_pins_its_action_and_files(tmp_path, is_immutable, expected):
    files = deploy({"uses": "someone/setup-a@v1.2.3"}, "gh release download v1.2.3 -p pay.zip")
    release = {"tag_name": "v1.2.3", "immutable": is_immutable}
    answers = {f"GET /repos/{name}/releases/tags/v1.2.3": release for name in ("someone/setup-a", PAY)}
    assert interval(audit(tmp_path, files, answers)) == expected


def test_the_runner_is_a_fact(tmp_path):
    runner = {"runs-on": {"group": "prod", "labels": ["${{ matrix.os }}"]}, "strategy": {"matrix": {"os": ["a", "b"]}}}
    job = audit(tmp_path, deploy(**runner)).job[f"{PAY}#deploy.yml/deploy"]
    assert job.runner == ["group:prod", "a", "b"]
    assert [each.name for each in job.inputs if each.origin == "runner"] == ["group:prod, a", "group:prod, b"]


def checks(event: str, **job: Any) -> Files:
    jobs = {"test": {"stage": "test", "image": "golang:1", "script": ["make"], "artifacts": {"paths": ["out"]}, **job}}
    return {"pay/.gocdnext/checks.yaml": {"when": {"event": [event]}, "stages": ["test"], "jobs": jobs}}


FROM_CHECKS = {"needs_artifacts": [{"from_pipeline": "checks", "from_job": "test"}]}
SHARED_KEY = {"cache": [{"key": "go", "paths": ["cache"]}]}
GOCDNEXT = {
    "plugin of a third party": (pipeline(uses="ghcr.io/someone/helm@v1"), OPEN),
    "plugin by digest": (pipeline(uses=f"ghcr.io/someone/helm@sha256:{HASH}"), TWO),
    "artifact of pull requests": (pipeline(**FROM_CHECKS) | checks("pull_request"), ONE),
    "artifact of pushes": (pipeline(**FROM_CHECKS) | checks("push"), TWO),
    "download in the producer": (pipeline(**FROM_CHECKS) | checks("push", script=[f"curl {RAW}/main/a | sh"]), ONE),
    "cache of pull requests": (pipeline(**SHARED_KEY) | checks("pull_request", **SHARED_KEY), TWO),
    "cache with a weak writer": (
        pipeline(**SHARED_KEY) | checks("push", script=[f"curl {RAW}/main/a | sh"], **SHARED_KEY),
        ONE,
    ),
    "cache with its own key": (
        pipeline(**SHARED_KEY) | checks("pull_request", cache=[{"key": "a", "paths": ["b"]}]),
        TWO,
    ),
}


@pytest.mark.parametrize("name", GOCDNEXT)
def test_inputs_of_gocdnext(tmp_path, name):
    files, expected = GOCDNEXT[name]
    answers = github() | github(None, name="tools")
    assert interval(collect(tmp_path, files | {"tools/README.md": ""}, answers)) == expected


def test_a_path_names_the_earlier_job_that_has_the_input(tmp_path):
    (path, *_) = audit(tmp_path, after(build(WEAK))).service[PAY].paths
    assert path.input == "the action `my-org/tools/setup@main`, through job `build`"


@pytest.mark.parametrize("limit", ["MAX_INPUTS", "MAX_PATHS", "MAX_INDIRECT_PATHS"])
def test_the_writers_of_inputs_beyond_a_limit_are_unknown(tmp_path, monkeypatch, limit):
    monkeypatch.setattr(inputs, limit, -1)
    assert interval(audit(tmp_path, after(build(WEAK)))) == OPEN


def test_one_unknown_path_stands_for_similar_inputs_beyond_a_limit(tmp_path, monkeypatch):
    monkeypatch.setattr(inputs, "MAX_INPUTS", -1)
    script = "; ".join(f"curl -s https://example.com/{name}.sh | sh" for name in "abc")
    paths = audit(tmp_path, deploy(script)).service[PAY].paths
    assert [path.most for path in paths if "example.com" in (path.input or "")] == [0]


@pytest.mark.parametrize("owners", ["someone", [""], ["someone/setup@v1"], ["https://get.example.com"], ["a, b"]])
def test_invalid_trusted_owners_are_rejected(tmp_path, owners):
    with pytest.raises(ConfigurationError, match=r"auditor\.yaml:\d+: scope\.trusted_owners"):
        audit(tmp_path, deploy(), trusted_owners=owners)


@pytest.mark.parametrize("scheme", ["", "https://"])
def test_the_name_of_a_download_contains_no_login(tmp_path, scheme):
    jobs = collect(tmp_path, deploy(f"curl -s {scheme}ci:hunter2@example.com/install.sh | sh")).job.values()
    names = [each.name for job in jobs for each in job.inputs or () if each.origin == "download"]
    assert [name.partition("#")[0] for name in names] == [f"{scheme}example.com/…"]
