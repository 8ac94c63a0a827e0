"""Prints the milliseconds that four kinds of work take, as JSON."""
import json, os, socket, time

listener = socket.create_server(("127.0.0.1", 0))
near = socket.create_connection(listener.getsockname())
far, _ = listener.accept()


def cpu():
    sum(n * n % 7 for n in range(1_500_000))


def memory():
    for _ in range(3):
        b"x" * (64 << 20)


def calls():
    for _ in range(700_000):
        os.getppid()


def loopback():
    for _ in range(10_000):
        near.send(b"?")
        far.send(far.recv(1))
        near.recv(1)


def timed(work):
    begun = time.perf_counter()
    work()
    return (time.perf_counter() - begun) * 1000


print(json.dumps({"CPU": timed(cpu), "memory": timed(memory), "system calls": timed(calls), "loopback": timed(loopback)}))
