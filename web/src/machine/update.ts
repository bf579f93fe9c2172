/**
 * The state machine of the web app: `update(state, action, moment)` changes the state and returns the effects to run.
 *
 * It is deterministic: it does no I/O, reads no clock and generates no random numbers. The `switch` only dispatches;
 * the handlers are in the other files of this folder.
 */
import { holdTargets } from "./commands/targets";
import { tickRefresh } from "./messages/reloadMessages";
import { showCopyWhileOffline } from "./offline/showing";
import { followCopyOwner, tickStoring } from "./offline/storing";
import { tickSync } from "./offline/syncing";
import { checkSoughtRoom } from "./rooms/typedNames";
import { runBackground } from "./session/background";
import { onTabChange, adoptOrphanedEntries, tickTabs, claimActiveTab } from "./session/tabSync";
import type { Effect, Action, Moment } from "./model/actionTypes";
import { onFrame, expireRequests, restartTimeouts } from "./frameHandler";
import {
  checkConnection,
  onConnectionData,
  onConnectionLost,
  onConnectionOpened,
  openConnection,
  onSocketProbed,
  tickConnection,
} from "./session/connection";
import { lookForFitterBridge, onLookEnded } from "./session/failover";
import { tickUnreplicated } from "./messages/unreplicated";
import { flushOutbox } from "./messages/outbox";
import { expireToasts } from "./panels/ui";
import { expireTyping } from "./people/presence";
import { noticeSleep, onWatchedChanged, tickReadMarkers } from "./attention/unread";
import { onPressed, tickSeen } from "./attention/alerts";
import { expireAnnouncement } from "./attention/notifications";
import { tickRooms } from "./rooms/rooms";
import { nodeTime, type State } from "./model/state";
import { UpdateContext } from "./model/updateContext";
import { followVisibility } from "./session/hiddenTab";
import { startWebApp } from "./session/startWebApp";
import { sendDueChange } from "./attention/preferences";
import { saveHeldRoom } from "./attention/reading";
import { closeArchivedRooms } from "./rooms/roomStates";
import { tickOnDemand } from "./session/onDemand";

export function update(state: State, action: Action, moment: Moment): Effect[] {
  const context = new UpdateContext(state, moment);
  if ("serial" in action && action.serial !== state.connection.serial) return [];
  noticeSleep(context);
  handleAction(context, action);
  followCopyOwner(context);
  showCopyWhileOffline(context);
  holdTargets(state);
  checkSoughtRoom(context);
  closeArchivedRooms(context);
  sendDueChange(context);
  runBackground(context);
  saveHeldRoom(context);
  followVisibility(context);
  lookForFitterBridge(context);
  return context.effects;
}

function handleAction(context: UpdateContext, action: Action): void {
  const { state } = context;
  switch (action.type) {
    case "started":
      return startWebApp(context, action);
    case "tick":
      return tick(context);
    case "visible":
      if (action.on) checkConnection(context);
      return onWatchedChanged(context, action.type, action.on);
    case "focused":
    case "attended":
      return onWatchedChanged(context, action.type, action.on);
    case "pressed":
      return onPressed(context);
    case "network":
      state.connection.hasNetwork = action.on;
      return checkConnection(context);
    case "connection_opened":
      return onConnectionOpened(context);
    case "connection_data":
      return onConnectionData(context);
    case "connection_progress":
      onConnectionData(context);
      return restartTimeouts(context);
    case "connection_frame":
      onConnectionData(context);
      return onFrame(context, action.frame);
    case "connection_closed":
      onConnectionLost(context);
      // People reload as soon as they see the outage.
      return tickStoring(context);
    case "look_ended":
      return onLookEnded(context, action.found);
    case "retry_due":
      return state.connection.phase === "waiting" ? openConnection(context) : undefined;
    case "socket_probe_succeeded":
      return onSocketProbed(context, action.greeting);
    case "open_tabs_listed":
      return adoptOrphanedEntries(context, action.tabs);
    case "tab_used":
      return claimActiveTab(context);
    case "tab_changed":
      return onTabChange(context, action.change);
    case "run_handler":
      return action.handler(context);
  }
}

function tick(context: UpdateContext): void {
  tickConnection(context);
  expireTyping(context);
  expireToasts(context);
  expireAnnouncement(context);
  tickTabs(context);
  context.state.directory = context.state.directory.withoutEndedStatuses(nodeTime(context.state));
  tickStoring(context);
  if (context.state.connection.phase !== "up") return;
  expireRequests(context);
  tickUnreplicated(context);
  flushOutbox(context);
  tickReadMarkers(context);
  tickSeen(context);
  tickRooms(context);
  tickOnDemand(context);
  context.inBackground(tickRefresh);
  tickSync(context);
}
