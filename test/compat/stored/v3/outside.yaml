secrets:
  team/secret/password: |
    the secret password
  team/config/motd: |
    the config motd
  shop/config/greeting: hello
backups:
  394161e34f2b:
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
        cpuMillis: 100
        pids: 0
        diskBytes: 67108864
        diskEnforced: true
      restart: RESTART_POLICY_ALWAYS
      migration: MIGRATION_POLICY_LIVE
      blackoutBudgetMs: 0
      labels: {}
      node: n1
      stopGraceSeconds: 1
      noCures: false
      stopSignal: ""
      hostname: database
      sandbox:
        system: false
        init: false
        readOnly: false
        tmpfs:
          - path: /tmp
            sizeBytes: 1048576
        capAdd: []
        capDrop:
          - MKNOD
        noNewPrivileges: false
        ulimits: []
        sysctls: []
        devices: []
        lxcfs: false
        nameServers: []
      keepEntrypoint: false
      noHealthcheck: false
      publishExposed: false
      volumes:
        - name: data
          path: /volume
          readOnly: false
          sizeBytes: 67108864
          copies: 2
          folder: ""
      backupEverySeconds: 0
      backupKeep: ""
      networking:
        networks:
          - network: back
            address: 10.1.0.5
        lan:
          network: office
          address: ""
        noOutbound: false
        allow:
          - from: project:default
            toHosts: false
            port: 5432
            lastPort: 0
            protocol: ""
        aliases: []
      secrets:
        - name: password
          config: false
          path: ""
          bound: true
        - name: motd
          config: true
          path: /etc/motd
          bound: true
      constraints: []
      affinity: []
      antiAffinity: []
      ports: []
      strategy: PLACEMENT_STRATEGY_UNSPECIFIED
      project: team
      priority: 0
      preemption: PREEMPTION_POLICY_MOVE
      failover: FAILOVER_POLICY_UNSPECIFIED
      checkpointEverySeconds: 0
      failoverSaid: false
    parts:
      image.tar: 2603e09db235325f19c9a77655d14bb6f37a73ad95be6f3eb7fb66eb1932b2cb
      files.tar: 8c70a47c6259dcbb337b9d306fc832ca1e210ef5fa8295dfcaf3d20885c51340
      volume-data.tar: c24692ce14f25a9291d3e16ab6a79c9d8579718381e0f3d223b974c58f8a7562
manifest:
  format: 1
  version: 0.3.0
  takenAtMs: 1798712365826
  authority: |
    -----BEGIN CERTIFICATE-----
    MIIBmzCCAUGgAwIBAgIUEp6/OfuS1LjMAm3xT4sEqDzxieAwCgYIKoZIzj0EAwIw
    GzEZMBcGA1UEAwwQR29kd2l0IGF1dGhvcml0eTAeFw0yNjEyMzExMDE5MjVaFw00
    NjEyMjYxMDE5MjVaMBsxGTAXBgNVBAMMEEdvZHdpdCBhdXRob3JpdHkwWTATBgcq
    hkjOPQIBBggqhkjOPQMBBwNCAASq7AKS4TS5iHFPf29BmVaKmCrvio1nK70c5/rR
    UYluwC/2BDFBojshBjqZ2LWYHl81BpEcBDh1+pIkun0QDPVno2MwYTAdBgNVHQ4E
    FgQUHm2XSRIe23OVgpQYdJcdjp7XrwMwHwYDVR0jBBgwFoAUHm2XSRIe23OVgpQY
    dJcdjp7XrwMwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMCAYYwCgYIKoZI
    zj0EAwIDSAAwRQIhALIKjRawK8ltKpd6WuY2Rx3Y7cmXrFNo6KtISk1u8RQNAiAU
    bEN3oEfqzVkX/7AcjF7u4o7HDljPiKU01lGwYH2zTg==
    -----END CERTIFICATE-----
  authorityKey: 02756153bbc2e69f20b1878a694ffb0d3f9e57a23874dff71dc345a6962aeb7e
  plane:
    serial: 1798712365243
    generation: dc131edc19c9
    machines:
      - name: m1
        address: 127.0.46.1
        keyHash: ""
    apiNames:
      - api.example
    api:
      sealKey: 9afb78289dee2945cd6e8ce46968f6ede09fb3827a10857d888444b87243c635
