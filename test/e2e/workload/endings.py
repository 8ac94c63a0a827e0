"""A server that answers and closes at once, and clients that tell how their connection has ended.

endings.py serve [PORT]
    Answers a line with a number by that many bytes, "call HOST PORT" by connecting there, and any other line
    by one byte, without closing.
endings.py ask HOST PORT LINE [BYTES_PER_SECOND]
    Prints "asked", and then the bytes that it has got and "end" or "reset". At a rate of 0 it reads nothing.
    After the line "half" it closes its own direction.
endings.py listen PORT
    Takes one connection, and prints the same for it.
"""

import select
import signal
import socket
import sys
import threading
import time


def answer(link):
    line = link.recv(99).strip()
    if line.isdigit():
        link.sendall(bytes(int(line)))
    elif line.startswith(b"call "):
        _, host, port = line.split()
        with socket.create_connection((host.decode(), int(port))) as other:
            other.recv(1)
    else:
        link.sendall(b".")
        threading.Event().wait()
    link.close()


def serve(port="7000"):
    signal.signal(signal.SIGTERM, lambda *_: sys.exit())
    listener = socket.create_server(("", int(port)), family=socket.AF_INET6, dualstack_ipv6=True)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 1 << 20)
    print("ready", flush=True)
    while True:
        threading.Thread(target=answer, args=[listener.accept()[0]], daemon=True).start()


def report(link, rate=None):
    got = 0
    if rate == 0:
        errors = select.poll()
        errors.register(link, select.POLLERR)
        errors.poll()
    try:
        while data := link.recv(4096):
            got += len(data)
            time.sleep(len(data) / rate if rate else 0)
        print(got, "end")
    except ConnectionResetError:
        print(got, "reset")


def ask(host, port, line, rate=None):
    link = socket.socket(socket.AF_INET6 if ":" in host else socket.AF_INET)
    link.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 8192)
    link.connect((host, int(port)))
    link.sendall(line.encode() + b"\n")
    if line == "half":
        link.shutdown(socket.SHUT_WR)
    if not line.startswith("call "):
        link.recv(1, socket.MSG_PEEK)
    print("asked", flush=True)
    report(link, rate and int(rate))


def listen(port):
    listener = socket.create_server(("", int(port)))
    print("asked", flush=True)
    report(listener.accept()[0])


{"serve": serve, "ask": ask, "listen": listen}[sys.argv[1]](*sys.argv[2:])
