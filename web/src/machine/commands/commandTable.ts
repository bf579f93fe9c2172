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
  theme,
  topic,
  whoami,
} from "./basicCommands";
import { acknowledge, group, onCall, resolve, urgent } from "./urgentCommands";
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
  unmute,
} from "./roomCommands";
import { secondFactor, signOutDevices } from "./securityCommands";
import { add, invite, message, picture, setFullName, setStatus, showSettings, whois } from "./teamCommands";
import { trial } from "./trialCommand";

interface Command {
  /** The names that the user can type after the slash. `commandHelp.ts` describes the command under the first. */
  names: string[];
  run: RunCommand;
}

const command = (names: string[], run: RunCommand): Command => ({ names, run });

export const COMMANDS = [
  command(["msg", "query", "q", "m", "dm"], message),
  command(["join", "j"], join),
  command(["leave", "part", "close"], leave),
  command(["rooms", "list"], opensDialog("switcher")),
  command(["invite"], invite),
  command(["add"], add),
  command(["create"], createRoom),
  command(["who", "names", "members"], listPeople),
  command(["whois", "whowas"], whois),
  command(["group"], group),
  command(["topic"], topic),
  command(["favourite", "star"], favourite),
  command(["mute"], mute),
  command(["ignore"], ignore),
  command(["room"], changeRoom),
  command(["remove"], remove),
  command(
    ["mentions"],
    does((context) => setPanel(context, "mentions")),
  ),
  command(
    ["threads"],
    does((context) => setPanel(context, "threads")),
  ),
  command(
    ["saved"],
    does((context) => setPanel(context, "saved")),
  ),
  command(["lost"], lost),
  command(["search", "find", "s", "lastlog"], search),
  command(["next"], does(openNextUnread)),
  command(["read"], read),
  command(
    ["readall"],
    does((context) => markAsRead(context)),
  ),
  command(["unread"], unread),
  command(["thread"], thread),
  command(["follow"], follow),
  command(["unfollow"], unfollow),
  command(["reply", "r"], reply),
  command(["react"], react),
  command(["edit", "e"], edit),
  command(["delete"], deleteMessages),
  command(["save"], save),
  command(["remind"], remind),
  command(["also"], also),
  command(["offline"], offline),
  command(["replies"], replies),
  command(["forward"], forward),
  command(["pin"], pin),
  command(["unpin"], unpin),
  command(
    ["pins"],
    does((context) => setPanel(context, "pins")),
  ),
  command(
    ["files"],
    does((context) => setPanel(context, "files")),
  ),
  command(["link"], link),
  command(["open"], openLink),
  command(["me"], sendAction),
  command(["urgent"], urgent),
  command(["ack"], acknowledge),
  command(["resolve"], resolve),
  command(["oncall"], onCall),
  command(["resend"], onFailed(retryEntry)),
  command(["discard"], onFailed(discardEntry)),
  command(["settings"], showSettings),
  command(["status"], setStatus),
  command(["fullname"], setFullName),
  command(["picture"], picture),
  command(
    ["away"],
    does((context) =>
      requestWithToast(context, { type: "away", on: true }, "You are away. Type /back when you return."),
    ),
  ),
  command(
    ["back"],
    does((context) => requestWithToast(context, { type: "away", on: false }, "You are back.")),
  ),
  command(["theme"], theme),
  command(["notify"], notify),
  command(["dnd"], doNotDisturb),
  command(["quiet"], quiet),
  command(["nick"], changeName),
  command(["whoami"], whoami),
  command(["password", "passwd"], openPasswordDialog),
  command(["code"], code),
  command(["codes"], showCodes),
  command(["former"], opensDialog("former_user")),
  command(["devices"], opensDialog("devices")),
  command(["signout"], signOutDevices),
  command(["logout"], opensDialog("sign_out")),
  command(["2fa"], secondFactor),
  command(["help", "h", "?"], opensDialog("commands")),
  command(["app", "apps"], changeApp),
  command(["hook", "webhook"], openHookDialog),
  command(["expel", "kick"], expel),
  command(["moderator", "manager"], makeManager),
  command(["silence"], silence),
  command(["private"], makePrivate),
  command(["retain", "retention"], retain),
  command(["rename"], renamePerson),
  command(["team"], setUpTeam),
  command(["admin", "administration"], administrate),
  command(["people"], (context, _room, filter) => showList(context, "people", filter)),
  command(["external"], changeExternal),
  command(["ban", "deactivate"], ban),
  command(["unban"], unban),
  command(["erase"], erase),
  command(["reset"], resetPassword),
  command(["role", "rank"], changeRank),
  command(["access"], changeAccess),
  command(["audit"], showAudit),
  command(["trial"], trial),
  command(["health"], (context) => showList(context, "status")),
];

/** Commands that work but are missing from `/help`, because only the web app has them. So is `/mute NAME MINUTES`. */
export const UNLISTED_COMMANDS = [command(["unmute"], unmute)];
