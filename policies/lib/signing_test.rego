package lib.signing_test

import future.keywords.not

_job := {
	"name": "build", "pipeline": "o/r#p", "product": "GitHub Actions", "signs": [],
	"builds": [{"image": "r/a", "pushes": true, "step": "push"}],
}

_provenance(fields, facts) := advice if {
	job := object.union(_job, fields)
	scope := {"production": {"repositories": []}, "builders": []}
	doc := object.union({"job": {"o/r#p/b": job}, "scope": scope}, facts)
	advice := data.lib.general_fixes.proof(job, "provenance") with input as doc
}

test_enterprise_server_needs_a_key if {
	facts := {"repository": {"o/r": {"remote": "git.example.com/o/r"}}}
	advice := _provenance({}, facts)
	contains(advice.fix, "generate-key-pair")
	signing := data.lib.general_fixes.proof(_job, "sign") with input as facts
	every example in [advice.example, signing.example] {
		contains(example, "--key env://")
		not contains(example, "id-token")
	}
}

test_a_signature_without_a_log_entry_is_repeated if {
	signs := [{"tool": "cosign", "key": "kms", "format": "bundle", "log_entry": "no"}]
	contains(_provenance({"signs": signs}, {}).example, "--use-signing-config=false --tlog-upload=false")
}

test_a_called_workflow_is_the_builder if {
	signs := [{"tool": "cosign", "key": "keyless", "subjects": ["o/ci/a.yml@refs/tags/*"]}]
	contains(_provenance({"name": "a/b", "signs": signs}, {}).example, `"id": "https://github.com/o/ci/a.yml"`)
	contains(_provenance({"name": "a/b"}, {}).example, "FILL_IN_BUILDER")
	contains(_provenance({"name": "a/b"}, {}).fix, "As the builder, fill in")
	not contains(_provenance({}, {}).fix, "As the builder")
	contains(_provenance({}, {"scope": {"builders": ["own"]}}).example, `"id": "own"`)
}
