"""Write a sample of each stored format with this version, by running its commands against the simulated GitHub
and a real API server of Kubernetes."""

import contextlib
import gzip
import json
import os
import re
import shutil
import subprocess
import sys
import tempfile
from functools import partial
from pathlib import Path

from auditor import package_data
from tests import answering, real
from tests.auditing import ROOT
from tests.cluster import flux, recording, server
from tests.releases import approvals, confirmations, gocdnext, nightly, runner
from tests.releases.commands import run_auditor
from tests.releases.interfaces import LISTS
from tests.servers.github import compliant, deployments
from tests.servers.github.environments import Environment
from tests.servers.github.server import GitHub
from tests.servers.github.world import World

FIRST_RUN, SECOND_RUN = "2026-11-22T14:30:00Z", "2026-11-24T14:30:00Z"
PERIOD = "2026-10-27..2026-11-22"
DOCUMENTS = ("evidence.json", "report.json", "register.json", "access.json")
BUNDLES = ("evidence", "approvals", "adoption")
CLUSTER_FILES = ("cluster-project.zip", "cluster.zip", "cluster.pub")
DEMO = "demo-project.tar.xz"
_SINCE_1_3 = (nightly.ARCHIVE, gocdnext.ARCHIVE, DEMO, "python.txt")
OUTPUTS = "outputs.tar.xz"
_SINCE_2_0 = (*(f"{name}.{suffix}" for name in ("company", "pseudonyms", "demo") for suffix in ("zip", "pub")), OUTPUTS)
WAIVED = "credentials.workload_identity"
"""The control whose findings `auditor waive` accepts in `adoption-project.zip`."""
TOLERATED = "rollouts.production_uses_rollouts"
"""The control whose finding only the starting point of `cluster-project.zip` tolerates."""
FILES = (
    "project.zip",
    "adoption-project.zip",
    *(f"{name}.{suffix}" for name in BUNDLES for suffix in ("zip", "pub")),
    *(f"{name}.gz" for name in DOCUMENTS),
    *CLUSTER_FILES,
    *_SINCE_1_3,
    *_SINCE_2_0,
    "fields.txt",
    confirmations.ARCHIVE,
    confirmations.STATES,
)
"""The samples of one release."""
_ADDED_AFTER = {
    "1.0.0": ("adoption-project.zip", "adoption.zip", "adoption.pub", *CLUSTER_FILES, *_SINCE_1_3, *_SINCE_2_0),
    "1.1.0": (*CLUSTER_FILES, *_SINCE_1_3, *_SINCE_2_0),
    "1.2.0": (*_SINCE_1_3, *_SINCE_2_0),
    "1.3.0": _SINCE_2_0,
}
"""Release -> the FILES that only later releases have."""

_CONFIGURATION = """\
organization: my-org
services:
  my-org/pay: {jobs: [deploy.yml/deploy]}
scope:
  production: {namespaces: [prod], environments: [production]}
  leavers_file: leavers.csv
sources:
  github: {api_url: "URL", repositories: [my-org/pay], since: 28d}
  github_actions: {path: my-org/*/.github/workflows}
  repository: {path: my-org/*}
store: {place: store}
waivers:
  - control: digests.deploy_by_digest
    subject: "my-org/pay#deploy.yml/deploy"
    items: [tag]
    reason: The chart gets a digest with its next version.
    requested_by: bo
    approved_by: cleo
    expires: 2026-12-31
"""
_CLUSTER_CONFIGURATION = """\
organization: my-org
scope:
  production: {namespaces: [prod], images: ["ghcr.io/my-org/*"]}
sources:
  kubernetes: {manifests: [cluster/], context: production, secrets: true}
store: {place: store}
fail_for: regressions
"""
_COMPANY = """\
company_controls:
  - {id: CM-1, text: Each release can be traced to its build., controls: ["digests.*"]}
  - {id: HR-1, text: New employees are screened.}
responses:
  - control: digests.preflight_match
    subject: "my-org/pay#deploy.yml/deploy"
    deviation: 2026-11-22
    response: The check follows with the next chart.
    by: cleo
    date: 2026-11-24
"""
_PEOPLE = ("--requested-by", "bo", "--approved-by", "cleo")
_WORKFLOW = """\
on: {push: {branches: [main]}}
permissions: {contents: read}
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    env: {CONFIG: "${{ secrets.PROD_KUBECONFIG }}"}
    steps:
      - run: echo "$CONFIG" > config && helm upgrade pay ./chart -n prod --kubeconfig config --set image.tag=latest
"""


def list_files(release: str) -> list[str]:
    """Return the names of the samples that a release must have."""
    return [name for name in FILES if name not in _ADDED_AFTER.get(release, ())]


def write_samples(target: Path, cases: str = "*") -> None:
    """Write FILES to a folder, and replace its content. `cases`: a glob for the cases of `confirmations.py`.
    Raises RuntimeError if a command fails."""
    with tempfile.TemporaryDirectory() as scratch:
        project, output = Path(scratch, "project"), Path(scratch, "output")
        project.mkdir()
        output.mkdir()
        with contextlib.chdir(project):
            _audit_project()
            _write_documents(output)
            _write_bundle(output / "evidence.zip")
        _write_approvals(output)
        _write_adoption(output)
        write_cluster(output)
        nightly.write_nightly(output)
        gocdnext.write_gocdnext(output)
        _write_demo(output)
        write_company(output)
        write_outputs(output)
        _write_confirmations(output, cases)
        shutil.make_archive(str(output / "project"), "zip", project)
        for name, list_lines in LISTS.items():
            (output / name).write_text("".join(f"{line}\n" for line in sorted(list_lines())), encoding="utf-8")
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(output, target)


def _build_world() -> World:
    world = compliant.world()
    pay = world.repositories["my-org/pay"]
    pay.environments = [Environment("production", 71, ["sre-team"], refs=["main"], administrators_bypass=False)]
    pay.stored["secrets", "production"] = {"PROD_KUBECONFIG": ""}
    deployments.deploy(pay, "bo", "cleo", "2026-11-18T09:00:00Z")
    return world


def _audit_project() -> None:
    """Create a project in the current folder: a baseline, a register, an access review, and a run before and after a
    leaver has lost access."""
    world = _build_world()
    with GitHub(world) as github:
        _write_inputs(github)
        _run("baseline", "--as-of", FIRST_RUN)
        _run("audit", "--as-of", FIRST_RUN)
        _run("changes", "--as-of", FIRST_RUN, "--since", "28d")
        _run("access", "--start-review")
        _complete_review(next(Path("access-reviews").iterdir()))
        del world.repositories["my-org/pay"].collaborators["sam"]
        world.organizations["my-org"].members.remove("sam")
        _run("audit", "--as-of", SECOND_RUN, "--record", "answers")


def _write_inputs(github: GitHub) -> None:
    """Write the workflow, auditor.yaml and the file of leavers to the current folder."""
    workflow = Path("my-org/pay/.github/workflows/deploy.yml")
    workflow.parent.mkdir(parents=True)
    workflow.write_text(_WORKFLOW)
    Path("auditor.yaml").write_text(_CONFIGURATION.replace("URL", github.url))
    Path("leavers.csv").write_text("GitHub username,Last day\nsam,2026-11-23\n")


def _complete_review(path: Path) -> None:
    def decide(entry: re.Match[str]) -> str:
        decision, reviewer = "remove" if entry[1] == "sam" else "keep", "cleo" if entry[1] == "ada" else "ada"
        return f"  {entry[1]}: {{decision: {decision}, by: {reviewer}}}"

    text = re.sub(r"(?m)^  (\S+): \{decision.*", decide, path.read_text())
    path.write_text(re.sub(r"(?m)^reviewed_on:.*", "reviewed_on: 2026-11-23", text))


def _write_documents(output: Path) -> None:
    """Write the register and the access list of the project, and evidence and report of the example organization."""
    _run("changes", "--offline", "--period", PERIOD, f"--format=json={output}/register.json")
    _run("access", "--report", "2", f"--format=json={output}/access.json")
    _run("collect", "--demo", "--output", f"{output}/evidence.json")
    _run("audit", "--demo", f"--format=json={output}/report.json")
    for name in DOCUMENTS:
        (output / f"{name}.gz").write_bytes(gzip.compress((output / name).read_bytes(), mtime=0))
        (output / name).unlink()


def _write_approvals(output: Path) -> None:
    """Write the bundle of one run and the register of the repository in `approvals.py`."""
    with tempfile.TemporaryDirectory() as project, contextlib.chdir(project), GitHub(approvals.build_world()) as github:
        Path("auditor.yaml").write_text(approvals.CONFIGURATION.replace("URL", github.url))
        _run("audit", "--as-of", SECOND_RUN)
        _run("changes", "--as-of", SECOND_RUN, "--since", "28d")
        _write_bundle(output / "approvals.zip", "--period", "2026-11-01..2026-11-24")


def _write_adoption(output: Path) -> None:
    """Write a project with the files that a team commits before its first nightly run, and the bundle of this run."""
    with tempfile.TemporaryDirectory() as project, tempfile.TemporaryDirectory() as laptop, contextlib.chdir(project):
        with GitHub(_build_world()) as github:
            _write_inputs(github)
            _run("changes", "--as-of", FIRST_RUN, "--since", "28d", "--save-readings", "--store", laptop)
            _run("audit", "--as-of", FIRST_RUN, "--store", laptop, "--format=json=report.json")
            problems = json.loads(Path("report.json").read_bytes())["problems"]
            waived = [problem["id"] for problem in problems if WAIVED in problem["controls"]]
            _run("waive", *waived, "--as-of", FIRST_RUN, "--reason", "The release moves to OIDC in December.", *_PEOPLE)
            _run("baseline", "--as-of", FIRST_RUN)
            _run("audit", "--as-of", SECOND_RUN, "--record", "answers", "--format=json=report.json")
        _write_bundle(output / "adoption.zip", "--period", "2026-11-01..2026-11-24")
        shutil.make_archive(str(output / "adoption-project"), "zip", project)


def write_cluster(output: Path) -> None:
    """Write CLUSTER_FILES: a project that audits a real API server twice, and the bundle of its runs. Its waivers and
    its confirmations each share an entry, and its first run is a starting point."""
    with tempfile.TemporaryDirectory() as project, contextlib.chdir(project):
        shutil.copytree(recording.BASE, project, dirs_exist_ok=True, ignore=shutil.ignore_patterns(answering.NAME))
        Path("auditor.yaml").write_text(_CLUSTER_CONFIGURATION)
        with server.running() as cluster, flux.with_flux_kinds(cluster):
            cluster.apply(recording.objects(additions=recording.read(Path(__file__).with_name("cluster.yaml"))))
            run = partial(_run, KUBECONFIG=str(cluster.kubeconfig(server.AUDITOR)))
            run("audit", "--as-of", FIRST_RUN, "--starting-point", "--format=json=report.json")
            report = json.loads(Path("report.json").read_bytes())
            waived = [problem["id"] for problem in report["problems"] if problem["controls"] != [TOLERATED]]
            run("waive", *waived, "--as-of", FIRST_RUN, "--reason", "The shop gets digests in December.", *_PEOPLE)
            questions = ("organization#signer", "organization#scope.builders")
            run("confirm", *questions, "--yes", "--as-of", FIRST_RUN, "--reason", "Checked in the cluster.", *_PEOPLE)
            run("audit", "--as-of", SECOND_RUN, "--record", "answers", "--format=json=report.json")
        _run("collect", "--as-of", SECOND_RUN, "--replay", "answers", "--output", "evidence.json")
        _write_bundle(output / "cluster.zip", "--period", "2026-11-01..2026-11-24")
        shutil.make_archive(str(output / "cluster-project"), "zip", project)


def _write_demo(output: Path) -> None:
    """Write the example organization, which is the only sample with recorded responses of a registry."""
    with package_data.unpacked_demo() as folder:
        shutil.make_archive(str(output / DEMO.removesuffix(".tar.xz")), "xztar", folder, owner="root", group="root")


def write_company(output: Path) -> None:
    """Write the bundles with the options that the others lack: the company's controls and responses in another
    framework, pseudonyms with a signature, and the example key."""
    with tempfile.TemporaryDirectory() as project, contextlib.chdir(project):
        with GitHub(_build_world()) as github:
            _write_inputs(github)
            Path("auditor.yaml").write_text(Path("auditor.yaml").read_text() + _COMPANY)
            _run("audit", "--as-of", FIRST_RUN)
            _run("audit", "--as-of", SECOND_RUN)
        _write_bundle(output / "company.zip", "--framework", "iso27001", "--sample", "1", "--seed", "7")
        _write_bundle(output / "pseudonyms.zip", "--pseudonyms")
        _run("export", "--demo", "--output", str(output / "demo.zip"))
    shutil.copy(package_data.data_folder("demo") / "keys/bundle.pub", output / "demo.pub")


def write_outputs(output: Path) -> None:
    """Write OUTPUTS: a repository with the files of `auditor init`, and the JSON of the commands that compare and verify."""
    with tempfile.TemporaryDirectory() as project, contextlib.chdir(project):
        workflow = Path(".github/workflows/deploy.yml")
        workflow.parent.mkdir(parents=True)
        workflow.write_text(_WORKFLOW)
        git = partial(runner.git, Path(project))
        git("init", "--initial-branch", "main")
        git("remote", "add", "origin", "https://github.com/my-org/pay")
        image = ("--image", f"ghcr.io/my-org/auditor@sha256:{0:064}")
        run_auditor("init", "--offline", "--store", "s3://my-bucket/audits")
        for options in (["--github-workflow"], ["--github-check"], ["--gocdnext", *image], ["--cronjob", *image]):
            run_auditor("init", "--offline", *options)
        git("add", ".")
        git("commit", "--message", "Audit each night")
        with tempfile.TemporaryDirectory() as store:
            run_auditor("audit", "--offline", "--store", store)
            run_auditor("history", "--store", store, "--format", "json", stdout=Path("history.json"))
        workflow.write_text(_WORKFLOW + "      - uses: azure/setup-helm@main\n")
        run_auditor("check", "--offline", "--base", "main", "--format=json=check.json")
        bundle = (output / "company.zip").copy("evidence.zip")
        run_auditor("verify", bundle.name, "--format", "json", stdout=Path("verification.json"))
        bundle.unlink()
        shutil.rmtree(".git")
        shutil.make_archive(str(output / OUTPUTS.removesuffix(".tar.xz")), "xztar", project, owner="root", group="root")


def _write_confirmations(output: Path, cases: str) -> None:
    """Write the confirmations in a separate process, without the variables of the person who prepares the release."""
    with tempfile.TemporaryDirectory() as home:
        command = [sys.executable, "-m", confirmations.__name__, str(output), cases]
        if subprocess.run(command, cwd=ROOT, env={"PATH": real.search_path(), "HOME": home}, check=False).returncode:
            raise RuntimeError("The sample of confirmations was not written. Correct the error above.")


def _write_bundle(path: Path, *options: str) -> None:
    """Write a signed bundle of the run store in the current folder, and its public key."""
    with tempfile.TemporaryDirectory() as scratch:
        key = Path(scratch, "key.pem")
        subprocess.run(["openssl", "genpkey", "-algorithm", "ed25519", "-out", key], check=True)
        subprocess.run(["openssl", "pkey", "-in", key, "-pubout", "-out", path.with_suffix(".pub")], check=True)
        _run("export", "--sign-key", str(key), "--output", str(path), *options)


def _run(*arguments: str, **variables: str) -> None:
    """Run `auditor` as a job, with the token of an administrator of the simulated GitHub that listens."""
    job = {"AUDITOR_JOB_NAME": "nightly", "GITHUB_API_URL": os.environ.get("GITHUB_API_URL", "")}
    run_auditor(*arguments, GITHUB_TOKEN=compliant.ADMINISTRATOR, **job, **variables)
