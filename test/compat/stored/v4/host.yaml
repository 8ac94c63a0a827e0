containers:
  web:
    record:
      containerId: 37af724ad1ee0071
      epoch: 1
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
          extraHosts: []
          groupAdd: []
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
          aliases: []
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
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.11/12
      mac: 02:57:0a:50:00:0b
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 11510
          startTicks: 223593
        startedAtMs: 1799550123296
        dumped: true
    files:
      - ".: 40755 0 0 0 1799550123262949632 links to .  "
      - "./dev: 40755 0 0 0 1799550123255643447 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1799550123210898702 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1799550123210844073 links to ./etc/hostname 4 d2ViCg== "
      - "./etc/hosts: 100644 0 0 0 1799550123210698267 links to ./etc/hosts 76 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTEJd2ViCg== "
      - "./etc/machine-id: 100644 0 0 0 1799550123210898702 links to ./etc/machine-id 33 YTUzYWJjNTZkN2UwYzViY2E4OGJmNmM0ODJmNmE1MTQK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550123209482685 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550123255643447 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1799550123262760040 links to ./sys  trusted.overlay.opaque=79"
  files:
    record:
      containerId: 3ceffdef4e1acdec
      epoch: 1
      spec:
        name: files
        image: tiny
        imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
        command: []
        env: {}
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 4212077909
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
          extraHosts: []
          groupAdd: []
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
          aliases: []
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
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.12/12
      mac: 02:57:0a:50:00:0c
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
      - ".: 40755 0 0 0 1799550123468337044 links to .  "
      - "./data: 40755 0 0 0 1799550126495643301 links to ./data  "
      - "./data/another name of plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/attributes: 100644 0 0 0 1799550126239643313 links to ./data/attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./data/empty: 41777 0 0 0 1799550126237205193 links to ./data/empty  "
      - "./data/fifo: 10644 0 0 0 1799550126239643313 links to ./data/fifo  "
      - "./data/link: 120777 0 0 0 1799550126231643313 links to ./data/link ../etc/changes "
      - "./data/plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/sparse: 100644 0 0 0 1799550126237205193 links to ./data/sparse 1073741827 large "
      - "./data/Ãnicode name: 100644 0 0 0 1799550126495643301 links to ./data/Ãnicode name 8 w6QgZmlsZQo= "
      - "./dev: 40755 0 0 0 1799550123451643438 links to ./dev  "
      - "./etc: 40755 0 0 0 1799550126504280442 links to ./etc  "
      - "./etc/changes: 100644 0 0 0 1799550126495643301 links to ./etc/changes 8 Y2hhbmdlZAo= "
      - "./etc/goes: whiteout"
      - "./etc/hostname: 100644 0 0 0 1799550123422618134 links to ./etc/hostname 6 ZmlsZXMK "
      - "./etc/hosts: 100644 0 0 0 1799550123422578378 links to ./etc/hosts 78 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTIJZmlsZXMK "
      - "./etc/machine-id: 100644 0 0 0 1799550123422661424 links to ./etc/machine-id 33 YjBjNGMxMzM0Mzc0NWYzYTJhYTRiMWZkMzdhN2E1MDIK "
      - "./etc/old: 40755 0 0 0 1799550126504280442 links to ./etc/old  trusted.overlay.opaque=79"
      - "./etc/old/three: 100644 0 0 0 1799550126504280442 links to ./etc/old/three 4 bmV3Cg== "
      - "./etc/resolv.conf: 100644 0 0 0 1799550123422448411 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550123463643437 links to ./proc  "
      - "./sys: 40755 0 0 0 1799550123463643437 links to ./sys  "
  walled:
    record:
      containerId: 53b0018c8032b03b
      epoch: 1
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
          cpuMillis: 0
          pids: 50
          diskBytes: 268435456
          openFiles: 1048576
          logBytes: 8388608
          diskEnforced: true
          diskOnXfs: true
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
          extraHosts: []
          groupAdd: []
          isolated: true
          idSlot: 9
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
          aliases: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: guests
        priority: 0
        preemption: PREEMPTION_POLICY_MOVE
        failover: FAILOVER_POLICY_UNSPECIFIED
        checkpointEverySeconds: 0
        failoverSaid: false
        routing:
          routes:
            - host: own.localhost
              path: /api
              port: 8080
              certificateSecret: pair
      image:
        name: tiny
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.9/12
      mac: 02:57:0a:50:00:09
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
      - ".: 40755 0 0 0 1799550119115643633 links to .  "
      - "./data: 40755 0 0 0 1799550119507643615 links to ./data  "
      - "./data/root: 100644 0 0 0 1799550119507643615 links to ./data/root 5 cm9vdAo= "
      - "./data/user: 100644 1000 1001 0 1799550119507643615 links to ./data/user 5 dXNlcgo= "
      - "./dev: 40755 0 0 0 1799550119107643633 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1799550119511643615 links to ./etc  "
      - "./etc/goes: whiteout"
      - "./etc/hostname: 100644 0 0 0 1799550118949158556 links to ./etc/hostname 7 d2FsbGVkCg== "
      - "./etc/hosts: 100644 0 0 0 1799550118943643640 links to ./etc/hosts 78 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuOQl3YWxsZWQK "
      - "./etc/machine-id: 100644 0 0 0 1799550118949220387 links to ./etc/machine-id 33 ZDAwZTc5M2I1OWJlMjhmZjdjZDIxZWVmM2E1Nzk5YjkK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550118943492985 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550119111643633 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1799550119115643633 links to ./sys  trusted.overlay.opaque=79"
  sleeper:
    record:
      containerId: 63fb240ce0dfdfa0
      epoch: 1
      spec:
        name: sleeper
        image: tiny
        imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
        command: []
        env: {}
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 4212077909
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
          tmpfs:
            - path: /tmp
              sizeBytes: 1048576
          capAdd: []
          capDrop: []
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
        volumes: []
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks: []
          noOutbound: false
          allow: []
          aliases: []
        secrets: []
        verifyMoves: true
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: ""
        priority: 0
        preemption: PREEMPTION_POLICY_MOVE
        failover: FAILOVER_POLICY_UNSPECIFIED
        checkpointEverySeconds: 0
        failoverSaid: false
        sleepAfterSeconds: 3600
      image:
        name: tiny
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.16/12
      mac: 02:57:0a:50:00:10
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: asleep
        sleep:
          id: 41f75696-75f6-456c-bdfb-efecfbd8b8ab
          cause: SLEEP_CAUSE_REQUEST
          sinceMs: 1799550124844
          memoryBytes: 73728
          diskBytes: 137457
          tolerance: {}
          needs:
            - boot-id
            - cgroup-v1
          description: ChA2M2ZiMjQwY2UwZGZkZmEwIgU0LjIuMTINcGlwZTpbNTAyNTc3XToNcGlwZTpbNTAyNTc4XUoEL2RldkoIL2Rldi9zaG1KBC90bXBKDi9zeXMvZnMvY2dyb3VwShIvc3lzL2ZzL2Nncm91cC9jcHVKFi9zeXMvZnMvY2dyb3VwL2NwdWFjY3RKFS9zeXMvZnMvY2dyb3VwL2NwdXNldEoVL3N5cy9mcy9jZ3JvdXAvbWVtb3J5ShMvc3lzL2ZzL2Nncm91cC9waWRzSgovcHJvYy9rZXlzShAvcHJvYy90aW1lcl9saXN0Sh8vcHJvYy9zeXMva2VybmVsL3JhbmRvbS9ib290X2lkUIDgBIgBgMAE0g9cCIBWEjEyQDU3NiA1QDEwODggNkAxMTUyIDdAMTY2NCA5QDI2ODggMTdAMjc1MiAxOEAyODE2GAIiEGY4NGU5ODgxMzYxNWY5Y2YqEGRmMzE0MDIxN2FlNzdlMGHaDyRkYWQ3YzMyMy1mMjRkLTRiYTQtODNhZC02ZTIzYjMzZDNlOWXqDw9jYWxsIDEgMzQgNTE0IDA=
        sent: no
      sleepNotes:
        failure: ""
        answeredGeneration: 1
    files:
      - ".: 40755 0 0 0 1799550124558615361 links to .  "
      - "./dev: 40755 0 0 0 1799550124551643388 links to ./dev  "
      - "./etc: 40755 0 0 0 1799550124510871145 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1799550124510822724 links to ./etc/hostname 8 c2xlZXBlcgo= "
      - "./etc/hosts: 100644 0 0 0 1799550124510779209 links to ./etc/hosts 80 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTYJc2xlZXBlcgo= "
      - "./etc/machine-id: 100644 0 0 0 1799550124510871145 links to ./etc/machine-id 33 ZDBjMzFlY2MzYTU0OWFhNzJhZGIxYzdiYjUxODBlMTUK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550124510638543 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550124551643388 links to ./proc  "
      - "./sys: 40755 0 0 0 1799550124557442444 links to ./sys  "
      - "./tmp: 40755 0 0 0 1799550124558615361 links to ./tmp  "
  writer-1.shop:
    record:
      containerId: 752db44a8db42efc
      epoch: 1
      spec:
        name: writer-1.shop
        image: tiny
        imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
        command: []
        env: {}
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 4212077909
          cpuMillis: 0
          pids: 2000
          diskBytes: 0
          openFiles: 1048576
          logBytes: 8388608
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
          extraHosts: []
          groupAdd: []
        keepEntrypoint: false
        noHealthcheck: false
        publishExposed: false
        volumes:
          - name: common.shop
            path: /volume
            readOnly: false
            sizeBytes: 0
            copies: 0
            folder: ""
            shared: true
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks: []
          noOutbound: false
          allow: []
          aliases:
            - store
        secrets:
          - name: greeting
            config: true
            path: /etc/greeting
            mode: 288
            version: 1
            bound: true
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: shop
        priority: 0
        preemption: PREEMPTION_POLICY_UNSPECIFIED
        failover: FAILOVER_POLICY_AUTO
        checkpointEverySeconds: 0
        failoverSaid: false
      image:
        name: tiny
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.6/12
      mac: 02:57:0a:50:00:06
      addresses:
        links: []
        service: 10.79.0.1
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 9652
          startTicks: 219287
        startedAtMs: 1799550080599
        dumped: true
    files:
      - ".: 40755 0 0 0 1799550080371645373 links to .  "
      - "./dev: 40755 0 0 0 1799550080311645375 links to ./dev  "
      - "./etc: 40755 0 0 0 1799550079995645389 links to ./etc  "
      - "./etc/greeting: 100644 0 0 0 1799550079995645389 links to ./etc/greeting 0  "
      - "./etc/hostname: 100644 0 0 0 1799550079755479931 links to ./etc/hostname 9 d3JpdGVyLTEK "
      - "./etc/hosts: 100644 0 0 0 1799550079755373289 links to ./etc/hosts 94 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuNgl3cml0ZXItMSB3cml0ZXItMS5zaG9wCg== "
      - "./etc/machine-id: 100644 0 0 0 1799550079803645398 links to ./etc/machine-id 33 MTNmNDA5NDlhM2ZiN2NkNjI0NjAyNmUwYjEzOWZmOTkK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550079747645401 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550080343645374 links to ./proc  "
      - "./run: 40755 0 0 0 1799550080347645374 links to ./run  "
      - "./run/configs: 40755 0 0 0 1799550080347645374 links to ./run/configs  "
      - "./sys: 40755 0 0 0 1799550080367645373 links to ./sys  "
      - "./volume: 40755 0 0 0 1799550080371645373 links to ./volume  "
  godwit-ingress:
    record:
      containerId: 7f4a343d51aaa7f7
      epoch: 1
      spec:
        name: godwit-ingress
        image: godwit-ingress
        imageDigest: sha256:91422929b17808fb46de07d1030669b0a59518e86630db53a05325fd8815bf3b
        command:
          - sh
          - -c
          - |-
            export GOGC=300
            rm -f /run/loaded /run/admin.sock
            find /data -maxdepth 1 \( -name 'config-*' -o -name 'new.*' \) ! -path "$SAVED" -exec rm {} +
            test -e "$SAVED" && caddy validate --config "$SAVED" && exec caddy run --config "$SAVED"
            exec caddy run
        env:
          CADDY_ADMIN: unix//run/admin.sock
          SAVED: /data/config-9cb9b66a-455e-4a8f-ad2f-7d64264e596a.json
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 4212077909
          cpuMillis: 0
          pids: 2000
          diskBytes: 0
          openFiles: 1048576
          logBytes: 8388608
        restart: RESTART_POLICY_UNSPECIFIED
        migration: MIGRATION_POLICY_UNSPECIFIED
        blackoutBudgetMs: 0
        labels: {}
        node: ""
        stopGraceSeconds: 0
        noCures: false
        stopSignal: ""
        hostname: ""
        sandbox:
          system: false
          init: true
          readOnly: false
          tmpfs: []
          capAdd:
            - NET_BIND_SERVICE
          capDrop:
            - ALL
          noNewPrivileges: true
          ulimits: []
          sysctls:
            - name: net.ipv4.tcp_migrate_req
              value: "1"
          devices: []
          lxcfs: false
          nameServers: []
          extraHosts: []
          groupAdd: []
        keepEntrypoint: false
        noHealthcheck: false
        publishExposed: false
        volumes:
          - name: godwit-ingress
            path: /data
            readOnly: false
            sizeBytes: 268435456
            copies: 2
            folder: ""
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks: []
          noOutbound: false
          allow: []
          aliases: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports:
          - hostPort: 80
            containerPort: 80
            protocol: ""
          - hostPort: 443
            containerPort: 443
            protocol: ""
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: godwit-ingress
        priority: 0
        preemption: PREEMPTION_POLICY_UNSPECIFIED
        failover: FAILOVER_POLICY_AUTO
        checkpointEverySeconds: 0
        failoverSaid: true
      image:
        name: godwit-ingress
        digest: sha256:91422929b17808fb46de07d1030669b0a59518e86630db53a05325fd8815bf3b
        config:
          entrypoint: []
          cmd: []
          env: []
          workingDir: ""
          user: ""
          stopSignal: ""
          volumes: []
          exposedPorts: []
        layers:
          - diffId: sha256:c0f1eab09d3cc3a8e0cf669968b1c49fcffa4ccc91cbb4f6a2093af7e3c3b187
            object: layer/c0f1eab09d3cc3a8e0cf669968b1c49fcffa4ccc91cbb4f6a2093af7e3c3b187
            sizeBytes: 40960
        sizeBytes: 40960
        importedAtMs: 0
        arch: ""
        project: godwit-ingress
      address: 10.80.0.2/12
      mac: 02:57:0a:50:00:02
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: stopped
        exitCode: 143
        failed: false
        message: stopped
        startAtMs: 0
    files:
      - ".: 40755 0 0 0 1799550039045953039 links to .  "
      - "./dev: 40755 0 0 0 1799550039039647229 links to ./dev  "
      - "./etc: 40755 0 0 0 1799550039021165224 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1799550039021082499 links to ./etc/hostname 15 Z29kd2l0LWluZ3Jlc3MK "
      - "./etc/hosts: 100644 0 0 0 1799550039020995409 links to ./etc/hosts 86 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMglnb2R3aXQtaW5ncmVzcwo= "
      - "./etc/machine-id: 100644 0 0 0 1799550039021165224 links to ./etc/machine-id 33 YmM2MTNiMGU3MTdlY2E5NmQ2YzM5ZTJkMzIwY2M3NzIK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550039015647230 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550039039647229 links to ./proc  "
      - "./sys: 40755 0 0 0 1799550039045548579 links to ./sys  "
  dozer:
    record:
      containerId: 912c0d2151e9b5df
      epoch: 1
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
          cpuMillis: 0
          pids: 50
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
          extraHosts: []
          groupAdd: []
          isolated: true
          idSlot: 10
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
          aliases: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: guests
        priority: 0
        preemption: PREEMPTION_POLICY_MOVE
        failover: FAILOVER_POLICY_UNSPECIFIED
        checkpointEverySeconds: 0
        failoverSaid: false
      image:
        name: tiny
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.10/12
      mac: 02:57:0a:50:00:0a
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: asleep
        sleep:
          id: 1e79ddb6-8fe2-4330-b748-57431e5a3128
          cause: SLEEP_CAUSE_REQUEST
          sinceMs: 1799550122842
          memoryBytes: 73728
          diskBytes: 135326
          tolerance: {}
          needs:
            - boot-id
          description: ChA5MTJjMGQyMTUxZTliNWRmIgU0LjIuMTINcGlwZTpbNDk5MTEwXToNcGlwZTpbNDk5MTExXUoEL2RldkoIL2Rldi9zaG1KDi9zeXMvZnMvY2dyb3VwShIvc3lzL2ZzL2Nncm91cC9jcHVKFi9zeXMvZnMvY2dyb3VwL2NwdWFjY3RKFS9zeXMvZnMvY2dyb3VwL2NwdXNldEoVL3N5cy9mcy9jZ3JvdXAvbWVtb3J5ShMvc3lzL2ZzL2Nncm91cC9waWRzSgovcHJvYy9rZXlzShAvcHJvYy90aW1lcl9saXN0Sh8vcHJvYy9zeXMva2VybmVsL3JhbmRvbS9ib290X2lkUICABYgBgMAE0g9cCIBWEjEyQDU3NiA1QDEwODggNkAxMTUyIDdAMTY2NCA5QDI2ODggMTdAMjc1MiAxOEAyODE2GAIiEGY4NGU5ODgxMzYxNWY5Y2YqEGRmMzE0MDIxN2FlNzdlMGHaDyQyMTMyNjJiYi0xYmFkLTQ4YTItYjc5ZC1iNWVhMzc3NzdhOGPqDw9jYWxsIDEgMzQgNTE0IDA=
        sent: no
      sleepNotes:
        failure: ""
        answeredGeneration: 1
    files:
      - ".: 40755 0 0 0 1799550122138127969 links to .  "
      - "./dev: 40755 0 0 0 1799550122127643497 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1799550122050209619 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1799550122050169125 links to ./etc/hostname 6 ZG96ZXIK "
      - "./etc/hosts: 100644 0 0 0 1799550122050124825 links to ./etc/hosts 78 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTAJZG96ZXIK "
      - "./etc/machine-id: 100644 0 0 0 1799550122050209619 links to ./etc/machine-id 33 M2EzYmU3Yjc1NWVhYjI2NjUyZTQwYjI4YTY3OWU4OTkK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550122049952602 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550122131643497 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1799550122131643497 links to ./sys  trusted.overlay.opaque=79"
  front-1.pages:
    record:
      containerId: 960125d9e3e6fde1
      epoch: 1
      spec:
        name: front-1.pages
        image: pages/front
        imageDigest: sha256:24f012690ef664007f5968a9a3b42e288bcb6e83688b2ea5029a5e5f67ef73b6
        command: []
        env: {}
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 4212077909
          cpuMillis: 0
          pids: 2000
          diskBytes: 0
          openFiles: 1048576
          logBytes: 8388608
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
          extraHosts: []
          groupAdd: []
          isolated: true
          idSlot: 8
        keepEntrypoint: false
        noHealthcheck: false
        publishExposed: false
        volumes:
          - name: content.pages
            path: /volume
            readOnly: false
            sizeBytes: 0
            copies: 0
            folder: ""
            shared: true
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks: []
          noOutbound: false
          allow: []
          aliases: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: pages
        priority: 0
        preemption: PREEMPTION_POLICY_UNSPECIFIED
        failover: FAILOVER_POLICY_AUTO
        checkpointEverySeconds: 0
        failoverSaid: false
        routing:
          routes:
            - host: pages.localhost
              path: ""
              port: 80
              certificateSecret: ""
      image:
        name: pages/front
        digest: sha256:24f012690ef664007f5968a9a3b42e288bcb6e83688b2ea5029a5e5f67ef73b6
        config:
          entrypoint:
            - /pause
          cmd: []
          env:
            - PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin
            - MODE=production
          workingDir: ""
          user: ""
          stopSignal: ""
          volumes: []
          exposedPorts: []
        layers:
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
          - diffId: sha256:38d9c4f803562e4f216941644965311dc389d06681504c2c5948f876200dc933
            object: layer/38d9c4f803562e4f216941644965311dc389d06681504c2c5948f876200dc933
            sizeBytes: 2560
        sizeBytes: 33280
        importedAtMs: 0
        arch: amd64
        project: pages
        build:
          inputs: sha256:35cd0a313a4df339e7c712ff9015339c975d8b30316182c33fa69eccf39b80b2
          bases:
            - name: tiny
              version: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
      address: 10.80.0.8/12
      mac: 02:57:0a:50:00:08
      addresses:
        links: []
        service: 10.79.0.3
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 10726
          startTicks: 222033
        startedAtMs: 1799550107704
        dumped: true
    files:
      - ".: 40755 0 0 0 1799550107670423481 links to .  "
      - "./dev: 40755 0 0 0 1799550107659644147 links to ./dev  "
      - "./etc: 40755 0 0 0 1799550107616974937 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1799550107616929636 links to ./etc/hostname 8 ZnJvbnQtMQo= "
      - "./etc/hosts: 100644 0 0 0 1799550107616864497 links to ./etc/hosts 93 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuOAlmcm9udC0xIGZyb250LTEucGFnZXMK "
      - "./etc/machine-id: 100644 0 0 0 1799550107616974937 links to ./etc/machine-id 33 MDUxZDBjZDczYWYwMWZjMDZiMzBkNDY5Zjg4M2I4MDMK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550107614851902 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550107663644147 links to ./proc  "
      - "./sys: 40755 0 0 0 1799550107663644147 links to ./sys  "
      - "./volume: 40755 0 0 0 1799550107668826584 links to ./volume  "
  db:
    record:
      containerId: a90af2e91c796c0b
      epoch: 1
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
          extraHosts: []
          groupAdd: []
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
      image:
        name: tiny
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.3/12
      mac: 02:57:0a:50:00:03
      addresses:
        links:
          - network: back
            address: 10.1.0.5/24
            address6: fd00:1::5/64
            mac: 06:00:01:50:00:03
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
      - ".: 40755 0 0 0 1799550043227439170 links to .  "
      - "./data: 40755 0 0 0 1799550046323646902 links to ./data  "
      - "./data/another name of plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/attributes: 100644 0 0 0 1799550045827646924 links to ./data/attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./data/empty: 41777 0 0 0 1799550045795646925 links to ./data/empty  trusted.overlay.opaque=79"
      - "./data/fifo: 10644 0 0 0 1799550045827646924 links to ./data/fifo  "
      - "./data/link: 120777 0 0 0 1799550045791646925 links to ./data/link ../etc/changes "
      - "./data/plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/sparse: 100644 0 0 0 1799550045791646925 links to ./data/sparse 1073741827 large "
      - "./data/Ãnicode name: 100644 0 0 0 1799550046323646902 links to ./data/Ãnicode name 8 w6QgZmlsZQo= "
      - "./dev: 40755 0 0 0 1799550043203647042 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1799550046359646900 links to ./etc  "
      - "./etc/changes: 100644 0 0 0 1799550046323646902 links to ./etc/changes 8 Y2hhbmdlZAo= "
      - "./etc/goes: whiteout"
      - "./etc/hostname: 100644 0 0 0 1799550043032049789 links to ./etc/hostname 9 ZGF0YWJhc2UK "
      - "./etc/hosts: 100644 0 0 0 1799550043032049789 links to ./etc/hosts 83 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMwlkYXRhYmFzZSBkYgo= "
      - "./etc/machine-id: 100644 0 0 0 1799550043032270678 links to ./etc/machine-id 33 ZjhlYjQzYjU5NzY3NGFmYThhM2E4YTNjZWNlZDljMzkK "
      - "./etc/motd: 100644 0 0 0 1799550043091647047 links to ./etc/motd 0  "
      - "./etc/old: 40755 0 0 0 1799550046363646900 links to ./etc/old  trusted.overlay.opaque=79"
      - "./etc/old/three: 100644 0 0 0 1799550046370632368 links to ./etc/old/three 4 bmV3Cg== "
      - "./etc/resolv.conf: 100644 0 0 0 1799550043019647050 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550043222560227 links to ./proc  trusted.overlay.opaque=79"
      - "./run: 40755 0 0 0 1799550043226514012 links to ./run  trusted.overlay.opaque=79"
      - "./run/configs: 40755 0 0 0 1799550043226346042 links to ./run/configs  "
      - "./run/secrets: 40755 0 0 0 1799550043226346042 links to ./run/secrets  "
      - "./sys: 40755 0 0 0 1799550043226514012 links to ./sys  trusted.overlay.opaque=79"
      - "./tmp: 40755 0 0 0 1799550043226514012 links to ./tmp  trusted.overlay.opaque=79"
      - "./volume: 40755 0 0 0 1799550043227325343 links to ./volume  trusted.overlay.opaque=79"
  site-1:
    record:
      containerId: b7ba540ae582dd8b
      epoch: 2
      spec:
        name: site-1
        image: tiny
        imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          extraHosts: []
          groupAdd: []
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
          aliases: []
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
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.21/12
      mac: 02:57:0a:50:00:15
      addresses:
        links: []
        service: 10.79.0.4
      restartGeneration: 0
      restarts: 0
      health: HEALTH_STATE_UNSPECIFIED
      status:
        kind: running
        init:
          pid: 15290
          startTicks: 229434
        startedAtMs: 1799550182141
        dumped: true
    files:
      - ".: 40755 0 0 0 1799550181719640821 links to .  "
      - "./dev: 40755 0 0 0 1799550146161440814 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1799550146036215906 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1799550146035265798 links to ./etc/hostname 7 c2l0ZS0xCg== "
      - "./etc/hosts: 100644 0 0 0 1799550146034797930 links to ./etc/hosts 79 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMjEJc2l0ZS0xCg== "
      - "./etc/machine-id: 100644 0 0 0 1799550146036215906 links to ./etc/machine-id 33 MTU2NWMyYTY4NTdiZGU0YzJiNzdjNjJjYTFkY2RjYTYK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550146032580191 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550146161440814 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1799550146164053042 links to ./sys  trusted.overlay.opaque=79"
  site-3:
    record:
      containerId: cb769c82cafd9b1e
      epoch: 1
      spec:
        name: site-3
        image: tiny
        imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          extraHosts: []
          groupAdd: []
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
          aliases: []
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
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.19/12
      mac: 02:57:0a:50:00:13
      addresses:
        links: []
        service: 10.79.0.4
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 12485
          startTicks: 224524
        startedAtMs: 1799550132872
        dumped: true
    files:
      - ".: 40755 0 0 0 1799550132616816194 links to .  "
      - "./dev: 40755 0 0 0 1799550132614073321 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1799550132481844158 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1799550132481796330 links to ./etc/hostname 7 c2l0ZS0zCg== "
      - "./etc/hosts: 100644 0 0 0 1799550132481723286 links to ./etc/hosts 79 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTkJc2l0ZS0zCg== "
      - "./etc/machine-id: 100644 0 0 0 1799550132481844158 links to ./etc/machine-id 33 YTY5ZTA2YjhlZmQyZGQ4NzUwYzllMDQwMDRhMWRlYWEK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550132481135358 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550132614073321 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1799550132616624786 links to ./sys  trusted.overlay.opaque=79"
  reader-1.shop:
    record:
      containerId: e1881cee617751c6
      epoch: 1
      spec:
        name: reader-1.shop
        image: tiny
        imageDigest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
        command: []
        env: {}
        workingDir: ""
        user: ""
        limits:
          memoryBytes: 4212077909
          cpuMillis: 0
          pids: 2000
          diskBytes: 0
          openFiles: 1048576
          logBytes: 8388608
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
          extraHosts: []
          groupAdd: []
        keepEntrypoint: false
        noHealthcheck: false
        publishExposed: false
        volumes:
          - name: common.shop
            path: /volume
            readOnly: true
            sizeBytes: 0
            copies: 0
            folder: ""
            shared: true
        backupEverySeconds: 0
        backupKeep: ""
        networking:
          networks:
            - network: inner.shop
              address: ""
          noOutbound: false
          allow: []
          aliases: []
        secrets: []
        constraints: []
        affinity: []
        antiAffinity: []
        ports: []
        strategy: PLACEMENT_STRATEGY_UNSPECIFIED
        project: shop
        priority: 0
        preemption: PREEMPTION_POLICY_UNSPECIFIED
        failover: FAILOVER_POLICY_AUTO
        checkpointEverySeconds: 0
        failoverSaid: false
      image:
        name: tiny
        digest: sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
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
          - diffId: sha256:c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            object: layer/c4dfe89cfb435aa14a5b7b095c930b4e41973c5201a95282607ba2406b6e8b27
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.5/12
      mac: 02:57:0a:50:00:05
      addresses:
        links:
          - network: inner.shop
            address: 10.78.0.1/24
            address6: ""
            mac: 06:00:03:50:00:05
        service: 10.79.0.2
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 9508
          startTicks: 218607
        startedAtMs: 1799550073971
        dumped: true
    files:
      - ".: 40755 0 0 0 1799550073702015266 links to .  "
      - "./dev: 40755 0 0 0 1799550073695645672 links to ./dev  "
      - "./etc: 40755 0 0 0 1799550073113948639 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1799550073113889803 links to ./etc/hostname 9 cmVhZGVyLTEK "
      - "./etc/hosts: 100644 0 0 0 1799550073113817081 links to ./etc/hosts 94 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuNQlyZWFkZXItMSByZWFkZXItMS5zaG9wCg== "
      - "./etc/machine-id: 100644 0 0 0 1799550073113948639 links to ./etc/machine-id 33 MDBmMDk5ZWJlM2M4YzIyMWI3M2ExY2RlN2JhMDJmYzIK "
      - "./etc/resolv.conf: 100644 0 0 0 1799550073107645699 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1799550073695645672 links to ./proc  "
      - "./sys: 40755 0 0 0 1799550073701294956 links to ./sys  "
      - "./volume: 40755 0 0 0 1799550073701388396 links to ./volume  "
checkpoints:
  63febec2011795cd:
    - RECORD_KIND_LAYER  16896 0e7f358d6feaeb0458a68fdc0ce24c159c9e9171c35db652b1b5f45ef41c150a
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 99cb8b5d58a535391f4aee0efd0fb8fce7dcca43246ae93ce39ea806cd229596
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 347b9da2b22897d19e3e5043f6041d219857f0c7f67d7afca469a66c6c8407b9
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 39e37bc9bf706bd46c21ee714f5bc232d6473a2db62a18d322fca4dd754d4e7e
    - RECORD_KIND_PAGES 1-1 4112 2fc1cc2d80e8b2148b62f354050adba1f296b1146c52c89562811b37b73495be
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 4112 80886744e8f7cdbfff3856ed555adbbcaea52dca55a75ec96614525375696f35
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 8208 fd4e31d7519b3fb723bf742404c0183b018e869efe1e85370cb155b69722e429
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 2103 dd106982d5efd3ed62f45e158881601ad720683d96f7546ae7596e3d9d6315c6
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 8589af15769def7ce8ea32efe28e25928a1fb1f833b16a80dd43e5b54b5f20e3
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 49223c41c477ce9acb5a6c2d7c1e5f08c399d1092ccf87b9ea41345baa9976ba
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 453 7b0cdfd9e9e75b83b6e2132a3007b4088fec2ca96c268aaa41530ab2f48014f2
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 2113 fc9eb3d2746d40ed48ebfd8b8efd1e8a0ff07fe5ecaffd9658f654f249366236
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 6191576542ee72c0ea1f1f7d1390466e3a1aa23db201fe0a8b8f6d3bfb4b62f4
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 34 a1de7d536320e56f76e2c2e72d048364f8a17c6095e4c4e5014c54dfd01fc5ad
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 28 e1cf6c02f87af07d8e70e79bd58ad6cc92bf288396557406c613c7b1568bae03
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  431 88134fb0f11a4c3d24f8329356e50205796ef639c02153cb937c75fa54d46511
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  d35b914ec001dddd:
    - RECORD_KIND_LAYER  16896 a2e5d3ea416bb2875f602179c0eec5fdc0396a329f62f7106ee6256e973f96ef
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 568d5c520eece43510a428712099825a064e39d2354df6fd4b00b10191acdb6b
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 3ab99e8900e513fa47477b8567cec2f6faf3e3e4fab05165a8eeb5c29177ae3a
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 32188a7c32f344f5e94aef7e4b066b352a794736a782c24614971e15bf62f3cc
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 8208 ecdc3340200d2d377ebe479716707d08f7cec1032e83c60d6390eaaee39ae29b
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 8208 7f23b2902c1cdc6356e8717d5abd4a27ed7600a3c108d466e1b4515ed47048bb
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 4112 2fc1cc2d80e8b2148b62f354050adba1f296b1146c52c89562811b37b73495be
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 2103 6925d2e1a61087d40638d737cc48728d196df5e32c3233958012d4af51842e9b
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 74175bb6f0ab4679d603c54be9e17d6ba4ca8e8a7cdd5a2fa5837729c149c18e
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 870f3490886dace07a120e13a06321eef8c5644dc38119f52dccab5fa436c93e
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 455 fec50e451c4fce4d29dd475653d021a0c17e11921e6f191b21d4ab1d138fe4e3
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 2113 9fac2146c7467e10c4d64d807290c300661080be18d79732bf7c411ed8605c86
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 3e469f96b51823602bd236daa335f6876f41e8e0e436f4baa379800551e102d2
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 34 f2a6662f8db62e664ae580d98d8b3fcbf93c5bfbdffafe707a2a4fe1b76155ab
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 29 0b0f14950fc09bf57b545752085c772de39e63de9d988e5ce2f9c3d401df36bd
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  431 74a76604a8e214dbe1a6d9b36b34d8d47704897a63f82e77d2a21ec4c5bf6198
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  d504910b2cb5bedf:
    - RECORD_KIND_LAYER  16896 a2e5d3ea416bb2875f602179c0eec5fdc0396a329f62f7106ee6256e973f96ef
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 568d5c520eece43510a428712099825a064e39d2354df6fd4b00b10191acdb6b
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 3ab99e8900e513fa47477b8567cec2f6faf3e3e4fab05165a8eeb5c29177ae3a
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 32188a7c32f344f5e94aef7e4b066b352a794736a782c24614971e15bf62f3cc
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 8208 ecdc3340200d2d377ebe479716707d08f7cec1032e83c60d6390eaaee39ae29b
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 8208 7f23b2902c1cdc6356e8717d5abd4a27ed7600a3c108d466e1b4515ed47048bb
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 2103 297b0b7b8ea1c02272747c8f844022e20fedfadb78157c08ca3da2a8284411a1
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 74175bb6f0ab4679d603c54be9e17d6ba4ca8e8a7cdd5a2fa5837729c149c18e
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 42c8a1487759f79d6d89b51aab665b3630355f61b18c92f9ffad299ab569ed34
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 455 fec50e451c4fce4d29dd475653d021a0c17e11921e6f191b21d4ab1d138fe4e3
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 2113 9fac2146c7467e10c4d64d807290c300661080be18d79732bf7c411ed8605c86
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 3e469f96b51823602bd236daa335f6876f41e8e0e436f4baa379800551e102d2
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 32 dfc8bb1c0807ed63577ada4247f87d738ee00f559bf1e653586a5168dec27cc5
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 29 0b0f14950fc09bf57b545752085c772de39e63de9d988e5ce2f9c3d401df36bd
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  431 a17ef39a835dd79cf96e86efe4779dc74b0bde99107f85e66377dfe8410545fd
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
images:
  - sha256:24f012690ef664007f5968a9a3b42e288bcb6e83688b2ea5029a5e5f67ef73b6
  - sha256:91422929b17808fb46de07d1030669b0a59518e86630db53a05325fd8815bf3b
  - sha256:dc55514deafca077fabf6c75fd02fbe32300b02cb99b6bb0cad2c0693cafc603
heldMemory: []
streamKey: 35a112f7a2e19748d84b362f5bf5fe59e77f4fbb24f92651dff9afc0281ead2f
costs:
  departure:
    weights:
      - 78.05850902257112
      - 6.481757226549174
      - 0.021607967088609955
      - 1.0803579842637319
      - 0.5401464355457645
      - 0.12963514453098346
      - 0.04327132773325123
      - 12.591315398617374
      - 0.008642342968732232
      - 0.4321171484366116
      - 0.08642342968732232
      - 27.007321777288226
    covariance:
      - - 331.10185337900793
        - -3.0648128903064773
        - -0.010450171141391212
        - -0.5180283265851209
        - -0.25540107419220703
        - -0.06129625780612957
        - -0.027047849668934698
        - -203.58093349058748
        - -0.004086417187075322
        - -0.2043208593537651
        - -0.040864171870753085
        - -12.770053709610352
      - - -3.0648128903064844
        - 21.130023212449217
        - 0.01709605745561372
        - 0.8548797971607645
        - 0.427501934370768
        - 0.10260046424898432
        - 0.0340865638248828
        - 5.142310944056272
        - 0.006840030949932288
        - 0.34200154749661443
        - 0.06840030949932288
        - 21.375096718538398
      - - -0.010450171141391212
        - 0.017096057455613718
        - 0.0036569734408509963
        - 0.0028489287940102336
        - 0.0014246714546344765
        - 0.0003419211491122744
        - 0.0001135945825279362
        - 0.017119413808032093
        - 0.00002279474327415163
        - 0.0011397371637075814
        - 0.00022794743274151625
        - 0.07123357273172384
      - - -0.5180283265851227
        - 0.8548797971607645
        - 0.0028489287940102336
        - 1.1424592708274428
        - 0.07123998309673037
        - 0.017097595943215284
        - 0.005680251474260102
        - 0.8563844575848268
        - 0.0011398397295476858
        - 0.056991986477384286
        - 0.011398397295476858
        - 3.5619991548365184
      - - -0.25540107419220703
        - 0.427501934370768
        - 0.0014246714546344765
        - 0.07123998309673037
        - 0.125625161197564
        - 0.008550038687415358
        - 0.0028405469854069
        - 0.4285259120046893
        - 0.000570002579161024
        - 0.028500128958051197
        - 0.005700025791610239
        - 1.7812580598782
      - - -0.061296257806129795
        - 0.10260046424898431
        - 0.00034192114911227436
        - 0.017097595943215284
        - 0.008550038687415358
        - 0.012052009284979688
        - 0.0006817312764976559
        - 0.10284621888112541
        - 0.00013680061899864573
        - 0.006840030949932288
        - 0.0013680061899864573
        - 0.4275019343707679
      - - -0.027047849668934698
        - 0.034086563824882794
        - 0.0001135945825279362
        - 0.005680251474260103
        - 0.0028405469854069
        - 0.000681731276497656
        - 0.002726472430200628
        - 0.03367108075039731
        - 0.0000454487517665104
        - 0.0022724375883255202
        - 0.000454487517665104
        - 0.142027349270345
      - - -203.58093349058754
        - 5.1423109440562715
        - 0.017119413808032093
        - 0.8563844575848268
        - 0.42852591200468926
        - 0.10284621888112544
        - 0.03367108075039731
        - 215.24075194075903
        - 0.006856414592075028
        - 0.34282072960375143
        - 0.06856414592075029
        - 21.42629560023446
      - - -0.004086417187075322
        - 0.006840030949932288
        - 0.000022794743274151627
        - 0.0011398397295476858
        - 0.0005700025791610239
        - 0.00013680061899864573
        - 0.0000454487517665104
        - 0.006856414592075028
        - 0.000034120041266576384
        - 0.00045600206332881924
        - 0.00009120041266576383
        - 0.028500128958051194
      - - -0.20432085935376598
        - 0.34200154749661443
        - 0.0011397371637075814
        - 0.056991986477384286
        - 0.028500128958051194
        - 0.006840030949932288
        - 0.0022724375883255202
        - 0.34282072960375143
        - 0.00045600206332881913
        - 0.06280010316644097
        - 0.004560020633288192
        - 1.42500644790256
      - - -0.040864171870753085
        - 0.06840030949932287
        - 0.00022794743274151625
        - 0.01139839729547686
        - 0.005700025791610239
        - 0.0013680061899864573
        - 0.000454487517665104
        - 0.06856414592075029
        - 0.00009120041266576385
        - 0.004560020633288192
        - 0.007312004126657639
        - 0.28500128958051196
      - - -12.77005370961038
        - 21.3750967185384
        - 0.07123357273172384
        - 3.5619991548365184
        - 1.7812580598782
        - 0.427501934370768
        - 0.142027349270345
        - 21.42629560023446
        - 0.028500128958051194
        - 1.4250064479025601
        - 0.28500128958051196
        - 714.0629029939099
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
          - 0
          - 0
          - 0
          - 0
        measured: 91.93836259940716
  arrival:
    weights:
      - 189.50291097689043
      - 6.99699242465017
      - 0.02099097727395051
      - 1.2606239822943077
      - 0.5597593939720136
      - 0.08396390909580204
      - 0.042278317324918505
      - 22.88486815982512
      - 20.99097727395051
    covariance:
      - - 24531.230052635805
        - -2.5738010299995366
        - -0.00772140308999858
        - -0.4892952477015182
        - -0.20590408239996227
        - -0.03088561235999432
        - -0.0220577613958588
        - -203.59625853584856
        - -7.721403089998574
      - - -2.5738010299995366
        - 19.561923400942373
        - 0.010685770202827124
        - 0.6407738622737748
        - 0.28495387207538997
        - 0.042743080811308495
        - 0.021276846930349893
        - 4.283042542754092
        - 10.685770202827124
      - - -0.0077214030899986075
        - 0.010685770202827122
        - 0.0016320573106084813
        - 0.001922321586821324
        - 0.00085486161622617
        - 0.0001282292424339255
        - 0.00006383054079104968
        - 0.012849127628262274
        - 0.032057310608481375
      - - -0.4892952477015182
        - 0.6407738622737748
        - 0.001922321586821324
        - 3.3552720549430712
        - 0.05126190898190198
        - 0.007689286347285296
        - 0.0038275430896663526
        - 0.7685452052586784
        - 1.9223215868213241
      - - -0.20590408239996227
        - 0.28495387207538997
        - 0.00085486161622617
        - 0.05126190898190197
        - 0.11279630976603121
        - 0.00341944646490468
        - 0.0017021477544279916
        - 0.3426434034203274
        - 0.85486161622617
      - - -0.03088561235999443
        - 0.04274308081130849
        - 0.0001282292424339255
        - 0.007689286347285296
        - 0.00341944646490468
        - 0.010512916969735704
        - 0.0002553221631641987
        - 0.051396510513049096
        - 0.1282292424339255
      - - -0.022057761395858855
        - 0.02127684693034989
        - 0.00006383054079104968
        - 0.0038275430896663526
        - 0.0017021477544279916
        - 0.0002553221631641987
        - 0.022627078867786983
        - 0.025087280007028537
        - 0.06383054079104969
      - - -203.59625853584856
        - 4.283042542754092
        - 0.012849127628262276
        - 0.7685452052586784
        - 0.34264340342032734
        - 0.0513965105130491
        - 0.025087280007028544
        - 2015.236827600628
        - 12.849127628262275
      - - -7.721403089998589
        - 10.685770202827124
        - 0.032057310608481375
        - 1.9223215868213241
        - 0.85486161622617
        - 0.1282292424339255
        - 0.06383054079104969
        - 12.849127628262275
        - 257.0573106084814
    latest:
      - measures:
          - 1
          - 0
          - 0
          - 0.08192
          - 0
          - 0
          - 3
          - 1
          - 0
        measured: 388.36014299999806
  scan:
    weights:
      - 5
      - 0.15
    covariance:
      - - 404
        - 0.12000000000000002
      - - 0.12000000000000002
        - 0.04360000000000001
  files:
    weights:
      - 30
      - 150
      - 6
      - 0.08
      - 0.25
      - 0.005
    covariance:
      - - 1744
        - 720.0000000000001
        - 28.800000000000004
        - 0.38400000000000006
        - 1.2000000000000002
        - 0.024000000000000004
      - - 720.0000000000001
        - 26100
        - 144.00000000000003
        - 1.9200000000000004
        - 6.000000000000001
        - 0.12000000000000002
      - - 28.800000000000004
        - 144.00000000000003
        - 14.760000000000002
        - 0.07680000000000002
        - 0.24000000000000005
        - 0.004800000000000001
      - - 0.38400000000000006
        - 1.9200000000000004
        - 0.07680000000000001
        - 0.0035240000000000007
        - 0.0032000000000000006
        - 0.00006400000000000001
      - - 1.2000000000000002
        - 6.000000000000001
        - 0.24000000000000005
        - 0.0032000000000000006
        - 0.05000000000000001
        - 0.00020000000000000004
      - - 0.024000000000000004
        - 0.12000000000000002
        - 0.0048000000000000004
        - 0.00006400000000000001
        - 0.00020000000000000004
        - 0.0025040000000000006
  overhead:
    weights:
      - 2116.5351861419845
    covariance:
      - - 2011268.4906274711
    latest:
      - measures:
          - 1
        measured: 3117.9807667999858
  peers: []
  hasSent: false
  hasReceived: false
