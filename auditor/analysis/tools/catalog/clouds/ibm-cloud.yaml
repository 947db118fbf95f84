# IBM Cloud Code Engine
programs: [ibmcloud]
commands:
  ce app update, ce application update: {effect: likely_deploy, platform: other, waits: unless --no-wait --nw --wait=false}
examples:
  ibmcloud ce app update: {effect: likely_deploy, platform: other, waits: true}
  ibmcloud ce app update --no-wait: {effect: likely_deploy, waits: false}
