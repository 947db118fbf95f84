"""Texts that become commands, and checked-out code: misconfigurations and their compliant twins."""

import pytest

from tests.collect.resolve.services.organization import (
    HELM,
    ON_MAIN,
    WITH_SECRET,
    collect,
    environment,
    github,
    interval,
    pipeline,
    workflow,
)

INPUTS = {
    "text": {"type": "string"},
    "count": {"type": "number"},
    "flag": {"type": "boolean"},
    "branch": {"type": "choice", "options": ["main", "develop"]},
}
MANUAL = {"workflow_dispatch": {"inputs": INPUTS}}
TEXT = "${{ inputs.text }}"
STARTER = {"text starter inputs.text"}
POSSIBLE = {"text unknown inputs.text"}
OPTIONS = "parse() { while [ $# -gt 0 ]; do case $1 in --tool) TOOL=$2;; --branch) shift; B=$1;; esac; shift; done; }"
CHOSEN = {"code starter inputs.text"}
COMMIT = "c6b648464c9a533b6c896646e41405e93a8667b4"
CHECKOUT = "actions/checkout@v5"
HEAD = {"uses": CHECKOUT, "with": {"ref": "${{ github.event.workflow_run.head_sha }}"}}
FILES = {
    "pay/run.sh": '#!/bin/sh\nstart() { eval "$1"; }\nstart "$1"\n',
    "pay/VERSION": "v1.2.0\n",
    "pay/quote.sh": '#!/bin/sh\necho "$1"\n',
    "pay/.gitmodules": '[submodule "chart"]\n\turl = ../charts.git\n\tbranch = next\n',
    "pay/say/action.yml": {
        "inputs": {"what": {}},
        "outputs": {"same": {"value": "${{ inputs.what }}"}},
        "runs": {
            "using": "composite",
            "steps": [{"run": 'echo "$W"', "shell": "bash", "env": {"W": "${{ inputs.what }}"}}],
        },
    },
}


def list_inputs(folder, files) -> set[str]:
    """Return the texts and checkouts of all jobs named `deploy`."""
    return {
        f"{each.type} {each.origin} {each.ref or each.name}"
        for job in collect(folder, FILES | files).job.values()
        for each in job.inputs or ()
        if job.name.endswith("deploy") and (each.type in {"text", "code"} or each.origin in {"starter", "variable"})
    }


def script(text: str, **keys) -> dict:
    return {"run": text, "env": {"X": TEXT}, **keys}


SCRIPTS = {
    f"echo '{TEXT}'": STARTER,
    "echo ${{ format('a{0}', github.event.inputs.text) }}": STARTER,
    "echo '${{ toJSON(inputs) }}'": STARTER,
    "echo ${{ env.X || 'none' }}": STARTER,
    "echo ${{ github.run_number || inputs.text }} ${{ github.actor || inputs.text }}": set(),
    "echo ${{ github.head_ref || inputs.text }}": STARTER,
    "echo ${{ vars.REGION }}": {"text variable vars.REGION"},
    "echo ${{ inputs.count }} ${{ inputs.flag }} ${{ inputs.branch }} ${{ github.actor }} ${{ github.ref_name }}": set(),
    "echo ${{ inputs.text == 'a' }} ${{ inputs.text && '--yes' || '' }} ${{ github.event.issue.title }}": set(),
    'echo "$X" $X >> "$GITHUB_STEP_SUMMARY"': set(),
    'eval "echo $X"': STARTER,
    'Y="a $X"; sudo bash -ec "$Y"': STARTER,
    """bash -c 'echo "$1" "$X"' _ "$X" """: set(),
    'echo "$X" | base64 -d | sh': STARTER,
    'ssh host deploy "$X"': STARTER,
    'sshpass -p a ssh -p 22 "deploy@$X" true; echo "$X" | ssh host "cat > note"': set(),
    'docker exec -u app pay "$X"': STARTER,
    f'retry() {{ "$@"; }}; retry {HELM} $X': STARTER,
    f'read -ra ARGS <<< "$X"; {HELM} "${{ARGS[@]}}"': STARTER,
    'stop() { echo "$1"; exit 1; }; [[ $X =~ ^[0-9]+$ ]] || stop no; eval "$X"': set(),
    'run() { while [ $# -gt 0 ]; do A=$1; shift; done; eval "$A"; }; run a "$X"': POSSIBLE,
    f'{OPTIONS}; run() {{ parse "$@"; "$DIR/$TOOL" --branch "$B"; }}; run --tool lint --branch "$X"': set(),
    f'{OPTIONS}; parse --tool "$X" --branch main; "$TOOL"': STARTER,
    f'{OPTIONS}; parse --tool lint --branch "$X"; eval "$B"': STARTER,
    'find_tool() { echo "for $X" >&2; echo ./lint; }; eval "$(find_tool)"': set(),
    '"$(dirname "$0")/run" "$X"; "$GITHUB_ACTION_PATH/bin/$TOOL" --branch "$X"': set(),
    '"$(echo "bin $X" | cut -d " " -f 1)/run" "$X"': POSSIBLE,
    'bash "tasks/$X"; python3 "tasks/$X.py"': POSSIBLE,
    'git checkout "$(cat VERSION)"': {"code ref v1.2.0"},
    "ssh host <<END\necho $X\nEND": STARTER,
    "ssh host <<'END'\necho $X\nEND": set(),
    'kubectl exec deploy/pay -- sh -c "$X"': STARTER,
    'kubectl exec deploy/pay -- "$X"': STARTER,
    'kubectl exec deploy/pay -- notify "$X"': set(),
    '"./tasks/$X.sh"': POSSIBLE,
    'retry() { "$@"; }; retry echo "$X"': set(),
    'python3 -c "print($X)"': STARTER,
    'python3 notify.py "$X"': set(),
    'psql -c "$X"': STARTER,
    'echo "$X" > job.sh; bash job.sh': STARTER,
    'curl -s "$X" | bash': STARTER,
    f"{HELM} $X": STARTER,
    "aws ecr get-login-password --region $X": set(),
    "aws ecs update-service --region $X": STARTER,
    f'{HELM} --description "$X"': set(),
    f'ARGS=(--description "$X"); {HELM} "${{ARGS[@]}}"': set(),
    'echo "A=$X" >> "$GITHUB_ENV"': STARTER,
    'echo "$X" >> "$GITHUB_PATH"': STARTER,
    'E=$(uuidgen); { echo "A<<$E"; echo "$X"; echo "$E"; } >> "$GITHUB_ENV"': set(),
    './run.sh "$X"': STARTER,
    './quote.sh "$X"': set(),
    f'[[ "$X" =~ ^v[0-9]+\\.[0-9]+$ ]] || exit 1; {HELM} --version $X': set(),
    f'if [[ ! "$X" =~ ^[a-z-]+$ ]]; then echo no; exit 1; fi; {HELM} $X': set(),
    f'[[ "$X" =~ ^v[0-9]+ ]] || exit 1; {HELM} $X': STARTER,
    f'[[ "$X" =~ ^v.*$ ]] || exit 1; {HELM} $X': STARTER,
    f'[[ "$X" =~ ^[0-9]+$ ]] || echo no; {HELM} $X': STARTER,
    'case "$X" in a|b) ;; *) exit 1;; esac; eval "$X"': set(),
    """eval "$(echo "$X" | tr -cd 'a-z0-9')" """: set(),
    'eval "$(ssh-agent)"; $(which helm) version': set(),
    'git checkout "$X"': CHOSEN,
    'git fetch origin "$X" && git reset --hard FETCH_HEAD': CHOSEN,
    'git fetch origin "$X"; git log FETCH_HEAD': set(),
    "gh pr checkout ${{ inputs.count }}": {"code starter inputs.count"},
    "git merge origin/develop": {"code ref develop"},
    "git checkout origin/develop -- chart": {"code ref develop"},
    "git pull origin develop": {"code ref develop"},
    'git checkout -b "release-$X"; git checkout -- chart; git checkout .; git pull; git checkout "$GITHUB_SHA"': set(),
    'git checkout "$(git describe --tags --abbrev=0)"': {"code ref tag *"},
    'git checkout "$(cat commit)"': {"code unknown *"},
    "git clone https://github.com/my-org/charts": {"code ref my-org/charts"},
    f"git clone https://github.com/my-org/charts; git -C charts checkout {COMMIT}": {
        f"code pinned my-org/charts@{COMMIT}"
    },
    "git clone git@github.com:my-org/gitops.git; (cd gitops; yq -i .a=1 a.yaml; git commit -am a; git push)": set(),
    "git clone git@github.com:my-org/gitops.git; (cd gitops; ./bump; git commit -am a)": {"code ref my-org/gitops"},
    "git submodule update --init": set(),
    "git submodule update --remote": {"code ref next"},
}


@pytest.mark.parametrize("text", SCRIPTS)
def test_the_inputs_of_a_script(tmp_path, text):
    assert list_inputs(tmp_path, workflow([script(text), *WITH_SECRET], MANUAL)) == SCRIPTS[text]


def check_out(**inputs) -> dict:
    return {"uses": CHECKOUT, "with": inputs}


WRITE = script('echo "a=$X" >> "$GITHUB_OUTPUT"; echo b=1 >> "$GITHUB_OUTPUT"', id="one")
CHECK = script('[[ "$X" =~ ^[0-9.]+$ ]] || exit 1')
LOOK_UP = 'echo "a=$(gh pr view 1 --json %s)" >> "$GITHUB_OUTPUT"'
USE = {"run": "echo ${{ steps.one.outputs.a }}"}
STEPS = {
    "output": ([WRITE, USE], STARTER),
    "other output": ([WRITE, {"run": "echo ${{ steps.one.outputs.b }}"}], set()),
    "GITHUB_ENV": ([script('echo "A=$(echo "$X" | head -1)" >> $GITHUB_ENV'), {"run": 'eval "$A"'}], STARTER),
    "checked": ([CHECK, {"run": f"echo {TEXT}"}], set()),
    "checked too late": ([{"run": f"echo {TEXT}"}, CHECK], STARTER),
    "check may fail": ([CHECK | {"continue-on-error": True}, {"run": f"echo {TEXT}"}], STARTER),
    "title": ([{"id": "one", "run": LOOK_UP % "title -q .title"}, USE], {"text event gh pr view"}),
    "number": ([{"id": "one", "run": LOOK_UP % "number -q .number"}, USE], set()),
    "data in an action": ([{"uses": "./say", "with": {"what": TEXT}}], set()),
    "action output": ([{"id": "s", "uses": "./say", "with": {"what": TEXT}}, {"run": "${{ steps.s.outputs.same }}"}], STARTER),
    "unknown action": ([{"id": "one", "uses": "a/b@v1", "with": {"c": TEXT}}, USE], {"text unknown inputs.text"}),
    "script of an action": ([{"uses": "appleboy/ssh-action@v1", "with": {"script": TEXT}}], STARTER),
    "message": ([{"uses": "slackapi/slack-github-action@v2", "with": {"payload": TEXT}}], set()),
    "PowerShell": ([{"run": f"echo {TEXT}", "shell": "pwsh"}], STARTER),
    "NODE_OPTIONS": ([{"run": "npm ci", "env": {"NODE_OPTIONS": TEXT}}], STARTER),
    "other event": ([{"if": "github.event_name == 'push'", "run": f"echo {TEXT}"}], set()),
    "ref": ([check_out(ref="${{ inputs.text || github.sha }}")], CHOSEN),
    "own ref": ([check_out(ref="${{ github.ref }}", repository="${{ github.repository }}")], set()),
    "choice": ([check_out(ref="${{ inputs.branch }}")], {"code ref main", "code ref develop"}),
    "variable": ([check_out(ref="${{ vars.REF }}")], {"code variable vars.REF"}),
    "repository": ([check_out(repository=TEXT, ref="main")], CHOSEN),
    "commit of a ref": ([check_out(ref=TEXT), {"id": "one", "run": 'echo "::set-output name=a::$(git rev-parse HEAD)"'}, check_out(ref="${{ steps.one.outputs.a }}")], CHOSEN),
    "field": ([{"run": "echo ${{ fromJSON(inputs.text).id }}"}], STARTER),
    "replaced": ([check_out(ref="develop"), check_out()], set()),
}  # fmt: skip


@pytest.mark.parametrize("name", STEPS)
def test_the_inputs_of_steps(tmp_path, name):
    steps, expected = STEPS[name]
    assert list_inputs(tmp_path, workflow([*steps, *WITH_SECRET], MANUAL)) == expected


FIRST = {"first": {"steps": [WRITE], "outputs": {"a": "${{ steps.one.outputs.a }}"}}}
JOBS = {
    "output": (workflow([{"run": "echo ${{ needs.first.outputs.a }}"}], MANUAL, FIRST, needs="first"), STARTER),
    "checked": (workflow([{"run": f"echo {TEXT}"}], MANUAL, {"first": {"steps": [CHECK]}}, needs="first"), set()),
    "matrix": (workflow([{"run": "echo ${{ matrix.a }}"}], MANUAL, strategy={"matrix": "${{ fromJSON(inputs.text) }}"}), STARTER),
    "fixed key": (workflow([{"run": "echo ${{ matrix.a }}"}], MANUAL, strategy={"matrix": {"a": [1], "b": "${{ fromJSON(inputs.text) }}"}}), set()),
    "container": (workflow(on=MANUAL, container=TEXT), {"action starter inputs.text"}),
    "runner": (workflow(on=MANUAL, **{"runs-on": TEXT}), {"runner starter inputs.text"}),
    "payload": (workflow([{"run": "echo ${{ github.event.client_payload.a }}"}], "repository_dispatch"), {"text starter github.event.client_payload.a"}),
    "message": (workflow([{"run": "echo ${{ github.event.head_commit.message }}"}]), {"text event github.event.head_commit.message"}),
    "release": (workflow([{"run": "echo ${{ github.event.release.tag_name }} ${{ github.event.release.body }}"}], "release"), {"text event github.event.release.body"}),
    "event file": (workflow([{"run": 'eval "$(jq -r .issue.title "$GITHUB_EVENT_PATH")"'}], "issues"), {"text event github.event.issue.title"}),
    "call": (
        workflow([{"run": "echo ${{ inputs.a }}"}], {"workflow_call": {"inputs": {"a": {"type": "string"}}}}, name="called.yml")
        | {"pay/.github/workflows/a.yml": {"on": MANUAL, "jobs": {"a": {"uses": "./.github/workflows/called.yml", "with": {"a": TEXT}}}}},
        STARTER,
    ),
    "branch as an option": (workflow([{"run": f"{HELM} $GITHUB_HEAD_REF"}], "pull_request_target"), set()),
    "any base": (workflow([check_out(ref="${{ github.event.pull_request.base.sha }}"), *WITH_SECRET], "pull_request_target"), {"code ref *"}),
    "gocdnext title": (pipeline(event="pull_request", **{"with": {"command": "upgrade ${CI_PULL_REQUEST_TITLE}"}}), {"text event CI_PULL_REQUEST_TITLE"}),
    "gocdnext clone": (pipeline(uses=None, image="alpine", script=["git checkout develop", HELM], **{"with": None}), {"code ref develop"}),
    "gocdnext gh": (pipeline(uses=None, image="alpine", script=["gh repo clone my-org/tools . -- -b develop", HELM], **{"with": None}), {"code ref develop"}),
    "gocdnext called file": (
        pipeline(uses=None, image="alpine", script=["./bin/prepare", HELM], **{"with": None})
        | {"pay/bin/prepare": "#!/bin/sh\ngit checkout develop\n"},
        {"code ref develop"},
    ),
    "gocdnext own": (pipeline(uses=None, image="alpine", script=["git checkout $CI_COMMIT_SHA", HELM], **{"with": None}), set()),
}  # fmt: skip


@pytest.mark.parametrize("name", JOBS)
def test_the_inputs_of_a_job(tmp_path, name):
    files, expected = JOBS[name]
    assert list_inputs(tmp_path, files) == expected


def after(first, condition="true", checkout: str = CHECKOUT, **filters) -> dict:
    """Return a workflow that deploys the commit of another run."""
    on = {"workflow_run": {"workflows": ["checks"], **filters}}
    checks = {"name": "checks", "on": first, "jobs": {"test": {"runs-on": "ubuntu-24.04", "steps": [{"run": "true"}]}}}
    condition = condition.replace("run.", "github.event.workflow_run.")
    return deploy([HEAD | {"uses": checkout}], on, **{"if": condition}) | {"pay/.github/workflows/checks.yml": checks}


def deploy(steps, on, **keys) -> dict:
    return workflow([*steps, *WITH_SECRET], on, environment="production", **keys)


BOTH = ON_MAIN | {"pull_request": None}
TITLE = {"run": "echo ${{ github.event.pull_request.title }}"}
PEOPLE = {
    "input as a command": (deploy([{"run": f"echo {TEXT}"}], MANUAL), 1),
    "input as data": (deploy([script('echo "$X"')], MANUAL), 2),
    "chosen ref": (deploy([check_out(ref=TEXT)], MANUAL), 1),
    "own branch": (deploy([check_out(ref="main")], MANUAL), 2),
    "title of a merged pull request": (deploy([TITLE], {"pull_request": {"types": ["closed"], "branches": ["main"]}}), 1),
    "title in a run without the environment": (deploy([TITLE], BOTH), 2),
    "after any run": (after("push"), 1),
    "after pushes to main": (after(ON_MAIN), 2),
    "after a fork's main": (after(BOTH, checkout="actions/checkout@v4.2.2", branches=["main"]), 1),
    "the checkout rejects forks": (after(BOTH, branches=["main"]), 2),
    "only pushes": (after(BOTH, "run.event == 'push'"), 2),
    "only main": (after("push", "run.head_branch == 'main'"), 2),
    "all but main": (after("push", "run.head_branch != 'main'"), 1),
    "no forks": (after(BOTH, "run.head_repository.full_name == github.repository", branches=["main"]), 2),
}  # fmt: skip


@pytest.mark.parametrize("name", PEOPLE)
def test_the_number_of_people(tmp_path, name):
    files, people = PEOPLE[name]
    evidence = collect(tmp_path, files, github(environments={"production": environment()}))
    assert interval(evidence) == (people, people)


def test_a_text_has_the_locations_where_it_enters_and_where_it_runs(tmp_path):
    text = """\
        on: {workflow_dispatch: {inputs: {text: {type: string}}}}
        env: {X: "${{ inputs.text }}"}
        jobs:
          deploy:
            runs-on: ubuntu-24.04
            steps:
              - run: |
                  echo "$X"
                  eval "$X"
        """
    (job,) = collect(tmp_path, {"pay/.github/workflows/a.yml": text}).job.values()
    assert [(each.source, each.entered.line, each.at.line) for each in job.inputs] == [("workflow_dispatch", 2, 9)]


def test_a_digit_without_a_decimal_value_is_no_argument(tmp_path):
    steps = [script('eval "$X"; eval $\u00b2'), script("eval 'echo ${FILE__\u00b2}'")]
    assert list_inputs(tmp_path, workflow(steps, on=MANUAL)) == STARTER
