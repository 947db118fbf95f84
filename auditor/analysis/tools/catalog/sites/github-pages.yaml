# GitHub Pages
programs: [gh-pages]
commands:
  "*": {platform: source, waits: always}
actions:
  actions/deploy-pages, peaceiris/actions-gh-pages: {hook: websites.publish_pages}
  jamesives/github-pages-deploy-action: {hook: websites.publish_pages, disabled_by: dry-run=true}
examples:
  gh-pages deploy: {effect: unknown, platform: source, waits: true}
action_examples:
  - {uses: actions/deploy-pages@v4, effects: {touches: [{verb: deploy, environment: github-pages}]}}
  - uses: peaceiris/actions-gh-pages@v4
    with: {github_token: "${{ secrets.GITHUB_TOKEN }}", publish_dir: dist}
    effects: {touches: [{verb: deploy, environment: github-pages}]}
  - uses: JamesIves/github-pages-deploy-action@v4
    with: {folder: dist}
    effects: {touches: [{verb: deploy, environment: github-pages}]}
