# Azure Static Web Apps
programs: [swa]
keys: [AZURE_STATIC_WEB_APPS_API_TOKEN, SWA_CLI_DEPLOYMENT_TOKEN]
key_platform: azure
traits: [package_program]
commands:
  "*": {platform: source, waits: always}
actions:
  azure/static-web-apps-deploy: {hook: websites.deploy_static_web_app, disabled_by: action=close, traits: [previews]}
examples:
  swa deploy: {effect: unknown, platform: source, waits: true}
action_examples:
  - uses: azure/static-web-apps-deploy@v1
    with: {action: upload, app_location: /, azure_static_web_apps_api_token: "${{ secrets.SHOP_KEY }}"}
    effects:
      checks: [{of: build, blocks: true}]
      touches: [{verb: deploy, environment: production, credential: SHOP_KEY, waits: deployment}]
  - {uses: azure/static-web-apps-deploy@v1, with: {action: close}, effects: {}}
  - uses: azure/static-web-apps-deploy@v1
    with: {azure_static_web_apps_api_token: "${{ secrets.SHOP_KEY }}", production_branch: live}
    effects:
      checks: [{of: build, blocks: true}]
      touches: [{verb: deploy, environment: preview, credential: SHOP_KEY, waits: deployment}]
  - uses: azure/static-web-apps-deploy@v1
    with: {azure_static_web_apps_api_token: "${{ secrets.SHOP_KEY }}", deployment_environment: shop-staging}
    effects:
      checks: [{of: build, blocks: true}]
      touches: [{verb: deploy, environment: shop-staging, credential: SHOP_KEY, waits: deployment}]
