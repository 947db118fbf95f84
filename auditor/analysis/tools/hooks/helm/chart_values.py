"""Determine whether and how the templates of a chart use a value that a deployment sets."""

import re

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.file_text import candidate_paths
from auditor.words import clip

MAX_TEMPLATES = 200
MAX_TOTAL = 2 * 1024 * 1024
_WHOLE = re.compile(
    r"toYaml\s{1,20}\.Values\s|range[^}]{0,200}\.Values\s{0,20}\}\}"
    r"|(?:index|get|dig|tpl|fromYaml|fromJson)\b|\$?\.Values\s{0,20}[|)]|\.Values\s*-?\}\}"
)
_IMAGE_END = re.compile(
    r"""(?<![\w.-])image: ++["']?+([^\n]{0,300}?)\{\{([^{}\n]{1,300})\}\}["']?[ \t\r]*(?:#.*)?$""", re.MULTILINE
)
"""Matches an image that ends with an action: the text before the action, and the action."""
_FORMATTED_TAG = re.compile(r'[- ]*printf "[^"]*:%[sv]"')
_VALUE = re.compile(r"\.Values\.([\w.]+)")
_PACKAGE = re.compile(r"(?:[^:]*/)?([\w-]+?)-v?(?:\d+\.|[$*])[^/]*\.tgz")
_WORD = re.compile(r"[A-Za-z0-9_-]+")


def unused_value(chart: str, key: str, context: JobContext) -> str:
    """Return a message if the chart does not use the value at a dotted path. Returns "" if it does, or if this is
    unknown. Raises Unreadable."""
    cache_key = f"{context.actions.current.get('folder', '')}|{chart}"
    if cache_key not in context.workspace.template_words:
        context.workspace.template_words[cache_key] = _template_words(chart, context)
    words = context.workspace.template_words[cache_key]
    if words is None:
        return ""
    for key_part in re.sub(r"\[\d+\]", "", key).split("."):
        if key_part and key_part not in words:
            return f"the chart {chart[:120]} does not use the value `{clip(key_part)}`"
    return ""


def find_image_values(chart: str, context: JobContext) -> dict[str, str]:
    """Return the values that the templates of a chart use in `image:`, each with its part: `tag`, `digest` or `image`
    for the whole reference. Raises Unreadable."""
    folder = find_folder(chart, context) or _find_packaged_folder(chart, context)
    parts: dict[str, str] = {}
    for text in read_templates(folder, context) if folder is not None else ():
        for before, action in _IMAGE_END.findall(text):
            is_tag = before.endswith(":") or _FORMATTED_TAG.match(action)
            part = "digest" if before.endswith(("@", "@sha256:")) else "tag" if is_tag else "" if before else "image"
            keys = _VALUE.findall(action)
            parts |= dict.fromkeys(keys[-1:] if "printf" in action else keys, part) if part else {}
    return parts


def list_images(chart: str, context: JobContext) -> list[str]:
    """Return the text after each `image:` in the templates of a chart. Raises Unreadable."""
    folder = find_folder(chart, context)
    texts = read_templates(folder, context) if folder is not None else []
    return [line.partition(" image:")[2] for text in texts for line in text.splitlines() if " image:" in line]


def find_folder(chart: str, context: JobContext) -> str | None:
    """Return the folder of a chart, None if it is not in the repository."""
    if not chart or "$" in chart or "://" in chart:
        return None
    folders = (path.rstrip("/") for path in candidate_paths(chart, context))
    return next((path for path in folders if context.workspace.text(f"{path}/Chart.yaml", {}) is not None), None)


def _find_packaged_folder(chart: str, context: JobContext) -> str | None:
    """Return the only folder of a chart after which a package such as `shop-1.0.0.tgz` is named."""
    if (package := _PACKAGE.fullmatch(chart)) is None:
        return None
    paths = [path for path in context.workspace.all_files() if f"/{path}".endswith(f"/{package[1]}/Chart.yaml")]
    return paths[0].rpartition("/")[0] if len(paths) == 1 else None


def read_templates(folder: str, context: JobContext) -> list[str]:
    """Return the templates of a chart, or none if they exceed the limits."""
    files = context.workspace.files(f"{folder}/templates")
    if not files or len(files) > MAX_TEMPLATES:
        return []
    texts = [context.workspace.text(f"{folder}/templates/{path}", {}) or "" for path in files]
    return texts if sum(map(len, texts)) <= MAX_TOTAL else []


def _template_words(chart: str, context: JobContext) -> frozenset[str] | None:
    """Return all words in the templates of a chart. Returns None if the chart is not in the repository, has
    dependencies, or passes all its values on."""
    name = find_folder(chart, context)
    if name is None:
        return None
    if "dependencies:" in (context.workspace.text(f"{name}/Chart.yaml", {}) or "") or any(
        context.workspace.path(f"{name}/{entry}") for entry in ("charts", "requirements.yaml")
    ):
        return None
    texts = read_templates(name, context)
    if not texts or any(_WHOLE.search(text) for text in texts):
        return None
    words = [word for text in texts for word in _WORD.findall(text)]
    return frozenset(part for word in words for part in (word, *word.split("-")))
