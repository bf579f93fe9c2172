"""Prosody and ejabberd, with XMPP clients for group chat (MUC) and its archive (MAM)."""

import asyncio
import base64
import json
import re
import sqlite3
from collections.abc import Iterable
from contextlib import closing
from pathlib import Path
from typing import cast
from xml.etree.ElementTree import Element, XMLPullParser

from .install import DebianPackage
from .server import HOST, PASSWORD, PORT, PendingRequests, Server

OPEN_STREAM = (
    "<stream:stream to='localhost' version='1.0' xmlns='jabber:client' "
    "xmlns:stream='http://etherx.jabber.org/streams'>"
)


class XmppServer(Server):
    def __init__(self, package: DebianPackage) -> None:
        super().__init__()
        self.package = package
        self.writers: dict[int, asyncio.StreamWriter] = {}
        self.pending = PendingRequests[Element]()
        self.archive_results = 0

    def version(self) -> str:
        return self.package.version()

    async def connect(self, person: int) -> None:
        reader, self.writers[person] = await asyncio.open_connection(HOST, PORT)
        self.tasks.append(asyncio.create_task(self._read_stanzas(person, reader)))
        account = f"<username>person{person}</username><password>{PASSWORD}</password>"
        login = base64.b64encode(f"\0person{person}\0{PASSWORD}".encode()).decode()
        auth = f"<auth xmlns='urn:ietf:params:xml:ns:xmpp-sasl' mechanism='PLAIN'>{login}</auth>"
        await self._request(person, OPEN_STREAM, until="features")
        await self._iq(person, f"<query xmlns='jabber:iq:register'>{account}</query>")
        await self._request(person, auth, until="success")
        await self._request(person, OPEN_STREAM, until="features")
        await self._iq(person, "<bind xmlns='urn:ietf:params:xml:ns:xmpp-bind'/>")

    async def join(self, person: int, room: int) -> None:
        presence = (
            f"<presence to='room{room}@rooms.localhost/person{person}'>"
            "<x xmlns='http://jabber.org/protocol/muc'/></presence>"
        )
        # A room sends its subject as the last step of a join.
        await self._request(person, presence, until="subject")

    async def send(self, person: int, room: int, text: str) -> None:
        message = (
            f"<message type='groupchat' id='m{next(self.request_ids)}' "
            f"to='room{room}@rooms.localhost'><body>{text}</body></message>"
        )
        await self._request(person, message, until="message")

    async def history(self, person: int, room: int, limit: int) -> int:
        self.archive_results = 0
        newest = f"<set xmlns='http://jabber.org/protocol/rsm'><max>{limit}</max><before/></set>"
        query = f"<query xmlns='urn:xmpp:mam:2'>{newest}</query>"
        await self._iq(person, query, f"to='room{room}@rooms.localhost'")
        return self.archive_results

    async def _iq(self, person: int, xml: str, attributes: str = "") -> None:
        iq = f"<iq type='set' id='i{next(self.request_ids)}' {attributes}>{xml}</iq>"
        await self._request(person, iq, until="iq")

    async def _request(self, person: int, xml: str, until: str) -> None:
        self.writers[person].write(xml.encode())
        answer = await self.pending.wait_for((person, until))
        if answer.get("type") == "error":
            raise RuntimeError([(element.tag, element.text) for element in answer.iter()])

    async def _read_stanzas(self, person: int, reader: asyncio.StreamReader) -> None:
        parser = StanzaParser()
        while data := await reader.read(1 << 16):
            self.received_bytes += len(data)
            for stanza in parser.feed(data):
                has_subject = stanza.find("{*}subject") is not None
                kind = "subject" if has_subject else stanza.tag.split("}")[1]
                if stanza.find("{urn:xmpp:mam:2}result") is not None:
                    self.archive_results += 1
                self.deliveries.record(person, stanza.findtext("{*}body") or "")
                self.pending.resolve((person, kind), stanza)
                if kind == "success":
                    # The server opens a new stream after authentication.
                    parser = StanzaParser()


class StanzaParser:
    """Splits an XML stream into the children of its root."""

    def __init__(self) -> None:
        self.parser: XMLPullParser[Element] = XMLPullParser(("start", "end"))
        self.depth = 0

    def feed(self, data: bytes) -> list[Element]:
        self.parser.feed(data)
        stanzas = []
        for event, element in cast(Iterable[tuple[str, Element]], self.parser.read_events()):
            self.depth += 1 if event == "start" else -1
            if event == "end" and self.depth == 1:
                stanzas.append(element)
        return stanzas


class Prosody(XmppServer):
    def __init__(self, work: Path) -> None:
        super().__init__(DebianPackage(work, "prosody"))

    def install(self) -> None:
        self.package.unpack("lua5.4", "lua-dbi-sqlite3")

    def start(self, data: Path) -> None:
        root = self.package.root
        libraries = self.package.libraries()
        (data / "certs").mkdir()
        (data / "prosody.cfg.lua").write_text(f"""
            run_as_root = true
            data_path = "{data}"
            log = {{ warn = "*console" }}
            interfaces = {{ "{HOST}" }}
            c2s_ports = {{ {PORT} }}
            network_settings = {{ nagle = false }}
            modules_enabled = {{ "saslauth", "register", "disco" }}
            modules_disabled = {{ "s2s", "s2s_auth_certs" }}
            allow_registration = true
            c2s_require_encryption = false
            allow_unencrypted_plain_auth = true
            authentication = "internal_hashed"
            storage = "sql"
            sql = {{ driver = "SQLite3", database = "prosody.sqlite3" }}

            VirtualHost "localhost"

            Component "rooms.localhost" "muc"
            modules_enabled = {{ "muc_mam" }}
            muc_room_locking = false
            muc_room_default_persistent = true
            muc_log_expires_after = "never"
            """)
        # Debian's launcher contains the paths of an installed package.
        launcher = (root / "usr/bin/prosody").read_text()
        launcher = launcher.replace("/usr/lib/prosody", f"{root}/usr/lib/prosody")
        (data / "prosody").write_text(re.sub("/etc/prosody|/var/lib/prosody", str(data), launcher))
        self.processes.start(
            data,
            PORT,
            [root / "usr/bin/lua5.4", "prosody", "-F"],
            LD_LIBRARY_PATH=libraries,
            LUA_PATH=f"{root}/usr/share/lua/5.4/?.lua;;",
            LUA_CPATH=f"{libraries}/lua/5.4/?.so;;",
        )


class Ejabberd(XmppServer):
    def __init__(self, work: Path) -> None:
        super().__init__(DebianPackage(work, "ejabberd"))

    def install(self) -> None:
        self.package.unpack("erlang-p1-sqlite3")

    def start(self, data: Path) -> None:
        root = self.package.root
        libraries = self.package.libraries()
        schema = next(path for path in root.rglob("lite.sql") if path.exists())
        with closing(sqlite3.connect(data / "ejabberd.sqlite3")) as database:
            database.executescript(schema.read_text())
        config = {
            "hosts": ["localhost"],
            "loglevel": "warning",
            "acme": {"auto": False},
            "s2s_access": "none",
            "registration_timeout": "infinity",
            "listen": [{"port": PORT, "ip": HOST, "module": "ejabberd_c2s"}],
            "auth_password_format": "scram",
            "sql_type": "sqlite",
            "sql_database": str(data / "ejabberd.sqlite3"),
            "modules": {
                "mod_register": {},
                "mod_disco": {},
                "mod_mam": {"db_type": "sql"},
                "mod_muc": {
                    "hosts": ["rooms.localhost"],
                    "default_room_options": {"mam": True, "persistent": True},
                },
            },
        }
        (data / "config.yml").write_text(json.dumps(config))
        erlang = root / "usr/lib/erlang"
        programs = next(erlang.glob("erts-*/bin"))
        # Erlang's schedulers spin while they wait, which would count as CPU time.
        no_spinning = ["+sbwt", "none", "+sbwtdcpu", "none", "+sbwtdio", "none"]
        self.processes.start(
            data,
            PORT,
            [programs / "erlexec", *no_spinning, "-noinput", "-s", "ejabberd"],
            ROOTDIR=erlang,
            BINDIR=programs,
            EMU="beam",
            PROGNAME="erl",
            ERL_LIBS=libraries,
            LD_LIBRARY_PATH=libraries,
            EJABBERD_CONFIG_PATH="config.yml",
            EJABBERD_LOG_PATH="ejabberd.log",
        )
