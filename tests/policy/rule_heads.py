"""Make an undefined value in the head of a rule an error.

OPA omits such an entry. If it is the last one, the embedded engine omits all entries of this definition.
"""

import re

from auditor.policy.engine.embedded import open_embedded
from auditor.policy.lint import tree

HEAD = re.compile(rb"(?s)\w+(?= contains |\[)(\[.*?\])?(?: (?:contains|:=) (.*))? if ")
FINDING_CALL = re.compile(r"(?m)^\tfinding := (_\w+\(.*\))\n}")
"""Matches the call at the end of a rule in a long control. It stands for the head."""
CHECKED_CALL = r"\t_findings := [_each | _each := \1]\n\t1 % count(_findings) == 0\n\tfinding := _findings[0]\n}"


def require_defined_heads(modules):
    """Return modules in which a set or object rule divides by zero if its body is true and its head is undefined."""
    modules = {path: FINDING_CALL.sub(CHECKED_CALL, text) for path, text in modules.items()}
    trees = open_embedded().syntax({path: text for path, text in modules.items() if not path.endswith("_test.rego")})
    return modules | {path: _add_checks(tree.parse(path, modules[path], each)) for path, each in trees.items()}


def _add_checks(module):
    source = module.source
    for rule in reversed(module.rules):
        for body in rule.node.get("Spec", {}).get("bodies", [])[:1]:
            start, end = body["query"]["span"]["start"], body["query"]["span"]["end"]
            if head := HEAD.fullmatch(source, rule.start, start):
                values = b", ".join(filter(None, [(head[1] or b"").replace(b"][", b", "), head[2]]))
                check = b"1 %% count([1 | _head := [%s]]) == 0" % values
                inner = source[start + 1 : end - 1] if source[start : start + 1] == b"{" else source[start:end]
                source = b"%s{%s\n\t%s\n}%s" % (source[:start], inner, check, source[end:])
    return source.decode()
