/** The state that a tab keeps of a user who is banned or erased. */
import { unloadRoom } from "../messages/history";
import { removeFromLists } from "../messages/liveLists";
import { forgetTextsIn } from "../model/attention";
import { closePanel } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { endConnection } from "./connection";

/**
 * Ends the connection and drops all stored messages, as a reload would. The tab hears of no more deletions, and the
 * node tells an erased person the same as a banned one. Drafts and unsent messages stay, so that the user can copy them.
 */
export function onRemovedFromChat(context: UpdateContext, reason: string): void {
  const { state } = context;
  endConnection(context, reason);
  for (const room of state.rooms) unloadRoom(context, room);
  closePanel(state);
  removeFromLists(state, () => true);
  forgetTextsIn(state.attention, () => true);
  state.announcement = "";
}
