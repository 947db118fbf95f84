# Portainer
actions:
  carlrygart/portainer-stack-deploy: {platform: other, waits: never}
