# services.yaml is what "godwit convert" of 0.2 prints for this file.
services:
  web_app:
    image: redis
    command: serve --greeting "hello world"
    environment: [VERSION=1.10, PRICE=$$5, PATH]
    env_file: variables.txt
    ports: ["8080:80", 9000, "127.0.0.1:1:1", { target: 53, published: 53, protocol: udp }]
    volumes: ["./src:/src", "./variables.txt:/etc/variables", /cache]
    depends_on: { migrate: { condition: service_completed_successfully } }
    networks: [default, back]
    deploy: { replicas: 0, resources: { limits: { cpus: .5, memory: 256M, pids: 100 } } }
    healthcheck: { test: curl -f localhost, interval: 1m30s, retries: 3 }
    labels: { tier: front }
    hostname: www
    user: www-data
    working_dir: /srv
    restart: "no"
    init: true
    tty: true
    cap_drop: [ALL]
    read_only: true
    tmpfs: /tmp
  db:
    image: redis
    entrypoint: [tini, --]
    command: [postgres]
    environment: { DAY: monday }
    volumes: ["db_data:/var/lib/data", { type: volume, source: old, target: /old, read_only: true }]
    secrets: [password]
    configs: [{ source: settings, target: /etc/pg.conf, mode: 0440 }]
    networks: [back]
    stop_grace_period: 30s
    stop_signal: SIGINT
  migrate: { image: redis, restart: "on-failure:2", healthcheck: { disable: true } }
volumes: { db_data: { name: shop_db_data }, old: {} }
networks: { back: {} }
secrets: { password: { file: not-on-this-machine, name: shop_password } }
configs: { settings: { file: variables.txt } }
