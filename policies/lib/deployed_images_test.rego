package lib.deployed_images_test

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_document(jobs) := {
	"scope": {
		"production": {
			"namespaces": ["prod"], "environments": [],
			"clusters": [], "secrets": [], "repositories": [], "images": [],
		},
		"stage": {"namespaces": [], "environments": []},
	},
	"pipeline": {"o/r#ship": {"at": _at, "name": "ship", "starts": [{"cause": "manual"}]}},
	"job": jobs,
}

_job(pipeline, fields) := object.union(
	{
		"at": _at, "name": "job", "pipeline": pipeline, "after": [], "gates": [],
		"builds": [], "publishes": [], "touches": [], "signs": [], "attests": [],
	},
	fields,
)

_build(image, tag) := {"at": _at, "image": image, "tags": [tag], "pushes": true, "digest_output": ""}

_deploy(namespace, key, tag) := {
	"at": _at, "verb": "deploy", "tool": "helm", "namespace": namespace,
	"environment": "", "cluster": "", "credential": "",
	"images": [{"at": _at, "key": key, "form": "tag", "trace": {"kind": "tag", "text": tag}}],
}

_names(jobs) := {image.image | some image in found} if {
	doc := _document(jobs)
	found := data.lib.deployed_images.images with input as doc
}

_after_two_builds(tag) := {"o/r#ship/job": _job("o/r#ship", {
	"builds": [_build("r/web", "abc"), object.union(_build("r/demo", "qa"), {"at": {"line": 2}})],
	"touches": [_deploy("prod", "tag", tag)],
})}

test_an_image_with_a_tag_for_staging_counts_only_if_it_is_deployed if {
	_names(_after_two_builds("abc")) == {"r/web"}
	_names(_after_two_builds("qa")) == {"r/web", "r/demo"}
}
