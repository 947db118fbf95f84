"""Recognize the commands and API calls that push to GitHub, or that open, approve or merge pull requests."""

import re

from auditor.analysis.steps import options
from auditor.analysis.steps.context import GithubWrite, JobContext
from auditor.analysis.steps.effects import deployment_repository as repositories
from auditor.model.facts.machines import AccountAction
from auditor.readers.shell.state import Command

AGENT = "(agent)"
"""Stands for the branch of a coding agent, which can push to any pull request."""
OTHER_REF = "(other)"
"""Stands for a tag, or for the branch that a release tool selects."""
_AGENTS = frozenset({"aider", "claude", "claude-code", "codex", "copilot", "cursor-agent", "gemini", "opencode"})
_RELEASE_TOOLS = frozenset({"semantic-release", "release-it", "release-please", "release-plz", "renovate"})
_GIT_OPTIONS = frozenset({"-C", "-c", "--git-dir", "--work-tree", "-o", "--push-option", "-P", "--prefix"})
_CHANGES = re.compile(r"(?:^| )(?:-X|--method=|--request=)?(?:PUT|POST|PATCH)\b| (?:-[fFd]|--(?:raw-)?field|--input) ")
_GITHUB = re.compile(r"(?i)github|\bghe\b|x-access-token")
_REPOSITORY = re.compile(r"\brepos/([\w.-]+/[\w.-]+)/")
_REQUESTS: dict[AccountAction, str] = {
    "approve": r"(?s)(?:/reviews|createReview|addPullRequestReview).*\bAPPROVE\b|\bAPPROVE\b.*/reviews|/pending_deployments",
    "auto-merge": r"enablePullRequestAutoMerge",
    "merge": r"/pulls/.*/merge\b|pulls\.merge\(|\bmergePullRequest\b",
    "open": r"/pulls(?:$|[ '\"])|pulls\.create\(|\bcreatePullRequest\b",
    "push": r"/contents/|/git/refs|/merges\b|createOrUpdateFile|git\.(?:create|update)Ref|createCommitOnBranch",
}
_PATTERNS = {action: re.compile(pattern) for action, pattern in _REQUESTS.items()}


def list_requests(text: str) -> list[AccountAction]:
    """Return what the requests to GitHub's API in a command or script do."""
    return [action for action, pattern in _PATTERNS.items() if pattern.search(text)]


def record_github_write(command: Command, context: JobContext) -> None:
    """Record a command in `Actions.github_writes` if it changes a repository or pull request."""
    name, writes = command.name, context.actions.github_writes
    if name == "git" and "push" in command.words:
        arguments = options.parse(command.words[1:], _GIT_OPTIONS)
        operands = arguments.positional[1:] if arguments.verb == "subtree" else arguments.positional
        if operands[:1] == ["push"] and not arguments.is_on("--dry-run", "-n"):
            checkout = repositories.find_checkout(context, arguments.last("-C") or ".")
            remote, ref = [*operands[1:], "", ""][:2]
            url = context.actions.current.get(f"remote {remote}", remote)
            if "://" not in url or _GITHUB.search(url):
                target = repositories.repository_name(url, context) if "/" in url else checkout.repository
                ref = ref.lstrip("+").rpartition(":")[2]
                branch = checkout.branch if ref in {"", "HEAD"} else repositories.branch_name(ref)
                branch = OTHER_REF if not ref and arguments.has("--tags") else branch
                writes.append(GithubWrite("push", "git", target, branch, command.at))
    elif name in _AGENTS or name in _RELEASE_TOOLS or is_auto_release(command):
        if {"--dry-run", "--version"}.isdisjoint(command.words):
            writes.append(GithubWrite("push", "any", "", AGENT if name in _AGENTS else OTHER_REF, command.at))
    elif name in {"gh", "curl"}:
        _record_request(command, context)


def is_auto_release(command: Command) -> bool:
    """Return whether a command creates a release with Intuit's `auto`. Other programs can have the same name."""
    is_release = command.name == "auto" and command.words[1:2] == ["shipit"]
    return is_release and {"--dry-run", "-d", "--help", "-h"}.isdisjoint(command.words)


def _record_request(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], frozenset({"-R", "--repo"}))
    text, actions = " ".join([*command.words, command.stdin]), list[AccountAction]()
    match arguments.positional if command.name == "gh" else ["api"]:
        case ["pr", "review", *_] if arguments.is_on("--approve", "-a"):
            actions = ["approve"]
        case ["pr", "merge", *_] if not arguments.has("--disable-auto"):
            actions = ["auto-merge" if arguments.has("--auto") else "merge"]
        case ["pr", "create", *_] if not arguments.has("--dry-run"):
            actions = ["open"]
        case ["pr", "checkout", *_]:
            checkout = repositories.find_checkout(context)
            context.actions.current[f"request {checkout.repository}"] = "checked out"
        case ["api", *_] if _CHANGES.search(text) and " GET " not in text:
            actions = list_requests(text) if command.name == "gh" or "/repos/" in text or "graphql" in text else []
    in_path = _REPOSITORY.search(text)
    named = arguments.last("-R", "--repo") if command.name == "gh" else ""
    named = named or (in_path[1] if in_path else "") or repositories.find_checkout(context).repository
    for action in actions:
        target = repositories.repository_name(named, context)
        context.actions.github_writes.append(GithubWrite(action, "api", target, "", command.at))
