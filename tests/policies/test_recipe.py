"""The trunk-based release flow as its documentation writes it, and the nearest form that version 0.93 honours: every
verdict, decided by hand.

Signatures, digests, rollouts, pipelines, duties and the audit itself. What the recipe leaves undecided here, and why it
is right that nothing fails: the GitHub release stands in `sign`, before `promote`, but after scan and signature, and
publishes no image; `main-latest` moves, but main releases nothing; trivy leaves aside what has no fix, which the
parameter `unfixed` of pipelines.scan_blocks allows; `*` in CODEOWNERS is a team, and so are the narrower lines.

Where the documentation has a placeholder for the public key, the fixture has a real key, which auditor.yaml trusts.
"""

import functools
import tempfile
import textwrap
from pathlib import Path

import pytest

from auditor.model import Report
from auditor.model.control import PEOPLE_CONTROL
from tests import auditing, real

RECIPE = auditing.FIXTURES / "recipe"
FAMILIES = {
    "attestations",
    "audit",
    "credentials",
    "digests",
    "duties",
    "migrations",
    "pipelines",
    "rollouts",
    "signatures",
}
ROLLOUT = "my-org/charts/my-app#Rollout/my-app"
KEY = "default/ClusterPolicy/require-cosign-signature#verify-image-signature"
PROVENANCE = "default/ClusterPolicy/require-sbom-and-slsa#verify-attestations/attestation 2"
PUBLIC_KEY = (RECIPE / "documented/keys/cosign.pub").read_text(encoding="utf-8")

# Everything in release and prod runs by a tag: plugins @v1, alpine:3.20, syft:v1.18.0.
UNPINNED = [
    *(f"prod/{job}" for job in ("_notify_0", "_notify_1", "deploy-prod", "preflight", "smoke-prod", "watch-canary")),
    *(
        f"release/{job}"
        for job in ("_notify_0", "attest-sbom", "attest-slsa", "build", "cosign-sign", "create-tag", "deploy-stage")
    ),
    *(
        f"release/{job}"
        for job in (
            "github-release",
            "promote",
            "release-notes",
            "sbom",
            "slsa-provenance",
            "smoke-stage",
            "trivy-image",
        )
    ),
    *(f"release/{job}" for job in ("validate", "verify-main-green")),
]
WRONG_ANYWHERE = {
    "credentials.trust_condition": [
        "my-org/prod-cluster/wif-trust.tf#google_service_account_iam_member.wif_binding"
    ],  # claims that no token has
    "credentials.workload_identity": ["my-org#prod/deploy-prod"],  # the kubeconfig that it calls the older way
    "digests.plugins_pinned": [f"my-org#{job}" for job in UNPINNED],
    # The cosign plugin at `v1` writes bundles, but both policies read only legacy tags.
    "signatures.release_signs_digest": ["my-org#release"],
    "attestations.sbom_attested": ["my-org#release"],
    "attestations.builder_pinned": [PROVENANCE],  # the path of its condition does not exist
    "rollouts.deployments_forbidden": ["default/prod-system#Deployment"],  # the ban names only `prod`
    "attestations.provenance_attested": [
        "my-org#release"
    ],  # a whole statement is the predicate, and slsaprovenance is v0.2
    "attestations.isolated_builder": ["my-org#release/attest-slsa"],  # it says L3, and no job has an agent profile
    "rollouts.analysis_can_fail": [f"{ROLLOUT}/step {step}" for step in (2, 5, 8)],  # an interval and no count: refused
    "rollouts.canary_steps": [ROLLOUT],  # no labels in its template: refused
    "rollouts.watched": ["my-org#prod/deploy-prod"],  # `get rollout --watch` does not end when it degrades
}
# The smoke test receives a secret, and its script is not in the repository.
MISSING_SCRIPT = {"credentials.not_on_argv": ["my-org#prod/smoke-prod"]}
WRONG_UNDER_093 = {
    **WRONG_ANYWHERE,
    "digests.build_exports_digest": ["my-org#release/build"],  # buildx writes no output
    "digests.deploy_by_digest": [
        "my-org#prod/deploy-prod",
        "my-org#release/deploy-stage",
    ],  # so neither output holds a digest
    "digests.preflight_match": ["my-org#prod/deploy-prod"],  # no require-digest-match
    "duties.author_excluded": ["my-org#prod/deploy-prod", "my-org#prod/smoke-prod"],  # the flag refuses the file
    "pipelines.honoured_keys": [
        "my-org/.gocdnext/prod.yaml",
        "my-org/.gocdnext/release.yaml",
    ],  # REFUSED and INERT, below
    "pipelines.scan_before_publish": ["my-org#release"],  # promote copies what the text of an expression names
    "pipelines.scan_blocks": ["my-org#release/trivy-image"],  # an output that is never filled names what is scanned
}
# 0.93 refuses prod.yaml, so that another version of it is in force: what is right in it is not known to be so there.
ACTING = ["my-org#prod/deploy-prod", "my-org#prod/smoke-prod"]
NOT_IN_FORCE = {
    "credentials.not_on_argv": [
        f"my-org#prod/{job}"
        for job in ("_notify_0", "_notify_1", "deploy-prod", "preflight", "smoke-prod", "watch-canary")
    ],
    "credentials.scoped": [
        f"my-org#prod/{job}#PROD_KUBECONFIG" for job in ("deploy-prod", "smoke-prod", "watch-canary")
    ],
    "duties.gate_approvers": ACTING,
    "duties.gate_quorum": ACTING,
    "duties.only_production_pipeline_deploys": ACTING,
    "duties.production_gated": ACTING,
    "duties.quorum_overrides": ["my-org#prod/approve-prod#hotfix"],
    "pipelines.failure_notified": ["my-org#prod"],
    "pipelines.production_manual_only": ["my-org#prod"],
    "pipelines.roles": ["my-org"],  # no other pipeline acts on production
    "rollouts.deploy_uses_rollout": ["my-org#prod/deploy-prod"],
    "rollouts.smoke_and_rollback": ["my-org#prod/deploy-prod"],
}
# Each thing that 0.93 refuses or ignores: (line, the message without its beginning).
IN_PROD = [
    (8, "variable `TAG` is v0.0.0, and no other value can be given when the pipeline is started"),
    (20, 'job "approve-prod": `approval.required` is 2, but `approvers` and `approver_groups` have only 1 entry'),
    (21, 'job "approve-prod": unknown key `exclude_pr_author` in `approval`'),
    (
        23,
        'job "approve-prod": `quorum_by_label` has no effect: it applies only to runs that a pull request starts',
    ),
    (31, 'job "preflight": plugin check-pipeline-run has no output IMAGE_DIGEST, so the job fails'),
    (38, 'job "preflight": `tag` cannot match any run of "release", because that pipeline does not run for tags'),
    (40, "plugin check-pipeline-run has no input `require-digest-match`, so this key is ignored"),
]
OUTPUT = "`${{ needs.build.outputs.digest }}`"
IN_RELEASE = [
    (8, "variable `TAG` is empty, and no other value can be given when the pipeline is started"),
    (104, 'job "build": plugin buildx has no output IMAGE_DIGEST, so the job fails'),
    *(
        (line, f'job "{job}": {OUTPUT} in `with.image` refers to "build", which is not in `needs`, so the job fails')
        for line, job in ((135, "cosign-sign"), (166, "attest-sbom"), (220, "attest-slsa"))
    ),
    *(
        (line, f'job "{job}": {OUTPUT} in `script` is not resolved, because expressions are not supported there')
        for line, job in ((150, "sbom"), (182, "slsa-provenance"), (239, "promote"))
    ),
]
REFUSED = {20, 21}  # lines of prod.yaml for which the server refuses it; all else is accepted and has no effect
REJECTS, FAULTY = "The file is rejected by gocdnext", "The setting does not work as written"


@functools.cache
def report(form: str, version: str, *edits: tuple[str, str, str]) -> Report:
    """The verdicts on a form of the recipe, read as this version; `edits` are (file, old, new)."""
    with tempfile.TemporaryDirectory() as place:
        folder = auditing.lay(RECIPE / form, None, Path(place) / "tree")
        for file, old, new in (("auditor.yaml", "version: documented", f'version: "{version}"'), *edits):
            text = (folder / file).read_text(encoding="utf-8")
            assert old in text or file == "auditor.yaml"
            (folder / file).write_text(text.replace(old, new), encoding="utf-8")
        return auditing.audit(folder)


def subjects(found: Report, status: str) -> dict[str, list[str]]:
    """Return the resources with a status by control. The number of people is unknown without GitHub."""
    out: dict[str, list[str]] = {}
    for result in found.results:
        if (result.control, result.status) == (PEOPLE_CONTROL, "unknown"):
            continue
        if result.status == status and result.control.partition(".")[0] in FAMILIES:
            out.setdefault(result.control, []).append(result.subject)
    return {control: sorted(paths) for control, paths in out.items()}


def said(found: Report, control: str, subject: str) -> list[tuple[int, str]]:
    return sorted(
        (finding.at.line, finding.message)
        for result in found.results
        if (result.control, result.subject) == (control, subject)
        for finding in result.findings
    )


def ordered(expected: dict[str, list[str]]) -> dict[str, list[str]]:
    return {control: sorted(paths) for control, paths in expected.items()}


@pytest.mark.parametrize(
    ("version", "wrong", "unknown"),
    [("documented", WRONG_ANYWHERE, MISSING_SCRIPT), ("0.93", WRONG_UNDER_093, NOT_IN_FORCE)],
)
def test_the_recipe_as_it_is_written(version, wrong, unknown):
    """Only what is really wrong with it fails, only its missing script, or what is not in force, is unknown,
    and nothing is an error."""
    real.needs_helm()
    found = report("documented", version)
    assert subjects(found, "fail") == ordered(wrong)
    assert subjects(found, "unknown") == ordered(unknown)
    assert subjects(found, "error") == {}


def test_what_0_93_refuses_and_ignores_is_named_one_by_one():
    """Each line that the product refuses or that has no effect there, at its place; pr and main hold none."""
    found = report("documented", "0.93")
    for file, expected, refused in (("prod", IN_PROD, REFUSED), ("release", IN_RELEASE, set())):
        wanted = [
            (line, f"{REJECTS if line in refused else FAULTY}. {text[:1].upper()}{text[1:].removesuffix('.')}.")
            for line, text in expected
        ]
        assert said(found, "pipelines.honoured_keys", f"my-org/.gocdnext/{file}.yaml") == sorted(wanted)


def test_under_0_93_the_signature_and_the_sbom_get_no_digest():
    """Both controls also fail for the format, so their status alone does not show this."""
    for control, job in (
        ("signatures.release_signs_digest", "cosign-sign"),
        ("attestations.sbom_attested", "attest-sbom"),
    ):
        for version, count in (("documented", 0), ("0.93", 1)):
            messages = [text for _, text in said(report("documented", version), control, "my-org#release")]
            assert sum(text.startswith(f"Job `{job}`") and "cannot be resolved" in text for text in messages) == count
            assert sum("only as a legacy cosign tag" in text for text in messages) == 1


def test_the_policy_in_braces_is_named_with_its_line():
    """The gap points to the braces and does not call the file a template for its quoted variables."""
    key = "keys:\n" + textwrap.indent("publicKeys: |-\n" + textwrap.indent(PUBLIC_KEY, "  "), " " * 24)
    edit = ("prod-cluster/kyverno-attestations-required.yaml", key, "keys: { publicKeys: |- ... }\n")
    found = report("documented", "documented", edit)
    gap = next(gap for gap in found.gaps if gap.kind == "verify_rule")
    assert gap.line == 21
    assert gap.reason.startswith("prod-cluster/kyverno-attestations-required.yaml is not valid YAML: ")
    assert {"attestations.admission_requires", "signatures.admission_policy"} <= subjects(found, "unknown").keys()


def test_the_trust_of_the_documentation_lets_nobody_in():
    """gocdnext's tokens carry `project_slug` and a bare branch name, whatever the dialect of the pipelines."""
    at = "my-org/prod-cluster/wif-trust.tf#google_service_account_iam_member.wif_binding"
    expected = [
        (18, "No token from gocdnext has `project` set to `my-org`, so no pipeline can match."),
        (20, "No token from gocdnext has `ref` set to `refs/heads/main`, so no pipeline can match."),
    ]
    assert said(report("documented", "documented"), "credentials.trust_condition", at) == expected


def test_a_placeholder_instead_of_the_key_fails():
    """The signature policy enforces, fails closed, requires and pins, but verifies nothing without a key."""
    body = textwrap.indent("\n".join(PUBLIC_KEY.splitlines()[1:-1]), " " * 22).lstrip()
    found = report("documented", "documented", ("prod-cluster/kyverno-signature-required.yaml", body, "<your key>"))
    assert subjects(found, "fail")["signatures.trust_anchor"] == [f"{KEY}/attestor 1"]
    assert len(subjects(report("documented", "documented"), "pass")["signatures.trust_anchor"]) == 3


def test_provenance_and_its_policy_contradict_each_other():
    """The policy requires v1 at a path that never resolves, and the pipeline attests v0.2, a statement inside a
    statement."""
    found = report("documented", "documented")
    path = "`predicate.runDetails.builder.id` does not exist; the path starts inside the predicate, so use `runDetails.builder.id`"
    assert said(found, "attestations.builder_pinned", PROVENANCE) == [
        (
            38,
            f"ClusterPolicy `require-sbom-and-slsa` rejects every Pod, because no provenance meets its condition: {path}.",
        )
    ]
    assert [message for _, message in said(found, "attestations.provenance_attested", "my-org#release")] == [
        (
            "Job `attest-slsa` attests provenance of type https://slsa.dev/provenance/v0.2, but ClusterPolicy "
            "`require-sbom-and-slsa` requires https://slsa.dev/provenance/v1."
        ),
        (
            "The predicate file of job `attest-slsa` contains a complete in-toto statement instead of the "
            "predicate, so policies cannot read it."
        ),
    ]


def test_workload_identity_as_the_documentation_writes_it():
    """`oidc` is no key of 0.93, and the gcloud plugin runs no shell: the file is refused, and `&&` would be an argument."""
    old = (
        "    secrets: [PROD_KUBECONFIG]\n    uses: ghcr.io/klinux/gocdnext-plugin-helm@v1\n    with:\n"
        "      kubeconfig: ${{ PROD_KUBECONFIG }}\n      command: |\n"
    )
    new = (
        "    oidc: {audience: //iam.googleapis.com/x}\n    uses: ghcr.io/klinux/gocdnext-plugin-gcloud@v1\n"
        "    with:\n      project: p\n      command: |\n"
        "        container clusters get-credentials prod-cluster && helm\n"
    )
    subject = "my-org/.gocdnext/prod.yaml"
    messages = [
        text
        for _, text in said(
            report("documented", "0.93", (".gocdnext/prod.yaml", old, new)), "pipelines.honoured_keys", subject
        )
    ]
    assert f'{REJECTS}. Job "deploy-prod": unknown key `oidc` in the job; use `id_tokens`.' in messages
    assert (
        f'{FAULTY}. Job "deploy-prod": plugin gcloud runs `command` without a shell, so `&&` is an argument.'
        in messages
    )
    found = report("documented", "documented", (".gocdnext/prod.yaml", old, new))
    assert said(found, "pipelines.honoured_keys", subject) == []
    assert "my-org#prod/deploy-prod" in subjects(found, "pass")["digests.deploy_by_digest"]


def test_the_slim_release_is_no_yaml():
    """A block in brackets, as the documentation writes the slim release, is refused in any version."""
    edit = (
        ".gocdnext/release.yaml",
        "    script:\n      - apk add --no-cache jq\n",
        "    script: [apk add --no-cache jq, |\n      ...]\n    x:\n",
    )
    for version in ("documented", "0.93"):
        messages = [
            text
            for _, text in said(
                report("documented", version, edit), "pipelines.honoured_keys", "my-org/.gocdnext/release.yaml"
            )
        ]
        assert len(messages) == 1
        assert messages[0].startswith(f"{REJECTS}. ")


def test_the_nearest_form_that_0_93_honours():
    """Everything passes but the kubeconfig that is kept as a secret, and what no file can say there: that the author may not approve."""
    real.needs_helm()
    found = report("nearest-0.93", "0.93")
    assert subjects(found, "fail") == {
        "credentials.workload_identity": ["my-org#prod/deploy-prod"]
    }  # medium: the recipe's older way
    assert subjects(found, "error") == {}
    assert subjects(found, "unknown") == {
        **MISSING_SCRIPT,
        "duties.author_excluded": ["my-org#prod/deploy-prod", "my-org#prod/smoke-prod"],
    }
    migrations = [
        control for control in auditing.library().controls if control.startswith("migrations.")
    ]  # the recipe shows none
    assert subjects(found, "not_applicable") == {
        control: ["*"]
        for control in [
            "audit.check_blocks",
            "audit.waivers_sound",
            "credentials.least_privilege",
            "credentials.no_direct_access",
            "digests.updaters_set_digests",
            "digests.versions_fixed",
            "digests.workloads_by_digest",
            "duties.no_unattended_changes",
            "duties.quorum_overrides",
            "signatures.no_exceptions",
            *migrations,
        ]
    }
