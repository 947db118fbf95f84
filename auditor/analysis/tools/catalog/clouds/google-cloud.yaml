# Google Cloud CLI, and actions for the services of Google Cloud
programs: [gcloud]
keys: [GOOGLE_CREDENTIALS]
key_platform: gcp
hook: clouds.client.record_command
traits: [deploying_options, general_client, named_actions, verbs]
lists:
  applying: deploy replace update
  code: --command
  image_services: run
  source_services: app functions
commands:
  app, functions: {platform: source, waits: always}
  builds submit: {hook: clouds.google.record_build}
  compute instances update-container: {effect: deploy, platform: containers, waits: never}
  compute scp: {hook: clouds.google.note_copy}
  compute ssh: {hook: clouds.google.record_script}
  deploy releases create: {platform: other, waits: never}
  run: {effect: group, platform: source, waits: unless --async, builds: with --source}
  run deploy: {effect: deploy, platform: source, waits: unless --async, builds: with --source}
  run jobs: {effect: group, platform: task, builds: with --source}
  run services replace:
    {effect: deploy, platform: other, waits: unless --async, deployment_hook: clouds.client.add_file_images}
  run services update-traffic: {when: with --to-revisions, effect: rollback}
  workflows deploy: {platform: source, waits: unless --async}
examples:
  gcloud run deploy shop --project live --image acme/shop:1: {effect: deploy, cluster: live, images: "acme/shop:1", waits: true}
  gcloud beta run deploy shop --source . --async: {effect: deploy, builds: true, waits: false}
  gcloud run services describe shop: {effect: observe}
  gcloud run services update-traffic shop --to-revisions shop-1=100: {effect: rollback}
  gcloud app deploy: {effect: deploy, tool: gcloud app, platform: source}
