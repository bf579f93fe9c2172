"""Asks the release's node about its data, and records the answers."""

import time
from typing import Any

from machine import Connection, Frame, is_at_least
from story import FORMER_PASSWORD, KOREAN_ROOM, KOREAN_USER, PASSWORD, Team

# These fields describe the connection or the moment.
TRANSIENT = {"re", "token", "total", "users", "seen", "presence", "here", "indexed"}

# These texts are for people, so a later release may change them.
WORDING = {"message", "did"}


def record(team: Team) -> list[list[Frame]]:
    """Returns a list for each connection, in which a request is followed by its answer."""
    return [exchange(requests) for requests in connections(team)]


def exchange(requests: list[Frame]) -> list[Frame]:
    connection = Connection()
    frames = []
    for request in requests:
        answer = stored_part(connection.request(request))
        # A node that starts on a copy of its folder writes under a new origin.
        answer.pop("origin", None)
        frames += [request, answer]
    connection.close()
    return frames


def stored_part(value: Any) -> Any:
    if isinstance(value, list):
        return [stored_part(item) for item in value]
    if isinstance(value, dict):
        return {
            key: stored_part(item)
            for key, item in value.items()
            if key not in TRANSIENT and not (key in WORDING and isinstance(item, str))
        }
    return value


def frame(kind: str, **fields: object) -> Frame:
    return {"type": kind, **fields}


def connections(team: Team) -> list[list[Frame]]:
    def by_token(name: str) -> Frame:
        return frame("user_join", token=team.people[name].session["token"])

    def by_password(name: str, password: str = PASSWORD) -> Frame:
        return frame("user_join", name=name, password=password)

    def joins(*rooms: str) -> list[Frame]:
        return [frame("join", room=room) for room in rooms]

    ann = [by_token("ann"), *joins("lobby", "ops", KOREAN_ROOM), frame("history", room="@bob")]
    bob = [by_token("bob"), *joins("ops"), frame("rooms"), frame("search", query="checkout")]
    korean = [by_token(KOREAN_USER), *joins(KOREAN_ROOM)]
    others = []
    if is_at_least("0.2.0"):
        ann += joins("&leads", "history", "attic")
        ann += [frame("people"), frame("retention", room="attic")]
        ann += [frame("audit", before=time.time_ns() // 1000)]
        bob += [*joins("&leads"), frame("who", room="&leads"), frame("devices")]
        korean += joins("&leads")
        others += [
            [by_token("gus")],
            [by_token("eve")],
            [by_password("eve")],
            [by_password("bob", FORMER_PASSWORD), by_password("bob")],
            [by_password(KOREAN_USER)],
            [frame("ticket", ticket=team.notes["invitation"])],
            [frame("user_join", token=team.notes["app"]), *joins("lobby")],
        ]
    if is_at_least("0.3.0"):
        ann += joins(team.conversation)
        ann += [frame("directory"), frame("team"), frame("room_files", room="ops")]
        bob += [frame("unread"), frame("mentions"), frame("notify"), frame("pins", room="ops")]
        bob += [frame("thread", room="ops", id=team.thread)]
        others += [[by_token("oscar")]]
    if is_at_least("0.4.0"):
        ann += [frame("groups"), frame("archived_rooms"), *joins("design")]
        bob += [frame(kind) for kind in ("saved", "followed_threads", "preferences")]
        bob += [frame("urgent_messages")]
        code = frame("one_time_code", code=team.recovery_code)
        others += [[by_password("dora"), code, by_password("dora"), frame("second_factor")]]
    return [ann, bob, korean, *others]
