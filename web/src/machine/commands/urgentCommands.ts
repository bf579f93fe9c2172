/** The slash commands for urgent messages and groups. */
import type { UrgentMessage } from "../../protocol/generated";
import { findShownMessage } from "../messages/composer";
import { isAdministrator } from "../people/personActions";
import { parseAckWords } from "../attention/ackWords";
import { choosePage, refusalText } from "../attention/pageChoice";
import { authorOf, isUnresolved, mayTake, pageName, waitingUrgent } from "../attention/urgent";
import { goToNewest } from "../messages/history";
import { acknowledgeAll, addToOutbox } from "../messages/outbox";
import { type ComposerNote, hasNode, type Room, type State } from "../model/state";
import type { UpdateContext } from "../model/updateContext";
import { setOverlay } from "../panels/ui";
import { requestWithToast } from "../people/accountRequests";
import { onCallText } from "../people/onCall";
import { hasName } from "../people/knownPeople";
import { countScalars } from "../../text/countScalars";
import { beginChange } from "./administrationCommands";
import { infoNote, isVerb, warningNote, wordsOf } from "./commandParts";
import { deferPages, failureText } from "./deferPages";
import { takeReusedNameWarning } from "./reusedNames";

export function sendPage(
  context: UpdateContext,
  room: Room,
  text: string,
  nonce: string,
): ComposerNote | null {
  const { state } = context;
  if (text === "")
    return pageAgain(context, nonce) ? null : warningNote("What is urgent, and for whom? /page @NAME TEXT");
  if (countScalars(text) > state.limits.text) return warningNote("Not sent: the text is too long.");
  const warning = takeReusedNameWarning(state, room.name);
  if (warning) return warning;
  goToNewest(context, room);
  const replyTo = room.draft.replyTo ?? room.threadId;
  addToOutbox(context, room.name, nonce, { kind: "send", text, replyTo, isUrgent: true });
  return null;
}

/** Sends the corrected text of an urgent message as a new one, and resolves the first. Returns false if there is none. */
export function pageAgain(context: UpdateContext, nonce: string): boolean {
  const { attention, current } = context.state;
  const { id = "", text = "" } = attention.corrected ?? {};
  const first = findShownMessage(context.state, id);
  if (!first || first.deleted) return false;
  attention.corrected = null;
  addToOutbox(context, current, nonce, { kind: "send", text, replyTo: first.replyTo, isUrgent: true });
  attention.replacing = { nonce, id };
  context.addEffect({ type: "focus_composer", evenOnPhones: false, inThread: context.state.thread !== null });
  return true;
}

/** Acknowledges, snoozes or hands over. A page that arrives while the user types the command keeps paging. */
export function acknowledge(
  context: UpdateContext,
  room: Room,
  argument: string,
  nonce: string,
): ComposerNote | null {
  const { state } = context;
  const words = parseAckWords(argument);
  if (typeof words === "string") return warningNote(words);
  const { deferral } = words;
  const waiting = waitingUrgent(state);
  const shown = room.draft.targets?.pages;
  // A colleague may have taken the page that waited when the user began to type. No other page takes its place.
  const mayBeMeant = ({ id }: UrgentMessage) => !shown?.length || shown.includes(id);
  const own =
    waiting.length > 0 ? waiting : silentPages(state, room, deferral !== undefined).filter(mayBeMeant);
  const isAll = words.page.toLowerCase() === "all";
  let meant = own;
  // The banner shows which waiting page is meant, but nothing shows that of several silent ones.
  if ((words.page !== "" && !isAll) || (deferral && waiting.length === 0 && own.length > 1)) {
    const choice = choosePage(deferral ? "defer" : "ack", words.page, own, state.attention.urgent.all);
    if (!("page" in choice)) return warningNote(refusalText(choice));
    // The node says why it refuses a snooze or a handover.
    if (!deferral && !waiting.includes(choice.page) && !mayTake(choice.page))
      return warningNote(`This page does not wait for you: ${pageName(choice.page)}`);
    meant = [choice.page];
  }
  if (meant.length === 0) return warningNote("No page is waiting for you.");
  const seen = meant.filter((page) => !waiting.includes(page) || (shown?.includes(page.id) ?? true));
  if (seen.length === 0)
    return warningNote("A new page has arrived while you were typing. Read it, and type /ack again.");
  const chosen = isAll && waiting.length > 0 ? seen : seen.slice(0, 1);
  if (!deferral) acknowledgeAll(context, chosen, nonce);
  else if (hasNode(state)) deferPages(context, chosen, deferral);
  else return warningNote(failureText(deferral, "there is no connection at the moment."));
  return null;
}

/** Returns the pages that `/ack` can mean while none waits for the user. */
function silentPages({ attention, me }: State, room: Room, isDeferral: boolean): UrgentMessage[] {
  const known = attention.urgent.all;
  const taken = known.filter(
    (page) => page.state === "acknowledged" && page.acknowledged_by?.uid === me?.uid,
  );
  if (isDeferral && taken.length > 0) return taken;
  // Anybody in the rotation may take a page in the shown room before it escalates to them.
  return known.filter((page) => page.may_acknowledge && page.room === room.name);
}

export function onCall(context: UpdateContext): null {
  setOverlay(context, { kind: "shifts" });
  return null;
}

export function resolve(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const { attention, me } = context.state;
  const own = attention.urgent.all.filter(
    (page) => isUnresolved(page) && me && [authorOf(page), page.acknowledged_by?.uid].includes(me.uid),
  );
  const choice = choosePage("resolve", argument, own, attention.urgent.all);
  if (!("page" in choice)) return warningNote(refusalText(choice));
  const { page } = choice;
  requestWithToast(context, { type: "urgent", id: page.id, on: false }, `Resolved: ${pageName(page)}`);
  return null;
}

export function pages(context: UpdateContext, _room: Room, filter: string): null {
  setOverlay(context, { kind: "pages", filter });
  return null;
}

export function pause(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const [name, until, ...words] = argument.split(/\s+/);
  if (!name || !until)
    return warningNote("Which app, and for how long? /pause monitor 2h [WORDS], or /pause monitor off");
  return beginChange(context, "Maintenance", { action: "pause_app", name, until, matching: words.join(" ") });
}

export function group(context: UpdateContext, _room: Room, argument: string): ComposerNote | null {
  const [name, ...people] = wordsOf(argument).map((word) => word.replace(/^@/, ""));
  const known = context.state.attention.groups.find((one) => hasName(one, name ?? ""));
  const isOff = people.join() === "off";
  if (name === undefined)
    setOverlay(
      context,
      isAdministrator(context.state.rank) ? { kind: "admin", list: "groups" } : { kind: "groups" },
    );
  else if (isOff) beginChange(context, "Group", { action: "delete_group", name });
  else if (people.length > 0 && wordsOf(argument).slice(0, 2).some(isVerb))
    return warningNote("/group NAME PERSON… sets all its people, and /group NAME off deletes it.");
  else if (people.length > 0) beginChange(context, "Group", { action: "set_group", name, members: people });
  else if (!known) return warningNote(`There is no group @${name}. /group lists them.`);
  else if (known.rotates) return infoNote(`@${name} rotates. ${onCallText(context.state, known)}.`);
  else return infoNote(`@${name} notifies ${known.members.map((member) => member.name).join(", ")}.`);
  return null;
}
