secrets:
  team/secret/password: |
    the secret password
  team/config/motd: |
    the config motd
  shop/config/greeting: hello
  guests/secret/pair: |
    -----BEGIN PRIVATE KEY-----
    MC4CAQAwBQYDK2VwBCIEIMcv2E/szPhBLa4VbCl6/DZVfTnOBOGVbWlV3SbfNgmT
    -----END PRIVATE KEY-----
    -----BEGIN CERTIFICATE-----
    MIIBTDCB/6ADAgECAhRihLhPiUAfdZ8rZE/ENJ1SgWVACDAFBgMrZXAwDjEMMAoG
    A1UEAwwDT3duMCAXDTI3MDExMDAzMDE1N1oYDzIxMjYxMjE3MDMwMTU3WjAOMQww
    CgYDVQQDDANPd24wKjAFBgMrZXADIQDDCYwshmCZxXnmNVSxQGe1Hbun6M0xit5E
    4SEYg8tfmaNtMGswHQYDVR0OBBYEFNuhr7Ezkaqcz63RgXBxEsm1Y2qJMB8GA1Ud
    IwQYMBaAFNuhr7Ezkaqcz63RgXBxEsm1Y2qJMA8GA1UdEwEB/wQFMAMBAf8wGAYD
    VR0RBBEwD4INb3duLmxvY2FsaG9zdDAFBgMrZXADQQAgrZgF6vpPFVmK69wz75aA
    4nVXoj+HVCdoG3No5ITgEwbc9WPf3CXX80dpk1KLNM4vrm4blHdX9kBxAOqkHAEN
    -----END CERTIFICATE-----
backups:
  36e54943018c:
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
        extraHosts: []
        groupAdd: []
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
      image.tar: 729c81bb0b0cfcd6d6f7db06cab710fd9efb219ee00cb607673514d2a7eb9527
      files.tar: 61b79c07586ea109e1207e845af9282167b866fc53ca9767c03e400b2809144c
      volume-data.tar: 429fddd30f7a21c8e7ca30a56d64d89f19523cfb45e746cb75f17af3d137091d
manifest:
  format: 1
  version: 0.4.0
  takenAtMs: 1799550197971
  authority: |
    -----BEGIN CERTIFICATE-----
    MIIBmzCCAUGgAwIBAgIUT9NZ21mR0QPBaojZpk+vyqTph44wCgYIKoZIzj0EAwIw
    GzEZMBcGA1UEAwwQR29kd2l0IGF1dGhvcml0eTAeFw0yNzAxMTAwMzAzMTdaFw00
    NzAxMDUwMzAzMTdaMBsxGTAXBgNVBAMMEEdvZHdpdCBhdXRob3JpdHkwWTATBgcq
    hkjOPQIBBggqhkjOPQMBBwNCAAQ3HfXG5XiCCrZfEN7eZ/+0fuoTVO4X+Gaeygcj
    gOfHFLwhQROvVHxxkG40PVqg0PMYtHEDumRT9qbYottajFbfo2MwYTAdBgNVHQ4E
    FgQUJRC4oQg2ixr2Qoa7O1YBWLox0n0wHwYDVR0jBBgwFoAUJRC4oQg2ixr2Qoa7
    O1YBWLox0n0wDwYDVR0TAQH/BAUwAwEB/zAOBgNVHQ8BAf8EBAMCAYYwCgYIKoZI
    zj0EAwIDSAAwRQIgGG7tf05Vd808Fp0T+q53iFcL8wfhQV8/PfddnjheE1YCIQCS
    JQCaPxsvObjekrJc1fceYGOiylVN5TPd/csyve0b9A==
    -----END CERTIFICATE-----
  authorityKey: 6985e4efa7eaaffaa3f3fb5316b46ef511ff967bcd05af3d901218d8420d20e6
  plane:
    serial: 1799550197406
    generation: 6aa5ef01255e
    machines:
      - name: m1
        address: 127.0.46.1
        keyHash: ""
    apiNames:
      - api.example
    api:
      sealKey: 892ba57345b857e9c04d1b8a6c9d9d60bf702c122a42891fa41af2d0b8cba908
