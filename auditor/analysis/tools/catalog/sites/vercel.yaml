# Vercel
programs: [vercel]
keys: [VERCEL_TOKEN]
key_platform: vercel
hook: clouds.client.record_command
traits: [deploying_options, deploys_by_default, hosting, named_actions, package_program, previews, rolls_back, verbs]
values:
  target: --target
  other: --build-env --cwd --env --local-config --meta --name --regions --scope --token -A -S -b -e -m -n -t
defaults: {environment: "{target}", platform: source, waits: unless --no-wait}
commands:
  build, dev, env pull, link, pull, whoami: none
examples:
  vercel: {effect: deploy, environment: preview}
  vercel deploy --prebuilt --prod: {effect: deploy, environment: production, waits: true}
  vercel deploy --target staging: {effect: deploy, environment: staging}
  vercel pull --yes: {effect: none}
