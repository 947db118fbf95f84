# Dokploy
actions:
  benbristow/dokploy-deploy-action: {platform: other, waits: never}
