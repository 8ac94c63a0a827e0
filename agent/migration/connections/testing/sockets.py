"""Runs each line of its input, and prints the value as JSON. The functions are what tests do with sockets."""
import json, os, random, socket, struct, sys, tempfile

held = {}


def content(size):
    return random.Random(size).randbytes(size)


def listen(port, backlog=64, room=0):
    held[port] = socket.create_server(("", port), family=socket.AF_INET6, dualstack_ipv6=True, backlog=backlog)
    if room:
        held[port].setsockopt(socket.SOL_SOCKET, 33, room)  # SO_RCVBUFFORCE


def connect(name, address, port, own_port, room=0):
    held[name] = one = socket.socket(socket.AF_INET6 if ":" in address else socket.AF_INET)
    if room:
        one.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, room)
    one.bind(("", own_port))
    one.settimeout(20)
    one.connect((address, port))


def accept(name, port):
    held[port].settimeout(20)
    held[name], peer = held[port].accept()
    held[name].settimeout(20)
    return peer[1]


def write(name, size):
    held[name].setsockopt(socket.SOL_SOCKET, 32, 4 * size)  # SO_SNDBUFFORCE
    held[name].sendall(content(size))


def send_file(name, size):
    held[name].setsockopt(socket.SOL_SOCKET, 32, 4 * size)
    with tempfile.TemporaryFile() as file:
        file.write(content(size))
        file.seek(0)
        held[name].sendfile(file)


def end(name):
    held[name].shutdown(socket.SHUT_WR)


def close(name):
    held.pop(name).close()


def reset(name):
    held[name].setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    close(name)


def read_all(name):
    got, ending = b"", "end"
    try:
        while more := held[name].recv(1 << 20):
            got += more
    except OSError as error:
        ending = type(error).__name__
    return f"{len(got)} {'right' if got == content(len(got)) else 'WRONG'} bytes, {ending}"


for line in sys.stdin:
    print(json.dumps(eval(line)), flush=True)
