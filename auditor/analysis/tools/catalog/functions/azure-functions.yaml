# Azure Functions Core Tools
programs: [func]
key_platform: azure
commands:
  azure functionapp publish: {effect: likely_deploy, platform: source, waits: always}
actions:
  azure/functions-action, azure/functions-container-action: {hook: websites.deploy_azure_app}
examples:
  func azure functionapp publish: {effect: likely_deploy, platform: source, waits: true}
action_examples:
  - uses: azure/functions-container-action@v1
    with: {app-name: shop, image: "ghcr.io/my-org/shop:v1.4.0"}
    effects: {touches: [{verb: deploy, environment: production, images: [tag]}]}
  - uses: azure/functions-action@v1
    with: {app-name: shop, package: dist, publish-profile: "${{ secrets.SHOP_KEY }}"}
    effects: {touches: [{verb: deploy, environment: production, credential: SHOP_KEY, waits: deployment}]}
