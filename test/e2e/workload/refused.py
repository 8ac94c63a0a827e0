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


def queue_with_a_message():
    queue = libc.mq_open(b"/jobs", os.O_CREAT | os.O_RDWR, 0o600, None)
    assert libc.mq_send(queue, b"job", 3, 0) == 0
    return queue


def first_message(queue):
    message = ctypes.create_string_buffer(8192)
    return message.value if libc.mq_receive(queue, message, 8192, None) > 0 else None


@kind
def removed_queue():
    """A POSIX message queue that is open and has no name any more."""
    queue = queue_with_a_message()
    libc.mq_unlink(b"/jobs")
    while (yield):
        pass
    assert first_message(queue) == b"job"


@kind
def datagram_senders():
    """An unread datagram whose sender waits for an answer at its address."""
    server, client = (socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) for _ in range(2))
    server.bind("/data/server")
    client.bind("/data/client")
    client.sendto(b"question", "/data/server")
    while (yield):
        pass
    assert server.recvfrom(10) == (b"question", "/data/client")


@kind
def empty_datagram():
    """An unread empty datagram, behind which CRIU finds no other."""
    sender, reader = socket.socketpair(type=socket.SOCK_DGRAM)
    sender.send(b"")
    sender.send(b"behind")
    while (yield):
        pass
    assert [reader.recv(10), reader.recv(10)] == [b"", b"behind"]


@kind
def aio_poll():
    """A request of native AIO that waits for a pipe."""
    context, (silent, other_end) = ctypes.c_ulong(), os.pipe()
    request = ctypes.create_string_buffer(struct.pack("QIIHhIQ", 7, 0, 0, 5, 0, silent, 1), 64)
    assert libc.syscall(206, 8, ctypes.byref(context)) == 0
    assert libc.syscall(209, context, 1, ctypes.byref(ctypes.pointer(request))) == 1
    while (yield):
        pass
    os.write(other_end, b"x")
    event = ctypes.create_string_buffer(32)
    assert libc.syscall(208, context, 1, 1, event, None) == 1 and event[0] == b"\x07"


@kind
def cut_segment():
    """A System V segment whose second page of three is unmapped."""
    libc.shmat.restype = ctypes.c_void_p
    start = libc.shmat(libc.shmget(0, 3 * 4096, 0o600), None, 0)
    ctypes.memset(start, 1, 3 * 4096)
    assert libc.munmap(ctypes.c_void_p(start + 4096), 4096) == 0
    while (yield):
        assert ctypes.string_at(start + 2 * 4096, 1) == b"\x01"
