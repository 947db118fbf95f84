# AWS Command Line Interface, and actions for the services of AWS
programs: [aws]
keys: [AWS_SECRET_ACCESS_KEY]
key_platform: aws
hook: clouds.client.record_command
traits: [deploying_options, general_client, named_actions, remote_commands, verbs]
lists:
  applying: create-deployment create-service create-stack deploy register-task-definition run-task
    update-function-configuration update-service update-stack
  code: --command --parameters --overrides
  image_services: lambda
  source_services: lambda
commands:
  amplify start-deployment, amplify start-job: {effect: deploy, platform: source, waits: never}
  apigateway: {platform: source, waits: always}
  apprunner: {platform: other, waits: never}
  apprunner start-deployment, autoscaling start-instance-refresh: &started {effect: deploy, platform: other, waits: never}
  deploy create-deployment, elasticbeanstalk update-environment: *started
  cloudformation: {deployment_hook: clouds.cloudformation.describe_stack}
  cloudformation create-stack, cloudformation execute-change-set, cloudformation update-stack:
    {effect: deploy, platform: other, waits: never, deployment_hook: clouds.cloudformation.describe_stack}
  cloudformation deploy:
    {effect: deploy, platform: other, waits: always, deployment_hook: clouds.cloudformation.describe_stack}
  codebuild start-build: {hook: clouds.aws.record_codebuild}
  deploy: group
  ecs: {platform: containers, waits: never, deployment_hook: clouds.aws.add_task_images}
  ecs create-express-gateway-service, ecs update-express-gateway-service:
    {effect: deploy, platform: other, waits: never, deployment_hook: clouds.aws.add_task_images}
  ecs create-service: &service
    {effect: deploy, platform: containers, waits: never, deployment_hook: clouds.aws.add_task_images}
  ecs deploy: {effect: deploy, platform: containers, waits: always, deployment_hook: clouds.aws.add_task_images}
  ecs register-task-definition: {hook: clouds.aws.note_task_definition}
  ecs run-task: {hook: clouds.aws.note_started_task}
  ecs update-service:
    - when: with --cli-input-json --cli-input-yaml --force-new --force-new-deployment --task-def --task-definition
      effect: deploy
      platform: containers
      waits: never
      deployment_hook: clouds.aws.add_task_images
    - {when: with --desired-count, effect: change}
    - *service
  events put-targets, scheduler create-schedule, scheduler update-schedule: {hook: clouds.aws.note_scheduled_task}
  lambda: {platform: source, waits: never}
  lightsail create-container-service-deployment: {effect: deploy, platform: containers, waits: never}
  lightsail push-container-image: {hook: clouds.aws.record_lightsail_push}
  ssm: {hook: ssm.record_command}
  cloudformation wait stack-create-complete, cloudformation wait stack-update-complete: &waits
    {effect: observe, waits: always}
  deploy wait deployment-successful, ecs wait services-stable, elasticbeanstalk wait environment-updated: *waits
  lambda wait function-active, lambda wait function-active-v2, lambda wait published-version-active: *waits
  lambda wait function-updated, lambda wait function-updated-v2: *waits
actions:
  sourcetoad/aws-codedeploy-action: {platform: other, waits: unless codedeploy_register_only max_polling_iterations=0}
  webfactory/create-aws-codedeploy-deployment: {platform: other, waits: always}
examples:
  aws ecs update-service --cluster main --service shop --force-new-deployment:
    {effect: deploy, cluster: main, platform: containers, waits: false}
  aws ecs update-service --cluster main --service shop --desired-count 3: {effect: change}
  aws ecs wait services-stable --cluster main: {effect: observe, waits: true}
  aws deploy create-deployment --application-name shop: {effect: deploy, waits: false}
  aws deploy get-deployment --deployment-id d-1: {effect: observe}
  aws lambda update-function-code --function-name shop --zip-file fileb://shop.zip: {effect: deploy, tool: aws lambda}
  aws cloudformation deploy --stack-name shop: {effect: deploy, platform: other, waits: true}
  aws s3 sync dist s3://shop: {effect: change}
  aws sts get-caller-identity: {effect: none}
