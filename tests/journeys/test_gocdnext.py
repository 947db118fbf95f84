"""A team deploys with gocdnext, whose server it runs itself. Its code is on GitHub's Team plan."""

from datetime import datetime

import pytest
import yaml

from tests.helpers import pasting
from tests.journeys import adoption, answers, fixes, journey, nights, plans, printed, pull_requests
from tests.journeys.team import START, Change, Team
from tests.servers.github.world import App, Protection
from tests.servers.gocdnext.accounts import ADMIN
from tests.servers.gocdnext.server import Gocdnext

PROD, MAIN, PR = (f".gocdnext/{name}.yaml" for name in ("prod", "main", "pr"))
PEOPLE = ("ada", "bo", "cleo", "dan")
LINT = "  lint:\n    stage: test\n    image: golangci/golangci-lint:v2\n    script: [golangci-lint run]\n"
DEPLOY = """\
  deploy:
    stage: build
    needs: [build]
    secrets: [PROD_KUBECONFIG]
    uses: ghcr.io/klinux/gocdnext-plugin-kubectl@v1
    with:
      kubeconfig: ${{ PROD_KUBECONFIG }}
      command: rollout restart deployment/ledger --namespace prod
"""
KUBECONFIG = "The cluster accepts this kubeconfig only from the agents of deployments."
CHANGES = (
    Change("feat: print a greeting", {"main.go": ("{}", '{ println("hello") }')}),
    Change("ci: run a linter", {PR: ("jobs:\n", f"jobs:\n{LINT}")}),
    Change("ci: explain the approval", {PROD: ("Deploy to production?", "Deploy the ledger to production?")}),
    Change("ci: approve faster", {PROD: ("required: 2", "required: 1")}, "requires 1 approval, not 2"),
    Change(
        "ci: deploy each merge", {MAIN: ("jobs:\n", f"jobs:\n{DEPLOY}")}, "Job `deploy` does not wait for an approval"
    ),
    Change(
        "ci: test with real data",
        {PR: ("    image: golang:1.24\n", "    image: golang:1.24\n    secrets: [PROD_KUBECONFIG]\n")},
        "pipeline `pr` has access to the production secret `PROD_KUBECONFIG`",
    ),
)


class Server(Gocdnext):
    """Its clock follows that of GitHub. Everyone is a maintainer, and Bo and Cleo approve deployments."""

    def __init__(self):
        super().__init__(datetime.fromisoformat(START))
        self.people = {login: self.add_user(f"{login}@example.com", login.title()) for login in PEOPLE}
        self.add_project("ledger", "https://github.com/fernbank/ledger")
        for name in ("GHCR_USERNAME", "GHCR_TOKEN", "PROD_KUBECONFIG"):
            self.set_secret(name)

    def prepare(self, world, repository):
        self.world = world
        world.apps["gocdnext"] = App("gocdnext", 8400, repository.owner, {"checks": "write", "contents": "read"})
        repository.protections = [Protection("main", approvals=1)]

    def catch_up(self):
        self.clock.move_to(max(self.clock.now, datetime.fromisoformat(self.world.now)))

    def deploy(self, repository, _, author, __):
        """Load the merged pipelines, build the commit, and deploy it."""
        self.catch_up()
        head = self.project.head = repository.branches["main"]
        files = repository.commits[head].files
        for run in self.push(head, {path[10:]: files[path].decode() for path in (PROD, MAIN, PR)}):
            self.run_jobs(run)
        run = self.run_jobs(self.trigger("prod", self.people[author]))
        while (gate := run.gate).status == "awaiting_approval":
            for login in PEOPLE[1 : 1 + gate.required]:
                self.vote(gate, self.people[login])
            self.run_jobs(run)
        assert run.status == "success"

    def _answer(self, handler):
        self.catch_up()
        return super()._answer(handler)


def confirm_first_question(team, unknown, reason):
    question = team.run("auditor audit -v", 1).find(rf"Open questions Q1: It is unknown {unknown}.*? (Q-\w+)")
    answers.confirm(team, team.run(f"auditor explain {question}", 0), reason)


@pytest.mark.slow
def test_gocdnext(tmp_path):
    server = Server()
    checks = {"gocdnext / pr": "gocdnext"}
    described = Team("gocdnext", "fernbank/ledger", "team", prepare=server.prepare, deploy=server.deploy, checks=checks)
    with server, journey.start(described, tmp_path) as team:
        adoption.work_for_months(team)
        team.run("auditor init", 0)
        adoption.uncomment(team, "To report these findings without failing, uncomment the next two lines.")
        assert "add `url: https://HOST`, and set GOCDNEXT_TOKEN and GOCDNEXT_SERVER_URL" in team.clone.read(
            "auditor.yaml"
        )
        team.clone.edit({"auditor.yaml": ("gocdnext: {", f'gocdnext: {{url: "{server.url}", ')})
        team.terminal.variables |= {"GOCDNEXT_TOKEN": ADMIN, "GOCDNEXT_SERVER_URL": server.url}
        team.merge("chore: configure the audit")
        audit = team.run("auditor audit", 1)
        assert audit.people == {"ledger": "✕"}

        plan, report = plans.print_plan(team, audit), team.run("auditor audit -v", 1)
        assert "by sending a pipeline to the CI server" in plan
        assert "Require 2 approvals in `approve`." in plan
        gate = printed.find_block_after(report, "Set `required: 2` in `approve`.")
        pasting.paste(gate, team.clone.folder / PROD)
        assert "Assign `approve` to groups that are managed on the gocdnext server." in report
        server.catch_up()
        approval = yaml.safe_load(team.clone.read(PROD))["jobs"]["approve"]["approval"]
        for name, login in zip(approval["approver_groups"], PEOPLE[1:3], strict=True):
            server.add_group(name, server.people[login])
        policy = printed.find_block_after(plan, "add the policy below for all projects, without a position")
        server.add_policy(
            "approval", policy.replace("FILL_IN", yaml.safe_dump(approval, default_flow_style=True, width=200).strip())
        )
        team.clone.wait(days=2)  # an approval on the day of joining a group counts as a bypass
        team.merge("ci: require two approvals")

        confirm_first_question(team, "whether a maintainer in gocdnext can use `PROD_KUBECONFIG`", KUBECONFIG)
        confirm_first_question(
            team, "who can publish the image", "Only the pipeline of main has the token of the registry."
        )
        team.merge("chore: confirm who uses the kubeconfig and publishes the image")

        report = team.run("auditor audit -v", 1)
        assert report.people == {"ledger": "✓"}
        fixes.turn_on(team, report, "Do not allow bypassing the above settings")
        fixes.turn_on(team, report, "Require approval of the most recent reviewable push")
        fixes.add_code_owners(team, report)
        adoption.automate(team, GOCDNEXT_TOKEN=ADMIN)
        answers.confirm_bypass_lists(team)
        pull_requests.check_changes(team, CHANGES)

        nights.list_leaver(team, "dan")
        nights.assert_names_leaver(nights.run_night(team, 1), "dan")
        nights.remove_account(team, "dan")
        question = nights.explain(team, nights.run_night(team, 3))
        assert "List all accounts of the person under one name in `scope.people`." in question
        example = "# people: {dana: [dana@example.com, dana-gh]}"
        team.clone.edit({"auditor.yaml": (example, example[2:].replace("dana-gh", "dan").replace("dana", "dan"))})
        team.merge("chore: list the accounts of dan")
        assert "/admin/users Fix: Remove this account, invitation or key." in nights.run_night(team, 1)
        server.set_role(server.people["dan"], "viewer")
        assert nights.run_night(team).people == {"ledger": "✓"}
        nights.export_and_verify(team)
