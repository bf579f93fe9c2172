// A room in which one client talks with pat, who is connected to a machine that stays.

import assert from "node:assert/strict";
import { setTimeout as sleep } from "node:timers/promises";

import { count } from "../../e2e/support/programs.mjs";
import { png } from "../../e2e/support/sample-files.mjs";
import { SHARED_NAME } from "./network.mjs";
import { run, until } from "./processes.mjs";

/** pat's messages around a death, and the pause between them. The machine dies after the second. */
const STREAM = { length: 6, pause_ms: 200 };
export const STREAM_LEAD_MS = 1.5 * STREAM.pause_ms;

/** A node limits the uploads that one user has at a time, so pat's take turns. */
let last_upload = Promise.resolve();

export class Conversation {
  /** The texts that the room must have, each once. */
  #texts = [];
  #pat;
  #survivor;
  #streamed;

  static async open(team, survivor, room) {
    const conversation = new Conversation();
    conversation.room = room;
    conversation.#survivor = survivor;
    await conversation.reconnect(team);
    return conversation;
  }

  async reconnect(team, survivor = this.#survivor) {
    this.#survivor = survivor;
    this.#pat?.close();
    this.#pat = await team.connect("pat", this.#survivor);
    await this.#pat.join(this.room);
  }

  /** Returns a text that the client is going to send. */
  expect(word) {
    this.#texts.push(`${word} in ${this.room}.`);
    return this.#texts.at(-1);
  }

  async say(word) {
    const text = this.expect(word);
    await this.#pat.send(this.room, text);
    return text;
  }

  async pin(text) {
    const { id } = await this.arrives(text);
    await this.#pat.ask({ type: "react", room: this.room, id, emoji: "📌", on: true });
  }

  async send_image(name) {
    const url = `https://${SHARED_NAME}/files/${name}?room=${this.room}&send=true`;
    const upload = ["-X", "PUT", "--data-binary", "@-", "-H", `Authorization: Bearer ${this.#pat.token}`];
    const there = ["--resolve", `${SHARED_NAME}:443:${this.#survivor.address}`];
    const send = () => run(["curl", "-fsS", ...there, ...upload, url], { input: png(90, 30) });
    await (last_upload = last_upload.then(send, send));
  }

  start_stream() {
    const numbers = Array.from({ length: STREAM.length }, (_, at) => at + 1);
    const say = (number) => sleep((number - 1) * STREAM.pause_ms).then(() => this.say(`Number ${number}`));
    this.#streamed = Promise.all(numbers.map(say));
  }

  /** Waits until `read` returns a text with all messages of the stream. */
  async stream_is_shown(read) {
    const texts = await this.#streamed;
    await until(`the client in ${this.room} shows pat's messages`, async () => {
      const shown = await read();
      return texts.every((text) => shown.includes(text));
    });
  }

  /** Waits until pat has a message that contains `text`, and returns it. */
  arrives(text, deadline_ms) {
    const find = async () =>
      (await this.#pat.history(this.room)).find((message) => message.text.includes(text));
    return until(`pat gets "${text}"`, find, deadline_ms);
  }

  /**
   * Checks that the room, and what the client shows if it shows anything, has each text once. With
   * `repeats_last_moment`, the client may show the stream around the death twice.
   */
  async assert_each_once(shown, repeats_last_moment) {
    const stored = (await this.#pat.history(this.room)).map(({ text }) => text).join("\n");
    const repeatable = repeats_last_moment ? await this.#streamed : [];
    for (const text of this.#texts) {
      assert.equal(count(stored, text), 1, `"${text}" in:\n${stored}`);
      if (shown === undefined) continue;
      const allowed = repeatable.includes(text) ? [1, 2] : [1];
      assert.ok(allowed.includes(count(shown, text)), `"${text}" is shown ${count(shown, text)} times`);
    }
  }

  close() {
    this.#pat.close();
  }
}
