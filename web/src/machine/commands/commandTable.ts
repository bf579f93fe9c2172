/** The web app's slash commands. `tests/cases/commands.json` says which commands all clients have. */
import { discardEntry, retryEntry } from "../messages/outbox";
import { setPanel } from "../panels/ui";
import { requestWithToast } from "../people/accountRequests";
import { markAsRead } from "../rooms/catchingUp";
import { openNextUnread } from "../threads/nextUnread";
import {
  ban,
  changeAccess,
  changeRank,
  changeApp,
  resetPassword,
  setUpTeam,
  showAudit,
  administrate,
  changeExternal,
  erase,
  showCodes,
  showList,
  unban,
} from "./administrationCommands";
import {
  changeName,
  code,
  does,
  favourite,
  ignore,
  join,
  leave,
  listPeople,
  mute,
  openHookDialog,
  openPasswordDialog,
  opensDialog,
  read,
  remove,
  search,
  sendAction,
  showHelp,
  theme,
  topic,
  whoami,
} from "./basicCommands";
import { acknowledge, group, onCall, pages, resolve, urgent } from "./urgentCommands";
import type { RunCommand } from "./commandParts";
import { lost } from "./lostCommand";
import {
  also,
  deleteMessages,
  edit,
  follow,
  forward,
  link,
  offline,
  onFailed,
  openLink,
  pin,
  react,
  remind,
  replies,
  reply,
  save,
  thread,
  unfollow,
  unpin,
  unread,
} from "./messageCommands";
import { doNotDisturb, notify, quiet } from "./notifyCommands";
import { retain } from "./retention";
import {
  changeRoom,
  createRoom,
  expel,
  makeManager,
  makePrivate,
  renamePerson,
  silence,
} from "./roomCommands";
import { secondFactor, signOutDevices } from "./securityCommands";
import { add, invite, message, picture, setFullName, setStatus, showSettings, whois } from "./teamCommands";
import { trial } from "./trialCommand";

interface Command {
  /** The names that the user can type after the slash. `commandHelp.ts` describes the command under the first. */
  names: string[];
  /** More words are refused, so that no command acts on something other than what was typed. */
  wordsMax: number;
  run: RunCommand;
}

const ANY = Infinity;

const command = (names: string[], wordsMax: number, run: RunCommand): Command => ({ names, wordsMax, run });

export const COMMANDS = [
  command(["msg", "query", "q", "m", "dm"], ANY, message),
  command(["join", "j"], 1, join),
  command(["leave", "part", "close"], 1, leave),
  command(["rooms", "list"], 0, opensDialog("switcher")),
  command(["invite"], ANY, invite),
  command(["add"], ANY, add),
  command(["create"], ANY, createRoom),
  command(["who", "names", "members"], 0, listPeople),
  command(["whois", "whowas"], 1, whois),
  command(["group"], ANY, group),
  command(["topic"], ANY, topic),
  command(["favourite", "star"], 1, favourite),
  command(["mute"], ANY, mute),
  command(["ignore"], 1, ignore),
  command(["room"], ANY, changeRoom),
  command(["remove"], 1, remove),
  command(
    ["mentions"],
    0,
    does((context) => setPanel(context, "mentions")),
  ),
  command(
    ["threads"],
    0,
    does((context) => setPanel(context, "threads")),
  ),
  command(
    ["saved"],
    0,
    does((context) => setPanel(context, "saved")),
  ),
  command(["lost"], 1, lost),
  command(["search", "find", "s", "lastlog"], ANY, search),
  command(["next"], 0, does(openNextUnread)),
  command(["read"], 1, read),
  command(
    ["readall"],
    0,
    does((context) => markAsRead(context)),
  ),
  command(["unread"], 0, unread),
  command(["thread"], 0, thread),
  command(["follow"], 0, follow),
  command(["unfollow"], 0, unfollow),
  command(["reply", "r"], ANY, reply),
  command(["react"], ANY, react),
  command(["edit", "e"], ANY, edit),
  command(["delete"], 1, deleteMessages),
  command(["save"], 0, save),
  command(["remind"], ANY, remind),
  command(["also"], ANY, also),
  command(["offline"], 1, offline),
  command(["replies"], 1, replies),
  command(["forward"], 1, forward),
  command(["pin"], 0, pin),
  command(["unpin"], 0, unpin),
  command(
    ["pins"],
    0,
    does((context) => setPanel(context, "pins")),
  ),
  command(
    ["files"],
    0,
    does((context) => setPanel(context, "files")),
  ),
  command(["link"], 0, link),
  command(["open"], 1, openLink),
  command(["me"], ANY, sendAction),
  command(["urgent"], ANY, urgent),
  command(["ack"], ANY, acknowledge),
  command(["resolve"], ANY, resolve),
  command(["pages"], ANY, pages),
  command(["oncall"], 0, onCall),
  command(["resend"], 0, onFailed(retryEntry)),
  command(["discard"], 0, onFailed(discardEntry)),
  command(["settings"], 0, showSettings),
  command(["status"], ANY, setStatus),
  command(["fullname"], ANY, setFullName),
  command(["picture"], 1, picture),
  command(
    ["away"],
    0,
    does((context) =>
      requestWithToast(context, { type: "away", on: true }, "You are away. Type /back when you return."),
    ),
  ),
  command(
    ["back"],
    0,
    does((context) => requestWithToast(context, { type: "away", on: false }, "You are back.")),
  ),
  command(["theme"], 1, theme),
  command(["notify"], ANY, notify),
  command(["dnd"], ANY, doNotDisturb),
  command(["quiet"], ANY, quiet),
  command(["nick"], 1, changeName),
  command(["whoami"], 0, whoami),
  command(["password", "passwd"], ANY, openPasswordDialog),
  command(["code"], ANY, code),
  command(["codes"], 0, showCodes),
  command(["former"], 0, opensDialog("former_user")),
  command(["devices"], 0, opensDialog("devices")),
  command(["signout"], 1, signOutDevices),
  command(["logout"], 0, opensDialog("sign_out")),
  command(["2fa"], 1, secondFactor),
  command(["help", "h", "?"], ANY, showHelp),
  command(["app", "apps"], ANY, changeApp),
  command(["hook", "webhook"], 1, openHookDialog),
  command(["expel", "kick"], ANY, expel),
  command(["moderator", "manager"], ANY, makeManager),
  command(["silence"], ANY, silence),
  command(["private"], ANY, makePrivate),
  command(["retain", "retention"], ANY, retain),
  command(["rename"], 3, renamePerson),
  command(["team"], 0, setUpTeam),
  command(["admin", "administration"], ANY, administrate),
  command(["people"], ANY, (context, _room, filter) => showList(context, "people", filter)),
  command(["external"], ANY, changeExternal),
  command(["ban", "deactivate"], ANY, ban),
  command(["unban"], 1, unban),
  command(["erase"], 2, erase),
  command(["reset"], 1, resetPassword),
  command(["role", "rank"], 2, changeRank),
  command(["access"], ANY, changeAccess),
  command(["audit"], 0, showAudit),
  command(["trial"], 1, trial),
  command(["health"], 0, (context) => showList(context, "status")),
];
