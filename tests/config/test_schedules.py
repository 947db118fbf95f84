"""The files that `auditor init` creates for scheduled audits."""

import functools
import json
import os
import re
import subprocess
import sys
import zipfile
from importlib import metadata
from pathlib import Path

import pytest
import yaml

from auditor.cli import run
from auditor.config import schedules
from auditor.config.schedules import Setup, github_workflow
from auditor.runs.store import Store
from tests import auditing, real
from tests.helpers.composite import environment
from tests.helpers.repositories import git

IMAGE = "registry.example.com/security/auditor@sha256:" + "5e" * 32
STORE = "store: {place: %s, every: 24h}\n"
BUCKET = "s3://my-bucket/audits"
WHEEL = "auditor-2.3.4-py3-none-any.whl"
BASES = ("gocdnext-0.93", "kyverno")


@functools.cache
def base(name, tmp):
    return auditing.statuses(auditing.audit(auditing.lay(auditing.FIXTURES / "base" / name, None, tmp / name)))


@pytest.fixture(scope="module")
def tmp(tmp_path_factory):
    return tmp_path_factory.mktemp("bases")


def repository(folder, place=BUCKET, base="gocdnext-0.93"):
    """Create a compliant repository with a run store in its `auditor.yaml`."""
    auditing.lay(auditing.FIXTURES / "base" / base, None, folder)
    with (folder / "auditor.yaml").open("a") as file:
        file.write(STORE % place)
    return folder


def generate(folder, monkeypatch, *options):
    """Run `auditor init`, and return the content of the file for each scheduler."""
    monkeypatch.chdir(folder)
    assert run(["init", "-q", *options]) == 0
    paths = {name: folder / schedules.scheduler(name).PATH for name in schedules.SCHEDULERS}
    return {name: path.read_text() for name, path in paths.items() if f"--{name}" in options}


@pytest.mark.parametrize("name", BASES)
@pytest.mark.parametrize("chosen", [*[(name,) for name in schedules.SCHEDULERS], schedules.SCHEDULERS], ids="+".join)
def test_generated_files_pass_all_controls(name, chosen, tmp, tmp_path, monkeypatch):
    folder = repository(tmp_path / "here", base=name)
    generate(folder, monkeypatch, *(f"--{schedule}" for schedule in chosen))
    manifests = {"gocdnext-0.93": "", "kyverno": "audit-cronjob.yaml"}[name]
    if manifests and "cronjob" in chosen:
        (folder / "cluster" / manifests).write_text((folder / manifests).read_text())  # where it is read as well
    (folder / "auditor.yaml").write_text((folder / "auditor.yaml").read_text().partition("store:")[0])
    after = auditing.audit(folder)
    bad = {"fail", "unknown", "error"}
    new = [
        key for key, status in auditing.statuses(after).items() if status in bad and base(name, tmp).get(key) != status
    ]
    assert not new, auditing.describe(after, {control for control, _, _ in new})


@pytest.mark.parametrize("place", [BUCKET, "gs://runs/audits", "az://runs/audits", "runs"])
@pytest.mark.kyverno
def test_cronjob_is_restricted(place, tmp_path, monkeypatch):
    """It meets the strictest Pod security standard, and has no permissions in the cluster."""
    text = generate(repository(tmp_path / "here", place), monkeypatch, "--cronjob", "--image", IMAGE)["cronjob"]
    objects = {manifest["kind"]: manifest for manifest in yaml.safe_load_all(text)}
    assert objects["ServiceAccount"]["automountServiceAccountToken"] is False
    assert not {"Role", "ClusterRole", "RoleBinding", "ClusterRoleBinding"} & objects.keys()
    assert ("PersistentVolumeClaim" in objects) == (place == "runs")
    pod = objects["CronJob"]["spec"]["jobTemplate"]["spec"]["template"]["spec"]
    assert pod["containers"][0]["image"] == IMAGE
    policy = {
        "apiVersion": "kyverno.io/v1",
        "kind": "ClusterPolicy",
        "metadata": {"name": "restricted"},
        "spec": {
            "rules": [
                {
                    "name": "restricted",
                    "match": {"any": [{"resources": {"kinds": ["Pod"]}}]},
                    "validate": {
                        "failureAction": "Enforce",
                        "podSecurity": {"level": "restricted", "version": "latest"},
                    },
                }
            ]
        },
    }
    (tmp_path / "policy.yaml").write_text(json.dumps(policy))
    (tmp_path / "job.yaml").write_text(
        json.dumps({"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "auditor"}, "spec": pod})
    )
    command = [
        str(real.tool("kyverno")),
        "apply",
        str(tmp_path / "policy.yaml"),
        "--resource",
        str(tmp_path / "job.yaml"),
    ]
    result = subprocess.run(command, capture_output=True, text=True, check=False)
    assert re.search(r"pass: 1, fail: 0, warn: 0, error: 0", result.stdout), result.stdout + result.stderr


def test_cronjob_accesses_its_cluster_if_it_is_a_source(tmp_path, monkeypatch, capsys):
    """A kubeconfig context is not available in the job, which the output says."""
    folder = repository(tmp_path / "here", base="kyverno")
    settings = (folder / "auditor.yaml").read_text()
    assert "    manifests: [cluster/]\n" in settings
    for how, reads in (("in_cluster: true", True), ("context: production", False)):
        (folder / "auditor.yaml").write_text(
            settings.replace("    manifests: [cluster/]\n", f"    manifests: [cluster/]\n    {how}\n")
        )
        capsys.readouterr()
        monkeypatch.chdir(folder)
        assert run(["init", "--cronjob", "--force"]) == 0
        output = capsys.readouterr().err
        assert ("the context production" in output and "in_cluster: true" in output) != reads
        text = (folder / "audit-cronjob.yaml").read_text()
        objects = {manifest["kind"]: manifest for manifest in yaml.safe_load_all(text)}
        pod = objects["CronJob"]["spec"]["jobTemplate"]["spec"]["template"]["spec"]
        assert pod["automountServiceAccountToken"] is reads
        assert objects["ServiceAccount"]["automountServiceAccountToken"] is False
        assert ("auditor init --kubernetes" in text) is reads


def test_workflow_has_pinned_actions_and_few_permissions(tmp_path, monkeypatch):
    text = generate(repository(tmp_path / "here"), monkeypatch, "--github-workflow")["github-workflow"]
    workflow = yaml.safe_load(text)
    (job,) = workflow["jobs"].values()
    assert workflow["permissions"] == {}
    assert job["permissions"] == {"contents": "read", "id-token": "write"}
    assert all(re.fullmatch(r"[\w./-]+@[0-9a-f]{40}", step["uses"]) for step in job["steps"][1:])
    assert "ACCESS_KEY" not in text


def test_time_limits_include_max_wait(tmp_path, monkeypatch):
    """The scheduler does not end a job that waits for GitHub's rate limit."""
    folder = repository(tmp_path / "here")
    source = "sources: {github: {repositories: [my-org/*], max_wait: 3h}}"
    (folder / "auditor.yaml").write_text(f"organization: my-org\n{source}\nstore: {{place: 's3://runs/my-org'}}\n")
    texts = generate(folder, monkeypatch, "--github-workflow", "--cronjob")
    assert "timeout-minutes: 240" in texts["github-workflow"]
    assert "activeDeadlineSeconds: 14400" in texts["cronjob"]


@pytest.mark.parametrize("place", [BUCKET, "runs"])
def test_actionlint_accepts_the_workflows(place, tmp_path, monkeypatch):
    folder = repository(tmp_path / "here", place)
    generate(folder, monkeypatch, "--github-workflow", "--github-check")
    linted = [real.tool("actionlint"), *(folder / ".github/workflows" / name for name in ("audit.yml", "auditor.yml"))]
    assert "  merge_group:\n" in linted[-1].read_text()
    result = subprocess.run(linted, capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout


def write_wheel(folder, name=WHEEL):
    with zipfile.ZipFile(folder / name, "w") as wheel:
        wheel.writestr("auditor/__init__.py", "")
    return str(folder / name)


@pytest.mark.slow
def test_workflows_can_install_a_wheel_from_the_repository(tmp, tmp_path, monkeypatch):
    """They need no copy of `auditor` on GitHub, and add no finding."""
    folder = repository(tmp_path / "here", base="kyverno")
    generate(folder, monkeypatch, "--github-workflow", "--github-check", "--wheel", write_wheel(tmp_path))
    assert (folder / ".github" / WHEEL).read_bytes() == (tmp_path / WHEEL).read_bytes()
    paths = [folder / ".github/workflows" / name for name in ("audit.yml", "auditor.yml")]
    for path in paths:
        assert f'pipx install "./.github/{WHEEL}' in path.read_text()
        assert "/auditor@" not in path.read_text()
    (folder / "auditor.yaml").write_text((folder / "auditor.yaml").read_text().partition("store:")[0])
    after = auditing.statuses(auditing.audit(folder)).items()
    assert not [
        key for key, status in after if status in {"fail", "unknown"} and base("kyverno", tmp).get(key) != status
    ]
    result = subprocess.run([real.tool("actionlint"), *paths], capture_output=True, text=True, check=False)
    assert result.returncode == 0, result.stdout


def test_wheel_of_another_version_is_reported_with_its_workflows(tmp_path, monkeypatch, capsys):
    def init(name, *options):
        assert run(["init", "--force", *options, "--wheel", str(write_wheel(tmp_path / "my files", name))]) == 0
        return " ".join(capsys.readouterr().err.split())

    monkeypatch.chdir(tmp_path)
    (tmp_path / "auditor.yaml").write_text("organization: my-org\n")
    (tmp_path / "my files").mkdir()
    newer, start = "auditor-9.0.0-py3-none-any.whl", f".github/{WHEEL} is another version."
    assert "another version" not in init(WHEEL, "--github-check", "--github-workflow")
    assert f"{start} Replace its name in .github/workflows/audit.yml, and" in init(newer, "--github-check")
    assert f"{start} Delete it." in init(newer, "--github-workflow")


@pytest.mark.parametrize(
    ("options", "message"),
    [
        (["--wheel", WHEEL], "--wheel requires --github-check or --github-workflow"),
        (["--github-check", "--wheel", "missing.whl"], "--wheel missing.whl: cannot read the file"),
        (["--github-check", "--wheel", "$(id).whl"], "is not a wheel of `auditor`"),
        (["--github-check", "--wheel", WHEEL], "is not a wheel of `auditor`"),
    ],
)
def test_invalid_wheels_are_rejected(options, message, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "auditor.yaml").write_text("organization: my-org\n")
    (tmp_path / WHEEL).write_text("<html>Not found</html>")
    write_wheel(tmp_path, "$(id).whl")
    assert run(["init", *options]) == 2
    assert message in capsys.readouterr().err
    assert not (tmp_path / ".github").exists()


@pytest.mark.parametrize(
    ("url", "action"),
    [
        ("https://github.com/acme/auditor.git", "acme/auditor@" + "c" * 40),
        ("ssh://git@github.com/acme/audit", "acme/audit@" + "c" * 40),
        ("https://git.example.com/acme/auditor", "my-org/auditor@" + "0" * 40),
    ],
)
def test_workflows_use_the_installed_commit(url, action, tmp_path, monkeypatch):
    origin = json.dumps({"url": url, "vcs_info": {"commit_id": "c" * 40}})
    installed = type(metadata.distribution("auditor"))  # importing Dask replaces this class
    monkeypatch.setattr(installed, "read_text", lambda _, name: origin * ("direct" in name))
    folder = repository(tmp_path / "here")
    generate(folder, monkeypatch, "--github-check")
    assert f"uses: {action}" in (folder / ".github/workflows/auditor.yml").read_text()


@pytest.fixture
def pushed(tmp_path):
    """Create a repository that others can clone, and a run store beside it."""
    upstream = repository(tmp_path / "upstream", tmp_path / "runs")
    git(upstream, "init", "-q", "-b", "main")
    git(upstream, "config", "uploadpack.allowFilter", "true")
    git(upstream, "config", "uploadpack.allowAnySHA1InWant", "true")
    git(upstream, "add", "-A")
    git(upstream, "commit", "-q", "-m", "begin")
    return upstream


def run_in_shell(command, folder, **variables):
    given = environment(**variables)
    given["PATH"] = f"{Path(sys.executable).parent}{os.pathsep}{given['PATH']}"
    return subprocess.run(command, cwd=folder, env=given, capture_output=True, text=True, check=False)


def test_pipeline_audits_the_latest_commit(pushed, tmp_path):
    """gocdnext starts the job with the commit of the last manual run."""
    setup = schedules.Setup(organization="my-org", place=BUCKET, every=schedules.NIGHTLY)
    job = yaml.safe_load(schedules.scheduler("gocdnext").text(setup))["jobs"]["auditor"]
    old = git(pushed, "rev-parse", "HEAD").strip()
    (pushed / "README.md").write_text("newer\n")
    git(pushed, "add", "-A")
    git(pushed, "commit", "-q", "-m", "newer")
    work = tmp_path / "work"
    git(tmp_path, "clone", "-q", "--filter=blob:none", "--no-checkout", f"file://{pushed}", str(work))
    git(work, "checkout", "-q", old)
    token = tmp_path / "token"
    given = job["variables"] | {"AWS_ID_TOKEN": "a.b.c", "AWS_WEB_IDENTITY_TOKEN_FILE": str(token)}
    given |= {"GOCDNEXT": "true", "CI_BRANCH": "main", "CI_JOB_NAME": "auditor"}
    result = run_in_shell(["sh", "-c", "set -e\n" + "\n".join(job["script"])], work, **given)
    assert "Saved as run 1" in result.stderr, result.stderr
    assert token.read_text() == "a.b.c"
    assert (work / job["artifacts"]["paths"][0]).exists()
    assert git(work, "rev-parse", "HEAD") == git(pushed, "rev-parse", "HEAD")


def test_container_saves_run_and_page(pushed, tmp_path):
    setup = schedules.Setup(organization="my-org", place="runs", every=schedules.NIGHTLY, repository=f"file://{pushed}")
    *_, job = yaml.safe_load_all(schedules.scheduler("cronjob").text(setup))
    [container] = job["spec"]["jobTemplate"]["spec"]["template"]["spec"]["containers"]
    (tmp_path / "work").mkdir()
    (tmp_path / "volume").mkdir()
    given = {
        variable["name"]: variable["value"].replace("/runs/", f"{tmp_path}/volume/") for variable in container["env"]
    }
    command = [*container["command"], container["args"][0].replace("/runs/", f"{tmp_path}/volume/")]
    result = run_in_shell(command, tmp_path / "work", **given | {"HOME": str(tmp_path / "work")})
    assert "Saved as run 1" in result.stderr, result.stderr
    assert len(Store(str(tmp_path / "volume/store")).runs()) == 1
    assert (tmp_path / "volume/report.html").exists()


@pytest.mark.parametrize(
    ("every", "expected"),
    [("24h", "17 3 * * *"), ("1d", "17 3 * * *"), ("1h", "17 * * * *"), ("6h", "17 */6 * * *"), ("7d", "17 3 * * 1")],
)
def test_schedule_matches_the_store(every, expected, tmp_path, monkeypatch):
    folder = repository(tmp_path / "here")
    settings = folder / "auditor.yaml"
    settings.write_text(settings.read_text().replace("every: 24h", f"every: {every}"))
    for text in generate(folder, monkeypatch, "--cronjob", "--github-workflow", "--gocdnext").values():
        assert expected in text


@pytest.mark.parametrize(
    ("options", "store", "said"),
    [
        (["--cronjob"], "", "requires a run store"),
        (["--gocdnext"], STORE % "runs", "is deleted when the job ends"),
        (["--gocdnext"], STORE % "gs://runs", "requires a long-lived credential"),
        (
            ["--cronjob"],
            "store: {place: runs, every: 5h}\n",
            "the interval must be 1, 2, 3, 4, 6, 8, 12 or 24 hours",
        ),
        (["--cronjob", "--image", "auditor:latest"], STORE % "runs", "needs a digest"),
        (["--image", IMAGE], STORE % "runs", "--image requires --cronjob, --gocdnext or --starter"),
        (["--cronjob", "--store", BUCKET], STORE % "runs", "do not change it"),
    ],
)
def test_unsupported_combinations_are_rejected(options, store, said, tmp_path, monkeypatch, capsys):
    """No file is written."""
    monkeypatch.chdir(tmp_path)
    (tmp_path / "auditor.yaml").write_text(f"organization: my-org\n{store}")
    assert run(["init", *options]) == 2
    assert said in capsys.readouterr().err
    assert [path.name for path in tmp_path.iterdir()] == ["auditor.yaml"]


def test_init_creates_all_files(tmp_path, monkeypatch, capsys):
    """Existing files are replaced only with `--force`."""
    monkeypatch.chdir(tmp_path)
    assert run(["init", "--cronjob"]) == 2
    assert "auditor init --store s3://my-bucket/audits" in capsys.readouterr().err
    assert run(["init", "--store", "s4://my-bucket", "--cronjob"]) == 2
    assert not list(tmp_path.iterdir())
    assert run(["init", "--store", BUCKET, "--cronjob", "--github-workflow"]) == 0
    assert "Complete the values marked `TODO` in lines 15, 4" in capsys.readouterr().err
    assert run(["init", "--store", BUCKET]) == 2
    assert f'add this line to the file: store: {{place: "{BUCKET}"' in capsys.readouterr().err
    settings = tmp_path / "auditor.yaml"
    assert '\nstore: {place: "s3://my-bucket/audits", every: "24h"}  # only jobs save runs' in settings.read_text()
    settings.write_text(settings.read_text() + "# mine\n")
    assert run(["init", "--cronjob", "--gocdnext"]) == 2
    assert not (tmp_path / ".gocdnext").exists()
    monkeypatch.setenv("AUDITOR_STORE", "elsewhere")  # meant for `auditor audit`
    assert run(["init", "--cronjob", "--force"]) == 0
    assert settings.read_text().endswith("# mine\n")
    capsys.readouterr()
    assert run(["init", "--gocdnext", "--stdout"]) == 0
    assert capsys.readouterr().out.startswith("# Audits this repository")
    assert not (tmp_path / ".gocdnext").exists()


def test_init_in_a_subfolder(tmp_path, monkeypatch):
    """The files are created where the schedulers expect them, and refer to the folder of `auditor.yaml`."""
    git(tmp_path, "init", "-q", "-b", "main")
    git(tmp_path, "remote", "add", "origin", "https://user:secret@git.example.com/my-org/app.git")
    folder = tmp_path / "deploy/app"
    folder.mkdir(parents=True)
    (folder / "auditor.yaml").write_text(
        "organization: my-org\nsources: {github: {repositories: [my-org/app]}}\n" + STORE % BUCKET
    )
    monkeypatch.chdir(folder)
    assert run(["init", "--cronjob", "--github-workflow", "--gocdnext"]) == 0
    texts = {name: (tmp_path / schedules.scheduler(name).PATH).read_text() for name in schedules.SCHEDULERS}
    assert "value: https://git.example.com/my-org/app\n" in texts["cronjob"]
    assert "cd repository/deploy/app\n" in texts["cronjob"]
    [*_, audit, _] = yaml.safe_load(texts["github-workflow"])["jobs"]["audit"]["steps"]
    assert audit["with"] == {
        "command": "audit",
        "path": "deploy/app",
        "token": "${{ secrets.AUDITOR_TOKEN }}",  # the workflow's own token belongs to git.example.com
    }
    assert audit["env"]["AUDITOR_API_URL"] == "https://api.github.com"
    assert audit["env"]["GITHUB_APP_PRIVATE_KEY"] == "${{ secrets.AUDITOR_APP_PRIVATE_KEY }}"
    job = yaml.safe_load(texts["gocdnext"])["jobs"]["auditor"]
    assert (job["secrets"], job["script"][-2], job["artifacts"]["paths"]) == (
        ["GITHUB_TOKEN"],
        "cd deploy/app",
        ["deploy/app/report.html"],
    )


@pytest.mark.parametrize(
    ("host", "url", "is_server"),
    [
        ("git.example.com", "https://git.example.com/api/v3/", True),
        ("", "https://git.example.com/api/v3", True),
        ("github.com", "https://git.example.com/api/v3", False),
        ("my.ghe.com", "https://api.my.ghe.com", False),
    ],
)
def test_workflow_fits_the_server_that_runs_it(host, url, is_server, tmp_path, monkeypatch):
    git(tmp_path, "init", "-q")
    if host:
        git(tmp_path, "remote", "add", "origin", f"https://{host}/my-org/pay.git")
    (tmp_path / "auditor.yaml").write_text(f"sources:\n  github: {{repositories: [my-org/pay], api_url: '{url}'}}\n")
    text = generate(tmp_path, monkeypatch, "--offline", "--github-workflow")["github-workflow"]
    assert re.findall(r"uses: actions/upload-artifact@\w+  # (v\d)", text) == ["v3" if is_server else "v7"] * 2
    job = json.dumps(yaml.safe_load(text)["jobs"]["audit"])
    assert {word in job for word in ("self-hosted", "GH_ENTERPRISE_TOKEN")} == {is_server}
    assert job.index("export GH_HOST=") < job.index("gh api")
    assert ("overwrite" in job) != is_server


@pytest.mark.parametrize(("wheel", "path"), [("", "outputs.json }}"), ("auditor.whl", "/report.json")])
def test_the_artifact_audit_contains_the_json_report(wheel, path):
    text = github_workflow.text(Setup(organization="my-org", place="", every=24 * 3600, wheel=wheel))

    upload = yaml.safe_load(text)["jobs"]["audit"]["steps"][-1]["with"]

    assert (upload["name"], upload["path"].rstrip().endswith(path)) == ("audit", True)
    assert ("json=$RUNNER_TEMP/report.json" in text) == bool(wheel)
