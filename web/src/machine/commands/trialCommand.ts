/** The steps of the trial's guide, and the command `/trial`. */

import type { TrialStep } from "../../protocol/generated";
import { goToNewest } from "../messages/history";
import { DEFAULT_ROOM, type ComposerNote, type Room } from "../model/state";
import { inCurrentRoom, type UpdateContext } from "../model/updateContext";
import { requestWithToast } from "../people/accountRequests";
import { openRoom } from "../rooms/rooms";
import { infoNote, warningNote } from "./commandParts";

export const TRIAL_STEPS: { step: TrialStep; title: string; text: string }[] = [
  { step: "stop", title: "Failover", text: "Stop your node for 30 seconds, and keep writing." },
  { step: "alert", title: "Paging", text: "Get a sample alert, and acknowledge it." },
  { step: "runbook", title: "Offline", text: "Stop everything, and still read a pinned runbook." },
];

/** The chat describes each step in the lobby. */
export function runTrialStep(context: UpdateContext, step: TrialStep): void {
  openRoom(context, DEFAULT_ROOM);
  inCurrentRoom(context, goToNewest);
  requestWithToast(context, { type: "trial", step });
}

export function trial(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  if (!context.state.team.trial) return warningNote("This chat is not a trial.");
  const chosen = TRIAL_STEPS.find(({ step }) => step === argument);
  const list = TRIAL_STEPS.map(({ step, text }) => `/trial ${step}: ${text}`).join("\n");
  if (!chosen) return (argument === "" ? infoNote : warningNote)(list);
  runTrialStep(context, chosen.step);
  return null;
}
