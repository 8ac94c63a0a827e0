"""Has anonymous shared memory, and does with it what a line on port 7000 says. Then it checks every page.

Right after a wake the end of the memory is still missing, so that is where each deed happens.
"""
import ctypes, mmap, os, socket, traceback

PAGE, PAGES = 4096, int(os.environ.get("MEBIBYTES", 96)) * 256
SIZE = PAGE * PAGES
MADV_DONTNEED, MADV_REMOVE, MADV_DONTFORK, MADV_DOFORK, MREMAP_MAYMOVE, MREMAP_FIXED = 4, 9, 10, 11, 1, 2
libc = ctypes.CDLL(None, use_errno=True)
libc.syscall.restype = ctypes.c_long
NUMBERS = dict(mmap=9, mprotect=10, munmap=11, mremap=25, madvise=28)


def call(name, *arguments):
    result = libc.syscall(NUMBERS[name], *map(ctypes.c_long, arguments))
    assert result != -1, f"{name}: errno {ctypes.get_errno()}"
    return result


def new_mapping(flags):
    return call("mmap", 0, SIZE, mmap.PROT_READ | mmap.PROT_WRITE, flags | mmap.MAP_ANONYMOUS, -1, 0)


base = new_mapping(mmap.MAP_SHARED)
# Each page repeats one number. Those with 0 are holes.
numbers = [0 if page % 97 == 5 else page + 1 for page in range(PAGES)]
content = lambda page: numbers[page].to_bytes(4, "little") * (PAGE // 4)


def write(page):
    ctypes.memmove(base + page * PAGE, content(page), PAGE)


def check(at, pages=range(PAGES - 1, -1, -1)):
    for page in pages:
        assert ctypes.string_at(at + page * PAGE, PAGE) == content(page), f"page {page} is wrong"


def in_child(work):
    """Returns a function that waits for the child."""
    pid = os.fork()
    if pid == 0:
        try:
            work()
            os._exit(0)
        except BaseException:
            traceback.print_exc()
            os._exit(1)

    def wait():
        assert os.waitpid(pid, 0)[1] == 0, "a child has failed"

    return wait


LAST = range(PAGES - 300, PAGES - 100)
last = lambda: (base + LAST.start * PAGE, len(LAST) * PAGE)


def read():
    for wait in [in_child(lambda: check(base)) for _ in range(3)]:
        wait()


def overwrite():
    for page in LAST:
        numbers[page] += PAGES
    in_child(lambda: [write(page) for page in LAST])()


def pipe():
    """The kernel touches the page first."""
    out, into = os.pipe()
    assert libc.write(into, ctypes.c_void_p(base + (PAGES - 1) * PAGE), PAGE) == PAGE
    assert os.read(out, PAGE) == content(PAGES - 1)
    os.close(out), os.close(into)


def protect():
    call("mprotect", *last(), mmap.PROT_READ)
    check(base)
    call("mprotect", *last(), mmap.PROT_READ | mmap.PROT_WRITE)


def forget():
    call("madvise", *last(), MADV_DONTNEED)


def remove():
    in_child(lambda: call("madvise", *last(), MADV_REMOVE))()
    numbers[LAST.start : LAST.stop] = [0] * len(LAST)


def move():
    global base
    base = call("mremap", base, SIZE, SIZE, MREMAP_MAYMOVE | MREMAP_FIXED, new_mapping(mmap.MAP_PRIVATE))


def duplicate():
    in_child(lambda: check(call("mremap", base, 0, SIZE, MREMAP_MAYMOVE)))()


def regrow():
    """Growing in place makes no event."""
    call("munmap", base + SIZE // 2, SIZE // 2)
    call("mremap", base, SIZE // 2, SIZE, 0)


def unmap():
    in_child(lambda: call("munmap", base, SIZE))()


def withhold():
    call("madvise", base, SIZE, MADV_DONTFORK)
    wait = in_child(lambda: libc.usleep(100_000))
    call("madvise", base, SIZE, MADV_DOFORK)
    wait()


def incr():
    """This and the next two stand in for the commands of redis that the fault matrix uses."""
    global requests
    requests += 1
    return requests


requests = 0
getdel = lambda: requests
debug = read

for page in range(PAGES):
    if numbers[page]:
        write(page)
# A second process has the memory from the beginning.
in_child(libc.pause)
server = socket.create_server(("", 7000))
while True:
    connection = server.accept()[0]
    try:
        answer = globals()[connection.recv(99).decode().split()[0]]() or "ok"
        # Reading fills the holes, so they are made again.
        check(base)
        for page in range(5, PAGES, 97):
            if not numbers[page]:
                call("madvise", base + page * PAGE, PAGE, MADV_REMOVE)
    except BaseException:
        answer = traceback.format_exc().replace("\n", " ")
    connection.sendall(f"{answer}\n".encode())
    connection.close()
