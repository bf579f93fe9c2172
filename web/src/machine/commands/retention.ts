/** How long rooms keep their messages: the command `/retain`, and the notice that a room's limit has changed. */
import type { Frame } from "../../protocol/frames";
import { describeRetention } from "../../text/retention";
import { parseSeconds } from "../../text/times";
import { requestAnswer } from "../people/accountRequests";
import { beginChange } from "./administrationCommands";
import { infoNote, warningNote } from "./commandParts";
import { findRoom, isDirect, signedName, type ComposerNote, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { showFailure } from "../model/failures";

/** Runs `/retain [DAYS|forever] [everywhere]`. */
export function retain(context: UpdateContext, { name }: Room, argument: string): ComposerNote | null {
  const [, days = "", everywhere] = /^([^]*?)\s*(\beverywhere)?$/.exec(argument.toLowerCase()) ?? [];
  if (days === "") showRetention(context, name, everywhere || isDirect(name) ? {} : { room: name });
  else if (!/^(forever|[1-9]\d*)$/.test(days) && !parseSeconds(days))
    return warningNote(
      "For how many days? /retain 30, or /retain forever; add everywhere for the whole chat",
    );
  else if (everywhere) beginChange(context, "Retention", { action: "set_team_retention", days });
  else if (isDirect(name)) return warningNote("Direct conversations have the limit of the whole chat.");
  else beginChange(context, "Retention", { action: "set_room_retention", room: name, days });
  return null;
}

function showRetention(context: UpdateContext, typedIn: string, place: { room?: string }): void {
  requestAnswer(context, { type: "retention", ...place }, (answer, context) => {
    const room = findRoom(context.state, typedIn);
    if (answer.type === "error") showFailure(context, answer.message);
    else if (answer.type === "retention" && room) room.note = infoNote(describe(context, answer));
  });
}

/** Stores a room's new limit. Shows a toast only for the open room, because one change can concern all rooms. */
export function onRetentionNotice(context: UpdateContext, notice: Frame<"retention">): void {
  const room = findRoom(context.state, notice.room ?? "");
  if (!room) return;
  // A new limit for the whole chat also sends a notice to rooms that keep their own, shorter limit.
  const isNews = room.retention !== notice.days;
  room.retention = notice.days;
  if (isNews && room.name === context.state.current) context.showToast(describe(context, notice));
}

function describe(context: UpdateContext, frame: Frame<"retention">): string {
  const place = frame.room === undefined ? "this chat" : signedName(frame.room);
  return describeRetention(place, frame, context.now);
}
