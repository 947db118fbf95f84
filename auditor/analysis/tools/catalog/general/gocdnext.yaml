# Plugins of gocdnext 0.93. Their inputs, defaults and hooks are in auditor/collectors/gocdnext.
plugins:
  # Tests and builds
  buf, dotnet, go, gradle: {hook: checking.build_tool}
  maven: {hook: checking.build_tool, tool: mvn}
  rust: {hook: checking.build_tool, tool: cargo}
  node, php, python, ruby: {hook: checking.shell_command}
  golangci-lint: {hook: checking.golangci}
  playwright: {hook: checking.playwright}
  sonar: {hook: checking.sonar}
  # Images, signatures and scans
  buildx, docker, kaniko: {hook: images.build}
  docker-push: {hook: images.push}
  image-copy: {hook: images.copy}
  cosign: {hook: security.cosign}
  gitleaks: {hook: security.gitleaks}
  nuclei: {hook: security.nuclei}
  osv-scanner: {hook: security.osv}
  semgrep: {hook: security.semgrep}
  trivy: {hook: security.trivy}
  # Packages and releases
  artifactory, nexus:
    - {when: with action=download, effect: none}
    - {effect: upload, name: "{repository}"}
  crates-publish, npm-publish:
    - {when: with dry-run=true, effect: none}
    - {effect: upload, name: "{registry}"}
  pypi-publish:
    - {when: with check-only=true, effect: none}
    - {effect: upload, name: "{repository-url}"}
  maven-central-publish: upload
  helm-push: {effect: upload_chart, name: "{oci-repo|repo-url}"}
  check-pipeline-run: {hook: releasing.run_check}
  github-release: {hook: releasing.release}
  semver-bump: {hook: releasing.bump}
  tag: {hook: releasing.tag}
  # Deployments and migrations
  argocd: {hook: deploying.argocd}
  helm: {hook: deploying.helm}
  kubectl: {hook: deploying.kubectl}
  kustomize: {hook: deploying.kustomize}
  aws-cli: {hook: deploying.cloud, tool: aws}
  gcloud, terraform: {hook: deploying.cloud}
  flyway, goose, liquibase: {hook: deploying.migrate}
  ansible, ssh: {hook: deploying.remote}
  cloudflare-pages, gh-pages, gravitee, netlify, vercel: {hook: deploying.site}
  # Notifications and reports, which no control evaluates
  discord, email, matrix, pr-comment, slack, teams: none
  ai-review, codecov, coveralls, deploy-marker, lighthouse-ci, release-notes, release-pr, s3, sentry-release: none
