"""What no control evaluates gets a question instead of a ✓."""

import pytest

from auditor.compare.new_questions import find_new_questions
from auditor.model.facts.reconciliation import QUESTION
from tests import auditing
from tests.helpers.repositories import git

IMAGE = "ghcr.io/acme/shop"
PINNED = f"{IMAGE}@sha256:{'a' * 64}"
SCOPE = 'scope: {production: {namespaces: [prod], environments: [production], images: ["ghcr.io/acme/*"]}}\n'
SOURCE = "repoURL: 'https://github.com/acme/shop.git', targetRevision: main, path: app"


def manifest(kind, spec, namespace="prod"):
    version, _, kind = kind.rpartition("/")
    return f"apiVersion: {version}\nkind: {kind}\nmetadata: {{name: shop, namespace: {namespace}}}\nspec: {spec}\n"


def deployment(fields="", image=PINNED):
    container = f"{{name: shop, image: '{image}', {fields}}}"
    return manifest("apps/v1/Deployment", f"{{template: {{spec: {{containers: [{container}]}}}}}}")


def application(fields=""):
    spec = f"{{destination: {{namespace: prod}}, source: {{{SOURCE}, {fields}}}}}"
    return manifest("argoproj.io/v1alpha1/Application", spec, "argocd")


def audit(folder, files):
    files = {"auditor.yaml": SCOPE, "app/shop.yaml": deployment(), "argocd/shop.yaml": application(), **files}
    for name, text in files.items():
        (folder / name).parent.mkdir(parents=True, exist_ok=True)
        (folder / name).write_text(text, "utf-8")
    git(folder, "init", "-q", "-b", "main")
    git(folder, "remote", "add", "origin", "https://github.com/acme/shop.git")
    return auditing.audit(folder)


def questions(report):
    return [each for each in report.questions if QUESTION in each.id]


def mark(report, prerequisite):
    [row] = (row for row in report.readiness.services if row.kind == "service")
    return row.prerequisites[prerequisite].mark


def other(kind, spec, namespace="prod"):
    return {"app/other.yaml": manifest(kind, spec, namespace)}


def hook(script):
    container = f"{{name: warm, image: '{PINNED}', command: [sh, -c, '{script}']}}"
    files = other("batch/v1/Job", f"{{template: {{spec: {{containers: [{container}]}}}}}}")
    return files | {"migrations/00001_carts.sql": "-- +goose Up\nCREATE TABLE carts (id bigint);\n"}


@pytest.mark.parametrize("script", ["shop warm-up", "/app/shop --warm", "node scripts/warm.js all", "npm run warm"])
def test_the_first_answer_for_an_own_command_ends_its_question(tmp_path, script):
    [question] = questions(audit(tmp_path / "before", hook(script)))
    described = {"auditor.yaml": SCOPE + question.answers[0].example}
    assert questions(audit(tmp_path / "after", hook(script) | described)) == []


@pytest.mark.parametrize(("script", "text"), [("if true; then shop", "could not be parsed"), ("python -c x", "python")])
def test_a_shell_or_interpreter_cannot_be_described(tmp_path, script, text):
    [question] = questions(audit(tmp_path, hook(script)))
    assert text in question.text
    assert [each.type for each in question.answers] == ["edit", "confirmation"]


def test_the_question_about_a_query_names_its_provider_and_changes_with_the_query(tmp_path):
    def ask(query):
        canary = "{steps: [{setWeight: 10}, {analysis: {templates: [{templateName: shop}]}}]}"
        pod = f"{{metadata: {{labels: {{a: b}}}}, spec: {{containers: [{{name: shop, image: '{PINNED}'}}]}}}}"
        spec = f"{{replicas: 10, selector: {{matchLabels: {{a: b}}}}, template: {pod}, strategy: {{canary: {canary}}}}}"
        metric = f"{{name: errors, successCondition: result.rate < 1, provider: {{newRelic: {{query: {query}}}}}}}"
        files = other("argoproj.io/v1alpha1/AnalysisTemplate", f"{{metrics: [{metric}]}}")
        files["app/shop.yaml"] = manifest("argoproj.io/v1alpha1/Rollout", spec)
        [question] = questions(audit(tmp_path / query, files))
        return question

    first, second = ask("errors"), ask("other")
    assert "uses `newRelic`" in first.text
    assert (first.id == second.id, first.fingerprint == second.fingerprint) == (True, False)


WIDGET, POLICY = "example.com/v1/Widget", "kyverno.io/v1/ClusterPolicy"
MUTATION = f"{{rules: [{{name: a, mutate: {{patchStrategicMerge: {{image: '{IMAGE}:stable'}}}}}}]}}"


@pytest.mark.parametrize(
    "files",
    [
        other(WIDGET, f"{{image: '{IMAGE}:latest'}}"),
        other(WIDGET, f"{{image: {IMAGE}}}"),
        other(WIDGET, f"{{worker: {{repository: {IMAGE}, tag: latest}}}}"),
        other(WIDGET, "{targetRef: {kind: Deployment, name: shop}, patch: x}"),
        other(POLICY, MUTATION),
        other("fluxcd.controlplane.io/v1/ResourceSet", "{resourcesTemplate: x}", "flux-system"),
        {"app/shop.yaml": deployment(f"env: [{{name: WORKER, value: '{IMAGE}:latest'}}]")},
        {"argocd/shop.yaml": application("plugin: {name: render}")},
        {"argocd/shop.yaml": application("directory: {jsonnet: {libs: [vendor]}}")},
    ],
)
def test_an_item_without_a_result_gives_one_question_and_no_pass(tmp_path, files):
    report = audit(tmp_path, files)
    [question] = questions(report)
    assert mark(report, "digests") == "unknown"
    assert report.sources[question.at.source].uri in files
    assert [each.type for each in question.answers][:2] == ["edit", "source"]


@pytest.mark.parametrize(
    "files",
    [
        {},
        other(WIDGET, f"{{image: '{PINNED}'}}"),
        other(WIDGET, "{image: 'docker.io/library/redis:7'}"),
        other(WIDGET, f"{{image: '{IMAGE}:latest'}}", "staging"),
        other(WIDGET, f"{{description: 'Like {IMAGE}:latest'}}"),
        other(WIDGET, "{targetRef: {kind: Deployment, name: shop}, replicas: 2}"),
        other("image.toolkit.fluxcd.io/v1/ImageRepository", f"{{image: {IMAGE}}}"),
        {"argocd/shop.yaml": application("directory: {recurse: true}")},
    ],
)
def test_an_evaluated_or_harmless_item_keeps_the_pass(tmp_path, files):
    report = audit(tmp_path, files)
    assert (mark(report, "digests"), questions(report)) == ("pass", [])


DIGEST, NEWER = (f"{{image: {{digest: 'sha256:{digit * 64}'}}}}" for digit in "ab")
POST_RENDERER = f"postRenderers: [{{kustomize: {{images: [{{name: {IMAGE}, digest: 'sha256:{'b' * 64}'}}]}}}}]"


@pytest.mark.helm
@pytest.mark.parametrize(
    ("defaults", "chart", "fields", "expected"),
    [
        (DIGEST, "", "", "unknown"),
        (DIGEST, "reconcileStrategy: ChartVersion", "values: {replicas: 2}", "unknown"),
        ("{image: {digest: ''}}", "valuesFiles: [chart/values.yaml, chart/prod.yaml]", "", "unknown"),
        (DIGEST, "reconcileStrategy: Revision", "", "pass"),
        (DIGEST, "", f"values: {NEWER}", "pass"),
        (DIGEST, "", POST_RENDERER, "pass"),
    ],
    ids=["defaults", "other values", "values files", "revision", "values", "post renderer"],
)
def test_flux_must_apply_a_digest_without_a_new_version_of_the_chart(tmp_path, defaults, chart, fields, expected):
    source = "sourceRef: {kind: GitRepository, name: shop}"
    spec = f"{{chart: {{spec: {{chart: ./chart, {source}, {chart}}}}}, {fields}}}"
    repository = manifest("source.toolkit.fluxcd.io/v1/GitRepository", "{url: 'https://github.com/acme/shop.git'}")
    files = {
        "app/shop.yaml": "",
        "argocd/shop.yaml": "",
        "clusters/prod/shop.yaml": f"{repository}---\n{manifest('helm.toolkit.fluxcd.io/v2/HelmRelease', spec)}",
        "chart/Chart.yaml": "{apiVersion: v2, name: shop, version: 1.0.0}",
        "chart/values.yaml": defaults,
        "chart/prod.yaml": NEWER,
        "chart/templates/shop.yaml": deployment(image=IMAGE + "@{{ .Values.image.digest }}"),
    }
    report = audit(tmp_path, files)
    assert (mark(report, "digests"), len(questions(report))) == (expected, expected == "unknown")


def test_check_reports_only_a_new_item(tmp_path):
    widget = other(WIDGET, f"{{image: '{IMAGE}:1'}}")
    sides = {"without": {}, "with": widget, "released": other(WIDGET, f"{{image: '{IMAGE}:2'}}")}
    without, first, second = (audit(tmp_path / name, files) for name, files in sides.items())
    assert [each.question for each in find_new_questions(without, first)] == questions(first)
    assert not find_new_questions(first, second)


def test_an_item_does_not_change_a_failure(tmp_path):
    report = audit(tmp_path, {"app/shop.yaml": deployment(image=f"{IMAGE}:1"), **other(WIDGET, f"{{image: {IMAGE}}}")})
    assert (mark(report, "digests"), len(questions(report))) == ("fail", 1)


def test_the_output_of_a_chart_is_searched(tmp_path):
    chart = {
        "app/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "app/shop.yaml": "",
        "app/templates/shop.yaml": deployment(),
        "app/templates/widget.yaml": manifest(WIDGET, f"{{image: '{IMAGE}:{{{{ .Chart.Version }}}}'}}"),
    }
    report = audit(tmp_path, chart)
    [question] = questions(report)
    assert report.sources[question.at.source].uri == "app/templates/widget.yaml"
    assert mark(report, "digests") == "unknown"


def test_the_digest_of_a_synced_chart_must_be_in_another_file_than_the_configuration(tmp_path):
    entry = 'sources: {helm: {charts: [{path: app, set: {image.digest: "${DIGEST}"}}]}}'
    chart = {
        "auditor.yaml": SCOPE + entry,
        "app/Chart.yaml": "apiVersion: v2\nname: shop\nversion: 1.0.0\n",
        "app/shop.yaml": "",
        "app/values.yaml": 'image: {digest: ""}',
        "app/templates/shop.yaml": deployment(image=IMAGE + '@{{ required "digest" .Values.image.digest }}'),
    }
    report = audit(tmp_path, chart)
    assert (mark(report, "digests"), len(questions(report))) == ("unknown", 1)


def test_a_plugin_that_hides_all_workloads_reaches_their_service(tmp_path):
    files = {
        "app/kustomization.yaml": "resources: [shop.yaml]\ntransformers: [tag.yaml]\n",
        "app/tag.yaml": manifest("example.com/v1/SetTag", "{tag: latest}"),
    }
    report = audit(tmp_path, files)
    assert [item.images for item in auditing.collect(tmp_path).unaccounted.values()] == [[IMAGE]]
    assert not questions(report)  # the reader of kustomizations asks already


@pytest.mark.parametrize(
    ("files", "count"),
    [
        (other("db.atlasgo.io/v1alpha1/AtlasSchema", "{}"), 1),
        ({"app/shop.yaml": deployment("lifecycle: {postStart: {exec: {command: [goose, down]}}}")}, 1),
        ({"app/shop.yaml": deployment("command: [shopctl, tenants, migrate-down]")}, 1),
        ({"app/shop.yaml": deployment("command: [goose, up]")}, 0),
        ({"app/shop.yaml": deployment("command: [shop, serve, --skip-migrations]")}, 0),
        ({"app/shop.yaml": deployment("command: [sh, -c, 'echo migrated; shop serve']")}, 0),
    ],
)
def test_a_manifest_that_mentions_migrations_needs_an_evaluated_one(tmp_path, files, count):
    found = questions(audit(tmp_path, files))
    assert ["migration" in each.id for each in found] == [True] * count


MIGRATION = {"migrations/001.sql": "-- +goose Up\nCREATE TABLE a (id int);\n"}
HOOK = other("batch/v1/Job", f"{{template: {{spec: {{containers: [{{name: a, image: '{PINNED}', args: [tidy]}}]}}}}}}")
TIDY = "tools: [{programs: [tidy], commands: {'*': {effect: none}}}]"
CREATING = {
    "app/shop.yaml": deployment("envFrom: [{configMapRef: {name: shop}}]"),
    "app/kustomization.yaml": "resources: [shop.yaml]\nconfigMapGenerator: [{name: shop, literals: [DDL_AUTO=create]}]",
}


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (HOOK | MIGRATION, "unknown"),
        (HOOK, "not_applicable"),
        (HOOK | MIGRATION | {"auditor.yaml": SCOPE + TIDY}, "pass"),
        (MIGRATION | {"flyway.conf": "flyway.cleanDisabled=false"}, "unknown"),
        (MIGRATION | CREATING, "unknown"),
    ],
)
def test_an_unlisted_command_or_setting_gives_a_service_with_migrations_one_question(tmp_path, files, expected):
    report = audit(tmp_path, {"Dockerfile": 'FROM a\nCMD ["shop"]', **files})
    assert (mark(report, "migrations"), len(questions(report))) == (expected, expected == "unknown")


PROMETHEUS = "{prometheus: {address: 'http://prometheus', query: 'errors{revision=\"{{args.hash}}\"}'}}"
DIGESTS, ROLLOUTS = ["digests"], ["rollouts"]


def canary(version="Latest", providers=(PROMETHEUS,), settings=""):
    arguments = f"[{{name: hash, valueFrom: {{podTemplateHashValue: {version}}}}}]"
    analysis = f"{{analysis: {{templates: [{{templateName: shop}}], args: {arguments}}}}}"
    pod = f"{{metadata: {{labels: {{app: shop}}}}, spec: {{containers: [{{name: shop, image: '{PINNED}'}}]}}}}"
    strategy = f"{{canary: {{steps: [{{setWeight: 10}}, {{pause: {{duration: 5m}}}}, {analysis}], {settings}}}}}"
    spec = f"{{replicas: 10, selector: {{matchLabels: {{app: shop}}}}, template: {pod}, strategy: {strategy}}}"
    metrics = (f"{{name: m{n}, successCondition: 'result[0] < 1', provider: {it}}}" for n, it in enumerate(providers))
    template = f"{{args: [{{name: hash}}], metrics: [{', '.join(metrics)}]}}"
    return {
        "app/shop.yaml": manifest("argoproj.io/v1alpha1/Rollout", spec),
        "app/analysis.yaml": manifest("argoproj.io/v1alpha1/AnalysisTemplate", template),
    }


def synced(fields):
    return {"argocd/shop.yaml": application().replace("spec: {", f"spec: {{{fields}, ")}


def list_asked_marks(report):
    """Return the prerequisites whose results depend on the only question about an item."""
    families = {report.results[index].control.partition(".")[0] for each in questions(report) for index in each.results}
    assert len(questions(report)) == bool(families)
    assert all(mark(report, name) == "unknown" for name in families & {"digests", "rollouts"})
    return sorted(families)


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        ({}, []),
        (canary("Stable"), ROLLOUTS),
        (canary(providers=["{newRelic: {query: a}}"]), ROLLOUTS),
        (canary(providers=["{newRelic: {query: a}}", PROMETHEUS]), []),
        (synced("syncPolicy: {syncOptions: [Force=true]}"), ROLLOUTS),
        (synced("ignoreDifferences: [{kind: Rollout, jsonPointers: [/spec/template]}]"), DIGESTS + ROLLOUTS),
        ({"app/.argocd-source.yaml": "directory: {jsonnet: {libs: [a]}}"}, DIGESTS + ROLLOUTS),
        (other("v1/Pod", "{containers: [{name: a, image: 'a/b:1', command: [kubectl, edit]}]}"), DIGESTS + ROLLOUTS),
    ],
)
def test_an_unlisted_shape_gives_one_question_for_the_marks_that_it_can_affect(tmp_path, files, expected):
    asked = list_asked_marks(audit(tmp_path, canary() | files))
    assert [name for name in asked if name in DIGESTS + ROLLOUTS] == expected


def test_a_sync_option_gives_no_question_without_a_rollout(tmp_path):
    assert not questions(audit(tmp_path, synced("syncPolicy: {syncOptions: [Force=true]}")))


@pytest.mark.parametrize(("kind", "count"), [("Lease", 0), ("Rollout", 1)])
def test_argo_cd_may_exclude_only_listed_kinds(tmp_path, kind, count):
    settings = f"{{url: 'https://argo', resource.exclusions: '[{{apiGroups: [a], kinds: [{kind}]}}]'}}"
    source = f"{{repoURL: 'https://charts', chart: argo-cd, targetRevision: 9.0.0, helm: {{valuesObject: {{configs: {{cm: {settings}}}}}}}}}"
    text = manifest("argoproj.io/v1alpha1/Application", f"{{source: {source}}}", "argocd").replace("shop", "argo-cd")
    report = audit(tmp_path, {"argocd/argo.yaml": text})
    assert (len(questions(report)), mark(report, "digests")) == (count, "unknown" if count else "pass")


@pytest.mark.parametrize(("controlled", "expected"), [("shop", []), ("other", ROLLOUTS)])
def test_only_the_route_of_a_rollout_may_name_its_canary_service(tmp_path, controlled, expected):
    settings = f"canaryService: new, stableService: old, trafficRouting: {{nginx: {{stableIngress: {controlled}}}}}"
    route = other("networking.k8s.io/v1/Ingress", "{defaultBackend: {service: {name: new}}}")
    assert list_asked_marks(audit(tmp_path, canary(settings=settings) | route)) == expected


@pytest.mark.parametrize(("replicas", "count"), [(0, 0), (10, 1)])
def test_a_job_may_not_start_the_pods_of_the_deployment_in_a_workload_reference(tmp_path, replicas, count):
    spec = "{workloadRef: {apiVersion: apps/v1, kind: Deployment, name: shop, scaleDown: onsuccess}}"
    files = release(deploy=f"kubectl scale deployment/shop -n prod --replicas={replicas}")
    assert len(questions(audit(tmp_path, files | other("argoproj.io/v1alpha1/Rollout", spec)))) == count


def signature_policy():
    match = "match: {any: [{resources: {kinds: [Pod]}}]}"
    verify = "{imageReferences: ['*'], failureAction: Enforce, attestors: [{entries: [{keyless: {subject: a, issuer: b, rekor: {url: 'https://rekor'}}}]}]}"
    return {"app/policy.yaml": manifest(POLICY, f"{{rules: [{{name: a, {match}, verifyImages: [{verify}]}}]}}")}


def test_a_verified_signature_does_not_hide_that_no_attestation_is_required(tmp_path):
    without_images = {"auditor.yaml": "scope: {production: {namespaces: [prod]}}\n"}
    assert mark(audit(tmp_path, signature_policy() | without_images), "attestations") == "fail"


def test_a_missing_policy_fails_only_the_service_in_that_cluster(tmp_path):
    mail = application().replace("path: app", "path: mail").replace("{namespace: prod}", "{namespace: prod, name: eu}")
    files = signature_policy() | {
        "mail/mail.yaml": deployment().replace("shop", "mail"),
        "argocd/mail.yaml": mail.replace("name: shop", "name: mail"),
    }
    report = audit(tmp_path, files)
    failed = {
        n for n, it in enumerate(report.results) if (it.control, it.status) == ("signatures.admission_policy", "fail")
    }
    rows = [row for row in report.readiness.services if row.kind == "service"]
    assert {row.name: bool(failed & {*row.prerequisites["signatures"].results}) for row in rows} == {
        "acme/shop:mail": True,
        "acme/shop:shop": False,
    }


def release(build="true", deploy="true", tools=""):
    workflow = f"""
on: {{push: {{branches: [main]}}}}
jobs:
  build:
    runs-on: ubuntu-latest
    permissions: {{packages: write, id-token: write}}
    steps:
      - id: push
        uses: docker/build-push-action@v6
        with: {{push: true, tags: "{IMAGE}:${{{{ github.sha }}}}"}}
      - env: {{BUILT: "{IMAGE}@${{{{ steps.push.outputs.digest }}}}"}}
        run: |
          cosign sign --yes "$BUILT"
          {build}
  deploy:
    needs: build
    runs-on: ubuntu-latest
    environment: production
    steps:
      - run: {deploy}
      - run: kubectl apply -f app -n prod
"""
    return {".github/workflows/release.yml": workflow, "auditor.yaml": SCOPE + tools}


def status(report, control):
    return {result.status for result in report.results if result.control == control}


FORWARD = "tools: [{programs: [shopctl], commands: {migrate up: {effect: migrate, forward: always}}}]"
COPY = 'tools: [{programs: [shopctl], commands: {copy: {effect: copy, source: "{1}", images: "{2}"}}}]'


@pytest.mark.parametrize(
    ("command", "tools", "expected"),
    [
        ("shopctl migrate down --all", "", "unknown"),
        ("shopctl migrate up", "", "unknown"),
        ("shopctl migrate up", FORWARD, "pass"),
        ("shopctl migrate down", FORWARD, "unknown"),
        ("goose -no-versioning down", "", "fail"),
        ("shopctl migrate status", "", "not_applicable"),
        ("shopctl migrate reset --no-input --skip-seed --wait", "", "unknown"),
        ("shopctl migrate up --dry-run", "", "not_applicable"),
        ("shopctl restart --skip-migrations", "", "not_applicable"),
    ],
)
def test_a_job_that_mentions_migrations_needs_a_description(tmp_path, command, tools, expected):
    assert status(audit(tmp_path, release(deploy=command, tools=tools)), "migrations.forward_only") == {expected}


@pytest.mark.parametrize(
    ("step", "count"),
    [
        ("tidy", 0),
        ("tidy\n        env: {DATABASE_URL: '${{ secrets.SHOP }}'}", 1),
        ("tidy logs\n        env: {DATABASE_URL: '${{ secrets.SHOP }}'}", 1),
        ("psql ${{ secrets.DATABASE_URL }} -c 'select wipe_all()'", 1),
        ("psql ${{ secrets.DATABASE_URL }} -c 'select 1' -c 'select now()'", 0),
        ("python manage.py tidy ${{ secrets.DB_PASSWORD }}", 1),
        ("python manage.py collectstatic ${{ secrets.DB_PASSWORD }}", 0),
    ],
)
def test_a_step_with_the_credential_of_a_database_needs_a_recognized_command(tmp_path, step, count):
    assert len(questions(audit(tmp_path, release(deploy=step) | MIGRATION))) == count


@pytest.mark.parametrize(
    ("command", "option"),
    [
        ("goose -dir migrations up", ""),
        ("goose -no-versioning up", "-no-versioning"),
        ("goose -kHunter2 up", "`goose -k…`"),
        ("mvn -B flyway:migrate -Dflyway.skipExecutingMigrations=true", "-skipExecutingMigrations"),
    ],
)
def test_the_question_about_a_migration_names_its_unlisted_option(tmp_path, command, option):
    report = audit(tmp_path, release(deploy=command) | MIGRATION)
    assert [option in each.text for each in questions(report)] == ([True] if option else [])
    assert (mark(report, "migrations") == "unknown") == bool(option)


RESETS, CREATES = "FROM a\nCMD goose reset\n", "spring: {jpa: {hibernate: {ddl-auto: create}}}\n"
STAGES = {"api/Dockerfile": 'FROM a AS prod\nCMD ["shop"]\nFROM prod AS local\nCMD goose reset\n'}
LOCAL = {"application-local.yml": CREATES}
LOCAL_BY_DEFAULT = LOCAL | {"application.yml": "spring: {profiles: {active: local}}"}


def profile(name):
    return {"app/shop.yaml": deployment(f"env: [{{name: SPRING_PROFILES_ACTIVE, value: {name}}}]")}


@pytest.mark.parametrize(
    ("arguments", "files", "count"),
    [
        (".", {"Dockerfile.local": RESETS, "examples/Dockerfile": RESETS, "examples/application.yml": CREATES}, 0),
        ("-f Dockerfile.local .", {"Dockerfile.local": RESETS}, 1),
        ("-f Dockerfile.$KIND .", {"Dockerfile.local": RESETS}, 1),
        ("-f .docker/Dockerfile .", {".docker/Dockerfile": RESETS}, 1),
        ("-f shop.image .", {"shop.image": RESETS}, 1),
        ("examples", {"examples/Dockerfile": "FROM a", "examples/application.yml": CREATES}, 1),
        ("--target prod api", STAGES, 0),
        ("api", STAGES, 1),
        (".", LOCAL | {"Dockerfile": "FROM a\nCOPY application-local.yml /config/"}, 0),
        (".", LOCAL | {"Dockerfile": "FROM a\nCOPY application-local.yml /config/application.yml"}, 1),
        (".", LOCAL | profile("local"), 1),
        (".", {"application-pre-prod.yml": CREATES} | profile("prod"), 0),
        (".", LOCAL_BY_DEFAULT, 1),
        (".", LOCAL_BY_DEFAULT | profile("prod"), 0),
    ],
)
def test_a_file_for_another_stage_counts_if_production_selects_it(tmp_path, arguments, files, count):
    build = f"docker build -t {IMAGE}:1 {arguments} && docker push {IMAGE}:1"
    test = "docker build -t shop -f examples/Dockerfile ."
    report = audit(tmp_path, release(build=f"{build}\n          {test}", deploy="goose up") | MIGRATION | files)
    assert (len(questions(report)), mark(report, "migrations") == "unknown") == (count, bool(count))


@pytest.mark.parametrize(
    ("command", "tools", "expected"),
    [
        (f'skopeo copy "docker://$BUILT" docker://{IMAGE}:1.4.0', "", "unknown"),
        (f'skopeo copy --all "docker://$BUILT" docker://{IMAGE}:1.4.0', "", "pass"),
        (f'crane copy "$BUILT" {IMAGE}:1.4.0', "", "pass"),
        (f'crane copy --platform linux/amd64 "$BUILT" {IMAGE}:1.4.0', "", "unknown"),
        (f'crane mutate --label a=b -t {IMAGE}:1.4.0 "$BUILT"', "", "unknown"),
        (f'docker buildx imagetools create --annotation index:a=b -t {IMAGE}:1.4.0 "$BUILT"', "", "unknown"),
        (f'shopctl copy "$BUILT" {IMAGE}:1.4.0', "", "unknown"),
        (f'shopctl copy "$BUILT" {IMAGE}:1.4.0', COPY, "pass"),
    ],
)
def test_a_release_must_keep_the_signed_digest(tmp_path, command, tools, expected):
    report = audit(tmp_path, release(build=command, tools=tools))
    assert status(report, "signatures.release_signs_digest") == {expected}
    assert len(questions(report)) == (expected == "unknown")


@pytest.mark.parametrize(
    ("inputs", "option", "expected"),
    [
        ("sbom: false", "", "pass"),
        ("provenance: mode=max", "", "pass"),
        ("provenance: false", "", "unknown"),
        ("provenance: '${{ vars.PROVENANCE }}'", "", "unknown"),
        ("attests: 'type=provenance,disabled=true'", "", "unknown"),
        ("provenance: false", "--prefer-index=false", "pass"),
        ("provenance: false, sbom: true", "", "pass"),
        ("provenance: false, platforms: 'linux/amd64,linux/arm64'", "", "pass"),
    ],
)
def test_buildx_keeps_only_the_digest_of_an_index_by_default(tmp_path, inputs, option, expected):
    files = release(build=f'docker buildx imagetools create {option} -t {IMAGE}:1.4.0 "$BUILT"')
    report = audit(
        tmp_path, {name: text.replace("push: true", f"push: true, {inputs}") for name, text in files.items()}
    )
    assert status(report, "signatures.release_signs_digest") == {expected}
    fixes = [question.answers[0].text for question in questions(report)]
    assert ["--prefer-index=false" in fix for fix in fixes] == ([True] if expected == "unknown" else [])


@pytest.mark.parametrize(("target", "expected"), [("prod", "unknown"), ("stage", "pass")])
def test_a_command_in_another_namespace_counts_if_it_names_production(tmp_path, target, expected):
    container = f"{{name: a, image: 'a/b:1', command: [kubectl, -n, {target}, set, image, deploy/shop, a=b]}}"
    files = {"app/pod.yaml": manifest("v1/Pod", f"{{containers: [{container}]}}", "ops")}
    assert mark(audit(tmp_path, files), "digests") == expected


@pytest.mark.parametrize(("kinds", "expected"), [("", "unknown"), (", kinds: [Lease]", "pass")])
def test_an_exclusion_of_argo_cd_without_kinds_excludes_all(tmp_path, kinds, expected):
    data = f"data: {{resource.exclusions: '[{{apiGroups: [apps]{kinds}}}]'}}"
    settings = f"apiVersion: v1\nkind: ConfigMap\nmetadata: {{name: argocd-cm, namespace: argocd}}\n{data}\n"
    assert mark(audit(tmp_path, {"argocd/settings.yaml": settings}), "digests") == expected
