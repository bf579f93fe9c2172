/** The command `/erase`, with which an owner removes a person and erases what they have written. */
import type { Frame } from "../../protocol/frames";
import { endedInvitations } from "../../text/invitations";
import { requestAnswer } from "../people/accountRequests";
import { infoNote, warningNote } from "./commandParts";
import { findRoom, type ComposerNote, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

/** Runs `/erase NAME`, which only counts, or `/erase NAME confirm`. */
export function erase(context: UpdateContext, { name }: Room, argument: string): ComposerNote | null {
  if (context.state.rank !== "owner") return warningNote("Only owners erase people.");
  const [, user, confirm] = /^@?(\S+)(\s+confirm)?$/.exec(argument) ?? [];
  if (user === undefined) return warningNote("Whom? /erase NAME says what would be erased.");
  requestAnswer(context, { type: "erase", user, confirm: confirm !== undefined }, (answer, context) => {
    const room = findRoom(context.state, name);
    if (answer.type === "error") context.showToast(answer.message, "warn");
    else if (answer.type === "erased" && room) room.note = infoNote(describe(answer));
  });
  return null;
}

function describe(answer: Frame<"erased">): string {
  const { user, uid, former, messages, reactions, devices, done, nodes, invitations } = answer;
  const what = `${count(messages, "message")}, ${count(reactions, "reaction")} and ${count(devices, "device")}`;
  return [
    done ? `${user} is removed. Erased: ${what}.` : `This would remove ${user} and erase ${what}, for good.`,
    ...(former.length > 0 ? [`That includes the former accounts ${former.join(", ")}.`] : []),
    ...(done && invitations ? endedInvitations(invitations, user) : []),
    ...(done && invitations?.team_link ? ["/team makes a new link."] : []),
    ...(!done && (invitations?.team_link || invitations?.others)
      ? [`Invitations that ${user} knows would end too.`]
      : []),
    ...nodes.map((node) => `${node.name} has not confirmed. It erases its copy when it is reached.`),
    ...(done ? [] : [`To do it, type /erase =${uid} confirm`]),
  ].join("\n");
}

function count(number: number, what: string): string {
  return `${number} ${what}${number === 1 ? "" : "s"}`;
}
