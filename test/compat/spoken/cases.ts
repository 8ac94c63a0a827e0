/**
 * Calls of the `godwit` command that together use every flag and every JSON document. `record.ts` checks that
 * they do.
 */

export const CASES: readonly string[] = `
status -o json
version -o json
run web nginx
run --detach -o json web nginx -- nginx -g "daemon off;"
run --detach --output json --node n1 --memory 256m --cpus 0.5 --pids 100 --disk 1g -e A=1 -e B=2 --env C=3 --label app=web --label tier=1 web nginx
run --detach --restart always --failover auto --migration live --blackout-budget 300ms web nginx
run --detach --restart on-failure --failover never --migration cold --checkpoint-every 1m web nginx
run --detach --restart never --migration never --workdir /srv -w /srv -u root --user 1000:1000 --no-cures --stop-grace 30s --stop-signal SIGINT web nginx
run --detach --publish 8080:80 --publish 5353:53/udp --constraint zone=a --constraint kernel!=5 --affinity app=db --anti-affinity app=web web nginx
run --detach --spread --project team --priority -5 --preemption move web nginx
run --detach --pack --preemption stop web nginx
run --detach --preemption never web nginx
run --detach --health-cmd "test -e /ready" --health-interval 5s --health-timeout 2s --health-retries 4 --health-start-period 30s web nginx
run --detach --health-tcp 80 --restart-delay 250ms --restart-max-delay 1m --restart-reset 5m web nginx
run --detach --health-http 8080/health web nginx
run --dry-run -o json web nginx
run --detach is-refused nginx
run --memory much web nginx
run web
ps -o json
ps --node n1 --output json
inspect -o json web
inspect is-unknown
why -o json web
exec web -- echo hello
exec -i -e A=1 -u root -w /tmp web -- cat
exec --interactive --env A=1 --user root --workdir /tmp web -- cat
exec -t web -- sh
exec --tty web -- sh
logs web
logs -f web
logs --follow --tail 10 --timestamps web
stop --detach web
start --detach web
restart --detach web
stop --detach is-unknown
rm --detach web
rm --detach -f web
rm --force --detach web
rm --detach is-refused
move web n2 -o json
move web --output json --detach --mode cold
move web n2 --detach --mode auto
move web n2 --detach --mode checkpoint --bandwidth 100mbit
move web n2 --detach --mode precopy --blackout-budget 300ms
move web n2 --detach --mode postcopy --bandwidth 20m
move web n2 --dry-run -o json
move web --cancel -o json
move is-refused n2
apply --dry-run -o json service.yaml
apply --detach --output json service.yaml
apply --detach --timeout 1h service.yaml
apply --dry-run broken.yaml
diff -o json service.yaml
service ls -o json
service inspect -o json web
service scale --detach -o json web 5
service scale --detach --output json --timeout 10m web 5
service rollback --detach -o json web
service rollback --detach --output json --to 3 --timeout 10m web
service rm --detach web
image import -o json web rootfs.tar
image import --output json --format tar --entrypoint /bin/sh --cmd -c --cmd "exec top" -e A=1 --env B=2 -w /srv -u www-data --stop-signal SIGINT web rootfs.tar
image import --workdir /srv --user www-data web rootfs.tar
image ls -o json
image rm web
migrations -o json
migrations --output json --container web --limit 5
migrations -o json m1
migrations --cancel m1
node ls -o json
node cordon n1 n2
node uncordon n1
node label n1 zone=a rack-
node trust n1 AAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8
node rm n1
node rm --is-off n1
node drain -o json n1
node drain --output json --dry-run --deadline 10m --parallel 3 --per-link 1 --force n1
node drain --detach n1
node drain --cancel -o json n1
node drain is-refused
node evacuate --detach -o json n1
node evacuate --output json --dry-run --deadline 10m --parallel 3 --per-link 1 --force n1
node evacuate --cancel n1
node return -o json n1
node return --output json --dry-run --parallel 3 --per-link 1 n1
node return --cancel -o json n1
node return --detach n1
maintenance run --nodes n1 -o json -- true
maintenance run --nodes all --output json --dry-run --deadline 10m --parallel 3 --per-link 1 --force --command "echo {node}"
maintenance run --nodes n1 --shell --command "test $GODWIT_NODE = n1" --wait-ready 5m
maintenance run --nodes n1 --reboots --wait-ready 1s -o json -- true
events -o json --since 2026-01-01T00:00:00Z
events -f --follow --since 2026-01-01T00:00:00Z --output json
failover -o json
failover --output json off
failover on
balance -o json
balance status --output json
balance plan -o json
balance run --detach -o json
balance set -o json --policy auto --threshold 15 --round 10s --hold 3 --smoothing 30s --settle 1m --cool-down 5m --parallel 2 --parallel-per-node 1
balance set --blackout-budget 300ms --expected-stay 1h --gain-over-cost 2.5 --misses 3 --window "Mon-Fri 22:00-06:00" --freeze-until 2026-02-01T00:00:00Z
balance set --policy off --window none --freeze-until none
balance set --policy recommend
stats -o json
stats web --output json
stats --once --interval 5s
project ls -o json
project set -o json --memory 10g --cpus 8 --disk 100g --containers 50 team
project set --output json --memory 10g team
project rm team
placement -o json
placement --output json pack
placement spread
checkpoint create -o json web
checkpoint create --output json --detach web
checkpoint ls -o json
checkpoint ls --output json web
checkpoint restore -o json c1
checkpoint restore --output json --node n2 c1
checkpoint rm c1 c2
--version
status --check
run --detach --backup-every 6h --keep 7d,4w --args --no-healthcheck --publish-all --hostname www web nginx -- -v
run --detach -P --files 4096 --log-size 16m --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit web nginx
run --detach --memory 1g --io-weight 50 --cpu-weight 200 --cpuset 0-3 --swap 64m --system --lxcfs web nginx
run --detach --init --read-only --tmpfs /tmp:64m --dns 192.0.2.53 --device /dev/fuse --cap-add IPC_LOCK --cap-drop MKNOD web nginx
run --detach --security-opt no-new-privileges --ulimit core=0:unlimited --sysctl net.core.somaxconn=1024 web nginx
run --detach --volume data:/data:size=1g -v nas:/srv/www:/www:ro --secret password --config nginx.conf:/etc/nginx/nginx.conf web nginx
run --detach --network back:10.1.0.5 --address lan:192.0.2.60 --no-outbound --allow from=project:web,port=5432 --publish 192.0.2.1:8000-8009:9000-9009 web nginx
enter --user root web
enter -u root web
console web
cp compose.yaml web:/etc/compose.yaml
logs --raw web
start --detach --anew web
restart --detach --anew web
update --memory 1g --pids 100 --cpus 2 --disk 2g --files 4096 --log-size 16m --io-weight 50 --cpu-weight 200 --cpuset 0-3 --swap 64m --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit --env A=1 -e B=2 --label app=web --publish 8080:80 --workdir /srv -w /srv --user root -u root --network back --address lan --no-outbound --allow from=project:web,port=5432 --health-cmd true --health-interval 5s --health-timeout 2s --health-retries 4 --health-start-period 30s web
update --health-tcp 80 --migration cold --blackout-budget 300ms --stop-grace 30s --stop-signal SIGINT --priority 5 --restart-policy never --outbound --unset-address --unset-label zone --unset-env zone --allow from=any --disallow from=any web
update --health-http 8080/health --preemption move --failover auto --checkpoint-every 1m --backup-every 6h --keep 7d,4w --unpublish "101-104/some protocol" web
update --restart --memory 1g web
rename web www
commit -o json --entrypoint /bin/sh --cmd -c --env A=1 -e B=2 --workdir /srv -w /srv --user root -u root --stop-signal SIGINT web image
clone -o json --detach --node n2 web copy
clone --detach --from monday web copy
image import --project team web rootfs.tar
image export web image.tar
image prune
image prune --yes -y
migrations --trace m1
node invite -o json --valid 2h
node zone n1 dmz
node rm --stolen n1
node drain --detach --wait-connections 30s n1
node evacuate --detach --wait-connections 30s n1
maintenance run --nodes n1 --dry-run --wait-connections 30s -- true
project set --outbound --io-read 10m --io-write 5m --iops-read 200 --iops-write 100 --net-rate 100mbit team
project set --no-outbound team
limits ls -o json
limits set --recommended --memory 50% --pids 100 --files 4096 --log-size 16m
kept ls -o json
kept restore -o json --name copy k1
kept rm k1
kept for 7d
volume create -o json --size 1g --copies 2 --project team --node n1 data
volume create --size 1g --from rootfs.tar data
volume ls -o json
volume inspect -o json web
volume resize web 2g
volume copies web 2
volume move web n1
volume move --cancel web
volume export --snapshot monday web volume.tar
volume rm web
volume snapshot ls -o json web
volume snapshot create -o json web monday
volume snapshot restore web monday
volume snapshot rm web monday
network create -o json --range 10.1.0.0/24 --range6 fd00:1::/64 --project team back
network create --range 192.0.2.50-192.0.2.99 --external eth0 lan
network create --range 192.0.2.0/28 --routed lan
network ls -o json
network inspect -o json web
network rm back
network show -o json
network set --entry lan:192.0.2.60 --isolation on --encryption on
network set --no-entry
snapshot create -o json web monday
snapshot ls -o json
snapshot restore --detach web monday
snapshot rm web monday
backup init
backup create -o json web
backup ls -o json web
backup restore --detach --name copy --node n2 web
backup restore --detach --all
backup get web /etc/hosts hosts
backup rm b1
whoami -o json
token create -o json --role operator:team --expires 30d ci
token ls -o json
token revoke ci
access set -o json --role viewer --role operator:team cert:anna
access ls -o json
access revoke cert:anna
access rm cert:anna
audit -o json --since 2026-01-01T00:00:00Z --after 5
audit -f --follow -o csv
audit --verify broken.yaml
secret set -o json --project team password compose.yaml
secret ls -o json
secret rm --project team password
config set -o json --project team nginx.conf compose.yaml
config ls -o json
config cat --project team nginx.conf
config rm --project team nginx.conf
convert compose.yaml
completion bash
run -d --name web -m 256m -l app=web -p 127.0.0.1:8080:80 --entrypoint /bin/sh --env-file variables.txt --pull never nginx -c date
run -d --keep-unhealthy --verify-moves --sleep-after 10m --network-alias www --security-opt seccomp=unconfined --name web nginx
run -d --rm --no-verify-moves --tty -t --interactive -i -v common:/common:shared,subpath=a -v fast:/fast:size=1g,fs=xfs --name web nginx
run --attach --name is-refused nginx
ps --all -a --quiet -q
ps --project team -o json
ps --filter name=web2 -f status=running --format "is {{.Names}} {{.Image}} {{.State}}"
inspect --format "is {{.State.Status}}" web
inspect -f "is {{.Name}}" web web2
logs -n 5 -t --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z web
kill --detach web
kill --signal HUP -s HUP web
pause --detach web
unpause --detach web
sleep --detach web
wake --detach web
attach is-unknown
wait is-unknown
move web n2 --detach --verify
move web n2 --detach --no-verify --stopped
update -m 1g -l app=web -p 8080:80 --network-alias www --verify-moves --sleep-after 10m web
update --no-verify-moves web
update --unset-verify-moves web
apply --detach -o json --file application.yaml
apply --dry-run --prune --adopt --project other -f application.yaml
apply --detach compose.yaml
apply --dry-run --profile debug --env-file variables.txt --project-name store -p store --waive privileged compose.yaml
diff --prune --adopt --project other --file application.yaml
diff --profile debug --env-file variables.txt --project-name store -p store --waive privileged -f compose.yaml
diff --profile debug compose.yaml
down --dry-run -o json --volumes -v --project team shop
down --detach --timeout 1m --file application.yaml
down --dry-run --profile debug --env-file variables.txt --project-name store -p store -f compose.yaml
convert --profile debug --env-file variables.txt --project-name store -p store compose.yaml
app ls -o json
app inspect -o json shop
service ps -o json web
service history -o json web
service logs --no-prefix --tail 5 -n 5 --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z --timestamps -t --raw web
service logs --failed --revision 2 web
service logs --follow -f is-unknown
service restart --detach --timeout 10m -o json web
job ls -o json
job inspect -o json web
job run --detach -o json web
job wait --run 101 -o json web
job logs --run 101 --attempt 1 --tail 5 -n 5 --since 2026-01-01T00:00:00Z --until 2026-02-01T00:00:00Z --timestamps -t --raw web
job logs --follow -f is-unknown
job stop --detach --run 101 web
job suspend web
job resume web
job rm --detach web
volume create --size 1g --fs xfs data
volume convert -o json web xfs
volume rm --now web
backup verify -o json b1
backup verify --all
backup verify --every 7d
backup definitions create -o json
backup definitions ls -o json
backup definitions restore --detach d1
backup definitions rm d1
node wake --detach n1
node exempt n1
node exempt --cancel n1
node drain --detach --all n1
node leaving --in 2m --dry-run -o json n1
node leaving --in 2m --detach n1
node leaving --cancel n1
events --project team --kind container.exited --subject web
balance set --save-power --spare-hosts 1 --low-for 30m --pack-to 60 --wake-at 80
balance set --no-save-power
project set --images 20 --image-size 5g --volumes 10 --volume-size 50g --call-rate 100 --open-calls 50 --open-streams 60 team
drain-on-shutdown -o json
drain-on-shutdown --deadline 5m on
verify-moves -o json
verify-moves on
direct-moves -o json
direct-moves on
access revoke --force cert:anna
audit --who cert:anna --call Run --result ok --about web
run -d --isolated --add-host db=192.0.2.7 --group-add audio --route shop.example.org --route example.org/api,port=8080,certificate=pair --name web nginx
update --route shop.example.org web
update --unroute example.org web
update --isolated --restart web
update --no-isolated --restart web
apply --dry-run --build --no-cache --overwrite built.yaml
apply --dry-run --no-build -o json built.yaml
apply --dry-run --no-build -o json routed.yaml
diff --build --no-cache --overwrite built.yaml
diff --no-build built.yaml
kept rm --now k1
network share -o json back team
network share --end back team
ingress on -o json --acme https://ca.example.org/directory --email ops@example.org --acme-root root.pem
ingress on --internal
ingress show -o json
ingress root
ingress off
route ls -o json --project team
migrations --trace --whole m1
project set --isolated --container-memory 256m --container-pids 500 --container-disk 1g --domain example.org team
project set --no-isolated --any-domain team
failover --lease 10s
what-if -o json n1 rack=a
protect -o json
protect --copies 2 --backup-every 24h team
protect --reset team
context add --api unix:/nonexistent/api.sock other
context use other
context ls -o json
context unset
context rm other
context add own
ps -q --context own
no-such-command
`
  .trim()
  .split("\n");
