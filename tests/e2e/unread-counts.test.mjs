// A property test: after each random event, all badges, titles and lists of both clients show the node's counts.
// CHAT_COUNT_SEEDS=1,2,3 plays other sequences.
import { program } from "./support/programs.mjs";
import { empty_team, PASSWORD } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

const STEPS = 60;
const RESTART_EVERY = 25;
/** Both clients show the lobby, and so read it. Its threads stay unread. */
const ROOMS = ["lobby", "ops", "dev", "@bob"];
const number_in = (text, pattern) => Number(pattern.exec(text)?.[1] ?? 0);
const sum = (numbers) => numbers.reduce((all, number) => all + number, 0);

/** The title is worked out from the lists of messages, and not from `in_threads` as the clients do. */
async function node_counts(ann) {
  const { rooms } = await ann.ask({ type: "unread", folded: true });
  const { threads } = await ann.ask({ type: "followed_threads", unread: true });
  let mentions = 0;
  for (let page = { next: undefined }, is_first = true; is_first || page.next; is_first = false) {
    page = await ann.ask({ type: "mentions", before: page.next });
    mentions += page.unread.length;
  }
  const of = (name) => rooms.find(({ room }) => room === name);
  return {
    title: mentions + of("@bob").count,
    mentions,
    replies: sum(threads.map(({ unread }) => unread)),
    rooms: ROOMS.map((name) => [of(name).count, of(name).mentions]),
    list: Object.fromEntries(threads.map(({ text, unread }) => [text, unread])),
    in_lobby: Object.fromEntries(threads.filter(({ room }) => room === "lobby").map(({ text, unread }) => [text, unread])),
  };
}

/** Returns the number of new replies for each thread that has any. Texts that disagree about a thread give all their numbers. */
function by_topic(texts) {
  const counts = {};
  for (const text of texts) {
    const topic = /topic\d+/.exec(text)?.[0];
    const count = number_in(text, /(\d+) new/);
    if (count > 0) counts[topic] = (counts[topic] ?? count) === count ? count : [counts[topic], count];
  }
  return counts;
}

async function page_counts(page) {
  const texts = (selector) => page.locator(selector).allInnerTexts();
  const links = await texts("nav a");
  const buttons = await texts("aside button");
  const badge = (name) => number_in(buttons.find((text) => text.startsWith(name)), /(\d+)/);
  const of_room = (name) => {
    const link = links.find((text) => text.includes(name.replace("@", "")));
    const unread = number_in(link, /(\d+)\s+unread/);
    const mentions = number_in(link, /@(\d+)/);
    return [Math.max(unread, mentions), name === "@bob" ? unread : mentions];
  };
  // A pointer right below its thread names no topic, so it gets the text above it.
  const rows = await texts("[role=log] :is(article, [data-pointer-id])");
  const named = rows.map((text, at) => (text.includes("thread above") ? `${text} ${rows[at - 1]}` : text));
  return {
    title: number_in(await page.title(), /^\((\d+)\)/),
    mentions: badge("Mentions"),
    replies: badge("Threads"),
    rooms: ROOMS.map(of_room),
    list: by_topic(await texts("[aria-label=Threads] li")),
    in_lobby: by_topic(named),
  };
}

/** The terminal shows its list of threads over the room, so each look covers one of the two. */
function terminal_counts(terminal) {
  const screen = terminal.screen();
  const title = number_in(terminal.title(), /!(\d+)/);
  if (screen.includes("Enter opens")) return { title, list: by_topic(screen.match(/\d+ new · .*\n.*/g) ?? []) };
  const of_room = (name) => {
    const [, mentions = 0, unread = mentions] = new RegExp(`^.{0,6}${name} +(?:!(\\d+) ?)?(\\d+)?`, "m").exec(screen);
    return [Number(unread), Number(mentions)];
  };
  return {
    title,
    replies: number_in(screen, /!(\d+) in threads/),
    rooms: ROOMS.map(of_room),
    in_lobby: by_topic([
      ...(screen.match(/topic\d+.*\n.*↳ \d+ repl.*/g) ?? []),
      ...(screen.match(/↳ \d+ new repl.*topic\d+/g) ?? []),
      ...[...screen.matchAll(/(topic\d+).*\n(?:.*↳ \d+ repl.*\n)?.*↳ (\d+ new) repl.*thread above/g)].map(([, topic, count]) => `${topic} ${count}`),
    ]),
  };
}

/** Returns a function that lets one random thing happen, and says what. `people.ann` is her second device. */
async function random_events(people, seed) {
  let state = seed;
  const pick = (items) => items[(state = (state * 48_271) % 2_147_483_647) % items.length];
  const messages = [];
  const write = async (who, room, text, reply_to) => {
    const { id } = await people[who].send(text, { room: who === "bob" ? for_bob(room) : room, reply_to });
    messages.push({ id, who, room, reply_to });
  };
  const for_bob = (room) => room.replace("@bob", "@ann");
  for (const room of ROOMS) for (const who of ["ann", "bob"]) await write(who, room, `topic${messages.length}`);
  const in_thread = (who, text) => ({ room, id }) => write(who, room, text, id);
  const of_bob = (type, more) => ({ room, id, reply_to }) => reply_to && people.bob.ask({ type, room: for_bob(room), id, ...more });
  const events = {
    reply: in_thread("bob", "news"),
    mention: in_thread("bob", "@ann look"),
    own_reply: in_thread("ann", "yes"),
    message: ({ room }) => write("bob", room, `topic${messages.length}`),
    delete: of_bob("delete"),
    broadcast: of_bob("broadcast_reply"),
    read_thread: ({ id }) => people.ann.ask({ type: "read_thread", id }),
    read_room: ({ room, id }) => people.ann.ask({ type: "read_up_to", room, id, folded: room !== "@bob" }),
    mark_read: ({ room }) => people.ann.ask({ type: "mark_read", room }),
  };
  return async () => {
    const name = pick([...Object.keys(events), "reply", "reply", "reply", "mention", "delete"]);
    const message = pick(["reply", "mention"].includes(name) ? messages : messages.slice(-4));
    await events[name](message);
    return `${name} in ${message.room}`;
  };
}

for (const seed of (process.env.CHAT_COUNT_SEEDS ?? "7").split(",").map(Number))
  test(`both clients show the node's counts, with seed ${seed}`, async ({ browser, on_end }) => {
    on_end(() => tmux.close());
    const team = await empty_team(browser, on_end, { is_restartable: true });
    const tmux = terminals(team);
    const rooms = ROOMS.slice(0, -1);
    const people = { ann: await team.member("ann", ...rooms), bob: await team.member("bob", ...rooms) };
    const next_event = await random_events(people, seed);
    const page = await team.sign_in("ann", { viewport: { width: 1280, height: 1600 } });
    await page.getByRole("button", { name: "Threads" }).click();
    const terminal = tmux.open([program("chat-tui"), team.url, "--name", "ann"], { columns: 120, rows: 70 });
    await terminal.shows("password");
    terminal.say(PASSWORD);

    const story = [];
    const while_clients_are_away = async () => {
      for (const [name, { token }] of Object.entries(people)) {
        people[name] = { ...(await team.writer(name, "lobby", { token })), token };
        for (const room of rooms) await people[name].ask({ type: "join", room });
      }
      for (let n = 0; n < 5; n++) story.push(`away: ${await next_event()}`);
    };
    for (let step = 1; step <= STEPS; step++) {
      if (step % 10 === 0) terminal.press(step % 20 === 0 ? "Escape" : "M-l");
      if (step % RESTART_EVERY === 0) await team.stop_servers().then(() => team.start_servers(while_clients_are_away));
      else story.push(await next_event());
      await expect(async () => {
        const wanted = await node_counts(people.ann);
        const after = story.slice(-8).join(", ");
        expect(await page_counts(page), `the web app after ${after}`).toEqual(wanted);
        const shown = terminal_counts(terminal);
        expect({ ...wanted, ...shown }, `the terminal after ${after}:\n${terminal.screen()}`).toEqual(wanted);
      }).toPass({ timeout: 30_000, intervals: [100] });
    }
  });
