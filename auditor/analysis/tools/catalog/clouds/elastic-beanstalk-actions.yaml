# Actions for AWS Elastic Beanstalk
programs: [beanstalk]
traits: [deploying_action]
defaults: {platform: other, waits: unless wait_for_deployment=false}
actions:
  aws-actions/aws-elasticbeanstalk-deploy: {platform: other, waits: unless wait-for-deployment=false}
