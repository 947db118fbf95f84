package lib.workflow_rollbacks

# Steps of GitHub Actions after a deployment, with the commands of its tool.

# A smoke test, and a rollback if it fails.
smoke_steps(job, touch) := sprintf(
	`jobs:
  %v:
    steps: # after the deployment
      - id: smoke-test
        run: curl -fsS --retry 5 --retry-all-errors https://FILL_IN_HOST/
      - if: failure() && steps.smoke-test.outcome == 'failure'
        run: %v%v`,
	[data.lib.github_actions.job_key(job.name), _rollback(touch), _login(touch)],
)

_rollback(touch) := sprintf("helm rollback %v%v --wait", [_name(touch), _namespace(touch)]) if {
	touch.tool == "helm"
} else := sprintf("kubectl rollout undo deployment/%v%v", [_name(touch), _namespace(touch)]) if {
	touch.tool == "kubectl"
} else := sprintf("%v # with the options that select the application", [_hosts[touch.tool].command]) if {
	_hosts[touch.tool]
} else := sprintf("FILL_IN_COMMAND # deploy the previous version with %v", [touch.tool])

# The key of a host is usually only in `env` or `with` of the step that deploys.
_login(touch) := sprintf("\n        env:\n          %v: ${{ secrets.%v }}", [variable, keys[0]]) if {
	variable := _hosts[touch.tool].variable
	keys := [key.name | some key in touch.access; key.kind == "key"]
	count(keys) > 0
} else := ""

_fly := {
	"command": `flyctl deploy --image "$(flyctl releases --json | jq -er '.[1].ImageRef')"`,
	"variable": "FLY_API_TOKEN",
}

_hosts := {
	"fly": _fly,
	"flyctl": _fly,
	"heroku": {"command": "heroku releases:rollback", "variable": "HEROKU_API_KEY"},
	"vercel": {"command": "npx vercel rollback --yes", "variable": "VERCEL_TOKEN"},
	"wrangler": {"command": "npx wrangler rollback --yes", "variable": "CLOUDFLARE_API_TOKEN"},
}

# A command that waits for a Deployment.
kubectl_watch_step(job, touch) := _step(job, sprintf("kubectl rollout status deployment/%v%v", [
	_name(touch), _namespace(touch),
]))

# A command that waits for an Argo Rollout.
watch_step(job, touch, rollout) := _step(job, sprintf("kubectl argo rollouts status %v%v", [
	rollout, _namespace(touch),
]))

_step(job, command) := sprintf("jobs:\n  %v:\n    steps: # after the deployment\n      - run: %v %v", [
	data.lib.github_actions.job_key(job.name), command, "--timeout 600s",
])

_name(touch) := touch.name if {
	touch.name != ""
} else := "FILL_IN_NAME"

_namespace(touch) := sprintf(" -n %v", [touch.namespace]) if {
	is_string(touch.namespace)
	touch.namespace != ""
} else := ""
