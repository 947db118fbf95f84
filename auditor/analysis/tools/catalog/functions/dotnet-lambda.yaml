# AWS Lambda tools for .NET
programs: [dotnet lambda]
commands:
  deploy-serverless: {platform: other, waits: unless --stack-wait=false -sw=false}
examples:
  dotnet lambda deploy-serverless: {effect: unknown, platform: other, waits: true}
  dotnet lambda deploy-serverless --stack-wait=false: {effect: unknown, waits: false}
