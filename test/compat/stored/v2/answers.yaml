ps -o json:
  - name: db
    id: 916ff175508dc598
    image: tiny
    node: n1
    state: stopped
    address: 10.80.0.2
    restarts: 0
    epoch: 1
    labels: {}
    message: stopped
    createdAt: 2026-12-28T07:20:45.647Z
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
  - name: files
    id: 108942a4dd627a76
    image: tiny
    node: n1
    state: stopped
    address: 10.80.0.4
    restarts: 0
    epoch: 1
    labels: {}
    message: stopped
    createdAt: 2026-12-28T07:21:09.117Z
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
  - name: guarded
    id: 3b8343f1c6350f6d
    image: tiny
    node: n2
    state: running
    address: 10.80.0.13
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-28T07:21:37.480Z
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
  - name: moved
    id: b9d06ef45fb3b9f5
    image: tiny
    node: n2
    state: running
    address: 10.80.0.6
    restarts: 0
    epoch: 2
    labels: {}
    message: null
    createdAt: 2026-12-28T07:21:11.676Z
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
  - name: pinned
    id: d0c95003a4a9afb2
    image: tiny
    node: n2
    state: running
    address: 10.80.0.5
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-28T07:21:09.957Z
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
  - name: site-1
    id: 8d05ad101cf58480
    image: tiny
    node: n1
    state: migrating
    address: 10.80.0.12
    restarts: 0
    epoch: 2
    labels: {}
    message: null
    createdAt: 2026-12-28T07:21:36.000Z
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
  - name: site-3
    id: d5ca96949f8b5893
    image: tiny
    node: n1
    state: migrating
    address: 10.80.0.10
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-28T07:21:27.451Z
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
  - name: site-4
    id: 963abb4a0d8e2f92
    image: tiny
    node: n2
    state: running
    address: 10.80.0.11
    restarts: 0
    epoch: 1
    labels: {}
    message: null
    createdAt: 2026-12-28T07:21:30.787Z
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
  - name: web
    id: 51728fd61566cad6
    image: tiny
    node: n1
    state: running
    address: 10.80.0.3
    restarts: 0
    epoch: 1
    labels:
      app: web
    message: null
    createdAt: 2026-12-28T07:21:08.194Z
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
inspect web -o json:
  name: web
  id: 51728fd61566cad6
  image: tiny
  node: n1
  state: running
  address: 10.80.0.3
  restarts: 0
  epoch: 1
  labels:
    app: web
  message: null
  createdAt: 2026-12-28T07:21:08.194Z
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
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  exitCode: null
  memoryBytes: 0
  migration: null
  spec:
    name: web
    image: tiny
    imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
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
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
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
  id: 108942a4dd627a76
  image: tiny
  node: n1
  state: stopped
  address: 10.80.0.4
  restarts: 0
  epoch: 1
  labels: {}
  message: stopped
  createdAt: 2026-12-28T07:21:09.117Z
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
  desired: stopped
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  exitCode: 137
  memoryBytes: 0
  migration: null
  spec:
    name: files
    image: tiny
    imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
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
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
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
  id: d0c95003a4a9afb2
  image: tiny
  node: n2
  state: running
  address: 10.80.0.5
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2026-12-28T07:21:09.957Z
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
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  exitCode: null
  memoryBytes: 0
  migration: null
  spec:
    name: pinned
    image: tiny
    imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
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
    migration: never
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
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
  id: b9d06ef45fb3b9f5
  image: tiny
  node: n2
  state: running
  address: 10.80.0.6
  restarts: 0
  epoch: 2
  labels: {}
  message: null
  createdAt: 2026-12-28T07:21:11.676Z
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
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  exitCode: null
  memoryBytes: 0
  migration: null
  spec:
    name: moved
    image: tiny
    imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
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
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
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
  id: 3b8343f1c6350f6d
  image: tiny
  node: n2
  state: running
  address: 10.80.0.13
  restarts: 0
  epoch: 1
  labels: {}
  message: null
  createdAt: 2026-12-28T07:21:37.480Z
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
  desired: running
  lanAddress: null
  lanAddress6: null
  networks: []
  healthOutput: null
  exitCode: null
  memoryBytes: 0
  migration: null
  spec:
    name: guarded
    image: tiny
    imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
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
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 15
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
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
  id: 916ff175508dc598
  image: tiny
  node: n1
  state: stopped
  address: 10.80.0.2
  restarts: 0
  epoch: 1
  labels: {}
  message: stopped
  createdAt: 2026-12-28T07:20:45.647Z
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
  desired: stopped
  lanAddress: 192.0.2.50
  lanAddress6: null
  networks:
    - name: back
      address: 10.1.0.5
      address6: fd00:1::5
  healthOutput: null
  exitCode: 137
  memoryBytes: 0
  migration: null
  spec:
    name: db
    image: tiny
    imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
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
    migration: live
    failover: checkpoint
    checkpointEverySeconds: 0
    backupEverySeconds: 0
    backupKeep: 7d,4w
    blackoutBudgetMs: 0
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
    backoff: null
    constraints: []
    affinity: []
    antiAffinity: []
    publish: []
    strategy: default
    project: team
    priority: 0
    preemption: move
service ls -o json:
  - name: site
    state: steady
    address: 10.79.0.1
    image: tiny
    replicas: 3
    available: 3
    updated: 3
    revision: 2
    stableRevision: 2
    version: 3
    disruptionsAllowed: 1
    message: null
    createdAt: 2026-12-28T07:21:24.365Z
service inspect site -o json:
  name: site
  state: steady
  address: 10.79.0.1
  image: tiny
  replicas: 3
  available: 3
  updated: 3
  revision: 2
  stableRevision: 2
  version: 3
  disruptionsAllowed: 1
  message: null
  createdAt: 2026-12-28T07:21:24.365Z
  containers:
    - name: site-1
      id: 8d05ad101cf58480
      image: tiny
      node: n1
      state: migrating
      address: 10.80.0.12
      restarts: 0
      epoch: 2
      labels: {}
      message: null
      createdAt: 2026-12-28T07:21:36.000Z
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
      revision: 2
    - name: site-3
      id: d5ca96949f8b5893
      image: tiny
      node: n1
      state: migrating
      address: 10.80.0.10
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2026-12-28T07:21:27.451Z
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
      revision: 2
    - name: site-4
      id: 963abb4a0d8e2f92
      image: tiny
      node: n2
      state: running
      address: 10.80.0.11
      restarts: 0
      epoch: 1
      labels: {}
      message: null
      createdAt: 2026-12-28T07:21:30.787Z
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
      revision: 2
  revisions:
    - revision: 1
      at: 2026-12-28T07:21:24.365Z
      image: tiny
      imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
    - revision: 2
      at: 2026-12-28T07:21:27.396Z
      image: tiny
      imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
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
      containers: 4
      memoryBytes: 0
      cpus: 0
      diskBytes: 0
    limits:
      containers: null
      memoryBytes: null
      cpus: null
      diskBytes: null
  - name: team
    outbound: true
    used:
      containers: 5
      memoryBytes: 117440512
      cpus: 0.9
      diskBytes: 402653184
    limits:
      containers: 20
      memoryBytes: 1073741824
      cpus: 4
      diskBytes: 10737418240
placement -o json:
  strategy: pack
checkpoint ls -o json:
  - id: 2a77f4bea8ab84de
    container: pinned
    state: stored
    at: 2026-12-28T07:21:38.710Z
    source: n2
    keepers:
      - n1
      - n3
    reason: operator
    memoryBytes: 86016
    sizeBytes: 9378
    wholeBytes: 86159
    keptBytes: 9378
    base: null
    blackoutMs: 122.473
    error: null
  - id: cdc16e8120c8bfd0
    container: guarded
    state: stored
    at: 2026-12-28T07:22:07.645Z
    source: n2
    keepers:
      - n1
      - n3
    reason: periodic
    memoryBytes: 81920
    sizeBytes: 3265
    wholeBytes: 82066
    keptBytes: 13049
    base: a4c66748f01b6ea1
    blackoutMs: 129.232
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
    containers: 5
    cpus: 2
    memoryBytes: 8424512170
    load: 0
    lease: 3600000
    cpusReserved: 0.8
    memoryReservedBytes: 100663296
    fence: armed
    address: 10.77.0.11
    kernel: 6.12.0
    criu: 4.2.1
    runc: 1.3.6+ds1-1
    godwit: 0.2.0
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
    address: 10.77.0.12
    kernel: 6.12.0
    criu: 4.2.1
    runc: 1.3.6+ds1-1
    godwit: 0.2.0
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
    address: 10.77.0.13
    kernel: 6.12.0
    criu: 4.2.1
    runc: 1.3.6+ds1-1
    godwit: 0.2.0
    diskBytes: 270553174016
    diskReservedBytes: 0
    labels: {}
    pressure: null
    standstills: 0
    stoodStillMs: 0
    lastStandstill: ""
    zone: null
    ownLabels: []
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
      hotRounds: 0
      remark: is being drained
    - node: n2
      load: 0
      cpu: 0
      memory: 0
      cpuPressure: null
      memoryPressure: null
      hotRounds: 0
      remark: does not report
    - node: n3
      load: 0
      cpu: 0
      memory: 0
      cpuPressure: null
      memoryPressure: null
      hotRounds: 0
      remark: does not report
  advice: []
  advisedAt: null
  moves: []
  missesInARow: 0
  settings:
    threshold: 0.25
    roundMs: 10000
    holdRounds: 3
    smoothingMs: 20000
    settleMs: 40000
    coolDownMs: 600000
    parallel: 4
    parallelPerNode: 1
    blackoutBudgetMs: 1000
    expectedStayMs: 600000
    gainOverCost: 2
    misses: 3
    windows:
      - Mon-Fri 22:00-06:00
    policy: recommend
    freezeUntil: null
migrations -o json:
  - id: 135153143c348e16
    container: site-3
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
    error: null
    errorCode: null
    predicted: null
    containerId: d5ca96949f8b5893
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-28T07:22:16.282Z
    endedAt: null
    phases:
      freezeMs: 0
      dumpMs: 0
      transferMs: 0
      restoreMs: 0
      resumeMs: 0
  - id: 5c9c0bd74c5a3007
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
    error: null
    errorCode: null
    predicted: null
    containerId: 8d05ad101cf58480
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-28T07:22:16.282Z
    endedAt: null
    phases:
      freezeMs: 0
      dumpMs: 0
      transferMs: 0
      restoreMs: 0
      resumeMs: 0
  - id: 7cf547482c27f86e
    container: site-1
    from: n3
    to: n1
    mode: precopy
    state: finished
    rounds: 2
    blackoutMs: 230.444
    totalMs: 2271
    memoryBytes: 86016
    sentBytes: 9472
    reusedBytes: 0
    filesystemBytes: 43520
    error: null
    errorCode: null
    predicted:
      mode: precopy
      rounds: 2
      blackoutMs: 175.262
      totalMs: 880.642
      memoryBytes: 73728
      sentBytes: 974
      filesystemBytes: 144
      processes: 1
      dirtyBytesPerSecond: 0
      copyBytesPerSecond: 200000000
      cpuPercent: 100
      refusal: null
    containerId: 8d05ad101cf58480
    reason: drain
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-28T07:22:10.745Z
    endedAt: 2026-12-28T07:22:13.024Z
    phases:
      freezeMs: 5.37
      dumpMs: 33.719
      transferMs: 29.818
      restoreMs: 110.436
      resumeMs: 22.985
  - id: ba07f12980777119
    container: moved
    from: n1
    to: n2
    mode: precopy
    state: finished
    rounds: 2
    blackoutMs: 335.278
    totalMs: 3140
    memoryBytes: 81920
    sentBytes: 9379
    reusedBytes: 0
    filesystemBytes: 43520
    error: null
    errorCode: null
    predicted:
      mode: precopy
      rounds: 2
      blackoutMs: 175.262
      totalMs: 880.642
      memoryBytes: 73728
      sentBytes: 1142
      filesystemBytes: 141
      processes: 1
      dirtyBytesPerSecond: 0
      copyBytesPerSecond: 200000000
      cpuPercent: 100
      refusal: null
    containerId: b9d06ef45fb3b9f5
    reason: operator
    balance: null
    phase: null
    bytesDone: 0
    bytesTotal: 0
    copy: null
    startedAt: 2026-12-28T07:21:40.233Z
    endedAt: 2026-12-28T07:21:43.374Z
    phases:
      freezeMs: 11.234
      dumpMs: 90.341
      transferMs: 27.686
      restoreMs: 118.707
      resumeMs: 40.337
image ls -o json:
  - name: snapshot/db:tuesday
    digest: sha256:700e74e4ee3d96da9a8c484b43e38c752237a359e6893577971d4b48e821add7
    sizeBytes: 77824
    layers: 2
    usedBy: 0
    importedAt: 2026-12-28T07:20:56.832Z
    project: team
  - name: tiny
    digest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
    sizeBytes: 20480
    layers: 1
    usedBy: 9
    importedAt: 2026-12-28T07:20:42.560Z
    project: null
failover -o json:
  failover: true
events -o json:
  - at: 2026-12-28T07:20:27.672Z
    sequence: 1
    kind: leader.elected
    subject: dev-1e8434
    message: epoch 1
    project: null
    by: null
  - at: 2026-12-28T07:20:27.672Z
    sequence: 1
    kind: limits.set
    subject: cluster
    message: "for containers without their own: 50% of the host's memory, 8192 processes, 1048576 open files, 16 MiB of output"
    project: null
    by: null
  - at: 2026-12-28T07:20:34.465Z
    sequence: 2
    kind: node.joined
    subject: n1
    message: 10.77.0.11
    project: null
    by: null
  - at: 2026-12-28T07:20:35.193Z
    sequence: 3
    kind: node.joined
    subject: n2
    message: 10.77.0.12
    project: null
    by: null
  - at: 2026-12-28T07:20:35.720Z
    sequence: 4
    kind: node.fence
    subject: n1
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
  - at: 2026-12-28T07:20:36.232Z
    sequence: 5
    kind: node.fence
    subject: n2
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
  - at: 2026-12-28T07:20:36.629Z
    sequence: 6
    kind: node.joined
    subject: n3
    message: 10.77.0.13
    project: null
    by: null
  - at: 2026-12-28T07:20:37.415Z
    sequence: 7
    kind: node.fence
    subject: n3
    message: "armed: freezes its containers 180 s after its last answered report"
    project: null
    by: null
  - at: 2026-12-28T07:20:38.670Z
    sequence: 8
    kind: voters.set
    subject: cluster
    message: n1, n2, n3
    project: null
    by: null
  - at: 2026-12-28T07:20:42.561Z
    sequence: 10
    kind: image.added
    subject: tiny
    message: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
    project: null
    by: root
  - at: 2026-12-28T07:20:42.829Z
    sequence: 12
    kind: access.set
    subject: token:ci
    message: operator:team
    project: null
    by: root
  - at: 2026-12-28T07:20:43.090Z
    sequence: 14
    kind: access.set
    subject: token:former
    message: viewer
    project: null
    by: root
  - at: 2026-12-28T07:20:43.316Z
    sequence: 16
    kind: access.removed
    subject: token:former
    message: ""
    project: null
    by: root
  - at: 2026-12-28T07:20:43.431Z
    sequence: 18
    kind: access.set
    subject: cert:anna
    message: viewer, operator:team
    project: null
    by: root
  - at: 2026-12-28T07:20:43.532Z
    sequence: 20
    kind: access.set
    subject: group:platform
    message: admin
    project: null
    by: root
  - at: 2026-12-28T07:20:43.706Z
    sequence: 22
    kind: limits.set
    subject: cluster
    message: "for containers without their own: 50% of the host's memory, 2000 processes, 1048576 open files, 8 MiB of output"
    project: null
    by: root
  - at: 2026-12-28T07:20:43.846Z
    sequence: 24
    kind: kept.set
    subject: cluster
    message: for 259200 s
    project: null
    by: root
  - at: 2026-12-28T07:20:44.030Z
    sequence: 26
    kind: node.labelled
    subject: n1
    message: zone=a disk=ssd
    project: null
    by: root
  - at: 2026-12-28T07:20:44.103Z
    sequence: 28
    kind: node.labelled
    subject: n2
    message: zone=b
    project: null
    by: root
  - at: 2026-12-28T07:20:44.172Z
    sequence: 30
    kind: project.set
    subject: team
    message: ""
    project: null
    by: root
  - at: 2026-12-28T07:20:44.267Z
    sequence: 32
    kind: placement.default
    subject: pack
    message: ""
    project: null
    by: root
  - at: 2026-12-28T07:20:44.408Z
    sequence: 35
    kind: balance.set
    subject: balancer
    message: policy recommend
    project: null
    by: root
  - at: 2026-12-28T07:20:44.542Z
    sequence: 37
    kind: node.cordoned
    subject: n3
    message: ""
    project: null
    by: root
  - at: 2026-12-28T07:20:44.673Z
    sequence: 39
    kind: secret.set
    subject: password
    message: ""
    project: team
    by: root
  - at: 2026-12-28T07:20:44.837Z
    sequence: 41
    kind: config.set
    subject: motd
    message: ""
    project: team
    by: root
  - at: 2026-12-28T07:20:44.996Z
    sequence: 43
    kind: network.created
    subject: back
    message: 10.1.0.0/24
    project: team
    by: root
  - at: 2026-12-28T07:20:45.055Z
    sequence: 45
    kind: network.created
    subject: office
    message: 192.0.2.50-192.0.2.99
    project: null
    by: root
  - at: 2026-12-28T07:20:45.174Z
    sequence: 47
    kind: volume.created
    subject: data
    message: 64 MiB
    project: team
    by: root
  - at: 2026-12-28T07:20:45.647Z
    sequence: 49
    kind: container.created
    subject: db
    message: from tiny
    project: team
    by: root
  - at: 2026-12-28T07:20:45.647Z
    sequence: 49
    kind: container.placed
    subject: db
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:20:47.955Z
    sequence: 52
    kind: container.running
    subject: db
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:20:48.329Z
    sequence: 53
    kind: volume.replica
    subject: data
    message: on n2
    project: team
    by: null
  - at: 2026-12-28T07:20:56.835Z
    sequence: 57
    kind: image.added
    subject: snapshot/db:tuesday
    message: sha256:700e74e4ee3d96da9a8c484b43e38c752237a359e6893577971d4b48e821add7
    project: team
    by: root
  - at: 2026-12-28T07:21:06.374Z
    sequence: 62
    kind: backup.stored
    subject: db
    message: f7096c67fdcb
    project: team
    by: root
  - at: 2026-12-28T07:21:06.689Z
    sequence: 64
    kind: container.stop
    subject: db
    message: ""
    project: team
    by: root
  - at: 2026-12-28T07:21:07.998Z
    sequence: 66
    kind: container.exited
    subject: db
    message: "on n1 with code 137: stopped"
    project: team
    by: null
  - at: 2026-12-28T07:21:08.095Z
    sequence: 67
    kind: node.uncordoned
    subject: n3
    message: ""
    project: null
    by: root
  - at: 2026-12-28T07:21:08.194Z
    sequence: 69
    kind: container.created
    subject: web
    message: from tiny
    project: team
    by: root
  - at: 2026-12-28T07:21:08.194Z
    sequence: 69
    kind: container.placed
    subject: web
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:21:09.069Z
    sequence: 72
    kind: container.running
    subject: web
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:21:09.117Z
    sequence: 73
    kind: container.created
    subject: files
    message: from tiny
    project: default
    by: root
  - at: 2026-12-28T07:21:09.117Z
    sequence: 73
    kind: container.placed
    subject: files
    message: on n1
    project: default
    by: null
  - at: 2026-12-28T07:21:09.842Z
    sequence: 76
    kind: container.running
    subject: files
    message: on n1
    project: default
    by: null
  - at: 2026-12-28T07:21:09.957Z
    sequence: 77
    kind: container.created
    subject: pinned
    message: from tiny
    project: default
    by: root
  - at: 2026-12-28T07:21:09.957Z
    sequence: 77
    kind: container.placed
    subject: pinned
    message: on n2
    project: default
    by: null
  - at: 2026-12-28T07:21:11.576Z
    sequence: 80
    kind: container.running
    subject: pinned
    message: on n2
    project: default
    by: null
  - at: 2026-12-28T07:21:11.676Z
    sequence: 81
    kind: container.created
    subject: moved
    message: from tiny
    project: default
    by: root
  - at: 2026-12-28T07:21:11.676Z
    sequence: 81
    kind: container.placed
    subject: moved
    message: on n1
    project: default
    by: null
  - at: 2026-12-28T07:21:12.406Z
    sequence: 84
    kind: container.running
    subject: moved
    message: on n1
    project: default
    by: null
  - at: 2026-12-28T07:21:12.514Z
    sequence: 85
    kind: container.created
    subject: gone
    message: from tiny
    project: default
    by: root
  - at: 2026-12-28T07:21:12.514Z
    sequence: 85
    kind: container.placed
    subject: gone
    message: on n3
    project: default
    by: null
  - at: 2026-12-28T07:21:14.013Z
    sequence: 88
    kind: container.running
    subject: gone
    message: on n3
    project: default
    by: null
  - at: 2026-12-28T07:21:22.033Z
    sequence: 89
    kind: container.stop
    subject: files
    message: ""
    project: default
    by: root
  - at: 2026-12-28T07:21:23.248Z
    sequence: 91
    kind: container.exited
    subject: files
    message: "on n1 with code 137: stopped"
    project: default
    by: null
  - at: 2026-12-28T07:21:23.366Z
    sequence: 92
    kind: container.removing
    subject: gone
    message: ""
    project: default
    by: root
  - at: 2026-12-28T07:21:23.628Z
    sequence: 94
    kind: container.removed
    subject: gone
    message: ""
    project: default
    by: null
  - at: 2026-12-28T07:21:24.365Z
    sequence: 95
    kind: service.created
    subject: site
    message: 2 × tiny
    project: team
    by: root
  - at: 2026-12-28T07:21:24.388Z
    sequence: 97
    kind: container.created
    subject: site-1
    message: for the service site
    project: team
    by: null
  - at: 2026-12-28T07:21:24.388Z
    sequence: 97
    kind: container.created
    subject: site-2
    message: for the service site
    project: team
    by: null
  - at: 2026-12-28T07:21:24.491Z
    sequence: 98
    kind: container.placed
    subject: site-1
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:21:24.491Z
    sequence: 98
    kind: container.placed
    subject: site-2
    message: on n2
    project: team
    by: null
  - at: 2026-12-28T07:21:25.903Z
    sequence: 101
    kind: container.running
    subject: site-1
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:21:26.111Z
    sequence: 102
    kind: container.running
    subject: site-2
    message: on n2
    project: team
    by: null
  - at: 2026-12-28T07:21:27.146Z
    sequence: 103
    kind: service.rolled-out
    subject: site
    message: revision 1
    project: team
    by: null
  - at: 2026-12-28T07:21:27.396Z
    sequence: 104
    kind: service.changed
    subject: site
    message: 2 × tiny
    project: team
    by: root
  - at: 2026-12-28T07:21:27.451Z
    sequence: 106
    kind: container.created
    subject: site-3
    message: for the service site
    project: team
    by: null
  - at: 2026-12-28T07:21:27.466Z
    sequence: 107
    kind: container.placed
    subject: site-3
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:21:28.475Z
    sequence: 109
    kind: container.running
    subject: site-3
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:21:29.489Z
    sequence: 110
    kind: container.retired
    subject: site-1
    message: by its service site
    project: team
    by: null
  - at: 2026-12-28T07:21:30.735Z
    sequence: 111
    kind: container.exited
    subject: site-1
    message: "on n1 with code 137: stopped"
    project: team
    by: null
  - at: 2026-12-28T07:21:30.754Z
    sequence: 112
    kind: container.removing
    subject: site-1
    message: ""
    project: team
    by: null
  - at: 2026-12-28T07:21:30.787Z
    sequence: 113
    kind: container.created
    subject: site-4
    message: for the service site
    project: team
    by: null
  - at: 2026-12-28T07:21:30.816Z
    sequence: 114
    kind: container.placed
    subject: site-4
    message: on n2
    project: team
    by: null
  - at: 2026-12-28T07:21:31.486Z
    sequence: 116
    kind: container.removed
    subject: site-1
    message: ""
    project: team
    by: null
  - at: 2026-12-28T07:21:32.632Z
    sequence: 117
    kind: container.running
    subject: site-4
    message: on n2
    project: team
    by: null
  - at: 2026-12-28T07:21:34.060Z
    sequence: 118
    kind: container.retired
    subject: site-2
    message: by its service site
    project: team
    by: null
  - at: 2026-12-28T07:21:35.376Z
    sequence: 119
    kind: container.exited
    subject: site-2
    message: "on n2 with code 137: stopped"
    project: team
    by: null
  - at: 2026-12-28T07:21:35.401Z
    sequence: 120
    kind: container.removing
    subject: site-2
    message: ""
    project: team
    by: null
  - at: 2026-12-28T07:21:35.774Z
    sequence: 121
    kind: container.removed
    subject: site-2
    message: ""
    project: team
    by: null
  - at: 2026-12-28T07:21:35.786Z
    sequence: 122
    kind: service.rolled-out
    subject: site
    message: revision 2
    project: team
    by: null
  - at: 2026-12-28T07:21:35.966Z
    sequence: 123
    kind: service.scaled
    subject: site
    message: from 2 to 3
    project: team
    by: root
  - at: 2026-12-28T07:21:36.000Z
    sequence: 125
    kind: container.created
    subject: site-1
    message: for the service site
    project: team
    by: null
  - at: 2026-12-28T07:21:36.014Z
    sequence: 126
    kind: container.placed
    subject: site-1
    message: on n3
    project: team
    by: null
  - at: 2026-12-28T07:21:37.372Z
    sequence: 128
    kind: container.running
    subject: site-1
    message: on n3
    project: team
    by: null
  - at: 2026-12-28T07:21:37.480Z
    sequence: 129
    kind: container.created
    subject: guarded
    message: from tiny
    project: default
    by: root
  - at: 2026-12-28T07:21:37.480Z
    sequence: 129
    kind: container.placed
    subject: guarded
    message: on n2
    project: default
    by: null
  - at: 2026-12-28T07:21:38.582Z
    sequence: 132
    kind: container.running
    subject: guarded
    message: on n2
    project: default
    by: null
  - at: 2026-12-28T07:21:38.710Z
    sequence: 133
    kind: checkpoint.started
    subject: pinned
    message: 2a77f4bea8ab84de, to be kept on n1 and n3
    project: default
    by: root
  - at: 2026-12-28T07:21:40.064Z
    sequence: 135
    kind: checkpoint.stored
    subject: pinned
    message: "2a77f4bea8ab84de on n1 and n3: 9.2 KiB of 84.1 KiB sent, blackout 122 ms"
    project: default
    by: null
  - at: 2026-12-28T07:21:40.233Z
    sequence: 136
    kind: migration.started
    subject: moved
    message: ba07f12980777119 n1 → n2 (operator)
    project: default
    by: root
  - at: 2026-12-28T07:21:42.697Z
    sequence: 138
    kind: migration.switched
    subject: moved
    message: "ba07f12980777119: now belongs to n2"
    project: default
    by: null
  - at: 2026-12-28T07:21:42.891Z
    sequence: 139
    kind: container.running
    subject: moved
    message: on n2
    project: default
    by: null
  - at: 2026-12-28T07:21:43.374Z
    sequence: 140
    kind: migration.finished
    subject: moved
    message: "ba07f12980777119 n1 → n2: blackout 335 ms of 3140 ms"
    project: default
    by: null
  - at: 2026-12-28T07:21:54.127Z
    sequence: 142
    kind: checkpoint.stored
    subject: guarded
    message: "a4c66748f01b6ea1 on n1 and n3: 9.6 KiB of 80.1 KiB sent, blackout 370 ms"
    project: default
    by: null
  - at: 2026-12-28T07:22:09.004Z
    sequence: 144
    kind: checkpoint.stored
    subject: guarded
    message: "cdc16e8120c8bfd0 on n1 and n3: 3.2 KiB of 80.1 KiB sent, blackout 129 ms"
    project: default
    by: null
  - at: 2026-12-28T07:22:10.730Z
    sequence: 146
    kind: drain.started
    subject: n3
    message: '"godwit node return n3" moves its containers back'
    project: null
    by: root
  - at: 2026-12-28T07:22:10.745Z
    sequence: 147
    kind: migration.started
    subject: site-1
    message: 7cf547482c27f86e n3 → n1 (drain)
    project: team
    by: null
  - at: 2026-12-28T07:22:12.533Z
    sequence: 148
    kind: migration.switched
    subject: site-1
    message: "7cf547482c27f86e: now belongs to n1"
    project: team
    by: null
  - at: 2026-12-28T07:22:12.674Z
    sequence: 149
    kind: container.running
    subject: site-1
    message: on n1
    project: team
    by: null
  - at: 2026-12-28T07:22:13.024Z
    sequence: 150
    kind: migration.finished
    subject: site-1
    message: "7cf547482c27f86e n3 → n1: blackout 230 ms of 2271 ms"
    project: team
    by: null
  - at: 2026-12-28T07:22:13.033Z
    sequence: 151
    kind: drain.ended
    subject: n3
    message: drained
    project: null
    by: null
  - at: 2026-12-28T07:22:16.261Z
    sequence: 154
    kind: drain.started
    subject: n1
    message: ""
    project: null
    by: root
  - at: 2026-12-28T07:22:16.282Z
    sequence: 155
    kind: migration.started
    subject: site-1
    message: 5c9c0bd74c5a3007 n1 → n2 (drain)
    project: team
    by: null
  - at: 2026-12-28T07:22:16.282Z
    sequence: 155
    kind: migration.started
    subject: site-3
    message: 135153143c348e16 n1 → n2 (drain)
    project: team
    by: null
  - sequence: 157
    kind: leader.elected
    subject: compat
    message: epoch 2
    project: null
    by: null
limits ls -o json:
  memoryBytes: null
  memoryPercent: 50
  pids: 2000
  openFiles: 1048576
  logBytes: 8388608
volume ls -o json:
  - name: data
    id: b95b6bed9b4f540a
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
    createdAt: 2026-12-28T07:20:45.174Z
    fault: the agent of n1 is not connected to NATS; try again, or see 'godwit node ls'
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
    createdAt: 2026-12-28T07:20:44.996Z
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
    createdAt: 2026-12-28T07:20:45.055Z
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
  createdAt: 2026-12-28T07:20:44.996Z
network show -o json:
  isolation: true
  encryption: false
  entry: null
snapshot ls -o json:
  - container: db
    name: tuesday
    takenAt: 2026-12-28T07:20:56.832Z
backup ls -o json:
  - id: f7096c67fdcb
    container: db
    bytes: 94720
    scheduled: false
    takenAt: 2026-12-28T07:21:01.104Z
secret ls -o json:
  - name: password
    project: team
    sizeBytes: 20
    version: 1
    setAt: 2026-12-28T07:20:44.673Z
config ls -o json:
  - name: motd
    project: team
    sizeBytes: 16
    version: 1
    setAt: 2026-12-28T07:20:44.837Z
token ls -o json:
  - name: token:ci
    roles:
      - operator:team
    expiresAt: 2027-03-28T07:20:42.828Z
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
    expiresAt: 2027-03-28T07:20:42.828Z
audit -o json:
  - number: 1
    at: 2026-12-28T07:20:42.364Z
    endedAt: 2026-12-28T07:20:42.593Z
    who: root
    from: socket
    call: importImage
    about: name=tiny format=auto
    result: ok
    error: ""
    id: 4ef62171c111c762
    previousHash: ""
    hash: 5a14fbea464f7f77e8b28aff76884cb9b667984f6f3d733916fa1c9eb3d623c9
  - number: 2
    at: 2026-12-28T07:20:42.829Z
    endedAt: 2026-12-28T07:20:42.842Z
    who: root
    from: socket
    call: createToken
    about: name=ci role=operator project=team validSeconds=7776000
    result: ok
    error: ""
    id: b67259042ea2b1bb
    previousHash: 5a14fbea464f7f77e8b28aff76884cb9b667984f6f3d733916fa1c9eb3d623c9
    hash: 3d60bd90bcf64e56fd8f07affc073448e83222f57678321b5042a6dec08a8e57
  - number: 3
    at: 2026-12-28T07:20:43.090Z
    endedAt: 2026-12-28T07:20:43.106Z
    who: root
    from: socket
    call: createToken
    about: name=former role=viewer validSeconds=7776000
    result: ok
    error: ""
    id: 1f58f5a4f865986e
    previousHash: 3d60bd90bcf64e56fd8f07affc073448e83222f57678321b5042a6dec08a8e57
    hash: 8d5d4a3260b349e08b7d6f307542b0f19567bc23ff30ccea5679fdd22fccf46b
  - number: 4
    at: 2026-12-28T07:20:43.316Z
    endedAt: 2026-12-28T07:20:43.326Z
    who: root
    from: socket
    call: removeAccess
    about: subject=token:former
    result: ok
    error: ""
    id: 69da76cb0dfb01dd
    previousHash: 8d5d4a3260b349e08b7d6f307542b0f19567bc23ff30ccea5679fdd22fccf46b
    hash: a737e66db5373fd84e504e9146e180ee931ca41cad93b2a607c13037e4fd4e64
  - number: 5
    at: 2026-12-28T07:20:43.431Z
    endedAt: 2026-12-28T07:20:43.451Z
    who: root
    from: socket
    call: setAccess
    about: subject=cert:anna role=viewer role=operator project=team
    result: ok
    error: ""
    id: d263024219cc81e1
    previousHash: a737e66db5373fd84e504e9146e180ee931ca41cad93b2a607c13037e4fd4e64
    hash: 2a51eea0f43de8a659573731a45e16e52d3eb1b645dfbc3e5787360eb39c3189
  - number: 6
    at: 2026-12-28T07:20:43.532Z
    endedAt: 2026-12-28T07:20:43.541Z
    who: root
    from: socket
    call: setAccess
    about: subject=group:platform role=admin
    result: ok
    error: ""
    id: 3738c21cbbadd261
    previousHash: 2a51eea0f43de8a659573731a45e16e52d3eb1b645dfbc3e5787360eb39c3189
    hash: b292a09625595b1f07ae55aa1b151b20f60e0f97eafd66c1406600f5d414f138
  - number: 7
    at: 2026-12-28T07:20:43.706Z
    endedAt: 2026-12-28T07:20:43.711Z
    who: root
    from: socket
    call: setDefaultLimits
    about: pids=2000 logBytes=8388608 recommended=false
    result: ok
    error: ""
    id: ae29bac8cc2b3fc7
    previousHash: b292a09625595b1f07ae55aa1b151b20f60e0f97eafd66c1406600f5d414f138
    hash: d7e54288878910df479dab1d722e136adc7568f43a8d223d1f4cefff168aaf9c
  - number: 8
    at: 2026-12-28T07:20:43.846Z
    endedAt: 2026-12-28T07:20:43.855Z
    who: root
    from: socket
    call: setKeep
    about: seconds=259200
    result: ok
    error: ""
    id: 9fc0c5dca76ac46c
    previousHash: d7e54288878910df479dab1d722e136adc7568f43a8d223d1f4cefff168aaf9c
    hash: 040c41a54f4ad8499f8b16cb392853475f4c8df68383c58be0a5f59711ed788e
  - number: 9
    at: 2026-12-28T07:20:44.030Z
    endedAt: 2026-12-28T07:20:44.034Z
    who: root
    from: socket
    call: setNodeLabels
    about: node=n1 zone=a disk=ssd
    result: ok
    error: ""
    id: 040e45dd5d128e5f
    previousHash: 040c41a54f4ad8499f8b16cb392853475f4c8df68383c58be0a5f59711ed788e
    hash: af51f5c9d18e05b53e1ea66c826d940f5f9320c072c015720a3291c3b49d31f2
  - number: 10
    at: 2026-12-28T07:20:44.103Z
    endedAt: 2026-12-28T07:20:44.105Z
    who: root
    from: socket
    call: setNodeLabels
    about: node=n2 zone=b
    result: ok
    error: ""
    id: 524b9624a601678a
    previousHash: af51f5c9d18e05b53e1ea66c826d940f5f9320c072c015720a3291c3b49d31f2
    hash: 083b1cd4e447ac4c9271342ad7d1eb1704f07d9f5bab307ca3922408000157af
  - number: 11
    at: 2026-12-28T07:20:44.172Z
    endedAt: 2026-12-28T07:20:44.182Z
    who: root
    from: socket
    call: setProject
    about: name=team memoryBytes=1073741824 cpuMillis=4000 containers=20 diskBytes=10737418240
    result: ok
    error: ""
    id: abfa49135c7c1f8f
    previousHash: 083b1cd4e447ac4c9271342ad7d1eb1704f07d9f5bab307ca3922408000157af
    hash: 28ff669eb39436a128c1e2eb721cc2a134511d10e1f0b06ba2c6aa9b93f82d89
  - number: 12
    at: 2026-12-28T07:20:44.267Z
    endedAt: 2026-12-28T07:20:44.279Z
    who: root
    from: socket
    call: setPlacementDefault
    about: strategy=PLACEMENT_STRATEGY_PACK
    result: ok
    error: ""
    id: 3a312d0a0e41ce23
    previousHash: 28ff669eb39436a128c1e2eb721cc2a134511d10e1f0b06ba2c6aa9b93f82d89
    hash: f552d4f56c3bbf598927bcc27d977369a5839f55c7b3c20719aa0f015bc63adb
  - number: 13
    at: 2026-12-28T07:20:44.399Z
    endedAt: 2026-12-28T07:20:44.418Z
    who: root
    from: socket
    call: setBalance
    about: policy=BALANCE_POLICY_RECOMMEND threshold=0.25 windows="Mon-Fri 22:00-06:00" fields="policy threshold windows" roundMs=0 holdRounds=0 smoothingMs=0 settleMs=0 coolDownMs=0 parallel=0 parallelPerNode=0 blackoutBudgetMs=0 expectedStayMs=0 gainOverCost=0 misses=0 freezeUntilMs=0
    result: ok
    error: ""
    id: dcb6f8ed3bb9ad3e
    previousHash: f552d4f56c3bbf598927bcc27d977369a5839f55c7b3c20719aa0f015bc63adb
    hash: 01c041abbf69995a4610953931d7ff11704aef1edb9c23537632df4af1cd9c81
  - number: 14
    at: 2026-12-28T07:20:44.542Z
    endedAt: 2026-12-28T07:20:44.552Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n3 schedulable=false
    result: ok
    error: ""
    id: 35d826b2ba86b0be
    previousHash: 01c041abbf69995a4610953931d7ff11704aef1edb9c23537632df4af1cd9c81
    hash: f9523a07e821448f641bf71db28c75aab07fe8765f6cff61ddf67d12d578c0fb
  - number: 15
    at: 2026-12-28T07:20:44.673Z
    endedAt: 2026-12-28T07:20:44.710Z
    who: root
    from: socket
    call: setSecret
    about: project=team name=password config=false
    result: ok
    error: ""
    id: 77694c965f958728
    previousHash: f9523a07e821448f641bf71db28c75aab07fe8765f6cff61ddf67d12d578c0fb
    hash: 944eafbf0d95a8d3ae7db6d58a15ca1b801ad12520e62eafe02f024f64d43db4
  - number: 16
    at: 2026-12-28T07:20:44.837Z
    endedAt: 2026-12-28T07:20:44.845Z
    who: root
    from: socket
    call: setSecret
    about: project=team name=motd config=true
    result: ok
    error: ""
    id: 3ec19bd710c26be7
    previousHash: 944eafbf0d95a8d3ae7db6d58a15ca1b801ad12520e62eafe02f024f64d43db4
    hash: 9404971fd997ded6c064b2bc6f0eedf8d465eac0493620f079360850db7792e3
  - number: 17
    at: 2026-12-28T07:20:44.996Z
    endedAt: 2026-12-28T07:20:45.008Z
    who: root
    from: socket
    call: createNetwork
    about: name=back project=team range=10.1.0.0/24 range6=fd00:1::/64 routed=false number=0 next=0 createdAtMs=0
    result: ok
    error: ""
    id: 201bd45ad999fa87
    previousHash: 9404971fd997ded6c064b2bc6f0eedf8d465eac0493620f079360850db7792e3
    hash: 4d10be9f78e3cfd9b5b1e4e4de29caa29fe7a4096c95b72a6cf491c680453c3f
  - number: 18
    at: 2026-12-28T07:20:45.055Z
    endedAt: 2026-12-28T07:20:45.058Z
    who: root
    from: socket
    call: createNetwork
    about: name=office range=192.0.2.50-192.0.2.99 external=eth0 routed=false number=0 next=0 createdAtMs=0
    result: ok
    error: ""
    id: 919ce29451a39696
    previousHash: 4d10be9f78e3cfd9b5b1e4e4de29caa29fe7a4096c95b72a6cf491c680453c3f
    hash: e2d501b85e9de63645516330e0d2a72efae784dda31458b50b8e33db4387288b
  - number: 19
    at: 2026-12-28T07:20:45.174Z
    endedAt: 2026-12-28T07:20:45.475Z
    who: root
    from: socket
    call: createVolume
    about: name=data project=team sizeBytes=67108864 copies=2 node=n1
    result: ok
    error: ""
    id: fbd5117008704a89
    previousHash: e2d501b85e9de63645516330e0d2a72efae784dda31458b50b8e33db4387288b
    hash: 85969d3fd839b436a279db79805b5e8a722784f57c60bd6901bb4a837f3987bf
  - number: 20
    at: 2026-12-28T07:20:45.647Z
    endedAt: 2026-12-28T07:20:45.682Z
    who: root
    from: socket
    call: run
    about: name=db image=tiny node=n1 project=team
    result: ok
    error: ""
    id: 5cc3a016b9f9be90
    previousHash: 85969d3fd839b436a279db79805b5e8a722784f57c60bd6901bb4a837f3987bf
    hash: 81051b92d6d3717fab544c382c508eff408f65e55c5056dfc1b29c18e398c526
  - number: 21
    at: 2026-12-28T07:20:55.678Z
    endedAt: 2026-12-28T07:20:55.766Z
    who: root
    from: socket
    call: createVolumeSnapshot
    about: name=data snapshot=monday
    result: ok
    error: ""
    id: 9a136ecfa18e5ffd
    previousHash: 81051b92d6d3717fab544c382c508eff408f65e55c5056dfc1b29c18e398c526
    hash: 9610f919309bc117abd10f2e3a8be107412a2c66dfad8a4c12ccaae2a24111ba
  - number: 22
    at: 2026-12-28T07:20:55.968Z
    endedAt: 2026-12-28T07:20:56.894Z
    who: root
    from: socket
    call: createSnapshot
    about: container=db name=tuesday
    result: ok
    error: ""
    id: 35cdb9283e8428ae
    previousHash: 9610f919309bc117abd10f2e3a8be107412a2c66dfad8a4c12ccaae2a24111ba
    hash: 3ccb627cc36274f3ab45aa691ae0ef35ac1e96db3b09df5d1970823fbf78f8c4
  - number: 23
    at: 2026-12-28T07:20:57.108Z
    endedAt: 2026-12-28T07:21:00.950Z
    who: root
    from: socket
    call: initBackups
    about: ""
    result: ok
    error: ""
    id: e48fd31dcda5c740
    previousHash: 3ccb627cc36274f3ab45aa691ae0ef35ac1e96db3b09df5d1970823fbf78f8c4
    hash: 509d8f6202e8d67671750975f83948940c0339662a0114d483d098ef90166f28
  - number: 24
    at: 2026-12-28T07:21:01.099Z
    endedAt: 2026-12-28T07:21:06.412Z
    who: root
    from: socket
    call: createBackup
    about: container=db
    result: ok
    error: ""
    id: 37a0677ed73d97d8
    previousHash: 509d8f6202e8d67671750975f83948940c0339662a0114d483d098ef90166f28
    hash: 698c6fd2948f6fdd34447437ad709da7ea9c3a26f8cd72eda92abfcd516beb54
  - number: 25
    at: 2026-12-28T07:21:06.689Z
    endedAt: 2026-12-28T07:21:06.700Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=916ff175508dc598 action=stop
    result: ok
    error: ""
    id: 259b5471b2c01b6e
    previousHash: 698c6fd2948f6fdd34447437ad709da7ea9c3a26f8cd72eda92abfcd516beb54
    hash: 95a319c6ac717e35fd821b5ecaa0bb940b5373517fea83c290dba89bdc9e9a15
  - number: 26
    at: 2026-12-28T07:21:08.095Z
    endedAt: 2026-12-28T07:21:08.104Z
    who: root
    from: socket
    call: setSchedulable
    about: node=n3 schedulable=true
    result: ok
    error: ""
    id: 62abd3074d3cbfbb
    previousHash: 95a319c6ac717e35fd821b5ecaa0bb940b5373517fea83c290dba89bdc9e9a15
    hash: a50b8ecd20c33c56c620c056b79ac6e9a3a06e41754c991df0ae5201d2617bef
  - number: 27
    at: 2026-12-28T07:21:08.194Z
    endedAt: 2026-12-28T07:21:08.210Z
    who: root
    from: socket
    call: run
    about: name=web image=tiny node=n1 project=team
    result: ok
    error: ""
    id: 49972658de189331
    previousHash: a50b8ecd20c33c56c620c056b79ac6e9a3a06e41754c991df0ae5201d2617bef
    hash: 2a5d1600e222a571534c1ea618254e631079b3957a5f8b5e5d86c35895adef02
  - number: 28
    at: 2026-12-28T07:21:09.117Z
    endedAt: 2026-12-28T07:21:09.124Z
    who: root
    from: socket
    call: run
    about: name=files image=tiny node=n1
    result: ok
    error: ""
    id: 5358cccd6dfb4b4d
    previousHash: 2a5d1600e222a571534c1ea618254e631079b3957a5f8b5e5d86c35895adef02
    hash: 2f4a0f856950305217cac7bea1043e33834745f2212e4da59e8bcefc945eb8d3
  - number: 29
    at: 2026-12-28T07:21:09.957Z
    endedAt: 2026-12-28T07:21:09.976Z
    who: root
    from: socket
    call: run
    about: name=pinned image=tiny node=n2
    result: ok
    error: ""
    id: 2d160052227756f2
    previousHash: 2f4a0f856950305217cac7bea1043e33834745f2212e4da59e8bcefc945eb8d3
    hash: e074bbb71db854879befe9c65485c5e5477da66f99b83a8bbfd14adde5241ecc
  - number: 30
    at: 2026-12-28T07:21:11.676Z
    endedAt: 2026-12-28T07:21:11.685Z
    who: root
    from: socket
    call: run
    about: name=moved image=tiny node=n1
    result: ok
    error: ""
    id: 5c92f902a43dc61b
    previousHash: e074bbb71db854879befe9c65485c5e5477da66f99b83a8bbfd14adde5241ecc
    hash: 8963e7970de27fb51391e73f7ebc9169abd6a4a7b07dc0a39d64148a7ce05227
  - number: 31
    at: 2026-12-28T07:21:12.514Z
    endedAt: 2026-12-28T07:21:12.523Z
    who: root
    from: socket
    call: run
    about: name=gone image=tiny node=n3
    result: ok
    error: ""
    id: 0f7191de5d654a5e
    previousHash: 8963e7970de27fb51391e73f7ebc9169abd6a4a7b07dc0a39d64148a7ce05227
    hash: 6df0868c0b71cdc83f9d963e2b4bbe33554116e0efc81d8ac54c66a2b616e05a
  - number: 32
    at: 2026-12-28T07:21:22.033Z
    endedAt: 2026-12-28T07:21:22.045Z
    who: root
    from: socket
    call: setDesired
    about: nameOrId=108942a4dd627a76 action=stop
    result: ok
    error: ""
    id: eb642e000b051f6f
    previousHash: 6df0868c0b71cdc83f9d963e2b4bbe33554116e0efc81d8ac54c66a2b616e05a
    hash: e80553fc54a434261fabd2b606739484f880c7deaf6bc709a1fef2aa5e789350
  - number: 33
    at: 2026-12-28T07:21:23.366Z
    endedAt: 2026-12-28T07:21:23.376Z
    who: root
    from: socket
    call: removeContainer
    about: nameOrId=aeda13518f57fe76 force=true
    result: ok
    error: ""
    id: 3b9d95e09964d868
    previousHash: e80553fc54a434261fabd2b606739484f880c7deaf6bc709a1fef2aa5e789350
    hash: 9d083e3dfd994213a1f290a83c49f7a1fb834e333dbbd86664a58ac78666b603
  - number: 34
    at: 2026-12-28T07:21:24.365Z
    endedAt: 2026-12-28T07:21:24.377Z
    who: root
    from: socket
    call: applyServices
    about: name=site replicas=2 expectedVersion=0 dryRun=false
    result: ok
    error: ""
    id: 3da01544a1f67838
    previousHash: 9d083e3dfd994213a1f290a83c49f7a1fb834e333dbbd86664a58ac78666b603
    hash: ddf6a8dd895cdd1be7d1e0345184930b552f0ac805f6e54902dfc873d11aa27b
  - number: 35
    at: 2026-12-28T07:21:27.396Z
    endedAt: 2026-12-28T07:21:27.408Z
    who: root
    from: socket
    call: applyServices
    about: name=site replicas=2 expectedVersion=1 dryRun=false
    result: ok
    error: ""
    id: 9b94aeae7de5573e
    previousHash: ddf6a8dd895cdd1be7d1e0345184930b552f0ac805f6e54902dfc873d11aa27b
    hash: ac417980634c562fa9083e1076cca0725b539c7914a16b2ffa5503915d335d9b
  - number: 36
    at: 2026-12-28T07:21:35.966Z
    endedAt: 2026-12-28T07:21:35.994Z
    who: root
    from: socket
    call: scaleService
    about: name=site replicas=3
    result: ok
    error: ""
    id: 773ecf25e34321db
    previousHash: ac417980634c562fa9083e1076cca0725b539c7914a16b2ffa5503915d335d9b
    hash: b1271789c603c0e7404a9a9d0968b1e6eb1102afe23d5a62e880239b9771dfef
  - number: 37
    at: 2026-12-28T07:21:37.480Z
    endedAt: 2026-12-28T07:21:37.494Z
    who: root
    from: socket
    call: run
    about: name=guarded image=tiny node=n2
    result: ok
    error: ""
    id: 00fcb8538bc93e78
    previousHash: b1271789c603c0e7404a9a9d0968b1e6eb1102afe23d5a62e880239b9771dfef
    hash: 55d8a8cd56486147e3277c4a8b09e3c44ccca5690ab4d307ec833c6a373bef8c
  - number: 38
    at: 2026-12-28T07:21:38.710Z
    endedAt: 2026-12-28T07:21:38.719Z
    who: root
    from: socket
    call: createCheckpoint
    about: container=pinned
    result: ok
    error: ""
    id: 8c105578f61c61ca
    previousHash: 55d8a8cd56486147e3277c4a8b09e3c44ccca5690ab4d307ec833c6a373bef8c
    hash: 308bf6effb8f80c567747287270e2a078363b1c96efc0078fd98cef3b83a3248
  - number: 39
    at: 2026-12-28T07:21:40.233Z
    endedAt: 2026-12-28T07:21:40.253Z
    who: root
    from: socket
    call: move
    about: nameOrId=moved node=n2 mode=MIGRATION_MODE_AUTO blackoutBudgetMs=0 dryRun=false bandwidthBytesPerSecond=0
    result: ok
    error: ""
    id: 4ed2aabb2cc68e03
    previousHash: 308bf6effb8f80c567747287270e2a078363b1c96efc0078fd98cef3b83a3248
    hash: c34adc2d6e429b0e07216b3fe83864a1d25b15dbfbebf95ea731ce5730690584
  - number: 40
    at: 2026-12-28T07:22:09.636Z
    endedAt: 2026-12-28T07:22:13.038Z
    who: root
    from: socket
    call: drain
    about: node=n3 deadlineSeconds=1 evacuate=true parallel=0 dryRun=false force=false perLink=0 follow=false
    result: ok
    error: ""
    id: e9ee41bded3aad78
    previousHash: c34adc2d6e429b0e07216b3fe83864a1d25b15dbfbebf95ea731ce5730690584
    hash: 744e66d1de465daa57e671c6e2da293b5f6d78c8cfa754c583b965beaa784c20
  - number: 41
    at: 2026-12-28T07:22:13.228Z
    endedAt: 2026-12-28T07:22:16.289Z
    who: root
    from: socket
    call: drain
    about: node=n1 deadlineSeconds=43200 parallel=0 dryRun=false force=false perLink=0 evacuate=false follow=false
    result: ok
    error: ""
    id: 082ad1c5c697355e
    previousHash: 744e66d1de465daa57e671c6e2da293b5f6d78c8cfa754c583b965beaa784c20
    hash: a7586a577d2d85a565ec02998555de8cbb1e3d9275ca140d9303a91638467844
whoami -o json:
  name: token:ci
  roles:
    - operator:team
  expiresAt: 2027-03-28T07:20:42.828Z
audit --verify audit.jsonl: |
  the records 1 to 40 are complete, and are the cluster's
config cat --project team motd: |
  the config motd
backup get db /data/plain -: |
  plain
