/** Urgent messages: their state below the text, and a bar for the people whom they wait for. */
import { createMemo, Show, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { notifiesUser } from "../../machine/attention/mentions";
import {
  authorOf,
  isAcknowledging,
  isWaiting,
  pageName,
  waitingUrgent,
} from "../../machine/attention/urgent";
import { acknowledgeAll, acknowledgeUrgent } from "../../machine/messages/outbox";
import { ACKNOWLEDGED } from "../../machine/model/reactionSigns";
import { type Message, placeName, type Room } from "../../machine/model/state";
import { setOverlay, toggleDrawer } from "../../machine/panels/ui";
import { requestWithToast } from "../../machine/people/accountRequests";
import { isAdministrator } from "../../machine/people/personActions";
import { jumpToMessage } from "../../machine/rooms/jump";
import type { UrgentMessage } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Warning } from "../parts/icons";
import { joinNames } from "../parts/noticeText";
import { createPressGuard } from "../parts/presses";

export function UrgentLine(props: { urgent: UrgentMessage }): JSX.Element {
  const { state, run } = useChat();
  const taker = () => {
    const person = props.urgent.acknowledged_by;
    return joinNames([state.directory.markedName(person?.name ?? "somebody", person?.uid)]);
  };
  // A node of the previous release does not say who may resolve a page.
  const mayResolve = () =>
    props.urgent.may_resolve ??
    (isWaiting(props.urgent) && (authorOf(props.urgent) === state.me?.uid || isAdministrator(state.rank)));
  const mayAcknowledge = () => props.urgent.may_acknowledge && !isAcknowledging(state, props.urgent);
  // Resolve moves into the place of Acknowledge.
  const isSettling = createPressGuard(() => (mayAcknowledge() ? "acknowledge" : undefined));
  const resolve = () => run(requestWithToast, { type: "urgent", id: props.urgent.id, on: false });
  const text = () =>
    ({
      open: `waiting for ${joinNames(props.urgent.people.map(({ name, uid }) => state.directory.markedName(name, uid)))}`,
      acknowledged: `${taker()} has acknowledged it`,
      resolved: props.urgent.acknowledged_by ? `resolved after ${taker()} had acknowledged it` : "resolved",
      unanswered: "nobody has acknowledged it",
    })[props.urgent.state];
  return (
    <p class={`remote text-xs ${isWaiting(props.urgent) ? "text-bad" : "text-muted"}`}>
      <Warning class="inline size-3.5 align-[-0.15em]" /> <strong class="font-semibold">Urgent:</strong>{" "}
      {text()}{" "}
      <Show when={mayAcknowledge()}>
        <button class="text-button" onClick={() => run(acknowledgeUrgent, props.urgent, newNonce())}>
          Acknowledge
        </button>{" "}
      </Show>
      <Show when={mayResolve()}>
        <button class="text-button" aria-disabled={isSettling()} onClick={() => isSettling() || resolve()}>
          Resolve
        </button>
      </Show>
    </p>
  );
}

/** Stands for the line above while no node tells the state. The reactions show which messages still wait. */
export function OfflineUrgentLine(props: { room: Room; message: Message }): JSX.Element {
  const { state, run } = useChat();
  const isOpen = () =>
    !props.message.reactions[ACKNOWLEDGED]?.length &&
    props.message.uid !== state.me?.uid &&
    notifiesUser(state, props.message.text);
  return (
    <p class={`text-xs ${isOpen() ? "text-bad" : "text-muted"}`}>
      <Warning class="inline size-3.5 align-[-0.15em]" /> <strong class="font-semibold">Urgent</strong>
      <Show when={!isAcknowledging(state, props.message)}>
        <button
          class="text-button"
          hidden={!isOpen()}
          onClick={() => run(acknowledgeUrgent, { room: props.room.name, id: props.message.id }, newNonce())}
        >
          Acknowledge
        </button>
      </Show>
    </p>
  );
}

/** Shows the oldest urgent message that waits for the user, whichever room is open. */
export function UrgentBar(): JSX.Element {
  const { state, run } = useChat();
  const waiting = createMemo(() => waitingUrgent(state));
  const isSettling = createPressGuard(() => waiting()[0]?.id);
  const acknowledge = (messages: UrgentMessage[]) => {
    if (isSettling()) return;
    run(acknowledgeAll, messages, newNonce());
    if (waiting().length === 0) run((context) => context.addEffect({ type: "focus_composer" }));
  };
  const show = ({ room, id }: UrgentMessage) => {
    run(setOverlay, { kind: "none" });
    run(toggleDrawer, "none");
    run(jumpToMessage, room, id);
  };
  return (
    <Show when={waiting()[0]}>
      {(message) => (
        <div
          role="alert"
          class="flex flex-none items-center gap-2 border-b border-bad bg-bad-soft px-3 py-1.5 text-sm"
        >
          <Warning class="size-5 flex-none text-bad" />
          <button class="remote min-w-0 flex-1 text-left hover:underline" onClick={() => show(message())}>
            <strong class="line-clamp-2 font-semibold text-bad very-low:line-clamp-1">
              {pageName(message())}
            </strong>{" "}
            <span class="line-clamp-2 very-low:line-clamp-1">
              Urgent{waiting().length > 1 && ` (1 of ${waiting().length})`} from{" "}
              <bdi>{sanitizeLine(state.directory.markedName(message().from, authorOf(message())))}</bdi>
              {!message().room.startsWith("@") && ` in ${sanitizeLine(placeName(state, message().room))}`}
            </span>
          </button>
          <div class="flex flex-none gap-2 max-sm:flex-col very-low:flex-row">
            <button
              class="rounded-lg bg-bad px-3 py-1.5 font-semibold text-paper hover:opacity-90 aria-disabled:opacity-60 pointer-coarse:min-h-11"
              aria-disabled={isSettling()}
              onClick={() => acknowledge([message()])}
            >
              Acknowledge
            </button>
            <Show when={waiting().length > 1}>
              <button
                class="rounded-lg border border-bad px-3 py-1.5 font-semibold text-bad hover:opacity-90 aria-disabled:opacity-60 pointer-coarse:min-h-11"
                title="Acknowledge all"
                aria-disabled={isSettling()}
                onClick={() => acknowledge(waiting())}
              >
                All {waiting().length}
              </button>
            </Show>
          </div>
        </div>
      )}
    </Show>
  );
}
