#!/usr/bin/env bash
# certificates.sh [--host|--operator] FOLDER NAME ADDRESS…: makes FOLDER/NAME.crt and NAME.key, with which NAME
# authenticates to NATS and to the API. They are signed by the cluster's authority, FOLDER/ca.crt and ca.key, which
# is made first if it does not exist. ADDRESSes are the IP addresses and names at which NAME can be reached. Keep
# ca.key away from the hosts: whoever has it can impersonate any of them.
#   --operator: for a person or a script that gives orders to the API. It cannot be used by a server.
#     It has only the roles that 'godwit access set cert:NAME' gives it.
#   --host: for a machine, whether it runs containers, nats-server or the API. The API takes no orders from it.
# Without either, the certificate does not say its role, and the API refuses it if NAME is a node's name or "nats".
set -euo pipefail
unit="/OU=Godwit needs roles" usage=serverAuth,clientAuth
case ${1-} in
  --host) unit="/OU=Godwit host"; shift ;;
  --operator) unit="/OU=Godwit operator$unit" usage=clientAuth; shift ;;
esac
[ $# -ge 2 ] || { echo "usage: certificates.sh [--host|--operator] FOLDER NAME ADDRESS…" >&2; exit 2; }
folder=$1 name=$2; shift 2
[[ $name =~ ^[a-z0-9-]+$ && $name != ca ]] || { echo "certificates.sh: invalid name '$name': use a-z, 0-9 and - (and not 'ca')" >&2; exit 2; }
command -v openssl >/dev/null || { echo "certificates.sh: openssl is missing; install it first" >&2; exit 1; }
umask 077
mkdir -p "$folder"
work=$(mktemp -d "$folder/.new.XXXXXX")
trap 'rm -rf --one-file-system "$work"' EXIT
quietly() { "$@" >"$work/log" 2>&1 || { echo "certificates.sh: $(tail -n 1 "$work/log")" >&2; exit 1; }; }
if [ ! -e "$folder/ca.key" ]; then
  quietly openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 3650 -subj "/CN=Godwit authority" \
    -addext basicConstraints=critical,CA:TRUE -addext keyUsage=critical,keyCertSign,cRLSign -keyout "$work/ca.key" -out "$work/ca.crt"
  mv "$work/ca.crt" "$folder/ca.crt"; mv "$work/ca.key" "$folder/ca.key"
fi
names=DNS:$name
for address in "$@"; do
  if [[ $address =~ ^[0-9.]+$ || $address == *:* ]]; then names+=,IP:$address; else names+=,DNS:$address; fi
done
printf 'subjectAltName=%s\nextendedKeyUsage=%s\nkeyUsage=critical,digitalSignature\nbasicConstraints=critical,CA:FALSE\n' "$names" "$usage" >"$work/extensions"
quietly openssl req -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj "$unit/CN=$name" -keyout "$work/key" -out "$work/request"
quietly openssl x509 -req -in "$work/request" -CA "$folder/ca.crt" -CAkey "$folder/ca.key" -set_serial "0x$(openssl rand -hex 16)" -days 825 \
  -extfile "$work/extensions" -out "$work/crt"
mv "$work/key" "$folder/$name.key"
mv "$work/crt" "$folder/$name.crt"
chmod 644 "$folder/ca.crt" "$folder/$name.crt"
