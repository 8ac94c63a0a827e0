"""Measures one thing inside a container, and prints a number: limits.py WHAT [PEER]."""
import mmap, os, socket, sys, time

MIB = 1 << 20
SECONDS = 3


def rate(step):
    """Returns what `step` does in a second. The first half second fills buffers, so it does not count."""
    for seconds in (0.5, SECONDS):
        began, done = time.monotonic(), 0
        while time.monotonic() - began < seconds:
            done += step()
    return done / (time.monotonic() - began)


def direct(call, size):
    file, block = os.open("/file", os.O_RDWR | os.O_CREAT | os.O_DIRECT), mmap.mmap(-1, size)
    block.write(os.urandom(size))
    os.pwritev(file, [block], 0)
    return rate(lambda: call(file, [block], 0))


def fill(most):
    file, block, written = os.open("/fill", os.O_WRONLY | os.O_CREAT), os.urandom(MIB), 0
    try:
        while written < most * MIB:
            written += os.write(file, block)
    except OSError:
        pass
    os.fsync(file)
    os.unlink("/fill")
    return written / MIB


def throughput():
    began = time.monotonic()
    return fill(500) / (time.monotonic() - began)


def commit():
    """Overwrites a block and syncs it, as a database does with its log."""
    file, block = os.open("/log", os.O_WRONLY | os.O_CREAT), os.urandom(8192)
    return 1000 / rate(lambda: os.pwrite(file, block, 0) and os.fdatasync(file) or 1)


def receive(link):
    return rate(lambda: len(link.recv(MIB))) / MIB


def send(link):
    try:
        while True:
            link.sendall(bytes(MIB))
    except OSError:
        pass


def serve():
    """Sends or receives as each client asks, and tells the next one the rate that it has received."""
    server, measured = socket.create_server(("", 7000)), 0
    while True:
        with server.accept()[0] as link:
            order = link.recv(1)
            if order == b"s":
                send(link)
            elif order == b"r":
                measured = receive(link)
            else:
                link.sendall(b"%f" % measured)


def peer(order):
    link = socket.create_connection((sys.argv[2], 7000))
    link.sendall(order)
    return link


print({
    "serve": serve,
    "fill": lambda: fill(2000),
    "read": lambda: direct(os.preadv, 65536) / MIB,
    "write": lambda: direct(os.pwritev, 65536) / MIB,
    "reads": lambda: direct(os.preadv, 4096) / 4096,
    "writes": lambda: direct(os.pwritev, 4096) / 4096,
    "in": lambda: receive(peer(b"s")),
    "out": lambda: send(peer(b"r")) or float(peer(b"?").recv(99)),
    "throughput": throughput,
    "commit": commit,
}[sys.argv[1]]())
