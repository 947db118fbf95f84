"""Commands that change settings of GitHub, run with the real `gh` on recorded answers."""

import json
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread
from types import SimpleNamespace
from typing import Any
from urllib.parse import unquote, urlsplit

from tests.servers.github import shell, wire

Answers = dict[str, Any]

_PAGE = "per_page=100"
_MERGES = {
    "allow_merge_commit": "mergeCommitAllowed",
    "allow_rebase_merge": "rebaseMergeAllowed",
    "allow_squash_merge": "squashMergeAllowed",
    "squash_merge_commit_title": "squashMergeCommitTitle",
}


def run(text: str, answers: Answers) -> None:
    """Carry out each command of a script."""

    class Handler(BaseHTTPRequestHandler):
        def answer(self) -> None:
            body = json.loads(wire.read_body(self) or "{}")
            result = json.dumps(_handle(self.command, urlsplit(self.path).path[1:], body, answers)).encode()
            self.send_response(200)
            self.send_header("Content-Type", "application/json")
            self.end_headers()
            self.wfile.write(result)

        do_GET = do_POST = do_PUT = do_PATCH = answer  # noqa: N815

    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        result = shell.run(text, SimpleNamespace(host=f"127.0.0.1:{server.server_port}"), "token")
        server.shutdown()
    assert (result.returncode, result.stderr) == (0, "")


def _handle(method: str, path: str, body: dict[str, Any], answers: Answers) -> Any:
    _, owner, name, *steps = path.split("/")
    repository = f"/repos/{owner}/{name}"
    match method, steps:
        case "GET", ["rulesets"]:
            return [
                answer
                for question, answer in answers.items()
                if question.startswith(f"GET /{path}/") and "name" in answer
            ]
        case "GET", ["rulesets", number]:
            return _derive_ruleset(repository, int(number), answers) | answers[f"GET /{path}?includes_parents=true"]
        case "GET", ["environments", environment]:
            listed = answers[f"GET {repository}/environments?{_PAGE}"]["environments"]
            return next(each for each in listed if each["name"] == environment)
        case "GET", _:
            return answers[f"GET /{path}"]
        case "POST", ["rulesets"]:
            return _add_ruleset(repository, body, answers)
        case "PUT", ["rulesets", _]:
            answers[f"GET /{path}?includes_parents=true"].update(body)
            _apply_rules(repository, answers[f"GET /{path}?includes_parents=true"], answers)
        case "PATCH", []:
            overview = next(
                answer
                for question, answer in answers.items()
                if question.startswith("POST /graphql#overview") and f'"{name}"' in question
            )
            overview["data"]["repository"].update({_MERGES[key]: value for key, value in body.items()})
        case "POST", ["branches", branch, "protection", "enforce_admins"]:
            answers[f"GET {repository}/branches/{unquote(branch)}/protection"]["enforce_admins"] = {"enabled": True}
        case "PATCH", ["branches", branch, "protection", "required_pull_request_reviews"]:
            rule = answers[f"GET {repository}/branches/{unquote(branch)}/protection"]
            lists = {key: value for key, value in body.items() if isinstance(value, dict)}
            rule["required_pull_request_reviews"] = (
                rule.get("required_pull_request_reviews", {})
                | body
                | {
                    key: {kind: [{"login": each, "slug": each} for each in names] for kind, names in value.items()}
                    for key, value in lists.items()
                }
            )
        case "PUT", ["actions", "permissions", "workflow"]:
            answers[f"GET {repository}/actions/permissions/workflow"].update(body)
        case "PUT", ["environments", environment]:
            _set_environment(f"GET {repository}/environments", unquote(environment), body, answers)
        case "POST", ["environments", environment, "deployment-branch-policies"]:
            policies = answers.setdefault(
                f"GET {repository}/environments/{environment}/deployment-branch-policies?{_PAGE}",
                {"total_count": 0, "branch_policies": []},
            )
            policies["branch_policies"].append({"id": 89, "type": "branch", **body})
        case _:
            raise AssertionError(f"{method} {path} is not known here")
    return {}


def _derive_ruleset(repository: str, number: int, answers: Answers) -> dict[str, Any]:
    """Return the rules and the condition that a short recorded ruleset of `main` omits."""
    rules = answers.get(f"GET {repository}/rules/branches/main?{_PAGE}", [])
    for rule in (each for each in rules if each["type"] == "pull_request"):
        rule["parameters"].setdefault("required_review_thread_resolution", False)
    return {
        "conditions": {"ref_name": {"include": ["refs/heads/main"], "exclude": []}},
        "rules": [rule for rule in rules if rule["ruleset_id"] == number],
    }


def _add_ruleset(repository: str, body: dict[str, Any], answers: Answers) -> dict[str, Any]:
    """GitHub takes no second ruleset of a name."""
    number = 900 + sum("/rulesets/" in question for question in answers)
    kept = {
        "id": number,
        "source_type": "Repository",
        "source": repository.removeprefix("/repos/"),
        "bypass_actors": [],
        **body,
    }
    assert body["name"] not in {
        answer.get("name")
        for question, answer in answers.items()
        if "/rulesets/" in question and isinstance(answer, dict)
    }
    answers[f"GET {repository}/rulesets/{number}?includes_parents=true"] = kept
    if body["target"] == "tag":
        answers[f"GET {repository}/rulesets?includes_parents=true&targets=tag&{_PAGE}"].append(
            {key: kept[key] for key in ("id", "name", "target", "enforcement")}
        )
    else:
        _apply_rules(repository, kept, answers)
    return kept


def _apply_rules(repository: str, kept: dict[str, Any], answers: Answers) -> None:
    """GitHub takes no pull request rule that leaves something open."""
    number = kept["id"]
    for ref in kept["conditions"]["ref_name"]["include"]:
        branch = ref.removeprefix("refs/heads/").replace("~DEFAULT_BRANCH", "main")
        rules = answers[f"GET {repository}/rules/branches/{branch}?{_PAGE}"]
        rules[:] = [rule for rule in rules if rule["ruleset_id"] != number]
        for rule in kept["rules"]:
            if rule["type"] == "pull_request":
                assert {
                    "dismiss_stale_reviews_on_push",
                    "require_code_owner_review",
                    "require_last_push_approval",
                } <= rule["parameters"].keys()
                assert {"required_approving_review_count", "required_review_thread_resolution"} <= rule[
                    "parameters"
                ].keys()
            rules.append(
                {**rule, "ruleset_id": number, "ruleset_source_type": "Repository", "ruleset_source": kept["source"]}
            )


def _set_environment(question: str, name: str, body: dict[str, Any], answers: Answers) -> None:
    """What the body leaves out is switched off."""
    found = next(
        environment for environment in answers[f"{question}?{_PAGE}"]["environments"] if environment["name"] == name
    )
    reviewers = [
        {"type": reviewer["type"], "reviewer": {"id": reviewer["id"], "slug": "sre-team"}}
        for reviewer in body.get("reviewers") or []
    ]
    rules = (
        [
            {
                "id": 1,
                "type": "required_reviewers",
                "prevent_self_review": body.get("prevent_self_review", False),
                "reviewers": reviewers,
            }
        ]
        if reviewers
        else []
    )
    found.update(
        protection_rules=rules,
        can_admins_bypass=body.get("can_admins_bypass", True),
        deployment_branch_policy=body.get("deployment_branch_policy"),
    )
