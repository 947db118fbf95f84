# Services that deploy an uploaded artifact later
actions:
  guardian/actions-riff-raff: {hook: delegating.start_deployer, disabled_by: dryRun=true}
  govuk-one-login/devplatform-upload-action: {hook: delegating.start_deployer}
action_examples:
  - uses: guardian/actions-riff-raff@v4
    with:
      roleArn: "arn:aws:iam::1:role/ci"
      githubToken: "${{ secrets.SHOP_KEY }}"
      projectName: shop
      configPath: riff-raff.yaml
      contentDirectories: "shop: [dist]"
    effects:
      touches: null  # the service decides whether and where the artifact is deployed
      unread: [{message: "shop may be deployed elsewhere, by `actions-riff-raff`"}]
  - uses: govuk-one-login/devplatform-upload-action@v3
    with: {artifact-bucket-name: artifacts, signing-profile-name: ci}
    effects: {unread: [{message: "the uploaded artifact may be deployed elsewhere, by `devplatform-upload-action`"}]}
