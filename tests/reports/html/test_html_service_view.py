"""What a new user tries first in the HTML report of the demo, in Chromium and Firefox."""

from unittest import mock

import pytest

from auditor.reports import html
from auditor.reports.common.problems import list_problems
from auditor.reports.html import lazy_rows
from tests import regenerate
from tests.reports import hostile, people
from tests.reports.html.tabs import PHONE, tabs

pytestmark = pytest.mark.browser
SEARCH, BANNER, NUMBERS = "input[name=q]", "#filtered [role=status]", ".causes .number"
FOCUS = "() => document.activeElement.checkVisibility() && `${document.activeElement.tagName} ${document.activeElement.innerText}`"


@pytest.fixture(scope="module", params=["chromium", "firefox"])
def tab(request, tmp_path_factory):
    yield from tabs(request.param, tmp_path_factory.mktemp(request.param))


@pytest.fixture(scope="module")
def demo():
    return regenerate.demo()


@pytest.fixture(scope="module")
def problems(demo):
    return list_problems(demo)


def publish(report, folder):
    (folder / "report.html").write_text(html.render(report), encoding="utf-8")
    return (folder / "report.html").as_uri()


@pytest.fixture(scope="module")
def url(demo, tmp_path_factory):
    return publish(demo, tmp_path_factory.mktemp("demo"))


def find(problems, control, subject):
    """Return the problem of a finding."""
    return next(it for it in problems if any((each.control, each.subject) == (control, subject) for each in it.results))


def find_untagged_debug_pod(problems):
    return find(problems, "digests.running_by_digest", "production/prod/Deployment/pay-debug")


@pytest.mark.parametrize("part", ["secret", "fix", "path", "id"])
def test_search_finds_the_problem(tab, url, problems, part):
    problem = next(each for each in problems if "ROBOT_TOKEN" in each.fix)
    words = {"secret": "ROBOT_TOKEN", "fix": "Move the secret ROBOT", "path": "translations.yml:11", "id": problem.id}
    tab.open(url)
    tab.type(SEARCH, words[part])
    tab.wait_for(BANNER, f'Search "{words[part]}": 1 of {len(problems)} problems')
    assert tab.texts(NUMBERS) == [str(problem.number)]
    assert "ROBOT_TOKEN" in tab.texts(".todo")[0]


def test_service_has_its_problems_in_other_repositories_and_in_the_cluster(tab, url, problems):
    assert not [each for each in problems if each.service == "my-org/pay"]
    tab.open(url)
    tab.click("#readiness a[href='#service=pay']")
    banner = tab.wait_for(BANNER, "pay: ")

    shown = [problems[int(number) - 1] for number in tab.texts(NUMBERS)]
    assert banner == f"pay: {len(shown)} of {len(problems)} problems"
    assert find_untagged_debug_pod(problems) in shown
    assert find(problems, "signatures.admission_policy", "production/prod|ghcr.io/my-org/*") in shown
    assert {each.service for each in shown} == {"production", "organization"}
    assert len(tab.texts(".marks dd")) == 6
    assert f"Problem {find_untagged_debug_pod(problems).number}" in tab.texts(".marks dd")[2]
    assert tab.texts("#readiness") == []


def test_shared_problem_begins_with_the_finding_of_the_service(tab, url, problems):
    own = f"#{find_untagged_debug_pod(problems).id} > .own"
    tab.open(f"{url}#service=pay")
    assert "Deployment prod/pay-debug in cluster production" in tab.wait_for(own, "For pay: Container pay uses")
    tab.click("#filtered button")
    tab.click("#readiness a[href='#service=shop']")
    tab.wait_for(BANNER, "shop: ")
    assert tab.run("(selector) => document.querySelector(selector)", own) is None


def test_finding_in_a_cluster_has_its_object_and_a_command_to_copy(tab, url, demo):
    subject = "production/prod/Deployment/pay-debug"
    result = next(it for it in demo.results if (it.control, it.subject) == ("digests.running_by_digest", subject))
    anchor = f"#{html.pages.anchor(result)}"
    tab.open(url + anchor)
    assert tab.texts(f"{anchor} .object") == ["Deployment prod/pay-debug in cluster production"]
    assert tab.texts(f"{anchor} .key") == ["key spec.template.spec.containers[0].image"]
    tab.click(f"{anchor} figure button")
    tab.wait_for(f"{anchor} figure button", "Copied")
    tab.paste(SEARCH)
    tab.wait_for(BANNER, 'Search "kubectl get deployment pay-debug -n prod"')


def test_running_commit_has_its_pull_request_and_approver_on_a_phone(tab, url, demo):
    container = next(each for each in demo.containers_running if each.workload == "Rollout/pay")
    tab.open(f"{url}#service=pay", PHONE)
    cell = ".view tr:last-child [data-label=Commit]"
    tab.wait_for(cell, f"{container.commit[:7]} in #{container.pull_request}, approved by {container.approvers[0]}")
    links = tab.run("(cell) => [...document.querySelectorAll(`${cell} a`)].map((link) => link.pathname)", cell)
    assert links == [f"/my-org/pay/commit/{container.commit}", f"/my-org/pay/pull/{container.pull_request}"]
    edges = (
        "() => [...document.querySelectorAll('.view td')].map((it) => it.getBoundingClientRect().right - innerWidth)"
    )
    assert max(tab.run(edges)) < 0


def test_back_button_restores_the_view_and_the_focus(tab, url, problems):
    problem = find_untagged_debug_pod(problems)
    tab.open(url)
    tab.click("#readiness a[href='#service=pay']")
    banner = tab.wait_for(BANNER, "pay: ")
    assert tab.run(FOCUS) == "H2 pay is not ready for production"

    tab.click(f".marks a[href='#{problem.id}']")
    tab.wait_for(":focus .number", str(problem.number))
    assert tab.texts(BANNER) == [banner]
    tab.click(".toc a[href='#readiness']")
    tab.wait_for("#h-readiness", "Services: 1 of ")
    tab.back()
    tab.wait_for(BANNER, banner)
    tab.back()
    tab.back()
    tab.wait_for("#h-readiness", "Services: 1 of ")
    assert tab.run(FOCUS) == "A pay"


def test_buttons_that_disappear_pass_on_the_focus(tab, url):
    tab.open(url)
    following = len(tab.texts(NUMBERS)) + 1
    tab.click("#fixes button.more")
    assert tab.texts(":focus .number") == [str(following)]
    tab.open(f"{url}#service=pay")
    tab.click("#filtered button")
    assert tab.run("() => [document.activeElement.name, location.hash]") == ["q", ""]


def test_link_to_a_missing_service_states_that_it_is_missing(tab, url):
    tab.open(f"{url}#service=gone")
    assert tab.texts(BANNER) == ['This report has no service "gone". It shows all services.']


def test_each_name_has_its_view_and_its_own_copy_of_a_repeated_problem(tab, tmp_path):
    """The lists are compressed, as in a large report."""
    names = [f"my-org/app-{number:02}" for number in range(12)] + ["my-org/a+b &c=%41#é", hostile.NAMES["html"]]
    report = people.report({name: people.service(1, 1) for name in names})
    with mock.patch.object(lazy_rows, "MOST_CHARACTERS", dict.fromkeys(lazy_rows.MOST_CHARACTERS, 0)):
        url = publish(report, tmp_path)
    numbers = {each.service: str(each.number) for each in list_problems(report)}
    for name in names[-3:]:
        tab.open(url)
        tab.click("#readiness button.more")
        tab.click(f"#readiness tbody tr:nth-child({tab.texts('#readiness tbody th').index(name) + 1}) a")
        tab.wait_for(BANNER, f"{name}: 1 of 14 problems")
        assert (tab.texts(".view h2 bdi"), tab.texts(NUMBERS)) == ([name], [numbers[name]])
