"""distance.py serve | distance.py ADDRESS. The client prints a line for each exchange: its kind and its seconds."""
import os, socket, sys, threading, time

PORT, PIECE = 7000, bytes(1000)


def each(work, *arguments):
    threading.Thread(target=work, args=arguments, daemon=True).start()


def answer(end):
    with end:
        end.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while word := end.recv(1):
            end.sendall(word)
            while word == b"s":
                end.sendall(PIECE)
                time.sleep(0.01)
            while word == b"d":
                end.sendall(PIECE * 50)


def timed(kind, work):
    began = time.time()
    result = work()
    os.write(1, f"{kind}\t{time.time() - began}\n".encode())
    return result


def connect(room=0):
    end = socket.socket()
    if room:
        end.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, room)
    end.connect((sys.argv[1], PORT))
    return end


def ask(end):
    end.send(b"x")
    assert end.recv(1) == b"x"


def keep_asking():
    end = connect()
    while True:
        timed("a request", lambda: ask(end))


def keep_connecting():
    while True:
        with timed("a connect", connect) as end:
            timed("the first request", lambda: ask(end))


def keep_reading(kind, word):
    end = connect(100_000)
    end.send(word)
    while True:
        assert timed(kind, lambda: end.recv(1 << 20))


if sys.argv[1] == "serve":
    listener = socket.create_server(("", PORT))
    while True:
        each(answer, listener.accept()[0])
each(keep_reading, "the next bytes of a stream", b"s")
each(keep_reading, "the next bytes of a download", b"d")
for _ in range(10):
    each(keep_asking)
    each(keep_connecting)
    time.sleep(0.033)
sys.stdin.read()
