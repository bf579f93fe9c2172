"""The job that every server gets, and the measurements of each step."""

import asyncio
import itertools
import random
import time
from collections.abc import Iterator
from pathlib import Path

from .server import SearchableServer, Server, stored_bytes

PEOPLE = 50
ROOMS = 10
ROOMS_PER_PERSON = 3
PEOPLE_PER_ROOM = PEOPLE * ROOMS_PER_PERSON // ROOMS
VOCABULARY_WORDS = 30_000
PAGE_MESSAGES = 30
READS = 50
MESSAGE_INTERVAL_S = 0.1
IDLE_S = 10

# A column of the table, by the labels of its rows.
Figures = dict[str, str | float]


async def measure(server: Server, data: Path, messages: int) -> Figures:
    server.start(data)
    figures: Figures = {"version": server.version()}
    await _connect_people(server)
    figures |= await _send_messages(server, data, messages)
    figures |= await _read_history(server, messages)
    if isinstance(server, SearchableServer):
        figures |= await _search(server)
    return figures | await _idle(server)


async def _connect_people(server: Server) -> None:
    for person in range(PEOPLE):
        await server.connect(person)
        for room in _rooms_of(person):
            await server.join(person, room)
    for person in range(PEOPLE):
        await server.listen(person)
    # The server finishes the work of the joins before the measurement begins.
    await asyncio.sleep(3)


async def _send_messages(server: Server, data: Path, count: int) -> Figures:
    def usage() -> dict[str, float]:
        return {
            f"a message to {PEOPLE_PER_ROOM} people, CPU ms": server.processes.cpu_ms(),
            "stored for it, bytes": stored_bytes(data),
            "sent for it, bytes": server.received_bytes,
        }

    before = usage()
    for person, room, text in _messages(count):
        due = time.monotonic() + MESSAGE_INTERVAL_S
        await server.send(person, room, text)
        await server.deliveries.wait_for(text.split()[0], PEOPLE_PER_ROOM)
        await asyncio.sleep(due - time.monotonic())
    # Work that the server defers counts too.
    await asyncio.sleep(2)
    return {label: (after - before[label]) / count for label, after in usage().items()}


async def _read_history(server: Server, messages: int) -> Figures:
    expected = min(PAGE_MESSAGES, messages // ROOMS)
    before = server.processes.cpu_ms()
    for person in range(READS):
        if await server.history(person, _rooms_of(person)[0], PAGE_MESSAGES) != expected:
            raise RuntimeError("a page is incomplete")
    cpu_ms = server.processes.cpu_ms() - before
    return {f"a page of {PAGE_MESSAGES} messages, CPU ms": cpu_ms / READS}


async def _search(server: SearchableServer) -> Figures:
    before = server.processes.cpu_ms()
    for person in range(READS):
        if await server.search(person, _mark(person)) != 1:
            raise RuntimeError("a search misses its message")
    return {"a search, CPU ms": (server.processes.cpu_ms() - before) / READS}


async def _idle(server: Server) -> Figures:
    before = server.processes.cpu_ms()
    await asyncio.sleep(IDLE_S)
    return {
        "idle, % of a core": (server.processes.cpu_ms() - before) / IDLE_S / 10,
        "resident memory, MiB": server.processes.memory_mib("VmRSS"),
        "of it, not from files": server.processes.memory_mib("RssAnon"),
    }


def _messages(count: int) -> Iterator[tuple[int, int, str]]:
    """Yields author, room and text. The nth made-up word is 1/n as frequent as the first."""
    rng = random.Random(1)
    vocabulary = [
        "".join(rng.choices("etaoinshrdlucmfwypbg", k=rng.randint(2, 4 if rank < 100 else 9)))
        for rank in range(VOCABULARY_WORDS)
    ]
    weights = list(itertools.accumulate(1 / n for n in range(1, VOCABULARY_WORDS + 1)))
    for number in range(count):
        turn, person = divmod(number, PEOPLE)
        words = [_mark(number), *rng.choices(vocabulary, cum_weights=weights, k=13)]
        yield person, _rooms_of(person)[turn % ROOMS_PER_PERSON], " ".join(words)


def _mark(number: int) -> str:
    return f"mark{number:05}"


def _rooms_of(person: int) -> list[int]:
    return [(person + step) % ROOMS for step in range(ROOMS_PER_PERSON)]
