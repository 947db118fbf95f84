# npm registry
actions:
  js-devtools/npm-publish: {effect: upload, name: "{registry}", disabled_by: dry-run=true}
action_examples:
  - {uses: JS-DevTools/npm-publish@v4, with: {token: "${{ secrets.SHOP_KEY }}"}, effects: {uploads: [{what: package}]}}
  - {uses: JS-DevTools/npm-publish@v4, with: {token: "${{ secrets.SHOP_KEY }}", dry-run: true}, effects: {}}
