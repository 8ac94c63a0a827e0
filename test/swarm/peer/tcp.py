"""Follows the scripts of TCP conversations. kinds.ts explains their steps."""

import asyncio
import errno
import fcntl
import os
import socket
import struct
import termios
from collections.abc import Callable

import hush
from conversation import RULES, Conversation, Wrong, bound_socket, compare

HEADER_BYTES = 80
IP_MINTTL = 21
TCP_SYN_SENT, TCP_CLOSE = 2, 7


def tighten(sock: socket.socket) -> None:
    """With these buffers, "much" fits into the sender's but not into the receiver's, and "flood" into neither."""
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16_384)
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_SNDBUF, 65_536)


async def until(is_so: Callable[[], bool]) -> None:
    while not is_so():
        await asyncio.sleep(0.15)


class End:
    def __init__(self, conversation: Conversation, sock: socket.socket) -> None:
        self.conversation, self.sock = conversation, sock
        self.loop = asyncio.get_running_loop()
        self.sends = self.reads = 0
        self.is_deaf = False

    async def follow(self, role: str) -> None:
        self.role = role
        for step in self.conversation.kind[role]:
            self.conversation.step(step)
            verb, *words = step.split()
            await getattr(self, verb.replace("-", "_"))(*words)

    def state(self) -> int:
        return self.sock.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 1)[0]

    def queued(self, request: int) -> int:
        return struct.unpack("i", fcntl.ioctl(self.sock, request, bytes(4)))[0]

    def raise_pending_error(self) -> None:
        if code := self.sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
            raise OSError(code, os.strerror(code))

    def keep_asking(self) -> None:
        """A reset is sent once, and the link may lose it. A keepalive probe gets another."""
        for option, value in ((socket.TCP_KEEPIDLE, 4), (socket.TCP_KEEPINTVL, 2), (socket.TCP_KEEPCNT, 127)):
            self.sock.setsockopt(socket.IPPROTO_TCP, option, value)
        self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)

    async def send(self, size: str) -> None:
        self.sends += 1
        await self.loop.sock_sendall(self.sock, self.conversation.numbered(f"{self.role} {self.sends}", size))

    async def read(self, size: str, how: str = "") -> None:
        self.reads += 1
        sender = "peer" if self.role == "subject" else "subject"
        wanted = self.conversation.numbered(f"{sender} {self.reads}", size)
        done = 0
        while done < len(wanted):
            self.conversation.doing = f"read {size}, after {done} of {len(wanted)} bytes"
            got = await self.loop.sock_recv(self.sock, min(len(wanted) - done, 4_000 if how else 65_536))
            if not got:
                raise Wrong("a clean end")
            compare(got, wanted[done:], done)
            done += len(got)
            if how:
                await asyncio.sleep(0.15)

    async def read_end(self) -> None:
        if got := await self.loop.sock_recv(self.sock, 65_536):
            raise Wrong(f"{len(got)} bytes too many")

    async def read_reset(self) -> None:
        self.keep_asking()
        try:
            await self.read_end()
        except ConnectionResetError:
            return
        raise Wrong("a clean end")

    async def write_reset(self) -> None:
        try:
            self.sock.send(b"?")
        except ConnectionResetError:
            return
        raise Wrong("no error")

    async def await_reset(self) -> None:
        self.keep_asking()
        await until(lambda: self.state() == TCP_CLOSE)

    async def await_bytes(self) -> None:
        await until(lambda: self.queued(termios.FIONREAD) > 0 or self.state() == TCP_CLOSE)

    async def await_ack(self) -> None:
        await until(lambda: self.queued(termios.TIOCOUTQ) == 0 or self.state() == TCP_CLOSE)
        self.raise_pending_error()

    async def await_close(self) -> None:
        await until(lambda: self.state() == TCP_CLOSE)
        self.raise_pending_error()

    async def pause(self) -> None:
        # A deaf socket keeps retransmitting, which no sleep would outlast.
        await self.conversation.pause(lasts_through_hush=not self.is_deaf)

    async def blink(self) -> None:
        await asyncio.sleep(0.3)

    async def ponder(self) -> None:
        await asyncio.sleep(RULES["ponderMs"] / 1_000)

    async def await_hush_end(self) -> None:
        await hush.has_ended.wait()

    async def shut(self) -> None:
        self.sock.shutdown(socket.SHUT_WR)

    async def close(self) -> None:
        self.sock.close()

    async def reset(self) -> None:
        self.sock.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        self.sock.close()

    async def deafen(self) -> None:
        """Packets are sent with a TTL of 64, so the socket drops them all."""
        self.sock.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 255)
        self.is_deaf = True

    async def hear(self) -> None:
        self.sock.setsockopt(socket.IPPROTO_IP, IP_MINTTL, 0)
        self.is_deaf = False

    async def open(self, address: str, port: int) -> None:
        opening = self.conversation.kind.get("opening")
        self.conversation.step("connect")
        if opening is None:
            return await self.loop.sock_connect(self.sock, (address, port))
        if opening == "deaf":
            await self.deafen()
        if (code := self.sock.connect_ex((address, port))) != errno.EINPROGRESS:
            raise OSError(code, os.strerror(code))
        await self.pause()
        if opening == "deaf":
            await self.hear()
        await until(lambda: self.state() != TCP_SYN_SENT)
        self.raise_pending_error()


async def call(id: str, lane: dict) -> None:
    with bound_socket(socket.SOCK_STREAM) as sock:
        conversation = Conversation("caller", sock.getsockname()[1], id)
        end, listener = End(conversation, sock), conversation.kind["listener"]
        if listener != "roomy":
            tighten(sock)

        async def talk() -> None:
            try:
                await end.open(lane["address"], RULES["ports"][listener] + lane["portShift"])
            except ConnectionRefusedError:
                if listener == "none":
                    return
                raise
            if listener == "none":
                raise Wrong("no error")
            await end.loop.sock_sendall(sock, f"{id} {lane['answerer']}".ljust(HEADER_BYTES).encode())
            await end.follow("peer" if lane["answerer"] == "subject" else "subject")

        await conversation.hold(talk())


async def answer(sock: socket.socket, port: int) -> None:
    conversation = Conversation("answerer", port)
    end = End(conversation, sock)

    async def talk() -> None:
        conversation.step("read the conversation's name")
        header = b""
        while len(header) < HEADER_BYTES:
            if not (got := await end.loop.sock_recv(sock, HEADER_BYTES - len(header))):
                raise Wrong("a clean end")
            header += got
        words = header.decode("latin1").split()
        if len(words) != 2 or words[1] not in ("subject", "peer"):
            raise Wrong(f"wrong bytes: {header!r}")
        conversation.id = words[0]
        await end.follow(words[1])

    with sock:
        await conversation.hold(talk())
