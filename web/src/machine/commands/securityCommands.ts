/** The slash commands with which members protect their accounts. */
import { beginChange, showList } from "./administrationCommands";
import type { ComposerNote, Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { setOverlay } from "../panels/ui";
import { warningNote } from "./commandParts";

const NEEDS_PASSWORD = "That needs an account. /password sets a password.";

export function secondFactor(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const { isMember } = context.state;
  const word = argument.toLowerCase();
  if (!isMember) return warningNote(NEEDS_PASSWORD);
  if (word === "required" || word === "optional")
    return beginChange(context, "Two-factor authentication", {
      action: "require_two_factor",
      on: word === "required",
    });
  if (word === "who") return showList(context, "people", "2fa:off");
  if (word === "on" || word === "off") setOverlay(context, { kind: "second_factor", turn: word });
  else if (word === "") setOverlay(context, { kind: "second_factor" });
  else return warningNote("/2fa on or off; for administrators: who; for owners: required or optional");
  return null;
}

/** The list of devices has a button for each device, and no numbers. */
export function signOutDevices(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  if (!context.state.isMember) return warningNote(NEEDS_PASSWORD);
  if (!/^(all)?$/i.test(argument))
    return warningNote(
      "Nothing is signed out. /signout lists your devices, each with a button, and /signout all secures your account.",
    );
  setOverlay(context, { kind: argument.toLowerCase() === "all" ? "secure_account" : "devices" });
  return null;
}
