"""Assessment results in OSCAL 1.1, the format of NIST, for GRC platforms and tools of assessors.

Each result is an observation. There is one finding for each control and aspect: `satisfied` if every resource passed,
`not-satisfied` if one failed. OSCAL has no third state: a control with unknown results and without failed ones has no
finding, and the remarks name it. A waived finding is `not-satisfied` and has a risk with the status
`deviation-approved`. The IDs are the same in every run, so that two documents can be compared.

The observation of a service states its number of people, cheapest path, limits and administrators as properties.
"""

import json
import re
import uuid
from collections.abc import Iterable, Iterator, Mapping
from itertools import chain
from typing import Any
from urllib.parse import quote

from auditor.analysis.custom_proofs import describe_proof
from auditor.analysis.questions import accepted_bypasses
from auditor.model.control import PEOPLE_CONTROL, Aspect
from auditor.model.facts.services import Service
from auditor.model.layout import THIS_BUILD, Layout
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.report import Finding, Report, Result
from auditor.reports.common import assumptions, earlier_statements, questions, services, view
from auditor.reports.common.presentations import Presentation
from auditor.reports.common.shared import (
    FAILED,
    control_headline,
    coverage,
    describe_waiver,
    headline,
    list_messages,
    location,
    page_url,
    reasons,
    unevaluated_aspects,
    waiver_of,
    worst_first,
)
from auditor.reports.common.words import CONFIRMED, KNOWN, encode_text, one_line, sentences
from auditor.words import plural

presentation = Presentation("by_aspect")

VERSION = "1.1.3"
NAMESPACE = "urn:auditor:oscal"
"""The namespace of properties that OSCAL does not define."""
_IDS = uuid.uuid5(uuid.NAMESPACE_URL, NAMESPACE)
_TOKEN = re.compile(r"[^\w.\-]")
_OPEN = frozenset({"unknown", "error", CONFIRMED})


def render(report: Report, remark: str = "", layout: Layout = THIS_BUILD) -> str:
    """Return the document. `remark` is the first of the remarks about the run."""
    return "".join(pieces(report, remark, layout))


def pieces(report: Report, remark: str = "", layout: Layout = THIS_BUILD) -> Iterator[str]:
    """Yield the document in pieces, with one list entry in each."""
    document = _Document(report, remark, layout)
    yield from _encode({"assessment-results": document.build()})
    yield "\n"


def _encode(members: Mapping[str, Any]) -> Iterator[str]:
    """Yield a JSON object. Members that are iterators become lists with one entry on each line. Empty lists are left
    out."""
    between = "{"
    for name, value in members.items():
        if isinstance(value, Iterator):
            first = next(value, None)
            if first is None:
                continue
            yield f"{between}{json.dumps(name)}:["
            for number, entry in enumerate(chain([first], value)):
                yield ",\n" if number else "\n"
                yield from _encode(entry)
            yield "]"
        elif isinstance(value, dict):
            yield f"{between}{json.dumps(name)}:"
            yield from _encode(value)
        else:
            yield f"{between}{json.dumps(name)}:{json.dumps(value, sort_keys=True)}"
        between = ","
    yield "{}" if between == "{" else "}"


class _Document:
    """Builds the assessment results from a report."""

    def __init__(self, report: Report, remark: str, layout: Layout) -> None:
        self.report, self.remark, self.layout = report, remark, layout
        self.questions = questions.group_by_result(report)
        self.cited_sources: set[str] = set()
        """IDs of the sources that observations refer to. It is complete only after all observations were written."""

    def id(self, *names: str) -> str:
        """Return a UUID that is the same in every run of the organization for the same names."""
        key = "\n".join([self.report.organization, *names])
        return str(uuid.uuid5(_IDS, key.encode("utf-8", "replace").decode()))

    def build(self) -> dict[str, Any]:
        """Return the complete document. Its lists are iterators, so that a large report needs little memory."""
        report = self.report
        name = view.audited_name(report)
        plan = {
            "uuid": self.id("plan"),
            "title": "Assessment plan",
            "description": (
                f"All controls of auditor {report.tool.get('version', '')} for all resources in scope. "
                f"SHA-256 of the policies: {report.policies_sha256}, of the configuration: {report.configuration_sha256}."
            ),
        }
        return {
            "uuid": self.id("document", report.as_of, report.evidence_sha256, report.policies_sha256),
            "metadata": {
                "title": f"Audit of {name}",
                "last-modified": report.as_of,
                "version": report.as_of,
                "oscal-version": VERSION,
            },
            "import-ap": {"href": f"#{plan['uuid']}"},
            "results": iter([self.result()]),
            "back-matter": {"resources": self.resources(plan)},
        }

    def resources(self, plan: dict[str, Any]) -> Iterator[dict[str, Any]]:
        """Yield the assessment plan, and the sources that observations refer to."""
        yield plan
        yield from (self.source(identity) for identity in sorted(self.cited_sources))

    def result(self) -> dict[str, Any]:
        """Return the result of the run."""
        report = self.report
        groups = group_by(worst_first(report), lambda result: (result.control, result.aspect))
        open_ = [name for name, results in groups.items() if _state(results) == "unknown"]
        skipped = unevaluated_aspects(report)
        remarks = [f"{control} ({aspect}): unknown, therefore without a finding" for control, aspect in open_]
        remarks += [f"{control} ({aspect}): not evaluated: {reason}" for control, aspect, reason in skipped]
        evaluated = sorted(name for name, control in report.controls.items() if control.assessed)
        selection: dict[str, Any] = {"include-controls": [{"control-id": _token(name)} for name in evaluated]}
        document = {
            "uuid": self.id("result", report.as_of, report.evidence_sha256, report.policies_sha256),
            "title": f"Audit of {report.as_of}",
            "description": f"{coverage(report)}. SHA-256 of the evidence: {report.evidence_sha256}.",
            "start": report.as_of,
            "end": report.as_of,
            "reviewed-controls": {"control-selections": [selection if evaluated else {"description": "none"}]},
            "local-definitions": {"inventory-items": [self.inventory_item(name) for name in self.containers()]},
            "observations": (self.observation(result) for results in groups.values() for result in results),
            "risks": (
                self.risk(result) for results in groups.values() for result in results if result.status == "waived"
            ),
            "findings": (
                self.finding(*name, results)
                for name, results in groups.items()
                if _state(results) not in {"unknown", ""}
            ),
            "remarks": "\n".join(filter(None, [self.remark, *remarks])),
        }
        return {key: value for key, value in document.items() if value}

    def containers(self) -> list[str]:
        return list(dict.fromkeys([*self.report.containers, ORGANIZATION]))

    def inventory_item(self, container: str) -> dict[str, Any]:
        """Return a repository, a cluster or the organization."""
        container_type = self.report.containers.get(container, ORGANIZATION)
        return {"uuid": self.id("container", container), "description": f"{container_type} {one_line(container)}"}

    def observation(self, result: Result) -> dict[str, Any]:
        """Return a result of any status."""
        report = self.report
        messages = list_messages(result) or reasons(report, result)
        observation: dict[str, Any] = {
            "uuid": self.id("observation", result.identity),
            "title": _line(headline(report, result)),
            "description": sentences(messages) or "No findings.",
            "methods": ["TEST-AUTOMATED"],
            "collected": report.as_of,
            "subjects": [
                {
                    "subject-uuid": self.id("container", result.container),
                    "type": "inventory-item",
                    "title": _line(result.subject),
                }
            ],
            "props": _props(
                result=result.status,
                control=result.control,
                aspect=result.aspect,
                enforced="yes" if result.enforced else "no",
            ),
        }
        own = [each.question for each in self.questions.get(result.key, ())]
        observation["props"] += [prop for each in own for prop in _props(question=_line(each.id))]
        if (service := services.service_of(report, result)) is not None:
            observation["props"] += _service_props(service)
            stated = (f"{each.state.capitalize()}: {one_line(each.text)}" for each in own)
            observation["remarks"] = sentences([*stated, questions.ALWAYS_ASSUMED])
            if "questions" in self.layout.lacks:
                observation["remarks"] = earlier_statements.describe_limits([service])
        evidence = [self.evidence(finding) for finding in result.findings]
        if result.page:
            evidence.append({"href": _href(result.page), "description": _line(result.about or result.subject)})
        return observation | ({"relevant-evidence": evidence} if evidence else {})

    def evidence(self, finding: Finding) -> dict[str, Any]:
        """Return the location of a finding: its page, else the source with its hash."""
        at = finding.at
        source = self.report.sources.get(at.source)
        description = _line(location(self.report, finding))
        evidence: dict[str, Any] = {"href": page_url(self.report, at), "description": description}
        if not evidence["href"]:
            self.cited_sources.add(at.source)
            evidence["href"] = f"#{self.id('source', at.source)}"
        return evidence | ({"props": _props(sha256=source.sha256)} if source is not None and source.sha256 else {})

    def source(self, identity: str) -> dict[str, Any]:
        """Return a source with its hash."""
        source = self.report.sources.get(identity)
        resource: dict[str, Any] = {"uuid": self.id("source", identity)}
        if source is None:
            return resource | {"title": _line(identity)}
        link: dict[str, Any] = {"href": _href(source.uri)}
        if source.sha256:
            link["hashes"] = [{"algorithm": "SHA-256", "value": source.sha256}]
        return resource | {"title": _line(source.uri), "rlinks": [link]}

    def finding(self, control: str, aspect: Aspect, results: list[Result]) -> dict[str, Any]:
        """Return the finding for all results of a control and an aspect."""
        definition = self.report.controls[control]
        state = _state(results)
        failed = [result for result in results if result.status in FAILED]
        status: dict[str, Any] = {"state": "satisfied" if state == "pass" else "not-satisfied"}
        status["reason"] = {"pass": "pass", "waived": "other"}.get(state, "fail")
        if state == "waived":
            status["remarks"] = "All findings are waived. Each waiver is listed as a risk."
        elif state == KNOWN:
            status["remarks"] = "All findings are existing findings of the baseline."
        description = (
            f"{len(failed)} of {plural(len(results), 'resource')} failed"
            if failed
            else f"{plural(len(results), 'resource')} passed"
        )
        if control == PEOPLE_CONTROL and "questions" in self.layout.lacks:
            description += (
                f" on the evaluated paths. {earlier_statements.describe_limits(self.report.services.values())}"
            )
        elif control == PEOPLE_CONTROL:
            basis = (
                "" if failed else questions.describe_basis(*questions.count_basis(self.report, self.report.services))
            )
            description += f" on the evaluated paths{basis}. {questions.ALWAYS_ASSUMED}"
            description = sentences(
                [
                    description,
                    *accepted_bypasses.describe_services(self.report, self.report.services),
                    assumptions.describe_systems(self.report.services.values()),
                ]
            )
        if not failed and (proof := describe_proof(control, definition)):
            description = sentences([description, proof])
        if guessed := sum(bool(result.assumed_jobs) for result in results):
            note = f"For {plural(guessed, 'resource')}, this depends on jobs that are assumed to deploy production"
            description = sentences([description, note])
        clauses = [f"{key} {clause}" for key, clauses in definition.frameworks.items() for clause in clauses]
        related = [{"observation-uuid": self.id("observation", result.identity)} for result in results]
        risks = [{"risk-uuid": self.id("risk", result.identity)} for result in results if result.status == "waived"]
        return {
            "uuid": self.id("finding", control, aspect),
            "title": _line(control_headline(definition, "fail" if failed else "pass")),
            "description": description,
            "target": {"type": "objective-id", "target-id": _token(control), "status": status},
            "related-observations": related,
            "props": [
                *_props(aspect=aspect, severity=definition.severity),
                *({"name": "relevant-to", "ns": NAMESPACE, "value": _line(clause)} for clause in clauses),
            ],
            **({"related-risks": risks} if risks else {}),
        }

    def risk(self, result: Result) -> dict[str, Any]:
        """Return a waived finding."""
        covering = waiver_of(self.report, result)
        risk = {
            "uuid": self.id("risk", result.identity),
            "title": f"{_line(headline(self.report, result))}: {_line(result.subject)}",
            "description": sentences(list_messages(result)) or "No details.",
            "statement": describe_waiver(self.report, result) or "Waived.",
            "status": "deviation-approved",
        }
        return risk | ({"deadline": f"{covering.expires}T23:59:59Z"} if covering is not None else {})


def _state(results: Iterable[Result]) -> str:
    """Return the state of several results: `fail`, `known`, `waived`, `unknown` or `pass`. Returns an empty string if
    all are not applicable."""
    statuses = {result.status for result in results}
    if statuses & _OPEN and not statuses & {"fail", KNOWN}:
        return "unknown"
    return next((status for status in ("fail", KNOWN, "waived", "pass") if status in statuses), "")


def _service_props(service: Service) -> list[dict[str, str]]:
    """Return the number of people, the cheapest path, the limits and the administrators of a service."""
    values = [
        ("people-at-least", str(service.least)),
        ("people-enough", str(service.most or "unknown")),
        ("cheapest-path", services.describe_cheapest(service)),
        *(("not-evaluated", text) for text in service.not_evaluated),
        ("not-modeled", services.RULE_CHANGES),
        *(("administrators", text) for text in services.list_administrators(service.administrators)),
    ]
    return [{"name": name, "ns": NAMESPACE, "value": _line(value)} for name, value in values]


def _props(**values: str) -> list[dict[str, str]]:
    return [{"name": name, "ns": NAMESPACE, "value": value} for name, value in values.items()]


def _line(text: str) -> str:
    """Return the text on one line, or `?` if it is empty, because OSCAL requires a text."""
    return one_line(text) or "?"


def _token(name: str) -> str:
    """Return the ID of a control with only the characters that OSCAL allows."""
    token = _TOKEN.sub("_", name)
    return token if token[:1].isalpha() or token[:1] == "_" else f"_{token}"


def _href(text: str) -> str:
    """Return a URL or path with all other characters escaped."""
    web = text.startswith(("https://", "http://"))
    return quote(encode_text(text), safe="/:?&=#%@+,;~.-_" if web else "/._-~")
