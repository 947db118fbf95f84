"""Compare the approval gates, triggers and deployments of a pipeline on the server with those in Git.

The server reconstructs its YAML, so only keys that it keeps are compared. Values that can contain secrets, such as
commands and variables, are compared but not printed.
"""
# upstream: klinux/gocdnext server/pkg/parser/emit.go, up to 0.93

from collections.abc import Iterable, Iterator, Mapping

from auditor.collectors.gocdnext.pipeline import Job, Material, Pipeline, Start
from auditor.collectors.gocdnext.scalars import duration
from auditor.collectors.gocdnext.server.definitions import POLICY_PREFIX, Definition
from auditor.collectors.gocdnext.starts import normalize_url
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.text.located import Text

_UNQUOTED_NULLS = {"Null", "NULL"}
"""Values of pipeline variables that the server writes without quotes, so that they are read as empty."""


def compare(server: Definition, git: Definition, default_branch: str) -> list[Remark]:
    """Return the differences, each located in the definition of the server."""
    return [
        *_trigger_differences(server, git, default_branch),
        *_pipeline_differences(server, git),
        *(remark for name in _relevant_jobs(server, git) for remark in _job_differences(name, server, git)),
    ]


def only_in_git(git: Definition, project: At) -> list[Remark]:
    """Return the difference for a pipeline that the server does not have."""
    return [Remark(message=f"Pipeline `{git.pipeline.name}` is in Git, but not on the server.", at=project)]


def only_on_server(server: Definition) -> list[Remark]:
    """Return the difference for a pipeline that Git does not contain."""
    message = f"Pipeline `{server.pipeline.name}` is on the server, but not in Git."
    return [Remark(message=message, at=server.locate(server.pipeline.at))]


def _trigger_differences(server: Definition, git: Definition, default_branch: str) -> Iterator[Remark]:
    actual, expected = (
        {
            _describe_start(start, default_branch): start
            for start in definition.pipeline.starts
            if start.cause not in {"manual", "poll"}  # always possible; not reconstructed
        }
        for definition in (server, git)
    )
    name = server.pipeline.name
    for text in sorted(actual.keys() - expected.keys()):
        message = f"Pipeline `{name}` starts on {text} on the server, but not in Git."
        yield Remark(message=message, at=server.locate(actual[text].at))
    for text in sorted(expected.keys() - actual.keys()):
        message = f"Pipeline `{name}` starts on {text} in Git, but not on the server."
        yield Remark(message=message, at=server.locate(server.pipeline.at))
    if actual.keys() == expected.keys():
        yield from _material_differences(server, git)


def _material_differences(server: Definition, git: Definition) -> Iterator[Remark]:
    """Yield the differences between triggers with the same events and branches."""
    for kind, subject in (("cron", "schedule"), ("git", "`git` material"), ("upstream", "`upstream` material")):
        actual, expected = (
            {_material_key(each): each.at for each in definition.pipeline.materials if each.kind == kind}
            for definition in (server, git)
        )
        if actual.keys() != expected.keys():
            at = next((at for key, at in actual.items() if key not in expected), server.pipeline.at)
            message = f"Pipeline `{server.pipeline.name}` has another {subject} on the server than in Git."
            yield Remark(message=message, at=server.locate(at))


def _material_key(material: Material) -> tuple[str, ...]:
    """Return what a material reacts to, with the defaults that the server adds."""
    fields = _filled_texts(material.fields)
    if material.kind == "git":
        events = sorted(set(map(_text, material.on))) or ["push"]
        return normalize_url(fields.get("url", "")), fields.get("branch", "main"), *events
    if material.kind == "upstream":
        return fields.get("pipeline", ""), fields.get("stage", ""), fields.get("status", "success")
    return (fields.get("expression", ""),)


def _describe_start(start: Start, default_branch: str) -> str:
    text = f"`{start.cause}`"
    if start.upstream:
        text += f" of `{start.upstream}`"
    if start.branches is not None:
        text += f" for {_list(start.branches or [default_branch or 'main'])}"
    return f"{text} with the paths {_list(start.paths)}" if start.paths else text


def _deploys(definition: Definition) -> bool:
    return any(_is_relevant(definition, name) for name in definition.pipeline.jobs)


def _pipeline_differences(server: Definition, git: Definition) -> Iterator[Remark]:
    """Yield the differences in the settings that apply to all jobs. Variables can select what is deployed."""
    if not (_deploys(server) or _deploys(git)):
        return
    name, at = server.pipeline.name, server.locate(server.pipeline.at)
    actual, expected = ([stage.text for stage in definition.pipeline.stages] for definition in (server, git))
    if [stage for stage in actual if stage in expected] != [stage for stage in expected if stage in actual]:
        yield Remark(message=f"The stages of pipeline `{name}` have another order on the server than in Git.", at=at)
    settings, reviewed_settings = _pipeline_settings(server.pipeline), _pipeline_settings(git.pipeline)
    for key in (key for key in settings if settings[key] != reviewed_settings[key]):
        yield Remark(message=f"Pipeline `{name}` has a different `{key}` on the server than in Git.", at=at)
    variables, reviewed = _variables(server.pipeline), _variables(git.pipeline)
    for key in sorted(key for key in {*variables, *reviewed} if variables.get(key) != reviewed.get(key)):
        written = server.pipeline.variables.get(key)
        message = f"Variable `{key}` of pipeline `{name}` has another value on the server than in Git."
        yield Remark(message=message, at=at if written is None else server.locate(written.at))


def _pipeline_settings(pipeline: Pipeline) -> dict[str, object]:
    return {
        "concurrency": pipeline.concurrency,
        "supersede": pipeline.supersede,
        "services": sorted((service.name, _text(service.image)) for service in pipeline.services),
    }


def _variables(pipeline: Pipeline) -> dict[str, str]:
    return {key: "" if text in _UNQUOTED_NULLS else text for key, text in _texts(pipeline.variables).items()}


def _relevant_jobs(server: Definition, git: Definition) -> list[str]:
    """Return the jobs to compare: all jobs of a production pipeline, otherwise its gates and deployments."""
    is_production = bool(server.production_jobs or git.production_jobs)
    names = [name for name in {**git.pipeline.jobs, **server.pipeline.jobs} if not name.startswith(POLICY_PREFIX)]
    return [name for name in names if is_production or _is_relevant(server, name) or _is_relevant(git, name)]


def _is_relevant(definition: Definition, name: str) -> bool:
    """Return whether a job is an approval gate, may deploy, or receives a production secret."""
    job = definition.pipeline.jobs.get(name)
    if job is None:
        return False
    touches = definition.jobs[name].touches
    may_deploy = touches is None or any(touch.verb != "observe" for touch in touches)
    return bool(job.is_gate or job.deploy or job.cluster or may_deploy or definition.receives_production_secret(name))


def _job_differences(name: str, server: Definition, git: Definition) -> Iterator[Remark]:
    actual, expected = server.pipeline.jobs.get(name), git.pipeline.jobs.get(name)
    either = expected or actual
    label = f"{'Approval gate' if either and either.is_gate else 'Job'} `{name}` of pipeline `{server.pipeline.name}`"
    if actual is None:
        yield Remark(message=f"{label} is in Git, but not on the server.", at=server.locate(server.pipeline.at))
    elif expected is None:
        yield Remark(message=f"{label} is on the server, but not in Git.", at=server.locate(actual.at))
    elif actual.is_gate != expected.is_gate:
        message = f"{label} waits for approvals only {'on the server' if actual.is_gate else 'in Git'}."
        yield Remark(message=message, at=server.locate(actual.at))
    else:
        yield from _value_differences(label, actual, expected, server)


def _value_differences(label: str, actual: Job, expected: Job, server: Definition) -> Iterator[Remark]:
    def locate(key: str) -> At:
        nodes = actual.own_nodes
        node = nodes["approval"].get(key) if actual.is_gate and key not in nodes else nodes.get(key.partition(".")[0])
        at = server.locate(actual.at)
        return at if node is None else At(source=at.source, line=node.line, pointer=node.pointer)

    settings, reviewed = _settings(actual), _settings(expected)
    for key in (key for key in reviewed if settings[key] != reviewed[key]):
        message = (
            f"{label} has `{key}` {settings[key] or 'unset'} on the server, but {reviewed[key] or 'unset'} in Git."
        )
        yield Remark(message=message, at=locate(key))
    contents, reviewed_contents = _contents(actual), _contents(expected)
    if _text(expected.profile) and not _text(expected.image):
        reviewed_contents.pop("image", None)  # the server inserts the default image of the runner profile
    for key in (key for key in reviewed_contents if contents[key] != reviewed_contents[key]):
        yield Remark(message=f"{label} has a different `{key}` on the server than in Git.", at=locate(key))


def _settings(job: Job) -> dict[str, str]:
    """Return the values of a job that messages can contain."""
    deploy, approval = job.deploy, job.approval
    settings = {
        "stage": _list([_text(job.stage)]),
        "needs": _list(map(_text, job.needs)),
        "secrets": _list(map(_text, job.secrets)) if approval is None else "",
        "cluster": _list([_text(job.cluster)]),
        "agent.profile": _list([_text(job.profile)]),
        "docker": "`true`" if job.docker else "",
        "deploy.environment": _list([_text(deploy.environment)]) if deploy is not None else "",
        "environment": _list([_text(job.environment)]) if deploy is None else "",
    }
    if approval is None:
        return settings
    return settings | {
        "required": str(approval.required),
        "approvers": _list(map(_text, approval.approvers)),
        "approver_groups": _list(map(_text, approval.groups)),
        "quorum_by_label": _list(f"{override.label}: {override.required}" for override in approval.overrides),
    }


def _contents(job: Job) -> dict[str, object]:
    """Return the other values of a job."""
    if job.is_gate:
        timeout = _text(job.timeout).lower()
        return {"timeout": "never" if timeout in {"never", "off"} else duration(timeout) if timeout else None}
    plugin, inputs = (_text(job.plugin.reference), job.plugin.written_inputs) if job.plugin is not None else ("", {})
    deploy = job.deploy
    return {
        "uses": plugin if "@sha256:" in plugin else plugin.replace("@", ":"),
        "image": "" if plugin else _text(job.image),
        "with": _texts(inputs),
        "script": "\n".join(entry.text for entry in job.script).strip(),
        "needs_artifacts": [
            (_text(need.from_pipeline), _text(need.from_job), _text(need.dest), *map(_text, need.paths))
            for need in job.needs_artifacts
        ],
        "variables": _texts(job.variables),
        "deploy.version": (_text(deploy.version), _text(deploy.revision)) if deploy is not None else ("", ""),
        "deploy.target": _filled_texts(deploy.target or {}) if deploy is not None else {},
        "parallel": {name: [*map(_text, values)] for name, values in (job.matrix or {}).items()},
    }


def _text(value: Text | None) -> str:
    return "" if value is None else value.text.strip()


def _texts(values: Mapping[str, Text]) -> dict[str, str]:
    """Return all values. An empty one has an effect, because it overrides a default."""
    return {key: _text(value) for key, value in values.items()}


def _filled_texts(values: Mapping[str, Text]) -> dict[str, str]:
    return {key: text for key, text in _texts(values).items() if text}


def _list(names: Iterable[str]) -> str:
    return ", ".join(f"`{name}`" for name in sorted(set(names)) if name)
