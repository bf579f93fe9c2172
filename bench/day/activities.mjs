// @ts-check
// The activities of a working day. A new feature joins the day with a row here, and a method of the clients.

import { setTimeout as sleep } from "node:timers/promises";

import { ALERT_ROOM, GROUP, INCIDENT, INCIDENT_ROOM, STATUS } from "./team.mjs";
import { alert_text, message_text, streamed_texts, word } from "./texts.mjs";

/**
 * @typedef {object} Scene
 * @property {import("./clients/client.mjs").Client} client Of the person who acts.
 * @property {import("./clients/script.mjs").Script} monitor
 * @property {import("./team.mjs").Team} team
 * @property {import("./texts.mjs").Random} random
 */

/** @param {Scene} scene */
const text = ({ client, team, random }) => message_text(random, team.members_of(client.shown.name));

/**
 * How often a person does each thing in a day.
 *
 * @type {{ times: number, act: (scene: Scene) => unknown }[]}
 */
export const ACTIVITIES = [
  { times: 30, act: read_another_room },
  { times: 7.1, act: (scene) => scene.client.write(text(scene)) },
  { times: 0.2, act: (scene) => scene.client.write(`@${GROUP} ${text(scene)}`) },
  { times: 1.4, act: (scene) => scene.client.reply(text(scene)) },
  { times: 0.5, act: (scene) => scene.client.write(text(scene)).then(() => scene.client.edit(text(scene))) },
  { times: 0.2, act: (scene) => scene.client.write(text(scene)).then(() => scene.client.delete()) },
  { times: 4, act: ({ client }) => client.react() },
  { times: 1, act: ({ client, random }) => client.search(`${word(random)} ${word(random)}`) },
  { times: 1, act: ({ client }) => client.show_mentions() },
  { times: 1.5, act: ({ client }) => client.read_thread() },
  { times: 0.3, act: ({ client }) => client.follow_thread() },
  { times: 0.5, act: ({ client }) => client.save() },
  { times: 3, act: ({ client }) => client.lose_connection() },
  { times: 1, act: ({ client }) => client.restart() },
  { times: 1, act: raise_and_resolve_alert },
];

/** @type {typeof ACTIVITIES} These need a history with all features. */
export const INCIDENT_AND_BOTS = [
  { times: 3, act: reply_to_incident },
  { times: 1.6, act: update_status },
  { times: 0.01, act: (scene) => stream_answer(scene, 0) },
];

/** @param {Scene} scene Only the people of its room do. */
async function reply_to_incident(scene) {
  if (!scene.client.rooms.has(INCIDENT_ROOM)) return;
  scene.client.open_room(INCIDENT_ROOM);
  await scene.client.write(text(scene), { reply_to: `${scene.monitor.session.uid}.${INCIDENT}` });
}

/** @param {Pick<Scene, "monitor" | "random">} scene */
export function update_status({ monitor, random }) {
  return monitor.ask({
    type: "edit",
    room: ALERT_ROOM,
    id: `${monitor.session.uid}.${STATUS}`,
    text: `${random.rank(1e9)} jobs wait`,
  });
}

/**
 * @param {Pick<Scene, "monitor" | "random">} scene
 * @param {number} pause_ms
 */
export async function stream_answer({ monitor, random }, pause_ms) {
  const { id } = await monitor.ask({ type: "send", room: ALERT_ROOM, text: "thinking" });
  for (const so_far of streamed_texts(random, 200))
    await Promise.all([monitor.ask({ type: "edit", room: ALERT_ROOM, id, text: so_far }), sleep(pause_ms)]);
}

/** @param {Scene} scene People prefer rooms with news, and never read the alerts. */
function read_another_room({ client, random }) {
  const rooms = client.others().filter(({ name }) => name !== ALERT_ROOM && name !== "lobby");
  const unread = rooms.filter((room) => room.unread > 0);
  client.open_room(random.pick(unread.length > 0 ? unread : rooms).name);
}

/** @param {Scene} scene The monitor edits each alert when it is over, as webhooks do. */
async function raise_and_resolve_alert({ monitor, random }) {
  const alert = alert_text(random);
  const { id } = await monitor.ask({ type: "send", room: ALERT_ROOM, text: alert });
  await monitor.ask({ type: "edit", room: ALERT_ROOM, id, text: alert.replace("FIRING", "RESOLVED") });
}
