"""Follow docs/tutorial.md: run its commands, apply its diffs, and do its steps on a simulated GitHub.

`follow` returns the page with today's outputs. A line `…` in an output stands for lines that are left out. A
comment such as `<!-- test: apply the list -->` calls the method of `Reader` with this name. A step after
`<!-- test: for one repository -->` or `<!-- test: for an organization -->` is skipped by the other kind of reader.
"""

import contextlib
import io
import os
import re
import shlex
import shutil
import subprocess
import sys
import textwrap
import zipfile
from collections.abc import Iterator
from datetime import timedelta
from difflib import SequenceMatcher
from pathlib import Path
from unittest import mock
from urllib.parse import parse_qsl

import yaml

from auditor import __version__
from auditor.cli import run
from tests import auditing, real
from tests.releases import runner
from tests.servers.github import history, settings, shell
from tests.servers.github.access import add_cli_token, add_workflow_token
from tests.servers.github.deployments import later
from tests.servers.github.server import GitHub
from tests.servers.github.world import App, Organization, Team, Token, World

PAGE = auditing.ROOT / "docs/tutorial.md"
_CHECKS = ("check", "test")
_WRITERS = {"developers": "write", "security-team": "write"}
_STEP = re.compile(r"(?ms)^```(console|diff)\n(.*?)^```$|^<!-- test: ([a-z ]+) -->$")


class Reader:
    """The engineer bo, who has write access to `acme/shop`. ada owns the organization, which has the Team plan.
    dan has left, but is still a member."""

    def __init__(self, github: GitHub, *, audits_organization: bool) -> None:
        self.github, world = github, github.world
        self.audits_organization, self._skips_step = audits_organization, False
        developers = {"ada", "bo", "cleo", "dan"}
        history.people(world, *sorted(developers))
        teams = {"developers": Team("developers", 300, developers)}
        teams["security-team"] = Team("security-team", 301, {"ada", "cleo"})
        world.organizations["acme"] = Organization(
            "acme", 500, {"ada"}, developers - {"ada"}, teams, plan="team", requires_two_factor=True
        )
        world.apps["github-actions"] = App("github-actions", 15368, "acme", {"metadata": "read"})
        self.engineer, self.administrator = add_cli_token(world, "bo"), add_cli_token(world, "ada", "admin:org")
        shutil.copytree(auditing.FIXTURES / "tutorial", "shop")
        self.shop = history.repository(world, "acme/shop", _read_files(Path("shop")), teams=_WRITERS)
        self.shop.stored["secrets", "repository"] = {"PROD_KUBECONFIG": ""}
        zipfile.ZipFile(os.environ["WHEEL"], "w").close()
        os.chdir("shop")
        _run_in_shell("git init -q -b main && git remote add origin https://github.com/acme/shop.git")
        _run_in_shell("git add -A && git commit -q -m 'Add the shop'")
        self.secrets: dict[str, str] = {}
        self.latest = self._form = ""
        self._deletions: list[str] = []
        self.runs: list[tuple[str, int]] = []
        """The command and the exit code of each run of `auditor`."""
        for number, title in enumerate(("Add a cart", "Show the prices", "Correct the tax"), 1):
            history.propose(self.shop, "bo", f"SHOP-{number} {title}", {"NOTES.md": title.encode()}, self._find_time(0))
            self.merge_the_pull_request()
        if audits_organization:
            history.repository(world, "acme/infra", _read_files(auditing.FIXTURES / "tutorial"), teams=_WRITERS)

    def follow(self, step: re.Match[str]) -> str:
        """Do a step, and return its text with the current outputs."""
        if self._skips_step:
            self._skips_step = False
        elif step[3]:
            getattr(self, step[3].replace(" ", "_"))()
        elif step[1] == "diff":
            _apply(step[2])
        else:
            commands = (text.partition("\n") for text in re.split(r"(?m)^\$ ", step[2])[1:])
            parts = [f"$ {line}\n{_refresh(shown, self._run(line))}" for line, _, shown in commands]
            return f"```console\n{''.join(parts)}```"
        return step[0]

    def _run(self, line: str) -> str:
        words = shlex.split(os.path.expandvars(line), comments=True)
        match words:
            case ["auditor", "confirm", *arguments]:
                return self._confirm(arguments)
            case ["auditor", *arguments]:
                return self._run_auditor(arguments)
            case ["export", "GITHUB_TOKEN=$(GITHUB_TOKEN=", "gh", "auth", "token", "-h", "github.com)"]:
                os.environ["GITHUB_TOKEN"] = self.engineer
            case ["git", "push", *_]:
                self._propose()
            case ["git", "pull", "-q"]:
                _run_in_shell("git merge -q @{-1}")
            case ["gh", "workflow", "run", name]:
                self.runs.append((name, self._run_workflow(name, self.secrets)))
                # The second run is the first with the App, which shows results that stage 3 accepts.
                is_second = [each for each, _ in self.runs].count(name) == 2
                assert self.runs[-1][1] in ({1, 3} if is_second else {0})
            case ["gh", "secret", "set", name]:
                self._create_the_token(name)
            case ["gh", "run", "download", "--name", name, "--dir", folder]:
                self._download(name, Path(folder))
            case _:
                assert words[0] in {"cat", "echo", "git", "openssl"}, line
                return _run_in_shell(line)
        return ""

    def _run_auditor(self, arguments: list[str]) -> str:
        """Return stdout and stderr. A new auditor.yaml gets the address of the simulated server."""
        if not Path("auditor.yaml").exists():
            assert arguments[0] == "init", "the token would go to github.com"
            arguments = [*arguments, "--api-url", self.github.url]
        output = io.TextIOWrapper(io.BytesIO(), encoding="utf-8", write_through=True)
        with contextlib.redirect_stdout(output), contextlib.redirect_stderr(output):
            code = run(arguments)
        output.seek(0)
        self.latest = output.read()
        assert code in ({0, 1, 3} if arguments[0] in {"audit", "check", "changes", "report"} else {0}), self.latest
        self.runs.append((arguments[0], code))
        self._form = next(iter(re.findall(r"personal-access-tokens/new\?(\S+)", self.latest)), self._form)
        return self.latest.replace(self.github.url, "https://github.com")

    def _propose(self) -> None:
        """Open a pull request with the files of the checkout."""
        history.propose(self.shop, "bo", "SHOP-9 Audit the shop", dict(_read_files(Path())), self._find_time(0))

    def _find_time(self, minute: int) -> str:
        """Return a time of yesterday, in the hour of the latest pull request."""
        return f"2026-11-23T1{len(self.shop.pulls) + (minute == 0)}:{minute:02}:00Z"

    def _run_workflow(self, name: str, expressions: dict[str, str]) -> int:
        """Run the command of a generated workflow with these values for `${{ }}`, and return the exit code."""
        [job] = yaml.safe_load(Path(".github/workflows", name).read_text())["jobs"].values()
        scripts = [step.get("run", "") for step in job["steps"]]
        [wheel] = re.findall(r'pipx install "(.*\.whl)', "\n".join(scripts))
        assert Path(wheel).as_posix() in _run_in_shell("git ls-files").split()
        [step] = [step for step in job["steps"] if step.get("id") == "auditor"]
        temporary = str(Path.cwd().parent)
        permissions = {name.replace("-", "_"): level for name, level in job["permissions"].items()}
        token = add_workflow_token(self.github.world, "acme/shop", metadata="read", **permissions)
        known = expressions | {"runner.temp": temporary, "github.token": token}

        def evaluate(found: re.Match[str]) -> str:
            return next(filter(None, map(known.get, found[1].split(" || "))), "")

        variables = {name: re.sub(r"\$\{\{ (.+?) }}", evaluate, value) for name, value in step["env"].items()}
        variables |= {"RUNNER_TEMP": temporary, "GITHUB_STEP_SUMMARY": f"{temporary}/summary.md"}
        variables["XDG_DATA_HOME"] = f"{temporary}/runner"  # without the engineer's register
        if name == "audit.yml":  # the clone has the merged files, but can still be on the branch of the pull request
            variables |= runner.start_job(Path.cwd(), Path(temporary), len(self.runs), "workflow_dispatch")
            variables |= {"GITHUB_REF": "refs/heads/main", "GITHUB_REPOSITORY": "acme/shop"}
        with mock.patch.dict(os.environ, variables):
            return run(shlex.split(os.path.expandvars(step["run"]))[1:])

    def _download(self, artifact: str, folder: Path) -> None:
        """Copy the files that the nightly workflow has uploaded under a name."""
        [job] = yaml.safe_load(Path(".github/workflows/audit.yml").read_text())["jobs"].values()
        uploads = [step["with"] for step in job["steps"] if "upload-artifact" in step.get("uses", "")]
        [paths] = [each["path"] for each in uploads if each["name"] == artifact]
        folder.mkdir()
        for path in map(Path, paths.replace("${{ runner.temp }}", "..").split()):
            if path.is_dir():
                shutil.copytree(path, folder, ignore=shutil.ignore_patterns("cache"), dirs_exist_ok=True)
            elif not str(path).startswith("!"):
                shutil.copy(path, folder)

    def _create_the_token(self, secret: str) -> None:
        """Store the engineer's token with the permissions in the link that `auditor init` has printed."""
        permissions = {name.removeprefix("actions_"): level for name, level in parse_qsl(self._form) if level == "read"}
        value = self.secrets[f"secrets.{secret}"] = "github_pat_".ljust(93, "0")
        self.github.world.tokens[value] = Token(value, "bo", permissions=permissions)
        self.shop.stored["secrets", "repository"][secret] = ""

    def for_one_repository(self) -> None:
        self._skips_step = self.audits_organization

    def for_an_organization(self) -> None:
        self._skips_step = not self.audits_organization

    def remove_the_leaver(self) -> None:
        organization = self.github.world.organizations["acme"]
        for members in (organization.members, organization.teams["developers"].members):
            members.discard("dan")

    def _create_the_app(self) -> None:
        """Install the App of the link in the list of settings, and store its ID and key."""
        fields = parse_qsl(re.findall(r"settings/apps/new\?(\S+)", self.latest)[-1])
        permissions = {name.removeprefix("actions_"): level for name, level in fields if level == "read"}
        self.github.world.apps["auditor-acme"] = App("auditor-acme", 7003, "acme", permissions)
        values = {"AUDITOR_APP_ID": "7003", "AUDITOR_APP_PRIVATE_KEY": _run_in_shell("openssl genrsa 2048")}
        self.shop.stored["secrets", "repository"] |= dict.fromkeys(values, "")
        self.secrets |= {f"secrets.{name}": value for name, value in values.items()}

    def apply_the_list(self) -> None:
        """Run the printed `gh` commands in their order as the owner, and create the App. The old secrets stay."""
        os.environ["AUDITOR_AS_OF"] = self.github.world.now = later(self.github.world.now, timedelta(hours=1))
        if "settings/apps/new" in self.latest:
            settings.TIMES["updated_at"] = self.github.world.now  # the owner enters new values for the secrets
            self._create_the_app()
        blocks = re.findall(r"(?m)(?:^ {5}.*\n?)+", self.latest)
        commands = [block for block in blocks if re.search(r"\bgh ", block) and "app.pem" not in block]
        self._deletions = [each for each in commands if re.search(r"-X DELETE \S+/actions/secrets/", each)]
        self._run_as_owner([each for each in commands if each not in self._deletions])

    def delete_the_old_secrets(self) -> None:
        self._run_as_owner(self._deletions)

    def _run_as_owner(self, commands: list[str]) -> None:
        assert commands, self.latest
        for command in commands:
            as_on_github = re.sub(r"--repo \S+/acme/", "--repo acme/", command.replace(f"{self.github.url}/", ""))
            with mock.patch.object(self.github, "ghes", ""):  # `gh` would require TLS from an Enterprise Server
                result = shell.run(textwrap.dedent(as_on_github), self.github, self.administrator)
            assert result.returncode == 0, f"{command}\n{result.stderr}"
        assert len(self.shop.rulesets) == 1

    def become_the_owner(self) -> None:
        os.environ["GITHUB_TOKEN"] = self.administrator

    def give_up_the_token(self) -> None:
        del os.environ["GITHUB_TOKEN"]

    def become_the_engineer(self) -> None:
        os.environ["GITHUB_TOKEN"] = self.engineer

    def _confirm(self, arguments: list[str]) -> str:
        """Run `auditor confirm` in a terminal, and accept each statement."""
        with (
            mock.patch("auditor.cli.confirm.is_possible", return_value=True),
            mock.patch("click.confirm", lambda text, **_: sys.stdout.write(f"{text} [y/N]: y\n")),
        ):
            return self._run_auditor(["confirm", *arguments])

    def pass_the_check(self) -> None:
        assert self._check_pull_request() == 0

    def fail_the_check(self) -> None:
        assert self._check_pull_request() == 1

    def _check_pull_request(self) -> int:
        """Run the generated check with the token that its workflow names."""
        with mock.patch.dict(os.environ, GITHUB_API_URL=self.github.url, GITHUB_REPOSITORY="acme/shop"):
            return self._run_workflow("auditor.yml", self.secrets)

    def merge_the_pull_request(self) -> None:
        pull = self.shop.pulls[len(self.shop.pulls)]
        for name in _CHECKS:
            result = {"name": name, "app": "github-actions", "conclusion": "success"}
            self.shop.commits[pull.head].checks.append(result | {"completed_at": self._find_time(10)})
        history.review(self.shop, pull, "cleo", self._find_time(20))
        history.merge(self.shop, pull, "bo", self._find_time(30))
        history.delete(self.shop, pull.branch, "bo", self._find_time(40))


def _read_files(folder: Path) -> dict[str, bytes]:
    """Return path -> content of the files in a checkout."""
    paths = (path for path in folder.rglob("*") if path.is_file() and ".git" not in path.parts)
    return {path.relative_to(folder).as_posix(): path.read_bytes() for path in paths}


def _run_in_shell(line: str) -> str:
    return subprocess.run(["sh", "-c", line], capture_output=True, text=True, check=True).stdout


def _apply(diff: str) -> None:
    """Apply a diff whose first line names the file."""
    name, *lines = diff.splitlines()
    old, new = ("".join(f"{line[1:]}\n" for line in lines if line[0] != sign) for sign in "+-")
    path = Path(name.removeprefix("--- "))
    assert path.read_text().count(old) == 1, f"{path} does not contain:\n{old}"
    path.write_text(path.read_text().replace(old, new))


def _refresh(shown: str, output: str) -> str:
    """Replace each part of a shown output by the most similar lines of the actual one."""
    lines, parts = [f"{line.rstrip()}\n" for line in output.splitlines()], []
    for part in shown.split("…\n"):
        size = part.count("\n")
        windows = ["".join(lines[start : start + size]) for start in range(len(lines))]
        best = (
            part if part in windows else max(windows, key=lambda w: SequenceMatcher(None, part, w).ratio(), default="")
        )
        lines = lines[windows.index(best) + size :] if windows else lines
        parts.append(best)
    return "…\n".join(parts)


def follow(folder: Path) -> str:
    """Follow the tutorial for one repository in an empty folder, and return the page with the current outputs."""
    with _start(folder, audits_organization=False) as reader:
        return _STEP.sub(reader.follow, PAGE.read_text(encoding="utf-8"))


def follow_on_enterprise_server(folder: Path) -> list[tuple[str, int]]:
    """Follow all stages on GitHub Enterprise Server, and return the command and the exit code of each run."""
    with _start(folder, audits_organization=False, ghes="3.19.1") as reader:
        _STEP.sub(reader.follow, PAGE.read_text(encoding="utf-8"))
        return reader.runs


def follow_as_organization(folder: Path) -> list[tuple[str, int]]:
    """Follow stage 1 for an organization in an empty folder, and return the command and the exit code of each run."""
    with _start(folder, audits_organization=True) as reader:
        _STEP.sub(reader.follow, PAGE.read_text(encoding="utf-8").partition("\n## Stage 2")[0])
        return reader.runs


@contextlib.contextmanager
def _start(folder: Path, *, audits_organization: bool, ghes: str = "") -> Iterator[Reader]:
    kept = {name: value for name, value in os.environ.items() if not name.startswith(("AUDITOR_", "GITHUB_", "GH_"))}
    kept["AUDITOR_NO_PROGRESS"] = "1"
    with GitHub(World(), ghes=ghes, checked=False) as github, contextlib.chdir(folder):
        variables = {
            **{f"GIT_{role}_{key}": "bo@example.com" for role in ("AUTHOR", "COMMITTER") for key in ("NAME", "EMAIL")},
            **{f"XDG_{name}_HOME": str(folder / name) for name in ("CACHE", "DATA")},
            "GIT_CONFIG_GLOBAL": os.devnull,
            "GITHUB_API_URL": github.url,
            "WHEEL": str(folder / f"auditor-{__version__}-py3-none-any.whl"),
            "TOOLS": str(real.tools()),
            "AUDITOR_AS_OF": github.world.now,
            "COLUMNS": "80",
            "LC_ALL": "C.UTF-8",
        }
        clock = mock.patch("auditor.readers.text.times.now", lambda: github.world.now)
        with mock.patch.dict(os.environ, kept | variables, clear=True), clock, mock.patch.dict(settings.TIMES):
            yield Reader(github, audits_organization=audits_organization)
