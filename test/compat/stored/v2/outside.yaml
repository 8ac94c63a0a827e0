secrets:
  team/secret/password: |
    the secret password
  team/config/motd: |
    the config motd
backups:
  f7096c67fdcb:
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
      secrets:
        - name: password
          config: false
          path: ""
        - name: motd
          config: true
          path: /etc/motd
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
      image.tar: 51cb9d9274c6cc877b4f0585774d5cc2d5794768fb1ff08f17e6c85599986a65
      files.tar: 63c78b50f452cd8f9eff6c3b00ac9339a9255705a842acd05c2ddf730b3fb54c
      volume-data.tar: 89519fc1fc3432db3f2750330617e11279e93c0808dc845c8dd9d397b0d7fb04
manifest:
  format: 1
  version: 0.2.0
  takenAtMs: 1798442549823
  authority: |
    -----BEGIN CERTIFICATE-----
    MIIBmjCCAUGgAwIBAgIUbj7rQtH7CWFWRkasniDKUu2gaIUwCgYIKoZIzj0EAwIw
    GzEZMBcGA1UEAwwQR29kd2l0IGF1dGhvcml0eTAeFw0yNjEyMjgwNzIyMjhaFw00
    NjEyMjMwNzIyMjhaMBsxGTAXBgNVBAMMEEdvZHdpdCBhdXRob3JpdHkwWTATBgcq
    hkjOPQIBBggqhkjOPQMBBwNCAARimMeymJmcZFGFQr3uj5YKo4X9k1JNaZlSImHt
    sZqnLK1ulacBObJPZ/Mq0lJBtVYZkGNsNiNt4UKaWJudLrvpo2MwYTAdBgNVHQ4E
    FgQUvFPjipD6EInIRmTLqWHsUMom8tYwHwYDVR0jBBgwFoAUvFPjipD6EInIRmTL
    qWHsUMom8tYwDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMCAYYwCgYIKoZI
    zj0EAwIDRwAwRAIgGMzUa1+2G9VnswlXbRshDCEOnBYgGtbReyN08d+Gc8ICICRY
    MkxPayrcVabaV5lLV2KGNk5qeiSFpQm5kcJhIniY
    -----END CERTIFICATE-----
  authorityKey: df93dbdb4984922868ea984b4e7214ba1c043cbf0a0a94950ccaadd17c951c83
  plane:
    serial: 1798442548715
    generation: 198824ecfb4d
    machines:
      - name: m1
        address: 127.0.46.1
        keyHash: ""
    apiNames:
      - api.example
    api:
      sealKey: f06f17090a0faf947eebffc984b068b49c5cfb0078798e1eb944b5dc7b8d9e7b
