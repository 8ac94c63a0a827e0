POST /godwit.v1.Godwit/Status:
  operationId: Status
  status: 200
  type: application/json
  keys:
    leader: true
    epoch: true
    logSequence: true
    snapshotSequence: true
    stateHash: true
    version: true
    natsVersion: true
    nodesReady: true
    nodesTotal: true
    containersRunning: true
    containersTotal: true
    migrationsRunning: true
    warnings: true
    schedulers: true
    servers: true
    answeredBy: true
    failoverOff: true
    logStuckMs: true
    verifyMoves: true
    directMoves: true
    containersAsleep: true
    shutdownDeadlineSeconds: true
    nodesOff: true
    leaseMs: true
POST /godwit.v1.Godwit/Leader:
  operationId: Leader
  status: 200
  type: application/json
  keys:
    id: true
POST /godwit.v1.Godwit/ImportImage:
  operationId: ImportImage
  status: 200
  type: application/json
  keys:
    name: true
    digest: true
    sizeBytes: true
    layers: true
    importedAtMs: true
    usedBy: true
    usedByServices: true
    notices: true
    project: true
    pulledId: true
    diffIds: true
    build: true
POST /godwit.v1.Godwit/ExportImage:
  operationId: ExportImage
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/CommitContainer:
  operationId: CommitContainer
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ListImages:
  operationId: ListImages
  status: 200
  type: application/json
  keys:
    images: true
POST /godwit.v1.Godwit/RemoveImage:
  operationId: RemoveImage
  status: 200
  type: application/json
  keys:
    notice: true
POST /godwit.v1.Godwit/Run:
  operationId: Run
  status: 200
  type: application/json
  keys:
    id: true
    spec: true
    state: true
    node: true
    epoch: true
    address: true
    restarts: true
    exitCode: true
    message: true
    createdAtMs: true
    migrationId: true
    memoryBytes: true
    desired: true
    blockers: true
    nominatedNode: true
    health: true
    healthOutput: true
    restartInMs: true
    service: true
    serviceRevision: true
    waitsFor: true
    defaultLimits: true
    zone: true
    memoryKills: true
    diskUsedBytes: true
    addresses: true
    notice: true
    job: true
    hadEnded: true
    sleep: true
    settingsPending: true
    settingsFailure: true
POST /godwit.v1.Godwit/PlanRun:
  operationId: PlanRun
  status: 200
  type: application/json
  keys:
    node: true
    why: true
    nodes: true
    reasons: true
    preemption: true
    notice: true
POST /godwit.v1.Godwit/ListContainers:
  operationId: ListContainers
  status: 200
  type: application/json
  keys:
    containers: true
POST /godwit.v1.Godwit/InspectContainer:
  operationId: InspectContainer
  status: 200
  type: application/json
  body:
    id: c0ffee0123456781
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
    state: running
    node: n1
    epoch: "1005"
    address: 10.88.0.5/16
    restarts: 107
    exitCode: 108
    message: some message
    createdAtMs: "1767226200000"
    migrationId: some migration id
    memoryBytes: "1012"
    desired: running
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
    nominatedNode: some nominated node
    health: some health
    healthOutput: some health output
    restartInMs: 222
    service: some service
    serviceRevision: 224
    waitsFor: some waits for
    defaultLimits:
      memoryBytes: "1001"
      memoryPercent: 102
      pids: 103
      openFiles: 104
      logBytes: "1005"
    zone: some zone
    memoryKills:
      count: 101
      process: some process
    diskUsedBytes: "1340"
    addresses:
      links:
        - network: some network
          address: 10.88.0.5/16
          address6: some address6
          mac: some mac
      lan:
        network: some network
        address: 10.88.0.5/16
        external: some external
        address6: some address6
      service: some service
    notice: some notice
    job: some job
    hadEnded: true
    sleep:
      asleep:
        sinceMs: "1001"
        cause: SLEEP_CAUSE_IDLE
        memoryBytes: "1003"
        diskBytes: "1004"
        wakesAfterBoot: true
        lacks: some lacks
      requested: some requested
      failure: some failure
      wokenBy: WAKE_CAUSE_PACKET
      wakeMs: 5.25
    settingsPending: true
    settingsFailure: ""
POST /godwit.v1.Godwit/WatchContainer:
  operationId: WatchContainer
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/Why:
  operationId: Why
  status: 200
  type: application/json
  keys:
    container: true
    history: true
    nodes: true
    lastMove: true
    lastFailure: true
    staysBecause: true
    reasons: true
POST /godwit.v1.Godwit/SetDesired:
  operationId: SetDesired
  status: 200
  type: application/json
  keys:
    id: true
    spec: true
    state: true
    node: true
    epoch: true
    address: true
    restarts: true
    exitCode: true
    message: true
    createdAtMs: true
    migrationId: true
    memoryBytes: true
    desired: true
    blockers: true
    nominatedNode: true
    health: true
    healthOutput: true
    restartInMs: true
    service: true
    serviceRevision: true
    waitsFor: true
    defaultLimits: true
    zone: true
    memoryKills: true
    diskUsedBytes: true
    addresses: true
    notice: true
    job: true
    hadEnded: true
    sleep: true
    settingsPending: true
    settingsFailure: true
POST /godwit.v1.Godwit/SignalContainer:
  operationId: SignalContainer
  status: 200
  type: application/json
  keys:
    id: true
    spec: true
    state: true
    node: true
    epoch: true
    address: true
    restarts: true
    exitCode: true
    message: true
    createdAtMs: true
    migrationId: true
    memoryBytes: true
    desired: true
    blockers: true
    nominatedNode: true
    health: true
    healthOutput: true
    restartInMs: true
    service: true
    serviceRevision: true
    waitsFor: true
    defaultLimits: true
    zone: true
    memoryKills: true
    diskUsedBytes: true
    addresses: true
    notice: true
    job: true
    hadEnded: true
    sleep: true
    settingsPending: true
    settingsFailure: true
POST /godwit.v1.Godwit/UpdateContainer:
  operationId: UpdateContainer
  status: 200
  type: application/json
  keys:
    id: true
    spec: true
    state: true
    node: true
    epoch: true
    address: true
    restarts: true
    exitCode: true
    message: true
    createdAtMs: true
    migrationId: true
    memoryBytes: true
    desired: true
    blockers: true
    nominatedNode: true
    health: true
    healthOutput: true
    restartInMs: true
    service: true
    serviceRevision: true
    waitsFor: true
    defaultLimits: true
    zone: true
    memoryKills: true
    diskUsedBytes: true
    addresses: true
    notice: true
    job: true
    hadEnded: true
    sleep: true
    settingsPending: true
    settingsFailure: true
POST /godwit.v1.Godwit/RemoveContainer:
  operationId: RemoveContainer
  status: 200
  type: application/json
  keys:
    id: true
POST /godwit.v1.Godwit/Exec:
  operationId: Exec
  status: 200
  type: application/json
  body:
    - result:
        stdout: c3Rkb3V0Li4uLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4=
    - result:
        stderr: c3RkZXJyLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4=
    - result:
        exitCode: 103
POST /godwit.v1.Godwit/Logs:
  operationId: Logs
  status: 200
  type: application/json
  body:
    - result:
        stdout: c3Rkb3V0Li4uLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4=
        stderr: c3RkZXJyLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4=
        nextOffset: "1100"
POST /godwit.v1.Godwit/Move:
  operationId: Move
  status: 200
  type: application/json
  keys:
    id: true
    container: true
    containerId: true
    from: true
    to: true
    mode: true
    state: true
    phase: true
    figures: true
    error: true
    startedAtMs: true
    endedAtMs: true
    bytesDone: true
    bytesTotal: true
    reason: true
    predicted: true
    copy: true
    errorCode: true
    remark: true
    balance: true
    balanceOutcome: true
    rehearsal: true
    trace: true
    verify: true
    whyUnverified: true
    group: true
    togetherWith: true
POST /godwit.v1.Godwit/WatchMigration:
  operationId: WatchMigration
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ListMigrations:
  operationId: ListMigrations
  status: 200
  type: application/json
  keys:
    migrations: true
POST /godwit.v1.Godwit/CancelMigration:
  operationId: CancelMigration
  status: 200
  type: application/json
  keys:
    id: true
    container: true
    containerId: true
    from: true
    to: true
    mode: true
    state: true
    phase: true
    figures: true
    error: true
    startedAtMs: true
    endedAtMs: true
    bytesDone: true
    bytesTotal: true
    reason: true
    predicted: true
    copy: true
    errorCode: true
    remark: true
    balance: true
    balanceOutcome: true
    rehearsal: true
    trace: true
    verify: true
    whyUnverified: true
    group: true
    togetherWith: true
POST /godwit.v1.Godwit/ListNodes:
  operationId: ListNodes
  status: 200
  type: application/json
  keys:
    nodes: true
POST /godwit.v1.Godwit/TrustNodeKey:
  operationId: TrustNodeKey
  status: 200
  type: application/json
  keys:
    name: true
    state: true
    schedulable: true
    containers: true
    cpuMillis: true
    memoryBytes: true
    load: true
    leaseMs: true
    kernel: true
    criuVersion: true
    address: true
    memoryReservedBytes: true
    cpuReservedMillis: true
    labels: true
    pressure: true
    diskBytes: true
    diskReservedBytes: true
    fence: true
    standstills: true
    stoodStillMs: true
    lastStandstill: true
    zone: true
    ownLabels: true
    runcVersion: true
    godwitVersion: true
    cgroupMode: true
    hostKey: true
    restoresOlderDumps: true
    leaving: true
    exempt: true
    powerFault: true
POST /godwit.v1.Godwit/SetNodeLabels:
  operationId: SetNodeLabels
  status: 200
  type: application/json
  keys:
    name: true
    state: true
    schedulable: true
    containers: true
    cpuMillis: true
    memoryBytes: true
    load: true
    leaseMs: true
    kernel: true
    criuVersion: true
    address: true
    memoryReservedBytes: true
    cpuReservedMillis: true
    labels: true
    pressure: true
    diskBytes: true
    diskReservedBytes: true
    fence: true
    standstills: true
    stoodStillMs: true
    lastStandstill: true
    zone: true
    ownLabels: true
    runcVersion: true
    godwitVersion: true
    cgroupMode: true
    hostKey: true
    restoresOlderDumps: true
    leaving: true
    exempt: true
    powerFault: true
POST /godwit.v1.Godwit/SetSchedulable:
  operationId: SetSchedulable
  status: 200
  type: application/json
  keys:
    name: true
    state: true
    schedulable: true
    containers: true
    cpuMillis: true
    memoryBytes: true
    load: true
    leaseMs: true
    kernel: true
    criuVersion: true
    address: true
    memoryReservedBytes: true
    cpuReservedMillis: true
    labels: true
    pressure: true
    diskBytes: true
    diskReservedBytes: true
    fence: true
    standstills: true
    stoodStillMs: true
    lastStandstill: true
    zone: true
    ownLabels: true
    runcVersion: true
    godwitVersion: true
    cgroupMode: true
    hostKey: true
    restoresOlderDumps: true
    leaving: true
    exempt: true
    powerFault: true
POST /godwit.v1.Godwit/SetNodeZone:
  operationId: SetNodeZone
  status: 200
  type: application/json
  keys:
    name: true
    state: true
    schedulable: true
    containers: true
    cpuMillis: true
    memoryBytes: true
    load: true
    leaseMs: true
    kernel: true
    criuVersion: true
    address: true
    memoryReservedBytes: true
    cpuReservedMillis: true
    labels: true
    pressure: true
    diskBytes: true
    diskReservedBytes: true
    fence: true
    standstills: true
    stoodStillMs: true
    lastStandstill: true
    zone: true
    ownLabels: true
    runcVersion: true
    godwitVersion: true
    cgroupMode: true
    hostKey: true
    restoresOlderDumps: true
    leaving: true
    exempt: true
    powerFault: true
POST /godwit.v1.Godwit/SetNodePower:
  operationId: SetNodePower
  status: 200
  type: application/json
  keys:
    name: true
    state: true
    schedulable: true
    containers: true
    cpuMillis: true
    memoryBytes: true
    load: true
    leaseMs: true
    kernel: true
    criuVersion: true
    address: true
    memoryReservedBytes: true
    cpuReservedMillis: true
    labels: true
    pressure: true
    diskBytes: true
    diskReservedBytes: true
    fence: true
    standstills: true
    stoodStillMs: true
    lastStandstill: true
    zone: true
    ownLabels: true
    runcVersion: true
    godwitVersion: true
    cgroupMode: true
    hostKey: true
    restoresOlderDumps: true
    leaving: true
    exempt: true
    powerFault: true
POST /godwit.v1.Godwit/ListKept:
  operationId: ListKept
  status: 200
  type: application/json
  keys:
    copies: true
    silent: true
    keepSeconds: true
POST /godwit.v1.Godwit/RestoreKept:
  operationId: RestoreKept
  status: 200
  type: application/json
  keys:
    containerId: true
    container: true
    node: true
    volume: true
    notice: true
POST /godwit.v1.Godwit/RemoveKept:
  operationId: RemoveKept
  status: 200
  type: application/json
  keys:
    hidden: true
POST /godwit.v1.Godwit/SetKeep:
  operationId: SetKeep
  status: 200
  type: application/json
  keys:
    seconds: true
POST /godwit.v1.Godwit/Invite:
  operationId: Invite
  status: 200
  type: application/json
  keys:
    token: true
    validSeconds: true
POST /godwit.v1.Godwit/CreateNetwork:
  operationId: CreateNetwork
  status: 200
  type: application/json
  keys:
    network: true
    members: true
POST /godwit.v1.Godwit/ListNetworks:
  operationId: ListNetworks
  status: 200
  type: application/json
  keys:
    networks: true
    connectivity: true
POST /godwit.v1.Godwit/InspectNetwork:
  operationId: InspectNetwork
  status: 200
  type: application/json
  keys:
    network: true
    members: true
POST /godwit.v1.Godwit/RemoveNetwork:
  operationId: RemoveNetwork
  status: 200
  type: application/json
  keys:
    name: true
POST /godwit.v1.Godwit/ShareNetwork:
  operationId: ShareNetwork
  status: 200
  type: application/json
  keys:
    network: true
    members: true
POST /godwit.v1.Godwit/SetConnectivity:
  operationId: SetConnectivity
  status: 200
  type: application/json
  keys:
    isolation: true
    entry: true
    encryption: true
POST /godwit.v1.Godwit/StartIngress:
  operationId: StartIngress
  status: 200
  type: application/json
  keys:
    settings: true
    node: true
    problem: true
    internalRoot: true
    entryAddress: true
    backedUp: true
POST /godwit.v1.Godwit/StopIngress:
  operationId: StopIngress
  status: 200
  type: application/json
  keys:
    settings: true
    node: true
    problem: true
    internalRoot: true
    entryAddress: true
    backedUp: true
POST /godwit.v1.Godwit/InspectIngress:
  operationId: InspectIngress
  status: 200
  type: application/json
  keys:
    settings: true
    node: true
    problem: true
    internalRoot: true
    entryAddress: true
    backedUp: true
POST /godwit.v1.Godwit/ListRoutes:
  operationId: ListRoutes
  status: 200
  type: application/json
  keys:
    routes: true
POST /godwit.v1.Godwit/CreateVolume:
  operationId: CreateVolume
  status: 200
  type: application/json
  keys:
    volume: true
    container: true
    usedBytes: true
    snapshots: true
    copiedAtMs: true
    fault: true
    notices: true
    fileSystem: true
POST /godwit.v1.Godwit/ImportVolume:
  operationId: ImportVolume
  status: 200
  type: application/json
  keys:
    volume: true
    container: true
    usedBytes: true
    snapshots: true
    copiedAtMs: true
    fault: true
    notices: true
    fileSystem: true
POST /godwit.v1.Godwit/ExportVolume:
  operationId: ExportVolume
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ExportPath:
  operationId: ExportPath
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ReadVolumeSource:
  operationId: ReadVolumeSource
  status: 200
  type: application/json
  keys:
    name: true
    listing: true
    createdAtMs: true
POST /godwit.v1.Godwit/SetVolumeSource:
  operationId: SetVolumeSource
  status: 200
  type: application/json
  keys:
    name: true
    listing: true
    createdAtMs: true
POST /godwit.v1.Godwit/InspectVolumeFiles:
  operationId: InspectVolumeFiles
  status: 200
  type: application/json
  keys:
    files: true
POST /godwit.v1.Godwit/EditVolume:
  operationId: EditVolume
  status: 200
  type: application/json
  keys:
    name: true
    listing: true
    createdAtMs: true
POST /godwit.v1.Godwit/ListVolumes:
  operationId: ListVolumes
  status: 200
  type: application/json
  keys:
    volumes: true
POST /godwit.v1.Godwit/InspectVolume:
  operationId: InspectVolume
  status: 200
  type: application/json
  keys:
    volume: true
    container: true
    usedBytes: true
    snapshots: true
    copiedAtMs: true
    fault: true
    notices: true
    fileSystem: true
POST /godwit.v1.Godwit/MoveVolume:
  operationId: MoveVolume
  status: 200
  type: application/json
  keys:
    volume: true
    container: true
    usedBytes: true
    snapshots: true
    copiedAtMs: true
    fault: true
    notices: true
    fileSystem: true
POST /godwit.v1.Godwit/UpdateVolume:
  operationId: UpdateVolume
  status: 200
  type: application/json
  keys:
    volume: true
    container: true
    usedBytes: true
    snapshots: true
    copiedAtMs: true
    fault: true
    notices: true
    fileSystem: true
POST /godwit.v1.Godwit/RemoveVolume:
  operationId: RemoveVolume
  status: 200
  type: application/json
  keys:
    notices: true
    keptCopy: true
    keepSeconds: true
POST /godwit.v1.Godwit/CreateVolumeSnapshot:
  operationId: CreateVolumeSnapshot
  status: 200
  type: application/json
  keys:
    volume: true
    container: true
    usedBytes: true
    snapshots: true
    copiedAtMs: true
    fault: true
    notices: true
    fileSystem: true
POST /godwit.v1.Godwit/RestoreVolumeSnapshot:
  operationId: RestoreVolumeSnapshot
  status: 200
  type: application/json
  keys:
    volume: true
    container: true
    usedBytes: true
    snapshots: true
    copiedAtMs: true
    fault: true
    notices: true
    fileSystem: true
POST /godwit.v1.Godwit/RemoveVolumeSnapshot:
  operationId: RemoveVolumeSnapshot
  status: 200
  type: application/json
  keys:
    volume: true
    container: true
    usedBytes: true
    snapshots: true
    copiedAtMs: true
    fault: true
    notices: true
    fileSystem: true
POST /godwit.v1.Godwit/CreateSnapshot:
  operationId: CreateSnapshot
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ListSnapshots:
  operationId: ListSnapshots
  status: 200
  type: application/json
  keys:
    snapshots: true
POST /godwit.v1.Godwit/RestoreSnapshot:
  operationId: RestoreSnapshot
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/RemoveSnapshot:
  operationId: RemoveSnapshot
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/CopySnapshot:
  operationId: CopySnapshot
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/SaveDefinitions:
  operationId: SaveDefinitions
  status: 200
  type: application/json
  keys:
    id: true
    series: true
    own: true
    takenAtMs: true
    projects: true
    networks: true
    configs: true
    secrets: true
    services: true
    jobs: true
POST /godwit.v1.Godwit/ListDefinitions:
  operationId: ListDefinitions
  status: 200
  type: application/json
  keys:
    definitions: true
POST /godwit.v1.Godwit/RestoreDefinitions:
  operationId: RestoreDefinitions
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/RemoveDefinitions:
  operationId: RemoveDefinitions
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/InitBackups:
  operationId: InitBackups
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/CreateBackup:
  operationId: CreateBackup
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ListBackups:
  operationId: ListBackups
  status: 200
  type: application/json
  keys:
    backups: true
    unreadable: true
POST /godwit.v1.Godwit/VerifyBackups:
  operationId: VerifyBackups
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ScheduleVerification:
  operationId: ScheduleVerification
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/RestoreBackup:
  operationId: RestoreBackup
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ReadBackup:
  operationId: ReadBackup
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/RemoveBackup:
  operationId: RemoveBackup
  status: 200
  type: application/json
  keys:
    notices: true
POST /godwit.v1.Godwit/CreateCheckpoint:
  operationId: CreateCheckpoint
  status: 200
  type: application/json
  keys:
    id: true
    container: true
    containerId: true
    state: true
    source: true
    keepers: true
    reason: true
    error: true
    atMs: true
    sizeBytes: true
    memoryBytes: true
    blackoutMs: true
    baseId: true
    wholeBytes: true
    keptBytes: true
    criuVersion: true
POST /godwit.v1.Godwit/ListCheckpoints:
  operationId: ListCheckpoints
  status: 200
  type: application/json
  keys:
    checkpoints: true
POST /godwit.v1.Godwit/RestoreCheckpoint:
  operationId: RestoreCheckpoint
  status: 200
  type: application/json
  keys:
    container: true
    node: true
POST /godwit.v1.Godwit/RemoveCheckpoint:
  operationId: RemoveCheckpoint
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/SetFailover:
  operationId: SetFailover
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/WhatIf:
  operationId: WhatIf
  status: 200
  type: application/json
  keys:
    nodes: true
    fates: true
    notices: true
POST /godwit.v1.Godwit/SetProtection:
  operationId: SetProtection
  status: 200
  type: application/json
  keys:
    list: true
POST /godwit.v1.Godwit/ListProtections:
  operationId: ListProtections
  status: 200
  type: application/json
  keys:
    list: true
POST /godwit.v1.Godwit/SetLease:
  operationId: SetLease
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/SetVerifyMoves:
  operationId: SetVerifyMoves
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/SetDirectMoves:
  operationId: SetDirectMoves
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/RemoveNode:
  operationId: RemoveNode
  status: 200
  type: application/json
  keys:
    node: true
    returned: true
    placedAnew: true
    waiting: true
    natsUser: true
    notices: true
POST /godwit.v1.Godwit/Drain:
  operationId: Drain
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/CancelDrain:
  operationId: CancelDrain
  status: 200
  type: application/json
  keys:
    node: true
    state: true
    moved: true
    failed: true
    remaining: true
    totalMs: true
    error: true
    plan: true
    notices: true
    expectedMs: true
POST /godwit.v1.Godwit/ReturnNode:
  operationId: ReturnNode
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/CancelReturn:
  operationId: CancelReturn
  status: 200
  type: application/json
  keys:
    node: true
    state: true
    moved: true
    failed: true
    remaining: true
    totalMs: true
    error: true
    plan: true
    notices: true
    expectedMs: true
POST /godwit.v1.Godwit/AnnounceLeaving:
  operationId: AnnounceLeaving
  status: 200
  type: application/json
  keys:
    node: true
    state: true
    leftMs: true
    items: true
    notices: true
POST /godwit.v1.Godwit/InspectLeaving:
  operationId: InspectLeaving
  status: 200
  type: application/json
  keys:
    node: true
    state: true
    leftMs: true
    items: true
    notices: true
POST /godwit.v1.Godwit/CancelLeaving:
  operationId: CancelLeaving
  status: 200
  type: application/json
  keys:
    node: true
    state: true
    leftMs: true
    items: true
    notices: true
POST /godwit.v1.Godwit/SetShutdownDrain:
  operationId: SetShutdownDrain
  status: 200
  type: application/json
  keys: {}
POST /godwit.v1.Godwit/Events:
  operationId: Events
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ApplyServices:
  operationId: ApplyServices
  status: 200
  type: application/json
  keys:
    services: true
POST /godwit.v1.Godwit/ListServices:
  operationId: ListServices
  status: 200
  type: application/json
  keys:
    services: true
POST /godwit.v1.Godwit/InspectService:
  operationId: InspectService
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    stableRevision: true
    state: true
    message: true
    available: true
    updated: true
    containers: true
    revisions: true
    disruptionsAllowed: true
    createdAtMs: true
    address: true
    overdue: true
POST /godwit.v1.Godwit/WatchService:
  operationId: WatchService
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/ScaleService:
  operationId: ScaleService
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    stableRevision: true
    state: true
    message: true
    available: true
    updated: true
    containers: true
    revisions: true
    disruptionsAllowed: true
    createdAtMs: true
    address: true
    overdue: true
POST /godwit.v1.Godwit/RollBackService:
  operationId: RollBackService
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    stableRevision: true
    state: true
    message: true
    available: true
    updated: true
    containers: true
    revisions: true
    disruptionsAllowed: true
    createdAtMs: true
    address: true
    overdue: true
POST /godwit.v1.Godwit/RestartService:
  operationId: RestartService
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    stableRevision: true
    state: true
    message: true
    available: true
    updated: true
    containers: true
    revisions: true
    disruptionsAllowed: true
    createdAtMs: true
    address: true
    overdue: true
POST /godwit.v1.Godwit/ReadServiceFailure:
  operationId: ReadServiceFailure
  status: 200
  type: application/json
  keys:
    revision: true
    failure: true
    output: true
POST /godwit.v1.Godwit/RemoveService:
  operationId: RemoveService
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    stableRevision: true
    state: true
    message: true
    available: true
    updated: true
    containers: true
    revisions: true
    disruptionsAllowed: true
    createdAtMs: true
    address: true
    overdue: true
POST /godwit.v1.Godwit/ApplyJobs:
  operationId: ApplyJobs
  status: 200
  type: application/json
  keys:
    jobs: true
POST /godwit.v1.Godwit/ListJobs:
  operationId: ListJobs
  status: 200
  type: application/json
  keys:
    jobs: true
POST /godwit.v1.Godwit/InspectJob:
  operationId: InspectJob
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    state: true
    message: true
    runs: true
    nextRunAtMs: true
    suspended: true
    createdAtMs: true
    skipped: true
    succeeded: true
POST /godwit.v1.Godwit/WatchJob:
  operationId: WatchJob
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/RunJob:
  operationId: RunJob
  status: 200
  type: application/json
  keys:
    job: true
    run: true
POST /godwit.v1.Godwit/StopJob:
  operationId: StopJob
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    state: true
    message: true
    runs: true
    nextRunAtMs: true
    suspended: true
    createdAtMs: true
    skipped: true
    succeeded: true
POST /godwit.v1.Godwit/SuspendJob:
  operationId: SuspendJob
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    state: true
    message: true
    runs: true
    nextRunAtMs: true
    suspended: true
    createdAtMs: true
    skipped: true
    succeeded: true
POST /godwit.v1.Godwit/RemoveJob:
  operationId: RemoveJob
  status: 200
  type: application/json
  keys:
    name: true
    spec: true
    version: true
    revision: true
    state: true
    message: true
    runs: true
    nextRunAtMs: true
    suspended: true
    createdAtMs: true
    skipped: true
    succeeded: true
POST /godwit.v1.Godwit/JobLogs:
  operationId: JobLogs
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/BalanceStatus:
  operationId: BalanceStatus
  status: 200
  type: application/json
  keys:
    settings: true
    pausedReason: true
    pausedAtMs: true
    idleBecause: true
    imbalance: true
    meanLoad: true
    nodes: true
    advice: true
    advisedAtMs: true
    moves: true
    missesInARow: true
    powerRemarks: true
POST /godwit.v1.Godwit/SetBalance:
  operationId: SetBalance
  status: 200
  type: application/json
  keys:
    settings: true
    pausedReason: true
    pausedAtMs: true
    idleBecause: true
    imbalance: true
    meanLoad: true
    nodes: true
    advice: true
    advisedAtMs: true
    moves: true
    missesInARow: true
    powerRemarks: true
POST /godwit.v1.Godwit/PlanBalance:
  operationId: PlanBalance
  status: 200
  type: application/json
  keys:
    moves: true
    migrationIds: true
    idleBecause: true
POST /godwit.v1.Godwit/RunBalance:
  operationId: RunBalance
  status: 200
  type: application/json
  keys:
    moves: true
    migrationIds: true
    idleBecause: true
POST /godwit.v1.Godwit/ListStats:
  operationId: ListStats
  status: 200
  type: application/json
  keys:
    atMs: true
    containers: true
    nodes: true
POST /godwit.v1.Godwit/ListProjects:
  operationId: ListProjects
  status: 200
  type: application/json
  keys:
    projects: true
POST /godwit.v1.Godwit/SetProject:
  operationId: SetProject
  status: 200
  type: application/json
  keys:
    name: true
    limits: true
    used: true
    noOutbound: true
    isolated: true
    notice: true
    domains: true
POST /godwit.v1.Godwit/RemoveProject:
  operationId: RemoveProject
  status: 200
  type: application/json
  keys:
    name: true
    limits: true
    used: true
    noOutbound: true
    isolated: true
    notice: true
    domains: true
POST /godwit.v1.Godwit/GetPlacementDefault:
  operationId: GetPlacementDefault
  status: 200
  type: application/json
  keys:
    strategy: true
POST /godwit.v1.Godwit/SetPlacementDefault:
  operationId: SetPlacementDefault
  status: 200
  type: application/json
  keys:
    strategy: true
POST /godwit.v1.Godwit/GetDefaultLimits:
  operationId: GetDefaultLimits
  status: 200
  type: application/json
  keys:
    limits: true
POST /godwit.v1.Godwit/SetDefaultLimits:
  operationId: SetDefaultLimits
  status: 200
  type: application/json
  keys:
    limits: true
POST /godwit.v1.Godwit/PlanApplication:
  operationId: PlanApplication
  status: 200
  type: application/json
  keys:
    name: true
    project: true
    version: true
    basis: true
    changes: true
    refusals: true
    notices: true
    leftovers: true
    inTheWay: true
    renamed: true
POST /godwit.v1.Godwit/ApplyApplication:
  operationId: ApplyApplication
  status: 200
  type: application/json
  keys:
    name: true
    project: true
    version: true
    basis: true
    changes: true
    refusals: true
    notices: true
    leftovers: true
    inTheWay: true
    renamed: true
POST /godwit.v1.Godwit/PruneApplication:
  operationId: PruneApplication
  status: 200
  type: application/json
  keys:
    version: true
    left: true
    notices: true
POST /godwit.v1.Godwit/ListApplications:
  operationId: ListApplications
  status: 200
  type: application/json
  keys:
    applications: true
POST /godwit.v1.Godwit/InspectApplication:
  operationId: InspectApplication
  status: 200
  type: application/json
  keys:
    name: true
    project: true
    version: true
    state: true
    message: true
    parts: true
    createdAtMs: true
    changedAtMs: true
POST /godwit.v1.Godwit/WhoAmI:
  operationId: WhoAmI
  status: 200
  type: application/json
  keys:
    name: true
    grants: true
    expiresAtMs: true
POST /godwit.v1.Godwit/CreateToken:
  operationId: CreateToken
  status: 200
  type: application/json
  keys:
    token: true
    binding: true
POST /godwit.v1.Godwit/SetAccess:
  operationId: SetAccess
  status: 200
  type: application/json
  keys:
    subject: true
    grants: true
    secretHash: true
    expiresAtMs: true
    setAtMs: true
POST /godwit.v1.Godwit/RemoveAccess:
  operationId: RemoveAccess
  status: 200
  type: application/json
  keys:
    subject: true
POST /godwit.v1.Godwit/ListAccess:
  operationId: ListAccess
  status: 200
  type: application/json
  keys:
    bindings: true
    callers: true
POST /godwit.v1.Godwit/Audit:
  operationId: Audit
  status: 200
  type: application/json
  keys:
    - result: true
POST /godwit.v1.Godwit/SetSecret:
  operationId: SetSecret
  status: 200
  type: application/json
  keys:
    secret: true
    sizeBytes: true
    version: true
    setAtMs: true
    unchanged: true
POST /godwit.v1.Godwit/ListSecrets:
  operationId: ListSecrets
  status: 200
  type: application/json
  keys:
    secrets: true
POST /godwit.v1.Godwit/ReadConfig:
  operationId: ReadConfig
  status: 200
  type: application/json
  keys:
    value: true
POST /godwit.v1.Godwit/RemoveSecret:
  operationId: RemoveSecret
  status: 200
  type: application/json
  keys:
    project: true
    name: true
    config: true
    version: true
POST /godwit.v1.Godwit/Overview:
  operationId: Overview
  status: 200
  type: application/json
  keys:
    hosts: true
    hostsMatching: true
    hostsPerPage: true
    hostsReady: true
    hostsTotal: true
    containersRunning: true
    containersTotal: true
    waiting: true
    waitingTotal: true
    migrations: true
    version: true
    unchanged: true
    pauseMs: true
    attention: true
    workloads: true
    volumes: true
    hostsOff: true
POST /godwit.v1.Godwit/History:
  operationId: History
  status: 200
  type: application/json
  keys:
    atMs: true
    cpuShare: true
    memoryShare: true
POST /godwit.v1.Godwit/ContainerHistory:
  operationId: ContainerHistory
  status: 200
  type: application/json
  keys:
    atMs: true
    cpuMillis: true
    memoryBytes: true
    everyMs: true
a stream as lines:
  status: 200
  type: application/jsonl
  body:
    - result:
        stdout: c3Rkb3V0Li4uLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4=
        stderr: c3RkZXJyLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4uLi4=
        nextOffset: "1100"
an unknown name:
  status: 404
  type: application/json
  godwitCode: not-found
  code: not_found
a refusal:
  status: 400
  type: application/json
  godwitCode: refused
  code: failed_precondition
a refused stream:
  status: 400
  type: application/json
  godwitCode: refused
  code: failed_precondition
an unknown field:
  status: 400
  type: application/json
  code: invalid_argument
an unknown call:
  status: 404
  type: application/json
  code: unimplemented
no bearer token:
  status: 401
  type: application/json
  godwitCode: unauthenticated
  code: unauthenticated
an invalid request id:
  status: 400
  type: application/json
  godwitCode: invalid
  code: invalid_argument
