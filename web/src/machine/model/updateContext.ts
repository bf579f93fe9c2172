/** The context in which an action is handled: the state, the time, a random number, and the list of effects to run. */
import type { AnswerTo, ClientFrame, ServerFrame } from "../../protocol/frames";
import { TOAST_MS } from "../../protocol/limits";
import type { Effect, Handler, Moment } from "./actionTypes";
import type { TypedCommand } from "./room";
import { currentRoom, type PendingRequest, type Room, type State, type Toast } from "./state";

export class UpdateContext {
  readonly effects: Effect[] = [];
  /** The slash command that is running, or whose request is being answered. */
  command: TypedCommand | undefined;

  constructor(
    readonly state: State,
    readonly moment: Moment,
  ) {}

  get now(): number {
    return this.moment.now;
  }

  addEffect(effect: Effect): void {
    this.effects.push(effect);
  }

  /** Sends a frame that needs no response. */
  send(frame: ClientFrame): void {
    this.addEffect({ type: "send", serial: this.state.connection.serial, frame });
  }

  /** Sends a frame and records the request, so that its response can be handled. */
  request(frame: ClientFrame, request: WithoutTime<PendingRequest>): void {
    const re = this.state.nextRequestId++;
    const pending = { ...request, waitsSince: this.now } as PendingRequest;
    const { command } = this;
    if (command && pending.kind === "callback") {
      const { onAnswer } = pending;
      pending.onAnswer = (answer, later) => later.forCommand(command, () => onAnswer(answer, later));
    }
    this.state.pendingRequests[re] = pending;
    this.send({ ...frame, re });
  }

  /** Runs `work` as a part of a slash command. The answers to its requests are parts of that command too. */
  forCommand<T>(command: TypedCommand, work: () => T): T {
    const outer = this.command;
    this.command = command;
    const result = work();
    this.command = outer;
    return result;
  }

  /** Sends a request. `onAnswer` gets null if no answer comes. */
  ask<R extends ClientFrame>(frame: R, onAnswer: OnAnswer<AnswerTo<R> | null>): void {
    this.request(frame, { kind: "callback", onAnswer: onAnswer as OnAnswer<ServerFrame | null> });
  }

  /** Queues work that sends a request for which the user does not wait. The queue ends with the connection. */
  inBackground(work: (context: UpdateContext) => void): void {
    this.state.connection.background.add(work);
  }

  /** Queues work like `inBackground`, but ahead of the rest, because the user sees what is missing. */
  firstInBackground(works: ((context: UpdateContext) => void)[]): void {
    const { connection } = this.state;
    connection.background = new Set([...works, ...connection.background]);
  }

  showToast(text: string, tone: Toast["tone"] = "info", undo?: Toast["undo"]): void {
    const toasts = this.state.toasts;
    if (toasts.some((other) => other.text === text)) return;
    toasts.push({ id: this.state.nextId++, text, tone, until: this.now + TOAST_MS, ...(undo && { undo }) });
    if (toasts.length > 3) toasts.shift();
  }
}

export type OnAnswer<A> = (answer: A, context: UpdateContext) => void;

type WithoutTime<T> = T extends unknown ? Omit<T, "waitsSince"> : never;

/** Runs a handler for the current room, if there is one. */
export function inCurrentRoom(context: UpdateContext, handler: Handler<[Room]>): void {
  const room = currentRoom(context.state);
  if (room) handler(context, room);
}

export function hasPendingRequest(state: State, test: (request: PendingRequest) => boolean): boolean {
  return Object.values(state.pendingRequests).some(test);
}

/** Returns whether a request for messages of this room is pending. */
export function isLoadingHistory(context: UpdateContext, room: Room): boolean {
  return hasPendingRequest(
    context.state,
    (request) =>
      (request.kind === "history" || request.kind === "join" || request.kind === "around") &&
      request.room === room.name,
  );
}

/** Forgets the pending requests for which `test` returns true; their responses will be ignored. */
export function dropRequests(state: State, test: (request: PendingRequest) => boolean): void {
  for (const [re, request] of Object.entries(state.pendingRequests))
    if (test(request)) delete state.pendingRequests[re];
}
