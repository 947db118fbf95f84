"""Notifications of regressions."""

import json
import time

import pytest

from auditor.api.notify import forms, posting, send
from auditor.api.notify.causes import Earlier
from auditor.api.notify.summary import summarize
from auditor.compare import Sides, compare
from auditor.model.cause import Cause, Commit
from tests.api.notify.receivers import SECRET, find_interpreted_text
from tests.reports import compared, minimal
from tests.servers.github.wire import Answer

HOSTILE = (
    "<!channel> @here `x` [a](https://evil.example) <https://evil.example|b> www.evil.example *c* & ghp_" + "a" * 36
)
RUN = {
    "GITHUB_ACTIONS": "true",
    "GITHUB_SERVER_URL": "https://github.com",
    "GITHUB_REPOSITORY": "my-org/rules",
    "GITHUB_RUN_ID": "7",
}


def notify(report):
    return send(summarize(report))


def report_with_findings(*results):
    """Return a report in which these results newly fail."""
    new = minimal.make(list(results))
    return minimal.changed(new, comparison=compare(Sides(minimal.make([]), new, "the run before")))


def find_secrets(said):
    return [part for part in ("SECRET", "services", "127.0.0.1") if part in said.text + said.hint]


@pytest.mark.parametrize("form", ["slack", "teams", "json"])
@pytest.mark.parametrize("count", [1, 30])
def test_new_findings_are_sent(receiver, monkeypatch, form, count):
    """The message contains their problem and a link to the report. JSON also lists the ten worst findings."""
    for name, value in RUN.items():
        monkeypatch.setenv(name, value)
    there = receiver(form)
    output = notify(compared.many(count))
    assert output.done, output
    assert not find_secrets(output)
    (result,) = there.got
    text = json.dumps(result)
    assert ": 1 new problem" in text
    assert (f"{count} new findings" in text) == (count > 1)
    assert "#prod/000" in text
    assert ("#prod/009" in text) == (count > 1 and form == "json")
    assert "#prod/010" not in text
    assert "https://github.com/my-org/rules/actions/runs/7" in text
    assert "wrong 0" not in text  # the finding's own words may quote a source


@pytest.mark.parametrize("changes", [{"comparison": None}, "nothing new"])
def test_nothing_is_sent_without_regressions(receiver, changes):
    there, report = receiver(), compared.report()
    if changes == "nothing new":
        (finding,) = compared.many(1).comparison.differences
        calm = [minimal.changed(finding, change=change) for change in ("fails otherwise", "out of period")]
        calm += [minimal.changed(finding, change=change, aspect="operation") for change in ("gone", "fixed")]
        changes = {"comparison": minimal.changed(report.comparison, differences=calm, causes=[])}
    assert notify(minimal.changed(report, **changes)) is None
    assert there.asked == 0


def test_nothing_is_sent_without_url():
    assert notify(compared.report()) is None


def test_advisory_controls_are_not_sent(receiver):
    there, report = receiver(), compared.many(1)
    controls = {name: minimal.changed(control, enforced=False) for name, control in report.controls.items()}
    assert notify(minimal.changed(report, controls=controls)) is None
    assert there.asked == 0


def test_results_are_sorted_by_severity():
    """Each result links to its page."""
    page = "https://github.com/my-org/pay/pull/43"
    low = minimal.result("digests.plugins_pinned", "fail", "a", findings=[minimal.finding()])
    report = report_with_findings(low, minimal.changed(compared.gate("b"), page=page))
    controls = report.controls | {low.control: minimal.changed(report.controls[low.control], severity="low")}
    found = summarize(minimal.changed(report, controls=controls))
    assert [result.subject for result in found.results] == ["b", "a"]
    assert found.results[0].link == page
    assert f"<{page}|pull request 43>" in forms.slack_message(found)["text"]


@pytest.mark.parametrize("form", ["slack", "teams", "json"])
def test_names_are_escaped(receiver, form):
    """They contain no mentions, links or secrets."""
    there = receiver(form)
    report = report_with_findings(compared.gate(HOSTILE))
    controls = {
        name: minimal.changed(control, title=HOSTILE, risk=HOSTILE) for name, control in report.controls.items()
    }
    assert notify(minimal.changed(report, organization=HOSTILE, controls=controls)).done
    (result,) = there.got
    assert "ghp_" not in json.dumps(result)
    if form == "slack":
        assert find_interpreted_text(result["text"]) == []
        assert [find_interpreted_text(block["text"]["text"]) for block in result["blocks"]] == [[], []]
        assert all(block["text"]["verbatim"] for block in result["blocks"])
    if form == "teams":  # text runs are no Markdown, and a mention needs an entity
        assert "msteams" not in result["attachments"][0]["content"]
        assert "OpenUrl" not in json.dumps(result)


@pytest.mark.parametrize(
    ("answer", "said", "hint"),
    [
        (Answer(400, {}, b"invalid_payload"), "returned status 400 (invalid_payload)", "AUDITOR_NOTIFY_FORM"),
        (Answer(404, {}, b"no_service"), "returned status 404 (no_service)", "still exists"),
        (Answer(500, {}, b"<html>SECRET</html>"), "returned status 500", ""),
        (Answer(429, {"Retry-After": "600"}, b"rate_limited"), "The rate limit of the webhook is exceeded until", ""),
        (Answer(200, {}, b"Webhook message delivery failed with error: 413"), "returned status 200", ""),
        (Answer(0, {}, b""), "did not respond", ""),
    ],
    ids=["400", "404", "500", "429", "Teams' 200", "hangs up"],
)
def test_rejected_notifications_are_reported(receiver, answer, said, hint):
    """The message does not contain the URL, and there is only one request."""
    there = receiver("slack")
    there.ordered = [answer]
    result = notify(compared.many(1))
    assert not result.done
    assert said in result.text
    assert hint in result.hint
    assert not find_secrets(result)
    assert there.asked == 1


def test_short_rate_limit_is_awaited(receiver):
    there = receiver()
    there.ordered = [Answer(429, {"Retry-After": "1"}, b"")]
    assert notify(compared.many(1)).done
    assert len(there.got) == 1


def test_redirects_are_not_followed(receiver):
    elsewhere, there = receiver(), receiver()
    there.ordered = [Answer(307, {"Location": elsewhere.url + SECRET}, b"")]
    result = notify(compared.many(1))
    assert (result.done, elsewhere.asked) == (False, 0)
    assert "returned status 307" in result.text


def test_notification_has_a_time_limit(receiver, monkeypatch):
    monkeypatch.setattr(posting, "TIMEOUT", 0.5)
    there = receiver()
    there.ordered = [Answer(200, {}, b"o" * 100, drip=0.1)]
    begun = time.monotonic()
    result = notify(compared.many(1))
    assert "did not respond within" in result.text
    assert time.monotonic() - begun < 3


@pytest.mark.parametrize(
    ("given", "said"),
    [
        ({"AUDITOR_NOTIFY_URL": "http://hooks.example.com/SECRET"}, "HTTP would expose the credentials"),
        ({"AUDITOR_NOTIFY_URL": "hooks.example.com/SECRET"}, "must begin with https://"),
        ({"AUDITOR_NOTIFY_URL": "https://me:SECRET@hooks.example.com/"}, "password"),
        (
            {"AUDITOR_NOTIFY_URL": "https://hooks.example.com/SECRET", "AUDITOR_NOTIFY_FORM": "irc"},
            "slack, teams, json",
        ),
    ],
)
def test_invalid_settings_are_always_reported(monkeypatch, given, said):
    """This also applies if there is nothing to send."""
    for name, value in given.items():
        monkeypatch.setenv(name, value)
    monkeypatch.setattr(posting, "post", None)
    result = notify(minimal.full())
    assert not result.done
    assert said in result.text
    assert not find_secrets(result)


@pytest.mark.parametrize(
    ("url", "form"),
    [
        ("https://hooks.slack.com/services/T/B/x", "slack"),
        ("https://hooks.slack-gov.com/services/T/B/x", "slack"),
        ("https://my-org.webhook.office.com/webhookb2/x", "teams"),
        ("https://prod-1.westeurope.logic.azure.com:443/workflows/x?sig=y", "teams"),
        ("https://default1.2.environment.api.powerplatform.com/x?sig=y", "teams"),
        ("https://hooks.slack.com.example.com/x", "json"),
        ("https://chat.example.com/hooks/x", "json"),
    ],
)
def test_format_depends_on_host(url, form):
    assert forms.form_of_host(url) == form


def report_with_causes(*causes):
    report = report_with_findings()
    return minimal.changed(report, comparison=minimal.changed(report.comparison, causes=list(causes)))


@pytest.mark.parametrize("form", ["slack", "teams"])
@pytest.mark.parametrize("text", [HOSTILE, "`" + HOSTILE, "``<!here>```@all", "&ü` " * 200])
def test_causes_stay_text_and_fit_into_a_message(receiver, form, text):
    there = receiver(form)
    commit = Commit(id=text, author=text, title=text, link="javascript:alert(1)")
    cause = Cause(kind="policy", text=text, weakens=True, file=text, commit=commit, fix=text)
    assert notify(report_with_causes(*[cause] * 30)).done
    (message,) = there.got
    assert "ghp_" not in json.dumps(message)
    assert "javascript" not in json.dumps(message)
    assert find_interpreted_text(message.get("text", "")) == []


def test_many_weakened_rules_do_not_hide_a_finding():
    report = compared.many(1)
    causes = [Cause(kind="parameter", text=f"limit {number}", weakens=True) for number in range(12)]
    found = summarize(minimal.changed(report, comparison=minimal.changed(report.comparison, causes=causes)))
    assert [cause.effect for cause in found.causes] == ["rules weakened"] * 9 + ["findings"]
    assert (found.headline, found.omitted) == ("12 changes weaken the rules, 1 new problem", 3)


def test_stricter_rule_is_sent_only_if_it_was_weakened():
    cause = Cause(kind="parameter", text="limit", controls=["a.b"])
    assert summarize(report_with_causes(cause)) is None
    earlier = Earlier(weakened=[minimal.changed(cause, weakens=True)])
    assert summarize(report_with_causes(cause), earlier=earlier).headline == "1 rule is stricter again"
