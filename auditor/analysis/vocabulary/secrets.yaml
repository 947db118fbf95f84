# What the names of secrets and variables indicate. Keep each list sorted.

# Words that also count inside longer words. `_` stands for the start or end of a word, `^_` for the start of the name,
# and `_$` for its end. `Condition` in `words.py` explains `then`, `ignored` and `unless`.
groups:
  # Infrastructure consists of `cloud`, `cluster`, `provisioning`, `hosting` and `other_infrastructure`.
  cloud: [
    AWS, AZURE, DEPLOY, GCLOUD, GCP, _SA_KEY_, SERVICE_ACCOUNT,
    {words: [_ARM_], ignored: [_ARM_$]}, {words: [GOOGLE], unless: [API_KEY, CLIENT]},
  ]
  cluster: [_AKS_, CLUSTER, _EKS_, GKE, KUBE, OPENSHIFT, RANCHER, {words: [K8S], unless: [CONTEXT]}]
  provisioning: [PULUMI, TERRAFORM, _TF_, _TFE_]
  hosting:
    - words: [
        _BALENA_, _CAPROVER_, _CLEVER_, _CLOUDFLARE_, _DIGITALOCEAN_, _DOKKU_, _FASTLY_, _FLY_, _FTP_, _GIGALIXIR_,
        _HEROKU_, _KOYEB_, _NETLIFY_, _RAILWAY_, _RCLONE_, _SCALINGO_, _SFTP_, _SHOPIFY_CLI_, _SURGE_, _UPSUN_, _VERCEL_,
      ]
      unless: [HOOK]
  other_infrastructure: [HELM, SSH, SWARM_, VAULT, {words: [ARGO], ignored: [_ARGOS_, CARGO]}]
  # Many services are named after the cloud, so this word counts only for the login of a cloud's client.
  any_cloud: [{words: [CLOUD], ignored: [CLOUDINARY, DAGGER_CLOUD, NX_CLOUD, SONAR_CLOUD, SONARCLOUD]}]

  # Like `hosting`, these words count more than those for reports and packages, as in `DOCKER_HOST_SSH_KEY`.
  server: [AWS_SECRET, KUBE, SSH, {words: [SERVER_], ignored: [SERVER_$]}]
  deployment_key: [{words: [_DEPLOY_], then: [KEY, PASSWORD, TOKEN]}]
  ssh_key: [ID_RSA, PRIVATE_KEY, SSH]
  login: [ADMIN, DATABASE, PASSW]
  database: [DATABASE, _DB, DSN, FLYWAY, GOOSE, JDBC, LIQUIBASE, MIGRAT, PG, POSTGRES, SQL]
  secret_manager: [
    _1PASSWORD_, _AKEYLESS_, _BITWARDEN_, _BWS_, _CONJUR_, _DOPPLER_, _INFISICAL_, _KSM_, _ONEPASSWORD_, _OP_CONNECT_,
    _OP_SERVICE_ACCOUNT_, _VAULT_ACTION_, _VAULT_SECRET_ID_, _VAULT_TOKEN_,
  ]
  decryption_key: [
    _DOTENV_KEY_, _DOTENV_PRIVATE_KEY_, _ENV_ENCRYPTION_KEY_, _GIT_CRYPT_KEY_, _RAILS_MASTER_KEY_, _SOPS_AGE_KEY_,
    _SYMFONY_DECRYPTION_SECRET_, _VAULT_PASS_, _VAULT_PASSWORD_,
  ]

  # The name of a service that deploys shows that a webhook is no chat, as in `DISCORD_BOT_COOLIFY_WEBHOOK`.
  chat_service:
    - words: [DINGTALK, DISCORD, FEISHU, MATTERMOST, NOTIF, SLACK, TEAMS, TELEGRAM, ZULIP]
      unless: [COOLIFY, DOKPLOY, EASYPANEL, PORTAINER, _RENDER_]
  # Words for messages that also occur in the names of applications.
  messages: [ALERT, CHAT]
  harmless_webhook: [{words: [WEBHOOK], unless: [COOLIFY, DEPLOY, DOKPLOY, EASYPANEL, PORTAINER, RENDER]}]
  # Coverage, scanners, chat, error tracking, translations and caches.
  reporting: [
    AIRBRAKE, APPSIGNAL, ^_ARGOS_, ASANA, AXIOM, BENCHER, BROWSERSTACK, BUGSNAG, BUILDBUDDY, ^_BUNDLE_, CACHIX, CC_TEST,
    CHATWORK, CHECKLY, CHROMATIC, CODACY, CODE_CLIMATE, CODECLIMATE, CODECOV, CODSPEED, COMPOSER_AUTH, COVERAGE,
    COVERALLS, CROWDIN, CYPRESS, DAGGER_CLOUD, DATADOG, ^_DD_, DEEPSOURCE, ^_DEPOT_, DEVELOCITY, DINGTALK, DISCORD,
    FEISHU, FONT_AWESOME, FONTAWESOME, FOSSA, _GIST, GITBOOK, GITGUARDIAN, GITLEAKS, GOOGLE_SERVICES_, GOTIFY,
    GRADLE_CACHE, GRADLE_E, HONEYBADGER, HONEYCOMB, INDEXNOW, INFRACOST, JIRA, LHCI, LICENSE, ^_LINEAR_A, LOCALAZY,
    LOCIZE, LOG_ANALYTICS, LOGTAIL, LOKALISE, MATTERMOST, MONDOO, NEW_RELIC, NEWRELIC, NTFY, NVD_, NX_CLOUD, OPSGENIE,
    PACT_BROKER, PAGERDUTY, PERCY, _PHRASEAPP_, POEDITOR, POSTHOG_CLI, PUSHOVER, QLTY, ^_README_, ROLLBAR, SAUCE,
    SCORECARD, SEMGREP, SENTRY, SERVICE_NOW, SERVICENOW, SHOUTRRR, SLACK, SNYK, SONAR, STATUSPAGE, TEAMS, TELEGRAM,
    TOLGEE, TRANSIFEX, TRELLO, WEBLATE, WECOM, ZULIP, {words: [_PHRASE_, TURBO_], ignored: [_PHRASE_$, TURBO_$]},
  ]
  # Words of `reporting` for services that can change a build.
  builds: [BUILDBUDDY, BUNDLE_, CACH, COMPOSER, DAGGER, DEPOT_, DEVELOCITY, GIST, GRADLE, NX_CLOUD, TURBO_]

  image_registry: [COSIGN, DOCKER, GHCR, HARBOR, QUAY, {words: [REGISTRY], unless: [CARGO, MAVEN, NPM, NUGET, PYPI]}]
  package_registry: [
    ARTIFACTORY, CARGO, CHOCO, CLOJARS, COCOAPODS, CONAN, CRATES, GEM_HOST, HOMEBREW, MAVEN, NEXUS, NODE_AUTH, NPM,
    NUGET, OSSRH, OVSX, PSGALLERY, PYPI, RUBYGEMS, SNAPCRAFT, SONATYPE, ^_SVN_, TWINE, VSCE, WINGET,
    {words: [HEX_], ignored: [HEX_$]},
  ]
  app_store: [APP_STORE, APPLE_, APPSTORE, ^_ASC_, ^_CSC_, ^_FASTLANE_, KEYSTORE, ^_MATCH_, NOTARI, ^_TAURI_]
  gpg: [GPG, {words: [PGP], ignored: [PGPASS, PGPORT]}]
  signing: [COSIGN, SIGNING]
  git_host: [
    _APP_PRIVATE_KEY_$, _BOT_, _GH_, _GITHUB_, _PAT_, PERSONAL_ACCESS, _RENOVATE_, {words: [_GIT_], ignored: [_GIT_CRYPT]},
  ]
  models_and_mail:
    - words: [
        ANTHROPIC_, CLAUDE_, CLAUDE_CODE_, DEEPSEEK_, GEMINI_, GROQ_, MAILGUN_, MISTRAL_, OPEN_AI_, OPENAI_, OPENROUTER_,
        POSTMARK_, RESEND_, SENDGRID_,
      ]
      then: [API_KEY_$, BASE_URL_$, DEPLOYMENT_$, DEPLOYMENT_ID_$, DEPLOYMENT_NAME_$, ENDPOINT_$, KEY_$, OAUTH_TOKEN_$]
  social_network:
    - words: [^_BLUESKY_, ^_BSKY_, ^_FACEBOOK_, ^_INSTAGRAM_, ^_LINKEDIN_, ^_MASTODON_, ^_REDDIT_, ^_TWITTER_]
      unless: [ADMIN, DB, HOOK, POSTGRES]
  social_login: [_API_KEY_$, _APP_PASSWORD_$, _CONSUMER_KEY_$, _HANDLE_$, _INSTANCE_$, _SECRET_$, _SERVER_$, _TOKEN_$]
  read_only: [{words: [_KEY_READ_, _READ_KEY_, _READ_ONLY_, _READ_TOKEN_, _READONLY_, _TOKEN_READ_], unless: [WRITE]}]

  # Prefixes of variables that a framework copies into the files for browsers, and words that contradict them.
  browser: [
    ^_EXPO_PUBLIC_, ^_GATSBY_, ^_NEXT_PUBLIC_, ^_NUXT_PUBLIC_, ^_PUBLIC_, ^_REACT_APP_, ^_VITE_, ^_VUE_APP_,
  ]
  private: [ADMIN, CREDENTIAL, DATABASE, DEPLOY, KUBE, PASS, PRIVATE, SECRET, SERVICE, SSH, TOKEN]
  public_value:
    - {words: [PUBLIC_KEY, PUBLIC_SSH_KEY, PUBLICKEY]}
    - {words: [EXPO_PUBLIC_, NEXT_PUBLIC_, NUXT_PUBLIC_], unless: [PRIVATE_KEY, PRIVATEKEY, SECRET]}

# Whole words, also in the plural. The last known noun of a name shows whether it is a setting.
nouns:
  # Before the noun of a setting, these only describe it, as in `AUTH_DOMAIN`.
  confidential: [
    ACCESS, ACCOUNT, ADMIN, BEARER, CODE, COOKIE, DOTENV, DSA, ECDSA, ED25519, ENV, FILE, GPG, HASH, HEADER, HMAC,
    IDENTITY, JWK, JWT, LICENSE, LINK, LOGIN, MNEMONIC, OTP, P12, PFX, PIN, PK, PRIVATE, RSA, SALT, SEED, SSH, TOTP,
  ]
  # Settings that other words can follow, as in `TABLE_NAME_ORDERS`.
  attributes: [
    ARN, BUCKET, COLLECTION, COUNT, DOMAIN, ENABLED, HOST, HOSTNAME, ID, INTERVAL, LEVEL, LIMIT, MAX, MODE, NAME,
    NAMESPACE, PORT, PROPERTY, REGION, SIZE, TAG, TARGET, TIMEOUT, TOPIC, TTL, USERNAME, VERSION,
  ]
  # Settings only at the end of a name: `CLUSTER_ADMIN` can be a key.
  resources: [
    ADDR, ADDRESS, ALLOWEDIP, APP, AUDIENCE, BRANCH, CIDR, CLUSTER, CONTAINER, DATASET, DIR, DIRECTORY, DISTRIBUTION,
    EMAIL, FOLDER, GROUP, HOSTEDZONE, IDENTIFIER, IMAGE, INSTANCE, IP, ISSUER, LOCATION, MESSAGE, MODEL, NUMBER, ORIGIN,
    PACKAGE, PATH, PREFIX, PROJECT, REALM, REDIRECT, REPO, REPOSITORY, RG, SCHEMA, SERVER, SLUG, SPACE, STACK, SUBNET,
    TABLE, TEAM, TENANT, USER, VNET, VPC, ZONE,
  ]

# The remaining entries are regular expressions for whole words of a name in the form `UPPER_SNAKE_CASE`.

# Last words of values that are often stored as secrets, but give no access, even after a word such as `KEY`.
settings: [
  ARN, AUDIENCE, CA, CERT, CERTIFICATE, CF_API, DIR, ENVIRONMENT, FINGERPRINT, HOST_KEY, ID, IDS, ISSUER, PATH, PROVIDER,
  RESOURCE, ROLE, ROLE_TO_ASSUME, SCOPE, SERVICE, SUBSCRIPTION, URI, URL, VERSION,
]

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

# Platform -> `words` in the names of its keys, and `logins`, which are texts in commands and actions that store its key for
# later steps. `tools` that change only this platform, and `variables` from which they read a key, are listed here only if
# the catalog has no file for them. `policies/lib/stored_keys.rego` has the fix for each platform.
platforms:
  aws:
    tools: [amazon-.*, aws.*]
    words: [AWS]
    logins: ['\.aws/(?:config|credentials)', aws configure]
  azure:
    variables: ['ARM_(?:ACCESS_KEY|CLIENT_CERTIFICATE|CLIENT_SECRET|SAS_TOKEN)']
    words: [ARM, 'AZURE\w*']
    logins: ['azd? (?:auth )?login']
  cloudflare:
    tools: [cloudflare.*]
    words: [CLOUDFLARE, WRANGLER]
  database:
    variables: [MYSQL_PWD, PGPASSWORD]
  fly:
    words: ['FLY(?:IO)?']
  gcp:
    tools: [gcloud.*]
    words: [GCLOUD, GCP, GKE, GOOGLE_APPLICATION_CREDENTIALS, SA_KEY, SERVICE_ACCOUNT]
    logins: [gcloud auth]
  heroku:
    words: [HEROKU]
  kubernetes:
    variables: ['KUBE_?CONFIG\w*']
    words: ['ARGO(?:CD)?', K8S, 'KUBE\w*', OPENSHIFT, RANCHER]
    logins: [argocd login, 'kube/?config', oc login, set-credentials]
  netlify:
    words: [NETLIFY]
  ssh:
    tools: [dep]
    words: [SFTP, 'SSH\w*']
    logins: ['id_(?:ecdsa|ed25519|rsa)', ssh]
  vercel:
    words: [VERCEL]
  other:
    variables: ['(?:CONSUL_HTTP|HCLOUD|LINODE|VAULT)_TOKEN', 'TF_TOKEN_\w+']
    words: ['DEPLOY\w*', DOPPLER, FTP, GIT_CRYPT, OP_SERVICE_ACCOUNT, SOPS, 'TFE?_(?:API_)?TOKEN', VAULT_TOKEN]
