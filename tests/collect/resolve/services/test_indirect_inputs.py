"""Base images of any builder, computed refs on servers and files from registries are inputs. Their twins are not."""

import pytest

from tests.collect.resolve.services.fetched_inputs import ONE, OPEN, TWO, audit, deploy, other, steps
from tests.collect.resolve.services.organization import interval

BASE, WEB, TOOLS = (f"ghcr.io/my-org/{name}:1" for name in ("base", "web", "tools"))
DIGEST = "@sha256:" + "b2" * 32
FILES = {
    "pay/Dockerfile": f"ARG BASE={BASE}\nFROM $BASE",
    "pay/web/Dockerfile": f"FROM {WEB}",
    "pay/site/index.html": "",
    "pay/web.toml": '[build]\ndockerfile = "web/Dockerfile"',
    "pay/pack.toml": '[build]\nbuilder = "someone/builder"',
    "pay/broken.toml": "build = 1",
    "pay/config/deploy.web.yml": "builder: {dockerfile: web/Dockerfile}",
}
ANY = {f"{BASE}?", f"{WEB}?"}


def on_server(script):
    return f"ssh prod.example.com 'cd app; {script}; systemctl restart pay'"


def from_output(value):
    first = {"id": "a", "run": f'echo "ref={value}" >> $GITHUB_OUTPUT'}
    return [first, on_server("git checkout ${{ steps.a.outputs.ref }}")]


BUILDS = [
    ("flyctl deploy --strategy rolling", {BASE}),
    ("cd web && flyctl deploy && cd ..", {WEB}),
    ("flyctl deploy web", {WEB}),
    ("flyctl deploy -c web.toml", {WEB}),
    ("flyctl deploy -c broken.toml", ANY),
    ("flyctl deploy -c pack.toml", set()),
    ("flyctl deploy -i someone/app:1", set()),
    (f"flyctl deploy --build-arg BASE={BASE}{DIGEST}", set()),
    ("kamal deploy", {BASE}),
    ("kamal deploy -d web", {WEB}),
    ("kamal deploy --skip-push", set()),
    ("gcloud run deploy pay --source web", {WEB}),
    ("gcloud run deploy pay --source site", set()),
    ("gcloud run deploy pay --image someone/app:1", set()),
    ("gcloud builds submit --tag gcr.io/a/pay web", {WEB}),
    ("az acr build -r a -t pay:1 -f web/Dockerfile .", {WEB}),
    (f"az acr build -r a -t pay:1 --build-arg BASE={BASE}{DIGEST} --build-arg A=1 .", set()),
    ("az containerapp up -n pay --source .", {BASE}),
    ("heroku container:push web -a pay", {BASE}),
    ("railway up", ANY),
    ("skaffold run", ANY),
    ("convox deploy", ANY),
    ("docker buildx bake --push", ANY),
    ("docker build -f $(pick) .", ANY),
    ("buildctl build --frontend dockerfile.v0 --local context=. --local dockerfile=web", ANY),
    ("ko build .", set()),
    (on_server("docker compose up -d --build"), ANY),
    ({"uses": "google-github-actions/deploy-cloudrun@v2", "with": {"service": "pay", "source": "web"}}, {WEB}),
    ({"uses": "redhat-actions/buildah-build@v2", "with": {"image": "a", "containerfiles": "web/Dockerfile"}}, {WEB}),
    ({"uses": "dokku/github-action@v1", "with": {"ssh_private_key": "${{ secrets.SSH_KEY }}"}}, ANY),
]
REFS = [
    (on_server("git checkout $(git tag --sort=-v:refname | head -1)"), {"refs/tags/*"}),
    (on_server("T=$(git describe --tags $(git rev-list --tags -1)); git checkout tags/$T"), {"refs/tags/*"}),
    (on_server("git reset --hard $(git rev-parse origin/develop)"), {"develop"}),
    (on_server("git checkout $(cat /srv/wanted)"), {"$(cat /srv/wanted)"}),
    (on_server("git pull origin $(curl https://example.com/ref)"), {"$(curl ...)"}),
    (on_server("OLD=$(git rev-parse HEAD); make || git reset --hard $OLD"), set()),
    (on_server("OLD=$(git rev-parse HEAD 2>/dev/null || true); make || git reset --hard $OLD"), set()),
    (on_server("git checkout -b backup-$(date +%s)"), set()),
    ([on_server("git rev-parse HEAD > .old"), on_server("git checkout $(cat .old)")], set()),
    (from_output("$(git describe --tags)"), {"refs/tags/*"}),
    (from_output("$GITHUB_SHA"), set()),
    (from_output("$(git rev-parse --short HEAD)"), set()),
    (from_output("$(ssh prod.example.com 'cd app && git rev-parse HEAD')"), set()),
]
PULLS = [
    (f"oras pull {TOOLS} && bash ./preflight", {TOOLS}),
    (f"oras pull -o t {TOOLS} && cat t/notes && t/run", {TOOLS}),
    (f"oras pull -o t {TOOLS} && cat t/notes && cd t && make", {TOOLS}),
    (f"crane export {TOOLS} - | tar x", {TOOLS}),
    (f"flux pull artifact oci://{TOOLS} --output t && sh t/run", {TOOLS}),
    (f"ID=$(docker create {TOOLS}); docker cp $ID:/run . && ./run", {TOOLS}),
    (f"docker create --name t {TOOLS}; docker cp t:/run run && ./run", {TOOLS}),
    (on_server(f"oras pull {TOOLS}"), {TOOLS}),
    (f"oras pull {TOOLS}{DIGEST} && bash ./preflight", set()),
    (f"oras pull -o t {TOOLS} && jq . t/sbom.json", set()),
    (f"crane pull {TOOLS} image.tar && trivy image --input image.tar", set()),
    (f"docker build -t {TOOLS} . && docker create --name t {TOOLS} && docker cp t:/run . && ./run", set()),
]


@pytest.mark.parametrize(("kind", "cases"), [("base", BUILDS), ("code", REFS), ("script", PULLS)])
def test_each_spelling_has_its_inputs(tmp_path, kind, cases):
    jobs = {
        f"job{number}": {"runs-on": "ubuntu-24.04", "steps": steps(*(items if isinstance(items, list) else [items]))}
        for number, (items, _) in enumerate(cases)
    }
    facts = audit(tmp_path, deploy() | FILES | {"pay/.github/workflows/all.yml": {"on": "push", "jobs": jobs}})
    found = {
        job.name: {
            each.name + ("?" if each.possible_dockerfile else "")
            for each in job.inputs or ()
            if each.type == kind and each.origin != "pinned"
        }
        for job in facts.job.values()
    }
    assert [(case, found[name]) for name, case in zip(jobs, cases, strict=True) if found[name] != case[1]] == []


@pytest.mark.parametrize(
    ("step", "base", "expected"),
    [
        ("flyctl deploy", BASE, ONE),
        ("docker buildx bake", BASE, OPEN),
        ("docker buildx bake", BASE + DIGEST, TWO),
        ("docker buildx bake", "ghcr.io/someone/base:1", TWO),
        (on_server("git checkout $(cat /srv/wanted)"), BASE, OPEN),
        (on_server("git checkout ${{ github.sha }}"), BASE, TWO),
        (f"oras pull {TOOLS} && bash ./preflight", BASE, OPEN),
        (f"oras pull {TOOLS}{DIGEST} && bash ./preflight", BASE, TWO),
    ],
)
def test_number_of_people(tmp_path, step, base, expected):
    published = other({"permissions": {"packages": "write"}, "steps": steps(f"docker push {BASE}")})
    assert interval(audit(tmp_path, deploy(step) | published | {"pay/Dockerfile": f"FROM {base}"})) == expected


def test_a_described_action_pulls_files(tmp_path):
    tools = [{"actions": {"my-org/fetch": {"effect": "none", "pulls": "{ref}"}}}]
    step = {"uses": f"my-org/fetch@{'a1' * 20}", "with": {"ref": TOOLS}}
    assert interval(audit(tmp_path, deploy(step), tools=tools)) == OPEN


def test_the_hint_for_a_computed_ref_names_the_commit_of_the_run(tmp_path):
    gaps = audit(tmp_path, deploy(on_server("git checkout $(cat /srv/wanted)"))).gaps
    assert any("`${{ github.sha }}`" in gap.hint for gap in gaps)


@pytest.mark.parametrize(
    "text", [f"FROM \\\n  {BASE}", f"ARG A=1 \\\n  B={BASE}\nFROM $B", f"FROM a\nCOPY \\\n  --from={BASE} / /"]
)
def test_continued_lines_name_the_same_base(tmp_path, text):
    published = other({"permissions": {"packages": "write"}, "steps": steps(f"docker push {BASE}")})
    assert interval(audit(tmp_path, deploy("flyctl deploy") | published | {"pay/Dockerfile": text})) == ONE
