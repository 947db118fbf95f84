"""Determine which credentials of a job act as an account on GitHub, and what its steps do with them."""

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.steps.context import GithubWrite, JobContext
from auditor.analysis.steps.effects import deployment_repository as repositories
from auditor.analysis.steps.effects.github_writes import AGENT, OTHER_REF, list_requests
from auditor.analysis.tools.loading import find_action_row
from auditor.analysis.tools.schema import ActionTrait
from auditor.collectors.github_actions.credentials.key_uses import WRITTEN_FILE
from auditor.collectors.github_actions.credentials.secrets import find_secrets
from auditor.collectors.github_actions.events.request_steps import list_bots, pushes_to_request
from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.machines import AccountAction, AccountUse, CredentialType
from auditor.model.place import At

_APP_ID = re.compile(r"(?:github|gh)?(?:app|application|appclient|client)id")
_APP_KEY = re.compile(r"(?:github|gh)?(?:app|application)?(?:privatekey|pem)|appkey")
_TOKEN_INPUT = re.compile(r"(?:github|gh|repo|access|personal|personalaccess)?(?:token|pat)")
_TOKEN_OUTPUT = re.compile(r"(?i)\bsteps\.([^{}]+?)\.outputs\.[\w-]*token")
_VARIABLE = re.compile(r"\$\{?(\w+)|\benv\.(\w+)")
# Lines that give a credential to Git, or to a client of the API.
_GIT_LOGIN = re.compile(r"@github\.com[/:]|x-access-token|extraheader|git.*(?:credential|remote|insteadOf)|\.netrc")
_SSH_LOGIN = re.compile(r"ssh-add|\.ssh/(?!known_hosts)")
_KEY_FILE = re.compile(r"""(?:GIT_SSH_COMMAND|core\.sshCommand).{0,300}? (?:-i *|IdentityFile=)["']?([^\s"']+)""")
_API_LOGIN = re.compile(r"(?i)authorization:|\b(?:GH|GITHUB)_TOKEN=|gh auth login|curl.* (?:-u|--user) ")
_MAY_LOG_IN = re.compile(r"git|ssh|gh auth|GITHUB_ENV|x-access-token|extraheader|\.netrc")
"""Matches at least the scripts that store a credential for later steps."""
_READ = re.compile(r"\bGET /\S*")
_BY_API: dict[ActionTrait, AccountAction] = {
    "approves": "approve",
    "enables_auto_merge": "auto-merge",
    "merges": "merge",
    "opens_pull_request": "open",
}
_WRITING = frozenset({*_BY_API, "coding_agent", "commits", "pushes_release"})


class AccountUses(Struct):
    """The credentials for GitHub in the steps of one job."""

    found: list[AccountUse] = []
    _apps: dict[str, list[AccountUse]] = {}
    """ID of a step -> the App for which it creates a token."""
    _git: dict[str, list[AccountUse]] = {}
    """Repository -> the credentials that Git has stored for it. `*` stands for all repositories, `ssh` for SSH keys."""
    _api: list[AccountUse] = []
    """The credentials that `gh auth login` or `GITHUB_ENV` has stored."""
    _files: dict[str, tuple[str, Lookup]] = {}
    """Path -> the line that has written a variable or expression to this file."""

    def add(self, step: Step, lookup: Lookup, context: JobContext) -> None:
        """Record an evaluated step. This empties `Actions.github_writes`."""
        writes, context.actions.github_writes = context.actions.github_writes, []
        inputs = {key.lower().replace("-", "").replace("_", ""): value.text for key, value in step.inputs.items()}
        name = step.uses.text.partition("@")[0].lower() if step.uses is not None else ""
        script = step.run.text.replace("\\\n", " ") if step.run is not None else ""
        self._note_app(step, name, inputs, script, lookup, context)
        self._note_logins(step, name, inputs, script, lookup, context)
        writes += _list_action_writes(step, name, inputs, lookup, context)
        rule = find_action_row(name)
        if not writes and "app" not in rule.lists:
            return
        texts = [text for key, text in inputs.items() if _TOKEN_INPUT.fullmatch(key)]
        own = self._find(texts or filter(_API_LOGIN.search, script.splitlines()), lookup, step.at)
        if "app" in rule.lists and not texts:
            app = AccountUse(type="hosted app", app=rule.lists["app"], action="push to pull request", at=step.at)
            self._record([app])
        for write in writes:
            is_request = write.action == "push" and pushes_to_request(write, step, lookup, context)
            action = "push to pull request" if is_request else write.action
            bots = list_bots(step, lookup, is_update="updates_dependencies" in rule.traits)
            bots = bots if action in {"approve", "merge", "auto-merge"} else []
            keys = self._find_credentials(write, own, bool(texts), lookup, context)
            branch = "" if write.by == "any" and write.branch == OTHER_REF else write.branch
            self._record(
                replace(key, action=action, repository=write.repository, branch=branch, bots=bots, at=write.at)
                for key in keys
            )

    def add_call(self, lookup: Lookup, context: JobContext) -> None:
        """Record the key of an App that a job passes to a workflow that was not read."""
        job = lookup.node.job
        self.add(Step(at=job.at, uses=job.uses, inputs={**job.inputs, **job.secrets}), lookup, context)

    def _find_credentials(
        self, write: GithubWrite, own: list[AccountUse], has_input: bool, lookup: Lookup, context: JobContext
    ) -> list[AccountUse]:
        """Return the credentials with which a step makes a change. `own`: those in its inputs or its script."""
        api = own
        if not own and not has_input:
            names = [name for name in ("GH_TOKEN", "GITHUB_TOKEN") if lookup.find_source("env", name)]
            api = self._find([f"${name}" for name in names[:1]], lookup, write.at) if names else self._api
        git = [*self._git.get(write.repository, ()), *self._git.get("*", ())]
        if write.repository not in self._git or context.actions.has_cloned:
            git += self._git.get("ssh", ())
        keys = api if write.by == "api" else git if write.by == "git" else [*api, *git]
        return keys or [AccountUse(type="workflow token", at=write.at)]

    def _record(self, uses: Iterable[AccountUse]) -> None:
        for use in uses:
            if use not in self.found:
                self.found.append(use)

    def _find(self, texts: Iterable[str], lookup: Lookup, at: At, kind: CredentialType = "token") -> list[AccountUse]:
        """Return the credentials in texts, and in the variables that these mention."""
        found = list[AccountUse]()
        for written in filter(None, texts):
            sources = (lookup.find_source("env", first or second) for first, second in _VARIABLE.findall(written))
            for text, inner in [(written, lookup), *((source[0].text, source[1]) for source in sources if source)]:
                found += [AccountUse(type=kind, secret=name, at=at) for name in find_secrets(text, inner)]
                for step in _TOKEN_OUTPUT.findall(inner.fill(text)):
                    every = [app for apps in self._apps.values() for app in apps]  # for a composite action
                    found += self._apps.get(step) or every or [AccountUse(type=kind, at=at)]
        return found

    def _note_app(
        self, step: Step, name: str, inputs: dict[str, str], script: str, lookup: Lookup, context: JobContext
    ) -> None:
        """Record a step that creates a token with the key of an App."""
        ids = list(filter(_APP_ID.fullmatch, inputs))
        keys = [text for key, text in inputs.items() if _APP_KEY.fullmatch(key)]
        named = (key for key in inputs if key in ids or _APP_KEY.fullmatch(key))
        if "/access_tokens" in script or "gh token generate" in script:
            keys = re.findall(r"\$\{\{[^{}]*(?:KEY|PEM)[^{}]*\}\}|\$\{?\w*(?:KEY|PEM)\w*", script, re.IGNORECASE)
        elif not (keys and (re.search("token|github-app", name) or any("app" in key for key in named))):
            return
        app = lookup.fill(inputs[ids[0]]).strip() if ids else ""
        owner = lookup.fill(inputs.get("owner", "")) or context.identity.partition("/")[0]
        first = re.split(r"[,\n]", lookup.fill(inputs.get("repositories", "")).strip())[0]
        repository = (
            repositories.repository_name(first if "/" in first else f"{owner}/{first}", context) if first else ""
        )
        app = app if re.fullmatch(r"[\w.]+", app) else ""
        secrets = [key.secret for key in self._find(keys, lookup, step.at)] or [""]
        uses = [AccountUse(type="app key", secret=each, app=app, repository=repository, at=step.at) for each in secrets]
        self._apps[lookup.step_prefix + step.id] = uses
        self._record(uses)

    def _note_logins(
        self, step: Step, name: str, inputs: dict[str, str], script: str, lookup: Lookup, context: JobContext
    ) -> None:
        """Keep the credentials that a step stores for Git or gh."""
        lines, at = script.splitlines(), step.at
        if name == "actions/checkout":
            target = repositories.repository_name(lookup.fill(inputs.get("repository", "")), context)
            keys = self._find([inputs.get("sshkey", "")], lookup, at, "deploy key")
            self._record(replace(key, repository=target) for key in keys)
            is_kept = inputs.get("persistcredentials", "").lower() != "false"
            self._git[target] = (keys or self._find([inputs.get("token", "")], lookup, at)) if is_kept else []
        for line in (line for line in lines if "$" in line and (">" in line or "tee " in line)):
            self._files.update(dict.fromkeys(WRITTEN_FILE.findall(line), (line, lookup)))
        if self._files:
            source = lookup.find_source("env", "GIT_SSH_COMMAND")
            paths = _KEY_FILE.findall(f"{script}\nGIT_SSH_COMMAND={source[0].text if source else ''}")
            for line, writer in (self._files.pop(path) for path in paths if path in self._files):
                self._git.setdefault("ssh", []).extend(self._find([line], writer, at, "deploy key"))
        if "ssh" not in name and not _MAY_LOG_IN.search(script):
            return
        ssh = (
            [inputs.get("sshprivatekey", inputs.get("key", ""))] if "ssh" in name else filter(_SSH_LOGIN.search, lines)
        )
        self._git.setdefault("ssh", []).extend(self._find(ssh, lookup, at, "deploy key"))
        logins = ["$GH_TOKEN $GITHUB_TOKEN"] if "gh auth setup-git" in script else []
        self._git.setdefault("*", []).extend(self._find([*logins, *filter(_GIT_LOGIN.search, lines)], lookup, at))
        if any("git@github.com" in line and re.search("push|remote|clone", line) for line in lines):
            self._git["*"] += self._git["ssh"]
        kept = (line for line in lines if "gh auth login" in line or ("GITHUB_ENV" in line and _API_LOGIN.search(line)))
        self._api += self._find(kept, lookup, at)


def _list_action_writes(
    step: Step, name: str, inputs: dict[str, str], lookup: Lookup, context: JobContext
) -> Iterator[GithubWrite]:
    """Yield the changes that a known action makes."""
    if name == "actions/github-script":
        yield from (
            GithubWrite(each, "api", "", "", step.at) for each in list_requests(_READ.sub("", inputs.get("script", "")))
        )
    traits = find_action_row(name).traits
    if _WRITING.isdisjoint(traits):
        return
    named = lookup.fill(inputs.get("repository", ""))
    is_name = bool(re.fullmatch(r"[\w-]+/[\w.-]+", named)) and "repository_is_folder" not in traits
    checkout = repositories.find_checkout(context, inputs.get("path") or inputs.get("cwd") or named or ".")
    target = repositories.repository_name(named, context) if is_name else checkout.repository
    yield from (GithubWrite(action, "api", target, "", step.at) for trait, action in _BY_API.items() if trait in traits)
    if "coding_agent" in traits or "pushes_release" in traits:
        yield GithubWrite("push", "any", target, AGENT if "coding_agent" in traits else OTHER_REF, step.at)
    elif (
        "commits" in traits
        and inputs.get("push", "").lower() != "false"
        and inputs.get("skippush", "").lower() != "true"
    ):
        branch = repositories.branch_name(lookup.fill(inputs.get("branch") or inputs.get("newbranch", "")))
        yield GithubWrite("push", "any", target, branch or checkout.branch, step.at)
