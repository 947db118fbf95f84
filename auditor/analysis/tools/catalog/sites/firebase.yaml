# Firebase
programs: [firebase]
keys: [FIREBASE_SERVICE_ACCOUNT, FIREBASE_TOKEN]
key_platform: gcp
hook: clouds.client.record_command
traits: [deploying_options, hosting, named_actions, package_program, verbs]
defaults: {platform: source, waits: always}
actions:
  firebaseextended/action-hosting-deploy: {hook: websites.deploy_to_firebase}
  w9jds/firebase-action: {runs: "firebase {args}"}
examples:
  firebase deploy --project live: {effect: deploy, cluster: live, platform: source, waits: true}
action_examples:
  - uses: FirebaseExtended/action-hosting-deploy@v0
    with: {firebaseServiceAccount: "${{ secrets.SHOP_KEY }}", channelId: live}
    effects: {touches: [{verb: deploy, environment: production, credential: SHOP_KEY}]}
  - uses: FirebaseExtended/action-hosting-deploy@v0
    with: {channelId: live, target: dev}
    effects: {touches: [{verb: deploy, environment: dev}]}
  - uses: FirebaseExtended/action-hosting-deploy@v0
    when: pull_request
    with: {firebaseServiceAccount: "${{ secrets.SHOP_KEY }}"}
    effects: {touches: [{verb: deploy, environment: preview, credential: SHOP_KEY}]}
  - uses: w9jds/firebase-action@v14
    with: {args: deploy}
    effects: {touches: [{verb: deploy, namespace: null, waits: deployment}]}
  - uses: FirebaseExtended/action-hosting-deploy@v0
    with: {firebaseServiceAccount: "${{ secrets.SHOP_KEY }}", channelId: "${{ vars.CHOICE }}"}
    effects: {touches: [{verb: deploy, credential: SHOP_KEY}]}
  - uses: FirebaseExtended/action-hosting-deploy@v0
    with: {firebaseServiceAccount: "${{ secrets.SHOP_KEY }}", channelId: live, projectId: shop-staging}
    effects: {touches: [{verb: deploy, environment: shop-staging, credential: SHOP_KEY}]}
