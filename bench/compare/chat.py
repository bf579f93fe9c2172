"""The chat: a node and a bridge, with a WebSocket for each person."""

import asyncio
import base64
import json
import os
import struct
import subprocess
from pathlib import Path

from .server import HOST, PASSWORD, PORT, Json, PendingRequests, SearchableServer

NODE_PORT = PORT + 1

# The header of a WebSocket frame (RFC 6455, section 5.2).
FINAL = 0x80
OPCODE_BITS = 0x0F
TEXT = 1
PING = 9
PONG = 10
MASKED = 0x80
LENGTH_16_BITS = 126
ZERO_MASK = bytes(4)


class Chat(SearchableServer):
    def __init__(self, programs: Path) -> None:
        super().__init__()
        self.programs = programs
        self.writers: dict[int, asyncio.StreamWriter] = {}
        self.pending = PendingRequests[Json]()

    def start(self, data: Path) -> None:
        secret = os.urandom(24).hex()
        node = f"--name n1 --listen {HOST}:{NODE_PORT} --peer {HOST}:0 --data n1 --rate 0"
        bridge = f"--listen {HOST}:{PORT} --node {HOST}:{NODE_PORT}"
        self.processes.start(
            data, NODE_PORT, [self.programs / "chat-node", *node.split()], CHAT_SECRET_KEY=secret
        )
        self.processes.start(
            data, PORT, [self.programs / "chat-web", *bridge.split()], CHAT_SECRET_KEY=secret
        )

    def version(self) -> str:
        return subprocess.check_output([self.programs / "chat", "--version"], text=True).split()[1]

    async def connect(self, person: int) -> None:
        reader, self.writers[person] = await asyncio.open_connection(HOST, PORT)
        handshake = (
            "GET /ws HTTP/1.1\r\n"
            f"Host: {HOST}:{PORT}\r\n"
            "Upgrade: websocket\r\n"
            "Connection: Upgrade\r\n"
            "Sec-WebSocket-Version: 13\r\n"
            f"Sec-WebSocket-Key: {base64.b64encode(os.urandom(16)).decode()}\r\n\r\n"
        )
        self.writers[person].write(handshake.encode())
        await reader.readuntil(b"\r\n\r\n")
        self.tasks.append(asyncio.create_task(self._read_frames(person, reader)))
        await self._request(person, type="user_join", name=f"person{person}")
        await self._request(person, type="password", new=PASSWORD)
        await self._request(person, type="unread")

    async def join(self, person: int, room: int) -> None:
        await self._request(person, type="join", room=f"room{room}")

    async def send(self, person: int, room: int, text: str) -> None:
        await self._request(person, type="send", room=f"room{room}", text=text)

    async def history(self, person: int, room: int, limit: int) -> int:
        answer = await self._request(person, type="history", room=f"room{room}", limit=limit)
        return len(answer["messages"])

    async def search(self, person: int, word: str) -> int:
        answer = await self._request(person, type="find", query=word)
        return len(answer["messages"])

    async def _request(self, person: int, **frame: str | int) -> Json:
        frame["re"] = next(self.request_ids)
        self._write_frame(person, TEXT, json.dumps(frame).encode())
        answer = await self.pending.wait_for(frame["re"])
        if answer["type"] == "error":
            raise RuntimeError(answer)
        return answer

    async def _read_frames(self, person: int, reader: asyncio.StreamReader) -> None:
        while True:
            first, length = await reader.readexactly(2)
            if length >= LENGTH_16_BITS:
                width = 2 if length == LENGTH_16_BITS else 8
                length = int.from_bytes(await reader.readexactly(width))
            payload = await reader.readexactly(length)
            self.received_bytes += length
            opcode = first & OPCODE_BITS
            if opcode == PING:
                self._write_frame(person, PONG, payload)
            elif opcode == TEXT:
                frame = json.loads(payload)
                self.pending.resolve(frame.get("re"), frame)
                if frame["type"] == "new_message":
                    self.deliveries.record(person, frame["text"])

    def _write_frame(self, person: int, opcode: int, payload: bytes) -> None:
        if len(payload) < LENGTH_16_BITS:
            header = struct.pack("!BB", FINAL | opcode, MASKED | len(payload))
        else:
            header = struct.pack("!BBH", FINAL | opcode, MASKED | LENGTH_16_BITS, len(payload))
        self.writers[person].write(header + ZERO_MASK + payload)
