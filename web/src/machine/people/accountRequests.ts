/**
 * Sends the requests of the dialogs that manage users, for example to invite or remove somebody.
 */
import type { AnswerTo, AnswerType, ClientFrame, Frame, ServerFrame } from "../../protocol/frames";
import type { DeviceInfo, PersonInfo, WayIn } from "../../protocol/generated";
import { freePlace, subscribe } from "../model/subscriptions";
import type { Run } from "../model/actionTypes";
import type { OnAnswer, UpdateContext } from "../model/updateContext";
import { NO_CONNECTION, noAnswerTo } from "../model/noAnswer";
import { showFailure } from "../model/failures";

/** Sends a request, and calls `onAnswer` with the server's answer, or with an error frame if no answer arrives. */
export function requestAnswer<R extends ClientFrame>(
  context: UpdateContext,
  frame: R,
  handle: OnAnswer<AnswerTo<R>>,
): void {
  const onAnswer = handle as OnAnswer<ServerFrame>;
  if (frame.type === "devices") requestDevicePages(context, [], undefined, onAnswer);
  else if (frame.type === "ways_in") requestCredentialPages(context, [], undefined, onAnswer);
  else requestOnce(context, frame, onAnswer);
}

/**
 * Sends a request, and shows its failure, or a toast with its warning or else `success`. A dialog would cover a
 * toast, so it passes `onFailure`.
 */
export function requestWithToast(
  context: UpdateContext,
  frame: ClientFrame,
  success = "",
  onFailure = showFailure,
): void {
  requestAnswer(context, frame, (answer, context) => {
    if (answer.type === "error") onFailure(context, answer.message);
    else if ("warning" in answer && answer.warning) context.showToast(answer.warning, "warn");
    else if (success !== "") context.showToast(success);
  });
}

function requestOnce(context: UpdateContext, frame: ClientFrame, onAnswer: OnAnswer<ServerFrame>): void {
  if (context.state.connection.phase !== "up") return onAnswer(problem(NO_CONNECTION), context);
  if (frame.type === "create") freePlace(context);
  else if ("room" in frame && frame.room) subscribe(context, frame.room);
  context.request(frame, {
    kind: "callback",
    onAnswer: (answer, context) => {
      if (answer?.type === "error" && answer.code === "line_too_long" && frame.type === "people")
        return requestPeoplePages(context, [], undefined, onAnswer);
      if (answer?.type === "error" && isUnknownToNode(answer))
        return onAnswer(
          { ...answer, message: "The server is too old for this: it needs an upgrade." },
          context,
        );
      onAnswer(answer ?? noAnswerTo(frame), context);
    },
  });
}

/** During an upgrade, the node may run the previous release, which lacks some requests, lists and actions. */
function isUnknownToNode({ code, message }: Frame<"error">): boolean {
  return code === "unknown_type" || (code === "bad_frame" && message.includes("unknown variant"));
}

const RANKS = ["owner", "administrator", "member", undefined];

/** Reads the pages after `after`, and calls `onAnswer` with what `people` would answer. */
function requestPeoplePages(
  context: UpdateContext,
  soFar: PersonInfo[],
  after: string | undefined,
  onAnswer: OnAnswer<ServerFrame>,
): void {
  const request: ClientFrame = { type: "list_people", ...(after === undefined ? {} : { after }) };
  requestAnswer(context, request, (page, context) => {
    if (page.type !== "people_page") return onAnswer(page, context);
    const people = [...soFar, ...page.people];
    if (page.next !== undefined) return requestPeoplePages(context, people, page.next, onAnswer);
    people.sort((one, other) => RANKS.indexOf(one.rank) - RANKS.indexOf(other.rank) || other.seen - one.seen);
    onAnswer({ type: "people", people }, context);
  });
}

/** Reads the pages after `after`, and calls `onAnswer` with what `devices` would answer. */
function requestDevicePages(
  context: UpdateContext,
  soFar: DeviceInfo[],
  after: string | undefined,
  onAnswer: OnAnswer<ServerFrame>,
): void {
  const request: ClientFrame = { type: "list_devices", ...(after === undefined ? {} : { after }) };
  requestOnce(context, request, (page, context) => {
    if (page.type !== "devices_page") return onAnswer(page, context);
    const devices = [...soFar, ...page.devices];
    if (page.next !== undefined) return requestDevicePages(context, devices, page.next, onAnswer);
    devices.sort((one, other) => Number(!one.this) - Number(!other.this) || other.seen - one.seen);
    const undo = page.undo_until === undefined ? {} : { undo_until: page.undo_until };
    onAnswer({ type: "devices", devices, ...undo }, context);
  });
}

/** Reads the pages of `ways_in` after `after`, and calls `onAnswer` with all of them as one. */
function requestCredentialPages(
  context: UpdateContext,
  soFar: WayIn[],
  after: string | undefined,
  onAnswer: OnAnswer<ServerFrame>,
): void {
  requestOnce(context, { type: "ways_in", ...(after === undefined ? {} : { after }) }, (page, context) => {
    if (page.type !== "ways_in") return onAnswer(page, context);
    const ways = [...soFar, ...page.ways];
    if (page.next === undefined) onAnswer({ type: "ways_in", ways }, context);
    else requestCredentialPages(context, ways, page.next, onAnswer);
  });
}

/** Sends a request from a dialog. Resolves with a frame of the expected `type`, or with an error frame. */
export function ask<R extends ClientFrame, T extends AnswerType<R>>(
  run: Run,
  type: T,
  frame: R,
): Promise<Frame<T> | Frame<"error">> {
  return new Promise((resolve) => {
    const onAnswer = (answer: ServerFrame) =>
      resolve(
        answer.type === type || answer.type === "error"
          ? (answer as Frame<T> | Frame<"error">)
          : problem("The server's answer cannot be read. Please reload the web app."),
      );
    run(requestAnswer, frame, onAnswer);
  });
}

function problem(message: string): Frame<"error"> {
  return { type: "error", code: "unavailable", message };
}
