"""The steps of `.ci/run`. A failed step does not stop the others, so that one run shows all problems."""

import os
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
import time
import zipfile
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import contextmanager, nullcontext
from pathlib import Path

import outcomes

ROOT = Path(__file__).resolve().parent.parent
DEFAULT_GROUPS = ("lint", "wheel", "readme", "core")
OTHER_GROUPS = {
    "long": "the longest tests, such as the journeys",
    "lowest": "a second run of the quick tests, with the lowest versions of the dependencies",
    "cluster": "tests that need a Kubernetes API server",
    "kyverno": "tests that need Kyverno",
    "rollouts": "tests that need Argo Rollouts",
    "browser": "tests that need a browser",
    "release": "releases that follow the advice, against real controllers",
}
"""Group -> its content. These groups run only on request."""
GROUPS = (*DEFAULT_GROUPS, *OTHER_GROUPS)
CORE_PARTS = ("core-1", "core-2", "core-3")
"""The tests of `core`, divided by recorded duration for parallel jobs."""
WITH_CORE = ("core", "long", *CORE_PARTS)
"""The groups that run in one session of pytest."""
SMALL_PROGRAMS = (
    "opa",
    "jq",
    "gh",
    "helm",
    "kustomize",
    "actionlint",
    "shellcheck",
    "cosign",
    "minio",
    "docker-registry",
    "postgres",
)
PYTHON = "optimized-python"
"""The minor version of `python3` in a build that is faster than those of pyenv. The tests can run without it."""
PROGRAMS = {
    "lint": ("opa",),
    "core": (*SMALL_PROGRAMS, PYTHON),
    "lowest": SMALL_PROGRAMS,
    "cluster": ("helm", "kube-apiserver", "etcd", "crds"),
    "browser": ("helm", "chromium", "firefox", "geckodriver", "verify-page"),
    "rollouts": ("kubectl-argo-rollouts",),
    "kyverno": ("kyverno",),
    "release": (
        *("jq", "gh", "helm", "cosign", "crane", "oras", "docker-registry", "prometheus"),
        *("etcd", "kube-apiserver", "kube-controller-manager", "kubectl", "crds"),
        *("kubectl-argo-rollouts", "rollouts-controller", "kyverno-manifest", "kyverno-admission"),
        *("kustomize", "flagger-loopback", "helm-controller", "source-controller", "kustomize-controller", "flux-crds"),
        *("argocd", "argocd-manifest", "valkey-server"),
    ),
}
"""Group -> its programs, in the order of installation."""
PROGRAM_GROUPS = ("cluster", "browser", "rollouts", "kyverno", "release")
BARE_PACKAGES = ("bash", "coreutils", "dash", "findutils", "git", "grep", "gzip", "sed", "tar", "util-linux")
"""Debian's packages with the programs of a user who has no developer tools."""
BYTES_IN_MEMORY = 12 * 1024**3
"""The room from which on the temporary files of tests are kept in memory."""
PYTHON_EXAMPLE = "tests/api/test_python_api.py::test_the_documented_example_writes_the_same_report_as_the_command"


class StepError(Exception):
    """A step cannot continue."""


def run(*command: str | Path, cwd: Path = ROOT, env: Mapping[str, str] | None = None, code: int = 0) -> str:
    """Return the output of a command. Raises StepError unless it exits with `code`."""
    done = subprocess.run(
        command, cwd=cwd, env=env, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, errors="replace", check=False
    )
    if done.returncode != code:
        print(*done.stdout.splitlines()[-100:], sep="\n")
        raise StepError(f"`{shlex.join(map(str, command))}` exited with {done.returncode}, not {code}.")
    return done.stdout


class Run:
    """One run of the selected groups, with its temporary folder."""

    def __init__(self, groups: Sequence[str], work: Path) -> None:
        self.groups = ["core" if name in WITH_CORE else name for name in groups]
        self.core_selection = [name for name in groups if name in WITH_CORE]
        self.work = work
        self.start = time.monotonic()
        self.times: list[str] = []
        self.problems: list[str] = []
        self.passed: set[str] = set()
        self.skipped: dict[str, str] = {}
        self.installations: dict[str, Future[None]] = {}

    def run_groups(self) -> None:
        """Run the steps. The installation of programs, the wheel and the linters run beside the other steps."""
        if not shutil.which("uv"):
            install("uv")
        run("make", "setup")
        with ThreadPoolExecutor(1) as installer, ThreadPoolExecutor(1) as checker:
            for name in dict.fromkeys(name for group in PROGRAMS if group in self.groups for name in PROGRAMS[group]):
                self.installations[name] = installer.submit(install, name)
            if "wheel" in self.groups:
                checker.submit(self.step, "wheel", self.wheel)
            if "lint" in self.groups:
                checker.submit(self.step, "lint", self.lint)
            if "readme" in self.groups:
                self.step("readme", self.readme)
            if "core" in self.groups:
                self.step("core", self.core)
            if "lowest" in self.groups:
                self.step("lowest", self.lowest)
            if with_programs := [name for name in PROGRAM_GROUPS if name in self.groups]:
                self.step(" ".join(with_programs), lambda: self.with_programs(with_programs))
        if (output := os.environ.get("CI_DURATIONS")) and "core" in self.groups:
            run(sys.executable, "-m", "tests.plugins.durations", output, self.work / "records/core")

    def step(self, name: str, action: Callable[[], object]) -> None:
        """Run a step, and record its time and its failure."""
        start = time.monotonic()
        print(f"== {start - self.start:.0f} s: {name}")
        try:
            action()
        except Exception as error:
            self.problems.append(f"{name}: {error if isinstance(error, StepError) else repr(error)}")
            print(self.problems[-1])
        self.times.append(f"{time.monotonic() - start:5.0f} s  {name}")

    def wait_for_programs(self, groups: Iterable[str]) -> None:
        """Wait for the programs of the groups. If one could not be installed, the run fails, but the tests start."""
        for name in dict.fromkeys(name for group in groups for name in PROGRAMS.get(group, ())):
            if (error := self.installations[name].exception()) and name != PYTHON:
                self.problems.append(f"{name} could not be installed: {error}")

    def lint(self) -> None:
        self.wait_for_programs(["lint"])
        print(run("nice", "make", "check", "site"), end="")  # so that the linters hardly delay the README's tests

    def wheel(self) -> None:
        """Run the demo and the Python example from the wheel. The extra `helm` must not change the demo's report."""
        locked = self.work / "locked"
        run("uv", "export", "--locked", "--all-extras", "--no-emit-project", "--no-hashes", "--output-file", locked)
        run("uv", "build", "--wheel", "--out-dir", self.work)
        [wheel] = self.work.glob("*.whl")
        with zipfile.ZipFile(wheel) as archive:
            packed = {name.replace("auditor/_data/", "fixtures/") for name in archive.namelist()}
        if missing := set(run("git", "ls-files", "fixtures/demo").splitlines()) - packed:
            raise StepError(f"The wheel lacks files of the demo: {', '.join(sorted(missing))}")
        reports = set()
        for name, requirement in (("plain", "auditor"), ("helm", "auditor[helm]")):
            home = self.work / name
            venv, empty, report = home / "venv", home / "empty", home / "report.json"
            empty.mkdir(parents=True)
            run("uv", "venv", venv)
            run("uv", "pip", "install", "--python", venv, "--constraint", locked, f"{requirement} @ {wheel.as_uri()}")
            demo = (venv / "bin/auditor", "audit", "--demo", "--format", "text", "--format", f"json={report}")
            run_demo(*demo, cwd=empty, env={"HOME": str(home), "PATH": f"{venv}/bin:/usr/bin:/bin"})
            if left := sorted(path.name for path in empty.iterdir()):
                raise StepError(f"The demo of {requirement} left files behind: {', '.join(left)}")
            reports.add(report.read_bytes())
        if len(reports) != 1:
            raise StepError("The report of the demo depends on the extra `helm`.")
        python = {"AUDITOR_TEST_PYTHON": str(self.work / "plain/venv/bin/python")}
        self.pytest("example", [".venv/bin/pytest", PYTHON_EXAMPLE], ROOT, (), env=os.environ | python)

    def readme(self) -> None:
        """Run both commands of README.md as a user without developer tools, in a container that writes no bytecode."""
        clone, env = self.clone("newest"), self.bare_environment()
        demo, tests = re.findall(r"(?m)^    (python3 -m venv .*)", (clone / "README.md").read_text(encoding="utf-8"))
        installation, _, pytest = tests.rpartition(" && ")
        self.step(f"readme: {demo}", lambda: run_demo("bash", "-c", demo, cwd=clone, env=env))
        self.step(f"readme: {installation}", lambda: run("bash", "-c", installation, cwd=clone, env=env))
        command = ["bash", "-c", pytest]
        self.step(f"readme: {pytest}", lambda: self.pytest("readme", command, clone, ["quick"], env=env, is_bare=True))

    def core(self) -> None:
        """Run the tests that are in no other group with all extras, in the versions that users install today."""
        python = sys.executable if self.installations[PYTHON].exception() else Path(os.environ["TOOLS"], PYTHON)
        self.pytest_groups("core", self.install_clone("newest", ["core"], Path(python).resolve()), self.core_selection)

    def lowest(self) -> None:
        """Run the demo, the quick tests and the tests of formats with the lowest versions in pyproject.toml."""
        clone = self.install_clone("lowest", ["lowest"], Path(sys.executable), "--resolution", "lowest-direct")
        self.pytest_groups("lowest", clone, ["quick", "formats"])
        run_demo(".venv/bin/auditor", "audit", "--demo", cwd=clone, env=self.bare_environment())

    def with_programs(self, groups: Sequence[str]) -> None:
        """Run the groups with the versions in uv.lock, from which verify.html is built."""
        self.wait_for_programs(groups)
        if "browser" in groups:
            self.step("make verify-page", lambda: run("make", "verify-page"))  # the tests reuse its bytecode
        self.pytest_groups("programs", ROOT, groups, "--dist=loadfile")  # each file starts its browser once

    def clone(self, name: str) -> Path:
        if not (self.work / name).exists():
            run("git", "clone", "--quiet", "--no-hardlinks", ROOT, self.work / name)
        return self.work / name

    def install_clone(self, name: str, groups: Iterable[str], python: Path, *options: str) -> Path:
        """Return a clone with all extras in a new `.venv`, after the programs of the groups are installed."""
        clone = self.clone(name)
        run("uv", "venv", "--clear", "--python", python, clone / ".venv")
        run("uv", "pip", "install", "--python", clone / ".venv", *options, "--editable", f"{clone}[dev,all]")
        print(*run("uv", "pip", "freeze", "--quiet", "--exclude-editable", "--python", clone / ".venv").split())
        self.wait_for_programs(groups)
        return clone

    def bare_environment(self) -> dict[str, str]:
        """Return the environment of a user who has only Python and BARE_PACKAGES."""
        programs = Path(tempfile.mkdtemp(dir=self.work))
        files = [Path(line) for line in run("dpkg", "-L", *BARE_PACKAGES).splitlines()]
        for name, file in {file.name: file for file in files if str(file.parent) in {"/bin", "/usr/bin"}}.items():
            (programs / name).symlink_to(file)
        (programs / "python3").write_text(f'#!/bin/sh\nexec {shlex.quote(sys.executable)} "$@"\n')
        (programs / "python3").chmod(0o755)
        kept = {name: value for name, value in os.environ.items() if name != "TOOLS" and "AUDITOR_" not in name}
        return kept | {"PATH": str(programs), "XDG_CACHE_HOME": f"{self.work}/cache", "PYTHONDONTWRITEBYTECODE": "1"}

    def pytest_groups(self, name: str, folder: Path, groups: Sequence[str], *options: str) -> None:
        command = [".venv/bin/pytest", "-n", "auto", "--durations=10", f"--groups={','.join(groups)}", *options]
        # Only the tests of `core` create enough files to wait for the disk.
        with folder_in_memory() if name == "core" else nullcontext() as temporary:
            self.pytest(name, command, folder, groups, env=os.environ | ({"TMPDIR": temporary} if temporary else {}))

    def pytest(
        self,
        name: str,
        command: Sequence[str],
        folder: Path,
        groups: Sequence[str],
        *,
        env: Mapping[str, str],
        is_bare: bool = False,
    ) -> None:
        """Run pytest, and check that each test of the groups ran. Without groups, the command names the tests."""
        record = self.work / "records" / name
        options = {"PYTEST_ADDOPTS": shlex.quote(f"--record={record}")}
        code = subprocess.run(command, cwd=folder, env={**env, **options}, check=False).returncode
        collects_all = groups and not is_bare  # the command of README.md skips the files without quick tests
        files = run("git", "ls-files", ":(glob)tests/**/test_*.py", cwd=folder).splitlines() if collects_all else []
        allowed = outcomes.SKIPS_OF_MACHINE
        allowed += () if env.get("AUDITOR_CORPUS") else outcomes.SKIPS_WITHOUT_CORPUS
        allowed += outcomes.SKIPS_WITHOUT_TOOLS if is_bare else ()
        found = outcomes.check(record, groups, files, allowed)
        self.passed |= found.passed
        self.skipped |= {} if is_bare else found.skipped
        self.problems += [f"{name}: {problem}" for problem in found.problems]
        if code and not found.problems:
            raise StepError(f"pytest exited with {code}.")

    def print_summary(self, explanation: Iterable[str]) -> None:
        print("== summary", *self.times, f"{time.monotonic() - self.start:5.0f} s  total", *explanation, sep="\n")
        for reason, count in Counter(self.skipped.values()).items():
            print(f"Tests that this machine cannot run: {count}. {reason}")
        for problem in self.problems[:100]:
            print(f"FAILED {problem}")
        print(f"{len(self.passed)} passed, {len(self.problems)} failed")


@contextmanager
def folder_in_memory(parent: str = "/dev/shm") -> Iterator[str | None]:
    """Yield a folder for temporary files in memory. None if there is too little room, or if programs cannot run there."""
    memory = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE")
    is_usable = os.access(parent, os.W_OK) and not os.statvfs(parent).f_flag & os.ST_NOEXEC
    if not is_usable or min(memory, shutil.disk_usage(parent).free) < BYTES_IN_MEMORY:
        yield None
        return
    with tempfile.TemporaryDirectory(dir=parent, ignore_cleanup_errors=True) as folder:
        Path(folder).chmod(0o1777)  # like /tmp, because PostgreSQL runs as another user
        yield folder


def install(name: str) -> None:
    print(run("nice", ".ci/tools", name), end="")


def run_demo(*command: str | Path, cwd: Path, env: Mapping[str, str]) -> None:
    """Run the demo, which has findings on purpose. A crash or a failed installation also exits with 1."""
    output = run(*command, cwd=cwd, env=env, code=1)
    if "my-org/shop" not in output or "Traceback" in output:
        raise StepError(f"The demo did not print its report:\n{output[-3000:]}")


def prepare_environment() -> None:
    """Remove the machine's settings for Python, pytest and make, and add the folders of the programs to PATH."""
    for name in [name for name in os.environ if name.startswith(("PYTHON", "PYTEST_ADDOPTS", "MAKE"))]:
        del os.environ[name]
    cache = Path(os.environ.get("XDG_CACHE_HOME") or Path.home() / ".cache")
    tools = Path(os.environ.get("TOOLS") or cache / "auditor-tools").absolute()
    os.environ.update(TOOLS=str(tools), PATH=f"{tools}:{os.environ['PATH']}", AUDITOR_REQUIRE_TOOLS="1")
    os.environ.setdefault("CI", "true")


def select_groups(arguments: Sequence[str]) -> tuple[Sequence[str], list[str]]:
    """Return the groups for the arguments of `.ci/run`, and the lines that name what is left out."""
    if arguments:
        return GROUPS if arguments == ["all"] else arguments, []
    lines = [f"Left out: {group} ({content})" for group, content in OTHER_GROUPS.items()]
    return DEFAULT_GROUPS, [*lines, "To include these groups, run `.ci/run all`."]


def main(arguments: list[str]) -> int:
    groups, explanation = select_groups(arguments)
    names = (*GROUPS, *CORE_PARTS)
    if not set(groups) <= set(names):
        print(f"Usage: .ci/run [all | GROUP...]. The groups are: {' '.join(names)}", file=sys.stderr)
        return 2
    if run("git", "status", "--porcelain"):
        explanation.append("Most tests run in a clone, without your uncommitted changes.")
    print(*explanation, sep="\n")
    prepare_environment()
    with tempfile.TemporaryDirectory(ignore_cleanup_errors=True) as work:
        this = Run(groups, Path(work))
        try:
            this.run_groups()
        except StepError as error:
            this.problems.append(str(error))
    this.print_summary(explanation)
    return 1 if this.problems else 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
