"""These workloads cannot move. Each move must be refused, and the workload must keep running."""
import ctypes, socket, struct
from harness import *

libc = ctypes.CDLL(None, use_errno=True)


def state(pid):
    return open(f"/proc/{pid}/stat").read().rsplit(")", 1)[1].split()[0]


@kind
def stopped():
    """Keeps a process stopped with SIGSTOP, as Ctrl-Z in a shell would."""
    pid = os.fork()
    if pid == 0:
        while True:
            time.sleep(0.01)
    os.kill(pid, signal.SIGSTOP)
    assert os.WIFSTOPPED(os.waitpid(pid, os.WUNTRACED)[1])
    while (yield):
        assert state(pid) == "T", state(pid)
    os.kill(pid, signal.SIGCONT)
    while state(pid) == "T":
        time.sleep(0.01)
    os.kill(pid, signal.SIGTERM)
    assert os.waitpid(pid, 0)[1] == 15


@kind
def inotify_once():
    """A watch that ends with its first event."""
    descriptor = libc.inotify_init1(0o4000)
    watch = libc.inotify_add_watch(descriptor, b"/data", ctypes.c_uint(0x100 | 0x80000000))  # IN_CREATE, IN_ONESHOT
    while (yield):
        pass
    open("/data/new", "w").close()
    events = os.read(descriptor, 4096)
    assert struct.unpack_from("iI", events) == (watch, 0x100), events
    open("/data/newer", "w").close()
    try:
        raise AssertionError(os.read(descriptor, 4096))
    except BlockingIOError:
        pass


@kind
def eventfd_semaphore():
    semaphore = libc.eventfd(1_000_000, 0o4001)
    while (yield):
        assert struct.unpack("Q", os.read(semaphore, 8))[0] == 1


@kind
def not_accepted():
    """A client that is connected and that nobody has accepted yet."""
    listener = socket.create_server(("127.0.0.1", 7010))
    client = socket.create_connection(("127.0.0.1", 7010))
    client.sendall(b"waiting")
    while (yield):
        pass
    assert listener.accept()[0].recv(10) == b"waiting"


@kind
def packet_pipe():
    """A pipe in which each write stays a packet of its own."""
    read, write_end = os.pipe2(os.O_DIRECT)
    while (yield):
        os.write(write_end, b"one")
        os.write(write_end, b"two")
        assert os.read(read, 100) == b"one" and os.read(read, 100) == b"two"
