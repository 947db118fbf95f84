# Common styles of deployments to servers. `expected`: the results of `rollouts.watched`, `rollouts.smoke_and_rollback`
# and, if present, `digests.deploy_by_digest`. A step is `ssh` (a remote script), `run`, or has the keys of GitHub Actions.
counter tested after the loop:
  expected: pass fail
  steps:
    - ssh: |
        cd /srv/shop && docker compose pull && docker compose up -d
        TRIES=0
        MAX=30
        while [ $TRIES -lt $MAX ]; do
          if curl -sf http://localhost:3000/health > /dev/null; then echo up; break; fi
          TRIES=$((TRIES + 1))
          sleep 2
        done
        if [ $TRIES -eq $MAX ]; then docker compose logs; exit 1; fi
        docker system prune -af
timeout that only warns:
  expected: fail fail
  steps:
    - ssh: |
        set -e
        docker compose up -d
        n=0
        until curl -sf localhost:3000/health || [ $n -ge 10 ]; do n=$((n+1)); sleep 3; done
        echo finished
previous commit:
  expected: pass pass
  steps:
    - ssh: |
        set -e
        cd /srv/shop
        BEFORE=$(git rev-parse HEAD)
        git pull && npm ci
        pm2 reload shop
        sleep 5
        if ! curl -f http://localhost:3000/health; then
          git reset --hard $BEFORE
          npm ci
          pm2 reload shop
          exit 1
        fi
        pm2 save
rollback that hides the failure:
  expected: fail fail
  steps:
    - ssh: |
        git pull
        pm2 restart shop
        curl -f localhost:3000/health || { git checkout HEAD~1; pm2 restart shop; }
functions:
  expected: pass pass
  steps:
    - ssh: |
        set -euo pipefail
        healthy() {
          for _ in {1..20}; do
            curl -fsS http://127.0.0.1:8000/healthz && return 0
            sleep 3
          done
          return 1
        }
        start() { docker rm -f shop || true; docker run -d --name shop -p 8000:8000 "$1"; }
        RUNNING=$(docker inspect -f '{{.Image}}' shop)
        start ghcr.io/acme/shop:${{ github.sha }}
        if healthy; then echo ok; else start "$RUNNING"; healthy || echo down; exit 1; fi
status code and backup:
  expected: pass pass
  steps:
    - run: scp app.jar app@shop.example:/tmp/app.jar
    - ssh: |
        cp /opt/shop/app.jar /opt/shop/app.jar.bak
        mv /tmp/app.jar /opt/shop/app.jar
        sudo systemctl restart shop
        sleep 20
        CODE=$(curl -s -o /dev/null -w '%{http_code}' http://localhost:8080/health)
        if [ "$CODE" != "200" ]; then
          mv /opt/shop/app.jar.bak /opt/shop/app.jar
          sudo systemctl restart shop
          exit 1
        fi
restart instead of rollback:
  expected: pass fail
  steps:
    - ssh: |
        docker compose up -d
        curl -f --retry 9 localhost:3000/health || { docker compose restart; exit 1; }
trap:
  expected: pass pass
  steps:
    - run: |
        ssh app@shop.example bash <<'END'
        set -eE
        PREVIOUS=$(readlink /srv/current)
        undo() { ln -sfn "$PREVIOUS" /srv/current; sudo systemctl restart shop; }
        trap undo ERR
        ln -sfn /srv/releases/${{ github.sha }} /srv/current
        sudo systemctl restart shop
        curl --fail --retry 10 --retry-connrefused http://localhost:4000/up
        ls -dt /srv/releases/* | tail -n +6 | xargs rm -rf
        END
blue-green with a count of matches:
  expected: pass pass
  steps:
    - ssh: |
        if docker ps | grep -q blue; then NEW=green; OLD=blue; PORT=8082; else NEW=blue; OLD=green; PORT=8081; fi
        docker compose up -d $NEW
        for n in {1..10}; do
          RESPONSE=$(curl -s http://localhost:$PORT/actuator/health)
          COUNT=$(echo $RESPONSE | grep UP | wc -l)
          if [ $COUNT -ge 1 ]; then break; fi
          if [ $n -eq 10 ]; then exit 1; fi
          sleep 10
        done
        echo "set \$url http://127.0.0.1:$PORT;" | sudo tee /etc/nginx/url.inc
        sudo nginx -s reload
        docker compose stop $OLD
blue-green without a test:
  expected: fail fail
  steps:
    - ssh: |
        docker compose up -d green
        sleep 30
        sudo cp green.conf /etc/nginx/nginx.conf
        sudo systemctl reload nginx
        docker compose stop blue
blue-green in two branches:
  expected: pass pass
  steps:
    - ssh: |
        if [ -z "$(docker ps | grep green)" ]; then
          docker compose up -d green
          until curl -fs http://127.0.0.1:8082/health; do sleep 3; done
          sudo cp green.conf /etc/nginx/nginx.conf
          sudo nginx -s reload
          docker compose stop blue
        else
          docker compose up -d blue
          until curl -fs http://127.0.0.1:8081/health; do sleep 3; done
          sudo cp blue.conf /etc/nginx/nginx.conf
          sudo nginx -s reload
          docker compose stop green
        fi
health of the container:
  expected: pass fail
  steps:
    - ssh: |
        docker compose up -d
        timeout 120 sh -c 'while [ "$(docker inspect -f {{.State.Health.Status}} shop)" != healthy ]; do sleep 2; done'
early exit without changes:
  expected: pass fail
  steps:
    - ssh: |
        set -e
        git fetch
        if git diff --quiet origin/main; then exit 0; fi
        git pull
        source venv/bin/activate
        sudo systemctl restart gunicorn
        wget -q --spider http://localhost:8000/
optional test:
  expected: unknown fail
  steps:
    - ssh: |
        set -e
        docker compose up -d
        if [ -f /etc/check ]; then curl -f localhost:3000/health; fi
background process:
  expected: fail fail
  steps:
    - ssh: |
        pkill -f shop.jar || true
        nohup java -jar shop.jar > out.log 2>&1 &
flag as a command:
  expected: pass fail
  steps:
    - ssh: |
        docker compose up -d
        ready=false
        for ((i=0; i<30; i++)); do
          if curl -fs localhost:3000/health; then ready=true; break; fi
          sleep 2
        done
        if ! $ready; then exit 1; fi
deadline and retagging:
  expected: pass pass
  steps:
    - ssh: |
        docker tag acme/shop:latest acme/shop:previous
        docker compose pull
        docker compose up -d
        ok=0; deadline=$((SECONDS+60))
        while (( SECONDS < deadline )); do
          curl -fs localhost:3000/health && ok=1 && break
          sleep 2
        done
        if [ "$ok" -ne 1 ]; then
          docker tag acme/shop:previous acme/shop:latest
          docker compose up -d
          exit 1
        fi
exported previous tag:
  expected: pass pass
  steps:
    - ssh: |
        PREV_TAG=$(cat .tag)
        export TAG=${{ github.sha }}
        docker compose up -d
        for i in $(seq 12); do
          if curl -fs localhost:3000/health; then echo $TAG > .tag; exit 0; fi
          sleep 5
        done
        export TAG=$PREV_TAG
        docker compose up -d
        exit 1
rollback in a later step:
  expected: pass pass
  steps:
    - ssh: cp -r dist dist.old && git pull && pm2 restart shop
    - run: curl -f --retry 5 https://shop.example/health
    - {ssh: mv dist.old dist && pm2 restart shop, if: failure()}
rollback over a second connection:
  expected: pass pass
  steps:
    - run: |
        ssh app@shop.example 'git pull && docker compose up -d --build'
        if ! curl -f https://shop.example/health; then
          ssh app@shop.example 'git reset --hard HEAD~1 && docker compose up -d --build'
          exit 1
        fi
bastion:
  expected: fail fail fail
  steps:
    - ssh: ssh app@inner.example "docker run -d acme/shop:latest"
generated script:
  expected: pass fail
  steps:
    - run: |
        cat > deploy.sh <<'END'
        set -e
        docker compose up -d --wait
        END
        scp deploy.sh app@shop.example:/tmp/
        ssh app@shop.example bash /tmp/deploy.sh
own runner:
  expected: pass pass
  runner: self-hosted
  steps:
    - run: |
        docker rename shop shop-old && docker stop shop-old
        docker run -d --name shop acme/shop:latest
        curl -f --retry 9 http://localhost:3000/health || { docker rm -f shop; docker start shop-old; exit 1; }
ssm with jq and a waiter:
  expected: pass fail fail
  steps:
    - run: |
        jq -n --arg image acme/shop:latest \
          '{commands: ["set -e", "docker run -d \($image)", "curl -f --retry 9 localhost:3000/health"]}' > p.json
        aws ssm send-command --document-name AWS-RunShellScript --parameters file://p.json
    - run: aws ssm wait command-executed --command-id "$ID"
ssm with a here-document and polling:
  expected: pass fail
  steps:
    - run: |
        SCRIPT=$(cat <<'END'
        cd /srv/shop
        docker compose up -d --wait
        END
        )
        ID=$(aws ssm send-command --parameters "$(echo "$SCRIPT" | jq -Rs '{commands: split("\n")}')")
        for i in $(seq 60); do
          S=$(aws ssm get-command-invocation --command-id $ID --query Status --output text || echo Pending)
          case "$S" in
            Success) exit 0 ;;
            Failed|Cancelled|TimedOut) exit 1 ;;
          esac
          sleep 5
        done
        exit 1
ssm with an ignored waiter:
  expected: fail fail
  steps:
    - run: aws ssm send-command --parameters "commands=['docker compose up -d','curl -f localhost:3000/health']"
    - {run: aws ssm wait command-executed --command-id "$ID", continue-on-error: true}
ssm and a test from the runner:
  expected: pass fail
  steps:
    - run: |
        aws ssm send-command --parameters commands="cd /srv/shop && git pull && pm2 reload shop"
        aws ssm wait command-executed --command-id "$ID"
        curl -f https://shop.example/health
compose with build and image:
  expected: fail fail fail
  files:
    compose.yaml: "services: {proxy: {build: proxy}, web: {build: .}}"
    compose.prod.yaml: "services: {web: {image: 'ghcr.io/acme/shop:${TAG:-latest}'}}"
  steps:
    - ssh: docker compose -f compose.yaml -f compose.prod.yaml up -d --pull always
compose with an exported digest:
  expected: pass fail pass
  files: &variable {compose.yaml: "services: {web: {image: '${IMAGE}'}}"}
  steps:
    - &build {uses: docker/build-push-action@v6, id: build, with: {push: true, tags: "ghcr.io/acme/shop:latest"}}
    - ssh: |
        git pull
        export IMAGE=ghcr.io/acme/shop@${{ steps.build.outputs.digest }}
        docker compose up -d --wait
playbook with a rescue:
  expected: pass unknown # nothing sets `previous_version`
  files:
    deploy.yml: |
      - hosts: web
        tasks:
          - block:
              - docker_container: {name: shop, image: "acme/shop:{{ version }}"}
              - {uri: {url: "http://localhost:3000/health"}, register: r, until: r.status == 200}
            rescue:
              - docker_container: {name: shop, image: "acme/shop:{{ previous_version }}"}
              - fail: {msg: restored}
  steps:
    - run: ansible-playbook deploy.yml
compose with a digest that sudo removes:
  expected: pass fail fail
  files: *variable
  steps:
    - *build
    - ssh: |
        export IMAGE=ghcr.io/acme/shop@${{ steps.build.outputs.digest }}
        sudo docker compose up -d --wait
downloaded script behind a launcher:
  expected: unknown unknown
  steps:
    - ssh: docker login && curl -f "$URL" > run.sh && vaultrun --env=prod -- ./run.sh
only settings:
  expected: not_applicable not_applicable
  steps:
    - ssh: echo A=1 > /srv/shop/.env && chmod 600 /srv/shop/.env
role by its path:
  expected: fail fail
  files:
    deploy.yml: "[{hosts: web, roles: [roles/shop]}]"
    roles/shop/tasks/main.yml: "[{command: docker compose up -d}]"
  steps:
    - run: ansible-playbook deploy.yml
ssm with an encoded script:
  expected: pass fail
  files: {up.sh: "set -e\npm2 start shop\ncurl -f localhost:3000/health\n"}
  steps:
    - run: |
        TEXT=$(base64 -w 0 up.sh)
        aws ssm send-command --parameters "commands=[\"echo '$TEXT' | base64 -d > /tmp/up.sh && /tmp/up.sh\"]"
        aws ssm wait command-executed || true
        STATUS=$(aws ssm get-command-invocation --query Status)
        if [ "$STATUS" != Success ]; then exit 1; fi
ssm with lines from printf:
  expected: pass fail
  steps:
    - run: |
        LINES=$(printf '%s\n' 'cd /srv' 'docker compose up -d --wait' | jq -R . | jq -s .)
        aws ssm send-command --parameters "{\"commands\": $LINES}"
        aws ssm wait command-executed
ssm with an unread file:
  expected: unknown
  steps:
    - run: |
        aws ssm send-command --parameters "$(jq -Rs '{commands: ["docker compose up -d", .]}' missing.sh)"
        aws ssm wait command-executed
blue-green that first starts the proxy:
  expected: pass pass
  steps:
    - ssh: |
        set -e
        docker compose up -d green
        curl -f localhost:8081/health
        docker compose up -d nginx
        sed -i s/blue/green/ nginx.conf
        docker compose exec nginx nginx -s reload
request that only prints details:
  expected: pass fail
  steps:
    - ssh: |
        docker compose up -d
        for i in 1 2 3; do
          if curl -f localhost:3000/health; then curl -s localhost:3000/info | jq .; break; fi
          if [ $i -eq 3 ]; then exit 1; fi
          sleep 3
        done
unread script that is not named like a deployment:
  expected: unknown unknown
  steps:
    - ssh: |
        cd /srv/shop
        ./release.sh
nothing to build:
  expected: fail fail fail
  files:
    compose.yaml: "services: {web: {image: $APP_IMAGE}}"
  steps:
    - uses: actions/checkout@v4
    - run: docker build --push -t acme/shop:latest .
    - run: scp compose.yaml app@shop.example:.
    - ssh: docker compose up --build -d
