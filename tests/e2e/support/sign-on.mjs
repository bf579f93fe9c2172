// The tests of single sign-on share a real provider, a chat that uses it, and a browser without a page.

import assert from "node:assert/strict";
import { generateKeyPairSync } from "node:crypto";
import { existsSync, readdirSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { join } from "node:path";

import { lasting_address, root, run_chat, start, workspace } from "./programs.mjs";
import { tcp_client } from "./tcp-client.mjs";

const require = createRequire(join(root, "web/package.json"));

/** It has characters that Basic authentication must encode. */
export const CLIENT_SECRET = "s3cret +/:%~&=";
export const PASSWORD = "tea at four o'clock";

/** Serves `handle` on a free port of this machine. */
export async function serve(on_end, handle) {
  const server = createServer(handle);
  await new Promise((resolve) => server.listen(0, "127.0.0.1", resolve));
  const stop = () => {
    server.close();
    server.closeAllConnections();
  };
  on_end(stop);
  return { port: server.address().port, stop };
}

export const body_of = async (request) => Buffer.concat(await request.toArray()).toString();

/**
 * Starts `oidc-provider` for the chat at `url`. `people` has the claims by subject, and a test may change them. The
 * provider gives them only in `userinfo`. It is another site than the chat, as for real people.
 */
export async function real_provider(on_end, url, people) {
  const { Provider } = require("oidc-provider");
  const { port, stop } = await serve(on_end, (request, response) => {
    if (request.url === "/favicon.ico") return response.writeHead(204).end();
    return request.url.startsWith("/interaction/") ? login(request, response) : handle(request, response);
  });
  const issuer = `http://localhost:${port}`;
  const provider = new Provider(issuer, {
    clients: [{ client_id: "chat", client_secret: CLIENT_SECRET, redirect_uris: [`${url}signon/callback`] }],
    jwks: { keys: [generateKeyPairSync("rsa", { modulusLength: 2048 }).privateKey.export({ format: "jwk" })] },
    cookies: { keys: ["only for tests"] },
    claims: { profile: ["name", "preferred_username"], email: ["email", "email_verified"], groups: ["groups"] },
    // By default, the provider demands PKCE only from clients without a secret.
    pkce: { required: () => true },
    features: { devInteractions: { enabled: false } },
    ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
    findAccount: (_, sub) => ({ accountId: sub, claims: () => ({ sub, ...people[sub] }) }),
  });
  const handle = provider.callback();
  async function login(request, response) {
    if (request.method === "GET")
      return response
        .writeHead(200, { "content-type": "text/html" })
        .end('<form method="post"><input name="who" aria-label="Who"><button>Continue</button></form>');
    const accountId = new URLSearchParams(await body_of(request)).get("who");
    const grant = new provider.Grant({ accountId, clientId: "chat" });
    grant.addOIDCScope((await provider.interactionDetails(request, response)).params.scope);
    const result = { login: { accountId }, consent: { grantId: await grant.save() } };
    await provider.interactionFinished(request, response, result);
  }
  return { issuer, stop };
}

/** Returns the environment of a program whose clock is ahead by `days`. */
export function days_later(days) {
  const libraries = readdirSync("/usr/lib").map((folder) => `/usr/lib/${folder}/faketime/libfaketimeMT.so.1`);
  const LD_PRELOAD = libraries.find(existsSync) ?? assert.fail("libfaketime is not installed");
  return { LD_PRELOAD, FAKETIME: `+${days}d`, FAKETIME_DONT_FAKE_MONOTONIC: "1" };
}

/** Starts a node whose owner is olga, with the `members`, who all have `PASSWORD`. It is invite-only by default. */
export async function team_chat(on_end, { path = "/", members = [], is_open = false } = {}) {
  const space = workspace();
  const running = [];
  on_end(async () => {
    await Promise.all(running.map((one) => one.kill()));
    space.close();
  });
  const run = async (name, args, env) => {
    running.push(await start(name, [...args, "--secret-file", space.secret], space, { env }));
    return running.at(-1);
  };
  const listen = await lasting_address();
  const address = await lasting_address();
  const data = (name) => ["--data", `${space.folder}/${name}`];
  const chat = {
    listen,
    address,
    url: `http://${address}${path}`,
    file: (name, text) => {
      writeFileSync(join(space.folder, name), text, { mode: 0o600 });
      return join(space.folder, name);
    },
    env: space.env,
    start_node: ({ name = "n1", at = listen, peer = "127.0.0.1:0", args = [], env } = {}) =>
      run("chat-node", ["--name", name, "--listen", at, "--peer", peer, "--rate", "0", ...data(name), ...args], env),
    start_bridge: (args, { at = address, node = listen } = {}) =>
      run("chat-web", ["--listen", at, "--node", node, ...(path === "/" ? [] : ["--base-path", path]), ...args]),
    /** Returns the bridge's options for a provider that admits the group `staff`. */
    options: ({ issuer }) =>
      Object.entries({
        "public-url": chat.url,
        "oidc-issuer": issuer,
        "oidc-client-id": "chat",
        "oidc-secret-file": chat.file("client-secret", `${CLIENT_SECRET}\n`),
        "oidc-scope": "groups",
        "signon-allow": "groups=staff",
        "signon-label": "Acme ID",
      }).flatMap(([option, value]) => [`--${option}`, value]),
    command: (...words) => run_chat([...words, ...data("n1")], space.env()),
    client: async (claim, { at = listen, on_notice } = {}) => {
      const client = await tcp_client(at, claim, "lobby", on_notice);
      on_end(client.close);
      return client;
    },
    /** Returns the `session` that a token gets, or the error. */
    session: async (token, url = chat.url) => {
      const body = JSON.stringify([{ type: "user_join", token }, { type: "quit" }]);
      const answer = await (await fetch(`${url}send`, { method: "POST", body })).json();
      return answer.frames?.[0] ?? answer;
    },
  };
  chat.node = await chat.start_node();
  for (const name of ["olga", ...members]) {
    const member = await chat.client({ name });
    await member.expect({ type: "password", new: PASSWORD });
    member.close();
  }
  chat.command("user", "role", "olga", "owner");
  chat.command("team", "set", "--access", is_open ? "open" : "invite-only", "--yes");
  return chat;
}

/** A browser without a page: it keeps cookies, and follows redirects. */
export function visitor(url) {
  const jar = new Map();
  const request = async (to, options = {}) => {
    const cookie = [...jar].map((pair) => pair.join("=")).join("; ");
    const response = await fetch(to, { redirect: "manual", ...options, headers: { cookie, ...options.headers } });
    for (const line of response.headers.getSetCookie()) {
      const [, name, value] = /^([^=]*)=([^;]*)/.exec(line);
      if (value === "") jar.delete(name);
      else jar.set(name, value);
    }
    return response;
  };
  const self = {
    jar,
    request,
    /** Signs in at the provider, and returns the address to which the browser is sent back, without going there. */
    async at_provider(who) {
      let to = `${url}signon/start`;
      while (!to.includes("/signon/callback") && !to.endsWith("#signon")) {
        const form = to.includes("/interaction/") ? { method: "POST", body: new URLSearchParams({ who }) } : {};
        const response = await request(to, form);
        assert.ok(response.headers.has("location"), `${to}: ${await response.text()}`);
        to = new URL(response.headers.get("location"), to).href;
      }
      return to;
    },
    async finish(choice = {}, headers = {}) {
      const options = { method: "POST", headers: { "content-type": "application/json", ...headers } };
      return (await request(`${url}signon/finish`, { ...options, body: JSON.stringify(choice) })).json();
    },
    async sign_on(who, choice) {
      await request(await self.at_provider(who));
      return self.finish(choice);
    },
  };
  return self;
}
