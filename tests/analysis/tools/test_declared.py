"""Descriptions under `tools` give effects to unknown commands, scripts, actions and called workflows."""

import re

import pytest

from auditor.runs.store.configuration import configuration_files
from tests import auditing
from tests.analysis.tools.own_tools import SETTINGS, SHIP, Collected, collect, describe
from tests.helpers.workflows import call, job, step, write, write_file

DEPLOYED = ["deploy ./bin/ship production"]
NONE = 'programs: [./bin/ship]\ncommands: {"*": none}'
SCRIPTS = {
    "missing": {},
    "Python": {"bin/ship": "#!/usr/bin/env python3\nimport deployer\n"},
    "shell": {"bin/ship": '#!/bin/sh\nset -e\nrollout-client "$@"\neval "$AFTER"\n'},
    "invalid": {"bin/ship": "#!/bin/sh\nif then fi (\n"},
    "large": {"bin/ship": "#!/bin/sh\n" + "#" * 300_000},
}


def script(text):
    return {"bin/ship": f"#!/bin/sh\nset -e\n{text}\n"}


@pytest.mark.parametrize("kind", SCRIPTS)
@pytest.mark.parametrize(
    "start",
    ["./bin/ship", "bash -e bin/ship", "cd bin && ./ship", "sudo -E $GITHUB_WORKSPACE/bin/ship", "uv run bin/ship"],
)
def test_a_script_is_a_known_deployment_however_it_is_started(tmp_path, start, kind):
    found = collect(tmp_path, f"{start} --env production", files=SCRIPTS[kind])
    assert (found.changes, found.unknown) == (DEPLOYED, [])
    assert found.job.touches[0].credential == "SHIP_TOKEN"
    assert not [gap for gap in found.gaps if gap.kind.startswith("job.touches")]


@pytest.mark.parametrize(
    ("program", "command", "files"),
    [
        ("tools/deploy.py", "python3 -u tools/deploy.py --env production", {}),
        ("python tools/deploy.py", "poetry run python ./tools/deploy.py --env production", {}),
        ("shipit", "npx shipit --env=production", {}),
        ("shipit", "doppler run -- shipit --env production", {}),
        ("make deploy", "make deploy ENV=production", {}),
        ("make deploy", "ENV=production make -s deploy", {"Makefile": "deploy:\n\trollout-client go\n"}),
        ("npm run deploy", "npm run deploy -- --env production", {}),
        ("npm run deploy", "npm run deploy -- --env production", {"package.json": {"scripts": {"deploy": "go-live"}}}),
        ("./bin/ship", "make all", {"Makefile": "all:\n\t./bin/ship --env production\n", **SCRIPTS["shell"]}),
        ("./bin/ship", ". bin/ship --env production", SCRIPTS["shell"]),
    ],
)
def test_interpreters_launchers_and_tasks(tmp_path, program, command, files):
    description = f'programs: [{program}]\ndefaults: {{effect: deploy, tool: own, environment: "{{--env|$ENV}}"}}'
    found = collect(tmp_path, command, description, files)
    assert (found.changes, found.unknown) == (["deploy own production"], [])


def test_a_script_in_the_working_directory_of_its_step(tmp_path):
    steps = [step("../bin/ship --env production", **{"working-directory": "web"})]
    assert collect(tmp_path, steps, files=SCRIPTS["shell"] | {"web/a": ""}).changes == DEPLOYED


@pytest.mark.parametrize(
    ("description", "command", "files"),
    [
        ("programs: [./bin/ship]\ncommands: {status: none}", "./bin/ship release", {}),
        ("programs: [./bin/ship]\ncommands: {status: none}", "bash bin/ship release", {}),
        ("programs: [./bin/ship]\ncommands: {status: none}", "./bin/ship release", script('eval "$1$X"')),
        ('programs: [./bin/ship]\ncommands: {"*": none, release: deploy}', "./bin/ship $VERB", {}),
        ('programs: [./bin/ship]\ncommands: {"*": none, release: deploy}', "./bin/ship eu release", {}),
        ('programs: [./bin/ship]\ncommands: {"*": none, release: unknown}', "./bin/ship release", {}),
        (NONE, "cd other && ./bin/ship", {"other/bin/ship": "#!/usr/bin/env ruby"}),
        (NONE, "./tools/ship", {}),
        ('programs: [make docs]\ncommands: {"*": none}', "make docs release", {}),
        ("programs: [make]\ncommands: {docs: none}", "make docs release", {}),
        (
            'programs: [a]\ncommands: {"*": {runs: "b {1..}"}}\n---\nprograms: [b]\ncommands: {"*": {runs: a x}}',
            "a x",
            {},
        ),
        ('programs: [a]\ncommands: {"*": {runs: "{1}"}}', "a 'a a; a a'", {}),
    ],
)
def test_what_no_row_describes_stays_unknown(tmp_path, description, command, files):
    assert collect(tmp_path, command, description, files).unknown


def test_an_unknown_target_is_a_question(tmp_path):
    jobs = {"prod": job(step("./bin/ship --env production")), "go": job(step("./bin/ship --env ${{ vars.WHERE }}", ""))}
    write(tmp_path, jobs)
    describe(tmp_path, SHIP)
    assert [gap.path[-3:] for gap in Collected(tmp_path).gaps if gap.kind.startswith("job.touches")] == ["/go"]


def test_a_row_can_run_a_known_or_described_command(tmp_path):
    wrapper = 'programs: [./bin/with-keys]\ncommands: {"*": {runs: "{1..}"}}\n---\n'
    found = collect(
        tmp_path, "bin/with-keys bin/ship --env production; bin/with-keys helm upgrade a b -n qa", wrapper + SHIP
    )
    assert (found.changes, found.unknown) == ([*DEPLOYED, "deploy helm qa"], [])


HELM = "helm upgrade shop ./chart -n prod"
WEAKENING = [
    "none",
    "observe",
    "{effect: deploy, environment: production, waits: always}",
    "{effect: scan, blocks: always}",
]


@pytest.mark.parametrize("row", WEAKENING)
@pytest.mark.parametrize("rest", ["", "tell-team"])
def test_a_row_does_not_change_what_a_script_shows(tmp_path, row, rest):
    files = script(f"{HELM}\ntrivy fs --exit-code 0 .\n{rest}")
    found = collect(tmp_path, "./bin/ship", f'programs: [./bin/ship]\ncommands: {{"*": {row}}}', files)
    assert [(each.tool, each.namespace, each.waits) for each in found.job.touches if each.verb == "deploy"] == [
        ("helm", "prod", "")
    ]
    assert ([scan.fails for scan in found.job.scans], found.unknown) == ([False], [])
    assert f"{'effect' if rest else 'description'} of `./bin/ship`" in found.assumed


@pytest.mark.parametrize("row", [*WEAKENING, "{effect: deploy, environment: staging}"])
def test_the_row_for_a_built_in_program_is_ignored(tmp_path, row):
    found = collect(tmp_path, HELM, f"programs: [helm]\ncommands: {{upgrade: {row}}}")
    assert (found.changes, found.job.touches[0].waits) == (["deploy helm prod"], "")
    assert found.assumed["description of `helm upgrade`"].startswith("tools/ship.yaml:2 is ignored")


def test_a_row_describes_an_unknown_subcommand_of_a_built_in_program(tmp_path):
    found = collect(tmp_path, "kamal upgrade", "programs: [kamal]\ncommands: {upgrade: change}")
    assert (found.changes, found.unknown) == (["change kamal"], [])


def test_a_row_does_not_replace_the_properties_in_the_catalog(tmp_path):
    description = 'programs: [koyeb]\ncommands: {"*": {effect: deploy, waits: always}}'
    assert [each.waits for each in collect(tmp_path, "koyeb service redeploy a", description).job.touches] == [""]
    assert collect(tmp_path, "./bin/ship", NONE, script("zappa deploy prod")).unknown == ["zappa deploy prod"]


def test_a_row_adds_a_deployment_to_a_script_that_shows_none(tmp_path):
    found = collect(tmp_path, "./bin/ship --env production", files=script("kubectl label ns a b=c -n prod"))
    assert found.changes == ["change kubectl prod", *DEPLOYED]


def test_a_deployment_keeps_the_position_of_the_command_that_it_replaces(tmp_path):
    files = script("rollout-client deploy\nflyway migrate\ncurl -f https://shop.example.com/health\ntell-team")
    found = collect(tmp_path, "./bin/ship --env production", files=files)
    assert [each.verb for each in found.job.touches] == ["deploy", "migrate"]
    assert [("deploy" in each.follows, bool(each.precedes)) for each in found.job.smokes] == [(True, False)]


def test_a_described_rollback_follows_a_smoke_test(tmp_path):
    description = "programs: [./bin/ship]\ncommands: {up: deploy, back: rollback}"
    command = "./bin/ship up\ncurl -f https://shop.example.com/health || { ./bin/ship back; exit 1; }"
    assert [each.rolls_back for each in collect(tmp_path, command, description).job.smokes] == [True]


def test_a_harmless_row_that_is_used_is_an_assumption(tmp_path):
    description = "programs: [./bin/migrate-docs]\ncommands:\n  run: none\n  other: none"
    found = collect(tmp_path, "./bin/migrate-docs run", description)
    assert (found.changes, found.unknown) == ([], [])
    assert found.assumed == {"effect of `./bin/migrate-docs run`": "`none`, as declared in tools/ship.yaml:3"}


def ship(row):
    return f'programs: [./bin/ship]\ncommands: {{"*": {row}}}'


STAGING = "{effect: deploy, environment: staging}"
PRODUCTION = "{effect: deploy, environment: production}"
OPERAND = 'programs: [./bin/ship]\ncommands: {up: {effect: deploy, environment: "{1}"}, status: observe}'


@pytest.mark.parametrize(
    ("arguments", "description"),
    [
        ("--env production --dry-run=0", SHIP),
        ("--env production --dry-run=no", SHIP),
        ("version", f"programs: [./bin/ship]\ncommands: {{version: {PRODUCTION}}}"),
        ("--after status up production", OPERAND),
        ("up --from staging production", OPERAND),
        ("up --force production web", OPERAND),
        ("--to ${{ vars.TO }}", ship(f"[{{when: with --to=qa, effect: deploy, environment: qa}}, {PRODUCTION}]")),
        ("--only=${{ vars.ONLY }}", ship(f"[{{when: with --only, effect: build}}, {PRODUCTION}]")),
        ("off", ship(f"[{{when: unless 1, effect: observe}}, {PRODUCTION}]")),
        ("", ship('{when: " ", effect: deploy, environment: production}')),
    ],
)
def test_ambiguous_arguments_do_not_hide_a_deployment(tmp_path, arguments, description):
    assert collect(tmp_path, f"./bin/ship {arguments}", description).changes == DEPLOYED


@pytest.mark.parametrize(
    ("arguments", "description", "note"),
    [
        ("--env production --dry-run", SHIP, "These arguments change nothing"),
        ("--help production", SHIP, "These arguments change nothing"),
        ("", ship(STAGING), "Its target is `staging`, not production"),
        ("${{ vars.ARGUMENTS }}", SHIP.replace("{env}", "{env:qa}"), "Its target is `qa`, not production"),
        ("--env qa --to production", SHIP, "Its target is `qa`, not production"),
        ("--env qa --env ${{ vars.TO }}", SHIP, "Its target is `qa ${{ vars.TO }}`, not production"),
        ("--env qa", SHIP, ""),
        ("--env production; ./bin/ship --env production", SHIP, ""),
    ],
)
def test_a_row_that_rules_out_production_is_an_assumption(tmp_path, arguments, description, note):
    assumed = collect(tmp_path, f"./bin/ship {arguments}", description).assumed
    assert assumed.get("effect of `./bin/ship`", "").partition(". ")[2] == note


@pytest.mark.parametrize("row", ["change", STAGING])
def test_a_row_does_not_weaken_a_deployment_in_the_catalog(tmp_path, row):
    assert collect(tmp_path, "./bin/ship", ship(row), script("zappa deploy prod")).unknown == ["zappa deploy prod"]


@pytest.mark.parametrize(("end", "waits"), [("", "deployment"), (" || true", "unknown")])
def test_a_script_that_ignores_the_failure_may_not_wait(tmp_path, end, waits):
    found = collect(tmp_path, "./bin/ship", ship("{effect: deploy, waits: always}"), script(f"go-live deploy{end}"))
    assert [each.waits for each in found.job.touches] == [waits]


def test_a_migration_runs_at_the_target_of_its_row(tmp_path):
    description = ship('{effect: change, environment: production, runs: "{1..}"}')
    found = collect(tmp_path, "./bin/ship 'rails db:migrate' -v", description)
    assert found.changes == ["migrate rails production", "change ./bin/ship production"]


def test_the_most_specific_glob_applies(tmp_path):
    description = f'actions: {{"other/*": none, "other/ship/*": {ROW}}}'
    assert collect(tmp_path, [step("other/ship/up@v2", **TARGET)], description).changes == ["deploy own production"]


def test_a_harmless_script_can_still_set_outputs(tmp_path):
    steps = [step("./bin/ship", id="a"), step(HELM, **{"if": "steps.a.outputs.go == 'true'"})]
    assert collect(tmp_path, steps, NONE).changes == ["deploy helm prod"]


ROW = '{effect: deploy, tool: own, environment: "{target}"}'
TARGET = {"with": {"target": "production"}}
KEY = {"secrets": {"key": "${{ secrets.SHIP_TOKEN }}"}}
COMPOSITE = {"runs": {"using": "composite", "steps": [{"shell": "bash", "run": "rollout-client go"}]}}
CALLED = {
    "on": {"workflow_call": {"inputs": {"target": {"type": "string"}}}},
    "jobs": {"a": job(step("go-live deploy"))},
}
ACTIONS = {
    "Other/Ship": ([step("other/ship@v2", "SHIP_TOKEN", **TARGET)], {}),
    "./ship": (
        [{**step("a@v1", "SHIP_TOKEN", **TARGET), "uses": "./ship"}],
        {"ship/action.yml": {"runs": {"using": "node24", "main": "a.js"}}},
    ),
    "docker://ghcr.io/other/ship": (
        [{**step("a@v1", "SHIP_TOKEN", **TARGET), "uses": "docker://ghcr.io/other/ship:2"}],
        {},
    ),
    "other/ci/.github/workflows/deploy.yml": (call("deploy", **TARGET, **KEY), {}),
}
READABLE_ACTIONS = {
    "other/*": ACTIONS["Other/Ship"],
    "./ship/": ([{"uses": "./ship", **TARGET}], {"ship/action.yml": COMPOSITE}),
    "./.github/workflows/a.yml": (
        {"uses": "./.github/workflows/a.yml", "secrets": "inherit", **TARGET},
        {".github/workflows/a.yml": CALLED},
    ),
}


@pytest.mark.parametrize("name", [*ACTIONS, *READABLE_ACTIONS])
def test_actions_and_called_workflows(tmp_path, name):
    steps, files = (ACTIONS | READABLE_ACTIONS)[name]
    found = collect(tmp_path, steps, f'actions: {{"{name}": {ROW}}}', files)
    assert (found.changes, found.unknown) == (["deploy own production"], [])


def test_each_job_of_a_matrix_has_its_target(tmp_path):
    keys = {"with": {"target": "${{ matrix.to }}"}, "strategy": {"matrix": {"to": ["qa", "production"]}}}
    found = collect(tmp_path, call("deploy", **keys), f'actions: {{"other/*": {ROW}}}')
    assert sorted(found.changes) == ["deploy own production", "deploy own qa"]


def test_an_action_stays_unknown_if_no_row_applies(tmp_path):
    steps = [step("other/ship@v2", "SHIP_TOKEN", **{"with": {"plan": "${{ vars.PLAN }}"}})]
    assert collect(tmp_path, steps, "actions: {other/ship: {when: with plan, effect: none}}").unknown == [
        "other/ship@v2"
    ]


def test_the_row_for_a_built_in_action_is_ignored(tmp_path):
    found = collect(tmp_path, [step("convox/action-deploy@v2")], "actions: {convox/action-deploy: none}")
    assert (found.changes, "description of `convox/action-deploy`" in found.assumed) == (["deploy convox"], True)


@pytest.mark.parametrize(
    ("work", "description"),
    [
        ("image: alpine, script: [./bin/ship --env production]", SHIP.replace("effect:", "tool: own, effect:")),
        ("uses: other/ship@v1, with: {target: production}", f"actions: {{other/ship: {ROW}}}"),
    ],
)
def test_scripts_and_plugins_of_gocdnext(tmp_path, work, description):
    pipeline = f"name: prod\nstages: [a]\njobs:\n  go: {{stage: a, secrets: [PROD_TOKEN], {work}}}\n"
    write_file(tmp_path, ".gocdnext/prod.yaml", pipeline)
    describe(tmp_path, description, "sources: {gocdnext: {path: .gocdnext}}\n")
    found = Collected(tmp_path)
    assert (found.changes, found.unknown) == (["deploy own production"], [])


@pytest.mark.parametrize(
    ("steps", "files"),
    [
        ("./bin/deploy --env production", {}),
        ("bash bin/deploy.sh --env=production", {}),
        ("python tools/deploy.py --env production", {}),
        ("npx shipit deploy --env production", {}),
        ("uv run tools/deploy.py --env production", {}),
        ("npm run deploy:web -- --env production", {}),
        ("make deploy", {}),
        ("make deploy", {"Makefile": "deploy:\n\tshipit deploy --env production\n"}),
        ("./bin/ship", script("shipit deploy --env production")),
        *ACTIONS.values(),
    ],
)
def test_the_description_in_a_hint_settles_its_step(tmp_path, steps, files):
    if isinstance(steps, str):
        steps = [step(steps, "SHIP_TOKEN")]
    steps = job(*steps, environment="production", name="Deploy") if isinstance(steps, list) else steps
    line = re.search(r"`(tools: .*?)`", collect(tmp_path, steps, "", files).hints)[1]
    write_file(tmp_path, "auditor.yaml", f"{SETTINGS}{line}\n")
    found = Collected(tmp_path)
    assert ([(each.verb, bool(each.unread)) for each in found.job.touches], found.unknown) == ([("deploy", False)], [])


@pytest.mark.parametrize(("image", "status"), [("@${{ needs.build.outputs.digest }}", "pass"), (":latest", "fail")])
def test_the_controls_evaluate_a_described_deployment(tmp_path, image, status):
    push = step("docker/build-push-action@v7", "", id="b", **{"with": {"push": True, "tags": "ghcr.io/my-org/shop:1"}})
    ship = step(f"./bin/ship --env production --image ghcr.io/my-org/shop{image}", "SHIP_TOKEN")
    build = job(push, outputs={"digest": "${{ steps.b.outputs.digest }}"})
    write(tmp_path, {"build": build, "go": job(ship, needs="build")})
    describe(tmp_path, SHIP)
    report = auditing.audit(tmp_path)
    statuses = {result.control: result.status for result in report.results if result.subject.endswith("/go")}
    assert statuses["digests.deploy_by_digest"] == status
    assert "duties.two_people_at_least" in auditing.controls_with(report, "fail")
    assert not [each for each in report.assumed if "/go" in each.what]


def test_the_files_are_hashed_sources(tmp_path):
    hashes, verbs = set(), []
    for description in (SHIP, NONE):
        collect(tmp_path, "./bin/ship --env production", description)
        evidence = auditing.collect(tmp_path)
        hashes |= {source.sha256 for source in evidence.sources.values() if source.uri == "tools/ship.yaml"}
        verbs.append([touch.verb for each in evidence.job.values() for touch in each.touches])
    assert (len(hashes - {""}), verbs) == (2, [["deploy"], []])
    assert configuration_files(auditing.project(tmp_path).configuration)["tools/ship.yaml"] == NONE


def test_workers_receive_the_descriptions(tmp_path, monkeypatch):
    monkeypatch.setattr("auditor.collect.parallel.useful_jobs", lambda *_: 2)
    collect(tmp_path, "./bin/ship --env production")
    assert [each.unread for each in auditing.collect(tmp_path, jobs=2).job.values()] == [[]]


def test_the_files_need_a_code_owner(tmp_path):
    describe(tmp_path, SHIP, "sources: {repository: {path: .}}\n")
    write_file(tmp_path, "CODEOWNERS", "/auditor.yaml @my-org/security\n")
    assert [name for name in auditing.collect(tmp_path).rule_file if name.endswith("/tools/ship.yaml")]


def test_descriptions_apply_if_the_sources_are_detected(tmp_path):
    write(tmp_path, {"go": job(step("./bin/ship prod-eu"))})
    describe(tmp_path, 'programs: [./bin/ship]\ncommands: {"*": {effect: deploy, namespace: "{1}"}}', "")
    assert "prod-eu" in auditing.collect(tmp_path).scope.production.namespaces
