"""Reads the options, measures the chosen servers in a network namespace, and prints the table."""

import argparse
import asyncio
import itertools
import os
import sys
import tempfile
from pathlib import Path
from typing import NoReturn

from .chat import Chat
from .server import Server
from .synapse import Synapse
from .workload import PAGE_MESSAGES, PEOPLE, ROOMS, Figures, measure
from .xmpp import Ejabberd, Prosody

REPOSITORY = Path(__file__).resolve().parents[2]
# This environment variable tells the script that it already runs in its namespace.
ISOLATED = "PEERS_ISOLATED"
# Every room needs a full page of history.
MIN_MESSAGES = ROOMS * PAGE_MESSAGES


def main() -> int:
    options = _parse_options()
    servers = _chosen_servers(options)
    if ISOLATED not in os.environ:
        options.work.mkdir(parents=True, exist_ok=True)
        for server in servers.values():
            server.install()
        if options.install_only:
            return 0
        _restart_in_namespace()

    columns = {}
    for name, server in servers.items():
        if figures := _run(name, server, options.work, options.messages):
            columns[name] = figures
    _print_table(columns)
    return 0 if len(columns) == len(servers) else 1


def _parse_options() -> argparse.Namespace:
    def folder(text: str) -> Path:
        return Path(text).resolve()

    parser = argparse.ArgumentParser(
        prog="bench/run compare", usage="%(prog)s [OPTION...] [SERVER...]", add_help=False
    )
    parser.add_argument("--previous", type=folder)
    parser.add_argument("--work", type=folder, default=REPOSITORY / "target/peers")
    parser.add_argument("--messages", type=int, default=500)
    parser.add_argument("--install-only", action="store_true")
    parser.add_argument("servers", nargs="*")
    options = parser.parse_args()
    if options.messages < MIN_MESSAGES or options.messages % PEOPLE:
        parser.error(f"--messages must be a multiple of {PEOPLE}, from {MIN_MESSAGES} on")
    return options


def _chosen_servers(options: argparse.Namespace) -> dict[str, Server]:
    known = {
        "chat": Chat(Path(os.environ["CHAT_PROGRAMS"])),
        "synapse": Synapse(options.work),
        "ejabberd": Ejabberd(options.work),
        "prosody": Prosody(options.work),
    }
    chosen: dict[str, Server] = {}
    if options.previous:
        chosen["chat, previous"] = Chat(options.previous)
    for name in options.servers or known:
        if name not in known:
            sys.exit(f"unknown server {name}; choose from {', '.join(known)}")
        chosen[name] = known[name]
    return chosen


def _restart_in_namespace() -> NoReturn:
    os.environ[ISOLATED] = "1"
    unshare = ["unshare", "--net"]
    if os.geteuid() != 0:
        unshare.append("--map-root-user")
    with_loopback = ["sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
    os.execvp("unshare", [*unshare, *with_loopback, *sys.orig_argv])


def _run(name: str, server: Server, work: Path, messages: int) -> Figures | None:
    """Only reports a failure, so that the other servers still run."""
    with tempfile.TemporaryDirectory(dir=work) as data:
        try:
            figures = asyncio.run(measure(server, Path(data), messages))
        except Exception as error:
            print(f"{name} failed: {error!r}", file=sys.stderr)
            if (log := Path(data, "output")).exists():
                print(log.read_text()[-2000:], file=sys.stderr)
            return None
        finally:
            server.processes.kill()
    print(name, figures, file=sys.stderr)
    return figures


def _print_table(columns: dict[str, Figures]) -> None:
    print(f"| | {' | '.join(columns)} |")
    print("|---|" + "---:|" * len(columns))
    for label in dict.fromkeys(itertools.chain(*columns.values())):
        cells = (_cell(figures.get(label, "none")) for figures in columns.values())
        print(f"| {label} | {' | '.join(cells)} |")


def _cell(value: str | float) -> str:
    if isinstance(value, str):
        return value
    return f"{value:,.0f}" if value >= 100 else f"{value:.3g}"


if __name__ == "__main__":
    sys.exit(main())
