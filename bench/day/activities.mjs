// @ts-check
// What people do in a working day. A new feature joins the day with a row here, and a method of the clients.

import { ALERT_ROOM, GROUP } from "./team.mjs";
import { alert_text, message_text, word } from "./texts.mjs";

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
 * How often a person does each thing in a day. The messages add up to a day of the history.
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
