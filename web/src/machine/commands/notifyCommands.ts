/** The slash commands for notifications: `/notify`, `/dnd` and `/quiet`. */
import { parseQuietHours } from "../../text/quietHours";
import { parsePause } from "../../text/times";
import { quietHours } from "../attention/alertRules";
import { changeNotifySetting } from "../attention/notifySettings";
import { findRoom, type ComposerNote, type Room } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import * as changes from "../panels/notifyChanges";
import { keywordsProblem, setAlarmsWhenQuiet, setNotifyPreference } from "../panels/settings";
import { setOverlay } from "../panels/ui";
import { infoNote, warningNote, wordsOf } from "./commandParts";
import { showFailure } from "../model/failures";

const USAGE =
  "/notify all|mentions|none, words WORD…, names on|off, urgent on|off, alarms on|off, ntfy URL [TOKEN], mail ADDRESS, code CODE, text NUMBER all|open|none, only-urgent NUMBER on|off, off NUMBER, or test";
const WHICH_TARGET = "Which one? /notify lists them with their numbers.";

/** The node's limit for a pause: 30 days. */
const PAUSE_MINUTES_MAX = 43_200;

export function notify(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const [typed = "", ...words] = argument.split(/\s+/);
  const setting = typed.toLowerCase();
  if (setting === "") {
    setOverlay(context, { kind: "notifications" });
    return null;
  }
  if (setting === "words") return setKeywords(context, wordsOf(words.join(" ")));
  if (setting === "alarms") return setAlarms(context, words.join(" "));
  if (setting === "names" || setting === "urgent") return setNotifySwitch(context, setting, words.join(" "));
  if ((setting === "all" || setting === "mentions" || setting === "none") && words.length === 0)
    return noteOf(room, "", (report) => changes.setLevel(context, room.name, setting, report));
  return changeTargets(context, room, setting, words);
}

function changeTargets(
  context: UpdateContext,
  room: Room,
  setting: string,
  words: string[],
): ComposerNote | null {
  const { targets } = context.state.alerts;
  const [first = "", second = ""] = words;
  const numbered = targets[Number(first) - 1];
  switch (`${setting} ${words.length}`) {
    case "ntfy 1":
    case "ntfy 2":
      return noteOf(room, " /notify test sends a test.", (report) =>
        changes.addNtfy(context, first, second, report),
      );
    case "mail 1":
      return noteOf(room, " Type /notify code CODE.", (report) => changes.addMail(context, first, report));
    case "code 1": {
      const waiting = targets.findLast((target) => target.unconfirmed);
      if (!waiting) return warningNote("No address waits for a code. /notify mail ADDRESS sends one.");
      return noteOf(room, "", (report) => changes.confirmMail(context, waiting.id, first, report));
    }
    case "text 2":
      if (second !== "all" && second !== "open" && second !== "none") return warningNote(USAGE);
      if (!numbered) return warningNote(WHICH_TARGET);
      return noteOf(room, "", (report) => changes.setTargetText(context, numbered, second, report));
    case "only-urgent 2":
      if (second !== "on" && second !== "off") return warningNote(USAGE);
      if (!numbered) return warningNote(WHICH_TARGET);
      return noteOf(room, "", (report) => changes.setOnlyUrgent(context, numbered, second === "on", report));
    case "off 0":
    case "off 1":
      if (!numbered) return warningNote(WHICH_TARGET);
      return noteOf(room, "", (report) => changes.removeTarget(context, numbered, report));
    case "test 0":
      if (targets.every((target) => target.unconfirmed))
        return warningNote("There is nothing to test yet. /notify shows how to add a phone.");
      return noteOf(room, "", (report) => changes.testTargets(context, report)) ?? infoNote("Testing…");
    default:
      return warningNote(USAGE);
  }
}

function setNotifySwitch(
  context: UpdateContext,
  setting: "names" | "urgent",
  word: string,
): ComposerNote | null {
  const { bareNames, urgentWhenQuiet } = context.state.attention;
  const isNames = setting === "names";
  const on = word === "" ? (isNames ? bareNames : urgentWhenQuiet) : word === "on";
  const text = isNames
    ? `Your name without @ ${on ? "notifies" : "does not notify"} you within a sentence.`
    : `Pages ${on ? "notify" : "do not notify"} you in quiet hours and pauses.`;
  if (word === "") return infoNote(text);
  if (word !== "on" && word !== "off") return warningNote(`/notify ${setting} on, or off`);
  setNotifyPreference(context, isNames ? "bare_names" : "urgent_when_quiet", on, text);
  return null;
}

function setAlarms(context: UpdateContext, word: string): ComposerNote | null {
  if (word !== "on" && word !== "off") return warningNote("/notify alarms on, or off");
  setAlarmsWhenQuiet(context, word === "on");
  return null;
}

function setKeywords(context: UpdateContext, words: string[]): ComposerNote {
  const problem = keywordsProblem(words);
  if (problem !== null) return warningNote(problem);
  changeNotifySetting(context, "keywords", [...new Set(words)]);
  return infoNote(words.length === 0 ? "You have no keywords now." : `Keywords: ${words.join(", ")}`);
}

export function doNotDisturb(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  if (argument === "")
    return infoNote(
      changes.isPaused(context.state)
        ? `${changes.pauseText(context.state)}. /dnd off turns it off.`
        : "Do not disturb is off. /dnd 1h turns it on for an hour.",
    );
  const minutes = parsePause(argument, context.now);
  if (minutes === null || minutes > PAUSE_MINUTES_MAX)
    return warningNote("For how long? /dnd 30m, /dnd until 18:00, /dnd 1d (30 days at most), or /dnd off");
  const hint = minutes === 0 ? "" : " /dnd off turns it off.";
  return noteOf(room, hint, (report) => changes.setPause(context, minutes, report));
}

export function quiet(context: UpdateContext, room: Room, argument: string): ComposerNote | null {
  const ending = " /quiet off removes them.";
  if (argument === "") {
    const current = quietHours(context.state);
    return infoNote(
      current
        ? changes.quietText(current) + ending
        : "You have no quiet hours. /quiet 22:00-07:00 sets them.",
    );
  }
  const hours = /^off$/i.test(argument) ? "" : parseQuietHours(argument);
  if (hours === null) return warningNote("Which hours? /quiet 22:00-07:00, or /quiet off");
  return noteOf(room, hours === "" ? "" : ending, (report) => changes.setQuiet(context, hours, report));
}

/**
 * Runs a change, and returns its note if it ends at once. A note that comes with the node's answer goes to the room's
 * composer, or into a toast if the user has gone on. `hint` follows the note of a success.
 */
function noteOf({ name }: Room, hint: string, change: (report: changes.Report) => void): ComposerNote | null {
  let isReturned = false;
  let immediate: ComposerNote | null = null;
  change(({ text, tone }, context) => {
    const note = { text: tone === "info" ? text + hint : text, tone };
    const room = findRoom(context.state, name);
    if (!isReturned) immediate = note;
    else if (tone === "warn") showFailure(context, text);
    else if (room?.draft.text !== "" || name !== context.state.current) changes.showAsToast(note, context);
    else room.note = note;
  });
  isReturned = true;
  return immediate;
}
