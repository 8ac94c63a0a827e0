"""Has so many threads, sibling processes and connections that a move takes them aside. Each of them differs from the others."""
import ctypes, fcntl, mmap, random, re, select, socket, struct, termios, threading
from harness import *

libc = ctypes.CDLL(None)
libc.mmap.restype = ctypes.c_void_p
PAGE, PAGES = 4096, 48
FIXED, NAME, DEATH_SIGNAL = 0x10, 15, 1


def text(path):
    with open(path) as file:
        return file.read()


def personalise(n):
    """Gives the calling thread settings of its own. Returns what has to stay alive for them."""
    libc.prctl(NAME, b"number %d" % n)
    libc.prctl(DEATH_SIGNAL, ctypes.c_ulong(signal.SIGWINCH * (n % 2)))
    libc.fesetround(0x400 * (n % 4))
    signal.pthread_sigmask(signal.SIG_SETMASK, [signal.SIGRTMIN + n % 20])
    stack = ctypes.create_string_buffer(16384 + n)
    assert libc.sigaltstack(struct.pack("PiN", ctypes.addressof(stack), 0, len(stack)), None) == 0
    # These two cannot come from the task that makes a crowd, so CRIU has to take this one.
    if n % 17 == 5:
        os.setpriority(os.PRIO_PROCESS, threading.get_native_id(), 3)
    if n % 17 == 6:
        signal.pthread_kill(threading.get_ident(), signal.SIGRTMIN + n % 20)
    return stack


def portrait_of_thread():
    lines = r"^(?:Name|Umask|NS\w+|PPid|[UG]id|Groups|Sig[PBIC]\w+|Cap\w+|NoNewPrivs|Seccomp):.*"
    stack, death, head, size = (ctypes.create_string_buffer(24) for _ in range(4))
    libc.sigaltstack(None, stack), libc.prctl(DEATH_SIGNAL + 1, death), libc.syscall(274, 0, head, size)
    return (re.findall(lines, text("/proc/thread-self/status"), re.M), stack.raw, death.raw, head.raw, libc.fegetround(),
            os.getpriority(os.PRIO_PROCESS, threading.get_native_id()))


def portrait_of_pages(addresses):
    """Returns the protection and the advice of the mapping at each address."""
    found = re.findall(r"^(\w+)-(\w+) (\S+).*\n(?:.*\n)*?VmFlags:(.*)", text("/proc/self/smaps"), re.M)
    pages = [(int(start, 16), int(end, 16), rights, re.findall("nh|hg|dd", flags)) for start, end, rights, flags in found]
    return {at: page[2:] for at in addresses for page in pages if page[0] <= at < page[1]}


@kind
def threads():
    going, wrong, addresses = True, [], []

    def live(n):
        stack = personalise(n)
        # This memory lies between the stacks. glibc keeps a thread's descriptor in the last page of its stack.
        own = libc.mmap(None, 4 * PAGE, 3, mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS, -1, ctypes.c_long(0))
        if n % 10 < 3:
            libc.madvise(ctypes.c_void_p(own), PAGE, [mmap.MADV_NOHUGEPAGE, mmap.MADV_HUGEPAGE, mmap.MADV_DONTDUMP][n % 10])
        addresses.extend([own, own + PAGE, threading.get_ident(), threading.get_ident() - (128 << 10)])
        first = portrait_of_thread()
        ready.release()
        while going:
            time.sleep(0.3)
        if portrait_of_thread() != first:
            wrong.append((first, portrait_of_thread()))

    ready = threading.Semaphore(0)
    threading.stack_size(128 << 10)
    started = [threading.Thread(target=live, args=(n,)) for n in range(150)]
    for thread in started:
        thread.start()
        ready.acquire()
    pages = portrait_of_pages(addresses)
    while (yield):
        pass
    assert (differing := [pair for pair in zip(pages.items(), portrait_of_pages(addresses).items()) if pair[0] != pair[1]]) == [], differing[:3]
    going = False
    for thread in started:
        thread.join()
    assert wrong == [], wrong[:1]


def change_memory(arena, chance, path):
    """Returns the pages that can be read afterwards."""
    readable = set(range(PAGES))
    for page in chance.sample(range(PAGES), 16):
        at, how = ctypes.c_void_p(arena + page * PAGE), chance.randrange(8)
        if how < 2:
            ctypes.memset(at, chance.randrange(3), PAGE - how)
        elif how == 2:
            libc.madvise(at, PAGE, mmap.MADV_DONTNEED)
        elif how == 3:
            libc.madvise(at, PAGE, mmap.MADV_DONTDUMP)
        elif how == 4:
            ctypes.memset(at, 9, 100)
            libc.mprotect(at, PAGE, mmap.PROT_READ)
        elif how == 5:
            libc.mmap(at, PAGE, 0, mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS | FIXED, -1, ctypes.c_long(0))
            readable.remove(page)
        else:
            file = os.open(path, os.O_RDWR)
            libc.mmap(at, PAGE, 3, (mmap.MAP_PRIVATE if how == 6 else mmap.MAP_SHARED) | FIXED, file, ctypes.c_long(page * PAGE))
            os.close(file)
            ctypes.memset(at, 7, 10 * (how == 6) * chance.randrange(2))
    return readable


def portrait_of_process(arena, readable):
    pages = {}
    mapping = r"^(\w+)-(\w+) (\S+) (\w+) \S+ \d+ *(.*)\n(?:.*\n)*?VmFlags:(.*)"
    for start, end, rights, offset, path, flags in re.findall(mapping, text("/proc/self/smaps"), re.M):
        for at in range(max(int(start, 16), arena), min(int(end, 16), arena + PAGES * PAGE), PAGE):
            content = (at - arena) // PAGE in readable and hash(ctypes.string_at(at, PAGE))
            pages[at] = (rights, path, path and int(offset, 16) + at - int(start, 16), "dc" in flags, "dd" in flags, content)
    files = {}
    for number in range(3, 64):
        if os.path.lexists(f"/proc/self/fd/{number}"):
            about = re.findall(r"^(?:pos|flags):.*|tfd:.*data: *\w+", text(f"/proc/self/fdinfo/{number}"), re.M)
            files[number] = (re.sub(r"\[\d+\]", "", os.readlink(f"/proc/self/fd/{number}")), sorted(about))
    return pages, files, portrait_of_thread(), signal.getitimer(signal.ITIMER_REAL)[1], os.getcwd()


def live_as_sibling(n, arena, inherited, address):
    chance = random.Random(n)
    stack = personalise(n)
    readable = change_memory(arena, chance, "/data/mapped")
    if n == 7:
        libc.madvise(ctypes.c_void_p(arena), PAGE, mmap.MADV_DONTFORK)
    # The middle one is among these. It would be a bad model, because its forks could not get the file back.
    if n % 9 == 6:
        os.close(inherited)
    if n % 4 < 2:
        (os.setsid if n % 4 else os.setpgrp)()
    if n % 5 == 0:
        signal.setitimer(signal.ITIMER_REAL, 9000, 1000 + n)
    own = os.open("/data/mapped", chance.choice([os.O_RDONLY, os.O_RDWR | os.O_APPEND]))
    os.lseek(own, n, os.SEEK_SET)
    os.set_inheritable(own, n % 2 == 0)
    waiting, connection = select.epoll(), socket.create_connection(address)
    waiting.register(connection, select.EPOLLIN)
    first = portrait_of_process(arena, readable)
    connection.sendall(b".")
    while waiting.poll() and (asked := connection.recv(1)) == b".":
        connection.sendall(asked)
    last = portrait_of_process(arena, readable)
    connection.sendall(b"ok" if last == first else repr([pair for pair in zip(first, last) if pair[0] != pair[1]]).encode())


@kind
def siblings():
    write("/data/mapped", "".join(chr(65 + page) * PAGE for page in range(PAGES)))
    arena = libc.mmap(None, PAGES * PAGE, 3, mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS, -1, ctypes.c_long(0))
    for page in range(0, PAGES, 2):
        ctypes.memset(arena + page * PAGE, page, PAGE)
    listener, inherited = socket.create_server(("127.0.0.1", 0), backlog=64), os.open("/data/mapped", os.O_RDONLY)
    children = []
    for n in range(30):
        if (pid := os.fork()) == 0:
            try:
                live_as_sibling(n, arena, inherited, listener.getsockname())
            finally:
                os._exit(n)
        children.append(pid)
    connections = [listener.accept()[0] for _ in children]
    # This zombie keeps the id of a sibling in use, as that of its group.
    if os.fork() == 0:
        os.setpgid(0, children[4])
        os._exit(0)
    going = True
    while going:
        assert all(connection.recv(1) == b"." for connection in connections)
        going = yield
        for connection in connections:
            connection.sendall(b"." if going else b"!")
    assert (answers := {connection.recv(9000) for connection in connections}) == {b"ok"}, answers
    assert [os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1]) for pid in children] == list(range(30))


OPTIONS = [(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1), (socket.SOL_SOCKET, socket.SO_SNDBUF, 30000),
           (socket.SOL_SOCKET, socket.SO_RCVBUF, 50000), (socket.SOL_SOCKET, socket.SO_REUSEADDR, 1),
           (socket.SOL_TCP, socket.TCP_NODELAY, 1), (socket.SOL_TCP, socket.TCP_KEEPIDLE, 77),
           (socket.SOL_TCP, socket.TCP_USER_TIMEOUT, 99000), (socket.SOL_IP, socket.IP_TOS, 16)]


@kind
def connections():
    def portrait(end):
        # The kernel tunes the size of a buffer that was not set.
        options = [end.getsockopt(*option[:2]) for option in OPTIONS if option[2] < 30000 or option in chosen[end]]
        return end.getsockname(), end.getpeername(), fcntl.fcntl(end, fcntl.F_GETFL), end.get_inheritable(), options

    chance, chosen, pairs = random.Random(1), {}, []
    listeners = [socket.create_server(("127.0.0.1", 0)), socket.create_server(("::1", 0), family=socket.AF_INET6)]
    for n in range(200):
        listener = listeners[n % 2]
        pairs.append((socket.create_connection(listener.getsockname()[:2]), listener.accept()[0]))
        for end in pairs[-1]:
            chosen[end] = chance.sample(OPTIONS, n % 4)
            for option in chosen[end]:
                end.setsockopt(*option)
            end.set_inheritable(n % 3 == 0)
    # Some have full queues, whose ends the other side has no room for.
    queued = [chance.randbytes(1 << 20 if n % 50 == 3 else n) for n in range(200)]
    for n, (near, _) in enumerate(pairs):
        near.setblocking(False)
        queued[n] = queued[n][: near.send(queued[n])]
    first = [portrait(end) for end in chosen]
    room = {far: far.getsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF) for _, far in pairs}
    while (yield):
        near, far = chance.choice(pairs)
        far.sendall(b"back")
        assert wait_for(near) == b"back"
    assert (differing := [pair for pair in zip(first, map(portrait, chosen)) if pair[0] != pair[1]]) == [], differing[:2]
    # An end that does not read must go on holding its peer back.
    unread = {far: struct.unpack("i", fcntl.ioctl(far, termios.FIONREAD, bytes(4)))[0] for far in room}
    assert (flooded := [(unread[far], room[far]) for far in room if unread[far] > 2 * room[far]]) == [], flooded
    for sent, (near, far) in zip(queued, pairs):
        near.close()
        assert far.makefile("rb").read() == sent


def wait_for(end):
    waiting = select.poll()
    waiting.register(end, select.POLLIN)
    waiting.poll()
    return end.recv(100)
