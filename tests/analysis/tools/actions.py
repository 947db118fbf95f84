"""Steps that use an action."""


def action(name, **inputs):
    return {"uses": name, "with": {key.replace("_", "-"): value for key, value in inputs.items()}}
