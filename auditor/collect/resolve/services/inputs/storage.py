"""The writers of remote caches, of objects in buckets, and of what a command without a description fetches."""

import json
from collections.abc import Iterator

from auditor.collect.resolve.services.audit import doubt
from auditor.collect.resolve.services.inputs import third_parties
from auditor.collect.resolve.services.inputs.writes import Use, Write, ask_about_input, by_any_writer, name_of
from auditor.model.question import Answer


def has_protected_token(use: Use) -> bool:
    """Return whether only the environment of a job stores the token of its remote cache."""
    environment = use.job.environment if use.job is not None else ""
    if not (environment and use.input.source):
        return False
    return use.repository.settings.find_used_secret(use.input.source, environment).place == "environment"


def list_cache_writers(use: Use) -> Iterator[Write]:
    """Yield the people who may store results in a remote cache. The files do not show the permissions of its tokens."""
    if has_protected_token(use):
        return
    name, secret = name_of(use), use.input.source
    reason = f"It is unknown who can store results in the remote cache of `{name}`, which a build for production uses."
    text = f"Run `{name}` without the remote cache in this job."
    answers = [Answer(type="edit", text=text)]
    if secret:
        separate = f"Use a separate cache for production, and store its `{secret}` only in the environment of this job."
        answers.append(Answer(type="edit", text=separate, needs="environments"))
    topic = ask_about_input(use, "cache", hidden=True, answers=tuple(answers))
    action = f"store{{s}} a result in the remote cache of `{name}`"
    yield by_any_writer(use, use.repository, action, use.fix(text), doubt(reason, text, use.input.at, topic=topic))


def list_download_writers(use: Use) -> Iterator[Write]:
    """Yield the people who may replace an object in a bucket, or the owner of another download."""
    scheme, _, path = use.input.name.partition("://")
    if scheme not in {"gs", "s3"}:
        yield from third_parties.list_hosts(use)
    elif not third_parties.is_trusted(use, path, "buckets"):
        name = name_of(use)
        text = f"Build `{name}` in the same run, and always store it under a name that contains the commit."
        answers = (Answer(type="edit", text=text), third_parties.trust_owner(use, path.partition("/")[0]))
        reason = f"It is unknown who can replace the object `{name}`, which production depends on."
        unread = doubt(reason, text, use.input.at, topic=ask_about_input(use, hidden=True, answers=answers))
        yield by_any_writer(use, use.repository, f"replace{{s}} `{name}`", use.fix(text), unread)


def list_fetched_writers(use: Use) -> Iterator[Write]:
    """Yield a path that may exist, because a job runs what a command without a description has fetched."""
    name, program = name_of(use), use.input.source
    reason = f"It is unknown who can change the code that `{program}` fetches from `{name}`. The job runs this code."
    text = f"Pin `{name}` to a full commit SHA." if use.input.repository else "Copy this code into the repository."
    description = (
        f'tools: [{{programs: [{json.dumps(program)}], commands: {{"*": {{effect: none, installs: "{{1..}}"}}}}}}]'
    )
    answers = [Answer(type="edit", text=text)]
    if use.input.repository:
        hint = f"Describe `{program}` in auditor.yaml, so that the writers of `{name}` are counted."
        answers.append(Answer(type="tool", text=hint, example=description))
    unread = doubt(reason, text, use.input.at, topic=ask_about_input(use, answers=tuple(answers)))
    yield by_any_writer(use, use.repository, f"change{{s}} `{name}`", use.fix(text), unread)
