# A repository with every kind of file. The test replaces each § with another random secret.
auditor.yaml: |
  organization: my-org  # password: §
  scope:
    production: {namespaces: [prod], environments: [production], images: ["ghcr.io/my-org/*"]}
  sources:
    repository: {path: .}
    github_actions: {}
    gocdnext: {}
    kubernetes: {manifests: [cluster/]}
    helm: {charts: [{path: chart, values: [chart/values-prod.yaml], set: {db.password: §}}]}
    terraform: {paths: [infra]}
  waivers:
    - {control: digests.no_moving_tags, subjects: ["*"], reason: "Try it with --password §", requested_by: sam, approved_by: ada, expires: 2099-01-01}
CODEOWNERS: |
  # token: §
  /chart/ nobody
.github/workflows/deploy.yml: |
  on:
    push: {branches: [main]}
    workflow_dispatch:
      inputs:
        api_token: {type: string, default: §}
  env: {SECRET_KEY_BASE: §}
  jobs:
    deploy:
      runs-on: ubuntu-24.04
      environment: production
      container: {image: "node:22", credentials: {username: me, password: §}}
      strategy: {matrix: {db_password: [§, §]}}
      steps:
        - uses: aws-actions/configure-aws-credentials@v4
          with: {aws-secret-access-key: §, aws-access-key-id: example, aws-region: eu-west-1}
        - uses: docker/login-action@v3
          with:
            registry: ghcr.io
            password: §
        - uses: ./.github/actions/ship
          with: {api-key: §}
        - env:
            DB_PASS: §
            SMOKE_TOKEN: §
            SIGNING_KEY: §
          run: |
            helm upgrade --install app ./chart -n prod --set db.password=§ --set extra=$DB_PASS --set key=$SECRET_KEY_BASE --set image.tag=latest
            curl -fsS "https://production.example.com/healthz/$SMOKE_TOKEN" || true
            cosign sign --key "$SIGNING_KEY" ghcr.io/my-org/app:latest
            unknown-tool release "$DB_PASS" ${{ inputs.api_token }} ${{ matrix.db_password }}
            migrate -database "postgres://app:§@db.prod/app" down
            git clone https://bot:§@github.com/my-org/gitops && cd gitops && git push
            kubectl -n prod apply -f https://bot:§@example.com/app.yaml
        - run: ./deploy.sh
        - run: make ship
.github/workflows/broken.yml: |
  on: push
  env: {DB_PASS: "§
  jobs: [
.github/workflows/invalid.yml: |
  on: pull_request
  jobs:
    test:
      runs-on: ubuntu-24.04
      password: §
      steps:
        - run: echo ${{ curl -u me:§ }}
.github/actions/ship/action.yml: |
  inputs:
    api-key: {default: §}
  runs:
    using: composite
    steps:
      - {shell: bash, run: "kubectl -n prod set image deploy/app app=ghcr.io/my-org/app:latest --as=${{ inputs.api-key }} --token §"}
deploy.sh: |
  #!/bin/sh
  . ./deploy.env
  export PGPASSWORD=§
  echo § | docker login -u me --password-stdin ghcr.io
  docker build --build-arg NPM_TOKEN=§ -t ghcr.io/my-org/app:latest . && docker push ghcr.io/my-org/app:latest
  sshpass -p § ssh prod.example.com "./restart $PGPASSWORD $ADMIN_PASSWORD"
  mysql -h db.prod -p§ < db/change.sql
deploy.env: |
  ADMIN_PASSWORD=§
Makefile: "API_TOKEN ?= §\nship:\n\tkubectl -n prod --token=$(API_TOKEN) apply -f cluster/app.yaml\n"
Dockerfile: |
  FROM node:22
  ENV NPM_TOKEN §
.gocdnext/prod.yaml: |
  name: prod
  when: {event: [manual]}
  variables: {DB_PASS: §}
  stages: [deploy]
  jobs:
    deploy:
      stage: deploy
      image: alpine
      variables:
        REGISTRY_PASSWORD: §
      script:
        - helm upgrade --install app oci://me:§@ghcr.io/my-org/app -n prod --set key=${DB_PASS} --set image.tag=latest
        - 'curl -H "Authorization: Bearer §" https://prod.example.com/$REGISTRY_PASSWORD'
    migrate:
      stage: deploy
      uses: ghcr.io/klinux/gocdnext-plugin-flyway@v1
      with: {command: clean, password: §, url: "jdbc:postgresql://db/app?password=§"}
cluster/kustomization.yaml: |
  resources:
    - app.yaml
    - https://bot:§@example.com/my-org/base//app?ref=main
  secretGenerator:
    - {name: db, literals: [password=§]}
cluster/app.yaml: |
  apiVersion: v1
  kind: Secret
  stringData: {url: §}
  metadata: {name: app, namespace: prod}
  ---
  apiVersion: apps/v1
  kind: Deployment
  metadata: {name: app, namespace: prod, labels: {api-token: §}}
  spec:
    template:
      spec:
        containers:
          - name: app
            args: [--password, "§"]
            image: ghcr.io/my-org/app:latest
            env:
              - {name: DB_PASS, value: §}
  ---
  apiVersion: argoproj.io/v1alpha1
  kind: Application
  metadata: {name: other, namespace: argocd}
  spec:
    destination: {namespace: prod, server: "https://kubernetes.default.svc"}
    source:
      repoURL: https://bot:§@example.com/my-org/other.git
      targetRevision: HEAD
      helm: {parameters: [{name: db.password, value: §}]}
  ---
  apiVersion: argoproj.io/v1alpha1
  kind: AnalysisTemplate
  metadata: {name: errors, namespace: prod}
  spec:
    metrics:
      - name: errors
        provider: {web: {url: "https://metrics.example.com/?api_key=§", headers: [{key: Authorization, value: Bearer §}]}}
chart/Chart.yaml: |
  apiVersion: v2
  name: app
  version: 1.0.0
chart/values.yaml: |
  db: {password: §}
  image: {repository: ghcr.io/my-org/app, tag: latest}
chart/values-prod.yaml: |
  image: {tag: latest}
  mailPassword: §
chart/templates/deployment.yaml: |
  apiVersion: apps/v1
  kind: Deployment
  metadata: {name: chart}
  spec:
    template:
      spec:
        containers:
          - name: app
            args: [{{ .Values.mailPassword }}, {{ .Values.db.password }}]
            image: "{{ .Values.image.repository }}:{{ .Values.image.tag }}"
infra/main.tf: |
  variable "db_password" { default = "§" }
  resource "aws_iam_role" "deploy" {
    tags = { secret_key = "§" }
    assume_role_policy = jsonencode({ Statement = [{ Effect = "Allow", Action = "sts:AssumeRoleWithWebIdentity",
      Principal = { Federated = "arn:aws:iam::1:oidc-provider/token.actions.githubusercontent.com" },
      Condition = { StringLike = { "token.actions.githubusercontent.com:sub" = "repo:*" } } }] })
  }
migrations/000002_roles.up.sql: |
  CREATE ROLE app LOGIN PASSWORD '§';
  ALTER TABLE users DROP COLUMN name;
  THIS IS NOT SQL PASSWORD '§';
migrations/000002_roles.down.sql: |
  ALTER ROLE app PASSWORD '§';
Jenkinsfile: |
  sh 'kubectl -n prod --token § apply -f cluster'
