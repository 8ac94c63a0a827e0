containers:
  files:
    record:
      containerId: 108942a4dd627a76
      epoch: 1
      spec:
        name: files
        image: tiny
        imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
        command: []
        env: {}
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 4212256085
          cpuMillis: 0
          pids: 2000
          diskBytes: 0
          openFiles: 1048576
          logBytes: 8388608
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        blackoutBudgetMs: 0
        labels: {}
        node: n1
        stopGraceSeconds: 1
        noCures: false
        stopSignal: ""
        hostname: ""
        sandbox:
          system: false
          init: false
          readOnly: false
          tmpfs: []
          capAdd: []
          capDrop: []
          noNewPrivileges: false
          ulimits: []
          sysctls: []
          devices: []
          lxcfs: false
          nameServers: []
        keepEntrypoint: false
        noHealthcheck: false
        publishExposed: false
        volumes: []
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks: []
          noOutbound: false
          allow: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports:
          - hostPort: 8080
            containerPort: 80
            protocol: tcp
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: ""
        priority: 0
        preemption: PREEMPTION_POLICY_MOVE
        failover: FAILOVER_POLICY_UNSPECIFIED
        checkpointEverySeconds: 0
        failoverSaid: false
      image:
        name: tiny
        digest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
        config:
          entrypoint:
            - /pause
          cmd: []
          env: []
          workingDir: ""
          user: ""
          stopSignal: ""
          volumes: []
          exposedPorts: []
        layers:
          - diffId: sha256:72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            object: layer/72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            sizeBytes: 20480
        sizeBytes: 20480
        importedAtMs: 0
        arch: ""
      address: 10.80.0.4/12
      mac: 02:57:0a:50:00:04
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: stopped
        exitCode: 137
        failed: false
        message: stopped
        startAtMs: 0
    files:
      - ".: 40755 0 0 0 1798442469617083916 links to .  "
      - "./data: 40755 0 0 0 1798442481680735599 links to ./data  "
      - "./data/another name of plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/attributes: 100644 0 0 0 1798442481248735620 links to ./data/attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./data/empty: 41777 0 0 0 1798442481240735621 links to ./data/empty  "
      - "./data/fifo: 10644 0 0 0 1798442481245912816 links to ./data/fifo  "
      - "./data/link: 120777 0 0 0 1798442481232735621 links to ./data/link ../etc/changes "
      - "./data/plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/sparse: 100644 0 0 0 1798442481236735621 links to ./data/sparse 1073741827 large "
      - "./data/Ãnicode name: 100644 0 0 0 1798442481680735599 links to ./data/Ãnicode name 8 w6QgZmlsZQo= "
      - "./dev: 40755 0 0 0 1798442469612736211 links to ./dev  "
      - "./etc: 40755 0 0 0 1798442481692735598 links to ./etc  "
      - "./etc/changes: 100644 0 0 0 1798442481680735599 links to ./etc/changes 8 Y2hhbmdlZAo= "
      - "./etc/goes: whiteout"
      - "./etc/hostname: 100644 0 0 0 1798442469520736216 links to ./etc/hostname 6 ZmlsZXMK "
      - "./etc/hosts: 100644 0 0 0 1798442469516960196 links to ./etc/hosts 77 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuNAlmaWxlcwo= "
      - "./etc/machine-id: 100644 0 0 0 1798442469524263255 links to ./etc/machine-id 33 ZmE1ZjZmNjA1N2VlYzBiNmE2ODlhODQzYzNhNzA3OTUK "
      - "./etc/old: 40755 0 0 0 1798442481692735598 links to ./etc/old  trusted.overlay.opaque=79"
      - "./etc/old/three: 100644 0 0 0 1798442481692735598 links to ./etc/old/three 4 bmV3Cg== "
      - "./etc/resolv.conf: 100644 0 0 0 1798442469516616733 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798442469612736211 links to ./proc  "
      - "./sys: 40755 0 0 0 1798442469616835281 links to ./sys  "
  web:
    record:
      containerId: 51728fd61566cad6
      epoch: 1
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
          cpuMillis: 500
          pids: 50
          diskBytes: 67108864
          openFiles: 1048576
          logBytes: 8388608
          diskEnforced: true
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        blackoutBudgetMs: 0
        labels:
          app: web
        node: n1
        stopGraceSeconds: 1
        noCures: false
        stopSignal: ""
        hostname: ""
        sandbox:
          system: false
          init: false
          readOnly: false
          tmpfs: []
          capAdd: []
          capDrop: []
          noNewPrivileges: false
          ulimits: []
          sysctls: []
          devices: []
          lxcfs: false
          nameServers: []
        keepEntrypoint: false
        noHealthcheck: false
        publishExposed: false
        volumes: []
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks: []
          noOutbound: false
          allow: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: team
        priority: 5
        preemption: PREEMPTION_POLICY_MOVE
        failover: FAILOVER_POLICY_UNSPECIFIED
        checkpointEverySeconds: 0
        failoverSaid: false
      image:
        name: tiny
        digest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
        config:
          entrypoint:
            - /pause
          cmd: []
          env: []
          workingDir: ""
          user: ""
          stopSignal: ""
          volumes: []
          exposedPorts: []
        layers:
          - diffId: sha256:72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            object: layer/72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            sizeBytes: 20480
        sizeBytes: 20480
        importedAtMs: 0
        arch: ""
      address: 10.80.0.3/12
      mac: 02:57:0a:50:00:03
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 12734
          startTicks: 239957
        startedAtMs: 1798442469051
        dumped: true
    files:
      - ".: 40755 0 0 0 1798442468753535418 links to .  "
      - "./dev: 40755 0 0 0 1798442468748736255 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1798442468664636218 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1798442468664365932 links to ./etc/hostname 4 d2ViCg== "
      - "./etc/hosts: 100644 0 0 0 1798442468664180074 links to ./etc/hosts 75 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMwl3ZWIK "
      - "./etc/machine-id: 100644 0 0 0 1798442468664636218 links to ./etc/machine-id 33 ODdmM2Y2MmM4ZGNhZmQ3ODkwYzA5MTc4YTVmZDkzYTkK "
      - "./etc/resolv.conf: 100644 0 0 0 1798442468660736259 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798442468748736255 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1798442468752951495 links to ./sys  trusted.overlay.opaque=79"
  site-1:
    record:
      containerId: 8d05ad101cf58480
      epoch: 2
      spec:
        name: site-1
        image: tiny
        imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
        command: []
        env:
          VERSION: two
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 16777216
          cpuMillis: 100
          pids: 2000
          diskBytes: 67108864
          openFiles: 1048576
          logBytes: 8388608
          diskEnforced: true
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        blackoutBudgetMs: 0
        labels: {}
        node: ""
        stopGraceSeconds: 1
        noCures: false
        stopSignal: ""
        hostname: ""
        sandbox:
          system: false
          init: false
          readOnly: false
          tmpfs: []
          capAdd: []
          capDrop: []
          noNewPrivileges: false
          ulimits: []
          sysctls: []
          devices: []
          lxcfs: false
          nameServers: []
        keepEntrypoint: false
        noHealthcheck: false
        publishExposed: false
        volumes: []
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks: []
          noOutbound: false
          allow: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: team
        priority: 0
        preemption: PREEMPTION_POLICY_UNSPECIFIED
        failover: FAILOVER_POLICY_AUTO
        checkpointEverySeconds: 0
        failoverSaid: false
      image:
        name: tiny
        digest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
        config:
          entrypoint:
            - /pause
          cmd: []
          env: []
          workingDir: ""
          user: ""
          stopSignal: ""
          volumes: []
          exposedPorts: []
        layers:
          - diffId: sha256:72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            object: layer/72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            sizeBytes: 20480
        sizeBytes: 20480
        importedAtMs: 0
        arch: ""
      address: 10.80.0.12/12
      mac: 02:57:0a:50:00:0c
      addresses:
        links: []
        service: 10.79.0.1
      restartGeneration: 0
      restarts: 0
      health: HEALTH_STATE_UNSPECIFIED
      status:
        kind: running
        init:
          pid: 16870
          startTicks: 246329
        startedAtMs: 1798442532636
        dumped: true
    files:
      - ".: 40755 0 0 0 1798442532468733021 links to .  "
      - "./dev: 40755 0 0 0 1798442497072734817 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1798442496914401225 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1798442496914115309 links to ./etc/hostname 7 c2l0ZS0xCg== "
      - "./etc/hosts: 100644 0 0 0 1798442496908734826 links to ./etc/hosts 79 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTIJc2l0ZS0xCg== "
      - "./etc/machine-id: 100644 0 0 0 1798442496914401225 links to ./etc/machine-id 33 OThhMDU1NjU4YzBlYmFmZGNhMWEwOGZiNjg3NWU3OTMK "
      - "./etc/resolv.conf: 100644 0 0 0 1798442496905219438 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798442497076734817 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1798442497084734817 links to ./sys  trusted.overlay.opaque=79"
  db:
    record:
      containerId: 916ff175508dc598
      epoch: 1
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
          pids: 2000
          diskBytes: 67108864
          openFiles: 1048576
          logBytes: 8388608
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
            sizeBytes: 0
            copies: 0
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
      image:
        name: tiny
        digest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
        config:
          entrypoint:
            - /pause
          cmd: []
          env: []
          workingDir: ""
          user: ""
          stopSignal: ""
          volumes: []
          exposedPorts: []
        layers:
          - diffId: sha256:72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            object: layer/72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            sizeBytes: 20480
        sizeBytes: 20480
        importedAtMs: 0
        arch: ""
      address: 10.80.0.2/12
      mac: 02:57:0a:50:00:02
      addresses:
        links:
          - network: back
            address: 10.1.0.5/24
            address6: fd00:1::5/64
            mac: 06:00:01:50:00:02
        lan:
          network: office
          address: 192.0.2.50
          external: eth0
        service: ""
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: stopped
        exitCode: 137
        failed: false
        message: stopped
        startAtMs: 0
    files:
      - ".: 40755 0 0 0 1798442447720737322 links to .  "
      - "./data: 40755 0 0 0 1798442455100736947 links to ./data  "
      - "./data/another name of plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/attributes: 100644 0 0 0 1798442454036737001 links to ./data/attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./data/empty: 41777 0 0 0 1798442454020737002 links to ./data/empty  trusted.overlay.opaque=79"
      - "./data/fifo: 10644 0 0 0 1798442454036737001 links to ./data/fifo  "
      - "./data/link: 120777 0 0 0 1798442454010312629 links to ./data/link ../etc/changes "
      - "./data/plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/sparse: 100644 0 0 0 1798442454016737002 links to ./data/sparse 1073741827 large "
      - "./data/Ãnicode name: 100644 0 0 0 1798442455100736947 links to ./data/Ãnicode name 8 w6QgZmlsZQo= "
      - "./dev: 40755 0 0 0 1798442447704737323 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1798442455120736946 links to ./etc  "
      - "./etc/changes: 100644 0 0 0 1798442455100736947 links to ./etc/changes 8 Y2hhbmdlZAo= "
      - "./etc/goes: whiteout"
      - "./etc/hostname: 100644 0 0 0 1798442447593681117 links to ./etc/hostname 9 ZGF0YWJhc2UK "
      - "./etc/hosts: 100644 0 0 0 1798442447593402435 links to ./etc/hosts 83 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMglkYXRhYmFzZSBkYgo= "
      - "./etc/machine-id: 100644 0 0 0 1798442447593966401 links to ./etc/machine-id 33 YTk5ZmEzN2M4MTAwZDRiZDMzNDA5M2I5Njk4ZGNiODQK "
      - "./etc/motd: 120777 0 0 0 1798442447604737328 links to ./etc/motd /run/configs/motd "
      - "./etc/old: 40755 0 0 0 1798442455128736946 links to ./etc/old  trusted.overlay.opaque=79"
      - "./etc/old/three: 100644 0 0 0 1798442455128736946 links to ./etc/old/three 4 bmV3Cg== "
      - "./etc/resolv.conf: 100644 0 0 0 1798442447588737329 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798442447704737323 links to ./proc  trusted.overlay.opaque=79"
      - "./run: 40755 0 0 0 1798442447712737322 links to ./run  trusted.overlay.opaque=79"
      - "./run/configs: 40755 0 0 0 1798442447711141197 links to ./run/configs  "
      - "./run/secrets: 40755 0 0 0 1798442447712737322 links to ./run/secrets  "
      - "./sys: 40755 0 0 0 1798442447712737322 links to ./sys  trusted.overlay.opaque=79"
      - "./tmp: 40755 0 0 0 1798442447716737322 links to ./tmp  trusted.overlay.opaque=79"
      - "./volume: 40755 0 0 0 1798442447720737322 links to ./volume  trusted.overlay.opaque=79"
  site-3:
    record:
      containerId: d5ca96949f8b5893
      epoch: 1
      spec:
        name: site-3
        image: tiny
        imageDigest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
        command: []
        env:
          VERSION: two
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 16777216
          cpuMillis: 100
          pids: 2000
          diskBytes: 67108864
          openFiles: 1048576
          logBytes: 8388608
          diskEnforced: true
        restart: RESTART_POLICY_ALWAYS
        migration: MIGRATION_POLICY_LIVE
        blackoutBudgetMs: 0
        labels: {}
        node: ""
        stopGraceSeconds: 1
        noCures: false
        stopSignal: ""
        hostname: ""
        sandbox:
          system: false
          init: false
          readOnly: false
          tmpfs: []
          capAdd: []
          capDrop: []
          noNewPrivileges: false
          ulimits: []
          sysctls: []
          devices: []
          lxcfs: false
          nameServers: []
        keepEntrypoint: false
        noHealthcheck: false
        publishExposed: false
        volumes: []
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks: []
          noOutbound: false
          allow: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: team
        priority: 0
        preemption: PREEMPTION_POLICY_UNSPECIFIED
        failover: FAILOVER_POLICY_AUTO
        checkpointEverySeconds: 0
        failoverSaid: false
      image:
        name: tiny
        digest: sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
        config:
          entrypoint:
            - /pause
          cmd: []
          env: []
          workingDir: ""
          user: ""
          stopSignal: ""
          volumes: []
          exposedPorts: []
        layers:
          - diffId: sha256:72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            object: layer/72394abeec5487d7db0a3c4f12f46afc7ed4743c9ea5fb4f0459d556a9f267e6
            sizeBytes: 20480
        sizeBytes: 20480
        importedAtMs: 0
        arch: ""
      address: 10.80.0.10/12
      mac: 02:57:0a:50:00:0a
      addresses:
        links: []
        service: 10.79.0.1
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 14122
          startTicks: 241907
        startedAtMs: 1798442488453
        dumped: true
    files:
      - ".: 40755 0 0 0 1798442488292176224 links to .  "
      - "./dev: 40755 0 0 0 1798442488276735264 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1798442488112909545 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1798442488112729448 links to ./etc/hostname 7 c2l0ZS0zCg== "
      - "./etc/hosts: 100644 0 0 0 1798442488112512001 links to ./etc/hosts 79 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTAJc2l0ZS0zCg== "
      - "./etc/machine-id: 100644 0 0 0 1798442488112909545 links to ./etc/machine-id 33 NTE2ZDA1NGE4NjI0NjRlY2Y1MWQxNTZiZGQ4OTQxNGEK "
      - "./etc/resolv.conf: 100644 0 0 0 1798442488108735272 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798442488288735263 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1798442488288735263 links to ./sys  trusted.overlay.opaque=79"
checkpoints:
  2a77f4bea8ab84de:
    - RECORD_KIND_LAYER  16896 7657d3f66952a86ed9c544e4da5e12a6bbcea23a252f8e7d671440699d7ac709
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 6890243e81a190b97f912dec9c3ea59c99a35fcfb71e5692cd8adc865c3afeb6
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 49c9640a21e9c733b85f33539bee5ae00f6deb540d08df9e65008c8f7d96d44c
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 8f6c235e7ef52cc2767e1befda0a4c218cfabf163d2f0bdc7ccaf095ab56d9d4
    - RECORD_KIND_PAGES 1-1 4112 2fc1cc2d80e8b2148b62f354050adba1f296b1146c52c89562811b37b73495be
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 8208 0f2162dd3c4c3dda1b21b6b628a916c669dd5eb87cce050b2f691b3b02b94229
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 8208 13fa491f35eb991e97fe0a574fcff9da4f924495a12323d0c585967a23bbbfb9
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 1709 61634b342696dff3c34a301a818a8fc4e90ccecde3c7a221017e8ec4b641ab17
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 67682bddf6bda9ad2c162d6adf9e9a6dcd53405ed2bf811196fc9653a15b236f
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 52010e58c2e68d6737f44717d7870f35c8d07cb30d0d65f08d91d33e4c2fce5b
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 453 2ef5a7502130e9814f492ac139af7509378f96213f026d9d5a7d87fb2cc3d923
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 1859 3ec8d3b1d14413bb0f10de9ce4d02564c88032db0c661cb8078c8ae7736064d3
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 3086e403b5b23e7ca1d77c20b3b7fbd47ae366b44360ec0ada13eaee05cdd2f3
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 34 be0bc7b07227eb2f8710ca028e4e10ec8b5c6883ac6b74fefd936b596d83bfb6
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 28 e1cf6c02f87af07d8e70e79bd58ad6cc92bf288396557406c613c7b1568bae03
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  246 5f65dbdeb5415e9eb82c514dfc404136dc98c3aa87ad2804ab716d0d564be17a
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  a4c66748f01b6ea1:
    - RECORD_KIND_LAYER  16896 49612b7379f9649d352eea3e2a416dabfac0a2bdfeaa9783fd2b28cded42f8b8
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 c1ebd9f3177ded9ca759e967c7ecb48bf0716ee4309343d5651e880674c43660
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 2e136b2bd35b1a3323f3c86b09072077bff87ee4105a65ef3387eae2f2c1bb70
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 2784ab3a8e011b86d2fb8c6f45a2ae113f16bba937e6145362bc5b0696b2324c
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 4112 fba2fbd4849d264e420e5aa3486376fc522616f1504b0598703c187ff39087a0
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 4112 2fc1cc2d80e8b2148b62f354050adba1f296b1146c52c89562811b37b73495be
    - RECORD_KIND_PAGES 1-1 8208 e38556f8290b61890c8c491ead89009aa953d4fe9ba96bf147d29fb84a08f984
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 1709 60248fd3c4fe515f2665963ca1876d4ca56c190a5422c31c7837499067cead0c
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 6a9e5af51731dc8f65e00fa114fe83f120c3ee1380823c0f3fbafac29e849d41
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 f95946bd8e1eada666473479f07bb6b4770f8fa08cd0ad785e1864af18903f3f
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 455 89daf33e881f67a23e477cef5848da42252475e2ab4a6552b24636e65b044ade
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 1859 70422edf92769f01eb39090e673d793a412acfda11b43c923f965215a4259e7f
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 0de8d7bfbe331c73341f824346f6d69bf89f670620fb5a118d236fd5f8e64117
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 34 a6bcaf5109953ccd6ee53b1e394cfdec70f536966ab9d8434a5bb5446ac6ad38
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 29 0b0f14950fc09bf57b545752085c772de39e63de9d988e5ce2f9c3d401df36bd
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  246 055da6a59db52ed1f631f97890acecfa7aa61424528e026670565629a250e23b
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  cdc16e8120c8bfd0:
    - RECORD_KIND_LAYER  16896 49612b7379f9649d352eea3e2a416dabfac0a2bdfeaa9783fd2b28cded42f8b8
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 c1ebd9f3177ded9ca759e967c7ecb48bf0716ee4309343d5651e880674c43660
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 2e136b2bd35b1a3323f3c86b09072077bff87ee4105a65ef3387eae2f2c1bb70
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 2784ab3a8e011b86d2fb8c6f45a2ae113f16bba937e6145362bc5b0696b2324c
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 4112 fba2fbd4849d264e420e5aa3486376fc522616f1504b0598703c187ff39087a0
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 4112 2fc1cc2d80e8b2148b62f354050adba1f296b1146c52c89562811b37b73495be
    - RECORD_KIND_PAGES 1-1 8208 e38556f8290b61890c8c491ead89009aa953d4fe9ba96bf147d29fb84a08f984
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 1709 60248fd3c4fe515f2665963ca1876d4ca56c190a5422c31c7837499067cead0c
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 6a9e5af51731dc8f65e00fa114fe83f120c3ee1380823c0f3fbafac29e849d41
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 9dd4e5e8a33a9cda31042c999ca124d677a056fa3ca4dba50cd5b781f7084fba
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 455 89daf33e881f67a23e477cef5848da42252475e2ab4a6552b24636e65b044ade
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 1859 70422edf92769f01eb39090e673d793a412acfda11b43c923f965215a4259e7f
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 0de8d7bfbe331c73341f824346f6d69bf89f670620fb5a118d236fd5f8e64117
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 34 76268be8fbd4ced905068120504572573c72da71f4533abd3144629f0045beca
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 29 0b0f14950fc09bf57b545752085c772de39e63de9d988e5ce2f9c3d401df36bd
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  246 7781f028ac306d514102737d58d2ffea2410db03aaa0f52cd8962f446daf8970
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
images:
  - sha256:afcb765251f5d2a418deca72c7b06d3f370506934994ecaba9ddd596987285c7
heldMemory: []
streamKey: 11e747df0a247657621cd58e05ef862bcf7690622b9e0c6e30921c22f4aa9b7f
costs:
  departure:
    weights:
      - 94.32749589440871
      - 2
      - 0.0501124843385468
      - 1.0000781141239907
      - 0.2
      - 0.1
      - 0.020071515616446687
      - 32.14546849340054
      - 0.0080021454684934
    covariance:
      - - 437.47253469379075
        - 0
        - -0.01036296999831539
        - -0.007196506943274574
        - 0
        - 0
        - -0.006588598886054604
        - -197.65796658163808
        - -0.0001976579665816381
      - - 0
        - 25
        - 0
        - 0
        - 0
        - 0
        - 0
        - 0
        - 0
      - - -0.010362969998315388
        - 0
        - 0.15999996604261993
        - -2.358151395172213e-8
        - 0
        - 0
        - -2.1589520829823732e-8
        - -0.0006476856248947118
        - -6.476856248947119e-10
      - - -0.007196506943274574
        - 0
        - -2.358151395172213e-8
        - 0.9999999836239486
        - 0
        - 0
        - -1.49927227984887e-8
        - -0.0004497816839546609
        - -4.497816839546609e-10
      - - 0
        - 0
        - 0
        - 0
        - 0.09
        - 0
        - 0
        - 0
        - 0
      - - 0
        - 0
        - 0
        - 0
        - 0
        - 0.04000000000000001
        - 0
        - 0
        - 0
      - - -0.006588598886054604
        - 0
        - -2.1589520829823732e-8
        - -1.49927227984887e-8
        - 0
        - 0
        - 0.002499986273752321
        - -0.00041178743037841275
        - -4.117874303784128e-10
      - - -197.65796658163808
        - 0
        - -0.0006476856248947119
        - -0.0004497816839546609
        - 0
        - 0
        - -0.00041178743037841275
        - 212.64637708864763
        - -0.00001235362291135238
      - - -0.00019765796658163812
        - 0
        - -6.476856248947119e-10
        - -4.497816839546609e-10
        - 0
        - 0
        - -4.117874303784128e-10
        - -0.000012353622911352382
        - 0.00002499998764637709
    latest:
      - measures:
          - 1
          - 0
          - 0.073728
          - 0.008192
          - 0
          - 0
          - 3
          - 1
          - 9
        measured: 129.21989800000873
  arrival:
    weights:
      - 122.51516700301231
      - 2
      - 0.02
      - 0.9005807384604931
      - 0.2
      - 0.1
      - 0.020140656597922944
      - 34.21969793768827
    covariance:
      - - 418.646167320102
        - 0
        - 0
        - -0.02736473312717941
        - 0
        - 0
        - -0.006627820484749789
        - -198.83461454249363
      - - 0
        - 36
        - 0
        - 0
        - 0
        - 0
        - 0
        - 0
      - - 0
        - 0
        - 0.0025000000000000005
        - 0
        - 0
        - 0
        - 0
        - 0
      - - -0.027364733127179408
        - 0
        - 0
        - 0.3599997646195115
        - 0
        - 0
        - -5.700986068162378e-8
        - -0.001710295820448713
      - - 0
        - 0
        - 0
        - 0
        - 0.09
        - 0
        - 0
        - 0
      - - 0
        - 0
        - 0
        - 0
        - 0
        - 0.04000000000000001
        - 0
        - 0
      - - -0.0066278204847497885
        - 0
        - 0
        - -5.700986068162378e-8
        - 0
        - 0
        - 0.0024999861920406573
        - -0.0004142387802968618
      - - -198.83461454249363
        - 0
        - 0
        - -0.0017102958204487132
        - 0
        - 0
        - -0.00041423878029686183
        - 212.57283659109416
    latest:
      - measures:
          - 1
          - 0
          - 0
          - 0.086016
          - 0
          - 0
          - 3
          - 1
        measured: 161.5371529999975
  scan:
    weights:
      - 5
      - 0.15
    covariance:
      - - 400
        - 0
      - - 0
        - 0.04000000000000001
  overhead:
    weights:
      - 1684.0741741317154
    covariance:
      - - 11144.062614650844
    latest:
      - measures:
          - 1
        measured: 1729.9871388000047
  peers: []
  hasSent: false
  hasReceived: false
