application: notes

services:
  proxy:
    after: {web: healthy}
    container:
      image: nginx:1.27
      publish: ["8443:443"]
      configs: [nginx.conf:/etc/nginx/nginx.conf, tls.crt]
      secrets: [tls.key]
      health: {tcp: 443, interval: 2s}

  web:
    replicas: 2
    spread: [{over: node}]
    after: {migrate: succeeded, cache: healthy}
    update: {order: start-first}
    container:
      image: python:3.11
      command: [python3, /run/configs/web.py]
      configs: [web.py]
      secrets: [db-password]
      limits: {memory: 128m}
      health: {http: {port: 8080, path: /health}, interval: 1s, startPeriod: 30s}

  db:
    container:
      image: postgres:15
      env: {POSTGRES_PASSWORD_FILE: /run/secrets/db-password}
      secrets: [db-password]
      volumes: [data:/var/lib/postgresql/data]
      health: {command: pg_isready -h 127.0.0.1, interval: 2s, startPeriod: 2m}

  cache:
    container:
      image: redis:7
      health: {tcp: 6379, interval: 2s}

jobs:
  migrate:
    after: {db: healthy}
    timeout: 5m
    container:
      <<: &client
        image: postgres:15
        env: {PGHOST: db, PGUSER: postgres}
        secrets: [db-password]
      configs: [schema.sql]
      command:
        - sh
        - -c
        - PGPASSWORD=$(cat /run/secrets/db-password) psql -1 -v ON_ERROR_STOP=1 -f /run/configs/schema.sql

  dump:
    schedule: "30 2 * * *"
    timeZone: Europe/Berlin
    retries: 2
    container:
      <<: *client
      volumes: [dumps:/dumps]
      command:
        - sh
        - -c
        - PGPASSWORD=$(cat /run/secrets/db-password) pg_dump -f /dumps/$(date +%a).sql && wc -l /dumps/*.sql

volumes:
  data: {size: 1g}
  dumps: {size: 1g}

configs:
  nginx.conf: {file: nginx.conf}
  web.py: {file: web.py}
  schema.sql: {file: schema.sql}
  tls.crt: {file: tls.crt}

secrets:
  tls.key: {file: tls.key}
  db-password: {env: DB_PASSWORD}
