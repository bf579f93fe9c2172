/** Gives a member another name, for an administrator. */
import type { ServerFrame } from "../../protocol/frames";
import type { UpdateContext } from "../model/updateContext";
import { requestAnswer } from "./accountRequests";

/** A node that is too old for `rename` gets `nick`, which always frees the former name. */
export function renameMember(
  context: UpdateContext,
  { user, name, keepsFormer }: { user: string; name: string; keepsFormer: boolean },
  onAnswer: (answer: ServerFrame, context: UpdateContext) => void,
): void {
  requestAnswer(context, { type: "rename", user, name, keep_former: keepsFormer }, (answer, context) => {
    if (answer.type !== "error" || answer.code !== "unknown_type") return onAnswer(answer, context);
    requestAnswer(context, { type: "nick", user, name }, (answer, context) => {
      onAnswer(answer, context);
      if (keepsFormer && answer.type !== "error")
        context.showToast("The old name is free: the server is too old to keep it reserved.", "warn");
    });
  });
}
