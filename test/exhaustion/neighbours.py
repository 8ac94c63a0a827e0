"""Programs that run out of one thing each and keep trying, and a client that times a neighbour's answers."""

import itertools
import os
import socket
import sys
import time


def keep_trying(step):
    """Reports once, when the limit or a million is reached, and goes on."""
    has_reported = False
    for count in itertools.count():
        try:
            step(count)
            outcome = "still going" if count == 1_000_000 else None
        except OSError as error:
            outcome = error.strerror
        if outcome and not has_reported:
            has_reported = True
            print(f"[{count}: {outcome}]", flush=True)


def idle():
    print("[none]", flush=True)
    time.sleep(9999)


def forks():
    keep_trying(lambda _: os.fork())


def disk():
    file, block = os.open("/big", os.O_CREAT | os.O_WRONLY), os.urandom(1 << 20)
    keep_trying(lambda _: os.write(file, block))


def log():
    while True:
        print("[the oldest lines are dropped]", "x" * 50)


def inodes():
    keep_trying(lambda count: os.close(os.open(f"/tmp/{count}", os.O_CREAT)))


def sockets():
    """Opens 100,000 sockets, and goes on until its limit. A host may not allow one process that many."""
    for _ in range(20):
        held = [socket.socket() for _ in range(5000)]
        if os.fork() > 0:
            os.wait()
        held.clear()
    print("[100000: held]", flush=True)
    keep_trying(lambda _: held.append(socket.socket()))


def client(address):
    """Prints the median, the 99th percentile and the longest of the answer times, in milliseconds."""
    server, times = socket.create_connection((address, 6379)), []
    for _ in range(2000):
        began = time.perf_counter()
        server.sendall(b"INCR n\r\n")
        assert server.recv(99).startswith(b":")
        times.append((time.perf_counter() - began) * 1000)
        time.sleep(0.004)
    times.sort()
    print(*(f"{times[at]:.2f}" for at in (1000, 1980, -1)))


globals()[sys.argv[1]](*sys.argv[2:])
