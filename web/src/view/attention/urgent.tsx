/** Urgent messages: their state below the text, and a bar for the people whom they wait for. */
import { createMemo, Show, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { notifiesUser } from "../../machine/attention/mentions";
import {
  authorOf,
  isAcknowledging,
  isWaiting,
  mayTake,
  pageName,
  waitingUrgent,
} from "../../machine/attention/urgent";
import { acknowledgeUrgent } from "../../machine/messages/outbox";
import { ACKNOWLEDGED } from "../../machine/model/reactionSigns";
import { type Message, placeName, type Room, type State } from "../../machine/model/state";
import { setOverlay, toggleDrawer } from "../../machine/panels/ui";
import { requestWithToast } from "../../machine/people/accountRequests";
import { isAdministrator } from "../../machine/people/personActions";
import { jumpToMessage } from "../../machine/rooms/jump";
import { openThread } from "../../machine/threads/threads";
import type { NamedUser, UrgentMessage } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { formatMoment } from "../parts/displayTime";
import { Warning } from "../parts/icons";
import { joinNames } from "../parts/noticeText";
import { createPressGuard } from "../parts/presses";

export function UrgentLine(props: { urgent: UrgentMessage; inThread: boolean }): JSX.Element {
  const { state, run } = useChat();
  // A node of the previous release does not say who may resolve a page.
  const mayResolve = () =>
    props.urgent.may_resolve ??
    (isWaiting(props.urgent) && (authorOf(props.urgent) === state.me?.uid || isAdministrator(state.rank)));
  const mayAcknowledge = () => mayTake(props.urgent) && !isAcknowledging(state, props.urgent);
  // Resolve moves into the place of Acknowledge.
  const isSettling = createPressGuard(() => (mayAcknowledge() ? "acknowledge" : undefined));
  const resolve = () => run(requestWithToast, { type: "urgent", id: props.urgent.id, on: false });
  return (
    <p class={`remote text-xs ${isWaiting(props.urgent) ? "text-bad" : "text-muted"}`}>
      <Warning class="inline size-3.5 align-[-0.15em]" /> <strong class="font-semibold">Urgent:</strong>{" "}
      {stateText(state, props.urgent)}{" "}
      <Show when={mayAcknowledge()}>
        <button class="text-button" onClick={() => run(acknowledgeUrgent, props.urgent, newNonce())}>
          Acknowledge
        </button>{" "}
      </Show>
      <DeferButtons page={props.urgent} class="text-button" />
      <Show when={mayResolve()}>
        <button class="text-button" aria-disabled={isSettling()} onClick={() => isSettling() || resolve()}>
          Resolve
        </button>{" "}
      </Show>
      <Show when={!props.inThread}>
        <button class="text-button" onClick={() => run(openThread, props.urgent.id)}>
          Timeline
        </button>
      </Show>
    </p>
  );
}

function stateText({ directory }: State, page: UrgentMessage): string {
  const names = (...people: NamedUser[]) =>
    joinNames(people.map(({ name, uid }) => directory.markedName(name, uid)));
  const taker = page.acknowledged_by ? names(page.acknowledged_by) : "somebody";
  const waiting = `waiting for ${names(...page.people)}`;
  if (page.rings_at !== undefined) {
    const silent =
      page.paused_by === undefined
        ? `snoozed by ${taker}`
        : `not paged: paused by ${joinNames([page.paused_by])}`;
    return `${silent} until ${formatMoment(page.rings_at)}`;
  }
  return {
    open: page.handed_over_by ? `handed over by ${names(page.handed_over_by)}, ${waiting}` : waiting,
    acknowledged: `${taker} has acknowledged it`,
    resolved: page.acknowledged_by ? `resolved after ${taker} had acknowledged it` : "resolved",
    unanswered: "nobody has acknowledged it",
  }[page.state];
}

function DeferButtons(props: { page: UrgentMessage; class: string }): JSX.Element {
  const { run } = useChat();
  const open = (action: "snooze_page" | "hand_over_page") =>
    run(setOverlay, { kind: "page_form", id: props.page.id, action });
  return (
    <Show when={props.page.may_snooze}>
      <button class={props.class} onClick={() => open("snooze_page")}>
        Snooze
      </button>{" "}
      <button class={props.class} onClick={() => open("hand_over_page")}>
        Hand over
      </button>{" "}
    </Show>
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

const BAR_BUTTON = "rounded-lg px-2 py-1.5 font-semibold text-bad hover:underline pointer-coarse:min-h-11";

/** Shows the oldest urgent message that waits for the user, whichever room is open. */
export function UrgentBar(): JSX.Element {
  const { state, run } = useChat();
  const waiting = createMemo(() => waitingUrgent(state));
  const isSettling = createPressGuard(() => waiting()[0]?.id);
  const acknowledge = (message: UrgentMessage) => {
    if (isSettling()) return;
    run(acknowledgeUrgent, message, newNonce());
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
          class="flex flex-none flex-wrap items-center gap-x-2 border-b border-bad bg-bad-soft px-3 py-1.5 text-sm"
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
          <button
            class="flex-none rounded-lg bg-bad px-3 py-1.5 font-semibold text-paper hover:opacity-90 aria-disabled:opacity-60 sm:order-last pointer-coarse:min-h-11"
            aria-disabled={isSettling()}
            onClick={() => acknowledge(message())}
          >
            Acknowledge
          </button>
          {/* A phone has a second line for these buttons, unless its keyboard leaves no room. */}
          <div class="flex flex-none max-sm:w-full max-sm:pl-5 max-sm:very-low:w-auto max-sm:very-low:pl-0">
            <DeferButtons page={message()} class={`${BAR_BUTTON} max-sm:very-low:hidden`} />
            <Show when={waiting().length > 1}>
              <button
                class={`${BAR_BUTTON} ml-auto sm:order-first`}
                onClick={() => run(setOverlay, { kind: "pages" })}
              >
                {waiting().length - 1} more
              </button>
            </Show>
          </div>
        </div>
      )}
    </Show>
  );
}
