/** Programs as Debian's packages install them, each with a client that would notice any effect of a move. */

export interface Program {
  readonly name: string;
  /** Shell script that sets up only what is necessary, and then becomes the server. */
  readonly start: string;
  /** Python code that defines `connect` and `transact` for client.py. */
  readonly client: string;
  /**
   * The client runs in the server's own container and moves with it, because the server cannot be reached
   * over the network.
   */
  readonly inside?: true;
  readonly memory?: string;
  /** Number of transactions before the first move and after each; 10 by default, fewer if each takes long. */
  readonly transactions?: number;
}

/** Sends requests on one HTTP connection, which must be kept. */
const http = (port: number, path = "/", expected = "status == 200"): string => `
import http.client
def connect():
    c = http.client.HTTPConnection(HOST, ${port}, timeout=30); c.connect(); return c
def transact(c, n):
    c.request("GET", "${path}"); r = c.getresponse(); body = r.read(); status = r.status
    return ${expected}`;

/** Uses one TCP connection to a server with a line-based protocol. */
const lines = (port: number, greeting: boolean, transact: string): string => `
import socket
def connect():
    f = socket.create_connection((HOST, ${port}), timeout=30).makefile("rwb")
    if ${greeting ? "True" : "False"}: f.readline()
    return f
def ask(f, text):
    f.write(text.encode() + b"\\r\\n"); f.flush(); return f.readline().decode().strip()
def transact(f, n): ${transact}`;

/** Queries the address of "localhost" on one TCP connection (RFC 1035, 4.2.2). */
const dns = (): string => `
import socket, struct
def connect(): return socket.create_connection((HOST, 53), timeout=30)
def transact(s, n):
    q = struct.pack(">HHHHHH", n & 65535, 256, 1, 0, 0, 0) + b"\\x09localhost\\0\\0\\1\\0\\1"
    s.sendall(struct.pack(">H", len(q)) + q)
    size = struct.unpack(">H", s.recv(2, socket.MSG_WAITALL))[0]; answer = s.recv(size, socket.MSG_WAITALL)
    return answer[:2] == q[:2] and answer.endswith(b"\\x7f\\0\\0\\1") or b"\\x7f\\0\\0\\1" in answer`;

/** Runs a program for each transaction. */
const command = (check: string): string => `
def connect(): return 1
def run(line, text=None):
    return subprocess.run(["sh", "-c", line], input=text, capture_output=True, text=True, timeout=60)
def transact(_, n): ${check}`;

const USER = `useradd -m -s /bin/bash joe && echo joe:secret | chpasswd`;

export const PROGRAMS: readonly Program[] = [
  {
    name: "apache2",
    start: "mkdir -p /run/apache2 /run/lock; . /etc/apache2/envvars; exec apache2 -DFOREGROUND",
    client: http(80),
  },
  {
    name: "beanstalkd",
    start: "exec beanstalkd -l 0.0.0.0 -p 11300 -u beanstalkd",
    client: lines(
      11_300,
      false,
      `
    id = ask(f, f"put 0 0 60 3\\r\\n{n % 900 + 100}").split()[1]
    got = ask(f, "reserve-with-timeout 5").split(); body = f.readline().strip()
    return got[1] == id and int(body) == n % 900 + 100 and ask(f, f"delete {id}") == "DELETED"`,
    ),
  },
  {
    name: "bind9",
    start: "mkdir -p /run/named; chown bind /run/named; exec named -f -u bind",
    client: dns(),
  },
  {
    name: "caddy (Go)",
    start: "exec caddy run --config /etc/caddy/Caddyfile",
    client: http(80),
    memory: "256m",
  },
  {
    name: "cron",
    start: `echo '* * * * * root date +\\%s >>/tmp/ticks' >/etc/cron.d/tick; date +%s >/tmp/ticks; exec cron -f`,
    inside: true,
    transactions: 1,
    client: command(`
    before = open("/tmp/ticks").read()
    for _ in range(70):
        time.sleep(1)
        if open("/tmp/ticks").read() != before: return True
    return False`),
  },
  {
    name: "D-Bus",
    start: "mkdir -p /run/dbus; exec dbus-daemon --system --nofork --nopidfile",
    inside: true,
    client: command(
      'return "org.freedesktop.DBus" in run("dbus-send --system --print-reply --dest=org.freedesktop.DBus / org.freedesktop.DBus.ListNames").stdout',
    ),
  },
  {
    name: "docker-registry (Go)",
    start: "exec docker-registry serve /etc/docker/registry/config.yml",
    client: http(
      5000,
      "/v2/",
      'status in (200, 401) and r.getheader("Docker-Distribution-Api-Version") is not None',
    ),
  },
  {
    name: "dovecot",
    start: `${USER}; mkdir -p /run/dovecot; exec dovecot -F`,
    client: `
import imaplib, ssl
def connect():
    c = imaplib.IMAP4(HOST, timeout=30); t = ssl.create_default_context(); t.check_hostname = False; t.verify_mode = ssl.CERT_NONE
    c.starttls(t); c.login("joe", "secret"); c.select("INBOX"); return c
def transact(c, n):
    return c.append("INBOX", None, None, b"Subject: %d\\r\\n\\r\\nx\\r\\n" % n)[0] == "OK" and c.noop()[0] == "OK"`,
  },
  {
    name: "etcd (Go)",
    start:
      "exec etcd --data-dir /var/lib/etcd/data --listen-client-urls http://0.0.0.0:2379 --advertise-client-urls http://127.0.0.1:2379",
    client: `
import http.client, base64
def connect(): c = http.client.HTTPConnection(HOST, 2379, timeout=30); c.connect(); return c
def post(c, path, body): c.request("POST", path, json.dumps(body)); return json.loads(c.getresponse().read())
def transact(c, n):
    key, value = (base64.b64encode(x).decode() for x in (b"k", b"%d" % n)); post(c, "/v3/kv/put", {"key": key, "value": value})
    return post(c, "/v3/kv/range", {"key": key})["kvs"][0]["value"] == value`,
  },
  {
    name: "haproxy",
    start: `printf 'frontend web\\n bind :80\\n http-request return status 200 content-type text/plain string fine\\n' >>/etc/haproxy/haproxy.cfg
mkdir -p /run/haproxy; exec haproxy -W -db -f /etc/haproxy/haproxy.cfg`,
    client: http(80),
  },
  {
    name: "Java with ZGC",
    start: 'echo "$PROGRAM" >/tmp/Server.java; exec java -XX:+UseZGC -Xmx128m /tmp/Server.java',
    client: http(8080),
    memory: "768m",
  },
  {
    name: "lighttpd",
    start: "mkdir -p /run; exec lighttpd -D -f /etc/lighttpd/lighttpd.conf",
    client: http(80),
  },
  {
    name: "MariaDB",
    start: `mkdir -p /run/mysqld; chown mysql /run/mysqld
printf '%s;\\n' "create database d" "create table d.t(n bigint primary key)" "create user joe identified by 'secret'" "grant all on d.* to joe" >/tmp/init.sql
exec mariadbd --user=mysql --bind-address=0.0.0.0 --init-file=/tmp/init.sql`,
    client: `
import pymysql
def connect(): return pymysql.connect(host=HOST, user="joe", password="secret", database="d", read_timeout=30, write_timeout=30)
def transact(c, n):
    with c.cursor() as q:
        q.execute("insert into t values (%s)", (n,)); c.commit(); q.execute("select max(n) from t"); return q.fetchone()[0] == n`,
    memory: "512m",
  },
  {
    name: "mosquitto",
    start: `printf 'listener 1883\\nallow_anonymous true\\n' >/etc/mosquitto/conf.d/open.conf
mkdir -p /run/mosquitto; chown mosquitto /run/mosquitto; exec mosquitto -c /etc/mosquitto/mosquitto.conf`,
    client: `
def connect():
    s = subprocess.Popen(["mosquitto_sub", "-h", HOST, "-t", "t", "-q", "1"], stdout=subprocess.PIPE, text=True); time.sleep(1); return s
def transact(s, n):
    subprocess.run(["mosquitto_pub", "-h", HOST, "-t", "t", "-q", "1", "-m", str(n)], check=True, timeout=60)
    return s.stdout.readline().strip() == str(n)`,
  },
  { name: "nginx", start: "exec nginx -g 'daemon off;'", client: http(80) },
  {
    name: "OpenSSH, with a session",
    start: `${USER}; mkdir -p /run/sshd; exec /usr/sbin/sshd -D`,
    client: `
def connect():
    open("/tmp/ask", "w").write("#!/bin/sh\\necho secret\\n"); os.chmod("/tmp/ask", 0o755)
    environment = {**os.environ, "SSH_ASKPASS": "/tmp/ask", "SSH_ASKPASS_REQUIRE": "force"}
    return subprocess.Popen(["ssh", "-tt", "-o", "StrictHostKeyChecking=no", "-o", "ConnectTimeout=30", "joe@" + HOST],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.DEVNULL, text=True, bufsize=1, env=environment)
def transact(s, n):
    s.stdin.write(f"echo $(({n} * 2)) is the answer >/dev/tty\\n")
    for line in s.stdout:
        if f"{n * 2} is the answer" in line: return True
    raise EOFError("the session has ended")`,
  },
  {
    name: "OpenLDAP",
    start:
      "mkdir -p /run/slapd; chown openldap /run/slapd; exec slapd -d 0 -h ldap:/// -u openldap -g openldap",
    client: command("return run(f\"ldapsearch -x -H ldap://{HOST} -b '' -s base\").returncode == 0"),
  },
  {
    name: "PHP-FPM",
    start: `mkdir -p /run/php; echo '<?php echo 6 * 7;' >/tmp/x.php; chmod 644 /tmp/x.php; exec /usr/sbin/php-fpm* -F`,
    inside: true,
    client: command(
      'return run("SCRIPT_FILENAME=/tmp/x.php REQUEST_METHOD=GET cgi-fcgi -bind -connect $(ls /run/php/php*-fpm.sock | head -n 1)").stdout.endswith("42")',
    ),
  },
  {
    name: "postfix",
    start: `${USER}; echo 127.0.0.1 localhost >/etc/hosts; exec postfix start-fg`,
    client: `
import smtplib
def connect(): return smtplib.SMTP(HOST, timeout=60)
def transact(s, n): s.sendmail("joe@localhost", ["joe@localhost"], f"Subject: {n}\\n\\nx"); return True`,
  },
  {
    name: "PostgreSQL",
    start: `version=$(ls /etc/postgresql); echo 'host all all all trust' >>/etc/postgresql/$version/main/pg_hba.conf
echo "listen_addresses = '*'" >>/etc/postgresql/$version/main/postgresql.conf; exec pg_ctlcluster --foreground $(ls /etc/postgresql) main start`,
    client: `
import psycopg2
def connect():
    c = psycopg2.connect(host=HOST, user="postgres"); c.cursor().execute("create table if not exists t(n bigint)"); return c
def transact(c, n):
    q = c.cursor(); q.execute("insert into t values (%s)", (n,)); c.commit(); q.execute("select max(n) from t"); return q.fetchone()[0] == n`,
    memory: "512m",
  },
  {
    name: "prometheus (Go)",
    start:
      "exec prometheus --config.file=/etc/prometheus/prometheus.yml --storage.tsdb.path=/var/lib/prometheus/metrics2",
    client: http(9090, "/api/v1/query?query=1", 'b"success" in body'),
    memory: "512m",
  },
  {
    name: "puma (Ruby)",
    start: `echo 'run ->(env) { [200, {}, ["fine"]] }' >/tmp/config.ru; exec puma -b tcp://0.0.0.0:9292 -w 2 /tmp/config.ru`,
    client: http(9292),
    memory: "256m",
  },
  {
    name: "rabbitmq (Erlang)",
    start: `echo 127.0.0.1 localhost >/etc/hosts; echo 'loopback_users = none' >/etc/rabbitmq/rabbitmq.conf
export RABBITMQ_NODENAME=rabbit@localhost; exec rabbitmq-server`,
    client: `
import pika
def connect():
    c = pika.BlockingConnection(pika.ConnectionParameters(HOST, heartbeat=0, blocked_connection_timeout=30)).channel()
    c.queue_declare("q"); c.confirm_delivery(); return c
def transact(c, n):
    c.basic_publish("", "q", str(n).encode()); return c.basic_get("q", auto_ack=True)[2] == str(n).encode()`,
    memory: "768m",
  },
  {
    name: "redis",
    start: "exec redis-server /etc/redis/redis.conf --daemonize no --bind 0.0.0.0 --protected-mode no",
    client: lines(
      6379,
      false,
      `
    value = int(ask(f, "INCR k")[1:]); right = value == last[0] + 1; last[0] = value
    return right
last = [0]`,
    ),
  },
  {
    name: "rsyslog",
    start: "exec rsyslogd -n",
    inside: true,
    client: command(
      'run(f"logger number-{n}-"); time.sleep(0.2); return f"number-{n}-" in run("tail -n 5 /var/log/syslog").stdout',
    ),
  },
  {
    name: "runit",
    start: `mkdir -p /etc/service/tick; printf '#!/bin/sh\\necho started >>/tmp/starts\\nexec sleep 100000\\n' >/etc/service/tick/run
chmod 755 /etc/service/tick/run; exec runsvdir /etc/service`,
    inside: true,
    client: command(
      'return open("/tmp/starts").read() == "started\\n" and run("sv status /etc/service/tick").stdout.startswith("run:")',
    ),
  },
  {
    name: "samba",
    start: "mkdir -p /run/samba; exec smbd --foreground --no-process-group </dev/null",
    client: command(
      'done = run(f"smbclient -N -L //{HOST}"); assert done.returncode == 0, done.stdout + done.stderr',
    ),
    memory: "256m",
  },
  {
    name: "squid",
    start: "exec squid --foreground",
    client: http(3128, "/", "status in (400, 403)"),
    memory: "512m",
  },
  {
    name: "starman (Perl)",
    start: `echo 'sub { [200, ["Content-Type", "text/plain"], ["fine"]] }' >/tmp/app.psgi; exec starman --host 0.0.0.0 --port 5000 --workers 2 /tmp/app.psgi`,
    client: http(5000),
  },
  {
    name: "tmux, with a shell",
    start: "tmux new-session -d -s s bash; while sleep 1; do :; done",
    inside: true,
    client: command(
      "run(f\"tmux send-keys -t s 'echo {n} >/dev/tty; echo {n} >/tmp/out' Enter\"); return run(f\"timeout 30 sh -c 'until grep -qsx {n} /tmp/out; do sleep 0.1; done'\").returncode == 0",
    ),
  },
  {
    name: "Tomcat",
    start: `export CATALINA_HOME=/usr/share/tomcat10 CATALINA_BASE=/var/lib/tomcat10 CATALINA_TMPDIR=/tmp JAVA_OPTS=-Djava.awt.headless=true
exec setpriv --reuid tomcat --regid tomcat --init-groups /usr/share/tomcat10/bin/catalina.sh run`,
    client: http(8080),
    memory: "768m",
  },
  {
    name: "unbound",
    start: "/usr/libexec/unbound-helper root_trust_anchor_update; exec unbound -d -p",
    inside: true,
    client: dns(),
  },
  {
    name: "vsftpd",
    start: `${USER}; mkdir -p /run/vsftpd/empty; exec vsftpd`,
    client: `
import ftplib
def connect(): f = ftplib.FTP(HOST, timeout=30); f.login("joe", "secret"); return f
def transact(f, n): return f.pwd() == "/home/joe"`,
  },
  {
    name: "webhook (Go with child processes)",
    start: `echo '[{"id": "t", "execute-command": "/bin/date", "include-command-output-in-response": true}]' >/tmp/hooks.json
exec webhook -hooks /tmp/hooks.json -port 9000`,
    client: http(9000, "/hooks/t", 'status == 200 and b":" in body'),
  },
];
