"""Serves a few redis commands, with many of something else: crowded.py MEGABYTES_EACH KIND COUNT.

The first process answers; it gets its memory from the client. Further processes hold as much, and sleep. Threads sleep
too. Files are small, and closed. Connections are made by the client, and pairs have both ends here. Epoll watches those
of the kind "watched".
"""

import os
import resource
import select
import socket
import sys
import threading
import time

megabytes, kind, count = int(sys.argv[1]), sys.argv[2], int(sys.argv[3])
resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
threading.stack_size(64 << 10)
inner, pairs = socket.create_server(("127.0.0.1", 0)) if kind in ("pairs", "watched") else None, []
for number in range(1, count):
    if inner:
        pairs.append((socket.create_connection(inner.getsockname()), inner.accept()))
    if kind == "processes" and os.fork() == 0:
        memory = [os.urandom(1 << 20) for _ in range(megabytes)]
        while True:
            time.sleep(3600)
    if kind == "threads":
        threading.Thread(target=time.sleep, args=(86400,), daemon=True).start()
    if kind == "files":
        os.makedirs(f"/files/{number // 100}", exist_ok=True)
        with open(f"/files/{number // 100}/{number}", "w") as file:
            file.write(str(number))

values = {}


def answer(words):
    verb = words[0].upper()
    if verb == b"SET":
        values[words[1]] = bytes(words[2])
        return b"+OK\r\n"
    if verb == b"INCR":
        values[words[1]] = count = int(values.get(words[1], 0)) + 1
        return b":%d\r\n" % count
    if verb == b"INFO":
        return b"$11\r\nloading:0\r\n\r\n"
    return b"+OK\r\n"


class Client:
    def __init__(self, connection):
        self.connection, self.received = connection, b""

    def words(self):
        """One command (*N, then N times $BYTES and so many bytes), or None as long as it is not complete."""
        end = self.received.find(b"\r\n")
        if end < 0:
            return None
        words, at = [], end + 2
        for _ in range(int(self.received[1:end])):
            end = self.received.find(b"\r\n", at)
            if end < 0:
                return None
            size, at = int(self.received[at + 1 : end]), end + 2
            if len(self.received) < at + size + 2:
                return None
            words.append(self.received[at : at + size])
            at += size + 2
        self.received = self.received[at:]
        return words


listener = socket.create_server(("0.0.0.0", 6379), backlog=1024)
clients = {}
waiting = select.epoll()
waiting.register(listener, select.EPOLLIN)
for _, (accepted, _) in pairs if kind == "watched" else []:
    waiting.register(accepted, select.EPOLLIN)
while True:
    for descriptor, _ in waiting.poll():
        if descriptor == listener.fileno():
            connection = listener.accept()[0]
            connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            clients[connection.fileno()] = Client(connection)
            waiting.register(connection, select.EPOLLIN)
            continue
        client = clients[descriptor]
        data = client.connection.recv(1 << 20)
        if not data:
            clients.pop(descriptor).connection.close()
            continue
        client.received += data
        while (words := client.words()) is not None:
            client.connection.sendall(answer(words))
