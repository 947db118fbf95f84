"""Controllers that replace the images of production, in a folder without configured sources."""

import msgspec
import pytest

from tests import auditing

IMAGE, DIGEST = "ghcr.io/my-org/shop", "sha256:" + "5e" * 32
URL = "https://github.com/my-org/fleet"
CONTROL = "digests.updaters_set_digests"
ARGO, KARGO, FLUX = "argocd-image-updater.argoproj.io", "kargo.akuity.io/v1alpha1", "image.toolkit.fluxcd.io/v1"
AUTHORIZED = {"kargo.akuity.io/authorized-stage": "shop:prod"}
TAG, BY_DIGEST = (f"${{{{ imageFrom(vars.image).{field} }}}}" for field in ("Tag", "Digest"))


def manifest(version, kind, name, spec, namespace="shop", **metadata):
    metadata |= {"name": name, "namespace": namespace}
    return {"apiVersion": version, "kind": kind, "metadata": metadata, "spec": spec}


def dump(*objects):
    return "---\n".join(msgspec.yaml.encode(obj).decode() for obj in objects)


def application(name, annotations):
    spec = {"source": {"repoURL": URL, "path": f"apps/{name}"}, "destination": {"namespace": "prod"}}
    return manifest("argoproj.io/v1alpha1", "Application", name, spec, "argocd", annotations=annotations)


def deployment(name, image, annotations):
    pod = {"template": {"spec": {"containers": [{"name": name, "image": image}]}}}
    return dump(manifest("apps/v1", "Deployment", name, pod, "prod", annotations=annotations))


def write(folder, *, is_chart=False, annotations=None, objects=(), on_workload=None, marker="shop:shop", files=None):
    comment = f' # {{"$imagepolicy": "{marker}"}}'
    texts = {
        ".git/HEAD": "ref: refs/heads/main\n",
        ".git/config": f'[remote "origin"]\n\turl = {URL}.git\n',
        "argocd/apps.yaml": dump(application("shop", annotations or {}), application("mail", {})),
        "apps/mail/app.yaml": deployment("mail", f"ghcr.io/my-org/mail@{DIGEST}", {}),
        "controllers/objects.yaml": dump(*objects),
        "controllers/settings.yaml": "other: true\n",  # so that the folder is not read as a whole
    }
    if is_chart:
        texts["apps/shop/Chart.yaml"] = "apiVersion: v2\nname: shop\nversion: 1.0.0\n"
        texts["apps/shop/values.yaml"] = f"image: {IMAGE}@{DIGEST}{comment}\n"
        texts["apps/shop/templates/app.yaml"] = deployment("shop", "{{ .Values.image }}", on_workload or {})
    else:
        text = deployment("shop", f"{IMAGE}@{DIGEST}", on_workload or {})
        texts["apps/shop/app.yaml"] = text.replace(DIGEST, DIGEST + comment)
    for name, text in (texts | (files or {})).items():
        if text:
            (folder / name).parent.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(text)
    return folder


def statuses(folder):
    return [result.status for result in auditing.audit_control(folder, CONTROL) if result.status != "not_applicable"]


def annotated(**settings):
    settings = {"image-list": f"app={IMAGE}:~1.4"} | settings
    return {"annotations": {f"{ARGO}/{key}": value for key, value in settings.items()}}


def resource(pattern="sh*", override=None, **spec):
    reference = {"namePattern": pattern, "images": [{"imageName": IMAGE}]} | (override or {})
    return {"objects": [manifest(f"{ARGO}/v1alpha1", "ImageUpdater", "all", spec | {"applicationRefs": [reference]})]}


def automation(branch="main", **policy):
    objects = [
        manifest(FLUX, "ImageRepository", "shop", {"image": IMAGE}),
        manifest(FLUX, "ImagePolicy", "shop", {"imageRepositoryRef": {"name": "shop"}} | policy),
        manifest(FLUX, "ImageUpdateAutomation", "all", {"git": {"push": {"branch": branch}}}),
    ]
    return {"objects": objects}


def without(kind, setup):
    return {"objects": [each for each in setup["objects"] if each["kind"] != kind]}


def moved(namespace, setup):
    *others, last = setup["objects"]
    return {
        "objects": [*others, last | {"metadata": {"name": "all"} | ({"namespace": namespace} if namespace else {})}]
    }


def update(name="shop", **source):
    return {"uses": "argocd-update", "config": {"apps": [{"name": name} | ({"sources": [source]} if source else {})]}}


def sets(name="shop", **fields):
    return update(name, kustomize={"images": [{"repoURL": "${{ vars.image }}"} | fields]})


def sets_values(*values):
    return update(helm={"images": [{"key": "image", "value": value} for value in values]})


def kargo(step, *others, name="prod"):
    spec = {"vars": [{"name": "image", "value": IMAGE}], "promotionTemplate": {"spec": {"steps": [step]}}}
    return {"annotations": AUTHORIZED, "objects": [manifest(KARGO, "Stage", name, spec), *others]}


def unknown(image, name="one"):
    return manifest("bump.example.com/v1", "Bump", name, {"image": image})


TO_BRANCH = {"writeBackConfig": {"method": "git", "gitConfig": {"branch": "main:updates"}}}
PULL_REQUEST = {"writeBackConfig": {"method": "git", "gitConfig": {"branch": "main", "pullRequest": {"github": {}}}}}
OTHER = {"image-list": "app=ghcr.io/my-org/other"}
TASK = {"task": {"name": "promote"}}
CASES = {
    "no updater": ({}, []),
    "Image Updater": (annotated(), ["fail"]),
    "Image Updater sets digests": (annotated(**{"app.update-strategy": "digest"}), ["pass"]),
    "Image Updater commits": (annotated(**{"write-back-method": "git:secret:argocd/key"}), ["fail"]),
    "Image Updater proposes": (annotated(**{"write-back-method": "git", "git-branch": "main:updates"}), []),
    "Image Updater names another image": (annotated(**OTHER), []),
    "Image Updater forces another image": (annotated(**OTHER, **{"app.force-update": "true"}), ["fail"]),
    "Image Updater replaces an image": (annotated(**OTHER, **{"app.kustomize.image-name": IMAGE}), ["fail"]),
    "resource for one Application": (resource("shop"), ["fail"]),
    "resource": (resource(), ["fail"]),
    "resource for another Application": (resource("shop-staging"), []),
    "resource sets digests": (resource(commonUpdateSettings={"updateStrategy": "digest"}), ["pass"]),
    "resource proposes": (resource(**TO_BRANCH), []),
    "reference overrides the method": (
        resource(override={"writeBackConfig": {"method": "argocd"}}, **TO_BRANCH),
        ["fail"],
    ),
    "resource opens pull requests": (resource(**PULL_REQUEST), []),
    "reference opens pull requests": (resource(override=PULL_REQUEST), []),
    "reference replaces pull requests": (
        resource(override={"writeBackConfig": {"method": "argocd"}}, **PULL_REQUEST),
        ["fail"],
    ),
    "pull requests without a provider": (
        resource(writeBackConfig={"method": "git", "gitConfig": {"pullRequest": {}}}),
        ["fail"],
    ),
    "Flux": (automation(), ["fail"]),
    "Flux sets digests": (automation(digestReflectionPolicy="IfNotPresent"), ["pass"]),
    "Flux proposes": (automation("updates"), []),
    "Flux updates other files": (automation() | {"marker": "reviewed:shop"}, []),
    "unread ImagePolicy": (without("ImagePolicy", automation()), ["unknown"]),
    "unread ImagePolicy of a proposal": (without("ImagePolicy", automation("updates")), []),
    "ImagePolicy of one marker is unread": (automation() | {"marker": "shop:unread:tag"}, ["unknown"]),
    "unread ImageRepository": (without("ImageRepository", automation()), ["unknown"]),
    "unread ImageRepository for other files": (without("ImageRepository", automation()) | {"marker": "other:shop"}, []),
    "automation without a namespace": (moved("", automation()), ["fail"]),
    "automation in another namespace": (moved("other", automation()), []),
    "Keel": ({"on_workload": {"keel.sh/policy": "minor"}}, ["fail"]),
    "Keel turned off": ({"on_workload": {"keel.sh/policy": "never"}}, []),
    "Kargo": (kargo(sets(tag=TAG)), ["fail"]),
    "Kargo sets digests": (kargo(sets(digest=BY_DIGEST)), ["pass"]),
    "Kargo sets a value": (kargo(sets_values(TAG)), ["fail"]),
    "Kargo sets tag and digest": (kargo(sets_values(BY_DIGEST, TAG)), ["pass"]),
    "Kargo only syncs": (kargo(update()), []),
    "Kargo waits for a revision": (kargo(update(desiredRevision="${{ outputs.push.commit }}")), []),
    "Kargo sets the revision": (kargo(update(desiredRevision="a", updateTargetRevision=True)), ["unknown"]),
    "Kargo is not authorized": (kargo(sets(tag=TAG)) | {"annotations": {}}, []),
    "Kargo names another Application": (kargo(sets("shop-${{ ctx.stage }}", tag=TAG)), []),
    "Kargo computes the name": (kargo(sets("${{ outputs.find.name }}", tag=TAG)), ["fail"]),
    "unread Stage": (kargo(update(), name="staging"), ["unknown"]),
    "Stage without steps": (
        {"annotations": AUTHORIZED, "objects": [manifest(KARGO, "Stage", "prod", {})]},
        ["unknown"],
    ),
    "Kargo names another image": (kargo(sets(tag=TAG, repoURL="ghcr.io/my-org/other")), []),
    "Kargo renames an image": (kargo(sets(tag=TAG, newName="ghcr.io/my-org/other")), ["fail"]),
    "Kargo commits a tag": (
        kargo({"uses": "kustomize-set-image", "config": {"images": [{"image": IMAGE, "tag": TAG}]}}),
        [],
    ),
    "unread task": (kargo(TASK), ["unknown"]),
    "task": (kargo(TASK, manifest(KARGO, "PromotionTask", "promote", {"steps": [sets(tag=TAG)]})), ["fail"]),
}


@pytest.mark.parametrize("is_chart", [False, True], ids=["manifests", "chart"])
@pytest.mark.parametrize("name", CASES)
def test_an_updater_must_not_set_a_tag_without_a_review(tmp_path, name, is_chart):
    setup, expected = CASES[name]
    assert statuses(write(tmp_path, is_chart=is_chart, **setup)) == expected


@pytest.mark.parametrize(
    ("is_chart", "files"),
    [
        (False, {"apps/shop/kustomization.yaml": "resources: [app.yaml, 'https://github.com/my-org/bases//other']\n"}),
        (False, {"apps/shop/task.yaml": dump(unknown("ghcr.io/my-org/other:1"))}),
        (True, {"apps/shop/templates/more.yaml": deployment("more", "ghcr.io/my-org/other:1", {})}),
    ],
)
def test_an_updater_counts_if_its_target_may_run_the_image(tmp_path, is_chart, files):
    assert "fail" in statuses(write(tmp_path, is_chart=is_chart, files=files, **annotated(**OTHER)))


STAGING = {"matchLabels": {"stage": "staging"}}
NOT_STAGING = {"matchExpressions": [{"key": "stage", "operator": "NotIn", "values": ["staging"]}]}
LABELING_PARENT = manifest(
    "argoproj.io/v1alpha1",
    "Application",
    "root",
    {"source": {"repoURL": URL, "path": "argocd", "kustomize": {"commonLabels": {"stage": "staging"}}}},
)
LABELING_PATCH = {"target": {"name": "shop"}, "patch": "[{op: add, path: /metadata/labels/stage, value: staging}]"}
SELECTIONS = {
    "other value": (STAGING, {"stage": "production"}, {}, []),
    "missing label": (STAGING, {}, {}, []),
    "same value": (STAGING, {"stage": "staging"}, {}, ["fail"]),
    "expression": (NOT_STAGING, {}, {}, ["fail"]),
    "variable": (STAGING, {"stage": "${STAGE}"}, {}, ["fail"]),
    "tracking label": ({"matchLabels": {"app.kubernetes.io/instance": "root"}}, {}, {}, ["fail"]),
    "label of a parent": (STAGING, {}, {"root.yaml": dump(LABELING_PARENT)}, ["fail"]),
    "label of a kustomization": (
        STAGING,
        {},
        {"argocd/kustomization.yaml": "resources: [apps.yaml]\nlabels: [{pairs: {stage: staging}}]\n"},
        ["fail"],
    ),
    "label of a patch": (
        STAGING,
        {"team": "shop"},
        {"argocd/kustomization.yaml": dump({"resources": ["apps.yaml"], "patches": [LABELING_PATCH]})},
        ["fail"],
    ),
}


@pytest.mark.parametrize("name", SELECTIONS)
def test_an_updater_changes_only_the_applications_that_may_have_its_labels(tmp_path, name):
    selector, labels, files, expected = SELECTIONS[name]
    shop = application("shop", {})
    shop["metadata"]["labels"] = labels
    setup = resource(override={"labelSelectors": selector})
    assert statuses(write(tmp_path, files={"argocd/apps.yaml": dump(shop)} | files, **setup)) == expected


def test_a_policy_with_a_similar_name_changes_other_files(tmp_path):
    reviewed = manifest(FLUX, "ImagePolicy", "shop-reviewed", {})
    assert statuses(write(tmp_path, objects=[*automation()["objects"], reviewed], marker="shop:shop-reviewed")) == []


@pytest.mark.parametrize("kind", ["ImagePolicy", "ImageRepository"])
def test_the_question_names_the_missing_object_of_flux(tmp_path, kind):
    report = auditing.audit(write(tmp_path, **without(kind, automation())))
    assert [each.id for each in report.questions if f"{kind} `shop:shop`" in each.text] == [
        f"default#flux/{kind}/shop-shop"
    ]


def test_keel_is_found_without_argo_cd_and_flux(tmp_path):
    files = {"argocd/apps.yaml": ""}
    assert statuses(write(tmp_path, on_workload={"keel.sh/policy": "all"}, files=files)) == ["fail"]


def test_an_updater_is_found_in_the_templates_of_a_chart(tmp_path):
    files = {"apps/shop/templates/updater.yaml": dump(*resource()["objects"])}
    assert statuses(write(tmp_path, is_chart=True, files=files)) == ["fail"]


def test_each_generated_application_authorizes_its_own_stage(tmp_path):
    template = application("shop", {"kargo.akuity.io/authorized-stage": "shop:{{stage}}"})
    template["metadata"]["name"] = "shop-{{stage}}"
    template["spec"]["destination"]["namespace"] = "{{stage}}"
    spec = {"generators": [{"list": {"elements": [{"stage": "prod"}, {"stage": "staging"}]}}], "template": template}
    files = {"argocd/apps.yaml": dump(manifest("argoproj.io/v1alpha1", "ApplicationSet", "shop", spec, "argocd"))}
    name = "shop-${{ ctx.stage }}"
    stages = [*kargo(sets(name, digest=BY_DIGEST))["objects"], *kargo(sets(name, tag=TAG), name="staging")["objects"]]
    assert statuses(write(tmp_path, objects=stages, files=files)) == ["pass"]


def test_an_updater_that_its_kustomization_omits_changes_nothing(tmp_path):
    files = {"apps/shop/kustomization.yaml": "resources: [app.yaml]\n"}
    assert statuses(write(tmp_path, files=files | {"apps/shop/updater.yaml": dump(*resource()["objects"])})) == []


def test_an_unread_stage_gives_one_question_that_can_be_confirmed(tmp_path):
    report = auditing.audit(write(tmp_path, annotations=AUTHORIZED))
    (question,) = [each for each in report.questions if "Kargo" in each.text]
    assert (question.id, question.state) == ("default#kargo/Stage/shop-prod", "open")
    assert question.fingerprint


@pytest.mark.parametrize("is_chart", [False, True], ids=["manifests", "chart"])
@pytest.mark.parametrize(("image", "expected"), [(f"{IMAGE}:1", ["assumed"]), ("ghcr.io/my-org/tools", [])])
def test_an_unknown_group_that_names_a_production_image_gives_one_assumption(tmp_path, image, expected, is_chart):
    report = auditing.audit(write(tmp_path, is_chart=is_chart, objects=[unknown(image), unknown(image, "two")]))
    assert [each.state for each in report.questions if "bump.example.com" in each.text and each.fingerprint] == expected


@pytest.mark.parametrize("is_chart", [False, True], ids=["manifests", "chart"])
def test_the_finding_belongs_only_to_the_service_of_the_image(tmp_path, is_chart):
    write(tmp_path / "fleet", is_chart=is_chart, **annotated())
    for name in ("shop", "mail"):
        step = {"run": f"docker build -t ghcr.io/my-org/{name}:1 . && docker push ghcr.io/my-org/{name}:1"}
        job = {"runs-on": "ubuntu-24.04", "environment": "production", "steps": [step]}
        for path, text in {
            ".git/HEAD": "ref: refs/heads/main\n",
            ".git/config": f'[remote "origin"]\n\turl = https://github.com/my-org/{name}.git\n',
            ".github/workflows/release.yml": dump({"on": {"push": {"branches": ["main"]}}, "jobs": {"release": job}}),
        }.items():
            (tmp_path / name / path).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name / path).write_text(text)
    report = auditing.audit(tmp_path)
    (index,) = [index for index, result in enumerate(report.results) if result.control == CONTROL]
    owners = {row.name for row in report.readiness.rows if index in row.prerequisites["digests"].results}
    assert owners & {"my-org/shop", "my-org/mail"} == {"my-org/shop"}


def in_staging(folder, *, path="./", branch="main", url=URL, **arguments):
    """Write a fleet whose only automation runs in the staging cluster."""
    source = manifest("source.toolkit.fluxcd.io/v1", "GitRepository", "fleet", {"url": url, "ref": {"branch": branch}})
    spec = {"sourceRef": {"kind": "GitRepository", "name": "fleet"}, "update": {"path": path}}
    objects = [*automation()["objects"][:2], source, manifest(FLUX, "ImageUpdateAutomation", "all", spec)]
    return write(folder, files={"clusters/staging/automation.yaml": dump(*objects)}, **arguments)


@pytest.mark.parametrize(
    ("arguments", "expected"),
    [
        ({}, ["fail"]),
        ({"path": "./apps/shop/"}, ["fail"]),
        ({"path": "./apps/sh"}, []),
        ({"branch": "staging"}, []),
        ({"url": "https://github.com/my-org/other"}, []),
        ({"marker": "shop:other"}, ["unknown"]),
    ],
)
def test_an_automation_of_another_cluster_changes_the_marked_files_below_its_path(tmp_path, arguments, expected):
    assert statuses(in_staging(tmp_path, **arguments)) == expected


@pytest.mark.parametrize(("comment", "expected"), [("", "fail"), ('# {"$imagepolicy": "shop:shop:digest"}', "pass")])
def test_the_marker_for_a_tag_needs_one_for_the_digest(tmp_path, comment, expected):
    kustomization = f"""\
resources: [app.yaml]
images:
  - name: {IMAGE}
    newTag: 1.2.0 # {{"$imagepolicy": "shop:shop:tag"}}
    digest: {DIGEST} {comment}
"""
    files = {"apps/shop/app.yaml": deployment("shop", IMAGE, {}), "apps/shop/kustomization.yaml": kustomization}
    assert statuses(write(tmp_path, files=files, **automation(digestReflectionPolicy="Always"))) == [expected]
