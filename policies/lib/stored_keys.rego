package lib.stored_keys

import future.keywords.not

# How a workflow of GitHub Actions replaces a stored key, for the platforms in
# auditor/analysis/vocabulary/secrets.yaml.

fix(key) := sprintf("%v Then revoke the key in `%v`.", [_logins[key.platform], key.name]) if {
	_logins[key.platform]
} else := sprintf("%v The key is still stored, so %v", [_limits[key.platform], _remaining]) if {
	key.platform in {"cloudflare", "dispatch", "fly", "heroku", "netlify", "vercel"}
} else := sprintf("%v If a stored key remains, %v", [object.get(_limits, key.platform, _other), _remaining])

# The fix with the text to paste.
advice(id, job, key) := {
	"fix": concat(" ", [fix(key), "The login is in the called workflow."]), "example": "",
} if {
	data.lib.github_actions.is_call(job)
} else := {"fix": fix({"name": key.name, "platform": "dispatch"}), "example": ""} if {
	key.at in {dispatch.at | some dispatch in job.dispatches}
} else := {"fix": fix({"name": key.name, "platform": "other repository"}), "example": ""} if {
	key.platform == "github"
	some touch in job.touches
	touch.at == key.at
	target := lower(touch.commits[0].repository)
	not target in {"", lower(data.lib.scope.repository_of(id))}
} else := {
	"fix": concat("", [
		_logins[key.platform], " ", _trust(id, job),
		" The `permissions` of a job replace those of its workflow, so list all that the job needs.",
		{true: " The calling job needs the same permissions.", false: ""}[contains(split(name, " (")[0], "/")],
		sprintf(" Replace each `FILL_IN_` placeholder. Then remove `%v` from the workflow", [key.name]),
		", and revoke the key.",
	]),
	"example": sprintf("jobs:\n  %v:\n    permissions:%v\n    steps: # replace the current login%v", [
		data.lib.github_actions.job_key(name), _permissions(job), step,
	]),
} if {
	data.lib.ci.is_github(job)
	step := _steps[key.platform]
	name := data.lib.fixes.name(id)
} else := {"fix": fix(key), "example": ""}

_trust(id, job) := sprintf("Trust only the subject `%v`.%v", [subject, note]) if {
	note := data.lib.oidc.unread_format(id, job)
	is_string(job.environment)
	regex.match(`^[0-9A-Za-z_ .-]+$`, job.environment)
	subject := data.lib.oidc.subject(id, job, job.environment)
} else := sprintf("Trust only the subject `%v`, and run the job in that environment.%v", [
	data.lib.oidc.subject(id, job, "FILL_IN_NAME"), data.lib.oidc.unread_format(id, job),
])

# Permissions of a job replace those of its workflow, so they must repeat them.
_permissions(job) := " write-all" if {
	"*" in job.token_writes
} else := concat("", array.concat([" # and any others"], [sprintf("\n      %v: %v", [scope, access]) |
	some scope in sort(writes | {"contents"})
	access := {true: "write", false: "read"}[scope in writes]
])) if {
	existing := {scope | some scope in job.token_writes; scope != "default"}
	packages := {"packages" |
		"default" in job.token_writes
		is_array(job.publishes)
		some publish in job.publishes
		startswith(publish.image, "ghcr.io/")
	}
	writes := (existing | packages) | {"id-token"}
}

_steps := {
	"aws": `
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c # v6.2.3
        with:
          role-to-assume: arn:aws:iam::FILL_IN_NUMBER:role/FILL_IN_NAME
          aws-region: FILL_IN_NAME`,
	"azure": `
      - uses: azure/login@f5d393ae46f8fde4be8b75f32e3fc50e654ad0ca # v3.0.1
        with:
          client-id: FILL_IN_ID
          tenant-id: FILL_IN_ID
          subscription-id: FILL_IN_ID`,
	"gcp": `
      - uses: google-github-actions/auth@7c6bc770dae815cd3e89ee6cdf493a5fab2cc093 # v3.0.0
        with:
          workload_identity_provider: FILL_IN_NAME # the full name, which starts with projects/
          service_account: FILL_IN_NAME@FILL_IN_ID.iam.gserviceaccount.com`,
}

_login(setup, name) := sprintf("%v, and log in with `%v`. Add %v.", [
	setup, name, "`id-token: write` to the job's `permissions`, and keep others, such as `contents: read`",
])

# Platforms that accept the OIDC tokens of GitHub.
_logins := {
	"aws": _login("Create an IAM role that trusts this job", "role-to-assume"),
	"azure": _login("Create a federated credential in Azure for this job", "client-id"),
	"azure storage": concat(" ", [
		"Log in to Azure with OIDC, give this identity a role such as Storage Blob Data Contributor, and run",
		"`az storage` with `--auth-mode login`.",
	]),
	"database": concat(" ", [
		"Log in to your cloud with OIDC, and use a short-lived token as the database password:",
		"`aws rds generate-db-auth-token`, `gcloud sql generate-login-token` or",
		"`az account get-access-token --resource-type oss-rdbms`. Other databases need a job inside production.",
	]),
	"gcp": _login("Set up Workload Identity Federation for this job", "workload_identity_provider"),
	"kubernetes": concat(" ", [
		"Set `id-token: write`, log in to the cloud of the cluster with an OIDC role, and request the kubeconfig",
		"there. For a cluster that you operate, add GitHub as an OIDC issuer of the API server.",
	]),
}

# How to limit the keys of other platforms.
_limits := {
	"cloudflare": "Use a Cloudflare API token that expires and has only the permissions to deploy.",
	"dispatch": "Use a GitHub App or an expiring token, limited to the repository that receives the dispatch.",
	"fly": "Use a token that expires and can deploy only this app: `fly tokens create deploy --expiry 720h`.",
	"github": concat(" ", [
		"In the same repository, push with `GITHUB_TOKEN` and `contents: write`. In another repository, open a",
		"pull request that needs a review.",
	]),
	"heroku": "Use a token that expires: `heroku authorizations:create --expires-in 2592000`.",
	"netlify": "Use a Netlify token with an expiration date, of a user who can access only this site.",
	"other repository": "Change the other repository only by pull requests, and require a review there.",
	"registry": concat(" ", [
		"Log in to the registry with an OIDC role, or with `GITHUB_TOKEN` for `ghcr.io`. Otherwise, use a token",
		"that expires and can push only this image.",
	]),
	"ssh": concat(" ", [
		"Use short-lived SSH certificates, or a tunnel that accepts OIDC tokens. Otherwise, use a key only for",
		"this deployment, and limit it with `restrict` in `authorized_keys`.",
	]),
	"vercel": "Use a Vercel token with an expiration date and the smallest scope.",
}

_other := concat(" ", [
	"If the platform accepts OIDC tokens, set `id-token: write` and log in with such a token.",
	"Otherwise, use a key that expires and can only deploy this service.",
])

_remaining := "keep it only in the production environment, and add a waiver for this finding."
