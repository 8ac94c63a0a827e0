#!/bin/bash
# Uses each service of the server at $1 until /finish exists. ssh and MariaDB keep one connection throughout.
# /sent/SERVICE gets the number of each request, and /answered/SERVICE that of each answer.
mkdir /sent /answered
requests() { # SERVICE FORMAT
  for ((n = 1; ; n += 1)); do
    [ ! -e /finish ] || return 0
    echo $n >>"/sent/$1"
    echo "${2//NUMBER/$n}"
    sleep 2
  done
}
{ requests ssh 'echo "typed:"NUMBER'; echo exit; } |
  ssh -tt -i /key -o StrictHostKeyChecking=no -o LogLevel=error "alice@$1" | grep --line-buffered -oP 'typed:\K\d+' >/answered/ssh &
requests mariadb 'insert into orders values (NUMBER); select count(*) from orders;' |
  mariadb -h "$1" -u alice -psecret --skip-reconnect --unbuffered -N shop >/answered/mariadb &
requests php "http://$1/echo.php?n=NUMBER" | xargs -n 1 curl -sS --max-time 60 >/answered/php &
requests mail NUMBER | while read -r n; do
  printf 'Subject: %s\r\n\r\n' "$n" | curl -sS --max-time 60 "smtp://$1" --mail-from root@localhost --mail-rcpt alice@localhost -T - && echo "$n"
done >/answered/mail &
wait
touch /done
