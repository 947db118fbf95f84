"""A user who follows the advice on the first screen needs no step that it omits."""

import pytest

from auditor.reports.common.priorities import rank
from tests import auditing
from tests.helpers.workflows import job, step, write
from tests.policies.advice.reading import FLY, advice
from tests.reports.text.screens import screen

SIGNED = "signatures.release_signs_digest"


@pytest.fixture
def kamal(tmp_path):
    secrets = {name: f"${{{{ secrets.{name} }}}}" for name in ("KAMAL_REGISTRY_PASSWORD", "SSH_PRIVATE_KEY")}
    write(tmp_path, {"ship": job(step("kamal deploy", env=secrets))})
    return tmp_path


def test_the_advice_for_kamal_names_both_waivers(kamal):
    controls = ("digests.deploy_by_digest", "digests.preflight_match")
    (text,) = {advice(kamal, control) for control in controls}
    assert all(control in text for control in controls)


def test_the_approval_also_protects_the_registry_password(kamal):
    assert "Store `KAMAL_REGISTRY_PASSWORD` and `SSH_PRIVATE_KEY` only" in advice(kamal, "duties.production_gated")


def test_the_first_sentence_does_not_refer_to_hidden_steps(kamal):
    assert advice(kamal, SIGNED).startswith("Sign the digest of each image. ")


def test_the_screen_counts_an_invalid_waiver(kamal):
    assert "invalid" not in screen(auditing.audit(kamal))
    (kamal / "auditor.yaml").write_text(
        "waivers: [{control: digests.deploy_by_digest, subjects: ['*ship'], reason: Immutable, expires: 2027-02-01}]"
    )
    assert "· 1 invalid waiver ·" in screen(auditing.audit(kamal))


def test_a_moved_secret_needs_the_environment_in_the_job(tmp_path):
    migrate = job(step("prisma migrate deploy", "DATABASE_URL"), environment="production")
    write(tmp_path, {"migrate": migrate, "deploy-prod": job(FLY, needs="migrate")})
    assert "set `environment`" in rank(auditing.audit(tmp_path))[0].fix.partition(". ")[0]


@pytest.mark.parametrize(("image", "is_local"), [("shop", True), ("ghcr.io/my-org/shop", False)])
def test_a_local_image_must_be_pushed_first(tmp_path, image, is_local):
    write(tmp_path, {"deploy": job(step(f"docker build -t {image} .\nzorp deploy --image {image}", "ZORP_TOKEN"))})
    controls = {SIGNED, "attestations.sbom_attested", "attestations.provenance_attested"}
    findings = [each for r in auditing.audit(tmp_path).results if r.control in controls for each in r.findings]
    assert [each.fix.startswith("First, build and push") for each in findings] == [is_local] * 3
    assert {("pushes" in each.message, bool(each.example)) for each in findings} == {(not is_local, not is_local)}


@pytest.mark.parametrize("name", ["a", "production"])
def test_one_fix_covers_all_jobs_even_if_a_name_is_a_word_of_the_fix(tmp_path, name):
    write(tmp_path, {name: job(FLY), "web": job(FLY)})
    (entry,) = (each for each in rank(auditing.audit(tmp_path)) if each.result.control == "duties.production_gated")
    assert "Do the same for `web`" in entry.fix
