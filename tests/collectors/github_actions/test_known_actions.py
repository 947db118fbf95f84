"""Effects of known actions, from the table in `known_actions.yaml`."""

import itertools
import random
import re
from pathlib import Path

import msgspec
import pytest
import yaml

from auditor.analysis.steps.context import Actions, JobContext, Reference, find_variables
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.scripts.scripts import run_script
from auditor.analysis.tools.loading import Tool
from auditor.analysis.tools.matching import Call
from auditor.analysis.tools.schema import Description, Rule
from auditor.collectors.github_actions.known_actions import run_action
from auditor.collectors.github_actions.known_actions.described import record_call
from auditor.collectors.github_actions.known_actions.step import ActionStep, Start
from auditor.collectors.github_actions.steps.step_notifications import is_notification
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.place import At
from auditor.readers.text.located import Text
from tests import auditing
from tests.collectors.github_actions.described_actions import ACTIONS, RULES

CASES = yaml.safe_load(Path(__file__).with_name("known_actions.yaml").read_text())
_EXPRESSION = re.compile(r"\$\{\{ ?(?:(secrets|steps|env)\.)?([\w.-]+?) ?\}\}")
JOB = "my-org/shop#deploy.yml/deploy"


def find_references(text):
    """Return the references in a text as the collector does: `steps.ID.outputs.NAME` is an output."""
    references = []
    for match in _EXPRESSION.finditer(text):
        if match[1] == "steps":
            step, _, output = match[2].partition(".outputs.")
            references.append(Reference("output", match[0], match.start(), output, step))
        else:
            form = "variable" if match[1] == "secrets" else "other"
            references.append(Reference(form, match[0], match.start(), match[2]))
    return references or find_variables(text)


@pytest.fixture
def create_context(tmp_path):
    """Create the context of a job, with files of its repository."""

    def create_context(files=None, variables=None):
        for name, text in (files or {}).items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        collect_context = CollectContext(tmp_path, auditing.AS_OF, Scope(organization="my-org"))
        return JobContext(
            identity=JOB,
            variables={name: (value,) for name, value in (variables or {}).items()},
            workspace=Workspace((tmp_path,), collect_context, mount="/home/runner/work/shop/shop"),
            secrets=frozenset({"AWS_KEY", "KUBE_CONFIG", "SSH_KEY", "CHAT_HOOK", "DEPLOY_TOKEN", "GITHUB_TOKEN"}),
            references=find_references,
        )

    return create_context


def replace_known(text, values):
    for expression, value in values.items():
        text = text.replace(expression, value)
    return text


def run_steps(steps, context, starts=()):
    """Run the steps of a job. Known outputs replace their expressions."""
    earlier, values, known = {}, {}, []
    context.earlier_jobs = earlier
    for line, step in enumerate(steps, 1):
        at = At(source="w", line=line)

        if "run" in step:
            run_script(replace_known(step["run"], values), lambda _, at=at: at, context)
            continue
        name, _, reference = step["uses"].partition("@")
        inputs = {
            key.lower(): Text(replace_known(str(value).lower() if isinstance(value, bool) else str(value), values), at)
            for key, value in step.get("with", {}).items()
        }
        version = int(reference[1:]) if reference[1:].isdigit() else None
        action = ActionStep(name.lower(), reference, version, inputs, context, at, step.get("why", ""), starts)
        known.append(run_action(action))
        if "id" in step:
            earlier[step["id"]] = Actions(outputs=action.outputs)
            values |= {f"${{{{ steps.{step['id']}.outputs.{key} }}}}": value for key, value in action.values.items()}
    return known


def differences(expected, actual, path=""):
    """Return where a value differs from the expected one. Mappings can have more keys than expected."""
    if isinstance(expected, dict) and isinstance(actual, dict):
        return [
            difference
            for key, value in expected.items()
            for difference in differences(value, actual.get(key), f"{path}.{key}")
        ]
    if isinstance(expected, list) and isinstance(actual, list) and len(expected) == len(actual):
        pairs = zip(expected, actual, strict=True)
        return [
            difference
            for index, (first, other) in enumerate(pairs)
            for difference in differences(first, other, f"{path}[{index}]")
        ]
    return [] if expected == actual else [f"{path}: {actual!r}, not {expected!r}"]


FIELDS = (
    "touches",
    "builds",
    "publishes",
    "uploads",
    "scans",
    "signs",
    "attests",
    "tag_creations",
    "checks",
    "releases",
    "disclosures",
    "dispatches",
)


@pytest.mark.parametrize("case", CASES, ids=lambda case: case["title"])
def test_effects(case, create_context):
    context = create_context(case.get("files"), case.get("env"))
    starts = tuple(Start(*start.split()) for start in case.get("starts", ()))
    known = run_steps(case["steps"], context, starts)
    assert known == [case.get("known", True)] * len(known)
    actions = context.actions
    actual = {name: msgspec.to_builtins(getattr(actions, name)) for name in FIELDS if name != "checks"}
    actual["checks"] = msgspec.to_builtins(actions.checks)
    actual["logins"] = [f"{login.target} {login.method} {login.secret}".strip() for login in actions.logins]
    actual["unknown"] = [remark.message for remark in actions.unknown_effects]
    actual["current"], actual["has_own_cluster"] = actions.current, actions.has_own_cluster
    expected = case["expect"]
    assert differences(expected, actual) == []
    unexpected = [name for name in (*FIELDS, "unknown") if name not in expected and name != "checks" and actual[name]]
    assert unexpected == []


def record_row(rule, context, inputs, env=()):
    """Record a step in line 1 with a row. Each input has its own line."""
    texts = {name: Text(value, At(source="w", line=line)) for line, (name, value) in enumerate(inputs.items(), 2)}
    step = ActionStep("acme/ship", "v1", 1, texts, context, At(source="w", line=1), env=env)
    record_call(Call(Tool("ship", Description()), step.name, rule, [], step.read), step)
    return context.actions.touches


@pytest.mark.parametrize(
    ("template", "expected"), [("", ["DEPLOY_TOKEN", "SSH_KEY"]), ("{$KEY}", ["SSH_KEY"]), ("login", ["AWS_KEY"])]
)
def test_a_row_without_credentials_uses_the_secrets_of_its_step(template, expected, create_context):
    """A variable that only the job sets is not passed to this action in particular."""
    context = create_context(variables={"KEY": "${{ secrets.SSH_KEY }}", "OTHER": "${{ secrets.KUBE_CONFIG }}"})
    run_steps([{"uses": "azure/login@v3", "with": {"creds": "${{ secrets.AWS_KEY }}"}}], context)
    rule = Rule(effect="deploy", credentials=template)
    touches = record_row(rule, context, {"token": "${{ secrets.DEPLOY_TOKEN }}"}, env=["KEY"])
    assert [touch.credential for touch in touches] == expected


def test_the_image_of_a_row_has_the_line_of_its_input(create_context):
    (touch,) = record_row(Rule(effect="deploy", images="{Image}"), create_context(), {"app": "a", "image": "shop:1"})
    assert (touch.at.line, [image.at.line for image in touch.images]) == (1, [3])


VALUES = (
    "",
    "true",
    "false",
    "0",
    "1",
    "a,b\n,c",
    "${{ secrets.AWS_KEY }}",
    "${{",
    "$(",
    "'\"",
    "x:y@z",
    "{{",
    "=",
    "é\0",
)
HOOK_SOURCE = "".join(path.read_text() for path in Path(run_action.__code__.co_filename).parent.glob("*.py"))
HOOK_INPUTS = set(re.findall(r'"([a-z][a-z0-9_-]{2,40})"', HOOK_SOURCE))


@pytest.mark.parametrize("name", ACTIONS)
def test_any_input_is_accepted(name, create_context):
    inputs = sorted(HOOK_INPUTS | set(re.findall(r"[a-z][\w-]+", msgspec.json.encode(RULES[name]).decode())))
    generator, context = random.Random(name), create_context()
    at = At(source="w", line=1)
    for version, _ in itertools.product((None, 1, 4), range(6)):
        values = {key: Text(generator.choice(VALUES), at) for key in inputs if generator.random() < 0.7}
        assert run_action(ActionStep(name.replace("*", "x"), "v1", version, values, context, at))


@pytest.mark.parametrize(
    ("step", "expected"),
    [
        ({"uses": "slackapi/slack-github-action@v3"}, True),
        ({"uses": "actions/github-script@v9", "with": {"script": "github.rest.issues.create({title: 'x'})"}}, True),
        ({"uses": "actions/github-script@v9", "with": {"script": "core.info('x')"}}, False),
        ({"run": """curl -fsS -d '{"text":"failed"}' "$HOOK\"""", "env": {"HOOK": "${{ secrets.CHAT_HOOK }}"}}, True),
        ({"run": "curl -d '{}' https://hooks.slack.com/x"}, True),
        ({"run": "if true; then gh issue create --title failed; fi"}, True),
        ({"run": "curl -fsS https://shop.example.com/health"}, False),
        ({"run": 'curl -d \'{"ref": "main"}\' https://deploy.example.com'}, False),
        ({"run": "if"}, False),
    ],
)
def test_notifications(step, expected):
    """Messages to a chat, and issues, inform people. Other requests do not."""
    at = At(source="w", line=1)
    inputs, env = ({key: Text(value, at) for key, value in step.get(name, {}).items()} for name in ("with", "env"))
    action = step.get("uses", "").partition("@")[0]
    assert is_notification(action, inputs, step.get("run", ""), env) == expected


WORKFLOW = """
on: {push: {tags: ["v*"]}}
jobs:
  image:
    runs-on: ubuntu-24.04
    steps:
      - {id: meta, uses: docker/metadata-action@v6, with: {images: ghcr.io/my-org/shop, tags: "type=ref,event=tag"}}
      - {id: push, uses: docker/build-push-action@v7, with: {push: true, tags: "${{ steps.meta.outputs.tags }}"}}
      - {id: other, uses: my-org/resolve@v1}
      - run: cosign sign "ghcr.io/my-org/shop@${{ steps.push.outputs.digest }}"
      - run: cosign sign "ghcr.io/my-org/shop@${{ steps.push.outputs.image }}"
      - run: cosign sign "ghcr.io/my-org/shop@${{ steps.other.outputs.digest }}"
"""


def test_later_steps_use_the_outputs(collect_jobs):
    """The tags of metadata-action reach the build. An output that an unknown action may set is not missing."""
    (job,) = collect_jobs(WORKFLOW)
    assert [(publish.tag, publish.tag_kind) for publish in job.publishes] == [
        ("{{tag}}", "release"),
        ("latest", "moving"),
    ]
    assert [sign.target.kind for sign in job.signs] == ["build", "unresolved", "unknown"]


def test_a_job_can_need_one_that_never_runs(collect_jobs):
    """For some events, a condition excludes the needed job."""
    text = """
on: [push, pull_request]
jobs:
  prepare: {if: github.event_name == 'push', runs-on: x, steps: [{run: make}]}
  test: {needs: prepare, if: always(), runs-on: x, steps: [{run: make test}]}
"""
    assert sorted(job.name for job in collect_jobs(text)) == ["prepare", "test", "test"]


def test_a_recipe_continues_on_a_line_without_a_tab(collect_jobs, tmp_path):
    (tmp_path / "Makefile").write_text('deploy:\n\techo "one \\\ntwo"\n\thelm upgrade shop ./chart -n prod\n')
    steps = "[{uses: actions/checkout@v7}, {run: make deploy}]"
    (job,) = collect_jobs(f"on: push\njobs:\n  deploy: {{runs-on: x, steps: {steps}}}\n")
    assert [(touch.tool, touch.namespace) for touch in job.touches] == [("helm", "prod")]


def test_a_makefile_with_an_interpreter_line_is_read(collect_jobs, tmp_path):
    (tmp_path / "Makefile").write_text("#!/usr/bin/make -f\ndeploy:\n\thelm upgrade shop ./chart -n prod\n")
    steps = "[{uses: actions/checkout@v7}, {run: make deploy}]"
    (job,) = collect_jobs(f"on: push\njobs:\n  deploy: {{runs-on: x, steps: {steps}}}\n")
    assert [(touch.tool, touch.namespace) for touch in job.touches] == [("helm", "prod")]
