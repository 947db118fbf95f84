"""Inputs, outputs and conditions select the target and the secrets of a run."""

import json

import pytest

from auditor import config
from auditor.collect import defaults
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job
from tests import auditing
from tests.helpers.workflows import MAIN, job, statuses, step, write


def choice(*options: str, name: str = "environment") -> dict:
    return {"workflow_dispatch": {"inputs": {name: {"type": "choice", "options": list(options)}}}}


def call(**inputs: str) -> dict:
    return {"uses": "./.github/workflows/called.yml", "with": inputs, "secrets": "inherit"}


def write_called(root, command: str, *names: str) -> None:
    on = {"workflow_call": {"inputs": {name: {"type": "string"} for name in names}}}
    write(root, {"go": job(step(command, "SSH_KEY"))}, on, "called")


@pytest.mark.parametrize(
    ("passed", "read", "status"),
    [
        ({"environment": "${{ vars.TARGET }}"}, "inputs.environment", "no"),
        ({"environment": "${{ vars.TARGET }}"}, "github.event.inputs.environment", "named"),
        ({"site": "shop-${{ inputs.environment }}"}, "inputs.site", "named"),
    ],
)
def test_an_option_applies_only_to_the_jobs_that_its_value_reaches(tmp_path, passed, read, status):
    write(tmp_path, {"qa": call(**passed)}, choice("qa", "prod"))
    write_called(tmp_path, f"echo ${{{{ {read} }}}} > target\nscp target app@shop.example:/srv", *passed)
    assert statuses(tmp_path)["qa/go"] == status


@pytest.mark.parametrize(("secrets", "status"), [({}, "no"), ({"key": "${{ secrets.KUBECONFIG }}"}, "unknown")])
def test_a_call_does_not_inherit_the_variables_of_the_workflow(tmp_path, secrets, status):
    write(tmp_path, {})
    jobs = {"first": {"uses": "other/ci/.github/workflows/first.yml@v1", **({"secrets": secrets} if secrets else {})}}
    workflow = {"on": MAIN, "env": {"KUBECONFIG": "${{ secrets.KUBECONFIG }}"}, "jobs": jobs}
    (tmp_path / ".github/workflows/main.yml").write_text(json.dumps(workflow))
    assert statuses(tmp_path) == {"first": status}


def push_to(target: str, key: str = "", command: str = "helm upgrade shop . -n {}") -> dict:
    """Return a job that deploys with the key of its target. `INPUT` stands for the chosen one."""
    secret = key or ("secrets[format('{0}_KEY', inputs.environment)]" if target == "INPUT" else f"secrets.{target}_KEY")
    script = command.replace("{}", target.replace("INPUT", "${{ inputs.environment }}"))
    return job({"run": script, "env": {"KUBE_TOKEN": f"${{{{ {secret} }}}}"}})


def misused(root) -> set[str]:
    found = auditing.audit_control(root, "credentials.scoped")
    return {result.subject.rpartition("/")[2] for result in found if result.status == "fail"}


@pytest.mark.parametrize("command", ["cf push shop -s {}", "zork deploy {}", "helm upgrade shop . -n {}"])
def test_only_the_secret_of_the_production_option_is_a_production_credential(tmp_path, command):
    write(tmp_path, {"deploy": push_to("INPUT", command=command)}, choice("ann", "bob", "eve", "joe", "production"))
    tests = {name: job(step("npm test", f"{name}_KEY")) for name in ("ann", "production")}
    write(tmp_path, tests, ["pull_request"], "test")
    assert misused(tmp_path) == {"production#production_KEY"}


@pytest.mark.parametrize(
    ("release", "on", "options", "status"),
    [
        ("public", {"push": {"tags": ["v*"]}}, ["ann", "bob"], "unknown"),
        ("production", MAIN, ["ann", "bob"], "unknown"),
        ("production", MAIN, ["ann", "bob", "eve"], "unknown"),
        ("public", {"push": {"tags": ["v*"]}}, ["ann", "public"], "assumed"),
        ("public", {"push": {"tags": ["v*"]}}, ["ann", "all"], "assumed"),
        ("public", {"push": {"tags": ["v*"]}}, ["eu-west-1", "us"], "assumed"),
        ("edge", MAIN, ["ann", "bob"], "assumed"),  # each push can also go to staging
    ],
)
def test_a_choice_that_omits_the_production_target_is_a_question(tmp_path, release, on, options, status):
    write(tmp_path, {"release": push_to(release)}, on)
    write(tmp_path, {"any": push_to("INPUT")}, choice(release, "ann", "bob"), "any")
    write(tmp_path, {"some": push_to("INPUT")}, choice(*options), "some")
    found = statuses(tmp_path)
    assert found["some"] == status
    assert "no" not in (found["release"], found["any"])


@pytest.mark.parametrize(
    ("name", "key", "status"),
    [("environment", "OWN", "unknown"), ("environment", "production", "named"), ("target", "OWN", "unknown")],
)
def test_unlisted_options_are_production_with_its_key(tmp_path, name, key, status):
    write(tmp_path, {"release": push_to("production")})
    manual = push_to(f"${{{{ inputs.{name} }}}}", f"secrets.{key}_KEY")
    write(tmp_path, {"some": manual}, choice("bob", "ann", name=name), "some")
    assert statuses(tmp_path)["some"] == status


@pytest.mark.parametrize(("name", "target"), [("environment", "public"), ("source_env", "")])
def test_a_choice_of_the_source_does_not_hide_a_deployment(tmp_path, name, target):
    write(tmp_path, {"release": push_to("public")}, {"push": {"tags": ["v*"]}})
    write(tmp_path, {"any": push_to("INPUT")}, choice("public", "ann", "bob"), "any")
    command = f"echo ${{{{ inputs.{name} }}}} > from\nhelm upgrade shop ." + (" -n {}" if target else "")
    write(tmp_path, {"some": push_to(target, "secrets.public_KEY", command)}, choice("ann", "bob", name=name), "some")
    assert statuses(tmp_path)["some"] != "no"


BRANCHES_AND_TAGS = {"push": {"branches": ["main", "dev"], "tags": ["v*"]}}


def with_output(script: str, deployment: dict, step_id: str = "pick", name: str = "to") -> dict:
    outputs = {"to": f"${{{{ steps.{step_id}.outputs.{name} }}}}"}
    return {"init": job({"id": step_id, "run": script}, outputs=outputs), "deploy": {"needs": "init", **deployment}}


def environments(root) -> dict[str, set[str]]:
    """Return the environments of the job `deploy`, by the events of its pipeline."""
    found: dict[str, set[str]] = {}
    sources = config.from_sources(root, {"github_actions": {"path": ".github/workflows"}}, Scope())
    for identity, fact in (item for item in defaults._pipeline_facts(sources, None) if isinstance(item, tuple)):
        if isinstance(fact, Job) and fact.name.startswith("deploy"):
            events = identity.partition("#")[2].partition("/")[0].partition(" ")[2].strip("()")
            found.setdefault(events, set()).add("?" if fact.unknown_environment else fact.environment)
    return found


SELECTED = job(step("flyctl deploy"), environment="${{ needs.init.outputs.to }}")


@pytest.mark.parametrize(
    ("step_id", "name", "redirection"),
    [("setenv", "to", ">>"), ("pick", "result", ">>"), ("pick", "to", "| tee -a")],
)
def test_outputs_are_evaluated_for_each_ref(tmp_path, step_id, name, redirection):
    script = f"""
        if [[ "$GITHUB_REF" == refs/tags/v* ]]; then echo "{name}=production" {redirection} "$GITHUB_OUTPUT"
        elif [[ "${{{{ github.ref }}}}" == refs/heads/main ]]; then echo "{name}=staging" {redirection} "$GITHUB_OUTPUT"
        elif [[ "${{{{ github.ref }}}}" == refs/heads/dev ]]; then echo "{name}=dev" {redirection} "$GITHUB_OUTPUT"
        fi
        echo "time=$(date +%s)" >> "$GITHUB_OUTPUT"
    """
    write(tmp_path, with_output(script, SELECTED, step_id, name), BRANCHES_AND_TAGS)
    assert environments(tmp_path) == {"push": {"staging", "dev"}, "tag": {"production"}}


def test_an_output_that_a_filter_changes_is_unknown(tmp_path):
    write(tmp_path, with_output('echo "to=dev" | ./rename | tee -a "$GITHUB_OUTPUT"', SELECTED))
    assert environments(tmp_path) == {"": {"?"}}


@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        ("!cancelled() && needs.init.outputs.to != ''", {"push": {"production"}, "workflow_dispatch": {"dev"}}),
        ("!cancelled()", {"push": {"?"}, "pull_request, workflow_dispatch": {"?"}}),  # it also runs if `init` fails
    ],
)
def test_a_job_is_skipped_for_an_empty_output(tmp_path, condition, expected):
    script = """
        if [ "${{ github.event_name }}" = push ]; then echo to=production >> "$GITHUB_OUTPUT"
        elif [ "${{ github.event_name }}" = workflow_dispatch ] && [ "${{ inputs.app }}" != none ]; then
          echo "to=${{ inputs.app }}" >> "$GITHUB_OUTPUT"
        fi
    """
    on = {**MAIN, "pull_request": {}, **choice("none", "dev", name="app")}
    write(tmp_path, with_output(script, {**SELECTED, "if": condition}), on)
    assert environments(tmp_path) == expected


@pytest.mark.parametrize(
    ("matrix", "document"),
    [
        ("${{ fromJSON(needs.init.outputs.to) }}", "{ 'to': [LIST] }"),
        ({"to": "${{ fromJSON(needs.init.outputs.to) }}", "part": ["api"]}, "[LIST]"),
    ],
)
def test_outputs_select_the_values_of_a_matrix(tmp_path, matrix, document):
    pushed, chosen = (document.replace("LIST", items) for items in ("'dev', 'test'", "'${{ inputs.environment }}'"))
    script = f"""
        if [ "$GITHUB_EVENT_NAME" = push ]; then TO="{pushed}"; else TO="{chosen}"; fi
        echo "to=$TO" >> "$GITHUB_OUTPUT"
    """
    deployment = job(step("flyctl deploy"), environment="${{ matrix.to }}", strategy={"matrix": matrix})
    write(tmp_path, with_output(script, deployment), MAIN | choice("dev", "production"))
    assert environments(tmp_path) == {"push": {"dev", "test"}, "workflow_dispatch": {"dev", "production"}}


def test_a_skipped_step_has_empty_outputs(tmp_path):
    steps = [
        {"id": name, "if": f"github.ref_type == '{kind}'", "run": f'echo to={name} >> "$GITHUB_OUTPUT"'}
        for name, kind in (("production", "tag"), ("staging", "branch"))
    ]
    init = job(*steps, outputs={"to": "${{ steps.production.outputs.to || steps.staging.outputs.to }}"})
    write(tmp_path, {"init": init, "deploy": {"needs": "init", **SELECTED}}, BRANCHES_AND_TAGS)
    assert environments(tmp_path) == {"push": {"staging"}, "tag": {"production"}}


def test_the_default_of_an_input_selects_the_target_of_an_unread_call(tmp_path):
    passed = {"with": {"environment": "${{ github.event.inputs.environment || 'dev' }}"}, "secrets": "inherit"}
    on = {**MAIN, "workflow_dispatch": {"inputs": {"environment": {"type": "environment"}}}}
    write(tmp_path, {"call": {"uses": "other/ci/.github/workflows/deploy.yml@v1", **passed}}, on)
    gaps = {gap.path for gap in auditing.collect(tmp_path).gaps if gap.kind == "job.releases"}
    assert [path.partition("#")[2] for path in gaps] == ["main.yml (workflow_dispatch)/call"]


def setting(stage: str, site: str, script: str = 'echo HOST=a >> "$GITHUB_ENV"') -> dict:
    return {"name": f"Set variables for {stage}", "if": f"matrix.site == '{site}'", "run": script}


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        ([setting("staging", "net"), setting("production", "org")], ("no", "named")),
        ([setting("staging", "net")], ("assumed", "assumed")),  # nothing shows that the other site is production
        ([setting("staging", "net", "./notify"), setting("production", "org", "./notify")], ("assumed", "assumed")),
    ],
)
def test_conditional_settings_name_the_environment_of_a_run(tmp_path, steps, expected):
    matrix = {"matrix": {"site": ["net", "org"]}}
    write(tmp_path, {"go": job(*steps, step("flyctl deploy"), environment="${{ matrix.site }}", strategy=matrix)})
    found = statuses(tmp_path)
    assert (found["go (net)"], found["go (org)"]) == expected


@pytest.mark.parametrize(
    ("name", "target", "status"), [("go", "production", "named"), ("go", "qa", "no"), ("staging", "production", "no")]
)
def test_the_output_that_starts_a_job_names_its_environment(tmp_path, name, target, status):
    outputs = {"environment": "${{ steps.pick.outputs.to }}"}
    init = job({"id": "pick", "run": f'echo to={target} >> "$GITHUB_OUTPUT"'}, outputs=outputs)
    later = job(step("flyctl deploy"), needs="init", **{"if": f"needs.init.outputs.environment == '{target}'"})
    write(tmp_path, {"init": init, name: later})
    assert statuses(tmp_path)[name] == status
