# What the deployment commands of cloud clients and other tools run, and whether they wait until it is healthy. The row with the most
# words applies. For a command without a row, both are unknown. Keep the rows sorted.
#
# An action has the row with its full name in lowercase, or else that of the program after which it is named. Its
# inputs are options in the form `NAME=VALUE`, or `NAME` for any value except `false`. Goals of `mvn` and tasks of
# `gradle` match at any position.
#
# platform: as in `Touch.platform`. An option such as `--image` also sets an image on the platform `source`.
# waits:    `always`, `never`, `unless OPTION...` or `with OPTION...`. Omit it if the command does not determine this.
# deploys:  the command is a deployment, although its verb does not indicate this.
# action:   an unknown action that is named after the tool deploys.
47ng/actions-clever-cloud: {platform: source, waits: unless timeout}
adriangonz97/refined-cf-pages-action: {platform: source, waits: always}
alex-ac/github-action-ssh-docker-compose: {platform: other, waits: never}
aliyun-oss: {platform: source, waits: always}
aliyun-oss-website: {platform: source, waits: always}
amplify publish: {platform: source, waits: always}
ampx pipeline-deploy: {platform: source, waits: always}
ansible-playbook: {action: "true"}
appleboy/lambda-action: {platform: source, waits: never}
aptible deploy: {platform: other, waits: always}
aptible/aptible-deploy-action: {platform: other, waits: always}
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
aws ecs create-express-gateway-service: {platform: other, waits: never, deploys: "true"}
aws ecs create-service: {platform: containers, waits: never, deploys: "true"}
aws ecs deploy: {platform: containers, waits: always}
aws ecs update-express-gateway-service: {platform: other, waits: never, deploys: "true"}
aws elasticbeanstalk update-environment: {platform: other, waits: never, deploys: "true"}
aws lambda: {platform: source, waits: never}
aws lightsail create-container-service-deployment: {platform: containers, waits: never, deploys: "true"}
aws-actions/aws-elasticbeanstalk-deploy: {platform: other, waits: unless wait-for-deployment=false}
aws-actions/aws-lambda-deploy: {platform: source, waits: never}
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
azcopy: {platform: source, waits: always}
azd: {platform: source, waits: always}
azure-blob: {platform: source, waits: always}
azure-blob-storage: {platform: source, waits: always}
azure-storage: {platform: source, waits: always}
azure/aci-deploy: {platform: containers, waits: always}
azure/pipelines: {waits: never}
azure/spring-apps-deploy: {platform: source, waits: always}
azure/spring-cloud-deploy: {platform: source, waits: always}
b2: {platform: source, waits: always}
backblaze-b2: {platform: source, waits: always}
beanstalk: {platform: other, waits: unless wait_for_deployment=false, action: "true"}
benbristow/dokploy-deploy-action: {platform: other, waits: never}
bervproject/railway-deploy: {platform: source, waits: never}
blob-storage: {platform: source, waits: always}
bunnycdn: {platform: source, waits: always}
bunnycdn-storage: {platform: source, waits: always}
caprover: {action: "true"}
caprover deploy: {platform: other, waits: never}  # it ends with the build
caprover/deploy-from-github: {platform: other, waits: never}  # it ends with the build
cargo lambda deploy: {platform: source, waits: never}
carlrygart/portainer-stack-deploy: {platform: other, waits: never}
cdk: {platform: other, waits: always}
cdn: {platform: source, waits: always}
cf: {platform: source, waits: unless --no-wait}
chalice deploy: {platform: source, waits: always}
clasp deploy: {platform: source, waits: always}
clasp push: {platform: source, waits: always}
claudia update: {platform: source, waits: always, deploys: "true"}
clever deploy: {platform: source, waits: unless --exit-on=deploy-start -e=deploy-start}
clever restart: {platform: source, waits: unless --exit-on=deploy-start -e=deploy-start}
clever-cloud: {action: "true"}
cloud-storage: {platform: source, waits: always}
cloudflare-r2: {platform: source, waits: always}
convex deploy: {platform: source, waits: always}
copilot: {platform: source, waits: unless --detach}
coscli: {platform: source, waits: always}
coscmd: {platform: source, waits: always}
curl: {platform: other, waits: never}
databricks bundle deploy: {platform: source, waits: always}
dbt build: {platform: source, waits: always, deploys: "true"}
dbt run: {platform: source, waits: always, deploys: "true"}
deno deploy: {platform: source, waits: unless --no-wait}
denoland/deployctl: {platform: source, waits: always}
deployctl deploy: {platform: source, waits: always}
dfx deploy: {platform: source, waits: always}
digitalocean-spaces: {platform: source, waits: always}
digitalocean/app_action: {platform: other, waits: always}
digitalocean/app_action/deploy: {waits: always}
do-spaces: {platform: source, waits: always}
docker: {platform: other, waits: with --wait}
doctl app create-deployment: {platform: other, waits: with --wait, deploys: "true"}
doctl app update: {platform: other, waits: with --wait, deploys: "true"}
doctl apps create: {platform: other, waits: with --wait, deploys: "true"}
doctl apps create-deployment: {platform: other, waits: with --wait, deploys: "true"}
doctl apps update: {platform: other, waits: with --wait, deploys: "true"}
doctl serverless deploy: {platform: source, waits: always}
docusaurus deploy: {platform: source, waits: always}
dokku: {platform: source, waits: always, action: "true"}
donaldpiret/ecs-deploy: {platform: other, waits: unless timeout=-1}
dotnet lambda deploy-serverless: {platform: other, waits: unless --stack-wait=false -sw=false}
eas deploy: {platform: source, waits: always}
eas update: {platform: source, waits: always}
eb: {platform: source, waits: unless --nohang -nh --timeout=0}
ecs deploy: {platform: other, waits: unless --timeout=-1}
ecs-cli compose service up: {platform: other, waits: unless --timeout=0, deploys: "true"}
ecspresso: {platform: other, waits: unless --no-wait}
edgeone pages deploy: {platform: source, waits: always}
fastly compute deploy: {platform: source, waits: always}
fastly compute publish: {platform: source, waits: always, deploys: "true"}
firebase: {platform: source, waits: always}
fly: {platform: source, waits: unless --detach --strategy=immediate}
flyctl: {platform: source, waits: unless --detach --strategy=immediate}
forge deploy: {platform: source, waits: always}
ftp: {platform: source, waits: always, action: "true"}
func azure functionapp publish: {platform: source, waits: always, deploys: "true"}
gcloud app: {platform: source, waits: always}
gcloud compute instances update-container: {platform: containers, waits: never, deploys: "true"}
gcloud deploy releases create: {platform: other, waits: never}
gcloud functions: {platform: source, waits: always}
gcloud run: {platform: source, waits: unless --async}
gcloud run jobs: {platform: task}
gcloud run services replace: {platform: other, waits: unless --async, deploys: "true"}
gcloud workflows deploy: {platform: source, waits: unless --async}
gcs: {platform: source, waits: always}
gh-pages: {platform: source, waits: always}
git push: {platform: other, waits: never}
gonuit/heroku-docker-deploy: {waits: never}
gradle appengineDeploy: {platform: source, waits: always}
hatchbox: {platform: source, waits: never}
heroku: {platform: source, waits: never, action: "true"}
"heroku container:release": {platform: containers, waits: never}
hugo deploy: {platform: source, waits: always}
ibmcloud ce app update: {platform: other, waits: unless --no-wait --nw --wait=false, deploys: "true"}
ibmcloud ce application update: {platform: other, waits: unless --no-wait --nw --wait=false, deploys: "true"}
jbrooksuk/laravel-forge-action: {waits: never}
kamal: {platform: containers, waits: always}
kn service: {platform: other, waits: unless --no-wait --wait=false}
koyeb service: {platform: other, waits: with --wait}
koyeb services: {platform: other, waits: with --wait}
koyeb/action-git-deploy: {platform: other, waits: always}
lambda: {action: "true"}
lambroll deploy: {platform: other, waits: always}
lftp: {platform: source, waits: always}
lftp-mirror: {platform: source, waits: always}
mariamrf/py-lambda-action: {platform: source, waits: never}
mc cp: {platform: source, waits: always}
mc mirror: {platform: source, waits: always}
mkdocs gh-deploy: {platform: source, waits: always}
modal deploy: {platform: source, waits: always}
msdeploy: {platform: source, waits: "unless -source:recycleApp"}
msdeploy.exe: {platform: source, waits: "unless -source:recycleApp"}
mup deploy: {platform: source, waits: always}
"mvn appengine:deploy": {platform: source, waits: always}
ncftpput: {platform: source, waits: always}
neocities: {platform: source, waits: always}
netlify: {platform: source, waits: always}
nomad: {platform: other, waits: unless -detach --detach}
nuxthub deploy: {platform: source, waits: always}
octo deploy-release: {platform: other, waits: with --progress --waitForDeployment --waitfordeployment}
octo promote-release: {platform: other, waits: with --progress --waitForDeployment --waitfordeployment}
opennextjs-cloudflare deploy: {platform: source, waits: always}
ossutil: {platform: source, waits: always}
ossutil64: {platform: source, waits: always}
partykit deploy: {platform: source, waits: always}
philibea/scaleway-containers-deploy: {platform: other, waits: never}  # it also succeeds in the state `error`
platform push: {platform: source, waits: unless --no-wait -W}
pm2: {platform: other, waits: never}  # `--wait-ready` also succeeds after its timeout
pos-cli deploy: {platform: source, waits: always}
qovery application deploy: {platform: other, waits: with --watch -w}
qovery application redeploy: {platform: other, waits: with --watch -w}
r2: {platform: source, waits: always}
railway: {action: "true"}
railway redeploy: {platform: other, waits: never}
railway up: {platform: source, waits: never}  # in CI, it ends with the build
rasmusbuchholdt/simply-web-deploy: {platform: source, waits: never}  # it restarts the application pool
rclone: {platform: source, waits: always}
render: {platform: other, waits: with wait-for-success=true wait_deploy=true}
render deploys create: {platform: other, waits: with --wait}
s3: {platform: source, waits: always}
s3cmd: {platform: source, waits: always}
s3deploy: {platform: source, waits: always}
s5cmd: {platform: source, waits: always}
sam: {platform: other, waits: always}
samkirkland/web-deploy: {platform: source, waits: always}
sanity: {platform: source, waits: always}
scalingo deploy: {platform: source, waits: unless --no-follow}
scalingo integration-link-manual-deploy: {platform: source, waits: with --follow -f, deploys: "true"}
scw container container deploy: {platform: containers, waits: never, deploys: "true"}  # `--wait` accepts the state `error`
scw container container update: {platform: containers, waits: never, deploys: "true"}
serverless: {platform: source, waits: always}
service: {platform: other, waits: never}
sf project deploy start: {platform: source, waits: unless --async}
sftp: {platform: source, waits: always, action: "true"}
shopify: {platform: source, waits: always}
skaffold: {platform: source, waits: unless --status-check=false}
sls: {platform: source, waits: always}
sourcetoad/aws-codedeploy-action: {platform: other, waits: unless codedeploy_register_only max_polling_iterations=0}
sst: {platform: source, waits: always}
supabase: {platform: source, waits: always}
supervisorctl: {platform: other, waits: never}
surge: {platform: source, waits: always, action: "true"}
swa: {platform: source, waits: always}
systemctl: {platform: other, waits: never}
tcb hosting deploy: {platform: source, waits: always}
tencent-cos: {platform: source, waits: always}
"terminus env:deploy": {platform: source, waits: always}
tk apply: {platform: other, waits: never}
trigger.dev: {platform: source, waits: always}
"twilio serverless:deploy": {platform: source, waits: always}
upsun push: {platform: source, waits: unless --no-wait -W}
vapor deploy: {platform: source, waits: unless --without-waiting}
vercel: {platform: source, waits: unless --no-wait}
webfactory/create-aws-codedeploy-deployment: {platform: other, waits: always}
wpengine/github-action-wpe-site-deploy: {platform: source, waits: always}
yc serverless container revision: {platform: other, waits: unless --async}
yc serverless function version: {platform: source, waits: unless --async}
yc-actions/yc-sls-container-deploy: {platform: other, waits: always}
yc-actions/yc-sls-function: {platform: source, waits: always}
zappa: {platform: source, waits: always}
zcli service deploy: {platform: source, waits: unless --no-wait}
zcli service push: {platform: source, waits: unless --no-wait}
