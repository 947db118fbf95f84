"""Task runners and launchers have the effects of the commands that they start."""

import json

import pytest

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import Workspace
from auditor.analysis.steps.scripts.scripts import run_script
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.place import At
from tests import auditing

HELM = "helm upgrade web oci://example.com/web -n"


def package(name="shop", workspaces=(), **scripts):
    return json.dumps({"name": name, "workspaces": workspaces, "scripts": scripts}, indent=1)


@pytest.fixture
def actions(tmp_path):
    """Return a function that evaluates a script, and follows the scripts in these files."""

    def evaluate(script, files):
        for name, text in files.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(text)
        workspace = Workspace((tmp_path,), CollectContext(tmp_path, auditing.AS_OF, Scope(organization="my-org")))
        job = JobContext(identity="ci/job", variables={}, workspace=workspace, find_script=workspace.script)
        run_script(script, lambda line: At(source="ci.yaml", line=line + 1), job)
        return job.actions

    return evaluate


HOOKS = {"package.json": package(prego=f"{HELM} a", go=f"{HELM} b", postgo=f"{HELM} c", to=HELM, deploy=f"{HELM} d")}
LISTS = {
    "package.json": package(**{"go:a": f"{HELM} a", "go:b": f"{HELM} b", "all": "run-s go:*", "loop": "npm run loop"})
}
WORKSPACE = {
    "package.json": package(workspaces=["apps/*"], go=f"{HELM} root", each="turbo run go --filter=api"),
    "apps/web/package.json": package("@shop/web", go=f"{HELM} web"),
    "apps/web/src/index.js": "",
    "apps/api/package.json": package("api", go="./go.sh"),
    "apps/api/go.sh": f"{HELM} api",
}
TURBO = WORKSPACE | {"turbo.json": json.dumps({"tasks": {"all": {"dependsOn": ["//#go", "go"]}}})}
MISE = {
    "mise.toml": f'[tasks]\nt0 = "{HELM} a"\nt1 = "{HELM} b"\n'
    + "".join(f't{n + 2} = {{depends = ["t{n}", "t{n + 1}"], run = "ls"}}\n' for n in range(40))
}
JUST = {
    "justfile": f"""\
set positional-arguments
region := "eu"
alias d := deploy
mod infra

first:
    @{HELM} first

# Deploy it.
[confirm]
deploy env="stage": (step "before") && (step env)
    {HELM} {{{{ env }}}}-{{{{region}}}}

step name:
    {HELM} \\
      "$1"

select $TO:
    #!/usr/bin/env bash
    if [ "$TO" = live ]; then
      {HELM} prod
    else
      {HELM} stage
    fi
""",
    "infra.just": f"apply:\n  {HELM} infra\n",
}
TASK = {
    "Taskfile.yml": f"""\
version: "3"
includes: {{ops: {{taskfile: ./ops, dir: ./ops}}}}
vars: {{TO: stage}}
tasks:
  default: {HELM} first
  deploy:
    aliases: [d]
    deps: [default]
    cmds:
      - {HELM} {{{{.TO}}}}
      - {{task: step, vars: {{NAME: last}}}}
  step:
    cmd: '{HELM} {{{{.NAME | default "none"}}}}'
  raw: ["{HELM} {{{{.CLI_ARGS}}}}"]
""",
    "ops/Taskfile.yaml": "tasks: {apply: {cmds: [./go.sh]}}",
    "ops/go.sh": f"{HELM} ops",
}
MAKE = {
    "Makefile": f"""\
TO ?= stage
include more.mk
deploy:
ifeq ($(TO),prod)
\t{HELM} prod
else
\t{HELM} other
endif
live: TO = prod
live: plain
to-%:
\t{HELM} $*
""",
    "more.mk": f"plain:\n\t{HELM} $(TO)\n",
    "ops/Makefile": "all:\n\t./go.sh\n",
    "ops/go.sh": f"{HELM} ops",
}


@pytest.mark.parametrize(
    ("script", "files", "expected"),
    [
        ("npm run go", HOOKS, "a b c"),
        ("npm run --ignore-scripts go", HOOKS, "b"),
        ("pnpm go", HOOKS, "a b c"),
        ("yarn -s go", HOOKS, "a b c"),
        ("yarn go", HOOKS | {".yarnrc.yml": ""}, "b"),
        ("bun run go", HOOKS, "a b c"),
        ("node --run go", HOOKS, "b"),
        ("npm run to -- x", HOOKS, "x"),
        ("pnpm run to x", HOOKS, "x"),
        ("pnpm deploy out", HOOKS, ""),
        ("pnpm deploy", HOOKS, "d"),
        ("pnpm deploy --prod out", HOOKS, ""),
        ("yarn deploy", HOOKS, "d"),
        ('cd "$OTHER"; npm run go', HOOKS, ""),
        ("git clone https://example.com/other; cd other; npm run go", HOOKS, ""),
        ("npm run all", LISTS, "a b"),
        ("npx concurrently npm:go:b", LISTS, "b"),
        ("npm run loop", LISTS, ""),
        ("npm run go -w apps/web", WORKSPACE, "web"),
        ("npm run go --workspaces", WORKSPACE, "api web"),
        ("npm --prefix apps/api run go; npm run go", WORKSPACE, "api root"),
        ("cd apps/web/src && npm run go", WORKSPACE, "web"),
        ("pnpm --filter web go", WORKSPACE, "web"),
        ("pnpm -r --filter '!api' run go", WORKSPACE, "web"),
        ("yarn workspace @shop/web go", WORKSPACE, "web"),
        ("npm run each", WORKSPACE, "api"),
        ("turbo run all --filter api", TURBO, "root api"),
        ("turbo run all --only", TURBO, ""),
        ("mise run t41", MISE, "b a"),
        ("mise run --skip-deps t41", MISE, ""),
        ("pnpm turbo go", WORKSPACE, "api web"),
        (
            "composer go",
            {"composer.json": json.dumps({"scripts": {"go": ["@a", f"{HELM} b"], "a": f"{HELM} a"}})},
            "a b",
        ),
        ("deno task go", {"deno.json": json.dumps({"tasks": {"go": f"{HELM} a"}})}, "a"),
        ("just", JUST, "first"),
        ("just deploy", JUST, "before stage-eu stage"),
        ("just region=us d prod", JUST, "before prod-us prod"),
        ("just select test first", JUST, "stage first"),
        ("just infra apply", JUST, "infra"),
        ("just --dry-run deploy", JUST, ""),
        ("task", TASK, "first"),
        ("task d TO=prod", TASK, "first prod last"),
        ("task step", TASK, "none"),
        ("task raw -- x", TASK, "x"),
        ("task ops:apply", TASK, "ops"),
        ("make deploy", MAKE, "other"),
        ("TO=prod make deploy", MAKE, "prod"),
        ("make live", MAKE, "prod"),
        ("make to-x", MAKE, "x"),
        ("make -C ops", MAKE, "ops"),
        ("uv run make plain", MAKE, "stage"),
        ("poetry run ./ops/go.sh", MAKE, "ops"),
        ("bundle exec bash ops/go.sh", MAKE, "ops"),
        ("doppler run -- just step x", JUST, "x"),
        ("doppler run --command 'just step x'", JUST, "x"),
        ("nix develop .#ci -c just step x", JUST, "x"),
        ("nix develop --command bash -c 'cd ops && make'", MAKE, "ops"),
        ("nix-shell --run 'make live'", MAKE, "prod"),
        ("dotenv -f .env run --override make live", MAKE, "prod"),
        ("dotenv run -- make live", MAKE, "prod"),
        ("dotenv -e .env -- make live", MAKE, "prod"),
        ("dotenv set run make live", MAKE, ""),
        ("direnv exec . make live", MAKE, "prod"),
    ],
)
def test_the_commands_of_a_task_are_followed(actions, script, files, expected):
    assert [touch.namespace for touch in actions(script, files).touches] == expected.split()


@pytest.mark.parametrize(
    ("script", "files", "line"),
    [("npm run deploy", HOOKS, 9), ("just step x", JUST, 15), ("task step", TASK, 13), ("make plain", MAKE, 2)],
)
def test_an_effect_has_the_line_of_its_command(actions, script, files, line):
    assert [touch.at.line for touch in actions(script, files).touches] == [line]


@pytest.mark.parametrize(
    ("name", "text", "expected"),
    [
        ("ci", "eslint . && vitest run", {("lint", True), ("tests", True)}),
        ("test", "node own-runner.js", {("tests", True)}),
        ("test", "node own-runner.js || true", {("tests", False)}),
        ("test", "node prepare.js && (jest || true)", {("tests", False)}),
        ("test", "echo later", {("tests", False)}),
        ("lint", "prettier --write .", set()),
        ("build", "vite build --mode production", {("build", True)}),
    ],
)
def test_the_name_of_a_task_only_counts_for_unknown_commands(actions, name, text, expected):
    found = actions(f"npm run {name}", {"package.json": package(**{name: text})})
    assert {(check.of, check.blocks) for check in found.checks} == expected
    assert not found.unknown_effects


@pytest.mark.parametrize(
    ("name", "text", "expected"),
    [
        ("deploy", "node go.js", ["npm run deploy", "node go.js"]),
        ("build", "node deploy.js", ["node deploy.js"]),
        ("deploy", "echo nothing", []),
    ],
)
def test_unknown_commands_that_may_deploy_stay_unknown(actions, name, text, expected):
    found = actions(f"npm run {name}", {"package.json": package(**{name: text})})
    assert [effect.command for effect in found.unknown_effects] == expected


@pytest.mark.parametrize(
    ("first", "rest", "blocks"),
    [
        ("pytest --cov", "else\npytest", True),
        ("pytest", "elif [ -f b ]; then\npytest", False),
        ("pytest", "else\npytest || true", False),
        ("pytest", "else\n[ -f b ] && pytest", False),
        ("pytest", "else\nruff check", False),
        ("pytest", "else\npytest --collect-only", False),
        ("ruff check", "else\nruff check --exit-zero", False),
    ],
)
def test_check_in_every_branch_always_runs(actions, first, rest, blocks):
    found = actions(f"if [ -f a ]; then\n{first}\n{rest}\nfi", {})
    assert any(check.blocks for check in found.checks) == blocks


@pytest.mark.parametrize(
    ("option", "pushes"), [("/t:PublishContainer", True), ("-p:PublishProfile=DefaultContainer", True), ("", False)]
)
def test_dotnet_may_push_an_image(actions, option, pushes):
    assert any(each.runs == "push" for each in actions(f"dotnet publish {option}", {}).unknown_effects) == pushes


def test_settings_of_turborepo_with_comments_and_trailing_commas(actions):
    text = '{"$schema": "https://a/*,]", /* a "b */ "tasks": {"all": {"dependsOn": ["//#go",], // c\n},},}'
    assert [touch.namespace for touch in actions("turbo run all", TURBO | {"turbo.json": text}).touches] == ["root"]


def test_invalid_settings_of_turborepo_are_reported(actions):
    assert "`turbo.json` is not a valid" in actions("turbo run go", TURBO | {"turbo.json": "{"}).unreadable_reason


@pytest.mark.parametrize("command", ["make", "just", "task"])
def test_a_default_task_that_was_not_read_is_unknown(actions, command):
    assert [effect.command for effect in actions(command, {}).unknown_effects] == [command]


@pytest.mark.parametrize(
    ("command", "hook", "expected"),
    [
        ("npm publish --access public", "prepublishOnly", [True]),
        ("pnpm publish", "prepack", [True]),
        ("npm publish", "postpublish", [False]),
        ("npm publish --ignore-scripts", "prepublishOnly", []),
        ("npm publish shop.tgz", "prepublishOnly", []),
    ],
)
def test_the_hooks_of_npm_publish_are_followed(actions, command, hook, expected):
    found = actions(command, {"package.json": package(**{hook: "jest"})})
    assert [check.blocks for check in found.checks if check.of == "tests"] == expected
    assert len(found.uploads) == 1


@pytest.mark.parametrize(
    ("text", "blocks"),
    [
        ("ifdef A\nF = -v\nendif\ngo:\n\tpytest $(F)\n", True),
        ("ifdef A\nF = -v\nendif\ngo:\n\tpytest tests/etcd $(F)\n", True),
        ("ifdef A\nF = --collect-only\nendif\ngo:\n\tpytest $(F)\n", False),
        ("ifdef A\nF = echo\nendif\ngo:\n\t$(F) pytest\n", False),
        ("ifdef A\nF = -v\nendif\ngo:\n\t-pytest $(F)\n", False),
        ("go:\nifdef A\n\tpytest -v\nelse\n\tpytest\nendif\n", True),
        ("go:\nifdef A\n\tpytest -v\nendif\n", False),
    ],
)
def test_check_in_every_branch_of_a_makefile_always_runs(actions, text, blocks):
    assert any(check.blocks for check in actions("make go", {"Makefile": text}).checks) == blocks


@pytest.mark.parametrize(("ending", "fails"), [("", True), (" || true", False)])
def test_each_variant_of_a_recipe_starts_in_the_folder_of_the_makefile(actions, ending, fails):
    choice = "ifeq ($(shell uname),Linux)\nTO := a\nelse\nTO := b\nendif\n"
    files = {
        "Makefile": f"{choice}go:\n\tcd app && $(MAKE) go SPACE=$(TO){ending}\n",
        "app/Makefile": f"go:\n\t{HELM} $(SPACE)\n",
    }
    found = actions("make go", files)
    assert {(touch.namespace, touch.fails) for touch in found.touches} == {("a", fails), ("b", fails)}
    assert not found.unknown_effects
