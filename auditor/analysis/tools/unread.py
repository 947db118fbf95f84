"""Return what descriptions state about commands and actions whose effect is unknown, in case they deploy."""

import re
from collections.abc import Mapping
from itertools import pairwise

from msgspec import Struct

from auditor.analysis.steps import options
from auditor.analysis.steps.context import Clues, JobContext
from auditor.analysis.tools import templates
from auditor.analysis.tools.hooks.kubectl.progressive_delivery import may_have_rollouts
from auditor.analysis.tools.loading import find_action_row, find_program, load_hook
from auditor.analysis.tools.matching import WAITING, Waiting, match_words
from auditor.analysis.tools.schema import Rule
from auditor.analysis.vocabulary.purposes import find_action_tool
from auditor.model.facts.actions import Platform
from auditor.model.place import At
from auditor.readers.text.files import Unreadable

_STATIC_SITE = re.compile(r"(?i)/.*\bstatic-(?:assets|files|(?:web)?site)\b|gh-deploy|gh-pages|github-pages")
"""Actions that upload files, which are served as soon as they are written."""
_UPLOADS_SITE = re.compile(
    r"(?:cdn|pages|static) (?:deploy|publish|sync|upload) (?:\S*/)?(?:_site|build|dist|out|public)/?(?!\S)"
    r"(?!.*--(?:async|detach|no-wait))"
)
"""Arguments with which any tool uploads the built folder of a static site."""
_NAMES_IMAGE = re.compile(r"docker|container|image")
_WAITING_INPUT = re.compile(
    r"atomic|(?:helm[-_])?wait(?:[-_](?:for|until))?"
    r"(?:[-_]?(?:completion|deploy|deployment|finish|healthy|ready|rollout|service[-_]stability|stable|success))?"
)
CLIENT_OPTIONS = frozenset({"--access-token", "--app", "--config", "--cwd", "--environment", "-a", "-c", "-e", "-t"})
"""Options with a value that the clients of hosting platforms share."""


class Target(Struct, frozen=True):
    """The properties of a deployment, as in `Rule`."""

    platform: Platform = "other"
    waits: str = ""
    deploys: bool = False
    """Whether the command is a deployment, although its verb does not indicate this."""
    action: bool = False
    """Whether an unknown action that is named after the tool deploys."""

    def waiting(self, words: list[str], inputs: Mapping[str, str] | None = None) -> Waiting:
        """Return what a command with these words, or an action with these inputs, waits for, as in `Touch.waits`."""
        return WAITING[templates.holds(self.waits or "unknown", words, lambda name: (inputs or {}).get(name, ""))]


class Invocation(Struct, frozen=True):
    """A deployment, as a `builds_hook` receives it."""

    program: str
    words: list[str]
    """All words, which can include a launcher."""
    at: At

    @property
    def arguments(self) -> options.Options:
        return options.parse(self.words, CLIENT_OPTIONS)

    @property
    def verb(self) -> str:
        """The first operand of the program, "" if there is none."""
        pairs = pairwise(self.arguments.positional)
        return next((word for name, word in pairs if name.rpartition("/")[2] == self.program), "")


def _to_target(rule: Rule, *, action: bool = False) -> Target:
    return Target(rule.platform or "other", rule.waits, rule.effect in {"deploy", "likely_deploy"}, action)


def _find_action_rule(name: str) -> Rule | None:
    """Return the row of an action that has no described effect."""
    rule = find_action_row(name)
    return rule if not rule.is_described and (rule.platform or rule.waits) else None


def find_action_target(action: str) -> Target:
    """Return what is known about an action, from its full name or else the tool after which it is named."""
    name = action.partition("@")[0].lower()
    if (rule := _find_action_rule(name)) is not None:
        return _to_target(rule)
    if _STATIC_SITE.search(name):
        return Target("source", "always")
    if "docker-stack" in name:
        return Target("other", "unknown")
    return Target() if _NAMES_IMAGE.search(name) else find_target(find_action_tool(name), [])


def find_target(program: str, arguments: list[str]) -> Target:
    """Return what is known about a command. Options before the subcommand are assumed to have a value."""
    first = 0
    while first < len(arguments) and arguments[first].startswith("-"):
        first += 1 if "=" in arguments[first] else 2
    name, words = program.removeprefix("./vendor/bin/").removeprefix("vendor/bin/"), arguments[first:]
    default = Target("source", "always") if _UPLOADS_SITE.match(" ".join(words)) else Target()
    if words and (tool := find_program(f"{name} {words[0]}")) is not None:
        words = words[1:]
    elif (tool := find_program(name)) is None:
        return default
    starts = [[word] for word in arguments] if tool.has("goals") else [words]
    rules = (match_words(tool, start, arguments).rule for start in starts)
    rule, action = next((rule for rule in rules if rule.platform or rule.waits), None), tool.has("deploying_action")
    return _to_target(rule, action=action) if rule is not None else Target(action=True) if action else default


def note_waiting_inputs(action: str, inputs: Mapping[str, str], at: At, context: JobContext) -> None:
    """Note whether an unknown action waits, if it has a row in the catalog or an input such as `wait` or `atomic`."""
    values = {value.lower() for name, value in inputs.items() if _WAITING_INPUT.fullmatch(name)}
    if "true" in values and not may_have_rollouts(context.workspace):
        context.actions.clues.setdefault(at, Clues()).waits = "deployment"
    elif values == {"false"} and "atomic" not in inputs:
        context.actions.clues.setdefault(at, Clues()).waits = ""
    elif (target := find_action_target(action)).waits:
        is_computed = any("$" in value and name in target.waits for name, value in inputs.items())
        context.actions.clues.setdefault(at, Clues()).waits = "unknown" if is_computed else target.waiting([], inputs)


def builds_image(program: str, words: list[str], at: At, context: JobContext) -> bool:
    """Return whether a deployment without an option for images builds one. `words`: all arguments. If the configuration
    of the program is unreadable, the images of the job become unknown."""
    hook = _find_builds_hook(program)
    try:
        return bool(hook and load_hook(hook)(Invocation(program, words, at), context))
    except Unreadable as error:
        reason = f"`{program}` may build an image, and its configuration was not read: {error.reason}"
        context.mark_unknown(("publishes",), reason, at, "Build and push the image in an earlier step.")
        return False


def _find_builds_hook(program: str) -> str:
    """Return the `builds_hook` of a program, or of an action that the catalog lists or that is named after a tool."""
    if "/" in program:
        if (rule := _find_action_rule(program)) is not None and rule.builds_hook:
            return rule.builds_hook
        program = "eb" if "beanstalk" in program else "cdk" if find_action_tool(program) == "cdk" else ""
    return tool.unlisted.builds_hook if (tool := find_program(program)) is not None else ""
