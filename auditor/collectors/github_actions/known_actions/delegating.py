"""Actions that leave the deployment to another repository or program, and scripts that call GitHub's API."""

import re
from typing import Literal

from auditor.analysis.steps.context import Checkout
from auditor.analysis.steps.effects import deployment_repository as repositories
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.effects.dispatches import UNKNOWN_NAME, record_dispatch
from auditor.analysis.steps.files.manifest_edits import record_values
from auditor.analysis.steps.scripts.key_values import find_pairs
from auditor.analysis.vocabulary.stages import names_production
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.model.facts.actions import TagCreation
from auditor.model.place import At

_OWN_NAMES = re.compile(r"\{[\w\s,]{0,40}\brepo\b[\w\s,]{0,40}\}\s*=\s*context\.repo\b")
"""Defines the variable `repo` as the name of the repository of the run."""
_MAX_CALLS = 20
# The files and values in `changes` of yaml-update-action: `{"FILE": {"PATH": "VALUE"}}`.
_CHANGED_FILE = re.compile(r'"([^"\n]{1,300})"\s*:\s*\{')
_PROPERTY = re.compile(r'"([^"\n]{1,300})"\s*:\s*"([^"\n]{0,1000})"')
_WORD = re.compile(r"[A-Za-z][\w.-]{2,60}")
# A call such as `github.rest.repos.createRelease(...)`.
_CALL = re.compile(r"\b(?:github|octokit)\.(?:rest\.)?(\w+)\.(\w+)\s*\(")
_READS = re.compile(r"(?:get|list|check|compare|download|search|paginate)[A-Z]?\w*")
_RUNS = re.compile(
    r"child_process|\bexec(?:Sync)?\.?\w*\(|\bfetch\(|axios|https?\.request|github\.(?:request|graphql)\("
)
# Groups of GitHub's API that concern conversations and reports, not code and releases.
_HARMLESS_GROUPS = frozenset({"issues", "pulls", "reactions", "checks", "search", "users"})
_HARMLESS_CALLS = frozenset({"createCommitStatus", "createCommitComment", "createDeploymentStatus", "deleteDeployment"})


def dispatch(step: ActionStep) -> None:
    """Record an action that starts a workflow."""
    owner, name = step.value("owner"), step.first_value("repository", "repo")
    repository = f"{owner}/{name}" if owner and name and "/" not in name else name
    values = find_pairs(step.first_value("client-payload", "client_payload", "inputs", "workflow_inputs"))
    workflow = step.first_value("workflow", "workflow_file_name") or None
    event_type = step.first_value("event-type", "event_type")
    record_dispatch(step.context, step.at, repository, values, workflow=workflow, event_type=event_type)


def dispatch_by_variables(step: ActionStep) -> None:
    """Record `lidofinance/dispatch-workflow`, which reads its settings from `env`."""
    variables = {
        name: values[0] if len(values) == 1 else UNKNOWN_NAME for name, values in step.context.variables.items()
    }
    repository, workflow = (variables.get(name, UNKNOWN_NAME) for name in ("TARGET_REPO", "TARGET_WORKFLOW"))
    record_dispatch(step.context, step.at, repository, (), workflow=workflow)


def start_deployer(step: ActionStep) -> None:
    """Record an action that uploads an artifact, which a deployment system installs later. If the inputs name a
    production environment, this changes production."""
    texts = map(step.value, ("projectname", "artifact-bucket-name", "app"))
    words = [word for text in texts if "$" not in text for word in _WORD.findall(text)]
    if environment := next(filter(names_production, words), ""):
        keys = step.secrets_in("token", "github_token", "github-token")
        record_touch(
            step.context, step.at, "change", step.tool, environment=environment, credentials=keys, why=step.why
        )
    else:
        name = step.first_value("app", "projectname")[:100] or "the uploaded artifact"
        message = f"{name} may be deployed elsewhere, by `{step.tool}`"
        step.context.add_unknown_effect(message, step.at, f"{name} {step.tool}", "deployment")


def check_out(step: ActionStep) -> None:
    """Record the folder of a repository. A token allows the job to push to another repository."""
    repository = repositories.repository_name(step.value("repository"), step.context)
    credentials = step.secrets_in("token", "ssh-key")
    repositories.record_checkout(step.context, step.value("path", "."), repository, step.value("ref"), credentials)
    if repository and (step.value("ssh-key") or (step.value("token") and "github.token" not in step.value("token"))):
        step.context.actions.has_cloned = True


def _find_checkout(step: ActionStep, *folder_inputs: str) -> Checkout:
    """Return the checkout in which an action works, with the token of the action."""
    checkout = repositories.find_checkout(step.context, step.first_value(*folder_inputs) or ".")
    return checkout._replace(credentials=tuple(step.secrets_in("token", "github_token")) or checkout.credentials)


def propose_change(step: ActionStep) -> None:
    """Record a pull request into the branch that is checked out."""
    checkout = _find_checkout(step, "path")
    base = step.value("base", checkout.base)
    repositories.record_pull_request(step.context, step.at, checkout, step.tool, base=base, head=step.value("branch"))


def commit_and_push(step: ActionStep) -> None:
    """Record a push, and the tags that the action creates."""
    pushes_only = "pushes_only" in step.rule.traits
    checkout = _find_checkout(step, "directory") if pushes_only else _find_checkout(step, "repository", "cwd")
    if pushes_only and step.value("repository"):
        checkout = checkout._replace(repository=repositories.repository_name(step.value("repository"), step.context))
    if step.is_enabled("skip_push") or step.value("push").lower() == "false":
        step.context.actions.git_tags.update(_list_new_tags(step)[:1])  # a later step can push it
        return
    if tags := _list_new_tags(step):
        is_forced = bool({"-f", "--force"} & {*tags, *step.items("tag_push")})
        creation = TagCreation(tool=step.tool, what="tag", forced=is_forced, at=step.at)
        step.context.actions.tag_creations.append(creation)
    elif step.may_be_enabled("tags") or step.may_be_enabled("push_only_tags"):
        step.run(["git", "push", "origin", "--tags"])
    if not step.is_enabled("create_git_tag_only") and not step.is_enabled("push_only_tags"):
        branch = repositories.branch_name(step.first_value("branch", "new_branch")) or checkout.branch
        repositories.record_push(step.context, step.at, checkout._replace(branch=branch))


def _list_new_tags(step: ActionStep) -> list[str]:
    """Return the arguments with which an action runs `git tag`."""
    return step.items("tag_name") or step.items("tag") or step.items("tagging_message")


def update_yaml(step: ActionStep) -> None:
    """Record `fjogeleit/yaml-update-action`. By default, it commits the file to the branch `master`."""
    folder, changes = step.value("workdir", "."), step.value("changes")
    command = step.command([step.tool], at=step.input_location("changes" if changes else "value"))
    pairs = [(step.value("propertypath"), step.value("value")), *_PROPERTY.findall(changes)]
    for file in [step.value("valuefile")] if step.value("valuefile") else _CHANGED_FILE.findall(changes):
        record_values(command, f"{folder}/{file}", [("", key, value) for key, value in pairs], step.context)
    if not step.may_be_enabled("commitchange", default=True):
        return
    checkout = _find_checkout(step, "workdir")
    if step.value("repository"):
        checkout = checkout._replace(repository=repositories.repository_name(step.value("repository"), step.context))
    branch = repositories.branch_name(step.value("branch"))
    if step.is_enabled("createpr"):
        base = step.value("targetbranch")
        repositories.record_pull_request(step.context, step.at, checkout, step.tool, base=base, head=branch)
    else:
        repositories.record_push(step.context, step.at, checkout._replace(branch=branch))


def approve(step: ActionStep) -> None:
    """Record an action that approves a pull request."""
    repositories.record_merge(step.context, step.at, "approval")


def _record_script_dispatch(step: ActionStep, call: str, at: At) -> None:
    """Record the calls in a script that start a workflow."""
    for arguments in step.value("script").split(f".{call}")[1:_MAX_CALLS]:
        values = {key: _script_value(value, arguments, step) for key, value in reversed(list(find_pairs(arguments)))}
        owner, name = values.get("owner", UNKNOWN_NAME), values.get("repo", UNKNOWN_NAME)
        is_own = name == "{repo}" or "...context.repo" in arguments.partition("})")[0]
        is_own |= "repo" not in values and _OWN_NAMES.search(step.value("script")) is not None
        record_dispatch(
            step.context,
            at,
            "" if is_own else f"{owner}/{name}",
            values.items(),
            workflow=values.get("workflow_id", "") if call == "createWorkflowDispatch" else None,
            event_type=values.get("event_type", ""),
        )


def _record_script_request(step: ActionStep, at: At) -> None:
    """Record the pull request that a script opens for a branch that the job has pushed to another repository."""
    arguments = step.value("script").partition(".pulls.create")[2]
    values = {key: _script_value(value, arguments, step) for key, value in reversed(list(find_pairs(arguments)))}
    repository, head, base = f"{values.get('owner')}/{values.get('repo')}", values.get("head"), values.get("base", "")
    commits = [commit for touch in step.context.actions.touches for commit in touch.commits]
    checkout = next((each for each in step.context.actions.checkouts.values() if each.repository == repository), None)
    if checkout is not None and head and any(each.new_branch and each.branch == head for each in commits):
        repositories.record_pull_request(step.context, at, checkout, step.tool, base=base, head=head)


def _script_value(value: str, script: str, step: ActionStep) -> str:
    """Return the text that a value in JavaScript stands for."""
    if value.startswith("process.env."):
        return step.context.fill(f"${{{value.removeprefix('process.env.')}}}")
    if value in {"context.repo.owner", "context.repo.repo"}:
        return f"{{{value.rpartition('.')[2]}}}"
    is_literal = value.isdigit() or "$" in value or any(f"{quote}{value}{quote}" in script for quote in "'\"`")
    return value if is_literal else UNKNOWN_NAME


def run_github_script(step: ActionStep) -> None:
    """Record the calls of `actions/github-script` that create tags, releases and workflow runs. Programs and requests of
    the script are unknown."""
    script, at = step.value("script"), step.input_location("script")
    unknown = ""
    for group, call in dict.fromkeys(_CALL.findall(script)):
        if group == "pulls" and (call == "merge" or (call == "createReview" and "APPROVE" in script)):
            repositories.record_merge(step.context, at, "bypass" if call == "merge" else "approval")
        if (group, call) == ("pulls", "create") and "merge" not in script.lower():
            _record_script_request(step, at)
        if (group in _HARMLESS_GROUPS and call != "merge") or call in _HARMLESS_CALLS or _READS.fullmatch(call):
            continue
        if call == "createRelease" or (call in {"createRef", "updateRef"} and re.search(r"refs/tags/|tags/", script)):
            kind: Literal["release", "tag"] = "release" if call == "createRelease" else "tag"
            creation = TagCreation(tool=step.tool, what=kind, forced=call == "updateRef", revision="", at=at)
            if creation not in step.context.actions.tag_creations:
                step.context.actions.tag_creations.append(creation)
        elif call in {"createWorkflowDispatch", "createDispatchEvent"}:
            _record_script_dispatch(step, call, at)
        else:
            unknown = unknown or f"{group}.{call}"
    if _RUNS.search(script):
        step.context.add_unknown_effect("the script runs programs or sends requests", at, step.tool)
    elif unknown:
        step.context.add_unknown_command(unknown, at)
