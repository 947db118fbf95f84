"""Whether the commits of a repository are its releases."""

import pytest
from msgspec.structs import replace

from auditor import collectors
from auditor.collect.resolve.deployed_merges import find_deployed_merges
from auditor.collect.runner import EvidenceBuilder, Task
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.configuration import Production, Scope
from tests import auditing

AFTER = "{workflow_run: {workflows: [%s], %s}}"
WORKFLOW = "name: %s\non: %s\njobs: {job: {runs-on: ubuntu-24.04, steps: [{run: '%s'}]}}\n"
MAIN, DEPLOY = "{push: {branches: [main]}}", "kubectl -n prod set image deployment/a web=r/a:1"


@pytest.mark.parametrize(
    ("workflows", "expected"),
    [
        ([(MAIN, DEPLOY)], True),
        ([(MAIN, "make test"), ("{workflow_run: {workflows: [w0], types: [completed]}}", DEPLOY)], True),
        ([("push", "ls"), (AFTER % ("lint, w0", "branches: [main]"), DEPLOY)], True),
        ([("push", "ls"), (AFTER % ("w0", "branches: [live]"), DEPLOY)], False),
        ([(MAIN, "ls"), (AFTER % ("w0", "branches-ignore: [main]"), DEPLOY)], False),
        ([("{push: {branches: [main], tags: [v*]}}", "ls"), (AFTER % ("w0", "branches: [main]"), DEPLOY)], True),
        ([("{push: {branches: [main], tags: [v*]}}", "ls"), (AFTER % ("w0", "branches: [v*]"), DEPLOY)], False),
        ([(MAIN, "ls"), (AFTER % ("w0", ""), "ls"), (AFTER % ("w1", ""), DEPLOY)], True),
        ([(MAIN, "gh workflow run w1.yml"), ("workflow_dispatch", DEPLOY)], True),
        ([(MAIN, "gh workflow run w1.yml -f environment=staging"), ("workflow_dispatch", DEPLOY)], False),
        ([(MAIN, "gh workflow run docs.yml"), ("workflow_dispatch", DEPLOY)], False),
        ([("push", DEPLOY)], True),
        (
            [
                (
                    "{pull_request: {types: [closed], branches: [main]}}",
                    DEPLOY + "', if: 'github.event.pull_request.merged",
                )
            ],
            True,
        ),
        ([("workflow_dispatch", DEPLOY)], False),
        ([("{push: {branches: [production]}}", DEPLOY)], False),
        ([(MAIN, DEPLOY.replace("prod", "staging"))], False),
        ([(MAIN, DEPLOY), ("{push: {tags: [v*]}}", DEPLOY)], False),
        ([(MAIN, "netlify deploy --prod")], False),
        ([("{push: {branches: [main], paths: [docs/**]}}", "vercel deploy --prod")], False),
    ],
)
def test_each_merge_is_deployed(tmp_path, workflows, expected):
    assert read_context(tmp_path, workflows).deploys_each_merge("my-org/shop", "main") == expected


@pytest.mark.parametrize(
    ("trigger", "script", "expected"),
    [
        ("release", DEPLOY, [["**"]]),
        ("{push: {tags: [api-*]}}", DEPLOY, [["api-*"]]),
        ("{push: {tags-ignore: [sdk-*]}}", DEPLOY, [["**", "!sdk-*"]]),
        ("release", DEPLOY.replace("prod", "staging"), []),
        ("release", DEPLOY + "', if: 'github.ref_name != vars.SKIPPED", []),
    ],
)
def test_tags_that_are_deployed(tmp_path, trigger, script, expected):
    assert read_context(tmp_path, [(trigger, script)]).list_tag_filters("my-org/shop") == expected


def read_context(tmp_path, workflows, template=WORKFLOW):
    folder = tmp_path / ".github/workflows"
    folder.mkdir(parents=True)
    for number, (trigger, script) in enumerate(workflows):
        (folder / f"w{number}.yml").write_text(template % (f"w{number}", trigger, script))
    place = RepositoryRoot("my-org/shop", tmp_path, tmp_path)
    scope = Scope(organization="my-org", production=Production(namespaces=["prod"], environments=["production"]))
    context = CollectContext(tmp_path, auditing.AS_OF, scope, [place])
    gathered, collector = EvidenceBuilder(), collectors.load("github_actions")
    gathered.run(Task(collector, collector.Config()), context)
    merges = find_deployed_merges(gathered.facts["pipeline"], gathered.facts["job"], scope)
    return replace(context, deployed_merges=merges)


def test_a_file_keeps_its_collector_in_the_second_round():
    sources = auditing.demo().sources.values()
    assert {source.collector for source in sources if source.uri.endswith(".tf")} == {"terraform"}


HANDOVER = "gh workflow run ship.yml -R my-org/infra"


@pytest.mark.parametrize(
    ("workflows", "expected"),
    [
        ([(MAIN, HANDOVER)], None),
        ([("{push: {branches: [main], paths: [api/**, '!api/docs/**']}}", "vercel deploy --prod")], None),
        ([(MAIN, "zork deploy', env: {GH_TOKEN: '${{ secrets.ZORK_KEY }}'}, id: 'a")], None),
        ([(MAIN, HANDOVER), (MAIN, DEPLOY)], True),
        ([(MAIN, HANDOVER + " -f environment=staging")], False),
        ([(MAIN, HANDOVER.replace("ship", "docs"))], False),
        ([(MAIN, HANDOVER), ("release", HANDOVER)], False),
        ([(MAIN, HANDOVER), ("release", DEPLOY)], False),
    ],
)
def test_merges_that_are_possibly_deployed(tmp_path, workflows, expected):
    assert read_context(tmp_path, workflows).deploys_each_merge("my-org/shop", "main") is expected


@pytest.mark.parametrize("trigger", ["push", "{push: {branches: [main, live], tags: [v*]}}"])
@pytest.mark.parametrize("branch", ["main", "live"])
def test_a_condition_selects_the_head_branch(tmp_path, trigger, branch):
    deploy = f"{DEPLOY}'}}], if: \"github.event.workflow_run.head_branch == '{branch}'\"}}}} #"
    context = read_context(tmp_path, [(trigger, "ls"), (AFTER % ("w0", ""), deploy)])
    assert [name for name in ("main", "live") if context.deploys_each_merge("my-org/shop", name)] == [branch]


@pytest.mark.parametrize(
    ("update", "expected"),
    [
        ("git pull origin main", [True, False]),
        ("git pull", [True, False]),
        ("git pull origin live", [False, True]),
        ("git pull origin develop", [True, False]),
        ("git reset --hard origin/live", [False, True]),
        ("git pull origin main; cd ../theme; git pull origin live", [True, False]),
    ],
)
def test_a_server_runs_the_branch_that_it_pulls(tmp_path, update, expected):
    script = f'ssh app@prod.example "{update}; docker compose up -d --build"'
    context = read_context(tmp_path, [(MAIN, script)], WORKFLOW.replace("steps:", "environment: production, steps:"))
    assert [context.deploys_each_merge("my-org/shop", name) for name in ("main", "live")] == expected


def test_only_the_pulled_branch_of_a_trigger_is_deployed(tmp_path):
    workflow = ("{push: {branches: [main, develop]}}", 'ssh a@b "git pull origin develop; docker compose up -d"')
    context = read_context(tmp_path, [workflow], WORKFLOW.replace("steps:", "environment: production, steps:"))
    assert [context.deploys_each_merge("my-org/shop", name) for name in ("main", "develop")] == [False, True]


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("vercel deploy --prod", None),
        ("docker build -t r/a:${{ github.sha }} . && docker push r/a:${{ github.sha }} && " + DEPLOY, None),
        ("vercel deploy --prod && git tag v1.2.3 && git push origin v1.2.3", False),
        ("ls'}, {uses: actions/checkout@v4, with: {ref: '${{ inputs.tag }}'}}, {run: 'vercel deploy --prod", False),
    ],
)
def test_a_manual_run_possibly_deploys_the_branch(tmp_path, script, expected):
    context = read_context(tmp_path, [("{workflow_dispatch: {inputs: {tag: {type: string}}}}", script)])
    assert context.deploys_each_merge("my-org/shop", "main") is expected


@pytest.mark.parametrize(
    ("output", "condition", "expected"),
    [
        ("release_created", "needs.a.outputs.new", False),
        ("new_release_published", "needs.a.outputs.new == 'true'", False),
        ("release_created", "!needs.a.outputs.new", True),
        ("release_created", "needs.a.outputs.new || github.ref_name == 'main'", True),
        ("changed", "needs.a.outputs.new", True),
    ],
)
def test_a_deployment_that_waits_for_a_release(tmp_path, output, condition, expected):
    template = f"""name: %s
on: %s
jobs:
  a:
    runs-on: ubuntu-24.04
    outputs: {{new: "${{{{ steps.r.outputs.{output} }}}}"}}
    steps: [{{id: r, uses: googleapis/release-please-action@v4}}]
  b: {{runs-on: ubuntu-24.04, needs: a, if: "{condition}", steps: [{{run: '%s'}}]}}
"""
    assert read_context(tmp_path, [(MAIN, DEPLOY)], template).deploys_each_merge("my-org/shop", "main") == expected
