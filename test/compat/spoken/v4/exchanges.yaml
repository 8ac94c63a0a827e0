godwit: status -o json
exitCode: 0
prints:
  leader: some leader
  epoch: 1002
  logSequence: 1003
  snapshotSequence: 1004
  stateHash: some state hash
  versions:
    godwit: some version
    nats: some nats version
  nodes:
    ready: 108
    total: 109
    off: 3000
  containers:
    running: 110
    total: 111
    asleep: 2800
  migrationsRunning: 112
  schedulers:
    - id: some id
      role: standby
      logSequence: 1003
      addresses:
        - some addresses
      server: some server
      silentMs: 106
      version: some version
    - id: some id
      role: standby
      logSequence: 1003
      addresses:
        - some addresses
      server: some server
      silentMs: 106
      version: some version
    - id: some id
      role: standby
      logSequence: 1003
      addresses:
        - some addresses
      server: some server
      silentMs: 106
      version: some version
  servers:
    - name: web
      leads: true
      current: true
      lag: 1004
    - name: web
      leads: true
      current: true
      lag: 1004
    - name: web
      leads: true
      current: true
      lag: 1004
  answeredBy: some answered by
  failover: false
  verifyMoves: true
  directMoves: true
  drainOnShutdown: true
  warnings:
    - some warnings
---
godwit: version -o json
exitCode: 0
---
godwit: run web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach -o json web nginx -- nginx -g "daemon off;"
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        command:
          - nginx
          - -g
          - daemon off;
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        preemption: PREEMPTION_POLICY_MOVE
prints:
  name: web
  id: c0ffee0123456781
  image: some image
  node: n1
  state: running
  address: 10.88.0.5
  restarts: 107
  epoch: 1005
  labels:
    zone: some labels
  message: some message
  createdAt: 2026-01-01T00:10:00.000Z
  blockers:
    - kind: some kind
      reason: some reason
      passing: true
    - kind: some kind
      reason: some reason
      passing: true
    - kind: some kind
      reason: some reason
      passing: true
  health: some health
  restartInMs: 222
  service: some service
  waitsFor: some waits for
  limits:
    memoryBytes:
      limit: 1001
      from: container
    pids:
      limit: 103
      from: container
    openFiles:
      limit: 380
      from: container
    logBytes:
      limit: 1281
      from: container
  zone: some zone
  memoryKills:
    count: 101
    process: some process
  diskUsedBytes: 1340
  exitCode: null
  sleep:
    since: 1970-01-01T00:00:01.001Z
    cause: idle
    memoryBytes: 1003
    diskBytes: 1004
    wakesAfterBoot: true
    lacks: some lacks
    requested: some requested
    failure: some failure
    wokenBy: packet
    wakeMs: 5
  desired: running
  lanAddress: 10.88.0.5/16
  lanAddress6: some address6
  networks:
    - name: some network
      address: 10.88.0.5
      address6: some address6
  healthOutput: some health output
  memoryBytes: 1012
  migration: some migration id
  spec:
    name: web
    image: some image
    imageDigest: some image digest
    command:
      - some command
    env:
      zone: some env
    workingDir: some working dir
    user: some user
    limits:
      memoryBytes: 1001
      cpus: 0.102
      pids: 103
      diskBytes: 1004
      diskEnforced: true
      ioWeight: 449
      cpuWeight: 445
      cpuset: some cpuset
      swapBytes: 1347
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
    restart: on-failure
    autoRemove: true
    migration: cold
    failover: never
    checkpointEverySeconds: 251
    backupEverySeconds: 123
    backupKeep: some backup keep
    blackoutBudgetMs: 111
    verifyMoves: true
    sleepAfterSeconds: 2800
    labels:
      zone: some labels
    node: n1
    cures: false
    stopGraceSeconds: 114
    stopSignal: some stop signal
    hostname: some hostname
    sandbox:
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
    networking:
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
    volumes:
      - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
    secrets: []
    configs:
      - web:some path:mode=0150,uid=105,gid=106,ro=true
    health:
      tcp: 102
      interval: 104ms
      timeout: 105ms
      retries: 106
      startPeriod: 107ms
    keepUnhealthy: true
    backoff:
      initialMs: 101
      maxMs: 102
      resetAfterMs: 103
    constraints:
      - some key!=some value
    affinity:
      - some key=some value
    antiAffinity:
      - some key=some value
    publish:
      - some host address:101-104:102-105
    routes:
      - some hostsome path,port=103,certificate=some certificate secret
    strategy: pack
    project: some project
    priority: 216
    preemption: stop
---
godwit: run --detach --output json --node n1 --memory 256m --cpus 0.5 --pids 100 --disk 1g -e A=1 -e B=2 --env C=3 --label app=web --label tier=1 web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        env:
          A: "1"
          B: "2"
          C: "3"
        limits:
          memoryBytes: "268435456"
          cpuMillis: 500
          pids: 100
          diskBytes: "1073741824"
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        labels:
          app: web
          tier: "1"
        node: n1
        preemption: PREEMPTION_POLICY_MOVE
prints:
  name: web
  id: c0ffee0123456781
  image: some image
  node: n1
  state: running
  address: 10.88.0.5
  restarts: 107
  epoch: 1005
  labels:
    zone: some labels
  message: some message
  createdAt: 2026-01-01T00:10:00.000Z
  blockers:
    - kind: some kind
      reason: some reason
      passing: true
    - kind: some kind
      reason: some reason
      passing: true
    - kind: some kind
      reason: some reason
      passing: true
  health: some health
  restartInMs: 222
  service: some service
  waitsFor: some waits for
  limits:
    memoryBytes:
      limit: 1001
      from: container
    pids:
      limit: 103
      from: container
    openFiles:
      limit: 380
      from: container
    logBytes:
      limit: 1281
      from: container
  zone: some zone
  memoryKills:
    count: 101
    process: some process
  diskUsedBytes: 1340
  exitCode: null
  sleep:
    since: 1970-01-01T00:00:01.001Z
    cause: idle
    memoryBytes: 1003
    diskBytes: 1004
    wakesAfterBoot: true
    lacks: some lacks
    requested: some requested
    failure: some failure
    wokenBy: packet
    wakeMs: 5
  desired: running
  lanAddress: 10.88.0.5/16
  lanAddress6: some address6
  networks:
    - name: some network
      address: 10.88.0.5
      address6: some address6
  healthOutput: some health output
  memoryBytes: 1012
  migration: some migration id
  spec:
    name: web
    image: some image
    imageDigest: some image digest
    command:
      - some command
    env:
      zone: some env
    workingDir: some working dir
    user: some user
    limits:
      memoryBytes: 1001
      cpus: 0.102
      pids: 103
      diskBytes: 1004
      diskEnforced: true
      ioWeight: 449
      cpuWeight: 445
      cpuset: some cpuset
      swapBytes: 1347
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
    restart: on-failure
    autoRemove: true
    migration: cold
    failover: never
    checkpointEverySeconds: 251
    backupEverySeconds: 123
    backupKeep: some backup keep
    blackoutBudgetMs: 111
    verifyMoves: true
    sleepAfterSeconds: 2800
    labels:
      zone: some labels
    node: n1
    cures: false
    stopGraceSeconds: 114
    stopSignal: some stop signal
    hostname: some hostname
    sandbox:
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
    networking:
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
    volumes:
      - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
    secrets: []
    configs:
      - web:some path:mode=0150,uid=105,gid=106,ro=true
    health:
      tcp: 102
      interval: 104ms
      timeout: 105ms
      retries: 106
      startPeriod: 107ms
    keepUnhealthy: true
    backoff:
      initialMs: 101
      maxMs: 102
      resetAfterMs: 103
    constraints:
      - some key!=some value
    affinity:
      - some key=some value
    antiAffinity:
      - some key=some value
    publish:
      - some host address:101-104:102-105
    routes:
      - some hostsome path,port=103,certificate=some certificate secret
    strategy: pack
    project: some project
    priority: 216
    preemption: stop
---
godwit: run --detach --restart always --failover auto --migration live --blackout-budget 300ms web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        blackoutBudgetMs: 300
        preemption: PREEMPTION_POLICY_MOVE
        failover: FAILOVER_POLICY_AUTO
---
godwit: run --detach --restart on-failure --failover never --migration cold --checkpoint-every 1m web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        preemption: PREEMPTION_POLICY_MOVE
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 60
---
godwit: run --detach --restart never --migration never --workdir /srv -w /srv -u root --user 1000:1000 --no-cures --stop-grace 30s --stop-signal SIGINT web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        workingDir: /srv
        user: 1000:1000
        limits: {}
        restart: RESTART_POLICY_NEVER
        migration: MIGRATION_POLICY_NEVER
        stopGraceSeconds: 30
        noCures: true
        stopSignal: SIGINT
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach --publish 8080:80 --publish 5353:53/udp --constraint zone=a --constraint kernel!=5 --affinity app=db --anti-affinity app=web web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        constraints:
          - key: zone
            value: a
          - key: kernel
            value: "5"
            unequal: true
        affinity:
          - key: app
            value: db
        antiAffinity:
          - key: app
            value: web
        ports:
          - hostPort: 8080
            containerPort: 80
            protocol: tcp
          - hostPort: 5353
            containerPort: 53
            protocol: udp
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach --spread --project team --priority -5 --preemption move web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        strategy: PLACEMENT_STRATEGY_SPREAD
        project: team
        priority: -5
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach --pack --preemption stop web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        strategy: PLACEMENT_STRATEGY_PACK
        preemption: PREEMPTION_POLICY_STOP
---
godwit: run --detach --preemption never web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        preemption: PREEMPTION_POLICY_NEVER
---
godwit: run --detach --health-cmd "test -e /ready" --health-interval 5s --health-timeout 2s --health-retries 4 --health-start-period 30s web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        preemption: PREEMPTION_POLICY_MOVE
        health:
          command:
            arguments:
              - /bin/sh
              - -c
              - test -e /ready
          intervalMs: 5000
          timeoutMs: 2000
          retries: 4
          startPeriodMs: 30000
---
godwit: run --detach --health-tcp 80 --restart-delay 250ms --restart-max-delay 1m --restart-reset 5m web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        preemption: PREEMPTION_POLICY_MOVE
        health:
          tcpPort: 80
        backoff:
          initialMs: 250
          maxMs: 60000
          resetAfterMs: 300000
---
godwit: run --detach --health-http 8080/health web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        preemption: PREEMPTION_POLICY_MOVE
        health:
          http:
            port: 8080
            path: /health
---
godwit: run --dry-run -o json web nginx
exitCode: 0
asks:
  - call: PlanRun
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        preemption: PREEMPTION_POLICY_MOVE
prints:
  node: n1
  why: some why
  nodes:
    - node: n1
      fits: true
      reasons:
        - some reasons
      remark: null
    - node: n1
      fits: true
      reasons:
        - some reasons
      remark: null
    - node: n1
      fits: true
      reasons:
        - some reasons
      remark: null
  reasons:
    - reason: some reason
      nodes: 102
    - reason: some reason
      nodes: 102
    - reason: some reason
      nodes: 102
  preemption:
    - container: web
      node: n1
      to: n2
    - container: web
      node: n1
      to: n2
    - container: web
      node: n1
      to: n2
---
godwit: run --detach is-refused nginx
exitCode: 3
asks:
  - call: Run
    request:
      spec:
        name: is-refused
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --memory much web nginx
exitCode: 2
---
godwit: run web
exitCode: 2
---
godwit: ps -o json
exitCode: 0
prints:
  - name: web
    id: c0ffee0123456781
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: idle
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: packet
      wakeMs: 5
  - name: web2
    id: c0ffee0123456782
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: shutdown
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: exec
      wakeMs: 5
  - name: web3
    id: c0ffee0123456783
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: request
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: boot
      wakeMs: 5
  - name: web4
    id: c0ffee0123456784
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: idle
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: request
      wakeMs: 5
---
godwit: ps --node n1 --output json
exitCode: 0
asks:
  - call: ListContainers
    request:
      node: n1
prints:
  - name: web
    id: c0ffee0123456781
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: idle
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: packet
      wakeMs: 5
  - name: web2
    id: c0ffee0123456782
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: shutdown
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: exec
      wakeMs: 5
  - name: web3
    id: c0ffee0123456783
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: request
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: boot
      wakeMs: 5
  - name: web4
    id: c0ffee0123456784
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: idle
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: request
      wakeMs: 5
---
godwit: inspect -o json web
exitCode: 0
prints:
  name: web
  id: c0ffee0123456781
  image: some image
  node: n1
  state: running
  address: 10.88.0.5
  restarts: 107
  epoch: 1005
  labels:
    zone: some labels
  message: some message
  createdAt: 2026-01-01T00:10:00.000Z
  blockers:
    - kind: some kind
      reason: some reason
      passing: true
    - kind: some kind
      reason: some reason
      passing: true
    - kind: some kind
      reason: some reason
      passing: true
  health: some health
  restartInMs: 222
  service: some service
  waitsFor: some waits for
  limits:
    memoryBytes:
      limit: 1001
      from: container
    pids:
      limit: 103
      from: container
    openFiles:
      limit: 380
      from: container
    logBytes:
      limit: 1281
      from: container
  zone: some zone
  memoryKills:
    count: 101
    process: some process
  diskUsedBytes: 1340
  exitCode: null
  sleep:
    since: 1970-01-01T00:00:01.001Z
    cause: idle
    memoryBytes: 1003
    diskBytes: 1004
    wakesAfterBoot: true
    lacks: some lacks
    requested: some requested
    failure: some failure
    wokenBy: packet
    wakeMs: 5
  desired: running
  lanAddress: 10.88.0.5/16
  lanAddress6: some address6
  networks:
    - name: some network
      address: 10.88.0.5
      address6: some address6
  healthOutput: some health output
  memoryBytes: 1012
  migration: some migration id
  spec:
    name: web
    image: some image
    imageDigest: some image digest
    command:
      - some command
    env:
      zone: some env
    workingDir: some working dir
    user: some user
    limits:
      memoryBytes: 1001
      cpus: 0.102
      pids: 103
      diskBytes: 1004
      diskEnforced: true
      ioWeight: 449
      cpuWeight: 445
      cpuset: some cpuset
      swapBytes: 1347
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
    restart: on-failure
    autoRemove: true
    migration: cold
    failover: never
    checkpointEverySeconds: 251
    backupEverySeconds: 123
    backupKeep: some backup keep
    blackoutBudgetMs: 111
    verifyMoves: true
    sleepAfterSeconds: 2800
    labels:
      zone: some labels
    node: n1
    cures: false
    stopGraceSeconds: 114
    stopSignal: some stop signal
    hostname: some hostname
    sandbox:
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
    networking:
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
    volumes:
      - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
    secrets: []
    configs:
      - web:some path:mode=0150,uid=105,gid=106,ro=true
    health:
      tcp: 102
      interval: 104ms
      timeout: 105ms
      retries: 106
      startPeriod: 107ms
    keepUnhealthy: true
    backoff:
      initialMs: 101
      maxMs: 102
      resetAfterMs: 103
    constraints:
      - some key!=some value
    affinity:
      - some key=some value
    antiAffinity:
      - some key=some value
    publish:
      - some host address:101-104:102-105
    routes:
      - some hostsome path,port=103,certificate=some certificate secret
    strategy: pack
    project: some project
    priority: 216
    preemption: stop
---
godwit: inspect is-unknown
exitCode: 1
---
godwit: why -o json web
exitCode: 0
asks:
  - call: Why
    request:
      nameOrId: web
prints:
  name: web
  id: c0ffee0123456781
  node: n1
  state: running
  history:
    - at: 2026-01-01T00:01:00.000Z
      text: some text
    - at: 2026-01-01T00:01:00.000Z
      text: some text
    - at: 2026-01-01T00:01:00.000Z
      text: some text
  blockers:
    - kind: some kind
      reason: some reason
      passing: true
  staysBecause:
    - some stays because
  nodes:
    - node: n1
      canMove: true
      reasons:
        - some reasons
      remark: ""
    - node: n1
      canMove: true
      reasons:
        - some reasons
      remark: ""
    - node: n1
      canMove: true
      reasons:
        - some reasons
      remark: ""
  reasons:
    - reason: some reason
      nodes: 102
    - reason: some reason
      nodes: 102
    - reason: some reason
      nodes: 102
  lastMove:
    id: m1
    container: web
    from: n1
    to: n2
    mode: cold
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: cold
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  lastFailure:
    id: m1
    container: web
    from: n1
    to: n2
    mode: cold
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: cold
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  sleep:
    since: 1970-01-01T00:00:01.001Z
    cause: idle
    memoryBytes: 1003
    diskBytes: 1004
    wakesAfterBoot: true
    lacks: some lacks
    requested: some requested
    failure: some failure
    wokenBy: packet
    wakeMs: 5
---
godwit: exec web -- echo hello
exitCode: 103
asks:
  - call: Exec
    request:
      start:
        nameOrId: web
        command:
          - echo
          - hello
        rows: 24
        columns: 80
---
godwit: exec -i -e A=1 -u root -w /tmp web -- cat
exitCode: 103
asks:
  - call: Exec
    request:
      start:
        nameOrId: web
        command:
          - cat
        stdin: true
        env:
          A: "1"
        user: root
        workingDir: /tmp
        rows: 24
        columns: 80
---
godwit: exec --interactive --env A=1 --user root --workdir /tmp web -- cat
exitCode: 103
asks:
  - call: Exec
    request:
      start:
        nameOrId: web
        command:
          - cat
        stdin: true
        env:
          A: "1"
        user: root
        workingDir: /tmp
        rows: 24
        columns: 80
---
godwit: exec -t web -- sh
exitCode: 2
---
godwit: exec --tty web -- sh
exitCode: 2
---
godwit: logs web
exitCode: 0
asks:
  - call: Logs
    request:
      nameOrId: web
      tail: -1
---
godwit: logs -f web
exitCode: 0
asks:
  - call: Logs
    request:
      nameOrId: web
      follow: true
      tail: -1
---
godwit: logs --follow --tail 10 --timestamps web
exitCode: 0
asks:
  - call: Logs
    request:
      nameOrId: web
      follow: true
      tail: 10
      timestamps: true
---
godwit: stop --detach web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: stop
---
godwit: start --detach web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: start
---
godwit: restart --detach web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: restart
---
godwit: stop --detach is-unknown
exitCode: 1
---
godwit: rm --detach web
exitCode: 0
asks:
  - call: RemoveContainer
    request:
      nameOrId: c0ffee0123456781
---
godwit: rm --detach -f web
exitCode: 0
asks:
  - call: RemoveContainer
    request:
      nameOrId: c0ffee0123456781
      force: true
---
godwit: rm --force --detach web
exitCode: 0
asks:
  - call: RemoveContainer
    request:
      nameOrId: c0ffee0123456781
      force: true
---
godwit: rm --detach is-refused
exitCode: 3
---
godwit: move web n2 -o json
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      node: n2
      mode: MIGRATION_MODE_AUTO
prints:
  id: m1
  container: web
  from: n1
  to: n2
  mode: cold
  state: finished
  rounds: 101
  blackoutMs: 7.25
  totalMs: 8.25
  memoryBytes: 1009
  sentBytes: 1010
  reusedBytes: 1012
  filesystemBytes: 1011
  verified: true
  verifyMs: 480.25
  way: direct
  error: null
  errorCode: some error code
  predicted:
    mode: cold
    rounds: 102
    blackoutMs: 3.25
    totalMs: 4.25
    memoryBytes: 1005
    sentBytes: 1006
    filesystemBytes: 1007
    processes: 108
    dirtyBytesPerSecond: 9
    copyBytesPerSecond: 10
    cpuPercent: 111
    refusal: some refusal
  asleep: false
---
godwit: move web --output json --detach --mode cold
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      mode: MIGRATION_MODE_COLD
prints:
  id: m1
  container: web
  from: n1
  to: n2
  mode: cold
  state: finished
  rounds: 101
  blackoutMs: 7.25
  totalMs: 8.25
  memoryBytes: 1009
  sentBytes: 1010
  reusedBytes: 1012
  filesystemBytes: 1011
  verified: true
  verifyMs: 480.25
  way: direct
  error: null
  errorCode: some error code
  predicted:
    mode: cold
    rounds: 102
    blackoutMs: 3.25
    totalMs: 4.25
    memoryBytes: 1005
    sentBytes: 1006
    filesystemBytes: 1007
    processes: 108
    dirtyBytesPerSecond: 9
    copyBytesPerSecond: 10
    cpuPercent: 111
    refusal: some refusal
  asleep: false
---
godwit: move web n2 --detach --mode auto
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      node: n2
      mode: MIGRATION_MODE_AUTO
---
godwit: move web n2 --detach --mode checkpoint --bandwidth 100mbit
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      node: n2
      mode: MIGRATION_MODE_CHECKPOINT
      bandwidthBytesPerSecond: "12500000"
---
godwit: move web n2 --detach --mode precopy --blackout-budget 300ms
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      node: n2
      mode: MIGRATION_MODE_PRECOPY
      blackoutBudgetMs: 300
---
godwit: move web n2 --detach --mode postcopy --bandwidth 20m
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      node: n2
      mode: MIGRATION_MODE_POSTCOPY
      bandwidthBytesPerSecond: "20971520"
---
godwit: move web n2 --dry-run -o json
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      node: n2
      mode: MIGRATION_MODE_AUTO
      dryRun: true
prints:
  id: m1
  container: web
  from: n1
  to: n2
  mode: cold
  state: finished
  rounds: 101
  blackoutMs: 7.25
  totalMs: 8.25
  memoryBytes: 1009
  sentBytes: 1010
  reusedBytes: 1012
  filesystemBytes: 1011
  verified: true
  verifyMs: 480.25
  way: direct
  error: null
  errorCode: some error code
  predicted:
    mode: cold
    rounds: 102
    blackoutMs: 3.25
    totalMs: 4.25
    memoryBytes: 1005
    sentBytes: 1006
    filesystemBytes: 1007
    processes: 108
    dirtyBytesPerSecond: 9
    copyBytesPerSecond: 10
    cpuPercent: 111
    refusal: some refusal
  asleep: false
---
godwit: move web --cancel -o json
exitCode: 3
asks:
  - call: CancelMigration
    request:
      id: some migration id
prints:
  id: m1
  container: web
  from: n1
  to: n2
  mode: cold
  state: finished
  rounds: 101
  blackoutMs: 7.25
  totalMs: 8.25
  memoryBytes: 1009
  sentBytes: 1010
  reusedBytes: 1012
  filesystemBytes: 1011
  verified: true
  verifyMs: 480.25
  way: direct
  error: null
  errorCode: some error code
  predicted:
    mode: cold
    rounds: 102
    blackoutMs: 3.25
    totalMs: 4.25
    memoryBytes: 1005
    sentBytes: 1006
    filesystemBytes: 1007
    processes: 108
    dirtyBytesPerSecond: 9
    copyBytesPerSecond: 10
    cpuPercent: 111
    refusal: some refusal
  asleep: false
---
godwit: move is-refused n2
exitCode: 3
asks:
  - call: Move
    request:
      nameOrId: is-refused
      node: n2
      mode: MIGRATION_MODE_AUTO
---
godwit: apply --dry-run -o json service.yaml
exitCode: 0
asks:
  - call: ApplyServices
    request:
      services:
        - spec:
            name: web
            replicas: 3
            template:
              image: nginx
              command:
                - nginx
                - -g
                - daemon off;
              env:
                A: "1"
                B: two
              workingDir: /srv
              user: www-data
              limits:
                memoryBytes: "268435456"
                cpuMillis: 500
                pids: 100
                diskBytes: "1073741824"
              restart: RESTART_POLICY_ON_FAILURE
              migration: MIGRATION_POLICY_COLD
              blackoutBudgetMs: 300
              labels:
                app: web
              stopGraceSeconds: 30
              noCures: true
              stopSignal: SIGINT
              constraints:
                - key: zone
                  value: a
                - key: kernel
                  value: "5"
                  unequal: true
              affinity:
                - key: app
                  value: db
              antiAffinity:
                - key: app
                  value: web
              ports:
                - hostPort: 8080
                  containerPort: 80
                  protocol: tcp
                - hostPort: 5353
                  containerPort: 53
                  protocol: udp
              strategy: PLACEMENT_STRATEGY_PACK
              project: team
              priority: -5
              preemption: PREEMPTION_POLICY_STOP
              health:
                http:
                  port: 80
                  path: /health
                intervalMs: 5000
                timeoutMs: 2000
                retries: 4
                startPeriodMs: 30000
              backoff:
                initialMs: 500
                maxMs: 30000
                resetAfterMs: 60000
              failover: FAILOVER_POLICY_NEVER
            spread:
              - label: zone
                maxSkew: 2
              - {}
            update:
              batch: 2
              pauseMs: 5000
              order: UPDATE_ORDER_START_FIRST
              onFailure: ON_FAILURE_PAUSE
              monitorMs: 2000
              timeoutMs: 300000
            disruption:
              maxUnavailablePercent: 25
        - spec:
            name: second
            replicas: 1
            template:
              image: nginx
              env:
                A: "1"
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              labels:
                app: web
              strategy: PLACEMENT_STRATEGY_SPREAD
              preemption: PREEMPTION_POLICY_MOVE
              health:
                tcpPort: 80
              failover: FAILOVER_POLICY_AUTO
            update:
              order: UPDATE_ORDER_STOP_FIRST
              onFailure: ON_FAILURE_ROLLBACK
            disruption:
              maxUnavailable: 1
        - spec:
            name: third
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_NEVER
              preemption: PREEMPTION_POLICY_NEVER
              health:
                command:
                  arguments:
                    - /bin/sh
                    - -c
                    - test -e /ready
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: fourth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              health:
                command:
                  arguments:
                    - test
                    - -e
                    - /ready
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: fifth
            replicas: 1
            template:
              image: nginx
              limits:
                memoryBytes: "1073741824"
                openFiles: 4096
                logBytes: "16777216"
                pidsUnlimited: true
                ioReadRate: "10485760"
                ioWriteRate: "5242880"
                readIops: "200"
                writeIops: "100"
                netRate: "12500000"
                cpuWeight: 200
                cpuset: 0-3
                swapBytes: "67108864"
                ioWeight: 50
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              hostname: www
              sandbox:
                init: true
                readOnly: true
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                capAdd:
                  - IPC_LOCK
                capDrop:
                  - MKNOD
                noNewPrivileges: true
                ulimits:
                  - name: core
                    soft: "0"
                sysctls:
                  - name: net.core.somaxconn
                    value: "1024"
                devices:
                  - /dev/fuse
                lxcfs: true
                nameServers:
                  - 192.0.2.53
              volumes:
                - name: data
                  path: /data
                  sizeBytes: "10737418240"
                - name: nas
                  path: /www
                  readOnly: true
                  folder: /srv/www
              backupEverySeconds: 21600
              backupKeep: 7d,4w
              networking:
                networks:
                  - network: back
                  - network: default
                lan:
                  network: lan
                noOutbound: true
                allow:
                  - from: project:web
                    port: 5432
              secrets:
                - name: password
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: sixth
            replicas: 1
            template:
              image: debian
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                system: true
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: seventh
            replicas: 1
            template:
              image: nginx
              command:
                - -v
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tty: true
                interactive: true
                seccompUnconfined: true
              keepEntrypoint: true
              noHealthcheck: true
              publishExposed: true
              volumes:
                - name: common
                  path: /common
                  shared: true
                  subpath: a/b
                - name: fast
                  path: /fast
                  sizeBytes: "1073741824"
                  fileSystem: xfs
              networking:
                aliases:
                  - www
              secrets:
                - name: password
                  path: /etc/password
                  mode: 288
                  uid: 33
                  gid: 33
              verifyMoves: true
              ports:
                - hostPort: 8081
                  containerPort: 80
                  protocol: tcp
                  hostAddress: 127.0.0.1
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
              sleepAfterSeconds: 600
            after:
              - name: web
                condition: CONDITION_HEALTHY
              - name: second
                condition: CONDITION_STARTED
        - spec:
            name: eighth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                    mode: 504
                    uid: 33
                    gid: 33
                    noExec: true
                extraHosts:
                  - db=192.0.2.7
                groupAdd:
                  - audio
                isolated: true
              secrets:
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
                  readOnly: true
              failover: FAILOVER_POLICY_AUTO
              routing:
                routes:
                  - host: shop.example.org
                  - host: example.org
                    path: /api
                    port: 8080
                    certificateSecret: pair
            likeCompose: true
            global: true
      dryRun: true
      assumed: {}
prints:
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
---
godwit: apply --detach --output json service.yaml
exitCode: 0
asks:
  - call: ApplyServices
    request:
      services:
        - spec:
            name: web
            replicas: 3
            template:
              image: nginx
              command:
                - nginx
                - -g
                - daemon off;
              env:
                A: "1"
                B: two
              workingDir: /srv
              user: www-data
              limits:
                memoryBytes: "268435456"
                cpuMillis: 500
                pids: 100
                diskBytes: "1073741824"
              restart: RESTART_POLICY_ON_FAILURE
              migration: MIGRATION_POLICY_COLD
              blackoutBudgetMs: 300
              labels:
                app: web
              stopGraceSeconds: 30
              noCures: true
              stopSignal: SIGINT
              constraints:
                - key: zone
                  value: a
                - key: kernel
                  value: "5"
                  unequal: true
              affinity:
                - key: app
                  value: db
              antiAffinity:
                - key: app
                  value: web
              ports:
                - hostPort: 8080
                  containerPort: 80
                  protocol: tcp
                - hostPort: 5353
                  containerPort: 53
                  protocol: udp
              strategy: PLACEMENT_STRATEGY_PACK
              project: team
              priority: -5
              preemption: PREEMPTION_POLICY_STOP
              health:
                http:
                  port: 80
                  path: /health
                intervalMs: 5000
                timeoutMs: 2000
                retries: 4
                startPeriodMs: 30000
              backoff:
                initialMs: 500
                maxMs: 30000
                resetAfterMs: 60000
              failover: FAILOVER_POLICY_NEVER
            spread:
              - label: zone
                maxSkew: 2
              - {}
            update:
              batch: 2
              pauseMs: 5000
              order: UPDATE_ORDER_START_FIRST
              onFailure: ON_FAILURE_PAUSE
              monitorMs: 2000
              timeoutMs: 300000
            disruption:
              maxUnavailablePercent: 25
        - spec:
            name: second
            replicas: 1
            template:
              image: nginx
              env:
                A: "1"
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              labels:
                app: web
              strategy: PLACEMENT_STRATEGY_SPREAD
              preemption: PREEMPTION_POLICY_MOVE
              health:
                tcpPort: 80
              failover: FAILOVER_POLICY_AUTO
            update:
              order: UPDATE_ORDER_STOP_FIRST
              onFailure: ON_FAILURE_ROLLBACK
            disruption:
              maxUnavailable: 1
        - spec:
            name: third
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_NEVER
              preemption: PREEMPTION_POLICY_NEVER
              health:
                command:
                  arguments:
                    - /bin/sh
                    - -c
                    - test -e /ready
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: fourth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              health:
                command:
                  arguments:
                    - test
                    - -e
                    - /ready
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: fifth
            replicas: 1
            template:
              image: nginx
              limits:
                memoryBytes: "1073741824"
                openFiles: 4096
                logBytes: "16777216"
                pidsUnlimited: true
                ioReadRate: "10485760"
                ioWriteRate: "5242880"
                readIops: "200"
                writeIops: "100"
                netRate: "12500000"
                cpuWeight: 200
                cpuset: 0-3
                swapBytes: "67108864"
                ioWeight: 50
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              hostname: www
              sandbox:
                init: true
                readOnly: true
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                capAdd:
                  - IPC_LOCK
                capDrop:
                  - MKNOD
                noNewPrivileges: true
                ulimits:
                  - name: core
                    soft: "0"
                sysctls:
                  - name: net.core.somaxconn
                    value: "1024"
                devices:
                  - /dev/fuse
                lxcfs: true
                nameServers:
                  - 192.0.2.53
              volumes:
                - name: data
                  path: /data
                  sizeBytes: "10737418240"
                - name: nas
                  path: /www
                  readOnly: true
                  folder: /srv/www
              backupEverySeconds: 21600
              backupKeep: 7d,4w
              networking:
                networks:
                  - network: back
                  - network: default
                lan:
                  network: lan
                noOutbound: true
                allow:
                  - from: project:web
                    port: 5432
              secrets:
                - name: password
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: sixth
            replicas: 1
            template:
              image: debian
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                system: true
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: seventh
            replicas: 1
            template:
              image: nginx
              command:
                - -v
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tty: true
                interactive: true
                seccompUnconfined: true
              keepEntrypoint: true
              noHealthcheck: true
              publishExposed: true
              volumes:
                - name: common
                  path: /common
                  shared: true
                  subpath: a/b
                - name: fast
                  path: /fast
                  sizeBytes: "1073741824"
                  fileSystem: xfs
              networking:
                aliases:
                  - www
              secrets:
                - name: password
                  path: /etc/password
                  mode: 288
                  uid: 33
                  gid: 33
              verifyMoves: true
              ports:
                - hostPort: 8081
                  containerPort: 80
                  protocol: tcp
                  hostAddress: 127.0.0.1
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
              sleepAfterSeconds: 600
            after:
              - name: web
                condition: CONDITION_HEALTHY
              - name: second
                condition: CONDITION_STARTED
        - spec:
            name: eighth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                    mode: 504
                    uid: 33
                    gid: 33
                    noExec: true
                extraHosts:
                  - db=192.0.2.7
                groupAdd:
                  - audio
                isolated: true
              secrets:
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
                  readOnly: true
              failover: FAILOVER_POLICY_AUTO
              routing:
                routes:
                  - host: shop.example.org
                  - host: example.org
                    path: /api
                    port: 8080
                    certificateSecret: pair
            likeCompose: true
            global: true
      dryRun: true
      assumed: {}
  - call: ApplyServices
    request:
      services:
        - spec:
            name: web
            replicas: 3
            template:
              image: nginx
              command:
                - nginx
                - -g
                - daemon off;
              env:
                A: "1"
                B: two
              workingDir: /srv
              user: www-data
              limits:
                memoryBytes: "268435456"
                cpuMillis: 500
                pids: 100
                diskBytes: "1073741824"
              restart: RESTART_POLICY_ON_FAILURE
              migration: MIGRATION_POLICY_COLD
              blackoutBudgetMs: 300
              labels:
                app: web
              stopGraceSeconds: 30
              noCures: true
              stopSignal: SIGINT
              constraints:
                - key: zone
                  value: a
                - key: kernel
                  value: "5"
                  unequal: true
              affinity:
                - key: app
                  value: db
              antiAffinity:
                - key: app
                  value: web
              ports:
                - hostPort: 8080
                  containerPort: 80
                  protocol: tcp
                - hostPort: 5353
                  containerPort: 53
                  protocol: udp
              strategy: PLACEMENT_STRATEGY_PACK
              project: team
              priority: -5
              preemption: PREEMPTION_POLICY_STOP
              health:
                http:
                  port: 80
                  path: /health
                intervalMs: 5000
                timeoutMs: 2000
                retries: 4
                startPeriodMs: 30000
              backoff:
                initialMs: 500
                maxMs: 30000
                resetAfterMs: 60000
              failover: FAILOVER_POLICY_NEVER
            spread:
              - label: zone
                maxSkew: 2
              - {}
            update:
              batch: 2
              pauseMs: 5000
              order: UPDATE_ORDER_START_FIRST
              onFailure: ON_FAILURE_PAUSE
              monitorMs: 2000
              timeoutMs: 300000
            disruption:
              maxUnavailablePercent: 25
          expectedVersion: "1004"
        - spec:
            name: second
            replicas: 1
            template:
              image: nginx
              env:
                A: "1"
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              labels:
                app: web
              strategy: PLACEMENT_STRATEGY_SPREAD
              preemption: PREEMPTION_POLICY_MOVE
              health:
                tcpPort: 80
              failover: FAILOVER_POLICY_AUTO
            update:
              order: UPDATE_ORDER_STOP_FIRST
              onFailure: ON_FAILURE_ROLLBACK
            disruption:
              maxUnavailable: 1
          expectedVersion: "1004"
        - spec:
            name: third
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_NEVER
              preemption: PREEMPTION_POLICY_NEVER
              health:
                command:
                  arguments:
                    - /bin/sh
                    - -c
                    - test -e /ready
              failover: FAILOVER_POLICY_AUTO
          expectedVersion: "1004"
        - spec:
            name: fourth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              health:
                command:
                  arguments:
                    - test
                    - -e
                    - /ready
              failover: FAILOVER_POLICY_AUTO
          expectedVersion: "0"
        - spec:
            name: fifth
            replicas: 1
            template:
              image: nginx
              limits:
                memoryBytes: "1073741824"
                openFiles: 4096
                logBytes: "16777216"
                pidsUnlimited: true
                ioReadRate: "10485760"
                ioWriteRate: "5242880"
                readIops: "200"
                writeIops: "100"
                netRate: "12500000"
                cpuWeight: 200
                cpuset: 0-3
                swapBytes: "67108864"
                ioWeight: 50
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              hostname: www
              sandbox:
                init: true
                readOnly: true
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                capAdd:
                  - IPC_LOCK
                capDrop:
                  - MKNOD
                noNewPrivileges: true
                ulimits:
                  - name: core
                    soft: "0"
                sysctls:
                  - name: net.core.somaxconn
                    value: "1024"
                devices:
                  - /dev/fuse
                lxcfs: true
                nameServers:
                  - 192.0.2.53
              volumes:
                - name: data
                  path: /data
                  sizeBytes: "10737418240"
                - name: nas
                  path: /www
                  readOnly: true
                  folder: /srv/www
              backupEverySeconds: 21600
              backupKeep: 7d,4w
              networking:
                networks:
                  - network: back
                  - network: default
                lan:
                  network: lan
                noOutbound: true
                allow:
                  - from: project:web
                    port: 5432
              secrets:
                - name: password
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
              failover: FAILOVER_POLICY_AUTO
          expectedVersion: "0"
        - spec:
            name: sixth
            replicas: 1
            template:
              image: debian
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                system: true
              failover: FAILOVER_POLICY_AUTO
          expectedVersion: "0"
        - spec:
            name: seventh
            replicas: 1
            template:
              image: nginx
              command:
                - -v
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tty: true
                interactive: true
                seccompUnconfined: true
              keepEntrypoint: true
              noHealthcheck: true
              publishExposed: true
              volumes:
                - name: common
                  path: /common
                  shared: true
                  subpath: a/b
                - name: fast
                  path: /fast
                  sizeBytes: "1073741824"
                  fileSystem: xfs
              networking:
                aliases:
                  - www
              secrets:
                - name: password
                  path: /etc/password
                  mode: 288
                  uid: 33
                  gid: 33
              verifyMoves: true
              ports:
                - hostPort: 8081
                  containerPort: 80
                  protocol: tcp
                  hostAddress: 127.0.0.1
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
              sleepAfterSeconds: 600
            after:
              - name: web
                condition: CONDITION_HEALTHY
              - name: second
                condition: CONDITION_STARTED
          expectedVersion: "0"
        - spec:
            name: eighth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                    mode: 504
                    uid: 33
                    gid: 33
                    noExec: true
                extraHosts:
                  - db=192.0.2.7
                groupAdd:
                  - audio
                isolated: true
              secrets:
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
                  readOnly: true
              failover: FAILOVER_POLICY_AUTO
              routing:
                routes:
                  - host: shop.example.org
                  - host: example.org
                    path: /api
                    port: 8080
                    certificateSecret: pair
            likeCompose: true
            global: true
          expectedVersion: "0"
prints:
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
---
godwit: apply --detach --timeout 1h service.yaml
exitCode: 0
asks:
  - call: ApplyServices
    request:
      services:
        - spec:
            name: web
            replicas: 3
            template:
              image: nginx
              command:
                - nginx
                - -g
                - daemon off;
              env:
                A: "1"
                B: two
              workingDir: /srv
              user: www-data
              limits:
                memoryBytes: "268435456"
                cpuMillis: 500
                pids: 100
                diskBytes: "1073741824"
              restart: RESTART_POLICY_ON_FAILURE
              migration: MIGRATION_POLICY_COLD
              blackoutBudgetMs: 300
              labels:
                app: web
              stopGraceSeconds: 30
              noCures: true
              stopSignal: SIGINT
              constraints:
                - key: zone
                  value: a
                - key: kernel
                  value: "5"
                  unequal: true
              affinity:
                - key: app
                  value: db
              antiAffinity:
                - key: app
                  value: web
              ports:
                - hostPort: 8080
                  containerPort: 80
                  protocol: tcp
                - hostPort: 5353
                  containerPort: 53
                  protocol: udp
              strategy: PLACEMENT_STRATEGY_PACK
              project: team
              priority: -5
              preemption: PREEMPTION_POLICY_STOP
              health:
                http:
                  port: 80
                  path: /health
                intervalMs: 5000
                timeoutMs: 2000
                retries: 4
                startPeriodMs: 30000
              backoff:
                initialMs: 500
                maxMs: 30000
                resetAfterMs: 60000
              failover: FAILOVER_POLICY_NEVER
            spread:
              - label: zone
                maxSkew: 2
              - {}
            update:
              batch: 2
              pauseMs: 5000
              order: UPDATE_ORDER_START_FIRST
              onFailure: ON_FAILURE_PAUSE
              monitorMs: 2000
              timeoutMs: 300000
            disruption:
              maxUnavailablePercent: 25
        - spec:
            name: second
            replicas: 1
            template:
              image: nginx
              env:
                A: "1"
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              labels:
                app: web
              strategy: PLACEMENT_STRATEGY_SPREAD
              preemption: PREEMPTION_POLICY_MOVE
              health:
                tcpPort: 80
              failover: FAILOVER_POLICY_AUTO
            update:
              order: UPDATE_ORDER_STOP_FIRST
              onFailure: ON_FAILURE_ROLLBACK
            disruption:
              maxUnavailable: 1
        - spec:
            name: third
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_NEVER
              preemption: PREEMPTION_POLICY_NEVER
              health:
                command:
                  arguments:
                    - /bin/sh
                    - -c
                    - test -e /ready
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: fourth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              health:
                command:
                  arguments:
                    - test
                    - -e
                    - /ready
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: fifth
            replicas: 1
            template:
              image: nginx
              limits:
                memoryBytes: "1073741824"
                openFiles: 4096
                logBytes: "16777216"
                pidsUnlimited: true
                ioReadRate: "10485760"
                ioWriteRate: "5242880"
                readIops: "200"
                writeIops: "100"
                netRate: "12500000"
                cpuWeight: 200
                cpuset: 0-3
                swapBytes: "67108864"
                ioWeight: 50
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              hostname: www
              sandbox:
                init: true
                readOnly: true
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                capAdd:
                  - IPC_LOCK
                capDrop:
                  - MKNOD
                noNewPrivileges: true
                ulimits:
                  - name: core
                    soft: "0"
                sysctls:
                  - name: net.core.somaxconn
                    value: "1024"
                devices:
                  - /dev/fuse
                lxcfs: true
                nameServers:
                  - 192.0.2.53
              volumes:
                - name: data
                  path: /data
                  sizeBytes: "10737418240"
                - name: nas
                  path: /www
                  readOnly: true
                  folder: /srv/www
              backupEverySeconds: 21600
              backupKeep: 7d,4w
              networking:
                networks:
                  - network: back
                  - network: default
                lan:
                  network: lan
                noOutbound: true
                allow:
                  - from: project:web
                    port: 5432
              secrets:
                - name: password
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: sixth
            replicas: 1
            template:
              image: debian
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                system: true
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: seventh
            replicas: 1
            template:
              image: nginx
              command:
                - -v
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tty: true
                interactive: true
                seccompUnconfined: true
              keepEntrypoint: true
              noHealthcheck: true
              publishExposed: true
              volumes:
                - name: common
                  path: /common
                  shared: true
                  subpath: a/b
                - name: fast
                  path: /fast
                  sizeBytes: "1073741824"
                  fileSystem: xfs
              networking:
                aliases:
                  - www
              secrets:
                - name: password
                  path: /etc/password
                  mode: 288
                  uid: 33
                  gid: 33
              verifyMoves: true
              ports:
                - hostPort: 8081
                  containerPort: 80
                  protocol: tcp
                  hostAddress: 127.0.0.1
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
              sleepAfterSeconds: 600
            after:
              - name: web
                condition: CONDITION_HEALTHY
              - name: second
                condition: CONDITION_STARTED
        - spec:
            name: eighth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                    mode: 504
                    uid: 33
                    gid: 33
                    noExec: true
                extraHosts:
                  - db=192.0.2.7
                groupAdd:
                  - audio
                isolated: true
              secrets:
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
                  readOnly: true
              failover: FAILOVER_POLICY_AUTO
              routing:
                routes:
                  - host: shop.example.org
                  - host: example.org
                    path: /api
                    port: 8080
                    certificateSecret: pair
            likeCompose: true
            global: true
      dryRun: true
      assumed: {}
  - call: ApplyServices
    request:
      services:
        - spec:
            name: web
            replicas: 3
            template:
              image: nginx
              command:
                - nginx
                - -g
                - daemon off;
              env:
                A: "1"
                B: two
              workingDir: /srv
              user: www-data
              limits:
                memoryBytes: "268435456"
                cpuMillis: 500
                pids: 100
                diskBytes: "1073741824"
              restart: RESTART_POLICY_ON_FAILURE
              migration: MIGRATION_POLICY_COLD
              blackoutBudgetMs: 300
              labels:
                app: web
              stopGraceSeconds: 30
              noCures: true
              stopSignal: SIGINT
              constraints:
                - key: zone
                  value: a
                - key: kernel
                  value: "5"
                  unequal: true
              affinity:
                - key: app
                  value: db
              antiAffinity:
                - key: app
                  value: web
              ports:
                - hostPort: 8080
                  containerPort: 80
                  protocol: tcp
                - hostPort: 5353
                  containerPort: 53
                  protocol: udp
              strategy: PLACEMENT_STRATEGY_PACK
              project: team
              priority: -5
              preemption: PREEMPTION_POLICY_STOP
              health:
                http:
                  port: 80
                  path: /health
                intervalMs: 5000
                timeoutMs: 2000
                retries: 4
                startPeriodMs: 30000
              backoff:
                initialMs: 500
                maxMs: 30000
                resetAfterMs: 60000
              failover: FAILOVER_POLICY_NEVER
            spread:
              - label: zone
                maxSkew: 2
              - {}
            update:
              batch: 2
              pauseMs: 5000
              order: UPDATE_ORDER_START_FIRST
              onFailure: ON_FAILURE_PAUSE
              monitorMs: 2000
              timeoutMs: 300000
            disruption:
              maxUnavailablePercent: 25
          expectedVersion: "1004"
        - spec:
            name: second
            replicas: 1
            template:
              image: nginx
              env:
                A: "1"
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              labels:
                app: web
              strategy: PLACEMENT_STRATEGY_SPREAD
              preemption: PREEMPTION_POLICY_MOVE
              health:
                tcpPort: 80
              failover: FAILOVER_POLICY_AUTO
            update:
              order: UPDATE_ORDER_STOP_FIRST
              onFailure: ON_FAILURE_ROLLBACK
            disruption:
              maxUnavailable: 1
          expectedVersion: "1004"
        - spec:
            name: third
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_NEVER
              preemption: PREEMPTION_POLICY_NEVER
              health:
                command:
                  arguments:
                    - /bin/sh
                    - -c
                    - test -e /ready
              failover: FAILOVER_POLICY_AUTO
          expectedVersion: "1004"
        - spec:
            name: fourth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              health:
                command:
                  arguments:
                    - test
                    - -e
                    - /ready
              failover: FAILOVER_POLICY_AUTO
          expectedVersion: "0"
        - spec:
            name: fifth
            replicas: 1
            template:
              image: nginx
              limits:
                memoryBytes: "1073741824"
                openFiles: 4096
                logBytes: "16777216"
                pidsUnlimited: true
                ioReadRate: "10485760"
                ioWriteRate: "5242880"
                readIops: "200"
                writeIops: "100"
                netRate: "12500000"
                cpuWeight: 200
                cpuset: 0-3
                swapBytes: "67108864"
                ioWeight: 50
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              hostname: www
              sandbox:
                init: true
                readOnly: true
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                capAdd:
                  - IPC_LOCK
                capDrop:
                  - MKNOD
                noNewPrivileges: true
                ulimits:
                  - name: core
                    soft: "0"
                sysctls:
                  - name: net.core.somaxconn
                    value: "1024"
                devices:
                  - /dev/fuse
                lxcfs: true
                nameServers:
                  - 192.0.2.53
              volumes:
                - name: data
                  path: /data
                  sizeBytes: "10737418240"
                - name: nas
                  path: /www
                  readOnly: true
                  folder: /srv/www
              backupEverySeconds: 21600
              backupKeep: 7d,4w
              networking:
                networks:
                  - network: back
                  - network: default
                lan:
                  network: lan
                noOutbound: true
                allow:
                  - from: project:web
                    port: 5432
              secrets:
                - name: password
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
              failover: FAILOVER_POLICY_AUTO
          expectedVersion: "0"
        - spec:
            name: sixth
            replicas: 1
            template:
              image: debian
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                system: true
              failover: FAILOVER_POLICY_AUTO
          expectedVersion: "0"
        - spec:
            name: seventh
            replicas: 1
            template:
              image: nginx
              command:
                - -v
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tty: true
                interactive: true
                seccompUnconfined: true
              keepEntrypoint: true
              noHealthcheck: true
              publishExposed: true
              volumes:
                - name: common
                  path: /common
                  shared: true
                  subpath: a/b
                - name: fast
                  path: /fast
                  sizeBytes: "1073741824"
                  fileSystem: xfs
              networking:
                aliases:
                  - www
              secrets:
                - name: password
                  path: /etc/password
                  mode: 288
                  uid: 33
                  gid: 33
              verifyMoves: true
              ports:
                - hostPort: 8081
                  containerPort: 80
                  protocol: tcp
                  hostAddress: 127.0.0.1
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
              sleepAfterSeconds: 600
            after:
              - name: web
                condition: CONDITION_HEALTHY
              - name: second
                condition: CONDITION_STARTED
          expectedVersion: "0"
        - spec:
            name: eighth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                    mode: 504
                    uid: 33
                    gid: 33
                    noExec: true
                extraHosts:
                  - db=192.0.2.7
                groupAdd:
                  - audio
                isolated: true
              secrets:
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
                  readOnly: true
              failover: FAILOVER_POLICY_AUTO
              routing:
                routes:
                  - host: shop.example.org
                  - host: example.org
                    path: /api
                    port: 8080
                    certificateSecret: pair
            likeCompose: true
            global: true
          expectedVersion: "0"
---
godwit: apply --dry-run broken.yaml
exitCode: 2
---
godwit: diff -o json service.yaml
exitCode: 4
asks:
  - call: ApplyServices
    request:
      services:
        - spec:
            name: web
            replicas: 3
            template:
              image: nginx
              command:
                - nginx
                - -g
                - daemon off;
              env:
                A: "1"
                B: two
              workingDir: /srv
              user: www-data
              limits:
                memoryBytes: "268435456"
                cpuMillis: 500
                pids: 100
                diskBytes: "1073741824"
              restart: RESTART_POLICY_ON_FAILURE
              migration: MIGRATION_POLICY_COLD
              blackoutBudgetMs: 300
              labels:
                app: web
              stopGraceSeconds: 30
              noCures: true
              stopSignal: SIGINT
              constraints:
                - key: zone
                  value: a
                - key: kernel
                  value: "5"
                  unequal: true
              affinity:
                - key: app
                  value: db
              antiAffinity:
                - key: app
                  value: web
              ports:
                - hostPort: 8080
                  containerPort: 80
                  protocol: tcp
                - hostPort: 5353
                  containerPort: 53
                  protocol: udp
              strategy: PLACEMENT_STRATEGY_PACK
              project: team
              priority: -5
              preemption: PREEMPTION_POLICY_STOP
              health:
                http:
                  port: 80
                  path: /health
                intervalMs: 5000
                timeoutMs: 2000
                retries: 4
                startPeriodMs: 30000
              backoff:
                initialMs: 500
                maxMs: 30000
                resetAfterMs: 60000
              failover: FAILOVER_POLICY_NEVER
            spread:
              - label: zone
                maxSkew: 2
              - {}
            update:
              batch: 2
              pauseMs: 5000
              order: UPDATE_ORDER_START_FIRST
              onFailure: ON_FAILURE_PAUSE
              monitorMs: 2000
              timeoutMs: 300000
            disruption:
              maxUnavailablePercent: 25
        - spec:
            name: second
            replicas: 1
            template:
              image: nginx
              env:
                A: "1"
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              labels:
                app: web
              strategy: PLACEMENT_STRATEGY_SPREAD
              preemption: PREEMPTION_POLICY_MOVE
              health:
                tcpPort: 80
              failover: FAILOVER_POLICY_AUTO
            update:
              order: UPDATE_ORDER_STOP_FIRST
              onFailure: ON_FAILURE_ROLLBACK
            disruption:
              maxUnavailable: 1
        - spec:
            name: third
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_NEVER
              preemption: PREEMPTION_POLICY_NEVER
              health:
                command:
                  arguments:
                    - /bin/sh
                    - -c
                    - test -e /ready
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: fourth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              health:
                command:
                  arguments:
                    - test
                    - -e
                    - /ready
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: fifth
            replicas: 1
            template:
              image: nginx
              limits:
                memoryBytes: "1073741824"
                openFiles: 4096
                logBytes: "16777216"
                pidsUnlimited: true
                ioReadRate: "10485760"
                ioWriteRate: "5242880"
                readIops: "200"
                writeIops: "100"
                netRate: "12500000"
                cpuWeight: 200
                cpuset: 0-3
                swapBytes: "67108864"
                ioWeight: 50
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              hostname: www
              sandbox:
                init: true
                readOnly: true
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                capAdd:
                  - IPC_LOCK
                capDrop:
                  - MKNOD
                noNewPrivileges: true
                ulimits:
                  - name: core
                    soft: "0"
                sysctls:
                  - name: net.core.somaxconn
                    value: "1024"
                devices:
                  - /dev/fuse
                lxcfs: true
                nameServers:
                  - 192.0.2.53
              volumes:
                - name: data
                  path: /data
                  sizeBytes: "10737418240"
                - name: nas
                  path: /www
                  readOnly: true
                  folder: /srv/www
              backupEverySeconds: 21600
              backupKeep: 7d,4w
              networking:
                networks:
                  - network: back
                  - network: default
                lan:
                  network: lan
                noOutbound: true
                allow:
                  - from: project:web
                    port: 5432
              secrets:
                - name: password
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: sixth
            replicas: 1
            template:
              image: debian
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                system: true
              failover: FAILOVER_POLICY_AUTO
        - spec:
            name: seventh
            replicas: 1
            template:
              image: nginx
              command:
                - -v
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tty: true
                interactive: true
                seccompUnconfined: true
              keepEntrypoint: true
              noHealthcheck: true
              publishExposed: true
              volumes:
                - name: common
                  path: /common
                  shared: true
                  subpath: a/b
                - name: fast
                  path: /fast
                  sizeBytes: "1073741824"
                  fileSystem: xfs
              networking:
                aliases:
                  - www
              secrets:
                - name: password
                  path: /etc/password
                  mode: 288
                  uid: 33
                  gid: 33
              verifyMoves: true
              ports:
                - hostPort: 8081
                  containerPort: 80
                  protocol: tcp
                  hostAddress: 127.0.0.1
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
              sleepAfterSeconds: 600
            after:
              - name: web
                condition: CONDITION_HEALTHY
              - name: second
                condition: CONDITION_STARTED
        - spec:
            name: eighth
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              sandbox:
                tmpfs:
                  - path: /tmp
                    sizeBytes: "67108864"
                    mode: 504
                    uid: 33
                    gid: 33
                    noExec: true
                extraHosts:
                  - db=192.0.2.7
                groupAdd:
                  - audio
                isolated: true
              secrets:
                - name: nginx.conf
                  config: true
                  path: /etc/nginx/nginx.conf
                  readOnly: true
              failover: FAILOVER_POLICY_AUTO
              routing:
                routes:
                  - host: shop.example.org
                  - host: example.org
                    path: /api
                    port: 8080
                    certificateSecret: pair
            likeCompose: true
            global: true
      dryRun: true
      assumed: {}
prints:
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
---
godwit: service ls -o json
exitCode: 0
prints:
  - name: web
    state: steady
    address: 10.88.0.5/16
    image: some image
    replicas: 102
    available: 108
    updated: 109
    revision: 104
    stableRevision: 105
    version: 1003
    disruptionsAllowed: 112
    message: some message
    createdAt: 2026-01-01T00:13:00.000Z
  - name: web2
    state: steady
    address: 10.88.0.5/16
    image: some image
    replicas: 102
    available: 108
    updated: 109
    revision: 104
    stableRevision: 105
    version: 1003
    disruptionsAllowed: 112
    message: some message
    createdAt: 2026-01-01T00:13:00.000Z
  - name: web3
    state: steady
    address: 10.88.0.5/16
    image: some image
    replicas: 102
    available: 108
    updated: 109
    revision: 104
    stableRevision: 105
    version: 1003
    disruptionsAllowed: 112
    message: some message
    createdAt: 2026-01-01T00:13:00.000Z
  - name: web4
    state: steady
    address: 10.88.0.5/16
    image: some image
    replicas: 102
    available: 108
    updated: 109
    revision: 104
    stableRevision: 105
    version: 1003
    disruptionsAllowed: 112
    message: some message
    createdAt: 2026-01-01T00:13:00.000Z
---
godwit: service inspect -o json web
exitCode: 0
prints:
  name: web
  state: steady
  address: 10.88.0.5/16
  image: some image
  replicas: 102
  available: 108
  updated: 109
  revision: 104
  stableRevision: 105
  version: 1003
  disruptionsAllowed: 112
  message: some message
  createdAt: 2026-01-01T00:13:00.000Z
  containers:
    - name: web
      id: c0ffee0123456781
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: packet
        wakeMs: 5
      revision: 224
    - name: web2
      id: c0ffee0123456782
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: shutdown
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: exec
        wakeMs: 5
      revision: 224
    - name: web3
      id: c0ffee0123456783
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: request
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: boot
        wakeMs: 5
      revision: 224
    - name: web4
      id: c0ffee0123456784
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: request
        wakeMs: 5
      revision: 224
  revisions:
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
  spec:
    name: web
    replicas: 102
    global: true
    likeCompose: true
    after:
      web: healthy
    spread:
      - over: some label
        maxSkew: 102
    update:
      batch: 101
      pause: 102ms
      order: start-first
      onFailure: pause
      monitor: 105ms
      timeout: 106ms
    disruption:
      maxUnavailable: 102%
    container:
      image: some image
      command:
        - some command
      keepEntrypoint: true
      noHealthcheck: true
      publishAll: true
      env:
        zone: some env
      workdir: some working dir
      user: some user
      hostname: some hostname
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
      volumes:
        - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
      configs:
        - web:some path:mode=0150,uid=105,gid=106,ro=true
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
      routes:
        - some hostsome path,port=103,certificate=some certificate secret
      limits:
        memory: none
        cpus: "0.102"
        pids: none
        disk: "1004"
        files: 380
        logSize: "1281"
        ioRead: "1340"
        ioWrite: "1341"
        iopsRead: 1342
        iopsWrite: 1343
        netRate: "1344"
        ioWeight: 449
        cpuWeight: 445
        cpuset: some cpuset
        swap: "1347"
      labels:
        zone: some labels
      health:
        tcp: 102
        interval: 104ms
        timeout: 105ms
        retries: 106
        startPeriod: 107ms
      keepUnhealthy: true
      backupEvery: 123s
      backupKeep: some backup keep
      restart:
        policy: on-failure
        initial: 101ms
        max: 102ms
        resetAfter: 103ms
      migration: cold
      blackoutBudget: 111ms
      verifyMoves: true
      sleepAfter: 2800s
      constraints:
        - some key!=some value
      affinity:
        - some key=some value
      antiAffinity:
        - some key=some value
      publish:
        - some host address:101-104:102-105
      strategy: pack
      project: some project
      priority: 216
      preemption: stop
      failover: never
      cures: false
      stopGrace: 114s
      stopSignal: some stop signal
---
godwit: service scale --detach -o json web 5
exitCode: 0
asks:
  - call: ScaleService
    request:
      name: web
      replicas: 5
prints:
  name: web
  state: steady
  address: 10.88.0.5/16
  image: some image
  replicas: 102
  available: 108
  updated: 109
  revision: 104
  stableRevision: 105
  version: 1003
  disruptionsAllowed: 112
  message: some message
  createdAt: 2026-01-01T00:13:00.000Z
  containers:
    - name: web
      id: c0ffee0123456781
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: packet
        wakeMs: 5
      revision: 224
    - name: web2
      id: c0ffee0123456782
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: shutdown
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: exec
        wakeMs: 5
      revision: 224
    - name: web3
      id: c0ffee0123456783
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: request
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: boot
        wakeMs: 5
      revision: 224
    - name: web4
      id: c0ffee0123456784
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: request
        wakeMs: 5
      revision: 224
  revisions:
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
  spec:
    name: web
    replicas: 102
    global: true
    likeCompose: true
    after:
      web: healthy
    spread:
      - over: some label
        maxSkew: 102
    update:
      batch: 101
      pause: 102ms
      order: start-first
      onFailure: pause
      monitor: 105ms
      timeout: 106ms
    disruption:
      maxUnavailable: 102%
    container:
      image: some image
      command:
        - some command
      keepEntrypoint: true
      noHealthcheck: true
      publishAll: true
      env:
        zone: some env
      workdir: some working dir
      user: some user
      hostname: some hostname
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
      volumes:
        - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
      configs:
        - web:some path:mode=0150,uid=105,gid=106,ro=true
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
      routes:
        - some hostsome path,port=103,certificate=some certificate secret
      limits:
        memory: none
        cpus: "0.102"
        pids: none
        disk: "1004"
        files: 380
        logSize: "1281"
        ioRead: "1340"
        ioWrite: "1341"
        iopsRead: 1342
        iopsWrite: 1343
        netRate: "1344"
        ioWeight: 449
        cpuWeight: 445
        cpuset: some cpuset
        swap: "1347"
      labels:
        zone: some labels
      health:
        tcp: 102
        interval: 104ms
        timeout: 105ms
        retries: 106
        startPeriod: 107ms
      keepUnhealthy: true
      backupEvery: 123s
      backupKeep: some backup keep
      restart:
        policy: on-failure
        initial: 101ms
        max: 102ms
        resetAfter: 103ms
      migration: cold
      blackoutBudget: 111ms
      verifyMoves: true
      sleepAfter: 2800s
      constraints:
        - some key!=some value
      affinity:
        - some key=some value
      antiAffinity:
        - some key=some value
      publish:
        - some host address:101-104:102-105
      strategy: pack
      project: some project
      priority: 216
      preemption: stop
      failover: never
      cures: false
      stopGrace: 114s
      stopSignal: some stop signal
---
godwit: service scale --detach --output json --timeout 10m web 5
exitCode: 0
asks:
  - call: ScaleService
    request:
      name: web
      replicas: 5
prints:
  name: web
  state: steady
  address: 10.88.0.5/16
  image: some image
  replicas: 102
  available: 108
  updated: 109
  revision: 104
  stableRevision: 105
  version: 1003
  disruptionsAllowed: 112
  message: some message
  createdAt: 2026-01-01T00:13:00.000Z
  containers:
    - name: web
      id: c0ffee0123456781
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: packet
        wakeMs: 5
      revision: 224
    - name: web2
      id: c0ffee0123456782
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: shutdown
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: exec
        wakeMs: 5
      revision: 224
    - name: web3
      id: c0ffee0123456783
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: request
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: boot
        wakeMs: 5
      revision: 224
    - name: web4
      id: c0ffee0123456784
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: request
        wakeMs: 5
      revision: 224
  revisions:
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
  spec:
    name: web
    replicas: 102
    global: true
    likeCompose: true
    after:
      web: healthy
    spread:
      - over: some label
        maxSkew: 102
    update:
      batch: 101
      pause: 102ms
      order: start-first
      onFailure: pause
      monitor: 105ms
      timeout: 106ms
    disruption:
      maxUnavailable: 102%
    container:
      image: some image
      command:
        - some command
      keepEntrypoint: true
      noHealthcheck: true
      publishAll: true
      env:
        zone: some env
      workdir: some working dir
      user: some user
      hostname: some hostname
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
      volumes:
        - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
      configs:
        - web:some path:mode=0150,uid=105,gid=106,ro=true
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
      routes:
        - some hostsome path,port=103,certificate=some certificate secret
      limits:
        memory: none
        cpus: "0.102"
        pids: none
        disk: "1004"
        files: 380
        logSize: "1281"
        ioRead: "1340"
        ioWrite: "1341"
        iopsRead: 1342
        iopsWrite: 1343
        netRate: "1344"
        ioWeight: 449
        cpuWeight: 445
        cpuset: some cpuset
        swap: "1347"
      labels:
        zone: some labels
      health:
        tcp: 102
        interval: 104ms
        timeout: 105ms
        retries: 106
        startPeriod: 107ms
      keepUnhealthy: true
      backupEvery: 123s
      backupKeep: some backup keep
      restart:
        policy: on-failure
        initial: 101ms
        max: 102ms
        resetAfter: 103ms
      migration: cold
      blackoutBudget: 111ms
      verifyMoves: true
      sleepAfter: 2800s
      constraints:
        - some key!=some value
      affinity:
        - some key=some value
      antiAffinity:
        - some key=some value
      publish:
        - some host address:101-104:102-105
      strategy: pack
      project: some project
      priority: 216
      preemption: stop
      failover: never
      cures: false
      stopGrace: 114s
      stopSignal: some stop signal
---
godwit: service rollback --detach -o json web
exitCode: 0
asks:
  - call: RollBackService
    request:
      name: web
prints:
  name: web
  state: steady
  address: 10.88.0.5/16
  image: some image
  replicas: 102
  available: 108
  updated: 109
  revision: 104
  stableRevision: 105
  version: 1003
  disruptionsAllowed: 112
  message: some message
  createdAt: 2026-01-01T00:13:00.000Z
  containers:
    - name: web
      id: c0ffee0123456781
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: packet
        wakeMs: 5
      revision: 224
    - name: web2
      id: c0ffee0123456782
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: shutdown
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: exec
        wakeMs: 5
      revision: 224
    - name: web3
      id: c0ffee0123456783
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: request
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: boot
        wakeMs: 5
      revision: 224
    - name: web4
      id: c0ffee0123456784
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: request
        wakeMs: 5
      revision: 224
  revisions:
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
  spec:
    name: web
    replicas: 102
    global: true
    likeCompose: true
    after:
      web: healthy
    spread:
      - over: some label
        maxSkew: 102
    update:
      batch: 101
      pause: 102ms
      order: start-first
      onFailure: pause
      monitor: 105ms
      timeout: 106ms
    disruption:
      maxUnavailable: 102%
    container:
      image: some image
      command:
        - some command
      keepEntrypoint: true
      noHealthcheck: true
      publishAll: true
      env:
        zone: some env
      workdir: some working dir
      user: some user
      hostname: some hostname
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
      volumes:
        - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
      configs:
        - web:some path:mode=0150,uid=105,gid=106,ro=true
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
      routes:
        - some hostsome path,port=103,certificate=some certificate secret
      limits:
        memory: none
        cpus: "0.102"
        pids: none
        disk: "1004"
        files: 380
        logSize: "1281"
        ioRead: "1340"
        ioWrite: "1341"
        iopsRead: 1342
        iopsWrite: 1343
        netRate: "1344"
        ioWeight: 449
        cpuWeight: 445
        cpuset: some cpuset
        swap: "1347"
      labels:
        zone: some labels
      health:
        tcp: 102
        interval: 104ms
        timeout: 105ms
        retries: 106
        startPeriod: 107ms
      keepUnhealthy: true
      backupEvery: 123s
      backupKeep: some backup keep
      restart:
        policy: on-failure
        initial: 101ms
        max: 102ms
        resetAfter: 103ms
      migration: cold
      blackoutBudget: 111ms
      verifyMoves: true
      sleepAfter: 2800s
      constraints:
        - some key!=some value
      affinity:
        - some key=some value
      antiAffinity:
        - some key=some value
      publish:
        - some host address:101-104:102-105
      strategy: pack
      project: some project
      priority: 216
      preemption: stop
      failover: never
      cures: false
      stopGrace: 114s
      stopSignal: some stop signal
---
godwit: service rollback --detach --output json --to 3 --timeout 10m web
exitCode: 0
asks:
  - call: RollBackService
    request:
      name: web
      revision: 3
prints:
  name: web
  state: steady
  address: 10.88.0.5/16
  image: some image
  replicas: 102
  available: 108
  updated: 109
  revision: 104
  stableRevision: 105
  version: 1003
  disruptionsAllowed: 112
  message: some message
  createdAt: 2026-01-01T00:13:00.000Z
  containers:
    - name: web
      id: c0ffee0123456781
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: packet
        wakeMs: 5
      revision: 224
    - name: web2
      id: c0ffee0123456782
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: shutdown
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: exec
        wakeMs: 5
      revision: 224
    - name: web3
      id: c0ffee0123456783
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: request
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: boot
        wakeMs: 5
      revision: 224
    - name: web4
      id: c0ffee0123456784
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: request
        wakeMs: 5
      revision: 224
  revisions:
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
  spec:
    name: web
    replicas: 102
    global: true
    likeCompose: true
    after:
      web: healthy
    spread:
      - over: some label
        maxSkew: 102
    update:
      batch: 101
      pause: 102ms
      order: start-first
      onFailure: pause
      monitor: 105ms
      timeout: 106ms
    disruption:
      maxUnavailable: 102%
    container:
      image: some image
      command:
        - some command
      keepEntrypoint: true
      noHealthcheck: true
      publishAll: true
      env:
        zone: some env
      workdir: some working dir
      user: some user
      hostname: some hostname
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
      volumes:
        - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
      configs:
        - web:some path:mode=0150,uid=105,gid=106,ro=true
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
      routes:
        - some hostsome path,port=103,certificate=some certificate secret
      limits:
        memory: none
        cpus: "0.102"
        pids: none
        disk: "1004"
        files: 380
        logSize: "1281"
        ioRead: "1340"
        ioWrite: "1341"
        iopsRead: 1342
        iopsWrite: 1343
        netRate: "1344"
        ioWeight: 449
        cpuWeight: 445
        cpuset: some cpuset
        swap: "1347"
      labels:
        zone: some labels
      health:
        tcp: 102
        interval: 104ms
        timeout: 105ms
        retries: 106
        startPeriod: 107ms
      keepUnhealthy: true
      backupEvery: 123s
      backupKeep: some backup keep
      restart:
        policy: on-failure
        initial: 101ms
        max: 102ms
        resetAfter: 103ms
      migration: cold
      blackoutBudget: 111ms
      verifyMoves: true
      sleepAfter: 2800s
      constraints:
        - some key!=some value
      affinity:
        - some key=some value
      antiAffinity:
        - some key=some value
      publish:
        - some host address:101-104:102-105
      strategy: pack
      project: some project
      priority: 216
      preemption: stop
      failover: never
      cures: false
      stopGrace: 114s
      stopSignal: some stop signal
---
godwit: service rm --detach web
exitCode: 0
asks:
  - call: RemoveService
    request:
      name: web
---
godwit: image import -o json web rootfs.tar
exitCode: 0
asks:
  - call: ImportImage
    request:
      header:
        name: web
        format: auto
        config: {}
  - call: ImportImage
    request:
      data: YSBmaWxlIG9mIGFuIGltYWdlCg==
prints:
  name: web
  digest: some digest
  sizeBytes: 1003
  layers: 104
  usedBy: 106
  importedAt: 2026-01-01T00:05:00.000Z
  project: some project
---
godwit: image import --output json --format tar --entrypoint /bin/sh --cmd -c --cmd "exec top" -e A=1 --env B=2 -w /srv -u www-data --stop-signal SIGINT web rootfs.tar
exitCode: 0
asks:
  - call: ImportImage
    request:
      header:
        name: web
        format: tar
        config:
          entrypoint:
            - /bin/sh
          cmd:
            - -c
            - exec top
          env:
            - A=1
            - B=2
          workingDir: /srv
          user: www-data
          stopSignal: SIGINT
  - call: ImportImage
    request:
      data: YSBmaWxlIG9mIGFuIGltYWdlCg==
prints:
  name: web
  digest: some digest
  sizeBytes: 1003
  layers: 104
  usedBy: 106
  importedAt: 2026-01-01T00:05:00.000Z
  project: some project
---
godwit: image import --workdir /srv --user www-data web rootfs.tar
exitCode: 0
asks:
  - call: ImportImage
    request:
      header:
        name: web
        format: auto
        config:
          workingDir: /srv
          user: www-data
  - call: ImportImage
    request:
      data: YSBmaWxlIG9mIGFuIGltYWdlCg==
---
godwit: image ls -o json
exitCode: 0
prints:
  - name: web
    digest: some digest
    sizeBytes: 1003
    layers: 104
    usedBy: 106
    importedAt: 2026-01-01T00:05:00.000Z
    project: some project
  - name: web2
    digest: some digest
    sizeBytes: 1003
    layers: 104
    usedBy: 106
    importedAt: 2026-01-01T00:05:00.000Z
    project: some project
  - name: web3
    digest: some digest
    sizeBytes: 1003
    layers: 104
    usedBy: 106
    importedAt: 2026-01-01T00:05:00.000Z
    project: some project
---
godwit: image rm web
exitCode: 0
asks:
  - call: RemoveImage
    request:
      name: web
---
godwit: migrations -o json
exitCode: 0
asks:
  - call: ListMigrations
    request:
      limit: 100
prints:
  - id: m1
    container: web
    from: n1
    to: n2
    mode: cold
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: cold
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  - id: m2
    container: web
    from: n1
    to: n2
    mode: checkpoint
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: checkpoint
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  - id: m3
    container: web
    from: n1
    to: n2
    mode: precopy
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: precopy
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  - id: m4
    container: web
    from: n1
    to: n2
    mode: postcopy
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: postcopy
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  - id: m5
    container: web
    from: n1
    to: n2
    mode: auto
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: auto
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
---
godwit: migrations --output json --container web --limit 5
exitCode: 0
asks:
  - call: ListMigrations
    request:
      container: web
      limit: 5
prints:
  - id: m1
    container: web
    from: n1
    to: n2
    mode: cold
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: cold
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  - id: m2
    container: web
    from: n1
    to: n2
    mode: checkpoint
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: checkpoint
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  - id: m3
    container: web
    from: n1
    to: n2
    mode: precopy
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: precopy
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  - id: m4
    container: web
    from: n1
    to: n2
    mode: postcopy
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: postcopy
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
  - id: m5
    container: web
    from: n1
    to: n2
    mode: auto
    state: finished
    rounds: 101
    blackoutMs: 7.25
    totalMs: 8.25
    memoryBytes: 1009
    sentBytes: 1010
    reusedBytes: 1012
    filesystemBytes: 1011
    verified: true
    verifyMs: 480.25
    way: direct
    error: null
    errorCode: some error code
    predicted:
      mode: auto
      rounds: 102
      blackoutMs: 3.25
      totalMs: 4.25
      memoryBytes: 1005
      sentBytes: 1006
      filesystemBytes: 1007
      processes: 108
      dirtyBytesPerSecond: 9
      copyBytesPerSecond: 10
      cpuPercent: 111
      refusal: some refusal
    asleep: false
    containerId: some container id
    reason: some reason
    balance:
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    phase: some phase
    bytesDone: 1013
    bytesTotal: 1014
    copy:
      round: 101
      dirtyBytesPerSecond: 2
      copyBytesPerSecond: 3
      remainingMs: 4.25
      cpuPercent: 105
    startedAt: 2026-01-01T00:11:00.000Z
    endedAt: 2026-01-01T00:12:00.000Z
    phases:
      freezeMs: 2.25
      dumpMs: 3.25
      transferMs: 4.25
      restoreMs: 5.25
      resumeMs: 6.25
---
godwit: migrations -o json m1
exitCode: 0
asks:
  - call: ListMigrations
    request:
      id: m1
      limit: 100
prints:
  id: m1
  container: web
  from: n1
  to: n2
  mode: cold
  state: finished
  rounds: 101
  blackoutMs: 7.25
  totalMs: 8.25
  memoryBytes: 1009
  sentBytes: 1010
  reusedBytes: 1012
  filesystemBytes: 1011
  verified: true
  verifyMs: 480.25
  way: direct
  error: null
  errorCode: some error code
  predicted:
    mode: cold
    rounds: 102
    blackoutMs: 3.25
    totalMs: 4.25
    memoryBytes: 1005
    sentBytes: 1006
    filesystemBytes: 1007
    processes: 108
    dirtyBytesPerSecond: 9
    copyBytesPerSecond: 10
    cpuPercent: 111
    refusal: some refusal
  asleep: false
  containerId: some container id
  reason: some reason
  balance:
    fromLoad: 1.25
    toLoad: 2.25
    cpus: 0.003
    memoryBytes: 1004
    predictedGain: 5.25
    blackoutMs: 6
    totalMs: 7
    sentBytes: 1008
    benefitCoreSeconds: 9.25
    costCoreSeconds: 10.25
    cause: some cause
    outcome:
      measuredAt: 2026-01-01T00:01:00.000Z
      actualGain: 2.25
      missed: true
      remark: null
  phase: some phase
  bytesDone: 1013
  bytesTotal: 1014
  copy:
    round: 101
    dirtyBytesPerSecond: 2
    copyBytesPerSecond: 3
    remainingMs: 4.25
    cpuPercent: 105
  startedAt: 2026-01-01T00:11:00.000Z
  endedAt: 2026-01-01T00:12:00.000Z
  phases:
    freezeMs: 2.25
    dumpMs: 3.25
    transferMs: 4.25
    restoreMs: 5.25
    resumeMs: 6.25
---
godwit: migrations --cancel m1
exitCode: 3
asks:
  - call: CancelMigration
    request:
      id: m1
---
godwit: node ls -o json
exitCode: 0
prints:
  - name: n1
    state: ready
    schedulable: true
    containers: 104
    cpus: 0.105
    memoryBytes: 1006
    load: 7.25
    lease: 108
    cpusReserved: 0.113
    memoryReservedBytes: 1012
    fence: some fence
    leaving: some leaving
    address: 10.88.0.5/16
    kernel: some kernel
    criu: some criu version
    runc: some runc version
    godwit: some godwit version
    diskBytes: 1112
    diskReservedBytes: 1113
    labels:
      zone: some labels
    pressure:
      cpuSome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      memorySome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      memoryFull:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      ioSome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      ioFull:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
    standstills: 300
    stoodStillMs: 1201
    lastStandstill: some last standstill
    zone: some zone
    ownLabels:
      - zone
    exempt: true
    powerFault: some power fault
  - name: n2
    state: ready
    schedulable: true
    containers: 104
    cpus: 0.105
    memoryBytes: 1006
    load: 7.25
    lease: 108
    cpusReserved: 0.113
    memoryReservedBytes: 1012
    fence: some fence
    leaving: some leaving
    address: 10.88.0.5/16
    kernel: some kernel
    criu: some criu version
    runc: some runc version
    godwit: some godwit version
    diskBytes: 1112
    diskReservedBytes: 1113
    labels:
      zone: some labels
    pressure:
      cpuSome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      memorySome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      memoryFull:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      ioSome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      ioFull:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
    standstills: 300
    stoodStillMs: 1201
    lastStandstill: some last standstill
    zone: some zone
    ownLabels:
      - zone
    exempt: true
    powerFault: some power fault
  - name: n3
    state: ready
    schedulable: true
    containers: 104
    cpus: 0.105
    memoryBytes: 1006
    load: 7.25
    lease: 108
    cpusReserved: 0.113
    memoryReservedBytes: 1012
    fence: some fence
    leaving: some leaving
    address: 10.88.0.5/16
    kernel: some kernel
    criu: some criu version
    runc: some runc version
    godwit: some godwit version
    diskBytes: 1112
    diskReservedBytes: 1113
    labels:
      zone: some labels
    pressure:
      cpuSome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      memorySome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      memoryFull:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      ioSome:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
      ioFull:
        avg10: 1.25
        avg60: 2.25
        avg300: 3.25
    standstills: 300
    stoodStillMs: 1201
    lastStandstill: some last standstill
    zone: some zone
    ownLabels:
      - zone
    exempt: true
    powerFault: some power fault
---
godwit: node cordon n1 n2
exitCode: 0
asks:
  - call: SetSchedulable
    request:
      node: n1
  - call: SetSchedulable
    request:
      node: n2
---
godwit: node uncordon n1
exitCode: 0
asks:
  - call: SetSchedulable
    request:
      node: n1
      schedulable: true
---
godwit: node label n1 zone=a rack-
exitCode: 0
asks:
  - call: SetNodeLabels
    request:
      node: n1
      set:
        zone: a
      remove:
        - rack
---
godwit: node trust n1 AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8
exitCode: 0
asks:
  - call: TrustNodeKey
    request:
      node: n1
      key: AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8=
---
godwit: node rm n1
exitCode: 0
asks:
  - call: RemoveNode
    request:
      node: n1
---
godwit: node rm --is-off n1
exitCode: 0
asks:
  - call: RemoveNode
    request:
      node: n1
      isOff: true
---
godwit: node drain -o json n1
exitCode: 0
asks:
  - call: Drain
    request:
      node: n1
      perLink: 0
      evacuate: false
      follow: false
prints:
  node: n1
  moved:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  failed:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  remaining:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  totalMs: 6
  expectedMs: 401
  state: drained
  error: null
  plan:
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: cold
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: checkpoint
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: precopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: postcopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: auto
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
  notices:
    - some notices
---
godwit: node drain --output json --dry-run --deadline 10m --parallel 3 --per-link 1 --force n1
exitCode: 0
asks:
  - call: Drain
    request:
      node: n1
      deadlineSeconds: 600
      parallel: 3
      dryRun: true
      force: true
      perLink: 1
      evacuate: false
      follow: false
prints:
  node: n1
  moved:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  failed:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  remaining:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  totalMs: 6
  expectedMs: 401
  state: planned
  error: null
  plan:
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: cold
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: checkpoint
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: precopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: postcopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: auto
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
  notices:
    - some notices
---
godwit: node drain --detach n1
exitCode: 0
asks:
  - call: Drain
    request:
      node: n1
      perLink: 0
      evacuate: false
      follow: false
---
godwit: node drain --cancel -o json n1
exitCode: 0
asks:
  - call: CancelDrain
    request:
      node: n1
prints:
  node: n1
  moved:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  failed:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  remaining:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  totalMs: 6
  expectedMs: 401
  state: drained
  error: null
  plan:
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: cold
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: checkpoint
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: precopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: postcopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: auto
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
  notices:
    - some notices
---
godwit: node drain is-refused
exitCode: 3
asks:
  - call: Drain
    request:
      node: is-refused
      perLink: 0
      evacuate: false
      follow: false
---
godwit: node evacuate --detach -o json n1
exitCode: 0
asks:
  - call: Drain
    request:
      node: n1
      perLink: 0
      evacuate: true
      follow: false
prints:
  node: n1
  moved:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  failed:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  remaining:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  totalMs: 6
  expectedMs: 401
  state: drained
  error: null
  plan:
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: cold
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: checkpoint
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: precopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: postcopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: auto
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
  notices:
    - some notices
---
godwit: node evacuate --output json --dry-run --deadline 10m --parallel 3 --per-link 1 --force n1
exitCode: 0
asks:
  - call: Drain
    request:
      node: n1
      deadlineSeconds: 600
      parallel: 3
      dryRun: true
      force: true
      perLink: 1
      evacuate: true
      follow: false
prints:
  node: n1
  moved:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  failed:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  remaining:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  totalMs: 6
  expectedMs: 401
  state: planned
  error: null
  plan:
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: cold
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: checkpoint
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: precopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: postcopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: auto
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
  notices:
    - some notices
---
godwit: node evacuate --cancel n1
exitCode: 0
asks:
  - call: CancelDrain
    request:
      node: n1
---
godwit: node return -o json n1
exitCode: 0
asks:
  - call: ReturnNode
    request:
      node: n1
prints:
  node: n1
  moved:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  failed:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  remaining:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  totalMs: 6
  expectedMs: 401
  state: returned
  error: null
  plan:
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: cold
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: checkpoint
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: precopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: postcopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: auto
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
  notices:
    - some notices
---
godwit: node return --output json --dry-run --parallel 3 --per-link 1 n1
exitCode: 0
asks:
  - call: ReturnNode
    request:
      node: n1
      parallel: 3
      perLink: 1
      dryRun: true
prints:
  node: n1
  moved:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  failed:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  remaining:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  totalMs: 6
  expectedMs: 401
  state: planned
  error: null
  plan:
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: cold
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: checkpoint
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: precopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: postcopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: auto
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
  notices:
    - some notices
---
godwit: node return --cancel -o json n1
exitCode: 0
asks:
  - call: CancelReturn
    request:
      node: n1
prints:
  node: n1
  moved:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  failed:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  remaining:
    - container: web
      to: n2
      mode: cold
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: checkpoint
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: precopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: postcopy
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
    - container: web
      to: n2
      mode: auto
      migration: some migration id
      blackoutMs: 5.25
      reason: some reason
  totalMs: 6
  expectedMs: 401
  state: drained
  error: null
  plan:
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: cold
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: checkpoint
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: precopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: postcopy
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
    - container: web
      action: some action
      to: n2
      atDeadline: true
      mode: auto
      blackoutMs: 3
      totalMs: 4
      memoryBytes: 1005
      filesystemBytes: 1007
      sentBytes: 1006
      reason: some reason
      remark: null
  notices:
    - some notices
---
godwit: node return --detach n1
exitCode: 0
asks:
  - call: ReturnNode
    request:
      node: n1
---
godwit: maintenance run --nodes n1 -o json -- true
exitCode: 3
---
godwit: maintenance run --nodes all --output json --dry-run --deadline 10m --parallel 3 --per-link 1 --force --command "echo {node}"
exitCode: 3
---
godwit: maintenance run --nodes n1 --shell --command "test $GODWIT_NODE = n1" --wait-ready 5m
exitCode: 3
---
godwit: maintenance run --nodes n1 --reboots --wait-ready 1s -o json -- true
exitCode: 3
---
godwit: events -o json --since 2026-01-01T00:00:00Z
exitCode: 0
asks:
  - call: Events
    request:
      sinceMs: "1767225600000"
      filter: {}
      inBatches: true
prints: []
---
godwit: events -f --follow --since 2026-01-01T00:00:00Z --output json
exitCode: 0
asks:
  - call: Events
    request:
      follow: true
      sinceMs: "1767225600000"
      filter: {}
      inBatches: true
---
godwit: failover -o json
exitCode: 0
prints:
  failover: false
  leaseMs: 3600
---
godwit: failover --output json off
exitCode: 0
prints:
  failover: false
  leaseMs: 3600
---
godwit: failover on
exitCode: 0
asks:
  - call: SetFailover
    request:
      enabled: true
---
godwit: balance -o json
exitCode: 0
prints:
  policy: recommend
  paused: null
  pausedAt: 2026-01-01T00:03:00.000Z
  idleBecause:
    - some idle because
  imbalance: 5.25
  meanLoad: 6.25
  nodes:
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
  advice:
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
  advisedAt: 2026-01-01T00:09:00.000Z
  moves:
    - id: m1
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m2
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m3
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m4
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m5
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
  missesInARow: 111
  powerRemarks:
    - some power remarks
  settings:
    threshold: 2.25
    roundMs: 103
    holdRounds: 104
    smoothingMs: 105
    settleMs: 106
    coolDownMs: 107
    parallel: 108
    parallelPerNode: 109
    blackoutBudgetMs: 110
    expectedStayMs: 111
    gainOverCost: 12.25
    misses: 113
    windows:
      - some windows
    savePower: true
    spareHosts: 3001
    lowForMs: 3002
    packTo: 2903.25
    wakeAt: 2904.25
    policy: recommend
    freezeUntil: 1970-01-01T00:00:01.015Z
---
godwit: balance status --output json
exitCode: 0
prints:
  policy: recommend
  paused: null
  pausedAt: 2026-01-01T00:03:00.000Z
  idleBecause:
    - some idle because
  imbalance: 5.25
  meanLoad: 6.25
  nodes:
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
  advice:
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
  advisedAt: 2026-01-01T00:09:00.000Z
  moves:
    - id: m1
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m2
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m3
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m4
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m5
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
  missesInARow: 111
  powerRemarks:
    - some power remarks
  settings:
    threshold: 2.25
    roundMs: 103
    holdRounds: 104
    smoothingMs: 105
    settleMs: 106
    coolDownMs: 107
    parallel: 108
    parallelPerNode: 109
    blackoutBudgetMs: 110
    expectedStayMs: 111
    gainOverCost: 12.25
    misses: 113
    windows:
      - some windows
    savePower: true
    spareHosts: 3001
    lowForMs: 3002
    packTo: 2903.25
    wakeAt: 2904.25
    policy: recommend
    freezeUntil: 1970-01-01T00:00:01.015Z
---
godwit: balance plan -o json
exitCode: 0
prints:
  moves:
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
  idleBecause:
    - some idle because
---
godwit: balance run --detach -o json
exitCode: 0
asks:
  - call: ListMigrations
    request:
      id: some migration ids
      limit: 1
prints:
  moves:
    - id: m1
      container: web
      from: n1
      to: n2
      mode: cold
      state: finished
      rounds: 101
      blackoutMs: 7.25
      totalMs: 8.25
      memoryBytes: 1009
      sentBytes: 1010
      reusedBytes: 1012
      filesystemBytes: 1011
      verified: true
      verifyMs: 480.25
      way: direct
      error: null
      errorCode: some error code
      predicted:
        mode: cold
        rounds: 102
        blackoutMs: 3.25
        totalMs: 4.25
        memoryBytes: 1005
        sentBytes: 1006
        filesystemBytes: 1007
        processes: 108
        dirtyBytesPerSecond: 9
        copyBytesPerSecond: 10
        cpuPercent: 111
        refusal: some refusal
      asleep: false
      containerId: some container id
      reason: some reason
      balance:
        fromLoad: 1.25
        toLoad: 2.25
        cpus: 0.003
        memoryBytes: 1004
        predictedGain: 5.25
        blackoutMs: 6
        totalMs: 7
        sentBytes: 1008
        benefitCoreSeconds: 9.25
        costCoreSeconds: 10.25
        cause: some cause
        outcome:
          measuredAt: 2026-01-01T00:01:00.000Z
          actualGain: 2.25
          missed: true
          remark: null
      phase: some phase
      bytesDone: 1013
      bytesTotal: 1014
      copy:
        round: 101
        dirtyBytesPerSecond: 2
        copyBytesPerSecond: 3
        remainingMs: 4.25
        cpuPercent: 105
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      phases:
        freezeMs: 2.25
        dumpMs: 3.25
        transferMs: 4.25
        restoreMs: 5.25
        resumeMs: 6.25
  idleBecause:
    - some idle because
---
godwit: balance set -o json --policy auto --threshold 15 --round 10s --hold 3 --smoothing 30s --settle 1m --cool-down 5m --parallel 2 --parallel-per-node 1
exitCode: 0
asks:
  - call: SetBalance
    request:
      settings:
        policy: BALANCE_POLICY_AUTO
        threshold: 0.15
        roundMs: 10000
        holdRounds: 3
        smoothingMs: 30000
        settleMs: 60000
        coolDownMs: 300000
        parallel: 2
        parallelPerNode: 1
      fields:
        - policy
        - threshold
        - roundMs
        - holdRounds
        - smoothingMs
        - settleMs
        - coolDownMs
        - parallel
        - parallelPerNode
prints:
  policy: recommend
  paused: null
  pausedAt: 2026-01-01T00:03:00.000Z
  idleBecause:
    - some idle because
  imbalance: 5.25
  meanLoad: 6.25
  nodes:
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
    - node: n1
      load: 2.25
      cpu: 3.25
      memory: 4.25
      cpuPressure: 5.25
      memoryPressure: 6.25
      diskWaiting: 3000.25
      hotRounds: 107
      remark: null
  advice:
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
    - container: web
      containerId: some container id
      from: n1
      to: n2
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
  advisedAt: 2026-01-01T00:09:00.000Z
  moves:
    - id: m1
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m2
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m3
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m4
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
    - id: m5
      container: web
      from: n1
      to: n2
      state: finished
      startedAt: 2026-01-01T00:11:00.000Z
      endedAt: 2026-01-01T00:12:00.000Z
      actualBlackoutMs: 7.25
      error: null
      fromLoad: 1.25
      toLoad: 2.25
      cpus: 0.003
      memoryBytes: 1004
      predictedGain: 5.25
      blackoutMs: 6
      totalMs: 7
      sentBytes: 1008
      benefitCoreSeconds: 9.25
      costCoreSeconds: 10.25
      cause: some cause
      outcome:
        measuredAt: 2026-01-01T00:01:00.000Z
        actualGain: 2.25
        missed: true
        remark: null
  missesInARow: 111
  powerRemarks:
    - some power remarks
  settings:
    threshold: 2.25
    roundMs: 103
    holdRounds: 104
    smoothingMs: 105
    settleMs: 106
    coolDownMs: 107
    parallel: 108
    parallelPerNode: 109
    blackoutBudgetMs: 110
    expectedStayMs: 111
    gainOverCost: 12.25
    misses: 113
    windows:
      - some windows
    savePower: true
    spareHosts: 3001
    lowForMs: 3002
    packTo: 2903.25
    wakeAt: 2904.25
    policy: recommend
    freezeUntil: 1970-01-01T00:00:01.015Z
---
godwit: balance set --blackout-budget 300ms --expected-stay 1h --gain-over-cost 2.5 --misses 3 --window "Mon-Fri 22:00-06:00" --freeze-until 2026-02-01T00:00:00Z
exitCode: 0
asks:
  - call: SetBalance
    request:
      settings:
        blackoutBudgetMs: 300
        expectedStayMs: 3600000
        gainOverCost: 2.5
        misses: 3
        windows:
          - Mon-Fri 22:00-06:00
        freezeUntilMs: "1769904000000"
      fields:
        - blackoutBudgetMs
        - expectedStayMs
        - gainOverCost
        - misses
        - windows
        - freezeUntilMs
---
godwit: balance set --policy off --window none --freeze-until none
exitCode: 0
asks:
  - call: SetBalance
    request:
      settings:
        policy: BALANCE_POLICY_OFF
      fields:
        - policy
        - windows
        - freezeUntilMs
---
godwit: balance set --policy recommend
exitCode: 0
asks:
  - call: SetBalance
    request:
      settings:
        policy: BALANCE_POLICY_RECOMMEND
      fields:
        - policy
---
godwit: stats -o json
exitCode: 0
prints:
  containers:
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
  nodes:
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
---
godwit: stats web --output json
exitCode: 0
asks:
  - call: ListStats
    request:
      nameOrId: web
prints:
  containers:
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
  nodes:
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
---
godwit: stats --once --interval 5s
exitCode: 0
---
godwit: project ls -o json
exitCode: 0
prints:
  - name: team
    outbound: false
    isolated: true
    domains:
      - some list
    used:
      containers: 103
      memoryBytes: 1001
      cpus: 0.102
      diskBytes: 1004
      images: 1200
      imageBytes: 2101
      volumes: 1202
      volumeBytes: 2103
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
    limits:
      containers: 103
      memoryBytes: 1001
      cpus: 0.102
      diskBytes: 1004
      images: 1200
      imageBytes: 2101
      volumes: 1202
      volumeBytes: 2103
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
      callRate: 1300
      openCalls: 1301
      openStreams: 1302
      containerMemoryBytes: 4711
      containerPids: 3812
      containerDiskBytes: 4713
  - name: team2
    outbound: false
    isolated: true
    domains:
      - some list
    used:
      containers: 103
      memoryBytes: 1001
      cpus: 0.102
      diskBytes: 1004
      images: 1200
      imageBytes: 2101
      volumes: 1202
      volumeBytes: 2103
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
    limits:
      containers: 103
      memoryBytes: 1001
      cpus: 0.102
      diskBytes: 1004
      images: 1200
      imageBytes: 2101
      volumes: 1202
      volumeBytes: 2103
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
      callRate: 1300
      openCalls: 1301
      openStreams: 1302
      containerMemoryBytes: 4711
      containerPids: 3812
      containerDiskBytes: 4713
  - name: team3
    outbound: false
    isolated: true
    domains:
      - some list
    used:
      containers: 103
      memoryBytes: 1001
      cpus: 0.102
      diskBytes: 1004
      images: 1200
      imageBytes: 2101
      volumes: 1202
      volumeBytes: 2103
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
    limits:
      containers: 103
      memoryBytes: 1001
      cpus: 0.102
      diskBytes: 1004
      images: 1200
      imageBytes: 2101
      volumes: 1202
      volumeBytes: 2103
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
      callRate: 1300
      openCalls: 1301
      openStreams: 1302
      containerMemoryBytes: 4711
      containerPids: 3812
      containerDiskBytes: 4713
---
godwit: project set -o json --memory 10g --cpus 8 --disk 100g --containers 50 team
exitCode: 0
asks:
  - call: SetProject
    request:
      name: team
      memoryBytes: "10737418240"
      cpuMillis: 8000
      containers: 50
      diskBytes: "107374182400"
prints:
  name: team
  outbound: false
  isolated: true
  domains:
    - some list
  used:
    containers: 103
    memoryBytes: 1001
    cpus: 0.102
    diskBytes: 1004
    images: 1200
    imageBytes: 2101
    volumes: 1202
    volumeBytes: 2103
    ioReadRate: 1340
    ioWriteRate: 1341
    readIops: 1342
    writeIops: 1343
    netRate: 1344
  limits:
    containers: 103
    memoryBytes: 1001
    cpus: 0.102
    diskBytes: 1004
    images: 1200
    imageBytes: 2101
    volumes: 1202
    volumeBytes: 2103
    ioReadRate: 1340
    ioWriteRate: 1341
    readIops: 1342
    writeIops: 1343
    netRate: 1344
    callRate: 1300
    openCalls: 1301
    openStreams: 1302
    containerMemoryBytes: 4711
    containerPids: 3812
    containerDiskBytes: 4713
---
godwit: project set --output json --memory 10g team
exitCode: 0
asks:
  - call: SetProject
    request:
      name: team
      memoryBytes: "10737418240"
prints:
  name: team
  outbound: false
  isolated: true
  domains:
    - some list
  used:
    containers: 103
    memoryBytes: 1001
    cpus: 0.102
    diskBytes: 1004
    images: 1200
    imageBytes: 2101
    volumes: 1202
    volumeBytes: 2103
    ioReadRate: 1340
    ioWriteRate: 1341
    readIops: 1342
    writeIops: 1343
    netRate: 1344
  limits:
    containers: 103
    memoryBytes: 1001
    cpus: 0.102
    diskBytes: 1004
    images: 1200
    imageBytes: 2101
    volumes: 1202
    volumeBytes: 2103
    ioReadRate: 1340
    ioWriteRate: 1341
    readIops: 1342
    writeIops: 1343
    netRate: 1344
    callRate: 1300
    openCalls: 1301
    openStreams: 1302
    containerMemoryBytes: 4711
    containerPids: 3812
    containerDiskBytes: 4713
---
godwit: project rm team
exitCode: 0
asks:
  - call: RemoveProject
    request:
      name: team
---
godwit: placement -o json
exitCode: 0
prints:
  strategy: pack
---
godwit: placement --output json pack
exitCode: 0
asks:
  - call: SetPlacementDefault
    request:
      strategy: PLACEMENT_STRATEGY_PACK
prints:
  strategy: pack
---
godwit: placement spread
exitCode: 0
asks:
  - call: SetPlacementDefault
    request:
      strategy: PLACEMENT_STRATEGY_SPREAD
---
godwit: checkpoint create -o json web
exitCode: 0
asks:
  - call: CreateCheckpoint
    request:
      container: web
  - call: ListCheckpoints
    request:
      container: some container id
prints:
  id: c1
  container: web
  state: stored
  at: 2026-01-01T00:09:00.000Z
  source: n1
  keepers:
    - some keepers
  reason: some reason
  memoryBytes: 1011
  sizeBytes: 1010
  wholeBytes: 1151
  keptBytes: 1152
  base: some base id
  blackoutMs: 12.25
  error: null
---
godwit: checkpoint create --output json --detach web
exitCode: 0
asks:
  - call: CreateCheckpoint
    request:
      container: web
prints:
  id: c1
  container: web
  state: stored
  at: 2026-01-01T00:09:00.000Z
  source: n1
  keepers:
    - some keepers
  reason: some reason
  memoryBytes: 1011
  sizeBytes: 1010
  wholeBytes: 1151
  keptBytes: 1152
  base: some base id
  blackoutMs: 12.25
  error: null
---
godwit: checkpoint ls -o json
exitCode: 0
prints:
  - id: c1
    container: web
    state: stored
    at: 2026-01-01T00:09:00.000Z
    source: n1
    keepers:
      - some keepers
    reason: some reason
    memoryBytes: 1011
    sizeBytes: 1010
    wholeBytes: 1151
    keptBytes: 1152
    base: some base id
    blackoutMs: 12.25
    error: null
  - id: c2
    container: web
    state: stored
    at: 2026-01-01T00:09:00.000Z
    source: n1
    keepers:
      - some keepers
    reason: some reason
    memoryBytes: 1011
    sizeBytes: 1010
    wholeBytes: 1151
    keptBytes: 1152
    base: some base id
    blackoutMs: 12.25
    error: null
  - id: c3
    container: web
    state: stored
    at: 2026-01-01T00:09:00.000Z
    source: n1
    keepers:
      - some keepers
    reason: some reason
    memoryBytes: 1011
    sizeBytes: 1010
    wholeBytes: 1151
    keptBytes: 1152
    base: some base id
    blackoutMs: 12.25
    error: null
---
godwit: checkpoint ls --output json web
exitCode: 0
asks:
  - call: ListCheckpoints
    request:
      container: web
prints:
  - id: c1
    container: web
    state: stored
    at: 2026-01-01T00:09:00.000Z
    source: n1
    keepers:
      - some keepers
    reason: some reason
    memoryBytes: 1011
    sizeBytes: 1010
    wholeBytes: 1151
    keptBytes: 1152
    base: some base id
    blackoutMs: 12.25
    error: null
  - id: c2
    container: web
    state: stored
    at: 2026-01-01T00:09:00.000Z
    source: n1
    keepers:
      - some keepers
    reason: some reason
    memoryBytes: 1011
    sizeBytes: 1010
    wholeBytes: 1151
    keptBytes: 1152
    base: some base id
    blackoutMs: 12.25
    error: null
  - id: c3
    container: web
    state: stored
    at: 2026-01-01T00:09:00.000Z
    source: n1
    keepers:
      - some keepers
    reason: some reason
    memoryBytes: 1011
    sizeBytes: 1010
    wholeBytes: 1151
    keptBytes: 1152
    base: some base id
    blackoutMs: 12.25
    error: null
---
godwit: checkpoint restore -o json c1
exitCode: 0
asks:
  - call: RestoreCheckpoint
    request:
      id: c1
prints:
  container: web
  node: n1
---
godwit: checkpoint restore --output json --node n2 c1
exitCode: 0
asks:
  - call: RestoreCheckpoint
    request:
      id: c1
      node: n2
prints:
  container: web
  node: n1
---
godwit: checkpoint rm c1 c2
exitCode: 0
asks:
  - call: RemoveCheckpoint
    request:
      id: c1
  - call: RemoveCheckpoint
    request:
      id: c2
---
godwit: --version
exitCode: 0
---
godwit: status --check
exitCode: 5
---
godwit: run --detach --backup-every 6h --keep 7d,4w --args --no-healthcheck --publish-all --hostname www web nginx -- -v
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        command:
          - -v
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        hostname: www
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        backupEverySeconds: 21600
        backupKeep: 7d,4w
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach -P --files 4096 --log-size 16m --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits:
          openFiles: 4096
          logBytes: "16777216"
          ioReadRate: "10485760"
          ioWriteRate: "5242880"
          readIops: "200"
          writeIops: "100"
          netRate: "12500000"
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        publishExposed: true
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach --memory 1g --io-weight 50 --cpu-weight 200 --cpuset 0-3 --swap 64m --system --lxcfs web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits:
          memoryBytes: "1073741824"
          cpuWeight: 200
          cpuset: 0-3
          swapBytes: "67108864"
          ioWeight: 50
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        sandbox:
          system: true
          lxcfs: true
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach --init --read-only --tmpfs /tmp:64m --dns 192.0.2.53 --device /dev/fuse --cap-add IPC_LOCK --cap-drop MKNOD web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        sandbox:
          init: true
          readOnly: true
          tmpfs:
            - path: /tmp
              sizeBytes: "67108864"
          capAdd:
            - IPC_LOCK
          capDrop:
            - MKNOD
          devices:
            - /dev/fuse
          nameServers:
            - 192.0.2.53
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach --security-opt no-new-privileges --ulimit core=0:unlimited --sysctl net.core.somaxconn=1024 web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        sandbox:
          noNewPrivileges: true
          ulimits:
            - name: core
              soft: "0"
          sysctls:
            - name: net.core.somaxconn
              value: "1024"
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach --volume data:/data:size=1g -v nas:/srv/www:/www:ro --secret password --config nginx.conf:/etc/nginx/nginx.conf web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        volumes:
          - name: data
            path: /data
            sizeBytes: "1073741824"
          - name: nas
            path: /www
            readOnly: true
            folder: /srv/www
        secrets:
          - name: password
          - name: nginx.conf
            config: true
            path: /etc/nginx/nginx.conf
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run --detach --network back:10.1.0.5 --address lan:192.0.2.60 --no-outbound --allow from=project:web,port=5432 --publish 192.0.2.1:8000-8009:9000-9009 web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        networking:
          networks:
            - network: back
              address: 10.1.0.5
          lan:
            network: lan
            address: 192.0.2.60
          noOutbound: true
          allow:
            - from: project:web
              port: 5432
        ports:
          - hostPort: 8000
            containerPort: 9000
            protocol: tcp
            lastHostPort: 8009
            hostAddress: 192.0.2.1
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: enter --user root web
exitCode: 103
asks:
  - call: Exec
    request:
      start:
        nameOrId: web
        command:
          - /bin/sh
          - -c
          - cd 2>/dev/null; if [ -x /bin/bash ]; then exec /bin/bash -l; else exec /bin/sh -l; fi
        stdin: true
        user: root
        rows: 24
        columns: 80
---
godwit: enter -u root web
exitCode: 103
asks:
  - call: Exec
    request:
      start:
        nameOrId: web
        command:
          - /bin/sh
          - -c
          - cd 2>/dev/null; if [ -x /bin/bash ]; then exec /bin/bash -l; else exec /bin/sh -l; fi
        stdin: true
        user: root
        rows: 24
        columns: 80
---
godwit: console web
exitCode: 2
---
godwit: cp compose.yaml web:/etc/compose.yaml
exitCode: 1
asks:
  - call: Exec
    request:
      start:
        nameOrId: web
        command:
          - sh
          - -c
          - '[ ! -d "$0" ] || echo yes'
          - /etc/compose.yaml
        user: "0"
        workingDir: /
---
godwit: logs --raw web
exitCode: 0
asks:
  - call: Logs
    request:
      nameOrId: web
      tail: -1
---
godwit: start --detach --anew web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: start
      anew: true
---
godwit: restart --detach --anew web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: start
      anew: true
---
godwit: update --memory 1g --pids 100 --cpus 2 --disk 2g --files 4096 --log-size 16m --io-weight 50 --cpu-weight 200 --cpuset 0-3 --swap 64m --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit --env A=1 -e B=2 --label app=web --publish 8080:80 --workdir /srv -w /srv --user root -u root --network back --address lan --no-outbound --allow from=project:web,port=5432 --health-cmd true --health-interval 5s --health-timeout 2s --health-retries 4 --health-start-period 30s web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
          A: "1"
          B: "2"
        workingDir: /srv
        user: root
        limits:
          memoryBytes: "1073741824"
          cpuMillis: 2000
          pids: 100
          diskBytes: "2147483648"
          openFiles: 4096
          logBytes: "16777216"
          ioReadRate: "10485760"
          ioWriteRate: "5242880"
          readIops: "200"
          writeIops: "100"
          netRate: "12500000"
          cpuWeight: 200
          cpuset: 0-3
          swapBytes: "67108864"
          diskEnforced: true
          ioWeight: 50
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
          app: web
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: back
          lan:
            network: lan
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
            - from: project:web
              port: 5432
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
          - hostPort: 8080
            containerPort: 80
            protocol: tcp
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          command:
            arguments:
              - /bin/sh
              - -c
              - "true"
          intervalMs: 5000
          timeoutMs: 2000
          retries: 4
          startPeriodMs: 30000
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
---
godwit: update --health-tcp 80 --migration cold --blackout-budget 300ms --stop-grace 30s --stop-signal SIGINT --priority 5 --restart-policy never --outbound --unset-address --unset-label zone --unset-env zone --allow from=any --disallow from=any web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_NEVER
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 300
        node: n1
        stopGraceSeconds: 30
        noCures: true
        stopSignal: SIGINT
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 5
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 80
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
---
godwit: update --health-http 8080/health --preemption move --failover auto --checkpoint-every 1m --backup-every 6h --keep 7d,4w --unpublish "101-104/some protocol" web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 21600
        backupKeep: 7d,4w
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_MOVE
        health:
          http:
            port: 8080
            path: /health
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_AUTO
        checkpointEverySeconds: 60
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
---
godwit: update --restart --memory 1g web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1073741824"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
      restart: true
---
godwit: rename web www
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: www
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
---
godwit: commit -o json --entrypoint /bin/sh --cmd -c --env A=1 -e B=2 --workdir /srv -w /srv --user root -u root --stop-signal SIGINT web image
exitCode: 0
asks:
  - call: CommitContainer
    request:
      nameOrId: web
      image: image
      config:
        entrypoint:
          - /bin/sh
        cmd:
          - -c
        env:
          - A=1
          - B=2
        workingDir: /srv
        user: root
        stopSignal: SIGINT
prints:
  name: web
  digest: some digest
  layerBytes: 1001
  blackoutMs: 2.25
---
godwit: clone -o json --detach --node n2 web copy
exitCode: 0
asks:
  - call: CommitContainer
    request:
      nameOrId: web
      image: clone/copy
  - call: Run
    request:
      spec:
        name: copy
        image: web
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n2
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
prints:
  name: web
  id: c0ffee0123456781
  image: some image
  node: n1
  state: running
  address: 10.88.0.5
  restarts: 107
  epoch: 1005
  labels:
    zone: some labels
  message: some message
  createdAt: 2026-01-01T00:10:00.000Z
  blockers:
    - kind: some kind
      reason: some reason
      passing: true
    - kind: some kind
      reason: some reason
      passing: true
    - kind: some kind
      reason: some reason
      passing: true
  health: some health
  restartInMs: 222
  service: some service
  waitsFor: some waits for
  limits:
    memoryBytes:
      limit: 1001
      from: container
    pids:
      limit: 103
      from: container
    openFiles:
      limit: 380
      from: container
    logBytes:
      limit: 1281
      from: container
  zone: some zone
  memoryKills:
    count: 101
    process: some process
  diskUsedBytes: 1340
  exitCode: null
  sleep:
    since: 1970-01-01T00:00:01.001Z
    cause: idle
    memoryBytes: 1003
    diskBytes: 1004
    wakesAfterBoot: true
    lacks: some lacks
    requested: some requested
    failure: some failure
    wokenBy: packet
    wakeMs: 5
  desired: running
  lanAddress: 10.88.0.5/16
  lanAddress6: some address6
  networks:
    - name: some network
      address: 10.88.0.5
      address6: some address6
  healthOutput: some health output
  memoryBytes: 1012
  migration: some migration id
  spec:
    name: web
    image: some image
    imageDigest: some image digest
    command:
      - some command
    env:
      zone: some env
    workingDir: some working dir
    user: some user
    limits:
      memoryBytes: 1001
      cpus: 0.102
      pids: 103
      diskBytes: 1004
      diskEnforced: true
      ioWeight: 449
      cpuWeight: 445
      cpuset: some cpuset
      swapBytes: 1347
      ioReadRate: 1340
      ioWriteRate: 1341
      readIops: 1342
      writeIops: 1343
      netRate: 1344
    restart: on-failure
    autoRemove: true
    migration: cold
    failover: never
    checkpointEverySeconds: 251
    backupEverySeconds: 123
    backupKeep: some backup keep
    blackoutBudgetMs: 111
    verifyMoves: true
    sleepAfterSeconds: 2800
    labels:
      zone: some labels
    node: n1
    cures: false
    stopGraceSeconds: 114
    stopSignal: some stop signal
    hostname: some hostname
    sandbox:
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
    networking:
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
    volumes:
      - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
    secrets: []
    configs:
      - web:some path:mode=0150,uid=105,gid=106,ro=true
    health:
      tcp: 102
      interval: 104ms
      timeout: 105ms
      retries: 106
      startPeriod: 107ms
    keepUnhealthy: true
    backoff:
      initialMs: 101
      maxMs: 102
      resetAfterMs: 103
    constraints:
      - some key!=some value
    affinity:
      - some key=some value
    antiAffinity:
      - some key=some value
    publish:
      - some host address:101-104:102-105
    routes:
      - some hostsome path,port=103,certificate=some certificate secret
    strategy: pack
    project: some project
    priority: 216
    preemption: stop
---
godwit: clone --detach --from monday web copy
exitCode: 0
asks:
  - call: CopySnapshot
    request:
      container: web
      name: monday
      newContainer: copy
  - call: Run
    request:
      spec:
        name: copy
        image: some image
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
---
godwit: image import --project team web rootfs.tar
exitCode: 0
asks:
  - call: ImportImage
    request:
      header:
        name: web
        format: auto
        config: {}
        project: team
  - call: ImportImage
    request:
      data: YSBmaWxlIG9mIGFuIGltYWdlCg==
---
godwit: image export web image.tar
exitCode: 0
asks:
  - call: ExportImage
    request:
      name: web
---
godwit: image prune
exitCode: 0
---
godwit: image prune --yes -y
exitCode: 0
---
godwit: migrations --trace m1
exitCode: 0
asks:
  - call: ListMigrations
    request:
      id: m1
      limit: 100
---
godwit: node invite -o json --valid 2h
exitCode: 0
asks:
  - call: Invite
    request:
      validSeconds: 7200
prints:
  token: some token
  validSeconds: 102
---
godwit: node zone n1 dmz
exitCode: 0
asks:
  - call: SetNodeZone
    request:
      node: n1
      zone: dmz
---
godwit: node rm --stolen n1
exitCode: 0
asks:
  - call: RemoveNode
    request:
      node: n1
      stolen: true
---
godwit: node drain --detach --wait-connections 30s n1
exitCode: 0
asks:
  - call: Drain
    request:
      node: n1
      perLink: 0
      evacuate: false
      follow: false
      waitConnectionsMs: 30000
---
godwit: node evacuate --detach --wait-connections 30s n1
exitCode: 0
asks:
  - call: Drain
    request:
      node: n1
      perLink: 0
      evacuate: true
      follow: false
      waitConnectionsMs: 30000
---
godwit: maintenance run --nodes n1 --dry-run --wait-connections 30s -- true
exitCode: 3
---
godwit: top -o json
exitCode: 0
prints:
  containers:
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
    - name: web
      id: some id
      node: n1
      state: some state
      cpus: 0.0053
      cpusSmoothed: 0.0063
      cpuLimit: 0.107
      memoryBytes: 1008
      memoryLimitBytes: 1009
      pids: 110
      pidsLimit: 111
      readBytes: 1012
      writtenBytes: 1013
      receivedBytes: 1014
      sentBytes: 1015
  nodes:
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
    - node: n1
      state: some state
      containers: 103
      cpus: 0.104
      cpusUsed: 0.0053
      memoryBytes: 1006
      memoryUsedBytes: 1007
      hostMemoryUsedBytes: 1008
      load: 9.25
      cpuPressure: 10.25
      memoryPressure: 11.25
      ioPressure: 12.25
---
godwit: top --once --interval 5s
exitCode: 0
---
godwit: project set --outbound --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit team
exitCode: 0
asks:
  - call: SetProject
    request:
      name: team
      ioReadRate: "10485760"
      ioWriteRate: "5242880"
      readIops: "200"
      writeIops: "100"
      netRate: "12500000"
      noOutbound: false
---
godwit: project set --no-outbound team
exitCode: 0
asks:
  - call: SetProject
    request:
      name: team
      noOutbound: true
---
godwit: limits ls -o json
exitCode: 0
prints:
  memoryBytes: 1001
  memoryPercent: 102
  pids: 103
  openFiles: 104
  logBytes: 1005
---
godwit: limits set --recommended --memory 50% --pids 100 --files 4096 --log-size 16m
exitCode: 0
asks:
  - call: SetDefaultLimits
    request:
      recommended: true
      memoryPercent: 50
      pids: 100
      openFiles: 4096
      logBytes: "16777216"
---
godwit: kept ls -o json
exitCode: 0
prints:
  - id: some id
    container: web
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
  - id: some id
    container: web2
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
  - id: some id
    container: web3
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
  - id: some id
    container: web4
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
  - id: some id
    container: web5
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
---
godwit: kept restore -o json --name copy k1
exitCode: 0
asks:
  - call: RestoreKept
    request:
      id: k1
      name: copy
prints:
  container: web
  node: n1
  volume: some volume
---
godwit: kept rm k1
exitCode: 0
asks:
  - call: RemoveKept
    request:
      id: k1
---
godwit: kept for 7d
exitCode: 0
asks:
  - call: ListKept
    request:
      all: true
  - call: SetKeep
    request:
      seconds: 604800
---
godwit: volume create -o json --size 1g --copies 2 --project team --node n1 data
exitCode: 0
asks:
  - call: CreateVolume
    request:
      name: data
      project: team
      sizeBytes: "1073741824"
      copies: 2
      node: n1
prints:
  name: web
  id: some id
  project: some project
  node: n1
  container: web
  sizeBytes: 1004
  usedBytes: 1003
  copies: 105
  movingTo: null
  replica:
    node: some replica node
    copiedAt: 2026-01-01T00:05:00.000Z
  snapshots:
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
  importing: true
  createdAt: 2026-01-01T00:06:00.000Z
  fault: null
  fileSystem: some file system
---
godwit: volume create --size 1g --from rootfs.tar data
exitCode: 0
asks:
  - call: ImportVolume
    request:
      header:
        name: data
        sizeBytes: "1073741824"
  - call: ImportVolume
    request:
      data: YSBmaWxlIG9mIGFuIGltYWdlCg==
---
godwit: volume ls -o json
exitCode: 0
prints:
  - name: web
    id: some id
    project: some project
    node: n1
    container: web
    sizeBytes: 1004
    usedBytes: 1003
    copies: 105
    movingTo: null
    replica:
      node: some replica node
      copiedAt: 2026-01-01T00:05:00.000Z
    snapshots:
      - name: web
        takenAt: 2026-01-01T00:02:00.000Z
    importing: true
    createdAt: 2026-01-01T00:06:00.000Z
    fault: null
    fileSystem: some file system
  - name: web
    id: some id
    project: some project
    node: n1
    container: web
    sizeBytes: 1004
    usedBytes: 1003
    copies: 105
    movingTo: null
    replica:
      node: some replica node
      copiedAt: 2026-01-01T00:05:00.000Z
    snapshots:
      - name: web
        takenAt: 2026-01-01T00:02:00.000Z
    importing: true
    createdAt: 2026-01-01T00:06:00.000Z
    fault: null
    fileSystem: some file system
  - name: web
    id: some id
    project: some project
    node: n1
    container: web
    sizeBytes: 1004
    usedBytes: 1003
    copies: 105
    movingTo: null
    replica:
      node: some replica node
      copiedAt: 2026-01-01T00:05:00.000Z
    snapshots:
      - name: web
        takenAt: 2026-01-01T00:02:00.000Z
    importing: true
    createdAt: 2026-01-01T00:06:00.000Z
    fault: null
    fileSystem: some file system
---
godwit: volume inspect -o json web
exitCode: 0
prints:
  name: web
  id: some id
  project: some project
  node: n1
  container: web
  sizeBytes: 1004
  usedBytes: 1003
  copies: 105
  movingTo: null
  replica:
    node: some replica node
    copiedAt: 2026-01-01T00:05:00.000Z
  snapshots:
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
  importing: true
  createdAt: 2026-01-01T00:06:00.000Z
  fault: null
  fileSystem: some file system
---
godwit: volume resize web 2g
exitCode: 0
asks:
  - call: UpdateVolume
    request:
      name: web
      sizeBytes: "2147483648"
---
godwit: volume copies web 2
exitCode: 0
asks:
  - call: UpdateVolume
    request:
      name: web
      copies: 2
---
godwit: volume move web n1
exitCode: 0
asks:
  - call: MoveVolume
    request:
      name: web
      node: n1
---
godwit: volume move --cancel web
exitCode: 0
asks:
  - call: MoveVolume
    request:
      name: web
---
godwit: volume export --snapshot monday web volume.tar
exitCode: 0
asks:
  - call: ExportVolume
    request:
      name: web
      snapshot: monday
---
godwit: volume rm web
exitCode: 0
asks:
  - call: RemoveVolume
    request:
      name: web
---
godwit: volume snapshot ls -o json web
exitCode: 0
prints:
  - name: web
    takenAt: 2026-01-01T00:02:00.000Z
  - name: web
    takenAt: 2026-01-01T00:02:00.000Z
  - name: web
    takenAt: 2026-01-01T00:02:00.000Z
---
godwit: volume snapshot create -o json web monday
exitCode: 0
asks:
  - call: CreateVolumeSnapshot
    request:
      name: web
      snapshot: monday
prints:
  name: web
  id: some id
  project: some project
  node: n1
  container: web
  sizeBytes: 1004
  usedBytes: 1003
  copies: 105
  movingTo: null
  replica:
    node: some replica node
    copiedAt: 2026-01-01T00:05:00.000Z
  snapshots:
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
  importing: true
  createdAt: 2026-01-01T00:06:00.000Z
  fault: null
  fileSystem: some file system
---
godwit: volume snapshot restore web monday
exitCode: 0
asks:
  - call: RestoreVolumeSnapshot
    request:
      name: web
      snapshot: monday
---
godwit: volume snapshot rm web monday
exitCode: 0
asks:
  - call: RemoveVolumeSnapshot
    request:
      name: web
      snapshot: monday
---
godwit: network create -o json --range 10.1.0.0/24 --range6 fd00:1::/64 --project team back
exitCode: 0
asks:
  - call: CreateNetwork
    request:
      name: back
      project: team
      range: 10.1.0.0/24
      range6: fd00:1::/64
prints:
  name: web
  kind: routed
  project: some project
  sharedWith:
    - some projects
  range: some range
  range6: some range6
  external: some external
  containers:
    - name: web
      address: 10.88.0.5/16
      address6: some address6
    - name: web
      address: 10.88.0.5/16
      address6: some address6
    - name: web
      address: 10.88.0.5/16
      address6: some address6
  createdAt: 2026-01-01T00:09:00.000Z
---
godwit: network create --range 192.0.2.50-192.0.2.99 --external eth0 lan
exitCode: 0
asks:
  - call: CreateNetwork
    request:
      name: lan
      range: 192.0.2.50-192.0.2.99
      external: eth0
---
godwit: network create --range 192.0.2.0/28 --routed lan
exitCode: 0
asks:
  - call: CreateNetwork
    request:
      name: lan
      range: 192.0.2.0/28
      routed: true
---
godwit: network ls -o json
exitCode: 0
prints:
  - name: web
    kind: routed
    project: some project
    sharedWith:
      - some projects
    range: some range
    range6: some range6
    external: some external
    containers:
      - name: web
        address: 10.88.0.5/16
        address6: some address6
    createdAt: 2026-01-01T00:09:00.000Z
  - name: web
    kind: routed
    project: some project
    sharedWith:
      - some projects
    range: some range
    range6: some range6
    external: some external
    containers:
      - name: web
        address: 10.88.0.5/16
        address6: some address6
    createdAt: 2026-01-01T00:09:00.000Z
  - name: web
    kind: routed
    project: some project
    sharedWith:
      - some projects
    range: some range
    range6: some range6
    external: some external
    containers:
      - name: web
        address: 10.88.0.5/16
        address6: some address6
    createdAt: 2026-01-01T00:09:00.000Z
---
godwit: network inspect -o json web
exitCode: 0
prints:
  name: web
  kind: routed
  project: some project
  sharedWith:
    - some projects
  range: some range
  range6: some range6
  external: some external
  containers:
    - name: web
      address: 10.88.0.5/16
      address6: some address6
    - name: web
      address: 10.88.0.5/16
      address6: some address6
    - name: web
      address: 10.88.0.5/16
      address6: some address6
  createdAt: 2026-01-01T00:09:00.000Z
---
godwit: network rm back
exitCode: 0
asks:
  - call: RemoveNetwork
    request:
      name: back
---
godwit: network show -o json
exitCode: 0
prints:
  isolation: true
  encryption: true
  entry:
    network: some network
    address: 10.88.0.5/16
    node: n1
---
godwit: network set --entry lan:192.0.2.60 --isolation on --encryption on
exitCode: 0
asks:
  - call: SetConnectivity
    request:
      isolation: true
      entry:
        network: lan
        address: 192.0.2.60
      encryption: true
---
godwit: network set --no-entry
exitCode: 0
asks:
  - call: SetConnectivity
    request:
      entry: {}
---
godwit: snapshot create -o json web monday
exitCode: 0
asks:
  - call: CreateSnapshot
    request:
      container: web
      name: monday
prints:
  container: web
  name: monday
  blackoutMs: 2.25
---
godwit: snapshot ls -o json
exitCode: 0
prints:
  - container: web
    name: web
    takenAt: 2026-01-01T00:03:00.000Z
  - container: web
    name: web
    takenAt: 2026-01-01T00:03:00.000Z
  - container: web
    name: web
    takenAt: 2026-01-01T00:03:00.000Z
---
godwit: snapshot restore --detach web monday
exitCode: 0
asks:
  - call: RestoreSnapshot
    request:
      container: web
      name: monday
---
godwit: snapshot rm web monday
exitCode: 0
asks:
  - call: RemoveSnapshot
    request:
      container: web
      name: monday
---
godwit: backup init
exitCode: 0
---
godwit: backup create -o json web
exitCode: 0
asks:
  - call: CreateBackup
    request:
      container: web
prints:
  id: some id
  container: web
  bytes: 1004
  scheduled: true
  identity: some identity
  damage: some damage
  volumes:
    - some volumes
  project: some project
  sharedVolumes:
    - some shared volumes
  takenAt: 2026-01-01T00:03:00.000Z
  verifiedAt: 2026-01-01T00:08:00.000Z
---
godwit: backup ls -o json web
exitCode: 0
asks:
  - call: ListBackups
    request:
      container: web
prints:
  - id: some id
    container: web
    bytes: 1004
    scheduled: true
    identity: some identity
    damage: some damage
    volumes:
      - some volumes
    project: some project
    sharedVolumes:
      - some shared volumes
    takenAt: 2026-01-01T00:03:00.000Z
    verifiedAt: 2026-01-01T00:08:00.000Z
  - id: some id
    container: web
    bytes: 1004
    scheduled: true
    identity: some identity
    damage: some damage
    volumes:
      - some volumes
    project: some project
    sharedVolumes:
      - some shared volumes
    takenAt: 2026-01-01T00:03:00.000Z
    verifiedAt: 2026-01-01T00:08:00.000Z
  - id: some id
    container: web
    bytes: 1004
    scheduled: true
    identity: some identity
    damage: some damage
    volumes:
      - some volumes
    project: some project
    sharedVolumes:
      - some shared volumes
    takenAt: 2026-01-01T00:03:00.000Z
    verifiedAt: 2026-01-01T00:08:00.000Z
---
godwit: backup restore --detach --name copy --node n2 web
exitCode: 0
asks:
  - call: RestoreBackup
    request:
      backup: web
      name: copy
      node: n2
---
godwit: backup restore --detach --all
exitCode: 0
asks:
  - call: ListBackups
    request:
      withVolumes: true
---
godwit: backup get web /etc/hosts hosts
exitCode: 0
asks:
  - call: ReadBackup
    request:
      backup: web
      path: /etc/hosts
---
godwit: backup rm b1
exitCode: 0
asks:
  - call: RemoveBackup
    request:
      id: b1
---
godwit: whoami -o json
exitCode: 0
prints:
  name: web
  roles:
    - some role:some project
    - some role:some project
    - some role:some project
  expiresAt: 2026-01-01T00:03:00.000Z
---
godwit: token create -o json --role operator:team --expires 30d ci
exitCode: 0
asks:
  - call: CreateToken
    request:
      name: ci
      grants:
        - role: operator
          project: team
      validSeconds: 2592000
prints:
  name: some subject
  roles:
    - some role:some project
  expiresAt: 2026-01-01T00:04:00.000Z
  token: some token
---
godwit: token ls -o json
exitCode: 0
prints: []
---
godwit: token revoke ci
exitCode: 0
asks:
  - call: RemoveAccess
    request:
      subject: token:ci
---
godwit: access set -o json --role viewer --role operator:team cert:anna
exitCode: 0
asks:
  - call: SetAccess
    request:
      subject: cert:anna
      grants:
        - role: viewer
        - role: operator
          project: team
prints:
  name: some subject
  roles:
    - some role:some project
    - some role:some project
    - some role:some project
  expiresAt: 2026-01-01T00:04:00.000Z
---
godwit: access ls -o json
exitCode: 0
prints:
  - name: some subject
    roles:
      - some role:some project
    expiresAt: 2026-01-01T00:04:00.000Z
  - name: some subject
    roles:
      - some role:some project
    expiresAt: 2026-01-01T00:04:00.000Z
  - name: some subject
    roles:
      - some role:some project
    expiresAt: 2026-01-01T00:04:00.000Z
---
godwit: access revoke cert:anna
exitCode: 0
asks:
  - call: SetAccess
    request:
      subject: cert:anna
---
godwit: access rm cert:anna
exitCode: 0
asks:
  - call: RemoveAccess
    request:
      subject: cert:anna
---
godwit: audit -o json --since 2026-01-01T00:00:00Z --after 5
exitCode: 0
asks:
  - call: Audit
    request:
      sinceMs: "1767225600000"
      afterNumber: "5"
      pages: true
prints:
  number: 1001
  at: 2026-01-01T00:03:00.000Z
  endedAt: 2026-01-01T00:04:00.000Z
  who: some who
  from: n1
  call: some call
  about: some about
  result: some result
  error: ""
  id: some id
  previousHash: some previous hash
  hash: some hash
---
godwit: audit -f --follow -o csv
exitCode: 0
asks:
  - call: Audit
    request:
      follow: true
      pages: true
---
godwit: audit --verify broken.yaml
exitCode: 1
---
godwit: secret set -o json --project team password compose.yaml
exitCode: 0
asks:
  - call: SetSecret
    request:
      secret:
        project: team
        name: password
      value: bmFtZTogc2hvcApzZXJ2aWNlczoKICB3ZWI6CiAgICBpbWFnZTogbmdpbng6JHtUQUc6LWxhdGVzdH0KICAgIHBvcnRzOiBbIjgwODA6ODAiXQogICAgcmVzdGFydDogdW5sZXNzLXN0b3BwZWQKICAgIGRlcGVuZHNfb246IHsgZGI6IHsgY29uZGl0aW9uOiBzZXJ2aWNlX2hlYWx0aHkgfSwgbWlncmF0ZTogeyBjb25kaXRpb246IHNlcnZpY2VfY29tcGxldGVkX3N1Y2Nlc3NmdWxseSB9IH0KICAgIG5ldHdvcmtzOiBbZGVmYXVsdCwgYmFja10KICBkYjoKICAgIGltYWdlOiBwb3N0Z3JlcwogICAgZW52aXJvbm1lbnQ6IHsgUE9TVEdSRVNfREI6IHNob3AgfQogICAgdm9sdW1lczogWyJkYXRhOi92YXIvbGliL3Bvc3RncmVzcWwvZGF0YSJdCiAgICBoZWFsdGhjaGVjazogeyB0ZXN0OiBwZ19pc3JlYWR5IH0KICAgIG5ldHdvcmtzOiBbYmFja10KICBtaWdyYXRlOiB7IGltYWdlOiBwb3N0Z3JlcywgY29tbWFuZDogcHNxbCAtZiAvc2NoZW1hLnNxbCB9CiAgZGVidWc6IHsgaW1hZ2U6IGRlYmlhbiwgcHJvZmlsZXM6IFtkZWJ1Z10sIHByaXZpbGVnZWQ6IHRydWUgfQp2b2x1bWVzOiB7IGRhdGE6IHsgeC1nb2R3aXQ6IHsgc2l6ZTogMWcgfSB9IH0KbmV0d29ya3M6IHsgYmFjazoge30gfQo=
prints:
  name: web
  project: some project
  sizeBytes: 102
  version: 103
  setAt: 2026-01-01T00:04:00.000Z
---
godwit: secret ls -o json
exitCode: 0
prints:
  - name: web
    project: some project
    sizeBytes: 102
    version: 103
    setAt: 2026-01-01T00:04:00.000Z
  - name: web
    project: some project
    sizeBytes: 102
    version: 103
    setAt: 2026-01-01T00:04:00.000Z
  - name: web
    project: some project
    sizeBytes: 102
    version: 103
    setAt: 2026-01-01T00:04:00.000Z
---
godwit: secret rm --project team password
exitCode: 0
asks:
  - call: RemoveSecret
    request:
      project: team
      name: password
---
godwit: config set -o json --project team nginx.conf compose.yaml
exitCode: 0
asks:
  - call: SetSecret
    request:
      secret:
        project: team
        name: nginx.conf
        config: true
      value: bmFtZTogc2hvcApzZXJ2aWNlczoKICB3ZWI6CiAgICBpbWFnZTogbmdpbng6JHtUQUc6LWxhdGVzdH0KICAgIHBvcnRzOiBbIjgwODA6ODAiXQogICAgcmVzdGFydDogdW5sZXNzLXN0b3BwZWQKICAgIGRlcGVuZHNfb246IHsgZGI6IHsgY29uZGl0aW9uOiBzZXJ2aWNlX2hlYWx0aHkgfSwgbWlncmF0ZTogeyBjb25kaXRpb246IHNlcnZpY2VfY29tcGxldGVkX3N1Y2Nlc3NmdWxseSB9IH0KICAgIG5ldHdvcmtzOiBbZGVmYXVsdCwgYmFja10KICBkYjoKICAgIGltYWdlOiBwb3N0Z3JlcwogICAgZW52aXJvbm1lbnQ6IHsgUE9TVEdSRVNfREI6IHNob3AgfQogICAgdm9sdW1lczogWyJkYXRhOi92YXIvbGliL3Bvc3RncmVzcWwvZGF0YSJdCiAgICBoZWFsdGhjaGVjazogeyB0ZXN0OiBwZ19pc3JlYWR5IH0KICAgIG5ldHdvcmtzOiBbYmFja10KICBtaWdyYXRlOiB7IGltYWdlOiBwb3N0Z3JlcywgY29tbWFuZDogcHNxbCAtZiAvc2NoZW1hLnNxbCB9CiAgZGVidWc6IHsgaW1hZ2U6IGRlYmlhbiwgcHJvZmlsZXM6IFtkZWJ1Z10sIHByaXZpbGVnZWQ6IHRydWUgfQp2b2x1bWVzOiB7IGRhdGE6IHsgeC1nb2R3aXQ6IHsgc2l6ZTogMWcgfSB9IH0KbmV0d29ya3M6IHsgYmFjazoge30gfQo=
prints:
  name: web
  project: some project
  sizeBytes: 102
  version: 103
  setAt: 2026-01-01T00:04:00.000Z
---
godwit: config ls -o json
exitCode: 0
asks:
  - call: ListSecrets
    request:
      config: true
prints:
  - name: web
    project: some project
    sizeBytes: 102
    version: 103
    setAt: 2026-01-01T00:04:00.000Z
  - name: web
    project: some project
    sizeBytes: 102
    version: 103
    setAt: 2026-01-01T00:04:00.000Z
  - name: web
    project: some project
    sizeBytes: 102
    version: 103
    setAt: 2026-01-01T00:04:00.000Z
---
godwit: config cat --project team nginx.conf
exitCode: 0
asks:
  - call: ReadConfig
    request:
      project: team
      name: nginx.conf
      config: true
---
godwit: config rm --project team nginx.conf
exitCode: 0
asks:
  - call: RemoveSecret
    request:
      project: team
      name: nginx.conf
      config: true
---
godwit: convert compose.yaml
exitCode: 0
---
godwit: completion bash
exitCode: 0
---
godwit: run -d --name web -m 256m -l app=web -p 127.0.0.1:8080:80 --entrypoint /bin/sh --env-file variables.txt --pull never nginx -c date
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        command:
          - /bin/sh
          - -c
          - date
        env:
          TAG: "1.27"
        limits:
          memoryBytes: "268435456"
        restart: RESTART_POLICY_NEVER
        migration: MIGRATION_POLICY_LIVE
        labels:
          app: web
        ports:
          - hostPort: 8080
            containerPort: 80
            protocol: tcp
            hostAddress: 127.0.0.1
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: run -d --keep-unhealthy --verify-moves --sleep-after 10m --network-alias www --security-opt seccomp=unconfined --name web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_NEVER
        migration: MIGRATION_POLICY_LIVE
        sandbox:
          seccompUnconfined: true
        keepEntrypoint: true
        networking:
          aliases:
            - www
        verifyMoves: true
        preemption: PREEMPTION_POLICY_MOVE
        keepUnhealthy: true
        sleepAfterSeconds: 600
---
godwit: run -d --rm --no-verify-moves --tty -t --interactive -i -v common:/common:shared,subpath=a -v fast:/fast:size=1g,fs=xfs --name web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_NEVER
        migration: MIGRATION_POLICY_LIVE
        sandbox:
          tty: true
          interactive: true
        keepEntrypoint: true
        volumes:
          - name: common
            path: /common
            sizeBytes: "10737418240"
            shared: true
            subpath: a
          - name: fast
            path: /fast
            sizeBytes: "1073741824"
            fileSystem: xfs
        verifyMoves: false
        preemption: PREEMPTION_POLICY_MOVE
        autoRemove: true
---
godwit: run --attach --name is-refused nginx
exitCode: 3
asks:
  - call: Run
    request:
      spec:
        name: is-refused
        image: nginx
        limits: {}
        restart: RESTART_POLICY_NEVER
        migration: MIGRATION_POLICY_LIVE
        sandbox:
          attached: true
        keepEntrypoint: true
        preemption: PREEMPTION_POLICY_MOVE
---
godwit: ps --all -a --quiet -q
exitCode: 0
---
godwit: ps --project team -o json
exitCode: 0
prints: []
---
godwit: ps --filter name=web2 -f status=running --format "is {{.Names}} {{.Image}} {{.State}}"
exitCode: 0
---
godwit: inspect --format "is {{.State.Status}}" web
exitCode: 0
---
godwit: inspect -f "is {{.Name}}" web web2
exitCode: 0
---
godwit: logs -n 5 -t --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z web
exitCode: 0
asks:
  - call: Logs
    request:
      nameOrId: web
      tail: 5
      timestamps: true
---
godwit: kill --detach web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: kill
---
godwit: kill --signal HUP -s HUP web
exitCode: 0
asks:
  - call: SignalContainer
    request:
      nameOrId: c0ffee0123456781
      signal: HUP
---
godwit: pause --detach web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: pause
---
godwit: unpause --detach web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: unpause
---
godwit: sleep --detach web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: sleep
---
godwit: wake --detach web
exitCode: 0
asks:
  - call: SetDesired
    request:
      nameOrId: c0ffee0123456781
      action: wake
---
godwit: attach is-unknown
exitCode: 1
---
godwit: wait is-unknown
exitCode: 1
---
godwit: move web n2 --detach --verify
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      node: n2
      mode: MIGRATION_MODE_AUTO
      verify: true
---
godwit: move web n2 --detach --no-verify --stopped
exitCode: 0
asks:
  - call: Move
    request:
      nameOrId: web
      node: n2
      mode: MIGRATION_MODE_AUTO
      verify: false
      stopped: true
---
godwit: update -m 1g -l app=web -p 8080:80 --network-alias www --verify-moves --sleep-after 10m web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1073741824"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
          app: web
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - www
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
          - hostPort: 8080
            containerPort: 80
            protocol: tcp
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 600
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
---
godwit: update --no-verify-moves web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: false
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
---
godwit: update --unset-verify-moves web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
---
godwit: apply --detach -o json --file application.yaml
exitCode: 0
asks:
  - call: PlanApplication
    request:
      name: shop
      project: team
      services:
        - name: web
          replicas: 1
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            volumes:
              - name: data
                path: /data
                shared: true
            networking:
              networks:
                - network: back
            secrets:
              - name: password
              - name: motd
                config: true
            failover: FAILOVER_POLICY_AUTO
          after:
            - name: migrate
              condition: CONDITION_SUCCEEDED
      jobs:
        - name: migrate
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          retries: 2
          timeoutSeconds: 300
        - name: nightly
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          schedule: 0 3 * * *
          timeZone: Europe/Berlin
          overlap: OVERLAP_SKIP
          after:
            - name: web
              condition: CONDITION_STARTED
          catchUpSeconds: 21600
          keepRuns: 5
        - name: repair
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          manual: true
      volumes:
        - name: data
          sizeBytes: "1073741824"
          copies: 2
          fileSystem: xfs
        - name: seed
          filled: true
        - name: pages
          filled: true
        - name: archive
          external: true
      networks:
        - name: back
          range: 10.1.0.0/24
          range6: fd00:1::/64
        - name: office
          external: true
      values:
        - name: motd
          config: true
          value: aGVsbG8=
        - name: variables
          config: true
          value: VEFHPTEuMjcK
        - name: pull
          config: true
          value: bmV2ZXI=
        - name: common
          external: true
          config: true
        - name: password
          value: VEFHPTEuMjcK
        - name: word
          value: bmV2ZXI=
        - name: key
          external: true
      quota:
        memoryBytes: "10737418240"
        cpuMillis: 8000
        containers: 50
        diskBytes: "107374182400"
        ioReadRate: "10485760"
        ioWriteRate: "5242880"
        readIops: "200"
        writeIops: "100"
        netRate: "12500000"
        noOutbound: true
        images: 20
        imageBytes: "5368709120"
        volumes: 10
        volumeBytes: "53687091200"
        isolated: true
        containerMemoryBytes: "268435456"
        containerPids: 500
        containerDiskBytes: "1073741824"
      keepsLeftovers: true
  - call: ApplyApplication
    request:
      application:
        name: shop
        project: team
        services:
          - name: web
            replicas: 1
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              volumes:
                - name: data
                  path: /data
                  shared: true
              networking:
                networks:
                  - network: back
              secrets:
                - name: password
                - name: motd
                  config: true
              failover: FAILOVER_POLICY_AUTO
            after:
              - name: migrate
                condition: CONDITION_SUCCEEDED
        jobs:
          - name: migrate
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              failover: FAILOVER_POLICY_AUTO
            retries: 2
            timeoutSeconds: 300
          - name: nightly
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              failover: FAILOVER_POLICY_AUTO
            schedule: 0 3 * * *
            timeZone: Europe/Berlin
            overlap: OVERLAP_SKIP
            after:
              - name: web
                condition: CONDITION_STARTED
            catchUpSeconds: 21600
            keepRuns: 5
          - name: repair
            template:
              image: nginx
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              failover: FAILOVER_POLICY_AUTO
            manual: true
        volumes:
          - name: data
            sizeBytes: "1073741824"
            copies: 2
            fileSystem: xfs
          - name: seed
            filled: true
          - name: pages
            filled: true
          - name: archive
            external: true
        networks:
          - name: back
            range: 10.1.0.0/24
            range6: fd00:1::/64
          - name: office
            external: true
        values:
          - name: motd
            config: true
            value: aGVsbG8=
          - name: variables
            config: true
            value: VEFHPTEuMjcK
          - name: pull
            config: true
            value: bmV2ZXI=
          - name: common
            external: true
            config: true
          - name: password
            value: VEFHPTEuMjcK
          - name: word
            value: bmV2ZXI=
          - name: key
            external: true
        quota:
          memoryBytes: "10737418240"
          cpuMillis: 8000
          containers: 50
          diskBytes: "107374182400"
          ioReadRate: "10485760"
          ioWriteRate: "5242880"
          readIops: "200"
          writeIops: "100"
          netRate: "12500000"
          noOutbound: true
          images: 20
          imageBytes: "5368709120"
          volumes: 10
          volumeBytes: "53687091200"
          isolated: true
          containerMemoryBytes: "268435456"
          containerPids: 500
          containerDiskBytes: "1073741824"
        keepsLeftovers: true
      basis: some basis
prints:
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
---
godwit: apply --dry-run --prune --adopt --project other -f application.yaml
exitCode: 0
asks:
  - call: PlanApplication
    request:
      name: shop
      project: other
      services:
        - name: web
          replicas: 1
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            volumes:
              - name: data
                path: /data
                shared: true
            networking:
              networks:
                - network: back
            secrets:
              - name: password
              - name: motd
                config: true
            failover: FAILOVER_POLICY_AUTO
          after:
            - name: migrate
              condition: CONDITION_SUCCEEDED
      jobs:
        - name: migrate
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          retries: 2
          timeoutSeconds: 300
        - name: nightly
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          schedule: 0 3 * * *
          timeZone: Europe/Berlin
          overlap: OVERLAP_SKIP
          after:
            - name: web
              condition: CONDITION_STARTED
          catchUpSeconds: 21600
          keepRuns: 5
        - name: repair
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          manual: true
      volumes:
        - name: data
          sizeBytes: "1073741824"
          copies: 2
          fileSystem: xfs
        - name: seed
          filled: true
        - name: pages
          filled: true
        - name: archive
          external: true
      networks:
        - name: back
          range: 10.1.0.0/24
          range6: fd00:1::/64
        - name: office
          external: true
      values:
        - name: motd
          config: true
          value: aGVsbG8=
        - name: variables
          config: true
          value: VEFHPTEuMjcK
        - name: pull
          config: true
          value: bmV2ZXI=
        - name: common
          external: true
          config: true
        - name: password
          value: VEFHPTEuMjcK
        - name: word
          value: bmV2ZXI=
        - name: key
          external: true
      quota:
        memoryBytes: "10737418240"
        cpuMillis: 8000
        containers: 50
        diskBytes: "107374182400"
        ioReadRate: "10485760"
        ioWriteRate: "5242880"
        readIops: "200"
        writeIops: "100"
        netRate: "12500000"
        noOutbound: true
        images: 20
        imageBytes: "5368709120"
        volumes: 10
        volumeBytes: "53687091200"
        isolated: true
        containerMemoryBytes: "268435456"
        containerPids: 500
        containerDiskBytes: "1073741824"
      adopt: true
---
godwit: apply --detach compose.yaml
exitCode: 0
asks:
  - call: PlanApplication
    request:
      name: shop
      services:
        - name: web
          replicas: 1
          template:
            image: nginx:latest
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            networking:
              networks:
                - network: default
                - network: back
            ports:
              - hostPort: 8080
                containerPort: 80
                protocol: tcp
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
          after:
            - name: db
              condition: CONDITION_HEALTHY
            - name: migrate
              condition: CONDITION_SUCCEEDED
          likeCompose: true
        - name: db
          replicas: 1
          template:
            image: postgres
            env:
              POSTGRES_DB: shop
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            volumes:
              - name: data
                path: /var/lib/postgresql/data
                shared: true
            networking:
              networks:
                - network: back
            health:
              command:
                arguments:
                  - /bin/sh
                  - -c
                  - pg_isready
              intervalMs: 30000
              timeoutMs: 30000
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
          likeCompose: true
      jobs:
        - name: migrate
          template:
            image: postgres
            command:
              - psql
              - -f
              - /schema.sql
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            keepEntrypoint: true
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
      volumes:
        - name: data
          sizeBytes: "1073741824"
      networks:
        - name: back
      keepsLeftovers: true
  - call: ApplyApplication
    request:
      application:
        name: shop
        services:
          - name: web
            replicas: 1
            template:
              image: nginx:latest
              limits: {}
              restart: RESTART_POLICY_ALWAYS
              migration: MIGRATION_POLICY_LIVE
              networking:
                networks:
                  - network: default
                  - network: back
              ports:
                - hostPort: 8080
                  containerPort: 80
                  protocol: tcp
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
            after:
              - name: db
                condition: CONDITION_HEALTHY
              - name: migrate
                condition: CONDITION_SUCCEEDED
            likeCompose: true
          - name: db
            replicas: 1
            template:
              image: postgres
              env:
                POSTGRES_DB: shop
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              volumes:
                - name: data
                  path: /var/lib/postgresql/data
                  shared: true
              networking:
                networks:
                  - network: back
              health:
                command:
                  arguments:
                    - /bin/sh
                    - -c
                    - pg_isready
                intervalMs: 30000
                timeoutMs: 30000
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
            likeCompose: true
        jobs:
          - name: migrate
            template:
              image: postgres
              command:
                - psql
                - -f
                - /schema.sql
              limits: {}
              restart: RESTART_POLICY_NEVER
              migration: MIGRATION_POLICY_LIVE
              keepEntrypoint: true
              failover: FAILOVER_POLICY_AUTO
              keepUnhealthy: true
        volumes:
          - name: data
            sizeBytes: "1073741824"
        networks:
          - name: back
        keepsLeftovers: true
      basis: some basis
---
godwit: apply --dry-run --profile debug --env-file variables.txt --project-name store -p store --waive privileged compose.yaml
exitCode: 0
asks:
  - call: PlanApplication
    request:
      name: store
      services:
        - name: web
          replicas: 1
          template:
            image: nginx:1.27
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            networking:
              networks:
                - network: default
                - network: back
            ports:
              - hostPort: 8080
                containerPort: 80
                protocol: tcp
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
          after:
            - name: db
              condition: CONDITION_HEALTHY
            - name: migrate
              condition: CONDITION_SUCCEEDED
          likeCompose: true
        - name: db
          replicas: 1
          template:
            image: postgres
            env:
              POSTGRES_DB: shop
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            volumes:
              - name: data
                path: /var/lib/postgresql/data
                shared: true
            networking:
              networks:
                - network: back
            health:
              command:
                arguments:
                  - /bin/sh
                  - -c
                  - pg_isready
              intervalMs: 30000
              timeoutMs: 30000
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
          likeCompose: true
        - name: debug
          replicas: 1
          template:
            image: debian
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
          likeCompose: true
      jobs:
        - name: migrate
          template:
            image: postgres
            command:
              - psql
              - -f
              - /schema.sql
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            keepEntrypoint: true
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
      volumes:
        - name: data
          sizeBytes: "1073741824"
      networks:
        - name: back
      keepsLeftovers: true
---
godwit: diff --prune --adopt --project other --file application.yaml
exitCode: 4
asks:
  - call: PlanApplication
    request:
      name: shop
      project: other
      services:
        - name: web
          replicas: 1
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            volumes:
              - name: data
                path: /data
                shared: true
            networking:
              networks:
                - network: back
            secrets:
              - name: password
              - name: motd
                config: true
            failover: FAILOVER_POLICY_AUTO
          after:
            - name: migrate
              condition: CONDITION_SUCCEEDED
      jobs:
        - name: migrate
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          retries: 2
          timeoutSeconds: 300
        - name: nightly
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          schedule: 0 3 * * *
          timeZone: Europe/Berlin
          overlap: OVERLAP_SKIP
          after:
            - name: web
              condition: CONDITION_STARTED
          catchUpSeconds: 21600
          keepRuns: 5
        - name: repair
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
          manual: true
      volumes:
        - name: data
          sizeBytes: "1073741824"
          copies: 2
          fileSystem: xfs
        - name: seed
          filled: true
        - name: pages
          filled: true
        - name: archive
          external: true
      networks:
        - name: back
          range: 10.1.0.0/24
          range6: fd00:1::/64
        - name: office
          external: true
      values:
        - name: motd
          config: true
          value: aGVsbG8=
        - name: variables
          config: true
          value: VEFHPTEuMjcK
        - name: pull
          config: true
          value: bmV2ZXI=
        - name: common
          external: true
          config: true
        - name: password
          value: VEFHPTEuMjcK
        - name: word
          value: bmV2ZXI=
        - name: key
          external: true
      quota:
        memoryBytes: "10737418240"
        cpuMillis: 8000
        containers: 50
        diskBytes: "107374182400"
        ioReadRate: "10485760"
        ioWriteRate: "5242880"
        readIops: "200"
        writeIops: "100"
        netRate: "12500000"
        noOutbound: true
        images: 20
        imageBytes: "5368709120"
        volumes: 10
        volumeBytes: "53687091200"
        isolated: true
        containerMemoryBytes: "268435456"
        containerPids: 500
        containerDiskBytes: "1073741824"
      adopt: true
---
godwit: diff --profile debug --env-file variables.txt --project-name store -p store --waive privileged -f compose.yaml
exitCode: 4
asks:
  - call: PlanApplication
    request:
      name: store
      services:
        - name: web
          replicas: 1
          template:
            image: nginx:1.27
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            networking:
              networks:
                - network: default
                - network: back
            ports:
              - hostPort: 8080
                containerPort: 80
                protocol: tcp
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
          after:
            - name: db
              condition: CONDITION_HEALTHY
            - name: migrate
              condition: CONDITION_SUCCEEDED
          likeCompose: true
        - name: db
          replicas: 1
          template:
            image: postgres
            env:
              POSTGRES_DB: shop
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            volumes:
              - name: data
                path: /var/lib/postgresql/data
                shared: true
            networking:
              networks:
                - network: back
            health:
              command:
                arguments:
                  - /bin/sh
                  - -c
                  - pg_isready
              intervalMs: 30000
              timeoutMs: 30000
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
          likeCompose: true
        - name: debug
          replicas: 1
          template:
            image: debian
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
          likeCompose: true
      jobs:
        - name: migrate
          template:
            image: postgres
            command:
              - psql
              - -f
              - /schema.sql
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            keepEntrypoint: true
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
      volumes:
        - name: data
          sizeBytes: "1073741824"
      networks:
        - name: back
      keepsLeftovers: true
---
godwit: diff --profile debug compose.yaml
exitCode: 2
---
godwit: down --dry-run -o json --volumes -v --project team shop
exitCode: 0
prints:
  - kind: some kind
    name: web
  - kind: some kind
    name: web
  - kind: some kind
    name: web
---
godwit: down --detach --timeout 1m --file application.yaml
exitCode: 0
asks:
  - call: PruneApplication
    request:
      name: web
      project: some project
      expectedVersion: "1003"
      parts:
        - kind: some kind
          name: web
        - kind: some kind
          name: web
        - kind: some kind
          name: web
      down: true
---
godwit: down --dry-run --profile debug --env-file variables.txt --project-name store -p store -f compose.yaml
exitCode: 0
---
godwit: convert --profile debug --env-file variables.txt --project-name store -p store compose.yaml
exitCode: 0
---
godwit: app ls -o json
exitCode: 0
prints:
  - name: web
    project: some project
    version: 1003
    state: some state
    message: some message
    parts:
      - kind: some kind
        name: web
        state: some state
        message: some message
    createdAt: 2026-01-01T00:07:00.000Z
    changedAt: 2026-01-01T00:08:00.000Z
  - name: web
    project: some project
    version: 1003
    state: some state
    message: some message
    parts:
      - kind: some kind
        name: web
        state: some state
        message: some message
    createdAt: 2026-01-01T00:07:00.000Z
    changedAt: 2026-01-01T00:08:00.000Z
  - name: web
    project: some project
    version: 1003
    state: some state
    message: some message
    parts:
      - kind: some kind
        name: web
        state: some state
        message: some message
    createdAt: 2026-01-01T00:07:00.000Z
    changedAt: 2026-01-01T00:08:00.000Z
---
godwit: app inspect -o json shop
exitCode: 0
prints:
  name: web
  project: some project
  version: 1003
  state: some state
  message: some message
  parts:
    - kind: some kind
      name: web
      state: some state
      message: some message
    - kind: some kind
      name: web
      state: some state
      message: some message
    - kind: some kind
      name: web
      state: some state
      message: some message
  createdAt: 2026-01-01T00:07:00.000Z
  changedAt: 2026-01-01T00:08:00.000Z
---
godwit: service ps -o json web
exitCode: 0
prints:
  - name: web
    id: c0ffee0123456781
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: idle
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: packet
      wakeMs: 5
    revision: 224
  - name: web2
    id: c0ffee0123456782
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: shutdown
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: exec
      wakeMs: 5
    revision: 224
  - name: web3
    id: c0ffee0123456783
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: request
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: boot
      wakeMs: 5
    revision: 224
  - name: web4
    id: c0ffee0123456784
    image: some image
    node: n1
    state: running
    address: 10.88.0.5
    restarts: 107
    epoch: 1005
    labels:
      zone: some labels
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
    blockers:
      - kind: some kind
        reason: some reason
        passing: true
    health: some health
    restartInMs: 222
    service: some service
    waitsFor: some waits for
    limits:
      memoryBytes:
        limit: 1001
        from: container
      pids:
        limit: 103
        from: container
      openFiles:
        limit: 380
        from: container
      logBytes:
        limit: 1281
        from: container
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: 1340
    exitCode: null
    sleep:
      since: 1970-01-01T00:00:01.001Z
      cause: idle
      memoryBytes: 1003
      diskBytes: 1004
      wakesAfterBoot: true
      lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: request
      wakeMs: 5
    revision: 224
---
godwit: service history -o json web
exitCode: 0
prints:
  - revision: 101
    at: 2026-01-01T00:02:00.000Z
    image: some image
    imageDigest: some image digest
    state: failed
    changes:
      - some changes
    files:
      - kind: config
        name: web
        version: 107
    failure:
      reason: some reason
      at: 2026-01-01T00:02:00.000Z
      container: web
      exitCode: 105
  - revision: 101
    at: 2026-01-01T00:02:00.000Z
    image: some image
    imageDigest: some image digest
    state: failed
    changes:
      - some changes
    files:
      - kind: config
        name: web
        version: 107
    failure:
      reason: some reason
      at: 2026-01-01T00:02:00.000Z
      container: web
      exitCode: 105
  - revision: 101
    at: 2026-01-01T00:02:00.000Z
    image: some image
    imageDigest: some image digest
    state: failed
    changes:
      - some changes
    files:
      - kind: config
        name: web
        version: 107
    failure:
      reason: some reason
      at: 2026-01-01T00:02:00.000Z
      container: web
      exitCode: 105
---
godwit: service logs --no-prefix --tail 5 -n 5 --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z --timestamps -t --raw web
exitCode: 0
asks:
  - call: Logs
    request:
      nameOrId: c0ffee0123456781
      tail: 5
      timestamps: true
  - call: Logs
    request:
      nameOrId: c0ffee0123456782
      tail: 5
      timestamps: true
  - call: Logs
    request:
      nameOrId: c0ffee0123456783
      tail: 5
      timestamps: true
  - call: Logs
    request:
      nameOrId: c0ffee0123456784
      tail: 5
      timestamps: true
---
godwit: service logs --failed --revision 2 web
exitCode: 0
asks:
  - call: ReadServiceFailure
    request:
      name: web
      revision: 2
---
godwit: service logs --follow -f is-unknown
exitCode: 1
---
godwit: service restart --detach --timeout 10m -o json web
exitCode: 0
asks:
  - call: RestartService
    request:
      name: web
prints:
  name: web
  state: steady
  address: 10.88.0.5/16
  image: some image
  replicas: 102
  available: 108
  updated: 109
  revision: 104
  stableRevision: 105
  version: 1003
  disruptionsAllowed: 112
  message: some message
  createdAt: 2026-01-01T00:13:00.000Z
  containers:
    - name: web
      id: c0ffee0123456781
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: packet
        wakeMs: 5
      revision: 224
    - name: web2
      id: c0ffee0123456782
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: shutdown
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: exec
        wakeMs: 5
      revision: 224
    - name: web3
      id: c0ffee0123456783
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: request
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: boot
        wakeMs: 5
      revision: 224
    - name: web4
      id: c0ffee0123456784
      image: some image
      node: n1
      state: running
      address: 10.88.0.5
      restarts: 107
      epoch: 1005
      labels:
        zone: some labels
      message: some message
      createdAt: 2026-01-01T00:10:00.000Z
      blockers:
        - kind: some kind
          reason: some reason
          passing: true
      health: some health
      restartInMs: 222
      service: some service
      waitsFor: some waits for
      limits:
        memoryBytes:
          limit: 1001
          from: container
        pids:
          limit: 103
          from: container
        openFiles:
          limit: 380
          from: container
        logBytes:
          limit: 1281
          from: container
      zone: some zone
      memoryKills:
        count: 101
        process: some process
      diskUsedBytes: 1340
      exitCode: null
      sleep:
        since: 1970-01-01T00:00:01.001Z
        cause: idle
        memoryBytes: 1003
        diskBytes: 1004
        wakesAfterBoot: true
        lacks: some lacks
        requested: some requested
        failure: some failure
        wokenBy: request
        wakeMs: 5
      revision: 224
  revisions:
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
    - revision: 101
      at: 2026-01-01T00:02:00.000Z
      image: some image
      imageDigest: some image digest
      state: failed
      changes:
        - some changes
      files:
        - kind: config
          name: web
          version: 107
      failure:
        reason: some reason
        at: 2026-01-01T00:02:00.000Z
        container: web
        exitCode: 105
  spec:
    name: web
    replicas: 102
    global: true
    likeCompose: true
    after:
      web: healthy
    spread:
      - over: some label
        maxSkew: 102
    update:
      batch: 101
      pause: 102ms
      order: start-first
      onFailure: pause
      monitor: 105ms
      timeout: 106ms
    disruption:
      maxUnavailable: 102%
    container:
      image: some image
      command:
        - some command
      keepEntrypoint: true
      noHealthcheck: true
      publishAll: true
      env:
        zone: some env
      workdir: some working dir
      user: some user
      hostname: some hostname
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
      volumes:
        - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
      configs:
        - web:some path:mode=0150,uid=105,gid=106,ro=true
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
      routes:
        - some hostsome path,port=103,certificate=some certificate secret
      limits:
        memory: none
        cpus: "0.102"
        pids: none
        disk: "1004"
        files: 380
        logSize: "1281"
        ioRead: "1340"
        ioWrite: "1341"
        iopsRead: 1342
        iopsWrite: 1343
        netRate: "1344"
        ioWeight: 449
        cpuWeight: 445
        cpuset: some cpuset
        swap: "1347"
      labels:
        zone: some labels
      health:
        tcp: 102
        interval: 104ms
        timeout: 105ms
        retries: 106
        startPeriod: 107ms
      keepUnhealthy: true
      backupEvery: 123s
      backupKeep: some backup keep
      restart:
        policy: on-failure
        initial: 101ms
        max: 102ms
        resetAfter: 103ms
      migration: cold
      blackoutBudget: 111ms
      verifyMoves: true
      sleepAfter: 2800s
      constraints:
        - some key!=some value
      affinity:
        - some key=some value
      antiAffinity:
        - some key=some value
      publish:
        - some host address:101-104:102-105
      strategy: pack
      project: some project
      priority: 216
      preemption: stop
      failover: never
      cures: false
      stopGrace: 114s
      stopSignal: some stop signal
---
godwit: job ls -o json
exitCode: 0
prints:
  - name: web
    state: succeeded
    image: some image
    schedule: some schedule
    timeZone: some time zone
    suspended: true
    nextRunAt: 2026-01-01T00:08:00.000Z
    skipped: some skipped
    revision: 104
    version: 1003
    succeeded: true
    lastRun:
      run: 101
      revision: 102
      cause: some cause
      state: succeeded
      exitCode: 108
      message: some message
      container: web
      createdAt: 2026-01-01T00:06:00.000Z
      endedAt: 2026-01-01T00:07:00.000Z
      attempts:
        - node: n1
          startedAt: 2026-01-01T00:03:00.000Z
          endedAt: 2026-01-01T00:04:00.000Z
          exitCode: 105
          failure: some failure
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
  - name: web
    state: succeeded
    image: some image
    schedule: some schedule
    timeZone: some time zone
    suspended: true
    nextRunAt: 2026-01-01T00:08:00.000Z
    skipped: some skipped
    revision: 104
    version: 1003
    succeeded: true
    lastRun:
      run: 101
      revision: 102
      cause: some cause
      state: succeeded
      exitCode: 108
      message: some message
      container: web
      createdAt: 2026-01-01T00:06:00.000Z
      endedAt: 2026-01-01T00:07:00.000Z
      attempts:
        - node: n1
          startedAt: 2026-01-01T00:03:00.000Z
          endedAt: 2026-01-01T00:04:00.000Z
          exitCode: 105
          failure: some failure
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
  - name: web
    state: succeeded
    image: some image
    schedule: some schedule
    timeZone: some time zone
    suspended: true
    nextRunAt: 2026-01-01T00:08:00.000Z
    skipped: some skipped
    revision: 104
    version: 1003
    succeeded: true
    lastRun:
      run: 101
      revision: 102
      cause: some cause
      state: succeeded
      exitCode: 108
      message: some message
      container: web
      createdAt: 2026-01-01T00:06:00.000Z
      endedAt: 2026-01-01T00:07:00.000Z
      attempts:
        - node: n1
          startedAt: 2026-01-01T00:03:00.000Z
          endedAt: 2026-01-01T00:04:00.000Z
          exitCode: 105
          failure: some failure
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
  - name: web
    state: succeeded
    image: some image
    schedule: some schedule
    timeZone: some time zone
    suspended: true
    nextRunAt: 2026-01-01T00:08:00.000Z
    skipped: some skipped
    revision: 104
    version: 1003
    succeeded: true
    lastRun:
      run: 101
      revision: 102
      cause: some cause
      state: succeeded
      exitCode: 108
      message: some message
      container: web
      createdAt: 2026-01-01T00:06:00.000Z
      endedAt: 2026-01-01T00:07:00.000Z
      attempts:
        - node: n1
          startedAt: 2026-01-01T00:03:00.000Z
          endedAt: 2026-01-01T00:04:00.000Z
          exitCode: 105
          failure: some failure
    message: some message
    createdAt: 2026-01-01T00:10:00.000Z
---
godwit: job inspect -o json web
exitCode: 0
prints:
  name: web
  state: succeeded
  image: some image
  schedule: some schedule
  timeZone: some time zone
  suspended: true
  nextRunAt: 2026-01-01T00:08:00.000Z
  skipped: some skipped
  revision: 104
  version: 1003
  succeeded: true
  lastRun:
    run: 101
    revision: 102
    cause: some cause
    state: succeeded
    exitCode: 108
    message: some message
    container: web
    createdAt: 2026-01-01T00:06:00.000Z
    endedAt: 2026-01-01T00:07:00.000Z
    attempts:
      - node: n1
        startedAt: 2026-01-01T00:03:00.000Z
        endedAt: 2026-01-01T00:04:00.000Z
        exitCode: 105
        failure: some failure
  message: some message
  createdAt: 2026-01-01T00:10:00.000Z
  runs:
    - run: 101
      revision: 102
      cause: some cause
      state: succeeded
      exitCode: 108
      message: some message
      container: web
      createdAt: 2026-01-01T00:06:00.000Z
      endedAt: 2026-01-01T00:07:00.000Z
      attempts:
        - node: n1
          startedAt: 2026-01-01T00:03:00.000Z
          endedAt: 2026-01-01T00:04:00.000Z
          exitCode: 105
          failure: some failure
    - run: 101
      revision: 102
      cause: some cause
      state: succeeded
      exitCode: 108
      message: some message
      container: web
      createdAt: 2026-01-01T00:06:00.000Z
      endedAt: 2026-01-01T00:07:00.000Z
      attempts:
        - node: n1
          startedAt: 2026-01-01T00:03:00.000Z
          endedAt: 2026-01-01T00:04:00.000Z
          exitCode: 105
          failure: some failure
    - run: 101
      revision: 102
      cause: some cause
      state: succeeded
      exitCode: 108
      message: some message
      container: web
      createdAt: 2026-01-01T00:06:00.000Z
      endedAt: 2026-01-01T00:07:00.000Z
      attempts:
        - node: n1
          startedAt: 2026-01-01T00:03:00.000Z
          endedAt: 2026-01-01T00:04:00.000Z
          exitCode: 105
          failure: some failure
  spec:
    name: web
    after:
      web: healthy
    retries: 103
    timeout: 104s
    schedule: some schedule
    timeZone: some time zone
    catchUp: 110s
    overlap: queue
    manual: true
    keepRuns: 111
    container:
      image: some image
      command:
        - some command
      keepEntrypoint: true
      noHealthcheck: true
      publishAll: true
      env:
        zone: some env
      workdir: some working dir
      user: some user
      hostname: some hostname
      system: true
      isolated: true
      init: true
      tty: true
      interactive: true
      readOnly: true
      tmpfs:
        - some path:1002,mode=147,uid=104,gid=105,noexec
      lxcfs: true
      dns:
        - some name servers
      extraHosts:
        - some extra hosts
      groupAdd:
        - some group add
      devices:
        - some devices
      capAdd:
        - some cap add
      capDrop:
        - some cap drop
      noNewPrivileges: true
      seccompUnconfined: true
      ulimits:
        - web=1002:1003
      sysctls:
        - web=some value
      volumes:
        - web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
      configs:
        - web:some path:mode=0150,uid=105,gid=106,ro=true
      networks:
        - some network:10.88.0.5/16
      address: some network:10.88.0.5/16
      outbound: false
      allow:
        - to=hosts,port=103-104
      aliases:
        - some aliases
      routes:
        - some hostsome path,port=103,certificate=some certificate secret
      limits:
        memory: none
        cpus: "0.102"
        pids: none
        disk: "1004"
        files: 380
        logSize: "1281"
        ioRead: "1340"
        ioWrite: "1341"
        iopsRead: 1342
        iopsWrite: 1343
        netRate: "1344"
        ioWeight: 449
        cpuWeight: 445
        cpuset: some cpuset
        swap: "1347"
      labels:
        zone: some labels
      health:
        tcp: 102
        interval: 104ms
        timeout: 105ms
        retries: 106
        startPeriod: 107ms
      keepUnhealthy: true
      backupEvery: 123s
      backupKeep: some backup keep
      restart:
        initial: 101ms
        max: 102ms
        resetAfter: 103ms
      migration: cold
      blackoutBudget: 111ms
      verifyMoves: true
      sleepAfter: 2800s
      constraints:
        - some key!=some value
      affinity:
        - some key=some value
      antiAffinity:
        - some key=some value
      publish:
        - some host address:101-104:102-105
      strategy: pack
      project: some project
      priority: 216
      preemption: stop
      failover: never
      cures: false
      stopGrace: 114s
      stopSignal: some stop signal
---
godwit: job run --detach -o json web
exitCode: 0
asks:
  - call: RunJob
    request:
      name: web
prints:
  run: 101
  revision: 102
  cause: some cause
  state: succeeded
  exitCode: 108
  message: some message
  container: web
  createdAt: 2026-01-01T00:06:00.000Z
  endedAt: 2026-01-01T00:07:00.000Z
  attempts:
    - node: n1
      startedAt: 2026-01-01T00:03:00.000Z
      endedAt: 2026-01-01T00:04:00.000Z
      exitCode: 105
      failure: some failure
---
godwit: job wait --run 101 -o json web
exitCode: 0
prints:
  run: 101
  revision: 102
  cause: some cause
  state: succeeded
  exitCode: 108
  message: some message
  container: web
  createdAt: 2026-01-01T00:06:00.000Z
  endedAt: 2026-01-01T00:07:00.000Z
  attempts:
    - node: n1
      startedAt: 2026-01-01T00:03:00.000Z
      endedAt: 2026-01-01T00:04:00.000Z
      exitCode: 105
      failure: some failure
---
godwit: job logs --run 101 --attempt 1 --tail 5 -n 5 --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z --timestamps -t --raw web
exitCode: 0
asks:
  - call: JobLogs
    request:
      name: web
      run: 101
      attempt: 1
      tail: 5
      timestamps: true
---
godwit: job logs --follow -f is-unknown
exitCode: 1
---
godwit: job stop --detach --run 101 web
exitCode: 0
asks:
  - call: StopJob
    request:
      name: web
      run: 101
---
godwit: job suspend web
exitCode: 0
asks:
  - call: SuspendJob
    request:
      name: web
      suspended: true
---
godwit: job resume web
exitCode: 0
asks:
  - call: SuspendJob
    request:
      name: web
---
godwit: job rm --detach web
exitCode: 0
asks:
  - call: RemoveJob
    request:
      name: web
---
godwit: volume create --size 1g --fs xfs data
exitCode: 0
asks:
  - call: CreateVolume
    request:
      name: data
      sizeBytes: "1073741824"
      fileSystem: xfs
---
godwit: volume convert -o json web xfs
exitCode: 0
asks:
  - call: UpdateVolume
    request:
      name: web
      fileSystem: xfs
prints:
  name: web
  id: some id
  project: some project
  node: n1
  container: web
  sizeBytes: 1004
  usedBytes: 1003
  copies: 105
  movingTo: null
  replica:
    node: some replica node
    copiedAt: 2026-01-01T00:05:00.000Z
  snapshots:
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
    - name: web
      takenAt: 2026-01-01T00:02:00.000Z
  importing: true
  createdAt: 2026-01-01T00:06:00.000Z
  fault: null
  fileSystem: some file system
---
godwit: volume rm --now web
exitCode: 0
asks:
  - call: RemoveVolume
    request:
      name: web
      now: true
---
godwit: backup verify -o json b1
exitCode: 1
asks:
  - call: VerifyBackups
    request:
      backup: b1
prints:
  - id: some id
    container: web
    bytes: 1004
    scheduled: true
    identity: some identity
    damage: some damage
    volumes:
      - some volumes
    project: some project
    sharedVolumes:
      - some shared volumes
    error: ""
    takenAt: 2026-01-01T00:03:00.000Z
    verifiedAt: 2026-01-01T00:08:00.000Z
---
godwit: backup verify --all
exitCode: 1
asks:
  - call: VerifyBackups
    request:
      all: true
---
godwit: backup verify --every 7d
exitCode: 0
asks:
  - call: ScheduleVerification
    request:
      everySeconds: 604800
---
godwit: backup definitions create -o json
exitCode: 0
prints:
  id: some id
  series: some series
  own: true
  projects: 105
  networks: 106
  configs: 107
  secrets: 108
  services: 109
  jobs: 1900
  takenAt: 2026-01-01T00:04:00.000Z
---
godwit: backup definitions ls -o json
exitCode: 0
prints:
  - id: some id
    series: some series
    own: true
    projects: 105
    networks: 106
    configs: 107
    secrets: 108
    services: 109
    jobs: 1900
    takenAt: 2026-01-01T00:04:00.000Z
  - id: some id
    series: some series
    own: true
    projects: 105
    networks: 106
    configs: 107
    secrets: 108
    services: 109
    jobs: 1900
    takenAt: 2026-01-01T00:04:00.000Z
  - id: some id
    series: some series
    own: true
    projects: 105
    networks: 106
    configs: 107
    secrets: 108
    services: 109
    jobs: 1900
    takenAt: 2026-01-01T00:04:00.000Z
---
godwit: backup definitions restore --detach d1
exitCode: 0
asks:
  - call: RestoreDefinitions
    request:
      id: d1
---
godwit: backup definitions rm d1
exitCode: 0
asks:
  - call: RemoveDefinitions
    request:
      id: d1
---
godwit: node wake --detach n1
exitCode: 0
asks:
  - call: SetNodePower
    request:
      node: n1
      wake: true
---
godwit: node exempt n1
exitCode: 0
asks:
  - call: SetNodePower
    request:
      node: n1
      exempt: true
---
godwit: node exempt --cancel n1
exitCode: 0
asks:
  - call: SetNodePower
    request:
      node: n1
      exempt: false
---
godwit: node drain --detach --all n1
exitCode: 0
asks:
  - call: Drain
    request:
      node: n1
      perLink: 0
      evacuate: false
      follow: false
      all: true
---
godwit: node leaving --in 2m --dry-run -o json n1
exitCode: 0
asks:
  - call: AnnounceLeaving
    request:
      node: n1
      inMs: 120000
      dryRun: true
prints:
  node: n1
  state: some state
  leftMs: 103
  plan:
    - container: web
      priority: 102
      way: some way
      to:
        - n2
      done: true
      expectedMs: 106
      reason: some reason
    - container: web
      priority: 102
      way: some way
      to:
        - n2
      done: true
      expectedMs: 106
      reason: some reason
    - container: web
      priority: 102
      way: some way
      to:
        - n2
      done: true
      expectedMs: 106
      reason: some reason
  containers:
    - container: web
      priority: 102
      way: some way
      to:
        - n2
      done: true
      expectedMs: 106
      reason: some reason
    - container: web
      priority: 102
      way: some way
      to:
        - n2
      done: true
      expectedMs: 106
      reason: some reason
    - container: web
      priority: 102
      way: some way
      to:
        - n2
      done: true
      expectedMs: 106
      reason: some reason
  notices:
    - some notices
---
godwit: node leaving --in 2m --detach n1
exitCode: 0
asks:
  - call: AnnounceLeaving
    request:
      node: n1
      inMs: 120000
---
godwit: node leaving --cancel n1
exitCode: 0
asks:
  - call: CancelLeaving
    request:
      node: n1
---
godwit: events --project team --kind container.exited --subject web
exitCode: 0
asks:
  - call: Events
    request:
      filter:
        project: team
        kinds:
          - container.exited
        subject: web
      inBatches: true
---
godwit: balance set --save-power --spare-hosts 1 --low-for 30m --pack-to 60 --wake-at 80
exitCode: 0
asks:
  - call: SetBalance
    request:
      settings:
        savePower: true
        spareHosts: 1
        lowForMs: 1800000
        packTo: 0.6
        wakeAt: 0.8
      fields:
        - savePower
        - spareHosts
        - lowForMs
        - packTo
        - wakeAt
---
godwit: balance set --no-save-power
exitCode: 0
asks:
  - call: SetBalance
    request:
      settings:
        savePower: false
      fields:
        - savePower
---
godwit: project set --images 20 --image-size 5g --volumes 10 --volume-size 50g --call-rate 100 --open-calls 50 --open-streams 60 team
exitCode: 0
asks:
  - call: SetProject
    request:
      name: team
      images: 20
      imageBytes: "5368709120"
      volumes: 10
      volumeBytes: "53687091200"
      callRate: 100
      openCalls: 50
      openStreams: 60
---
godwit: drain-on-shutdown -o json
exitCode: 0
prints:
  drainOnShutdown: true
  deadlineMs: 2900000
---
godwit: drain-on-shutdown --deadline 5m on
exitCode: 0
asks:
  - call: SetShutdownDrain
    request:
      enabled: true
      deadlineSeconds: 300
---
godwit: verify-moves -o json
exitCode: 0
prints:
  verifyMoves: true
---
godwit: verify-moves on
exitCode: 0
asks:
  - call: SetVerifyMoves
    request:
      enabled: true
---
godwit: direct-moves -o json
exitCode: 0
prints:
  directMoves: true
---
godwit: direct-moves on
exitCode: 0
asks:
  - call: SetDirectMoves
    request:
      enabled: true
---
godwit: access revoke --force cert:anna
exitCode: 0
asks:
  - call: SetAccess
    request:
      subject: cert:anna
---
godwit: audit --who cert:anna --call Run --result ok --about web
exitCode: 0
asks:
  - call: Audit
    request:
      who: cert:anna
      call: Run
      result: ok
      about: web
      pages: true
---
godwit: run -d --isolated --add-host db=192.0.2.7 --group-add audio --route shop.example.org --route example.org/api,port=8080,certificate=pair --name web nginx
exitCode: 0
asks:
  - call: Run
    request:
      spec:
        name: web
        image: nginx
        limits: {}
        restart: RESTART_POLICY_NEVER
        migration: MIGRATION_POLICY_LIVE
        sandbox:
          extraHosts:
            - db=192.0.2.7
          groupAdd:
            - audio
          isolated: true
        keepEntrypoint: true
        preemption: PREEMPTION_POLICY_MOVE
        routing:
          routes:
            - host: shop.example.org
            - host: example.org
              path: /api
              port: 8080
              certificateSecret: pair
---
godwit: update --route shop.example.org web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
            - host: shop.example.org
---
godwit: update --unroute example.org web
exitCode: 1
---
godwit: update --isolated --restart web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
      restart: true
---
godwit: update --no-isolated --restart web
exitCode: 1
asks:
  - call: UpdateContainer
    request:
      nameOrId: c0ffee0123456781
      before:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          seccompUnconfined: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          isolated: true
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
          fromLabels: true
      after:
        name: web
        image: some image
        imageDigest: some image digest
        command:
          - some command
        env:
          zone: some env
        workingDir: some working dir
        user: some user
        limits:
          memoryBytes: "1001"
          cpuMillis: 102
          pids: 103
          diskBytes: "1004"
          openFiles: 380
          logBytes: "1281"
          memoryUnlimited: true
          pidsUnlimited: true
          ioReadRate: "1340"
          ioWriteRate: "1341"
          readIops: "1342"
          writeIops: "1343"
          netRate: "1344"
          cpuWeight: 445
          cpuset: some cpuset
          swapBytes: "1347"
          diskEnforced: true
          ioWeight: 449
          diskOnXfs: true
        restart: RESTART_POLICY_ON_FAILURE
        migration: MIGRATION_POLICY_COLD
        blackoutBudgetMs: 111
        labels:
          zone: some labels
        node: n1
        stopGraceSeconds: 114
        noCures: true
        stopSignal: some stop signal
        hostname: some hostname
        sandbox:
          system: true
          init: true
          readOnly: true
          tmpfs:
            - path: some path
              sizeBytes: "1002"
              mode: 103
              uid: 104
              gid: 105
              noExec: true
          capAdd:
            - some cap add
          capDrop:
            - some cap drop
          noNewPrivileges: true
          ulimits:
            - name: web
              soft: "1002"
              hard: "1003"
          sysctls:
            - name: web
              value: some value
          devices:
            - some devices
          lxcfs: true
          nameServers:
            - some name servers
          tty: true
          interactive: true
          attached: true
          extraHosts:
            - some extra hosts
          groupAdd:
            - some group add
          idSlot: 3801
        keepEntrypoint: true
        noHealthcheck: true
        publishExposed: true
        volumes:
          - name: web
            path: some path
            readOnly: true
            sizeBytes: "1004"
            copies: 105
            folder: some folder
            fileSystem: some file system
            shared: true
            subpath: some subpath
        backupEverySeconds: 123
        backupKeep: some backup keep
        networking:
          networks:
            - network: some network
              address: 10.88.0.5/16
          lan:
            network: some network
            address: 10.88.0.5/16
          noOutbound: true
          allow:
            - from: n1
              toHosts: true
              port: 103
              lastPort: 104
              protocol: some protocol
          aliases:
            - some aliases
        secrets:
          - name: web
            config: true
            path: some path
            mode: 104
            uid: 105
            gid: 106
            version: 107
            bound: true
            readOnly: true
        verifyMoves: true
        constraints:
          - key: some key
            value: some value
            unequal: true
        affinity:
          - key: some key
            value: some value
        antiAffinity:
          - key: some key
            value: some value
        ports:
          - hostPort: 101
            containerPort: 102
            protocol: some protocol
            lastHostPort: 104
            hostAddress: some host address
        strategy: PLACEMENT_STRATEGY_PACK
        project: some project
        priority: 216
        preemption: PREEMPTION_POLICY_STOP
        health:
          tcpPort: 102
          intervalMs: 104
          timeoutMs: 105
          retries: 106
          startPeriodMs: 107
        backoff:
          initialMs: 101
          maxMs: 102
          resetAfterMs: 103
        failover: FAILOVER_POLICY_NEVER
        checkpointEverySeconds: 251
        failoverSaid: true
        autoRemove: true
        keepUnhealthy: true
        sleepAfterSeconds: 2800
        routing:
          routes:
            - host: some host
              path: some path
              port: 103
              certificateSecret: some certificate secret
      restart: true
---
godwit: apply --dry-run --build --no-cache --overwrite built.yaml
exitCode: 1
asks:
  - call: PlanApplication
    request:
      name: built
      services:
        - name: web
          replicas: 1
          template:
            image: pages
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
        - name: short
          replicas: 1
          template:
            image: short
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
      jobs:
        - name: inline
          template:
            image: inline
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
      keepsLeftovers: true
---
godwit: apply --dry-run --no-build -o json built.yaml
exitCode: 0
asks:
  - call: PlanApplication
    request:
      name: built
      services:
        - name: web
          replicas: 1
          template:
            image: pages
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
        - name: short
          replicas: 1
          template:
            image: short
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
      jobs:
        - name: inline
          template:
            image: inline
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
      keepsLeftovers: true
prints:
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
---
godwit: apply --dry-run --no-build -o json routed.yaml
exitCode: 0
asks:
  - call: PlanApplication
    request:
      name: routed
      services:
        - name: web
          replicas: 1
          template:
            image: routed-web
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            sandbox:
              extraHosts:
                - db=192.0.2.7
              groupAdd:
                - audio
              isolated: true
            volumes:
              - name: site
                path: /site
                readOnly: true
                shared: true
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
            routing:
              routes:
                - host: shop.example.org
                  port: 8080
          likeCompose: true
        - name: blog
          replicas: 1
          template:
            image: nginx
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            labels:
              traefik.enable: "true"
              traefik.http.routers.blog.rule: Host(`blog.example.org`)
            failover: FAILOVER_POLICY_AUTO
            keepUnhealthy: true
            routing:
              routes:
                - host: blog.example.org
              fromLabels: true
          likeCompose: true
      volumes:
        - name: site
          filled: true
      keepsLeftovers: true
prints:
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
  - name: web
    action: update
    how:
      - some how
    version: 1004
    fields: []
    volumes:
      - name: web
        sizeBytes: 1002
        copies: 103
    kind: service
    adopted: true
---
godwit: diff --build --no-cache --overwrite built.yaml
exitCode: 1
asks:
  - call: PlanApplication
    request:
      name: built
      services:
        - name: web
          replicas: 1
          template:
            image: pages
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
        - name: short
          replicas: 1
          template:
            image: short
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
      jobs:
        - name: inline
          template:
            image: inline
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
      keepsLeftovers: true
---
godwit: diff --no-build built.yaml
exitCode: 4
asks:
  - call: PlanApplication
    request:
      name: built
      services:
        - name: web
          replicas: 1
          template:
            image: pages
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
        - name: short
          replicas: 1
          template:
            image: short
            limits: {}
            restart: RESTART_POLICY_ALWAYS
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
      jobs:
        - name: inline
          template:
            image: inline
            limits: {}
            restart: RESTART_POLICY_NEVER
            migration: MIGRATION_POLICY_LIVE
            failover: FAILOVER_POLICY_AUTO
      keepsLeftovers: true
---
godwit: convert --services compose.yaml
exitCode: 0
---
godwit: kept ls --all -o json
exitCode: 0
asks:
  - call: ListKept
    request:
      all: true
prints:
  - id: some id
    container: web
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
  - id: some id
    container: web2
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
  - id: some id
    container: web3
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
  - id: some id
    container: web4
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
  - id: some id
    container: web5
    containerId: some container id
    node: n1
    since: 2026-01-01T00:05:00.000Z
    sizeBytes: 1006
    reason: some reason
    leftSeconds: 1007
    volume: web
    stays: true
    hidden: true
---
godwit: kept rm --now k1
exitCode: 0
asks:
  - call: RemoveKept
    request:
      id: k1
      now: true
---
godwit: network share -o json back team
exitCode: 0
asks:
  - call: ShareNetwork
    request:
      name: back
      project: team
prints:
  name: web
  kind: routed
  project: some project
  sharedWith:
    - some projects
  range: some range
  range6: some range6
  external: some external
  containers:
    - name: web
      address: 10.88.0.5/16
      address6: some address6
    - name: web
      address: 10.88.0.5/16
      address6: some address6
    - name: web
      address: 10.88.0.5/16
      address6: some address6
  createdAt: 2026-01-01T00:09:00.000Z
---
godwit: network share --end back team
exitCode: 0
asks:
  - call: ShareNetwork
    request:
      name: back
      project: team
      ends: true
---
godwit: ingress on -o json --acme https://ca.example.org/directory --email ops@example.org --acme-root root.pem
exitCode: 0
asks:
  - call: StartIngress
    request:
      acmeUrl: https://ca.example.org/directory
      email: ops@example.org
      acmeRoot: |
        -----BEGIN CERTIFICATE-----
        MIIBOjCB7aADAgECAhRNTESCOCIfp7BXQfiD1faQfx+giDAFBgMrZXAwEjEQMA4G
        A1UEAwwHRXhhbXBsZTAgFw0yNzAxMTAwMjI4MzJaGA8yMTI2MTIxNzAyMjgzMlow
        EjEQMA4GA1UEAwwHRXhhbXBsZTAqMAUGAytlcAMhAC2ahO/UNcuHannOd2uLLjwL
        F1v9/pEQ5K7q2NwY8IQXo1MwUTAdBgNVHQ4EFgQU+7k9N26HIvELDvEf9vscsrfJ
        fjgwHwYDVR0jBBgwFoAU+7k9N26HIvELDvEf9vscsrfJfjgwDwYDVR0TAQH/BAUw
        AwEB/zAFBgMrZXADQQD2ZBnNQLqHj1fG+PrFTS1lgtigud/zFikz/rqlgAJSN6RK
        B8iWpvh0By466CZ7HB332UMuusF2ROsoBAhVSNIF
        -----END CERTIFICATE-----
prints:
  on: true
  acmeUrl: some acme url
  email: some email
  node: n1
  problem: ""
  internalRoot: some internal root
  entryAddress: some entry address
  backedUp: true
---
godwit: ingress on --internal
exitCode: 0
asks:
  - call: StartIngress
    request:
      acmeUrl: ""
---
godwit: ingress show -o json
exitCode: 0
prints:
  on: true
  acmeUrl: some acme url
  email: some email
  node: n1
  problem: ""
  internalRoot: some internal root
  entryAddress: some entry address
  backedUp: true
---
godwit: ingress root
exitCode: 0
---
godwit: ingress off
exitCode: 0
---
godwit: route ls -o json --project team
exitCode: 0
asks:
  - call: ListRoutes
    request:
      project: team
prints:
  - host: some host
    path: some path
    port: 103
    certificateSecret: some certificate secret
    kind: service
    project: some project
    name: web
    url: some url
    health: some health
    problem: some problem
    certificate:
      issuer: some issuer
      expiresAt: 2026-01-01T00:02:00.000Z
      fingerprint: some fingerprint
  - host: some host
    path: some path
    port: 103
    certificateSecret: some certificate secret
    kind: service
    project: some project
    name: web
    url: some url
    health: some health
    problem: some problem
    certificate:
      issuer: some issuer
      expiresAt: 2026-01-01T00:02:00.000Z
      fingerprint: some fingerprint
  - host: some host
    path: some path
    port: 103
    certificateSecret: some certificate secret
    kind: service
    project: some project
    name: web
    url: some url
    health: some health
    problem: some problem
    certificate:
      issuer: some issuer
      expiresAt: 2026-01-01T00:02:00.000Z
      fingerprint: some fingerprint
---
godwit: migrations --trace --whole m1
exitCode: 0
asks:
  - call: ListMigrations
    request:
      id: m1
      limit: 100
---
godwit: project set --isolated --container-memory 256m --container-pids 500 --container-disk 1g --domain example.org team
exitCode: 0
asks:
  - call: SetProject
    request:
      name: team
      isolated: true
      containerMemoryBytes: "268435456"
      containerPids: 500
      containerDiskBytes: "1073741824"
      domains:
        list:
          - example.org
---
godwit: project set --no-isolated --any-domain team
exitCode: 0
asks:
  - call: SetProject
    request:
      name: team
      isolated: false
      domains: {}
---
godwit: failover --lease 10s
exitCode: 0
asks:
  - call: SetLease
    request:
      leaseMs: 10000
---
godwit: what-if -o json n1 rack=a
exitCode: 0
asks:
  - call: WhatIf
    request:
      nodes:
        - n1
        - rack=a
prints:
  nodes:
    - some nodes
  containers:
    - container: web
      node: n1
      way: some way
      to: n2
      afterMs: 105
      lostMs: 1006
      reason: some reason
      remedy: some remedy
    - container: web
      node: n1
      way: some way
      to: n2
      afterMs: 105
      lostMs: 1006
      reason: some reason
      remedy: some remedy
    - container: web
      node: n1
      way: some way
      to: n2
      afterMs: 105
      lostMs: 1006
      reason: some reason
      remedy: some remedy
  notices:
    - some notices
---
godwit: protect -o json
exitCode: 0
prints:
  - project: some project
    copies: 102
    backupEverySeconds: 103
  - project: some project
    copies: 102
    backupEverySeconds: 103
  - project: some project
    copies: 102
    backupEverySeconds: 103
---
godwit: protect --copies 2 --backup-every 24h team
exitCode: 0
asks:
  - call: SetProtection
    request:
      protection:
        project: team
        copies: 2
        backupEverySeconds: 86400
---
godwit: protect --reset team
exitCode: 0
asks:
  - call: SetProtection
    request:
      protection:
        project: team
---
godwit: context add --api unix:/nonexistent/api.sock other
exitCode: 0
---
godwit: context use other
exitCode: 0
---
godwit: context ls -o json
exitCode: 0
prints:
  - name: other
    current: false
    addresses:
      - unix:/nonexistent/api.sock
    access: local
    user: null
---
godwit: context unset
exitCode: 0
---
godwit: context rm other
exitCode: 0
---
godwit: context add own
exitCode: 0
---
godwit: ps -q --context own
exitCode: 0
---
godwit: no-such-command
exitCode: 2
