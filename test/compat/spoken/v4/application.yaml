# Every key that an application has besides those of services and builds.
application: shop
project: team
quota:
  { outbound: false, memory: 10g, cpus: 8, disk: 100g, containers: 50, images: 20, imageSize: 5g, volumes: 10, volumeSize: 50g, ioRead: 10m, ioWrite: 5m, iopsRead: 200, iopsWrite: 100, netRate: 100mbit, isolated: true, containerMemory: 256m, containerPids: 500, containerDisk: 1g }
services:
  web:
    after: { migrate: succeeded }
    container: { image: nginx, volumes: ["data:/data"], networks: [back], configs: [motd], secrets: [password] }
jobs:
  migrate: { retries: 2, timeout: 5m, container: { image: nginx } }
  nightly:
    { after: { web: started }, schedule: "0 3 * * *", timeZone: Europe/Berlin, catchUp: 6h, overlap: skip, keepRuns: 5, container: { image: nginx } }
  repair: { manual: true, container: { image: nginx } }
volumes:
  data: { size: 1g, copies: 2, fs: xfs }
  seed: { from: variables.txt }
  pages: { from: site, follow: true }
  archive: { external: true }
networks:
  back: { range: 10.1.0.0/24, range6: "fd00:1::/64" }
  office: { external: true }
configs:
  motd: { text: hello }
  variables: { file: variables.txt }
  pull: { env: GODWIT_PULL }
  common: { external: true }
secrets:
  password: { file: variables.txt }
  word: { env: GODWIT_PULL }
  key: { external: true }
