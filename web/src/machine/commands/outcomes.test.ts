/** Types each command in several situations. The snapshots have the requests, the dialogs and the wording that follow. */
import { expect, test } from "vitest";
import { COMMANDS } from "../../protocol/generatedCommands";
import type { ServerFrame } from "../../protocol/frames";
import type { Rank, TargetInfo } from "../../protocol/generated";
import { changeDraft } from "../messages/composer";
import { PIN } from "../model/reactionSigns";
import { TestClient } from "../testClient";
import { BOB, errorFrame, LENA, MY_UID, notifyFrame, OWN, PHONE, wireMessage } from "../testFrames";
import { TestNode } from "../testNode";
import { submitComposer } from "./slashCommands";

/** A line to type, and the node's answer to its last request. */
type Case = string | [line: string, answer: ServerFrame];

const OK = { type: "ok" } as const;
const DONE = { type: "done" } as const;
const REFUSED = errorFrame("forbidden");
const MIA = { name: "mia", uid: MY_UID };

/** Returns a member's client in a room with a message of mia, one of bob that he has pinned, and one of lena. */
function inRoom(room: string, rank: Rank = "member"): TestClient {
  const messages = [OWN, { reactions: { [PIN]: ["bob"] } }, { from: "lena", uid: "lena" }].map((fields, at) =>
    wireMessage(at + 1, { room, ...fields }),
  );
  const client = TestClient.member(messages, { current: room });
  client.receive({ type: "rank", rank });
  return client;
}

/** Describes what each case does to a new client. */
function outcomes(start: () => TestClient, cases: Case[]): string {
  const lines = cases.flatMap((one) => {
    const [line, answer] = typeof one === "string" ? [one] : one;
    const client = start();
    const before = visibleState(client);
    client.run(changeDraft, line);
    client.answer();
    client.run(submitComposer, "n1");
    const sent = client.takeSent();
    if (answer) client.receive({ ...answer, re: sent.at(-1)?.re } as ServerFrame);
    const results = [
      ...sent.map(({ type, re: _re, ...fields }) => `sends ${type} ${JSON.stringify(fields)}`),
      ...visibleState(client).filter((part) => !before.includes(part)),
    ];
    return [answer ? `${line} → ${answer.type}` : line, ...results.map((result) => `    ${result}`)];
  });
  return `\n${lines.join("\n")}\n`;
}

function visibleState(client: TestClient): string[] {
  const { current, overlay, panel, toasts } = client.state;
  const note = current === "" ? null : client.room().note;
  return [
    current === "" ? `looks for ${client.state.roomStates.sought?.name}` : `room ${current}`,
    `dialog ${JSON.stringify({ ...overlay, command: undefined })}`,
    `panel ${panel}`,
    ...(note ? [`${note.tone}: ${note.text}`] : []),
    ...toasts.map(({ tone, text }) => `${tone} toast: ${text}`),
    ...Object.entries(client.saved)
      .filter(([key]) => !["current", "left", "alerts"].includes(key))
      .map(([key, value]) => `saves ${key} ${value}`),
  ];
}

const split = (lines: string) => lines.trim().split(/\s*[|\n]\s*/);

test("each command without arguments", () => {
  expect(
    outcomes(
      () => inRoom("ops"),
      COMMANDS.map(({ names }) => `/${names[0]}`),
    ),
  ).toMatchSnapshot();
});

test("a member in a public room", () => {
  const lines = split(`
    /join a b | /join @mia | /join mia | /mute nowhere | /star lobby | /star nowhere | /read lobby | /read nowhere
    /theme dark | /theme light | /theme terminal | /code K7QF2M4Z | /ignore a b | /ignore lena | /topic - | /search disk
    /react smile | /forward tea | /reply yes | /delete nobody | /delete bob | /replies fold | /replies some
    /open #message=bob.2 | /offline off | /offline on | /offline maybe | /whois nobody | /create &leads bob
    /msg bob, lena is late | /msg bob, lena | /msg bob, nobody | /urgent @bob help
    /room rename tea | /room rename lobby hall | /room archive #Tea | /room unarchive | /rename a b keep c
    /notify words | /notify words a b | /notify names | /notify urgent | /notify names maybe | /notify alarms
    /notify test | /notify text 1 all | /notify text 1 some
    /page @bob help | /pages state:open db1 | /pause monitor | /pause monitor 2h db1 disk | /pause monitor off
  `);
  expect(outcomes(() => inRoom("ops"), lines)).toMatchSnapshot();
});

test("the node's answers", () => {
  const directory: ServerFrame = { type: "directory", people: [], apps: [] };
  const preferences = { type: "preferences", ...new TestNode().preferences } as const;
  expect(
    outcomes(
      () => inRoom("ops"),
      [
        ["/nick maria", OK],
        ["/topic tea", REFUSED],
        ["/add bob", DONE],
        ["/add bob", REFUSED],
        ["/unpin", DONE],
        ["/unpin", REFUSED],
        ["/status lunch", directory],
        ["/status -", directory],
        ["/fullname Mia", REFUSED],
        ["/picture off", directory],
        ["/picture off", REFUSED],
        ["/away", OK],
        ["/away", errorFrame("unknown_type")],
        ["/read", DONE],
        ["/read", REFUSED],
        ["/silence bob 0", OK],
        ["/silence bob 0", REFUSED],
        ["/group oncall bob", { type: "groups", groups: [], warning: "bob has no phone" }],
        ["/notify alarms off", preferences],
        ["/notify alarms on", preferences],
        ["/notify alarms on", REFUSED],
        ["/open #message=a.1", errorFrame("no_such_message")],
        ["/open #message=a.1", errorFrame("unavailable")],
        ["/notify mentions", notifyFrame()],
        ["/dnd off", notifyFrame()],
      ],
    ),
  ).toMatchSnapshot();
});

test("a member with a profile, a group, urgent messages and notification targets", () => {
  const mail: TargetInfo = {
    id: "b2",
    kind: "mail",
    name: "mia@example.org",
    text: "all",
    unconfirmed: true,
  };
  const settings = (fields = {}) => notifyFrame({ targets: [PHONE, mail], quiet: "22:00-07:00", ...fields });
  const start = () => {
    const client = inRoom("ops");
    const urgent = { room: "ops", from: "mia", text: "", people: [], state: "open" as const, round: 0 };
    client.receive(settings());
    client.receive({
      type: "directory",
      people: [{ ...MIA, presence: "online", status: "lunch" }],
      apps: [],
    });
    client.receive({ type: "groups", groups: [{ name: "oncall", members: [BOB, LENA] }] });
    client.receive({
      type: "urgent_messages",
      messages: [`${MY_UID}.1`, `${MY_UID}.2`, "bob.3"].map((id, since) => ({ ...urgent, id, since })),
    });
    return client;
  };
  expect(
    outcomes(start, [
      "/status",
      "/quiet",
      "/resolve",
      "/group oncall",
      ["/group oncall off", { type: "groups", groups: [] }],
      ["/notify ntfy https://ntfy.example/a", settings({ target: "a1" })],
      ["/notify mail mia@example.org", settings({ target: "b2" })],
      ["/notify code 1234", settings({ target: "b2" })],
      ["/notify text 1 all", settings()],
      ["/notify off 1", settings()],
      ["/notify test", REFUSED],
      [
        "/notify test",
        settings({
          tests: [
            { id: "a1", ok: true, answer: "200" },
            { id: "c3", ok: false, answer: "410" },
          ],
        }),
      ],
    ]),
  ).toMatchSnapshot();
});

test("an owner in the lobby", () => {
  const lines = split(`
    /admin bob | /codes | /team | /group | /invite | /private | /ban | /ban mia | /access open | /access some | /app cron
    /external | /external cleo | /external cleo add | /invite ops external until 2030-01-01 | /2fa optional
  `);
  expect(
    outcomes(
      () => inRoom("lobby", "owner"),
      [...lines, ["/role bob member", { type: "people", people: [] }], ["/ban bob", REFUSED]],
    ),
  ).toMatchSnapshot();
});

test("the moderator of a private room", () => {
  const start = () => {
    const client = inRoom("&leads");
    client.receive({
      type: "user_list_update",
      room: "&leads",
      total: 1,
      members: [{ ...MIA, manager: true }, BOB],
    });
    return client;
  };
  expect(
    outcomes(start, [
      ...split("/audit | /private | /expel | /expel mia | /moderator | /moderator lena"),
      ["/moderator bob", OK],
      ["/silence bob 0", OK],
    ]),
  ).toMatchSnapshot();
});

test("a direct conversation", () => {
  expect(
    outcomes(
      () => inRoom("@bob"),
      split(
        "/who | /mute | /topic | /remove | /expel bob | /private | /room archive | /room archive ops | /add lena | /ignore bob | /reply yes | /invite external",
      ),
    ),
  ).toMatchSnapshot();
});

test("a guest in an empty room", () => {
  expect(
    outcomes(
      TestClient.inLobby,
      split("/app | /codes | /picture | /offline | /pin | /unpin | /reply yes | /edit | /delete | /whoami"),
    ),
  ).toMatchSnapshot();
});

test("without a connection", () => {
  const start = () => {
    const client = inRoom("ops", "owner");
    client.loseConnection();
    return client;
  };
  expect(
    outcomes(
      start,
      split(
        "/topic tea | /remove | /retain | /ban bob | /read | /leave | /join tea | /msg bob,lena | /msg gus | /notify words tea | /whoami",
      ),
    ),
  ).toMatchSnapshot();
});
