"""Sends numbered datagrams to an echo. Each may be served once, and must be unless the link loses packets."""

import asyncio
import contextlib
import socket

from conversation import RULES, Conversation, Wrong, bound_socket, note

COUNT = 20


def datagram(conversation: Conversation, number: int) -> bytes:
    return f"{conversation.id} {number} ".encode() + conversation.numbered(str(number), "some")[: 100 if number % 5 else 1_200]


async def call(id: str, lane: dict) -> None:
    loop = asyncio.get_running_loop()
    with bound_socket(socket.SOCK_DGRAM) as sock:
        conversation = Conversation("caller", sock.getsockname()[1], id)
        sent: list[bytes] = []
        answered: set[int] = set()

        async def send(pause: float) -> None:
            sent.append(datagram(conversation, len(sent)))
            await loop.sock_sendall(sock, sent[-1])
            try:
                async with asyncio.timeout(pause):
                    while True:
                        await ready()
                        receive(sock.recv(2_000))
            except TimeoutError:
                pass

        async def ready() -> None:
            # Unlike sock_recv, this takes nothing from the socket that a timeout could then throw away.
            readable = asyncio.Event()
            loop.add_reader(sock, readable.set)
            try:
                await readable.wait()
            finally:
                loop.remove_reader(sock)

        def receive(got: bytes) -> None:
            if got not in sent:
                raise Wrong(f"wrong bytes: {got[:80]!r}")
            if (number := sent.index(got)) in answered:
                raise Wrong(f"datagram {number} was answered twice")
            answered.add(number)

        async def talk() -> None:
            conversation.step("send datagrams")
            sock.connect((lane["address"], RULES["ports"]["udp"] + lane["portShift"]))
            for _ in range(COUNT):
                await send(0.1)
            # The answer to a later one shows that the way is open. The others then have two seconds.
            conversation.step("await the answers")
            while max(answered, default=0) < COUNT:
                await send(0.5)
            for _ in range(4):
                if not (lost := sorted(set(range(COUNT)) - answered)) or lane["isLossy"]:
                    return
                await send(0.5)
            raise Wrong(f"datagrams {lost} were lost")

        await conversation.hold(talk())


def echo() -> None:
    sock = socket.socket(socket.AF_INET, socket.SOCK_DGRAM | socket.SOCK_NONBLOCK)
    sock.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 22)
    sock.bind(("", RULES["ports"]["udp"]))
    served: set[tuple[bytes, ...]] = set()

    def serve_all() -> None:
        with contextlib.suppress(BlockingIOError):
            while True:
                serve(*sock.recvfrom(2_000))

    def serve(got: bytes, sender: tuple[str, int]) -> None:
        name = tuple(got.split(b" ", 2)[:2])
        if name in served:
            twice = Conversation("answerer", sender[1], name[0].decode())
            fault = f"datagram {name[1].decode()} was served twice"
            note(id=twice.id, end=twice.end, port=twice.port, beganMs=round(twice.began * 1_000), stepsMs=[0], fault=fault)
        else:
            served.add(name)
            sock.sendto(got, sender)

    asyncio.get_running_loop().add_reader(sock, serve_all)
