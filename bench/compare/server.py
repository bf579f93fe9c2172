"""The base of all servers: the actions of their clients, their processes, and resource usage."""

import asyncio
import itertools
import os
import re
import shutil
import socket
import sqlite3
import subprocess
import tempfile
import time
from abc import ABC, abstractmethod
from collections import defaultdict
from collections.abc import Awaitable, Hashable
from contextlib import closing, suppress
from pathlib import Path
from typing import Any, Generic, TypeVar

HOST = "127.0.0.1"
PORT = 27900
PASSWORD = "rye bread and radishes"
TIMEOUT_S = 400
# The first word of each message identifies it.
MARK = re.compile(r"mark\d{5}")

Json = dict[str, Any]
Answer = TypeVar("Answer")


class Server(ABC):
    """A server with its clients. People and rooms are numbers."""

    def __init__(self) -> None:
        self.processes = Processes()
        self.deliveries = Deliveries()
        self.received_bytes = 0
        self.request_ids = itertools.count(1)
        # The event loop keeps only weak references to its tasks.
        self.tasks: list[asyncio.Task[None]] = []

    def install(self) -> None:
        """Downloads the server if necessary. Only this step has a network."""
        return

    @abstractmethod
    def start(self, data: Path) -> None:
        """Starts the server in this empty folder."""

    @abstractmethod
    def version(self) -> str: ...

    @abstractmethod
    async def connect(self, person: int) -> None:
        """Creates an account and signs in."""

    @abstractmethod
    async def join(self, person: int, room: int) -> None: ...

    async def listen(self, person: int) -> None:
        """Starts to poll for messages, if the server does not push them."""
        return

    @abstractmethod
    async def send(self, person: int, room: int, text: str) -> None: ...

    @abstractmethod
    async def history(self, person: int, room: int, limit: int) -> int:
        """Reads the newest messages, and returns their number."""


class SearchableServer(Server):
    @abstractmethod
    async def search(self, person: int, word: str) -> int:
        """Returns the number of results."""


class Processes:
    """The processes of one server."""

    def __init__(self) -> None:
        self.running: list[subprocess.Popen[bytes]] = []

    def start(self, data: Path, port: int, command: list[str | Path], **env: str | Path) -> None:
        """Runs the command in `data`, and waits until it listens on the port."""
        env = {"PATH": os.environ["PATH"], "HOME": data, "LANG": "C.UTF-8", **env}
        with open(data / "output", "a") as log:
            process = subprocess.Popen(
                command, env=env, cwd=data, stdin=subprocess.DEVNULL, stdout=log, stderr=log
            )
        self.running.append(process)
        deadline = time.monotonic() + TIMEOUT_S
        while process.poll() is None and time.monotonic() < deadline:
            with suppress(OSError), socket.create_connection((HOST, port)):
                return
            time.sleep(0.2)
        raise RuntimeError(f"{command[0]} does not start")

    def kill(self) -> None:
        for process in self.running:
            process.kill()
            process.wait()

    def cpu_ms(self) -> float:
        # Python lacks clock_getcpuclockid(3), which computes this ID on Linux.
        clocks = (~process.pid << 3 | 2 for process in self.running)
        return 1000 * sum(time.clock_gettime(clock) for clock in clocks)

    def memory_mib(self, field: str) -> float:
        kib = 0
        for process in self.running:
            status = Path(f"/proc/{process.pid}/status").read_text()
            kib += int(re.findall(rf"^{field}:\s*(\d+)", status, re.MULTILINE)[0])
        return kib / 1024


class Deliveries:
    """Tracks which people have received each message."""

    def __init__(self) -> None:
        self.recipients: defaultdict[str, set[int]] = defaultdict(set)
        self.changed = asyncio.Event()

    def record(self, person: int, text: str) -> None:
        for mark in MARK.findall(text):
            self.recipients[mark].add(person)
        self.changed.set()

    async def wait_for(self, mark: str, people: int) -> None:
        while len(self.recipients[mark]) < people:
            self.changed.clear()
            await asyncio.wait_for(self.changed.wait(), TIMEOUT_S)


class PendingRequests(Generic[Answer]):
    """Passes answers from the tasks that read connections to the requests that wait."""

    def __init__(self) -> None:
        self.waiting: dict[Hashable, asyncio.Future[Answer]] = {}

    def wait_for(self, key: Hashable) -> Awaitable[Answer]:
        self.waiting[key] = asyncio.get_running_loop().create_future()
        return asyncio.wait_for(self.waiting[key], TIMEOUT_S)

    def resolve(self, key: Hashable, answer: Answer) -> None:
        if key in self.waiting:
            self.waiting.pop(key).set_result(answer)


def stored_bytes(data: Path) -> int:
    """Counts the pages in use in a copy of each database, to ignore the write-ahead log's size."""
    total = 0
    for path in data.rglob("*.sqlite3"):
        with tempfile.TemporaryDirectory() as copy:
            for part in path.parent.glob(f"{path.name}*"):
                shutil.copy(part, copy)
            with closing(sqlite3.connect(Path(copy, path.name))) as database:
                pages, free, size = (
                    database.execute(f"PRAGMA {name}").fetchone()[0]
                    for name in ("page_count", "freelist_count", "page_size")
                )
        total += (pages - free) * size
    return total
