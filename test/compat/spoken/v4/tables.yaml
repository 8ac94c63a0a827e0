ps -o table:
  - ["NAME","IMAGE","NODE","STATE","ADDRESS","RESTARTS","MEMORY","AGE","MOVABLE"]
ps -o wide:
  - ["NAME","ID","IMAGE","NODE","STATE","ADDRESS","RESTARTS","MEMORY","LIMIT","AGE","MOVABLE","EPOCH","LABELS","MESSAGE"]
why -o table web:
  - ["NODE","FITS","WHY"]
why -o wide web:
  - ["NODE","FITS","WHY"]
service ls -o table:
  - ["NAME","STATE","AVAILABLE","UPDATED","REVISION","IMAGE","AGE","MESSAGE"]
service ls -o wide:
  - ["NAME","STATE","AVAILABLE","UPDATED","REVISION","IMAGE","AGE","ADDRESS","CAN STOP","MESSAGE"]
service inspect -o table web:
  - ["NAME","IMAGE","NODE","STATE","ADDRESS","RESTARTS","MEMORY","AGE","MOVABLE"]
service inspect -o wide web:
  - ["NAME","ID","IMAGE","NODE","STATE","ADDRESS","RESTARTS","MEMORY","LIMIT","AGE","MOVABLE","EPOCH","LABELS","MESSAGE"]
image ls -o table:
  - ["NAME","DIGEST","SIZE","LAYERS","USED BY","AGE"]
image ls -o wide:
  - ["NAME","DIGEST","SIZE","LAYERS","USED BY","AGE","PROJECT"]
migrations -o table:
  - ["ID","CONTAINER","FROM","TO","MODE","STATE","BLACKOUT","TOTAL","MEMORY","SENT","AGE"]
migrations -o wide:
  - ["ID","CONTAINER","FROM","TO","MODE","STATE","BLACKOUT","TOTAL","MEMORY","SENT","AGE","FORECAST","OFF BY","FREEZE","DUMP","TRANSFER","RESTORE","RESUME","REASON","ERROR","VERIFIED","WAY"]
node ls -o table:
  - ["NAME","STATE","CONTAINERS","CPUS","MEMORY","RESERVED","LOAD","LEASE"]
node ls -o wide:
  - ["NAME","STATE","CONTAINERS","CPUS","MEMORY","RESERVED","LOAD","LEASE","FENCE","FROZEN","DISK","PRESSURE","ZONE","LABELS","ADDRESS","KERNEL","CRIU","RUNC","GODWIT","POWER"]
node drain -o table n1:
  - ["CONTAINER","PLAN","TO","BLACKOUT","TIME","SENDS","REASON"]
  - ["CONTAINER","OUTCOME","MODE","TO","BLACKOUT","REASON"]
node drain -o wide n1:
  - ["CONTAINER","PLAN","TO","BLACKOUT","TIME","SENDS","MEMORY","FILES","REASON"]
  - ["CONTAINER","OUTCOME","MODE","TO","BLACKOUT","REASON"]
node evacuate --detach -o table n1:
  - ["CONTAINER","PLAN","TO","BLACKOUT","TIME","SENDS","REASON"]
node evacuate --detach -o wide n1:
  - ["CONTAINER","PLAN","TO","BLACKOUT","TIME","SENDS","MEMORY","FILES","REASON"]
node return -o table n1:
  - ["CONTAINER","PLAN","TO","BLACKOUT","TIME","SENDS","REASON"]
  - ["CONTAINER","OUTCOME","MODE","TO","BLACKOUT","REASON"]
node return -o wide n1:
  - ["CONTAINER","PLAN","TO","BLACKOUT","TIME","SENDS","MEMORY","FILES","REASON"]
  - ["CONTAINER","OUTCOME","MODE","TO","BLACKOUT","REASON"]
balance -o table:
  - ["NODE","LOAD","CPU","MEMORY","CPU PRESSURE","HOT FOR","REMARK","DISK WAITING"]
  - ["CONTAINER","FROM","TO","CPU","GAIN","BLACKOUT","SENT","WORTH","CAUSE"]
  - ["ID","CONTAINER","FROM","TO","STATE","PREDICTED","GAINED","BLACKOUT","AGE","REMARK","CAUSE"]
balance -o wide:
  - ["NODE","LOAD","CPU","MEMORY","CPU PRESSURE","MEMORY PRESSURE","HOT FOR","REMARK","DISK WAITING"]
  - ["CONTAINER","FROM","TO","CPU","GAIN","BLACKOUT","SENT","WORTH","CAUSE"]
  - ["ID","CONTAINER","FROM","TO","STATE","PREDICTED","GAINED","BLACKOUT","AGE","REMARK","CAUSE"]
balance plan -o table:
  - ["CONTAINER","FROM","TO","CPU","GAIN","BLACKOUT","SENT","WORTH","CAUSE"]
balance plan -o wide:
  - ["CONTAINER","FROM","TO","CPU","GAIN","BLACKOUT","SENT","WORTH","CAUSE"]
balance set -o table --policy auto --threshold 15 --round 10s --hold 3 --smoothing 30s --settle 1m --cool-down 5m --parallel 2 --parallel-per-node 1:
  - ["NODE","LOAD","CPU","MEMORY","CPU PRESSURE","HOT FOR","REMARK","DISK WAITING"]
  - ["CONTAINER","FROM","TO","CPU","GAIN","BLACKOUT","SENT","WORTH","CAUSE"]
  - ["ID","CONTAINER","FROM","TO","STATE","PREDICTED","GAINED","BLACKOUT","AGE","REMARK","CAUSE"]
balance set -o wide --policy auto --threshold 15 --round 10s --hold 3 --smoothing 30s --settle 1m --cool-down 5m --parallel 2 --parallel-per-node 1:
  - ["NODE","LOAD","CPU","MEMORY","CPU PRESSURE","MEMORY PRESSURE","HOT FOR","REMARK","DISK WAITING"]
  - ["CONTAINER","FROM","TO","CPU","GAIN","BLACKOUT","SENT","WORTH","CAUSE"]
  - ["ID","CONTAINER","FROM","TO","STATE","PREDICTED","GAINED","BLACKOUT","AGE","REMARK","CAUSE"]
stats -o table:
  - ["NODE","STATE","CONTAINERS","CPU","MEMORY","HOST MEMORY","LOAD","CPU PRESSURE","MEMORY PRESSURE","IO PRESSURE"]
  - ["CONTAINER","NODE","STATE","CPU","MEMORY","PIDS","NET IN / OUT","DISK R / W"]
stats -o wide:
  - ["NODE","STATE","CONTAINERS","CPU","MEMORY","HOST MEMORY","LOAD","CPU PRESSURE","MEMORY PRESSURE","IO PRESSURE"]
  - ["CONTAINER","NODE","STATE","CPU","MEMORY","PIDS","NET IN / OUT","DISK R / W","CPU SMOOTHED"]
project ls -o table:
  - ["PROJECT","CONTAINERS","MEMORY","CPUS","DISK","EACH SECOND","OUTBOUND","CALLS","IMAGES","IMAGE SIZE","VOLUMES","VOLUME SIZE","ISOLATED","DOMAINS"]
project ls -o wide:
  - ["PROJECT","CONTAINERS","MEMORY","CPUS","DISK","EACH SECOND","OUTBOUND","CALLS","IMAGES","IMAGE SIZE","VOLUMES","VOLUME SIZE","ISOLATED","DOMAINS"]
project set -o table --memory 10g --cpus 8 --disk 100g --containers 50 team:
  - ["PROJECT","CONTAINERS","MEMORY","CPUS","DISK","EACH SECOND","OUTBOUND","CALLS","IMAGES","IMAGE SIZE","VOLUMES","VOLUME SIZE","ISOLATED","DOMAINS"]
project set -o wide --memory 10g --cpus 8 --disk 100g --containers 50 team:
  - ["PROJECT","CONTAINERS","MEMORY","CPUS","DISK","EACH SECOND","OUTBOUND","CALLS","IMAGES","IMAGE SIZE","VOLUMES","VOLUME SIZE","ISOLATED","DOMAINS"]
checkpoint ls -o table:
  - ["ID","CONTAINER","STATE","AGE","FROM","STORED ON","SENT","FULL SIZE","BLACKOUT"]
checkpoint ls -o wide:
  - ["ID","CONTAINER","STATE","AGE","FROM","STORED ON","SENT","FULL SIZE","BLACKOUT","ON DISK","BASE","REASON","ERROR"]
top -o table:
  - ["NODE","STATE","CONTAINERS","CPU","MEMORY","HOST MEMORY","LOAD","CPU PRESSURE","MEMORY PRESSURE","IO PRESSURE"]
  - ["CONTAINER","NODE","STATE","CPU","MEMORY","PIDS","NET IN / OUT","DISK R / W"]
top -o wide:
  - ["NODE","STATE","CONTAINERS","CPU","MEMORY","HOST MEMORY","LOAD","CPU PRESSURE","MEMORY PRESSURE","IO PRESSURE"]
  - ["CONTAINER","NODE","STATE","CPU","MEMORY","PIDS","NET IN / OUT","DISK R / W","CPU SMOOTHED"]
kept ls -o table:
  - ["ID","CONTAINER","NODE","AGE","SIZE","DELETED IN","REASON"]
kept ls -o wide:
  - ["ID","CONTAINER","NODE","AGE","SIZE","DELETED IN","REASON"]
volume ls -o table:
  - ["NAME","NODE","CONTAINER","SIZE","USED","REPLICA"]
volume ls -o wide:
  - ["NAME","NODE","CONTAINER","SIZE","USED","REPLICA","SNAPSHOTS","PROJECT","ID","FS"]
volume snapshot ls -o table web:
  - ["NAME","AGE"]
volume snapshot ls -o wide web:
  - ["NAME","AGE"]
network ls -o table:
  - ["NAME","KIND","PROJECT","RANGE","INTERFACE","CONTAINERS"]
network ls -o wide:
  - ["NAME","KIND","PROJECT","RANGE","INTERFACE","CONTAINERS"]
network inspect -o table web:
  - ["CONTAINER","ADDRESS"]
network inspect -o wide web:
  - ["CONTAINER","ADDRESS"]
snapshot ls -o table:
  - ["CONTAINER","NAME","AGE"]
snapshot ls -o wide:
  - ["CONTAINER","NAME","AGE"]
backup ls -o table web:
  - ["ID","CONTAINER","AGE","SIZE","TAKEN","IDENTITY","STATE"]
backup ls -o wide web:
  - ["ID","CONTAINER","AGE","SIZE","TAKEN","IDENTITY","STATE"]
token ls -o table:
  - ["NAME","ROLES","EXPIRES"]
token ls -o wide:
  - ["NAME","ROLES","EXPIRES"]
access ls -o table:
  - ["NAME","ROLES","EXPIRES"]
access ls -o wide:
  - ["NAME","ROLES","EXPIRES"]
secret ls -o table:
  - ["NAME","PROJECT","SIZE","VERSION","AGE"]
secret ls -o wide:
  - ["NAME","PROJECT","SIZE","VERSION","AGE"]
config ls -o table:
  - ["NAME","PROJECT","SIZE","VERSION","AGE"]
config ls -o wide:
  - ["NAME","PROJECT","SIZE","VERSION","AGE"]
app ls -o table:
  - ["NAME","PROJECT","STATE","SERVICES","JOBS","VOLUMES","CHANGED","MESSAGE"]
app ls -o wide:
  - ["NAME","PROJECT","STATE","SERVICES","JOBS","VOLUMES","CHANGED","MESSAGE"]
app inspect -o table shop:
  - ["KIND","NAME","STATE","MESSAGE"]
app inspect -o wide shop:
  - ["KIND","NAME","STATE","MESSAGE"]
service ps -o table web:
  - ["NAME","IMAGE","NODE","STATE","ADDRESS","RESTARTS","MEMORY","AGE","MOVABLE","REVISION"]
service ps -o wide web:
  - ["NAME","ID","IMAGE","NODE","STATE","ADDRESS","RESTARTS","MEMORY","LIMIT","AGE","MOVABLE","EPOCH","LABELS","MESSAGE","REVISION"]
service history -o table web:
  - ["REVISION","STATE","AGE","IMAGE","CHANGES","FAILURE"]
service history -o wide web:
  - ["REVISION","STATE","AGE","IMAGE","CHANGES","FILES","FAILURE"]
job ls -o table:
  - ["NAME","STATE","SCHEDULE","LAST","NEXT","IMAGE","MESSAGE"]
job ls -o wide:
  - ["NAME","STATE","SCHEDULE","LAST","NEXT","IMAGE","REVISION","MESSAGE"]
job inspect -o table web:
  - ["RUN","STATE","EXIT","ATTEMPTS","CAUSE","REVISION","NODE","BEGAN","TOOK","MESSAGE"]
job inspect -o wide web:
  - ["RUN","STATE","EXIT","ATTEMPTS","CAUSE","REVISION","NODE","BEGAN","TOOK","MESSAGE"]
backup verify -o table b1:
  - ["ID","CONTAINER","AGE","SIZE","RESULT"]
backup verify -o wide b1:
  - ["ID","CONTAINER","AGE","SIZE","RESULT"]
backup definitions ls -o table:
  - ["ID","CLUSTER","AGE","PROJECTS","NETWORKS","CONFIGS","SECRETS","SERVICES","JOBS"]
backup definitions ls -o wide:
  - ["ID","CLUSTER","AGE","PROJECTS","NETWORKS","CONFIGS","SECRETS","SERVICES","JOBS"]
node leaving --in 2m --dry-run -o table n1:
  - ["CONTAINER","PRIORITY","WAY","TO","DONE IN","REASON"]
node leaving --in 2m --dry-run -o wide n1:
  - ["CONTAINER","PRIORITY","WAY","TO","DONE IN","REASON"]
route ls -o table --project team:
  - ["URL","PROJECT","TO","HEALTH","ISSUER","EXPIRES","PROBLEM"]
route ls -o wide --project team:
  - ["URL","PROJECT","TO","HEALTH","ISSUER","EXPIRES","PROBLEM"]
what-if -o table n1 rack=a:
  - ["CONTAINER","NODE","WAY","TO","AFTER","LOSES","REASON"]
what-if -o wide n1 rack=a:
  - ["CONTAINER","NODE","WAY","TO","AFTER","LOSES","REASON"]
protect -o table:
  - ["PROJECT","COPIES","BACKUPS"]
protect -o wide:
  - ["PROJECT","COPIES","BACKUPS"]
context ls -o table:
  - ["NAME","CURRENT","ADDRESSES","ACCESS","USER"]
context ls -o wide:
  - ["NAME","CURRENT","ADDRESSES","ACCESS","USER"]
run --dry-run web nginx:
  - ["NODE","FITS","WHY"]
migrations -o wide m1:
  - ["ID","CONTAINER","FROM","TO","MODE","STATE","BLACKOUT","TOTAL","MEMORY","SENT","AGE","FORECAST","OFF BY","FREEZE","DUMP","TRANSFER","RESTORE","RESUME","REASON","ERROR","VERIFIED","WAY"]
audit -o csv:
  - ["number","at","endedAt","who","from","call","about","result","error","id","previousHash","hash"]
