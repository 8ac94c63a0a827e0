"""Has enough processes, threads, connections and watched files for every shortcut, and stops itself."""

import os
import select
import signal
import socket
import threading
import time

# The child maps the same files.
if os.fork() == 0:
    os.kill(os.getpid(), signal.SIGSTOP)
listener = socket.create_server(("127.0.0.1", 7000))
watcher = select.epoll()
ends = []
for number in range(40):
    threading.Thread(target=time.sleep, args=(3600,), daemon=True).start()
    ends += [socket.create_connection(("127.0.0.1", 7000)), listener.accept()[0]]
    ends[-2].sendall(b"unread" * number)
    watcher.register(ends[-1])
time.sleep(0.3)
os.kill(os.getpid(), signal.SIGSTOP)
