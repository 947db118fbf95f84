package lib.credentials

# The secrets and roles of a job with which this or another job changes production.
of(job) := credentials if {
	credentials := job.production_credentials
	is_array(credentials)
} else := []

# What could show that the job receives another value with the same name.
undecided(credential) := ["job.production_credentials.same" | credential.same == null]

# A credential in a message: "the role `deploy`".
title(credential) := sprintf("the %v `%v`", [credential.kind, credential.name])

# A sentence that shows why a credential counts as a production credential; "" for the job that uses it.
origin(id, credential) := "" if {
	credential.used_by == id
} else := sprintf(" Production job `%v` has the same credential.", [
	regex.replace(credential.used_by, `^[^#]*#`, ""),
])

# How to take a credential from a job.
withhold(id, job, credential) := concat(" ", [
	sprintf("Give job `%v` a separate role that cannot change production.", [data.lib.pipelines.name(id)]),
	sprintf("In the trust policy of `%v`, accept only production jobs.", [credential.name]),
]) if {
	credential.kind == "role"
} else := sprintf("In job `%v`, replace %v with the secrets that it needs.", [
	data.lib.fixes.name(id), _all[credential.through],
]) if {
	_all[credential.through]
} else := sprintf("Move `%v` from `env` of the workflow to `env` of the step that deploys. %v", [
	credential.name, _store,
]) if {
	credential.through == "workflow"
	_workflow(credential.used_by) == _workflow(id)
} else := sprintf("In `env` of this workflow, replace `%v` with a value that cannot change production. %v", [
	credential.name, _store,
]) if {
	credential.through == "workflow"
} else := sprintf("In job `%v`, replace `%v` with a secret that cannot change production. %v %v", [
	data.lib.fixes.name(id), credential.name, "Remove it if the job does not need it.", _store,
]) if {
	data.lib.ci.is_github(job)
} else := data.lib.ci.withhold_secret(id, job, credential.name)

# The workflow file in the ID of a job.
_workflow(id) := regex.replace(id, `(#[^ /]*).*$`, "$1")

_all := {"context": "`toJSON(secrets)`", "inherit": "`secrets: inherit`"}

_store := "Store the production value only as a secret of the production environment."
