"""Lets a release's program write its sample. README.md in the folder above explains it."""

import json
import subprocess
import sys
import time
import zipfile
from pathlib import Path

import answers
import machine
import peer
import story
from terminal import Terminal

# The script passes this option to itself, once it is on the neutral machine.
ISOLATED = "--isolated"

# A node erases obsolete texts and stores read markers within this many seconds.
SETTLING_S = 8


def make(program: Path) -> None:
    machine.set_up(program)
    target = Path(__file__).resolve().parent.parent / machine.version()
    target.mkdir(exist_ok=True)

    with machine.node():
        team = story.write()
        terminal = Terminal()
        terminal.use_online(team.ann)
        team.leave()
        time.sleep(SETTLING_S)
        if machine.is_at_least("0.2.0"):
            machine.BACKUP.parent.mkdir()
            machine.operate("backup", str(machine.BACKUP))
            pack(machine.BACKUP.parent, target / "backup.zip")
    terminal.use_offline()
    pack(machine.DATA, target / "data.zip")
    pack(machine.CLIENT_HOME, target / "client.zip")

    with machine.node():
        expected = {
            "secret": machine.SECRET,
            "address": machine.ADDRESS,
            "time": time.time_ns() // 1000,
            **team.notes,
            "client": terminal.notes,
            "sessions": answers.record(team),
            "pieces": peer.pieces(),
        }
    (target / "expected.json").write_text(format_json(expected) + "\n")


def pack(folder: Path, archive: Path) -> None:
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED, compresslevel=9) as packed:
        for path in sorted(folder.rglob("*")):
            # The file `reserve` only holds space on the disk, with random bytes.
            if path.is_dir() or (path.is_file() and path.name != "reserve"):
                packed.write(path, path.relative_to(folder))


def format_json(value: object, indent: str = "") -> str:
    """Gives each request, answer and piece one line."""
    inner = indent + "  "
    if isinstance(value, dict) and len(indent) <= 2:
        lines = [f'{inner}"{key}": {format_json(item, inner)}' for key, item in value.items()]
        return "{\n" + ",\n".join(lines) + f"\n{indent}}}"
    if isinstance(value, list) and value and len(indent) <= 4:
        lines = [inner + format_json(item, inner) for item in value]
        return "[\n" + ",\n".join(lines) + f"\n{indent}]"
    return json.dumps(value, ensure_ascii=False, separators=(",", ":"))


match sys.argv[1:]:
    case [flag, program] if flag == ISOLATED:
        make(Path(program))
    case [program] if Path(program).is_file():
        # The programs end with the namespace of their process ids, also after a failure.
        unshare = ["unshare", "--mount", "--uts", "--net", "--pid", "--fork", "--mount-proc"]
        command = [*unshare, sys.executable, "-B", sys.argv[0], ISOLATED, program]
        sys.exit(subprocess.run(command).returncode)
    case _:
        sys.exit("usage, as root: python3 -B tests/releases/maker PROGRAM")
