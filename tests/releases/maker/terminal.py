"""Lets Tom use the release's terminal client, so that it leaves its files in his home folder."""

import os
import pty
import select
import subprocess
import termios
import time

from machine import (
    ADDRESS,
    CLIENT_HOME,
    PROGRAM,
    ROOT,
    TIMEOUT_S,
    Connection,
    Frame,
    environment,
    is_at_least,
)
from story import PASSWORD

# The client gets this many seconds for each input.
PAUSE_S = 3

QUIT = "\x11"


class Terminal:
    def __init__(self) -> None:
        self.notes: Frame = {
            "name": "tom",
            "room": "kitchen",
            "draft": "half a sentence",
            "unsent": "written without a server",
        }
        options = ["--node", ADDRESS, "--name", "tom"]
        if is_at_least("0.4.0"):
            self.notes["chat"] = "work"
            options += ["--save-as", "work"]
        self.pty, screen = pty.openpty()
        termios.tcsetwinsize(screen, (24, 100))
        self.process = subprocess.Popen(
            ["setsid", "--ctty", PROGRAM, "tui", *options],
            env={**environment(CLIENT_HOME), "TERM": "xterm-256color"},
            cwd=ROOT,
            stdin=screen,
            stdout=screen,
            stderr=screen,
        )
        self.press("")

    def use_online(self, witness: Connection) -> None:
        witness.ask("join", room="kitchen")
        if is_at_least("0.2.0"):
            self.press("/password\r")
            self.press(f"{PASSWORD}\r")
            if is_at_least("0.4.0"):
                self.press(f"{PASSWORD}\r")
        self.press("/join kitchen\r")
        self.press("written with a server\r")
        [message] = witness.ask("history", room="kitchen")["messages"]
        self.notes["uid"] = message["uid"]

    def use_offline(self) -> None:
        self.press("")
        self.press(self.notes["unsent"] + "\r")
        self.press(self.notes["draft"])
        self.press(QUIT)
        assert self.process.wait(TIMEOUT_S) == 0

    def press(self, keys: str) -> None:
        """Types the keys, and discards the output so that the client does not block."""
        os.write(self.pty, keys.encode())
        end = time.monotonic() + PAUSE_S
        while time.monotonic() < end:
            if select.select([self.pty], [], [], 0.1)[0]:
                os.read(self.pty, 1 << 16)
