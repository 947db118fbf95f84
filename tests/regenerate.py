"""Writes the committed generated files anew:
`python -m tests.regenerate docs|tutorial|schemas|demo|answers|reports|picture|all`."""

import io
import os
import re
import shutil
import sys
import tempfile
from pathlib import Path
from unittest import mock

import msgspec
from rich.console import Console

from auditor import __version__, collect, config, package_data, schemas
from auditor.api.register import demo as demo_register
from auditor.api.rendering import render_pieces
from auditor.api.runtime import DEMO_AS_OF
from auditor.collect import runner
from auditor.collect.register import ChangeSources
from auditor.model import Report
from auditor.model.readings import Reading
from auditor.policy import catalogue, evaluation
from auditor.readers.http.response_store import ResponseStore
from auditor.reports import text as terminal
from auditor.reports.common.presentations import Presenter
from auditor.reports.common.priorities import Commands
from auditor.runs.register import planning
from tests import answering, auditing
from tests.analysis.production import table as production_table
from tests.cluster import demo as demo_cluster
from tests.generators import (
    command_table,
    fact_table,
    key_table,
    prerequisite_table,
    role_table,
    trap_table,
)
from tests.helpers.source_lines import quote_folder
from tests.policies import opa_data
from tests.readers.oci import recipes

ROOT = auditing.ROOT
FORMATS = {
    "report.json": "json",
    "report.html": "html",
    "report.txt": "text",
    "report.md": "markdown",
    "report.sarif": "sarif",
    "report.csv": "csv",
    "report.xml": "junit",
}


def demo() -> Report:
    """The report of the demo, as `auditor audit --demo` makes it. Its version has no commit, so that the committed
    samples do not change with each commit."""
    report = evaluation.evaluate(auditing.demo(), auditing.library())
    return msgspec.structs.replace(report, tool={**report.tool, "version": __version__})


def answers() -> dict[Path, str]:
    """What GitHub answers about the demo organisation, recorded from the one of the tests, what its registry does, and
    its cluster, which `make cluster` records."""
    from auditor.evidence.collected import WantedSettings
    from tests.servers.github import compliant
    from tests.servers.github.server import GitHub

    lists = {name: WantedSettings(accounts=True, organization=True) for name in compliant.demo().repositories}
    lists["my-org/site"] = msgspec.structs.replace(lists["my-org/site"], secrets=("",))  # for the key of its platform
    for name in ("my-org/mail", "my-org/orders"):  # their workflows deploy
        lists[name] = msgspec.structs.replace(lists[name], runners=True)
    with (
        mock.patch("auditor.collect.job_settings.want_account_lists", return_value=lists),  # no pipelines are read
        GitHub(compliant.packaged_demo()) as github,
        package_data.unpacked_demo() as folder,
        mock.patch.dict(os.environ, GITHUB_TOKEN=compliant.ADMINISTRATOR),
    ):
        shutil.rmtree(folder / package_data.RESPONSES, ignore_errors=True)
        file = folder / config.NAME
        file.write_text(file.read_text(encoding="utf-8").replace(compliant.DEMO_API, github.url), encoding="utf-8")
        kept = ResponseStore(folder / package_data.RESPONSES, now=DEMO_AS_OF)
        collect.collect(config.load(file), auditing.library(), as_of=DEMO_AS_OF, only=["github"], answers=kept)
        _record_register(config.load(file), kept)
        answering.keep(kept, recipes.answers(ROOT / "tests/readers/oci/demo.yaml"))
        answering.keep(kept, msgspec.yaml.decode(demo_cluster.ANSWERS.read_bytes()))
        return {  # the audience and URLs depend on the port of the fake server
            auditing.FIXTURES / "demo" / path.relative_to(folder): re.sub(
                r'"audience":"[0-9a-f]{16}"', '"audience":""', path.read_text(encoding="utf-8")
            ).replace(github.url, "https://api.github.com")
            for path in (folder / package_data.RESPONSES).rglob("*")
            if path.is_file()
        }


def _record_register(configuration: config.Configuration, kept: ResponseStore) -> None:
    """Add the responses that the register of changes needs."""
    wanted = planning.plan([], [], {}, demo_register.START, DEMO_AS_OF)
    for item in ChangeSources(configuration).read(wanted, DEMO_AS_OF, kept, lambda _: None):
        assert isinstance(item, Reading), item


def renderings() -> dict[Path, str]:
    """The demo's charts as the real Helm renders them, for where there is no Helm."""
    from auditor.evidence.context import CollectContext
    from tests.collectors.helm.recording import record_rendering

    with package_data.unpacked_demo() as folder:
        configuration = config.load(folder / config.NAME)
        task = next(task for task in runner.create_tasks(configuration) if task.name == "helm")
        context = CollectContext(configuration.root.absolute(), DEMO_AS_OF, configuration.scope)
        return {
            auditing.FIXTURES / "demo" / spec.rendered: record_rendering(spec, context) for spec in task.options.charts
        }


def picture() -> None:
    """Write reports/demo/report.png: the first screen of the HTML report. No test compares it, because fonts differ."""
    from tests.reports.html.browsing import LAPTOP, Page, browsers

    for browser in browsers():
        with Page(browser, ROOT / "reports/demo/report.html", viewport=LAPTOP) as page:
            page.page.screenshot(path=ROOT / "reports/demo/report.png")


def readme() -> str:
    """Return README.md with the current number of controls, and the first screen of the demo as its first block."""
    text = (ROOT / "README.md").read_text(encoding="utf-8")
    text, count = re.subn(r"\[\d+ controls\]", f"[{len(auditing.library().controls)} controls]", text)
    assert count == 1
    out = io.StringIO()
    with quote_folder(auditing.FIXTURES / "demo"):
        terminal.show(
            Presenter(demo()).joined, Console(file=out, width=80), commands=Commands([("--demo",)], is_recorded=True)
        )
    return re.sub(r"(?ms)^```\n.*?^```$", lambda _: f"```\n{out.getvalue().rstrip()}\n```", text, count=1)


def controls() -> str:
    """Return the output of `auditor policy docs`, with its links relative to docs/reference instead of policies."""
    text = catalogue.docs(auditing.library().controls, (ROOT / "policies/VOCABULARY.md").read_text(encoding="utf-8"))
    return text.replace("](../docs/", "](../").replace("](controls/", "](../../policies/controls/")


def files(what: str) -> dict[Path, str]:
    """Path -> text of the generated files of one sort."""
    if what == "schemas":
        return {ROOT / f"auditor/schemas/{name}.schema.json": schemas.generate(name) for name in schemas.NAMES}
    if what == "docs":
        return {
            **trap_table.files(),
            opa_data.FILE: opa_data.text(),
            ROOT / "README.md": readme(),
            prerequisite_table.PAGE: prerequisite_table.page(),
            role_table.PAGE: role_table.page(role_table.PAGE),
            production_table.PAGE: production_table.page(),
            ROOT / "docs/reference/commands.md": command_table.page(),
            ROOT / "docs/reference/configuration.md": key_table.page(),
            ROOT / "docs/reference/controls.md": controls(),
            ROOT / "docs/reference/facts.md": fact_table.page(),
        }
    if what == "tutorial":
        from tests.helpers import tutorial

        with tempfile.TemporaryDirectory() as folder:
            return {tutorial.PAGE: tutorial.follow(Path(folder))}
    if what == "demo":
        return renderings()
    if what == "answers":
        return answers()
    if what != "reports":
        sys.exit(f"Unknown target `{what}`. Use docs, tutorial, schemas, demo, answers, reports, picture or all.")
    presenter = Presenter(demo())
    return {
        ROOT / "reports/demo" / name: b"".join(render_pieces(presenter, form)).decode()
        for name, form in FORMATS.items()
    }


def main(arguments: list[str]) -> int:
    if arguments == ["picture"]:
        picture()
        return 0
    for what in ["docs", "schemas", "demo", "answers", "reports", "tutorial"] if arguments == ["all"] else arguments:
        made = files(what)
        if what == "answers":
            shutil.rmtree(auditing.FIXTURES / "demo" / package_data.RESPONSES, ignore_errors=True)
        for path, text in made.items():
            path.parent.mkdir(parents=True, exist_ok=True)
            path.write_bytes(text.encode())
            print(path.relative_to(ROOT))
        auditing.library.cache_clear()  # what was written may be read by what comes next
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:] or ["all"]))
