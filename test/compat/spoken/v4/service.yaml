# Every key that a file of services can have.
name: web
replicas: 3
spread: [{ over: zone, maxSkew: 2 }, { over: node }]
update: { batch: 2, pause: 5s, order: start-first, monitor: 2s, timeout: 5m, onFailure: pause }
disruption: { maxUnavailable: 25% }
container:
  image: nginx
  command: [nginx, -g, daemon off;]
  env: { A: "1", B: two }
  workdir: /srv
  user: www-data
  limits: { memory: 256m, cpus: 0.5, pids: 100, disk: 1g }
  labels: { app: web }
  health: { http: { port: 80, path: /health }, interval: 5s, timeout: 2s, retries: 4, startPeriod: 30s }
  restart: { policy: on-failure, initial: 500ms, max: 30s, resetAfter: 1m }
  migration: cold
  blackoutBudget: 300ms
  cures: false
  stopGrace: 30s
  stopSignal: SIGINT
  constraints: [zone=a, kernel!=5]
  affinity: [app=db]
  antiAffinity: [app=web]
  publish: ["8080:80", "5353:53/udp"]
  strategy: pack
  project: team
  priority: -5
  preemption: stop
  failover: never
---
name: second
update: { order: stop-first, onFailure: rollback }
disruption: { maxUnavailable: 1 }
container:
  image: nginx
  env: { A: "1" }
  labels: { app: web }
  health: { tcp: 80 }
  restart: never
  migration: live
  strategy: spread
  preemption: move
  failover: auto
---
name: third
container:
  image: nginx
  health: { command: test -e /ready }
  restart: always
  migration: never
  preemption: never
---
name: fourth
container:
  image: nginx
  health: { command: [test, -e, /ready] }
---
name: fifth
x-limits: &limits { files: 4096, logSize: 16m }
container:
  image: nginx
  hostname: www
  limits:
    { <<: *limits, ioRead: 10m, ioWrite: 5m, iopsRead: 200, iopsWrite: 100, netRate: 100mbit, ioWeight: 50, cpuWeight: 200, cpuset: 0-3, swap: 64m, memory: 1g, pids: none }
  backupEvery: 6h
  backupKeep: 7d,4w
  init: true
  readOnly: true
  tmpfs: ["/tmp:64m"]
  lxcfs: true
  dns: [192.0.2.53]
  devices: [/dev/fuse]
  capAdd: [IPC_LOCK]
  capDrop: [MKNOD]
  noNewPrivileges: true
  ulimits: ["core=0:unlimited"]
  sysctls: [net.core.somaxconn=1024]
  volumes: ["data:/data:size=10g", "nas:/srv/www:/www:ro"]
  secrets: [password]
  configs: ["nginx.conf:/etc/nginx/nginx.conf"]
  networks: [back, default]
  address: lan
  outbound: false
  allow: ["from=project:web,port=5432"]
---
name: sixth
container: { image: debian, system: true }
---
name: seventh
after: { web: healthy, second: started }
container:
  image: nginx
  command: [-v]
  keepEntrypoint: true
  noHealthcheck: true
  publishAll: true
  publish: ["127.0.0.1:8081:80"]
  tty: true
  interactive: true
  seccompUnconfined: true
  aliases: [www]
  verifyMoves: true
  sleepAfter: 10m
  keepUnhealthy: true
  volumes: ["common:/common:shared,subpath=a/b", "fast:/fast:size=1g,fs=xfs"]
  secrets: ["password:/etc/password:mode=0440,uid=33,gid=33"]
---
name: eighth
global: true
likeCompose: true
container:
  image: nginx
  isolated: true
  tmpfs: ["/tmp:64m,mode=770,uid=33,gid=33,noexec"]
  extraHosts: [db=192.0.2.7]
  groupAdd: [audio]
  configs: ["nginx.conf:/etc/nginx/nginx.conf:ro=true"]
  routes: [shop.example.org, "example.org/api,port=8080,certificate=pair"]
