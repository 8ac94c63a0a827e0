"""Makes a restore in which one process needs the /proc folder of another, while that one is not root.

The first process holds descriptors that are restored as a user: "sockets" by Godwit, "owners" by CRIU itself. Its child
has another mount namespace and maps files of both, so it looks up the first process's root again and again.
"""
import ctypes, fcntl, mmap, os, socket, sys, time

COUNT, CLONE_NEWNS = 400, 0x20000


def new_file(name):
    descriptor = os.open(f"/tmp/{name}", os.O_RDWR | os.O_CREAT)
    os.ftruncate(descriptor, mmap.PAGESIZE)
    return descriptor


if os.fork() == 0:
    outer = new_file("outer")
    assert ctypes.CDLL(None).unshare(CLONE_NEWNS) == 0
    held = [mmap.mmap(one, 0) for one in [outer, new_file("inner")] * COUNT]
    new_file("mapped")
else:
    os.seteuid(1000)
    if sys.argv[1] == "sockets":
        held = [socket.socketpair() for _ in range(COUNT)]
    else:
        held = [os.open("/etc/passwd", os.O_RDONLY) for _ in range(2 * COUNT)]
        for one in held:
            fcntl.fcntl(one, fcntl.F_SETOWN, os.getpid())
    os.seteuid(0)
    new_file("opened")
time.sleep(9999)
