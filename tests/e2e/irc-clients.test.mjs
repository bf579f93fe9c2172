// Tests weechat and irssi in the same rooms as the web app: talk, long texts, and what arrived while one was away.

import assert from "node:assert/strict";

import { messages, say_and_wait, say, show_all } from "./support/browser.mjs";
import { irc_team } from "./support/irc.mjs";
import { count, until } from "./support/programs.mjs";
import { article } from "./support/stack.mjs";
import { DESKTOP, room_link } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const MULTILINE = ["batch", "message-tags", "draft/multiline"];
const HISTORY = ["batch", "message-tags", "server-time", "draft/chathistory", "draft/read-marker"];

/** Starts a chat whose members have joined #ops, and opens that room in carol's page. */
async function in_ops(browser, on_end, names, options) {
  const team = await irc_team(browser, on_end, options);
  for (const name of ["carol", ...names]) (await team.member(name, "ops")).close();
  return { team, carol: await team.sign_in("carol", DESKTOP, `${team.url}#ops`) };
}

const numbered = (word, length) => Array.from({ length }, (_, n) => `${word} ${n + 1}.`);
const texts_like = async (page, pattern) => (await messages(page)).flatMap(({ text }) => text.match(pattern) ?? []);

test("weechat, irssi and the web app talk in a room and directly, and each shows every message once", async ({ browser, on_end }) => {
  const { team, carol } = await in_ops(browser, on_end, ["alice", "bob"], { rate: 5 });
  const [alice, bob] = await Promise.all([team.weechat("alice"), team.irssi("bob")]);
  await Promise.all([alice.go_to("#ops"), bob.go_to("#ops")]);
  const everybody_shows = (text) => Promise.all([alice.shows(text), bob.shows(text), article(carol, text).waitFor()]);
  const said = ["from weechat, grüße", "from irssi, 日本語", "from the page", "waves", "that is all"];
  alice.say(said[0]);
  await everybody_shows(said[0]);
  bob.say(said[1]);
  await everybody_shows(said[1]);
  await say(carol, said[2]);
  await everybody_shows(said[2]);
  alice.say(`/me ${said[3]}`);
  await everybody_shows(said[3]);
  await bob.shows("* alice waves");
  await say_and_wait(carol, said[4]);
  await everybody_shows(said[4]);
  const views = [await alice.settled(), await bob.settled(), (await messages(carol)).map(({ text }) => text).join("\n")];
  for (const view of views) for (const text of said) assert.equal(count(view, text), 1, `${text}\n${view}`);

  await test.step("60 pasted lines arrive in order, although the node takes 5 a second", async () => {
    const pasted = numbered("pasted", 60);
    await show_all(carol);
    alice.paste(`${pasted.join("\n")}\n`);
    await alice.shows("Paste 60 lines");
    alice.press("C-y");
    await bob.shows("pasted 60.", 60_000);
    await article(carol, "pasted 60.").waitFor();
    await expect.poll(() => texts_like(carol, /pasted \d+\./)).toEqual(pasted);
    assert.deepEqual((await bob.settled()).match(/pasted \d+\./g), pasted);
  });

  bob.say("/msg alice only for alice");
  await alice.go_to("bob");
  await alice.shows("only for alice");
  alice.say("only for bob");
  await bob.go_to("alice");
  await bob.shows("only for bob");
  for (const view of [await alice.settled(), await bob.settled()]) {
    assert.deepEqual(view.match(/only for \w+/g), ["only for alice", "only for bob"]);
  }
  bob.say("/msg carol only for carol");
  await room_link(carol, /^bob/).click();
  await article(carol, "only for carol").waitFor();
  await say(carol, "only from carol");
  await bob.go_to("carol");
  await bob.shows("only from carol");
  assert.deepEqual((await bob.settled()).match(/only \w+ \w+/g), ["only for carol", "only from carol"]);
  await expect.poll(() => texts_like(carol, /only \w+ \w+/)).toEqual(["only for carol", "only from carol"]);
});

test("long texts and code reach irssi whole, and no text becomes a command", async ({ browser, on_end }) => {
  const { team, carol } = await in_ops(browser, on_end, ["bob", "dora", "emil"]);
  const [bob, dora, emil] = await Promise.all([team.irssi("bob"), team.raw("dora"), team.raw("emil", MULTILINE)]);
  await bob.go_to("#ops");
  const shown_from = async (name) => [...(await bob.settled()).matchAll(new RegExp(`<.${name}> (.*)`, "g"))].map((row) => row[1]);

  const code = ["```", "fn main() {", '    println!("a  *b*  c");', "}", "```"];
  const words = Array.from({ length: 500 }, (_, n) => `w${String(n).padStart(4, "0")}é🎉`);
  const long = `${words.join(" ")}!`;
  assert.equal([...long].length, 4000);
  const commands = ["good night", "QUIT :gone", ":chat KICK #ops bob"];
  for (const text of [code.join("\n"), long, commands.join("\n")]) await say(carol, text);
  await bob.shows(commands.at(-1));
  const rows = await shown_from("carol");
  assert.deepEqual(rows.slice(0, code.length), code);
  assert.equal(rows.slice(code.length, -commands.length).join(" "), long);
  assert.deepEqual(rows.slice(-commands.length), commands);
  await dora.gets("the last line", (line) => line.text === commands.at(-1));
  assert.deepEqual(dora.lines.filter((line) => line.bytes > 512 || ["QUIT", "KICK"].includes(line.command) && line.from !== "carol"), []);

  const batch = ["the plan:", "QUIT", "and then lunch"];
  await emil.ask("BATCH +1 draft/multiline #ops", ...batch.map((text) => `@batch=1 PRIVMSG #ops :${text}`), "BATCH -1");
  await article(carol, "and then lunch").waitFor();
  await expect.poll(() => texts_like(carol, /the plan:\nQUIT\nand then lunch/)).toEqual([batch.join("\n")]);
  await bob.shows("and then lunch");
  assert.deepEqual(await shown_from("emil"), batch);
});

test("irssi gets what it has missed on connecting, and not again at the next reconnect", async ({ browser, on_end }) => {
  const team = await irc_team(browser, on_end);
  (await team.member("alice", "ops")).close();
  const carol = await team.member("carol", "ops");
  const alice = await team.irssi("alice");
  await alice.go_to("#ops");
  alice.say("/query *chat token");
  const [token] = await until("the token is shown", () => alice.screen().match(/[\w.-]{100,}/));
  alice.save_password(token);
  const disconnect = async () => {
    alice.say("/disconnect chat");
    await until("alice is offline", async () => !JSON.stringify(await carol.ask({ type: "who", room: "ops" })).includes("alice"));
  };
  await disconnect();

  const missed = numbered("missed", 30);
  for (const text of missed) await carol.send(text);
  await carol.send("missed directly", { room: "@alice" });
  alice.say("/connect chat");
  await alice.go_to("carol");
  await alice.shows("missed directly");
  await alice.go_to("#ops");
  await alice.shows("missed 30.");
  assert.deepEqual((await alice.settled()).match(/missed \d+\./g), missed);
  // The answer to this command shows that the bridge has also read irssi's confirmation of the messages.
  alice.say("/query *chat token");
  await until("the token is shown again", () => count(alice.screen(), token) === 2);

  await disconnect();
  await carol.send("something new");
  await carol.send("something direct", { room: "@alice" });
  alice.say("/connect chat");
  await alice.go_to("#ops");
  await alice.shows("something new");
  assert.deepEqual((await alice.settled()).match(/missed \d+\./g), missed);
  await alice.go_to("carol");
  await alice.shows("something direct");
  assert.equal(count(await alice.settled(), "missed directly"), 1);
});

test("CHATHISTORY pages through 1,000 messages, and IRC and the web app share what is read", async ({ browser, on_end }) => {
  const team = await irc_team(browser, on_end);
  (await team.member("alice", "lobby", "ops")).close();
  const carol = await team.member("carol", "ops");
  const sent = numbered("old", 1000);
  for (let at = 0; at < sent.length; at += 100) await Promise.all(sent.slice(at, at + 100).map((text) => carol.send(text)));
  const alice = await team.raw("alice", HISTORY);
  const history = async (words) => (await alice.ask(`CHATHISTORY ${words}`)).filter((line) => line.command === "PRIVMSG");
  let all;
  for (const [reference, tag] of [["msgid", "msgid"], ["timestamp", "time"]]) {
    all = [];
    let page = await history("LATEST #ops * 150");
    while (page.length > 0 && all.length <= sent.length) {
      all.unshift(...page);
      page = await history(`BEFORE #ops ${reference}=${page[0].tags[tag]} 150`);
    }
    assert.deepEqual(all.map((line) => line.text), sent, `by ${reference}`);
  }

  const page = await team.sign_in("alice", DESKTOP, `${team.url}#lobby`);
  await room_link(page, /^ops .*unread/).waitFor();
  await alice.ask(`MARKREAD #ops timestamp=${all.at(-1).tags.time}`);
  await room_link(page, /^ops$/).waitFor();
  await carol.send("a new one");
  const { tags } = await alice.gets("the new message", (line) => line.text === "a new one");
  await room_link(page, "ops 1 unread").click();
  await alice.gets("the read marker", (line) => line.command === "MARKREAD" && line.text === `timestamp=${tags.time}`);
});
