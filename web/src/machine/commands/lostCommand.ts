/** `/lost`: the messages that a restore from a backup has lost. */
import type { ComposerNote, Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { dismissLost, resendable, resendLost } from "../offline/lostMessages";
import { setOverlay } from "../panels/ui";
import { infoNote, warningNote } from "./commandParts";

export function lost(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  if (!["", "resend", "dismiss"].includes(argument))
    return warningNote("Type /lost, /lost resend or /lost dismiss.");
  if (context.state.offline.lost.messages.length === 0)
    return infoNote("This device has no messages that a restore has lost.");
  if (argument === "") {
    setOverlay(context, { kind: "lost" });
    return null;
  }
  if (argument === "dismiss") {
    dismissLost(context);
    return infoNote("The lost messages are deleted from this device.");
  }
  const own = resendable(context.state);
  resendLost(context, own);
  return own.length > 0
    ? infoNote(`Sending ${own.length} again, without files.`)
    : warningNote("None of the lost messages is yours and in an open room.");
}
