// Mail about unseen mentions, taken by npm's `smtp-server` on loopback.

import assert from "node:assert/strict";
import { execFile, execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { text } from "node:stream/consumers";
import { promisify } from "node:util";

import { program, root, start, until, workspace } from "./support/programs.mjs";
import { tcp_client } from "./support/tcp-client.mjs";
import { test } from "./support/test.mjs";

const { SMTPServer } = createRequire(`${root}/web/package.json`)("smtp-server");

const ADD = { type: "notify_target", kind: "mail", to: "ann@example.org", page: "https://chat.example/" };

/** Starts a mail server that wants a login. `refusals` are its next answers to a mail. */
async function mail_server(on_end, options = {}) {
  const mails = [];
  const refusals = [];
  const refused_heads = [];
  const server = new SMTPServer({
    allowInsecureAuth: true,
    disableReverseLookup: true,
    closeTimeout: 100,
    disabledCommands: ["STARTTLS"],
    onAuth: ({ username, password }, _, done) =>
      password === "p@ss/word" ? done(null, { user: username }) : done(new Error("wrong password")),
    onData: async (stream, { envelope, secure }, done) => {
      const [head, ...body] = (await text(stream)).replaceAll("\r\n", "\n").split("\n\n");
      if (refusals.length > 0) {
        refused_heads.push(head);
        return done(Object.assign(new Error("later"), { responseCode: refusals.shift() }));
      }
      mails.push({ to: envelope.rcptTo.map(({ address }) => address), head, body: body.join("\n\n"), secure });
      done();
    },
    ...options,
  });
  server.on("error", () => {});
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  on_end(() => server.close());
  const next = () => until("a mail arrives", () => mails.shift(), 30_000);
  return { port: server.server.address().port, mails, refusals, refused_heads, next };
}

/** Returns a function that starts the node, or starts it again, and signs ann and bob in. */
function chat_with(on_end, smtp, env = {}, space = workspace()) {
  let node = null;
  let clients = [];
  const stop = async () => {
    for (const client of clients) client.close();
    await node?.stop();
  };
  on_end(() => stop().then(space.close));
  return async (waits) => {
    const is_new = node === null;
    await stop();
    const addresses = ["--listen", "127.0.0.1:0", "--peer", "127.0.0.1:0", "--rate", "0"];
    const mail = ["--smtp", smtp, "--mail-from", "Chat <chat@chat.example>"];
    const notify = ["--notify-waits", `settle=0,test=0,retry=50,request=30000,${waits}`];
    node = await start("chat-node", [...addresses, ...mail, ...notify, "--data", `${space.folder}/n1`], space, { env });
    const password = "tea at four";
    clients = [];
    for (const name of ["ann", "bob"]) {
      clients.push(await tcp_client(node.ready.nodes[0].listen, is_new ? { name } : { name, password }, "ops"));
      if (is_new) await clients.at(-1).expect({ type: "password", new: password });
    }
    return clients;
  };
}

const url_of = (server, scheme = "smtp") => `${scheme}://chat:p%40ss%2Fword@localhost:${server.port}`;

async function confirm(ann, server, to = ADD.to) {
  const { target } = await ann.expect({ ...ADD, to });
  const [code] = /\d{8}/.exec((await server.next()).body);
  await ann.expect({ type: "notify_target", id: target, code });
  return target;
}

test("three unseen mentions make one mail, which tells nothing of a private room", async ({ on_end }) => {
  const server = await mail_server(on_end);
  const restart = chat_with(on_end, url_of(server));
  const [ann, bob] = await restart("mail=600000");
  const id = await confirm(ann, server);
  await ann.expect({ type: "notify", room: "ops", level: "all" });
  await bob.expect({ type: "create", room: "&leads" });
  await bob.expect({ type: "member", room: "&leads", user: "ann" });
  const { origin, seq } = await bob.send("ann has seen this");
  await ann.expect({ type: "seen", room: "ops", since: { [origin]: seq } });
  await bob.send("**ann**, one");
  await bob.send("this mentions nobody");
  await bob.send("ann, the budget", "&leads");
  await bob.send("ann, three");

  // The shorter wait stands for the quarter of an hour that passes.
  server.refusals.push(451);
  const [ann_later, bob_later] = await restart("mail=0");
  const mail = await server.next();
  assert.deepEqual(mail.to, ["ann@example.org"]);
  assert.match(mail.head, /^Subject: 3 unread messages in the chat$/m);
  const message_id = (head) => /^Message-ID: (<.+>)$/im.exec(head)[1];
  assert.equal(message_id(mail.head), message_id(server.refused_heads[0]));
  assert.match(mail.head, /^Auto-Submitted: auto-generated$/m);
  const listed = [
    "bob in ops\n> ann, one\nhttps://chat.example/#ops",
    "New message\nhttps://chat.example/",
    "bob in ops\n> ann, three\nhttps://chat.example/#ops",
    "To stop these mails, type /notify in the chat.",
  ];
  assert.equal(mail.body.trimEnd(), listed.join("\n\n"));

  await bob_later.send("ann, this waits for an hour");
  const { tests } = await ann_later.expect({ type: "notify_target", id, test: true });
  assert.deepEqual(tests, [{ id, ok: true, answer: "the mail server has taken it", has_button: true }]);
  assert.match((await server.next()).head, /^Subject: Test$/m);
  assert.deepEqual(server.mails, []);
});

test("a mention that an edit adds is mailed, also at the level all", async ({ on_end }) => {
  const server = await mail_server(on_end);
  const [ann, bob] = await chat_with(on_end, url_of(server))("mail=0,mail-gap=0");
  await confirm(ann, server);
  await ann.expect({ type: "notify", room: "ops", level: "all" });
  const { id } = await bob.send("@amn the queue is stuck");
  await bob.expect({ type: "edit", room: "ops", id, text: "@ann the queue is stuck" });
  assert.match((await server.next()).body, /@ann the queue is stuck/);
});

test("each page's mail has its own subject", async ({ on_end }) => {
  const server = await mail_server(on_end);
  // Only the pages are mailed at once, and not their mentions.
  const [ann, bob] = await chat_with(on_end, url_of(server))("mail=600000");
  await confirm(ann, server);
  const subjects = new Set();
  for (let n = 0; n < 2; n++) {
    const { id } = await bob.send("@ann the shop is down");
    await bob.expect({ type: "urgent", id });
    const [, subject] = /^Subject: (.+)$/m.exec((await server.next()).head);
    assert.match(subject, /^A page in the chat: .*the shop is down \([0-9a-f]{6}\)$/);
    subjects.add(subject);
    await ann.expect({ type: "acknowledge", id });
  }
  assert.equal(subjects.size, 2);
});

test("mail reaches a non-ASCII domain through a server that takes only ASCII", async ({ on_end }) => {
  const server = await mail_server(on_end, { hideSMTPUTF8: true });
  const [ann, bob] = await chat_with(on_end, url_of(server))("mail=0");
  await confirm(ann, server, "ann@bücher.example");
  await bob.send("ann, the books");
  const mail = await server.next();
  assert.match(mail.head, /^To: ann@xn--bcher-kva\.example$/m);
  // The server decodes the envelope's domain.
  assert.deepEqual(mail.to, ["ann@bücher.example"]);
});

test("an address gets nothing but its code until that has come back, and three codes a day", async ({ on_end }) => {
  const server = await mail_server(on_end);
  const [ann, bob] = await chat_with(on_end, url_of(server))("mail=0");
  const { target: id, targets } = await ann.expect(ADD);
  assert.deepEqual(targets, [{ id, kind: "mail", name: "a…@example.org", text: "open", this_device: true, unconfirmed: true }]);
  await bob.send("ann, too early");
  assert.equal((await ann.ask({ type: "notify_target", id, test: true })).code, "forbidden");
  assert.equal((await ann.ask({ type: "notify_target", id, code: "wrong" })).code, "bad_frame");
  await ann.expect({ type: "notify_target", id, on: false });
  await ann.expect(ADD);
  await ann.expect(ADD);
  assert.equal((await ann.ask({ ...ADD, to: "other@example.org" })).code, "rate_limited");

  const codes = server.mails.splice(0).map(({ body }) => /^Your code is (\d{8})$/m.exec(body)[1]);
  assert.equal(codes.length, 3);
  await ann.expect({ ...ADD, code: codes[2] });
  await bob.send("ann, in time");
  assert.match((await server.next()).body, /^bob in ops\n> ann, in time\n/);
});

test("chat doctor --mail shows what the server says, and codes that it refused do not count", async ({ on_end }) => {
  const server = await mail_server(on_end);
  const space = workspace();
  const [ann] = await chat_with(on_end, url_of(server), {}, space)("mail=0");
  const words = ["doctor", "--mail", "ops@example.org", "--data", `${space.folder}/n1`];
  const test_mail = () => promisify(execFile)(program("chat"), words, { env: space.env() });
  server.refusals.push(550, 451, 451, 451);
  await assert.rejects(test_mail(), /550.*later/s);
  for (let n = 0; n < 3; n++) assert.equal((await ann.ask(ADD)).type, "error");
  await confirm(ann, server);
  await test_mail();
  assert.deepEqual((await server.next()).to, ["ops@example.org"]);
});

test("mail goes over TLS only to a server with a valid certificate, and a wrong login is named", async ({ on_end }) => {
  const space = workspace();
  on_end(space.close);
  const key = `${space.folder}/key.pem`;
  const cert = `${space.folder}/cert.pem`;
  const subject = "-subj /CN=localhost -addext subjectAltName=DNS:localhost -addext basicConstraints=CA:FALSE";
  const request = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes ${subject}`.split(" ");
  execFileSync("openssl", [...request, "-keyout", key, "-out", cert], { stdio: "ignore" });
  const server = await mail_server(on_end, { secure: true, key: readFileSync(key), cert: readFileSync(cert) });
  const add_with = async (url, env) => (await chat_with(on_end, url, env)("mail=0"))[0].ask(ADD);
  const url = url_of(server, "smtps");
  assert.match((await add_with(url, {})).message, /cannot be reached$/);
  assert.match((await add_with(url.replace("word", "wort"), { SSL_CERT_FILE: cert })).message, /answers 535$/);
  await add_with(url, { SSL_CERT_FILE: cert });
  assert.deepEqual(
    server.mails.map(({ secure }) => secure),
    [true],
  );
});
