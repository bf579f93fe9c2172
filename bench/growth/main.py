"""Measures how the cost of accounts grows with the team, and prints a table."""

import json
import os
import secrets
import shutil
import socket
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

Frame = dict[str, Any]
Figures = dict[str, float]

PASSWORD = "rye bread and radishes"
DEADLINE_S = 120
# A person's ten facts: an invitation, its use, a private room, these members, and a code for a device.
ROOM_MEMBERS = 6
# Nodes announce new facts at most every 100 ms. Faster facts would share one exchange, and look cheaper.
FACT_PAUSE_S = 0.11
FACTS_MEASURED = 45
TURNS = 3
SPAM = 200


class Refused(Exception):
    pass


class Session:
    def __init__(self, port: int, **identity: Any) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), DEADLINE_S)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.input = self.socket.makefile("rb")
        self.requests = 0
        self.token: str = self.request("user_join", **identity)["token"]

    def __enter__(self) -> "Session":
        return self

    def __exit__(self, *_: object) -> None:
        self.input.close()
        self.socket.close()

    def request(self, kind: str, **fields: Any) -> Frame:
        self.requests += 1
        self.socket.sendall(json.dumps({"type": kind, "re": self.requests, **fields}).encode() + b"\n")
        for line in self.input:
            frame: Frame = json.loads(line)
            if frame.get("re") != self.requests:
                continue
            if frame["type"] == "error":
                raise Refused(f"{kind}: {frame}")
            return frame
        raise ConnectionError(f"{kind}: the node has closed the connection")

    def ticket(self, purpose: str) -> str:
        return str(self.request("ticket", **{"for": purpose})["ticket"])


@dataclass
class Machine:
    """What all nodes of a run share."""

    program: Path
    folder: Path
    secret: str = field(default_factory=lambda: secrets.token_hex(24))
    processes: list["subprocess.Popen[bytes]"] = field(default_factory=list)

    def environment(self) -> dict[str, str]:
        return {"HOME": str(self.folder), "CHAT_SECRET_KEY": self.secret}


class Node:
    def __init__(self, machine: Machine, name: str, join: "Node | None" = None) -> None:
        self.machine, self.data = machine, machine.folder / name
        self.log = self.data / "log.sqlite3"
        with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as other:
            self.port: int = one.getsockname()[1]
            self.peer: str = f"127.0.0.1:{other.getsockname()[1]}"
        self.options = ["--name", name, "--listen", f"127.0.0.1:{self.port}", "--peer", self.peer, "--rate", "0"]
        self.options += ["--join", join.peer] if join else []
        self.start()

    def start(self) -> None:
        command = [str(self.machine.program), "node", "--data", str(self.data), *self.options]
        with open(f"{self.data}.txt", "ab") as output:
            self.process = subprocess.Popen(command, env=self.machine.environment(), stdout=output, stderr=output)
        self.machine.processes.append(self.process)

    def stop(self) -> None:
        self.process.terminate()
        self.process.wait(DEADLINE_S)

    def sign_in(self, **identity: Any) -> Session:
        """Waits until the node has started, and lets this user in."""
        deadline = time.monotonic() + DEADLINE_S
        while True:
            try:
                return Session(self.port, **identity)
            except (ConnectionError, Refused):
                if self.process.poll() is not None or time.monotonic() > deadline:
                    print(Path(f"{self.data}.txt").read_text()[-2000:], file=sys.stderr)
                    raise
                time.sleep(0.01)

    def make_owner(self, name: str) -> None:
        command = [str(self.machine.program), "user", "role", name, "owner", "--data", str(self.data)]
        subprocess.run(command, env=self.machine.environment(), stdout=subprocess.DEVNULL, check=True)

    def boot(self) -> None:
        """Restarts the node with a copy of its log. It then begins a new origin, as after a boot."""
        self.stop()
        Path(shutil.copy(self.log, self.data / "copy")).replace(self.log)
        self.start()

    def cpu_ms(self) -> float:
        # This is the clock that clock_getcpuclockid(3) returns; /proc counts only in steps of 10 ms.
        return 1000 * time.clock_gettime(~self.process.pid * 8 + 2)

    def resident_mib(self) -> float:
        pages = Path(f"/proc/{self.process.pid}/statm").read_text().split()[1]
        return int(pages) * os.sysconf("SC_PAGE_SIZE") / 2**20


@dataclass
class Chat:
    node: Node
    owner: str
    tokens: list[str]


def build(machine: Machine, name: str, people: int, boots: int) -> Chat:
    """Makes all facts through the protocol. The boots come first, so that all later facts know their origins."""
    node = Node(machine, name)
    with node.sign_in(name="owner") as session:
        owner = session.request("password", new=PASSWORD)["token"]
    node.make_owner("owner")
    for _ in range(boots):
        node.boot()
        with node.sign_in(token=owner) as session:
            session.ticket("invite")
    tokens = []
    with node.sign_in(token=owner) as inviter:
        for number in range(people):
            ticket = inviter.ticket("invite")
            with Session(node.port, ticket=ticket, name=f"person{number}", password=PASSWORD) as session:
                tokens.append(session.token)
    for number, token in enumerate(tokens):
        with Session(node.port, token=token) as session:
            session.request("create", room=f"&team{number}")
            for step in range(1, ROOM_MEMBERS + 1):
                session.request("member", room=f"&team{number}", user=f"person{(number + step) % people}")
            session.ticket("device")
    node.stop()
    return Chat(node, owner, tokens)


def restart(chat: Chat) -> Figures:
    node = chat.node
    times = []
    sizes = []
    disk = node.log.stat().st_size / 2**20
    for _ in range(TURNS):
        node.start()
        with node.sign_in(token=chat.owner):
            times.append(node.cpu_ms())
            sizes.append(node.resident_mib())
        node.stop()
    return {
        "a restart, CPU ms": statistics.median(times),
        "memory after it, MiB": statistics.median(sizes),
        "the log on disk, MiB": disk,
    }


def join(chat: Chat, name: str) -> tuple[Node, float]:
    """Starts an empty node. Returns it, and its processor time until it knows the newest private room."""
    node = Node(chat.node.machine, name, chat.node)
    deadline = time.monotonic() + DEADLINE_S
    with node.sign_in(token=chat.tokens[-1]) as session:
        while True:
            try:
                session.request("join", room=f"&team{len(chat.tokens) - 1}")
                return node, node.cpu_ms()
            except Refused:
                if time.monotonic() > deadline:
                    raise
                time.sleep(0.05)


def more_facts(chat: Chat, other: Node) -> Figures:
    """Makes an invitation, a member of a room, and a code for a device, in turns."""
    nodes = (chat.node, other)
    people = len(chat.tokens)
    with chat.node.sign_in(token=chat.owner) as owner, chat.node.sign_in(token=chat.tokens[0]) as manager:
        kinds: list[Callable[[int], object]] = [
            lambda _: owner.ticket("invite"),
            lambda turn: manager.request("member", room="&team0", user=f"person{people - 1}", on=turn % 2 == 0),
            lambda _: manager.ticket("device"),
        ]
        # The new node still copies names and devices.
        time.sleep(2)
        before = [node.cpu_ms() for node in nodes]
        for count in range(FACTS_MEASURED):
            kinds[count % len(kinds)](count // len(kinds))
            time.sleep(FACT_PAUSE_S)
        here, there = ((node.cpu_ms() - start) / FACTS_MEASURED for node, start in zip(nodes, before))
    return {"one more fact, CPU ms": here, "the same on another node": there}


def slowest_message_ms(talker: Session, meanwhile: Callable[[], object]) -> float:
    waits: list[float] = []
    with ThreadPoolExecutor(1) as pool:
        work = pool.submit(meanwhile)
        while not (waits and work.done()):
            began = time.monotonic()
            talker.request("send", room="kitchen", text="is it lunch time yet?")
            waits.append(1000 * (time.monotonic() - began))
            time.sleep(0.005)
        work.result()
    return max(waits)


def spammer(chat: Chat, other: Node) -> Figures:
    with (
        chat.node.sign_in(name="spammer") as guest,
        chat.node.sign_in(token=chat.owner) as owner,
        other.sign_in(token=chat.tokens[1]) as talker,
    ):
        for session, room in (guest, "lobby"), (owner, "lobby"), (talker, "kitchen"):
            session.request("join", room=room)
        ids: list[str] = []
        sent = (guest.request("send", room="lobby", text=f"offer {number}")["id"] for number in range(SPAM))
        writing = slowest_message_ms(talker, lambda: ids.extend(sent))
        began = time.monotonic()
        deleting = slowest_message_ms(talker, lambda: [owner.request("delete", room="lobby", id=one) for one in ids])
        return {
            f"deleting {SPAM} messages of a spammer, ms": 1000 * (time.monotonic() - began),
            "the slowest message on another node meanwhile, ms": deleting,
            "the same while the spammer wrote them": writing,
        }


def measure(chat: Chat) -> Figures:
    figures = restart(chat)
    chat.node.start()
    with chat.node.sign_in(token=chat.owner):
        times = []
    for turn in range(TURNS):
        other, cpu_ms = join(chat, f"{chat.node.data.name}-peer{turn}")
        times.append(cpu_ms)
        if turn < TURNS - 1:
            other.stop()
    figures["a joining node, CPU ms"] = statistics.median(times)
    figures = more_facts(chat, other) | figures | spammer(chat, other)
    other.stop()
    chat.node.stop()
    return figures


def password_memory(machine: Machine, checks: int) -> str:
    node = Node(machine, "passwords")
    with node.sign_in(name="alice") as session:
        before = node.resident_mib()
        session.request("password", new=PASSWORD)
    for _ in range(checks):
        with Session(node.port, name="alice", password=PASSWORD):
            pass
    after = node.resident_mib()
    node.stop()
    return f"Memory before the first password and after {checks:,} checks: {before:.1f} and {after:.1f} MiB."


def print_table(people: int, boots: int, small: Figures, large: Figures, booted: Figures) -> None:
    sizes = [f"{count:,} people, {10 * count:,} facts" for count in (people // 10, people)]
    print(f"| what | {sizes[0]} | {sizes[1]} | ratio | the same after {boots} boots | ratio |")
    print("|---|---:|---:|---:|---:|---:|")
    for what in small:
        one, two, three = (f"{run[what]:,.{2 if run[what] < 10 else 0}f}" for run in (small, large, booted))
        print(f"| {what} | {one} | {two} | {large[what] / small[what]:.2f} | {three} | {booted[what] / large[what]:.2f} |")


def run(machine: Machine, people: int, boots: int) -> None:
    # Only the chats' building and the password checks share the machine: no time is taken there.
    with ThreadPoolExecutor(2) as pool:
        booted = pool.submit(build, machine, "booted", people, boots)
        large = pool.submit(build, machine, "large", people, 0)
        small = pool.submit(build, machine, "small", people // 10, 0)
        memory = pool.submit(password_memory, machine, people)
    print_table(people, boots, *(measure(chat.result()) for chat in (small, large, booted)))
    print(f"\n{memory.result()}")


def main() -> None:
    arguments = sys.argv[1:]
    if len(arguments) > 2 or not all(word.isdigit() for word in arguments):
        sys.exit("usage: bench/run growth [PEOPLE [BOOTS]]")
    program = Path(os.environ["CHAT_PROGRAMS"], "chat")
    people, boots = [*map(int, arguments), *(1000, 300)[len(arguments) :]]
    if people < 100:
        sys.exit("PEOPLE must be at least 100, so that the small chat has enough people for a room")
    with tempfile.TemporaryDirectory(prefix="chat-growth-") as folder:
        machine = Machine(program, Path(folder))
        try:
            run(machine, people, boots)
        finally:
            for process in machine.processes:
                process.kill()
                process.wait()


if __name__ == "__main__":
    main()
