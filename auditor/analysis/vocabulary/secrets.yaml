# What the names of secrets and variables indicate. Entries are regular expressions for whole words of a name in the
# form `UPPER_SNAKE_CASE`. Keep each list sorted.

# Last words of values that are often stored as secrets, but give no access, even after a word such as `KEY`.
# `setting_names.py` has the general rule.
settings:
  - ARN
  - AUDIENCE
  - CA
  - CERT
  - CERTIFICATE
  - CF_API
  - DIR
  - ENVIRONMENT
  - FINGERPRINT
  - HOST_KEY
  - IDS?
  - ISSUER
  - PATH
  - PROVIDER
  - RESOURCE
  - ROLE
  - ROLE_TO_ASSUME
  - SCOPE
  - SERVICE
  - SUBSCRIPTION
  - UR[IL]
  - VERSION

# Words with which a URL contains a password or a token.
secret_urls: [BROKER, "(?:CLOUD)?AMQP", CONNECTION, DATABASE, DB, DEPLOY, DIRECT, "(?:WEB)?HOOK", "MONGO(?:DB)?", MYSQL, PG, "POSTGRES(?:QL)?", "REDIS[A-Z]*(?!_REST)", SMTP, TRIGGER]

# Words of values that give access.
keys:
  - (?:API|ACCESS|AUTH|PRIVATE|SSH|DEPLOY)?KEY
  - (?:AUTH|API)?TOKEN
  - (?:KUBE)?CONFIG
  - (?:PG)?PASS(?:PHRASE|WORD|WD)?
  - (?:WEB)?HOOK
  - AUTH
  - CREDENTIALS?
  - CREDS
  - PAT
  - PEM
  - PROFILE
  - PWD
  - RSA
  - SECRET
  - SERVICE_ACCOUNT

# Platform -> `tools` that change only this platform, `variables` from which its tools read a key, `words` in the names
# of its keys, and `logins`, which are texts in commands and actions that store its key for later steps.
# `policies/lib/stored_keys.rego` has the fix for each platform.
platforms:
  aws:
    tools: [amazon-.*, aws.*, cdk, copilot, eb, sam]
    variables: [AWS_SECRET_ACCESS_KEY]
    words: [AWS]
    logins: ['\.aws/(?:config|credentials)', aws configure]
  azure:
    tools: [az, azd, func, swa]
    variables:
      - 'ARM_(?:ACCESS_KEY|CLIENT_CERTIFICATE|CLIENT_SECRET|SAS_TOKEN)'
      - AZURE_CLIENT_SECRET
      - AZURE_STATIC_WEB_APPS_API_TOKEN
      - PUBLISH_PROFILE
      - SWA_CLI_DEPLOYMENT_TOKEN
    words: [ARM, 'AZURE\w*']
    logins: ['azd? (?:auth )?login']
  cloudflare:
    tools: [cloudflare.*, wrangler]
    variables: ['(?:CF|CLOUDFLARE)_API_(?:KEY|TOKEN)']
    words: [CLOUDFLARE, WRANGLER]
  database:
    variables: [MYSQL_PWD, PGPASSWORD]
  fly:
    tools: [fly, flyctl]
    variables: ['FLY_(?:ACCESS|API)_TOKEN']
    words: ['FLY(?:IO)?']
  gcp:
    tools: [firebase, gcloud.*, gsutil]
    variables: ['FIREBASE_(?:SERVICE_ACCOUNT|TOKEN)', GOOGLE_CREDENTIALS]
    words: [GCLOUD, GCP, GKE, GOOGLE_APPLICATION_CREDENTIALS, SA_KEY, SERVICE_ACCOUNT]
    logins: [gcloud auth]
  heroku:
    tools: [heroku]
    variables: [HEROKU_API_KEY]
    words: [HEROKU]
  kubernetes:
    tools: [argo-rollouts, argocd, flux, helm, helmfile, kubectl, kustomize, oc, skaffold]
    variables: [ARGOCD_AUTH_TOKEN, 'KUBE_?CONFIG\w*']
    words: ['ARGO(?:CD)?', K8S, 'KUBE\w*', OPENSHIFT, RANCHER]
    logins: [argocd login, 'kube/?config', oc login, set-credentials]
  netlify:
    tools: [netlify]
    variables: [NETLIFY_AUTH_TOKEN]
    words: [NETLIFY]
  ssh:
    tools: [ansible, cap, dep, dokku, kamal, rsync, scp, sftp, ssh]
    variables: [SSHPASS]
    words: [SFTP, 'SSH\w*']
    logins: ['id_(?:ecdsa|ed25519|rsa)', ssh]
  vercel:
    tools: [vercel]
    variables: [VERCEL_TOKEN]
    words: [VERCEL]
  other:
    variables:
      - '(?:CONSUL_HTTP|DENO_DEPLOY|DO|HCLOUD|LINODE|NOMAD|TFE|VAULT)_TOKEN'
      - '(?:DIGITALOCEAN|PULUMI|SUPABASE)_(?:ACCESS_)?TOKEN'
      - CF_PASSWORD
      - CLI_CONFIG_CREDENTIALS_TOKEN
      - 'RAILWAY_(?:API_)?TOKEN'
      - SERVERLESS_ACCESS_KEY
      - 'TF_TOKEN_\w+'
    words: ['DEPLOY\w*', DOPPLER, FTP, GIT_CRYPT, OP_SERVICE_ACCOUNT, SOPS, 'TFE?_(?:API_)?TOKEN', VAULT_TOKEN]
