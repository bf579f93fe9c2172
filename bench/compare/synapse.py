"""Synapse, with Matrix clients that receive messages by long polling."""

import asyncio
import base64
import json
import os
import re
from pathlib import Path

from .install import pip_install
from .server import HOST, PASSWORD, PORT, TIMEOUT_S, Json, SearchableServer

VERSION = "1.163.2"

Connection = tuple[asyncio.StreamReader, asyncio.StreamWriter]


class Synapse(SearchableServer):
    def __init__(self, work: Path) -> None:
        super().__init__()
        self.venv = work / "venv"
        self.tokens: dict[int, str] = {}
        self.room_ids: dict[int, str] = {}
        self.connections: dict[tuple[int, bool], Connection] = {}

    def install(self) -> None:
        pip_install(self.venv, f"matrix-synapse=={VERSION}")

    def start(self, data: Path) -> None:
        key = base64.b64encode(os.urandom(32)).decode().rstrip("=")
        (data / "key").write_text(f"ed25519 a {key}")
        (data / "log.yaml").write_text(json.dumps({"version": 1, "root": {"level": "ERROR"}}))
        (data / "config.yaml").write_text(json.dumps(_config()))
        arguments = ["-m", "synapse.app.homeserver", "-c", "config.yaml"]
        self.processes.start(data, PORT, [self.venv / "bin/python", *arguments])

    def version(self) -> str:
        return VERSION

    async def connect(self, person: int) -> None:
        account = {
            "username": f"person{person}",
            "password": PASSWORD,
            "auth": {"type": "m.login.dummy"},
        }
        answer = await self._request(person, "POST", "register", account)
        self.tokens[person] = answer["access_token"]

    async def join(self, person: int, room: int) -> None:
        if room in self.room_ids:
            await self._request(person, "POST", f"join/{self.room_ids[room]}", {})
        else:
            answer = await self._request(person, "POST", "createRoom", {"preset": "public_chat"})
            self.room_ids[room] = answer["room_id"]

    async def listen(self, person: int) -> None:
        answer = await self._request(person, "GET", "sync")
        self.tasks.append(asyncio.create_task(self._poll(person, answer["next_batch"])))

    async def send(self, person: int, room: int, text: str) -> None:
        path = f"rooms/{self.room_ids[room]}/send/m.room.message/{next(self.request_ids)}"
        await self._request(person, "PUT", path, {"msgtype": "m.text", "body": text})

    async def history(self, person: int, room: int, limit: int) -> int:
        path = f"rooms/{self.room_ids[room]}/messages?dir=b&limit={limit}"
        answer = await self._request(person, "GET", path)
        return len(answer["chunk"])

    async def search(self, person: int, word: str) -> int:
        query = {"search_categories": {"room_events": {"search_term": word, "order_by": "recent"}}}
        answer = await self._request(person, "POST", "search", query)
        return len(answer["search_categories"]["room_events"]["results"])

    async def _poll(self, person: int, since: str) -> None:
        while True:
            answer = await self._request(person, "GET", f"sync?timeout=30000&since={since}")
            self.deliveries.record(person, json.dumps(answer))
            since = answer["next_batch"]

    async def _request(self, person: int, method: str, path: str, body: Json | None = None) -> Json:
        reader, writer = await self._connection(person, for_sync=path.startswith("sync"))
        content = "" if body is None else json.dumps(body)
        lines = [f"{method} /_matrix/client/v3/{path} HTTP/1.1", "Host: localhost"]
        if person in self.tokens:
            lines.append(f"Authorization: Bearer {self.tokens[person]}")
        lines += [f"Content-Length: {len(content)}", "", content]
        writer.write("\r\n".join(lines).encode())

        head, payload = await _read_response(reader)
        self.received_bytes += len(head) + len(payload)
        if head.split()[1] != b"200":
            raise RuntimeError(payload)
        answer: Json = json.loads(payload)
        return answer

    async def _connection(self, person: int, for_sync: bool) -> Connection:
        """A long poll blocks its connection, so each person has two."""
        key = person, for_sync
        if key not in self.connections or self.connections[key][0].at_eof():
            self.connections[key] = await asyncio.open_connection(HOST, PORT)
        return self.connections[key]


async def _read_response(reader: asyncio.StreamReader) -> tuple[bytes, bytes]:
    head = await asyncio.wait_for(reader.readuntil(b"\r\n\r\n"), TIMEOUT_S)
    if length := re.search(rb"content-length: (\d+)", head, re.IGNORECASE):
        return head, await reader.readexactly(int(length[1]))
    body = b""
    while True:
        chunk_size = int(await reader.readline(), 16)
        body += (await reader.readexactly(chunk_size + 2)).removesuffix(b"\r\n")
        if chunk_size == 0:
            return head, body


def _config() -> Json:
    unlimited = {"per_second": 1e5, "burst_count": 100_000}
    return {
        "server_name": "localhost",
        "report_stats": False,
        "federation_domain_whitelist": [],
        "trusted_key_servers": [],
        "listeners": [
            {
                "port": PORT,
                "bind_addresses": [HOST],
                "type": "http",
                "resources": [{"names": ["client"]}],
            }
        ],
        "database": {"name": "sqlite3", "args": {"database": "synapse.sqlite3"}},
        "log_config": "log.yaml",
        "signing_key_path": "key",
        "macaroon_secret_key": os.urandom(16).hex(),
        "media_store_path": "media",
        "enable_registration": True,
        "enable_registration_without_verification": True,
        "bcrypt_rounds": 4,
        "presence": {"enabled": False},
        "rc_message": unlimited,
        "rc_registration": unlimited,
        "rc_room_creation": unlimited,
        "rc_joins": {"local": unlimited},
        "rc_joins_per_room": unlimited,
    }
