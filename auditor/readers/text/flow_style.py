"""Write values as YAML on one line."""

import json


def flow_style(value: object) -> str:
    """Return a value in YAML's flow style. Strings are quoted if YAML would otherwise read another type."""
    if isinstance(value, dict):
        return "{" + ", ".join(f"{flow_style(key)}: {flow_style(item)}" for key, item in value.items()) + "}"
    if isinstance(value, list):
        return "[" + ", ".join(flow_style(item) for item in value) + "]"
    if isinstance(value, bool):
        return json.dumps(value)
    text = str(value)
    plain = (
        text
        and text[0].isalpha()
        and all(c.isalnum() or c in "-_/." for c in text)
        and text.lower() not in {"true", "false", "yes", "no", "on", "off", "null", "y", "n"}
    )
    return text if plain else json.dumps(text, ensure_ascii=False)
