"""The actions in the catalog."""

from pathlib import Path

from auditor.analysis.tools import loading
from auditor.collectors.github_actions.known_actions import has_handler
from auditor.readers.text.word_lists import parse_table

_TEXTS = [text for path in loading.list_files() if b"\nactions:" in (text := Path(path).read_bytes())]
_KEYS = [name for text in _TEXTS for key in parse_table(text)["actions"] for name in loading.split_key(key)]
RULES = {key: loading.find_action(key)[0].actions[key] for key in sorted(_KEYS)}
"""Key of `actions` -> its rows."""
ACTIONS = list(filter(has_handler, RULES))
"""The keys of the actions that have an effect."""
