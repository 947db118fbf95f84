"""Compare the results of auditor with simulated attacks: if it reports a branch as protected, none of them succeeds."""

import pytest

from tests import auditing
from tests.collectors.github.attacks import ways_in
from tests.servers.github import generated
from tests.servers.github.compliant import ADMINISTRATOR
from tests.servers.github.server import GitHub
from tests.servers.github.world import Token

PROTECTED = {
    f"branches.{name}"
    for name in (
        "pull_request_required",
        "approvals_required",
        "stale_approvals_dismissed",
        "last_push_approved",
        "no_force_push",
        "no_bypass",
    )
}


@pytest.mark.slow
def test_what_is_reported_as_protected_is(tmp_path, monkeypatch):
    """If all six controls pass, no unreviewed code can enter the branch. If an attack succeeds, one of them fails, or
    is unknown because GitHub does not document the behavior."""
    monkeypatch.setenv("GITHUB_TOKEN", ADMINISTRATOR)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path / "cache"))
    protected = 0
    for seed in range(1000, 1040):
        world, made = generated.configuration(seed)
        world.tokens[ADMINISTRATOR] = Token(ADMINISTRATOR, "ada")
        with GitHub(world, checked=False) as github:
            (tmp_path / "auditor.yaml").write_text(
                f"organization: o\nsources: {{github: {{repositories: [o/r], api_url: '{github.url}'}}}}\n"
            )
            report = auditing.audit(tmp_path)
        verdicts = {
            result.control: result.status
            for result in report.results
            if result.control in PROTECTED and result.subject == "o/r@main"
        }
        assert verdicts.keys() == PROTECTED, seed
        ways = {(way.actor, way.how) for way in ways_in(world, made)}
        open_ = verdicts["branches.approvals_required"] == "unknown" or any(
            rule.allowances and rule.enforce_admins for rule in made.protections
        )
        assert not ways or "fail" in verdicts.values() or (open_ and "unknown" in verdicts.values()), (
            seed,
            ways,
            verdicts,
        )
        protected += set(verdicts.values()) == {"pass"}
    assert protected > 5
