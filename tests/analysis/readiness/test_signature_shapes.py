"""A ✓ for signatures and SBOM needs the shapes in `signatures.yaml`."""

import pytest

from auditor.analysis.reconciliation.shapes.signatures import list_unknown_mutations
from auditor.model.facts.reconciliation import QUESTION
from auditor.readers.text.yaml import parse
from tests.analysis.readiness.teams import DEPLOY, Team, signs
from tests.auditing import audit, audit_control

SHOP, CLUSTER = "my-org/shop", "my-org/gitops/cluster"
RELEASE, CLEANUP = (f"{SHOP}/.github/workflows/{name}.yml" for name in ("release", "clean"))
MIRROR = "patchStrategicMerge: {spec: {containers: [{name: a, image: 'mirror.example/{{ element.image }}'}]}}"


def rule(mutation, kind="Pod"):
    return f"rules: [{{name: a, match: {{any: [{{resources: {{kinds: [{kind}]}}}}]}}, mutate: {{{mutation}}}}}]"


def expression(key, text):
    return f"mutations: [{{{key}: {{expression: '{text}'}}}}]"


@pytest.mark.parametrize(
    ("spec", "fields"),
    [
        (rule("patchStrategicMerge: {metadata: {labels: {+(team): a}}}"), []),
        (rule("patchStrategicMerge: {spec: {containers: [{(image): '*', +(resources): {limits: {cpu: 1}}}]}}"), []),
        (rule("patchesJson6902: '[{op: add, path: /spec/tolerations/-, value: a}]'"), []),
        (rule("patchStrategicMerge: {data: {a: b}}", "ConfigMap"), []),
        (expression("applyConfiguration", "Object{spec: Object.spec{securityContext: X{runAsUser: 1}}}"), []),
        (expression("jsonPatch", '[JSONPatch{op: "add", path: "/metadata/labels/a", value: "b"}]'), []),
        (rule(f"foreach: [{{list: a, {MIRROR}}}]"), ["image"]),
        (rule("patchStrategicMerge: {spec: {hostAliases: [a]}}"), ["hostAliases"]),
        (rule("patchStrategicMerge: '{{ patch }}'"), ["patchStrategicMerge"]),
        (rule("patchesJson6902: '[{op: add, path: /spec/containers/-, value: a}]'"), ["containers"]),
        (expression("applyConfiguration", "Object{spec: X{containers: [Y{env: [], image: a}]}}"), ["image"]),
        (expression("jsonPatch", "variables.patches"), ["expression"]),
    ],
)
def test_a_policy_may_set_only_listed_fields_in_pods(spec, fields):
    [policy] = parse(f"spec: {{{spec}}}".encode())
    assert [field for field, _, _ in list_unknown_mutations(policy)] == fields


@pytest.mark.parametrize(("written", "namespace"), [("staging", "staging"), ("'prod-*'", "")])
def test_a_mutation_counts_only_for_the_namespaces_that_it_names(written, namespace):
    [policy] = parse(f"spec: {{{rule(MIRROR, f'Pod], namespaces: [{written}')}}}".encode())
    assert [each for _, each, _ in list_unknown_mutations(policy)] == [namespace]


def clean_up(team, step):
    job = f"{{runs-on: ubuntu-24.04, permissions: {{packages: write}}, steps: [{step}]}}"
    team.write(CLEANUP, f"on: {{schedule: [{{cron: 0 4 * * 1}}]}}\njobs: {{clean: {job}}}\n")


def delete_versions(team, package):
    inputs = f"{{package-name: {package}, package-type: container}}"
    clean_up(team, f"{{uses: actions/delete-package-versions@{'a' * 40}, with: {inputs}}}")


def add_mirror(team):
    head = "apiVersion: kyverno.io/v1\nkind: ClusterPolicy\nmetadata: {name: mirror}\n"
    team.write(f"{CLUSTER}/mirror.yaml", f"{head}spec: {{{rule(MIRROR)}}}\n")


def build_main(team):
    team.edit(RELEASE, "{push: true,", "{context: ., push: true,")
    team.edit(RELEASE, "      - id: push", "        with: {ref: main}\n      - id: push")


CHANGES = {
    "checkout": build_main,
    "variable": lambda team: team.edit(RELEASE, "env: {KEY:", "env: {COSIGN_UPLOAD: 'false', KEY:"),
    "deletion": lambda team: delete_versions(team, "shop"),
    "package_command": lambda team: clean_up(team, f"{{uses: acme/retention@{'a' * 40}}}"),
    "mutation": add_mirror,
}


@pytest.mark.parametrize("name", CHANGES)
def test_an_unknown_shape_gives_one_question_for_both_marks(tmp_path, name):
    CHANGES[name](Team(tmp_path))
    report = audit(tmp_path)
    [question] = (each for each in report.questions if QUESTION in each.id)
    assert f"{QUESTION}{name}/" in question.id
    assert signs(report) == {SHOP: "?✓✓✓?"}


@pytest.mark.parametrize(("excluded", "topic"), [("", "production"), ("release.yml/build", "unparsed-script")])
def test_an_unparsed_script_of_the_build_gives_one_question_that_names_it(tmp_path, excluded, topic):
    team = Team(tmp_path)
    team.write(f"{SHOP}/prep.sh", "git pull origin develop\nif true; then\n")
    team.edit(RELEASE, "      - id: push", "      - run: bash prep.sh || true\n      - id: push")
    if excluded:
        team.edit("auditor.yaml", "{namespaces:", f"{{excluded_jobs: ['{SHOP}#{excluded}'], namespaces:")
    report = audit(tmp_path)
    about_code = (each for each in report.questions if not each.id.endswith("job.disclosures"))
    [question] = (each for each in about_code if "script prep.sh cannot be parsed: missing `fi`" in each.text)
    assert question.id == f"{SHOP}#release.yml/build/{topic}"
    assert question.answers[0].text.startswith("Correct")
    assert signs(report) == {SHOP: "?✓✓✓?"}
    assert excluded or not any("`run`" in each.text for each in report.questions)


def test_a_confirmation_of_a_variable_covers_only_its_value(tmp_path):
    fingerprints = set()
    for value in ("a", "b"):
        Team(tmp_path / value).edit(RELEASE, "env: {KEY:", f"env: {{COSIGN_REPOSITORY: {value}, KEY:")
        fingerprints.update(each.fingerprint for each in audit(tmp_path / value).questions if QUESTION in each.id)
    assert len(fingerprints) == 2


def test_a_service_gets_the_doubt_about_the_manifests_to_which_its_job_commits(tmp_path):
    team, source = Team(tmp_path), "{repoURL: 'https://github.com/my-org/gitops', path: cluster/app}"
    (tmp_path / CLUSTER / "app").mkdir()
    (tmp_path / CLUSTER / "shop.yaml").rename(tmp_path / CLUSTER / "app/shop.yaml")
    team.write(f"{CLUSTER}/app/kustomization.yaml", "resources: [shop.yaml]\n")
    team.write(f"{CLUSTER}/app/.argocd-source.yaml", "helm: [\n")
    head = "apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: shop}\n"
    team.write(f"{CLUSTER}/shop.yaml", f"{head}spec: {{source: {source}, destination: {{namespace: prod}}}}\n")
    commit = 'cd cluster/app && kustomize edit set image "$IMAGE@$DIGEST" && git commit -am release && git push'
    checkout = "{uses: actions/checkout@v4, with: {repository: my-org/gitops}}"
    team.edit(RELEASE, f"run: {DEPLOY.replace('NAME', 'shop')}", f"{checkout}\n      - run: {commit}")
    assert signs(audit(tmp_path))[SHOP][1] == "?"


def test_a_job_may_delete_from_another_package(tmp_path):
    delete_versions(Team(tmp_path), "cache")
    assert signs(audit(tmp_path)) == {SHOP: "✓✓✓✓✓"}


def test_a_namespace_that_kyverno_skips_fails_both_marks(tmp_path):
    head = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: kyverno, namespace: kyverno}\n"
    Team(tmp_path).write(f"{CLUSTER}/filters.yaml", head + "data: {resourceFilters: '[Pod,prod,*]'}\n")
    marks = signs(audit(tmp_path))[SHOP]
    assert (marks[0], marks[4]) == ("✕", "✕")


def test_a_release_tag_may_inherit_the_attestations_of_an_unread_build(tmp_path):
    team = Team(tmp_path)
    call = "{uses: acme/ci/.github/workflows/image.yml@main, with: {image: ghcr.io/my-org/shop}}"
    start = "permissions: {packages: write, id-token: write}\njobs:"
    team.write(
        f"{SHOP}/.github/workflows/build.yml", f"on: {{push: {{branches: [main]}}}}\n{start} {{image: {call}}}\n"
    )
    tag = "{runs-on: ubuntu-24.04, steps: [{run: 'crane tag ghcr.io/my-org/shop:$GITHUB_SHA $GITHUB_REF_NAME'}]}"
    team.write(RELEASE, f"on: {{release: {{types: [published]}}}}\n{start} {{promote: {tag}}}\n")
    assert {each.status for each in audit_control(tmp_path, "attestations.sbom_attested")} == {"unknown"}
