# Stores for mobile apps
actions:
  apple-actions/upload-testflight-build, r0adkll/upload-google-play, wzieba/firebase-distribution-github-action: upload
action_examples:
  - {uses: apple-actions/upload-testflight-build@v3, effects: {uploads: [{what: package}]}}
  - {uses: r0adkll/upload-google-play@v1, effects: {uploads: [{what: package}]}}
  - {uses: wzieba/Firebase-Distribution-Github-Action@v1, effects: {uploads: [{what: package}]}}
