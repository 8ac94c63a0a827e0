"""Keeps notes in PostgreSQL, and counts requests in redis.

It speaks both protocols itself, so that Python's own image is enough to run it.
"""

import base64, functools, hashlib, hmac, json, secrets, signal, socket, struct, threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer

VERSION = 1
PASSWORD = open("/run/secrets/db-password", "rb").read().rstrip(b"\n")
salted = functools.cache(lambda salt, rounds: hashlib.pbkdf2_hmac("sha256", PASSWORD, salt, rounds))


class Postgres:
    def __init__(self):
        self.stream = socket.create_connection(("db", 5432)).makefile("rwb")
        self.send(b"", b"\0\3\0\0user\0postgres\0\0")
        self.until(b"R")
        first = b"n=,r=" + secrets.token_hex().encode()
        self.send(b"p", b"SCRAM-SHA-256\0" + struct.pack("!i", len(first) + 3) + b"n,," + first)
        challenge = self.until(b"R")[b"R"][4:]
        nonce, salt, rounds = (part[2:] for part in challenge.split(b","))
        key = hmac.digest(salted(base64.b64decode(salt), int(rounds)), b"Client Key", "sha256")
        last = b"c=biws,r=" + nonce
        signature = hmac.digest(hashlib.sha256(key).digest(), b",".join([first, challenge, last]), "sha256")
        self.send(b"p", last + b",p=" + base64.b64encode(bytes(a ^ b for a, b in zip(key, signature))))
        self.until(b"Z")

    def send(self, kind, body):
        self.stream.write(kind + struct.pack("!i", len(body) + 4) + body)
        self.stream.flush()

    def until(self, wanted):
        """Reads up to a message of the wanted kind, and returns the last one of each kind."""
        messages = {}
        while wanted not in messages:
            kind, length = struct.unpack("!ci", self.stream.read(5))
            messages[kind] = self.stream.read(length - 4)
            if kind == b"E":
                raise RuntimeError(messages[kind])
        return messages

    def number(self, sql):
        self.send(b"Q", sql.encode() + b"\0")
        return int(self.until(b"Z")[b"D"][6:])


database, lock = None, threading.Lock()


def query(sql):
    global database
    with lock:
        try:
            database = database or Postgres()
            return database.number(sql)
        except Exception:
            database = None
            raise


def count_request():
    with socket.create_connection(("cache", 6379)) as redis:
        redis.sendall(b"INCR requests\r\n")
        return int(redis.makefile("rb").readline()[1:])


class Notes(BaseHTTPRequestHandler):
    def do_GET(self):
        self.answer({} if self.path == "/health" else {"notes": query("select count(*) from notes")})

    def do_POST(self):
        body = self.rfile.read(int(self.headers.get("content-length", 0))).hex()
        note = query(f"insert into notes (body) values (convert_from('\\x{body}', 'utf8')) returning id")
        self.answer({"note": note, "requests": count_request()})

    def answer(self, fields):
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"version": VERSION, **fields}).encode() + b"\n")

    def log_request(self, *_):
        pass


# At the stop signal, the server finishes the requests that it has accepted.
with ThreadingHTTPServer(("", 8080), Notes) as server:
    server.daemon_threads = False
    signal.signal(signal.SIGTERM, lambda *_: threading.Thread(target=server.shutdown).start())
    server.serve_forever()
