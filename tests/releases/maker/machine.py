"""The neutral machine on which the program runs, and connections to its node."""

import json
import shutil
import socket
import subprocess
from collections.abc import Iterator
from contextlib import contextmanager
from functools import cache
from pathlib import Path
from typing import Any

Frame = dict[str, Any]

ROOT = Path("/srv")
PROGRAM = ROOT / "chat"
DATA = ROOT / "n1"
BACKUP = ROOT / "backup/chat.backup"
SERVER_HOME = ROOT / "operator"
CLIENT_HOME = ROOT / "tom"

# `PEER_SEED` in peer.py is derived from it.
SECRET = "the secret of the samples of all releases"

CLIENT_PORT = 9101
PEER_PORT = 9199
ADDRESS = f"127.0.0.1:{CLIENT_PORT}"

TIMEOUT_S = 60


def set_up(program: Path) -> None:
    """Hides the real machine's names. The process must have its own namespaces."""
    content = program.read_bytes()
    for folder in (ROOT, "/dev/shm"):
        subprocess.run(["mount", "-t", "tmpfs", "tmpfs", folder], check=True)
    identities = {
        "/etc/machine-id": "0123456789abcdef0123456789abcdef",
        "/proc/sys/kernel/random/boot_id": "01234567-89ab-cdef-0123-456789abcdef",
    }
    for path, identity in identities.items():
        if Path(path).exists():
            neutral = ROOT / Path(path).name
            neutral.write_text(identity + "\n")
            subprocess.run(["mount", "--bind", neutral, path], check=True)
    socket.sethostname("sample")
    subprocess.run([shutil.which("ip") or "/usr/sbin/ip", "link", "set", "lo", "up"], check=True)
    PROGRAM.write_bytes(content)
    PROGRAM.chmod(0o755)
    SERVER_HOME.mkdir()
    CLIENT_HOME.mkdir()


def environment(home: Path) -> dict[str, str]:
    variables = {"HOME": str(home), "USER": home.name, "TZ": "UTC", "LANG": "C.UTF-8"}
    if home == SERVER_HOME:
        variables["CHAT_SECRET_KEY"] = SECRET
    return variables


def run(home: Path, *arguments: str) -> str:
    return subprocess.run(
        [PROGRAM, *arguments],
        env=environment(home),
        cwd=ROOT,
        stdin=subprocess.DEVNULL,
        stdout=subprocess.PIPE,
        text=True,
        timeout=TIMEOUT_S,
        check=True,
    ).stdout


def operate(*arguments: str) -> str:
    """Runs a command as the node's operator."""
    return run(SERVER_HOME, *arguments, "--data", str(DATA))


@cache
def version() -> str:
    return run(SERVER_HOME, "--version").split()[1]


def is_at_least(release: str) -> bool:
    return [*map(int, version().split("."))] >= [*map(int, release.split("."))]


@contextmanager
def node() -> Iterator[None]:
    options = f"--name n1 --listen {ADDRESS} --peer 127.0.0.1:{PEER_PORT} --data {DATA} --rate 0"
    command = [str(PROGRAM), "node", *options.split(), "--ready-fd", "1", "--log", "warn"]
    variables = environment(SERVER_HOME)
    with subprocess.Popen(command, env=variables, cwd=ROOT, stdout=subprocess.PIPE) as process:
        try:
            assert process.stdout and process.stdout.readline(), "the node has not started"
            yield
        finally:
            process.terminate()


class Connection:
    def __init__(self) -> None:
        self.socket = socket.create_connection(("127.0.0.1", CLIENT_PORT), TIMEOUT_S)
        self.lines = self.socket.makefile("rb")
        self.session: Frame = {}
        self.count = 0

    def request(self, frame: Frame) -> Frame:
        """Returns the answer, which may be an error."""
        self.count += 1
        self.socket.sendall(json.dumps({**frame, "re": self.count}).encode() + b"\n")
        for line in self.lines:
            answer: Frame = json.loads(line)
            if answer.get("re") == self.count:
                if answer["type"] == "session":
                    self.session = answer
                return answer
        raise ConnectionError(f"no answer to {frame}")

    def ask(self, kind: str, /, **fields: object) -> Frame:
        answer = self.request({"type": kind, **fields})
        assert answer["type"] != "error", f"{kind} {fields}: {answer}"
        return answer

    def say(self, room: str, text: str, **fields: object) -> str:
        """Returns the message's id."""
        return str(self.ask("send", room=room, text=text, **fields)["id"])

    def close(self) -> None:
        self.lines.close()
        self.socket.close()
