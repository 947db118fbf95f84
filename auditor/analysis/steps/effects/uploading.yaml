# Commands that upload packages. Keep each list sorted.

# Options with which a command uploads nothing.
dry_run_options:
  - "--dry-run"
  - "--dry-run=true"
  - "--no-push"
  - "--skip-publish"
  - "-Dmaven.deploy.skip"
  - "-Dmaven.deploy.skip=true"
  - "-n"

# Commands that publish a package.
package_commands:
  - anaconda upload
  - bun publish
  - cargo publish
  - cargo release
  - cargo workspaces publish
  - cargo ws publish
  - changeset publish
  - choco push
  - chrome-webstore-upload publish
  - chrome-webstore-upload upload
  - chrome-webstore-upload-cli publish
  - chrome-webstore-upload-cli upload
  - conan upload
  - dart pub publish
  - deno publish
  - dotnet nuget push
  - eas submit
  - eas-cli submit
  - flit publish
  - flutter pub publish
  - gem push
  - hatch publish
  - jf rt gradle-publish
  - jf rt npm-publish
  - jf rt u
  - jf rt upload
  - jfrog rt gradle-publish
  - jfrog rt npm-publish
  - jfrog rt u
  - jfrog rt upload
  - jsr publish
  - lerna publish
  - maturin publish
  - maturin upload
  - mix hex.publish
  - msstore publish
  - msstore upload
  - npm publish
  - npm stage publish
  - nuget push
  - nx release publish
  - ovsx publish
  - pdm publish
  - pnpm publish
  - pod trunk push
  - poetry publish
  - rake release
  - release-plz release
  - rye publish
  - twine upload
  - uv publish
  - vsce publish
  - web-ext sign
  - yarn npm publish
  - yarn publish
  - yarn workspaces foreach npm publish

# Commands that publish a Helm chart.
chart_commands:
  - cr upload
  - helm cm-push
  - helm gcs push
  - helm push
  - helm s3 push
