package lib.stages

import future.keywords.not

# The usual names of environments other than production, in lowercase.

_names := {
	"dev", "develop", "development", "preprod", "preview", "qa", "sandbox", "stage", "staging", "stg", "test",
	"uat",
}

is_name(name) if name in _names

# A tag such as `qa` or `qa-latest`.
is_tag(tag) if {
	is_string(tag)
	is_name(split(tag, "-")[0])
}

# In a longer name, `stage` and `test` can also be a part of a pipeline.
is_mentioned(text) if {
	some word in regex.split(`[^a-z]+`, text)
	is_name(word)
	not word in {"stage", "test"}
}

# A name that mentions another environment, and not production. Only whole words count, as in `stages.py`.
is_other(name) if {
	text := lower(regex.replace(name, `([a-z])([A-Z])`, "$1 $2"))
	words := regex.replace(text, `(^|[^a-z])(no|non|not|pre)[^a-z]*(prd|production|prod)`, " preprod")
	is_mentioned(words)
	not regex.match(`(^|[^a-z])(live|mainnet|prd|prod|production)($|[^a-z])`, words)
}
