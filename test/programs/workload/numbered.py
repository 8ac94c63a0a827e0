"""Sends numbered bytes both ways on many connections: numbered.py [ADDRESS COUNT].

Without an address it is the server. The client keeps so many connections open, and replaces a tenth of them all the time. It
ends when /finish exists, and writes into /result how it went. A wrong byte or a broken connection ends either side.
"""
import json, os, random, resource, select, socket, sys, time

resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
# The period is a prime, so that a lost or repeated segment shows.
PERIOD, MOST = 65521, 3000
NUMBERS = random.Random(0).randbytes(PERIOD) * 2
waiting, open_ones = select.epoll(), {}
result = {"bytes": 0, "closed": 0}


class Connection:
    def __init__(self, end, port, is_short=False):
        self.end, self.start, self.is_short = end, port, is_short
        self.sent = self.received = 0
        self.is_closing = False
        open_ones[end.fileno()] = self
        waiting.register(end, select.EPOLLIN)

    def numbers(self, at, count):
        return NUMBERS[(self.start + at) % PERIOD :][:count]

    def send(self, count):
        self.end.sendall(self.numbers(self.sent, count))
        self.sent += count

    def receive(self):
        data = self.end.recv(PERIOD)
        assert data == self.numbers(self.received, len(data)), f"wrong bytes from {self.received} on"
        self.received += len(data)
        result["bytes"] += len(data)
        if not data:
            assert self.received == self.sent, f"closed after {self.received} of {self.sent} bytes"
            del open_ones[self.end.fileno()]
            self.end.close()
            result["closed"] += 1
        return len(data)


def serve():
    listener = socket.create_server(("0.0.0.0", 7000), backlog=2048)
    waiting.register(listener, select.EPOLLIN)
    while True:
        for descriptor, _ in waiting.poll():
            if descriptor == listener.fileno():
                end, (_, port) = listener.accept()
                Connection(end, port)
            elif count := (connection := open_ones[descriptor]).receive():
                connection.send(count)


def ask(address, count):
    def connect(is_short):
        end = socket.create_connection((address, 7000))
        Connection(end, end.getsockname()[1], is_short)

    for n in range(count):
        connect(n % 10 == 0)
    open("/ready", "w").close()
    while open_ones:
        is_last = os.path.exists("/finish")
        for connection in random.sample(list(open_ones.values()), min(20, len(open_ones))):
            if connection.is_closing or connection.sent - connection.received > 10 * MOST:
                continue
            connection.send(random.randrange(1, MOST))
            if is_last or (connection.is_short and random.random() < 0.3):
                connection.end.shutdown(socket.SHUT_WR)
                connection.is_closing = True
        time.sleep(0.01)
        for descriptor, _ in waiting.poll(0):
            if open_ones[descriptor].receive() == 0 and not is_last:
                connect(True)


if len(sys.argv) == 1:
    serve()
try:
    ask(sys.argv[1], int(sys.argv[2]))
except Exception as error:
    result["error"] = repr(error)
with open("/result", "w") as file:
    json.dump(result, file)
time.sleep(1e6)
