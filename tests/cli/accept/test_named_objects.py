"""A waiver or baseline entry names its object, and does not accept a wider or different one."""

import json
import re
import shutil
from pathlib import Path

import pytest

from auditor.cli import run
from tests import auditing
from tests.helpers.repositories import git
from tests.helpers.workflows import job, step, write

FILE, BASELINE, POLICY = Path("auditor.yaml"), Path("auditor-baseline.yaml"), Path("cluster/signed.yaml")
DEPLOY, EXCEPTION = Path(".github/workflows/deploy.yml"), Path("cluster/exception.yaml")
APPROVAL = ("--reason", "Until Q3", "--requested-by", "ana", "--approved-by", "ben")
FORWARD, EXEMPT = "migrations.forward_only", "signatures.no_exceptions"
PUSH, RESET = "prisma db push --accept-data-loss", "prisma migrate reset --force"
ITEMS = re.compile(r"    items:.*\n(      - .*\n)*")
KINDS = pytest.mark.parametrize(("kind", "narrow"), [("waiver", "waive --narrow"), ("baseline", "baseline --upgrade")])


@pytest.fixture(autouse=True)
def repository(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    git(tmp_path, "init", "-q", "-b", "main")
    git(tmp_path, "remote", "add", "origin", "https://github.com/my-org/shop.git")


@pytest.fixture
def migration(tmp_path):
    deploy = job(step(f"npx {PUSH}", "DATABASE_URL"), step("flyctl deploy"), environment="production")
    write(tmp_path, {"deploy": deploy}, file="deploy")
    FILE.write_text("services:\n  my-org/shop:\n    jobs: [deploy.yml/deploy]\n")


@pytest.fixture
def kyverno(tmp_path):
    shutil.copytree(auditing.FIXTURES / "base/kyverno", tmp_path, dirs_exist_ok=True)


@pytest.fixture
def skip_list(kyverno):
    edit(POLICY, '["*"]', '["*"]\n          skipImageReferences: ["ghcr.io/my-org/legacy-cron*"]')


def edit(file, old, new):
    assert old in file.read_text()
    file.write_text(file.read_text().replace(old, new, 1))


def accept(control, kind="waiver"):
    arguments = ["waive", "1", *APPROVAL] if kind == "waiver" else ["baseline", "--problem", "1"]
    assert run([*arguments, "--offline", "--control", control]) == 0
    assert audit(control) == 0
    return FILE if kind == "waiver" else BASELINE


def audit(control):
    return run(["audit", "--offline", "--control", control])


def commit():
    git(Path.cwd(), "add", ".")
    git(Path.cwd(), "commit", "-qm", "Change")


def check():
    return run(["check", "--base", "main", "--offline"])


@pytest.mark.parametrize("kind", ["waiver", "baseline"])
def test_another_migration_command_fails(migration, kind):
    accept(FORWARD, kind)
    commit()
    edit(DEPLOY, PUSH, RESET)
    assert (audit(FORWARD), check()) == (1, 1)


def test_the_same_command_is_accepted_only_once(migration, capfd):
    accept(FORWARD)
    edit(DEPLOY, f"npx {PUSH}", f"date\\nnpx {PUSH}")
    assert audit(FORWARD) == 0
    edit(DEPLOY, "flyctl deploy", f"npx {PUSH}")
    assert audit(FORWARD) == 1
    assert "--accept-data-loss (2)" in capfd.readouterr().err


@KINDS
def test_a_count_accepts_no_command_until_it_is_narrowed(migration, kind, narrow, capfd):
    file = accept(FORWARD, kind)
    named = file.read_text()
    file.write_text(ITEMS.sub("    count: 1\n", named))
    capfd.readouterr()
    assert audit(FORWARD) == 1
    assert "auditor upgrade" in capfd.readouterr().err
    assert run([*narrow.split(), "--offline"]) == 0
    assert (ITEMS.search(named)[0] in file.read_text(), "count:" in file.read_text()) == (True, False)
    assert audit(FORWARD) == 0
    edit(DEPLOY, PUSH, RESET)
    assert audit(FORWARD) == 1


@pytest.mark.parametrize("layout", ["- count: 1\n    {}", "- {}\n    count: 1  # ours", "- {{{}, count: 1}}"])
def test_a_count_is_narrowed_in_each_layout(migration, layout):
    keys = [f"control: {FORWARD}", 'subjects: ["*"]', "reason: Q3", "requested_by: ana", "approved_by: ben"]
    keys.append(re.search(r"expires: .*", accept(FORWARD).read_text())[0])
    entry = layout.format((", " if "{{" in layout else "\n    ").join(keys))
    FILE.write_text(FILE.read_text().partition("waivers:")[0] + f"waivers:\n  {entry}\n")
    assert run(["waive", "--narrow", "--offline"]) == 0
    text = FILE.read_text()
    assert (PUSH in text, "count" in text, "# ours" in text) == (True, False, "# ours" in layout)


@pytest.mark.parametrize(
    ("skipped", "code"),
    [('legacy-cron*", "docker.io/istio/*', 0), ('legacy-cron*", "ghcr.io/my-org/pay*', 1), ("*", 1)],
)
def test_a_skip_list_must_not_exempt_further_production_images(skip_list, skipped, code):
    accept(EXEMPT)
    commit()
    edit(POLICY, "legacy-cron*", skipped)
    assert (audit(EXEMPT), check()) == (code, code)


@KINDS
def test_an_entry_without_the_skipped_pattern_accepts_nothing_until_it_is_narrowed(skip_list, kind, narrow):
    item = "ghcr.io/my-org/* in namespace prod: exempts ghcr.io/my-org/legacy-cron*"
    edit(accept(EXEMPT, kind), item, "prod|ghcr.io/my-org/*")
    assert audit(EXEMPT) == 1
    assert run([*narrow.split(), "--offline"]) == 0
    assert audit(EXEMPT) == 0
    edit(POLICY, "legacy-cron*", "pay*")
    assert audit(EXEMPT) == 1


def test_the_first_screen_states_once_what_a_waiver_does_not_cover(skip_list, capfd):
    accept(EXEMPT)
    edit(POLICY, "legacy-cron*", "*")
    capfd.readouterr()
    assert audit(EXEMPT) == 1
    screen = " ".join("".join(capfd.readouterr()).split())
    assert screen.count("Not covered by the waiver") == 1
    assert "ghcr.io/my-org/* in namespace prod: exempts ghcr.io/my-org/*" in screen


def verify_only(*patterns):
    """Let the policies verify only some of the three production images."""
    containers = [{"name": name, "image": f"ghcr.io/my-org/{name}:1"} for name in ("api", "cron", "shop")]
    head = {"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "shop", "namespace": "prod"}}
    Path("cluster/pod.yaml").write_text(json.dumps(head | {"spec": {"containers": containers}}))
    references = json.dumps([f"ghcr.io/my-org/{pattern}" for pattern in patterns])
    for file in Path("cluster").glob("*.yaml"):
        file.write_text(re.sub(r"imageReferences: \[.*\]", f"imageReferences: {references}", file.read_text()))


@pytest.mark.parametrize("control", ["signatures.admission_policy", "attestations.admission_requires"])
def test_a_waiver_for_unverified_images_accepts_fewer_but_not_more(kyverno, control):
    verify_only("api*", "shop*")
    assert "ghcr.io/my-org/cron: by tag" in accept(control).read_text()
    for patterns, code in [(["api*"], 1), (["api*", "shop:*"], 1), (["a*", "shop*"], 0), (["a*", "c*", "s*"], 0)]:
        verify_only(*patterns)
        assert audit(control) == code, patterns
    verify_only("api*", "shop*")
    for file in (POLICY, POLICY.with_name("attested.yaml")):
        second = file.read_text().replace("name: require-", "name: also-").replace("api*", "batch*")
        file.with_stem(f"second-{file.stem}").write_text(second)
    assert audit(control) == 0


def test_a_waiver_for_a_missing_policy_accepts_a_weak_one(kyverno):
    edit(POLICY, "kind: ClusterPolicy", "kind: ConfigMap")
    accept("signatures.admission_policy")
    edit(POLICY, "kind: ConfigMap", "kind: ClusterPolicy")
    edit(POLICY, "Enforce", "Audit")
    assert audit("signatures.admission_policy") == 0


def test_a_waiver_for_a_policy_in_audit_mode_does_not_accept_its_removal(kyverno):
    edit(POLICY, "Enforce", "Audit")
    accept("signatures.admission_policy")
    edit(POLICY, "kind: ClusterPolicy", "kind: ConfigMap")
    assert audit("signatures.admission_policy") == 1


@pytest.mark.parametrize(("names", "code"), [(["b", "a"], 0), (["a"], 0), (["a", "b", "c"], 1), (["*"], 1), ([], 1)])
def test_a_policy_exception_must_not_exempt_further_pods(kyverno, names, code):
    def write_exception(names):
        match = {"any": [{"resources": {"kinds": ["Pod"], "namespaces": ["prod"], "names": names}}]}
        spec = {"exceptions": [{"policyName": "require-signed-images", "ruleNames": ["*"]}], "match": match}
        head = {"apiVersion": "kyverno.io/v2", "kind": "PolicyException"}
        EXCEPTION.write_text(json.dumps(head | {"metadata": {"name": "debug", "namespace": "prod"}, "spec": spec}))

    container = {"name": "kyverno", "image": "ghcr.io/kyverno/kyverno:v1.13.0"}
    container["args"] = ["--enablePolicyException=true", "--exceptionNamespace=*"]
    controller = {
        "apiVersion": "apps/v1",
        "kind": "Deployment",
        "spec": {"template": {"spec": {"containers": [container]}}},
    }
    controller["metadata"] = {"name": "kyverno-admission-controller", "namespace": "kyverno"}
    Path("cluster/controller.yaml").write_text(json.dumps(controller))
    write_exception(["a", "b"])
    accept(EXEMPT)
    write_exception(names)
    assert audit(EXEMPT) == code


@pytest.mark.parametrize(
    ("old_text", "listed", "command", "status"),
    [
        (None, "ship", PUSH, "waived"),
        (None, "deploy", PUSH, "fail"),
        (None, "ship", RESET, "fail"),
        ("on: [", "ship", PUSH, "fail"),
        ("on: push\njobs: {a: {runs-on: x, steps: [run: date]}}", "ship", PUSH, "fail"),
    ],
)
def test_a_waiver_follows_a_renamed_workflow_that_services_lists(migration, old_text, listed, command, status):
    accept(FORWARD)
    edit(DEPLOY.rename(DEPLOY.with_name("ship.yml")), PUSH, command)
    if old_text:
        DEPLOY.write_text(old_text)
    edit(FILE, "[deploy.yml/", f"[{listed}.yml/")
    run(["audit", "--offline", "--control", FORWARD, "--format", "json=report.json"])
    results = json.loads(Path("report.json").read_text())["results"]
    assert [each["status"] for each in results if "ship.yml" in each["subject"]] == [status]
