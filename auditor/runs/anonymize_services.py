"""Remove the names of people from the paths and fixes of a service."""

import re
from collections.abc import Callable, Collection

from msgspec import UNSET
from msgspec.structs import replace

from auditor.model.facts.services import FixEffect, ProductionPath, ProvenFix, Service

_UNNAMED = re.compile(r"person [A-Z]")
_NAME = re.compile(r"((?:account|user|deploy key|Role|[Bb]inding) )?`([^`]+)`")
"""A name in a sentence, with the word before it if that word shows that the name can be that of a person."""


def anonymize_service(
    service: Service, replace_person: Callable[[str], str], replace_names: Callable[[str], str]
) -> Service:
    """Return a service without names. `replace_person` returns the pseudonym for a name, and `replace_names` replaces
    the names of other facts in a sentence."""
    people = {name for path in service.paths for step in path.steps for name in step.people}

    def anonymize_people(names: list[str]) -> list[str]:
        return [name if _UNNAMED.fullmatch(name) else replace_person(name) for name in names]

    def anonymize_text(text: str) -> str:
        return anonymize_sentence(text, people, replace_person, replace_names)

    def anonymize_path(path: ProductionPath) -> ProductionPath:
        steps = [
            replace(step, text=anonymize_text(step.text), people=anonymize_people(step.people)) for step in path.steps
        ]
        name = replace_names(path.name) if path.other_system else path.name  # a person can create deployment records
        alone = replace(path.alone, names=anonymize_people(path.alone.names)) if path.alone else UNSET
        method = anonymize_text(path.method) if path.method else UNSET
        return replace(path, name=name, summary=anonymize_text(path.summary), method=method, alone=alone, steps=steps)

    def anonymize_effect(effect: FixEffect) -> FixEffect:
        if effect.type == "stops_keys":  # their titles often contain a name
            return replace(effect, names=[], text="Deploy keys can then not push to this branch.")
        return replace(effect, text=anonymize_text(effect.text))

    def anonymize_fix(fix: ProvenFix) -> ProvenFix:
        # The actor of a bypass can be a person. That of an implied one is a role, and the fix does not work without it.
        settings = [
            replace(each, kept=UNSET) for each in fix.settings or () if each.type != "bypass" or each.is_implied
        ]
        text = anonymize_text(fix.text)
        for effect in fix.effects or ():
            text = text.replace(anonymize_text(effect.text), anonymize_effect(effect).text)
        return replace(
            fix,
            text=text,
            target=fix.target and anonymize_text(fix.target),
            settings=settings or UNSET,
            edits=[replace(edit, text=anonymize_text(edit.text)) for edit in fix.edits or ()] or UNSET,
            effects=[*map(anonymize_effect, fix.effects or ())] or UNSET,
            questions=UNSET,
        )

    systems = [
        replace(system, name=replace_names(system.name), setting=replace_names(system.setting))
        for system in service.deployed_by or ()
    ]
    return replace(
        service,
        deployed_by=systems or UNSET,
        paths=[*map(anonymize_path, service.paths)],
        fixes=[*map(anonymize_fix, service.fixes)],
        plan=service.plan and [*map(anonymize_fix, service.plan)],
        job_reviews=[
            replace(review, summary=anonymize_text(review.summary), fix=anonymize_text(review.fix))
            for review in service.job_reviews or ()
        ]
        or UNSET,
        not_evaluated=[*map(anonymize_text, service.not_evaluated)],
        administrators=[replace(entry, people=anonymize_people(entry.people)) for entry in service.administrators],
    )


def anonymize_sentence(
    text: str, people: Collection[str], replace_person: Callable[[str], str], replace_names: Callable[[str], str]
) -> str:
    """Return a sentence without names. `people`: names that are known to be those of people."""

    def anonymize_name(match: re.Match[str]) -> str:
        word, name = match[1] or "", match[2]
        if word in {"account ", "user "} or (not word and (name in people or name.lower() in people)):
            return f"{word}`{replace_person(name)}`"
        return word.rstrip() or match[0]

    return replace_names(_NAME.sub(anonymize_name, text))
