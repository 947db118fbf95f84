package lib.workflow_images

import future.keywords.not

# The images that a job of GitHub Actions pushes.

# The name of the image, unless it contains variables that exist only in the step that builds it.
name(build) := build.image if {
	_is_portable(build.image)
} else := "FILL_IN_IMAGE"

# The name for a step in the job that builds the image.  Each job of a matrix runs it with its own digest.
name_in_each_job(job, build) := name({"image": build.matrix.image}) if {
	build.matrix.image != ""
} else := "FILL_IN_IMAGE" if {
	build.matrix

	# The names of one step can also differ only in their registry.
	count({regex.replace(other.image, `^.*/`, "") | some other in job.builds; other.at == build.at}) > 1
} else := name(build)

_is_portable(text) if {
	regex.match(`^[A-Za-z0-9_./:-]+$`, text)
} else if {
	known := regex.replace(text, `\$\{\{ (github|vars|inputs|matrix|needs|secrets|steps)\.[^{}]*\}\}`, "x")
	regex.match(`^([A-Za-z0-9_./:-]|\$\{?GITHUB_[A-Z_]+\}?)+$`, known)
}

# A deployment receives an image that no step pushes, and whose name has no registry or account.
is_local(job, image) if {
	job.publishes in {[], null}
	is_array(job.touches)
	true in {touch.unread | some touch in job.touches}
	regex.match(`^[a-z0-9._-]+$`, image)
}
