package lib.workloads_test

test_an_unknown_release_has_no_invented_name if {
	data.lib.workloads.title("Job", "release-name-migrate") == "Job `migrate`"
	data.lib.workloads.title("Deployment", "release-name") == "the Deployment of the Helm release"
}
