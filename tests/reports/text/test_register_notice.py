"""A plan that changes branch rules first tells the reader to record them."""

from auditor.model.setting_change import GithubSetting
from auditor.reports.text.plan_parts import advise_reading


def test_only_a_change_of_rules_needs_a_reading():
    secret = GithubSetting(type="secret", repository="my-org/pay")
    bypass = GithubSetting(type="bypass", repository="my-org/pay", rule="ruleset")
    assert not list(advise_reading([secret]))
    assert "auditor changes --save-readings" in str(list(advise_reading([secret, bypass]))[-1].text)
