# Twilio Serverless
programs: [twilio]
commands:
  "serverless:deploy": {platform: source, waits: always}
examples:
  "twilio serverless:deploy": {effect: unknown, platform: source, waits: true}
