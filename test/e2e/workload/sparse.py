"""Uses single pages of large mappings. Where huge pages are always on, a restore could make 2 MiB of each."""
import ctypes, mmap, threading
from harness import *

libc = ctypes.CDLL(None)
HUGE, SET_THP_DISABLE, GET_THP_DISABLE = 2 << 20, 41, 42


def prctl(option, value=0):
    return libc.prctl(option, *map(ctypes.c_ulong, (value, 0, 0, 0)))


def anonymous_bytes():
    with open("/proc/self/status") as status:
        return next(int(line.split()[1]) << 10 for line in status if line.startswith("RssAnon:"))


def scatter(pages, advice=mmap.MADV_NORMAL):
    """Writes small pages that lie far apart, as a program gets them when the host is short of huge ones."""
    before = prctl(GET_THP_DISABLE)
    memory = mmap.mmap(-1, pages * HUGE, mmap.MAP_PRIVATE)
    memory.madvise(advice)
    prctl(SET_THP_DISABLE, 1)
    memory[::HUGE] = b"x" * pages
    prctl(SET_THP_DISABLE, before)
    return memory


@kind
def stacks():
    threading.stack_size(8 << 20)
    for _ in range(100):
        threading.Thread(target=threading.Event().wait, daemon=True).start()
    # A row of stacks is restored with the flags of its lowest mapping.
    below = scatter(2)
    while (yield):
        pass
    assert (below[0], prctl(GET_THP_DISABLE)) == (ord("x"), 0)


@kind
def advised():
    memory = scatter(40, mmap.MADV_NOHUGEPAGE)
    # What is only read is the kernel's page of zeros, small or huge, and costs nothing.
    unwritten = mmap.mmap(-1, 32 * HUGE, mmap.MAP_PRIVATE)
    unwritten.madvise(mmap.MADV_NOHUGEPAGE, 0, 16 * HUGE)
    # A mapping without any written page is left out of the dump as a whole.
    unwritten[1] = unwritten[-1] = 1
    assert not any(unwritten[::4096])
    before = anonymous_bytes()
    while (yield):
        pass
    # This makes the pager fill in whatever it has for these pages.
    assert not any(unwritten[::4096])
    assert anonymous_bytes() < before + 8 * HUGE, (before, anonymous_bytes())
    assert (memory[::HUGE], prctl(GET_THP_DISABLE)) == (b"x" * 40, 0)


@kind
def scattered_siblings():
    (ready, tell), children = os.pipe(), []
    signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
    for n in range(10):
        if (pid := os.fork()) == 0:
            prctl(SET_THP_DISABLE, n < 3)
            memory = scatter(4 + n)
            os.write(tell, b".")
            signal.sigwait([signal.SIGUSR1])
            os._exit(set(memory[::HUGE]) != {ord("x")} or prctl(GET_THP_DISABLE) != (n < 3))
        children.append(pid)
        os.read(ready, 1)
    while (yield):
        pass
    for pid in children:
        os.kill(pid, signal.SIGUSR1)
    assert [os.waitpid(pid, 0)[1] for pid in children] == [0] * 10
