"""Connects to the node as a second node, because a node tells only its peers its logs' hashes."""

import json
import socket
import ssl
import subprocess
import time

from machine import PEER_PORT, ROOT, TIMEOUT_S, Frame

# This is `Secret::peer_seed` of the samples' secret. Python has no BLAKE3 to calculate it.
PEER_SEED = "47a152d51e268352d2fec602c98f213fb16ce30584d37b8c886d15090feca3dd"

# An Ed25519 key in PKCS #8 consists of these bytes and its seed.
KEY_PREFIX = "302e020100300506032b657004220420"


def pieces() -> list[Frame]:
    """Returns a piece for each log. The node sends one every ten seconds."""
    with connect() as link, link.makefile("rb") as incoming:

        def send(kind: str, fields: Frame) -> None:
            data = json.dumps({kind: fields}).encode()
            link.sendall(len(data).to_bytes(4) + data)

        found: dict[str, Frame] = {}
        held: dict[str, int] = {}
        while not held or found.keys() != held.keys():
            match json.loads(incoming.read(int.from_bytes(incoming.read(4)))):
                case {"hello": hello}:
                    own = {"node": "n2", "origin": "n2-peer", "incarnation": 1, "dial": 1}
                    address = f"127.0.0.1:{PEER_PORT + 1}"
                    send("hello", {**hello, **own, "peer_address": address})
                case {"ping": ping}:
                    send("pong", {**ping, "time": time.time_ns() // 1000})
                case {"vector": vector}:
                    held = vector["held"]
                    send("vector", {"held": held, "linked": []})
                case {"piece": piece}:
                    assert piece["up_to"] == held[piece["origin"]], piece
                    found[piece["origin"]] = piece
    return list(found.values())


def connect() -> ssl.SSLSocket:
    key = ROOT / "peer.key"
    certificate = ROOT / "peer.crt"
    der = bytes.fromhex(KEY_PREFIX + PEER_SEED)
    subprocess.run(["openssl", "pkey", "-inform", "DER", "-out", key], input=der, check=True)
    request = ["openssl", "req", "-x509", "-subj", "/CN=peer"]
    subprocess.run([*request, "-key", key, "-out", certificate], check=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.load_cert_chain(certificate, key)
    return context.wrap_socket(socket.create_connection(("127.0.0.1", PEER_PORT), TIMEOUT_S))
