"""Charts and the jobs that deploy them."""

APPLICATION = "apiVersion: argoproj.io/v1alpha1\nkind: %s\nmetadata: {name: %s}\nspec: {%s}\n"
ROLLOUT = (
    "apiVersion: argoproj.io/v1alpha1\nkind: Rollout\nmetadata: {name: %s, namespace: %s}\n"
    "spec: {strategy: {canary: {steps: [{setWeight: 50}]}}}\n"
)
CD = APPLICATION % ("ApplicationSet", "web", "template: {spec: {destination: {namespace: web}}}")
SERVED = (
    "apiVersion: apps/v1\nkind: Deployment\nmetadata: {name: %s, namespace: prod}\n"
    "spec: {template: {spec: {containers: [{name: a, image: 'ghcr.io/my-org/a:1'}]}}}\n"
)
REMOTE = '[remote "origin"]\n\turl = https://github.com/my-org/a.git\n'
