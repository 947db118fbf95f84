"""A service is a name and a folder. Doubt about production can change a mark, but removes no row."""

import os
import shutil

import pytest
from msgspec.structs import replace

from auditor.analysis.readiness.reasons import list_entries
from auditor.policy.baseline import record_findings
from tests.analysis.readiness.companies import LAYOUTS, write_company
from tests.analysis.readiness.folders import DEPLOYMENT, MIGRATION, build, write_shop
from tests.analysis.readiness.teams import service_signs
from tests.auditing import audit, collect, judge

API, WEB = "services/api/Dockerfile", "services/web/Dockerfile"
HOOK = """\
apiVersion: batch/v1
kind: Job
metadata: {name: migrate, namespace: prod, annotations: {argocd.argoproj.io/hook: PreSync}}
spec:
  template:
    spec:
      containers: [{name: a, image: "ghcr.io/acme/api:1.4.0", command: [sh, -c, "goose -dir migrations up; echo done"]}]
"""
APPLICATION = """\
apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: shop-prod, namespace: argocd}
spec:
  destination: {server: "https://kubernetes.default.svc", namespace: prod}
  source: {repoURL: "https://github.com/acme/shop.git", targetRevision: main, path: k8s}
"""
WORKFLOW = ".github/workflows/build.yml"


def manifests(*names, namespace="prod"):
    return {f"k8s/{name}.yaml": DEPLOYMENT.replace("NAME", name).replace("prod", namespace) for name in names}


def rows(folder, files):
    """Return the marks of each service, with `assumed` if it is."""
    report = audit(write_shop(folder, files))
    assumed = {row.name for row in report.readiness.services if row.assumed}
    return {name: f"{marks} assumed" if name in assumed else marks for name, marks in service_signs(report).items()}


def test_a_dockerfile_is_enough_for_an_assumed_row(tmp_path):
    assert rows(tmp_path, {"Dockerfile": ""}) == {"acme/shop": "??–?? assumed"}


def test_tests_variants_and_actions_get_no_row(tmp_path):
    others = [
        "tests/load/Dockerfile",
        "services/api/Dockerfile.dev",
        "lint/Dockerfile",
        "lint/action.yml",
        "lib/dockerfile.py",
    ]

    assert set(rows(tmp_path, dict.fromkeys([API, WEB, *others], ""))) == {"acme/shop:api", "acme/shop:web"}


def test_folders_with_the_same_name_are_two_services(tmp_path):
    files = dict.fromkeys(["orders/api/Dockerfile", "billing/api/Dockerfile"], "")

    assert set(rows(tmp_path, files)) == {"acme/shop:orders/api", "acme/shop:billing/api"}
    files["auditor.yaml"] = "services: {acme/shop:orders/api: {production: false}}"
    assert set(rows(tmp_path, files)) == {"acme/shop"}


@pytest.mark.parametrize("registry", ["ghcr.io/acme", "${{ vars.REGISTRY }}"])
def test_a_pushed_image_is_certainly_unsigned(tmp_path, registry):
    files = {API: "", WEB: "", "seed/Dockerfile": "", WORKFLOW: build("api", "web", registry=registry)}

    assert rows(tmp_path, files) == {"acme/shop:api": "✕?–?✕ assumed", "acme/shop:web": "✕?–?✕ assumed"}


@pytest.mark.parametrize("file", ["Makefile", "Jenkinsfile"])
def test_a_file_that_may_sign_prevents_the_failure(tmp_path, file):
    files = {API: "", WORKFLOW: build("api"), file: "cosign sign" if file == "Makefile" else "release()"}

    assert rows(tmp_path, files)["acme/shop"][0] == "?"


def test_a_guess_renames_no_service_and_changes_none_of_its_marks(tmp_path):
    files = {API: "", WEB: "", **manifests("api")}
    alone = rows(tmp_path / "alone", files | {WORKFLOW: build("api")})

    assert rows(tmp_path / "both", files | {WORKFLOW: build("api", "web")}) == alone | {
        "acme/shop:web": "✕?–?✕ assumed"
    }


def test_a_workload_in_an_unknown_namespace_is_assumed_and_one_for_staging_is_not(tmp_path):
    files = manifests("api") | manifests("mail", namespace="mail") | manifests("web", namespace="staging")

    assert {name: marks[5:] for name, marks in rows(tmp_path, files).items()} == {
        "acme/shop:api": "",
        "acme/shop:mail": " assumed",
    }


def test_a_chart_that_cannot_be_rendered_keeps_its_row(tmp_path):
    files = {
        "chart/Chart.yaml": "{apiVersion: v2, name: mail, version: 1.0.0}",
        "chart/values.yaml": "image: {repository: ghcr.io/acme/mail}",
        "chart/templates/a.yaml": "{{ if }}",
    }

    assert rows(tmp_path, files) == {"acme/shop:mail": "????? assumed"}


def test_an_entry_confirms_names_or_removes_a_row(tmp_path):
    entries = "services: {acme/shop:orders: {path: ./services/api/}, Acme/Shop:Web: {production: false}}"

    assert rows(tmp_path, {API: "", WEB: "", "auditor.yaml": entries}) == {"acme/shop:orders": "??–??"}


def test_an_entry_cannot_hide_a_workload_in_production(tmp_path):
    files = {API: "", **manifests("api"), "auditor.yaml": "services: {acme/shop:api: {production: false}}"}

    assert [marks[1] for marks in rows(tmp_path, files).values()] == ["✕"]


@pytest.mark.parametrize("proof", [{}, manifests("api", "web")], ids=["assumed", "proven"])
def test_migrations_belong_to_the_nearest_folder(tmp_path, proof):
    files = {API: "", WEB: "", "services/api/migrations/1_a.sql": MIGRATION, WORKFLOW: build("api", "web", context=".")}

    assert {name: marks[2] for name, marks in rows(tmp_path, files | proof).items()} == {
        "acme/shop:api": "✓",
        "acme/shop:web": "–",
    }


def test_an_assumed_row_gets_no_pass_for_shared_migrations_until_it_is_declared(tmp_path):
    files = {
        API: "",
        WEB: "",
        "migrations/1_a.sql": MIGRATION,
        "auditor.yaml": "services: {acme/shop:api: {path: services/api}}",
    }
    files[WORKFLOW] = "on: push\njobs: {test: {runs-on: x, steps: [{run: go test ./...}]}}"

    assert rows(tmp_path, files) == {"acme/shop:api": "??✓??", "acme/shop:web": "????? assumed"}


def test_services_that_share_migrations_share_their_failures(tmp_path):
    files = {API: "", WEB: "", "migrations/1_a.sql": MIGRATION, WORKFLOW: build("api", "web", context=".")}
    files |= manifests("api", "web") | {"k8s/hook.yaml": HOOK, "apps/shop.yaml": APPLICATION}

    assert [marks[2] for marks in rows(tmp_path, files).values()] == ["✕", "✕"]


def test_a_finding_for_an_image_in_an_unknown_registry_marks_only_its_service(tmp_path):
    write_company(tmp_path, "monorepo and gitops", {"api": "none", "cart": "unsigned"})
    hide_registry(tmp_path)

    assert service_signs(audit(tmp_path))["my-org/mono:api"] == "?✓✓✓?"


def hide_registry(folder):
    for file in folder.glob("my-org/*/.github/workflows/*.yml"):
        file.write_text(
            file.read_text().replace("ghcr.io/my-org/", '"${{ vars.REGISTRY }}/').replace("}\njobs", '"}\njobs')
        )


def remove_workflows(folder):
    for path in list(folder.glob("my-org/*/.github")):
        shutil.rmtree(path)


def remove_some_workflows(folder):
    for name in ("cart", "mail"):
        next(folder.glob(f"my-org/*/.github/workflows/{name}.yml")).unlink()


@pytest.mark.parametrize("layout", LAYOUTS)
def test_a_missing_workflow_or_registry_removes_no_row_and_adds_no_pass(tmp_path, layout):
    original = write_company(tmp_path / "all", layout, {"api": "unsigned", "cart": "tag", "mail": "no database"})
    for name in ("api", "cart", "mail"):
        folder = original / "my-org" / ("mono" if layout.startswith("monorepo") else name) / "services" / name
        folder.mkdir(parents=True, exist_ok=True)
        (folder / "Dockerfile").touch()
    next(original.glob("my-org/*/cluster/mail.yaml")).unlink()  # so that one row is only assumed
    before = service_signs(audit(original))
    assert len(before) == 3

    for change in (hide_registry, remove_workflows, remove_some_workflows):
        change(folder := shutil.copytree(original, tmp_path / change.__name__))
        after = service_signs(audit(folder))
        assert set(after) == set(before), change.__name__
        for name, marks in after.items():
            assert all(new != "✓" or old == "✓" for old, new in zip(before[name], marks, strict=True)), change.__name__


@pytest.mark.parametrize("image", ["ghcr.io/acme/orders", "${{ vars.IMAGE }}"])
def test_a_build_shows_which_dockerfile_belongs_to_its_image(tmp_path, image):
    workflow = build("api", context=f"., file: {API}").replace("ghcr.io/acme/api", image)
    files = {API: "FROM scratch\n", "ops/proxy/Dockerfile": "FROM scratch\n", WORKFLOW: workflow}

    assert [row.folder for row in audit(write_shop(tmp_path, files)).readiness.services] == ["services/api"]


def test_an_assumed_row_cannot_take_the_only_migrations_of_a_proven_one(tmp_path):
    files = {"api/Dockerfile": "", "db/Dockerfile": "", "db/migrations/1_a.sql": MIGRATION, **manifests("api")}
    files[WORKFLOW] = build("api", context="api")

    assert rows(tmp_path, files)["acme/shop"][2] == "?"
    assert rows(tmp_path, {"auditor.yaml": "services: {acme/shop:db: {path: db}}"})["acme/shop"][2] == "–"
    assert rows(tmp_path, {"auditor.yaml": "services: {acme/shop:db: {production: false}}"})["acme/shop"][2] == "✓"


@pytest.mark.parametrize("images", [["billing"], ["orders-backup", "pay-backup"]])
def test_the_dockerfile_of_a_tool_is_not_the_code_of_an_image(tmp_path, images):
    assert {marks[2] for marks in rows(tmp_path, {"backup/Dockerfile": "", **manifests(*images)}).values()} == {"?"}


def test_each_dockerfile_with_a_suffix_is_a_service(tmp_path):
    assert len(rows(tmp_path, {f"{folder}/Dockerfile.{name}": "" for folder in "xy" for name in ("api", "web")})) == 4


def test_a_name_that_two_images_have_connects_no_folder(tmp_path):
    files = {API: "", "services/api/migrations/1_a.sql": MIGRATION, WORKFLOW: build("api", registry="${{ vars.R }}")}
    for team in ("orders", "billing"):
        files[f"k8s/{team}.yaml"] = DEPLOYMENT.replace("acme/NAME", f"acme/{team}/api").replace("NAME", team)

    assert [marks[2] for marks in rows(tmp_path, files).values()] == ["?", "?"]
    entry = "services: {acme/shop:api: {path: services/api, images: [ghcr.io/acme/orders/api]}}"
    assert sorted(marks[2] for marks in rows(tmp_path, {"auditor.yaml": entry}).values()) == ["?", "✓"]


def test_the_images_of_one_entry_are_one_service_with_all_their_findings(tmp_path):
    files = {API: "", **manifests("api", "web")}
    files["k8s/api.yaml"] = files["k8s/api.yaml"].replace(":1.4.0", "@sha256:" + "4c" * 32)
    files["auditor.yaml"] = "services: {acme/shop:all: {path: services, images: [ghcr.io/acme/api, ghcr.io/acme/web]}}"

    assert {name: marks[1] for name, marks in rows(tmp_path, files).items()} == {"acme/shop:all": "✕"}


@pytest.mark.parametrize("how", ["copy", "link", "unreadable"])
def test_a_service_that_takes_the_migrations_of_another_shares_them(tmp_path, how):
    files = {API: "", WEB: "FROM scratch\n" + ("COPY services/api/migrations /m\n" if how == "copy" else "COPY . .\n")}
    files |= {"services/api/migrations/1_a.sql": MIGRATION, WORKFLOW: build("api", "web", context=".")}
    write_shop(tmp_path, files | manifests("api", "web"))
    if how == "link":
        (tmp_path / "services/web/schema").symlink_to("../api/migrations")
    if how == "unreadable":
        os.truncate(tmp_path / WEB, 100_000_000)

    assert "–" not in [marks[2] for marks in rows(tmp_path, {}).values()]


@pytest.mark.parametrize("name", ["Billing API", "[slug]", "migration-service"])
def test_the_printed_entry_of_any_folder_can_be_read(tmp_path, name):
    report = audit(write_shop(tmp_path, {f"services/{name}/Dockerfile": "", WEB: ""}))
    (row,) = [each for each in report.readiness.services if each.folder == f"services/{name}"]
    confirming, removing = list_entries(row)

    assert rows(tmp_path, {"auditor.yaml": f"services:\n  {confirming}"})[row.name] == "??–??"
    assert len(rows(tmp_path, {"auditor.yaml": f"services:\n  {removing}"})) == 1


@pytest.mark.parametrize("signed", [["a"], []])
def test_the_finding_of_one_leg_of_a_matrix_marks_only_its_service(tmp_path, signed):
    write_company(tmp_path, "monorepo and gitops", dict.fromkeys("abcde", "none"))
    first, *others = sorted(tmp_path.glob("my-org/mono/.github/workflows/*.yml"))
    text = (
        first.read_text()
        .replace("env: {IMAGE: ghcr.io/my-org/a}\n", "")
        .replace("services/a", '"services/${{ matrix.s }}"')
    )
    text = text.replace(
        "    env: {KEY",
        '    strategy: {matrix: {s: [a, b, c, d, e]}}\n    env: {IMAGE: "ghcr.io/my-org/${{ matrix.s }}", KEY',
    )
    first.write_text(
        text.replace("      - env: {DIGEST", f"      - if: matrix.s == '{''.join(signed)}'\n        env: {{DIGEST")
    )
    for path in others:
        path.unlink()

    assert [name[-1] for name, marks in service_signs(audit(tmp_path)).items() if marks[0] != "✕"] == signed


def test_the_baseline_turns_no_failure_into_a_question(tmp_path):
    files = {API: "", WORKFLOW: build("api"), **manifests("api")}
    evidence = collect(write_shop(tmp_path, files))
    report = judge(evidence)
    assert service_signs(report) == {"acme/shop": "✕✕–✕✕"}

    accepted = judge(replace(evidence, known=[*record_findings(report).values()]))

    assert "?" not in service_signs(accepted)["acme/shop"]
