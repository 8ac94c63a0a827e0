agent:
  node: null
  stateDir: null
  dataDir: null
  natsUrl: null
  natsUser:
    - agent
  natsPasswordFile:
    - /etc/godwit/nats-password
  natsTls:
    - /etc/godwit/cert
    - /etc/godwit/key
    - /etc/godwit/ca
  underlayAddress: null
  cpuMillis:
    - "4000"
  memoryBytes:
    - "8589934592"
  diskBytes:
    - "107374182400"
  labels:
    - a
  moveBytesPerSecond:
    - "12500000"
  criuPath:
    - /usr/local/sbin/criu
  criuTrackingLibrary:
    - /usr/local/lib/libgodwit-tracking.so
  runcPath:
    - /usr/local/sbin/runc
  leasePort:
    - "4333"
  storage: null
  nameServers:
    - 192.0.2.53
  rehearsals:
    - "false"
  metricsListen:
    - 0.0.0.0:7448
  enforceCapacity: []
  fencedStorage:
    - nas
  writeTracking:
    - soft-dirty
  withoutShortcuts:
    - smaps
  takesAllCrowds: []
  logLevel:
    - debug
api:
  schedulerId: null
  natsUrl: null
  natsUser: null
  natsPasswordFile: null
  natsTls:
    - /etc/godwit/cert
    - /etc/godwit/key
    - /etc/godwit/ca
  listen: null
  advertise:
    - api-1.example:7443
  tls: null
  dataDir: null
  leaseMs:
    - "17000"
  leaderLeaseMs:
    - "3500"
  replicas:
    - "3"
  snapshotEvery:
    - "1234"
  maxImageBytes:
    - "1073741824"
  backupRepository: null
  backupPasswordFile: null
  joinListen:
    - 192.0.2.1
    - "7444"
    - /etc/godwit/ca.key
    - /etc/godwit/issuer.seed
    - nats-1
  authorityKeyFile: null
  natsIssuerSeedFile: null
  webListen:
    - 192.0.2.2
    - "7446"
  webCertFile: null
  webKeyFile: null
  metricsListen:
    - 192.0.2.3
    - "7447"
  sealKey:
    - "0101010101010101010101010101010101010101010101010101010101010101"
  oidc:
    - https://login.example
    - godwit
    - example
    - openid profile
    - nickname
    - teams
    - godwit-cli
    - another
    - prompt=consent
  hooks:
    - chat
    - node.lost
    - migration.*
    - https://chat.example/hook
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - "97"
    - script
    - /usr/local/bin/tell
    - --all
  tracesUrl:
    - https://traces.example/v1/traces
  auditKeepDays:
    - "90"
  auditShareBytes:
    - "67108864"
  auditMaxBytes:
    - "536870912"
  backupAppendOnly: []
  power:
    - /usr/local/bin/off
    - "{node}"
    - /usr/local/bin/on
    - "{node}"
    - "45000"
    - "200000"
    - "700000"
  logLevel:
    - debug
