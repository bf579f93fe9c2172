/** How long rooms keep their messages: the command `/retain`, and the notice that a room's limit has changed. */
import type { Frame } from "../../protocol/frames";
import { describeRetention } from "../../text/retention";
import { requestAnswer } from "../people/accountRequests";
import { infoNote, warningNote } from "./commandParts";
import { findRoom, isDirect, signedName, type ComposerNote, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/**
 * Runs `/retain [DAYS|forever] [everywhere]`. Asks for no confirmation, because the server begins to delete only an
 * hour later.
 */
export function retain(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const words = argument.toLowerCase().split(/\s+/);
  const isEverywhere = words.at(-1) === "everywhere";
  const limit = (isEverywhere ? words.slice(0, -1) : words).join(" ");
  // In the protocol, 0 days mean no limit. A typed 0 is refused, because the user may mean "keep nothing".
  if (!/^(|forever|[1-9]\d{0,8})$/.test(limit))
    return warningNote(
      "For how many days? /retain 30, or /retain forever; add everywhere for the whole chat",
    );
  const days = limit === "" ? undefined : limit === "forever" ? 0 : Number(limit);
  if (isDirect(room.name) && days !== undefined && !isEverywhere)
    return warningNote("Direct conversations have the limit of the whole chat.");
  if (context.state.connection.phase !== "up") return warningNote("There is no connection at the moment.");
  const { name } = room;
  const place = isEverywhere || isDirect(name) ? {} : { room: name };
  const change = days === undefined ? {} : { days };
  if (days !== undefined) room.awaitsRetentionNotice = true;
  requestAnswer(context, { type: "retention", ...place, ...change }, (answer, context) => {
    const room = findRoom(context.state, name);
    if (answer.type === "error") {
      if (room) room.awaitsRetentionNotice = false;
      context.showToast(answer.message, "warn");
    } else if (answer.type === "retention" && room) {
      // A note stays longer than a toast, so the user has time to read how to undo the change.
      room.note = infoNote(describe(context, answer) + hint(answer, days));
    }
  });
  return null;
}

/** Stores a room's new limit. Shows a toast only for the open room, because one change can concern all rooms. */
export function onRetentionNotice(context: UpdateContext, notice: Frame<"retention">): void {
  const room = findRoom(context.state, notice.room ?? "");
  if (!room) return;
  // A new limit for the whole chat also sends a notice to rooms that keep their own, shorter limit.
  const isNews = room.retention !== notice.days && !room.awaitsRetentionNotice;
  room.retention = notice.days;
  room.awaitsRetentionNotice = false;
  if (isNews && room.name === context.state.current) context.showToast(describe(context, notice));
}

function describe(context: UpdateContext, frame: Frame<"retention">): string {
  const place = frame.room === undefined ? "this chat" : signedName(frame.room);
  return describeRetention(place, frame, context.now);
}

/** Tells the user who has set a limit how to undo it, or why another limit applies. */
function hint({ room, days, from }: Frame<"retention">, requested: number | undefined): string {
  if (requested === undefined) return "";
  if (requested !== days) return "\nThe limit of the whole chat is shorter, and applies here too.";
  if (from === undefined) return "";
  return `\nTo keep them, type /retain forever${room === undefined ? " everywhere" : ""} before then.`;
}
