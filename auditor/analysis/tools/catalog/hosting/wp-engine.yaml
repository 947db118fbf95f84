# WP Engine
actions:
  wpengine/github-action-wpe-site-deploy: {platform: source, waits: always}
