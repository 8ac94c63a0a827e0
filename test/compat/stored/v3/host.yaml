containers:
  files:
    record:
      containerId: 2b687bffb49bc5fc
      epoch: 1
      spec:
        name: files
        image: tiny
        imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
        digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
          - diffId: sha256:fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            object: layer/fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.8/12
      mac: 02:57:0a:50:00:08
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
      - ".: 40755 0 0 0 1798712283861441934 links to .  "
      - "./data: 40755 0 0 0 1798712299937113922 links to ./data  "
      - "./data/another name of plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/attributes: 100644 0 0 0 1798712299481113931 links to ./data/attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./data/empty: 41777 0 0 0 1798712299473113931 links to ./data/empty  "
      - "./data/fifo: 10644 0 0 0 1798712299481113931 links to ./data/fifo  "
      - "./data/link: 120777 0 0 0 1798712299469113931 links to ./data/link ../etc/changes "
      - "./data/plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/sparse: 100644 0 0 0 1798712299469113931 links to ./data/sparse 1073741827 large "
      - "./data/Ãnicode name: 100644 0 0 0 1798712299937113922 links to ./data/Ãnicode name 8 w6QgZmlsZQo= "
      - "./dev: 40755 0 0 0 1798712283849114207 links to ./dev  "
      - "./etc: 40755 0 0 0 1798712299945805680 links to ./etc  "
      - "./etc/changes: 100644 0 0 0 1798712299937113922 links to ./etc/changes 8 Y2hhbmdlZAo= "
      - "./etc/goes: whiteout"
      - "./etc/hostname: 100644 0 0 0 1798712283745114209 links to ./etc/hostname 6 ZmlsZXMK "
      - "./etc/hosts: 100644 0 0 0 1798712283741114209 links to ./etc/hosts 77 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuOAlmaWxlcwo= "
      - "./etc/machine-id: 100644 0 0 0 1798712283748413188 links to ./etc/machine-id 33 N2RlNzVkYTJkZTA3ZGM3NTkwNGU5OTk0ZTBiOGM2OGEK "
      - "./etc/old: 40755 0 0 0 1798712299949113922 links to ./etc/old  trusted.overlay.opaque=79"
      - "./etc/old/three: 100644 0 0 0 1798712299949113922 links to ./etc/old/three 4 bmV3Cg== "
      - "./etc/resolv.conf: 100644 0 0 0 1798712283739615446 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798712283857114207 links to ./proc  "
      - "./sys: 40755 0 0 0 1798712283857114207 links to ./sys  "
  sleeper:
    record:
      containerId: 33f3fb95f9c5348c
      epoch: 1
      spec:
        name: sleeper
        image: tiny
        imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
        digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
          - diffId: sha256:fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            object: layer/fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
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
        kind: asleep
        sleep:
          id: 8518e605-4616-4111-994b-01253512398c
          cause: SLEEP_CAUSE_REQUEST
          sinceMs: 1798712295458
          memoryBytes: 73728
          diskBytes: 135994
          needs:
            - boot-id
            - cgroup-v1
          description: ChAzM2YzZmI5NWY5YzUzNDhjIgU0LjIuMTIMcGlwZTpbNTIyMDVdOgxwaXBlOls1MjIwNl1KBC9kZXZKCC9kZXYvc2htSgQvdG1wSg4vc3lzL2ZzL2Nncm91cEoSL3N5cy9mcy9jZ3JvdXAvY3B1ShYvc3lzL2ZzL2Nncm91cC9jcHVhY2N0ShUvc3lzL2ZzL2Nncm91cC9jcHVzZXRKFS9zeXMvZnMvY2dyb3VwL21lbW9yeUoTL3N5cy9mcy9jZ3JvdXAvcGlkc0oKL3Byb2Mva2V5c0oQL3Byb2MvdGltZXJfbGlzdEofL3Byb2Mvc3lzL2tlcm5lbC9yYW5kb20vYm9vdF9pZFCAgAWIAYDABNIPTAiIFRIhMkA1NzYgNUAxMDg4IDZAMTE1MiA3QDE2NjQgOUAyNjg4GAIiEGFmNDljZjlkZWQ3MGNjYjQqEGZjOTJhZjg2MTY1NDdmNjXaDyQ1YTQ4NzE5Ni03YzVhLTQwMmUtOTNiZi1hN2M0NGE4Yjc4ZmE=
        sent: no
      sleepNotes:
        failure: ""
        answeredGeneration: 1
    files:
      - ".: 40755 0 0 0 1798712293836982358 links to .  "
      - "./dev: 40755 0 0 0 1798712293825114031 links to ./dev  "
      - "./etc: 40755 0 0 0 1798712293759710370 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1798712293759529069 links to ./etc/hostname 8 c2xlZXBlcgo= "
      - "./etc/hosts: 100644 0 0 0 1798712293759308710 links to ./etc/hosts 80 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTIJc2xlZXBlcgo= "
      - "./etc/machine-id: 100644 0 0 0 1798712293759710370 links to ./etc/machine-id 33 YWQ4Njc1NmExMDJiMjU0YTk1YWZlMmZjNDkwOGI5NmQK "
      - "./etc/resolv.conf: 100644 0 0 0 1798712293758804126 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798712293829114031 links to ./proc  "
      - "./sys: 40755 0 0 0 1798712293834095983 links to ./sys  "
      - "./tmp: 40755 0 0 0 1798712293834537065 links to ./tmp  "
  db:
    record:
      containerId: 61aa2c6acaf99012
      epoch: 1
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
        digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
          - diffId: sha256:fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            object: layer/fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            sizeBytes: 30720
        sizeBytes: 30720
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
      - ".: 40755 0 0 0 1798712243145114927 links to .  "
      - "./data: 40755 0 0 0 1798712246901114861 links to ./data  "
      - "./data/another name of plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/attributes: 100644 0 0 0 1798712246209114873 links to ./data/attributes 16 d2l0aCBhdHRyaWJ1dGVzCg== security.capability=0100000200040000000000000000000000000000 user.binary=000102030405060708090a0b0c0d0e0f101112131415161718191a1b1c1d1e1f202122232425262728292a2b2c2d2e2f303132333435363738393a3b3c3d3e3f404142434445464748494a4b4c4d4e4f505152535455565758595a5b5c5d5e5f606162636465666768696a6b6c6d6e6f707172737475767778797a7b7c7d7e7f808182838485868788898a8b8c8d8e8f909192939495969798999a9b9c9d9e9fa0a1a2a3a4a5a6a7a8a9aaabacadaeafb0b1b2b3b4b5b6b7b8b9babbbcbdbebfc0c1c2c3c4c5c6c7c8c9cacbcccdcecfd0d1d2d3d4d5d6d7d8d9dadbdcdddedfe0e1e2e3e4e5e6e7e8e9eaebecedeeeff0f1f2f3f4f5f6f7f8f9fafbfcfdfeff user.colour=677265656e"
      - "./data/empty: 41777 0 0 0 1798712246197114873 links to ./data/empty  trusted.overlay.opaque=79"
      - "./data/fifo: 10644 0 0 0 1798712246202798927 links to ./data/fifo  "
      - "./data/link: 120777 0 0 0 1798712246189114874 links to ./data/link ../etc/changes "
      - "./data/plain: 104750 1000 1001 0 1767323045678901234 links to ./data/another name of plain 6 cGxhaW4K "
      - "./data/sparse: 100644 0 0 0 1798712246197114873 links to ./data/sparse 1073741827 large "
      - "./data/Ãnicode name: 100644 0 0 0 1798712246901114861 links to ./data/Ãnicode name 8 w6QgZmlsZQo= "
      - "./dev: 40755 0 0 0 1798712243121114928 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1798712246914678134 links to ./etc  "
      - "./etc/changes: 100644 0 0 0 1798712246901114861 links to ./etc/changes 8 Y2hhbmdlZAo= "
      - "./etc/goes: whiteout"
      - "./etc/hostname: 100644 0 0 0 1798712242954464560 links to ./etc/hostname 9 ZGF0YWJhc2UK "
      - "./etc/hosts: 100644 0 0 0 1798712242954231711 links to ./etc/hosts 83 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMglkYXRhYmFzZSBkYgo= "
      - "./etc/machine-id: 100644 0 0 0 1798712242957158732 links to ./etc/machine-id 33 NmM4NTViYTE4MmFjYTQ2YzU0ZGNkNDNmZDk2MzI1MzAK "
      - "./etc/motd: 100644 0 0 0 1798712242981114930 links to ./etc/motd 0  "
      - "./etc/old: 40755 0 0 0 1798712246914678134 links to ./etc/old  trusted.overlay.opaque=79"
      - "./etc/old/three: 100644 0 0 0 1798712246914678134 links to ./etc/old/three 4 bmV3Cg== "
      - "./etc/resolv.conf: 100644 0 0 0 1798712242949114931 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798712243121114928 links to ./proc  trusted.overlay.opaque=79"
      - "./run: 40755 0 0 0 1798712243127799132 links to ./run  trusted.overlay.opaque=79"
      - "./run/configs: 40755 0 0 0 1798712243127404948 links to ./run/configs  "
      - "./run/secrets: 40755 0 0 0 1798712243127404948 links to ./run/secrets  "
      - "./sys: 40755 0 0 0 1798712243129114928 links to ./sys  trusted.overlay.opaque=79"
      - "./tmp: 40755 0 0 0 1798712243141114927 links to ./tmp  trusted.overlay.opaque=79"
      - "./volume: 40755 0 0 0 1798712243145114927 links to ./volume  trusted.overlay.opaque=79"
  writer-1.shop:
    record:
      containerId: 6f267d869f198a02
      epoch: 1
      spec:
        name: writer-1.shop
        image: tiny
        imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
        digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
          - diffId: sha256:fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            object: layer/fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.5/12
      mac: 02:57:0a:50:00:05
      addresses:
        links: []
        service: 10.79.0.1
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 30184
          startTicks: 60779
        startedAtMs: 1798712265769
        dumped: true
    files:
      - ".: 40755 0 0 0 1798712265601114530 links to .  "
      - "./dev: 40755 0 0 0 1798712265589114530 links to ./dev  "
      - "./etc: 40755 0 0 0 1798712265345114535 links to ./etc  "
      - "./etc/greeting: 100644 0 0 0 1798712265345114535 links to ./etc/greeting 0  "
      - "./etc/hostname: 100644 0 0 0 1798712265331709991 links to ./etc/hostname 9 d3JpdGVyLTEK "
      - "./etc/hosts: 100644 0 0 0 1798712265331402871 links to ./etc/hosts 94 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuNQl3cml0ZXItMSB3cml0ZXItMS5zaG9wCg== "
      - "./etc/machine-id: 100644 0 0 0 1798712265331947818 links to ./etc/machine-id 33 MDk1MDkxOTk5NDQ0ZDQzNWEyM2E4YmIyNDcwZmRjM2UK "
      - "./etc/resolv.conf: 100644 0 0 0 1798712265325114535 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798712265593114530 links to ./proc  "
      - "./run: 40755 0 0 0 1798712265599758925 links to ./run  "
      - "./run/configs: 40755 0 0 0 1798712265599758925 links to ./run/configs  "
      - "./sys: 40755 0 0 0 1798712265599758925 links to ./sys  "
      - "./volume: 40755 0 0 0 1798712265601114530 links to ./volume  "
  web:
    record:
      containerId: e057b871b60cf0da
      epoch: 1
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
        digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
          - diffId: sha256:fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            object: layer/fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.7/12
      mac: 02:57:0a:50:00:07
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 31291
          startTicks: 62417
        startedAtMs: 1798712282559
        dumped: true
    files:
      - ".: 40755 0 0 0 1798712281974692671 links to .  "
      - "./dev: 40755 0 0 0 1798712281961114241 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1798712281835256222 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1798712281835102838 links to ./etc/hostname 4 d2ViCg== "
      - "./etc/hosts: 100644 0 0 0 1798712281834885661 links to ./etc/hosts 75 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuNwl3ZWIK "
      - "./etc/machine-id: 100644 0 0 0 1798712281835256222 links to ./etc/machine-id 33 YjhhNTY3NzE3ZjAxOGI0MGRmNjdkNDFhZTE0ZDY5NzMK "
      - "./etc/resolv.conf: 100644 0 0 0 1798712281829114243 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798712281969114240 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1798712281969114240 links to ./sys  trusted.overlay.opaque=79"
  site-1:
    record:
      containerId: e28d929801bc38cb
      epoch: 2
      spec:
        name: site-1
        image: tiny
        imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
        digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
          - diffId: sha256:fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            object: layer/fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.17/12
      mac: 02:57:0a:50:00:11
      addresses:
        links: []
        service: 10.79.0.3
      restartGeneration: 0
      restarts: 0
      health: HEALTH_STATE_UNSPECIFIED
      status:
        kind: running
        init:
          pid: 4194
          startTicks: 69565
        startedAtMs: 1798712353561
        dumped: true
    files:
      - ".: 40755 0 0 0 1798712353413112976 links to .  "
      - "./dev: 40755 0 0 0 1798712319189113582 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1798712319122915454 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1798712319122394351 links to ./etc/hostname 7 c2l0ZS0xCg== "
      - "./etc/hosts: 100644 0 0 0 1798712319119425286 links to ./etc/hosts 79 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTcJc2l0ZS0xCg== "
      - "./etc/machine-id: 100644 0 0 0 1798712319122915454 links to ./etc/machine-id 33 OWMyZTk3NDY0YzMzNjMzOGNlZTNhYTIyMjU5ZmQ3NjkK "
      - "./etc/resolv.conf: 100644 0 0 0 1798712319113113583 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798712319193113582 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1798712319193113582 links to ./sys  trusted.overlay.opaque=79"
  site-3:
    record:
      containerId: ec0e93448f04b910
      epoch: 1
      spec:
        name: site-3
        image: tiny
        imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
        digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
          - diffId: sha256:fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            object: layer/fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.15/12
      mac: 02:57:0a:50:00:0f
      addresses:
        links: []
        service: 10.79.0.3
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 1810
          startTicks: 64889
        startedAtMs: 1798712307911
        dumped: true
    files:
      - ".: 40755 0 0 0 1798712306651360176 links to .  "
      - "./dev: 40755 0 0 0 1798712306645113804 links to ./dev  trusted.overlay.opaque=79"
      - "./etc: 40755 0 0 0 1798712306519440557 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1798712306519221963 links to ./etc/hostname 7 c2l0ZS0zCg== "
      - "./etc/hosts: 100644 0 0 0 1798712306519049374 links to ./etc/hosts 79 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuMTUJc2l0ZS0zCg== "
      - "./etc/machine-id: 100644 0 0 0 1798712306519440557 links to ./etc/machine-id 33 NmY2YWQ2YmIwMDhjY2M4MDgyOTRhYzBhYzY5OTFlZWQK "
      - "./etc/resolv.conf: 100644 0 0 0 1798712306518698777 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798712306645113804 links to ./proc  trusted.overlay.opaque=79"
      - "./sys: 40755 0 0 0 1798712306651104746 links to ./sys  trusted.overlay.opaque=79"
  reader-1.shop:
    record:
      containerId: f9b142102e946921
      epoch: 1
      spec:
        name: reader-1.shop
        image: tiny
        imageDigest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
        digest: sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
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
          - diffId: sha256:fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            object: layer/fea39e8c0fc01114db412630d8dd9018034d960cd8885530d32630bf4d5c2ce2
            sizeBytes: 30720
        sizeBytes: 30720
        importedAtMs: 0
        arch: ""
      address: 10.80.0.4/12
      mac: 02:57:0a:50:00:04
      addresses:
        links:
          - network: inner.shop
            address: 10.78.0.1/24
            address6: ""
            mac: 06:00:03:50:00:04
        service: 10.79.0.2
      restartGeneration: 0
      restarts: 0
      recentRestarts: 0
      status:
        kind: running
        init:
          pid: 29095
          startTicks: 60440
        startedAtMs: 1798712262623
        dumped: true
    files:
      - ".: 40755 0 0 0 1798712262337114588 links to .  "
      - "./dev: 40755 0 0 0 1798712262245114589 links to ./dev  "
      - "./etc: 40755 0 0 0 1798712261963562885 links to ./etc  "
      - "./etc/hostname: 100644 0 0 0 1798712261963332576 links to ./etc/hostname 9 cmVhZGVyLTEK "
      - "./etc/hosts: 100644 0 0 0 1798712261962981830 links to ./etc/hosts 94 MTI3LjAuMC4xCWxvY2FsaG9zdAo6OjEJbG9jYWxob3N0IGlwNi1sb2NhbGhvc3QgaXA2LWxvb3BiYWNrCjEwLjgwLjAuNAlyZWFkZXItMSByZWFkZXItMS5zaG9wCg== "
      - "./etc/machine-id: 100644 0 0 0 1798712261963562885 links to ./etc/machine-id 33 ODk1MDE4MzNmODdhNmJmYmE1MWEzZWQ4YjMxMGU2YWMK "
      - "./etc/resolv.conf: 100644 0 0 0 1798712261957114595 links to ./etc/resolv.conf 25 bmFtZXNlcnZlciAxNjkuMjU0LjUzLjUzCg== "
      - "./proc: 40755 0 0 0 1798712262293114589 links to ./proc  "
      - "./sys: 40755 0 0 0 1798712262293114589 links to ./sys  "
      - "./volume: 40755 0 0 0 1798712262337114588 links to ./volume  "
checkpoints:
  6496ca9515420bad:
    - RECORD_KIND_LAYER  16896 3417f0d27d0db402bf0742c5493fe401ca3866b35e1453a96bcddd8fbc5c52b0
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 92fbd0be81ad0b1f272addcfe69684498dc58daf5a5eea41ea099db657504b52
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 17f3ac0f27e074eb15e34f82b695a27b0b863c665079b1f08e60db012c792053
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 620657f117afab027754180dd61f7f2d1cb3bf21614eb5facd829d8e4e66c40f
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 8208 8ee9eb134ad71b94bbc1d884bd92c4700b7909d0882cb6066f4b50d8f8e3ebd0
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 8208 1babb265911ae5eda2dc04c082c47905024b4f6e275886260b3bb34a1b112924
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 4112 2fc1cc2d80e8b2148b62f354050adba1f296b1146c52c89562811b37b73495be
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 2103 bca738c71bb161e5d869b12458e553b3eb3d436188f92f90cb01e354cf0d204c
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 da410e3cdbe11ade9e1c1d97fa0819f51ba47fdd782cb6f2898e3291318fb36c
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 2bde50fbc41b0070ef773d92e42c359df11b8c07977b3f25fe70d5cf5a33b1e0
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 455 35fb44b1092bdc7045008a90ab4bc09e13cefec3d3d6e740bdbc24582fe7d3f7
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 2099 3b25b0c2dc86722e22061f24850d381d2685ba4098f08b8bd0669f60e14c7e7d
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 4c9dd6e222e1cf4740cc80ab392a516d10f91fb8106d49048887fb49e4611e18
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 34 88e554a0432d341351990996e8ba7088668c5f18e1b3d9453a28b45f82361700
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 29 0b0f14950fc09bf57b545752085c772de39e63de9d988e5ce2f9c3d401df36bd
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  395 27d5e5555e2a1584fc1c6659884f2927402b7cb7f8fb5f561e5451bde95d6f3b
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  79b64909a4e27b63:
    - RECORD_KIND_LAYER  16896 3417f0d27d0db402bf0742c5493fe401ca3866b35e1453a96bcddd8fbc5c52b0
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 92fbd0be81ad0b1f272addcfe69684498dc58daf5a5eea41ea099db657504b52
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 17f3ac0f27e074eb15e34f82b695a27b0b863c665079b1f08e60db012c792053
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 620657f117afab027754180dd61f7f2d1cb3bf21614eb5facd829d8e4e66c40f
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 8208 8ee9eb134ad71b94bbc1d884bd92c4700b7909d0882cb6066f4b50d8f8e3ebd0
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 8208 1babb265911ae5eda2dc04c082c47905024b4f6e275886260b3bb34a1b112924
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 2103 b5862bad7ac5ca489517ea3400e71f05ab0fac0b04bb581a65a76146b3be4179
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 da410e3cdbe11ade9e1c1d97fa0819f51ba47fdd782cb6f2898e3291318fb36c
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 74ba7d0e2052968dfabe528078c772713fc60c448b87707b3546655166f93eee
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 455 35fb44b1092bdc7045008a90ab4bc09e13cefec3d3d6e740bdbc24582fe7d3f7
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 2099 3b25b0c2dc86722e22061f24850d381d2685ba4098f08b8bd0669f60e14c7e7d
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 4c9dd6e222e1cf4740cc80ab392a516d10f91fb8106d49048887fb49e4611e18
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 32 bc47e88378bf10aecfd06af69c1bdce1bc0ac55889520e3696bef7d3e24bc1b8
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 29 0b0f14950fc09bf57b545752085c772de39e63de9d988e5ce2f9c3d401df36bd
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  395 8702f5a815967d6b1c75e8b30cdbb8860983730c6516040b4eb1328f12c31d7e
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
  9cb9fed63a4eedfd:
    - RECORD_KIND_LAYER  16896 c686c7542922e0e9b36dbe41280772ff315f1f5318079dbb9be60c4843638ba9
    - RECORD_KIND_LAYER  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER dev 24064 83a575b6682a799fa7ff80414881b9aa9ef61188c825ca827879442858e56fd8
    - RECORD_KIND_LAYER dev 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LAYER shm 2560 0005d3e175ea95e1ebb0f470159cdd1bb3800c6df9e30b6006a6cdd177840cd2
    - RECORD_KIND_LAYER shm 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_LOG 0 35 e6de9a4608c657dc04e1727d651a86af22743027c30024d56fbd4943b5b09f65
    - RECORD_KIND_PAGES 1-1 4112 2fc1cc2d80e8b2148b62f354050adba1f296b1146c52c89562811b37b73495be
    - RECORD_KIND_PAGES 1-1 65552 84f597ad2f8f6852773b1dcb8799d81a7bc9cf4556406bba226adec8b1904391
    - RECORD_KIND_PAGES 1-1 12304 7a9f87a4c023b5696f950c93c4338f62b39da75ac570144b5f7faf1d2b5ed311
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_ROUND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_STANDSTILL  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_PAGES 1-1 8208 80a45b1a44dae4d066adbcc3d0a2fa4a8332cd5cfc4f9446ea22b57d936300c3
    - RECORD_KIND_PAGES 1-1 16 374708fff7719dd5979ec875d56cd2286f6d3cf7ec317a3b25632aab28ec37bb
    - RECORD_KIND_ROUND_END last 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE core-1.img 2103 697b0c9a5177ec0f562c0f165df196bc772d62204b6d12625ac275f462d1af6d
    - RECORD_KIND_IMAGE_FILE core-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 44 b41bf4661d62b32fc57608e3fce707d46d39e8084b622fba13e9800d4fd4eafc
    - RECORD_KIND_IMAGE_FILE fdinfo-2.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE files.img 253 d0b4aae2881db8dfdb9233108ea4301924a7a0332e1dff7f5b4b508a2295c869
    - RECORD_KIND_IMAGE_FILE files.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE fs-1.img 18 d1bf53ec82aa2bfd1483187f10c20505637db5c9d04de8c064e4ceea36ad83e5
    - RECORD_KIND_IMAGE_FILE fs-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE godwit-sockets.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ids-1.img 36 74dfd6c53abb0d632082248997259135ce24183cab4c81f3bfcc9d711f95692d
    - RECORD_KIND_IMAGE_FILE ids-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE inventory.img 92 6bd3f7f5d71912e0dc6a6e470514575938f73e6df11428a0335a9bec9c8f6412
    - RECORD_KIND_IMAGE_FILE inventory.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 82 2c6811e94d6ee6661be7bbfbc5ba6fd86325e32599233fb8fe872e79b4047e22
    - RECORD_KIND_IMAGE_FILE ipcns-var-11.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mm-1.img 455 12960ffd44da91fe09ba6109cba81ae5129c2ffcf83d189104f5f5e5d092d819
    - RECORD_KIND_IMAGE_FILE mm-1.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 2113 021b9bd500897b6f65f0d72593856456fa55d6981c255af1d3321e4865da9efe
    - RECORD_KIND_IMAGE_FILE mountpoints-13.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE netns-10.img 26 92807eb8f10768ed707e14d3f6cbfd73bec414cd150c58ac2a09eb91e698a5e5
    - RECORD_KIND_IMAGE_FILE netns-10.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pipes-data.img 22 ea48a1c891b7e50980a9eb25168518ec543e224e2c07163d8b7857fa6e455f26
    - RECORD_KIND_IMAGE_FILE pipes-data.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE pstree.img 22 14d914057fb14ec294b37c00b8676c1c0d9a956d35859b0360237f7316b37207
    - RECORD_KIND_IMAGE_FILE pstree.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE seccomp.img 1868 4842c3a115bd7a1edba7125c4e7f9a9ee8dec06380a4ecc24c50b0de7d1a0cb2
    - RECORD_KIND_IMAGE_FILE seccomp.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE timens-0.img 32 269ed233660247a350e44f2202bda5d4637517b78aba1438a0f02143c4ca7a28
    - RECORD_KIND_IMAGE_FILE timens-0.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_IMAGE_FILE utsns-12.img 28 e1cf6c02f87af07d8e70e79bd58ad6cc92bf288396557406c613c7b1568bae03
    - RECORD_KIND_IMAGE_FILE utsns-12.img 0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
    - RECORD_KIND_DESCRIPTION  395 cf04abe766bf38d5c4b512be80d69e7b54fdccdf3c081847674dbd64de397e49
    - RECORD_KIND_END  0 e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855
images:
  - sha256:ad92b6b692fa3a03ff8b2114cecf7e36e1f7d26da0ce980ba11d202916ba2350
heldMemory: []
streamKey: 02cfc956c0a5b8a6ca8a5d5755c705702aabfd8bc3e6919911b6fa5dad62c972
costs:
  departure:
    weights:
      - 83.44548406206926
      - 6.574250842770792
      - 0.02191682388447728
      - 1.0957860880809402
      - 0.547854236897566
      - 0.13148501685541583
      - 0.04389939695272837
      - 13.088824765643997
      - 0.008765667790361056
      - 0.4382833895180528
      - 0.08765667790361056
      - 27.3927118448783
    covariance:
      - - 331.10215878556664
        - -3.0648700644012976
        - -0.010463368770055298
        - -0.5180378534835786
        - -0.255405838700109
        - -0.06129740128802608
        - -0.027048228891077553
        - -203.5809706260667
        - -0.004086493419201753
        - -0.20432467096008722
        - -0.04086493419201742
        - -12.770291935005446
      - - -3.0648700644013047
        - 21.130021159085782
        - 0.01709582727851306
        - 0.8548794548250316
        - 0.4275017632571485
        - 0.10260042318171564
        - 0.03408655003646415
        - 5.142304541911189
        - 0.006840028212114375
        - 0.3420014106057188
        - 0.06840028212114375
        - 21.37508816285742
      - - -0.01046336877005527
        - 0.01709582727851306
        - 0.0036569719271418565
        - 0.0028488904006141566
        - 0.0014246522732094219
        - 0.0003419165455702612
        - 0.00011359302004826366
        - 0.01711819120948614
        - 0.00002279443637135075
        - 0.0011397218185675375
        - 0.00022794436371350747
        - 0.0712326136604711
      - - -0.5180378534835786
        - 0.8548794548250316
        - 0.0028488904006141566
        - 1.1424592137534133
        - 0.07123995456875262
        - 0.017097589096500627
        - 0.0056802491754745265
        - 0.85638339060456
        - 0.001139839273100042
        - 0.056991963655002094
        - 0.01139839273100042
        - 3.5619977284376314
      - - -0.2554058387001099
        - 0.42750176325714845
        - 0.0014246522732094217
        - 0.07123995456875262
        - 0.1256251469380957
        - 0.008550035265142968
        - 0.0028405458363720123
        - 0.428525378492599
        - 0.0005700023510095313
        - 0.02850011755047656
        - 0.005700023510095313
        - 1.7812573469047852
      - - -0.0612974012880263
        - 0.10260042318171562
        - 0.0003419165455702612
        - 0.017097589096500627
        - 0.008550035265142968
        - 0.012052008463634314
        - 0.0006817310007292829
        - 0.10284609083822373
        - 0.00013680056424228751
        - 0.006840028212114375
        - 0.001368005642422875
        - 0.4275017632571484
      - - -0.027048228891077608
        - 0.034086550036464144
        - 0.00011359302004826365
        - 0.0056802491754745265
        - 0.0028405458363720123
        - 0.0006817310007292829
        - 0.0027264723376225013
        - 0.03367103810963438
        - 0.0000454487333819522
        - 0.0022724366690976103
        - 0.00045448733381952194
        - 0.14202729181860063
      - - -203.5809706260667
        - 5.142304541911189
        - 0.01711819120948614
        - 0.8563833906045601
        - 0.42852537849259903
        - 0.10284609083822377
        - 0.03367103810963438
        - 215.2407424766459
        - 0.006856406055881584
        - 0.3428203027940792
        - 0.06856406055881584
        - 21.42626892462995
      - - -0.004086493419201753
        - 0.006840028212114375
        - 0.00002279443637135075
        - 0.001139839273100042
        - 0.0005700023510095313
        - 0.00013680056424228751
        - 0.0000454487333819522
        - 0.006856406055881584
        - 0.0000341200376161525
        - 0.00045600188080762507
        - 0.000091200376161525
        - 0.028500117550476562
      - - -0.2043246709600881
        - 0.3420014106057188
        - 0.0011397218185675375
        - 0.056991963655002094
        - 0.02850011755047656
        - 0.006840028212114375
        - 0.00227243666909761
        - 0.3428203027940792
        - 0.00045600188080762496
        - 0.06280009404038127
        - 0.004560018808076251
        - 1.4250058775238281
      - - -0.04086493419201742
        - 0.06840028212114374
        - 0.00022794436371350747
        - 0.01139839273100042
        - 0.005700023510095313
        - 0.001368005642422875
        - 0.00045448733381952194
        - 0.06856406055881584
        - 0.00009120037616152502
        - 0.004560018808076251
        - 0.00731200376161525
        - 0.28500117550476567
      - - -12.770291935005446
        - 21.375088162857423
        - 0.0712326136604711
        - 3.5619977284376314
        - 1.7812573469047854
        - 0.4275017632571485
        - 0.14202729181860063
        - 21.426268924629948
        - 0.028500117550476562
        - 1.4250058775238283
        - 0.28500117550476567
        - 714.0628673452393
    latest:
      - measures:
          - 1
          - 0
          - 0.077824
          - 0.008192
          - 0
          - 0
          - 3
          - 1
          - 0
          - 0
          - 0
          - 0
        measured: 98.04543199999743
  arrival:
    weights:
      - 119.98016231211464
      - 6.001822758074335
      - 0.018005468274223002
      - 1.0809419036864472
      - 0.48014582064594685
      - 0.07202187309689201
      - 0.036159602502325444
      - 16.46362413253166
      - 18.005468274223006
    covariance:
      - - 2063.8741576329135
        - -2.575942409709441
        - -0.007727827229128292
        - -0.4909808878106876
        - -0.20607539277675535
        - -0.03091130891651317
        - -0.02207052215316918
        - -203.59791566679593
        - -7.727827229128309
      - - -2.575942409709448
        - 19.561859245631858
        - 0.010685577736895577
        - 0.640743681469942
        - 0.28494873965054873
        - 0.04274231094758231
        - 0.021276458279908442
        - 4.282802674782294
        - 10.685577736895576
      - - -0.007727827229128348
        - 0.010685577736895576
        - 0.0016320567332106868
        - 0.0019222310444098258
        - 0.0008548462189516462
        - 0.00012822693284274692
        - 0.00006382937483972531
        - 0.012848408024346879
        - 0.032056733210686736
      - - -0.4909808878106876
        - 0.640743681469942
        - 0.0019222310444098258
        - 0.6814605615000116
        - 0.05125949451759536
        - 0.007688924177639303
        - 0.0038273585738547505
        - 0.7683819139928512
        - 1.922231044409826
      - - -0.20607539277675668
        - 0.28494873965054873
        - 0.0008548462189516462
        - 0.05125949451759535
        - 0.1127958991720439
        - 0.003419384875806585
        - 0.0017021166623926753
        - 0.34262421398258347
        - 0.8548462189516461
      - - -0.03091130891651339
        - 0.0427423109475823
        - 0.00012822693284274692
        - 0.007688924177639303
        - 0.003419384875806585
        - 0.01051290773137099
        - 0.00025531749935890126
        - 0.051393632097387516
        - 0.12822693284274694
      - - -0.022070522153169236
        - 0.02127645827990844
        - 0.00006382937483972531
        - 0.0038273585738547505
        - 0.0017021166623926753
        - 0.00025531749935890126
        - 0.004059002314442443
        - 0.025085842637748424
        - 0.06382937483972533
      - - -203.59791566679593
        - 4.282802674782294
        - 0.012848408024346883
        - 0.768381913992851
        - 0.34262421398258347
        - 0.05139363209738753
        - 0.02508584263774843
        - 344.1097250716399
        - 12.848408024346881
      - - -7.727827229128351
        - 10.685577736895576
        - 0.032056733210686736
        - 1.9222310444098258
        - 0.8548462189516461
        - 0.12822693284274694
        - 0.06382937483972533
        - 12.84840802434688
        - 257.05673321068673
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
          - 0
        measured: 139.51158899997245
  scan:
    weights:
      - 5
      - 0.15
    covariance:
      - - 404
        - 0.12000000000000002
      - - 0.12000000000000002
        - 0.04360000000000001
  overhead:
    weights:
      - 1397.33907149765
    covariance:
      - - 139931.85650574233
    latest:
      - measures:
          - 1
        measured: 1421.814766399999
  peers: []
  hasSent: false
  hasReceived: false
