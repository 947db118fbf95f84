# Common ways to push and deploy an image; the expected results are model-labelled. A text is a script.
# `build`: the steps of an earlier job. BUILD pushes IMG with the commit as its tag. <digest> is the digest of that step.
# `is`: the result of digests.deploy_by_digest. `signature`: that of signatures.release_signs_digest (default: fail).
ecs actions by tag:
  is: fail
  steps:
    - BUILD
    - {id: td, uses: aws-actions/amazon-ecs-render-task-definition@v1, with: {task-definition: task.json, container-name: shop, image: "IMG:<sha>"}}
    - {uses: aws-actions/amazon-ecs-deploy-task-definition@v2, with: {task-definition: "${{ steps.td.outputs.task-definition }}", service: shop}}
ecs sed by digest:
  is: pass
  steps:
    - BUILD
    - sed -i "s|<IMAGE>|IMG@<digest>|g" task.json
    - {uses: aws-actions/amazon-ecs-deploy-task-definition@v2, with: {task-definition: task.json, service: shop}}
ecs jq by digest:
  is: pass
  steps:
    - BUILD
    - |
      OLD=$(aws ecs describe-task-definition --task-definition shop)
      NEW=$(echo "$OLD" | jq --arg IMAGE "IMG@<digest>" '.taskDefinition | .containerDefinitions[0].image = $IMAGE | del(.revision)')
      ARN=$(aws ecs register-task-definition --cli-input-json "$NEW" --query taskDefinition.taskDefinitionArn --output text)
      aws ecs update-service --cluster main --service shop --task-definition "$ARN"
ecs rendered by a script:
  is: fail
  files: {render.py: "import os\nprint(open('task.json').read().replace('<IMAGE>', os.environ['URI']))"}
  steps: &render
    - BUILD
    - python3 render.py > out.json
    - {uses: aws-actions/amazon-ecs-deploy-task-definition@v2, with: {task-definition: out.json, service: shop}}
ecs rendered by a script that reads the digest:
  is: unknown
  files: {render.py: "print(inspect()['RepoDigests'][0])"}
  steps: *render
ecs restarted after jib:
  is: fail
  steps: [./gradlew :api:jib, aws ecs update-service --cluster main --service shop --force-new-deployment]
ecs-deploy:
  is: fail
  steps: [BUILD, "ecs-deploy -c main -n shop -i IMG:$GITHUB_SHA"]
ecspresso:
  is: fail
  steps: [BUILD, {run: ecspresso deploy --config ecspresso.yml, env: {IMAGE_TAG: <sha>}}]
ecs with the digest from the registry:
  is: pass
  steps:
    - docker build -t IMG:$GITHUB_SHA . && docker push IMG:$GITHUB_SHA
    - {id: ref, run: "echo \"image=$(docker inspect --format='{{index .RepoDigests 0}}' IMG:$GITHUB_SHA)\" >> $GITHUB_OUTPUT"}
    - {id: td, uses: aws-actions/amazon-ecs-render-task-definition@v1, with: {task-definition: task.json, container-name: shop, image: "${{ steps.ref.outputs.image }}"}}
    - {uses: aws-actions/amazon-ecs-deploy-task-definition@v2, with: {task-definition: "${{ steps.td.outputs.task-definition }}", service: shop}}
sed by tag:
  is: fail
  steps: [BUILD, "TAG=$(echo $GITHUB_SHA | head -c7) && sed -i 's|<IMAGE>|IMG:'${TAG}'|' $GITHUB_WORKSPACE/k8s/app.yaml", kubectl apply -f $GITHUB_WORKSPACE/k8s/app.yaml]
sed in a pipe by digest:
  is: pass
  steps: [BUILD, 'cat k8s/app.yaml | sed "s#<IMAGE>#IMG@<digest>#" | kubectl apply -f -']
sed with find by digest:
  is: unknown  # it deploys the digest, but `find -exec` is not evaluated
  steps: [BUILD, 'find k8s -name "*.yaml" -exec sed -i "s#<IMAGE>#IMG@<digest>#" {} +', kubectl apply -f k8s/]
envsubst in a loop by digest:
  is: pass
  image: $IMAGE
  steps: [BUILD, {run: 'for f in k8s/*.yaml; do envsubst < "$f" | kubectl apply -f -; done', env: {IMAGE: IMG@<digest>}}]
tokens replaced by an action:
  is: fail
  image: IMG:__TAG__
  steps: [BUILD, {uses: cschleiden/replace-tokens@v1, with: {files: '["k8s/*.yaml"]'}, env: {TAG: <sha>}}, kubectl apply -f k8s]
digest inserted by an action:
  is: unknown
  image: __IMAGE__
  steps: [BUILD, {uses: someone/replace-tokens@v1, with: {files: k8s/app.yaml}, env: {IMAGE: IMG@<digest>}}, kubectl apply -f k8s]
jinja template:
  is: fail
  steps: [BUILD, j2 k8s/app.yaml > out.yaml, kubectl apply -f out.yaml]
kustomize by digest:
  is: pass
  image: shop
  files: {k8s/kustomization.yaml: "resources: [app.yaml]"}
  steps: [BUILD, {run: "kustomize edit set image shop=IMG@<digest>\nkustomize build . | kubectl apply -f -", working-directory: k8s}]
yq by digest:
  is: pass
  steps: [BUILD, {run: "yq -i '.spec.template.spec.containers[0].image = strenv(REF)' k8s/app.yaml", env: {REF: IMG@<digest>}}, kubectl apply -f k8s/app.yaml]
restart after quarkus:
  is: fail
  steps: [./mvnw package -Dquarkus.container-image.push=true, kubectl rollout restart deployment/shop]
digest of jib:
  is: pass
  steps: ["mvn compile jib:build -Dimage=IMG:$GITHUB_SHA", "kubectl set image deployment/shop shop=IMG@$(cat target/jib-image.digest)"]
helm after spring:
  is: fail
  steps: ["./gradlew bootBuildImage --imageName IMG:$GITHUB_SHA --publishImage", "helm upgrade -i shop repo/app --set-string image.tag=$GITHUB_SHA"]
helm with tag and digest:
  is: pass
  steps: [BUILD, 'helm upgrade -i shop repo/app --set "image.tag=<sha>@<digest>"']
helmfile with a digest in a variable:
  is: unknown
  steps: [BUILD, {run: helmfile apply, env: {IMAGE_DIGEST: <digest>}}]
cloud run after cloud build:
  is: fail
  steps: ["gcloud builds submit --tag IMG:$GITHUB_SHA", "gcloud run deploy shop --image IMG:$GITHUB_SHA"]
cloud run action by digest:
  is: pass
  steps: [BUILD, {uses: google-github-actions/deploy-cloudrun@v2, with: {service: shop, image: IMG@<digest>}}]
cloud run manifest by digest:
  is: pass
  image: ${IMAGE}
  steps: [BUILD, "export IMAGE=IMG@<digest>\nenvsubst < k8s/app.yaml > service.yaml", gcloud run services replace service.yaml]
cloud run with terraform:
  is: fail
  files: {main.tf: "resource \"google_cloud_run_v2_service\" \"shop\" {\n  image = \"IMG:${var.revision}\"\n}"}
  steps: [BUILD, {run: terraform apply -auto-approve, env: {TF_VAR_revision: <sha>}}]
terraform looks up the image:
  is: unknown
  files: {main.tf: "data \"aws_ecr_image\" \"shop\" {}\nresource \"aws_lambda_function\" \"shop\" {\n  image_uri = data.aws_ecr_image.shop.image_uri\n}"}
  steps: [BUILD, terraform apply -auto-approve]
container app after acr build:
  is: fail
  steps: ["az acr build -r acme -t shop:$GITHUB_SHA .", "az containerapp update -n shop -g main --image acme.azurecr.io/shop:$GITHUB_SHA"]
web app after dotnet:
  is: fail
  steps: [dotnet publish /t:PublishContainer -p ContainerRegistry=ghcr.io, {uses: azure/webapps-deploy@v3, with: {app-name: shop, images: "IMG:latest"}}]
web app restarted after compose:
  is: fail
  steps: [docker-compose -f $FILE build, docker-compose -f $FILE push, az webapp restart -n shop -g main]
aks by digest:
  is: pass
  image: IMG
  steps: [BUILD, {uses: azure/k8s-deploy@v5, with: {manifests: k8s/app.yaml, images: IMG@<digest>}}]
beanstalk action:
  is: fail
  steps: [BUILD, zip deploy.zip Dockerrun.aws.json, {uses: einaregilsson/beanstalk-deploy@v22, with: {application_name: shop, environment_name: shop, deployment_package: deploy.zip}}]
beanstalk command:
  is: fail
  files: {Dockerrun.aws.json: '{"Image": {"Name": "IMG:<TAG>"}}'}
  steps: [BUILD, 'sed -i "s/<TAG>/$GITHUB_SHA/" Dockerrun.aws.json', eb deploy shop]
commit by digest:
  is: pass
  steps:
    - BUILD
    - &gitops {uses: actions/checkout@v4, with: {repository: acme/gitops, token: "${{ secrets.GITOPS_TOKEN }}"}}
    - "sed -i 's|image: .*|image: IMG@<digest>|' prod/shop.yaml\ngit commit -am update && git push"
commit after inline code:
  is: fail
  build: [BUILD]
  steps: [*gitops, "python3 -c \"bump('prod/values.yaml', '$GITHUB_SHA')\"\ngit commit -am update && git push"]
commit after sbt:
  is: fail
  build: [sbt "project api" Docker/publish]
  steps: [*gitops, "yq -i '.image.tag = \"<sha>\"' prod/values.yaml\ngit commit -am update && git push"]
server script after a printed digest:
  is: fail
  build: [BUILD, echo <digest>]
  steps: [ssh app@shop.example ./deploy.sh]
hook after an action without tags:
  is: fail
  steps:
    - {uses: someone/docker-build-push@v6, with: {image: acme/shop, registry: ghcr.io, password: "${{ secrets.HUB_KEY }}"}}
    - curl -X POST ${{ secrets.DEPLOY_HOOK }}
nomad after maven:
  is: fail
  steps: [mvn package docker:build docker:push, nomad job run shop.nomad]
saved plan with a tag:
  is: fail
  build: [BUILD]
  steps: [{run: terraform apply plan.out, env: {TF_VAR_image: "IMG:<sha>", DIGEST: ""}}]
placeholder beside a sidecar:
  is: fail
  image: "<IMAGE>\n        - {name: cache, image: 'redis:8'}"
  steps: [BUILD, kubectl apply -f k8s]
tool that resolves the tag:
  is: unknown
  steps: [BUILD, kbld -f k8s > out.yaml, kubectl apply -f out.yaml]
one signature for unnamed images:
  is: fail
  signature: unknown
  steps:
    - docker buildx bake --push --metadata-file meta.json
    - cosign sign --yes IMG@$(jq -r '.web."containerimage.digest"' meta.json)
    - &latest kubectl set image deployment/shop shop=IMG:latest
build file that may sign:
  is: fail
  signature: unknown
  files: {build.gradle: "jib.finalizedBy cosign"}
  steps: [./gradlew jib, *latest]
archive of jib:
  is: fail
  signature: not_applicable
  steps: ["mvn jib:buildTar -Dimage=IMG:1", *latest]
