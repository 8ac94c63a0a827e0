status: |
  Leader        some leader (epoch 1002)
  Log           at 1003, state snapshot at 1004, state hash some state h
  Scheduler     some id standby, at 1003, via some server, godwit some version
  Scheduler     some id standby, at 1003, via some server, godwit some version
  Scheduler     some id standby, at 1003, via some server, godwit some version
  Server        web leads the log
  Server        web leads the log
  Server        web leads the log
  Versions      godwit some version, nats-server some nats version
  Nodes         108 of 109 ready, 3000 off to save power
  Containers    110 of 111 running, 2800 asleep
  Migrations    112 running
  Failover      off
  Verify moves  on
  Direct moves  on
  Warning       some warnings
version: |
  godwit VERSION (node VERSION)
run web nginx: |
  web running on n1 at 10.88.0.5
run --detach web nginx -- nginx -g "daemon off;": |
  web created (c0ffee0123456781)
run --detach --node n1 --memory 256m --cpus 0.5 --pids 100 --disk 1g -e A=1 -e B=2 --env C=3 --label app=web --label tier=1 web nginx: |
  web created (c0ffee0123456781)
run --detach --restart always --failover auto --migration live --blackout-budget 300ms web nginx: |
  web created (c0ffee0123456781)
run --detach --restart on-failure --failover never --migration cold --checkpoint-every 1m web nginx: |
  web created (c0ffee0123456781)
run --detach --restart never --migration never --workdir /srv -w /srv -u root --user 1000:1000 --no-cures --stop-grace 30s --stop-signal SIGINT web nginx: |
  web created (c0ffee0123456781)
run --detach --publish 8080:80 --publish 5353:53/udp --constraint zone=a --constraint kernel!=5 --affinity app=db --anti-affinity app=web web nginx: |
  web created (c0ffee0123456781)
run --detach --spread --project team --priority -5 --preemption move web nginx: |
  web created (c0ffee0123456781)
run --detach --pack --preemption stop web nginx: |
  web created (c0ffee0123456781)
run --detach --preemption never web nginx: |
  web created (c0ffee0123456781)
run --detach --health-cmd "test -e /ready" --health-interval 5s --health-timeout 2s --health-retries 4 --health-start-period 30s web nginx: |
  web created (c0ffee0123456781)
run --detach --health-tcp 80 --restart-delay 250ms --restart-max-delay 1m --restart-reset 5m web nginx: |
  web created (c0ffee0123456781)
run --detach --health-http 8080/health web nginx: |
  web created (c0ffee0123456781)
run --dry-run web nginx: |
  web would go to n1: some why
    web would be moved from n1 to n2
    web would be moved from n1 to n2
    web would be moved from n1 to n2
  Why not on other nodes:
    102 nodes: some reason
    102 nodes: some reason
    102 nodes: some reason
  NODE  FITS  WHY
  n1    no    some reasons
  n1    no    some reasons
  n1    no    some reasons
run --detach is-refused nginx: ""
run --memory much web nginx: ""
run web: ""
ps: |
  NAME  IMAGE       NODE  STATE                                                   ADDRESS    RESTARTS  MEMORY   AGE  MOVABLE
  web   some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  cold
  web2  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  never
  web3  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  some kind
  web4  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  cold
ps --node n1: |
  NAME  IMAGE       NODE  STATE                                                   ADDRESS    RESTARTS  MEMORY   AGE  MOVABLE
  web   some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  cold
  web2  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  never
  web3  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  some kind
  web4  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  cold
inspect web: |
  Name           web
  Id             c0ffee0123456781
  State          running: some message
  Desired        running
  Node           n1
  Epoch          1005
  Address        10.88.0.5
  LAN address    10.88.0.5/16, some address6 (some network)
  Networks       some network (10.88.0.5, some address6)
  Image          some image (some image digest)
  Command        some command
  Restarts       107
  Memory         1 KiB, limit 1 KiB
  Cpus           0.102
  Pids           103
  Open files     380 per process
  Log            the last 1.3 KiB
  Disk           1.3 KiB, limit 1 KiB
  Rates          disk read rate 1.3 KiB/s, disk write rate 1.3 KiB/s, read IOPS 1342, write IOPS 1343, network rate 1.3 KiB/s
  I/O weight     449
  CPU weight     445
  CPU set        some cpuset
  Swap           1.3 KiB
  Restart        on-failure
  Migration      cold, blackout budget 111 ms, verified
  Failover       never
  Checkpoints    every 4m11s
  Backups        every 2m03s, keeps some backup keep
  Labels         zone=some labels
  Project        some project
  Priority       216, preemption stop
  Created        181d ago
  Sleep          asleep for 20635d, because it was idle: 1 KiB of memory in 1 KiB on disk; wakes when n1 is back; waits for room to wake: n1 lacks some lacks; was asked to some requested; could not wake: some failure; sleeps after 46m40s without use
  Exit code      108
  Removed        when it ends
  Health         some health: some health output
  Sandbox        system; isolated; init; tty; interactive; readOnly; tmpfs some path:1002,mode=147,uid=104,gid=105,noexec; lxcfs; dns some name servers; extraHosts some extra hosts; groupAdd some group add; devices some devices; capAdd some cap add; capDrop some cap drop; noNewPrivileges; seccompUnconfined; ulimits web=1002:1003; sysctls web=some value
  Volumes        web:some folder:some path:ro,shared,subpath=some subpath,size=1004,copies=105,fs=some file system
  Configs        web:some path:mode=0150,uid=105,gid=106,ro=true
  Killed         out of memory: the kernel has killed 101 processes on n1 (the last one: some process)
  Restarting     in 1 s
  Job            some job
  Service        some service, revision 224
  Constraints    some key!=some value
  Affinity       some key=some value
  Anti-affinity  some key=some value
  Published      some host address:101-104:102-105
  Routes         some hostsome path,port=103,certificate=some certificate secret
  Aliases        some aliases
  Allowed        to=hosts,port=103-104
  Outbound       no
  Zone           some zone; it moves only within this zone
  Moving         some migration id
inspect is-unknown: ""
why web: |
  web is running on n1.
    out of memory: the kernel has killed 101 processes on n1 (the last one: some process)
    asleep for 20635d, because it was idle: 1 KiB of memory in 1 KiB on disk
    wakes when n1 is back
    waits for room to wake: n1 lacks some lacks
    was asked to some requested
    could not wake: some failure
    sleeps after 46m40s without use
    181d ago: some text
    181d ago: some text
    181d ago: some text
  Last move: web moved from n1 to n2 (cold): blackout 7.3 ms, total 8.3 ms, memory 1 KiB, sent 1 KiB; not verified, because some why unverified; it shares volumes, and would take along some together with
    to balance the load: expected to bring the some cause loads of n1 (125%) and n2 (225%) 525 points closer; it gained 225 points (missed)
  Last attempt, 181d ago, from n1 to n2, failed: 
  It cannot be moved now:
    - some stays because
  Why not on other nodes:
    102 nodes: some reason
    102 nodes: some reason
    102 nodes: some reason
  NODE  FITS  WHY
  n1    no    some reasons
  n1    no    some reasons
  n1    no    some reasons
exec web -- echo hello: stdout..........................
exec -i -e A=1 -u root -w /tmp web -- cat: stdout..........................
exec --interactive --env A=1 --user root --workdir /tmp web -- cat: stdout..........................
exec -t web -- sh: ""
exec --tty web -- sh: ""
logs web: stdout..........................
logs -f web: stdout..........................
logs --follow --tail 10 --timestamps web: stdout..........................
stop --detach web: |
  web: stop requested
start --detach web: |
  web: start requested
restart --detach web: |
  web: restart requested
stop --detach is-unknown: ""
rm --detach web: |
  web: removal requested
rm --detach -f web: |
  web: removal requested
rm --force --detach web: |
  web: removal requested
rm --detach is-refused: ""
move web n2: |
  web moved from n1 to n2 (cold): blackout 7.3 ms, total 8.3 ms, memory 1 KiB, sent 1 KiB; not verified, because some why unverified; it shares volumes, and would take along some together with
  web moved from n1 to n2 (cold): blackout 7.3 ms, total 8.3 ms, memory 1 KiB, sent 1 KiB; not verified, because some why unverified; it shares volumes, and would take along some together with
move web --detach --mode cold: |
  web is moving from n1 to n2; check it with 'godwit migrations m1'
move web n2 --detach --mode auto: |
  web is moving from n1 to n2; check it with 'godwit migrations m1'
move web n2 --detach --mode checkpoint --bandwidth 100mbit: |
  web is moving from n1 to n2; check it with 'godwit migrations m1'
move web n2 --detach --mode precopy --blackout-budget 300ms: |
  web is moving from n1 to n2; check it with 'godwit migrations m1'
move web n2 --detach --mode postcopy --bandwidth 20m: |
  web is moving from n1 to n2; check it with 'godwit migrations m1'
move web n2 --dry-run: |
  web moved from n1 to n2 (cold): blackout 7.3 ms, total 8.3 ms, memory 1 KiB, sent 1 KiB; not verified, because some why unverified; it shares volumes, and would take along some together with
move web --cancel: ""
move is-refused n2: ""
apply --dry-run service.yaml: |
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
apply --detach service.yaml: |
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  web: https://some hostsome path
  web: https://some hostsome path
  web: https://some hostsome path
apply --detach --timeout 1h service.yaml: |
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  web: https://some hostsome path
  web: https://some hostsome path
  web: https://some hostsome path
apply --dry-run broken.yaml: ""
diff service.yaml: |
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: some how
  ~ volume web: resize to 1 KiB, add a replica
service ls: |
  NAME  STATE   AVAILABLE  UPDATED  REVISION  IMAGE        AGE  MESSAGE
  web   steady    108/102      109       104  some image  181d  some message
  web2  steady    108/102      109       104  some image  181d  some message
  web3  steady    108/102      109       104  some image  181d  some message
  web4  steady    108/102      109       104  some image  181d  some message
service inspect web: |
  Name          web
  State         steady: some message
  Available     108 of 102; 112 can be stopped now
  Address       10.88.0.5/16
  Revision      104, last stable: 105
  Updated       109 at this revision
  Version       1003
  Image         some image (some image digest)
  Created       181d ago
  Revisions     101 (some image, 181d ago), 101 (some image, 181d ago), 101 (some image, 181d ago)
  Last failure  revision 101, 181d ago: some reason; 'godwit service logs web --failed' prints its last lines

  NAME  IMAGE       NODE  STATE                                                   ADDRESS    RESTARTS  MEMORY   AGE  MOVABLE
  web   some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  cold
  web2  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  never
  web3  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  some kind
  web4  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  cold
service scale --detach web 5: |
  web is steady at revision 104: 108 of 102 available
service scale --detach --timeout 10m web 5: |
  web is steady at revision 104: 108 of 102 available
service rollback --detach web: |
  web is steady at revision 104: 108 of 102 available
service rollback --detach --to 3 --timeout 10m web: |
  web is steady at revision 104: 108 of 102 available
service rm --detach web: |
  web: removal requested
image import web rootfs.tar: |
  web imported: some digest, 1 KiB in 104 layers
image import --format tar --entrypoint /bin/sh --cmd -c --cmd "exec top" -e A=1 --env B=2 -w /srv -u www-data --stop-signal SIGINT web rootfs.tar: |
  web imported: some digest, 1 KiB in 104 layers
image import --workdir /srv --user www-data web rootfs.tar: |
  web imported: some digest, 1 KiB in 104 layers
image ls: |
  NAME  DIGEST        SIZE  LAYERS  USED BY   AGE
  web   some digest  1 KiB     104      106  181d
  web2  some digest  1 KiB     104      106  181d
  web3  some digest  1 KiB     104      106  181d
image rm web: |
  web removed
migrations: |
  ID  CONTAINER  FROM  TO  MODE        STATE                  BLACKOUT   TOTAL  MEMORY   SENT   AGE
  m1  web        n1    n2  cold        finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
  m2  web        n1    n2  checkpoint  finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
  m3  web        n1    n2  precopy     finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
  m4  web        n1    n2  postcopy    finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
  m5  web        n1    n2  auto        finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
migrations --container web --limit 5: |
  ID  CONTAINER  FROM  TO  MODE        STATE                  BLACKOUT   TOTAL  MEMORY   SENT   AGE
  m1  web        n1    n2  cold        finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
  m2  web        n1    n2  checkpoint  finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
  m3  web        n1    n2  precopy     finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
  m4  web        n1    n2  postcopy    finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
  m5  web        n1    n2  auto        finished (some phase)    7.3 ms  8.3 ms   1 KiB  1 KiB  181d
migrations m1: |
  id            m1
  container     web
  from          n1
  to            n2
  mode          cold
  state         finished (some phase)
  reason        some reason
  started       181d ago
  copied        1 KiB of about 1 KiB
  copying       round 101, about 4.3 ms left, writes 2 B/s, copies 3 B/s
  blackout      7.3 ms
    freeze      2.3 ms
    dump        3.3 ms
    transfer    4.3 ms
    restore     5.3 ms
    resume      6.3 ms
  total         8.3 ms
  rounds        101
  memory        1 KiB
  files         1 KiB
  sent          1 KiB
  reused        1 KiB
  way           direct
  verification  not verified, because some why unverified
  forecast      down from its stop until it has started again, total 4.3 ms plus the time that it takes to stop, files 1 KiB
  off by        -55%
  balance       expected to bring the some cause loads of n1 (125%) and n2 (225%) 525 points closer; it gained 225 points (missed)
migrations --cancel m1: ""
node ls: |
  NAME  STATE               CONTAINERS   CPUS  MEMORY  RESERVED  LOAD   LEASE
  n1    ready,some-leaving         104  0.105   1 KiB     1 KiB  7.25  108 ms
  n2    ready,some-leaving         104  0.105   1 KiB     1 KiB  7.25  108 ms
  n3    ready,some-leaving         104  0.105   1 KiB     1 KiB  7.25  108 ms
node cordon n1 n2: |
  n1 cordoned; its containers keep running, 'godwit node drain n1' moves them away
  n1 cordoned; its containers keep running, 'godwit node drain n1' moves them away
node uncordon n1: |
  n1 uncordoned
node label n1 zone=a rack-: |
  n1 has the labels zone=some labels
node trust n1 AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8: |
  accepted the new key of n1
node rm n1: |
  removed node n1
  some returned resumed on its source host
  some placed anew restarts from its image
  some notices
node rm --is-off n1: |
  removed node n1
  some returned resumed on its source host
  some placed anew restarts from its image
  some notices
node drain n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason

  CONTAINER  OUTCOME    MODE    TO  BLACKOUT  REASON
  web        moved      asleep  n2    5.3 ms  some reason
  web        moved      asleep  n2    5.3 ms  some reason
  web        moved      asleep  n2    5.3 ms  some reason
  web        moved      asleep  n2    5.3 ms  some reason
  web        moved      asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  n1 is drained: 5 moved in 6.3 ms
node drain --dry-run --deadline 10m --parallel 3 --per-link 1 --force n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
node drain --detach n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason

  n1 is drained: 5 moved in 6.3 ms
node drain --cancel n1: |
  cancelled the drain of n1; the node stays cordoned until 'godwit node uncordon n1'
node drain is-refused: ""
node evacuate --detach n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason

  n1 is drained: 5 moved in 6.3 ms
node evacuate --dry-run --deadline 10m --parallel 3 --per-link 1 --force n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
node evacuate --cancel n1: |
  cancelled the evacuation of n1; the node stays cordoned until 'godwit node return n1'
node return n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason

  CONTAINER  OUTCOME    MODE    TO  BLACKOUT  REASON
  web        moved      asleep  n2    5.3 ms  some reason
  web        moved      asleep  n2    5.3 ms  some reason
  web        moved      asleep  n2    5.3 ms  some reason
  web        moved      asleep  n2    5.3 ms  some reason
  web        moved      asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        failed     asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  web        remaining  asleep  n2    5.3 ms  some reason
  n1 is uncordoned: 5 moved in 6.3 ms
node return --dry-run --parallel 3 --per-link 1 n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
node return --cancel n1: |
  cancelled the return to n1; continue it with 'godwit node return n1'
node return --detach n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason

  n1 is uncordoned: 5 moved in 6.3 ms
maintenance run --nodes n1 -- true: ""
maintenance run --nodes all --dry-run --deadline 10m --parallel 3 --per-link 1 --force --command "echo {node}": ""
maintenance run --nodes n1 --shell --command "test $GODWIT_NODE = n1" --wait-ready 5m: ""
maintenance run --nodes n1 --reboots --wait-ready 1s -- true: ""
events --since 2026-01-01T00:00:00Z: ""
events -f --follow --since 2026-01-01T00:00:00Z: ""
failover: |
  failover is off: containers of lost nodes wait for their nodes, and a host that is cut off keeps its containers running
failover off: |
  failover is off: containers of lost nodes wait for their nodes, and a host that is cut off keeps its containers running
failover on: |
  failover is off: containers of lost nodes wait for their nodes, and a host that is cut off keeps its containers running
balance: |
  Policy       recommend
  Imbalance    525 points above the mean of 625%; containers are moved from 225 points for 104 rounds of 103 ms
  Idle         some idle because
  Windows      some windows (UTC)
  Limits       108 moves at once, 109 per node; each container at most every 107 ms; blackout up to 110 ms
  Saves power  packs up to a load of 290325% after 3 s, wakes a host above 290425%; spare hosts: 3001
  Power        some power remarks

  NODE  LOAD   CPU  MEMORY  CPU PRESSURE     HOT FOR  REMARK  DISK WAITING
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%

  Suggested moves:
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause

  Recent moves:
  ID  CONTAINER  FROM       TO         STATE      PREDICTED      GAINED                  BLACKOUT   AGE  REMARK  CAUSE
  m1  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m2  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m3  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m4  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m5  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
balance status: |
  Policy       recommend
  Imbalance    525 points above the mean of 625%; containers are moved from 225 points for 104 rounds of 103 ms
  Idle         some idle because
  Windows      some windows (UTC)
  Limits       108 moves at once, 109 per node; each container at most every 107 ms; blackout up to 110 ms
  Saves power  packs up to a load of 290325% after 3 s, wakes a host above 290425%; spare hosts: 3001
  Power        some power remarks

  NODE  LOAD   CPU  MEMORY  CPU PRESSURE     HOT FOR  REMARK  DISK WAITING
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%

  Suggested moves:
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause

  Recent moves:
  ID  CONTAINER  FROM       TO         STATE      PREDICTED      GAINED                  BLACKOUT   AGE  REMARK  CAUSE
  m1  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m2  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m3  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m4  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m5  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
balance plan: |
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  No further moves: some idle because
balance run --detach: |
  web moved from n1 to n2 (cold): blackout 7.3 ms, total 8.3 ms, memory 1 KiB, sent 1 KiB; not verified, because some why unverified; it shares volumes, and would take along some together with
  No further moves: some idle because
balance set --policy auto --threshold 15 --round 10s --hold 3 --smoothing 30s --settle 1m --cool-down 5m --parallel 2 --parallel-per-node 1: |
  Policy       recommend
  Imbalance    525 points above the mean of 625%; containers are moved from 225 points for 104 rounds of 103 ms
  Idle         some idle because
  Windows      some windows (UTC)
  Limits       108 moves at once, 109 per node; each container at most every 107 ms; blackout up to 110 ms
  Saves power  packs up to a load of 290325% after 3 s, wakes a host above 290425%; spare hosts: 3001
  Power        some power remarks

  NODE  LOAD   CPU  MEMORY  CPU PRESSURE     HOT FOR  REMARK  DISK WAITING
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%

  Suggested moves:
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause

  Recent moves:
  ID  CONTAINER  FROM       TO         STATE      PREDICTED      GAINED                  BLACKOUT   AGE  REMARK  CAUSE
  m1  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m2  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m3  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m4  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m5  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
balance set --blackout-budget 300ms --expected-stay 1h --gain-over-cost 2.5 --misses 3 --window "Mon-Fri 22:00-06:00" --freeze-until 2026-02-01T00:00:00Z: |
  Policy       recommend
  Imbalance    525 points above the mean of 625%; containers are moved from 225 points for 104 rounds of 103 ms
  Idle         some idle because
  Windows      some windows (UTC)
  Limits       108 moves at once, 109 per node; each container at most every 107 ms; blackout up to 110 ms
  Saves power  packs up to a load of 290325% after 3 s, wakes a host above 290425%; spare hosts: 3001
  Power        some power remarks

  NODE  LOAD   CPU  MEMORY  CPU PRESSURE     HOT FOR  REMARK  DISK WAITING
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%

  Suggested moves:
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause

  Recent moves:
  ID  CONTAINER  FROM       TO         STATE      PREDICTED      GAINED                  BLACKOUT   AGE  REMARK  CAUSE
  m1  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m2  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m3  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m4  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m5  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
balance set --policy off --window none --freeze-until none: |
  Policy       recommend
  Imbalance    525 points above the mean of 625%; containers are moved from 225 points for 104 rounds of 103 ms
  Idle         some idle because
  Windows      some windows (UTC)
  Limits       108 moves at once, 109 per node; each container at most every 107 ms; blackout up to 110 ms
  Saves power  packs up to a load of 290325% after 3 s, wakes a host above 290425%; spare hosts: 3001
  Power        some power remarks

  NODE  LOAD   CPU  MEMORY  CPU PRESSURE     HOT FOR  REMARK  DISK WAITING
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%

  Suggested moves:
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause

  Recent moves:
  ID  CONTAINER  FROM       TO         STATE      PREDICTED      GAINED                  BLACKOUT   AGE  REMARK  CAUSE
  m1  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m2  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m3  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m4  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m5  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
balance set --policy recommend: |
  Policy       recommend
  Imbalance    525 points above the mean of 625%; containers are moved from 225 points for 104 rounds of 103 ms
  Idle         some idle because
  Windows      some windows (UTC)
  Limits       108 moves at once, 109 per node; each container at most every 107 ms; blackout up to 110 ms
  Saves power  packs up to a load of 290325% after 3 s, wakes a host above 290425%; spare hosts: 3001
  Power        some power remarks

  NODE  LOAD   CPU  MEMORY  CPU PRESSURE     HOT FOR  REMARK  DISK WAITING
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%

  Suggested moves:
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause

  Recent moves:
  ID  CONTAINER  FROM       TO         STATE      PREDICTED      GAINED                  BLACKOUT   AGE  REMARK  CAUSE
  m1  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m2  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m3  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m4  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m5  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
stats: |
  NODE  STATE       CONTAINERS           CPU         MEMORY  HOST MEMORY  LOAD  CPU PRESSURE  MEMORY PRESSURE  IO PRESSURE
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%

  CONTAINER  NODE  STATE                CPU         MEMORY       PIDS   NET IN / OUT     DISK R / W
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
stats web: |
  NODE  STATE       CONTAINERS           CPU         MEMORY  HOST MEMORY  LOAD  CPU PRESSURE  MEMORY PRESSURE  IO PRESSURE
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%

  CONTAINER  NODE  STATE                CPU         MEMORY       PIDS   NET IN / OUT     DISK R / W
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
stats --once --interval 5s: |
  NODE  STATE       CONTAINERS           CPU         MEMORY  HOST MEMORY  LOAD  CPU PRESSURE  MEMORY PRESSURE  IO PRESSURE
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%

  CONTAINER  NODE  STATE                CPU         MEMORY       PIDS   NET IN / OUT     DISK R / W
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
project ls: |
  PROJECT  CONTAINERS          MEMORY            CPUS            DISK  EACH SECOND                                                                                                                            OUTBOUND  CALLS                                  IMAGES          IMAGE SIZE       VOLUMES         VOLUME SIZE  ISOLATED                          DOMAINS
  team     103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
  team2    103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
  team3    103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
project set --memory 10g --cpus 8 --disk 100g --containers 50 team: |
  PROJECT  CONTAINERS          MEMORY            CPUS            DISK  EACH SECOND                                                                                                                            OUTBOUND  CALLS                                  IMAGES          IMAGE SIZE       VOLUMES         VOLUME SIZE  ISOLATED                          DOMAINS
  team     103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
project set --memory 10g team: |
  PROJECT  CONTAINERS          MEMORY            CPUS            DISK  EACH SECOND                                                                                                                            OUTBOUND  CALLS                                  IMAGES          IMAGE SIZE       VOLUMES         VOLUME SIZE  ISOLATED                          DOMAINS
  team     103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
project rm team: |
  removed the limits of project team
placement: |
  default placement: pack
placement pack: |
  default placement: pack
placement spread: |
  default placement: pack
checkpoint create web: |
  checkpoint c1 of web stored on some keepers: 1 KiB of 1.1 KiB sent, blackout 12 ms
checkpoint create --detach web: |
  checkpoint c1 of web is being taken
checkpoint ls: |
  ID  CONTAINER  STATE    AGE  FROM  STORED ON      SENT  FULL SIZE  BLACKOUT
  c1  web        stored  181d  n1    some keepers  1 KiB    1.1 KiB     12 ms
  c2  web        stored  181d  n1    some keepers  1 KiB    1.1 KiB     12 ms
  c3  web        stored  181d  n1    some keepers  1 KiB    1.1 KiB     12 ms
checkpoint ls web: |
  ID  CONTAINER  STATE    AGE  FROM  STORED ON      SENT  FULL SIZE  BLACKOUT
  c1  web        stored  181d  n1    some keepers  1 KiB    1.1 KiB     12 ms
  c2  web        stored  181d  n1    some keepers  1 KiB    1.1 KiB     12 ms
  c3  web        stored  181d  n1    some keepers  1 KiB    1.1 KiB     12 ms
checkpoint restore c1: |
  web resumes from the checkpoint on n1; its old TCP connections are closed
checkpoint restore --node n2 c1: |
  web resumes from the checkpoint on n1; its old TCP connections are closed
checkpoint rm c1 c2: |
  checkpoint c1 removed
  checkpoint c2 removed
--version: |
  godwit VERSION
status --check: |
  Leader        some leader (epoch 1002)
  Log           at 1003, state snapshot at 1004, state hash some state h
  Scheduler     some id standby, at 1003, via some server, godwit some version
  Scheduler     some id standby, at 1003, via some server, godwit some version
  Scheduler     some id standby, at 1003, via some server, godwit some version
  Server        web leads the log
  Server        web leads the log
  Server        web leads the log
  Versions      godwit some version, nats-server some nats version
  Nodes         108 of 109 ready, 3000 off to save power
  Containers    110 of 111 running, 2800 asleep
  Migrations    112 running
  Failover      off
  Verify moves  on
  Direct moves  on
  Warning       some warnings
run --detach --backup-every 6h --keep 7d,4w --args --no-healthcheck --publish-all --hostname www web nginx -- -v: |
  web created (c0ffee0123456781)
run --detach -P --files 4096 --log-size 16m --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit web nginx: |
  web created (c0ffee0123456781)
run --detach --memory 1g --io-weight 50 --cpu-weight 200 --cpuset 0-3 --swap 64m --system --lxcfs web nginx: |
  web created (c0ffee0123456781)
run --detach --init --read-only --tmpfs /tmp:64m --dns 192.0.2.53 --device /dev/fuse --cap-add IPC_LOCK --cap-drop MKNOD web nginx: |
  web created (c0ffee0123456781)
run --detach --security-opt no-new-privileges --ulimit core=0:unlimited --sysctl net.core.somaxconn=1024 web nginx: |
  web created (c0ffee0123456781)
run --detach --volume data:/data:size=1g -v nas:/srv/www:/www:ro --secret password --config nginx.conf:/etc/nginx/nginx.conf web nginx: |
  web created (c0ffee0123456781)
run --detach --network back:10.1.0.5 --address lan:192.0.2.60 --no-outbound --allow from=project:web,port=5432 --publish 192.0.2.1:8000-8009:9000-9009 web nginx: |
  web created (c0ffee0123456781)
enter --user root web: stdout..........................
enter -u root web: stdout..........................
console web: ""
cp compose.yaml web:/etc/compose.yaml: ""
logs --raw web: stdout..........................
start --detach --anew web: |
  web restarts from its image as soon as a node can take it; its files and its sleeping memory on n1 are given up
restart --detach --anew web: |
  web restarts from its image as soon as a node can take it; its files and its sleeping memory on n1 are given up
update --memory 1g --pids 100 --cpus 2 --disk 2g --files 4096 --log-size 16m --io-weight 50 --cpu-weight 200 --cpuset 0-3 --swap 64m --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit --env A=1 -e B=2 --label app=web --publish 8080:80 --workdir /srv -w /srv --user root -u root --network back --address lan --no-outbound --allow from=project:web,port=5432 --health-cmd true --health-interval 5s --health-timeout 2s --health-retries 4 --health-start-period 30s web: ""
update --health-tcp 80 --migration cold --blackout-budget 300ms --stop-grace 30s --stop-signal SIGINT --priority 5 --restart-policy never --outbound --unset-address --unset-label zone --unset-env zone --allow from=any --disallow from=any web: ""
update --health-http 8080/health --preemption move --failover auto --checkpoint-every 1m --backup-every 6h --keep 7d,4w --unpublish "101-104/some protocol" web: ""
update --restart --memory 1g web: ""
rename web www: ""
commit --entrypoint /bin/sh --cmd -c --env A=1 -e B=2 --workdir /srv -w /srv --user root -u root --stop-signal SIGINT web image: |
  web committed: some digest, 1 KiB in a new layer; web was frozen for 3 ms
clone --detach --node n2 web copy: |
  web created (c0ffee0123456781)
clone --detach --from monday web copy: |
  web created (c0ffee0123456781)
image import --project team web rootfs.tar: |
  web imported: some digest, 1 KiB in 104 layers
image export web image.tar: |
  web exported to image.tar: 32 B
image prune: |
  no image is unused
image prune --yes -y: |
  no image is unused
migrations --trace m1: |
  <!doctype html>
  <html lang="en">
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>web, n1 → n2: blackout of 4.5 ms</title>
  <style>
  :root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
  body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
  table { width: 100%; border-collapse: collapse; }
  th, td { padding: 0.2rem 0.8rem 0.2rem 0; border-bottom: 1px solid #8884; text-align: left; }
  td:nth-child(3) { text-align: right; font-variant-numeric: tabular-nums; }
  td:last-child { width: 50%; }
  td div { min-width: 1px; height: 1em; }
  .source { background: #3b7dd8; }
  .target { background: #2f9e63; }
  </style>
  <h1>web, n1 → n2: blackout of 4.5 ms</h1>
  <p>Move m1, with 1 KiB of memory. Each host has timed its own steps. The target may begin
  before the source has heard that it has everything, so the source's last step can overlap the target's first ones.
  <table>
  <tr><th>Host<th>Step<th>ms<th>When
  <tr><td>n1<td>web<td>2.3<td><div class="source" style="margin-left: 0.00%; width: 50.00%"></div>
  <tr><td>n2<td>web<td>2.3<td><div class="target" style="margin-left: 50.00%; width: 50.00%"></div>
  </table>
  <h2>The whole move: 8 ms</h2>
  <table>
  <tr><th>Host<th>Step<th>ms<th>When
  <tr><td>n1<td>web<td>2.3<td><div class="source" style="margin-left: 0.00%; width: 27.27%"></div>
  <tr><td>n1<td>blackout<td>4.5<td><div class="source" style="margin-left: 27.27%; width: 54.55%"></div>
  <tr><td>n1<td>clean up, and end the move in the log<td>1.5<td><div class="source" style="margin-left: 81.82%; width: 18.18%"></div>
  </table>
  </html>
node invite --valid 2h: |
  Run this on the next host. It works once, within 102s; 'godwit node invite' prints another.
    godwit join some token
node zone n1 dmz: |
  n1 is in zone some zone; its containers can move only to nodes of this zone
node rm --stolen n1: |
  n1 is marked as stolen: schedulers, the API and all other hosts refuse it from now on
  Its user still exists on the nats-servers. Run this on each of their machines (web, web, web):
    /opt/godwit/app/node_modules/.bin/node /opt/godwit/app/deploy/nats/put-out.ts n1
  some waiting: will continue elsewhere once nothing can still run on n1 ('godwit status' shows when); if the machine is off, run 'godwit node rm --is-off n1' to do it now
  some returned resumed on its source host
  some placed anew restarts from its image
  some notices
node drain --detach --wait-connections 30s n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason

  n1 is drained: 5 moved in 6.3 ms
node evacuate --detach --wait-connections 30s n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason

  n1 is drained: 5 moved in 6.3 ms
maintenance run --nodes n1 --dry-run --wait-connections 30s -- true: ""
top: |
  NODE  STATE       CONTAINERS           CPU         MEMORY  HOST MEMORY  LOAD  CPU PRESSURE  MEMORY PRESSURE  IO PRESSURE
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%

  CONTAINER  NODE  STATE                CPU         MEMORY       PIDS   NET IN / OUT     DISK R / W
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
top --once --interval 5s: |
  NODE  STATE       CONTAINERS           CPU         MEMORY  HOST MEMORY  LOAD  CPU PRESSURE  MEMORY PRESSURE  IO PRESSURE
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%
  n1    some state         103  0.01 / 0.104  1 KiB / 1 KiB        1 KiB  9.25         1025%            1125%        1225%

  CONTAINER  NODE  STATE                CPU         MEMORY       PIDS   NET IN / OUT     DISK R / W
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
  web        n1    some state  0.01 / 0.107  1 KiB / 1 KiB  110 / 111  1 KiB / 1 KiB  1 KiB / 1 KiB
project set --outbound --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit team: |
  PROJECT  CONTAINERS          MEMORY            CPUS            DISK  EACH SECOND                                                                                                                            OUTBOUND  CALLS                                  IMAGES          IMAGE SIZE       VOLUMES         VOLUME SIZE  ISOLATED                          DOMAINS
  team     103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
project set --no-outbound team: |
  PROJECT  CONTAINERS          MEMORY            CPUS            DISK  EACH SECOND                                                                                                                            OUTBOUND  CALLS                                  IMAGES          IMAGE SIZE       VOLUMES         VOLUME SIZE  ISOLATED                          DOMAINS
  team     103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
limits ls: |
  Default limits of new containers:
    memory      102% of the host
    processes   103
    open files  104 per process
    log         the last 1 KiB
limits set --recommended --memory 50% --pids 100 --files 4096 --log-size 16m: |
  Default limits of new containers:
    memory      102% of the host
    processes   103
    open files  104 per process
    log         the last 1 KiB
kept ls: |
  ID       CONTAINER   NODE   AGE   SIZE  DELETED IN  REASON
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  Only files are kept, not memory. They are deleted after 1m43s, or earlier (the oldest first) when a disk is nearly full; those without a time stay for now.
kept restore --name copy k1: |
  the volume some volume on n1 has the kept files, and web starts there from its image; whatever they replace is kept in turn
kept rm k1: |
  k1 removed
kept for 7d: |
  files left behind on hosts are now kept for 1m41s
volume create --size 1g --copies 2 --project team --node n1 data: |
  web created on n1: 1 GiB
volume create --size 1g --from rootfs.tar data: |
  web created on n1: 1 GiB
volume ls: |
  NAME  NODE  CONTAINER   SIZE       USED  REPLICA
  web   n1    web        1 KiB  importing  some replica node, 181d old
  web   n1    web        1 KiB  importing  some replica node, 181d old
  web   n1    web        1 KiB  importing  some replica node, 181d old
volume inspect web: |
  Name         web
  Id           some id
  Project      some project
  Node         n1
  Container    web
  Size         1 KiB
  Used         importing
  File system  some file system
  Replica      some replica node, 181d old
  Snapshots    web, web, web
  Created      181d ago
volume resize web 2g: |
  web has 1 KiB and a replica
volume copies web 2: |
  web has 1 KiB and a replica
volume move web n1: |
  web moved to n1
volume move --cancel web: |
  web stays on n1
volume export --snapshot monday web volume.tar: |
  web exported to volume.tar: 32 B
volume rm web: |
  web removed
volume snapshot ls web: |
  NAME   AGE
  web   181d
  web   181d
  web   181d
volume snapshot create web monday: |
  snapshot monday of web taken
volume snapshot restore web monday: |
  snapshot monday of web restored; the replaced files are in the snapshot before-restore; 'godwit kept ls' lists those of earlier restores too
volume snapshot rm web monday: |
  snapshot monday of web removed
network create --range 10.1.0.0/24 --range6 fd00:1::/64 --project team back: |
  web created: some range, some range6
network create --range 192.0.2.50-192.0.2.99 --external eth0 lan: |
  web created: some range, some range6
network create --range 192.0.2.0/28 --routed lan: |
  web created: some range, some range6
network ls: |
  NAME  KIND    PROJECT       RANGE                    INTERFACE      CONTAINERS
  web   routed  some project  some range, some range6  some external           1
  web   routed  some project  some range, some range6  some external           1
  web   routed  some project  some range, some range6  some external           1
network inspect web: |
  Name         web
  Kind         routed
  Project      some project
  Range        some range, some range6
  Interface    some external
  Shared with  some projects

  CONTAINER  ADDRESS
  web        10.88.0.5/16, some address6
  web        10.88.0.5/16, some address6
  web        10.88.0.5/16, some address6
network rm back: |
  back removed
network show: |
  Isolation      on
  Encryption     on
  Entry address  10.88.0.5/16 (some network), on n1
network set --entry lan:192.0.2.60 --isolation on --encryption on: |
  Isolation      on
  Encryption     on
  Entry address  10.88.0.5/16 (some network), on n1
network set --no-entry: |
  Isolation      on
  Encryption     on
  Entry address  10.88.0.5/16 (some network), on n1
snapshot create web monday: |
  snapshot monday of web taken; it was frozen for 3 ms
snapshot ls: |
  CONTAINER  NAME   AGE
  web        web   181d
  web        web   181d
  web        web   181d
snapshot restore --detach web monday: |
  web created (c0ffee0123456781)
snapshot rm web monday: |
  snapshot monday of web removed
backup init: |
  backup repository created; keep its password outside the cluster, because no backup opens without it
backup create web: |
  backup some id of web stored: 1 KiB
backup ls web: |
  ID       CONTAINER   AGE   SIZE  TAKEN        IDENTITY  STATE
  some id  web        181d  1 KiB  by schedule  cae522    damaged: some damage
  some id  web        181d  1 KiB  by schedule  cae522    damaged: some damage
  some id  web        181d  1 KiB  by schedule  cae522    damaged: some damage
backup restore --detach --name copy --node n2 web: |
  backup some id of web restored; it is 181d old
  web created (c0ffee0123456781)
backup restore --detach --all: |
  some kind web left alone: it exists
    some notes
  no container that has a backup is missing
backup get web /etc/hosts hosts: |
  /etc/hosts exported to hosts: 32 B
backup rm b1: |
  backup b1 removed
whoami: |
  web: some role:some project, some role:some project, some role:some project; expires expired
token create --role operator:team --expires 30d ci: |
  some token
token ls: |
  NAME  ROLES  EXPIRES
token revoke ci: |
  token:ci revoked
access set --role viewer --role operator:team cert:anna: |
  cert:anna: some role:some project, some role:some project, some role:some project
access ls: |
  NAME          ROLES                   EXPIRES
  some subject  some role:some project  expired
  some subject  some role:some project  expired
  some subject  some role:some project  expired
access revoke cert:anna: |
  cert:anna is locked out, but nobody of that name is known
access rm cert:anna: |
  cert:anna removed; its roles are now: admin
audit --since 2026-01-01T00:00:00Z --after 5: |
  2026-01-01T00:03:00.000Z  some who              n1               some result  some call         some about
audit -f --follow -o csv: |
  number,at,endedAt,who,from,call,about,result,error,id,previousHash,hash
  "1001","2026-01-01T00:03:00.000Z","2026-01-01T00:04:00.000Z","some who","n1","some call","some about","some result","","some id","some previous hash","some hash"
audit --verify broken.yaml: ""
secret set --project team password compose.yaml: |
  secret password has this value already
secret ls: |
  NAME  PROJECT        SIZE  VERSION   AGE
  web   some project  102 B      103  181d
  web   some project  102 B      103  181d
  web   some project  102 B      103  181d
secret rm --project team password: |
  secret password removed
config set --project team nginx.conf compose.yaml: |
  config nginx.conf has this value already
config ls: |
  NAME  PROJECT        SIZE  VERSION   AGE
  web   some project  102 B      103  181d
  web   some project  102 B      103  181d
  web   some project  102 B      103  181d
config cat --project team nginx.conf: value...........................
config rm --project team nginx.conf: |
  config nginx.conf removed
convert compose.yaml: |
  application: shop
  services:
    web:
      replicas: 1
      likeCompose: true
      after:
        db: healthy
        migrate: succeeded
      container:
        image: nginx:latest
        networks:
          - default
          - back
        keepUnhealthy: true
        publish:
          - 8080:80
    db:
      replicas: 1
      likeCompose: true
      container:
        image: postgres
        env:
          POSTGRES_DB: shop
        volumes:
          - data:/var/lib/postgresql/data:shared
        networks:
          - back
        health:
          command: pg_isready
          interval: 30s
          timeout: 30s
        keepUnhealthy: true
        restart: never
  jobs:
    migrate:
      container:
        image: postgres
        command:
          - psql
          - -f
          - /schema.sql
        keepEntrypoint: true
        keepUnhealthy: true
  volumes:
    data:
      size: 1g
  networks:
    back: {}
  x-godwit-converted:
    project: shop
    implied:
      - db restart
      - db health interval
      - db health timeout
      - migrate restart
completion bash: |
  _godwit() {
    local words
    # Bash would split its own list of words at each colon.
    read -ra words <<<"${COMP_LINE:0:COMP_POINT}"
    [[ ${COMP_LINE:0:COMP_POINT} == *[[:space:]] ]] && words+=("")
    mapfile -t COMPREPLY < <(godwit complete -- "${words[@]:1}" 2>/dev/null)
    [[ ${words[-1]} == *:* && $COMP_WORDBREAKS == *:* ]] && COMPREPLY=("${COMPREPLY[@]#"${words[-1]%:*}:"}")
    return 0
  }
  complete -o default -F _godwit godwit
run -d --name web -m 256m -l app=web -p 127.0.0.1:8080:80 --entrypoint /bin/sh --env-file variables.txt --pull never nginx -c date: |
  c0ffee0123456781
run -d --keep-unhealthy --verify-moves --sleep-after 10m --network-alias www --security-opt seccomp=unconfined --name web nginx: |
  c0ffee0123456781
run -d --rm --no-verify-moves --tty -t --interactive -i -v common:/common:shared,subpath=a -v fast:/fast:size=1g,fs=xfs --name web nginx: |
  c0ffee0123456781
run --attach --name is-refused nginx: ""
ps --all -a --quiet -q: |
  c0ffee0123456781
  c0ffee0123456782
  c0ffee0123456783
  c0ffee0123456784
ps --project team: |
  NAME  IMAGE  NODE  STATE  ADDRESS  RESTARTS  MEMORY  AGE  MOVABLE
ps --filter name=web2 -f status=running --format "is {{.Names}} {{.Image}} {{.State}}": |
  is web2 some image restarting
inspect --format "is {{.State.Status}}" web: |
  is restarting
inspect -f "is {{.Name}}" web web2: |
  is web
  is web
logs -n 5 -t --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z web: ""
kill --detach web: |
  web: kill requested
kill --signal HUP -s HUP web: |
  web got signal HUP
pause --detach web: |
  web: pause requested
unpause --detach web: |
  web: unpause requested
sleep --detach web: |
  web: sleep requested
wake --detach web: |
  web: wake requested
attach is-unknown: ""
wait is-unknown: ""
move web n2 --detach --verify: |
  web is moving from n1 to n2; check it with 'godwit migrations m1'
move web n2 --detach --no-verify --stopped: |
  web is moving from n1 to n2; check it with 'godwit migrations m1'
update -m 1g -l app=web -p 8080:80 --network-alias www --verify-moves --sleep-after 10m web: ""
update --no-verify-moves web: ""
update --unset-verify-moves web: ""
apply --detach --file application.yaml: |
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  web: https://some hostsome path
  web: https://some hostsome path
  web: https://some hostsome path
  web: https://some hostsome path
apply --dry-run --prune --adopt --project other -f application.yaml: |
  - some kind web: removed first, because a new service has its port or volume
  - some kind web: removed first, because a new service has its port or volume
  - some kind web: removed first, because a new service has its port or volume
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
apply --detach compose.yaml: |
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  web: https://some hostsome path
  web: https://some hostsome path
  web: https://some hostsome path
  web: https://some hostsome path
apply --dry-run --profile debug --env-file variables.txt --project-name store -p store --waive privileged compose.yaml: |
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
diff --prune --adopt --project other --file application.yaml: |
  - some kind web: removed first, because a new service has its port or volume
  - some kind web: removed first, because a new service has its port or volume
  - some kind web: removed first, because a new service has its port or volume
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
diff --profile debug --env-file variables.txt --project-name store -p store --waive privileged -f compose.yaml: |
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
diff --profile debug compose.yaml: ""
down --dry-run --volumes -v --project team shop: |
  - some kind web: removed
  - some kind web: removed
  - some kind web: removed
down --detach --timeout 1m --file application.yaml: |
  some kind web: removal requested
  some kind web: removal requested
  some kind web: removal requested
down --dry-run --profile debug --env-file variables.txt --project-name store -p store -f compose.yaml: |
  - some kind web: removed
  - some kind web: removed
  - some kind web: removed
convert --profile debug --env-file variables.txt --project-name store -p store compose.yaml: |
  application: store
  services:
    web:
      replicas: 1
      likeCompose: true
      after:
        db: healthy
        migrate: succeeded
      container:
        image: nginx:1.27
        networks:
          - default
          - back
        keepUnhealthy: true
        publish:
          - 8080:80
    db:
      replicas: 1
      likeCompose: true
      container:
        image: postgres
        env:
          POSTGRES_DB: shop
        volumes:
          - data:/var/lib/postgresql/data:shared
        networks:
          - back
        health:
          command: pg_isready
          interval: 30s
          timeout: 30s
        keepUnhealthy: true
        restart: never
    debug:
      replicas: 1
      likeCompose: true
      container:
        image: debian
        keepUnhealthy: true
        restart: never
  jobs:
    migrate:
      container:
        image: postgres
        command:
          - psql
          - -f
          - /schema.sql
        keepEntrypoint: true
        keepUnhealthy: true
  volumes:
    data:
      size: 1g
  networks:
    back: {}
app ls: |
  NAME  PROJECT       STATE       SERVICES  JOBS  VOLUMES  CHANGED  MESSAGE
  web   some project  some state         0     0        0     181d  some message
  web   some project  some state         0     0        0     181d  some message
  web   some project  some state         0     0        0     181d  some message
app inspect shop: |
  name     web
  project  some project
  state    some state
  version  1003
  changed  181d ago

  KIND       NAME  STATE       MESSAGE
  some kind  web   some state  some message
  some kind  web   some state  some message
  some kind  web   some state  some message
service ps web: |
  NAME  IMAGE       NODE  STATE                                                   ADDRESS    RESTARTS  MEMORY   AGE  MOVABLE    REVISION
  web   some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  cold            224
  web2  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  never           224
  web3  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  some kind       224
  web4  some image  n1    running, out of memory: some process, restarting in 1s  10.88.0.5       107   1 KiB  181d  cold            224
service history web: |
  REVISION  STATE    AGE  IMAGE       CHANGES       FAILURE
       101  failed  181d  some image  some changes  some reason
       101  failed  181d  some image  some changes  some reason
       101  failed  181d  some image  some changes  some reason
service logs --no-prefix --tail 5 -n 5 --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z --timestamps -t --raw web: ""
service logs --failed --revision 2 web: lines...........................
service logs --follow -f is-unknown: ""
service restart --detach --timeout 10m web: |
  web is steady at revision 104: 108 of 102 available
job ls: |
  NAME  STATE      SCHEDULE                          LAST       NEXT  IMAGE       MESSAGE
  web   succeeded  some schedule some time zone  181d ago  suspended  some image  some message
  web   succeeded  some schedule some time zone  181d ago  suspended  some image  some message
  web   succeeded  some schedule some time zone  181d ago  suspended  some image  some message
  web   succeeded  some schedule some time zone  181d ago  suspended  some image  some message
job inspect web: |
  Name        web
  State       succeeded: some message
  Schedule    some schedule some time zone
  Next run    suspended, at 2026-01-01T00:08:00.000Z
  Skipped     its last time, because some skipped
  Overlap     queue
  After       web healthy
  Retries     103
  Time limit  104s
  Revision    104, which has succeeded
  Image       some image (some image digest)
  Created     181d ago

  RUN  STATE      EXIT  ATTEMPTS  CAUSE       REVISION  NODE     BEGAN   TOOK  MESSAGE
  101  succeeded   108         1  some cause       102  n1    181d ago  4m00s  some message
  101  succeeded   108         1  some cause       102  n1    181d ago  4m00s  some message
  101  succeeded   108         1  some cause       102  n1    181d ago  4m00s  some message
job run --detach web: |
  run 101 of web requested
job wait --run 101 web: |
  run 101 of web has succeeded
job logs --run 101 --attempt 1 --tail 5 -n 5 --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z --timestamps -t --raw web: ""
job logs --follow -f is-unknown: ""
job stop --detach --run 101 web: |
  web: stop requested
job suspend web: |
  web is suspended
job resume web: |
  web runs next at 2026-01-01T00:08:00.000Z
job rm --detach web: |
  web: removal requested
volume create --size 1g --fs xfs data: |
  web created on n1: 1 GiB
volume convert web xfs: |
  web has 1 KiB of xfs and a replica
volume rm --now web: |
  web removed
backup verify b1: |
  ID       CONTAINER   AGE   SIZE  RESULT
  some id  web        181d  1 KiB  damaged: some damage
backup verify --all: |
  ID       CONTAINER   AGE   SIZE  RESULT
  some id  web        181d  1 KiB  damaged: some damage
backup verify --every 7d: |
  backups are verified every 7d00h
backup definitions create: |
  the present definitions are stored as some id
backup definitions ls: |
  ID       CLUSTER    AGE  PROJECTS  NETWORKS  CONFIGS  SECRETS  SERVICES  JOBS
  some id  this one  181d       105       106      107      108       109  1900
  some id  this one  181d       105       106      107      108       109  1900
  some id  this one  181d       105       106      107      108       109  1900
backup definitions restore --detach d1: |
  some kind web left alone: it exists
    some notes
backup definitions rm d1: |
  definitions d1 removed
node wake --detach n1: |
  n1 is on
node exempt n1: |
  n1 is exempt from saving power
node exempt --cancel n1: |
  n1 may be switched off to save power
node drain --detach --all n1: |
  CONTAINER  PLAN                TO  BLACKOUT    TIME  SENDS  REASON
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason
  web        some action (last)  n2    3.3 ms  4.3 ms  1 KiB  some reason

  n1 is drained: 5 moved in 6.3 ms
node leaving --in 2m --dry-run n1: |
  CONTAINER  PRIORITY  WAY       TO  DONE IN  REASON
  web             102  some way  n2   106 ms  some reason
  web             102  some way  n2   106 ms  some reason
  web             102  some way  n2   106 ms  some reason
  n1 has not been given notice
node leaving --in 2m --detach n1: |
  CONTAINER  PRIORITY  WAY       TO  DONE IN  REASON
  web             102  some way  n2   106 ms  some reason
  web             102  some way  n2   106 ms  some reason
  web             102  some way  n2   106 ms  some reason
  n1 is leaving; 'godwit node leaving n1' shows how it goes, and --cancel ends it
node leaving --cancel n1: |
  CONTAINER  PRIORITY  WAY       TO  DONE IN  REASON
  web             102  some way  n2   106 ms  some reason
  web             102  some way  n2   106 ms  some reason
  web             102  some way  n2   106 ms  some reason
  n1 stays: its notice is cancelled
events --project team --kind container.exited --subject web: ""
balance set --save-power --spare-hosts 1 --low-for 30m --pack-to 60 --wake-at 80: |
  Policy       recommend
  Imbalance    525 points above the mean of 625%; containers are moved from 225 points for 104 rounds of 103 ms
  Idle         some idle because
  Windows      some windows (UTC)
  Limits       108 moves at once, 109 per node; each container at most every 107 ms; blackout up to 110 ms
  Saves power  packs up to a load of 290325% after 3 s, wakes a host above 290425%; spare hosts: 3001
  Power        some power remarks

  NODE  LOAD   CPU  MEMORY  CPU PRESSURE     HOT FOR  REMARK  DISK WAITING
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%

  Suggested moves:
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause

  Recent moves:
  ID  CONTAINER  FROM       TO         STATE      PREDICTED      GAINED                  BLACKOUT   AGE  REMARK  CAUSE
  m1  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m2  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m3  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m4  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m5  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
balance set --no-save-power: |
  Policy       recommend
  Imbalance    525 points above the mean of 625%; containers are moved from 225 points for 104 rounds of 103 ms
  Idle         some idle because
  Windows      some windows (UTC)
  Limits       108 moves at once, 109 per node; each container at most every 107 ms; blackout up to 110 ms
  Saves power  packs up to a load of 290325% after 3 s, wakes a host above 290425%; spare hosts: 3001
  Power        some power remarks

  NODE  LOAD   CPU  MEMORY  CPU PRESSURE     HOT FOR  REMARK  DISK WAITING
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%
  n1    225%  325%    425%          525%  107 rounds  -            300025%

  Suggested moves:
  CONTAINER  FROM       TO          CPU        GAIN  BLACKOUT   SENT                WORTH  CAUSE
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause
  web        n1 (125%)  n2 (225%)  0.00  525 points    6.3 ms  1 KiB  9.3 for 10.3 core-s  some cause

  Recent moves:
  ID  CONTAINER  FROM       TO         STATE      PREDICTED      GAINED                  BLACKOUT   AGE  REMARK  CAUSE
  m1  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m2  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m3  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m4  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
  m5  web        n1 (125%)  n2 (225%)  finished  525 points  225 points  7.3 ms (expected 6.3 ms)  181d  missed  some cause
project set --images 20 --image-size 5g --volumes 10 --volume-size 50g --call-rate 100 --open-calls 50 --open-streams 60 team: |
  PROJECT  CONTAINERS          MEMORY            CPUS            DISK  EACH SECOND                                                                                                                            OUTBOUND  CALLS                                  IMAGES          IMAGE SIZE       VOLUMES         VOLUME SIZE  ISOLATED                          DOMAINS
  team     103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
drain-on-shutdown: |
  drain on shutdown is on: a host that shuts down first moves or saves its containers, within 48m20s
drain-on-shutdown --deadline 5m on: |
  drain on shutdown is on: a host that shuts down first moves or saves its containers, within 48m20s
verify-moves: |
  verification is on: live moves and checkpoints are verified and pause for longer, except for containers with --no-verify-moves
verify-moves on: |
  verification is on: live moves and checkpoints are verified and pause for longer, except for containers with --no-verify-moves
direct-moves: |
  direct moves are on: hosts send to each other over TCP port 4223, and through NATS where that fails
direct-moves on: |
  direct moves are on: hosts send to each other over TCP port 4223, and through NATS where that fails
access revoke --force cert:anna: |
  cert:anna is locked out, but nobody of that name is known
audit --who cert:anna --call Run --result ok --about web: ""
run -d --isolated --add-host db=192.0.2.7 --group-add audio --route shop.example.org --route example.org/api,port=8080,certificate=pair --name web nginx: |
  c0ffee0123456781
update --route shop.example.org web: ""
update --unroute example.org web: ""
update --isolated --restart web: ""
update --no-isolated --restart web: ""
apply --dry-run --build --no-cache --overwrite built.yaml: ""
apply --dry-run --no-build built.yaml: |
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
apply --dry-run --no-build routed.yaml: |
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
diff --build --no-cache --overwrite built.yaml: ""
diff --no-build built.yaml: |
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
  ~ web: adopted, some how
  ~ volume web: resize to 1 KiB, add a replica
convert --services compose.yaml: |
  name: web
  replicas: 1
  container:
    image: nginx:latest
    publish:
      - 8080:80
    project: shop
  ---
  name: db
  replicas: 1
  container:
    image: postgres
    env:
      POSTGRES_DB: shop
    volumes:
      - data:/var/lib/postgresql/data:size=10g
    health:
      command: pg_isready
    project: shop
  ---
  name: migrate
  replicas: 1
  container:
    image: postgres
    command:
      - psql
      - -f
      - /schema.sql
    keepEntrypoint: true
    project: shop
kept ls --all: |
  ID       CONTAINER   NODE   AGE   SIZE  DELETED IN  REASON
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  some id  volume/web  n1    181d  1 KiB           -  some reason (hidden)
  Only files are kept, not memory. They are deleted after 1m43s, or earlier (the oldest first) when a disk is nearly full; those without a time stay for now.
kept rm --now k1: |
  k1 removed
network share back team: |
  web is shared with team
network share --end back team: |
  web is no longer shared with team
ingress on --acme https://ca.example.org/directory --email ops@example.org --acme-root root.pem: |
  the ingress is on, with certificates from some acme url
ingress on --internal: |
  the ingress is on, with certificates from some acme url
ingress show: |
  Ingress        on
  Node           n1
  Entry address  some entry address
  Certificates   some acme url
  Email          some email
ingress root: |
  some internal root
ingress off: |
  the ingress is off
route ls --project team: |
  URL       PROJECT       TO       HEALTH       ISSUER       EXPIRES     PROBLEM
  some url  some project  web:103  some health  some issuer  2026-01-01  some problem
  some url  some project  web:103  some health  some issuer  2026-01-01  some problem
  some url  some project  web:103  some health  some issuer  2026-01-01  some problem
migrations --trace --whole m1: |
  <!doctype html>
  <html lang="en">
  <meta charset="utf-8">
  <meta name="viewport" content="width=device-width, initial-scale=1">
  <title>web, n1 → n2: blackout of 4.5 ms</title>
  <style>
  :root { color-scheme: light dark; font: 15px/1.5 system-ui, sans-serif; }
  body { max-width: 70rem; margin: 2rem auto; padding: 0 1rem; }
  table { width: 100%; border-collapse: collapse; }
  th, td { padding: 0.2rem 0.8rem 0.2rem 0; border-bottom: 1px solid #8884; text-align: left; }
  td:nth-child(3) { text-align: right; font-variant-numeric: tabular-nums; }
  td:last-child { width: 50%; }
  td div { min-width: 1px; height: 1em; }
  .source { background: #3b7dd8; }
  .target { background: #2f9e63; }
  </style>
  <h1>web, n1 → n2: blackout of 4.5 ms</h1>
  <p>Move m1, with 1 KiB of memory. Each host has timed its own steps. The target may begin
  before the source has heard that it has everything, so the source's last step can overlap the target's first ones.
  <table>
  <tr><th>Host<th>Step<th>ms<th>When
  <tr><td>n1<td>web<td>2.3<td><div class="source" style="margin-left: 0.00%; width: 50.00%"></div>
  <tr><td>n2<td>web<td>2.3<td><div class="target" style="margin-left: 50.00%; width: 50.00%"></div>
  </table>
  <h2>The whole move: 8 ms</h2>
  <table>
  <tr><th>Host<th>Step<th>ms<th>When
  <tr><td>n1<td>web<td>2.3<td><div class="source" style="margin-left: 0.00%; width: 27.27%"></div>
  <tr><td>n1<td>blackout<td>4.5<td><div class="source" style="margin-left: 27.27%; width: 54.55%"></div>
  <tr><td>n1<td>clean up, and end the move in the log<td>1.5<td><div class="source" style="margin-left: 81.82%; width: 18.18%"></div>
  </table>
  </html>
project set --isolated --container-memory 256m --container-pids 500 --container-disk 1g --domain example.org team: |
  PROJECT  CONTAINERS          MEMORY            CPUS            DISK  EACH SECOND                                                                                                                            OUTBOUND  CALLS                                  IMAGES          IMAGE SIZE       VOLUMES         VOLUME SIZE  ISOLATED                          DOMAINS
  team     103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
project set --no-isolated --any-domain team: |
  PROJECT  CONTAINERS          MEMORY            CPUS            DISK  EACH SECOND                                                                                                                            OUTBOUND  CALLS                                  IMAGES          IMAGE SIZE       VOLUMES         VOLUME SIZE  ISOLATED                          DOMAINS
  team     103 of 103  1 KiB of 1 KiB  0.102 of 0.102  1 KiB of 1 KiB  io-read 1.3 KiB of 1.3 KiB, io-write 1.3 KiB of 1.3 KiB, iops-read 1342 of 1342, iops-write 1343 of 1343, net-rate 1.3 KiB of 1.3 KiB  no        1300/s, 1301 open, 1302 streams  1200 of 1200  2.1 KiB of 2.1 KiB  1202 of 1202  2.1 KiB of 2.1 KiB  4.6 KiB, 3812 pids, 4.6 KiB disk  some list
failover --lease 10s: |
  a host is lost after 10 s of silence
what-if n1 rack=a: |
  CONTAINER  NODE  WAY                TO   AFTER  LOSES   REASON
  web        n1    from its some way  n2  105 ms  1.01 s  some reason
  web        n1    from its some way  n2  105 ms  1.01 s  some reason
  web        n1    from its some way  n2  105 ms  1.01 s  some reason

  LOSES counts writes to the disk; only a checkpoint keeps memory.
  A container that waits stays down until its host is back. Without that host, its files there are lost unless a backup has them.

  To protect those that wait:
    some remedy
protect: |
  PROJECT       COPIES  BACKUPS
  some project  102     every 1m43s
  some project  102     every 1m43s
  some project  102     every 1m43s
protect --copies 2 --backup-every 24h team: |
  PROJECT       COPIES  BACKUPS
  some project  102     every 1m43s
  some project  102     every 1m43s
  some project  102     every 1m43s
protect --reset team: |
  PROJECT       COPIES  BACKUPS
  some project  102     every 1m43s
  some project  102     every 1m43s
  some project  102     every 1m43s
context add --api unix:/nonexistent/api.sock other: |
  context other added for unix:/nonexistent/api.sock
context use other: |
  other is now the current context
context ls: |
  NAME   CURRENT  ADDRESSES                   ACCESS  USER
  other           unix:/nonexistent/api.sock  local
context unset: |
  no context is current
context rm other: |
  context other removed
context add own: |
  context own added for API
ps -q --context own: |
  c0ffee0123456781
  c0ffee0123456782
  c0ffee0123456783
  c0ffee0123456784
no-such-command: ""
