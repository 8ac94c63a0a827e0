ps -o json:
  - name: db
    id: 61aa2c6acaf99012
    image: tiny
    node: n1
    state: stopped
    address: 10.80.0.2
    restarts: 0
    epoch: 1
    labels: {}
    message: stopped
    createdAt: 2026-12-31T10:17:19.293Z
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
  - name: files
    id: 2b687bffb49bc5fc
    image: tiny
    node: n1
    state: stopped
    address: 10.80.0.8
    restarts: 0
    epoch: 1
    labels: {}
    message: stopped
    createdAt: 2026-12-31T10:18:02.724Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212256085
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
  - name: guarded
    id: 3ce675b0f945e916
    image: tiny
    node: n2
    state: running
    address: 10.80.0.18
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-31T10:18:39.504Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212256085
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
    id: 8ae673be1630e189
    image: tiny
    node: n2
    state: running
    address: 10.80.0.10
    restarts: 0
    epoch: 2
    labels: {}
    message: null
    createdAt: 2026-12-31T10:18:07.086Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212256085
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
    id: 45547b3fcb032f2f
    image: tiny
    node: n2
    state: running
    address: 10.80.0.9
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-31T10:18:04.101Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212256085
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
    id: f9b142102e946921
    image: tiny
    node: n1
    state: migrating
    address: 10.80.0.4
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-31T10:17:40.266Z
    blockers: []
    health: null
    restartInMs: null
    service: reader.shop
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212256085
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
    id: e28d929801bc38cb
    image: tiny
    node: n1
    state: migrating
    address: 10.80.0.17
    restarts: 0
    epoch: 2
    labels: {}
    message: null
    createdAt: 2026-12-31T10:18:38.383Z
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
    id: ec0e93448f04b910
    image: tiny
    node: n1
    state: running
    address: 10.80.0.15
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-31T10:18:25.973Z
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
    id: fc234320b1b833f9
    image: tiny
    node: n2
    state: running
    address: 10.80.0.16
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-31T10:18:32.530Z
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
    id: 33f3fb95f9c5348c
    image: tiny
    node: n1
    state: asleep
    address: 10.80.0.12
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-31T10:18:12.493Z
    blockers: []
    health: null
    restartInMs: null
    service: null
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212256085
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
      since: 2026-12-31T10:18:15.458Z
      cause: request
      memoryBytes: 73728
      diskBytes: 135994
      wakesAfterBoot: false
      lacks: null
      requested: null
      failure: null
      wokenBy: null
      wakeMs: null
  - name: web
    id: e057b871b60cf0da
    image: tiny
    node: n1
    state: running
    address: 10.80.0.7
    restarts: 0
    epoch: 1
    labels:
      app: web
    message: null
    createdAt: 2026-12-31T10:18:00.572Z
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
    id: 6f267d869f198a02
    image: tiny
    node: n1
    state: migrating
    address: 10.80.0.5
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-31T10:17:43.551Z
    blockers: []
    health: null
    restartInMs: null
    service: writer.shop
    waitsFor: null
    limits:
      memoryBytes:
        limit: 4212256085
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
  id: e057b871b60cf0da
  image: tiny
  node: n1
  state: running
  address: 10.80.0.7
  restarts: 0
  epoch: 1
  labels:
    app: web
  message: null
  createdAt: 2026-12-31T10:18:00.572Z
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
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
    strategy: default
    project: team
    priority: 5
    preemption: move
inspect files -o json:
  name: files
  id: 2b687bffb49bc5fc
  image: tiny
  node: n1
  state: stopped
  address: 10.80.0.8
  restarts: 0
  epoch: 1
  labels: {}
  message: stopped
  createdAt: 2026-12-31T10:18:02.724Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212256085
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
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect pinned -o json:
  name: pinned
  id: 45547b3fcb032f2f
  image: tiny
  node: n2
  state: running
  address: 10.80.0.9
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2026-12-31T10:18:04.101Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212256085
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
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect moved -o json:
  name: moved
  id: 8ae673be1630e189
  image: tiny
  node: n2
  state: running
  address: 10.80.0.10
  restarts: 0
  epoch: 2
  labels: {}
  message: null
  createdAt: 2026-12-31T10:18:07.086Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212256085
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
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect guarded -o json:
  name: guarded
  id: 3ce675b0f945e916
  image: tiny
  node: n2
  state: running
  address: 10.80.0.18
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2026-12-31T10:18:39.504Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212256085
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
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
    strategy: default
    project: default
    priority: 0
    preemption: move
inspect db -o json:
  name: db
  id: 61aa2c6acaf99012
  image: tiny
  node: n1
  state: stopped
  address: 10.80.0.2
  restarts: 0
  epoch: 1
  labels: {}
  message: stopped
  createdAt: 2026-12-31T10:17:19.293Z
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
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
    strategy: default
    project: team
    priority: 0
    preemption: move
inspect sleeper -o json:
  name: sleeper
  id: 33f3fb95f9c5348c
  image: tiny
  node: n1
  state: asleep
  address: 10.80.0.12
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2026-12-31T10:18:12.493Z
  blockers: []
  health: null
  restartInMs: null
  service: null
  waitsFor: null
  limits:
    memoryBytes:
      limit: 4212256085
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
    since: 2026-12-31T10:18:15.458Z
    cause: request
    memoryBytes: 73728
    diskBytes: 135994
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
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
    strategy: default
    project: default
    priority: 0
    preemption: move
service ls -o json:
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
    createdAt: 2026-12-31T10:17:40.184Z
  - name: site
    state: steady
    address: 10.79.0.3
    image: tiny
    replicas: 3
    available: 3
    updated: 3
    revision: 2
    stableRevision: 2
    version: 3
    disruptionsAllowed: 1
    message: null
    createdAt: 2026-12-31T10:18:22.058Z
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
    createdAt: 2026-12-31T10:17:40.184Z
service inspect site -o json:
  name: site
  state: steady
  address: 10.79.0.3
  image: tiny
  replicas: 3
  available: 3
  updated: 3
  revision: 2
  stableRevision: 2
  version: 3
  disruptionsAllowed: 1
  message: null
  createdAt: 2026-12-31T10:18:22.058Z
  containers:
    - name: site-1
      id: e28d929801bc38cb
      image: tiny
      node: n1
      state: migrating
      address: 10.80.0.17
      restarts: 0
      epoch: 2
      labels: {}
      message: null
      createdAt: 2026-12-31T10:18:38.383Z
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
      id: ec0e93448f04b910
      image: tiny
      node: n1
      state: running
      address: 10.80.0.15
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2026-12-31T10:18:25.973Z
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
      id: fc234320b1b833f9
      image: tiny
      node: n2
      state: running
      address: 10.80.0.16
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2026-12-31T10:18:32.530Z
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
      at: 2026-12-31T10:18:22.058Z
      image: tiny
      imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
      state: replaced
      changes: []
      files: []
      failure: null
    - revision: 2
      at: 2026-12-31T10:18:25.963Z
      image: tiny
      imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
  - name: shop
    outbound: true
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
  - name: team
    outbound: true
    used:
      containers: 5
      memoryBytes: 117440512
      cpus: 0.9
      diskBytes: 402653184
      images: 1
      imageBytes: 57344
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
placement -o json:
  strategy: pack
checkpoint ls -o json:
  - id: 9cb9fed63a4eedfd
    container: pinned
    state: stored
    at: 2026-12-31T10:18:40.065Z
    source: n2
    keepers:
      - n1
      - n3
    reason: operator
    memoryBytes: 90112
    sizeBytes: 9537
    wholeBytes: 90255
    keptBytes: 9537
    base: null
    blackoutMs: 83.673
    error: null
  - id: 6496ca9515420bad
    container: guarded
    state: stored
    at: 2026-12-31T10:19:10.040Z
    source: n2
    keepers:
      - n1
      - n3
    reason: periodic
    memoryBytes: 86016
    sizeBytes: 3503
    wholeBytes: 86162
    keptBytes: 13280
    base: 79b64909a4e27b63
    blackoutMs: 74.715
    error: null
  - container: guarded
    state: taking
    source: n2
    keepers:
      - n1
      - n3
    reason: periodic
    memoryBytes: 0
    sizeBytes: 0
    wholeBytes: 0
    keptBytes: 0
    base: null
    blackoutMs: 0
    error: null
node ls -o json:
  - name: n1
    state: draining
    schedulable: false
    containers: 8
    cpus: 2
    memoryBytes: 8424512170
    load: 0
    lease: 3600000
    cpusReserved: 0.8
    memoryReservedBytes: 100663296
    fence: armed
    leaving: null
    address: 10.77.0.11
    kernel: 6.12.0
    criu: 4.2.1
    runc: 1.3.6+ds1-1
    godwit: 0.3.0
    diskBytes: 270553174016
    diskReservedBytes: 268435456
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
    memoryBytes: 8424512170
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
    godwit: 0.3.0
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
    memoryBytes: 8424512170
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
    godwit: 0.3.0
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
  - id: 0d485c6240b16831
    container: site-1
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
    containerId: e28d929801bc38cb
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-31T10:19:17.207Z
    endedAt: null
    phases:
      freezeMs: 0
      dumpMs: 0
      transferMs: 0
      restoreMs: 0
      resumeMs: 0
  - id: 1433477db198a4ff
    container: writer-1.shop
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
    containerId: 6f267d869f198a02
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-31T10:19:17.207Z
    endedAt: null
    phases:
      freezeMs: 0
      dumpMs: 0
      transferMs: 0
      restoreMs: 0
      resumeMs: 0
  - id: f11433477db198a4
    container: reader-1.shop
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
    containerId: f9b142102e946921
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-31T10:19:17.207Z
    endedAt: null
    phases:
      freezeMs: 0
      dumpMs: 0
      transferMs: 0
      restoreMs: 0
      resumeMs: 0
  - id: 6211b73e22f5e768
    container: site-1
    from: n3
    to: n1
    mode: precopy
    state: finished
    rounds: 3
    blackoutMs: 222.772
    totalMs: 1924
    memoryBytes: 86016
    sentBytes: 9813
    reusedBytes: 0
    filesystemBytes: 43520
    verified: false
    verifyMs: 0
    way: direct
    error: null
    errorCode: null
    predicted:
      mode: precopy
      rounds: 2
      blackoutMs: 120.282
      totalMs: 825.683
      memoryBytes: 77824
      sentBytes: 1193
      filesystemBytes: 144
      processes: 1
      dirtyBytesPerSecond: 0
      copyBytesPerSecond: 200000000
      cpuPercent: 100
      refusal: null
    asleep: false
    containerId: e28d929801bc38cb
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-31T10:19:12.006Z
    endedAt: 2026-12-31T10:19:13.937Z
    phases:
      freezeMs: 7.54
      dumpMs: 56.223
      transferMs: 19.498
      restoreMs: 90.603
      resumeMs: 19.44
  - id: da7ad25bb11774f9
    container: moved
    from: n1
    to: n2
    mode: precopy
    state: finished
    rounds: 2
    blackoutMs: 283.067
    totalMs: 2294
    memoryBytes: 86016
    sentBytes: 9675
    reusedBytes: 0
    filesystemBytes: 43520
    verified: false
    verifyMs: 0
    way: direct
    error: null
    errorCode: null
    predicted:
      mode: precopy
      rounds: 2
      blackoutMs: 120.282
      totalMs: 825.683
      memoryBytes: 77824
      sentBytes: 1179
      filesystemBytes: 142
      processes: 1
      dirtyBytesPerSecond: 0
      copyBytesPerSecond: 200000000
      cpuPercent: 100
      refusal: null
    asleep: false
    containerId: 8ae673be1630e189
    reason: operator
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-31T10:18:41.290Z
    endedAt: 2026-12-31T10:18:43.587Z
    phases:
      freezeMs: 8.74
      dumpMs: 74.204
      transferMs: 15.142
      restoreMs: 144.704
      resumeMs: 7.624
image ls -o json:
  - name: snapshot/db:tuesday
    digest: sha256:890b661b5d3e1e403fe84f3ccff312aa1c95db49fd6cee7a1a54504e97773474
    sizeBytes: 88064
    layers: 2
    usedBy: 0
    importedAt: 2026-12-31T10:17:28.644Z
    project: team
  - name: tiny
    digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
    sizeBytes: 30720
    layers: 1
    usedBy: 12
    importedAt: 2026-12-31T10:17:15.900Z
    project: null
failover -o json:
  failover: true
events -o json:
  - at: 2026-12-31T10:16:59.983Z
    sequence: 1
    kind: leader.elected
    subject: dev-1e8434
    message: epoch 1
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:16:59.983Z
    sequence: 1
    kind: limits.set
    subject: cluster
    message: "for containers without their own: 50% of the host's memory, 8192 processes, 1048576 open files, 16 MiB of output"
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:16:59.983Z
    sequence: 1
    kind: drain-on-shutdown.on
    subject: cluster
    message: within 300 s
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:08.100Z
    sequence: 2
    kind: node.joined
    subject: n1
    message: 10.77.0.11
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:08.796Z
    sequence: 4
    kind: node.joined
    subject: n2
    message: 10.77.0.12
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:08.868Z
    sequence: 5
    kind: node.fence
    subject: n1
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:09.471Z
    sequence: 6
    kind: node.fence
    subject: n2
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:10.869Z
    sequence: 7
    kind: voters.set
    subject: cluster
    message: n1, n2
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:11.822Z
    sequence: 8
    kind: node.joined
    subject: n3
    message: 10.77.0.13
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:12.232Z
    sequence: 9
    kind: node.fence
    subject: n3
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:13.869Z
    sequence: 10
    kind: voters.set
    subject: cluster
    message: n1, n2, n3
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:17:15.903Z
    sequence: 13
    kind: image.added
    subject: tiny
    message: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.044Z
    sequence: 15
    kind: access.set
    subject: token:ci
    message: operator:team
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.180Z
    sequence: 17
    kind: access.set
    subject: token:former
    message: viewer
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.261Z
    sequence: 19
    kind: access.removed
    subject: token:former
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.341Z
    sequence: 21
    kind: access.set
    subject: cert:anna
    message: viewer, operator:team
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.405Z
    sequence: 23
    kind: access.set
    subject: group:platform
    message: admin
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.485Z
    sequence: 25
    kind: limits.set
    subject: cluster
    message: "for containers without their own: 50% of the host's memory, 2000 processes, 1048576 open files, 8 MiB of output"
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.635Z
    sequence: 27
    kind: kept.set
    subject: cluster
    message: for 259200 s
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.804Z
    sequence: 29
    kind: node.labelled
    subject: n1
    message: zone=a disk=ssd
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.897Z
    sequence: 31
    kind: node.labelled
    subject: n2
    message: zone=b
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:16.964Z
    sequence: 33
    kind: project.set
    subject: team
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.087Z
    sequence: 35
    kind: placement.default
    subject: pack
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.192Z
    sequence: 37
    kind: drain-on-shutdown.on
    subject: cluster
    message: within 240 s
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.291Z
    sequence: 39
    kind: direct-moves.on
    subject: cluster
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.413Z
    sequence: 42
    kind: balance.set
    subject: balancer
    message: policy recommend
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.492Z
    sequence: 44
    kind: node.cordoned
    subject: n3
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.679Z
    sequence: 46
    kind: secret.set
    subject: password
    message: ""
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.779Z
    sequence: 48
    kind: config.set
    subject: motd
    message: ""
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.837Z
    sequence: 50
    kind: network.created
    subject: back
    message: 10.1.0.0/24
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.872Z
    sequence: 52
    kind: network.created
    subject: office
    message: 192.0.2.50-192.0.2.99
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:17.942Z
    sequence: 54
    kind: volume.created
    subject: data
    message: 64 MiB
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:17:19.293Z
    sequence: 56
    kind: container.created
    subject: db
    message: from tiny
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:17:19.293Z
    sequence: 56
    kind: container.placed
    subject: db
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:17:23.409Z
    sequence: 59
    kind: container.running
    subject: db
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:17:23.730Z
    sequence: 60
    kind: volume.replica
    subject: data
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:17:28.644Z
    sequence: 64
    kind: image.added
    subject: snapshot/db:tuesday
    message: sha256:890b661b5d3e1e403fe84f3ccff312aa1c95db49fd6cee7a1a54504e97773474
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:17:37.626Z
    sequence: 70
    kind: backup.stored
    subject: db
    message: 394161e34f2b
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:17:37.718Z
    sequence: 72
    kind: container.stop
    subject: db
    message: ""
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:17:39.127Z
    sequence: 74
    kind: container.exited
    subject: db
    message: "on n1 with code 137: stopped"
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:17:39.180Z
    sequence: 75
    kind: node.cordoned
    subject: n2
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.097Z
    sequence: 78
    kind: application.applied
    subject: shop
    message: version 1
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.106Z
    sequence: 79
    kind: network.created
    subject: inner.shop
    message: 10.78.0.0/24
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.117Z
    sequence: 80
    kind: config.set
    subject: greeting
    message: ""
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.122Z
    sequence: 81
    kind: volume.created
    subject: common.shop
    message: 512 MiB
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.140Z
    sequence: 82
    kind: job.created
    subject: migrate.shop
    message: tiny
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.140Z
    sequence: 82
    kind: job.created
    subject: nightly.shop
    message: tiny, at 0 3 * * *
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.184Z
    sequence: 83
    kind: service.created
    subject: writer.shop
    message: 1 × tiny
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.184Z
    sequence: 83
    kind: service.created
    subject: reader.shop
    message: 1 × tiny
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:40.196Z
    sequence: 84
    kind: job.started
    subject: migrate.shop
    message: run 1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:40.196Z
    sequence: 84
    kind: container.created
    subject: migrate-run1.shop
    message: for the job migrate.shop
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:40.266Z
    sequence: 86
    kind: container.created
    subject: reader-1.shop
    message: for the service reader.shop
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:40.266Z
    sequence: 86
    kind: container.placed
    subject: migrate-run1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:40.325Z
    sequence: 87
    kind: container.placed
    subject: reader-1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:42.532Z
    sequence: 89
    kind: container.running
    subject: migrate-run1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:42.828Z
    sequence: 90
    kind: container.running
    subject: reader-1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:43.467Z
    sequence: 91
    kind: container.exited
    subject: migrate-run1.shop
    message: on n1 with code 0
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:43.484Z
    sequence: 92
    kind: job.succeeded
    subject: migrate.shop
    message: run 1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:43.524Z
    sequence: 93
    kind: service.cleared
    subject: writer.shop
    message: revision 1 has waited for its dependencies, and starts
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:43.551Z
    sequence: 94
    kind: container.created
    subject: writer-1.shop
    message: for the service writer.shop
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:43.581Z
    sequence: 95
    kind: container.placed
    subject: writer-1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:44.220Z
    sequence: 98
    kind: container.removing
    subject: migrate-run1.shop
    message: ""
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:44.959Z
    sequence: 99
    kind: container.removed
    subject: migrate-run1.shop
    message: ""
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:45.793Z
    sequence: 100
    kind: container.running
    subject: writer-1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:47.859Z
    sequence: 101
    kind: service.rolled-out
    subject: reader.shop
    message: revision 1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:50.865Z
    sequence: 102
    kind: service.rolled-out
    subject: writer.shop
    message: revision 1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:50.991Z
    sequence: 103
    kind: node.uncordoned
    subject: n2
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:17:51.375Z
    sequence: 106
    kind: volume.replica
    subject: common.shop
    message: on n2
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:53.902Z
    sequence: 108
    kind: job.requested
    subject: nightly.shop
    message: run 1
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:54.000Z
    sequence: 110
    kind: job.started
    subject: nightly.shop
    message: run 1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:54.000Z
    sequence: 110
    kind: container.created
    subject: nightly-run1.shop
    message: for the job nightly.shop
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:54.055Z
    sequence: 111
    kind: container.placed
    subject: nightly-run1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:55.986Z
    sequence: 114
    kind: container.running
    subject: nightly-run1.shop
    message: on n1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:56.445Z
    sequence: 115
    kind: container.exited
    subject: nightly-run1.shop
    message: on n1 with code 0
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:56.469Z
    sequence: 116
    kind: job.succeeded
    subject: nightly.shop
    message: run 1
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:56.721Z
    sequence: 119
    kind: container.removing
    subject: nightly-run1.shop
    message: ""
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:17:56.794Z
    sequence: 120
    kind: job.suspended
    subject: nightly.shop
    message: ""
    project: shop
    by: root
    gap: null
  - at: 2026-12-31T10:17:57.149Z
    sequence: 123
    kind: container.removed
    subject: nightly-run1.shop
    message: ""
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:18:00.435Z
    sequence: 125
    kind: node.uncordoned
    subject: n3
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:18:00.572Z
    sequence: 127
    kind: container.created
    subject: web
    message: from tiny
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:18:00.572Z
    sequence: 127
    kind: container.placed
    subject: web
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:02.598Z
    sequence: 130
    kind: container.running
    subject: web
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:02.724Z
    sequence: 131
    kind: container.created
    subject: files
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:02.724Z
    sequence: 131
    kind: container.placed
    subject: files
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:04.037Z
    sequence: 134
    kind: container.running
    subject: files
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:04.101Z
    sequence: 135
    kind: container.created
    subject: pinned
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:04.101Z
    sequence: 135
    kind: container.placed
    subject: pinned
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:07.005Z
    sequence: 138
    kind: container.running
    subject: pinned
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:07.086Z
    sequence: 139
    kind: container.created
    subject: moved
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:07.086Z
    sequence: 139
    kind: container.placed
    subject: moved
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:08.917Z
    sequence: 142
    kind: container.running
    subject: moved
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:09.007Z
    sequence: 143
    kind: container.created
    subject: gone
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:09.007Z
    sequence: 143
    kind: container.placed
    subject: gone
    message: on n3
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:12.383Z
    sequence: 146
    kind: container.running
    subject: gone
    message: on n3
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:12.493Z
    sequence: 147
    kind: container.created
    subject: sleeper
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:12.493Z
    sequence: 147
    kind: container.placed
    subject: sleeper
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:13.965Z
    sequence: 150
    kind: container.running
    subject: sleeper
    message: on n1
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:14.185Z
    sequence: 151
    kind: container.sleep
    subject: sleeper
    message: ""
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:16.195Z
    sequence: 154
    kind: container.asleep
    subject: sleeper
    message: "on n1, on request: 72 KiB of memory in 132.8 KiB"
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:20.139Z
    sequence: 155
    kind: container.stop
    subject: files
    message: ""
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:21.468Z
    sequence: 157
    kind: container.exited
    subject: files
    message: "on n1 with code 137: stopped"
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:21.511Z
    sequence: 158
    kind: container.removing
    subject: gone
    message: ""
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:21.813Z
    sequence: 160
    kind: container.removed
    subject: gone
    message: ""
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:22.058Z
    sequence: 161
    kind: service.created
    subject: site
    message: 2 × tiny
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:18:22.100Z
    sequence: 163
    kind: container.created
    subject: site-1
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:22.100Z
    sequence: 163
    kind: container.created
    subject: site-2
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:22.183Z
    sequence: 164
    kind: container.placed
    subject: site-2
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:22.183Z
    sequence: 164
    kind: container.placed
    subject: site-1
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:24.258Z
    sequence: 167
    kind: container.running
    subject: site-1
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:24.677Z
    sequence: 168
    kind: container.running
    subject: site-2
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:25.861Z
    sequence: 169
    kind: service.rolled-out
    subject: site
    message: revision 1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:25.963Z
    sequence: 170
    kind: service.changed
    subject: site
    message: 2 × tiny
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:18:25.973Z
    sequence: 172
    kind: container.created
    subject: site-3
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:25.979Z
    sequence: 173
    kind: container.placed
    subject: site-3
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:27.925Z
    sequence: 175
    kind: container.running
    subject: site-3
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:29.032Z
    sequence: 176
    kind: container.retired
    subject: site-2
    message: by its service site
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:32.486Z
    sequence: 177
    kind: container.exited
    subject: site-2
    message: "on n1 with code 137: stopped"
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:32.506Z
    sequence: 178
    kind: container.removing
    subject: site-2
    message: ""
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:32.530Z
    sequence: 179
    kind: container.created
    subject: site-4
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:32.570Z
    sequence: 180
    kind: container.placed
    subject: site-4
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:32.870Z
    sequence: 182
    kind: container.removed
    subject: site-2
    message: ""
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:33.483Z
    sequence: 183
    kind: container.running
    subject: site-4
    message: on n2
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:34.658Z
    sequence: 184
    kind: container.retired
    subject: site-1
    message: by its service site
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:37.939Z
    sequence: 185
    kind: container.exited
    subject: site-1
    message: "on n2 with code 137: stopped"
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:37.973Z
    sequence: 186
    kind: container.removing
    subject: site-1
    message: ""
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:38.258Z
    sequence: 187
    kind: container.removed
    subject: site-1
    message: ""
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:38.290Z
    sequence: 188
    kind: service.rolled-out
    subject: site
    message: revision 2
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:38.360Z
    sequence: 189
    kind: service.scaled
    subject: site
    message: from 2 to 3
    project: team
    by: root
    gap: null
  - at: 2026-12-31T10:18:38.383Z
    sequence: 191
    kind: container.created
    subject: site-1
    message: for the service site
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:38.413Z
    sequence: 192
    kind: container.placed
    subject: site-1
    message: on n3
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:39.444Z
    sequence: 194
    kind: container.running
    subject: site-1
    message: on n3
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:18:39.504Z
    sequence: 195
    kind: container.created
    subject: guarded
    message: from tiny
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:39.504Z
    sequence: 195
    kind: container.placed
    subject: guarded
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:40.016Z
    sequence: 198
    kind: container.running
    subject: guarded
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:40.065Z
    sequence: 199
    kind: checkpoint.started
    subject: pinned
    message: 9cb9fed63a4eedfd, to be kept on n1 and n3
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:41.178Z
    sequence: 201
    kind: checkpoint.stored
    subject: pinned
    message: "9cb9fed63a4eedfd on n1 and n3: 9.3 KiB of 88.1 KiB sent, blackout 84 ms"
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:41.290Z
    sequence: 202
    kind: migration.started
    subject: moved
    message: da7ad25bb11774f9 n1 → n2 (operator)
    project: default
    by: root
    gap: null
  - at: 2026-12-31T10:18:43.042Z
    sequence: 204
    kind: migration.switched
    subject: moved
    message: "da7ad25bb11774f9: now belongs to n2"
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:43.120Z
    sequence: 205
    kind: container.running
    subject: moved
    message: on n2
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:43.587Z
    sequence: 206
    kind: migration.finished
    subject: moved
    message: "da7ad25bb11774f9 n1 → n2: blackout 283 ms of 2294 ms"
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:18:56.012Z
    sequence: 208
    kind: checkpoint.stored
    subject: guarded
    message: "79b64909a4e27b63 on n1 and n3: 9.5 KiB of 80.1 KiB sent, blackout 105 ms"
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:19:10.785Z
    sequence: 210
    kind: checkpoint.stored
    subject: guarded
    message: "6496ca9515420bad on n1 and n3: 3.4 KiB of 84.1 KiB sent, blackout 75 ms"
    project: default
    by: null
    gap: null
  - at: 2026-12-31T10:19:11.994Z
    sequence: 212
    kind: drain.started
    subject: n3
    message: '"godwit node return n3" moves its containers back'
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:19:12.006Z
    sequence: 213
    kind: migration.started
    subject: site-1
    message: 6211b73e22f5e768 n3 → n1 (drain)
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:19:13.461Z
    sequence: 214
    kind: migration.switched
    subject: site-1
    message: "6211b73e22f5e768: now belongs to n1"
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:19:13.584Z
    sequence: 215
    kind: container.running
    subject: site-1
    message: on n1
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:19:13.937Z
    sequence: 216
    kind: migration.finished
    subject: site-1
    message: "6211b73e22f5e768 n3 → n1: blackout 223 ms of 1924 ms"
    project: team
    by: null
    gap: null
  - at: 2026-12-31T10:19:13.959Z
    sequence: 217
    kind: drain.ended
    subject: n3
    message: drained
    project: null
    by: null
    gap: null
  - at: 2026-12-31T10:19:17.180Z
    sequence: 220
    kind: drain.started
    subject: n1
    message: ""
    project: null
    by: root
    gap: null
  - at: 2026-12-31T10:19:17.207Z
    sequence: 221
    kind: migration.started
    subject: reader-1.shop
    message: f11433477db198a4 n1 → n2 (drain)
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:19:17.207Z
    sequence: 221
    kind: migration.started
    subject: writer-1.shop
    message: 1433477db198a4ff n1 → n2 (drain)
    project: shop
    by: null
    gap: null
  - at: 2026-12-31T10:19:17.207Z
    sequence: 221
    kind: migration.started
    subject: site-1
    message: 0d485c6240b16831 n1 → n2 (drain)
    project: team
    by: null
    gap: null
  - sequence: 223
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
    id: f99970bd5e5c800d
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
    createdAt: 2026-12-31T10:17:40.122Z
    fault: the agent of n1 is not connected to NATS; try again, or see 'godwit node ls'
    fileSystem: xfs
  - name: data
    id: e8291450f1eee558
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
    createdAt: 2026-12-31T10:17:17.942Z
    fault: the agent of n1 is not connected to NATS; try again, or see 'godwit node ls'
    fileSystem: btrfs
network ls -o json:
  - name: back
    kind: private
    project: team
    range: 10.1.0.0/24
    range6: fd00:1::/64
    external: null
    containers:
      - name: db
        address: 10.1.0.5
        address6: fd00:1::5
    createdAt: 2026-12-31T10:17:17.837Z
  - name: inner.shop
    kind: private
    project: shop
    range: 10.78.0.0/24
    range6: null
    external: null
    containers:
      - name: reader-1.shop
        address: 10.78.0.1
        address6: null
    createdAt: 2026-12-31T10:17:40.106Z
  - name: office
    kind: lan
    project: null
    range: 192.0.2.50-192.0.2.99
    range6: null
    external: eth0
    containers:
      - name: db
        address: 192.0.2.50
        address6: null
    createdAt: 2026-12-31T10:17:17.872Z
network inspect back -o json:
  name: back
  kind: private
  project: team
  range: 10.1.0.0/24
  range6: fd00:1::/64
  external: null
  containers:
    - name: db
      address: 10.1.0.5
      address6: fd00:1::5
  createdAt: 2026-12-31T10:17:17.837Z
network show -o json:
  isolation: true
  encryption: false
  entry: null
snapshot ls -o json:
  - container: db
    name: tuesday
    takenAt: 2026-12-31T10:17:28.644Z
backup ls -o json:
  - id: 394161e34f2b
    container: db
    bytes: 104960
    scheduled: false
    identity: 61aa2c6acaf99012.1+e8291450f1eee558.0.0
    damage: ""
    volumes:
      - data
    project: team
    sharedVolumes: []
    takenAt: 2026-12-31T10:17:34.621Z
    verifiedAt: null
secret ls -o json:
  - name: password
    project: team
    sizeBytes: 20
    version: 1
    setAt: 2026-12-31T10:17:17.679Z
config ls -o json:
  - name: greeting
    project: shop
    sizeBytes: 5
    version: 1
    setAt: 2026-12-31T10:17:40.117Z
  - name: motd
    project: team
    sizeBytes: 16
    version: 1
    setAt: 2026-12-31T10:17:17.779Z
token ls -o json:
  - name: token:ci
    roles:
      - operator:team
    expiresAt: 2027-03-31T10:17:16.035Z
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
    expiresAt: 2027-03-31T10:17:16.035Z
audit -o json:
  - number: 1
    at: 2026-12-31T10:17:15.683Z
    endedAt: 2026-12-31T10:17:15.922Z
    who: root
    from: socket
    call: importImage
    about: name=tiny format=auto config={entrypoint=(hidden)}
    result: ok
    error: ""
    id: 648680e849c4a9b2
    previousHash: ""
    hash: 2bc9aad9c4923a46c43c55b8a3ef2301efc08eb177c06deb4c25f84169acaead
  - number: 2
    at: 2026-12-31T10:17:16.044Z
    endedAt: 2026-12-31T10:17:16.051Z
    who: root
    from: socket
    call: createToken
    about: name=ci grants={role=operator project=team} validSeconds=7776000
    result: ok
    error: ""
    id: b071ef1a63518c91
    previousHash: 2bc9aad9c4923a46c43c55b8a3ef2301efc08eb177c06deb4c25f84169acaead
    hash: 6e65311426dd920a0c84daf110ea726943d8272bc955e894f41b360c626279e4
  - number: 3
    at: 2026-12-31T10:17:16.180Z
    endedAt: 2026-12-31T10:17:16.191Z
    who: root
    from: socket
    call: createToken
    about: name=former grants={role=viewer} validSeconds=7776000
    result: ok
    error: ""
    id: 5e8806442edcb66f
    previousHash: 6e65311426dd920a0c84daf110ea726943d8272bc955e894f41b360c626279e4
    hash: 39d14233d2bb68e7990e5eaf47d25e689d3b3c292edce91c053cb5b35fa222d8
  - number: 4
    at: 2026-12-31T10:17:16.261Z
    endedAt: 2026-12-31T10:17:16.267Z
    who: root
    from: socket
    call: removeAccess
    about: subject=token:former
    result: ok
    error: ""
    id: ba8b96543fb7ad9a
    previousHash: 39d14233d2bb68e7990e5eaf47d25e689d3b3c292edce91c053cb5b35fa222d8
    hash: a9658c1e5c4653d6c09f1b174ec58731935df7debdb23a73bb143d65dc89c1cd
  - number: 5
    at: 2026-12-31T10:17:16.341Z
    endedAt: 2026-12-31T10:17:16.349Z
    who: root
    from: socket
    call: setAccess
    about: subject=cert:anna grants={role=viewer} grants={role=operator project=team}
    result: ok
    error: ""
    id: 5cb5943f978858ce
    previousHash: a9658c1e5c4653d6c09f1b174ec58731935df7debdb23a73bb143d65dc89c1cd
    hash: f2f5860f36b5a0712fc7e470d6c2582f2159acbdd2ee6909b8b4deadb4abec8f
  - number: 6
    at: 2026-12-31T10:17:16.405Z
    endedAt: 2026-12-31T10:17:16.414Z
    who: root
    from: socket
    call: setAccess
    about: subject=group:platform grants={role=admin}
    result: ok
    error: ""
    id: 1eb37b8e2fc9b667
    previousHash: f2f5860f36b5a0712fc7e470d6c2582f2159acbdd2ee6909b8b4deadb4abec8f
    hash: 8348e96dbc15d56e4180d08f8b0da364ac962ec686031c7d88056bbdab9ef50d
  - number: 7
    at: 2026-12-31T10:17:16.485Z
    endedAt: 2026-12-31T10:17:16.501Z
    who: root
    from: socket
    call: setDefaultLimits
    about: pids=2000 logBytes=8388608 recommended=false
    result: ok
    error: ""
    id: d50262ed24b5035b
    previousHash: 8348e96dbc15d56e4180d08f8b0da364ac962ec686031c7d88056bbdab9ef50d
    hash: 3d7f76d09f124eeedf806139efa44fe978dd340fcea231520ad6656b96ec9346
  - number: 8
    at: 2026-12-31T10:17:16.635Z
    endedAt: 2026-12-31T10:17:16.642Z
    who: root
    from: socket
    call: setKeep
    about: seconds=259200
    result: ok
    error: ""
    id: 03be4059c7af43b7
    previousHash: 3d7f76d09f124eeedf806139efa44fe978dd340fcea231520ad6656b96ec9346
    hash: 66646639b2f1a4d2c2d0cda3c3c2af60b4fd87831e0f7705373b2ed87240b2c1
  - number: 9
    at: 2026-12-31T10:17:16.804Z
    endedAt: 2026-12-31T10:17:16.814Z
    who: root
    from: socket
    call: setNodeLabels
    about: node=n1 set={zone=a disk=ssd}
    result: ok
    error: ""
    id: 7d2aca52e0e27ad3
    previousHash: 66646639b2f1a4d2c2d0cda3c3c2af60b4fd87831e0f7705373b2ed87240b2c1
    hash: fce74fcfaf7db430febb65ce63032bb000e4fe2a3517e913e0a6a6da9b361570
  - number: 10
    at: 2026-12-31T10:17:16.897Z
    endedAt: 2026-12-31T10:17:16.901Z
    who: root
    from: socket
    call: setNodeLabels
    about: node=n2 set={zone=b}
    result: ok
    error: ""
    id: 4dd51e2b621942e4
    previousHash: fce74fcfaf7db430febb65ce63032bb000e4fe2a3517e913e0a6a6da9b361570
    hash: 83295ae046aa3d62c4456cd26d47cb56f38c836a02d957ef26312d7f48f492eb
  - number: 11
    at: 2026-12-31T10:17:16.964Z
    endedAt: 2026-12-31T10:17:16.969Z
    who: root
    from: socket
    call: setProject
    about: name=team memoryBytes=1073741824 cpuMillis=4000 containers=20 diskBytes=10737418240
    result: ok
    error: ""
    id: 9aa95033b4ef2464
    previousHash: 83295ae046aa3d62c4456cd26d47cb56f38c836a02d957ef26312d7f48f492eb
    hash: 2e23e22a26a7d5a25ff2e67b29616f5695476d2c7327feb37425c982b6340889
  - number: 12
    at: 2026-12-31T10:17:17.087Z
    endedAt: 2026-12-31T10:17:17.098Z
    who: root
    from: socket
    call: setPlacementDefault
    about: strategy=PLACEMENT_STRATEGY_PACK
    result: ok
    error: ""
    id: b3a5f419cda00db5
    previousHash: 2e23e22a26a7d5a25ff2e67b29616f5695476d2c7327feb37425c982b6340889
    hash: 4c46d3f8285cc0386e07ad3123c4466fb8bc72ffc70a149b5a65149f3ba95558
  - number: 13
    at: 2026-12-31T10:17:17.192Z
    endedAt: 2026-12-31T10:17:17.204Z
    who: root
    from: socket
    call: setShutdownDrain
    about: enabled=true deadlineSeconds=240
    result: ok
    error: ""
    id: ec51df968726090b
    previousHash: 4c46d3f8285cc0386e07ad3123c4466fb8bc72ffc70a149b5a65149f3ba95558
    hash: 5ce79083d1bd09550a2e3f37b53c6450ae5be55053ce6a4d59e60615e069084e
  - number: 14
    at: 2026-12-31T10:17:17.291Z
    endedAt: 2026-12-31T10:17:17.309Z
    who: root
    from: socket
    call: setDirectMoves
    about: enabled=true
    result: ok
    error: ""
    id: 9e2ea5cf46718644
    previousHash: 5ce79083d1bd09550a2e3f37b53c6450ae5be55053ce6a4d59e60615e069084e
    hash: 26935547bb90800274bfd7ed181275bda7501f7f3bd2ba528fcbecae724ade69
  - number: 15
    at: 2026-12-31T10:17:17.403Z
    endedAt: 2026-12-31T10:17:17.427Z
    who: root
    from: socket
    call: setBalance
    about: settings={policy=BALANCE_POLICY_RECOMMEND threshold=0.25 windows="Mon-Fri 22:00-06:00"} fields=[policy threshold windows]
    result: ok
    error: ""
    id: 390ac66ac031fd84
    previousHash: 26935547bb90800274bfd7ed181275bda7501f7f3bd2ba528fcbecae724ade69
    hash: c4dca2a8ab6eec210da4c97a8e50a206ad1ed3cc9c72a4a4107bcee3d974e0dc
  - number: 16
    at: 2026-12-31T10:17:17.492Z
    endedAt: 2026-12-31T10:17:17.506Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n3 schedulable=false
    result: ok
    error: ""
    id: 7a642b22a01cdfb2
    previousHash: c4dca2a8ab6eec210da4c97a8e50a206ad1ed3cc9c72a4a4107bcee3d974e0dc
    hash: 55b02c4714da383451274149cd287af02c6c4bb9d3d7752e02218c3b7d70f203
  - number: 17
    at: 2026-12-31T10:17:17.679Z
    endedAt: 2026-12-31T10:17:17.704Z
    who: root
    from: socket
    call: setSecret
    about: project=team name=password value=(hidden)
    result: ok
    error: ""
    id: 5aff9e00263283bb
    previousHash: 55b02c4714da383451274149cd287af02c6c4bb9d3d7752e02218c3b7d70f203
    hash: 196903a60f029b22dad205d850d4958e0be07b4198b7e0b1eb6cda7d7c3724a2
  - number: 18
    at: 2026-12-31T10:17:17.779Z
    endedAt: 2026-12-31T10:17:17.786Z
    who: root
    from: socket
    call: setSecret
    about: project=team name=motd config=true value=(hidden)
    result: ok
    error: ""
    id: a69bbe2a026f1a9d
    previousHash: 196903a60f029b22dad205d850d4958e0be07b4198b7e0b1eb6cda7d7c3724a2
    hash: c39ac582bfe77fe9a2924020ec3337f2a77e07ee44b4bfbb8bbb665249f9daf8
  - number: 19
    at: 2026-12-31T10:17:17.837Z
    endedAt: 2026-12-31T10:17:17.843Z
    who: root
    from: socket
    call: createNetwork
    about: name=back project=team range=10.1.0.0/24 range6=fd00:1::/64 routed=false number=0 next=0 createdAtMs=0
    result: ok
    error: ""
    id: 26b2fe3543644b80
    previousHash: c39ac582bfe77fe9a2924020ec3337f2a77e07ee44b4bfbb8bbb665249f9daf8
    hash: 4121488b98c01456f2a0c92a9c68cc80d5d7c0799f4e7f0fee75228b8c354c78
  - number: 20
    at: 2026-12-31T10:17:17.872Z
    endedAt: 2026-12-31T10:17:17.876Z
    who: root
    from: socket
    call: createNetwork
    about: name=office range=192.0.2.50-192.0.2.99 external=eth0 routed=false number=0 next=0 createdAtMs=0
    result: ok
    error: ""
    id: 93dd649ced75c34e
    previousHash: 4121488b98c01456f2a0c92a9c68cc80d5d7c0799f4e7f0fee75228b8c354c78
    hash: 29c75d075ec0f36587f93ca2356892b8e4b1add7b45eb3b600df5d93ba23d1c9
  - number: 21
    at: 2026-12-31T10:17:17.942Z
    endedAt: 2026-12-31T10:17:18.793Z
    who: root
    from: socket
    call: createVolume
    about: name=data project=team sizeBytes=67108864 copies=2 node=n1
    result: ok
    error: ""
    id: c4b2ae46539c2f24
    previousHash: 29c75d075ec0f36587f93ca2356892b8e4b1add7b45eb3b600df5d93ba23d1c9
    hash: 45917ca9b5f37c2839d8bf811ae7c51ff70d75dbd02833e3b4edc7a8e11921b7
  - number: 22
    at: 2026-12-31T10:17:19.293Z
    endedAt: 2026-12-31T10:17:19.364Z
    who: root
    from: socket
    call: run
    about: name=db image=tiny limits={memoryBytes=33554432 cpuMillis=100 diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 hostname=database sandbox={tmpfs={path=/tmp sizeBytes=1048576} capDrop=MKNOD} volumes={name=data path=/volume} networking={networks={network=back address=10.1.0.5} lan={network=office} allow={from=project:default port=5432}} secrets={name=password} secrets={name=motd config=true path=/etc/motd} project=team preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 0263b00d9fce9674
    previousHash: 45917ca9b5f37c2839d8bf811ae7c51ff70d75dbd02833e3b4edc7a8e11921b7
    hash: 41fa45f73b3a6c5dfd2c9ad84bd26dee591e8c6c2a1cbaf5b377c9838abd3b4b
  - number: 23
    at: 2026-12-31T10:17:27.227Z
    endedAt: 2026-12-31T10:17:27.281Z
    who: root
    from: socket
    call: createVolumeSnapshot
    about: name=data snapshot=monday
    result: ok
    error: ""
    id: 61bb843afef383fd
    previousHash: 41fa45f73b3a6c5dfd2c9ad84bd26dee591e8c6c2a1cbaf5b377c9838abd3b4b
    hash: 128b7110e724c6c5fa5fda06cc30245fcc71f61486772f73126967d353984d7c
  - number: 24
    at: 2026-12-31T10:17:27.358Z
    endedAt: 2026-12-31T10:17:28.676Z
    who: root
    from: socket
    call: createSnapshot
    about: container=db name=tuesday
    result: ok
    error: ""
    id: 2ecc8e7c8673637a
    previousHash: 128b7110e724c6c5fa5fda06cc30245fcc71f61486772f73126967d353984d7c
    hash: 80ac9c8ab65d479fc6aea622c0d6f71b35609965b7442f6c818803f8b26ebf0b
  - number: 25
    at: 2026-12-31T10:17:30.423Z
    endedAt: 2026-12-31T10:17:32.733Z
    who: root
    from: socket
    call: initBackups
    about: ""
    result: ok
    error: ""
    id: f34a874c73b06ba1
    previousHash: 80ac9c8ab65d479fc6aea622c0d6f71b35609965b7442f6c818803f8b26ebf0b
    hash: 6d2ee9a2fa2010ecd092ab6850003d7e1905e42eab1624c75a398310f933b4ef
  - number: 26
    at: 2026-12-31T10:17:32.796Z
    endedAt: 2026-12-31T10:17:37.638Z
    who: root
    from: socket
    call: createBackup
    about: container=db
    result: ok
    error: ""
    id: c88fac7f22fb9a4e
    previousHash: 6d2ee9a2fa2010ecd092ab6850003d7e1905e42eab1624c75a398310f933b4ef
    hash: 364126a12b51318356ba98238f0030492115a0dbfa72dc3c87df0842b1201fcc
  - number: 27
    at: 2026-12-31T10:17:37.718Z
    endedAt: 2026-12-31T10:17:37.738Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=61aa2c6acaf99012 (db) action=stop
    result: ok
    error: ""
    id: 9369e97854b47bf8
    previousHash: 364126a12b51318356ba98238f0030492115a0dbfa72dc3c87df0842b1201fcc
    hash: a2c3f6476eaf65910549d1de88541827051f3ab09a3951cbefb800a7048cfef0
  - number: 28
    at: 2026-12-31T10:17:39.180Z
    endedAt: 2026-12-31T10:17:39.186Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n2 schedulable=false
    result: ok
    error: ""
    id: 029c4f2fdba3f66f
    previousHash: a2c3f6476eaf65910549d1de88541827051f3ab09a3951cbefb800a7048cfef0
    hash: 619507ea8ce73597d45913063da743cc4b1f7fa982d931e8169410cb91173383
  - number: 29
    at: 2026-12-31T10:17:40.083Z
    endedAt: 2026-12-31T10:17:40.221Z
    who: root
    from: socket
    call: applyApplication
    about: application={name=shop services={name=writer replicas=1 template={image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 volumes={name=common path=/volume shared=true} networking={aliases=store} secrets={name=greeting config=true path=/etc/greeting mode=288} failover=FAILOVER_POLICY_AUTO} after={name=migrate condition=CONDITION_SUCCEEDED}} services={name=reader replicas=1 template={image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 volumes={name=common path=/volume readOnly=true shared=true} networking={networks={network=inner}} failover=FAILOVER_POLICY_AUTO}} jobs={name=migrate template={image=tiny command=(hidden) limits={} restart=RESTART_POLICY_NEVER migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 failover=FAILOVER_POLICY_AUTO} retries=2} jobs={name=nightly template={image=tiny command=(hidden) limits={} restart=RESTART_POLICY_NEVER migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 failover=FAILOVER_POLICY_AUTO} schedule="0 3 * * *" timeZone=Europe/Berlin} volumes={name=common sizeBytes=536870912 copies=2 fileSystem=xfs} networks={name=inner} values={name=greeting config=true value=(hidden)}} basis=880b73fb03ea106008839c4470dddcfb claimOnly=false
    result: ok
    error: ""
    id: 5ed88f9aa716f17e
    previousHash: 619507ea8ce73597d45913063da743cc4b1f7fa982d931e8169410cb91173383
    hash: 84bc1c10fb030645f954424cba2d6f01461444238908de3e0b1af1cac0f3ad9e
  - number: 30
    at: 2026-12-31T10:17:50.991Z
    endedAt: 2026-12-31T10:17:51.076Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n2 schedulable=true
    result: ok
    error: ""
    id: 369e6475ed8703f5
    previousHash: 84bc1c10fb030645f954424cba2d6f01461444238908de3e0b1af1cac0f3ad9e
    hash: 7dcdd2e792aa842b32a8e09019ce7b4c752e9e9cf7ba55b9308dbd16c8936be4
  - number: 31
    at: 2026-12-31T10:17:51.325Z
    endedAt: 2026-12-31T10:17:51.657Z
    who: root
    from: socket
    call: createVolumeSnapshot
    about: name=common.shop snapshot=thursday
    result: ok
    error: ""
    id: 0bb67160df546fad
    previousHash: 7dcdd2e792aa842b32a8e09019ce7b4c752e9e9cf7ba55b9308dbd16c8936be4
    hash: dd0955cd91c093cb1091bb6ac736dd3721f3133b4cacac4faa43123c1a3902eb
  - number: 32
    at: 2026-12-31T10:17:53.902Z
    endedAt: 2026-12-31T10:17:53.979Z
    who: root
    from: socket
    call: runJob
    about: name=nightly.shop
    result: ok
    error: ""
    id: 8023045f228f2bab
    previousHash: dd0955cd91c093cb1091bb6ac736dd3721f3133b4cacac4faa43123c1a3902eb
    hash: 85a7e13d7f35b1e358b09c71f82eb6236938e2db1c69e3671fd86de769ab4138
  - number: 33
    at: 2026-12-31T10:17:54.124Z
    endedAt: 2026-12-31T10:17:56.700Z
    who: root
    from: socket
    call: jobLogs
    about: name=nightly.shop run=1 attempt=1 follow=true timestamps=false
    result: ok
    error: ""
    id: ba79330e412b7009
    previousHash: 85a7e13d7f35b1e358b09c71f82eb6236938e2db1c69e3671fd86de769ab4138
    hash: 45a8618a0efb9e4fdb9269892b4664252a8c878596498d9f65b3112e0ebfc78e
  - number: 34
    at: 2026-12-31T10:17:56.794Z
    endedAt: 2026-12-31T10:17:56.848Z
    who: root
    from: socket
    call: suspendJob
    about: name=nightly.shop suspended=true
    result: ok
    error: ""
    id: dc2e5c505eaee55a
    previousHash: 45a8618a0efb9e4fdb9269892b4664252a8c878596498d9f65b3112e0ebfc78e
    hash: de521d449e34a2abe51743de13d9f76be4262f4db5d986df7d1751a3d90734b8
  - number: 35
    at: 2026-12-31T10:17:56.950Z
    endedAt: 2026-12-31T10:18:00.370Z
    who: root
    from: socket
    call: saveDefinitions
    about: ""
    result: ok
    error: ""
    id: 8989b70c0a5e5fe7
    previousHash: de521d449e34a2abe51743de13d9f76be4262f4db5d986df7d1751a3d90734b8
    hash: 1827254403d788ef86eb0ca68ee8ccc96975ca40cd4eaa2b3e40bc2d24063fbc
  - number: 36
    at: 2026-12-31T10:18:00.435Z
    endedAt: 2026-12-31T10:18:00.461Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n3 schedulable=true
    result: ok
    error: ""
    id: f6e31db93d4c0447
    previousHash: 1827254403d788ef86eb0ca68ee8ccc96975ca40cd4eaa2b3e40bc2d24063fbc
    hash: 23e8b5374fb76c13f9831b6327689f3c17d91aeb16eea3ff97b6f779a5195756
  - number: 37
    at: 2026-12-31T10:18:00.572Z
    endedAt: 2026-12-31T10:18:00.597Z
    who: root
    from: socket
    call: run
    about: name=web image=tiny env={A} limits={memoryBytes=33554432 cpuMillis=500 pids=50 diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE labels={app=web} node=n1 stopGraceSeconds=1 project=team priority=5 preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 0bde380f1b8c903d
    previousHash: 23e8b5374fb76c13f9831b6327689f3c17d91aeb16eea3ff97b6f779a5195756
    hash: 9df6e8b19400c66bfd47f01338b0fcad298878c6ddf44539539340afe788b54b
  - number: 38
    at: 2026-12-31T10:18:02.724Z
    endedAt: 2026-12-31T10:18:02.746Z
    who: root
    from: socket
    call: run
    about: name=files image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 ports={hostPort=8080 containerPort=80 protocol=tcp} preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 4c760c00e5765df0
    previousHash: 9df6e8b19400c66bfd47f01338b0fcad298878c6ddf44539539340afe788b54b
    hash: 263d5d5eabf0222c9b2782643e6fdd02a0e832d8273e586a6649a12b468ab778
  - number: 39
    at: 2026-12-31T10:18:04.101Z
    endedAt: 2026-12-31T10:18:04.120Z
    who: root
    from: socket
    call: run
    about: name=pinned image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_NEVER node=n2 stopGraceSeconds=1 constraints={key=zone value=b} preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: f4c1eb0534beb65b
    previousHash: 263d5d5eabf0222c9b2782643e6fdd02a0e832d8273e586a6649a12b468ab778
    hash: d156bec8d26f36ee4fe16d4b5035b364606a3db4c3e9b584208fcdf4103c9540
  - number: 40
    at: 2026-12-31T10:18:07.086Z
    endedAt: 2026-12-31T10:18:07.102Z
    who: root
    from: socket
    call: run
    about: name=moved image=tiny limits={} restart=RESTART_POLICY_ON_FAILURE migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 2266b3c9a22caf0e
    previousHash: d156bec8d26f36ee4fe16d4b5035b364606a3db4c3e9b584208fcdf4103c9540
    hash: 39e2ed7c3a42a5a05684c98efc888862367d79748cdbe6f9428cb1b2bb5438d2
  - number: 41
    at: 2026-12-31T10:18:09.007Z
    endedAt: 2026-12-31T10:18:09.018Z
    who: root
    from: socket
    call: run
    about: name=gone image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n3 stopGraceSeconds=1 preemption=PREEMPTION_POLICY_MOVE
    result: ok
    error: ""
    id: 38467e5479d209f2
    previousHash: 39e2ed7c3a42a5a05684c98efc888862367d79748cdbe6f9428cb1b2bb5438d2
    hash: b5be1685d2b4caf67aabe164b7bff1089f21c5b362c8788a9cb0a8f3a88e6bb6
  - number: 42
    at: 2026-12-31T10:18:12.493Z
    endedAt: 2026-12-31T10:18:12.550Z
    who: root
    from: socket
    call: run
    about: name=sleeper image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n1 stopGraceSeconds=1 sandbox={tmpfs={path=/tmp sizeBytes=1048576}} verifyMoves=true preemption=PREEMPTION_POLICY_MOVE sleepAfterSeconds=3600
    result: ok
    error: ""
    id: 233c70a62cefc750
    previousHash: b5be1685d2b4caf67aabe164b7bff1089f21c5b362c8788a9cb0a8f3a88e6bb6
    hash: 4f93f5bd43ed54027dbc949dabcc7e5010cd01db0addd90cb7aa647c7e3e0c79
  - number: 43
    at: 2026-12-31T10:18:14.185Z
    endedAt: 2026-12-31T10:18:14.228Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=33f3fb95f9c5348c (sleeper) action=sleep
    result: ok
    error: ""
    id: 2934c48802739000
    previousHash: 4f93f5bd43ed54027dbc949dabcc7e5010cd01db0addd90cb7aa647c7e3e0c79
    hash: 60e2b2a0578a7f096a1525f5398767426481aa472c0b9ff73e4309fd74ddd181
  - number: 44
    at: 2026-12-31T10:18:20.139Z
    endedAt: 2026-12-31T10:18:20.147Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=2b687bffb49bc5fc (files) action=stop
    result: ok
    error: ""
    id: 21b8e99194a0f0d2
    previousHash: 60e2b2a0578a7f096a1525f5398767426481aa472c0b9ff73e4309fd74ddd181
    hash: 602d9cd1b919f63cc8d55249322c00c5623641ba30a0e5c24830f19e3c082275
  - number: 45
    at: 2026-12-31T10:18:21.511Z
    endedAt: 2026-12-31T10:18:21.517Z
    who: root
    from: socket
    call: removeContainer
    about: nameOrId=78a43323e1163f8f (gone) force=true
    result: ok
    error: ""
    id: 8bf1a5b670329f98
    previousHash: 602d9cd1b919f63cc8d55249322c00c5623641ba30a0e5c24830f19e3c082275
    hash: bf6d4b1a6f327f087deeffba8d0f1c75068638cf563a12203f450cfa8b967008
  - number: 46
    at: 2026-12-31T10:18:22.058Z
    endedAt: 2026-12-31T10:18:22.084Z
    who: root
    from: socket
    call: applyServices
    about: services={spec={name=site replicas=2 template={image=tiny env={VERSION} limits={memoryBytes=16777216 cpuMillis=100 diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 project=team failover=FAILOVER_POLICY_AUTO} spread={} update={batch=1 order=UPDATE_ORDER_START_FIRST onFailure=ON_FAILURE_ROLLBACK monitorMs=1000 timeoutMs=120000} disruption={maxUnavailable=1}} expectedVersion=0} dryRun=false
    result: ok
    error: ""
    id: bfa8dc2735eadae9
    previousHash: bf6d4b1a6f327f087deeffba8d0f1c75068638cf563a12203f450cfa8b967008
    hash: 2f9fcb3ffe4ab36ff27fa037336a98b849443745d1411b8c98f9e271779bc16f
  - number: 47
    at: 2026-12-31T10:18:25.963Z
    endedAt: 2026-12-31T10:18:25.967Z
    who: root
    from: socket
    call: applyServices
    about: services={spec={name=site replicas=2 template={image=tiny env={VERSION} limits={memoryBytes=16777216 cpuMillis=100 diskBytes=67108864} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE stopGraceSeconds=1 project=team failover=FAILOVER_POLICY_AUTO} spread={} update={batch=1 order=UPDATE_ORDER_START_FIRST onFailure=ON_FAILURE_ROLLBACK monitorMs=1000 timeoutMs=120000} disruption={maxUnavailable=1}} expectedVersion=1} dryRun=false
    result: ok
    error: ""
    id: 8b093f0258fda3df
    previousHash: 2f9fcb3ffe4ab36ff27fa037336a98b849443745d1411b8c98f9e271779bc16f
    hash: 54050c6b71f6af800e01541e2712b08caeaf0a0163102f433016c311b80335e1
  - number: 48
    at: 2026-12-31T10:18:38.360Z
    endedAt: 2026-12-31T10:18:38.373Z
    who: root
    from: socket
    call: scaleService
    about: name=site replicas=3
    result: ok
    error: ""
    id: bc2e0f8e2b495b63
    previousHash: 54050c6b71f6af800e01541e2712b08caeaf0a0163102f433016c311b80335e1
    hash: 611d6eabb13595b8f56c24d27d135f683e62f12a5bb73c23ed5c39084c88d293
  - number: 49
    at: 2026-12-31T10:18:39.504Z
    endedAt: 2026-12-31T10:18:39.519Z
    who: root
    from: socket
    call: run
    about: name=guarded image=tiny limits={} restart=RESTART_POLICY_ALWAYS migration=MIGRATION_POLICY_LIVE node=n2 stopGraceSeconds=1 preemption=PREEMPTION_POLICY_MOVE checkpointEverySeconds=15
    result: ok
    error: ""
    id: 7318bbe531fe8970
    previousHash: 611d6eabb13595b8f56c24d27d135f683e62f12a5bb73c23ed5c39084c88d293
    hash: e401c1dd8be6376496ec22d65433879e5405b2f3831a70ba8dccaa8dfffc0d50
  - number: 50
    at: 2026-12-31T10:18:40.065Z
    endedAt: 2026-12-31T10:18:40.077Z
    who: root
    from: socket
    call: createCheckpoint
    about: container=pinned
    result: ok
    error: ""
    id: 24616e26777453e7
    previousHash: e401c1dd8be6376496ec22d65433879e5405b2f3831a70ba8dccaa8dfffc0d50
    hash: bfe2da819a9fe0b057550ca3cd5fabf3033870073f1d34103025c1639c596ec0
  - number: 51
    at: 2026-12-31T10:18:41.290Z
    endedAt: 2026-12-31T10:18:41.302Z
    who: root
    from: socket
    call: move
    about: nameOrId=moved node=n2 mode=MIGRATION_MODE_AUTO blackoutBudgetMs=0 dryRun=false bandwidthBytesPerSecond=0
    result: ok
    error: ""
    id: 710f0462ca9cd184
    previousHash: bfe2da819a9fe0b057550ca3cd5fabf3033870073f1d34103025c1639c596ec0
    hash: a6c2e43f1c9c9e34f0c5c93867050bf5690930cfe16aeda2f579ff688b0f9c46
  - number: 52
    at: 2026-12-31T10:19:10.852Z
    endedAt: 2026-12-31T10:19:13.966Z
    who: root
    from: socket
    call: drain
    about: node=n3 deadlineSeconds=1 evacuate=true parallel=0 dryRun=false force=false perLink=0 follow=false
    result: ok
    error: ""
    id: 012bec89c2d4514c
    previousHash: a6c2e43f1c9c9e34f0c5c93867050bf5690930cfe16aeda2f579ff688b0f9c46
    hash: 32221cd49ac1492db4440d91cb20f14ae80712a3440043bde5f070a0ee9c1e07
  - number: 53
    at: 2026-12-31T10:19:14.122Z
    endedAt: 2026-12-31T10:19:17.222Z
    who: root
    from: socket
    call: drain
    about: node=n1 deadlineSeconds=43200 parallel=0 dryRun=false force=false perLink=0 evacuate=false follow=false
    result: ok
    error: ""
    id: 587a74e2a50c5ee2
    previousHash: 32221cd49ac1492db4440d91cb20f14ae80712a3440043bde5f070a0ee9c1e07
    hash: a9c1c41b141df57e70be9a0cb4d69fd2eb4d567e35c3eb668262cd542acc712f
app ls -o json:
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
    createdAt: 2026-12-31T10:17:40.097Z
    changedAt: 2026-12-31T10:17:40.097Z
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
  createdAt: 2026-12-31T10:17:40.097Z
  changedAt: 2026-12-31T10:17:40.097Z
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
  createdAt: 2026-12-31T10:17:40.184Z
  containers:
    - name: writer-1.shop
      id: 6f267d869f198a02
      image: tiny
      node: n1
      state: migrating
      address: 10.80.0.5
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2026-12-31T10:17:43.551Z
      blockers: []
      health: null
      restartInMs: null
      service: writer.shop
      waitsFor: null
      limits:
        memoryBytes:
          limit: 4212256085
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
      at: 2026-12-31T10:17:40.184Z
      image: tiny
      imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
    at: 2026-12-31T10:18:22.058Z
    image: tiny
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
    state: replaced
    changes: []
    files: []
    failure: null
  - revision: 2
    at: 2026-12-31T10:18:25.963Z
    image: tiny
    imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
      createdAt: 2026-12-31T10:17:40.140Z
      endedAt: 2026-12-31T10:17:43.484Z
      attempts:
        - node: n1
          startedAt: 2026-12-31T10:17:42.532Z
          endedAt: 2026-12-31T10:17:43.484Z
          exitCode: 0
          failure: null
    message: null
    createdAt: 2026-12-31T10:17:40.140Z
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
      createdAt: 2026-12-31T10:17:53.902Z
      endedAt: 2026-12-31T10:17:56.469Z
      attempts:
        - node: n1
          startedAt: 2026-12-31T10:17:55.986Z
          endedAt: 2026-12-31T10:17:56.469Z
          exitCode: 0
          failure: null
    message: null
    createdAt: 2026-12-31T10:17:40.140Z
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
    createdAt: 2026-12-31T10:17:40.140Z
    endedAt: 2026-12-31T10:17:43.484Z
    attempts:
      - node: n1
        startedAt: 2026-12-31T10:17:42.532Z
        endedAt: 2026-12-31T10:17:43.484Z
        exitCode: 0
        failure: null
  message: null
  createdAt: 2026-12-31T10:17:40.140Z
  runs:
    - run: 1
      revision: 1
      cause: apply
      state: succeeded
      exitCode: 0
      message: null
      container: null
      createdAt: 2026-12-31T10:17:40.140Z
      endedAt: 2026-12-31T10:17:43.484Z
      attempts:
        - node: n1
          startedAt: 2026-12-31T10:17:42.532Z
          endedAt: 2026-12-31T10:17:43.484Z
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
    createdAt: 2026-12-31T10:17:53.902Z
    endedAt: 2026-12-31T10:17:56.469Z
    attempts:
      - node: n1
        startedAt: 2026-12-31T10:17:55.986Z
        endedAt: 2026-12-31T10:17:56.469Z
        exitCode: 0
        failure: null
  message: null
  createdAt: 2026-12-31T10:17:40.140Z
  runs:
    - run: 1
      revision: 1
      cause: manual
      state: succeeded
      exitCode: 0
      message: null
      container: null
      createdAt: 2026-12-31T10:17:53.902Z
      endedAt: 2026-12-31T10:17:56.469Z
      attempts:
        - node: n1
          startedAt: 2026-12-31T10:17:55.986Z
          endedAt: 2026-12-31T10:17:56.469Z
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
  - id: 8790bdc88a6a
    series: a8a84be0d05a
    own: true
    projects: 1
    networks: 2
    configs: 1
    secrets: 1
    services: 0
    jobs: 0
    takenAt: 2026-12-31T10:17:34.056Z
  - id: b37ecd9cfba4
    series: a8a84be0d05a
    own: true
    projects: 1
    networks: 3
    configs: 2
    secrets: 1
    services: 2
    jobs: 2
    takenAt: 2026-12-31T10:17:59.694Z
drain-on-shutdown -o json:
  drainOnShutdown: true
  deadlineMs: 240000
verify-moves -o json:
  verifyMoves: false
direct-moves -o json:
  directMoves: true
whoami -o json:
  name: token:ci
  roles:
    - operator:team
  expiresAt: 2027-03-31T10:17:16.035Z
audit --verify audit.jsonl: |
  the records 1 to 52 are complete, and are the cluster's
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
