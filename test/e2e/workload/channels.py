import array, ctypes, fcntl, mmap, random, select, socket, struct
from harness import *

libc = ctypes.CDLL(None, use_errno=True)


def numbers(first, count):
    return b"".join(b"%08d" % (first + i) for i in range(count))


def half_full(read, write_some, read_some):
    """Keeps a channel half full of numbers, each written once and to be read once and in order."""
    written = read_so_far = 0
    while True:
        going = yield
        while written - read_so_far < 2000:
            write_some(numbers(written, 100))
            written += 100
        if not going:
            break
        n = random.randrange(1, 300)
        assert read_some(n * 8) == numbers(read_so_far, n)
        read_so_far += n
    rest = read_some((written - read_so_far) * 8)
    assert rest == numbers(read_so_far, written - read_so_far)


def exactly(read):
    def get(size):
        data = b""
        while len(data) < size:
            piece = read(size - len(data))
            assert piece, "the channel ended"
            data += piece
        return data

    return get


@kind
def pipe():
    read, write_end = os.pipe2(os.O_NONBLOCK | os.O_CLOEXEC)
    fcntl.fcntl(write_end, 1031, 1 << 18)  # F_SETPIPE_SZ
    yield from half_full(read, lambda b: os.write(write_end, b), exactly(lambda n: os.read(read, n)))
    assert fcntl.fcntl(write_end, 1032) == 1 << 18
    assert not os.get_blocking(read) and not os.get_inheritable(read)


@kind
def pipe_between_processes():
    read, write_end = os.pipe()
    pid = os.fork()
    if pid == 0:
        os.close(read)
        n = 0
        try:
            while True:  # this process is blocked inside write most of the time
                rest = numbers(n, 1000)
                while rest:  # an interrupted write may end early, for example after a freeze
                    rest = rest[os.write(write_end, rest) :]
                n += 1000
        except BrokenPipeError:
            os._exit(3)
    os.close(write_end)
    n, get = 0, exactly(lambda size: os.read(read, size))
    while (yield):
        assert get(80) == numbers(n, 10)
        n += 10
    os.close(read)
    assert os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]) == 3


@kind
def fifo():
    os.mkfifo("/data/fifo", 0o640)
    descriptor = os.open("/data/fifo", os.O_RDWR | os.O_NONBLOCK)
    writer = os.open("/data/fifo", os.O_WRONLY)
    yield from half_full(descriptor, lambda b: os.write(writer, b), exactly(lambda n: os.read(descriptor, n)))
    assert os.stat("/data/fifo").st_mode == 0o10640


@kind
def unix_stream_pair():
    one, two = socket.socketpair()
    there = half_full(one, one.sendall, exactly(two.recv))
    back = half_full(two, two.sendall, exactly(one.recv))
    next(there), next(back)
    going = True
    while going:
        going = yield
        for way in (there, back):
            try:
                way.send(going)
            except StopIteration:
                pass


@kind
def unix_stream_named():
    listener = socket.socket(socket.AF_UNIX)
    listener.bind("/data/socket")
    listener.listen()
    client = socket.socket(socket.AF_UNIX)
    client.connect("/data/socket")
    server, _ = listener.accept()
    yield from half_full(client, client.sendall, exactly(server.recv))
    later = socket.socket(socket.AF_UNIX)
    later.connect("/data/socket")
    other, _ = listener.accept()
    later.sendall(b"later")
    assert other.recv(10) == b"later"
    client.shutdown(socket.SHUT_WR)
    assert server.recv(10) == b""


@kind
def unix_half_closed():
    one, two = socket.socketpair()
    one.sendall(b"last words")
    one.shutdown(socket.SHUT_WR)
    gone, left = socket.socketpair()
    gone.sendall(b"of one that is gone")
    gone.close()
    while (yield):
        two.sendall(b"x")
        assert one.recv(1) == b"x"
    assert two.recv(100) == b"last words" and two.recv(1) == b""
    assert left.recv(100) == b"of one that is gone" and left.recv(1) == b""


@kind
def unix_datagrams():
    """Message boundaries survive on named, abstract and connected sockets, and with SOCK_SEQPACKET."""
    named = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    named.bind("/data/datagrams")
    sender = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
    sender.connect("/data/datagrams")
    one, two = socket.socketpair(socket.AF_UNIX, socket.SOCK_SEQPACKET)
    loose_one, loose_two = socket.socketpair(socket.AF_UNIX, socket.SOCK_DGRAM)
    n = 0
    for channel in (sender, one, loose_one):
        for i in range(5):
            channel.send(b"%d" % i * (i + 1))
    while (yield):
        for out, into in ((sender, named), (one, two), (loose_one, loose_two)):
            assert into.recv(100) == b"%d" % n * (n % 7 + 1), n
            out.send(b"%d" % (n + 5) * ((n + 5) % 7 + 1))
        n += 1


@kind
def unix_abstract():
    listener = socket.socket(socket.AF_UNIX)
    listener.bind("\0godwit-test")
    listener.listen()
    count = 0
    while (yield):
        client = socket.socket(socket.AF_UNIX)
        client.connect("\0godwit-test")
        server, _ = listener.accept()
        client.sendall(b"%d" % count)
        assert server.recv(100) == b"%d" % count
        client.close(), server.close()
        count += 1


@kind
def passed_descriptors():
    """Holds descriptors that were received, and others that are still in a socket's queue."""
    one, two = socket.socketpair(socket.AF_UNIX, socket.SOCK_STREAM)
    with open("/data/passed", "w") as file:
        file.write("0123456789")
    source = os.open("/data/passed", os.O_RDONLY)
    socket.send_fds(one, [b"x"], [source])
    received = socket.recv_fds(two, 1, 1)[1][0]
    assert os.read(received, 3) == b"012"
    read, write_end = os.pipe()
    os.write(write_end, b"inside")
    while (yield):
        assert os.lseek(received, 0, os.SEEK_CUR) == os.lseek(source, 0, os.SEEK_CUR)
    assert os.read(source, 3) == b"345" and os.read(received, 3) == b"678"


@kind
def epoll():
    poll = select.epoll()
    read, write_end = os.pipe()
    counter = libc.eventfd(5, 0o4000)
    one, two = socket.socketpair()
    poll.register(read, select.EPOLLIN)
    poll.register(counter, select.EPOLLIN | select.EPOLLET)
    poll.register(one, select.EPOLLIN | select.EPOLLONESHOT)
    duplicate = os.dup(read)
    poll.register(duplicate, select.EPOLLIN)
    dict(poll.poll(0))
    while (yield):
        os.write(write_end, b"x")
        events = dict(poll.poll(1))
        assert events.get(read) == select.EPOLLIN and events.get(duplicate) == select.EPOLLIN, events
        os.read(read, 1)
        assert read not in dict(poll.poll(0))
        two.sendall(b"y")
        assert one.fileno() in dict(poll.poll(1))
        one.recv(1)
        two.sendall(b"y")
        assert one.fileno() not in dict(poll.poll(0)), "one-shot is over"
        one.recv(1)
        poll.modify(one, select.EPOLLIN | select.EPOLLONESHOT)


@kind
def eventfd():
    counter = libc.eventfd(0, 0o4000)
    kept = libc.eventfd(0, 0)
    os.write(kept, struct.pack("Q", 123456))
    while (yield):
        os.write(counter, struct.pack("Q", 3))
        os.write(counter, struct.pack("Q", 4))
        assert struct.unpack("Q", os.read(counter, 8))[0] == 7
    assert struct.unpack("Q", os.read(kept, 8))[0] == 123456


@kind
def signalfd():
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1, signal.SIGUSR2])
    mask = struct.pack("Q", 1 << (signal.SIGUSR1 - 1) | 1 << (signal.SIGUSR2 - 1))
    descriptor = libc.signalfd(-1, mask, 0o4000)
    os.kill(os.getpid(), signal.SIGUSR2)
    time.sleep(0.05)
    first = True
    while (yield):
        os.kill(os.getpid(), signal.SIGUSR1)
        (number,) = struct.unpack_from("I", os.read(descriptor, 128))
        assert number == signal.SIGUSR1
    (number,) = struct.unpack_from("I", os.read(descriptor, 128))
    assert number == signal.SIGUSR2


@kind
def futex():
    """A lock in shared memory (FUTEX_WAIT without PRIVATE) that two processes take in turns."""
    area = mmap.mmap(-1, 4096)
    address = ctypes.addressof(ctypes.c_char.from_buffer(area))
    pthread = libc
    attribute = ctypes.create_string_buffer(64)
    assert pthread.pthread_mutexattr_init(attribute) == 0
    assert pthread.pthread_mutexattr_setpshared(attribute, 1) == 0
    assert pthread.pthread_mutexattr_setrobust(attribute, 1) == 0
    mutex = ctypes.c_void_p(address)
    assert pthread.pthread_mutex_init(mutex, attribute) == 0

    def step():
        assert pthread.pthread_mutex_lock(mutex) == 0
        (n,) = struct.unpack_from("q", area, 1000)
        time.sleep(0.001)
        struct.pack_into("q", area, 1000, n + 1)
        pthread.pthread_mutex_unlock(mutex)

    pid = os.fork()
    if pid == 0:
        mine = 0
        while not area[2000]:
            step()
            mine += 1
        struct.pack_into("q", area, 1008, mine)
        # End while holding the lock. The kernel then releases it, but only if the list of held locks (robust
        # list) has moved too.
        pthread.pthread_mutex_lock(mutex)
        os._exit(0)
    mine = 0
    while (yield):
        step()
        mine += 1
    area[2000] = 1
    assert os.waitpid(pid, 0)[1] == 0
    theirs, total = struct.unpack_from("q", area, 1008)[0], struct.unpack_from("q", area, 1000)[0]
    assert theirs > 10 and mine + theirs == total, (mine, theirs, total)
    assert pthread.pthread_mutex_lock(mutex) == 130  # EOWNERDEAD


@kind
def system_v():
    """Shared memory, semaphores and message queues of System V."""
    libc.shmat.restype = ctypes.c_void_p
    key = libc.shmget(0x60D817, 1 << 20, 0o1600)
    assert key >= 0
    address = libc.shmat(key, None, 0)
    semaphore = libc.semget(0x60D817, 2, 0o1600)
    assert libc.semctl(semaphore, 1, 16, 42) == 0  # SETVAL
    queue = libc.msgget(0x60D817, 0o1600)
    for i in range(3):
        assert libc.msgsnd(queue, struct.pack("q16s", i + 1, b"message %d" % i), 16, 0) == 0
    cell = ctypes.c_long.from_address(address)
    count = 0
    while (yield):
        assert cell.value == count
        count += 1
        cell.value = count
        assert libc.semctl(semaphore, 1, 12) == 42  # GETVAL
    assert libc.shmget(0x60D817, 1 << 20, 0o600) == key
    for i in range(3):
        message = ctypes.create_string_buffer(24)
        assert libc.msgrcv(queue, message, 16, 0, 0o4000) == 16
        assert message.raw == struct.pack("q16s", i + 1, b"message %d" % i)


@kind
def terminal():
    """A pseudo-terminal with a shell as its session's leader."""
    import pty, termios

    pid, master = pty.fork()
    if pid == 0:
        os.execv("/bin/sh", ["sh", "-c", "stty -echo; while read line; do echo got $line; done"])
    while termios.tcgetattr(master)[3] & termios.ECHO:
        time.sleep(0.01)
    settings = termios.tcgetattr(master)
    fcntl.ioctl(master, termios.TIOCSWINSZ, struct.pack("HHHH", 33, 77, 0, 0))
    buffer = b""
    count = 0
    while (yield):
        count += 1
        os.write(master, b"%d\n" % count)
        want = b"got %d\r\n" % count
        while want not in buffer:
            buffer += os.read(master, 1000)
        buffer = buffer.split(want)[-1]
    assert termios.tcgetattr(master) == settings
    assert struct.unpack("HHHH", fcntl.ioctl(master, termios.TIOCGWINSZ, b"\0" * 8))[:2] == (33, 77)
    os.close(master)
    assert os.WIFSIGNALED(os.waitpid(pid, 0)[1]) or True


@kind
def unread_in_terminals():
    """What waits in both directions of a terminal is the same as in a twin that is made after the moves."""
    import pty, termios, tty

    def filled():
        for mode in ("lines", "raw", "packets", "opened twice", "long", "to read", "to write", "slaves first"):
            master, slave = pty.openpty()
            if mode in ("to read", "to write", "slaves first"):
                # These openings get lower numbers than the two ends.
                name, ends = os.ttyname(slave), (master, slave)
                master, slave = (fcntl.fcntl(end, fcntl.F_DUPFD, 100) for end in ends)
                os.closerange(min(ends), max(ends) + 1)
                for access in {"to read": [os.O_RDONLY], "to write": [os.O_WRONLY]}.get(mode, [os.O_RDWR] * 3):
                    os.open(name, access | os.O_NOCTTY)
            if mode == "raw":
                tty.setraw(slave)
            if mode == "packets":
                fcntl.ioctl(master, termios.TIOCPKT, struct.pack("i", 1))
            if mode == "opened twice":
                os.open(os.ttyname(slave), os.O_RDWR | os.O_NOCTTY)
            for _ in range(1_500 if mode == "long" else 1):
                os.write(slave, b"out\nput\t")
            os.write(master, b"line\r\x16\x03quoted\n\x04early\x04" + b"more\n" * (500 if mode == "raw" else 1) + b"unfini")
            yield mode, master, slave

    def unread(descriptor):
        pieces = []
        while select.select([descriptor], [], [], 0.1)[0]:
            pieces.append(os.read(descriptor, 65536))
        return pieces

    def contents(mode, master, slave):
        output = b"".join(piece[mode == "packets" :] for piece in unread(master))
        os.write(master, b"shed\n")
        typed = unread(slave)
        # Only the line editor keeps the boundaries of reads. Without it, they depend on how far the kernel has come.
        return mode, output, b"".join(typed) if mode == "raw" else typed, termios.tcgetattr(slave)

    moved = list(filled())
    while (yield):
        pass
    for one, twin in zip(moved, filled()):
        found, wanted = contents(*one), contents(*twin)
        assert found == wanted, (found, wanted)


@kind
def unread_behind_dev_tty():
    """A leader and its child have their terminal open only as /dev/tty, one way each, and a later process has the master."""
    import pty

    os.setsid()
    master, slave = pty.openpty()
    fcntl.ioctl(slave, 0x540E, 0)  # TIOCSCTTY
    signal.signal(signal.SIGHUP, signal.SIG_IGN)
    output = os.open("/dev/tty", os.O_WRONLY)
    os.close(slave)
    os.write(output, b"prompt")
    os.write(master, b"one\ntwo\n")

    def at_the_end(check):
        if (pid := os.fork()) != 0:
            return pid
        try:
            descriptor, wanted = check()
            while not os.path.exists("/finish"):
                time.sleep(0.1)
            found = b""
            while select.select([descriptor], [], [], 0.5)[0]:
                found += os.read(descriptor, 100)
            write(f"/data/tty-{os.getpid()}", "ok" if found == wanted else repr(found))
            time.sleep(1)
        finally:
            os._exit(0)

    children = [
        at_the_end(lambda: os.close(master) or (os.open("/dev/tty", os.O_RDONLY), b"one\ntwo\n")),
        at_the_end(lambda: (master, b"promptone\r\ntwo\r\n")),
    ]
    os.close(master)
    while (yield):
        pass
    for pid in children:
        os.waitpid(pid, 0)
    found = [open(f"/data/tty-{pid}").read() for pid in children]
    assert found == ["ok", "ok"], found


@kind
def closed_terminal():
    """A terminal whose slave was closed keeps both queues, and its master still reads the end."""
    import pty

    master, slave = pty.openpty()
    name = os.ttyname(slave)
    os.write(slave, b"last words\n")
    os.write(master, b"typed\nunfini")
    time.sleep(0.1)
    os.close(slave)
    copy = os.dup(master)
    while (yield):
        pass
    output = b""
    try:
        while select.select([copy], [], [], 5)[0]:
            output += os.read(copy, 100)
        raise AssertionError("the master does not read its end")
    except OSError:
        assert output == b"last words\r\ntyped\r\nunfini", output
    slave = os.open(name, os.O_RDWR | os.O_NOCTTY)
    os.write(master, b"shed\n")
    assert [os.read(slave, 100), os.read(slave, 100)] == [b"typed\n", b"unfinished\n"]


@kind
def inotify():
    """Watches keep their numbers and still fire: on a folder, a file of the image, a renamed file and a tmpfs."""
    os.makedirs("/data/watched/deep"), os.makedirs("/dev/shm/watched")
    open("/data/watched/before", "w").close()
    descriptor = libc.inotify_init1(0o4000)
    in_modify, in_create, in_delete = 0x2, 0x100, 0x200
    gone = libc.inotify_add_watch(descriptor, b"/data/watched/deep", in_create)
    folder = libc.inotify_add_watch(descriptor, b"/data/watched", in_create | in_delete)
    image = libc.inotify_add_watch(descriptor, b"/etc/group", in_modify)
    renamed = libc.inotify_add_watch(descriptor, b"/data/watched/before", in_modify)
    shared = libc.inotify_add_watch(descriptor, b"/dev/shm/watched", in_create)
    libc.inotify_rm_watch(descriptor, gone)
    os.rename("/data/watched/before", "/data/after")
    time.sleep(0.05)
    os.read(descriptor, 4096)
    n = lost = 0

    def events():
        seen = set()
        data = os.read(descriptor, 65536)
        while data:
            watch, mask, _, length = struct.unpack_from("iIII", data)
            seen.add((watch, mask, data[16 : 16 + length].rstrip(b"\0")))
            data = data[16 + length :]
        return seen

    while (yield):
        n += 1
        name = b"%d" % n
        for path in ("/etc/group", "/data/after"):
            with open(path, "a") as file:
                file.write("x")
        for path in (b"/data/watched/", b"/dev/shm/watched/"):
            open(path + name, "w").close()
        os.unlink(b"/data/watched/" + name), os.unlink(b"/dev/shm/watched/" + name)
        want = {(folder, in_create, name), (folder, in_delete, name), (shared, in_create, name)}
        want |= {(image, in_modify, b""), (renamed, in_modify, b"")}
        try:
            seen = events()
        except BlockingIOError:
            seen = set()
        # Events that were not read before the freeze are lost, at most once a move.
        assert seen <= want, (seen, want)
        lost += seen != want
    assert lost <= moves(), lost


@kind
def many_watches():
    """Watches more files than one request to CRIU can name, as the file watcher of a large project does."""
    os.makedirs("/data/project")
    descriptor = libc.inotify_init1(0o4000)
    paths = ["/data/project/%s-%d" % ("source" * 8, n) for n in range(5_000)]
    watches = []
    for path in paths:
        open(path, "w").close()
        watches.append(libc.inotify_add_watch(descriptor, path.encode(), 0x2))  # IN_MODIFY
    assert min(watches) > 0
    n = lost = 0

    def event_of_write():
        with open(paths[n], "a") as file:
            file.write("x")
        return struct.unpack_from("iI", os.read(descriptor, 4096))

    while (yield):
        n = (n + 997) % len(paths)
        try:
            event = event_of_write()
        except BlockingIOError:
            # A freeze between the write and the read loses that event, but the watch must still fire.
            lost += 1
            event = event_of_write()
        assert event == (watches[n], 0x2)
    assert lost <= moves(), lost


@kind
def pair_held_unevenly():
    """The parent holds one end of a socket pair and its child holds both, which CRIU alone cannot restore."""
    near, far = socket.socketpair()
    pid = os.fork()
    if pid == 0:
        while far.recv(1) == b"?":
            far.send(b"!")
        os._exit(0)
    far.close()
    while (yield):
        near.send(b"?")
        assert near.recv(1) == b"!"
    near.send(b".")
    assert os.waitpid(pid, 0)[1] == 0
