"""Determine the tags that `docker/metadata-action` creates from its rules, for the events that start the run.

Parts that depend on the commit stay templates, such as `{{version}}` or `{{branch}}`. `analysis/steps/images/tags.py` knows
their meaning.
"""

import json
import re
from collections.abc import Iterator, Mapping
from typing import Literal

from msgspec import Struct

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.tags import is_image_list, tag_kind
from auditor.collectors.github_actions.known_actions.step import ActionStep, Start, mask_expressions
from auditor.model.facts.actions import Trace
from auditor.readers.text.references import split_words

_TEMPLATE = re.compile(r"(?<!\$)\{\{\s*#?/?\s*(\w+)[^{}]*\}\}")
_DEFAULT_RULES = ("type=schedule", "type=ref,event=branch", "type=ref,event=tag", "type=ref,event=pr")
_ALL_STARTS = (Start("push", "refs/heads/"), Start("push", "refs/tags/"), Start("pull_request", "refs/pull/"))
_DEFAULT_BRANCHES = frozenset({"main", "master", "trunk"})
_VERSION = re.compile(r"v?((\d+)\.(\d+)\.(\d+)(-.+)?)")
_MAY_BE_VERSION = re.compile(r"[\d${]")
_GROUP = re.compile(r"\((?!\?)([^()]*)")
_NUMBERS = re.compile(r"v?(?:\\d|\[0-9\])\+?(\\?\.(?:\\d|\[0-9\])\+?)?")

TAGS_VARIABLE = "DOCKER_METADATA_OUTPUT_TAGS"
"""Variable with the references, which later steps can read."""
_TAG_LIST = "tag list "
"""Prefix of the keys in `Actions.current` for the references of each metadata action of a job."""
_READ = r"while (?:IFS= )?read (?:-r )?(?P<name>\w+)(?P<body>[;\n](?:(?!\bdone\b|\bwhile\b)[\s\S]){1,4000})done"
_TAG_LOOPS = (
    re.compile(_READ + r' *<<< *"(?P<list>[^"\n]{1,4000})"'),
    re.compile(r"""(?:echo|printf ['"]%s\\n['"]) "(?P<list>[^"\n]{1,4000})" *\| *""" + _READ),
    re.compile(r"for (?P<name>\w+) in (?P<list>\$[^;\n]{1,300})(?P<body>[;\n][\s\S]{1,4000}?)\bdone\b"),
    re.compile(r'echo "(?P<list>[^"\n]{1,4000})"(?= *\| *xargs\b)'),
)
_VARIABLE = re.compile(r"\$\{?(\w+)\}?")
_FIRST_TAG = re.compile(
    rf"""\$\(echo (?:\$\{{?{TAGS_VARIABLE}\}}? *\| *cut -d ?['"] ['"] -f ?1|"\$\{{?{TAGS_VARIABLE}\}}?" *\| *head -n? ?1)\)"""
)
_TAG_OPTIONS = re.compile(
    r"""\$\(\s*jq\b[^\n]*?map\("(?:-t|--tag) "[^\n]*?(?:DOCKER_METADATA_OUTPUT_JSON|\{"tags": \[[^\n\]]*\])[}"']*\s*\)"""
)
_ASSIGNED_OPTIONS = re.compile(rf"\b([A-Za-z_]\w{{0,80}})={_TAG_OPTIONS.pattern}")

_FORMAT = re.compile(r"\$\{\{ *format\( *'((?:[\w./:@-]|\{\d\}){1,300})' *,([^(){}\n]{1,600})\) *\}\}")
_FORMAT_ARGUMENT = re.compile(r"(?:'[^']*'|[^,'])+")
_OPTIONAL_LATEST = re.compile(
    r"\$\{\{([^{}\n]{1,300}&&) *(?:'([\w./:-]{1,300}):latest'|format\( *'([\w./:{}-]{1,300}):latest'(,[^(){}\n]{1,300})\))"
    r" *\|\| *'' *\}\}"
)
_FORMAT_FIELD = re.compile(r"\{(\d)\}")

type Attributes = dict[str, str]


class Flavor(Struct):
    """The input `flavor`: rules for all tags."""

    latest: str = "auto"
    prefix: str = ""
    suffix: str = ""
    prefix_on_latest: bool = False
    suffix_on_latest: bool = False


def name_images(step: ActionStep) -> None:
    """Add the outputs of `docker/metadata-action`. It builds and pushes nothing."""
    images = [name for line in _lines(step.value("images")) if (name := _parse_image(line))]
    rules = [_parse_rule(line) for line in _lines(step.value("tags")) or _DEFAULT_RULES]
    defaults = dict(entry.split("=") for entry in step.rule.lists["priorities"].split())
    rules.sort(key=lambda rule: -_priority(rule, defaults))
    flavor = _parse_flavor(_lines(step.value("flavor")))
    tag_lists = [_create_tags(rules, flavor, start) for start in step.starts or _ALL_STARTS]
    tags = list(dict.fromkeys(tag for tag_list in tag_lists for tag in tag_list))
    references = [f"{image}:{tag}" for image in images for tag in tags] if images else tags
    step.values |= {
        "tags": " ".join(references),
        "tag-names": " ".join(tags),
        "json": json.dumps({"tags": references}, ensure_ascii=False),
    }
    step.context.variables[TAGS_VARIABLE] = (" ".join(references),)
    step.context.actions.current[_TAG_LIST + step.values["tags"]] = step.name
    versions = {tag_list[0] for tag_list in tag_lists if tag_list}
    if len(versions) == 1:
        step.values["version"] = versions.pop()
    for output in ("tags", "tag-names", "json", "version"):
        step.outputs[output] = Trace(kind="tag", text=(references or [""])[0][:300])


def list_branch_tags(rules: str, flavor: str) -> set[str]:
    """Return the tags that these inputs of `docker/metadata-action` can give for a push to a branch."""
    return set(_create_tags(list(map(_parse_rule, _lines(rules))), _parse_flavor(_lines(flavor)), _ALL_STARTS[0]))


def expand_tag_options(script: str, tags: str) -> str:
    """Replace the command in Docker's documentation that turns the tags into options of `docker buildx imagetools`:
    `$(jq -cr '.tags | map("-t " + .) | join(" ")' <<< "$DOCKER_METADATA_OUTPUT_JSON")`. Also replace a command that
    selects the first tag."""
    if tags and TAGS_VARIABLE in script:
        script = _FIRST_TAG.sub(lambda _: split_words(tags)[0], script)
    if "jq" not in script or not tags:
        return script
    options = " ".join(f"-t {tag}" for tag in split_words(tags))
    for match in _ASSIGNED_OPTIONS.finditer(script):  # the shell does not split values that contain expressions
        script = re.sub(rf"\$(?:{match[1]}\b|\{{{match[1]}\}})", lambda _: options, script.replace(match[0], ":"))
    return _TAG_OPTIONS.sub(lambda _: options, script)


def move_conditions_to_tags(text: str) -> str:
    """Replace `${{ CONDITION && 'app:latest' || '' }}` by `app:${{ CONDITION && 'latest' || '' }}`, which shows the name."""

    def move(item: re.Match[str]) -> str:
        name = item[2] or f"${{{{ format('{item[3]}'{item[4]}) }}}}"
        return f"{name}:${{{{{item[1]} 'latest' || '' }}}}"

    return _OPTIONAL_LATEST.sub(move, text)


def expand_format_calls(text: str) -> str:
    """Replace `${{ format('app:{0}', VALUE) }}` by `app:${{ VALUE }}`, which shows the name and the tag."""

    def expand(call: re.Match[str]) -> str:
        values = [f"${{{{ {argument.strip()} }}}}" for argument in _FORMAT_ARGUMENT.findall(call[2])]
        if any(int(number) >= len(values) for number in _FORMAT_FIELD.findall(call[1])):
            return call[0]
        return _FORMAT_FIELD.sub(lambda field: values[int(field[1])], call[1])

    return _FORMAT.sub(expand, text)


def find_passed_tags(text: str, context: JobContext) -> str:
    """Return the tags of a metadata action if a text consists of them, or the images in an output. Otherwise ""."""
    text = text.strip()
    if _TAG_LIST + text in context.actions.current:
        return text
    return context.find_output_tags(text)


def list_passed_tags(outputs: Mapping[str, str], context: JobContext) -> dict[str, str]:
    """Return the outputs of a job with images. GitHub removes outputs that contain a secret. After a push, the output
    of a script remains a reference, which connects a deployment with this job."""
    lists = {name: find_passed_tags(text, context) for name, text in outputs.items()}
    for name, text in outputs.items():
        if _TAG_LIST + lists[name] not in context.actions.current and context.actions.publishes:
            lists[name] = ""
        elif not lists[name] and is_image_list(text, context):
            lists[name] = text
        for each in context.references(lists[name]):  # other jobs cannot look up the steps of this one
            if "#steps." in each.job and tag_kind(each.text, context) == "commit":
                lists[name] = lists[name].replace(each.text, "${{ github.sha }}")
    return {name: tags for name, tags in lists.items() if tags and not ("secrets." in tags or context.secrets_in(tags))}


def expand_tag_loops(script: str, context: JobContext) -> str:
    """Replace loops such as `while read tag; do ...; done <<< "$TAGS"` by a `for` loop over the tags of a metadata
    action, and pass them to `xargs` as lines. They are separated by blanks here, and by line breaks on GitHub."""

    def expand(loop: re.Match[str]) -> str:
        texts = [loop["list"]]
        if variable := _VARIABLE.fullmatch(loop["list"]):
            assigned = re.findall(rf"\b{variable[1]}\+?=(\S*)", script)
            names = [value.strip('"${}') for value in assigned] or [variable[1]]
            texts = [text for name in names for text in context.variables.get(name, ("",))]
        tags = find_passed_tags(texts[0], context) if len(set(texts)) == 1 else ""
        if tags and "body" not in loop.groupdict():
            return rf"printf '%s\n' {' '.join(split_words(tags))}"
        return f"for {loop['name']} in {' '.join(split_words(tags))}{loop['body']}done" if tags else loop[0]

    if ("done" in script or "xargs" in script) and (
        TAGS_VARIABLE in context.variables or any(job.tag_lists for job in context.earlier_jobs.values())
    ):
        for pattern in _TAG_LOOPS:
            script = pattern.sub(expand, script)
    return script


def _lines(text: str) -> list[str]:
    return [line.strip() for line in text.splitlines() if line.strip() and not line.strip().startswith("#")]


def _parse_attributes(line: str) -> Attributes:
    """Return the attributes of a rule such as `type=raw,value=latest`. Quotes protect commas."""
    fields, quoted, mask = [""], False, mask_expressions(line)
    for char, masked in zip(line, mask, strict=True):
        if masked == '"':
            quoted = not quoted
        elif masked == "," and not quoted:
            fields.append("")
        else:
            fields[-1] += char
    attributes: Attributes = {}
    for field in fields:
        key, equals, value = field.partition("=")
        attributes[key.strip().lower() if equals else "value"] = value.strip() if equals else field.strip()
    return attributes


def _parse_image(line: str) -> str:
    attributes = _parse_attributes(line)
    name = "" if attributes.get("enable") == "false" else attributes.get("name") or attributes.get("value", "")
    return name.lower() if name.isascii() and "$" not in name else name  # the action lowercases it


def _parse_rule(line: str) -> Attributes:
    return {"type": "raw"} | _parse_attributes(line)


def _priority(rule: Attributes, defaults: Mapping[str, str]) -> int:
    priority = rule.get("priority", "")
    return int(priority if priority.isdecimal() and len(priority) < 10 else defaults.get(rule["type"], 0))


def _parse_flavor(lines: list[str]) -> Flavor:
    flavor, last = Flavor(), ""
    for line in lines:
        for key, value in _parse_attributes(line).items():
            if key == "latest":
                flavor.latest = value
            elif key == "prefix":
                flavor.prefix, last = value, key
            elif key == "suffix":
                flavor.suffix, last = value, key
            elif key == "onlatest" and last == "prefix":
                flavor.prefix_on_latest = value == "true"
            elif key == "onlatest" and last == "suffix":
                flavor.suffix_on_latest = value == "true"
    return flavor


def _create_tags(rules: list[Attributes], flavor: Flavor, start: Start) -> list[str]:
    """Return the tags for an event, in the order of their priority. The rule of the first tag decides about `latest`."""
    tags, adds_latest = list[str](), list[bool]()
    for rule in rules:
        if _is_enabled(rule.get("enable", "true"), start):
            for value, is_latest in _evaluate_rule(rule, start):
                prefix, suffix = rule.get("prefix", flavor.prefix), rule.get("suffix", flavor.suffix)
                if rule["type"] == "sha":
                    prefix = rule.get("prefix", "sha-")
                elif rule["type"] == "ref" and rule.get("event") == "pr":
                    prefix = rule.get("prefix", "pr-")
                if tag := _fill(prefix + value + suffix, start):
                    tags.append(tag)
                    adds_latest.append(is_latest)
    if flavor.latest == "true" or (flavor.latest != "false" and adds_latest[:1] == [True]):
        prefix = flavor.prefix if flavor.prefix_on_latest else ""
        tags += [_fill(f"{prefix}latest{flavor.suffix if flavor.suffix_on_latest else ''}", start)] if tags else []
    return list(dict.fromkeys(tags))


def _evaluate_rule(rule: Attributes, start: Start) -> Iterator[tuple[str, bool]]:
    """Yield the value of a rule if it applies to an event, and whether it stands for the latest release."""
    kind, value, ref_type = rule["type"], rule.get("value", ""), _ref_type(start)
    if kind == "raw" and value:
        yield value, False
    elif kind == "sha":
        yield "{{sha}}", False
    elif kind == "schedule" and start.event == "schedule":
        yield rule.get("pattern", "nightly"), False
    elif kind == "edge" and ref_type == "branch" and _may_be_branch(start, rule.get("branch", "")):
        yield "edge", False
    elif kind in {"semver", "pep440"} and (_MAY_BE_VERSION.search(value) if value else ref_type == "tag"):
        yield _fill_version(rule.get("pattern", "{{version}}"), value)
    elif kind == "match" and (ref_type == "tag" or value):
        yield _describe_match(rule.get("pattern", ""), rule.get("group", "0")), True
    elif kind == "ref" and rule.get("event", "") == {"branch": "branch", "tag": "tag", "pull_request": "pr"}[ref_type]:
        yield {"branch": "{{branch}}", "tag": "{{tag}}", "pull_request": "{{number}}"}[ref_type], ref_type == "tag"


def _describe_match(pattern: str, group: str) -> str:
    """Return the template for `type=match`. A group with only one or two numbers selects a tag that moves."""
    groups = {str(number): text for number, text in enumerate([pattern, *_GROUP.findall(pattern)])}
    numbers = _NUMBERS.fullmatch(groups.get(group, ""))
    return "{{match}}" if numbers is None else "{{major}}.{{minor}}" if numbers[1] else "{{major}}"


def _ref_type(start: Start) -> Literal["branch", "tag", "pull_request"]:
    if start.ref.startswith("refs/tags/"):
        return "tag"
    return "pull_request" if start.ref.startswith("refs/pull/") else "branch"


def _may_be_branch(start: Start, branch: str) -> bool:
    """Return whether the run can be for a branch, by default for the default branch."""
    name = start.ref.removeprefix("refs/heads/")
    return not name or "$" in branch or (name == branch if branch else name in _DEFAULT_BRANCHES)


def _is_enabled(condition: str, start: Start) -> bool:
    """Return whether the attribute `enable` can be true."""
    condition = _TEMPLATE.sub(lambda match: f"{{{{{match[1]}}}}}", condition)
    is_default = _ref_type(start) == "branch" and _may_be_branch(start, "")
    if condition == "{{is_default_branch}}":
        return is_default
    if condition == "{{is_not_default_branch}}":
        return not is_default or not start.ref.removeprefix("refs/heads/")
    return condition.lower() not in {"", "false"}  # the action rejects an empty value


def _fill_version(pattern: str, value: str) -> tuple[str, bool]:
    """Return the pattern with the parts of a known version, and whether the version is no prerelease."""
    version = _VERSION.fullmatch(value)
    if version is None:
        names = r"(?<!\$)\{\{\s*(?:version|raw)\s*\}\}"
        return (re.sub(names, lambda _: value, pattern) if value else pattern), True
    if version[5]:
        return version[1], False
    parts = {"version": version[1], "raw": value, "major": version[2], "minor": version[3], "patch": version[4]}
    return _TEMPLATE.sub(lambda match: parts.get(match[1], match[0]), pattern), True


def _fill(text: str, start: Start) -> str:
    """Return a tag with the known branch, and with templates without blanks and arguments."""
    branch = start.ref.removeprefix("refs/heads/").replace("/", "-") if _ref_type(start) == "branch" else ""
    return _TEMPLATE.sub(
        lambda match: branch if match[1] == "branch" and branch else f"{{{{{match[1]}}}}}", text
    ).strip()
