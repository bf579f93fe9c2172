/**
 * Changes the user's notification settings and targets, for the dialog and the slash commands alike. Each change ends
 * with a sentence for the user, which goes to `report`.
 */
import type { ClientFrame, Frame } from "../../protocol/frames";
import type { NotifyLevel, TargetInfo, TargetText } from "../../protocol/generated";
import { localZone } from "../../text/zones";
import { momentText } from "../../text/time";
import { pausedUntil } from "../attention/alertRules";
import { changeLocally } from "../attention/alertSettings";
import { nodeKeepsSettings } from "../attention/notifySettings";
import { nodeTime, placeName, type ComposerNote, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { requestAnswer } from "../people/accountRequests";

/** If the parts of a change have ended differently, `lines` has each line of the text with its own tone. */
export type ChangeOutcome = ComposerNote & { lines?: ComposerNote[] };

export type Report = (note: ChangeOutcome, context: UpdateContext) => void;

export const SAVED_LOCALLY = "Saved only on this device.";

export const showAsToast: Report = ({ text, tone }, context) => context.showToast(text, tone);

export function setLevel(context: UpdateContext, room: string, level: NotifyLevel, report: Report): void {
  const place = placeName(context.state, room);
  const text = {
    all: `Every message in ${place} notifies you.`,
    mentions: `Only mentions in ${place} notify you.`,
    none: `Nothing in ${place} notifies you.`,
  }[level];
  request(context, { type: "notify", room, level }, () => text, report);
}

/** Turns "do not disturb" on for some minutes, or off for 0. */
export function setPause(context: UpdateContext, pause: number, report: Report): void {
  const { state } = context;
  const text = (until = 0) => (pause === 0 ? "Do not disturb is off." : `${pauseText(state, until)}.`);
  request(context, { type: "notify", pause }, (answer) => text(answer.paused_until), report);
}

export function isPaused(state: State): boolean {
  const until = pausedUntil(state);
  return until > 0 && until > nodeTime(state);
}

export function pauseText(state: State, until = pausedUntil(state)): string {
  return `Do not disturb until ${momentText(until / 1000, state.updatedAt)}`;
}

/** Sets the quiet hours in this device's time zone. Empty hours end them. */
export function setQuiet(context: UpdateContext, hours: string, report: Report): void {
  const quiet = { hours, zone: localZone() };
  const text = hours === "" ? "You have no quiet hours now." : quietText(quiet);
  if (nodeKeepsSettings(context.state))
    return request(context, { type: "notify", quiet: hours, zone: quiet.zone }, () => text, report);
  changeLocally(context, { quiet });
  report({ text: `${text} ${SAVED_LOCALLY}`, tone: "info" }, context);
}

export function quietText({ hours, zone }: { hours: string; zone: string }): string {
  return `Quiet hours: ${hours} (${zone}).`;
}

export function addNtfy(context: UpdateContext, url: string, token: string, report: Report): void {
  const fields = { url, page: context.state.webUrl, ...(token === "" ? {} : { token }) };
  const text = (answer: Frame<"notify">) => `Added ${answeredTarget(answer)}.`;
  request(context, { type: "notify_target", kind: "ntfy", ...fields }, text, report);
}

export function addMail(context: UpdateContext, to: string, report: Report): void {
  const text = ({ targets, target }: Frame<"notify">) =>
    targets.find(({ id }) => id === target)?.unconfirmed
      ? `A code is on its way to ${to}.`
      : `${to} is confirmed already.`;
  request(context, { type: "notify_target", kind: "mail", to, page: context.state.webUrl }, text, report);
}

export function confirmMail(context: UpdateContext, id: string, code: string, report: Report): void {
  const text = (answer: Frame<"notify">) => `Confirmed ${answeredTarget(answer)}.`;
  request(context, { type: "notify_target", id, code }, text, report);
}

export function setTargetText(
  context: UpdateContext,
  target: TargetInfo,
  text: TargetText,
  report: Report,
): void {
  const what = {
    all: "the text of all messages",
    open: "the text of messages in public rooms only",
    none: "no text of messages",
  }[text];
  const sentence = `${targetName(target)} gets ${what}.`;
  request(context, { type: "notify_target", id: target.id, text }, () => sentence, report);
}

export function setOnlyUrgent(context: UpdateContext, target: TargetInfo, on: boolean, report: Report): void {
  const text = `${targetName(target)} gets ${on ? "only pages" : "all your notifications"}.`;
  request(context, { type: "notify_target", id: target.id, only_urgent: on }, () => text, report);
}

export function removeTarget(context: UpdateContext, target: TargetInfo, report: Report): void {
  const { id } = target;
  const text = `Removed ${targetName(target)}.`;
  request(
    context,
    { type: "notify_target", id, on: false },
    () => text,
    (note, context) => {
      // Otherwise the next start would subscribe again.
      if (note.tone === "info" && id === context.state.alerts.push?.id)
        context.addEffect({ type: "stop_push" });
      report(note, context);
    },
  );
}

/** Sends a test to all targets that do not wait for a code, and reports what each service has answered. */
export function testTargets(context: UpdateContext, report: Report): void {
  // A target that its service no longer knows is missing from the answer's list. The numbers tell two topics on
  // one server apart, because the topics' names are secret.
  const names = new Map(
    context.state.alerts.targets.map((target, index) => [target.id, `${index + 1}. ${targetName(target)}`]),
  );
  requestAnswer(context, { type: "notify_target", test: true }, (answer, context) => {
    if (answer.type === "error") return report({ text: answer.message, tone: "warn" }, context);
    const tests = (answer.type === "notify" && answer.tests) || [];
    const lines = tests.map(({ id, ok, answer }): ComposerNote => ({
      text: `${names.get(id) ?? "A new address"}: ${ok ? "sent" : "failed"} (${answer})`,
      tone: ok ? "info" : "warn",
    }));
    if (tests.some((test) => test.has_button))
      lines.push({ text: "Choose Acknowledge there to confirm the device.", tone: "info" });
    const text = lines.map((line) => line.text).join("\n");
    report({ text, tone: tests.every(({ ok }) => ok) ? "info" : "warn", lines }, context);
  });
}

export function targetName({ kind, name }: TargetInfo): string {
  const kinds: Record<string, string> = { web: "Browser", ntfy: "ntfy", mail: "E-mail" };
  return `${kinds[kind] ?? kind} (${name})`;
}

function answeredTarget({ targets, target }: Frame<"notify">): string {
  const found = targets.find(({ id }) => id === target);
  return found ? targetName(found) : "the address";
}

function request(
  context: UpdateContext,
  frame: ClientFrame,
  describe: (answer: Frame<"notify">) => string,
  report: Report,
): void {
  requestAnswer(context, frame, (answer, context) => {
    if (answer.type === "notify") report({ text: describe(answer), tone: "info" }, context);
    else if (answer.type === "error") report({ text: answer.message, tone: "warn" }, context);
  });
}
