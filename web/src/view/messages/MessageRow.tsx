/** A message: its author, time, text and reactions, and the available actions. */
import { createMemo, createUniqueId, Show, type JSX } from "solid-js";
import { URGENT_SIGN } from "../../machine/model/reactionSigns";
import { jumpToMessage } from "../../machine/rooms/jump";
import { isIgnored } from "../../machine/attention/ignoring";
import { notifiesUser } from "../../machine/attention/mentions";
import { currentRoom, type Message, type Room, type TimelineItem } from "../../machine/model/state";
import { findMessage, keyOf } from "../../machine/model/mergeMessages";
import { waitingEntries, withWaiting } from "../../machine/messages/waiting";
import { showInThread } from "../../machine/threads/threads";
import { MESSAGE_GROUP_US } from "../../protocol/limits";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { fullTime, isoTime } from "../../text/time";
import { lazyView } from "../lazyView";
import { Avatar } from "../parts/Avatar";
import { formatClock, formatMoment } from "../parts/displayTime";
import { useChat } from "../context";
import { Check, Clock, Reply, Warning } from "../parts/icons";
import { PersonName } from "../people/PersonName";
import { LinkPreviews } from "./LinkPreviews";
import { MessageText } from "./MessageText";
import { toPreview } from "../../text/oneLine";
import { ThreadSummaryLine } from "../threads/ThreadSummaryLine";
import { Attachments, textWithoutLinks } from "../files/Attachments";
import { MessageActions } from "./MessageActions";
import { Reactions } from "./Reactions";
import { SendFailure } from "./SendFailure";
import { WaitingLine } from "./WaitingLine";
import { setOverlay } from "../../machine/panels/ui";
import type { UrgentMessage } from "../../protocol/generated";
import { OfflineUrgentLine, UrgentLine } from "../attention/urgent";

const UncalledWords = lazyView(() => import("../attention/UncalledWords").then((part) => part.UncalledWords));
const PageAgain = lazyView(() => import("../attention/PageAgain").then((part) => part.PageAgain));

const UNREPLICATED = "Saved on a server that is cut off. Some people may not see it yet.";

interface MessageRowProps {
  room: Room;
  message: Message;
  previous: TimelineItem | undefined;
  /** Whether a line, such as that of a new day, parts the message from `previous`. */
  isBelowLine?: boolean;
  /** The number of replies to show until the node has counted them. */
  loadedReplies?: number;
  active: boolean;
  isTabStop: boolean;
}

/**
 * Renders a message. Rendering rows is the slowest part of opening a room, so a row has few elements and no wrappers
 * just for layout. Optional parts use plain conditional expressions instead of Solid's `<Show>`, which creates three
 * reactive computations per use.
 */
export function MessageRow(props: MessageRowProps): JSX.Element {
  const { state } = useChat();
  const message = createMemo(() => withWaiting(state, props.message));
  const own = () => message().status !== "sent" || message().uid === state.me?.uid;
  const inThread = () => props.room.threadId !== null;
  const replyTo = () => (message().replyTo === props.room.threadId ? null : message().replyTo);
  const quoted = () => (replyTo() === props.previous?.id && !props.isBelowLine ? null : replyTo());
  const isBroadcast = () =>
    message().replyTo !== null && !message().deleted && currentRoom(state)?.threads.broadcasts[message().id];
  const urgent = createMemo(() => state.attention.urgent.byId(message().id));
  const isUrgentInCopy = () =>
    props.room.isCopy && !urgent() && message().reactions[URGENT_SIGN]?.includes(message().from) === true;
  const replies = () =>
    Math.max(props.room.threads.summaries[message().id]?.replies ?? 0, props.loadedReplies ?? 0);
  const mentionsMe = () =>
    !own() &&
    !message().deleted &&
    (notifiesUser(state, message().text, replyTo()) ||
      (replyTo() !== null && state.attention.replies.includes(message().id)));
  const isJumpedTo = () =>
    props.room.reading.jumpedTo === message().id && props.room.reading.jumpTarget === null;
  const hasFiles = () => !message().deleted && message().text.includes("files/");
  const grouped = createMemo(
    () => replyTo() === null && !urgent() && !props.isBelowLine && continuesGroup(props.previous, message()),
  );
  const bodyId = createUniqueId();
  return (
    <article
      data-message-id={message().id}
      data-message-key={keyOf(message())}
      data-status={message().status}
      aria-current={isJumpedTo() || undefined}
      tabindex={props.isTabStop ? 0 : -1}
      aria-label={`${sanitizeLine(state.directory.markedName(message().from, message().uid))}, ${formatClock(message().ts)}${message().late ? ", arrived late" : ""}`}
      // A screen reader speaks the name and the description of a focused element, but not its content.
      aria-describedby={bodyId}
      class={`relative pr-3 pl-15 outline-offset-[-2px] sm:pr-4 sm:pl-16 ${grouped() ? "py-0.5" : "pt-2.5 pb-1"} ${urgent()?.state === "open" ? "urgent" : mentionsMe() ? "to-me" : props.active && !isJumpedTo() ? "bg-hover/60" : ""} ${isJumpedTo() ? "jumped-to" : ""}`}
    >
      {quoted() !== null && <ReplyQuote room={props.room} id={quoted() ?? ""} />}
      {grouped() ? (
        props.active && <MarginTime ts={message().ts} />
      ) : (
        <MessageHeader message={message()} active={props.active} answersAbove={replyTo() !== quoted()} />
      )}
      <div
        id={bodyId}
        class={`${own() && !message().deleted ? "relative pr-5.5" : ""} ${message().status === "pending" ? "text-muted" : ""}`}
      >
        {message().deleted ? (
          <p class="text-muted italic">This message was deleted.</p>
        ) : (
          <MessageText text={textWithoutLinks(message())} edited={message().edited} />
        )}
        {message().text.includes("#message=") && <LinkPreviews text={message().text} />}
        {hasFiles() && <Attachments room={props.room} message={message()} />}
        {own() && !message().deleted && (
          <DeliveryStatus
            message={message()}
            showsSuccess={props.active || props.room.timeline.at(-1)?.id === message().id}
          />
        )}
      </div>
      {message().status === "failed" && <SendFailure message={message()} />}
      {own() && state.attention.uncalled.length > 0 && <UncalledWords message={message()} />}
      {own() && state.attention.corrected && <PageAgain message={message()} />}
      {urgent() && !message().deleted && (
        <UrgentLine urgent={urgent() as UrgentMessage} inThread={inThread()} />
      )}
      {isUrgentInCopy() && <OfflineUrgentLine room={props.room} message={message()} />}
      {isBroadcast() && <BroadcastLine id={message().id} inThread={inThread()} />}
      <Reactions message={message()} isUrgent={urgent() !== undefined || isUrgentInCopy()} />
      {state.outbox.length > 0 && <WaitingLine id={props.message.id} />}
      {replies() > 0 && <ThreadSummaryLine replies={replies()} room={props.room} message={message()} />}
      {props.active && message().status === "sent" && !message().deleted && (
        <MessageActions message={message()} own={own()} inThread={inThread()} />
      )}
    </article>
  );
}

function BroadcastLine(props: { id: string; inThread: boolean }): JSX.Element {
  const { run } = useChat();
  return (
    <Show when={!props.inThread} fallback={<p class="text-xs text-muted">Also sent to the room</p>}>
      <button
        class="block min-h-6 text-xs font-semibold text-accent hover:underline"
        onClick={() => run(showInThread, props.id)}
      >
        View the thread
      </button>
    </Show>
  );
}

/** The author and the time. Consecutive messages from the same author share one header, above the first of them. */
function MessageHeader(props: { message: Message; active: boolean; answersAbove: boolean }): JSX.Element {
  const { run } = useChat();
  // By keyboard, the menu of the message leads to the card.
  const showCard = () =>
    run(setOverlay, { kind: "person", name: props.message.from, uid: props.message.uid });
  const message = () => props.message;

  return (
    <>
      <Avatar
        uid={message().uid}
        name={message().from}
        class="absolute left-3 mt-0.5 size-9 cursor-pointer leading-9 sm:left-4"
        onClick={showCard}
      />
      <div class="flex items-baseline gap-2">
        <PersonName
          name={message().from}
          uid={message().uid}
          class="cursor-pointer hover:underline"
          onClick={showCard}
        />
        <time
          class="flex-none text-xs text-muted"
          datetime={isoTime(message().ts)}
          title={props.active ? fullTime(message().ts) : undefined}
        >
          {formatMoment(message().ts)}
        </time>
        {props.answersAbove && (
          <span
            class="flex flex-none items-center gap-0.5 text-xs text-muted select-none"
            title="A reply to the message above"
          >
            <Reply class="size-3" />
            reply
          </span>
        )}
        {message().late && (
          <span
            class="flex-none text-xs text-warn"
            title="This message arrived after newer ones. It is shown at the time when it was written"
          >
            arrived late
          </span>
        )}
      </div>
    </>
  );
}

/** The time of a message without a header, shown in the margin. */
function MarginTime(props: { ts: number }): JSX.Element {
  return (
    <time
      class="absolute left-0 w-12 pt-1 text-right text-2xs tracking-tight whitespace-nowrap text-muted sm:w-13"
      datetime={isoTime(props.ts)}
    >
      {formatClock(props.ts)}
    </time>
  );
}

/**
 * Returns whether a message continues the previous one and needs no header. The header shows the time, so a long run of
 * messages from one author gets a new header every few minutes.
 */
function continuesGroup(previous: TimelineItem | undefined, message: Message): boolean {
  const span = (ts: number) => Math.floor(ts / MESSAGE_GROUP_US);
  return (
    previous?.kind === "message" &&
    previous.uid === message.uid &&
    previous.from === message.from &&
    !previous.late &&
    !message.late &&
    span(message.ts) === span(previous.ts)
  );
}

/** Quotes the message that a reply answers. A click jumps to that message, however old it is. */
function ReplyQuote(props: { room: Room; id: string }): JSX.Element {
  const { state, run } = useChat();
  const original = createMemo(() => {
    const found = findMessage(props.room, props.id);
    return found && !isIgnored(state, found.from, found.uid) ? found : undefined;
  });
  return (
    <button
      class="reply-quote"
      title="Go to the quoted message"
      onClick={() =>
        props.room.threadId === null
          ? run(jumpToMessage, props.room.name, props.id)
          : run(showInThread, props.id)
      }
    >
      <span class="remote line-of-parts">
        <Show when={original()} fallback="an earlier message">
          {(message) => (
            <>
              <span class="font-semibold">
                {sanitizeLine(state.directory.markedName(message().from, message().uid))}
              </span>{" "}
              <span>{message().deleted ? "deleted message" : toPreview(sanitizeText(message().text))}</span>
            </>
          )}
        </Show>
      </span>
    </button>
  );
}

function DeliveryStatus(props: { message: Message; showsSuccess: boolean }): JSX.Element {
  const { state } = useChat();
  const isSending = () =>
    props.message.status === "pending" ||
    waitingEntries(state, props.message.id).some(({ body }) => body.kind === "edit");
  const isUnreplicated = () => state.lists.unreplicated.includes(props.message.id);
  return (
    <Show when={props.message.status !== "failed"}>
      <span
        class="absolute right-0 bottom-0 pb-0.5 text-muted select-none"
        title={isSending() ? "Sending" : isUnreplicated() ? UNREPLICATED : "Stored"}
      >
        <Show
          when={isSending()}
          fallback={
            isUnreplicated() ? (
              <Warning class="size-3.5 text-warn" />
            ) : (
              props.showsSuccess && <Check class="size-3.5 opacity-70" />
            )
          }
        >
          <Clock class="size-3.5" />
        </Show>
        <span class="sr-only">{isSending() ? "Sending" : isUnreplicated() ? UNREPLICATED : "Sent"}</span>
      </span>
    </Show>
  );
}
