#!/bin/bash
# Opens the services of a fresh Debian server to the clients in guest-clients.sh. $1 is their public ssh key.
set -euo pipefail
useradd --create-home --shell /bin/bash alice
install -d -o alice ~alice/.ssh
echo "$1" >~alice/.ssh/authorized_keys
echo 'alice ALL=(ALL) NOPASSWD: ALL' >/etc/sudoers.d/alice
echo '* * * * * date >>cron.log' | su alice -c 'crontab -'

printf '[mysqld]\nbind-address=0.0.0.0\nskip-name-resolve\n' >/etc/mysql/mariadb.conf.d/99-test.cnf
mariadb -e "create database shop; create table shop.orders (n int primary key);
  create user alice identified by 'secret'; grant all on shop.* to alice"
echo '<?php echo $_GET["n"], "\n";' >/var/www/html/echo.php
echo 'server { listen 80; root /var/www/html;
  location ~ \.php$ { include snippets/fastcgi-php.conf; fastcgi_pass unix:/run/php/php-fpm.sock; } }' >/etc/nginx/sites-available/default
postconf -e inet_interfaces=all mydestination=localhost smtpd_peername_lookup=no
systemctl restart mariadb nginx postfix

# The installation of this package lasts until /finish exists.
mkdir -p /tmp/slow/DEBIAN
printf 'Package: slow\nVersion: 1\nArchitecture: all\nMaintainer: root\nDescription: waits\n' >/tmp/slow/DEBIAN/control
printf '#!/bin/sh\ntouch /installing\nuntil [ -e /finish ]; do sleep 1; done\n' >/tmp/slow/DEBIAN/postinst
chmod +x /tmp/slow/DEBIAN/postinst
dpkg-deb --build /tmp/slow /tmp/slow.deb
systemd-run --unit install --remain-after-exit apt-get install -y /tmp/slow.deb
until [ -e /installing ]; do sleep 1; done
