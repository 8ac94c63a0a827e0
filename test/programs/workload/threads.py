"""An HTTP server with a thread for each connection, which starts and ends further threads for each request. Every
thread checks that the page below its stack cannot be read. The threads of connections print that page's address."""
import ctypes, errno, itertools, mmap, os, threading
from http.server import BaseHTTPRequestHandler
from socketserver import ThreadingTCPServer

# glibc keeps 40 MiB of stacks for later threads. With these figures, it reuses some stacks and unmaps others.
STACK_BYTES = 8 << 20
THREADS_PER_REQUEST = 8

libc = ctypes.CDLL(None, use_errno=True)
requests, ended_threads = itertools.count(1), itertools.count(1)


def own_guard_page():
    attributes, stack, size = ctypes.create_string_buffer(64), ctypes.c_void_p(), ctypes.c_size_t()
    assert libc.pthread_getattr_np(ctypes.c_void_p(threading.get_ident()), attributes) == 0
    assert libc.pthread_attr_getstack(attributes, ctypes.byref(stack), ctypes.byref(size)) == 0
    libc.pthread_attr_destroy(attributes)
    return stack.value - mmap.PAGESIZE


def is_guarded():
    return libc.access(ctypes.c_void_p(own_guard_page()), os.F_OK) == -1 and ctypes.get_errno() == errno.EFAULT


class Echo(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True
    serial = work = 0

    def do_POST(self):
        self.serial += 1
        if self.serial == 1:
            os.write(1, b"guard %d\n" % own_guard_page())
        body = self.rfile.read(int(self.headers["Content-Length"]))
        guarded, all_started = [is_guarded()], threading.Barrier(THREADS_PER_REQUEST)

        def check():
            all_started.wait()
            guarded.append(is_guarded())

        threads = [threading.Thread(target=check) for _ in range(THREADS_PER_REQUEST)]
        for thread in threads:
            thread.start()
        for thread in threads:
            thread.join()
            self.work = next(ended_threads)
        if guarded == [True] * (1 + THREADS_PER_REQUEST):
            self.send_response_only(200)
        else:
            self.send_response_only(500, "A stack has no guard page")
        self.send_header("Content-Length", len(body))
        self.send_header("X-Serial", self.serial)
        self.send_header("X-Total", next(requests))
        self.send_header("X-Work", self.work)
        self.end_headers()
        self.wfile.write(body)


threading.stack_size(STACK_BYTES)
ThreadingTCPServer(("0.0.0.0", 8080), Echo).serve_forever()
