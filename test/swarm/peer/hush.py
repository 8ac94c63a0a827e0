"""
Any request calls a sleep off. So from SIGUSR1 to SIGUSR2, the swarm opens nothing, and its sockets stay in their states.
"""

import asyncio
import contextlib
import signal

# After a minute, kernels and gateways forget connections that are half closed.
LONGEST_S = 25
over = asyncio.Event()
has_ended = asyncio.Event()


def listen() -> None:
    over.set()
    loop = asyncio.get_running_loop()
    loop.add_signal_handler(signal.SIGUSR1, over.clear)
    loop.add_signal_handler(signal.SIGUSR2, lambda: (over.set(), has_ended.set()))


async def sit_out() -> None:
    if not over.is_set():
        with contextlib.suppress(TimeoutError):
            await asyncio.wait_for(over.wait(), LONGEST_S)
