ps -o json:
  - name: db
    id: a90af2e91c796c0b
    image: tiny
    node: n1
    state: stopped
    address: 10.80.0.3
    restarts: 0
    epoch: 1
    labels: {}
    message: stopped
    createdAt: 2027-01-10T03:00:41.973Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 33554432
        from: container
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: 137
    sleep: null
  - name: dozer
    id: 912c0d2151e9b5df
    image: tiny
    node: n1
    state: migrating
    address: 10.80.0.10
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:02:01.016Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 33554432
        from: container
      pids:
        limit: 50
        from: container
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep:
      since: 2027-01-10T03:02:02.842Z
      cause: request
      memoryBytes: 73728
      diskBytes: 135326
      wakesAfterBoot: false
      lacks: null
      requested: null
      failure: null
      wokenBy: null
      wakeMs: null
  - name: files
    id: 3ceffdef4e1acdec
    image: tiny
    node: n1
    state: stopped
    address: 10.80.0.12
    restarts: 0
    epoch: 1
    labels: {}
    message: stopped
    createdAt: 2027-01-10T03:02:03.344Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: 137
    sleep: null
  - name: front-1.pages
    id: 960125d9e3e6fde1
    image: pages/front
    node: n1
    state: migrating
    address: 10.80.0.8
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:01:46.438Z
    blockers: []
    health: null
    restartInMs: null
    service: front.pages
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: godwit-ingress
    id: 7f4a343d51aaa7f7
    image: godwit-ingress
    node: n1
    state: stopped
    address: 10.80.0.2
    restarts: 0
    epoch: 1
    labels: {}
    message: stopped
    createdAt: 2027-01-10T03:00:38.325Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: 143
    sleep: null
  - name: guarded
    id: 3d0fab6e59e539bf
    image: tiny
    node: n2
    state: running
    address: 10.80.0.22
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:02:26.667Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: moved
    id: 1e02c849ca8eb3f7
    image: tiny
    node: n2
    state: running
    address: 10.80.0.14
    restarts: 0
    epoch: 2
    labels: {}
    message: null
    createdAt: 2027-01-10T03:02:03.794Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: pinned
    id: 4da35361e21b654c
    image: tiny
    node: n2
    state: running
    address: 10.80.0.13
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:02:03.581Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: reader-1.shop
    id: e1881cee617751c6
    image: tiny
    node: n1
    state: running
    address: 10.80.0.5
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:01:10.291Z
    blockers: []
    health: null
    restartInMs: null
    service: reader.shop
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: site-1
    id: b7ba540ae582dd8b
    image: tiny
    node: n1
    state: running
    address: 10.80.0.21
    restarts: 0
    epoch: 2
    labels: {}
    message: null
    createdAt: 2027-01-10T03:02:24.457Z
    blockers: []
    health: null
    restartInMs: null
    service: site
    waitsFor: null
    limits:
      memoryBytes:
        limit: 16777216
        from: container
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: site-3
    id: cb769c82cafd9b1e
    image: tiny
    node: n1
    state: running
    address: 10.80.0.19
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:02:11.418Z
    blockers: []
    health: null
    restartInMs: null
    service: site
    waitsFor: null
    limits:
      memoryBytes:
        limit: 16777216
        from: container
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: site-4
    id: dc047528b6415ffc
    image: tiny
    node: n2
    state: running
    address: 10.80.0.20
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:02:17.277Z
    blockers: []
    health: null
    restartInMs: null
    service: site
    waitsFor: null
    limits:
      memoryBytes:
        limit: 16777216
        from: container
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: sleeper
    id: 63fb240ce0dfdfa0
    image: tiny
    node: n1
    state: asleep
    address: 10.80.0.16
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:02:04.420Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep:
      since: 2027-01-10T03:02:04.844Z
      cause: request
      memoryBytes: 73728
      diskBytes: 137457
      wakesAfterBoot: false
      lacks: null
      requested: null
      failure: null
      wokenBy: null
      wakeMs: null
  - name: walled
    id: 53b0018c8032b03b
    image: tiny
    node: n1
    state: stopped
    address: 10.80.0.9
    restarts: 0
    epoch: 1
    labels: {}
    message: stopped
    createdAt: 2027-01-10T03:01:57.850Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 33554432
        from: container
      pids:
        limit: 50
        from: container
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: 137
    sleep: null
  - name: web
    id: 37af724ad1ee0071
    image: tiny
    node: n1
    state: running
    address: 10.80.0.11
    restarts: 0
    epoch: 1
    labels:
      app: web
    message: null
    createdAt: 2027-01-10T03:02:02.972Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 33554432
        from: container
      pids:
        limit: 50
        from: container
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
  - name: writer-1.shop
    id: 752db44a8db42efc
    image: tiny
    node: n1
    state: running
    address: 10.80.0.6
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2027-01-10T03:01:17.587Z
    blockers: []
    health: null
    restartInMs: null
    service: writer.shop
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212077909
        from: cluster
      pids:
        limit: 2000
        from: cluster
      openFiles:
        limit: 1048576
        from: cluster
      logBytes:
        limit: 8388608
        from: cluster
    zone: null
    memoryKills: null
    diskUsedBytes: null
    exitCode: null
    sleep: null
inspect web -o json:
  name: web
  id: 37af724ad1ee0071
  image: tiny
  node: n1
  state: running
  address: 10.80.0.11
  restarts: 0
  epoch: 1
  labels:
    app: web
  message: null
  createdAt: 2027-01-10T03:02:02.972Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 33554432
      from: container
    pids:
      limit: 50
      from: container
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: null
  sleep: null
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  memoryBytes: 0
  migration: null
  spec:
    name: web
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env:
      A: "1"
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 33554432
      cpus: 0.5
      pids: 50
      diskBytes: 67108864
      diskEnforced: true
    restart: always
    autoRemove: false
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: null
    sleepAfterSeconds: null
    labels:
      app: web
    node: n1
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: null
    sandbox: {}
    networking: {}
    volumes: []
    secrets: []
    configs: []
    health: null
    keepUnhealthy: false
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish: []
    routes: []
    strategy: default
    project: team
    priority: 5
    preemption: move
inspect files -o json:
  name: files
  id: 3ceffdef4e1acdec
  image: tiny
  node: n1
  state: stopped
  address: 10.80.0.12
  restarts: 0
  epoch: 1
  labels: {}
  message: stopped
  createdAt: 2027-01-10T03:02:03.344Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212077909
      from: cluster
    pids:
      limit: 2000
      from: cluster
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: 137
  sleep: null
  desired: stopped
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  memoryBytes: 0
  migration: null
  spec:
    name: files
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env: {}
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 0
      cpus: 0
      pids: 0
      diskBytes: 0
    restart: always
    autoRemove: false
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: null
    sleepAfterSeconds: null
    labels: {}
    node: n1
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: null
    sandbox: {}
    networking: {}
    volumes: []
    secrets: []
    configs: []
    health: null
    keepUnhealthy: false
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish:
      - 8080:80
    routes: []
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect pinned -o json:
  name: pinned
  id: 4da35361e21b654c
  image: tiny
  node: n2
  state: running
  address: 10.80.0.13
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2027-01-10T03:02:03.581Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212077909
      from: cluster
    pids:
      limit: 2000
      from: cluster
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: null
  sleep: null
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  memoryBytes: 0
  migration: null
  spec:
    name: pinned
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env: {}
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 0
      cpus: 0
      pids: 0
      diskBytes: 0
    restart: always
    autoRemove: false
    migration: never
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: null
    sleepAfterSeconds: null
    labels: {}
    node: n2
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: null
    sandbox: {}
    networking: {}
    volumes: []
    secrets: []
    configs: []
    health: null
    keepUnhealthy: false
    backoff: null
    constraints:
      - zone=b
    affinity: []
    antiAffinity: []
    publish: []
    routes: []
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect moved -o json:
  name: moved
  id: 1e02c849ca8eb3f7
  image: tiny
  node: n2
  state: running
  address: 10.80.0.14
  restarts: 0
  epoch: 2
  labels: {}
  message: null
  createdAt: 2027-01-10T03:02:03.794Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212077909
      from: cluster
    pids:
      limit: 2000
      from: cluster
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: null
  sleep: null
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  memoryBytes: 0
  migration: null
  spec:
    name: moved
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env: {}
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 0
      cpus: 0
      pids: 0
      diskBytes: 0
    restart: on-failure
    autoRemove: false
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: null
    sleepAfterSeconds: null
    labels: {}
    node: n1
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: null
    sandbox: {}
    networking: {}
    volumes: []
    secrets: []
    configs: []
    health: null
    keepUnhealthy: false
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish: []
    routes: []
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect guarded -o json:
  name: guarded
  id: 3d0fab6e59e539bf
  image: tiny
  node: n2
  state: running
  address: 10.80.0.22
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2027-01-10T03:02:26.667Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212077909
      from: cluster
    pids:
      limit: 2000
      from: cluster
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: null
  sleep: null
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  memoryBytes: 0
  migration: null
  spec:
    name: guarded
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env: {}
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 0
      cpus: 0
      pids: 0
      diskBytes: 0
    restart: always
    autoRemove: false
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 15
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: null
    sleepAfterSeconds: null
    labels: {}
    node: n2
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: null
    sandbox: {}
    networking: {}
    volumes: []
    secrets: []
    configs: []
    health: null
    keepUnhealthy: false
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish: []
    routes: []
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect db -o json:
  name: db
  id: a90af2e91c796c0b
  image: tiny
  node: n1
  state: stopped
  address: 10.80.0.3
  restarts: 0
  epoch: 1
  labels: {}
  message: stopped
  createdAt: 2027-01-10T03:00:41.973Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 33554432
      from: container
    pids:
      limit: 2000
      from: cluster
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: 137
  sleep: null
  desired: stopped
  lanAddress: 192.0.2.50
  lanAddress6: null
  networks:
    - name: back
      address: 10.1.0.5
      address6: fd00:1::5
  healthOutput: null
  memoryBytes: 0
  migration: null
  spec:
    name: db
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env: {}
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 33554432
      cpus: 0.1
      pids: 0
      diskBytes: 67108864
      diskEnforced: true
    restart: always
    autoRemove: false
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: null
    sleepAfterSeconds: null
    labels: {}
    node: n1
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: database
    sandbox:
      tmpfs:
        - /tmp:1m
      capDrop:
        - MKNOD
    networking:
      networks:
        - back:10.1.0.5
      address: office
      allow:
        - from=project:default,port=5432
    volumes:
      - data:/volume
    secrets:
      - password
    configs:
      - motd:/etc/motd
    health: null
    keepUnhealthy: false
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish: []
    routes: []
    strategy: default
    project: team
    priority: 0
    preemption: move
inspect sleeper -o json:
  name: sleeper
  id: 63fb240ce0dfdfa0
  image: tiny
  node: n1
  state: asleep
  address: 10.80.0.16
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2027-01-10T03:02:04.420Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212077909
      from: cluster
    pids:
      limit: 2000
      from: cluster
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: null
  sleep:
    since: 2027-01-10T03:02:04.844Z
    cause: request
    memoryBytes: 73728
    diskBytes: 137457
    wakesAfterBoot: false
    lacks: null
    requested: null
    failure: null
    wokenBy: null
    wakeMs: null
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  memoryBytes: 0
  migration: null
  spec:
    name: sleeper
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env: {}
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 0
      cpus: 0
      pids: 0
      diskBytes: 0
    restart: always
    autoRemove: false
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: true
    sleepAfterSeconds: 3600
    labels: {}
    node: n1
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: null
    sandbox:
      tmpfs:
        - /tmp:1m
    networking: {}
    volumes: []
    secrets: []
    configs: []
    health: null
    keepUnhealthy: false
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish: []
    routes: []
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect walled -o json:
  name: walled
  id: 53b0018c8032b03b
  image: tiny
  node: n1
  state: stopped
  address: 10.80.0.9
  restarts: 0
  epoch: 1
  labels: {}
  message: stopped
  createdAt: 2027-01-10T03:01:57.850Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 33554432
      from: container
    pids:
      limit: 50
      from: container
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: 137
  sleep: null
  desired: stopped
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  memoryBytes: 0
  migration: null
  spec:
    name: walled
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env: {}
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 33554432
      cpus: 0
      pids: 50
      diskBytes: 268435456
      diskEnforced: true
    restart: always
    autoRemove: false
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: null
    sleepAfterSeconds: null
    labels: {}
    node: n1
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: null
    sandbox:
      isolated: true
    networking: {}
    volumes: []
    secrets: []
    configs: []
    health: null
    keepUnhealthy: false
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish: []
    routes:
      - own.localhost/api,port=8080,certificate=pair
    strategy: default
    project: guests
    priority: 0
    preemption: move
inspect dozer -o json:
  name: dozer
  id: 912c0d2151e9b5df
  image: tiny
  node: n1
  state: migrating
  address: 10.80.0.10
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2027-01-10T03:02:01.016Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 33554432
      from: container
    pids:
      limit: 50
      from: container
    openFiles:
      limit: 1048576
      from: cluster
    logBytes:
      limit: 8388608
      from: cluster
  zone: null
  memoryKills: null
  diskUsedBytes: null
  exitCode: null
  sleep:
    since: 2027-01-10T03:02:02.842Z
    cause: request
    memoryBytes: 73728
    diskBytes: 135326
    wakesAfterBoot: false
    lacks: null
    requested: null
    failure: null
    wokenBy: null
    wakeMs: null
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  memoryBytes: 0
  migration: f355fb8ca851f1ea
  spec:
    name: dozer
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    command: []
    env: {}
    workingDir: ""
    user: ""
    limits:
      memoryBytes: 33554432
      cpus: 0
      pids: 50
      diskBytes: 67108864
      diskEnforced: true
    restart: always
    autoRemove: false
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
    verifyMoves: null
    sleepAfterSeconds: null
    labels: {}
    node: n1
    cures: true
    stopGraceSeconds: 1
    stopSignal: null
    hostname: null
    sandbox:
      isolated: true
    networking: {}
    volumes: []
    secrets: []
    configs: []
    health: null
    keepUnhealthy: false
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish: []
    routes: []
    strategy: default
    project: guests
    priority: 0
    preemption: move
service ls -o json:
  - name: front.pages
    state: steady
    address: 10.79.0.3
    image: pages/front
    replicas: 1
    available: 1
    updated: 1
    revision: 1
    stableRevision: 1
    version: 1
    disruptionsAllowed: 1
    message: null
    createdAt: 2027-01-10T03:01:46.406Z
  - name: reader.shop
    state: steady
    address: 10.79.0.2
    image: tiny
    replicas: 1
    available: 1
    updated: 1
    revision: 1
    stableRevision: 1
    version: 1
    disruptionsAllowed: 1
    message: null
    createdAt: 2027-01-10T03:01:09.946Z
  - name: site
    state: steady
    address: 10.79.0.4
    image: tiny
    replicas: 3
    available: 3
    updated: 3
    revision: 2
    stableRevision: 2
    version: 3
    disruptionsAllowed: 1
    message: null
    createdAt: 2027-01-10T03:02:08.329Z
  - name: writer.shop
    state: steady
    address: 10.79.0.1
    image: tiny
    replicas: 1
    available: 1
    updated: 1
    revision: 1
    stableRevision: 1
    version: 1
    disruptionsAllowed: 1
    message: null
    createdAt: 2027-01-10T03:01:09.946Z
service inspect site -o json:
  name: site
  state: steady
  address: 10.79.0.4
  image: tiny
  replicas: 3
  available: 3
  updated: 3
  revision: 2
  stableRevision: 2
  version: 3
  disruptionsAllowed: 1
  message: null
  createdAt: 2027-01-10T03:02:08.329Z
  containers:
    - name: site-1
      id: b7ba540ae582dd8b
      image: tiny
      node: n1
      state: running
      address: 10.80.0.21
      restarts: 0
      epoch: 2
      labels: {}
      message: null
      createdAt: 2027-01-10T03:02:24.457Z
      blockers: []
      health: null
      restartInMs: null
      service: site
      waitsFor: null
      limits:
        memoryBytes:
          limit: 16777216
          from: container
        pids:
          limit: 2000
          from: cluster
        openFiles:
          limit: 1048576
          from: cluster
        logBytes:
          limit: 8388608
          from: cluster
      zone: null
      memoryKills: null
      diskUsedBytes: null
      exitCode: null
      sleep: null
      revision: 2
    - name: site-3
      id: cb769c82cafd9b1e
      image: tiny
      node: n1
      state: running
      address: 10.80.0.19
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2027-01-10T03:02:11.418Z
      blockers: []
      health: null
      restartInMs: null
      service: site
      waitsFor: null
      limits:
        memoryBytes:
          limit: 16777216
          from: container
        pids:
          limit: 2000
          from: cluster
        openFiles:
          limit: 1048576
          from: cluster
        logBytes:
          limit: 8388608
          from: cluster
      zone: null
      memoryKills: null
      diskUsedBytes: null
      exitCode: null
      sleep: null
      revision: 2
    - name: site-4
      id: dc047528b6415ffc
      image: tiny
      node: n2
      state: running
      address: 10.80.0.20
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2027-01-10T03:02:17.277Z
      blockers: []
      health: null
      restartInMs: null
      service: site
      waitsFor: null
      limits:
        memoryBytes:
          limit: 16777216
          from: container
        pids:
          limit: 2000
          from: cluster
        openFiles:
          limit: 1048576
          from: cluster
        logBytes:
          limit: 8388608
          from: cluster
      zone: null
      memoryKills: null
      diskUsedBytes: null
      exitCode: null
      sleep: null
      revision: 2
  revisions:
    - revision: 1
      at: 2027-01-10T03:02:08.329Z
      image: tiny
      imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
      state: replaced
      changes: []
      files: []
      failure: null
    - revision: 2
      at: 2027-01-10T03:02:11.341Z
      image: tiny
      imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
      state: current
      changes:
        - env
      files: []
      failure: null
  spec:
    name: site
    replicas: 3
    spread:
      - over: node
    update:
      batch: 1
      order: start-first
      monitor: 1s
      timeout: 2m
    disruption:
      maxUnavailable: 1
    container:
      image: tiny
      env:
        VERSION: two
      limits:
        memory: 16m
        cpus: "0.1"
        disk: 64m
      project: team
      stopGrace: 1s
project ls -o json:
  - name: default
    outbound: true
    isolated: false
    domains: null
    used:
      containers: 5
      memoryBytes: 0
      cpus: 0
      diskBytes: 0
      images: 0
      imageBytes: 0
      volumes: 0
      volumeBytes: 0
    limits:
      containers: null
      memoryBytes: null
      cpus: null
      diskBytes: null
      images: null
      imageBytes: null
      volumes: null
      volumeBytes: null
      callRate: 50
      openCalls: 256
      openStreams: 1024
      containerMemoryBytes: null
      containerPids: null
      containerDiskBytes: null
  - name: godwit-ingress
    outbound: true
    isolated: false
    domains: null
    used:
      containers: 1
      memoryBytes: 0
      cpus: 0
      diskBytes: 268435456
      images: 1
      imageBytes: 40960
      volumes: 1
      volumeBytes: 268435456
    limits:
      containers: null
      memoryBytes: null
      cpus: null
      diskBytes: null
      images: null
      imageBytes: null
      volumes: null
      volumeBytes: null
      callRate: 50
      openCalls: 256
      openStreams: 1024
      containerMemoryBytes: null
      containerPids: null
      containerDiskBytes: null
  - name: guests
    outbound: true
    isolated: true
    domains:
      - own.localhost
    used:
      containers: 2
      memoryBytes: 67108864
      cpus: 0
      diskBytes: 335544320
      images: 0
      imageBytes: 0
      volumes: 0
      volumeBytes: 0
    limits:
      containers: null
      memoryBytes: null
      cpus: null
      diskBytes: null
      images: null
      imageBytes: null
      volumes: null
      volumeBytes: null
      callRate: 50
      openCalls: 256
      openStreams: 1024
      containerMemoryBytes: 33554432
      containerPids: 50
      containerDiskBytes: 268435456
  - name: pages
    outbound: true
    isolated: false
    domains: null
    used:
      containers: 1
      memoryBytes: 0
      cpus: 0
      diskBytes: 268435456
      images: 1
      imageBytes: 2560
      volumes: 1
      volumeBytes: 268435456
    limits:
      containers: null
      memoryBytes: null
      cpus: null
      diskBytes: null
      images: null
      imageBytes: null
      volumes: null
      volumeBytes: null
      callRate: 50
      openCalls: 256
      openStreams: 1024
      containerMemoryBytes: null
      containerPids: null
      containerDiskBytes: null
  - name: shop
    outbound: true
    isolated: false
    domains: null
    used:
      containers: 2
      memoryBytes: 0
      cpus: 0
      diskBytes: 536870912
      images: 0
      imageBytes: 0
      volumes: 1
      volumeBytes: 536870912
    limits:
      containers: null
      memoryBytes: null
      cpus: null
      diskBytes: null
      images: null
      imageBytes: null
      volumes: null
      volumeBytes: null
      callRate: 50
      openCalls: 256
      openStreams: 1024
      containerMemoryBytes: null
      containerPids: null
      containerDiskBytes: null
  - name: team
    outbound: true
    isolated: false
    domains: null
    used:
      containers: 5
      memoryBytes: 117440512
      cpus: 0.9
      diskBytes: 402653184
      images: 1
      imageBytes: 48128
      volumes: 1
      volumeBytes: 67108864
    limits:
      containers: 20
      memoryBytes: 1073741824
      cpus: 4
      diskBytes: 10737418240
      images: null
      imageBytes: null
      volumes: null
      volumeBytes: null
      callRate: 50
      openCalls: 256
      openStreams: 1024
      containerMemoryBytes: null
      containerPids: null
      containerDiskBytes: null
placement -o json:
  strategy: pack
checkpoint ls -o json:
  - id: 63febec2011795cd
    container: pinned
    state: stored
    at: 2027-01-10T03:02:28.803Z
    source: n2
    keepers:
      - n1
      - n3
    reason: operator
    memoryBytes: 81920
    sizeBytes: 9683
    wholeBytes: 82064
    keptBytes: 9683
    base: null
    blackoutMs: 374.857
    error: null
  - id: d35b914ec001dddd
    container: guarded
    state: stored
    at: 2027-01-10T03:02:56.926Z
    source: n2
    keepers:
      - n1
      - n3
    reason: periodic
    memoryBytes: 86016
    sizeBytes: 3535
    wholeBytes: 86162
    keptBytes: 13199
    base: d504910b2cb5bedf
    blackoutMs: 407.616
    error: null
node ls -o json:
  - name: n1
    state: draining
    schedulable: false
    containers: 12
    cpus: 2
    memoryBytes: 8424155818
    load: 0
    lease: 3600000
    cpusReserved: 0.8
    memoryReservedBytes: 134217728
    fence: armed
    leaving: null
    address: 10.77.0.11
    kernel: 6.12.0
    criu: 4.2.1
    runc: 1.3.6+ds1-1
    godwit: 0.4.0
    diskBytes: 270553174016
    diskReservedBytes: 604252559
    labels:
      zone: a
      disk: ssd
    pressure: null
    standstills: 0
    stoodStillMs: 0
    lastStandstill: ""
    zone: null
    ownLabels: []
    exempt: false
    powerFault: null
  - name: n2
    state: ready
    schedulable: true
    containers: 4
    cpus: 2
    memoryBytes: 8424155818
    load: 0
    lease: 3600000
    cpusReserved: 0.1
    memoryReservedBytes: 16777216
    fence: armed
    leaving: null
    address: 10.77.0.12
    kernel: 6.12.0
    criu: 4.2.1
    runc: 1.3.6+ds1-1
    godwit: 0.4.0
    diskBytes: 270553174016
    diskReservedBytes: 67108864
    labels:
      zone: b
    pressure: null
    standstills: 0
    stoodStillMs: 0
    lastStandstill: ""
    zone: null
    ownLabels: []
    exempt: false
    powerFault: null
  - name: n3
    state: drained
    schedulable: false
    containers: 0
    cpus: 2
    memoryBytes: 8424155818
    load: 0
    lease: 3600000
    cpusReserved: 0
    memoryReservedBytes: 0
    fence: armed
    leaving: null
    address: 10.77.0.13
    kernel: 6.12.0
    criu: 4.2.1
    runc: 1.3.6+ds1-1
    godwit: 0.4.0
    diskBytes: 270553174016
    diskReservedBytes: 0
    labels: {}
    pressure: null
    standstills: 0
    stoodStillMs: 0
    lastStandstill: ""
    zone: null
    ownLabels: []
    exempt: false
    powerFault: null
balance status -o json:
  policy: recommend
  paused: null
  pausedAt: null
  idleBecause:
    - the policy is recommend
    - fewer than two nodes report and are not being drained
  imbalance: 0
  meanLoad: 0
  nodes:
    - node: n1
      load: 0
      cpu: 0
      memory: 0
      cpuPressure: null
      memoryPressure: null
      diskWaiting: null
      hotRounds: 0
      remark: is being drained
    - node: n2
      load: 0
      cpu: 0
      memory: 0
      cpuPressure: null
      memoryPressure: null
      diskWaiting: null
      hotRounds: 0
      remark: does not report
    - node: n3
      load: 0
      cpu: 0
      memory: 0
      cpuPressure: null
      memoryPressure: null
      diskWaiting: null
      hotRounds: 0
      remark: does not report
  advice: []
  advisedAt: null
  moves: []
  missesInARow: 0
  powerRemarks: []
  settings:
    threshold: 0.25
    roundMs: 5000
    holdRounds: 5
    smoothingMs: 10000
    settleMs: 10000
    coolDownMs: 600000
    parallel: 4
    parallelPerNode: 1
    blackoutBudgetMs: 1000
    expectedStayMs: 600000
    gainOverCost: 2
    misses: 10
    windows:
      - Mon-Fri 22:00-06:00
    policy: recommend
    freezeUntil: null
migrations -o json:
  - id: d3dadc379317e239
    container: front-1.pages
    from: n1
    to: n2
    mode: precopy
    state: running
    rounds: 0
    blackoutMs: 0
    totalMs: 0
    memoryBytes: 0
    sentBytes: 0
    reusedBytes: 0
    filesystemBytes: 0
    verified: false
    verifyMs: 0
    way: nats
    error: null
    errorCode: null
    predicted: null
    asleep: false
    containerId: 960125d9e3e6fde1
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2027-01-10T03:03:05.033Z
    endedAt: null
    phases:
      freezeMs: 0
      dumpMs: 0
      transferMs: 0
      restoreMs: 0
      resumeMs: 0
  - id: f355fb8ca851f1ea
    container: dozer
    from: n1
    to: n2
    mode: checkpoint
    state: running
    rounds: 0
    blackoutMs: 0
    totalMs: 0
    memoryBytes: 0
    sentBytes: 0
    reusedBytes: 0
    filesystemBytes: 0
    verified: false
    verifyMs: 0
    way: nats
    error: null
    errorCode: null
    predicted: null
    asleep: true
    containerId: 912c0d2151e9b5df
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2027-01-10T03:03:05.033Z
    endedAt: null
    phases:
      freezeMs: 0
      dumpMs: 0
      transferMs: 0
      restoreMs: 0
      resumeMs: 0
  - id: f69e08451fd58abd
    container: site-1
    from: n3
    to: n1
    mode: precopy
    state: finished
    rounds: 3
    blackoutMs: 684.168
    totalMs: 3282
    memoryBytes: 81920
    sentBytes: 11144
    reusedBytes: 0
    filesystemBytes: 37376
    verified: false
    verifyMs: 0
    way: direct
    error: null
    errorCode: null
    predicted:
      mode: precopy
      rounds: 2
      blackoutMs: 120.278
      totalMs: 858.259
      memoryBytes: 73728
      sentBytes: 2218
      filesystemBytes: 144
      processes: 1
      dirtyBytesPerSecond: 0
      copyBytesPerSecond: 200000000
      cpuPercent: 100
      refusal: null
    asleep: false
    containerId: b7ba540ae582dd8b
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2027-01-10T03:02:59.196Z
    endedAt: 2027-01-10T03:03:02.482Z
    phases:
      freezeMs: 51.057
      dumpMs: 208.418
      transferMs: 36.333
      restoreMs: 285.384
      resumeMs: 50.94
  - id: a7dc1b283a4ad44f
    container: moved
    from: n1
    to: n2
    mode: precopy
    state: finished
    rounds: 3
    blackoutMs: 516.952
    totalMs: 4439
    memoryBytes: 81920
    sentBytes: 11044
    reusedBytes: 0
    filesystemBytes: 37376
    verified: false
    verifyMs: 0
    way: direct
    error: null
    errorCode: null
    predicted:
      mode: precopy
      rounds: 2
      blackoutMs: 120.278
      totalMs: 858.869
      memoryBytes: 73728
      sentBytes: 2216
      filesystemBytes: 142
      processes: 1
      dirtyBytesPerSecond: 0
      copyBytesPerSecond: 75313915
      cpuPercent: 100
      refusal: null
    asleep: false
    containerId: 1e02c849ca8eb3f7
    reason: operator
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2027-01-10T03:02:31.857Z
    endedAt: 2027-01-10T03:02:36.310Z
    phases:
      freezeMs: 5.821
      dumpMs: 60.842
      transferMs: 25.385
      restoreMs: 321.534
      resumeMs: 27.084
image ls -o json:
  - name: godwit-ingress
    digest: sha256:91422929b17808fb46de07d1030669b0a59518e86630db53a05325fd8815bf3b
    sizeBytes: 40960
    layers: 1
    usedBy: 1
    importedAt: 2027-01-10T03:00:38.293Z
    project: godwit-ingress
  - name: pages/front
    digest: sha256:24f012690ef664007f5968a9a3b42e288bcb6e83688b2ea5029a5e5f67ef73b6
    sizeBytes: 33280
    layers: 2
    usedBy: 1
    importedAt: 2027-01-10T03:01:45.389Z
    project: pages
  - name: snapshot/db:tuesday
    digest: sha256:4020b6b0c665657142d0304873fed9e53a4c6d1180901bdfa5dd31a212c482f7
    sizeBytes: 78848
    layers: 2
    usedBy: 0
    importedAt: 2027-01-10T03:00:47.272Z
    project: team
  - name: tiny
    digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    sizeBytes: 30720
    layers: 1
    usedBy: 14
    importedAt: 2027-01-10T03:00:35.641Z
    project: null
failover -o json:
  failover: true
  leaseMs: 3600000
events -o json:
  - at: 2027-01-10T03:00:32.803Z
    sequence: 1
    kind: leader.elected
    subject: dev-1e8434
    message: epoch 1
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:32.803Z
    sequence: 1
    kind: limits.set
    subject: cluster
    message: "for containers without their own: 50% of the host's memory, 8192 processes, 1048576 open files, 16 MiB of output"
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:32.803Z
    sequence: 1
    kind: drain-on-shutdown.on
    subject: cluster
    message: within 300 s
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:32.803Z
    sequence: 1
    kind: lease.set
    subject: cluster
    message: 6 s
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:33.950Z
    sequence: 2
    kind: node.joined
    subject: n1
    message: 10.77.0.11
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:34.526Z
    sequence: 4
    kind: node.fence
    subject: n1
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:34.696Z
    sequence: 5
    kind: node.joined
    subject: n2
    message: 10.77.0.12
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:34.738Z
    sequence: 6
    kind: node.joined
    subject: n3
    message: 10.77.0.13
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:35.470Z
    sequence: 8
    kind: node.fence
    subject: n2
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:35.470Z
    sequence: 8
    kind: node.fence
    subject: n3
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:35.642Z
    sequence: 9
    kind: image.added
    subject: tiny
    message: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.688Z
    sequence: 11
    kind: access.set
    subject: token:ci
    message: operator:team
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.731Z
    sequence: 13
    kind: access.set
    subject: token:former
    message: viewer
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.759Z
    sequence: 15
    kind: access.removed
    subject: token:former
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.777Z
    sequence: 17
    kind: access.set
    subject: cert:anna
    message: viewer, operator:team
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.816Z
    sequence: 19
    kind: access.set
    subject: group:platform
    message: admin
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.845Z
    sequence: 21
    kind: limits.set
    subject: cluster
    message: "for containers without their own: 50% of the host's memory, 2000 processes, 1048576 open files, 8 MiB of output"
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.886Z
    sequence: 23
    kind: kept.set
    subject: cluster
    message: for 259200 s
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.930Z
    sequence: 25
    kind: node.labelled
    subject: n1
    message: zone=a disk=ssd
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.959Z
    sequence: 27
    kind: node.labelled
    subject: n2
    message: zone=b
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:35.992Z
    sequence: 29
    kind: project.set
    subject: team
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:36.026Z
    sequence: 31
    kind: placement.default
    subject: pack
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:36.058Z
    sequence: 33
    kind: drain-on-shutdown.on
    subject: cluster
    message: within 240 s
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:36.118Z
    sequence: 35
    kind: direct-moves.on
    subject: cluster
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:36.171Z
    sequence: 38
    kind: balance.set
    subject: balancer
    message: policy recommend
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:36.227Z
    sequence: 40
    kind: node.cordoned
    subject: n3
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:36.297Z
    sequence: 43
    kind: volume.created
    subject: godwit-ingress
    message: 256 MiB
    project: godwit-ingress
    by: root
    gap: null
  - at: 2027-01-10T03:00:36.524Z
    sequence: 44
    kind: volume.changed
    subject: godwit-ingress
    message: imported
    project: godwit-ingress
    by: root
    gap: null
  - at: 2027-01-10T03:00:36.541Z
    sequence: 46
    kind: volume.replica
    subject: godwit-ingress
    message: on n2
    project: godwit-ingress
    by: null
    gap: null
  - at: 2027-01-10T03:00:37.038Z
    sequence: 47
    kind: voters.set
    subject: cluster
    message: n1, n2, n3
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:00:38.293Z
    sequence: 49
    kind: image.added
    subject: godwit-ingress
    message: sha256:91422929b17808fb46de07d1030669b0a59518e86630db53a05325fd8815bf3b
    project: godwit-ingress
    by: root
    gap: null
  - at: 2027-01-10T03:00:38.325Z
    sequence: 50
    kind: container.created
    subject: godwit-ingress
    message: from godwit-ingress
    project: godwit-ingress
    by: root
    gap: null
  - at: 2027-01-10T03:00:38.325Z
    sequence: 50
    kind: container.placed
    subject: godwit-ingress
    message: on n1
    project: godwit-ingress
    by: null
    gap: null
  - at: 2027-01-10T03:00:39.088Z
    sequence: 53
    kind: container.running
    subject: godwit-ingress
    message: on n1
    project: godwit-ingress
    by: null
    gap: null
  - at: 2027-01-10T03:00:39.124Z
    sequence: 54
    kind: container.stop
    subject: godwit-ingress
    message: ""
    project: godwit-ingress
    by: root
    gap: null
  - at: 2027-01-10T03:00:39.278Z
    sequence: 56
    kind: container.exited
    subject: godwit-ingress
    message: "on n1 with code 143: stopped"
    project: godwit-ingress
    by: null
    gap: null
  - at: 2027-01-10T03:00:41.669Z
    sequence: 57
    kind: secret.set
    subject: password
    message: ""
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:00:41.702Z
    sequence: 59
    kind: config.set
    subject: motd
    message: ""
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:00:41.733Z
    sequence: 61
    kind: network.created
    subject: back
    message: 10.1.0.0/24
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:00:41.754Z
    sequence: 63
    kind: network.created
    subject: office
    message: 192.0.2.50-192.0.2.99
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:00:41.821Z
    sequence: 65
    kind: volume.created
    subject: data
    message: 64 MiB
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:00:41.973Z
    sequence: 67
    kind: container.created
    subject: db
    message: from tiny
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:00:41.973Z
    sequence: 67
    kind: container.placed
    subject: db
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:00:43.580Z
    sequence: 70
    kind: container.running
    subject: db
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:00:43.633Z
    sequence: 71
    kind: volume.replica
    subject: data
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:00:47.272Z
    sequence: 75
    kind: image.added
    subject: snapshot/db:tuesday
    message: sha256:4020b6b0c665657142d0304873fed9e53a4c6d1180901bdfa5dd31a212c482f7
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:01:07.532Z
    sequence: 81
    kind: backup.stored
    subject: db
    message: 36e54943018c
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:01:07.656Z
    sequence: 83
    kind: container.stop
    subject: db
    message: ""
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.051Z
    sequence: 85
    kind: container.exited
    subject: db
    message: "on n1 with code 137: stopped"
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:01:09.121Z
    sequence: 86
    kind: node.cordoned
    subject: n2
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.832Z
    sequence: 89
    kind: application.applied
    subject: shop
    message: version 1
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.840Z
    sequence: 90
    kind: network.created
    subject: inner.shop
    message: 10.78.0.0/24
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.873Z
    sequence: 91
    kind: config.set
    subject: greeting
    message: ""
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.894Z
    sequence: 92
    kind: volume.created
    subject: common.shop
    message: 512 MiB
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.907Z
    sequence: 93
    kind: job.created
    subject: migrate.shop
    message: tiny
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.907Z
    sequence: 93
    kind: job.created
    subject: nightly.shop
    message: tiny, at 0 3 * * *
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.946Z
    sequence: 94
    kind: service.created
    subject: writer.shop
    message: 1 × tiny
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:09.946Z
    sequence: 94
    kind: service.created
    subject: reader.shop
    message: 1 × tiny
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:10.028Z
    sequence: 95
    kind: job.started
    subject: migrate.shop
    message: run 1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:10.028Z
    sequence: 95
    kind: container.created
    subject: migrate-run1.shop
    message: for the job migrate.shop
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:10.291Z
    sequence: 97
    kind: container.created
    subject: reader-1.shop
    message: for the service reader.shop
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:10.291Z
    sequence: 97
    kind: container.placed
    subject: migrate-run1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:10.513Z
    sequence: 98
    kind: container.placed
    subject: reader-1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:14.140Z
    sequence: 100
    kind: container.running
    subject: reader-1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:15.310Z
    sequence: 101
    kind: container.running
    subject: migrate-run1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:16.883Z
    sequence: 102
    kind: container.exited
    subject: migrate-run1.shop
    message: on n1 with code 0
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:17.087Z
    sequence: 103
    kind: job.succeeded
    subject: migrate.shop
    message: run 1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:17.435Z
    sequence: 104
    kind: service.cleared
    subject: writer.shop
    message: revision 1 has waited for its dependencies, and starts
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:17.587Z
    sequence: 105
    kind: container.created
    subject: writer-1.shop
    message: for the service writer.shop
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:17.672Z
    sequence: 106
    kind: container.placed
    subject: writer-1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:18.238Z
    sequence: 108
    kind: container.removing
    subject: migrate-run1.shop
    message: ""
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:19.408Z
    sequence: 110
    kind: service.rolled-out
    subject: reader.shop
    message: revision 1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:19.558Z
    sequence: 111
    kind: container.removed
    subject: migrate-run1.shop
    message: ""
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:20.705Z
    sequence: 112
    kind: container.running
    subject: writer-1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:25.983Z
    sequence: 113
    kind: service.rolled-out
    subject: writer.shop
    message: revision 1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:26.048Z
    sequence: 114
    kind: node.uncordoned
    subject: n2
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:01:26.493Z
    sequence: 118
    kind: volume.replica
    subject: common.shop
    message: on n2
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:28.818Z
    sequence: 119
    kind: job.requested
    subject: nightly.shop
    message: run 1
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:28.848Z
    sequence: 121
    kind: job.started
    subject: nightly.shop
    message: run 1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:28.848Z
    sequence: 121
    kind: container.created
    subject: nightly-run1.shop
    message: for the job nightly.shop
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:28.886Z
    sequence: 122
    kind: container.placed
    subject: nightly-run1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:29.191Z
    sequence: 125
    kind: container.running
    subject: nightly-run1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:29.343Z
    sequence: 126
    kind: container.exited
    subject: nightly-run1.shop
    message: on n1 with code 0
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:29.357Z
    sequence: 127
    kind: job.succeeded
    subject: nightly.shop
    message: run 1
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:29.422Z
    sequence: 130
    kind: container.removing
    subject: nightly-run1.shop
    message: ""
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:29.437Z
    sequence: 131
    kind: job.suspended
    subject: nightly.shop
    message: ""
    project: shop
    by: root
    gap: null
  - at: 2027-01-10T03:01:29.528Z
    sequence: 134
    kind: container.removed
    subject: nightly-run1.shop
    message: ""
    project: shop
    by: null
    gap: null
  - at: 2027-01-10T03:01:43.875Z
    sequence: 137
    kind: node.cordoned
    subject: n2
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:01:45.392Z
    sequence: 142
    kind: image.added
    subject: pages/front
    message: sha256:24f012690ef664007f5968a9a3b42e288bcb6e83688b2ea5029a5e5f67ef73b6
    project: pages
    by: root
    gap: null
  - at: 2027-01-10T03:01:45.577Z
    sequence: 145
    kind: application.applied
    subject: pages
    message: version 1
    project: pages
    by: root
    gap: null
  - at: 2027-01-10T03:01:45.647Z
    sequence: 148
    kind: volume.created
    subject: content.pages
    message: 256 MiB
    project: pages
    by: root
    gap: null
  - at: 2027-01-10T03:01:46.219Z
    sequence: 149
    kind: volume.changed
    subject: content.pages
    message: imported
    project: pages
    by: root
    gap: null
  - at: 2027-01-10T03:01:46.390Z
    sequence: 154
    kind: application.applied
    subject: pages
    message: version 2
    project: pages
    by: root
    gap: null
  - at: 2027-01-10T03:01:46.406Z
    sequence: 155
    kind: service.created
    subject: front.pages
    message: 1 × pages/front
    project: pages
    by: root
    gap: null
  - at: 2027-01-10T03:01:46.438Z
    sequence: 157
    kind: container.created
    subject: front-1.pages
    message: for the service front.pages
    project: pages
    by: null
    gap: null
  - at: 2027-01-10T03:01:46.533Z
    sequence: 158
    kind: container.placed
    subject: front-1.pages
    message: on n1
    project: pages
    by: null
    gap: null
  - at: 2027-01-10T03:01:47.772Z
    sequence: 160
    kind: container.running
    subject: front-1.pages
    message: on n1
    project: pages
    by: null
    gap: null
  - at: 2027-01-10T03:01:52.884Z
    sequence: 161
    kind: service.rolled-out
    subject: front.pages
    message: revision 1
    project: pages
    by: null
    gap: null
  - at: 2027-01-10T03:01:52.920Z
    sequence: 162
    kind: node.uncordoned
    subject: n2
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:01:53.395Z
    sequence: 167
    kind: application.applied
    subject: pages
    message: version 3
    project: pages
    by: root
    gap: null
  - at: 2027-01-10T03:01:53.430Z
    sequence: 168
    kind: volume.replica
    subject: content.pages
    message: on n2
    project: pages
    by: null
    gap: null
  - at: 2027-01-10T03:01:57.393Z
    sequence: 176
    kind: project.set
    subject: guests
    message: isolated, by default with 32 MiB of memory, 50 processes and 256 MiB of disk
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:01:57.444Z
    sequence: 178
    kind: project.set
    subject: guests
    message: isolated, by default with 32 MiB of memory, 50 processes and 256 MiB of disk
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:01:57.502Z
    sequence: 180
    kind: network.shared
    subject: back
    message: with guests
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:01:57.570Z
    sequence: 182
    kind: protection.set
    subject: guests
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:01:57.792Z
    sequence: 184
    kind: secret.set
    subject: pair
    message: ""
    project: guests
    by: root
    gap: null
  - at: 2027-01-10T03:01:57.850Z
    sequence: 186
    kind: container.created
    subject: walled
    message: from tiny
    project: guests
    by: root
    gap: null
  - at: 2027-01-10T03:01:57.850Z
    sequence: 186
    kind: container.placed
    subject: walled
    message: on n1
    project: guests
    by: null
    gap: null
  - at: 2027-01-10T03:01:59.400Z
    sequence: 189
    kind: container.running
    subject: walled
    message: on n1
    project: guests
    by: null
    gap: null
  - at: 2027-01-10T03:01:59.574Z
    sequence: 190
    kind: container.stop
    subject: walled
    message: ""
    project: guests
    by: root
    gap: null
  - at: 2027-01-10T03:02:00.942Z
    sequence: 192
    kind: container.exited
    subject: walled
    message: "on n1 with code 137: stopped"
    project: guests
    by: null
    gap: null
  - at: 2027-01-10T03:02:01.016Z
    sequence: 193
    kind: container.created
    subject: dozer
    message: from tiny
    project: guests
    by: root
    gap: null
  - at: 2027-01-10T03:02:01.016Z
    sequence: 193
    kind: container.placed
    subject: dozer
    message: on n1
    project: guests
    by: null
    gap: null
  - at: 2027-01-10T03:02:02.307Z
    sequence: 196
    kind: container.running
    subject: dozer
    message: on n1
    project: guests
    by: null
    gap: null
  - at: 2027-01-10T03:02:02.334Z
    sequence: 197
    kind: container.sleep
    subject: dozer
    message: ""
    project: guests
    by: root
    gap: null
  - at: 2027-01-10T03:02:02.928Z
    sequence: 199
    kind: container.asleep
    subject: dozer
    message: "on n1, on request: 72 KiB of memory in 132.2 KiB"
    project: guests
    by: null
    gap: null
  - at: 2027-01-10T03:02:02.953Z
    sequence: 200
    kind: node.uncordoned
    subject: n3
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:02:02.972Z
    sequence: 202
    kind: container.created
    subject: web
    message: from tiny
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:02:02.972Z
    sequence: 202
    kind: container.placed
    subject: web
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:03.311Z
    sequence: 205
    kind: container.running
    subject: web
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:03.344Z
    sequence: 206
    kind: container.created
    subject: files
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:03.344Z
    sequence: 206
    kind: container.placed
    subject: files
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:03.554Z
    sequence: 209
    kind: container.running
    subject: files
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:03.581Z
    sequence: 210
    kind: container.created
    subject: pinned
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:03.581Z
    sequence: 210
    kind: container.placed
    subject: pinned
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:03.774Z
    sequence: 213
    kind: container.running
    subject: pinned
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:03.794Z
    sequence: 214
    kind: container.created
    subject: moved
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:03.794Z
    sequence: 214
    kind: container.placed
    subject: moved
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:03.970Z
    sequence: 217
    kind: container.running
    subject: moved
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:04.000Z
    sequence: 218
    kind: container.created
    subject: gone
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:04.000Z
    sequence: 218
    kind: container.placed
    subject: gone
    message: on n3
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:04.389Z
    sequence: 221
    kind: container.running
    subject: gone
    message: on n3
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:04.420Z
    sequence: 222
    kind: container.created
    subject: sleeper
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:04.420Z
    sequence: 222
    kind: container.placed
    subject: sleeper
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:04.587Z
    sequence: 225
    kind: container.running
    subject: sleeper
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:04.610Z
    sequence: 226
    kind: container.sleep
    subject: sleeper
    message: ""
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:04.980Z
    sequence: 228
    kind: container.asleep
    subject: sleeper
    message: "on n1, on request: 72 KiB of memory in 134.2 KiB"
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:06.561Z
    sequence: 229
    kind: container.stop
    subject: files
    message: ""
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:07.763Z
    sequence: 231
    kind: container.exited
    subject: files
    message: "on n1 with code 137: stopped"
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:07.821Z
    sequence: 232
    kind: container.removing
    subject: gone
    message: ""
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:08.100Z
    sequence: 234
    kind: container.removed
    subject: gone
    message: ""
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:08.329Z
    sequence: 235
    kind: service.created
    subject: site
    message: 2 × tiny
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:02:08.350Z
    sequence: 237
    kind: container.created
    subject: site-1
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:08.350Z
    sequence: 237
    kind: container.created
    subject: site-2
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:08.403Z
    sequence: 238
    kind: container.placed
    subject: site-1
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:08.403Z
    sequence: 238
    kind: container.placed
    subject: site-2
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:09.705Z
    sequence: 241
    kind: container.running
    subject: site-2
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:10.019Z
    sequence: 242
    kind: container.running
    subject: site-1
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:11.172Z
    sequence: 243
    kind: service.rolled-out
    subject: site
    message: revision 1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:11.341Z
    sequence: 244
    kind: service.changed
    subject: site
    message: 2 × tiny
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:02:11.418Z
    sequence: 246
    kind: container.created
    subject: site-3
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:11.451Z
    sequence: 247
    kind: container.placed
    subject: site-3
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:12.915Z
    sequence: 249
    kind: container.running
    subject: site-3
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:13.919Z
    sequence: 250
    kind: container.retired
    subject: site-1
    message: by its service site
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:17.225Z
    sequence: 251
    kind: container.exited
    subject: site-1
    message: "on n1 with code 137: stopped"
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:17.263Z
    sequence: 252
    kind: container.removing
    subject: site-1
    message: ""
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:17.277Z
    sequence: 253
    kind: container.created
    subject: site-4
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:17.315Z
    sequence: 254
    kind: container.placed
    subject: site-4
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:17.813Z
    sequence: 256
    kind: container.removed
    subject: site-1
    message: ""
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:18.686Z
    sequence: 257
    kind: container.running
    subject: site-4
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:19.745Z
    sequence: 258
    kind: container.retired
    subject: site-2
    message: by its service site
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:23.318Z
    sequence: 259
    kind: container.exited
    subject: site-2
    message: "on n2 with code 137: stopped"
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:23.774Z
    sequence: 260
    kind: container.removing
    subject: site-2
    message: ""
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:24.190Z
    sequence: 261
    kind: container.removed
    subject: site-2
    message: ""
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:24.263Z
    sequence: 262
    kind: service.rolled-out
    subject: site
    message: revision 2
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:24.354Z
    sequence: 263
    kind: service.scaled
    subject: site
    message: from 2 to 3
    project: team
    by: root
    gap: null
  - at: 2027-01-10T03:02:24.457Z
    sequence: 265
    kind: container.created
    subject: site-1
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:24.546Z
    sequence: 266
    kind: container.placed
    subject: site-1
    message: on n3
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:26.494Z
    sequence: 268
    kind: container.running
    subject: site-1
    message: on n3
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:02:26.667Z
    sequence: 269
    kind: container.created
    subject: guarded
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:26.667Z
    sequence: 269
    kind: container.placed
    subject: guarded
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:28.749Z
    sequence: 272
    kind: container.running
    subject: guarded
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:28.803Z
    sequence: 273
    kind: checkpoint.started
    subject: pinned
    message: 63febec2011795cd, to be kept on n1 and n3
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:31.532Z
    sequence: 275
    kind: checkpoint.stored
    subject: pinned
    message: "63febec2011795cd on n1 and n3: 9.5 KiB of 80.1 KiB sent, blackout 375 ms"
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:31.857Z
    sequence: 276
    kind: migration.started
    subject: moved
    message: a7dc1b283a4ad44f n1 → n2 (operator)
    project: default
    by: root
    gap: null
  - at: 2027-01-10T03:02:35.835Z
    sequence: 278
    kind: migration.switched
    subject: moved
    message: "a7dc1b283a4ad44f: now belongs to n2"
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:35.966Z
    sequence: 279
    kind: container.running
    subject: moved
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:36.310Z
    sequence: 280
    kind: migration.finished
    subject: moved
    message: "a7dc1b283a4ad44f n1 → n2: blackout 517 ms of 4439 ms"
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:44.092Z
    sequence: 282
    kind: checkpoint.stored
    subject: guarded
    message: "d504910b2cb5bedf on n1 and n3: 9.4 KiB of 80.1 KiB sent, blackout 454 ms"
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:58.481Z
    sequence: 286
    kind: checkpoint.stored
    subject: guarded
    message: "d35b914ec001dddd on n1 and n3: 3.5 KiB of 84.1 KiB sent, blackout 408 ms"
    project: default
    by: null
    gap: null
  - at: 2027-01-10T03:02:59.140Z
    sequence: 288
    kind: drain.started
    subject: n3
    message: '"godwit node return n3" moves its containers back'
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:02:59.196Z
    sequence: 289
    kind: migration.started
    subject: site-1
    message: f69e08451fd58abd n3 → n1 (drain)
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:03:01.937Z
    sequence: 290
    kind: migration.switched
    subject: site-1
    message: "f69e08451fd58abd: now belongs to n1"
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:03:02.170Z
    sequence: 291
    kind: container.running
    subject: site-1
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:03:02.482Z
    sequence: 292
    kind: migration.finished
    subject: site-1
    message: "f69e08451fd58abd n3 → n1: blackout 684 ms of 3282 ms"
    project: team
    by: null
    gap: null
  - at: 2027-01-10T03:03:02.494Z
    sequence: 293
    kind: drain.ended
    subject: n3
    message: drained
    project: null
    by: null
    gap: null
  - at: 2027-01-10T03:03:05.015Z
    sequence: 296
    kind: drain.started
    subject: n1
    message: ""
    project: null
    by: root
    gap: null
  - at: 2027-01-10T03:03:05.033Z
    sequence: 297
    kind: migration.started
    subject: dozer
    message: f355fb8ca851f1ea n1 → n2 (drain)
    project: guests
    by: null
    gap: null
  - at: 2027-01-10T03:03:05.033Z
    sequence: 297
    kind: migration.started
    subject: front-1.pages
    message: d3dadc379317e239 n1 → n2 (drain)
    project: pages
    by: null
    gap: null
  - sequence: 299
    kind: leader.elected
    subject: compat
    message: epoch 2
    project: null
    by: null
    gap: null
limits ls -o json:
  memoryBytes: null
  memoryPercent: 50
  pids: 2000
  openFiles: 1048576
  logBytes: 8388608
volume ls -o json:
  - name: common.shop
    id: 8b1bbc9da1212215
    project: shop
    node: n1
    container: reader-1.shop,writer-1.shop
    sizeBytes: 536870912
    usedBytes: null
    copies: 2
    movingTo: null
    replica:
      node: n2
      copiedAt: null
    snapshots: []
    importing: false
    createdAt: 2027-01-10T03:01:09.894Z
    fault: the agent of n1 is not connected to NATS; try again, or see 'godwit node ls'
    fileSystem: xfs
  - name: content.pages
    id: 36125df0fc05ef43
    project: pages
    node: n1
    container: front-1.pages
    sizeBytes: 268435456
    usedBytes: null
    copies: 2
    movingTo: null
    replica:
      node: n2
      copiedAt: null
    snapshots: []
    importing: false
    createdAt: 2027-01-10T03:01:45.647Z
    fault: the agent of n1 is not connected to NATS; try again, or see 'godwit node ls'
    fileSystem: xfs
  - name: data
    id: 13c1ffcda18b43b4
    project: team
    node: n1
    container: db
    sizeBytes: 67108864
    usedBytes: null
    copies: 2
    movingTo: null
    replica:
      node: n2
      copiedAt: null
    snapshots: []
    importing: false
    createdAt: 2027-01-10T03:00:41.821Z
    fault: the agent of n1 is not connected to NATS; try again, or see 'godwit node ls'
    fileSystem: btrfs
  - name: godwit-ingress
    id: 47e16b62809cd10f
    project: godwit-ingress
    node: n1
    container: godwit-ingress
    sizeBytes: 268435456
    usedBytes: null
    copies: 2
    movingTo: null
    replica:
      node: n2
      copiedAt: null
    snapshots: []
    importing: false
    createdAt: 2027-01-10T03:00:36.297Z
    fault: the agent of n1 is not connected to NATS; try again, or see 'godwit node ls'
    fileSystem: xfs
network ls -o json:
  - name: back
    kind: private
    project: team
    sharedWith:
      - guests
    range: 10.1.0.0/24
    range6: fd00:1::/64
    external: null
    containers:
      - name: db
        address: 10.1.0.5
        address6: fd00:1::5
    createdAt: 2027-01-10T03:00:41.733Z
  - name: inner.shop
    kind: private
    project: shop
    sharedWith: []
    range: 10.78.0.0/24
    range6: null
    external: null
    containers:
      - name: reader-1.shop
        address: 10.78.0.1
        address6: null
    createdAt: 2027-01-10T03:01:09.840Z
  - name: office
    kind: lan
    project: null
    sharedWith: []
    range: 192.0.2.50-192.0.2.99
    range6: null
    external: eth0
    containers:
      - name: db
        address: 192.0.2.50
        address6: null
    createdAt: 2027-01-10T03:00:41.754Z
network inspect back -o json:
  name: back
  kind: private
  project: team
  sharedWith:
    - guests
  range: 10.1.0.0/24
  range6: fd00:1::/64
  external: null
  containers:
    - name: db
      address: 10.1.0.5
      address6: fd00:1::5
  createdAt: 2027-01-10T03:00:41.733Z
network show -o json:
  isolation: true
  encryption: false
  entry: null
snapshot ls -o json:
  - container: db
    name: tuesday
    takenAt: 2027-01-10T03:00:47.272Z
backup ls -o json:
  - id: 36e54943018c
    container: db
    bytes: 95744
    scheduled: false
    identity: a90af2e91c796c0b.1+13c1ffcda18b43b4.0.0
    damage: ""
    volumes:
      - data
    project: team
    sharedVolumes: []
    takenAt: 2027-01-10T03:00:54.867Z
    verifiedAt: null
secret ls -o json:
  - name: pair
    project: guests
    sizeBytes: 628
    version: 1
    setAt: 2027-01-10T03:01:57.792Z
  - name: password
    project: team
    sizeBytes: 20
    version: 1
    setAt: 2027-01-10T03:00:41.669Z
config ls -o json:
  - name: greeting
    project: shop
    sizeBytes: 5
    version: 1
    setAt: 2027-01-10T03:01:09.873Z
  - name: motd
    project: team
    sizeBytes: 16
    version: 1
    setAt: 2027-01-10T03:00:41.702Z
token ls -o json:
  - name: token:ci
    roles:
      - operator:team
    expiresAt: 2027-04-10T03:00:35.687Z
access ls -o json:
  - name: cert:anna
    roles:
      - viewer
      - operator:team
    expiresAt: null
  - name: group:platform
    roles:
      - admin
    expiresAt: null
  - name: token:ci
    roles:
      - operator:team
    expiresAt: 2027-04-10T03:00:35.687Z
audit -o json:
  - number: 1
    at: 2027-01-10T03:00:35.417Z
    endedAt: 2027-01-10T03:00:35.648Z
    who: root
    from: socket
    call: importImage
    about: name=tiny format=auto config={entrypoint=(hidden)}
    result: ok
    error: ""
    id: f86f7f9f8b629e02
    previousHash: ""
    hash: 19e91ea57373dd61da9e6b08cc55fa5cca7f805040e189a19c0b6ed3dde4dc16
  - number: 2
    at: 2027-01-10T03:00:35.688Z
    endedAt: 2027-01-10T03:00:35.696Z
    who: root
    from: socket
    call: createToken
    about: name=ci grants={role=operator project=team} validSeconds=7776000
    result: ok
    error: ""
    id: 1a6b0cc243af9dd1
    previousHash: 19e91ea57373dd61da9e6b08cc55fa5cca7f805040e189a19c0b6ed3dde4dc16
    hash: 6dcea13a06106ad6e7ce5f5b3685d571da27d0c109fb1ce9379975f7e4fc8cb6
  - number: 3
    at: 2027-01-10T03:00:35.731Z
    endedAt: 2027-01-10T03:00:35.734Z
    who: root
    from: socket
    call: createToken
    about: name=former grants={role=viewer} validSeconds=7776000
    result: ok
    error: ""
    id: 01b7cdb3e22e005a
    previousHash: 6dcea13a06106ad6e7ce5f5b3685d571da27d0c109fb1ce9379975f7e4fc8cb6
    hash: e7c0008917e3e5b3ec5681ce1bcd90ad59afdf93ea17e4a28776255ae71150cc
  - number: 4
    at: 2027-01-10T03:00:35.759Z
    endedAt: 2027-01-10T03:00:35.761Z
    who: root
    from: socket
    call: removeAccess
    about: subject=token:former
    result: ok
    error: ""
    id: b8f4e7a2c72bad94
    previousHash: e7c0008917e3e5b3ec5681ce1bcd90ad59afdf93ea17e4a28776255ae71150cc
    hash: 67b622e2c342a007b79ba94ae73f98506542fe5d45dcbd9f4dfb3317c86a0ac9
  - number: 5
    at: 2027-01-10T03:00:35.777Z
    endedAt: 2027-01-10T03:00:35.779Z
    who: root
    from: socket
    call: setAccess
    about: subject=cert:anna grants={role=viewer} grants={role=operator project=team}
    result: ok
    error: ""
    id: bd87d9e2a234f2c4
    previousHash: 67b622e2c342a007b79ba94ae73f98506542fe5d45dcbd9f4dfb3317c86a0ac9
    hash: 2fff2ae2d077a28b25669588d6c93df963923d77e174ebcaac5cc8b6134d2446
  - number: 6
    at: 2027-01-10T03:00:35.816Z
    endedAt: 2027-01-10T03:00:35.819Z
    who: root
    from: socket
    call: setAccess
    about: subject=group:platform grants={role=admin}
    result: ok
    error: ""
    id: ba52da74986d1d2a
    previousHash: 2fff2ae2d077a28b25669588d6c93df963923d77e174ebcaac5cc8b6134d2446
    hash: 5f3c7ecd4331ea02278ac24675779fa7566f131876fe86ce0b556ce8d2a7f395
  - number: 7
    at: 2027-01-10T03:00:35.845Z
    endedAt: 2027-01-10T03:00:35.846Z
    who: root
    from: socket
    call: setDefaultLimits
    about: pids=2000 logBytes=8388608 recommended=false
    result: ok
    error: ""
    id: fd09a5dca57545a4
    previousHash: 5f3c7ecd4331ea02278ac24675779fa7566f131876fe86ce0b556ce8d2a7f395
    hash: a9a8b01dd19354ef3fb27c805da382abca622c907afebf633ea781f1d38698c4
  - number: 8
    at: 2027-01-10T03:00:35.886Z
    endedAt: 2027-01-10T03:00:35.890Z
    who: root
    from: socket
    call: setKeep
    about: seconds=259200
    result: ok
    error: ""
    id: 270d14fbf9949146
    previousHash: a9a8b01dd19354ef3fb27c805da382abca622c907afebf633ea781f1d38698c4
    hash: a932bbb332819d8ce9859f66749dacab32757b30847a395d94e7b11170fa17d0
  - number: 9
    at: 2027-01-10T03:00:35.930Z
    endedAt: 2027-01-10T03:00:35.937Z
    who: root
    from: socket
    call: setNodeLabels
    about: node=n1 set={zone=a disk=ssd}
    result: ok
    error: ""
    id: 31d3e993cc7c39ab
    previousHash: a932bbb332819d8ce9859f66749dacab32757b30847a395d94e7b11170fa17d0
    hash: 39a931bc4b6655ddf171f52144dca400804d1f77ccdeb2ac0d86c03a1851bed6
  - number: 10
    at: 2027-01-10T03:00:35.959Z
    endedAt: 2027-01-10T03:00:35.963Z
    who: root
    from: socket
    call: setNodeLabels
    about: node=n2 set={zone=b}
    result: ok
    error: ""
    id: e6541b9dd7c57cb9
    previousHash: 39a931bc4b6655ddf171f52144dca400804d1f77ccdeb2ac0d86c03a1851bed6
    hash: b68bdad044d5fb2a24198b61e318ac3193ea9c8c0a389d62ef1ed378dae162f7
  - number: 11
    at: 2027-01-10T03:00:35.992Z
    endedAt: 2027-01-10T03:00:36.007Z
    who: root
    from: socket
    call: setProject
    about: name=team memoryBytes=1073741824 cpuMillis=4000 containers=20 diskBytes=10737418240
    result: ok
    error: ""
    id: db1849176cf5a99b
    previousHash: b68bdad044d5fb2a24198b61e318ac3193ea9c8c0a389d62ef1ed378dae162f7
    hash: d5f4f2ba1282c4a48285103d7f197939e215050a418cba3594fe1d2bbd6f2ef0
  - number: 12
    at: 2027-01-10T03:00:36.026Z
    endedAt: 2027-01-10T03:00:36.028Z
    who: root
    from: socket
    call: setPlacementDefault
    about: strategy=PLACEMENT_STRATEGY_PACK
    result: ok
    error: ""
    id: 482541cfff2ecfad
    previousHash: d5f4f2ba1282c4a48285103d7f197939e215050a418cba3594fe1d2bbd6f2ef0
    hash: 2e800cb701e4af27625e08e4eae7b4131d3c179d8c33fd54ec5bd18d4ac34007
  - number: 13
    at: 2027-01-10T03:00:36.058Z
    endedAt: 2027-01-10T03:00:36.064Z
    who: root
    from: socket
    call: setShutdownDrain
    about: enabled=true deadlineSeconds=240
    result: ok
    error: ""
    id: 63673db7299b38d5
    previousHash: 2e800cb701e4af27625e08e4eae7b4131d3c179d8c33fd54ec5bd18d4ac34007
    hash: fb2b2ff7c469ffd62509c78b333e79d242fb3b9c04b5d7b327416dc2f1ebe6ec
  - number: 14
    at: 2027-01-10T03:00:36.118Z
    endedAt: 2027-01-10T03:00:36.123Z
    who: root
    from: socket
    call: setDirectMoves
    about: enabled=true
    result: ok
    error: ""
    id: df55aa021035943f
    previousHash: fb2b2ff7c469ffd62509c78b333e79d242fb3b9c04b5d7b327416dc2f1ebe6ec
    hash: 945efcdb8879205010783f5191911698119bc72556b5ebeed906bf526cd612aa
  - number: 15
    at: 2027-01-10T03:00:36.154Z
    endedAt: 2027-01-10T03:00:36.177Z
    who: root
    from: socket
    call: setBalance
    about: settings={policy=BALANCE_POLICY_RECOMMEND threshold=0.25 windows="Mon-Fri 22:00-06:00"} fields=[policy threshold windows]
    result: ok
    error: ""
    id: 0f926dbc61c87917
    previousHash: 945efcdb8879205010783f5191911698119bc72556b5ebeed906bf526cd612aa
    hash: 815c00a6bd8031dc580378aa1b8dbad7f716b9f4d138923bdd62b2333da44c24
  - number: 16
    at: 2027-01-10T03:00:36.227Z
    endedAt: 2027-01-10T03:00:36.231Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n3 schedulable=false
    result: ok
    error: ""
    id: 36940ccc264a0e0c
    previousHash: 815c00a6bd8031dc580378aa1b8dbad7f716b9f4d138923bdd62b2333da44c24
    hash: 33691c17afeff47f13994db3e09e8645f608ad517dbe7db65081a9c74ce1e21b
  - number: 17
    at: 2027-01-10T03:00:36.293Z
    endedAt: 2027-01-10T03:00:36.533Z
    who: root
    from: socket
    call: importVolume
    about: name=godwit-ingress project=godwit-ingress sizeBytes=268435456 copies=2 node=n1
    result: ok
    error: ""
    id: 4ad5a1d559800fe3
    previousHash: 33691c17afeff47f13994db3e09e8645f608ad517dbe7db65081a9c74ce1e21b
    hash: 549336a547c09d1bc4a30d703fc8e9cf49b2a1a73a383ba6874503c706e8175e
  - number: 18
    at: 2027-01-10T03:00:38.231Z
    endedAt: 2027-01-10T03:00:38.367Z
    who: root
    from: socket
    call: startIngress
    about: acmeUrl=""
    result: ok
    error: ""
    id: 9168b20b53ce1e62
    previousHash: 549336a547c09d1bc4a30d703fc8e9cf49b2a1a73a383ba6874503c706e8175e
    hash: be3632e37360d75ec6cc544490b348ba55840b81ffdeeaa5180c2a022f8698de
  - number: 19
    at: 2027-01-10T03:00:39.124Z
    endedAt: 2027-01-10T03:00:39.135Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=7f4a343d51aaa7f7 (godwit-ingress) action=stop
    result: ok
    error: ""
    id: 43641a375a0a448a
    previousHash: be3632e37360d75ec6cc544490b348ba55840b81ffdeeaa5180c2a022f8698de
    hash: 786c6e8cc88c24329e7d15e564a2b13f92688c6a4328922652900311f976de8a
  - number: 20
    at: 2027-01-10T03:00:41.669Z
    endedAt: 2027-01-10T03:00:41.676Z
    who: root
    from: socket
    call: setSecret
    about: project=team name=password value=(hidden)
    result: ok
    error: ""
    id: 67f1c7e9d18c6af5
    previousHash: 786c6e8cc88c24329e7d15e564a2b13f92688c6a4328922652900311f976de8a
    hash: dca9d2f25ba599e2fdbed03113595ceb011fa7fc4f09402f1fa054f7c0c413d2
  - number: 21
    at: 2027-01-10T03:00:41.702Z
    endedAt: 2027-01-10T03:00:41.704Z
    who: root
    from: socket
    call: setSecret
    about: project=team name=motd config=true value=(hidden)
    result: ok
    error: ""
    id: 9403ab4166c98795
    previousHash: dca9d2f25ba599e2fdbed03113595ceb011fa7fc4f09402f1fa054f7c0c413d2
    hash: 3dc904a238546ced5b2a7916740a005c44c09f9d0a706ae8d6d7a4e34c2ed942
  - number: 22
    at: 2027-01-10T03:00:41.733Z
    endedAt: 2027-01-10T03:00:41.737Z
    who: root
    from: socket
    call: createNetwork
    about: name=back project=team range=10.1.0.0/24 range6=fd00:1::/64 routed=false number=0 next=0 createdAtMs=0
    result: ok
    error: ""
    id: 3c59ba778ed8e971
    previousHash: 3dc904a238546ced5b2a7916740a005c44c09f9d0a706ae8d6d7a4e34c2ed942
    hash: 21abb2338c1f78ec56c288c5b1ee1b2fcc8ef55fc19aaaecd1f1d00523bda440
  - number: 23
    at: 2027-01-10T03:00:41.754Z
    endedAt: 2027-01-10T03:00:41.758Z
    who: root
    from: socket
    call: createNetwork
    about: name=office range=192.0.2.50-192.0.2.99 external=eth0 routed=false number=0 next=0 createdAtMs=0
    result: ok
    error: ""
    id: ca21090edd2472de
    previousHash: 21abb2338c1f78ec56c288c5b1ee1b2fcc8ef55fc19aaaecd1f1d00523bda440
    hash: 9aac5e848fab9f5db63a3d55ccdc4a6bf39e29ee268a8effa1b1ab677b3c53f5
  - number: 24
    at: 2027-01-10T03:00:41.821Z
    endedAt: 2027-01-10T03:00:41.940Z
    who: root
    from: socket
    call: createVolume
    about: name=data project=team sizeBytes=67108864 copies=2 node=n1
    result: ok
    error: ""
    id: 98531e9548f7aa00
    previousHash: 9aac5e848fab9f5db63a3d55ccdc4a6bf39e29ee268a8effa1b1ab677b3c53f5
    hash: 9cb62ae2fb4d3a697ff6cd27df6bc463a07349707d6797333d1b4229d59a8f0e
  - number: 25
    at: 2027-01-10T03:00:41.973Z
    endedAt: 2027-01-10T03:00:41.980Z
    who: root
    from: socket
    call: run
    about: name=db image=tiny limits={memoryBytes=33554432 cpuMillis=100 diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 hostname=database sandbox={tmpfs={path=/tmp sizeBytes=1048576} capDrop=MKNOD} volumes={name=data path=/volume} networking={networks={network=back address=10.1.0.5} lan={network=office} allow={from=project:default port=5432}} secrets={name=password} secrets={name=motd config=true path=/etc/motd} project=team preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 5cd696a40b8ccd85
    previousHash: 9cb62ae2fb4d3a697ff6cd27df6bc463a07349707d6797333d1b4229d59a8f0e
    hash: d6d40789c599352d98ac394cc4c7d01770c03428915de8b649a742e9342744a1
  - number: 26
    at: 2027-01-10T03:00:46.585Z
    endedAt: 2027-01-10T03:00:46.600Z
    who: root
    from: socket
    call: createVolumeSnapshot
    about: name=data snapshot=monday
    result: ok
    error: ""
    id: a0075981d7e732f1
    previousHash: d6d40789c599352d98ac394cc4c7d01770c03428915de8b649a742e9342744a1
    hash: 86bb0e9f199f3922c03ae185775704684993c9025f79caee3fc5fc2ef3cbbfe3
  - number: 27
    at: 2027-01-10T03:00:46.642Z
    endedAt: 2027-01-10T03:00:47.280Z
    who: root
    from: socket
    call: createSnapshot
    about: container=db name=tuesday
    result: ok
    error: ""
    id: 64c626d312a76c8a
    previousHash: 86bb0e9f199f3922c03ae185775704684993c9025f79caee3fc5fc2ef3cbbfe3
    hash: b209ec0902823a90c5d864196c3dbb06ad98013b71840c85378567641d1935a1
  - number: 28
    at: 2027-01-10T03:00:48.077Z
    endedAt: 2027-01-10T03:00:50.551Z
    who: root
    from: socket
    call: initBackups
    about: ""
    result: ok
    error: ""
    id: 26570ada289b5865
    previousHash: b209ec0902823a90c5d864196c3dbb06ad98013b71840c85378567641d1935a1
    hash: 48009af1cd2775c4955a57aee7b69f1d7fc206442a4a04f963108eeea77abeab
  - number: 29
    at: 2027-01-10T03:00:50.583Z
    endedAt: 2027-01-10T03:01:07.576Z
    who: root
    from: socket
    call: createBackup
    about: container=db
    result: ok
    error: ""
    id: b8b9b0c6fb846a09
    previousHash: 48009af1cd2775c4955a57aee7b69f1d7fc206442a4a04f963108eeea77abeab
    hash: 4c4ef7f1535c07e693fc7aae9299fa0a47a211e4816c6b1aa26f20665af663f2
  - number: 30
    at: 2027-01-10T03:01:07.656Z
    endedAt: 2027-01-10T03:01:07.672Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=a90af2e91c796c0b (db) action=stop
    result: ok
    error: ""
    id: da07898605dc2d17
    previousHash: 4c4ef7f1535c07e693fc7aae9299fa0a47a211e4816c6b1aa26f20665af663f2
    hash: 21f941b974864031284353cf249d32156ffacfd58e01b421441d6cc5cb43281c
  - number: 31
    at: 2027-01-10T03:01:09.121Z
    endedAt: 2027-01-10T03:01:09.145Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n2 schedulable=false
    result: ok
    error: ""
    id: 5dbadfd2cf997caf
    previousHash: 21f941b974864031284353cf249d32156ffacfd58e01b421441d6cc5cb43281c
    hash: b1d42709f131ae54f9c0d9dce2b7aac448e54b20a895b14c538066b2a42eb1a8
  - number: 32
    at: 2027-01-10T03:01:09.796Z
    endedAt: 2027-01-10T03:01:10.089Z
    who: root
    from: socket
    call: applyApplication
    about: application={name=shop services={name=writer replicas=1 template={image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 volumes={name=common path=/volume shared=true} networking={aliases=store} secrets={name=greeting config=true path=/etc/greeting mode=288} failover=FAILOVER_POLICY_AUTO} after={name=migrate condition=CONDITION_SUCCEEDED}} services={name=reader replicas=1 template={image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 volumes={name=common path=/volume readOnly=true shared=true} networking={networks={network=inner}} failover=FAILOVER_POLICY_AUTO}} jobs={name=migrate template={image=tiny command=(hidden) limits={} restart=RESTART_POLICY_NEVER migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 failover=FAILOVER_POLICY_AUTO} retries=2} jobs={name=nightly template={image=tiny command=(hidden) limits={} restart=RESTART_POLICY_NEVER migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 failover=FAILOVER_POLICY_AUTO} schedule="0 3 * * *" timeZone=Europe/Berlin} volumes={name=common sizeBytes=536870912 copies=2 fileSystem=xfs} networks={name=inner} values={name=greeting config=true value=(hidden)} keepsLeftovers=true} basis=916f5bb045b2552cc94ab1cd12ae8228 claimOnly=false
    result: ok
    error: ""
    id: a594ba3d24f427e0
    previousHash: b1d42709f131ae54f9c0d9dce2b7aac448e54b20a895b14c538066b2a42eb1a8
    hash: 672314096a37ea116d2509d294e01ffe62d0630958c13f0f9a51e2fbb2bbfd78
  - number: 33
    at: 2027-01-10T03:01:26.048Z
    endedAt: 2027-01-10T03:01:26.064Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n2 schedulable=true
    result: ok
    error: ""
    id: ccb60c8ab13f0c00
    previousHash: 672314096a37ea116d2509d294e01ffe62d0630958c13f0f9a51e2fbb2bbfd78
    hash: 03514a97c3e2a5baaaf7d42db211b153fa91daa1b7ae5597a8752b0455e2498c
  - number: 34
    at: 2027-01-10T03:01:26.136Z
    endedAt: 2027-01-10T03:01:26.306Z
    who: root
    from: socket
    call: createVolumeSnapshot
    about: name=common.shop snapshot=thursday
    result: ok
    error: ""
    id: 41a0818bd9e4d6eb
    previousHash: 03514a97c3e2a5baaaf7d42db211b153fa91daa1b7ae5597a8752b0455e2498c
    hash: 8531387c1f430f28ae4067dbb21b58a4b65e62f1305c947f652d662ac4b9092d
  - number: 35
    at: 2027-01-10T03:01:28.818Z
    endedAt: 2027-01-10T03:01:28.838Z
    who: root
    from: socket
    call: runJob
    about: name=nightly.shop
    result: ok
    error: ""
    id: 6671405de2d20e29
    previousHash: 8531387c1f430f28ae4067dbb21b58a4b65e62f1305c947f652d662ac4b9092d
    hash: aee8f9a7a794af78b3b67b0515ee482c23209c08efde701e85de819beb378735
  - number: 36
    at: 2027-01-10T03:01:28.922Z
    endedAt: 2027-01-10T03:01:29.418Z
    who: root
    from: socket
    call: jobLogs
    about: name=nightly.shop run=1 attempt=1 follow=true timestamps=false
    result: ok
    error: ""
    id: 0431e7401b911cda
    previousHash: aee8f9a7a794af78b3b67b0515ee482c23209c08efde701e85de819beb378735
    hash: 4f3faab198845b93cd15276c80207f0d74b718e1a5f60e60dc44f38b0cdbff72
  - number: 37
    at: 2027-01-10T03:01:29.437Z
    endedAt: 2027-01-10T03:01:29.452Z
    who: root
    from: socket
    call: suspendJob
    about: name=nightly.shop suspended=true
    result: ok
    error: ""
    id: 4297ac4244644d7c
    previousHash: 4f3faab198845b93cd15276c80207f0d74b718e1a5f60e60dc44f38b0cdbff72
    hash: bd8fbf9eb7b5e30a93802d6b0ab01c48f8fb907bfc3bc1951ee1c4495502f26b
  - number: 38
    at: 2027-01-10T03:01:29.500Z
    endedAt: 2027-01-10T03:01:43.812Z
    who: root
    from: socket
    call: saveDefinitions
    about: ""
    result: ok
    error: ""
    id: d6c4385e71a974b1
    previousHash: bd8fbf9eb7b5e30a93802d6b0ab01c48f8fb907bfc3bc1951ee1c4495502f26b
    hash: 846204531bb7efcc9156e205353450602d474962a7e5c47d3c39a1188f88ca96
  - number: 39
    at: 2027-01-10T03:01:43.875Z
    endedAt: 2027-01-10T03:01:43.989Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n2 schedulable=false
    result: ok
    error: ""
    id: 4f36efeb2739dc6f
    previousHash: 846204531bb7efcc9156e205353450602d474962a7e5c47d3c39a1188f88ca96
    hash: c1c187b6e9fcd4f6a9000ebe1655c4e414804f1a9990ad2f864297ed0fafa86c
  - number: 40
    at: 2027-01-10T03:01:44.512Z
    endedAt: 2027-01-10T03:01:44.598Z
    who: root
    from: socket
    call: exportImage
    about: name=tiny exact=true
    result: ok
    error: ""
    id: d0f1b66df9df437f
    previousHash: c1c187b6e9fcd4f6a9000ebe1655c4e414804f1a9990ad2f864297ed0fafa86c
    hash: 0eb287c533dce3e85d4ad8690f78ce09e728956e29c08b49c21d5d3e3533a2e9
  - number: 41
    at: 2027-01-10T03:01:45.232Z
    endedAt: 2027-01-10T03:01:45.409Z
    who: root
    from: socket
    call: importImage
    about: name=pages/front format=docker-archive project=pages casedName=pages/front build={inputs=sha256:35cd0a313a4df339e7c712ff9015339c975d8b30316182c33fa69eccf39b80b2 bases={name=tiny version=sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603}}
    result: ok
    error: ""
    id: e667f1d4bd92f3ab
    previousHash: 0eb287c533dce3e85d4ad8690f78ce09e728956e29c08b49c21d5d3e3533a2e9
    hash: 881dbe17402fa0a61f04f5ac2ae2f4206e3426471fe6ed8d85af0bfac5883ba4
  - number: 42
    at: 2027-01-10T03:01:45.534Z
    endedAt: 2027-01-10T03:01:45.590Z
    who: root
    from: socket
    call: applyApplication
    about: application={name=pages services={name=front replicas=1 template={image=front limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 sandbox={isolated=true} volumes={name=content path=/volume shared=true} failover=FAILOVER_POLICY_AUTO routing={routes={host=pages.localhost}}}} volumes={name=content sizeBytes=268435456 copies=2 filled=true} keepsLeftovers=true} basis=696faf55c8b1ef2b4a1486cac80c47e4 claimOnly=true
    result: ok
    error: ""
    id: 1cecc6d28d916b04
    previousHash: 881dbe17402fa0a61f04f5ac2ae2f4206e3426471fe6ed8d85af0bfac5883ba4
    hash: a08f0ced029ef167d65ccd1cde5b8d16777734ead348d797b0692e11b28b4831
  - number: 43
    at: 2027-01-10T03:01:45.645Z
    endedAt: 2027-01-10T03:01:46.257Z
    who: root
    from: socket
    call: importVolume
    about: name=content.pages project=pages sizeBytes=268435456 copies=2 node=n1
    result: ok
    error: ""
    id: b7d732c05c95a245
    previousHash: a08f0ced029ef167d65ccd1cde5b8d16777734ead348d797b0692e11b28b4831
    hash: 5acd3cd7ee174153b1441aad4e69298411a1c89c1dbaa652bc5c086b9f207ba0
  - number: 44
    at: 2027-01-10T03:01:46.271Z
    endedAt: 2027-01-10T03:01:46.361Z
    who: root
    from: socket
    call: setVolumeSource
    about: name=content.pages listing=(hidden) createdAtMs=0
    result: ok
    error: ""
    id: 499fefc0414caf4c
    previousHash: 5acd3cd7ee174153b1441aad4e69298411a1c89c1dbaa652bc5c086b9f207ba0
    hash: 203abd6d5dec32c8ad7d2c4d543070ff620533737b68e936ee31346c1978814c
  - number: 45
    at: 2027-01-10T03:01:46.373Z
    endedAt: 2027-01-10T03:01:46.436Z
    who: root
    from: socket
    call: applyApplication
    about: application={name=pages services={name=front replicas=1 template={image=front limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 sandbox={isolated=true} volumes={name=content path=/volume shared=true} failover=FAILOVER_POLICY_AUTO routing={routes={host=pages.localhost}}}} volumes={name=content sizeBytes=268435456 copies=2 filled=true} filled=content.pages keepsLeftovers=true} basis=982b1474dfd91f86737407cb028b2330 claimOnly=false
    result: ok
    error: ""
    id: 542119a6d25ae26e
    previousHash: 203abd6d5dec32c8ad7d2c4d543070ff620533737b68e936ee31346c1978814c
    hash: 5a88761d081abe8ad0bfd0bf6bdf942a17a3f7e08de305242e224c6674868ae0
  - number: 46
    at: 2027-01-10T03:01:52.920Z
    endedAt: 2027-01-10T03:01:52.926Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n2 schedulable=true
    result: ok
    error: ""
    id: 010fccebb20fb66f
    previousHash: 5a88761d081abe8ad0bfd0bf6bdf942a17a3f7e08de305242e224c6674868ae0
    hash: 94c24f1bc04e7252777caac7a6ca6e75be8377dbe3bf99531959536211595359
  - number: 47
    at: 2027-01-10T03:01:53.192Z
    endedAt: 2027-01-10T03:01:53.252Z
    who: root
    from: socket
    call: inspectVolumeFiles
    about: name=content.pages paths=(hidden)
    result: ok
    error: ""
    id: 70134653cc529f81
    previousHash: 94c24f1bc04e7252777caac7a6ca6e75be8377dbe3bf99531959536211595359
    hash: c777e79ea4ae23222d99f3e460d15aba6070cf9febfa6cf76f43bb7fab0b191a
  - number: 48
    at: 2027-01-10T03:01:53.376Z
    endedAt: 2027-01-10T03:01:53.452Z
    who: root
    from: socket
    call: applyApplication
    about: application={name=pages services={name=front replicas=1 template={image=front limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 sandbox={isolated=true} volumes={name=content path=/volume shared=true} failover=FAILOVER_POLICY_AUTO routing={routes={host=pages.localhost}}}} volumes={name=content sizeBytes=268435456 copies=2 filled=true} keepsLeftovers=true} basis=5b1392f445dc23bae4fc0b6cdfc1f280 claimOnly=true
    result: ok
    error: ""
    id: f29995808428c1f8
    previousHash: c777e79ea4ae23222d99f3e460d15aba6070cf9febfa6cf76f43bb7fab0b191a
    hash: 48dd4777b0ef4b6debcb249eccc411c8d9ce8242cbfd03dd8046171f8cb7d487
  - number: 49
    at: 2027-01-10T03:01:53.520Z
    endedAt: 2027-01-10T03:01:54.314Z
    who: root
    from: socket
    call: editVolume
    about: name=content.pages edits={file={path=(hidden)} expected="file ERRBFu4lfi_NJmZdKXj4" data=(hidden)} edits={file={path=(hidden)} expected=folder data=(hidden)} edits={file={path=(hidden) content="file SAwjNrQQ8a1fi_GyiURJ" mode=420 size=7 modifiedMs=1799550113015.6438 changedMs=1799550113015.6438} expected="file tkDoQLGdN4Zgsy-1GuGN" data=(hidden)}
    result: ok
    error: ""
    id: 0b1d6ae242f2dfa9
    previousHash: 48dd4777b0ef4b6debcb249eccc411c8d9ce8242cbfd03dd8046171f8cb7d487
    hash: 7545bc5ee11ea7a58391d14f643e48f71b9f85ed898d62d1323ddddccd7d620a
  - number: 50
    at: 2027-01-10T03:01:54.344Z
    endedAt: 2027-01-10T03:01:54.374Z
    who: root
    from: socket
    call: applyApplication
    about: application={name=pages services={name=front replicas=1 template={image=front limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 sandbox={isolated=true} volumes={name=content path=/volume shared=true} failover=FAILOVER_POLICY_AUTO routing={routes={host=pages.localhost}}}} volumes={name=content sizeBytes=268435456 copies=2 filled=true} keepsLeftovers=true} basis=b045570b6aa190ace8baee2acf0dc747 claimOnly=false
    result: ok
    error: ""
    id: f2562931e6958e50
    previousHash: 7545bc5ee11ea7a58391d14f643e48f71b9f85ed898d62d1323ddddccd7d620a
    hash: d4caf4996a0c7dbc9b9dfe6aeee12f0705161036d406766c20f00aaa64b83906
  - number: 51
    at: 2027-01-10T03:01:54.439Z
    endedAt: 2027-01-10T03:01:54.514Z
    who: root
    from: socket
    call: setVolumeSource
    about: name=content.pages listing=(hidden) createdAtMs=0
    result: ok
    error: ""
    id: fed68107390cafe9
    previousHash: d4caf4996a0c7dbc9b9dfe6aeee12f0705161036d406766c20f00aaa64b83906
    hash: 365ea7581c89132f93daf016577ccac2a11dfc1f6150069c3fc7f58300c80bf8
  - number: 52
    at: 2027-01-10T03:01:57.393Z
    endedAt: 2027-01-10T03:01:57.408Z
    who: root
    from: socket
    call: setProject
    about: name=guests isolated=true containerMemoryBytes=33554432 containerPids=50 containerDiskBytes=268435456
    result: ok
    error: ""
    id: 4993ba7b07b2ee1e
    previousHash: 365ea7581c89132f93daf016577ccac2a11dfc1f6150069c3fc7f58300c80bf8
    hash: 324f0330295adf770a386f6929575ca3806dc3c1c20c1c86b2a916b7dada25e3
  - number: 53
    at: 2027-01-10T03:01:57.444Z
    endedAt: 2027-01-10T03:01:57.449Z
    who: root
    from: socket
    call: setProject
    about: name=guests domains={list=own.localhost}
    result: ok
    error: ""
    id: 5b2b50435eefce31
    previousHash: 324f0330295adf770a386f6929575ca3806dc3c1c20c1c86b2a916b7dada25e3
    hash: 8631fed3a3f8740b45db3dbace207ac28bcc79182d5f9328b13a41cb58730c8f
  - number: 54
    at: 2027-01-10T03:01:57.502Z
    endedAt: 2027-01-10T03:01:57.509Z
    who: root
    from: socket
    call: shareNetwork
    about: name=back project=guests ends=false
    result: ok
    error: ""
    id: 64d0c4d185023783
    previousHash: 8631fed3a3f8740b45db3dbace207ac28bcc79182d5f9328b13a41cb58730c8f
    hash: de73dca75fea270c042f5a268c41ab246b3c6b4c68ae294981f37e123e9bb6f6
  - number: 55
    at: 2027-01-10T03:01:57.570Z
    endedAt: 2027-01-10T03:01:57.578Z
    who: root
    from: socket
    call: setProtection
    about: protection={project=guests copies=2}
    result: ok
    error: ""
    id: a10f769f2d08046f
    previousHash: de73dca75fea270c042f5a268c41ab246b3c6b4c68ae294981f37e123e9bb6f6
    hash: 4ec6b8c06d50af6854d38ebf8ae20d1d3eb2c4f9aabee5d969ed2c549b818c82
  - number: 56
    at: 2027-01-10T03:01:57.792Z
    endedAt: 2027-01-10T03:01:57.797Z
    who: root
    from: socket
    call: setSecret
    about: project=guests name=pair value=(hidden)
    result: ok
    error: ""
    id: e25fa8ae8b621d57
    previousHash: 4ec6b8c06d50af6854d38ebf8ae20d1d3eb2c4f9aabee5d969ed2c549b818c82
    hash: 1d733d7a55fc8e531eab40962672f780e5fedb28ea0922d1aaa71f8bc6411221
  - number: 57
    at: 2027-01-10T03:01:57.850Z
    endedAt: 2027-01-10T03:01:57.893Z
    who: root
    from: socket
    call: run
    about: name=walled image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 project=guests preemption=PREEMPTION_POLICY_MOVE routing={routes={host=own.localhost path=/api port=8080 certificateSecret=pair}}
    result: ok
    error: ""
    id: cfc08d0ab5fe9fa6
    previousHash: 1d733d7a55fc8e531eab40962672f780e5fedb28ea0922d1aaa71f8bc6411221
    hash: c5b27849780245d5a88ce26149169238d3b91f25138833c3dddc3364bace4b4c
  - number: 58
    at: 2027-01-10T03:01:59.574Z
    endedAt: 2027-01-10T03:01:59.585Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=53b0018c8032b03b (walled) action=stop
    result: ok
    error: ""
    id: 5fe4a3728022d0ab
    previousHash: c5b27849780245d5a88ce26149169238d3b91f25138833c3dddc3364bace4b4c
    hash: 75fad122333000658c2fd001ae8c5227b5eae3ca5967ca63a0d5ad9cc7afaa57
  - number: 59
    at: 2027-01-10T03:02:01.016Z
    endedAt: 2027-01-10T03:02:01.027Z
    who: root
    from: socket
    call: run
    about: name=dozer image=tiny limits={diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 project=guests preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 0e24377157294f58
    previousHash: 75fad122333000658c2fd001ae8c5227b5eae3ca5967ca63a0d5ad9cc7afaa57
    hash: 3eae834e23e288f0343fe80940bb8258effffcea04f0bab38c9c26e6dcee2a0f
  - number: 60
    at: 2027-01-10T03:02:02.334Z
    endedAt: 2027-01-10T03:02:02.341Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=912c0d2151e9b5df (dozer) action=sleep
    result: ok
    error: ""
    id: b7eeaa9900973ca9
    previousHash: 3eae834e23e288f0343fe80940bb8258effffcea04f0bab38c9c26e6dcee2a0f
    hash: 09cfd7aa72ac3ca201bb79f850508c1f3012f995473ba1ef1580179eb018ba01
  - number: 61
    at: 2027-01-10T03:02:02.953Z
    endedAt: 2027-01-10T03:02:02.956Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n3 schedulable=true
    result: ok
    error: ""
    id: bfb753dbd752a1a9
    previousHash: 09cfd7aa72ac3ca201bb79f850508c1f3012f995473ba1ef1580179eb018ba01
    hash: 6b4083c18b71557144fa0a8a4838352153ccc58284b2ecf12505d1edef6cc1ce
  - number: 62
    at: 2027-01-10T03:02:02.972Z
    endedAt: 2027-01-10T03:02:02.978Z
    who: root
    from: socket
    call: run
    about: name=web image=tiny env={A} limits={memoryBytes=33554432 cpuMillis=500 pids=50 diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE labels={app=web} node=n1 stopGraceSeconds=1 project=team priority=5 preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: db14385b72e914eb
    previousHash: 6b4083c18b71557144fa0a8a4838352153ccc58284b2ecf12505d1edef6cc1ce
    hash: 6b76098b4504193fa9c2f6d5c1e2b8b38004215559f6766085398807bd239730
  - number: 63
    at: 2027-01-10T03:02:03.344Z
    endedAt: 2027-01-10T03:02:03.348Z
    who: root
    from: socket
    call: run
    about: name=files image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 ports={hostPort=8080 containerPort=80 protocol=tcp} preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 7679927a4f2af6d6
    previousHash: 6b76098b4504193fa9c2f6d5c1e2b8b38004215559f6766085398807bd239730
    hash: 4b4f23bacf388762bede919f5849303f3de85bacf864e43b43d0a19483fd865c
  - number: 64
    at: 2027-01-10T03:02:03.581Z
    endedAt: 2027-01-10T03:02:03.601Z
    who: root
    from: socket
    call: run
    about: name=pinned image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_NEVER node=n2 stopGraceSeconds=1 constraints={key=zone value=b} preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: da2d2d60034b8e80
    previousHash: 4b4f23bacf388762bede919f5849303f3de85bacf864e43b43d0a19483fd865c
    hash: a2daeaf7134734c02431a0d55341fef146457f050d9f3204dadc217163524e5e
  - number: 65
    at: 2027-01-10T03:02:03.794Z
    endedAt: 2027-01-10T03:02:03.797Z
    who: root
    from: socket
    call: run
    about: name=moved image=tiny limits={} restart=RESTART_POLICY_ON_FAILURE migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: a267dbd74a190b1e
    previousHash: a2daeaf7134734c02431a0d55341fef146457f050d9f3204dadc217163524e5e
    hash: e9516487ed01b6a9b431c026f02ece55ca5fc12bb48e2539d001c645befe2f02
  - number: 66
    at: 2027-01-10T03:02:04.000Z
    endedAt: 2027-01-10T03:02:04.008Z
    who: root
    from: socket
    call: run
    about: name=gone image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n3 stopGraceSeconds=1 preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 8eedcf713ddf4719
    previousHash: e9516487ed01b6a9b431c026f02ece55ca5fc12bb48e2539d001c645befe2f02
    hash: 80b0fafa8ffeff20a1659367b90ff246166a7d9ecde1daac5a77e05aa240665c
  - number: 67
    at: 2027-01-10T03:02:04.420Z
    endedAt: 2027-01-10T03:02:04.425Z
    who: root
    from: socket
    call: run
    about: name=sleeper image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 sandbox={tmpfs={path=/tmp sizeBytes=1048576}} verifyMoves=true preemption=PREEMPTION_POLICY_MOVE sleepAfterSeconds=3600
    result: ok
    error: ""
    id: 0b03b8c14af368ae
    previousHash: 80b0fafa8ffeff20a1659367b90ff246166a7d9ecde1daac5a77e05aa240665c
    hash: 39002d74706c74573b1b1cdaf4b249b6595b0e4fa772fb4b6632bb114fe0597e
  - number: 68
    at: 2027-01-10T03:02:04.610Z
    endedAt: 2027-01-10T03:02:04.612Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=63fb240ce0dfdfa0 (sleeper) action=sleep
    result: ok
    error: ""
    id: 1e8e8680339b240b
    previousHash: 39002d74706c74573b1b1cdaf4b249b6595b0e4fa772fb4b6632bb114fe0597e
    hash: 8c68cf1b9a68a9f81e79eab863e54730c756d270509d2cf347ea6d0c86c7b3cb
  - number: 69
    at: 2027-01-10T03:02:06.561Z
    endedAt: 2027-01-10T03:02:06.568Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=3ceffdef4e1acdec (files) action=stop
    result: ok
    error: ""
    id: 2198a1fba6b24351
    previousHash: 8c68cf1b9a68a9f81e79eab863e54730c756d270509d2cf347ea6d0c86c7b3cb
    hash: f102c69b382e3ca5349fd90c6ee26b1895df229c42b67ea5ef7584b6b73e568f
  - number: 70
    at: 2027-01-10T03:02:07.821Z
    endedAt: 2027-01-10T03:02:07.823Z
    who: root
    from: socket
    call: removeContainer
    about: nameOrId=5c9728d0f60aeec0 (gone) force=true
    result: ok
    error: ""
    id: a8dd5c1659652ba2
    previousHash: f102c69b382e3ca5349fd90c6ee26b1895df229c42b67ea5ef7584b6b73e568f
    hash: c389b5f6f28acd75b551b1ce7aba26468f59d33b628d1c03aef510c2882f8493
  - number: 71
    at: 2027-01-10T03:02:08.329Z
    endedAt: 2027-01-10T03:02:08.344Z
    who: root
    from: socket
    call: applyServices
    about: services={spec={name=site replicas=2 template={image=tiny env={VERSION} limits={memoryBytes=16777216 cpuMillis=100 diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 project=team failover=FAILOVER_POLICY_AUTO} spread={} update={batch=1 order=UPDATE_ORDER_START_FIRST onFailure=ON_FAILURE_ROLLBACK monitorMs=1000 timeoutMs=120000} disruption={maxUnavailable=1}} expectedVersion=0} dryRun=false
    result: ok
    error: ""
    id: 5da79e4bf963becc
    previousHash: c389b5f6f28acd75b551b1ce7aba26468f59d33b628d1c03aef510c2882f8493
    hash: 5922f9da7ed31ef52a47edfe380e7347627ee085eaef902c2f57a7be88e44231
  - number: 72
    at: 2027-01-10T03:02:11.341Z
    endedAt: 2027-01-10T03:02:11.372Z
    who: root
    from: socket
    call: applyServices
    about: services={spec={name=site replicas=2 template={image=tiny env={VERSION} limits={memoryBytes=16777216 cpuMillis=100 diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 project=team failover=FAILOVER_POLICY_AUTO} spread={} update={batch=1 order=UPDATE_ORDER_START_FIRST onFailure=ON_FAILURE_ROLLBACK monitorMs=1000 timeoutMs=120000} disruption={maxUnavailable=1}} expectedVersion=1} dryRun=false
    result: ok
    error: ""
    id: 39b0914871898c1f
    previousHash: 5922f9da7ed31ef52a47edfe380e7347627ee085eaef902c2f57a7be88e44231
    hash: f3ecc7cd50b5cf3e2decdd484c403b202c532c11941cf12467342e871a5ccd2e
  - number: 73
    at: 2027-01-10T03:02:24.354Z
    endedAt: 2027-01-10T03:02:24.389Z
    who: root
    from: socket
    call: scaleService
    about: name=site replicas=3
    result: ok
    error: ""
    id: 967e2bbde9d49c63
    previousHash: f3ecc7cd50b5cf3e2decdd484c403b202c532c11941cf12467342e871a5ccd2e
    hash: 5fd397be49a504ddcaf0230d59ee2922144c86d5e00d4e64a42fc920e7cbbdae
  - number: 74
    at: 2027-01-10T03:02:26.667Z
    endedAt: 2027-01-10T03:02:26.677Z
    who: root
    from: socket
    call: run
    about: name=guarded image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n2 stopGraceSeconds=1 preemption=PREEMPTION_POLICY_MOVE checkpointEverySeconds=15
    result: ok
    error: ""
    id: 9592dab561978c77
    previousHash: 5fd397be49a504ddcaf0230d59ee2922144c86d5e00d4e64a42fc920e7cbbdae
    hash: 457a6ffe479ba6d6402fd2dc1270b141a5b97fe23fb0e5bd9f9fbb6c8ae7ff60
  - number: 75
    at: 2027-01-10T03:02:28.803Z
    endedAt: 2027-01-10T03:02:28.832Z
    who: root
    from: socket
    call: createCheckpoint
    about: container=pinned
    result: ok
    error: ""
    id: a4963e7407f5494c
    previousHash: 457a6ffe479ba6d6402fd2dc1270b141a5b97fe23fb0e5bd9f9fbb6c8ae7ff60
    hash: 60b4af62ec76556b94b52d73279ab42982605c1af1b128474f3b96b525535d2a
  - number: 76
    at: 2027-01-10T03:02:31.857Z
    endedAt: 2027-01-10T03:02:31.915Z
    who: root
    from: socket
    call: move
    about: nameOrId=moved node=n2 mode=MIGRATION_MODE_AUTO blackoutBudgetMs=0 dryRun=false bandwidthBytesPerSecond=0
    result: ok
    error: ""
    id: 50d560c472c55f10
    previousHash: 60b4af62ec76556b94b52d73279ab42982605c1af1b128474f3b96b525535d2a
    hash: fbdb86784b923a6d25a3be759774166f37c8afe76788d3696aeb7b3253fb4aff
  - number: 77
    at: 2027-01-10T03:02:58.608Z
    endedAt: 2027-01-10T03:03:02.596Z
    who: root
    from: socket
    call: drain
    about: node=n3 deadlineSeconds=1 evacuate=true parallel=0 dryRun=false force=false perLink=0 follow=false
    result: ok
    error: ""
    id: 81f242afee3bbd8c
    previousHash: fbdb86784b923a6d25a3be759774166f37c8afe76788d3696aeb7b3253fb4aff
    hash: 59ae7ccbc6540e854adf44a448a36b50ec476675db9be84a718234ee525276a5
  - number: 78
    at: 2027-01-10T03:03:02.798Z
    endedAt: 2027-01-10T03:03:05.127Z
    who: root
    from: socket
    call: drain
    about: node=n1 deadlineSeconds=43200 parallel=0 dryRun=false force=false perLink=0 evacuate=false follow=false
    result: ok
    error: ""
    id: 31c3e671fc32a7a7
    previousHash: 59ae7ccbc6540e854adf44a448a36b50ec476675db9be84a718234ee525276a5
    hash: b6861a32bcfda8792db2a06eba9e851b28c0814098be6846fd0989bd26550f31
app ls -o json:
  - name: pages
    project: pages
    version: 3
    state: running
    message: ""
    parts:
      - kind: service
        name: front.pages
        state: steady
        message: ""
      - kind: volume
        name: content.pages
        state: present
        message: ""
    createdAt: 2027-01-10T03:01:45.577Z
    changedAt: 2027-01-10T03:01:53.395Z
  - name: shop
    project: shop
    version: 1
    state: running
    message: ""
    parts:
      - kind: service
        name: reader.shop
        state: steady
        message: ""
      - kind: service
        name: writer.shop
        state: steady
        message: ""
      - kind: job
        name: migrate.shop
        state: succeeded
        message: ""
      - kind: job
        name: nightly.shop
        state: succeeded
        message: ""
      - kind: config
        name: greeting
        state: present
        message: ""
      - kind: network
        name: inner.shop
        state: present
        message: ""
      - kind: volume
        name: common.shop
        state: present
        message: ""
    createdAt: 2027-01-10T03:01:09.832Z
    changedAt: 2027-01-10T03:01:09.832Z
app inspect shop -o json:
  name: shop
  project: shop
  version: 1
  state: running
  message: ""
  parts:
    - kind: service
      name: reader.shop
      state: steady
      message: ""
    - kind: service
      name: writer.shop
      state: steady
      message: ""
    - kind: job
      name: migrate.shop
      state: succeeded
      message: ""
    - kind: job
      name: nightly.shop
      state: succeeded
      message: ""
    - kind: config
      name: greeting
      state: present
      message: ""
    - kind: network
      name: inner.shop
      state: present
      message: ""
    - kind: volume
      name: common.shop
      state: present
      message: ""
  createdAt: 2027-01-10T03:01:09.832Z
  changedAt: 2027-01-10T03:01:09.832Z
service inspect writer.shop -o json:
  name: writer.shop
  state: steady
  address: 10.79.0.1
  image: tiny
  replicas: 1
  available: 1
  updated: 1
  revision: 1
  stableRevision: 1
  version: 1
  disruptionsAllowed: 1
  message: null
  createdAt: 2027-01-10T03:01:09.946Z
  containers:
    - name: writer-1.shop
      id: 752db44a8db42efc
      image: tiny
      node: n1
      state: running
      address: 10.80.0.6
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2027-01-10T03:01:17.587Z
      blockers: []
      health: null
      restartInMs: null
      service: writer.shop
      waitsFor: null
      limits:
        memoryBytes:
          limit: 4212077909
          from: cluster
        pids:
          limit: 2000
          from: cluster
        openFiles:
          limit: 1048576
          from: cluster
        logBytes:
          limit: 8388608
          from: cluster
      zone: null
      memoryKills: null
      diskUsedBytes: null
      exitCode: null
      sleep: null
      revision: 1
  revisions:
    - revision: 1
      at: 2027-01-10T03:01:09.946Z
      image: tiny
      imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
      state: current
      changes: []
      files:
        - kind: config
          name: greeting
          version: 1
      failure: null
  spec:
    name: writer.shop
    replicas: 1
    after:
      migrate.shop: succeeded
    container:
      image: tiny
      volumes:
        - common.shop:/volume:shared
      configs:
        - greeting:/etc/greeting:mode=0440
      aliases:
        - store
      project: shop
      stopGrace: 1s
service history site -o json:
  - revision: 1
    at: 2027-01-10T03:02:08.329Z
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    state: replaced
    changes: []
    files: []
    failure: null
  - revision: 2
    at: 2027-01-10T03:02:11.341Z
    image: tiny
    imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
    state: current
    changes:
      - env
    files: []
    failure: null
job ls -o json:
  - name: migrate.shop
    state: succeeded
    image: tiny
    schedule: null
    timeZone: null
    suspended: false
    nextRunAt: null
    skipped: null
    revision: 1
    version: 1
    succeeded: true
    lastRun:
      run: 1
      revision: 1
      cause: apply
      state: succeeded
      exitCode: 0
      message: null
      container: null
      createdAt: 2027-01-10T03:01:09.907Z
      endedAt: 2027-01-10T03:01:17.087Z
      attempts:
        - node: n1
          startedAt: 2027-01-10T03:01:15.310Z
          endedAt: 2027-01-10T03:01:17.087Z
          exitCode: 0
          failure: null
    message: null
    createdAt: 2027-01-10T03:01:09.907Z
  - name: nightly.shop
    state: succeeded
    image: tiny
    schedule: 0 3 * * *
    timeZone: Europe/Berlin
    suspended: true
    nextRunAt: null
    skipped: null
    revision: 1
    version: 1
    succeeded: true
    lastRun:
      run: 1
      revision: 1
      cause: manual
      state: succeeded
      exitCode: 0
      message: null
      container: null
      createdAt: 2027-01-10T03:01:28.818Z
      endedAt: 2027-01-10T03:01:29.357Z
      attempts:
        - node: n1
          startedAt: 2027-01-10T03:01:29.191Z
          endedAt: 2027-01-10T03:01:29.357Z
          exitCode: 0
          failure: null
    message: null
    createdAt: 2027-01-10T03:01:09.907Z
job inspect migrate.shop -o json:
  name: migrate.shop
  state: succeeded
  image: tiny
  schedule: null
  timeZone: null
  suspended: false
  nextRunAt: null
  skipped: null
  revision: 1
  version: 1
  succeeded: true
  lastRun:
    run: 1
    revision: 1
    cause: apply
    state: succeeded
    exitCode: 0
    message: null
    container: null
    createdAt: 2027-01-10T03:01:09.907Z
    endedAt: 2027-01-10T03:01:17.087Z
    attempts:
      - node: n1
        startedAt: 2027-01-10T03:01:15.310Z
        endedAt: 2027-01-10T03:01:17.087Z
        exitCode: 0
        failure: null
  message: null
  createdAt: 2027-01-10T03:01:09.907Z
  runs:
    - run: 1
      revision: 1
      cause: apply
      state: succeeded
      exitCode: 0
      message: null
      container: null
      createdAt: 2027-01-10T03:01:09.907Z
      endedAt: 2027-01-10T03:01:17.087Z
      attempts:
        - node: n1
          startedAt: 2027-01-10T03:01:15.310Z
          endedAt: 2027-01-10T03:01:17.087Z
          exitCode: 0
          failure: null
  spec:
    name: migrate.shop
    retries: 2
    container:
      image: tiny
      command:
        - /once
      project: shop
      stopGrace: 1s
job inspect nightly.shop -o json:
  name: nightly.shop
  state: succeeded
  image: tiny
  schedule: 0 3 * * *
  timeZone: Europe/Berlin
  suspended: true
  nextRunAt: null
  skipped: null
  revision: 1
  version: 1
  succeeded: true
  lastRun:
    run: 1
    revision: 1
    cause: manual
    state: succeeded
    exitCode: 0
    message: null
    container: null
    createdAt: 2027-01-10T03:01:28.818Z
    endedAt: 2027-01-10T03:01:29.357Z
    attempts:
      - node: n1
        startedAt: 2027-01-10T03:01:29.191Z
        endedAt: 2027-01-10T03:01:29.357Z
        exitCode: 0
        failure: null
  message: null
  createdAt: 2027-01-10T03:01:09.907Z
  runs:
    - run: 1
      revision: 1
      cause: manual
      state: succeeded
      exitCode: 0
      message: null
      container: null
      createdAt: 2027-01-10T03:01:28.818Z
      endedAt: 2027-01-10T03:01:29.357Z
      attempts:
        - node: n1
          startedAt: 2027-01-10T03:01:29.191Z
          endedAt: 2027-01-10T03:01:29.357Z
          exitCode: 0
          failure: null
  spec:
    name: nightly.shop
    schedule: 0 3 * * *
    timeZone: Europe/Berlin
    container:
      image: tiny
      command:
        - /once
      project: shop
      stopGrace: 1s
backup definitions ls -o json:
  - id: e6de5b6a79ff
    series: 105c63c65db3
    own: true
    projects: 1
    networks: 2
    configs: 1
    secrets: 1
    services: 0
    jobs: 0
    takenAt: 2027-01-10T03:00:53.317Z
  - id: d317343c4dd0
    series: 105c63c65db3
    own: true
    projects: 1
    networks: 3
    configs: 2
    secrets: 1
    services: 2
    jobs: 2
    takenAt: 2027-01-10T03:01:40.493Z
drain-on-shutdown -o json:
  drainOnShutdown: true
  deadlineMs: 240000
verify-moves -o json:
  verifyMoves: false
direct-moves -o json:
  directMoves: true
service inspect front.pages -o json:
  name: front.pages
  state: steady
  address: 10.79.0.3
  image: pages/front
  replicas: 1
  available: 1
  updated: 1
  revision: 1
  stableRevision: 1
  version: 1
  disruptionsAllowed: 1
  message: null
  createdAt: 2027-01-10T03:01:46.406Z
  containers:
    - name: front-1.pages
      id: 960125d9e3e6fde1
      image: pages/front
      node: n1
      state: migrating
      address: 10.80.0.8
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2027-01-10T03:01:46.438Z
      blockers: []
      health: null
      restartInMs: null
      service: front.pages
      waitsFor: null
      limits:
        memoryBytes:
          limit: 4212077909
          from: cluster
        pids:
          limit: 2000
          from: cluster
        openFiles:
          limit: 1048576
          from: cluster
        logBytes:
          limit: 8388608
          from: cluster
      zone: null
      memoryKills: null
      diskUsedBytes: null
      exitCode: null
      sleep: null
      revision: 1
  revisions:
    - revision: 1
      at: 2027-01-10T03:01:46.406Z
      image: pages/front
      imageDigest: sha256:24f012690ef664007f5968a9a3b42e288bcb6e83688b2ea5029a5e5f67ef73b6
      state: current
      changes: []
      files: []
      failure: null
  spec:
    name: front.pages
    replicas: 1
    container:
      image: pages/front
      isolated: true
      volumes:
        - content.pages:/volume:shared
      routes:
        - pages.localhost,port=80
      project: pages
      stopGrace: 1s
volume inspect content.pages -o json:
  name: content.pages
  id: 36125df0fc05ef43
  project: pages
  node: n1
  container: front-1.pages
  sizeBytes: 268435456
  usedBytes: null
  copies: 2
  movingTo: null
  replica:
    node: n2
    copiedAt: null
  snapshots: []
  importing: false
  createdAt: 2027-01-10T03:01:45.647Z
  fault: the agent of n1 is not connected to NATS; try again, or see 'godwit node ls'
  fileSystem: xfs
ingress show -o json:
  on: true
  acmeUrl: ""
  email: ""
  node: n1
  problem: 'the proxy is stopped: see "godwit why godwit-ingress"'
  internalRoot: ""
  entryAddress: ""
  backedUp: false
route ls -o json:
  - host: own.localhost
    path: /api
    port: 8080
    certificateSecret: pair
    kind: container
    project: guests
    name: walled
    url: https://own.localhost/api
    health: not served
    problem: 'the proxy is stopped: see "godwit why godwit-ingress"'
    certificate:
      issuer: Own
      expiresAt: 2126-12-17T03:01:57.000Z
      fingerprint: a6fe0c722d4136fbf0b2884e3627b83b94c6c859169303fec133491c067e2636
  - host: pages.localhost
    path: ""
    port: 80
    certificateSecret: ""
    kind: service
    project: pages
    name: front.pages
    url: https://pages.localhost
    health: not served
    problem: 'the proxy is stopped: see "godwit why godwit-ingress"'
    certificate: null
protect -o json:
  - project: guests
    copies: 2
    backupEverySeconds: null
whoami -o json:
  name: token:ci
  roles:
    - operator:team
  expiresAt: 2027-04-10T03:00:35.687Z
audit --verify audit.jsonl: |
  the records 1 to 77 are complete, and are the cluster's
config cat --project team motd: |
  the config motd
backup get db /data/plain -: |
  plain
job logs migrate.shop: |
  started
diff shop.yaml: |
  = network inner.shop: no change
  = config greeting: no change
  = volume common.shop: no change
  = job migrate.shop: no change
  = job nightly.shop: no change
  = writer.shop: no change
  = reader.shop: no change
diff pages.yaml: |
  = volume content.pages: no change
  = front.pages: no change
