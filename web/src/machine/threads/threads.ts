/** Asks for the summaries of threads, opens a thread in the panel, and folds replies out of the room. */
import type { Frame } from "../../protocol/frames";
import { savedDraft } from "../model/drafts";
import { THREAD_IDS_MAX } from "../../protocol/limits";
import { findShownMessage } from "../messages/composer";
import { findMessage, mergeMessages, remove } from "../model/mergeMessages";
import {
  ALL_ROOMS,
  currentRoom,
  findRoom,
  hasNode,
  newRoom,
  recount,
  type Room,
  type State,
} from "../model/state";
import { isSentMessage, Timeline } from "../model/timeline";
import type { UpdateContext } from "../model/updateContext";
import { fromWire } from "../model/wireMessages";
import { requestAnswer } from "../people/accountRequests";
import { threadRoots } from "./folding";
import { setPageEvents } from "./pageEvents";
import { readJumpTarget } from "../attention/reading";
import { setJumped } from "../model/readState";

/** Asks about the threads that have changed, and about those of the messages `shown` that the web app does not know. */
export function requestThreads(context: UpdateContext, name: string, shown: string[]): void {
  const { connection, counts } = context.state;
  const room = findRoom(context.state, name);
  if (!room || connection.phase !== "up" || !counts.hasAnswer) return;
  const { threads } = room;
  const wanted = [...new Set([...threads.changed, ...shown.filter((id) => !threads.known.has(id))])];
  if (threads.changed.length > 0) threads.changed = [];
  for (const id of wanted) threads.known.add(id);
  const batches: string[][] = [];
  for (let at = 0; at < wanted.length; at += THREAD_IDS_MAX)
    batches.push(wanted.slice(at, at + THREAD_IDS_MAX));
  threads.awaited += batches.length;
  context.firstInBackground(batches.map((ids) => (later) => askSummaries(later, room, ids)));
}

function askSummaries(context: UpdateContext, room: Room, ids: string[]): void {
  context.ask({ type: "threads", room: room.name, ids }, (answer) => {
    room.threads.awaited--;
    if (answer?.type === "threads") applySummaries(room, ids, answer);
    else for (const id of ids) room.threads.known.delete(id);
  });
}

function applySummaries(room: Room, ids: string[], answer: Frame<"threads">): void {
  const { threads } = room;
  // The answer leaves out a thread whose last reply was deleted.
  for (const id of ids) delete threads.summaries[answer.roots[id] ?? threads.roots[id] ?? id];
  for (const summary of answer.threads) threads.summaries[summary.id] = summary;
  for (const id of answer.broadcasts ?? []) threads.broadcasts[id] = true;
  for (const id of ids) {
    const root = answer.roots[id] ?? (findMessage(room, id)?.replyTo ? id : undefined);
    if (root === undefined) delete threads.roots[id];
    else threads.roots[id] = root;
  }
}

export function onReplyBroadcast(
  { state }: UpdateContext,
  { room: name, id }: Frame<"reply_broadcast">,
): void {
  const room = findRoom(state, name);
  if (!room) return;
  room.threads.broadcasts[id] = true;
  recount(state, name);
}

/** Opens the thread to which a message of the current room belongs. The panel loads its messages. */
export function openThread(context: UpdateContext, id: string): void {
  const { state } = context;
  const room = currentRoom(state);
  if (!room) return;
  const rootId = threadRoots(room).get(id) ?? room.threads.roots[id] ?? id;
  state.overlay = { kind: "none" };
  if (state.panel === "mentions" || state.panel === "saved" || state.panel === "pins")
    state.panelBelow = state.panel;
  state.panel = "thread";
  context.addEffect({ type: "focus_composer", inThread: true });
  if (state.thread?.threadId === rootId) return;
  const root = findShownMessage(state, rootId);
  const thread = { ...newRoom(room.name), threadId: rootId, timeline: Timeline.of(root ? [root] : []) };
  thread.draft = savedDraft(state, thread);
  state.thread = thread;
  state.attention.openThread = null;
}

/** Shows a message in its thread, and highlights it. */
export function showInThread(context: UpdateContext, id: string): void {
  const { state } = context;
  if (!state.thread?.timeline.byId(id)) openThread(context, id);
  if (state.thread) Object.assign(state.thread.reading, { mode: "jumped", jumpedTo: id, returnsTo: null });
  const room = currentRoom(state);
  if (!room) return;
  room.reading.jumpedTo = null;
  readJumpTarget(context, room, id);
}

/** Fills the open thread with those of its messages that the room and the offline copy have. */
function showKnownReplies(state: State, thread: Room, id: string): void {
  const room = currentRoom(state) ?? thread;
  const roots = threadRoots(room);
  const replies = room.timeline.filter(isSentMessage).filter((message) => roots.get(message.id) === id);
  mergeMessages(thread, [...state.offline.copy.thread(room.name, id).messages.map(fromWire), ...replies]);
  thread.phase = "open";
  thread.isCopy = true;
}

/** Loads the open thread, page by page. Live events that arrive meanwhile are kept. */
export function loadThread(context: UpdateContext, after?: number): void {
  const id = context.state.thread?.threadId;
  if (!id) return;
  if (context.state.thread && !hasNode(context.state))
    return showKnownReplies(context.state, context.state.thread, id);
  const copied = context.state.thread?.isCopy ? [...context.state.thread.timeline] : [];
  const page = after === undefined ? {} : { after };
  requestAnswer(context, { type: "thread", room: context.state.current, id, ...page }, (answer, context) => {
    const { thread } = context.state;
    if (thread?.threadId !== id) return;
    thread.phase = "open";
    if (answer.type === "error") thread.note = { text: answer.message, tone: "warn" };
    if (answer.type !== "thread") return;
    if (thread.note?.tone === "warn") thread.note = null;
    thread.threadId = answer.id;
    thread.isCopy = false;
    // The new replies may push unread ones off the screen.
    setJumped(thread, true);
    // Live changes may have overtaken the answer, so only untouched messages go.
    for (const item of copied) if (thread.timeline.byId(item.id) === item) remove(thread, item);
    mergeMessages(thread, answer.messages.map(fromWire));
    setPageEvents(thread, answer);
    const last = answer.messages.at(-1);
    if (answer.more && last && last.ts !== after) loadThread(context, last.ts);
  });
}

export function setFolding(context: UpdateContext, on: boolean): void {
  context.state.foldsReplies = on;
  recount(context.state, ALL_ROOMS);
  context.addEffect({ type: "save_value", key: "fold", value: on ? "on" : "off" });
}
