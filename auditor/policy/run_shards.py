"""Run controls for each container, and check the subjects and failures that they return."""

import sys
from collections import defaultdict
from collections.abc import Iterator, Sequence
from functools import partial
from itertools import chain
from typing import Any

import msgspec
from msgspec.structs import replace

from auditor.model.control import Control
from auditor.model.place import At
from auditor.model.plans import OFFERED_BY
from auditor.model.record import group_by
from auditor.model.setting_change import GithubSetting
from auditor.policy.engine import Answers, Policies, QueryFailure, Value
from auditor.policy.fold import FAILURE_KEYS, ControlOutput, EvidenceIndex, Failure
from auditor.policy.shards import Shards
from auditor.readers.text import memo


def run_shards(
    shards: Shards, controls: Sequence[Control], policies: Policies, index: EvidenceIndex, *, timeout: float, jobs: int
) -> Iterator[tuple[str, list[ControlOutput]]]:
    """Yield each container with the output of each control. Containers without facts of their own have the same
    evidence, so they are evaluated only once."""
    same_document: dict[str, list[str]] = {}
    first = next((name for name in shards.names if name in shards.without_own_facts), "")
    for name in shards.names:
        if name in shards.without_own_facts and name != first:
            same_document[next(reversed(same_document))].append(name)
        else:
            same_document[name] = []
    identities = [control.id for control in controls]
    documents = ((name, shards.document(name)) for name in same_document)
    ask = partial(policies.ask_many, identities, timeout=timeout, jobs=jobs)

    def ask_once(name: str, document: bytes) -> list[tuple[str, Answers]]:
        """Evaluate a document only once for both sides of a change."""
        key = ("answers", policies, *identities, name, document)
        return memo.remember(key, lambda: list(ask([(name, document)])), lambda _: len(document))  # an estimate

    shared: list[_ShardOutput] = []
    for name, answers in ask_once(*next(documents)) if len(same_document) == 1 else ask(documents):
        outputs = [_ShardOutput(control, answers, index) for control in controls]
        shared = outputs if name == first else shared
        yield name, [output.for_container(name) for output in outputs]
        for other in same_document[name]:
            yield other, [output.for_container(other) for output in shared]


class _ShardOutput:
    """The output of one control for the evidence of one or more containers."""

    def __init__(self, control: Control, answers: Answers, index: EvidenceIndex) -> None:
        self._error = ""
        self._by_container: dict[str, ControlOutput] | None = None
        try:
            self._output = _control_output(answers[control.id])
        except KeyError as error:
            self._error = f"The policy returned an invalid failure: it lacks the key `{error.args[0]}`."
        except (TypeError, ValueError, msgspec.ValidationError) as error:
            self._error = f"The policy returned an invalid failure: {error}."
        except _EngineFailure as error:
            self._error = str(error)
        if control.per == "either" and not self._error:
            self._by_container = _split_by_container(self._output, index)

    def for_container(self, container: str) -> ControlOutput:
        """Return the output for one container. If a control evaluates repositories and clusters, this contains only
        resources in this container."""
        if self._error:
            return ControlOutput(errors={container: self._error})
        output = self._output if self._by_container is None else self._by_container.get(container, ControlOutput())
        for failure in output.failures:
            if (stray := failure.subject) not in output.subjects:
                return ControlOutput(
                    errors={container: f"The policy reports `{stray}`, which is not in its `subjects`."}
                )
        return output


class _EngineFailure(Exception):
    """The engine returned an error instead of a value."""


def _control_output(answer: Value | QueryFailure) -> ControlOutput:
    if isinstance(answer, QueryFailure):
        raise _EngineFailure(str(answer.error))
    return ControlOutput(set(map(_subject_id, answer.subjects)), _merge_values(list(map(_failure, answer.failures))))


def _merge_values(failures: list[Failure]) -> list[Failure]:
    """Return one failure for all that differ only in `values`, because they are one finding."""
    if not any(failure.values for failure in failures):
        return failures
    groups = group_by(failures, lambda failure: replace(failure, values=()))
    return [
        replace(failure, values=tuple(chain(*sorted(each.values for each in same)))) for failure, same in groups.items()
    ]


def _split_by_container(output: ControlOutput, index: EvidenceIndex) -> dict[str, ControlOutput]:
    """Return the output for each container that contains evaluated resources."""
    outputs: dict[str, ControlOutput] = defaultdict(ControlOutput)
    for subject in output.subjects:
        outputs[index.container(subject)].subjects.add(subject)
    for failure in output.failures:
        outputs[index.container(failure.subject)].failures.append(failure)
    return outputs


def _subject_id(value: Any) -> str:
    if not isinstance(value, str) or not value:
        raise TypeError("a subject is not a string")
    return sys.intern(value)  # many controls return the same ID


def _parse_settings(value: Any) -> tuple[GithubSetting, ...]:
    settings = msgspec.convert(value, tuple[GithubSetting, ...])
    for each in settings:
        if each.type in ("approvals", "bypass", "private_forks") and not each.values:
            raise TypeError(f"a setting of the type {each.type} needs values")
        if each.type == "approvals" and not each.values[0].isdecimal():
            raise TypeError("the value of the setting approvals must be a number in a string")
    return settings


def _failure(item: Any) -> Failure:
    at = msgspec.convert(item["at"], At)
    absent = item.get("absent", [])
    texts = [item["message"], *absent, *(item.get(name, "") for name in ("risk", "fix", "example", "edit"))]
    if not all(isinstance(text, str) for text in texts) or set(item) - FAILURE_KEYS:
        raise TypeError(
            "allowed keys, all strings except at, related, fix_at, absent, items, amount, values, settings, safeguard "
            f"and missing: {', '.join(sorted(FAILURE_KEYS))}"
        )
    if item.get("needs", "") not in ("", *OFFERED_BY):
        raise TypeError(f"allowed values of needs: {', '.join(OFFERED_BY)}")
    items, amount = item.get("items", []), item.get("amount", 0)
    if not isinstance(items, list) or not all(isinstance(name, str) and name for name in items):
        raise TypeError("items must be an array or a set of strings that are not empty")
    if type(amount) not in (int, float):
        raise TypeError("amount must be a number")
    if not isinstance(values := item.get("values", []), list):
        raise TypeError("values must be an array")
    for name in ("safeguard", "missing"):
        if not isinstance(item.get(name, False), bool):
            raise TypeError(f"{name} must be true or false")
    return Failure(
        subject=_subject_id(item["subject"]),
        message=item["message"],
        at=at,
        absent=tuple(absent),
        risk=item.get("risk", ""),
        fix=item.get("fix", ""),
        example=item.get("example", ""),
        needs=item.get("needs") or msgspec.UNSET,
        edit=item.get("edit", ""),
        items=tuple(sorted(set(items))) if "items" in item else msgspec.UNSET,
        amount=float(amount) if "amount" in item else msgspec.UNSET,  # a stored 1 is read as 1.0, with another hash
        values=tuple(map(str, values)),
        settings=_parse_settings(item["settings"]) if "settings" in item else (),
        safeguard=item.get("safeguard", msgspec.UNSET),
        missing=item.get("missing", False),
        related=msgspec.convert(item.get("related"), At | None),
        fix_at=msgspec.convert(item.get("fix_at"), At | None),
    )
