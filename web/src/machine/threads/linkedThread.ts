/** Opens a thread of any room by the id of one of its messages. */
import { hasNode } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { jumpToMessage, openMessageLink } from "../rooms/jump";
import { openThread } from "./threads";
import { NO_CONNECTION } from "../model/noAnswer";

export function openLinkedThread(context: UpdateContext, id: string): void {
  if (!hasNode(context.state)) return context.showToast(NO_CONNECTION, "warn");
  openMessageLink(context, id, (context, room, found) => {
    jumpToMessage(context, room, found);
    openThread(context, found);
  });
}
