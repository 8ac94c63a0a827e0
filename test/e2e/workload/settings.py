"""Checks the settings that processes make for themselves, and the terminals of their sessions."""
import ctypes, fcntl, os, pty, select, signal, struct, termios, threading
from harness import *

libc = ctypes.CDLL(None, use_errno=True)
IOPRIO_SET, IOPRIO_GET = 251, 252


@kind
def scheduling():
    """Threads that are bound to CPUs, and have I/O priorities and timer slacks of their own."""
    cpus = sorted(os.sched_getaffinity(0))
    stop, states = threading.Event(), {}

    def look():
        me = threading.get_native_id()
        return (os.sched_getaffinity(me), libc.syscall(IOPRIO_GET, 1, 0), libc.prctl(30, 0, 0, 0, 0),
                os.getpriority(os.PRIO_PROCESS, me), os.sched_getscheduler(me))  # fmt: skip

    def run(index):
        me = threading.get_native_id()
        if index > 0:  # the first thread keeps its original settings
            os.sched_setaffinity(me, {cpus[index % len(cpus)]})
            assert libc.syscall(IOPRIO_SET, 1, 0, (2 + index % 2) << 13 | index) == 0
            assert libc.prctl(29, 10_000 + index, 0, 0, 0) == 0  # PR_SET_TIMERSLACK
            os.setpriority(os.PRIO_PROCESS, me, index)
        if index == 3:
            os.sched_setscheduler(me, os.SCHED_IDLE, os.sched_param(0))
        before = look()
        states[index] = (before, before)
        while not stop.is_set() and states[index][1] == before:
            states[index] = (before, look())
            time.sleep(0.02)

    threads = [threading.Thread(target=run, args=(index,)) for index in range(5)]
    for thread in threads:
        thread.start()
    while len(states) < 5:
        time.sleep(0.01)
    while (yield):
        for index, (before, now) in states.items():
            assert before == now, (index, before, now)
    stop.set()


@kind
def process():
    """A personality that children do not all share, a core dump filter, the niceness of a session's group."""
    os.setsid()
    read, write_end = os.pipe()

    def look():
        return libc.personality(0xFFFFFFFF), open("/proc/self/coredump_filter").read()

    def group():
        path = "/proc/self/autogroup"
        return open(path).read().split(" ", 1)[1] if os.path.exists(path) else ""

    plain = os.fork()
    if plain == 0:
        before = look()
        os.write(write_end, b".")
        while look() == before:
            time.sleep(0.02)
        os._exit(9)
    os.read(read, 1)
    libc.personality(0x0040000)  # ADDR_NO_RANDOMIZE
    with open("/proc/self/coredump_filter", "w") as file:
        file.write("0x7")
    if os.path.exists("/proc/self/autogroup"):
        with open("/proc/self/autogroup", "w") as file:
            file.write("4")
    before = look(), group()
    while (yield):
        assert (look(), group()) == before, (before, look(), group())
        assert os.waitpid(plain, os.WNOHANG) == (0, 0), "the child sees other settings"
    os.kill(plain, signal.SIGKILL)


@kind
def terminal():
    """
    A session as ssh and tmux make them: a shell that leads it, and a program in the foreground. Both have /dev/tty open and
    can open it again, the program hears of Ctrl-C, and what is typed reaches it.
    """
    master, slave = pty.openpty()
    heard, tell = os.pipe()
    shell = os.fork()
    if shell == 0:
        os.close(master)
        os.setsid()
        fcntl.ioctl(slave, termios.TIOCSCTTY, 0)
        signal.signal(signal.SIGTTOU, signal.SIG_IGN)
        program = os.fork()
        if program == 0:
            while os.getpgid(0) != os.getpid() or os.tcgetpgrp(slave) != os.getpid():
                time.sleep(0.005)
            held = os.open("/dev/tty", os.O_RDWR)
            os.close(slave)
            signal.signal(signal.SIGINT, lambda *_: os.write(tell, b"C"))
            os.write(tell, b"+")
            while True:
                os.close(os.open("/dev/tty", os.O_RDWR))
                if select.select([held], [], [], 0.02)[0]:
                    os.write(tell, os.read(held, 100)[:1])
        os.setpgid(program, program)
        os.tcsetpgrp(slave, program)
        held = os.open("/dev/tty", os.O_RDWR)
        while os.waitpid(program, os.WNOHANG) == (0, 0):
            os.close(os.open("/dev/tty", os.O_RDWR))
            assert os.tcgetpgrp(held) == program
            time.sleep(0.02)
        os._exit(9)
    os.close(slave)

    def hears(expected):
        assert select.select([heard], [], [], 20)[0], f"nothing instead of {expected}"
        byte = os.read(heard, 1)
        assert byte == expected, (byte, expected)

    hears(b"+")
    count = 0
    while (yield):
        count += 1
        if count % 20 == 0:
            os.write(master, b"x\n")
            hears(b"x")
            os.write(master, b"\x03")
            hears(b"C")
            termios.tcflush(master, termios.TCIOFLUSH)
        assert os.waitpid(shell, os.WNOHANG) == (0, 0), "the session has ended"
    # Kill the program first: with the shell it would lose its terminal, and report that as its result.
    os.killpg(os.tcgetpgrp(master), signal.SIGKILL)
    os.kill(shell, signal.SIGKILL)


@kind
def shared_code():
    """A shared executable mapping below all others, as PHP's opcache makes one."""
    mmap = libc.mmap
    mmap.restype, mmap.argtypes = ctypes.c_void_p, [ctypes.c_void_p, ctypes.c_size_t] + [ctypes.c_int] * 3 + [ctypes.c_long]
    start = 0x100000
    # The mapping is readable, executable, shared and anonymous, and must be at exactly this address.
    assert mmap(start, 1 << 20, 5, 0x100021, -1, 0) == start
    while (yield):
        assert any(line.startswith("00100000-") and " r-xs " in line for line in open("/proc/self/maps"))
        assert ctypes.string_at(start, 4096) == b"\0" * 4096
