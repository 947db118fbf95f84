# Firebase
programs: [firebase]
keys: [FIREBASE_SERVICE_ACCOUNT, FIREBASE_TOKEN]
key_platform: gcp
hook: clouds.client.record_command
traits: [deploying_options, hosting, named_actions, package_program, verbs]
defaults: {platform: source, waits: always}
examples:
  firebase deploy --project live: {effect: deploy, cluster: live, platform: source, waits: true}
