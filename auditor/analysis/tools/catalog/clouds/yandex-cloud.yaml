# Yandex Cloud
programs: [yc]
commands:
  serverless container revision: {platform: other, waits: unless --async}
  serverless function version: {platform: source, waits: unless --async}
actions:
  yc-actions/yc-sls-container-deploy: {platform: other, waits: always}
  yc-actions/yc-sls-function: {platform: source, waits: always}
examples:
  yc serverless container revision: {effect: unknown, platform: other, waits: true}
  yc serverless container revision --async: {effect: unknown, waits: false}
  yc serverless function version: {effect: unknown, platform: source, waits: true}
  yc serverless function version --async: {effect: unknown, waits: false}
