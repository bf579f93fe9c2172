/** What counts as read, in rooms and in threads. The terminal client shares the cases. */
import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import type { ThreadState } from "../../protocol/generated";
import { submitComposer } from "../commands/slashCommands";
import { changeDraft } from "../messages/composer";
import { goToNewest, requestNewer } from "../messages/history";
import type { Room } from "../model/state";
import { isSentMessage } from "../model/timeline";
import { setPanel } from "../panels/ui";
import { finishJump } from "../rooms/jump";
import { openRoom } from "../rooms/rooms";
import { TestClient } from "../testClient";
import { MY_UID, OWN, wireMessage, wireMessages } from "../testFrames";
import { requestThreadState } from "../threads/following";
import { goToFirstUnread } from "../threads/nextUnread";
import { finishThreadJump, onRepliesSeen, onThreadScrolled } from "../threads/threadReading";
import { loadThread, openThread } from "../threads/threads";
import { onMessagesSeen } from "./reading";
import { onScrolled } from "./unread";

type Step = "send" | "newest" | "first unread" | "page down" | "read on" | "reopen";

interface Case {
  name: string;
  unread: number;
  mention: number;
  steps: Step[];
  shows?: "own" | "newest" | "first unread";
  stay_unread: "none" | "unseen";
}

const { cases } = JSON.parse(
  readFileSync(new URL("../../../../tests/cases/reading.json", import.meta.url), "utf8"),
) as { cases: Case[] };

const SCREEN_MESSAGES = 10;
const QUESTION = wireMessage(0, { ...OWN, id: `${MY_UID}.question` });

/** A user in front of a view, which scrolls as the state tells it and reports its messages. */
class Reader {
  readonly client = new TestClient();
  readonly seen = new Set<string>();
  screen: string[] = [];
  private threadReadTs = 0;
  private sentCount = 0;

  constructor(
    { unread, mention }: Case,
    private readonly inThread: boolean,
  ) {
    const { node } = this.client;
    const written = wireMessages(1, unread).map((message) => ({
      ...message,
      ...(message.seq === mention && { text: "@mia" }),
      ...(inThread && { reply_to: QUESTION.id }),
    }));
    this.client.startAsMember({ rooms: ["lobby", "ops"], current: "ops" });
    this.client.settle();
    for (const message of [QUESTION, ...written]) this.client.post(message.seq, message);
    node.override("thread_state", () => ({ type: "thread_state", ...this.threadState() }));
    node.override("read_thread", ({ id }) => {
      const ts = node.messages.find((message) => message.id === id)?.ts ?? 0;
      this.threadReadTs = Math.max(this.threadReadTs, ts);
      return { type: "thread_state", ...this.threadState() };
    });
    node.override("followed_threads", () => ({
      type: "followed_threads",
      threads: inThread ? [this.threadState()] : [],
    }));
    this.open();
  }

  take(step: Step): void {
    const { client, inThread } = this;
    switch (step) {
      case "send":
        client.run(changeDraft, "ok", inThread);
        client.run(submitComposer, `n${++this.sentCount}`, inThread);
        return this.look();
      case "newest":
        client.run(goToNewest, this.place);
        return this.look();
      case "first unread":
        client.run(goToFirstUnread);
        return this.look();
      case "page down":
        if (!inThread) client.run(requestNewer, this.place);
        return this.look(this.screen.at(-1));
      case "read on":
        while (!this.place.reading.following) this.take("page down");
        return;
      case "reopen":
        if (inThread) client.run(setPanel, "none");
        else client.run(openRoom, "ops");
        client.settle();
        return this.open();
    }
  }

  /** Returns bob's messages that the node counts as unread. */
  unreadAtNode(): string[] {
    const { node } = this.client;
    const readTs = this.inThread ? this.threadReadTs : node.room("lobby").readSeq * 1000;
    return node.messages.filter(({ uid, ts }) => uid !== MY_UID && ts > readTs).map(({ id }) => id);
  }

  private get place(): Room {
    return this.client.state.thread ?? this.client.lobby;
  }

  private open(): void {
    const { client } = this;
    client.run(openRoom, "lobby");
    client.settle();
    if (!this.inThread) return this.look();
    client.run(openThread, QUESTION.id);
    client.run(loadThread);
    client.run(requestThreadState);
    client.answer();
    this.look(client.state.attention.openThread?.first_unread);
  }

  /** Shows the screen that begins with `topId`, or else the one that the state asks for. */
  private look(topId?: string): void {
    const { client, inThread } = this;
    client.answer();
    const { reading, timeline, history } = this.place;
    const ids = timeline.filter(isSentMessage).map(({ id }) => id);
    const wanted = topId ?? reading.jumpTarget ?? (reading.following ? ids.at(-1) : this.screen[0]);
    const lastTop = Math.max(0, ids.length - SCREEN_MESSAGES);
    const top = Math.min(ids.indexOf(wanted ?? ""), lastTop);
    this.screen = ids.slice(top, top + SCREEN_MESSAGES);
    for (const id of this.screen) this.seen.add(id);
    if (inThread) {
      client.run(finishThreadJump);
      client.run(onThreadScrolled, top === lastTop);
    } else {
      client.run(finishJump, "lobby");
      client.run(onScrolled, "lobby", top === lastTop && !history.hasNewer);
    }
    client.run(inThread ? onRepliesSeen : onMessagesSeen, this.screen[0] ?? "", this.screen.at(-1) ?? "");
    client.settle();
  }

  private threadState(): ThreadState {
    const { messages } = this.client.node;
    const unread = this.unreadAtNode();
    return {
      room: "lobby",
      id: QUESTION.id,
      from: "mia",
      text: "",
      replies: messages.length - 1,
      last: messages.at(-1)?.ts ?? 0,
      following: true,
      unread: unread.length,
      ...(unread[0] && { first_unread: unread[0] }),
    };
  }
}

describe.each(["room", "thread"])("in a %s", (place) => {
  test.each(cases)("$name", (example) => {
    const reader = new Reader(example, place === "thread");
    const written = wireMessages(1, example.unread).map(({ id }) => id);
    const unseen = () => written.slice(written.findIndex((id) => !reader.seen.has(id)));
    let firstUnread = written[0];
    for (const step of example.steps) {
      [firstUnread] = unseen();
      reader.take(step);
    }
    const shown = {
      own: reader.client.node.messages.at(-1)?.id,
      newest: written.at(-1),
      "first unread": firstUnread,
    };
    if (example.shows) expect(reader.screen).toContain(shown[example.shows]);
    expect(reader.unreadAtNode()).toEqual(example.stay_unread === "none" ? [] : unseen());
  });
});

test("a message that was written offline does not read what the user has missed", () => {
  const client = TestClient.member(wireMessages(1, 2));
  client.loseConnection();
  client.submitText("ok", "n1");
  client.node.messages.push(...wireMessages(3, 62));
  client.connect();
  client.settle();
  expect(client.lobby).toMatchObject({ unread: 60, reading: { mode: "jumped", following: true } });
});
