"""Effects of plugins."""

import pytest

from auditor.analysis.tools.loading import load_hook, load_tool
from auditor.collectors.gocdnext import plugin_steps


def test_each_plugin_has_a_last_row_that_always_applies_and_an_existing_hook():
    plugins = load_tool("gocdnext").plugins
    assert [name for name, rules in plugins.items() if rules[-1].when] == []
    hooks = {rule.hook for rules in plugins.values() for rule in rules if rule.hook}
    assert all(callable(load_hook(hook, plugin_steps.__name__)) for hook in hooks)


@pytest.mark.parametrize(
    ("uses", "uploads"),
    [
        ("npm-publish@v1", [("package", "npm-publish", "https://registry.npmjs.org")]),
        ("npm-publish@v1\nwith: {dry-run: 'True'}", []),
        ("crates-publish@v1\nwith: {dry-run: '${DRY_RUN}'}", [("package", "crates-publish", "")]),
        ("pypi-publish@v1\nwith: {check-only: true}", []),
        ("nexus@v1\nwith: {action: download, repository: libs}", []),
        ("nexus@v1\nwith: {action: upload, repository: libs}", [("package", "nexus", "libs")]),
        ("helm-push@v1\nwith: {oci-repo: r.io/charts}", [("chart", "helm-push", "r.io/charts")]),
    ],
)
def test_publishers_upload_unless_an_input_certainly_prevents_it(does, uses, uploads):
    assert [(each.what, each.tool, each.name) for each in does(f"uses: gocdnext/{uses}").uploads] == uploads


@pytest.mark.parametrize(
    ("inputs", "pushes", "tags", "defaulted"),
    [
        ("{image: r.io/a/b}", True, ["latest"], True),
        ("{image: r.io/a/b, push: false}", False, [], False),
        ("{image: r.io/a/b, tags: 'v1.0.0, latest'}", True, ["v1.0.0", "latest"], False),
        ("{image: 'r.io/a/b:v1.0.0'}", True, ["v1.0.0"], False),
    ],
)
def test_builders_push_by_default(does, inputs, pushes, tags, defaulted):
    """buildx, docker and kaniko push by default, with the tag `latest`."""
    for plugin in ("buildx", "docker"):
        job = does(f"uses: gocdnext/{plugin}@v1\nwith: {inputs}")
        assert [build.pushes for build in job.builds] == [pushes]
        assert [(found.tag, found.defaulted) for found in job.publishes] == [(tag, defaulted) for tag in tags]
        assert [check.of for check in job.checks] == ["build"]
    assert does("uses: gocdnext/kaniko@v1\nwith: {image: 'r.io/a/b:v1.0.0'}").publishes[0].tag_kind == "release"


def test_copies_publish_every_tag(does):
    """image-copy publishes its target and all extra tags, with their source."""
    job = does(
        "uses: gocdnext/image-copy@v1\nwith:\n  source: r.io/a/b:rc\n  target: r.io/a/b:v1.0.0\n  extra-tags: |\n    latest\n    v1\n"
    )
    assert [(found.tag, found.tag_kind, found.by, found.source.kind) for found in job.publishes] == [
        ("v1.0.0", "release", "promotion", "tag"),
        ("latest", "moving", "promotion", "tag"),
        ("v1", "moving", "promotion", "tag"),
    ]


@pytest.mark.parametrize(
    ("uses", "fails", "unfixed", "subject"),
    [
        ("trivy@v1\nwith: {}", True, True, "filesystem"),
        ("trivy@v1\nwith: {exit-code: '0', ignore-unfixed: 'false'}", False, False, "filesystem"),
        ("trivy@v1\nwith: {scan-type: image, target: 'a/b:1'}", True, True, "image"),
        ("gitleaks@v1", True, False, "repository"),
        ("gitleaks@v1\nwith: {exit-code: '0'}", False, False, "repository"),
        ("osv-scanner@v1\nwith: {fail-on: none}", False, False, "filesystem"),
        ("semgrep@v1", True, False, "filesystem"),
    ],
)
def test_scanners(does, uses, fails, unfixed, subject):
    """The defaults for exit code, severities and unfixed findings apply."""
    job = does(f"uses: gocdnext/{uses}")
    assert [(scan.fails, scan.ignores_unfixed, scan.subject) for scan in job.scans] == [(fails, unfixed, subject)]
    assert [check.blocks for check in job.checks] == [fails]


@pytest.mark.parametrize(
    ("uses", "of", "blocks"),
    [
        ("golangci-lint@v1", "lint", True),
        ("go@v1\nwith: {command: test ./...}", "tests", True),
        ("go@v1\nwith: {command: vet ./...}", "lint", True),
        ("node@v2\nwith: {command: 'pnpm test --run || true'}", "tests", False),
        ("sonar@v1\nwith: {project-key: a}", "lint", False),
        ("sonar@v1\nwith: {project-key: a, wait-for-quality-gate: 'true'}", "lint", True),
    ],
)
def test_quality_plugins(does, uses, of, blocks):
    """Linters and tests block. Sonar only waits for its quality gate with the input."""
    assert [(check.of, check.blocks) for check in does(f"uses: gocdnext/{uses}").checks] == [(of, blocks)]


def test_checks_of_a_filtered_pipeline_do_not_block(does):
    """If the pipeline only starts for some paths, other changes are not checked."""
    head = "when: {event: [pull_request], paths: ['src/**']}"
    (check,) = does("uses: gocdnext/golangci-lint@v1", head=head).checks
    assert not check.blocks
    assert "src/**" in check.why


@pytest.mark.parametrize(
    ("uses", "expected"),
    [
        (
            "helm@v1\nwith: {command: 'upgrade a b', namespace: prod, kubeconfig: '${{ K }}'}",
            [("deploy", "helm", "prod", "K")],
        ),
        ("helm@v1\nwith: {command: 'upgrade a b -n stage', namespace: prod}", [("deploy", "helm", "stage", "")]),
        ("kubectl@v1\nwith: {command: 'get pods', namespace: prod}", [("observe", "kubectl", "prod", "")]),
        ("kustomize@v1\nwith: {path: k8s, namespace: prod}", [("deploy", "kubectl", "prod", "")]),
        ("kustomize@v1\nwith: {path: k8s, action: diff}", [("observe", "kubectl", "", "")]),
        (
            "argocd@v1\nwith: {server: s, auth_token: '${{ K }}', command: app sync a}",
            [("deploy", "argocd", "", "K")],
        ),
        ("terraform@v1\nwith: {command: apply}", [("change", "terraform", "", "")]),
        ("ssh@v1\nwith: {host: h, user: u, key: '${{ K }}', script: x}", [("change", "ssh", "", "K")]),
        ("ansible@v1\nwith: {playbook: p, check: 'true'}", [("observe", "ansible", "", "")]),
        ("goose@v1\nwith: {command: up}", [("migrate", "goose", "", "")]),
        ("goose@v1\nwith: {command: status}", []),
        ("slack@v1\nwith: {webhook: x}", []),
    ],
)
def test_deploying_plugins(does, uses, expected):
    """The effect has the namespace and the secret of the plugin."""
    job = does(f"secrets: [K]\nuses: gocdnext/{uses}")
    assert [(touch.verb, touch.tool, touch.namespace, touch.credential) for touch in job.touches] == expected


def test_a_database_secret_is_the_credential_of_a_migration(does):
    """Migration plugins read their credentials from environment variables."""
    assert (
        does(
            "uses: gocdnext/goose@v1\nwith: {command: up}\nsecrets: [PROD_DB_URL]\nvariables: {GOOSE_DBSTRING: '${{ PROD_DB_URL }}'}"
        )
        .touches[0]
        .credential
        == "PROD_DB_URL"
    )
    assert (
        does("uses: gocdnext/flyway@v1\nwith: {command: migrate}\nsecrets: [SLACK, FLYWAY_URL]").touches[0].credential
        == "FLYWAY_URL"
    )


def test_legacy_settings_are_a_plugin(does):
    """`image` with `settings` has the same effect as `uses` with `with`."""
    job = does("image: ghcr.io/klinux/gocdnext-plugin-helm:v1\nsettings: {command: upgrade a b --namespace prod}")
    assert [(touch.tool, touch.namespace) for touch in job.touches] == [("helm", "prod")]


def test_an_unknown_plugin_is_not_taken_for_harmless(does):
    """Its effect is unknown. If it has a namespace as input, it is a deployment."""
    job = does("uses: acme/rollout@v1\nwith: {namespace: prod}")
    assert [(touch.verb, touch.namespace) for touch in job.touches] == [("change", "prod")]
    assert len(job.unread) == 1


@pytest.mark.parametrize(
    ("inputs", "doubts"),
    [
        ("revision: '${CI_COMMIT_SHA}'", 0),
        ("revision: '${CI_COMMIT_SHORT_SHA}'", 1),
        ("revision: 0123456789abcdef0123456789abcdef01234567", 1),
        ("revision: '${CI_COMMIT_SHA}', max-age: '0'", 0),
    ],
)
def test_doubts_about_the_check_of_a_run(does, inputs, doubts):
    """A check of a shortened or fixed commit may accept the wrong run."""
    (check,) = does(
        f"uses: gocdnext/check-pipeline-run@v1\nwith: {{api-url: u, api-token: t, project: p, pipeline: main, {inputs}}}"
    ).run_checks
    assert (check.by, len(check.doubts)) == ("revision", doubts)


def test_a_check_of_another_project_is_doubted(collect):
    """The project should be the same as in other checks of this repository."""
    job = "{stage: s, uses: gocdnext/check-pipeline-run@v1, with: {api-url: u, api-token: t, project: %s, pipeline: main, revision: '${CI_COMMIT_SHA}'}}"
    found = collect({"p.yaml": f"stages: [s]\njobs:\n  a: {job % 'my-org'}\n  b: {job % 'sandbox'}\n"})
    assert [len(found.job(name).run_checks[0].doubts) for name in ("a", "b")] == [0, 1]


def test_a_plugin_splits_its_command_at_blanks(does):
    """The helm plugin uses no shell: quotes are kept, and expressions are not split."""
    job = does(
        "uses: gocdnext/helm@v1\nwith:\n  command: |\n    upgrade a b\n    --set image.digest=${{ needs.x.outputs.y }}\n    --namespace prod && helm uninstall c"
    )
    (touch,) = job.touches
    assert touch.namespace == "prod"
    assert [(image.trace.kind, image.at.line - touch.at.line) for image in touch.images] == [("unresolved", 2)]


@pytest.mark.parametrize(
    ("inputs", "said"),
    [
        ("init-sql: SET search_path TO a", ["not set a lock timeout", "not set a statement timeout"]),
        ("init-sql: \"SET lock_timeout = '5s'\"", ["not set a statement timeout"]),
        ("init-sql: 'SET lock_wait_timeout = 5, max_execution_time = 9'", []),
        ("init-sql: , lock-timeout: '0'", ["`lock-timeout` is disabled"]),
        ("lock-timeout: 3s", []),
    ],
)
def test_a_preamble_takes_the_place_of_the_timeouts(does, inputs, said):
    """`init-sql` of flyway replaces the default SQL, including the timeouts."""
    (touch,) = does(f"uses: gocdnext/flyway@v1\nwith: {{command: migrate, {inputs}}}").touches
    assert [any(part in remark.message for remark in touch.disabled_timeouts) for part in said] == [True] * len(said)
    assert len(touch.disabled_timeouts) == len(said)


def test_a_cloud_key_is_a_secret_whatever_it_is_called(does, runs):
    """The key in the input of gcloud, or of a login command, is the credential of later commands."""
    job = does(
        "secrets: [ROBOT]\nuses: gocdnext/gcloud@v1\nwith: {command: run deploy a, credentials-json: '${{ ROBOT }}'}\ndeploy: {environment: live}"
    )
    assert ([touch.credential for touch in job.touches], job.authentication) == (["ROBOT"], "secret")
    script = 'echo "$ROBOT" > key.json\ngcloud auth activate-service-account --key-file=key.json\ngcloud run deploy a'
    assert [touch.credential for touch in runs(script, more="secrets: [ROBOT]").touches] == ["ROBOT"]


@pytest.mark.parametrize(
    ("check", "verb"), [("'true'", "observe"), ("'yes'", "change"), ("True", "change"), ("", "change")]
)
def test_only_true_is_a_dry_run_of_ansible(does, check, verb):
    """The entry point only accepts the exact text `true`."""
    assert [
        touch.verb for touch in does(f"uses: gocdnext/ansible@v1\nwith: {{playbook: p, check: {check}}}").touches
    ] == [verb]


def test_plugins_without_a_shell(job, codes):
    """`&&` in `command` is reported, unless the plugin uses a shell."""
    for name, ignored in (("go", ["command-no-shell"]), ("maven", ["command-no-shell"]), ("node", []), ("ruby", [])):
        assert codes(job(f"uses: gocdnext/{name}@v1\nwith: {{command: a && b}}").ignored) == ignored


@pytest.mark.parametrize(("extra", "verb"), [("--dry-run=server", "observe"), ("--dry-run=none", "deploy")])
def test_extra_arguments_of_kustomize_reach_kubectl(does, extra, verb):
    job = does(f"uses: gocdnext/kustomize@v1\nwith: {{path: deploy, namespace: prod, extra_args: '{extra}'}}")
    assert [touch.verb for touch in job.touches] == [verb]


@pytest.mark.parametrize(
    ("event", "tags", "released"),
    [
        ("tag", "shop-${CI_BRANCH}", [True]),
        ("tag", "${CI_BRANCH}-alpine,${CI_COMMIT_SHA}", [True, False]),
        ("tag", "${CI_COMMIT_SHA}", [True]),
        ("tag", "pre-${CI_BRANCH}", [False]),
        ("tag", "${CI_BRANCH}-staging", [False]),
        ("manual", "shop-${VERSION}", [True]),
        ("manual", "${CI_COMMIT_SHA}", [False]),
        ("push", "shop-${VERSION}", [False]),
    ],
)
def test_the_release_of_a_pipeline_without_a_release_tag(does, event, tags, released):
    body = f"uses: gocdnext/buildx@v1\nwith: {{image: ghcr.io/my-org/shop, tags: '{tags}'}}"
    job = does(body, head=f"when: {{event: [{event}]}}")
    assert [publish.released for publish in job.publishes] == released


@pytest.mark.parametrize(
    ("branch", "environment"), [("main", "production"), ("docs", "preview"), ("${CI_BRANCH}", ""), ("", "")]
)
def test_the_branch_selects_the_environment_of_cloudflare_pages(does, branch, environment):
    job = does(f"uses: gocdnext/cloudflare-pages@v1\nwith: {{dir: dist, project-name: shop, branch: '{branch}'}}")
    assert [touch.environment for touch in job.touches] == [environment]
