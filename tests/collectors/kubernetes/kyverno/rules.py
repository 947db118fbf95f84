"""Rules that Kyverno accepts or rejects."""

MATCH = "match: {any: [{resources: {kinds: [Pod]}}]}"
KEYS = "attestors: [{entries: [{keys: {publicKeys: x}}]}]"
RULE = f"verifyImages: [{{imageReferences: ['*'], failureAction: Enforce, {KEYS}}}]"
RULES = [
    (f"{MATCH}, {RULE}", ""),
    (
        f"match: {{any: [{{resources: {{kinds: [Pod]}}}}], resources: {{namespaces: [prod]}}}}, {RULE}",
        "is combined with `any` or `all`",
    ),
    (
        f"match: {{all: [{{resources: {{kinds: [Pod]}}}}, {{resources: {{namespaces: [prod]}}}}]}}, {RULE}",
        "a filter in `match` has no `kinds`",
    ),
    (f"match: {{any: [{{resources: {{kinds: [Pod], selector: {{}}}}}}]}}, {RULE}", "a `selector` is empty"),
    (f"match: {{any: [{{resources: {{kinds: [Pod], namespaceSelector: {{}}}}}}]}}, {RULE}", ""),
    (f"match: {{any: [{{resources: {{kinds: ['*']}}}}]}}, {RULE}", "the kind `*`"),
    (f"match: {{any: [{{resources: {{kinds: ['*/Pod']}}}}]}}, {RULE}", ""),
    (
        f"match: {{any: [{{resources: {{kinds: [Pod]}}, subjects: [{{kind: User, name: x}}]}}]}}, {RULE}",
        "background: false",
    ),
    (f"{MATCH}, exclude: {{any: [{{clusterRoles: [x]}}]}}, {RULE}", "background: false"),
    (
        f"{MATCH}, exclude: {{any: [{{resources: {{namespaces: ['{{{{ request.namespace }}}}']}}}}]}}, {RULE}",
        "cannot contain variables",
    ),
    (
        f"{MATCH}, preconditions: {{all: [{{key: '{{{{ request.operation }}}}', operator: Equals, value: create}}]}}, {RULE}",
        "`create` is not a valid operation",
    ),
    (
        f"{MATCH}, preconditions: {{all: [{{key: a, operator: equals, value: a}}]}}, {RULE}",
        "`equals` is not a valid operator",
    ),
    (f"{MATCH}, preconditions: {{all: [{{key: a, value: a}}]}}, {RULE}", "has no key"),
    (f"{MATCH}, exclude: {{any: [{{resources: {{kinds: [Pod]}}}}]}}, {RULE}", "`exclude` repeats a filter of `match`"),
    ("match: {any: [{resources: {kinds: [Pod/status]}}]}, validate: {message: x}", "validates a subresource requires"),
    (f"{MATCH}", "has none of"),
    (f"{MATCH}, validate: {{message: x}}, {RULE}", "more than one of"),
]
"""Rules, and what is said of them: nothing if they are taken. tests/collectors/kubernetes/kyverno/test_kyverno.py asks Kyverno of each."""
