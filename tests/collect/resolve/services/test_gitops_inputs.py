"""Everything other than the deployed branch that determines what Argo CD and Flux run in production."""

import msgspec
import pytest

from auditor.collect.resolve.services.gitops import PUBLISHERS
from auditor.model.configuration import WaiverSpec
from auditor.model.control import PEOPLE_CONTROL
from auditor.policy.baseline import record_findings
from tests import auditing
from tests.collect.resolve.services.organization import PAY, REVIEWED, collect, github, interval, workflow

GITOPS, MAIL = "my-org/gitops", "my-org/mail"
ONE, TWO, OPEN = (1, 1), (2, 2), (1, 2)
DIGEST, COMMIT = "sha256:" + "5e" * 32, "3d" * 20
IMAGE = "ghcr.io/my-org/pay"
PINNED = f"{IMAGE}@{DIGEST}"
OWN = {"repoURL": "https://github.com/my-org/gitops", "path": "manifests/pay", "targetRevision": "main"}
OPEN_URL = "https://github.com/my-org/open"
UPDATER = "argocd-image-updater.argoproj.io/"
SIGNER = r"^https://github\.com/my-org/pay/\.github/workflows/build\.yml@refs/heads/main$"


def manifest(version, kind, name, spec, namespace="flux-system", **metadata):
    return {
        "apiVersion": version,
        "kind": kind,
        "metadata": {"name": name, "namespace": namespace} | metadata,
        "spec": spec,
    }


def file(name, *objects):
    return {f"gitops/manifests/{name}.yaml": "---\n".join(msgspec.yaml.encode(obj).decode() for obj in objects)}


def deployment(image=PINNED, name="pay", **metadata):
    pod = {"template": {"spec": {"containers": [{"name": name, "image": image}]}}}
    return file(f"{name}/deployment", manifest("apps/v1", "Deployment", name, pod, "prod", **metadata))


def argo_spec(*sources, namespace="prod"):
    return {"sources": sources, "destination": {"namespace": namespace}, "syncPolicy": {"automated": {}}}


def application(*sources, name="pay", namespace="prod", **metadata):
    spec = argo_spec(*sources, namespace=namespace)
    return file(f"apps/{name}", manifest("argoproj.io/v1alpha1", "Application", name, spec, "argocd", **metadata))


def generated(generator, source=OWN, namespace="prod"):
    template = {"metadata": {"name": "set"}, "spec": argo_spec(source, namespace=namespace)}
    spec = {"generators": [generator], "template": template}
    return file("apps/set", manifest("argoproj.io/v1alpha1", "ApplicationSet", "set", spec, "argocd"))


def base(address, key="resources"):
    return file(
        "pay/kustomization",
        {"resources": ["deployment.yaml"]} | {key: ["deployment.yaml", address][key != "resources" :]},
    )


def chart(version, url="https://charts.example.com", name="service", **helm):
    return {"repoURL": url, "chart": name, "targetRevision": version, "helm": helm}


def inflated(**keys):
    entry = {"repo": "https://charts.example.com", "name": "any", "version": "1.2.3"} | keys
    return file("pay/kustomization", {"resources": ["deployment.yaml"], "helmCharts": [entry]})


def local_chart(values, *dependencies, **helm):
    metadata = {"name": "pay", "appVersion": "1.4.0", "dependencies": dependencies}
    source = OWN | {"path": "manifests/chart", "helm": helm}
    return application(source) | file("chart/Chart", metadata) | file("chart/values", values)


def updater(**settings):
    settings = {"image-list": f"pay={IMAGE}"} | {key.replace("_", "-"): value for key, value in settings.items()}
    return application(OWN, annotations={UPDATER + key: value for key, value in settings.items()})


def kargo(stage="prod", **app):
    step = {"uses": "argocd-update", "config": {"apps": [{"name": "pay"} | app]}}
    spec = {"promotionTemplate": {"spec": {"steps": [step]}}}
    authorized = application(OWN, annotations={"kargo.akuity.io/authorized-stage": "pay:prod"})
    return authorized | file("apps/stage", manifest("kargo.akuity.io/v1alpha1", "Stage", stage, spec, "pay"))


def source(kind, name="other", **spec):
    return manifest("source.toolkit.fluxcd.io/v1", kind, name, spec)


def flux(*objects, **repository):
    spec = {"path": "./manifests/pay", "sourceRef": {"kind": "GitRepository", "name": "gitops"}}
    own = source("GitRepository", "gitops", url=OWN["repoURL"], ref={"branch": "main"}, **repository)
    return file("apps/pay", own, manifest("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "pay", spec), *objects)


def release(kind, version="", **spec):
    reference = {"kind": kind, "name": "other", "namespace": "flux-system"}
    used = {"chart": {"spec": {"chart": "service", "version": version, "sourceRef": reference}}}
    used = {"chartRef": reference} if kind == "OCIRepository" else used
    installed = manifest(
        "helm.toolkit.fluxcd.io/v2", "HelmRelease", "web", used | {"values": {"image": PINNED}}, "prod"
    )
    return flux(source(kind, **spec)) | file("pay/release", installed)


def automation(branch="main"):
    version = "image.toolkit.fluxcd.io/v1"
    spec = {"sourceRef": {"kind": "GitRepository", "name": "gitops"}, "git": {"push": {"branch": branch}}}
    return flux(
        manifest(version, "ImageRepository", "pay", {"image": IMAGE}),
        manifest(version, "ImagePolicy", "pay", {"imageRepositoryRef": {"name": "pay"}}),
        manifest(version, "ImageUpdateAutomation", "all", spec),
    )


OPEN_SOURCE = OWN | {"repoURL": OPEN_URL}


def neighbor(origin=OPEN_SOURCE, path="apps/pay-staging", **spec):
    spec = argo_spec(origin, namespace="staging") | spec
    return file(path, manifest("argoproj.io/v1alpha1", "Application", "pay-staging", spec, "argocd"))


def project(*namespaces, kinds=()):
    spec = {"destinations": [{"server": "*", "namespace": n} for n in namespaces], "clusterResourceWhitelist": kinds}
    limits = manifest("argoproj.io/v1alpha1", "AppProject", "limited", spec, "argocd")
    return neighbor(project="limited") | file("apps/project", limits)


def tenant(binding="", path="apps/tenant", **spec):
    spec |= {"path": "./staging", "sourceRef": {"kind": "GitRepository", "name": "other", "namespace": "flux-system"}}
    objects = [
        source("GitRepository", url=OPEN_URL, ref={"branch": "main"}),
        manifest("kustomize.toolkit.fluxcd.io/v1", "Kustomization", "staging", spec, "staging"),
    ]
    rights = {
        "roleRef": {"kind": "ClusterRole", "name": "cluster-admin"},
        "subjects": [{"kind": "ServiceAccount", "name": "tenant", "namespace": "staging"}],
    }
    objects += [manifest("rbac.authorization.k8s.io/v1", binding, "tenant", {}, "staging") | rights] if binding else []
    return flux() | file(path, *objects)


def audit(folder, files, rules=REVIEWED):
    """Return the evidence for `pay` and `mail`, which `gitops` deploys. The repository `open` has no rules."""
    build = workflow(
        [{"run": f"docker build -t {IMAGE}:$GITHUB_SHA . && docker push {IMAGE}:$GITHUB_SHA"}],
        permissions={"packages": "write"},
    )
    build |= application({"repoURL": f"https://github.com/{PAY}", "path": "jobs"}, name="jobs")
    files = build | application(OWN) | deployment() | {"open/README.md": ""} | files
    answers = github() | github(rules, name="gitops") | github(None, name="open") | github(name="mail")
    return collect(folder, files, answers)


OCI = "oci://ghcr.io/my-org/charts/service"
CASES = {
    "nothing else": ({}, TWO),
    "values from an open repository": (application(OWN, {"repoURL": OPEN_URL, "ref": "values"}), ONE),
    "values from a commit": (application(OWN, {"repoURL": OPEN_URL, "ref": "values", "targetRevision": COMMIT}), TWO),
    "values from a tag": (application(OWN, {"repoURL": OPEN_URL, "ref": "values", "targetRevision": "v1.0.0"}), ONE),
    "values from an unread repository": (application(OWN, {"repoURL": f"{OPEN_URL}2", "ref": "values"}), OPEN),
    "values from an address": (local_chart({}, valueFiles=["https://example.com/values.yaml"]), OPEN),
    "base from a branch": (base(f"{OPEN_URL}//base?ref=main"), ONE),
    "base without a scheme": (base("github.com/my-org/open/base"), ONE),
    "base over SSH": (base("git@github.com:my-org/open.git//base?ref=main"), ONE),
    "raw file": (base("https://raw.githubusercontent.com/my-org/open/refs/heads/main/a.yaml"), ONE),
    "file of the latest release": (base(f"{OPEN_URL}/releases/latest/download/a.yaml"), ONE),
    "component": (base(f"{OPEN_URL}//part?ref=main", "components"), ONE),
    "base from a commit": (base(f"{OPEN_URL}//base?ref={COMMIT}"), TWO),
    "base from a protected branch": (base("https://github.com/my-org/pay//base?ref=main"), TWO),
    "base of a third party": (base("https://github.com/vendor/bases//web?ref=v1.2.3"), OPEN),
    "chart of a third party for an own image": (application(chart("1.2.3", valuesObject={"image": PINNED})), OPEN),
    "own chart": (application(chart("1.2.3", "ghcr.io/my-org/charts")), OPEN),
    "artifact by digest": (application({"repoURL": OCI, "targetRevision": DIGEST, "path": "."}), TWO),
    "database at an exact version": (application(chart("1.2.3", name="redis"), name="cache"), TWO),
    "database beside the workloads": (application(OWN, chart("1.2.3", name="redis")), TWO),
    "database in a kustomization": (inflated(), TWO),
    "own image in a chart of a kustomization": (inflated(valuesInline={"image": PINNED}), OPEN),
    "database at any version": (application(chart("1.*", name="redis"), name="cache"), OPEN),
    "platform chart": (application(chart("1.*", name="cert-manager"), name="tls", namespace="cert-manager"), TWO),
    "staging from an open repository": (application(OWN | {"repoURL": OPEN_URL}, name="a", namespace="staging"), ONE),
    "staging from the same branch": (neighbor(OWN), TWO),
    "staging from a protected repository": (neighbor(OWN | {"repoURL": f"https://github.com/{MAIL}"}), TWO),
    "staging from a commit": (neighbor(OPEN_SOURCE | {"targetRevision": COMMIT}), TWO),
    "staging in another cluster": (neighbor(destination={"namespace": "staging", "server": "https://b"}), TWO),
    "staging in the folder of an environment": (neighbor(path="staging/app"), OPEN),
    "staging with a manual sync": (neighbor(syncPolicy={}), OPEN),
    "staging in an unread project": (neighbor(project="limited"), OPEN),
    "staging in its own project": (project("staging"), TWO),
    "project for all namespaces": (project("*"), ONE),
    "project that denies production": (project("*", "!prod*", "!argocd"), TWO),
    "project for the namespace of Argo CD": (project("staging", "argocd"), ONE),
    "project with namespaces": (project("staging", kinds=[{"group": "", "kind": "Namespace"}]), TWO),
    "project with all kinds": (project("staging", kinds=[{"group": "*", "kind": "*"}]), ONE),
    "previews of manifests": (
        generated(
            {"pullRequest": {"github": {"owner": "my-org", "repo": "pay"}}},
            OWN | {"targetRevision": "{{head_sha}}"},
            "pr-{{number}}",
        ),
        ONE,
    ),
    "tenant of Flux": (tenant(), ONE),
    "tenant in the folder of another cluster": (tenant(path="clusters/staging/apps"), TWO),
    "tenant with a kubeconfig": (tenant(kubeConfig={"secretRef": {"name": "b"}}), TWO),
    "tenant with a target namespace": (tenant(targetNamespace="staging"), OPEN),
    "tenant with an unread account": (tenant(serviceAccountName="tenant"), OPEN),
    "tenant with rights in its namespace": (tenant("RoleBinding", serviceAccountName="tenant"), TWO),
    "tenant with rights in the cluster": (tenant("ClusterRoleBinding", serviceAccountName="tenant"), ONE),
    "mutable tag": (deployment(f"{IMAGE}:main"), ONE),
    "version tag": (deployment(f"{IMAGE}:1.4.0"), ONE),
    "commit tag": (deployment(f"{IMAGE}:sha-3d3c42e"), TWO),
    "third-party image": (deployment("redis:latest"), TWO),
    "workload that is not deployed": (deployment(f"{IMAGE}:main", "example"), TWO),
    "default tag of a chart": (local_chart({"image": {"repository": IMAGE, "tag": ""}}), ONE),
    "digest in a file of values": (
        local_chart({"image": {"repository": IMAGE, "tag": "latest"}}, valueFiles=["prod.yaml"])
        | file("chart/prod", {"image": {"digest": DIGEST}}),
        TWO,
    ),
    "own dependency": (
        local_chart({}, {"name": "base", "version": "1.0.0", "repository": "oci://ghcr.io/my-org"}),
        OPEN,
    ),
    "dependency of a third party": (
        local_chart({}, {"name": "redis", "version": "1.0.0", "repository": "https://example.com"}),
        TWO,
    ),
    "Image Updater": (updater(), ONE),
    "Image Updater without the right to push": (updater(write_back_method="git"), TWO),
    "custom resource of Image Updater": (
        file(
            "apps/updater",
            manifest(
                "argocd-image-updater.argoproj.io/v1alpha1",
                "ImageUpdater",
                "all",
                {"applicationRefs": [{"namePattern": "p*", "images": [{"imageName": IMAGE}]}]},
            ),
        ),
        ONE,
    ),
    "Kargo sets an image": (kargo(sources=[{"kustomize": {"images": [{"repoURL": IMAGE, "digest": "a"}]}}]), ONE),
    "Kargo only syncs": (kargo(), TWO),
    "unread Stage of Kargo": (kargo("other"), OPEN),
    "unread Stage for unknown images": (kargo("other") | deployment("redis:7.4.2"), OPEN),
    "Keel": (deployment(f"{IMAGE}:3d3c42e", annotations={"keel.sh/policy": "force"}), ONE),
    "Keel turned off": (deployment(annotations={"keel.sh/policy": "never"}), TWO),
    "root on another branch": (
        application(OWN | {"path": "manifests/apps", "targetRevision": "live"}, name="root", namespace="argocd"),
        OPEN,
    ),
    "root in an open repository": (
        application({"repoURL": OPEN_URL, "path": "apps"}, name="root", namespace="argocd"),
        ONE,
    ),
    "root on the same branch": (application(OWN | {"path": "manifests/apps"}, name="root", namespace="argocd"), TWO),
    "folders of an open repository": (generated({"git": {"repoURL": OPEN_URL, "files": [{"path": "*.json"}]}}), ONE),
    "list with a repository": (
        generated({"list": {"elements": [{"url": OPEN_URL}]}}, OWN | {"repoURL": "{{url}}"}),
        ONE,
    ),
    "list with a protected branch": (
        generated({"list": {"elements": [{"ref": "main"}]}}, OWN | {"targetRevision": "{{ref}}"}),
        TWO,
    ),
    "pull requests in production": (
        generated(
            {"pullRequest": {"github": {"owner": "my-org", "repo": "pay"}}}, OWN | {"targetRevision": "{{head_sha}}"}
        ),
        ONE,
    ),
    "previews": (
        generated({"pullRequest": {"github": {"owner": "my-org", "repo": "pay"}}}, namespace="pr-{{number}}"),
        TWO,
    ),
    "all repositories": (
        generated({"scmProvider": {"github": {"organization": "my-org"}}}, {"repoURL": "{{url}}"}),
        OPEN,
    ),
    "Flux": (flux(), TWO),
    "submodules": (flux(recurseSubmodules=True), TWO),
    "included repository": (
        flux(
            source("GitRepository", url=OPEN_URL, ref={"branch": "main"}), include=[{"repository": {"name": "other"}}]
        ),
        ONE,
    ),
    "release from Git": (release("GitRepository", url=OPEN_URL, ref={"branch": "main"}), ONE),
    "release from a commit": (release("GitRepository", url=OPEN_URL, ref={"commit": COMMIT}), TWO),
    "release from a Helm repository": (release("HelmRepository", "1.2.3", url="https://charts.example.com"), OPEN),
    "release from a bucket": (release("Bucket", bucketName="charts"), OPEN),
    "release from a tag": (release("OCIRepository", url=OCI, ref={"tag": "1.2.3"}), OPEN),
    "release from a digest": (release("OCIRepository", url=OCI, ref={"digest": DIGEST}), TWO),
    "release that a protected branch signed": (
        release("OCIRepository", url=OCI, verify={"matchOIDCIdentity": [{"subject": SIGNER}]}),
        TWO,
    ),
    "image automation without the right to push": (automation(), TWO),
}


@pytest.mark.parametrize("name", CASES)
def test_the_writers_of_each_input_can_change_production(tmp_path, name):
    files, expected = CASES[name]
    assert interval(audit(tmp_path, files), GITOPS) == expected


@pytest.mark.parametrize(
    ("files", "expected"),
    [
        (automation(), ONE),
        (automation("updates"), OPEN),  # no audited workflow has the key of the App
        (updater(write_back_method="git"), ONE),
        (updater(write_back_method="git", git_branch="main:updates"), OPEN),
    ],
)
def test_a_controller_that_bypasses_the_rules_deploys_each_new_tag(tmp_path, files, expected):
    assert interval(audit(tmp_path, files, REVIEWED | {"bypass": "app"}), PAY) == expected


@pytest.mark.parametrize(("name", "expected"), [("pay", ONE), ("mail", TWO)])
def test_an_input_counts_only_for_the_services_whose_workloads_it_affects(tmp_path, name, expected):
    files = application(OWN | {"path": "manifests/mail"}, name="mail") | deployment(f"ghcr.io/{MAIL}@{DIGEST}", "mail")
    evidence = audit(tmp_path, files | file(f"{name}/kustomization", {"resources": ["deployment.yaml", OPEN_URL]}))
    assert (interval(evidence, PAY), interval(evidence, GITOPS)) == (expected, ONE)


@pytest.mark.parametrize(("has_root", "expected"), [(True, ONE), (False, OPEN)])
def test_the_branch_that_contains_an_application_is_an_input_of_its_source(tmp_path, has_root, expected):
    files = application({"repoURL": f"https://github.com/{MAIL}", "path": "deploy"}, name="mail") | {"mail/a.md": ""}
    files |= application(OWN | {"path": "manifests/apps"}, name="root", namespace="argocd") if has_root else {}
    assert interval(audit(tmp_path, files, None), MAIL) == expected


def test_an_application_for_another_namespace_counts_for_each_service_in_the_cluster(tmp_path):
    files = application(OWN | {"path": "manifests/mail"}, name="mail") | neighbor()
    assert interval(audit(tmp_path, files), PAY) == ONE


def test_the_publishers_of_a_commit_tag_are_not_evaluated(tmp_path):
    assert PUBLISHERS in audit(tmp_path, deployment(f"{IMAGE}:{COMMIT}")).service[PAY].not_evaluated


def test_the_fix_for_an_updated_image_changes_its_controller(tmp_path):
    assert "commit to another branch" in audit(tmp_path, updater()).service[PAY].fixes[0].text


@pytest.mark.parametrize("is_added", [True, False], ids=["comes", "goes"])
def test_an_accepted_path_stays_accepted_only_while_its_application_exists(tmp_path, is_added):
    sides = [{}, application(OWN, name="accounts")]
    old, new = (audit(tmp_path / str(number), files, rules=None) for number, files in enumerate(sides))
    old, new = (old, new) if is_added else (new, old)
    key = (PEOPLE_CONTROL, "design", GITOPS)
    entry = record_findings(auditing.judge(old))[key]
    assert entry.items != record_findings(auditing.judge(new))[key].items

    [line] = auditing.judge(msgspec.structs.replace(new, known=[entry])).known
    assert line.state == ("known" if is_added else "worse")

    approval = {"reason": "Until May.", "requested_by": "ana", "approved_by": "ben", "expires": "2027-03-01"}
    waiver = WaiverSpec(control=PEOPLE_CONTROL, subject=GITOPS, items=entry.items, **approval)
    configuration = msgspec.structs.replace(new.configuration, waivers=[waiver])
    report = auditing.judge(msgspec.structs.replace(new, configuration=configuration))
    assert auditing.statuses(report)[key] == ("waived" if is_added else "fail")


def asks_about_roles(evidence):
    return any((gap.kind, gap.code) == ("service.exact", "argocd.roles") for gap in evidence.gaps)


def roles(default):
    metadata = {"name": "argocd-rbac-cm", "namespace": "argocd"}
    return {"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": {"policy.default": default}}


def patched(default):
    base = f"https://raw.githubusercontent.com/argoproj/argo-cd/{COMMIT}/manifests/install.yaml"
    kustomization = {"namespace": "argocd", "resources": [base], "patches": [{"path": "roles.yaml"}]}
    return file("argocd/kustomization", kustomization) | file("argocd/roles", roles(default))


def installed(default):
    values = {"configs": {"rbac": roles(default)["data"]}}
    source = chart("9.0.0", "https://argoproj.github.io/argo-helm", "argo-cd", valuesObject=values)
    return application(source, name="argocd", namespace="argocd")


@pytest.mark.parametrize("write", [lambda default: file("roles", roles(default)), patched, installed])
@pytest.mark.parametrize("default", ["role:admin", "role:readonly"])
def test_the_roles_of_argo_cd_are_read_in_each_form(tmp_path, write, default):
    assert asks_about_roles(audit(tmp_path, write(default))) == (default == "role:admin")


def test_a_generator_for_the_roles_of_argo_cd_is_a_question(tmp_path):
    generator = {"name": "argocd-rbac-cm", "literals": ["policy.default=role:admin"]}
    files = file("argocd/kustomization", {"configMapGenerator": [generator]})
    evidence = audit(tmp_path, files)
    assert (interval(evidence, GITOPS), asks_about_roles(evidence)) == (OPEN, True)
