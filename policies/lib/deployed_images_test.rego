package lib.deployed_images_test

import future.keywords.not

_at := {"source": "s1", "line": 1, "column": 1, "pointer": ""}

_document(jobs) := {
	"scope": {
		"production": {
			"namespaces": ["prod"], "environments": [],
			"clusters": [], "secrets": [], "repositories": [], "images": [],
		},
		"stage": {"namespaces": [], "environments": []},
	},
	"pipeline": {
		"o/r#build": {"at": _at, "name": "build", "starts": [{"cause": "push"}]},
		"o/r#ship": {"at": _at, "name": "ship", "starts": [{"cause": "manual"}]},
	},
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

test_an_image_that_the_deployment_builds_fails if {
	touch := object.union(_deploy("prod", "", ""), {"tool": "flyctl", "images": [], "builds_image": true})
	doc := _document({"o/r#ship/job": _job("o/r#ship", {"touches": [touch]})})
	signatures := data.controls.signatures.release_signs_digest.failures with input as doc
	sboms := data.controls.attestations.sbom_attested.failures with input as doc
	provenance := data.controls.attestations.provenance_attested.failures with input as doc
	{failure.message | some failure in ((signatures | sboms) | provenance)} == {
		"`flyctl` builds an image and deploys it without a signature.",
		"`flyctl` builds an image and deploys it without an attested SBOM.",
		"`flyctl` builds an image and deploys it without attested provenance.",
	}
}

_after_two_builds(tag) := {"o/r#ship/job": _job("o/r#ship", {
	"builds": [_build("r/web", "abc"), object.union(_build("r/demo", "qa"), {"at": {"line": 2}})],
	"touches": [_deploy("prod", "tag", tag)],
})}

test_an_image_with_a_tag_for_staging_counts_only_if_it_is_deployed if {
	_names(_after_two_builds("abc")) == {"r/web"}
	_names(_after_two_builds("qa")) == {"r/web", "r/demo"}
}

_after_staging(builds) := {image.job | some image in found} if {
	doc := _document({
		"o/r#ship/first": _job("o/r#ship", {
			"builds": [_build("r/web", "abc")], "touches": [_deploy("staging", "tag", "abc")],
		}),
		"o/r#ship/second": _job("o/r#ship", {
			"after": ["o/r#ship/first"], "builds": builds, "touches": [_deploy("prod", "tag", "abc")],
		}),
	})
	found := data.lib.deployed_images.images with input as doc
}

test_a_deployment_that_builds_the_image_again_does_not_run_that_of_staging if {
	_after_staging([_build("r/web", "abc")]) == {"o/r#ship/second"}
	_after_staging([_build("r/worker", "abc")]) == {"o/r#ship/first", "o/r#ship/second"}
	_after_staging([]) == {"o/r#ship/first"}
}

_promoted(key) := {
	"o/r#build/job": _job("o/r#build", {
		"builds": [_build("r/web", "abc"), _build("r/worker", "abc")],
		"touches": [_deploy("staging", "web.tag", "abc")],
	}),
	"o/r#ship/job": _job("o/r#ship", {"touches": [_deploy("prod", key, "$TAG")]}),
}

test_production_runs_the_images_that_staging_gets_with_the_same_setting if {
	_names(_promoted("web.tag")) == {"r/web", "r/worker"}
	_names(_promoted("other.tag")) == set()
}

_released(source) := {image.name | some image in found} if {
	publish := {
		"at": _at, "image": "r/web", "tag": "1.0.0", "tag_kind": "release", "by": "promotion",
		"source": {"kind": "tag", "text": source, "job": ""},
	}
	job := _job("o/r#ship", {"builds": [_build("r/web", "abc")], "publishes": [publish]})
	doc := _document({"o/r#ship/job": job})
	found := data.lib.releases.images with input as doc
}

test_a_new_tag_for_the_own_build_is_no_further_image if {
	_released("r/web:abc") == {"r/web"}
	"r/web:1.0.0" in _released("r/web:old")
}

_change := object.union(_deploy("prod", "", ""), {"verb": "change", "tool": "terraform", "images": []})

_changed(tag, images) := {"o/r#ship/job": _job("o/r#ship", {
	"builds": [_build("r/web", tag)], "touches": [_change], "images": images,
})}

test_any_change_of_production_releases_the_images_of_its_run if {
	_names(_changed("abc", [])) == {"r/web"}
	_names(_changed("qa", [])) == set()
	_names(_changed("abc", [{"role": "image", "name": "r/web"}])) == set()
}

test_a_pushed_image_of_an_unknown_builder_is_released if {
	publish := {"at": _at, "image": "r/web", "tag": "abc", "by": "build"}
	jobs := {"o/r#ship/job": _job("o/r#ship", {"publishes": [publish], "touches": [_change]})}
	_names(jobs) == {"r/web"}
}

test_the_image_of_a_pull_request_may_be_released if {
	starts := {"pipeline": {"o/r#build": {"starts": [{"cause": "pull_request"}]}}}
	doc := object.union(_document(_promoted("web.tag")), starts)
	found := data.lib.deployed_images.images with input as doc
	{image.absent | some image in found} == {["unread origins"]}
}

test_the_only_known_image_is_not_meant_if_an_unread_job_can_push_another if {
	jobs := object.union(_promoted("tag"), {"o/r#build/job": {"builds": [_build("r/web", "abc")]}})
	_names(jobs) == {"r/web"}
	_names(object.union(jobs, {"o/r#ship/unread": _job("o/r#ship", {"publishes": null})})) == set()
}

test_the_server_builds_the_image_of_a_remote_command if {
	touch := object.union(_deploy("prod", "", ""), {"tool": "ssh", "images": [], "builds_image": true})
	doc := _document({"o/r#ship/job": _job("o/r#ship", {"touches": [touch]})})
	found := data.lib.deployed_images.built_by_tools with input as doc
	{image.text | some image in found} == {"The server builds an image and deploys it"}
}

_loaded(builds) := {
	"o/r#ship/make": _job("o/r#ship", {"builds": builds}),
	"o/r#ship/job": _job("o/r#ship", {
		"after": ["o/r#ship/make"], "touches": [_change],
		"publishes": [{"at": _at, "image": "$IMAGE", "tag": "", "by": "build"}],
	}),
}

_passed_on(kind, builds) := object.union(_loaded(builds), {"o/r#ship/job": {"publishes": [{
	"at": _at, "image": "r/api", "tag": "latest", "by": "promotion",
	"source": {"kind": kind, "text": "api", "job": "o/r#ship/make"},
}]}})

test_a_loaded_image_is_released_although_its_build_is_not_listed if {
	_names(_passed_on("build", [])) == {"r/api"}
	_names(_passed_on("tag", [])) == set()
	_names(_passed_on("build", [_build("r/web", "abc")])) == {"r/web"}
}

test_a_loaded_image_is_released_although_its_builder_pushes_another if {
	pushed := _build("r/web", "abc")
	_names(_loaded([pushed, object.union(_build("api", "abc"), {"pushes": false})])) == {"r/web", "$IMAGE"}
	_names(_loaded([pushed])) == {"r/web"}
}

_versioned(by) := {image.name | some image in found} if {
	publish := {
		"at": _at, "image": "r/web", "tag": "1.0.0", "tag_kind": "release", "by": by,
		"source": {"kind": "tag", "text": "$IMAGE", "job": ""},
	}
	jobs := _loaded([object.union(_build("web", "abc"), {"pushes": false})])
	doc := _document(object.union(jobs, {"o/r#ship/job": {"publishes": [publish]}}))
	found := data.lib.releases.images with input as doc
}

test_a_loaded_image_with_a_version_is_listed_once if {
	_versioned("build") == {"r/web"}
	_versioned("promotion") == {"r/web:1.0.0"}
}

_unconnected(touch) := {[image.image, image.absent] | some image in found} if {
	doc := _document({
		"o/r#build/job": _job("o/r#build", {"builds": [_build("r/web", "abc"), _build("r/worker", "abc")]}),
		"o/r#ship/job": _job("o/r#ship", {"touches": [touch]}),
	})
	found := data.lib.deployed_images.images with input as doc
}

test_a_deployment_that_names_no_image_may_run_any_of_its_repository if {
	touch := _deploy("prod", "tag", "$TAG")
	_unconnected(touch) == {["r/web", ["unread origins"]], ["r/worker", ["unread origins"]]}
	_unconnected(object.union(touch, {"builds_image": true})) == set()
}

test_the_fix_for_the_cdk_names_no_option if {
	touch := object.union(_deploy("prod", "", ""), {"tool": "cdk", "images": [], "builds_image": true})
	doc := _document({"o/r#ship/job": _job("o/r#ship", {"touches": [touch]})})
	some image in data.lib.deployed_images.built_by_tools with input as doc
	contains(image.fix, "instead of the Dockerfile")
}

test_docker_hub_has_several_names if {
	not data.lib.releases.other_image("index.docker.io/Acme/web", "acme/web")
	data.lib.releases.other_image("docker.io/acme/web", "ghcr.io/acme/web")
}

test_the_server_loads_an_archive if {
	touch := object.union(_deploy("prod", "", ""), {"tool": "ssh", "command": "load", "builds_image": true})
	doc := _document({"o/r#ship/job": _job("o/r#ship", {"touches": [touch]})})
	found := data.lib.deployed_images.built_by_tools with input as doc
	{image.text | some image in found} == {"The server loads an image from an archive and deploys it"}
}

test_production_pulls_the_literal_tag_of_another_pipeline if {
	_names({
		"o/r#build/job": _job("o/r#build", {"builds": [_build("r/web", "latest"), _build("r/cli", "latest")]}),
		"o/r#ship/job": _job("o/r#ship", {"touches": [_deploy("prod", "image", "r/web:latest")]}),
	}) == {"r/web"}
}

_pushing_in(environment, tag) := _job("o/r#build", {
	"environment": environment, "builds": [_build("r/web", tag)], "publishes": [{"tag": tag}],
})

test_the_build_of_another_environment_is_not_deployed if {
	doc := _document({
		"o/r#build/a": _pushing_in("qa", "a"),
		"o/r#build/b": _pushing_in("live", "b"),
		"o/r#ship/job": _job("o/r#ship", {"touches": [_deploy("prod", "image", "r/web:b")]}),
	})
	found := data.lib.deployed_images.images with input as doc
	{image.job | some image in found} == {"o/r#build/b"}
}

_count_with(settings) := count(found) if {
	scope := {"production": object.union({"environments": ["prod"]}, settings)}
	doc := object.union(_document({"o/r#build/a (prod)": _pushing_in("prod", "a")}), {"scope": scope})
	found := data.lib.deployed_images.images with input as doc
}

test_the_environment_of_an_excluded_job_does_not_count if {
	_count_with({}) == 1
	_count_with({"excluded_jobs": ["build/a"]}) == 0
	_count_with({"excluded_jobs": ["build/*"], "jobs": ["build/a"]}) == 1
}

_promotion_doubts(target, proof) := doubts if {
	sign := {"image": "r/web", "target": {"kind": "build", "job": "o/r#build/job"}}
	publish := {
		"at": _at, "image": target, "tag": "v1", "tag_kind": "release", "by": "promotion",
		"source": {"kind": "tag", "text": "r/web@$DIGEST"},
	}
	doc := _document({
		"o/r#build/job": _job("o/r#build", {"builds": [_build("r/web", "a")], "signs": [sign]}),
		"o/r#ship/job": _job("o/r#ship", {"publishes": [publish]}),
	})
	some image in data.lib.releases.images with input as doc
	doubts := data.lib.releases.unread(image, proof) with input as doc
}

test_a_new_tag_can_have_the_signature_of_another_pipeline if {
	_promotion_doubts("r/web", "signature") == ["unread origins"]
	_promotion_doubts("r/web", "sbom") == []
	_promotion_doubts("other/web", "signature") == []
}

test_the_build_for_another_stage_is_no_possible_release if {
	builds := [_build("ghcr.io/o/shop", "1")]
	doc := _document({
		"o/r#build/dev": _job("o/r#build", {"name": "dev", "builds": builds}),
		"o/r#build/prod": _job("o/r#build", {"name": "prod", "builds": builds}),
		"o/r#ship/job": _job("o/r#ship", {"touches": [object.union(_deploy("prod", "", ""), {
			"tool": "ssh", "platform": "other", "images": [],
		})]}),
	})
	found := data.lib.deployed_images.images with input as doc
	{image.job | some image in found} == {"o/r#build/prod"}
}

_digest_messages(touch, starts) := {failure.message | some failure in found} if {
	jobs := {
		"o/r#build/job": _job("o/r#build", {"builds": [_build("r/a", "latest")]}),
		"o/r#ship/job": _job("o/r#ship", {"touches": [object.union(_deploy("prod", "", ""), touch)]}),
	}
	doc := object.union(_document(jobs), {"pipeline": {"o/r#ship": {"starts": starts}}})
	found := data.controls.digests.deploy_by_digest.failures with input as doc
}

test_a_hidden_deployment_of_the_same_event_may_run_the_image if {
	push := [{"cause": "push"}]
	hook := {"tool": "curl", "platform": "other", "images": []}
	count(_digest_messages(hook, push)) == 1
	count(_digest_messages(hook, [{"cause": "manual"}])) == 0
	count(_digest_messages(object.union(hook, {"tool": "ssh", "waits": "unknown"}), push)) == 1
	count(_digest_messages(object.union(hook, {"tool": "ssh", "waits": ""}), push)) == 0
	count(_digest_messages({"tool": "zork", "unread": true, "images": []}, push)) == 1
}

test_a_task_runs_its_image_by_tag if {
	count(_digest_messages({"tool": "aws", "verb": "change", "platform": "task"}, [])) == 1
	count(_digest_messages({"tool": "aws", "verb": "change"}, [])) == 0
}

test_a_released_image_from_an_archive_is_listed_once if {
	_released_names([]) == ["r/app"]
	_released_names([{"verb": "change", "tool": "ssh", "production": "named"}]) == ["r/app"]
}

_released_names(touches) := [image.name | some image in images] if {
	publish := {"by": "build", "image": "r/app", "tag_kind": "release", "at": data.lib.sample_test.at}
	job := {"pipeline": "o/r#cd", "builds": [], "publishes": [publish], "after": [], "touches": touches}
	doc := {
		"scope": data.lib.sample_test.sound.scope,
		"pipeline": {"o/r#cd": {"starts": []}}, "job": {"o/r#cd/push": job},
	}
	images := data.lib.releases.images with input as doc
}

_hidden_after(name) := count(found) if {
	touch := {"verb": "deploy", "tool": "zork", "unread": true, "images": [], "production": "named", "at": {}}
	jobs := {"a": {"name": name, "publishes": []}, "b": {"name": "b", "after": ["a"], "touches": [touch]}}
	doc := {"job": jobs, "scope": data.lib.sample_test.sound.scope}
	found := data.lib.deployed_images.hidden with input as doc
}

test_an_unread_command_may_deploy_the_image_of_an_unread_build if {
	_hidden_after("buildImage") == 1
	_hidden_after("lint") == 0
}

test_an_unread_command_may_deploy_the_unread_push_of_another_pipeline if {
	touch := object.union(_deploy("prod", "", ""), {"tool": "zork", "unread": true, "images": []})
	doc := _document({
		"o/r#build/job": _job("o/r#build", {"publishes": null}),
		"o/r#ship/job": _job("o/r#ship", {"touches": [touch]}),
	})
	count(data.lib.deployed_images.hidden) == 1 with input as doc
}

_names_with(text) := _names({
	"o/r#build/job": _job("o/r#build", {"builds": [_build("r/a", "1"), _build("r/b", "1")]}),
	"o/r#ship/job": _job("o/r#ship", {"touches": [_deploy("prod", "", "r/a:1"), _deploy("prod", "", text)]}),
})

test_a_variable_name_stands_for_the_other_images_of_a_step if {
	_names_with("r/${NAME}:1") == {"r/a", "r/b"}
	_names_with("other/${NAME}:1") == {"r/a"}
}

test_the_image_of_a_staging_job_is_not_meant_if_an_unread_job_can_push_another if {
	staging := {
		"name": "staging", "pipeline": "o/r#a", "publishes": [], "touches": [{"verb": "deploy"}],
		"builds": [{"image": "r/web", "at": 1, "pushes": true}],
	}
	doc := {"job": {"o/r#a/staging": staging, "o/r#b/build": {"pipeline": "o/r#b", "publishes": null}}}
	own := {{"job": "o/r#a/staging", "pipeline": "o/r#a", "image": "r/web", "at": 1}}
	deployment := {"touch": {"images": []}}
	found := data.lib.deployed_images._with_production_twin(own, deployment, "o/r") with input as doc
	found == own
}

test_mutable_tags_of_production_are_final if {
	image := data.lib.sample_test.image
	pushed := [data.lib.sample_test.publish(tag, "moving", "build") | some tag in ["latest", "main", "edge"]]
	doc := _document({"o/r#build/job": _job("o/r#build", {
		"builds": [_build(image, "main")], "publishes": pushed,
		"touches": [_deploy("prod", "image", concat(":", [image, "main"]))],
	})})
	found := data.lib.releases.final_tags with input as doc
	{each.publish.tag | some each in found} == {"latest", "main"}
}

_final_tags(traces) := {each.publish.tag | some each in found} if {
	doc := _document({"o/r#build/job": _job("o/r#build", {
		"builds": [_build(data.lib.sample_test.image, "latest")],
		"publishes": [data.lib.sample_test.publish("latest", "moving", "build")],
		"touches": [object.union(_deploy("prod", "", ""), {"images": images}) |
			some trace in traces
			images := [{"form": "reference", "why": "", "trace": trace}]
		],
	})})
	found := data.lib.releases.final_tags with input as doc
}

test_a_mutable_tag_is_not_final_if_production_uses_only_digests if {
	built := {"kind": "build", "job": "o/r#build/job", "text": "$DIGEST"}
	_final_tags([built]) == set()
	_final_tags([{"kind": "input", "text": "$IMAGE@$DIGEST"}]) == set()
	_final_tags([built, {"kind": "tag", "text": "redis:7"}]) == set()
	_final_tags([built, {"kind": "tag", "text": "$IMAGE"}]) == {"latest"}
}

_stages_for(tag) := {doc.job[image.job].environment | some image in found} if {
	builders := {concat("/", ["o/r#build", stage]): _job("o/r#build", {
		"environment": stage, "builds": [_build("ghcr.io/o/app", "$SHA")],
		"publishes": [{"tag": concat("-", [stage, "latest"])}],
	}) |
		some stage in ["production", "staging"]
	}
	touch := _deploy("prod", "image", concat(":", ["$REGISTRY/app", tag]))
	doc := _document(object.union(builders, {"o/r#ship/job": _job("o/r#ship", {"touches": [touch]})}))
	found := data.lib.deployed_images.images with input as doc
}

test_a_variable_selects_the_tag_of_production if {
	_stages_for("${STAGE}-latest") == {"production"}
	every tag in ["${TAG}", "${TAG}-arm", "staging-latest"] { "staging" in _stages_for(tag) }
}

test_a_production_tag_is_not_final_if_production_names_the_commit if {
	every tag, expected in {"$SHA": set(), "prod": {"prod"}, "$TAG": {"prod"}} {
		doc := _document({"o/r#build/job": _job("o/r#build", {
			"builds": [_build(data.lib.sample_test.image, "prod")],
			"publishes": [
				data.lib.sample_test.publish("prod", "moving", "build"),
				data.lib.sample_test.publish("$SHA", "commit", "build"),
			],
			"touches": [_deploy("prod", "image", concat(":", [data.lib.sample_test.image, tag]))],
		})})
		found := data.lib.releases.final_tags with input as doc
		{each.publish.tag | some each in found} == expected
	}
}

test_a_restart_can_pull_another_tag if {
	reference := concat(":", [data.lib.sample_test.image, "$SHA"])
	deploy := _deploy("prod", "image", reference)
	restart := object.union(deploy, {"tool": "kubectl", "verb": "change", "images": []})
	doc := _document({"o/r#build/job": _job("o/r#build", {"touches": [deploy, restart]})})
	name := data.lib.sample_test.image
	not data.lib.deployed_images.uses_only("o/r#build/job", name, {reference}) with input as doc
}

test_a_tag_exists_before_the_run_unless_the_run_builds_the_image if {
	copy := {"id": "o/r#ship/job", "publish": {"source": {"kind": "tag", "text": "r/web:main"}}}
	other := _document({copy.id: _job("o/r#ship", {"builds": [_build("r/api", "main")]})})
	same := _document({copy.id: _job("o/r#ship", {"builds": [_build("r/web", "main")]})})
	data.lib.releases._copies_existing(copy, "r/web") with input as other
	not data.lib.releases._copies_existing(copy, "r/web") with input as same
}
