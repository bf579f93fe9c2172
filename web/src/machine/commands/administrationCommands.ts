/** The slash commands that open a list of the Administration view, or begin one of its changes. The node asks the same questions for both. */
import type { FormValues, ListName } from "../../protocol/generated";
import { isVerb, warningNote, wordsOf } from "./commandParts";
import { hasName } from "../people/knownPeople";
import { isAdministrator, isManager } from "../people/personActions";
import { choosePerson, requestNamesakes } from "../people/personLookup";
import type { ComposerNote, Room } from "../model/state";
import { setOverlay } from "../panels/ui";
import type { UpdateContext } from "../model/updateContext";
import { NO_CONNECTION } from "../model/noAnswer";
import { showFailure } from "../model/failures";

const LISTS: [RegExp, ListName][] = [
  [/^invit/, "invitations"],
  [/^rooms?$/, "rooms"],
  [/^groups?$/, "groups"],
  [/^(app|webhook)s?$/, "apps"],
  [/^audit/, "audit_log"],
  [/^(team|settings)$/, "settings"],
  [/^status$/, "status"],
  [/^(on.?call|shifts)$/, "shifts"],
  [/^pages$/, "pages"],
  [/^(people|users)$/, "people"],
];

export function showList(context: UpdateContext, list: ListName, filter = ""): ComposerNote | null {
  if (isAdministrator(context.state.rank)) setOverlay(context, { kind: "admin", list, filter });
  else if (list === "apps" && context.state.isMember) setOverlay(context, { kind: "own_apps" });
  else
    return warningNote(
      list === "apps" ? "Apps need an account. /password creates one." : "Only administrators can see this.",
    );
  return null;
}

/** `isConfirmed` answers the node's question in advance, for a command that ends with `confirm`. */
export function beginChange(
  context: UpdateContext,
  title: string,
  change: FormValues,
  isConfirmed = false,
): null {
  const { state, command } = context;
  if (state.connection.phase !== "up") showFailure(context, NO_CONNECTION);
  else setOverlay(context, { kind: "change", title, change, command, ...(isConfirmed && { isConfirmed }) });
  return null;
}

export function administrate(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const [, list = "", filter] = /^(audit log|on call|\S*)\s*([^]*)$/i.exec(argument) ?? [];
  const named = LISTS.find(([pattern]) => pattern.test(list.toLowerCase()));
  return named ? showList(context, named[1], filter) : showList(context, "people", argument);
}

/** A member's own codes are listed with their devices. */
export function showCodes(context: UpdateContext): ComposerNote | null {
  if (isAdministrator(context.state.rank)) return showList(context, "invitations");
  if (!context.state.isMember)
    return warningNote(
      "Your sign-in codes expire by themselves. To revoke them now, set a password with /password.",
    );
  setOverlay(context, { kind: "devices" });
  return null;
}

export function setUpTeam(context: UpdateContext): ComposerNote | null {
  if (!context.state.team.welcome) return showList(context, "settings");
  setOverlay(context, { kind: "team" });
  return null;
}

/** Shows the audit log of the private room if the user moderates it, and otherwise that of the chat. */
export function showAudit(context: UpdateContext, room: Room): ComposerNote | null {
  if (!isManager(context.state, room)) return showList(context, "audit_log");
  setOverlay(context, { kind: "audit", room: room.name });
  return null;
}

export function ban(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const [, name = "", reason = ""] = /^(\S*)\s*([^]*)$/.exec(argument) ?? [];
  return changePerson(context, name, "Ban", { action: "ban", reason }, "/ban NAME [REASON]");
}

export function unban(context: UpdateContext, _room: Room, name: string): ComposerNote | null {
  return changePerson(context, name, "Unban", { action: "unban" }, "/unban NAME");
}

export function erase(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const name = argument.replace(/\s+confirm$/, "");
  return changePerson(context, name, "Erase", { action: "erase" }, "/erase NAME", name !== argument);
}

export function resetPassword(context: UpdateContext, _room: Room, name: string): ComposerNote | null {
  return changePerson(context, name, "Reset password", { action: "reset_password" }, "/reset NAME");
}

export function changeRank(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const [, name = "", role] = /^(\S+)\s+(admin|administrator|member)$/.exec(argument) ?? [];
  return changePerson(
    context,
    name,
    "Change role",
    { action: "set_role", role: role === "member" ? role : "administrator" },
    "/role NAME administrator, or member",
  );
}

export function changeAccess(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const [word, ...keep] = wordsOf(argument);
  if (word === undefined) return showList(context, "settings");
  if (argument === "open") return beginChange(context, "Access", { action: "open_chat" });
  if (/^(closed?|invite-only)$/.test(word))
    return beginChange(context, "Access", { action: "make_invite_only", keep });
  return warningNote("Type /access open, or /access invite-only with the guests who may stay.");
}

export function changeApp(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const words = wordsOf(argument);
  const [name = "", ...rooms] = words.filter((word) => word !== "--read");
  if (rooms.length === 0) return showList(context, "apps", name);
  if (isVerb(name) && rooms.join() !== "off")
    return warningNote("/app NAME ROOM… creates an app, and /app NAME off revokes it.");
  const kind = words.includes("--read") ? "bot" : "script";
  return beginChange(
    context,
    "App",
    rooms.join() === "off" ? { action: "revoke_app", name } : { action: "create_app", name, rooms, kind },
  );
}

/** Reads the words of `/external NAME …` and of `/invite … external`. The node checks the rooms and the day. */
export function externalTerms(words: string[]): { add: string[]; remove: string[]; until: string } {
  const terms: Record<"add" | "remove" | "until", string[]> = { add: [], remove: [], until: [] };
  let part: keyof typeof terms = "add";
  for (const word of words.map((word) => word.toLowerCase().replace(/^--/, ""))) {
    if (word === "add" || word === "remove" || word === "until") part = word;
    else if (word !== "external") terms[part].push(word);
  }
  return { ...terms, until: terms.until.join(" ") };
}

export function changeExternal(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const [user = "", ...words] = wordsOf(argument);
  if (words.length === 0) return showList(context, "people", user || "role:external");
  if (/ (add|remove)$/.test(argument)) words.push(room.name);
  const isOff = /^(--)?off$/.test(words[0] ?? "");
  if (isOff && words.length > 1) return warningNote("/external NAME off takes no further words.");
  // The same change would take an administrator's role away.
  const person = context.state.directory.byName(user.replace(/^@/, ""));
  if (isOff && person && !person.external) return warningNote(`${user} is not external.`);
  return beginChange(
    context,
    "External member",
    isOff
      ? { action: "set_role", user, role: "member" }
      : { action: "set_external", user, ...externalTerms(words) },
  );
}

/** Several guests may have had the typed name, so this first asks the server who they are. */
export function changePerson(
  context: UpdateContext,
  typed: string,
  title: string,
  change: FormValues,
  usage: string,
  isConfirmed = false,
): ComposerNote | null {
  const { me, rank, connection } = context.state;
  if (!isAdministrator(rank)) return warningNote("Only administrators can do this.");
  if (!/^\S+$/.test(typed)) return warningNote(`Whom? ${usage}`);
  if (me && hasName(me, typed) && change["action"] !== "rename_user") return warningNote("That is you.");
  if (connection.phase !== "up") return warningNote(NO_CONNECTION);
  requestNamesakes(context, typed, (namesakes, context) => {
    // A guest may have taken the name of a banned person, who is the one to unban.
    const banned = change["action"] === "unban" ? namesakes.find((one) => one.removed) : undefined;
    const person = banned ?? choosePerson(context.state, namesakes, typed);
    beginChange(context, title, { ...change, user: person ? `=${person.uid}` : typed }, isConfirmed);
  });
  return null;
}
