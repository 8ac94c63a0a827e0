"""Conversations in HTTP, which a route demands. A request is for /BYTES?ID, and nginx can answer it too."""

import asyncio
import functools
import re
import socket

from conversation import NUMBERED, RULES, Conversation, Wrong, bound_socket, compare


@functools.cache
def trusting(root: str):
    import ssl  # The containers' Python has none, and needs none.

    return ssl.create_default_context(cadata=root)


def field(head: bytes, name: bytes) -> bytes:
    found = re.search(rb"(?im)^" + name + rb": (.*)\r$", head)
    return found[1] if found else b""


async def read_body(conversation: Conversation, reader: asyncio.StreamReader, size: int) -> None:
    done = 0
    while done < size:
        conversation.doing = f"read the body, after {done} of {size} bytes"
        if not (got := await reader.read(min(size - done, 65_536))):
            raise Wrong("a clean end")
        compare(got, NUMBERED[done:], done)
        done += len(got)


async def call(id: str, lane: dict) -> None:
    with bound_socket(socket.SOCK_STREAM) as sock:
        conversation = Conversation("caller", sock.getsockname()[1], id)
        kind, route = conversation.kind, lane.get("route")
        up, down = kind.get("requestBytes", 0), kind["answerBytes"]
        if kind.get("stalls"):
            sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 16_384)

        async def talk() -> None:
            conversation.step("connect")
            port = 443 if route else RULES["ports"]["web"] + lane["portShift"]
            await asyncio.get_running_loop().sock_connect(sock, (lane["address"], port))
            tls = route and {
                "ssl": trusting(route["root"]),
                "server_hostname": route["host"],
                "ssl_handshake_timeout": RULES["patienceMs"],
            }
            reader, writer = await asyncio.open_connection(sock=sock, limit=8_192, **(tls or {}))
            try:
                await exchange(reader, writer)
            finally:
                writer.transport.abort()
                await asyncio.sleep(0)  # The transport lets go of the socket in the loop's next turn.

        async def exchange(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            conversation.step("await the answer")
            lines = f"{'POST' if up else 'GET'} /{down}?{id} HTTP/1.1\r\nHost: {route['host'] if route else 'swarm'}\r\n"
            writer.write(f"{lines}Connection: close\r\nContent-Length: {up}\r\n\r\n".encode() + NUMBERED[:up])
            head = await reader.readuntil(b"\r\n\r\n")
            if not head.startswith(b"HTTP/1.1 200 ") or field(head, b"x-id") != id.encode():
                raise Wrong(f"another answer: {head[:200]!r}")
            conversation.step("read the body")
            if kind.get("stalls"):
                await conversation.pause()
            await read_body(conversation, reader, down)
            conversation.step("read the end")
            if await reader.read(1):
                raise Wrong("bytes too many")

        await conversation.hold(talk())


async def answer(sock: socket.socket, port: int) -> None:
    reader, writer = await asyncio.open_connection(sock=sock)

    async def talk(conversation: Conversation) -> None:
        kind = conversation.kind
        conversation.step("read the body")
        await read_body(conversation, reader, kind.get("requestBytes", 0))
        conversation.step("answer")
        if kind.get("server") == "pauses":
            await conversation.pause()
        if kind.get("server") == "ponders":
            await asyncio.sleep(RULES["ponderMs"] / 1_000)
        fields = f"X-Id: {conversation.id}\r\nContent-Length: {kind['answerBytes']}\r\n"
        fields += "" if kind.get("keepsAlive") else "Connection: close\r\n"
        writer.write(f"HTTP/1.1 200 OK\r\n{fields}\r\n".encode() + NUMBERED[: kind["answerBytes"]])
        await writer.drain()

    try:
        while True:
            try:
                head = await reader.readuntil(b"\r\n\r\n")
            except (EOFError, ConnectionError):
                return  # The proxy ends the connections that it does not need. A lost request shows at its caller.
            if not (id := head.split()[1].partition(b"?")[2].decode()):
                return writer.write(b"HTTP/1.1 204 No Content\r\n\r\n")  # The test asks whether the route works.
            conversation = Conversation("answerer", port, id)
            await conversation.hold(talk(conversation))
            if not conversation.kind.get("keepsAlive"):
                return
    finally:
        writer.close()
