"""
A member of the swarm: main.py FOLDER [--mute]. It answers every conversation, unless it is mute, and opens those that
FOLDER/orders asks for. It writes FOLDER/notes.
"""

import asyncio
import itertools
import json
import os
import random
import socket
import sys
from collections.abc import Callable, Coroutine

import hush
import tcp
import udp
import web
from conversation import RULES, note

CALLS = {"tcp": tcp.call, "udp": udp.call, "web": web.call}
ACCEPT_EVERY_S = 2
everything: set[asyncio.Task] = set()


def start(work: Coroutine) -> asyncio.Task:
    task = asyncio.create_task(work)
    everything.add(task)
    task.add_done_callback(ended)
    return task


def ended(task: asyncio.Task) -> None:
    everything.remove(task)
    if not task.cancelled() and task.exception():
        note(crash=repr(task.exception()))


def listen(name: str, answer: Callable[[socket.socket, int], Coroutine]) -> None:
    listener = socket.create_server(("", RULES["ports"][name]), backlog=1_024)
    listener.setblocking(False)
    if name in ("tight", "late"):
        tcp.tighten(listener)

    def accept_all() -> None:
        while True:
            try:
                sock, (_, port) = listener.accept()
            except BlockingIOError:
                return
            sock.setblocking(False)
            start(answer(sock, port))

    async def accept_late() -> None:
        while True:
            await asyncio.sleep(ACCEPT_EVERY_S)
            await hush.sit_out()
            accept_all()

    if name == "late":
        start(accept_late())
    else:
        asyncio.get_running_loop().add_reader(listener, accept_all)


async def drive(round: str, lane: dict, calls: set[asyncio.Task]) -> None:
    """Opens the lane's kinds in a seeded order, without waiting for the earlier ones to end."""
    chance = random.Random(f"{RULES['seed']} {lane['way']}")
    kinds = (kind for _ in itertools.count() for kind in chance.sample(lane["kinds"], len(lane["kinds"])))
    loop = asyncio.get_running_loop()
    due = loop.time()
    # On a machine that cannot keep up, further conversations would only make all of them hang.
    room = asyncio.Semaphore(max(200, 5 * int(lane["perSecond"])))
    for number, kind in enumerate(itertools.islice(kinds, lane.get("count"))):
        # After a freeze it catches up with a quarter of a second at most.
        due = max(due, loop.time() - 0.25) + chance.uniform(0, 2) / lane["perSecond"]
        if due > loop.time():
            await asyncio.sleep(due - loop.time())
        await room.acquire()
        await hush.over.wait()
        call = start(CALLS[RULES["kinds"][kind]["protocol"]](f"{round}/{lane['way']}/{kind}/{number}", lane))
        calls.add(call)
        call.add_done_callback(calls.remove)
        call.add_done_callback(lambda _: room.release())


async def main() -> None:
    os.chdir(sys.argv[1])
    asyncio.get_running_loop().set_exception_handler(lambda _, context: note(crash=repr(context)))
    hush.listen()
    if "--mute" not in sys.argv:
        for name in ("roomy", "tight", "late"):
            listen(name, tcp.answer)
        listen("web", web.answer)
        udp.echo()
    note(said="listening")
    while True:
        await tcp.until(lambda: os.path.exists("orders"))
        with open("orders") as file:
            orders = json.load(file)
        calls: set[asyncio.Task] = set()
        lanes = [start(drive(orders["round"], lane, calls)) for lane in orders["lanes"]]
        await tcp.until(lambda: not os.path.exists("orders"))
        for lane in lanes:
            lane.cancel()
        await tcp.until(lambda: not calls)
        note(said=f"{orders['round']} is over")


asyncio.run(main())
