"""Record tags, releases, pushes and pull requests that git, gh and release tools create."""

import re

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import triggers
from auditor.analysis.steps.context import Checkout, JobContext
from auditor.analysis.steps.effects import deployment_repository as repositories
from auditor.analysis.steps.effects import dispatches
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.steps.images import tags
from auditor.analysis.tools.loading import find_options, list_words
from auditor.model.facts.actions import TagCreation
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.references import is_reference, mask_references

_COMMIT_OF_RUN = frozenset({"$GITHUB_SHA", "${GITHUB_SHA}", "${{ github.sha }}", "${CI_COMMIT_SHA}"})
_PUT = frozenset({"PUT", "-XPUT", "--method=PUT", "--request=PUT"})
_OTHER_HOST = re.compile(r"[/@.](?:bitbucket|codeberg|dev\.azure|git-codecommit|gite[ae]|gitlab|visualstudio)\.")
_MERGE_REQUESTS = re.compile(r"/projects/.{1,200}/merge_requests/?$")
_YAML_CONTENTS = re.compile(r"(?:^|/)repos/(.{1,200}?)/contents/(.{1,400}\.ya?ml)$")


def record_command(command: Command, context: JobContext) -> None:
    words, folder = command.words[1:], "."
    while words and words[0].startswith("-"):
        folder = words[1] if words[0] == "-C" and len(words) > 1 else folder
        words = words[2:] if words[0] in find_options("git") else words[1:]
    repositories.locate_clone(context, folder)
    if words[:1] == ["tag"] and len(words) > 1 and set(words).isdisjoint(list_words("git", "reading of tag")):
        arguments = options.parse(words[1:], find_options("git", "tag"))
        context.actions.git_tags.update(arguments.positional[:1])
        for name in arguments.positional[:1] if len(arguments.positional) > 1 else ():
            context.actions.tag_revisions[str(name)] = normalize_revision(arguments.positional[1])
    elif words[:2] in (["remote", "add"], ["remote", "set-url"]) and len(words) > 3:
        context.actions.current[f"remote {words[-2]}"] = words[-1]
        root = repositories.find_checkout(context, folder).folder
        context.actions.current[f"remote {words[-2]} in {root}"] = words[-1]
    elif words[:1] == ["clone"]:
        _clone(words[1:], context)
    elif words[:1] in (["checkout"], ["switch"]):
        _switch(words[1:], repositories.find_checkout(context, folder), context)
    elif words[:1] == ["push"]:
        _push(command, words[1:], repositories.find_checkout(context, folder), context)
    elif words[:2] == ["subtree", "push"]:
        operands = options.parse(words[2:], frozenset({"--prefix", "-P"})).positional
        _push(command, operands, repositories.find_checkout(context, folder), context)
    elif words[:2] in (["ftp", "init"], ["ftp", "push"]) and {"--dry-run", "-D"}.isdisjoint(words):
        secrets = context.secrets_in(" ".join(words))
        record_touch(context, command.at, "deploy", "sftp", credentials=secrets, platform="source", waits="deployment")


def _clone(words: list[str], context: JobContext) -> None:
    context.actions.has_cloned = True
    arguments = options.parse(words, find_options("git", "clone"))
    for url in arguments.positional[:1]:
        folder = (arguments.positional[1:] or [url.rstrip("/").rpartition("/")[2].removesuffix(".git")])[0]
        repository, branch = repositories.repository_name(url, context), arguments.last("-b", "--branch")
        repositories.record_checkout(context, folder, repository, branch, context.secrets_in(url))
        if "$" in folder and not arguments.positional[1:]:
            repositories.note_unnamed_clone(context, folder)


def _switch(words: list[str], checkout: Checkout, context: JobContext) -> None:
    """Record the branch that `git checkout` or `git switch` creates or selects."""
    arguments = options.parse(words, frozenset({"-b", "-B", "-c", "-C", "--create"}))
    name = arguments.last("-b", "-B", "-c", "-C", "--create")
    if not name and len(arguments.positional) == 1 and "--" not in words and not words[-1].endswith((".", "ml")):
        name = arguments.positional[0]
    if name and (checkout.repository or arguments.has("-b", "-B", "-c", "-C", "--create")):
        context.actions.current[f"branch {name}"] = "selected"
    if name:
        context.actions.checkouts[checkout.folder] = checkout._replace(branch=repositories.branch_name(name))


def _push(command: Command, words: list[str], checkout: Checkout, context: JobContext) -> None:
    arguments = options.parse(words, find_options("git", "push"))
    if arguments.is_on("--delete", "-d", "--dry-run", "-n"):
        return
    if triggers.record_platform_push(command, "".join(arguments.positional[:1]), context):
        return
    if _mirrors_tags(arguments, context):
        return
    specs = arguments.positional[1:]
    forced = arguments.is_on("-f", "--force", "--force-with-lease") or any(spec.startswith("+") for spec in specs)
    following = arguments.is_on("--tags", "--follow-tags", "--mirror")
    are_tags = [_is_tag(spec.lstrip("+"), index, specs, context) for index, spec in enumerate(specs)]
    if following or any(are_tags):
        revisions = [
            revision
            for name, revision in context.actions.tag_revisions.items()
            if revision and (following or any(name in spec for spec in specs))
        ]
        record_creation(context, command.at, "git", "tag", forced=forced, revision=revisions[0] if revisions else "")
    has_branch = not are_tags[0] and specs[0] != "tag" if specs else not arguments.is_on("--tags", "--mirror")
    if has_branch:
        _push_branch(command, arguments.positional, checkout, context)
        settings = dict(word.removeprefix("--push-option=").partition("=")[::2] for word in words)
        if "merge_request.create" in settings:
            head = "".join(specs[:1]).lstrip("+").rpartition(":")[2]
            repositories.record_merge_request(context, checkout, settings.get("merge_request.target", ""), head)


def _mirrors_tags(arguments: options.Options, context: JobContext) -> bool:
    """Return whether a push only copies existing tags to an additional remote at another Git host."""
    url = context.actions.current.get(f"remote {arguments.verb}", "") if arguments.verb != "origin" else ""
    pushes_all = arguments.is_on("--tags", "--mirror") and not arguments.positional[1:]
    return pushes_all and not context.actions.git_tags and _OTHER_HOST.search(url) is not None


def _push_branch(command: Command, operands: list[str], checkout: Checkout, context: JobContext) -> None:
    """Record the push of a branch. `operands`: the remote and the refs."""
    remote = "".join(operands[:1])
    remote = context.actions.current.get(f"remote {remote} in {checkout.folder}", remote)
    url = remote if "://" in remote or "@" in remote else ""
    credentials = context.secrets_in(" ".join([*command.words, url]))
    spec = "".join(operands[1:2]).lstrip("+")
    ref = spec[mask_references(spec).rfind(":") + 1 :]
    target = checkout._replace(
        repository=repositories.repository_name(url, context) if url else checkout.repository,
        branch=checkout.branch if ref in {"", "HEAD"} else repositories.branch_name(ref),
        credentials=tuple(credentials) or checkout.credentials,
    )
    is_certain = bool(url or target.repository) or target.folder != "." or not context.actions.has_cloned
    has_edits = spec.rpartition(":")[0] not in _COMMIT_OF_RUN
    repositories.record_push(context, command.at, target, is_certain=is_certain, has_edits=has_edits)


def _is_tag(spec: str, index: int, specs: list[str], context: JobContext) -> bool:
    to = spec.rpartition(":")[2]
    if spec.startswith(":") or "refs/heads/" in to:
        return False
    if "refs/tags/" in spec or spec in context.actions.git_tags or (index and specs[index - 1] == "tag"):
        return True
    if f"branch {spec}" in context.actions.current:  # its name can contain a version
        return False
    if is_reference(spec) and len(repositories.expand_stages(spec, context)) > 1:
        return False
    return ":" not in spec and tags.tag_kind(spec, context) in {"release", "candidate"} and spec != "HEAD"


def record_creation(
    context: JobContext, at: At, tool: str, kind: str, revision: str | None = "", *, forced: bool = False
) -> None:
    creation = TagCreation(tool=tool, what=kind, forced=forced, revision=revision, at=at)  # type: ignore[arg-type]
    context.actions.tag_creations.append(creation)


def normalize_revision(revision: str) -> str:
    """Return the revision of a tag. Returns "" for the commit of the run, or if the revision is unknown."""
    return "" if revision in {"", "HEAD", "@"} or "$" in revision else revision[:200]


def gh(command: Command, context: JobContext) -> None:
    """Record tags, releases, pull requests and workflow runs that gh, glab or hub create."""
    words = [word for word in command.words[1:] if word not in {"-R", "--repo"}]
    if _record_github_command(command, context):
        return
    if words[:2] == ["release", "create"] and command.name == "gh" and {"--draft", "--draft=true", "-d"} & set(words):
        return  # a draft creates its tag when it is published
    publishes_draft = words[:2] == ["release", "edit"] and any(
        word.startswith("--draft=") and word != "--draft=true" for word in words
    )
    if words[:2] == ["release", "create"] or publishes_draft:
        arguments = options.parse(words[2:], find_options("gh", "release"))
        target = arguments.last("--target", "--ref")
        revision = normalize_revision(target) if target or arguments.is_on("--verify-tag") else None
        record_creation(context, command.at, command.name, "release", revision=revision)
    elif words[:1] == ["api"]:
        text = " ".join(words)
        writes = not set(list_words("gh", "changing of api")).isdisjoint(words)
        if "/git/refs" in text and "refs/tags/" in text and writes:
            record_creation(context, command.at, command.name, "tag", forced="PATCH" in words)
        elif "/releases" in text and writes:
            is_edit = "PATCH" in words and not any(
                word.startswith(("--input", "draft=", "tag_name=")) for word in words
            )
            if not is_edit and "draft=true" not in words:
                record_creation(context, command.at, command.name, "release")
        elif writes:
            context.add_unknown_command(f"{command.name} api", command.at)
    elif words[:2] == ["workflow", "run"]:
        text = f"{command.name} workflow run"
        context.add_unknown_effect(
            f"the workflow that `{text}` starts is not defined in the pipeline", command.at, text
        )


def _record_github_command(command: Command, context: JobContext) -> bool:
    """Record a command of gh that is part of a deployment through another repository. Return False for others."""
    of_workflow = find_options("gh", "workflow") if "run" in command.words[2:5] else ()
    arguments = options.parse(command.words[1:], find_options("gh", "pr").union(of_workflow))
    arguments.drop_unknown_values(verbs=2, operands=1)
    checkout = repositories.find_checkout(context)
    named = arguments.last("-R", "--repo") or (
        command.variable("GH_REPO") if "GH_REPO" in {*command.variables, *command.prefix} else ""
    )
    repository = repositories.repository_name(named, context) if named else checkout.repository
    match arguments.positional:
        case ["repo", "clone", *_]:
            _clone([word for word in command.words[3:] if word != "--"], context)
        case ["pr", "create", *_] if not arguments.has("--dry-run"):
            others = (other for other in context.actions.checkouts.values() if other.repository == repository)
            source = (
                checkout
                if checkout.repository == repository
                else next(others, checkout._replace(repository=repository))
            )
            base, head = arguments.last("-B", "--base"), arguments.last("-H", "--head")
            repositories.record_pull_request(context, command.at, source, "gh", base=base, head=head)
        case ["mr", "create", *_] if command.name == "glab":
            branches = options.parse(command.words[1:], frozenset({"-b", "--target-branch", "-s", "--source-branch"}))
            base, head = branches.last("-b", "--target-branch"), branches.last("-s", "--source-branch")
            return repositories.record_merge_request(context, checkout, base, head)
        case ["pr", "review", *_] if arguments.is_on("--approve", "-a"):
            repositories.record_merge(context, command.at, "approval", repository)
        case ["pr", "merge", *_] if arguments.is_on("--admin"):
            repositories.record_merge(context, command.at, "bypass", repository)
        case ["workflow", "run", workflow, *_]:
            values = dispatches.find_arguments(command)
            dispatches.record_dispatch(context, command.at, repository, values, workflow=workflow)
        case ["api", *_]:
            return record_api_request(command, context)
        case _:
            return False
    return True


def record_api_request(command: Command, context: JobContext) -> bool:
    """Record a request to GitHub that starts a workflow, or approves or merges a pull request. Return False for others."""
    text = " ".join([*command.words, command.stdin])
    if "/pulls/" in text and "/reviews" in text and "APPROVE" in text and "APPROVED" not in text:
        repositories.record_merge(context, command.at, "approval")
    elif "/pulls/" in text and "/merge" in text and "PUT" in text:
        repositories.record_merge(context, command.at, "bypass")
    elif any(map(_MERGE_REQUESTS.search, command.words)):
        return _record_merge_request(command, context)
    return _record_file_update(command, context) or dispatches.record_dispatch_request(command, context)


def _record_merge_request(command: Command, context: JobContext) -> bool:
    """Record a request to GitLab that opens a merge request. Return False if the job has not pushed its branch."""
    values = dict(dispatches.find_arguments(command))
    base, head = values.get("target_branch", ""), values.get("source_branch", "")
    return bool(head) and repositories.record_merge_request(context, repositories.find_checkout(context), base, head)


def _record_file_update(command: Command, context: JobContext) -> bool:
    """Record a request that commits a YAML file to another repository. Return False for other requests."""
    if _PUT.isdisjoint(command.words):
        return False
    for word in command.words[1:]:
        match = _YAML_CONTENTS.search(word)
        if match is not None and (repository := repositories.repository_name(match[1], context)):
            branch = repositories.branch_name(dict(dispatches.find_arguments(command)).get("branch", ""))
            repositories.record_file_update(context, command.at, repository, match[2], branch)
            return True
    return False


def release_tool(command: Command, context: JobContext) -> None:
    """Record the release that semantic-release, goreleaser or release-it creates."""
    if not {"--dry-run", "--snapshot", "--version", "-v", "check", "build", "healthcheck"} & set(command.words):
        record_creation(context, command.at, command.name, "release")
