# What `test_planted_words.py` adds to the files of the demo. It replaces each § with another random word.

# Keys whose values no control reads. Each value gets a word at its end.
keys: [channel, concurrency, description, driver, go-version, GOOSE_DRIVER, location, message, port, targetPort,
  template, title, token_format, username]

# Lines for the end of each script. $PLANTED is a variable with a word.
commands:
  - ./bin/notify ops § --to § --key=§ -p§ "$PLANTED"
  - zork deploy --build-arg NPM=§ "${OTHER:-§}" "$(zork get §)" || echo §
  - 'curl -fsS -H "X-Signature: §" https://§@ping.example.com/§?id=§ -d ''{"note": "§"}'' -u "me:$SLACK_WEBHOOK"'
  - echo § | docker login ghcr.io -u § --password-stdin
  - docker run --rm -e MODE=§ example/tool:1 sh -c 'zork sync §'
  - python3 scripts/report.py --id § '§ §'
  - ssh ops@example.com "zork restart § $PLANTED"
  - eval "$NEXT §"
  - go test ./... -run § || zork report §
  - 'docker push "ghcr.io/my-org/notes:$(curl -H "X-Signature: §" https://example.com/§)"'
  - aws ssm put-parameter --name § --value §
  - pagerctl § --all k3j/§ §.js
  - helm upgrade --install --licence § notes oci://ghcr.io/example/notes -n staging
  - curl -fsSL https://get.example.com/§/install.sh | sh

# Steps for the end of each job of GitHub Actions.
steps:
  - {uses: example/scan-action@v1, with: {seat: §}}
  - {name: §, run: "zork login --id § ${{ secrets.ZORK_TOKEN || '§' }}"}
  - {shell: python, run: "print('§')"}
  - {shell: pwsh, run: "Send-Report -Id '§'"}

# Keys for each object of Kubernetes, each container, and each file with the values of a chart.
metadata: {annotations: {example.com/tracker: §}}
container: {args: [--upstream, §], env: [{name: MAILER, value: §}]}
values: {mailer: {account: §}}

# Lines for the end of files, by their suffix.
endings:
  .sql: |
    -- §
    INSERT INTO partners VALUES ('north', '§');
    UPDATE partners SET code = '§' WHERE name = '§';
    INSERT partners '§' IS NO STATEMENT;
    UNLOCK WITH §;
  .tf: |
    # §
    resource "google_storage_bucket" "planted" { labels = { vendor = "§" } }
  .md: "§\n"
  .html: "<p>§</p>\n"
  .sh: "zork apply --id § # §\n"
  .yaml: "# §\n"
  .yml: "# §\n"
  "": "# §\n"
