package lib.releases_test

import future.keywords.not

_images := [[build, name] |
	some build in ["", "a", "b"]
	some name in ["", "$X", "o/a", "docker.io/O/a", "o/b"]
]

_job(build, name) := {
	"pipeline": "p",
	"scans": [{"subject": "image", "finds": "vulnerabilities", "target": target}],
	"signs": [{"image": name, "target": target}],
	"attests": [{"image": name, "target": target, "predicate_type": "https://cyclonedx.org/bom"}],
} if {
	kind := {true: "other", false: "build"}[build == ""]
	target := {"kind": kind, "job": build, "text": concat("@", [name, "$DIGEST"])}
}

_jobs := {concat(" ", image): _job(image[0], image[1]) | some image in _images}

_agrees(build, name) if {
	scanning := {id | some id, job in _jobs; data.lib.releases.scans(job, build, name)}
	signing := {id | some id, job in _jobs; data.lib.releases.signs(job, build, name)}
	attesting := {id | some id, job in _jobs; data.lib.releases.attests(job, build, name, "sbom")}
	data.lib.releases.proving("p", "scan", build, name) == scanning
	data.lib.releases.proving("p", "signature", build, name) == signing
	data.lib.releases.proving("p", "sbom", build, name) == attesting
}

_agreeing := [image | some image in _images; _agrees(image[0], image[1])]

test_the_index_of_proofs_agrees_with_a_comparison_of_each_job if {
	doc := {"job": _jobs}
	_agreeing == _images with input as doc
}

test_the_values_of_a_push_tell_a_local_image_from_a_pushed_one if {
	image := {"origin": "o/a#p/j", "name": "web"}
	local := {"o/a#p/j": {"publishes": [], "touches": [{"unread": true}]}}
	pushed := {"o/a#p/j": {"publishes": [{"tag": "web"}], "touches": []}}
	data.lib.releases.push_values(image) == ["local", "web"] with input as {"job": local}
	data.lib.releases.push_values(image) == ["pushed", "web"] with input as {"job": pushed}
}

test_a_tag_may_inherit_the_proofs_of_an_unread_workflow_that_gets_the_image if {
	source := {"kind": "tag", "job": "", "text": "r.io/app:abc"}
	publish := {"image": "r.io/app", "by": "promotion", "joined": false, "source": source}
	publication := {"id": "o/r#release/tag", "pipeline": "o/r#release", "publish": publish}
	job := {"pipeline": "o/r#build", "possible_images": ["r.io/app"], "attests": null, "signs": []}
	data.lib.releases.may_inherit(publication, "sbom") with input as {"job": {"o/r#build/image": job}}
	not data.lib.releases.may_inherit(publication, "signature") with input as {"job": {"o/r#build/image": job}}
}

test_an_expression_is_not_the_name_of_an_image if {
	data.lib.releases.describe_name("${{ env.IMAGE }}") == "the image in `${{ env.IMAGE }}`"
}
