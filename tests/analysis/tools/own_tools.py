"""A repository with a job and with descriptions of its own tools."""

import json

from auditor import config
from auditor.analysis.tools.validation import check_tools
from auditor.collect import runner
from auditor.collect.repositories import find_repositories
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from tests.helpers.workflows import job, step, write, write_file

SETTINGS = "organization: my-org\nsources: {github_actions: {path: .github/workflows}}\n"
SHIP = """\
programs: [./bin/ship]
values: {env: --env, image: --image}
commands: {"*": {effect: deploy, environment: "{env}", images: "{image}"}}
"""


def describe(root, description, settings=SETTINGS):
    """Write auditor.yaml with one file of descriptions, or with none if `description` is empty."""
    write_file(root, "auditor.yaml", settings + ("tools: [tools/*.yaml]\n" if description else ""))
    write_file(root, "tools/ship.yaml", description)


class Collected:
    """The output of the collector for pipelines."""

    def __init__(self, root):
        configuration = config.load(root / "auditor.yaml")
        (task,) = runner.create_tasks(configuration)
        places = find_repositories(root, "my-org", [(task.collector, task.options)])
        context = CollectContext(root, "", configuration.scope, places, tools=check_tools(configuration.tools))
        items = list(task.collector.collect(task.options, context))
        self.job = [item[1] for item in items if isinstance(item, tuple) and isinstance(item[1], Job)][-1]
        self.gaps = [item for item in items if isinstance(item, Gap)]
        self.assumed = {item.what: item.describe() for item in items if isinstance(item, Assumed)}

    @property
    def changes(self):
        """`VERB TOOL TARGET` for each change, with `?` after those of unknown commands."""
        return [
            f"{each.verb} {each.tool} {each.environment or each.namespace or each.cluster}".strip()
            + "?" * bool(each.unread)
            for each in self.job.touches or ()
        ]

    @property
    def unknown(self):
        return [each.command for each in self.job.unread]

    @property
    def hints(self):
        return " ".join([*(gap.hint for gap in self.gaps), *self.assumed.values()])


def collect(root, steps, description=SHIP, files=None):
    """Return the output for one job. `steps`: a script, a list of steps, or a whole job."""
    steps = [step(steps, "SHIP_TOKEN")] if isinstance(steps, str) else steps
    write(root, {"go": steps if isinstance(steps, dict) else job(*steps)})
    describe(root, description)
    for name, text in (files or {}).items():
        write_file(root, name, text if isinstance(text, str) else json.dumps(text))
    return Collected(root)
