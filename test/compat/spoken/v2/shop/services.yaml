name: web-app
replicas: 0
container:
  image: redis
  command:
    - serve
    - --greeting
    - hello world
  keepEntrypoint: true
  env:
    VERSION: "1.10"
    PRICE: $5
  workdir: /srv
  user: www-data
  hostname: www
  labels:
    tier: front
  publish:
    - 8080:80
    - 53:53/udp
  limits:
    memory: 256M
    cpus: ".5"
    pids: "100"
  health:
    command:
      - /bin/sh
      - -c
      - curl -f localhost
    interval: 1m30s
    retries: 3
  restart: never
  init: true
  readOnly: true
  tmpfs:
    - /tmp
  capDrop:
    - ALL
---
name: db
replicas: 1
container:
  image: redis
  command:
    - tini
    - --
    - postgres
  env:
    DAY: monday
  volumes:
    - db-data:/var/lib/data:size=10g
    - old:/old:ro,size=10g
  secrets:
    - password
  configs:
    - settings:/etc/pg.conf
  stopGrace: 30s
  stopSignal: SIGINT
---
name: migrate
replicas: 1
container:
  image: redis
  noHealthcheck: true
  restart: on-failure
