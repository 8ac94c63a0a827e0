"""What both ends of a conversation know about it, and the note that each writes at its end."""

import array
import asyncio
import errno
import json
import os
import random
import socket
import time
import zlib
from collections.abc import Awaitable, Iterator
from typing import Any

import hush

SIZES = {"some": (1, 3_000), "much": (48_000, 64_000), "flood": (200_000, 260_000)}
# Every four bytes are their own number, so a byte that is missing, repeated or from elsewhere shows.
NUMBERED = memoryview(array.array("I", range(1 << 18))).cast("B")

with open(os.path.join(os.path.dirname(__file__), "rules.json")) as file:
    RULES: dict[str, Any] = json.load(file)


class Wrong(Exception):
    """The conversation did not go as its script says."""


def note(**fields: object) -> None:
    with open("notes", "ab", buffering=0) as notes:
        notes.write(json.dumps(fields, separators=(",", ":")).encode() + b"\n")


def compare(got: bytes, wanted: memoryview, before: int) -> None:
    if got != wanted[: len(got)].tobytes():
        at = next((at for at, byte in enumerate(got) if at >= len(wanted) or byte != wanted[at]))
        raise Wrong(f"wrong bytes from byte {before + at} on: {got[at : at + 16].hex()}")


def source_ports() -> Iterator[int]:
    """Ports are used in turn. Two ways to the same container must not pick the same one at the same time."""
    port = random.randrange(50_000)
    while True:
        port += 1
        yield 10_000 + port % 50_000


PORTS = source_ports()


def bound_socket(kind: socket.SocketKind) -> socket.socket:
    sock = socket.socket(socket.AF_INET, kind | socket.SOCK_NONBLOCK)
    for _ in range(1_000):
        try:
            sock.bind(("", next(PORTS)))
            return sock
        except OSError as error:
            if error.errno != errno.EADDRINUSE:
                raise
    raise Wrong("no port is free")


class Conversation:
    """One end of a conversation. Its id is ROUND/WAY/KIND/NUMBER."""

    def __init__(self, end: str, port: int, id: str = "") -> None:
        self.end, self.port, self.id = end, port, id
        self.began = time.time()
        self.steps_ms: list[int] = []
        self.doing = "begin"

    @property
    def kind(self) -> dict[str, Any]:
        return RULES["kinds"][self.id.split("/")[2]]

    def draw(self, what: str, least: int, most: int) -> int:
        """Returns a number that is the same at both ends, and in each round of a seed."""
        return least + zlib.crc32(f"{what} {self.id.partition('/')[2]} {RULES['seed']}".encode()) % (most - least + 1)

    def numbered(self, what: str, size: str) -> memoryview:
        start = self.draw(f"start of {what}", 0, len(NUMBERED) // 2)
        return NUMBERED[start : start + self.draw(f"size of {what}", *SIZES[size])]

    async def pause(self, lasts_through_hush: bool = True) -> None:
        await asyncio.sleep(self.draw(f"pause {self.end}", 1_000, 2_500) / 1_000)
        if lasts_through_hush:
            await hush.sit_out()

    def step(self, doing: str) -> None:
        self.doing = doing
        self.steps_ms.append(round((time.time() - self.began) * 1_000))

    async def hold(self, talk: Awaitable[None]) -> None:
        """Runs this end, and notes how it has ended."""
        fault = None
        try:
            async with asyncio.timeout(RULES["patienceMs"] / 1_000) as patience:
                await talk
        except (Wrong, OSError, EOFError) as error:
            code = errno.errorcode.get(getattr(error, "errno", None) or 0)
            code = "a clean end" if isinstance(error, EOFError) else code
            fault = f"{self.doing}: {'hangs' if patience.expired() else code or error}"
        self.step("")
        fields = {"id": self.id, "end": self.end, "port": self.port, "beganMs": round(self.began * 1_000)}
        note(**fields, stepsMs=self.steps_ms, **({"fault": fault} if fault else {}))
