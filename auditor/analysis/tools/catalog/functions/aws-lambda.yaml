# Actions for AWS Lambda
programs: [lambda]
traits: [deploying_action]
actions:
  appleboy/lambda-action: {platform: source, waits: never}
  aws-actions/aws-lambda-deploy: {platform: source, waits: never}
  mariamrf/py-lambda-action: {platform: source, waits: never}
