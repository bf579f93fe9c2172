// Tests single sign-on over HTTP: with a real provider, with one that lies, and behind Caddy.

import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createHmac, generateKeyPairSync, sign } from "node:crypto";
import { mkdirSync, readFileSync } from "node:fs";
import { get } from "node:http";
import { dirname } from "node:path";

import { lasting_address, root, until } from "./support/programs.mjs";
import { body_of, CLIENT_SECRET, PASSWORD, real_provider, serve, team_chat, visitor } from "./support/sign-on.mjs";
import { test } from "./support/test.mjs";

const staff = (name, ...groups) => ({ preferred_username: name, groups: ["staff", ...groups] });
const NOT_STARTED = /did not begin in this browser/;

test("each step may be at another bridge, and the result gives one token, to the chat's own web app", async ({ on_end }) => {
  const chat = await team_chat(on_end, { path: "/chat/" });
  const many = Array.from({ length: 500 }, (_, n) => `a-group-with-a-long-name-${n}`);
  const provider = await real_provider(on_end, chat.url, { 1: staff("alice", ...many) });
  await chat.start_bridge(chat.options(provider));
  const second = await chat.start_bridge(chat.options(provider), { at: "127.0.0.1:0" });
  assert.equal((await (await fetch(`${chat.url}signon`)).json()).label, "Acme ID");

  const alice = visitor(chat.url);
  const back = await alice.request((await alice.at_provider("1")).replace(chat.address, second.ready.web));
  const headers = ["location", "cache-control", "referrer-policy"].map((name) => back.headers.get(name));
  assert.deepEqual(headers, ["../#signon", "no-store", "no-referrer"]);
  assert.ok(back.headers.get("set-cookie").length < 4096);
  assert.deepEqual(await alice.finish(), { new: true, name: "alice", taken: false });
  assert.equal((await alice.finish({ name: "eve" }, { origin: "http://other.localhost" })).code, "forbidden");
  assert.equal((await alice.finish({ name: "eve" }, { "content-type": "text/plain" })).code, "bad_frame");
  assert.equal((await alice.finish({ name: "eve", password: 7 })).code, "bad_frame");

  const copy = alice.jar.get("chat-signon");
  assert.equal((await chat.session((await alice.finish({ name: "alice" })).token)).user, "alice");
  assert.equal(alice.jar.has("chat-signon"), false);
  alice.jar.set("chat-signon", copy);
  assert.match((await alice.finish()).message, NOT_STARTED);
});

test("a bridge offers single sign-on only with its options, and a new member lands in the rooms that the owner chose", async ({ on_end }) => {
  const chat = await team_chat(on_end);
  const plain = await chat.start_bridge([]);
  assert.equal((await fetch(`${chat.url}signon`)).status, 404);
  assert.equal((await fetch(`${chat.url}signon?optional`)).status, 204);
  await plain.stop();

  await chat.start_bridge(chat.options(await real_provider(on_end, chat.url, { 1: staff("alice") })));
  const olga = await chat.client({ name: "olga", password: PASSWORD });
  await olga.expect({ type: "set_team", rooms: ["general", "ops"] });
  await olga.expect({ type: "join", room: "random" });
  const { token } = await visitor(chat.url).sign_on("1", { name: "alice" });
  const { rooms } = await (await chat.client({ token })).expect({ type: "unread" });
  const own = rooms.filter(({ room, membership }) => membership === "member" && room !== "lobby");
  assert.deepEqual(own.map(({ room }) => room).sort(), ["general", "ops"]);
});

test("a wrong slash in the issuer, two tabs and a first try with the wrong account all end in the chat", async ({ on_end }) => {
  const chat = await team_chat(on_end);
  const provider = await real_provider(on_end, chat.url, { 1: staff("alice"), 2: { preferred_username: "private" } });
  await chat.start_bridge(chat.options({ issuer: `${provider.issuer}/` }));
  const alice = visitor(chat.url);
  assert.match((await alice.sign_on("2")).message, /choose another account/);

  // The provider still has the session of the wrong account, and asks again only if it is told to.
  const second_try = new URL((await alice.request(`${chat.url}signon/start`)).headers.get("location"));
  assert.equal(second_try.searchParams.get("prompt"), "select_account");

  const elsewhere = visitor(chat.url);
  const first_tab = await elsewhere.at_provider("1");
  await elsewhere.request(`${chat.url}signon/start`);
  await elsewhere.request(first_tab);
  assert.equal((await chat.session((await elsewhere.finish({ name: "alice" })).token)).user, "alice");
});

test("only her password links alice's account, and the link outlasts a new name at the provider", async ({ on_end }) => {
  const chat = await team_chat(on_end, { members: ["alice"] });
  const people = { 1: staff("alice"), 66: staff("alice") };
  await chat.start_bridge(chat.options(await real_provider(on_end, chat.url, people)));
  const olga = await chat.client({ name: "olga", password: PASSWORD });
  await olga.send("between us", "@alice");
  const body = JSON.stringify({ type: "user_join", name: "alice", password: PASSWORD });
  const [own] = (await (await fetch(`${chat.url}send`, { method: "POST", body })).json()).frames;

  const stranger = visitor(chat.url);
  assert.deepEqual(await stranger.sign_on("66"), { new: true, name: "alice", taken: true });
  assert.equal((await stranger.finish({ name: "alice" })).code, "name_taken");
  assert.equal((await stranger.finish({ name: "alice", password: "a wrong guess" })).code, "bad_password");
  assert.equal((await stranger.finish({ token: own.token })).code, "bad_token");
  assert.equal((await stranger.finish()).new, true);

  await visitor(chat.url).sign_on("1", { name: "alice", password: PASSWORD });
  people[1] = staff("alice.miller");
  const { token } = await visitor(chat.url).sign_on("1");
  assert.equal((await chat.session(token)).uid, own.uid);
  const conversation = await (await chat.client({ token })).expect({ type: "history", room: "@olga" });
  assert.match(JSON.stringify(conversation), /between us/);
});

test("each sign-on sets the rank by the group, the audit log says why, and an owner stays one", async ({ on_end }) => {
  const chat = await team_chat(on_end);
  const admins = "cn=admins,dc=example";
  const people = { 1: staff("alice", "dc=example"), 9: staff("olga") };
  const provider = await real_provider(on_end, chat.url, people);
  await chat.start_bridge([...chat.options(provider), "--signon-admin", `groups=${admins}`]);
  const rank = async (who, choice) => (await chat.session((await visitor(chat.url).sign_on(who, choice)).token)).rank;

  assert.equal(await rank("1", { name: "alice" }), "member");
  people[1] = staff("alice", admins);
  assert.equal(await rank("1"), "administrator");
  people[1] = staff("alice");
  assert.equal(await rank("1"), "member");
  assert.equal(await rank("9", { name: "olga", password: PASSWORD }), "owner");
  assert.match(chat.command("audit-log"), /with a claim that --signon-admin names/);
  assert.match(chat.command("audit-log"), /without a claim that --signon-admin names/);
});

/** Imports an export of Slack with these users, in which the user `ann` has told the user `bob` a secret. */
function import_people(chat, users) {
  const folder = `${dirname(chat.file("unused", ""))}/export`;
  mkdirSync(`${folder}/D1`, { recursive: true });
  const listed = users.map(([name, email, more]) => ({ id: name, name, profile: { email }, ...more }));
  chat.file("export/users.json", JSON.stringify(listed));
  chat.file("export/dms.json", JSON.stringify([{ id: "D1", members: ["ann", "bob"] }]));
  chat.file("export/D1/2023-11-14.json", JSON.stringify([{ user: "ann", text: "psst", ts: "1700000000.000100" }]));
  chat.command("import", "slack", folder);
}

test("with --signon-claim, only a verified address of one active, unclaimed person claims them", async ({ on_end }) => {
  const chat = await team_chat(on_end);
  import_people(chat, [
    ["ann", "ann@example.org"],
    ["bob", "bob@example.org"],
    ["twin1", "twin@example.org"],
    ["twin2", "twin@example.org"],
    ["gone", "gone@example.org", { deleted: true }],
  ]);
  const having = (local, email_verified = true) => ({ ...staff("new"), email: `${local}@example.org`, email_verified });
  const people = {
    unverified: having("ann", false),
    ambiguous: having("twin"),
    deactivated: having("gone"),
    first: having("Ann"),
    second: having("ann"),
  };
  const provider = await real_provider(on_end, chat.url, people);
  const unasked = await chat.start_bridge(chat.options(provider));
  assert.equal((await visitor(chat.url).sign_on("first")).name, "new");
  await unasked.stop();

  await chat.start_bridge([...chat.options(provider), "--signon-claim"]);
  for (const who of Object.keys(people)) {
    const person = visitor(chat.url);
    assert.equal((await person.sign_on(who)).name, who === "first" ? "ann" : "new", who);
    const client = await chat.client(await person.finish({ name: who }));
    const { messages } = await client.expect({ type: "history", room: "@bob" });
    assert.equal(messages.length, who === "first" ? 1 : 0, who);
  }
  const claimed = JSON.parse(chat.command("import", "claim", "--json")).filter(({ status }) => status[0].startsWith("claimed"));
  assert.deepEqual(
    claimed.map((person) => [person.name, person.status[0]]),
    [["ann", "claimed by first"]],
  );
});

test("--signon-external makes an external member for as long as the rule matches", async ({ on_end }) => {
  const chat = await team_chat(on_end);
  const people = { 1: { preferred_username: "cleo", groups: ["contractors", "admins"] } };
  const rules = ["--signon-external", "groups=contractors", "--signon-admin", "groups=admins"];
  await chat.start_bridge([...chat.options(await real_provider(on_end, chat.url, people)), ...rules]);
  const olga = await chat.client({ name: "olga", password: PASSWORD });
  for (const room of ["design", "finance"]) await olga.expect({ type: "join", room });
  const { token } = await visitor(chat.url).sign_on("1", { name: "cleo" });
  const rooms = async () => {
    const body = JSON.stringify([{ type: "user_join", token }, { type: "rooms" }, { type: "quit" }]);
    const { frames } = await (await fetch(`${chat.url}send`, { method: "POST", body })).json();
    const listed = frames.find(({ type }) => type === "rooms").rooms;
    return listed.map(({ room }) => room).sort();
  };
  assert.equal((await chat.session(token)).rank, "member");
  assert.deepEqual(await rooms(), []);
  chat.command("user", "external", "cleo", "--add", "design", "--yes");

  people[1].groups = [];
  assert.match((await visitor(chat.url).sign_on("1")).message, /choose another account/);
  assert.deepEqual(await rooms(), ["design"]);
  people[1].groups = ["staff"];
  await visitor(chat.url).sign_on("1");
  assert.deepEqual(await rooms(), ["design", "finance", "lobby"]);
  people[1].groups = ["staff", "contractors"];
  await visitor(chat.url).sign_on("1");
  assert.deepEqual(await rooms(), []);
  assert.match(chat.command("audit-log"), /by --signon-external/);
});

/** A provider that signs everybody in as alice at once, and changes its answers by `self.lie`. */
async function lying_provider(on_end) {
  const new_key = (kid) => ({ kid, ...generateKeyPairSync("rsa", { modulusLength: 2048 }) });
  const encode = (part) => Buffer.from(JSON.stringify(part)).toString("base64url");
  const self = { lie: {}, key: new_key("first"), new_key, key_loads: 0 };
  let nonce;
  const id_token = () => {
    const now = Math.floor(Date.now() / 1000);
    const claims = { iss: self.issuer, sub: "1", aud: "chat", nonce, iat: now, exp: now + 300, ...self.lie.claims };
    const header = { alg: "RS256", kid: self.key.kid, ...self.lie.header };
    const text = `${encode(header)}.${encode(claims)}`;
    const signers = {
      RS256: () => sign("sha256", Buffer.from(text), (self.lie.key ?? self.key).privateKey),
      HS256: () => createHmac("sha256", CLIENT_SECRET).update(text).digest(),
      none: () => Buffer.alloc(0),
    };
    return `${text}.${signers[header.alg]().toString("base64url")}`;
  };
  const { port } = await serve(on_end, async (request, response) => {
    const { pathname, searchParams: query } = new URL(request.url, self.issuer);
    const json = (body, status = 200) => response.writeHead(status).end(JSON.stringify(body));
    if (pathname === "/auth") {
      nonce = query.get("nonce");
      const back = { code: "c", state: query.get("state"), iss: self.issuer, ...self.lie.back };
      const search = new URLSearchParams(Object.entries(back).filter(([, value]) => value !== null));
      return response.writeHead(302, { location: `${query.get("redirect_uri")}?${search}` }).end();
    }
    if (pathname === "/token") {
      // It lists both ways to show the secret, and accepts only the second.
      const secret = new URLSearchParams(await body_of(request)).get("client_secret");
      if (secret !== CLIENT_SECRET || self.lie.client) return json({ error: "invalid_client" }, 401);
      return json({ id_token: id_token(), access_token: "a", token_type: "Bearer" });
    }
    if (pathname === "/me") return json({ sub: "1", ...staff("alice"), ...self.lie.userinfo }, self.lie.status);
    if (pathname === "/keys") {
      self.key_loads++;
      return json({ keys: [{ ...self.key.publicKey.export({ format: "jwk" }), kid: self.key.kid }] });
    }
    json({
      issuer: self.issuer,
      authorization_endpoint: `${self.issuer}/auth`,
      token_endpoint: `${self.issuer}/token`,
      userinfo_endpoint: `${self.issuer}/me`,
      jwks_uri: `${self.issuer}/keys`,
      token_endpoint_auth_methods_supported: ["client_secret_basic", "client_secret_post"],
      authorization_response_iss_parameter_supported: true,
    });
  });
  return Object.assign(self, { issuer: `http://127.0.0.1:${port}` });
}

test("no lie of a provider gives a token, and its new key works without a restart", async ({ on_end }) => {
  const chat = await team_chat(on_end);
  const provider = await lying_provider(on_end);
  await chat.start_bridge(chat.options(provider));
  const sign_on = (lie) => {
    provider.lie = lie;
    return visitor(chat.url).sign_on("1", { name: "alice" });
  };
  assert.ok((await sign_on({})).token);
  assert.ok((await sign_on({ status: 500, claims: staff("alice") })).token);
  for (const [lie, words] of [
    [{ back: { state: "other" } }, NOT_STARTED],
    [{ back: { state: null } }, NOT_STARTED],
    [{ back: { iss: "http://127.0.0.1:1" } }, /answer is from another issuer/],
    [{ back: { iss: null } }, /answer is from another issuer/],
    [{ back: { error: "access_denied", error_description: "no\u001b[2J\nway" } }, /: access_denied \(no way\)$/],
    [{ client: true }, /rejects --oidc-client-id or the secret/],
    [{ claims: { nonce: "other" } }, /belongs to another sign-in/],
    [{ claims: { aud: "wiki" } }, /for another client/],
    [{ claims: { iss: "http://127.0.0.1:1" } }, /token is from another issuer/],
    [{ claims: { exp: Math.floor(Date.now() / 1000) - 120 } }, /too old/],
    [{ key: provider.new_key("first") }, /wrong signature/],
    [{ header: { alg: "none" } }, /must be signed/],
    [{ header: { alg: "HS256" } }, /signed with HS256/],
    [{ userinfo: { sub: "2" } }, /about another person/],
    [{ status: 500 }, /answers 500/],
  ])
    assert.match((await sign_on(lie)).message ?? "a token", words);

  provider.lie = {};
  const attacker = visitor(chat.url);
  const victim = visitor(chat.url);
  await victim.at_provider("1");
  await victim.request(await attacker.at_provider("1"));
  assert.match((await victim.finish()).message, NOT_STARTED);

  provider.key = provider.new_key("second");
  assert.ok((await sign_on({})).token);
  assert.match((await sign_on({ header: { kid: "third" } })).message, /does not list/);
  assert.equal(provider.key_loads, 2);
});

test("behind Caddy its header signs alice on, and from anybody else it does nothing", async ({ on_end }) => {
  const chat = await team_chat(on_end);
  const secret = "what only the proxy knows";
  const options = ["--signon-header", "Remote-User", "--signon-groups-header", "Remote-Groups"];
  options.push("--signon-proxy-secret-file", chat.file("proxy-secret", secret), "--signon-allow", "groups=staff");
  await chat.start_bridge([...options, "--trusted-proxy", "127.0.0.1"]);
  const login = await serve(on_end, (request, response) => {
    const [, name] = /user=(\w+)/.exec(request.headers.cookie ?? "") ?? [];
    const groups = name === "alice" ? "ops, staff" : "sales";
    response.writeHead(name ? 200 : 401, name ? { "Remote-User": name, "Remote-Groups": groups } : {}).end();
  });
  const address = await lasting_address();
  const site = readFileSync(`${root}/docs/SIGN-ON.md`, "utf8")
    .split("```caddy\n")[1]
    .split("```")[0]
    .replace("chat.example.org {", `http://${address} {\nbind 127.0.0.1`)
    .replace("127.0.0.1:9091", `127.0.0.1:${login.port}`)
    .replaceAll("127.0.0.1:8080", chat.address)
    // The test's Caddy has no certificate, and a node gives no token over plain http.
    .replace("header_up", "header_up X-Forwarded-Proto https\nheader_up");
  const config = ["--adapter", "caddyfile", "--config", chat.file("Caddyfile", `{\nadmin off\n}\n${site}`)];
  const caddy = spawn("caddy", ["run", ...config], { env: chat.env({ CHAT_PROXY_SECRET: secret }), stdio: "ignore" });
  on_end(() => caddy.kill("SIGKILL"));
  const url = `http://${address}/`;
  await until("Caddy serves the web app", async () => (await fetch(`${url}signon`)).ok);

  const behind_caddy = async (name, headers) => {
    const browser = visitor(url);
    browser.jar.set("user", name);
    await browser.request(`${url}signon/start`, { headers });
    return browser.finish({ name });
  };
  assert.equal((await chat.session((await behind_caddy("alice")).token)).user, "alice");
  const claimed = { "Remote-User": "alice", "Remote-Groups": "staff" };
  assert.match((await behind_caddy("bob", claimed)).message, /your account bob is not allowed/);
  assert.equal((await fetch(`${url}/signon/start`, { headers: claimed, redirect: "manual" })).status, 401);

  const https = { "X-Forwarded-Proto": "https" };
  const direct = async (more, localAddress = "127.0.0.1") => {
    const headers = { ...https, ...more };
    const response = await new Promise((resolve) => get(`${chat.url}signon/start`, { headers, localAddress }, resolve));
    response.resume();
    const [cookie] = response.headers["set-cookie"][0].split(";");
    return visitor(chat.url).finish({}, { cookie, ...(cookie.startsWith("__Host-") && https) });
  };
  const all = { ...claimed, "Chat-Proxy-Secret": secret };
  assert.ok((await direct(all)).token);
  assert.match((await direct(all, "127.0.0.2")).message, /127.0.0.2, which is not a --trusted-proxy/);
  assert.match((await direct({ ...all, "X-Forwarded-For": "127.0.0.1" }, "127.0.0.2")).message, /not a --trusted-proxy/);
  assert.match((await direct(claimed)).message, /has not sent its secret/);
  assert.match((await direct({ ...all, "Chat-Proxy-Secret": "a guess" })).message, /has not sent its secret/);
  assert.match((await direct({ ...all, "Remote-User": ["bob", "alice"] })).message, /has come twice/);
  assert.match((await direct({ ...all, "Remote-User": "{http.reverse_proxy.header.Remote-User}" })).message, /nobody/);
  assert.match((await visitor(chat.url).finish({}, all)).message, NOT_STARTED);
  assert.equal((await over_websocket(chat.url, all, { type: "user_join", name: "alice" })).type, "error");
});

/** Sends one short frame over `/ws`, and returns its answer. */
async function over_websocket(url, headers, frame) {
  const upgrade = { Connection: "Upgrade", Upgrade: "websocket", "Sec-WebSocket-Version": 13 };
  const request = get(`${url}ws`, { headers: { ...headers, ...upgrade, "Sec-WebSocket-Key": `${"A".repeat(22)}==` } });
  const socket = await new Promise((resolve) => request.on("upgrade", (_, socket) => resolve(socket)));
  const text = Buffer.from(JSON.stringify({ ...frame, re: 1 }));
  // A text frame whose mask is zero.
  socket.write(Buffer.concat([Buffer.from([0x81, 0x80 + text.length, 0, 0, 0, 0]), text]));
  let received = "";
  for await (const bytes of socket) {
    received += bytes;
    const [, type] = /"type":"(error|session)"/.exec(received) ?? [];
    if (type) return { type };
  }
}
