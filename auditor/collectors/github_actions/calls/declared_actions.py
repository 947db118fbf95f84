"""Record the effects that `sources.github_actions.actions` declares for actions and workflows that cannot be evaluated."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase

from auditor.analysis.steps.effects.deployments import pulled_setting, record_touch
from auditor.analysis.vocabulary.stages import names_production
from auditor.collectors.github_actions import DECLARED_VALUE, DeclaredAction
from auditor.collectors.github_actions.jobs.targets import TARGET_INPUTS
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.actions import ImageSetting, Touch, Trace
from auditor.readers.text.located import Text

_TARGET_NAMES = (*TARGET_INPUTS, "cluster", "cluster_name", "cluster-name", "namespace")
_IMAGE_NAMES = ("digest", "image_digest", "image_ref", "image")
_UNKNOWN_TARGET = "$"
"""A namespace that `record_touch` records as unknown."""


def find_declaration(name: str, declarations: Mapping[str, DeclaredAction]) -> DeclaredAction | None:
    """Return the declaration for `OWNER/NAME[/PATH]`. An exact name precedes globs."""
    matching = [key for key in declarations if fnmatchcase(name.lower(), key.lower())]
    return declarations[min(matching, key=lambda key: "*" in key)] if matching else None


def record_declaration(
    declared: DeclaredAction, step: ActionStep, inputs: Mapping[str, Text], lookup: Lookup, shown: Sequence[Touch] = ()
) -> None:
    """Record a deployment for each target that the step can have. `inputs`: its `with`, as written. `shown`: the changes
    that the files of the action show. Their targets get no second deployment."""
    if declared.deploys is False:
        return
    command = step.command([])
    images = [
        setting
        for image in (_list_values(declared.image, step, inputs, lookup) if declared.image else ())
        if (setting := pulled_setting(command, "", "image", image, step.context)) is not None
    ]
    if not declared.image:
        trace = Trace(kind="unknown", text=step.tool)
        images = [ImageSetting(key="image", form="reference", trace=trace, at=step.at)]
    variables = [text.text for text in lookup.env[0].values()] if lookup.env else []
    secrets = step.context.secrets_in(" ".join([*map(step.value, step.inputs), *map(lookup.fill, variables)]))
    targets = [""] if declared.deploys is True else _list_values(declared.deploys, step, inputs, lookup)
    for target in [target for target in targets if not _deploys_to(shown, target or step.context.environment)]:
        is_known = "$" not in target and bool(target or declared.deploys is True)
        record_touch(
            step.context,
            step.at,
            "deploy",
            step.tool,
            namespace="" if is_known else _UNKNOWN_TARGET,
            cluster=target if is_known else "",
            credentials=secrets or step.context.login_credentials(),
            images=images,
            why=step.why,
        )


def _deploys_to(touches: Sequence[Touch], target: str) -> bool:
    """Return whether one of the changes is a deployment to a target. All names of production are the same target."""
    return any(
        name == target or (names_production(name) and names_production(target))
        for touch in touches
        for name in (touch.namespace, touch.environment, touch.cluster)
        if name and touch.verb == "deploy"
    )


def _list_values(setting: str, step: ActionStep, inputs: Mapping[str, Text], lookup: Lookup) -> list[str]:
    """Return the values of `env.NAME`, `with.NAME` or a literal name. A value is "" if the step does not set it."""
    match = DECLARED_VALUE.fullmatch(setting)
    if match is None:
        return [setting]
    kind, name = match.groups()
    if kind == "env":
        return list(step.context.variables.get(name, ("",)))
    written = next((text for key, text in inputs.items() if key.lower() == name.lower()), None)
    values = lookup.value_of(written).texts if written is not None else None
    return list(values or [step.value(name.lower())])


def suggest_declaration(name: str, inputs: Mapping[str, Text], variables: Mapping[str, Text]) -> str:
    """Return how to declare an action in auditor.yaml, with the input or variable that seems to contain its target."""
    settings = [(key.lower(), f"with.{key}") for key in inputs] + [(key.lower(), f"env.{key}") for key in variables]
    target = next((setting for known in _TARGET_NAMES for key, setting in settings if key == known), "production")
    image = next((setting for known in _IMAGE_NAMES for key, setting in settings if key.replace("-", "_") == known), "")
    values = f'deploys: "{target}"' + (f', image: "{image}"' if image else "")
    return (
        f'If it deploys, add `actions: {{"{name[:200]}": {{{values}}}}}` below `sources.github_actions` in '
        "auditor.yaml. If it does not, set `deploys: false`."
    )
