from auditor.model.control import STATUSES
from auditor.reports.common.sarif_model.identity import AUDITOR_KEY, GITHUB_KEY, fingerprints
from tests.reports import minimal

ONE = minimal.result("digests.plugins_pinned", "fail", findings=[minimal.finding(line=7)])


def test_status_and_findings_do_not_change_a_fingerprint() -> None:
    """The same resource and control are the same alert, whatever the result is."""
    others = [
        minimal.result("digests.plugins_pinned", status, findings=[minimal.finding("other", "prod", 90)])
        for status in STATUSES
    ]
    assert {tuple(fingerprints(result).items()) for result in others} == {tuple(fingerprints(ONE).items())}


def test_fingerprint_depends_on_control_aspect_and_subject() -> None:
    """Each of them gives a different alert."""
    others = [
        minimal.result("digests.deploy_by_digest", "fail"),
        minimal.result("digests.plugins_pinned", "fail", aspect="implementation"),
        minimal.result("digests.plugins_pinned", "fail", "my-org/other"),
    ]
    assert len({fingerprints(result)[GITHUB_KEY] for result in [ONE, *others]}) == 4


def test_fingerprint_is_the_identity_of_the_result() -> None:
    """Code scanning gets the first 16 digits in its own format. Other programs get the complete identity."""
    assert fingerprints(ONE) == {GITHUB_KEY: f"{ONE.identity[:16]}:1", AUDITOR_KEY: ONE.identity}
