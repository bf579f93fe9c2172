// @ts-check
// The shape of a team: its people, its rooms, and who is in which. A room has as many people in a team of any size.

/**
 * @typedef {object} Size
 * @property {number} people
 * @property {number} messages
 * @property {number} boots
 * @property {number} [absent] Further members, who never connect. They have rooms too, which are empty.
 * @property {boolean} [is_plain] Whether the history has only messages and read markers.
 */
/** @typedef {{ name: string, uid: string, token: string }} Account */

export const HISTORY_DAYS = 3 * 365;
export const ALERT_ROOM = "alerts";
/** The first three people are in this group. */
export const GROUP = "oncall";
/** The account that writes the alerts. */
export const MONITOR = "monitor";
/** The nonce of the monitor's message that it has edited often. */
export const STATUS = "status";
/** The nonce of the monitor's message that has a long thread. */
export const INCIDENT = "incident";
export const INCIDENT_ROOM = "room1";
export const INCIDENT_PEOPLE = 20;

const ROOMS_OF_A_PERSON = 15;
export const ROOMS_FOR_EACH_PERSON = 2 / 3;
const MESSAGES_FOR_EACH_PERSON = 100_000 / 30;

/** @param {number} count */
export const range = (count) => Array.from({ length: count }, (_, at) => at);

/** @returns {Size} A team that has written for {@link HISTORY_DAYS} days. */
export const aged = (people) => ({
  people,
  messages: Math.round(people * MESSAGES_FOR_EACH_PERSON),
  boots: 60,
});

/** @returns {Size} A team with a hundredth of that history, for sizes whose whole history takes too long to build. */
export const young = (people) => ({
  people,
  messages: Math.round(aged(people).messages / 100),
  boots: 3,
  is_plain: true,
});

/** @returns {Size} A young team in which only one of ten members connects. */
export const mostly_absent = (people) => ({ ...young(people), absent: 9 * people });

export class Team {
  /** @param {number} people */
  constructor(people) {
    const room_count = Math.max(2, Math.round(people * ROOMS_FOR_EACH_PERSON));
    /** The lobby is not among them: everybody is in it, and nobody writes there. */
    this.rooms = range(room_count).map((at) => (at === 0 ? ALERT_ROOM : `room${at}`));
    /** @type {Map<string, string[]>} */
    this.members = new Map(this.rooms.map((room) => [room, []]));
    this.people = range(people).map((at) => {
      const name = `person${at}`;
      const first = Math.floor((at * room_count) / people) + 1;
      const count = Math.min(ROOMS_OF_A_PERSON, room_count);
      const rooms = range(count).map((step) => this.rooms[(first + step) % room_count]);
      for (const room of rooms) this.members_of(room).push(name);
      return { name, rooms };
    });
  }

  /** @param {string} room */
  members_of(room) {
    return this.members.get(room) ?? [];
  }
}
