"""Lets a small team use everything that the release can store."""

import base64
import hmac
import re
import time

from machine import ADDRESS, ROOT, SERVER_HOME, Connection, Frame, is_at_least, operate, run

PASSWORD = "tea at four"
FORMER_PASSWORD = "coffee at nine"

KOREAN_USER = "민준"
KOREAN_ROOM = "회의실"

FILE_TEXT = "1. Promote db2\n2. Tell everybody\n"

IRC_LOG = """--- Log opened Mon Mar 02 09:00:00 2020
09:01 <grace> the first message, long ago
09:02 <linus> grace: and its answer
"""


class Team:
    """The people's connections, and the values that the tests need beside the node's answers."""

    def __init__(self) -> None:
        self.people: dict[str, Connection] = {}
        self.notes: Frame = {}
        self.ann = self.add("ann", "lobby", "ops", KOREAN_ROOM)
        self.bob = self.add("bob", "lobby", "ops")
        self.thread = ""
        self.conversation = ""
        self.recovery_code = ""

    def add(self, name: str, *rooms: str, **fields: object) -> Connection:
        person = Connection()
        person.ask("user_join", name=name, **fields)
        for room in rooms:
            person.ask("join", room=room)
        self.people[name] = person
        return person

    def leave(self) -> None:
        for person in self.people.values():
            person.close()


def write() -> Team:
    team = Team()
    chapters = [
        ("0.1.0", messages),
        ("0.2.0", accounts),
        ("0.2.0", imports_and_retention),
        ("0.3.0", files_and_settings),
        ("0.4.0", groups_and_marks),
        ("0.4.0", changed_rooms),
        ("0.4.0", second_factor),
        ("0.5.0", changed_app),
        ("0.6.0", rotation),
        ("0.7.0", escalation),
    ]
    for release, chapter in chapters:
        if is_at_least(release):
            chapter(team)
    return team


def messages(team: Team) -> None:
    ann, bob = team.ann, team.bob
    hello = ann.say("lobby", 'Hello, "team" 👋\nA second line, with a \\ and Ärger')
    bob.ask("react", room="lobby", id=hello, emoji="👍", on=True)
    bob.ask("react", room="lobby", id=hello, emoji="🎉", on=True)
    bob.ask("react", room="lobby", id=hello, emoji="🎉", on=False)
    ann.ask("edit", room="lobby", id=ann.say("lobby", "an obsolete typo"), text="a corrected text")
    bob.ask("delete", room="lobby", id=bob.say("lobby", "an obsolete blunder for @ann"))

    ann.ask("topic", room="ops", topic="deploys are frozen")
    team.thread = ann.say("ops", "Why does checkout fail?")
    reply = bob.say("ops", "The disk is full", reply_to=team.thread)
    bob.ask("read", room="ops", since=bob.ask("join", room="ops")["since"])
    ann.say("ops", "@bob please clean it up", reply_to=reply)
    ann.say("ops", "Bob has not read this")

    ann.say("@bob", "a direct message")
    bob.say("@ann", "and its answer")

    korean = team.add(KOREAN_USER, KOREAN_ROOM)
    greeting = korean.say(KOREAN_ROOM, "안녕하세요")
    korean.ask("react", room=KOREAN_ROOM, id=greeting, emoji="👍", on=True)
    ann.say(KOREAN_ROOM, f"@{KOREAN_USER} 반갑습니다")


def accounts(team: Team) -> None:
    ann, bob = team.ann, team.bob
    ann.ask("password", new=PASSWORD)
    bob.ask("password", new=FORMER_PASSWORD)
    bob.ask("password", new=PASSWORD, old=FORMER_PASSWORD)
    team.people[KOREAN_USER].ask("password", new=PASSWORD)
    if is_at_least("0.5.0"):
        operate("user", "role", "ann", "owner", "--yes")
    else:
        operate("owner", "ann")
    ann.ask("rank", user="bob", rank="administrator")

    spammer = team.add("eve", "lobby")
    spammer.ask("password", new=PASSWORD)
    spammer.say("lobby", "Buy now")
    ann.ask("remove", user="eve", on=True, why="spam")
    team.add("gus", "lobby").say("lobby", "I am only a guest")

    ann.ask("create", room="&leads")
    ann.ask("join", room="&leads")
    ann.ask("member", room="&leads", user="bob", on=True)
    ann.say("&leads", "Only the leads read this")

    team.notes["webhook"] = ann.ask("app", name="alerts", rooms=["ops"], on=True)["token"]
    team.notes["app"] = ann.ask("app", name="robot", rooms=["ops"], read=True, on=True)["token"]
    team.notes["invitation"] = ann.ask("ticket", **{"for": "invite"}, days=7)["ticket"]


def imports_and_retention(team: Team) -> None:
    """Only an import brings messages that are old enough to expire."""
    team.notes["irc_log"] = IRC_LOG
    for room, text in (("history", IRC_LOG), ("attic", IRC_LOG.replace("first", "obsolete"))):
        log = ROOT / f"#{room}.log"
        log.write_text(text)
        operate("import", "irc", str(log), "--zone", "UTC")
        team.ann.ask("join", room=room)
    team.ann.say("attic", "This message has not expired yet")
    if is_at_least("0.5.0"):
        operate("room", "retention", "attic", "30", "--now", "--yes")
    else:
        operate("retain", "30", "--room", "attic", "--now")


def files_and_settings(team: Team) -> None:
    ann, bob = team.ann, team.bob
    plan = ROOT / "plan.txt"
    plan.write_text(FILE_TEXT)
    run(
        SERVER_HOME,
        "send",
        "--node",
        ADDRESS,
        "--name",
        "cron",
        "--room",
        "ops",
        "--file",
        str(plan),
    )
    text = ann.ask("history", room="ops")["messages"][-1]["text"]
    team.notes["file"] = {"link": re.findall(r"\]\((.*)\)", text)[0], "text": FILE_TEXT}

    ann.ask("react", room="ops", id=team.thread, emoji="📌", on=True)
    bob.ask("profile", full_name="Bob Berg", status="on call")
    bob.ask("notify", words=["checkout"], quiet="22:00-07:00", zone="Europe/Berlin")
    bob.ask("notify", room="ops", level="all")
    ann.ask("set_team", name="Acme", rooms=["lobby"])
    team.conversation = ann.ask("conversation", users=["bob", KOREAN_USER])["room"]
    ann.ask("join", room=team.conversation)
    ann.say(team.conversation, "We are three")

    team.add("oscar", "lobby").say("lobby", "an obsolete message of an erased person")
    if is_at_least("0.5.0"):
        operate("user", "erase", "oscar", "--yes")
    else:
        operate("erase", "oscar")


def groups_and_marks(team: Team) -> None:
    ann, bob = team.ann, team.bob
    ann.ask("set_group", name="oncall", users=["ann", "bob"])
    page = ann.say("ops", "@oncall the shop is down")
    ann.ask("urgent", id=page, on=True)
    bob.ask("acknowledge", id=page)
    bob.ask("save", id=team.thread, on=True)
    bob.ask("follow_thread", id=team.thread, on=True)
    bob.ask("preferences", room="ops", favourite=True)


def changed_rooms(team: Team) -> None:
    ann = team.ann
    for room in ("desgin", "launch"):
        ann.ask("join", room=room)
        ann.say(room, f"Welcome to {room}")
    ann.ask("rename_room", room="desgin", name="design")
    ann.ask("archive_room", room="launch", confirm=True)


def second_factor(team: Team) -> None:
    dora = team.add("dora")
    dora.ask("password", new=PASSWORD)
    setup = dora.ask("second_factor", action="begin")["setup"]
    code = one_time_code(setup["key"])
    dora.ask("second_factor", action="on", setup=setup["id"], code=code, password=PASSWORD)
    team.recovery_code = setup["recovery_codes"][0]


def one_time_code(key: str) -> str:
    """Returns the present code of RFC 6238."""
    step = int(time.time()) // 30
    digest = hmac.digest(base64.b32decode(key + "=" * (-len(key) % 8)), step.to_bytes(8), "sha1")
    number = int.from_bytes(digest[digest[-1] & 0xF :][:4]) & 0x7FFF_FFFF
    return f"{number % 1_000_000:06}"


def changed_app(team: Team) -> None:
    change = {"action": "change_app_rooms", "name": "robot", "add": ["lobby"]}
    team.ann.ask("admin_change", change=change, confirm=True)


def rotation(team: Team) -> None:
    operate("group", "rotate", "oncall", "bob", "ann", "--zone", "Europe/Berlin", "--yes")


def escalation(team: Team) -> None:
    team.ann.ask("set_group", name="leads", users=["ann"])
    operate("group", "rotate", "oncall", "--then", "leads", "--yes")
