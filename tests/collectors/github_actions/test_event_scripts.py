"""Scripts are evaluated for each event. A branch that an unknown value selects has only possible effects."""

import json

import pytest

HELM = "helm upgrade web oci://example.com/web -n"
ON = {"push": {"branches": ["main"]}, "release": {"types": ["published"]}}
BY_EVENT = {"push": {"stage"}, "release": {"prod"}}
OPTIONS = f"""ns=prod
while getopts ":ve:t:" option; do
  case $option in e) ns=$OPTARG;; t) tag=$OPTARG;; v) set -x;; *) exit 1;; esac
done
shift $((OPTIND - 1))
{HELM} "$ns"
"""
LONG_OPTIONS = f"""live=0
parse() {{
  while [[ $# -gt 0 ]]; do
    case "$1" in --live) live=1; shift;; --tag) tag="$2"; shift 2;; *) break;; esac
  done
}}
parse "$@"
if [ "$live" -eq 1 ]; then {HELM} prod; else {HELM} stage; fi
"""
FILES = {"options.sh": OPTIONS, "long.sh": LONG_OPTIONS}


@pytest.fixture
def targets(collect_jobs, tmp_path):
    """Return the namespaces that the jobs change, by the events of their pipeline."""

    def collect(jobs, on=ON):
        for name, text in FILES.items():
            (tmp_path / name).write_text(text)
        jobs = {name: {"runs-on": "x", **job} for name, job in jobs.items()}
        found = {}
        for job in collect_jobs(json.dumps({"on": on, "jobs": jobs})):
            label = job.pipeline.partition(" (")[2].rstrip(")")
            found.setdefault(label, set()).update(touch.namespace for touch in job.touches)
        return found

    return collect


def job(*scripts, **settings):
    return {"steps": [{"id": f"s{index}", "run": script} for index, script in enumerate(scripts)], **settings}


@pytest.mark.parametrize(
    "scripts",
    [
        [f'if [ "${{{{ github.event_name }}}}" = release ]; then ns=prod; else ns=stage; fi; {HELM} $ns'],
        [f"case $GITHUB_REF in refs/tags/*) {HELM} prod;; *) {HELM} stage;; esac"],
        [f'if [[ "${{{{ github.ref }}}}" =~ ^refs/tags/ ]]; then {HELM} prod; else {HELM} stage; fi'],
        [f'[[ ${{GITHUB_REF#refs/}} == heads/* && -n "$GITHUB_REF" ]] && ns=stage || ns=prod; {HELM} $ns'],
        [f'if echo "$GITHUB_REF" | grep -q ^refs/heads; then {HELM} stage; exit 0; fi; {HELM} prod'],
        [f'is() {{ [ "$GITHUB_EVENT_NAME" = "$1" ]; }}; if is release; then {HELM} prod; else {HELM} stage; fi'],
        [f'pick() {{ if [ $GITHUB_REF_TYPE = tag ]; then echo prod; else echo stage; fi; }}; {HELM} "$(pick)"'],
        [f"{HELM} ${{{{ github.event_name == 'release' && 'prod' || 'stage' }}}}"],
        ['if [ $GITHUB_EVENT_NAME = push ]; then ./options.sh -vt "$TAG" -e stage; else ./options.sh -t x; fi'],
        ["./long.sh --tag $TAG ${{ github.event_name == 'release' && '--live' || '' }}"],
        [
            'if [ $GITHUB_EVENT_NAME = push ]; then echo "LIVE=no" >> $GITHUB_ENV; else echo LIVE=yes >> $GITHUB_ENV; fi',
            f'if [ "$LIVE" = yes ]; then {HELM} prod; else {HELM} stage; fi',
        ],
        [
            'ns=prod; [ $GITHUB_EVENT_NAME != push ] || ns=stage; echo "ns=$ns" >> "$GITHUB_OUTPUT"',
            f"{HELM} ${{{{ steps.s0.outputs.ns }}}}",
        ],
    ],
)
def test_each_event_has_its_own_branch(targets, scripts):
    assert targets({"a": job(*scripts)}) == BY_EVENT


def test_events_that_only_print_different_texts_share_a_pipeline(targets):
    script = f"if [ $GITHUB_EVENT_NAME = push ]; then echo production; fi; {HELM} prod"
    assert targets({"a": job(script)}) == {"": {"prod"}}


PLAN = job(
    'if [ $GITHUB_REF_TYPE = tag ]; then\necho "live=true" >> $GITHUB_OUTPUT\nns=prod\nelse ns=stage; fi\n'
    'echo "ns=$ns" >> $GITHUB_OUTPUT',
    outputs={name: f"${{{{ steps.s0.outputs.{name} }}}}" for name in ("ns", "live")},
)


def test_an_output_of_a_job_selects_the_target(targets):
    assert targets({"plan": PLAN, "a": job(f"{HELM} ${{{{ needs.plan.outputs.ns }}}}", needs="plan")}) == BY_EVENT


@pytest.mark.parametrize(
    ("condition", "expected"),
    [
        ("needs.plan.outputs.live == 'true'", {"push": set(), "release": {"prod"}}),
        # The output is also empty if its job fails.
        ("always() && needs.plan.outputs.ns == ''", {"push": {"prod"}, "release": {"prod"}}),
    ],
)
def test_an_output_of_a_job_skips_another_job(targets, condition, expected):
    assert targets({"plan": PLAN, "a": job(f"{HELM} prod", needs="plan", **{"if": condition})}) == expected


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        # The files do not show the value.
        (f'if [ "${{{{ vars.TO }}}}" = live ]; then {HELM} prod; else {HELM} stage; fi', {None, "stage"}),
        (f'ns=stage; [ "$(cat target)" = production ] && ns=prod; {HELM} $ns', {None, "stage"}),
        (f'[ "$TO" = production ] || exit 0; {HELM} prod', {None}),
        (f"case $TO in production) {HELM} prod;; staging) {HELM} stage;; esac", {None, "stage"}),
        # Every branch changes production.
        (f'if [ "$TO" = live ]; then {HELM} prod --wait; else {HELM} prod; fi', {"prod"}),
        (f'go() {{ {HELM} prod; }}; if [ "$TO" = live ]; then go; else go; fi', {"prod"}),
        (f'go() {{ {HELM} prod; }}; if [ "$TO" = live ]; then go; fi; go', {"prod"}),
        (f'[ "$TO" = production ] || exit 1; {HELM} prod', {"prod"}),
        # Ordinary checks.
        (f"if [ -f chart.tgz ]; then {HELM} prod; fi", {"prod"}),
        (f"for i in 1 2 3; do {HELM} prod && break; sleep 5; done", {"prod"}),
        (f'if [ "$(cat status)" != deployed ]; then {HELM} prod; fi', {"prod"}),
        (f"ok=no; until [ $ok = yes ]; do if [ $ok = again ]; then {HELM} prod; fi; ok=again; done", {"prod"}),
        (f"to=prod; f() {{ test -f x && return; to=dev; }}; f; if [ $to = prod ]; then {HELM} prod; fi", {"prod"}),
        (f"to=dev; a || to=prod; if [ $to = prod ]; then {HELM} prod; fi", {"prod"}),
        # Each branch of the repository can be pushed.
        (f'if [ "$GITHUB_REF_NAME" = main ]; then {HELM} prod; else {HELM} stage; fi', {"prod", "stage"}),
    ],
)
def test_only_an_unknown_selection_makes_a_deployment_unknown(targets, script, expected):
    assert targets({"a": job(script)}, on={"push": {"branches": ["**"]}}) == {"": expected}


UNDECIDED, ALWAYS = {"push": {"prod"}, "pull_request": {None}}, {"": {"prod"}}


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        (f'if [ "$(python3 ci/due.py)" = 1 ]; then {HELM} prod; fi', UNDECIDED),
        (f'due=$(node due.mjs); [ -n "$due" ] || exit 0; {HELM} prod', UNDECIDED),
        (f"case $(./due.rb) in now) {HELM} prod;; esac", UNDECIDED),
        (f'if [ "$(cat /tmp/mode)" = 1 ]; then {HELM} prod; fi', UNDECIDED),
        (f'if [ "$(curl -s https://flags.example | jq .due)" = 1 ]; then {HELM} prod; fi', UNDECIDED),
        (f"curl -f https://shop.example && {HELM} prod", ALWAYS),
        (f'if [ "$(cat due.py)" = 1 ]; then {HELM} prod; fi', ALWAYS),
        (f'if [ "$(python3 due.py)" = 1 ]; then echo due; fi; {HELM} prod', ALWAYS),
        (f'if [ "$(python3 due.py)" = 1 ]; then out=$({HELM} prod); fi', UNDECIDED),
        *(
            (f'if [ "$(python3 due.py)" = 1 ]; then {work}; fi; {HELM} prod', ALWAYS)
            for work in ("pytest", "eslint .", "dirs=$(python3 dirs.py)", "zork compile", "zork check")
        ),
        (f"python3 build.py && {HELM} prod", ALWAYS),
    ],
)
def test_the_output_of_an_unread_program_may_exclude_pull_requests(targets, script, expected):
    assert targets({"ship": job(script)}, {"push": ON["push"], "pull_request": None}) == expected


def test_a_checkout_replaces_the_action_in_its_folder(targets, tmp_path):
    select = 'if [ "$GITHUB_EVENT_NAME" = push ]; then ns=stage; else ns=prod; fi\necho "ns=$ns" >> $GITHUB_OUTPUT'
    deploy = [{"if": f"steps.s.outputs.ns == '{name}'", "run": f"{HELM} {name}"} for name in ("stage", "prod")]
    for folder, steps in {"deploy": [{"id": "s", "run": select}, *deploy], "app/deploy": [{"run": "true"}]}.items():
        action = {"runs": {"using": "composite", "steps": [{**step, "shell": "bash"} for step in steps]}}
        (tmp_path / folder).mkdir(parents=True)
        (tmp_path / folder / "action.yml").write_text(json.dumps(action))
    steps = [{"uses": "actions/checkout@v4", "with": {"path": "app"}}, {"uses": "./app/deploy"}]
    assert targets({"a": {"steps": steps}}) == BY_EVENT
