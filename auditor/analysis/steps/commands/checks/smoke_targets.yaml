# Programs around smoke tests. Keep each list sorted.

# Programs that may forward a local port to another machine. After them, a request to `localhost` may test the
# deployment.
# Add a proxy or tunnel.
tunnels:
  - cloud-sql-proxy
  - cloudflared
  - docker
  - docker-compose
  - envoy
  - haproxy
  - kftray
  - kubefwd
  - nginx
  - ngrok
  - podman
  - socat
  - ssh
  - telepresence

# Domains of public services. A request to one of them does not test a deployment.
third_parties:
  - api.cloudflare.com
  - api.telegram.org
  - betterstack.com
  - betteruptime.com
  - bing.com
  - checkip.amazonaws.com
  - cronitor.io
  - cronitor.link
  - github.com
  - githubusercontent.com
  - google.com
  - hc-ping.com
  - healthchecks.io
  - icanhazip.com
  - ifconfig.me
  - indexnow.org
  - ipify.org
  - ipinfo.io
  - nosnch.in
  - npmjs.org
  - purge.jsdelivr.net
  - pypi.org
  - sentry.io
  - slack.com
  - uptimerobot.com
