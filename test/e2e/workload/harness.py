"""Runs each kind of work named on the command line in a process of its own until /finish exists.

A kind is a generator: its first `yield` says that it is set up, each later one that it has done one more piece of
work; after a `yield` that answers False it makes its last checks and returns. If those need a certain amount of work,
it does that first: on a fast machine /finish can come within half a second. What came of it is in /result/KIND:
"ok", or the traceback.
"""
import os, signal, sys, time, traceback

# Factor for the pauses between pieces of work. Long tests that run many workloads on one machine set a larger
# one.
PACE = float(os.environ.get("PACE", "1"))
if PACE != 1:
    time.sleep = (lambda sleep: lambda seconds: sleep(seconds * PACE))(time.sleep)

# Without pauses, a container with a dozen busy processes would take the CPU time that its own move needs.
PAUSE_SECONDS = 0.02

KINDS = {}
UNITS = {}


def kind(function):
    KINDS[function.__name__] = function
    return function


def write(path, text):
    with open(path + ".new", "w") as file:
        file.write(text)
    os.rename(path + ".new", path)


def moves():
    """Returns how many moves were tried at most. A test that tries more than two says so in /moves before /finish."""
    try:
        with open("/moves") as file:
            return int(file.read())
    except FileNotFoundError:
        return 2


def work(name):
    try:
        generator = KINDS[name]()
        next(generator)
        write(f"/ready/{name}", "")
        count = 0
        try:
            while True:
                count += 1
                if PACE > 1 or count % 10 == 1:
                    write(f"/count/{name}", str(count))
                generator.send(not os.path.exists("/finish"))
                time.sleep(PAUSE_SECONDS)
        except StopIteration:
            pass
        write(f"/result/{name}", "ok")
    except BaseException:
        write(f"/ready/{name}", "")
        write(f"/result/{name}", traceback.format_exc())
    os._exit(0)


def main():
    for folder in ("ready", "count", "result", "data"):
        os.makedirs("/" + folder, exist_ok=True)
    for name in sys.argv[1:]:
        if os.fork() == 0:
            work(name)
    while True:  # as init, reap the processes that are left to it
        try:
            os.wait()
        except ChildProcessError:
            time.sleep(0.1)
