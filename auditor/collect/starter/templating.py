"""Fill the templates of the starter. `__NAME__` is a slot."""

import re
from importlib.resources import files

from auditor.collect.starter.step import COUNTER, PROMETHEUS, Ask

_SLOT = r"__([A-Z]+(?:_[A-Z]+)*)__"


def fill(template: str, **values: str) -> str:
    """Return a template with values in its slots. A line that has only an empty slot is left out."""
    return _fill_text(_read(template), values)


def format_rollout(ask: Ask, *, name: str, namespace: str, replicas: str, has_port: bool, in_chart: bool) -> str:
    """Return a Rollout for a Deployment, and its analysis. `name` is YAML, and the other texts are whole lines."""
    values = {"NAME": name, "NAMESPACE": namespace, "REPLICAS": replicas, "PROMETHEUS": ask(PROMETHEUS)}
    if has_port:
        values["COUNTER"] = ask(COUNTER)
    analysis = _read("analysis-requests.yaml" if has_port else "analysis-restarts.yaml")
    if in_chart:  # Argo Rollouts fills in these arguments, so Helm must leave them
        analysis = re.sub(r"\{\{args\.\w+\}\}", lambda match: "{{ `" + match[0] + "` }}", analysis)
    return _fill_text(f"{_read('rollout.yaml')}---\n{analysis}", values)


def _read(template: str) -> str:
    return (files("auditor.collect.starter") / "templates" / f"{template}.in").read_text("utf-8")


def _fill_text(text: str, values: dict[str, str]) -> str:
    text = re.sub(rf"(?m)^{_SLOT}\n", lambda match: match[0] if values[match[1]] else "", text)
    return re.sub(_SLOT, lambda match: values[match[1]], text)
