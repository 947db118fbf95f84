# Programs that jobs run, by the effect that they have. Keep each list sorted.

# Programs that change nothing outside of the job. Any program that auditor does not know gives an unknown result.
# Add a program if none of its commands deploys, publishes or deletes anything.
harmless:
  - ((
  - .
  - ":"
  - "["
  - "[["
  - alias
  - ansible-galaxy
  - apk
  - apt
  - apt-get
  - awk
  - base64
  - basename
  - bc
  - break
  - brew
  - bsdtar
  - bundle
  - cargo
  - cat
  - cd
  - cdxgen
  - chmod
  - chown
  - clear
  - cmp
  - column
  - comm
  - command
  - commitlint
  - conform
  - continue
  - corepack
  - coverage
  - cp
  - crc32
  - cut
  - cyclonedx
  - cyclonedx-py
  - cygpath
  - date
  - df
  - diff
  - diffoci
  - dig
  - dirname
  - dive
  - dnf
  - dockerd
  - dockerd-entrypoint.sh
  - dos2unix
  - du
  - echo
  - egrep
  - env
  - envsubst
  - exit
  - export
  - expr
  - false
  - fgrep
  - file
  - find
  - fold
  - gem
  - getent
  - getopts
  - git-cliff
  - go
  - gpg
  - grep
  - gunzip
  - gzip
  - hash
  - head
  - helm-docs
  - hostname
  - id
  - install
  - jd
  - jq
  - kill
  - less
  - let
  - ln
  - local
  - ls
  - lsb_release
  - lychee
  - md5sum
  - microdnf
  - mkdir
  - mktemp
  - mockgen
  - mongodump
  - more
  - mv
  - mysqldump
  - nc
  - nl
  - npm
  - nslookup
  - od
  - openssl
  - paste
  - pg_dump
  - pg_dumpall
  - pg_isready
  - ping
  - pip
  - pip3
  - pipx
  - pnpm
  - popd
  - printenv
  - printf
  - protoc
  - ps
  - pushd
  - pv
  - pwd
  - readlink
  - realpath
  - return
  - rev
  - rm
  - rmdir
  - rustup
  - sccache
  - sed
  - semver
  - seq
  - set
  - sha1sum
  - sha256sum
  - shasum
  - shift
  - shopt
  - sleep
  - sort
  - source
  - sqlc
  - ssh-add
  - ssh-agent
  - ssh-keygen
  - ssh-keyscan
  - stat
  - strings
  - swag
  - sync
  - sysctl
  - tail
  - tar
  - tee
  - templ
  - test
  - time
  - timeout
  - touch
  - tr
  - trap
  - tree
  - true
  - ts
  - tty
  - type
  - ulimit
  - umask
  - uname
  - uniq
  - unset
  - unzip
  - update-ca-certificates
  - uv
  - venv
  - virtualenv
  - wait
  - wait-for-it
  - wait-on
  - wc
  - wget
  - which
  - whoami
  - xxd
  - xz
  - yarn
  - yes
  - yq
  - yum
  - zip
  - zstd

# Programs that run other code. Their effect is unknown unless they only print their version.
# Add a language's interpreter or a task runner.
interpreters:
  - Rscript
  - bazel
  - bun
  - deno
  - grunt
  - gulp
  - invoke
  - java
  - just
  - lua
  - mage
  - make
  - node
  - nox
  - npm
  - npx
  - perl
  - php
  - pnpm
  - pwsh
  - python
  - python3
  - rake
  - ruby
  - task
  - ts-node
  - tsx
  - yarn

# Programs that deploy to a cloud or hosting platform. Add the command-line client of a platform.
cloud_clients:
  - aws
  - az
  - cdk
  - cf
  - copilot
  - doctl
  - eb
  - ecs-cli
  - firebase
  - fly
  - flyctl
  - gcloud
  - gsutil
  - heroku
  - kamal
  - netlify
  - nomad
  - sam
  - scw
  - serverless
  - skaffold
  - sls
  - vercel
  - waypoint

# Programs that scan code or dependencies and fail if they find a problem. Add a scanner that needs no further
# evaluation.
scanners:
  - bandit
  - brakeman
  - bundle-audit
  - bundler-audit
  - checkov
  - conftest
  - dependency-check
  - gosec
  - govulncheck
  - hadolint
  - kics
  - kube-linter
  - kubesec
  - npm-audit
  - osv-scanner
  - pip-audit
  - safety
  - semgrep
  - terrascan
  - tfsec

# Frequent harmless programs, for which `auditor` skips the search for tools, checks and migrations. Add a program only
# if it is in no other list.
basic:
  - ((
  - ":"
  - "["
  - "[["
  - cat
  - cp
  - echo
  - "false"
  - grep
  - id
  - jq
  - let
  - mkdir
  - mktemp
  - mv
  - printf
  - rm
  - sleep
  - "true"
  - uname
  - wait

# Subcommands of deployment tools that are evaluated or deploy nothing. The effect of any other subcommand is unknown.
subcommands:
  argocd: account app cert completion context gpg login logout relogin repo
  flux: build check completion create debug delete diff envsubst events export get list logs pull push reconcile resume
    stats suspend tag trace tree
  helm: chart cm-push completion create del delete dep dependencies dependency diff docs env fetch gcs get history init
    inspect install kubeconform kubeval lint list ls nexus-push package plugin pull push registry repo rollback s3
    schema search secrets show status template test uninstall unittest upgrade verify
  helmfile: apply build cache deps destroy diff fetch init lint list print-env repos show-dag status sync template test
    write-values
  kamal: accessory app audit build config deploy details docs env envify init lock proxy prune push redeploy registry
    remove rollback secrets server setup
  pulumi: about cancel config convert destroy env import install login logout logs new org package plugin policy preview
    refresh schema stack state up update whoami
  terraform: apply console dag destroy find fmt force-unlock get graph graph-dependencies hcl hclfmt hclvalidate import
    info init list login logout metadata modules output output-module-groups plan providers refresh render render-json
    show state taint test validate validate-all validate-inputs workspace
  wrangler: build check d1 delete deploy deployments dev init kv login logout pages publish r2 rollback secret tail
    telemetry triggers types versions whoami

# The verbs of a subcommand that deploy nothing. The effect of any other verb is unknown, unless it is evaluated.
groups:
  docker service: inspect list logs ls ps
  docker stack: config list ls ps services
  flyctl config: display env save show validate
  helm secrets: clean dec decrypt dep dependency dir edit enc encrypt kubeval lint template unittest view
  pulumi stack: export graph history init list ls output select tag unselect

# Options with a value that can precede these verbs.
group_options: [--app, --backend, --config, --cwd, --namespace, --stack, -C, -a, -b, -c, -n, -s]
