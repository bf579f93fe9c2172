// The people of the drill. olga owns the chat and is offline, so that only her phone tells her anything.

import { createECDH, randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer } from "node:http";
import { createRequire } from "node:module";
import { buffer } from "node:stream/consumers";

import { member_at } from "./member.mjs";
import { OFFICE } from "./network.mjs";

const ece = createRequire(new URL("../../../web/package.json", import.meta.url))("http_ece");

export const PASSWORD = "tea at four o'clock";

/** ann uses browsers, tim the terminal client, sue ssh and ivy weechat. pat talks with each of them. */
const MEMBERS = ["ann", "tim", "sue", "ivy", "pat"];

/** Uses the code of the owner's link, and invites the members. */
export async function found_team(machine, code) {
  const olga = await member_at(machine, { ticket: code, name: "olga", password: PASSWORD });
  const tokens = { olga: olga.token };
  const { ticket } = await olga.ask({ type: "ticket", for: "invite", uses: MEMBERS.length });
  for (const name of MEMBERS) {
    const member = await member_at(machine, { ticket, name, password: PASSWORD });
    tokens[name] = member.token;
    member.close();
  }
  await olga.join("alerts");
  await olga.ask({ type: "notify", room: "alerts", level: "all" });
  const pushes = await subscribe_phone(olga);
  olga.close();

  const connect = (name, at) => member_at(at, { token: tokens[name] });
  /** Returns the direct messages that olga has from the app `alarms`. */
  const alarms = async (at) => {
    const owner = await connect("olga", at);
    try {
      const { rooms } = await owner.ask({ type: "unread" });
      return rooms.some(({ room }) => room === "@alarms")
        ? (await owner.ask({ type: "history", room: "@alarms" })).messages
        : [];
    } finally {
      owner.close();
    }
  };
  return { tokens, pushes, connect, alarms };
}

/** Starts a Web Push service, and returns the list to which it adds each decrypted notification. */
async function subscribe_phone(member) {
  const privateKey = createECDH("prime256v1");
  const authSecret = randomBytes(16).toString("base64url");
  const p256dh = privateKey.generateKeys("base64url");
  const pushes = [];
  const server = createServer(async (request, response) => {
    const payload = ece.decrypt(await buffer(request), { version: "aes128gcm", privateKey, authSecret });
    pushes.push(JSON.parse(payload).notification);
    response.writeHead(201).end();
  });
  await once(server.listen(0, OFFICE), "listening");
  const url = `http://${OFFICE}:${server.address().port}/phone`;
  const { key } = await member.ask({ type: "notify" });
  await member.ask({ type: "notify_target", kind: "web", url, p256dh, auth: authSecret, key });
  return pushes;
}
