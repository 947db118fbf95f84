"""Parse workflow files as GitHub reads them."""

import time

import pytest

from auditor.collectors.github_actions.parsing.misspelled import find_misspelled
from auditor.collectors.github_actions.parsing.schema import load_schema
from auditor.readers.text.files import Unreadable
from tests.collectors.github_actions.workflows import decode_job, decode_text, messages

STEPS = "steps: [{run: make}]"


@pytest.mark.parametrize(
    ("job", "message"),
    [
        ("{steps: []}", "`jobs.build` has no `runs-on` or `uses`"),
        ("[]", "`jobs.build` must be a mapping, not a list"),
        ("{runs-on: x, steps: {run: make}}", "`jobs.build.steps` must be a list, not a mapping"),
        ("{runs-on: x, steps: [{name: nothing}]}", "`jobs.build.steps[0]` has no `run` or `uses`"),
        ("{runs-on: x, steps: [{with: {a: b}}]}", "`jobs.build.steps[0]` has no `run` or `uses`"),
        (
            "{runs-on: x, steps: [{run: make, uses: a/b@v1}]}",
            "`jobs.build.steps[0]` has `run`, so it cannot have `uses`",
        ),
        ("{runs-on: x, steps: [{uses: a/b@v1, with: }]}", "`jobs.build.steps[0].with` must be a mapping, not empty"),
        ("{runs-on: x, steps: [{uses: a/b}]}", "`a/b` is not an action"),
        ("{runs-on: x, steps: [{id: a, run: x}, {id: A, run: x}]}", "two steps have the ID `A`"),
        ("{runs-on: x, steps: [{id: 1st, run: x}]}", "invalid step ID `1st`"),
        ("{runs-on: x, continue-on-error: 'true'}", "must be `true` or `false`, not the text `true`"),
        ("{runs-on: x, timeout-minutes: long}", "`jobs.build.timeout-minutes` must be a number, not `long`"),
        ("{runs-on: x, needs: test}", "job `build` needs `test`, which is not a job of this workflow"),
        ("{runs-on: x, needs: build}", "wait for each other"),
        (
            "{runs-on: x, enviroment: production}",
            "unknown key `enviroment` in `jobs.build`. Did you mean `environment`?",
        ),
        ("{runs_on: x}", "Did you mean `runs-on`?"),
        ("{runs-on: x, env: {A: 1, a: 2}}", "duplicate key `a` in `jobs.build.env`"),
        ("{runs-on: x, permissions: {workflows: write}}", "`permissions` has no `workflows`"),
        ("{runs-on: x, permissions: {contents: admin}}", "must be `none` or `read` or `write`, not `admin`"),
        ("{uses: ./.github/workflows/a.yml, environment: production}", "has `uses`, so it cannot have `environment`"),
        ("{uses: ./.github/workflows/a.yml, steps: []}", "has `uses`, so it cannot have `steps`"),
        ("{uses: ./.github/workflows/a.yml@main}", "a workflow of the same repository cannot have a reference"),
        ("{uses: my-org/ci/.github/workflows/a.yml}", "the reference (`@REF`) is missing"),
        ("{uses: my-org/ci@v1}", "which is not a workflow file"),
        ("{runs-on: x, if: secrets.TOKEN != ''}", "`jobs.build.if` cannot use the context `secrets`"),
        ("{runs-on: x, if: env.DEPLOY}", "`jobs.build.if` cannot use the context `env`"),
        ("{runs-on: x, if: githb.ref}", "unknown context `githb` in `jobs.build.if`. Did you mean `github`?"),
        ("{runs-on: x, if: github.ref = 'x'}", "invalid expression in `jobs.build.if`"),
        ("{runs-on: x, name: '${{ github.ref'}", "is not closed"),
        ("{runs-on: x, env: {A: '${{ failure() }}'}}", "uses a status function, which only `if` can use"),
        ("{runs-on: x, env: {A: \"${{ hashFiles('a') }}\"}}", "uses `hashFiles()`, which only steps can use"),
        ("{runs-on: x, if: \"startWith(github.ref, 'a')\"}", "unknown function `startwith()` in `jobs.build.if`. Did"),
        ("{runs-on: x, env: {A: '${{ toLower(github.ref) }}'}}", "unknown function `tolower()`"),
        ("{runs-on: x, strategy: {matrix: {a: [{b: '${{ trim(vars.A) }}'}]}}}", "unknown function `trim()`"),
        ("{runs-on: x, strategy: {matrix: {a: ['${{ matrix.b }}']}}}", "cannot use the context `matrix`"),
        ("{runs-on: x, if: \"contains(github.ref, 'a', 'b')\"}", "`contains` has too many arguments"),
        ("{runs-on: x, if: always(1)}", "`always` has too many arguments"),
        ("{runs-on: x, if: 'case(true, 1, false, 2)'}", "`case` has an even number of arguments"),
        ("{runs-on: x, steps: [{run: x, if: success('a')}]}", "passes an argument to a status function"),
        ("{runs-on: x, env: {A: 'a ${{ insert }}'}}", "uses `insert`, which can only be a key"),
        ("{runs-on: x, steps: [{usess: a/b@v1}]}", "Did you mean `uses`?"),
        ("{runs-on: x, iff: a}", "Did you mean `if`?"),
        ("{runs-on: x, ~: a}", "`jobs.build` has an empty key"),
        ("{runs-on: x, strategy: {os: [linux]}}", "Move its values to `matrix`."),
        ("{runs-on: {group: team/large}}", "has the invalid group `team/large`"),
        ("{runs-on: x, container: {ports: [80]}}", "`jobs.build.container` has no `image`"),
        ("{runs-on: x, services: {db: {image: a, credentials: {login: b}}}}", "Use `username` and `password`."),
        ("{runs-on: x, timeout-minutes: !!int soon}", "does not have the type of its YAML tag `!!int`"),
        ("{runs-on: x, env: {A: !!binary aGk=}}", "does not support the YAML tag `!!binary`"),
        ("{runs-on: x, needs: '${{ inputs.job }}'}", "`jobs.build.needs` cannot contain an expression"),
        ("{runs-on: x, env: {A: !secret key}}", "`!` starts a YAML tag here"),
        ("{runs-on: x, steps: [{run: x, shell: '${{ matrix.shell }}'}]}", "`jobs.build.steps[0].shell` cannot contain"),
    ],
)
def test_a_workflow_that_github_rejects_has_a_reason(job, message):
    """Each error has a message and a line, and the workflow is not read."""
    file = decode_job(job)
    assert any(message in reason for reason in messages(file.refused)), messages(file.refused)
    assert file.workflow is None
    assert {reason.at.line for reason in file.refused} == {3}


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", "the file is empty"),
        ("\ufeff---\n# to do\n", "the file is empty"),
        ("on: push\njobs: {a: {runs-on: x, strategy: {matrix: {a: " + "[" * 48 + "]" * 48 + "}}}}", "50 levels"),
        (
            "on: {workflow_call: {inputs: {a: {type: string, options: [b]}}}}\njobs: {a: {runs-on: x}}\n",
            "cannot have `options`",
        ),
        ("on: push\n", "the file has no `jobs`"),
        ("jobs: {a: {runs-on: x}}\n", "the file has no `on`"),
        ("on: push\njobs: {}\n", "`jobs` is empty"),
        ("on: push\non: push\njobs: {a: {runs-on: x}}\n", "duplicate key `on` in the file"),
        ("On: push\njobs: {a: {runs-on: x}}\n", "Did you mean `on`?"),
        ("on: push\njobs: {a: {runs-on: x}}\n---\nb: 1\n", "second YAML document"),
        ("on: push\njobs:\n\ta: 1\n", "not valid YAML: this line is indented with a tab"),
        ("on: push\nx: &x {a: 1}\njobs: {a: {<<: *x, runs-on: x}}\n", "uses a merge key (`<<`)"),
        ("just text", "the file must be a mapping, not a single value"),
        (
            "on: [push, pull-request]\njobs: {a: {runs-on: x}}\n",
            "unknown event `pull-request`. Did you mean `pull_request`?",
        ),
        ("on: merge_request\njobs: {a: {runs-on: x}}\n", "Did you mean `pull_request`?"),
        ("on:\njobs: {a: {runs-on: x}}\n", "`on` contains no event"),
        ("on: {schedule: {cron: 1}}\njobs: {a: {runs-on: x}}\n", "`on.schedule` must be a list"),
        ("on: {push: {tags: v1, tags-ignore: v2}}\njobs: {a: {runs-on: x}}\n", "both `tags` and `tags-ignore`"),
        (
            "on: {workflow_call: {inputs: {a: {}}}}\njobs: {a: {runs-on: x}}\n",
            "`on.workflow_call.inputs.a` has no `type`",
        ),
        (
            "on: push\njobs: {a: {runs-on: x, needs: b}, b: {runs-on: x, needs: a}}\n",
            "job `a` and `b` wait for each other",
        ),
    ],
)
def test_a_file_that_github_rejects_has_a_reason(text, message):
    """Errors outside of jobs have a message and a line, too."""
    file = decode_text(text)
    assert any(message in reason for reason in messages(file.refused)), messages(file.refused)
    assert file.workflow is None
    assert all(reason.at.line for reason in file.refused)


def test_new_syntax_is_accepted():
    """Syntax of 2025 and 2026 is known: time zones, background steps, deployments without a record, anchors."""
    file = decode_text("""
        on:
          schedule: [{cron: "0 4 * * *", timezone: Europe/Berlin}]
          workflow_dispatch: {inputs: {where: {type: environment}}}
        concurrency: {group: a, queue: max}
        cache-mode: read
        permissions: {id-token: write, artifact-metadata: write}
        jobs:
          a:
            runs-on: {group: large}
            environment: {name: production, deployment: false}
            env: &env {A: b}
            if: case(github.ref == 'refs/heads/main', true, false)
            steps:
              - {run: ./server, background: true}
              - {uses: $/.github/actions/test, env: *env}
              - wait-all:
              - {run: make, shell: "${{ 'bash' }}"}
    """)
    assert (file.refused, file.unclear, file.ignored) == ([], [], [])
    assert not file.workflow.jobs["a"].environment.is_deployment
    assert file.workflow.jobs["a"].steps[1].env["A"].text == "b"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("on: push\nretention: 3\njobs: {a: {runs-on: x}}", "unknown key `retention` in the file"),
        ("on: push\njobs: {a: {runs-on: x, approvals: 2}}", "unknown key `approvals` in `jobs.a`"),
        ("on: push\njobs: {a: {machine: x}}", "unknown key `machine` in `jobs.a`"),
        ("on: push\njobs: {a: {runs-on: x, steps: [{deploy: x}]}}", "unknown key `deploy` in `jobs.a.steps[0]`"),
        ("on: push\njobs: {a: {runs-on: x, env: {A: '${{ cluster.name }}'}}}", "unknown context `cluster`"),
        ("on: package_scanned\njobs: {a: {runs-on: x}}", "unknown event `package_scanned`"),
        ("on: {push: {authors: x}}\njobs: {a: {runs-on: x}}", "unknown key `authors` in `on.push`"),
    ],
)
def test_an_unknown_key_is_not_an_error(text, message):
    """GitHub adds syntax several times a year, so the workflow is read."""
    file = decode_text(text)
    assert not file.refused
    assert any(message in reason for reason in messages(file.unclear))
    assert file.workflow is not None


def test_no_known_keys_are_similar():
    """`find_misspelled` relies on this: GitHub has never added a key that looks like a misspelled one."""
    pending, seen = [load_schema().workflow, load_schema().workflow_call], []
    while pending:
        shape = pending.pop()
        if shape in seen:
            continue
        seen.append(shape)
        for mapping in shape.mappings:
            for key in mapping.keys:
                assert not find_misspelled(key, mapping.keys.keys() - {key}), (mapping.name, key)
            pending += [*mapping.keys.values(), *([mapping.other] if mapping.other else [])]
        pending += [shape.item] if shape.item else []
    events = load_schema().events
    assert [event for event in events if find_misspelled(event, events.keys() - {event})] == []


@pytest.mark.parametrize(
    ("on", "message"),
    [
        ("{workflow_dispatch: {branches: [main]}}", "`branches` has no effect in `on.workflow_dispatch`"),
        ("{push: {branch: main}}", "`branch` has no effect in `on.push`. Did you mean `branches`?"),
        ("{push: {branches: ['!main']}}", "only excludes, so nothing matches"),
    ],
)
def test_a_filter_without_effect_is_reported(on, message):
    """GitHub ignores filters that an event does not have."""
    file = decode_text(f"on: {on}\njobs: {{a: {{runs-on: x}}}}")
    assert file.workflow is not None
    assert any(message in reason for reason in messages(file.ignored))


def test_a_reference_without_a_target_is_reported():
    """It is always empty on GitHub: the deployment uses the default tag of the chart."""
    file = decode_text("""
        on: push
        jobs:
          build:
            runs-on: x
            outputs: {digest: "${{ steps.Push.outputs.digest }}", tag: "${{ steps.meta.outputs.tag }}"}
            steps: [{id: push, uses: docker/build-push-action@v7}]
          test: {runs-on: x, needs: build}
          deploy:
            runs-on: x
            needs: [test, call]
            if: needs.build.result == 'success' && needs.*.result != 'failure'
            steps:
              - run: |
                  make
                  ./deploy ${{ needs.test.outputs.digest }} ${{ needs.call.outputs.any }}
          call: {uses: my-org/ci/.github/workflows/test.yml@v1}
    """)
    assert [(ignored.at.line, ignored.message) for ignored in file.ignored] == [
        (5, "job `build`: `steps.meta.outputs.tag` is always empty, because the job has no step with the ID `meta`"),
        (11, "job `deploy`: `needs.build.result` is always empty, because `build` is not in `needs` of this job"),
        (15, "job `deploy`: `needs.test.outputs.digest` is always empty, because `test` has no such output"),
    ]


@pytest.mark.parametrize(
    "settings",
    [
        "container: {image: a, credentials: '${{ fromJSON(secrets.LOGIN) }}'}",
        "services: {db: {image: a, credentials: '${{ fromJSON(env.LOGIN) }}'}}",
        "container: {image: '${{ inputs.image }}'}",
        "container: ''",
        "if: failure('test')",
        "env: {'${{ insert }}': '${{ fromJSON(vars.ENV) }}', A: !!int 3, B: 2026-01-02}",
        "strategy: {matrix: {a: ['${{ needs.*.result }}', {b: [~, 1]}]}}",
    ],
)
def test_rare_valid_settings_are_accepted(settings):
    file = decode_job(f"{{runs-on: {{group: org/large}}, {settings}}}")
    assert (file.refused, file.unclear) == ([], [])


def test_a_workflow_that_is_commented_out_is_no_error():
    file = decode_text("# on: push\n# jobs: {}\n")
    assert (file.workflow, file.refused, file.unclear) == (None, [], [])


def test_scalars_have_the_types_of_yaml_1_2():
    """`on` and `yes` are text, numbers lose their zeros, and null is empty."""
    env = "{A: yes, B: 012, C: 3.10, D: True, E: ~, F: 22:30, G: '3.10', H: 0x1F, I: 2024-01-02, J: !!str 010, K: 1e20}"
    texts = decode_job(f"{{runs-on: x, env: {env}}}").workflow.jobs["build"].env
    assert {name: text.text for name, text in texts.items()} == {
        "A": "yes",
        "B": "12",
        "C": "3.1",
        "D": "true",
        "E": "",
        "F": "22:30",
        "G": "3.10",
        "H": "31",
        "I": "2024-01-02",
        "J": "010",
        "K": "1E+20",
    }
    assert [name for name, text in texts.items() if text.literal] == ["B", "C", "D", "E", "H", "K"]


def test_the_content_has_locations():
    """Records contain the values of a workflow with their lines, also the lines of scripts."""
    workflow = decode_text("""
        name: Deploy
        on:
          push: {branches: main, paths: [src/**]}
          workflow_call: {inputs: {where: {type: string, required: true}}, secrets: {KEY: {required: true}}}
        defaults: {run: {shell: bash}}
        jobs:
          deploy:
            needs: [test]
            runs-on: [self-hosted, linux]
            environment: production
            container: {image: "alpine:3"}
            services: {db: "postgres:17"}
            steps:
              - name: Roll out
                run: |
                  helm upgrade shop ./chart

                  kubectl rollout status deploy/shop
          test: {uses: my-org/ci/.github/workflows/test.yml@v1, secrets: inherit, with: {level: 3}}
    """).workflow
    job, test = workflow.jobs["deploy"], workflow.jobs["test"]
    assert (workflow.name, job.at.line, job.needs[0].text, job.needs[0].at.line) == ("Deploy", 7, "test", 8)
    assert [text.text for text in job.runs_on] == ["self-hosted", "linux"]
    assert [(role, image.text) for role, image in job.images] == [("image", "alpine:3"), ("service", "postgres:17")]
    assert (job.environment.name.text, job.shell.text) == ("production", "bash")
    assert [job.steps[0].run.locate(line).line for line in (0, 2)] == [16, 18]
    assert (test.inherits_secrets, test.inputs["level"].text, test.steps) == (True, "3", ())
    push, call = workflow.triggers
    assert (push.branches, push.paths, call.inputs["where"].required, call.secrets) == (
        ("main",),
        ("src/**",),
        True,
        {"KEY": True},
    )


def test_an_error_in_a_script_has_its_line():
    """The line of the expression is reported, not the first line of the script."""
    file = decode_text("""
        on: push
        jobs:
          a:
            runs-on: x
            steps:
              - run: |
                  make
                  echo ${{ github.ref = 1 }}
    """)
    assert [reason.at.line for reason in file.refused] == [8]


def test_steps_in_the_background_are_awaited():
    """Each step in the background has the index of the first step that waits for it."""
    steps = (
        decode_text("""
        on: push
        jobs:
          a:
            runs-on: x
            steps:
              - {id: scan, run: ./scan, background: true}
              - {run: ./other, background: true}
              - run: make
              - wait: [scan]
              - run: ./deploy
              - parallel: [{run: a}, {run: b}]
              - run: ./report
              - wait-all:
              - run: ./end
    """)
        .workflow.jobs["a"]
        .steps
    )
    assert [(step.run.text, step.in_background, step.awaited_by) for step in steps] == [
        ("./scan", True, 3),
        ("./other", True, 7),
        ("make", False, None),
        ("./deploy", False, None),
        ("a", True, 6),
        ("b", True, 6),
        ("./report", False, None),
        ("./end", False, None),
    ]


def test_a_computed_mapping_is_kept():
    """If an expression gives all variables, it is the value of `*`."""
    env = decode_job("{runs-on: x, env: '${{ fromJSON(vars.ENV) }}'}").workflow.jobs["build"].env
    assert {name: text.text for name, text in env.items()} == {"*": "${{ fromJSON(vars.ENV) }}"}


def test_an_unsupported_encoding_is_a_gap():
    """It is unknown what GitHub reads from a file that is not UTF-8."""
    with pytest.raises(Unreadable, match="not UTF-8"):
        decode_text(b"on: push # caf\xe9\n")


NESTED = "[" * 60 + "]" * 60
LISTS = "".join(f"  l{level}: &l{level} [{', '.join([f'*l{level - 1}'] * 9)}]\n" for level in range(1, 9))


@pytest.mark.parametrize(
    "text",
    [
        pytest.param(f"on: push\njobs: {NESTED}\n", id="depth"),
        pytest.param(f"x:\n  l0: &l0 [a]\n{LISTS}on: push\njobs: {{}}\n", id="aliases"),
        pytest.param(
            "on: push\njobs: {a: {runs-on: x, env: {" + "".join(f"A{n}: 1, " for n in range(30_000)) + "}}}", id="keys"
        ),
        pytest.param('on: push\njobs: {a: {runs-on: x, if: "' + "a && " * 5_000 + 'a"}}', id="expression"),
        pytest.param(
            'on: push\njobs: {a: {runs-on: x, steps: [{run: "' + "${{ a" * 50_000 + '"}]}}', id="open expressions"
        ),
        pytest.param(
            "on: push\njobs:\n" + "".join(f"  j{n}: {{runs-on: x, needs: j{n + 1}}}\n" for n in range(8_000)),
            id="chain",
        ),
        pytest.param("on: push\njobs:\n" + "".join(f"  j{n}: {{runson: x}}\n" for n in range(15_000)), id="errors"),
        pytest.param(
            "on: push\njobs: {a: {runs-on: x, strategy: {matrix: {"
            + "".join(f"k{n}: [1, 2, 3, 4], " for n in range(40))
            + "}}}}",
            id="matrix",
        ),
    ],
)
def test_bad_input_takes_little_time(text):
    """Files of up to 500 KB that are built to take long are rejected or read within seconds."""
    start = time.process_time()
    file = decode_text(text)
    assert time.process_time() - start < 5
    assert file.refused or file.workflow
    assert len(file.refused) <= 501
