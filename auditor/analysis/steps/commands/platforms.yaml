# What the deployment commands of cloud clients and other tools run, and whether they wait until it is healthy. The row with the most
# words applies. For a command without a row, both are unknown. Keep the rows sorted.
#
# A row without a command also applies to unknown actions that are named after it. Their inputs are options in the
# form `NAME=VALUE`. A row with the full name of an action only determines whether it waits.
#
# platform: as in `Touch.platform`. An option such as `--image` also sets an image on the platform `source`.
# waits:    `always`, `never`, `unless OPTION...` or `with OPTION...`. Omit it if the command does not determine this.
# deploys:  the command is a deployment, although its verb does not indicate this.
# action:   an unknown action that is named after the tool deploys.
ansible-playbook: {action: "true"}
arc: {platform: source, waits: always}
aws amplify start-deployment: {platform: source, waits: never, deploys: "true"}
aws amplify start-job: {platform: source, waits: never, deploys: "true"}
aws apigateway: {platform: source, waits: always}
aws apprunner: {platform: other, waits: never}
aws apprunner start-deployment: {platform: other, waits: never, deploys: "true"}
aws autoscaling start-instance-refresh: {platform: other, waits: never, deploys: "true"}
aws cloudformation create-stack: {platform: other, waits: never, deploys: "true"}
aws cloudformation deploy: {platform: other, waits: always}
aws cloudformation execute-change-set: {platform: other, waits: never, deploys: "true"}
aws cloudformation update-stack: {platform: other, waits: never, deploys: "true"}
aws deploy create-deployment: {platform: other, waits: never}
aws ecs: {platform: containers, waits: never}
aws ecs create-service: {platform: containers, waits: never, deploys: "true"}
aws ecs deploy: {platform: containers, waits: always}
aws elasticbeanstalk update-environment: {platform: other, waits: never, deploys: "true"}
aws lambda: {platform: source, waits: never}
aws lightsail create-container-service-deployment: {platform: containers, waits: never, deploys: "true"}
az container: {platform: containers, waits: unless --no-wait}
az container create: {platform: containers, waits: unless --no-wait, deploys: "true"}
az containerapp: {platform: containers, waits: unless --no-wait}
az containerapp job: {platform: task}
az containerapp up: {platform: source, waits: always, deploys: "true"}
az deployment: {platform: other, waits: unless --no-wait}
az functionapp: {platform: source, waits: always}
az functionapp config: {platform: containers, waits: never}
az spring: {platform: source, waits: unless --no-wait}
az webapp: {platform: source, waits: unless --async}
az webapp config: {platform: containers, waits: never}
az webapp up: {platform: source, waits: always, deploys: "true"}
azd: {platform: source, waits: always}
azure/pipelines: {waits: never}
beanstalk: {platform: other, waits: unless wait_for_deployment=false, action: "true"}
caprover: {action: "true"}
cdk: {platform: other, waits: always}
cdn: {platform: source, waits: always}
cf: {platform: source, waits: unless --no-wait}
clever deploy: {platform: source, waits: unless --exit-on=deploy-start -e=deploy-start}
clever restart: {platform: source, waits: unless --exit-on=deploy-start -e=deploy-start}
clever-cloud: {action: "true"}
copilot: {platform: source, waits: unless --detach}
curl: {platform: other, waits: never}
dbt build: {platform: source, waits: always, deploys: "true"}
dbt run: {platform: source, waits: always, deploys: "true"}
digitalocean/app_action/deploy: {waits: always}
docker: {platform: other, waits: with --wait}
doctl apps create-deployment: {platform: other, waits: with --wait, deploys: "true"}
dokku: {platform: source, waits: always, action: "true"}
eb: {platform: source, waits: unless --nohang}
ecspresso: {platform: other, waits: unless --no-wait}
firebase: {platform: source, waits: always}
fly: {platform: source, waits: unless --detach --strategy=immediate}
flyctl: {platform: source, waits: unless --detach --strategy=immediate}
ftp: {platform: source, waits: always, action: "true"}
func azure functionapp publish: {platform: source, waits: always, deploys: "true"}
gcloud app: {platform: source, waits: always}
gcloud functions: {platform: source, waits: always}
gcloud run: {platform: source, waits: unless --async}
gcloud run jobs: {platform: task}
gcloud run services replace: {platform: other, waits: unless --async, deploys: "true"}
gh-pages: {platform: source, waits: always}
git push: {platform: other, waits: never}
gonuit/heroku-docker-deploy: {waits: never}
hatchbox: {platform: source, waits: never}
heroku: {platform: source, waits: always, action: "true"}
"heroku container:release": {platform: containers, waits: never}
jbrooksuk/laravel-forge-action: {waits: never}
kamal: {platform: containers, waits: always}
kn service: {platform: other, waits: unless --no-wait --wait=false}
koyeb service: {platform: other, waits: with --wait}
koyeb services: {platform: other, waits: with --wait}
lambda: {action: "true"}
netlify: {platform: source, waits: always}
nomad: {platform: other, waits: unless -detach --detach}
octo deploy-release: {platform: other, waits: with --progress --waitForDeployment --waitfordeployment}
octo promote-release: {platform: other, waits: with --progress --waitForDeployment --waitfordeployment}
pm2: {platform: other, waits: with --wait-ready}
railway: {action: "true"}
railway redeploy: {platform: other, waits: never}
railway up: {platform: source, waits: never}  # in CI, it ends with the build
render: {platform: other, waits: with wait-for-success=true wait_deploy=true}
render deploys create: {platform: other, waits: with --wait}
s3: {platform: source, waits: always}
sam: {platform: other, waits: always}
sanity: {platform: source, waits: always}
scalingo deploy: {platform: source, waits: unless --no-follow}
serverless: {platform: source, waits: always}
service: {platform: other, waits: never}
sftp: {platform: source, waits: always, action: "true"}
shopify: {platform: source, waits: always}
skaffold: {platform: source, waits: unless --status-check=false}
sls: {platform: source, waits: always}
sst: {platform: source, waits: always}
supabase: {platform: source, waits: always}
supervisorctl: {platform: other, waits: never}
surge: {platform: source, waits: always, action: "true"}
swa: {platform: source, waits: always}
systemctl: {platform: other, waits: never}
trigger.dev: {platform: source, waits: always}
vapor deploy: {platform: source, waits: unless --without-waiting}
vercel: {platform: source, waits: unless --no-wait}
zappa: {platform: source, waits: always}
zcli service deploy: {platform: source, waits: unless --no-wait}
zcli service push: {platform: source, waits: unless --no-wait}
