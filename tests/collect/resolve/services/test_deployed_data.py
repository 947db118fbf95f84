"""Chosen data that determines what a command deploys: misconfigurations and their compliant twins."""

import pytest

from tests.collect.resolve.services.organization import (
    FORBIDDEN,
    HELM,
    LOGIN,
    collect,
    environment,
    github,
    interval,
    workflow,
)
from tests.collect.resolve.services.settings import secrets

ON = {"workflow_dispatch": {"inputs": {"text": {"type": "string"}}}, "repository_dispatch": None, "deployment": None}
ENV = {"X": "${{ inputs.text }}", "S": "${{ secrets.VALUES }}", "KEY": "${{ secrets.DB_PASSWORD }}"}
FILES = {"pay/with.yaml": "a: ${X}\n", "pay/without.yaml": "a: ${OTHER}\n"}
TYPED, SECRET = {"manifests starter inputs.text"}, {"manifests secret secrets.VALUES"}
APPLY, VALUES = "kubectl apply --namespace prod", f"{HELM} -f v.yaml"
IMAGE = "ghcr.io/my-org/pay"
SCRIPT = "actions/github-script@v8"
STEPS = {
    "redirect": (['echo "$X" > v.yaml', VALUES], TYPED),
    "other file": (['echo "$X" > notes.yaml', VALUES], set()),
    "summary": (['echo "$X" >> "$GITHUB_STEP_SUMMARY"', f'{HELM} -f "$FILE"'], set()),
    "tee in a folder": (['cd k8s; echo "$X" | tee a.yaml', f"{APPLY} -f ./k8s/"], TYPED),
    "temporary file": ([f'F=$(mktemp)\necho "$S" | base64 -d > "$F"\n{HELM} --values="$F"'], SECRET),
    "kubeconfig": ([f'echo "$S" > config; {HELM} --kubeconfig config'], set()),
    "moved": (['jq --arg a "$X" \'.command = $a\' a.json > b; mv b v.yaml', VALUES], TYPED),
    "jq description": (['jq --arg a "$X" \'.description = $a\' a.json > v.yaml', VALUES], set()),
    "sed": (['sed -i "s/A/$X/" v.yaml', VALUES], TYPED),
    "yq": (["yq -i '.command = strenv(X)' v.yaml", VALUES], TYPED),
    "yq annotation": (["yq -i '.podAnnotations.why = strenv(X)' v.yaml", VALUES], set()),
    "envsubst": ([f"envsubst < with.yaml | {APPLY} -f -"], TYPED),
    "envsubst of others": ([f"cat without.yaml | envsubst | {APPLY} -f -"], set()),
    "kustomize": (['cd k; kustomize edit add patch --patch "$X"', f"kustomize build k | {APPLY} -f -"], TYPED),
    "here document": ([f"{APPLY} -f - <<END\na: $X\nEND"], TYPED),
    "process substitution": ([f'{HELM} -f <(echo "$S")'], SECRET),
    "set": ([f'{HELM} --set-string "note=$X"'], TYPED),
    "checked": ([f'[[ "$X" =~ ^[a-z]+$ ]] || exit 1; {HELM} --set "note=$X"'], set()),
    "literal": ([f'{HELM} --set-literal "note=$X" --set-literal "password=$KEY" --description "$X"'], set()),
    "literal command": ([f'{HELM} --set-literal "command=$X"'], TYPED),
    "rendered": ([f'helm template pay chart --set "a=$X" | {APPLY} -f -'], TYPED),
    "only rendered": (['helm template pay chart --set "a=$X" > out.yaml', HELM], set()),
    "annotate": (['kubectl annotate --namespace prod deploy/pay "why=$X"'], set()),
    "tfvars": (['echo "$S" > infra/a.auto.tfvars', "terraform -chdir=infra apply"], SECRET),
    "task definition": (['echo "$X" > t.json', "aws ecs register-task-definition --cli-input-json file://t.json"], TYPED),
    "compose": (['echo "$S" > .env', "docker compose up -d"], SECRET),
    "verified": ([f'gh attestation verify "oci://{IMAGE}@$X" -R my-org/pay --source-ref "$GITHUB_REF"', f'{HELM} --set "image.digest=$X"'], set()),
    "deployment": (['jq .deployment.payload "$GITHUB_EVENT_PATH" > v.yaml', VALUES], {"manifests event github.event.deployment.payload"}),
    "dispatch": (["jq '.client_payload | .a' < \"$GITHUB_EVENT_PATH\" > v.yaml", VALUES], {"manifests starter github.event.client_payload"}),
    "context": (
        [{"uses": SCRIPT, "with": {"script": "fs.writeFileSync('v.yaml', context.payload.client_payload.a)"}}, VALUES],
        {"manifests unknown github.event.client_payload.a"},
    ),
    "git show": (["git show origin/config:a.yaml > v.yaml", VALUES], {"manifests ref config"}),
    "git show for notes": (["git show origin/config:a.md > notes.md", "git show HEAD~1:a.yaml > v.yaml", VALUES], set()),
    "git cat-file": (["git cat-file -p origin/config:a.sh | sh"], {"code ref config"}),
    "git archive": (["git archive --format tar origin/config | tar x", HELM], {"code ref config"}),
    "gh api": (["gh api -X GET repos/my-org/b/contents/a -f ref=next > v.json", f"{HELM} -f v.json"], {"script ref https://api.github.com/…#139ea2302e9ef3a9@next"}),
    "token of a clone": (['git clone "https://x:$KEY@github.com/my-org/b"', HELM], {"code ref my-org/b"}),
    "image from the event": ([f'kubectl set image -n prod deploy/pay "pay={IMAGE}@$(jq -r .inputs.text $GITHUB_EVENT_PATH)"'], {"image starter"}),
    "image through an output": (
        [{"id": "a", "run": 'echo "b=$(echo "$X" | tr -cd a-z0-9)" >> "$GITHUB_OUTPUT"'}, f"kubectl set image -n prod deploy/pay pay={IMAGE}:${{{{ steps.a.outputs.b }}}}"],
        {"image starter"},
    ),
}  # fmt: skip


def deploy(*steps, **job) -> dict:
    steps = [{"run": step} if isinstance(step, str) else step for step in steps]
    return workflow([LOGIN, *steps], ON, environment="production", **job)


@pytest.mark.parametrize("name", STEPS)
def test_the_deployed_data(tmp_path, name):
    steps, expected = STEPS[name]
    jobs = collect(tmp_path, FILES | deploy(*steps, env=ENV)).job.values()
    inputs = [each for job in jobs for each in job.inputs if each.type != "action" and each.origin != "pinned"]
    assert {f"{e.type} {e.origin}" + ("" if e.type == "image" else f" {e.name}") for e in inputs} == expected


WRITTEN = deploy({"run": 'echo "$S" > v.yaml', "env": {"S": ENV["S"]}}, VALUES)
INSERTED = deploy("echo ${{ secrets.VALUES }}", HELM)
SECRETS = {
    "of the repository": (WRITTEN, secrets(["VALUES"]), (1, 1)),
    "of the organization": (WRITTEN, secrets(organization=["VALUES"]), (1, 1)),
    "of the environment": (WRITTEN, secrets(production=["VALUES"]), (2, 2)),
    "unread": (WRITTEN, secrets(FORBIDDEN, production=FORBIDDEN), (1, 2)),
    "not recorded": (WRITTEN, {}, (2, 2)),
    "in a script": (INSERTED, secrets(["VALUES"]), (1, 1)),
    "of the environment in a script": (INSERTED, secrets(production=["VALUES"]), (2, 2)),
    "harmless token": (deploy("notify ${{ secrets.SLACK_TOKEN }}", HELM), secrets(["SLACK_TOKEN"]), (2, 2)),
}


@pytest.mark.parametrize("name", SECRETS)
def test_who_can_replace_a_secret(tmp_path, name):
    files, lists, expected = SECRETS[name]
    assert interval(collect(tmp_path, files, github(environments={"production": environment()}) | lists)) == expected


SENT = "${{ github.event.client_payload.digest }}"
VERIFY = f'gh attestation verify "oci://{IMAGE}@$DIGEST" -R my-org/pay --source-ref refs/heads/main'


@pytest.mark.parametrize(("checks", "least"), [([], 1), ([VERIFY], 2)])
def test_every_writer_can_send_another_digest(tmp_path, checks, least):
    push = {
        "id": "push",
        "uses": "docker/build-push-action@v6",
        "with": {"push": True, "tags": f"{IMAGE}:${{{{ github.sha }}}}"},
    }
    send = "gh api repos/my-org/pay/dispatches -f event_type=built -f client_payload[digest]=${{ steps.push.outputs.digest }}"
    steps = [
        LOGIN,
        *({"run": text} for text in (*checks, f'kubectl set image -n prod deploy/pay "pay={IMAGE}@$DIGEST"')),
    ]
    files = workflow([push, {"run": send}], name="build.yml")
    files |= workflow(
        steps, {"repository_dispatch": {"types": ["built"]}}, environment="production", env={"DIGEST": SENT}
    )
    evidence = collect(tmp_path, files, github(environments={"production": environment()}))
    assert interval(evidence)[0] == least
