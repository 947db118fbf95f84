"""A check does not pass a new source of production whose rules it did not read, even if all prerequisites are advice."""

from dataclasses import replace

import pytest

from tests.collectors.kubernetes.gitops.fleet import DECLARED, DIGEST, WEB, Delivery, commit
from tests.compare.check.clones import ASSUME_REVIEW, HARMLESS, check, edit

POSTPONED = 'controls: {advise: ["signatures.*", "digests.*", "migrations.*", "rollouts.*", "attestations.*"]}\n'
PAY = Delivery(image=f"ghcr.io/acme/pay{DIGEST}")
HANDBOOK = "https://github.com/acme/handbook"
CHARTS = {
    "argo": """apiVersion: argoproj.io/v1alpha1
kind: Application
metadata: {name: cache, namespace: argocd}
spec:
  source: {repoURL: "https://charts.example.com", chart: cache, targetRevision: 1.2.3, helm: {valuesObject: VALUES}}
  destination: {namespace: till}
  syncPolicy: {automated: {}}
""",
    "flux": """apiVersion: source.toolkit.fluxcd.io/v1
kind: HelmRepository
metadata: {name: vendor, namespace: flux-system}
spec: {url: "https://charts.example.com"}
---
apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: cache, namespace: flux-system}
spec:
  targetNamespace: till
  chart: {spec: {chart: cache, version: 1.2.3, sourceRef: {kind: HelmRepository, name: vendor}}}
  values: VALUES
""",
}
WORKFLOW = """on: {push: {branches: [main]}}
jobs:
  deploy:
    runs-on: ubuntu-latest
    environment: production
    steps:
      - uses: actions/checkout@v7
      - run: kubectl apply -n till -f apps/pay
"""
COMMIT_STEPS = """\
      - uses: actions/checkout@v7
        with: {repository: acme/handbook, ref: BRANCH, token: "${{ secrets.HANDBOOK_TOKEN }}"}
      - run: |
          kustomize edit set image ghcr.io/acme/pay:${{ github.sha }}
          git commit -am Release
          git push origin HEAD:BRANCH
"""


@pytest.fixture(params=["argo", "flux"])
def tool(request, tmp_path, monkeypatch):
    """Create a repository with two deliveries, and return their tool."""
    files = PAY.files(request.param, "kustomization") | WEB.files(request.param, "files")
    monkeypatch.chdir(commit(tmp_path, files | {"auditor.yaml": DECLARED + POSTPONED}))
    monkeypatch.delenv("GITHUB_BASE_REF", raising=False)
    return request.param


def declare(folder, tool, **changes):
    """Write the delivery `pay` with these changes."""
    delivery = replace(PAY, **changes)
    text = delivery.declare(tool, "files")
    (folder / delivery.file).write_text(text.replace("branch: v", "tag: v"))


def run_check(capfd, *options):
    code, output = check(capfd, *options)
    return code, " ".join(output.out.split())


def test_another_repository_of_the_organization_blocks_until_services_lists_it(tool, tmp_path, capfd):
    commit(tmp_path, {".github/CODEOWNERS": "* @acme/security\n"})
    declare(tmp_path, tool, url=HANDBOOK)
    code, text = run_check(capfd)
    line = "services: {acme/handbook: {jobs: []}}"
    assert (code, "through acme/handbook, whose rules were not read" in text, line in text) == (3, True, True)

    edit(tmp_path / "auditor.yaml", "controls:", f"{line}\ncontrols:")
    assert run_check(capfd, *ASSUME_REVIEW)[0] == 0


@pytest.mark.parametrize("tool", ["argo"], indirect=True)
def test_a_change_needs_a_code_owner_to_list_its_own_source(tool, tmp_path, capfd):
    declare(tmp_path, tool, url=HANDBOOK)
    edit(tmp_path / "auditor.yaml", "controls:", "services: {acme/handbook: {jobs: []}}\ncontrols:")
    code, text = run_check(capfd)
    assert (code, "the question about the new source acme/handbook" in text) == (1, True)


@pytest.mark.parametrize("tool", ["argo"], indirect=True)
@pytest.mark.parametrize(
    ("entry", "revision", "named"),
    [
        ("acme/handbook: {production: false}", "main", "through acme/handbook"),
        ('"acme/*": {jobs: []}', "main", "through acme/handbook"),
        ("acme/handbook: {jobs: []}", "trial", "the branch `trial` of acme/handbook"),
    ],
)
def test_an_entry_covers_only_the_production_branches_of_its_repository(tool, tmp_path, capfd, entry, revision, named):
    commit(tmp_path, {"auditor.yaml": f"{DECLARED}{POSTPONED}services: {{{entry}}}\n"})
    declare(tmp_path, tool, url=HANDBOOK, revision=revision)
    code, text = run_check(capfd)
    assert (code, named in text) == (3, True)


@pytest.mark.parametrize("tool", ["argo"], indirect=True)
def test_only_one_of_main_and_master_is_the_default_branch(tool, tmp_path, capfd):
    declare(tmp_path, tool, url=HANDBOOK, revision="main")
    commit(tmp_path, {"auditor.yaml": f"{DECLARED}{POSTPONED}services: {{acme/handbook: {{jobs: []}}}}\n"})
    declare(tmp_path, tool, url=HANDBOOK, revision="master")
    code, text = run_check(capfd)
    assert (code, "the branch `master` of acme/handbook" in text) == (3, True)


@pytest.mark.parametrize(
    ("changes", "named"),
    [
        ({"revision": "hotfix"}, "the branch `hotfix` of acme/gitops"),
        ({"url": "https://github.com/noa/manifests", "revision": "v1.0.0"}, "If you trust `noa`"),
        ({"url": "https://git.example.com/acme/gitops"}, "If you trust `git.example.com`"),
    ],
    ids=["branch", "personal tag", "host"],
)
def test_another_unread_source_blocks(tool, tmp_path, capfd, changes, named):
    declare(tmp_path, tool, **changes)
    code, text = run_check(capfd)
    assert (code, named in text) == (3, True)


def test_an_address_with_a_variable_blocks_only_when_it_is_added(tool, tmp_path, capfd):
    declare(tmp_path, tool, url="https://github.com/acme/${REPOSITORY}")
    code, text = run_check(capfd, "-v")
    assert (code, "Write its address without a variable" in text) == (3, True)

    commit(tmp_path, {})
    (tmp_path / "README.md").write_text("# Deliveries\n")
    assert run_check(capfd)[0] == 0


@pytest.mark.parametrize("tool", ["argo"], indirect=True)
def test_a_checkout_that_a_variable_selects_blocks(tool, tmp_path, capfd):
    commit(tmp_path, {".github/workflows/deploy.yml": WORKFLOW})
    step = '      - {uses: actions/checkout@v7, with: {repository: "${{ vars.TOOLS }}"}}\n'
    edit(tmp_path / ".github/workflows/deploy.yml", "      - run:", f"{step}      - run:")
    code, text = run_check(capfd, "-v")
    assert (code, "Write its address without a variable" in text) == (3, True)


@pytest.mark.parametrize("tool", ["argo"], indirect=True)
def test_a_listed_source_does_not_hide_a_new_job(tool, tmp_path, capfd):
    settings = DECLARED + "controls: {select: [duties.two_people_at_least]}\nservices: {acme/handbook: {jobs: []}}\n"
    commit(tmp_path, {"auditor.yaml": settings, ".github/workflows/deploy.yml": WORKFLOW})
    step = "      - uses: acme/handbook/setup@main\n      - run:"
    (tmp_path / ".github/workflows/more.yml").write_text(
        WORKFLOW.replace("[main]", '["**"]').replace("      - run:", step)
    )
    code, text = run_check(capfd)
    assert (code, "may have a new path" in text) == (3, True), text


@pytest.mark.parametrize("tool", ["flux"], indirect=True)
def test_a_source_counts_only_when_it_is_added(tool, tmp_path, capfd):
    base = tmp_path / "apps/pay/kustomization.yaml"
    edit(base, "deployment.yaml", f'deployment.yaml, "{HANDBOOK}//pay?ref=v1.0.0"')
    assert run_check(capfd)[0] == 3

    commit(tmp_path, {})
    edit(base, "v1.0.0", "v1.1.0")
    assert "whose rules were not read" not in run_check(capfd)[1]


@pytest.mark.parametrize("tool", ["argo"], indirect=True)
def test_a_production_job_with_code_of_another_repository_blocks(tool, tmp_path, capfd):
    commit(tmp_path, {".github/workflows/deploy.yml": WORKFLOW})
    step = "      - {uses: actions/checkout@v7, with: {repository: acme/handbook}}\n"
    edit(tmp_path / ".github/workflows/deploy.yml", "      - run:", f"{step}      - run:")
    code, text = run_check(capfd)
    assert (code, "through acme/handbook, whose rules were not read" in text) == (3, True)


@pytest.mark.parametrize("tool", ["argo"], indirect=True)
@pytest.mark.parametrize(("branch", "is_new"), [("production", False), ("staging", True)])
def test_only_a_commit_for_production_makes_its_branch_a_known_source(tool, tmp_path, capfd, branch, is_new):
    steps = COMMIT_STEPS.replace("BRANCH", branch)
    commit(tmp_path, {".github/workflows/deploy.yml": WORKFLOW.replace("    environment: production\n", "") + steps})
    declare(tmp_path, tool, url=HANDBOOK, revision=branch)
    assert ("whose rules were not read" in run_check(capfd)[1]) == is_new


def test_a_chart_at_a_fixed_version_blocks_only_with_a_first_party_image(tool, tmp_path, capfd):
    file = tmp_path / "deliveries/cache.yaml"
    file.write_text(CHARTS[tool].replace("VALUES", "{replicas: 2}"))
    code, text = run_check(capfd)
    assert (code, text.startswith(HARMLESS)) == (0, True)

    edit(file, "replicas: 2", f"image: 'ghcr.io/acme/cart{DIGEST}'")
    assert run_check(capfd)[0] == 3


def test_a_service_that_names_the_deployed_branch_adds_no_path(tool, tmp_path, capfd):
    first = Delivery("accounts", "apps/accounts", "deliveries/accounts.yaml", image=f"ghcr.io/acme/accounts{DIGEST}")
    for name, text in first.files(tool, "files").items():
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(text)
    code, text = run_check(capfd)
    assert (code, text.startswith(HARMLESS)) == (0, True)
