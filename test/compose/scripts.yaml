# See script.ts for the steps, and play.ts for the program and the probe. Files are seen below /m and /store.
unchanged:
  - up: { web: {} }
  - up: {}
variables:
  - here: printf 'VA=file\nVB=file\n' >web.env; echo X=one >.env
    up: { web: { env_file: web.env, environment: { VB: own, VC: "${X}", VD: "${NONE:-else}" } } }
  - { here: echo X=two >.env, up: {} }
  - { here: echo VA=edited >web.env, up: {} }
only-the-changed-one:
  - up: { db: {}, web: { depends_on: [db] } }
  - up: { db: { environment: { V: new } } }
named-volume:
  - up: { db: { volumes: ["data:/m/data"] } }
  - { inside: { db: echo rows >/m/data/f }, down: true, up: {} }
  - { down: volumes, up: {} }
volume-from-image:
  - up: { db: { image: store, volumes: ["data:/store"] } }
  - { inside: { db: mv /store/file /store/other }, up: { db: { environment: { V: new } } } }
volume-elsewhere:
  - up: { db: { volumes: ["data:/m/one"] } }
  - { inside: { db: echo rows >/m/one/f }, up: { db: { volumes: ["data:/m/two:ro", "more:/m/three"] } } }
  - inside: { db: touch /m/two/g }
volumes-from:
  - up: { app: { volumes: [/m/anonymous] }, web: { volumes_from: ["app:ro"] } }
  - inside: { app: echo page >/m/anonymous/f, web: rm /m/anonymous/f }
image-volume:
  - up: { db: { image: store } }
  - { inside: { db: echo rows >/store/f }, restart: db }
  - up: { db: { environment: { V: new } } }
  - { down: true, up: {} }
image-volume-of-replicas:
  - up: { db: { image: store } }
  - { inside: { db: echo rows >/store/f }, up: { db: { scale: 2 } } }
  - up: { db: { scale: 1 } }
anonymous-volume-scaled:
  - up: { db: { volumes: [/m/anonymous] } }
  - { inside: { db: echo one >/m/anonymous/f }, up: { db: { scale: 2 } } }
  - { inside: { db: echo two >/m/anonymous/f }, up: { db: { scale: 1 } } }
written-file:
  - {
      here: echo first >state; chmod 600 state; chown 5:6 state,
      up: { app: { volumes: ["./state:/m/state"] } },
    }
  - { inside: { app: echo second >>/m/state }, restart: app }
  - { down: true, up: {} }
written-file-with-reader:
  - {
      here: echo first >state,
      up: { reader: { volumes: ["./state:/m/state:ro"] }, writer: { volumes: ["./state:/m/state"] } },
    }
  - inside: { reader: echo no >>/m/state, writer: echo yes >>/m/state }
written-file-edited:
  - { here: echo first >settings, up: { app: { volumes: ["./settings:/m/settings"] } } }
  - { here: echo second >settings, up: {} }
read-only-file:
  - {
      here: echo first >settings; chmod 640 settings; chown 5:6 settings,
      up: { app: { volumes: ["./settings:/m/settings:ro"] } },
    }
  - { inside: { app: echo no >>/m/settings }, here: echo second >settings, up: {} }
folder-edited:
  - {
      here: mkdir -p conf/old; echo one | tee conf/a conf/b conf/old/c,
      up: { web: { volumes: ["./conf:/m/conf:ro"] } },
    }
  - {
      here: 'cd conf; echo two >a; chmod 755 b; rm -r old; mkdir -p new/deep; echo new >"new/deep/ä b"; ln -s a link',
      up: {},
    }
  - { here: cd conf; rm -r a link new; mkdir a; echo in >a/f; echo file >new; chown 9:9 b, up: {} }
folder-before-apply:
  - { here: mkdir conf; echo one >conf/a, up: { web: { volumes: ["./conf:/m/conf:ro"] } } }
  - here: echo two >conf/a
folder-edited-while-down:
  - { here: mkdir conf; echo one >conf/a, up: { web: { volumes: ["./conf:/m/conf:ro"] } } }
  - { here: echo two >conf/a, down: true, up: {} }
folder-of-both:
  - { here: mkdir site; echo one | tee site/a site/b site/c, up: { web: { volumes: ["./site:/m/site"] } } }
  - {
      inside: { web: cd /m/site; echo own | tee upload >b; rm c; chown -R 33:33 . },
      here: echo two >site/a,
      up: {},
    }
folder-conflict:
  - { here: mkdir site; echo one >site/a, up: { web: { volumes: ["./site:/m/site"] } } }
  - { inside: { web: echo own >/m/site/a }, here: echo two >site/a, up: {} }
folder-missing:
  - up: { web: { volumes: ["./later:/m/later"] } }
  - { inside: { web: echo own >/m/later/a }, here: mkdir -p later; echo new >later/b, up: {} }
folder-over-image:
  - { here: mkdir empty, up: { web: { image: store, volumes: ["./empty:/store"] } } }
folder-after-down-volumes:
  - { here: mkdir site; echo one >site/a, up: { web: { volumes: ["./site:/m/site"] } } }
  - { inside: { web: echo own >/m/site/upload }, down: volumes, up: {} }
large-file:
  - {
      here: mkdir site; seq 9 >site/a,
      up: { web: { volumes: ["./site:/m/site"], environment: { ASK: md5sum /m/site/a } } },
    }
  - { here: seq 300000 >site/a, up: {} }
nested:
  - here: mkdir theme; echo one | tee theme/a settings
    up:
      {
        web:
          {
            image: store,
            volumes: ["./theme:/store/themes/own", "./settings:/store/settings:ro"],
            tmpfs: ["/store/cache:mode=755"],
          },
      }
  - {
      inside: { web: echo own | tee /store/upload >/store/cache/f },
      here: echo two >theme/a,
      up: { web: { environment: { V: new } } },
    }
nested-in-folder:
  - {
      here: mkdir -p app/modules; echo local >app/modules/a,
      up: { web: { volumes: ["./app:/m/app", /m/app/modules] } },
    }
  - { inside: { web: echo own >/m/app/modules/b }, here: echo new >app/c, up: {} }
tmpfs:
  - up:
      {
        web:
          {
            tmpfs: ["/m/a:mode=770,uid=33,gid=34,size=1m", "/m/b:noexec", "/m/c:exec"],
            volumes: [{ type: tmpfs, target: /m/d, tmpfs: { mode: 448 } }],
          },
      }
  - inside: { web: "for d in b c; do echo 'echo runs' >/m/$d/x; chmod +x /m/$d/x; /m/$d/x; done" }
tmpfs-programs:
  - up: { web: { tmpfs: [/m/a], environment: { ASK: grep /m/a /proc/mounts | grep -c noexec } } }
secrets-and-configs:
  - here: echo key >key; chmod 444 key
    top: { secrets: { key: { file: key } }, configs: { motd: { content: hello } } }
    up: { web: { secrets: [key], configs: [{ source: motd, target: /m/motd }] } }
user-and-groups:
  - up:
      {
        web:
          {
            user: "1000:1001",
            group_add: [staff, "44"],
            working_dir: /tmp,
            environment: { ASK: "grep Groups /proc/1/status | grep -o '44 50'" },
          },
      }
extra-hosts:
  - up:
      {
        web:
          {
            hostname: box,
            extra_hosts: ["one:192.0.2.1", "two=[2001:db8::2]"],
            environment: { ASK: "hostname; grep -E 'one|two' /etc/hosts" },
          },
      }
  - up: { web: { extra_hosts: { one: 192.0.2.9 } } }
names:
  - up:
      db: { container_name: names_db, networks: { default: { aliases: [sql] } } }
      web: { depends_on: [db], links: ["db:linked"], environment: { NAMES: db names_db sql linked } }
networks:
  - top: { networks: { front: {}, back: {} } }
    up:
      {
        db: { networks: [back] },
        web: { networks: [front, back], environment: { NAMES: db proxy } },
        proxy: { networks: [front], environment: { NAMES: db web } },
      }
resolver:
  - up:
      {
        api: {},
        proxy: { depends_on: [api], environment: { ASK: nslookup -type=a api 127.0.0.11 | grep -c ^Name } },
      }
ports:
  - up: { web: { ports: ["127.0.0.1:18081:80"] } }
  - up: { web: { ports: ["127.0.0.1:18082:80"] } }
rename:
  - up: { db: { image: store, volumes: ["data:/m/data"], ports: ["127.0.0.1:18083:80"] } }
  - { inside: { db: echo rows | tee /store/f >/m/data/f }, rename: [db, sql], up: {}, prune: true }
rename-without-prune:
  - up: { db: { volumes: ["data:/m/data"] } }
  - { rename: [db, sql], up: {} }
leftover-has-the-name:
  - up: { old: { container_name: taken } }
  - up: { old: null, new: { container_name: taken } }
leftover:
  - up: { web: {}, old: {} }
  - up: { old: null }
  - { up: {}, prune: true }
ended:
  - up: { web: {} }
  - crash: web
  - up: {}
  - { stop: web, up: {} }
restarts:
  - up: { a: { restart: always }, b: { restart: on-failure } }
  - { crash: a }
  - { crash: b, stop: a }
one-shot:
  - up:
      seed:
        {
          restart: on-failure,
          volumes: ["data:/m/data"],
          environment: { FIRST: echo run >>/m/data/runs; exit },
        }
      web: { depends_on: [seed], volumes: ["data:/m/data"] }
  - up: {}
job:
  - up:
      migrate: { volumes: ["data:/m/data"], environment: { FIRST: echo run >>/m/data/runs; exit } }
      web:
        { depends_on: { migrate: { condition: service_completed_successfully } }, volumes: ["data:/m/data"] }
  - up: {}
crash-at-first:
  - up: { app: { restart: always, environment: { FIRST: "[ -e /tried ] || { touch /tried; exit 1; }" } } }
  - up: { app: { environment: { V: new } } }
broken-update:
  - up: { app: {} }
  - up: { app: { environment: { FIRST: exit 3 } } }
order:
  - up:
      db:
        {
          volumes: ["journal:/m/journal"],
          environment: { SLOW: "0.5" },
          healthcheck: { test: "test -e /dev/shm/ready", interval: 1s, retries: 60 },
        }
      web:
        {
          volumes: ["journal:/m/journal"],
          environment: { SLOW: "2" },
          depends_on: { db: { condition: service_healthy } },
        }
  - { down: true, up: {} }
order-of-ended:
  - up:
      db:
        {
          volumes: ["journal:/m/journal"],
          environment: { SLOW: "2" },
          healthcheck: { test: "test -e /dev/shm/ready", interval: 1s, retries: 60 },
        }
      web: { volumes: ["journal:/m/journal"], depends_on: { db: { condition: service_healthy } } }
  - { stop: web, crash: db, up: {} }
include:
  - here: "echo 'services: {db: {image: plain, environment: {VA: part, VB: part}}}' >part.yaml"
    top: { include: [part.yaml] }
    up: { db: { environment: { VB: own } } }
global:
  - up: { watcher: { deploy: { mode: global } } }
