"""Write the sample of a nightly job with timestamps, notifications and a pruned month, and its evidence bundles."""

import contextlib
import shutil
import tempfile
import threading
from collections.abc import Iterator
from functools import partial
from pathlib import Path

from auditor.readers.text import times
from tests.api.notify.receivers import SECRET, Receiver
from tests.releases import runner
from tests.releases.commands import run_auditor
from tests.runs.bundle import stamping
from tests.servers.github import compliant
from tests.servers.github.server import GitHub
from tests.servers.github.wire import Answer, listen

ARCHIVE = "nightly-project.tar.xz"
"""The store and the bundles have the same contents, which this format saves only once."""

_WORKFLOW_FILE = ".github/workflows/deploy.yml"
_CONFIGURATION = """\
organization: my-org
services:
  my-org/pay: {jobs: [deploy.yml/deploy]}
scope:
  production: {namespaces: [prod], environments: [production]}
sources:
  github: {api_url: "GITHUB", repositories: [my-org/pay], since: 90d}
  github_actions: {path: .github/workflows}
store: {every: 24h, keep: 30d, timestamp_url: "AUTHORITY"}
"""
_WORKFLOW = """\
on: {push: {branches: [main]}}
permissions: {contents: read}
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - run: helm upgrade pay ./chart -n prod --set image.tag=latest
"""
_FURTHER_STEP = "      - uses: azure/setup-helm@main\n"


def write_nightly(output: Path) -> None:
    """Write ARCHIVE to a folder."""
    with tempfile.TemporaryDirectory() as scratch:
        sample, origin = Path(scratch, "sample"), Path(scratch, "origin")
        sample.mkdir()
        with GitHub(compliant.world()) as github, _serve_timestamps(sample / "timestamp-ca.pem") as authority:
            _create_repository(origin, _CONFIGURATION.replace("GITHUB", github.url).replace("AUTHORITY", authority))
            variables = {
                "AUDITOR_STORE": "../sample/store",  # relative, because the runs contain this path
                "GITHUB_API_URL": github.url,
                "GITHUB_TOKEN": compliant.ADMINISTRATOR,
            }
            _audit_three_times(origin, variables)
            with _enter_job(origin, 4) as job:
                _export(sample, authority, job | variables)
        shutil.copytree(origin, sample / "project", ignore=shutil.ignore_patterns(".git"))
        archive = str(output / ARCHIVE.removesuffix(".tar.xz"))
        shutil.make_archive(archive, "xztar", sample, owner="root", group="root")


@contextlib.contextmanager
def _serve_timestamps(certificate: Path) -> Iterator[str]:
    """Start a timestamp authority, write its root certificate, and yield its URL."""
    with tempfile.TemporaryDirectory() as scratch:
        folder = stamping.create_authority(Path(scratch))
        shutil.copy(folder / "root.crt", certificate)
        with listen(partial(stamping.answer_query, folder)) as server:
            threading.Thread(target=server.serve_forever, daemon=True).start()
            try:
                yield f"http://127.0.0.1:{server.server_port}/"
            finally:
                server.shutdown()


def _create_repository(origin: Path, configuration: str) -> None:
    (origin / _WORKFLOW_FILE).parent.mkdir(parents=True)
    (origin / _WORKFLOW_FILE).write_text(_WORKFLOW)
    (origin / "auditor.yaml").write_text(configuration)
    runner.git(origin, "init", "--initial-branch", "main")
    runner.git(origin, "add", ".")
    runner.git(origin, "commit", "--message", "Deploy with Helm")


@contextlib.contextmanager
def _enter_job(origin: Path, number: int) -> Iterator[dict[str, str]]:
    """Change to a new checkout of `main` next to `origin`, and yield the variables of a scheduled job."""
    checkout = origin.with_name(f"job-{number}")
    runner.check_out(origin, checkout)
    with tempfile.TemporaryDirectory() as temporary, contextlib.chdir(checkout):
        yield runner.start_job(checkout, Path(temporary), number)


def _audit_three_times(origin: Path, variables: dict[str, str]) -> None:
    """Save an old run, a run whose notification is delivered, and a run whose notification is not."""
    with contextlib.closing(Receiver()) as webhook:
        audit = partial(run_auditor, "audit", AUDITOR_NOTIFY_URL=webhook.url + SECRET, AUDITOR_NOTIFY_FORM="json")
        with _enter_job(origin, 1) as job:  # the third run prunes this one
            audit("--offline", clock=times.days_before(times.now(), 70), **job, **variables)
        with _enter_job(origin, 2) as job:
            audit(**job, **variables)
        (origin / _WORKFLOW_FILE).write_text(_WORKFLOW + _FURTHER_STEP)
        runner.git(origin, "commit", "--all", "--message", "Install Helm", time=times.now())
        webhook.ordered = [Answer(404, {}, b"no_service")]
        with _enter_job(origin, 3) as job:
            audit(**job, **variables)


def _export(sample: Path, authority: str, variables: dict[str, str]) -> None:
    """Write evidence without names, and the types of bundles that the other samples lack."""
    from tests.runs.bundle.sigstore import Sigstore  # needs optional packages

    run = partial(run_auditor, **variables)
    run("collect", "--public", "--output", f"{sample}/public.json")
    run("export", f"{sample}/public.json", "--output", f"{sample}/from-evidence.zip", AUDITOR_STORE="")
    run("export", "--pseudonyms", "--output", f"{sample}/pseudonyms.zip")
    with Sigstore() as sigstore:
        (sample / "sigstore.json").write_bytes(sigstore.configuration())
        signing = ("--sign-keyless", "--sigstore", f"{sample}/sigstore.json", "--timestamp-url", authority)
        run("export", *signing, "--sample", "2", "--output", f"{sample}/keyless.zip", **sigstore.environment)
