"""Measures one thing inside a container, and prints a number: limits.py WHAT [PEER]."""
import mmap, os, socket, sys, threading, time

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
    return fill(200) / (time.monotonic() - began)


def commit():
    """Overwrites a block and syncs it, as a database does with its log."""
    file, block = os.open("/log", os.O_WRONLY | os.O_CREAT), os.urandom(8192)
    return 1000 / rate(lambda: os.pwrite(file, block, 0) and os.fdatasync(file) or 1)


def cpu_time():
    """Spins on the first CPU, and returns the seconds that it gets of it in a second."""
    def step():
        began = time.process_time()
        sum(range(10_000))
        return time.process_time() - began

    cpus = os.sched_getaffinity(0)
    os.sched_setaffinity(0, {0})
    got = rate(step)
    os.sched_setaffinity(0, cpus)
    return got


CONTESTS = {b"c": cpu_time, b"d": lambda: direct(os.preadv, 65536)}


def share(order):
    """Does the same work as the peer at the same time, and returns its own part in percent."""
    link = peer(order)
    own = CONTESTS[order]()
    return 100 * own / (own + float(link.recv(99)))


def tasks():
    """Counts the container's tasks when no more threads can be started."""
    try:
        for _ in range(100):
            threading.Thread(target=time.sleep, args=[999], daemon=True).start()
    except RuntimeError:
        pass
    return sum(len(os.listdir(f"/proc/{pid}/task")) for pid in os.listdir("/proc") if pid.isdigit())


def memory():
    """Lets a child fill memory, and counts the MiB that it reports before it is killed."""
    reader, writer = os.pipe()
    if os.fork() == 0:
        held = []
        for _ in range(300):
            held.append(b"x" * MIB)
            os.write(writer, b".")
        os._exit(0)
    os.wait()
    return len(os.read(reader, 999))


def receive(link):
    return rate(lambda: len(link.recv(MIB))) / MIB


def send(link):
    try:
        while True:
            link.sendall(bytes(MIB))
    except OSError:
        pass


def serve():
    """Sends, receives or competes as each client asks, and tells the next one the rate that it has received."""
    server, measured = socket.create_server(("", 7000)), 0
    while True:
        with server.accept()[0] as link:
            order = link.recv(1)
            if order == b"s":
                send(link)
            elif order == b"r":
                measured = receive(link)
            elif order in CONTESTS:
                link.sendall(b"%f" % CONTESTS[order]())
            else:
                link.sendall(b"%f" % measured)


def peer(order):
    link = socket.create_connection((sys.argv[2], 7000))
    link.sendall(order)
    return link


print({
    "serve": serve,
    "fill": lambda: fill(500),
    "read": lambda: direct(os.preadv, 65536) / MIB,
    "write": lambda: direct(os.pwritev, 65536) / MIB,
    "reads": lambda: direct(os.preadv, 4096) / 4096,
    "writes": lambda: direct(os.pwritev, 4096) / 4096,
    "in": lambda: receive(peer(b"s")),
    "out": lambda: send(peer(b"r")) or float(peer(b"?").recv(99)),
    "throughput": throughput,
    "commit": commit,
    "cpu_time": cpu_time,
    "cpu_share": lambda: share(b"c"),
    "disk_share": lambda: share(b"d"),
    "cpus": lambda: len(os.sched_getaffinity(0)),
    "tasks": tasks,
    "memory": memory,
}[sys.argv[1]]())
