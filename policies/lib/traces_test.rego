package lib.traces_test

test_a_digest_from_a_tag_is_not_called_a_tag if {
	startswith(data.lib.traces.unsound({"kind": "tag", "text": "web@${DIGEST}"}), "the current digest of a tag")
	startswith(data.lib.traces.unsound({"kind": "tag", "text": "web:${TAG}"}), "a tag")
}
