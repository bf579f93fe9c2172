/** The header of the current room: its name, its topic, its retention and the connection status. */
import { createSignal, Show, type JSX } from "solid-js";
import { unseenCount } from "../../machine/attention/mentions";
import {
  isConversation,
  isDirect,
  mentionCount,
  presenceText,
  unreadCount,
  type Room,
} from "../../machine/model/state";
import { toggleSidebar } from "../../machine/panels/settings";
import { setOverlay, setPanel, toggleDrawer } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";
import { ConnectionStatus } from "../status/ConnectionStatus";
import { useChat } from "../context";
import { DetailsLine } from "../parts/DetailsLine";
import { lazyView } from "../lazyView";
import { Magnifier, Menu, People, Pin } from "../parts/icons";
import { ConversationSign, RoomName, shownTitle } from "./RoomTitle";
import { RetentionLabel } from "./RetentionLabel";
import { RoomMenu } from "../parts/MoreMenu";
import { countText } from "./UnreadBadge";
import { isArchived } from "../../machine/model/roomStates";
import { externalLabel } from "../../machine/people/knownPeople";

const TopicPanel = lazyView(() => import("./TopicPanel").then((part) => part.TopicPanel));

export function RoomHeader(props: { room: Room }): JSX.Element {
  const { run } = useChat();
  const [showsTopic, setShowsTopic] = createSignal(false);
  const closeTopic = () => {
    setShowsTopic(false);
    run((context) => context.addEffect({ type: "focus_composer" }));
  };
  return (
    <>
      <HeaderBar
        room={props.room}
        showsTopic={showsTopic()}
        toggleTopic={() => setShowsTopic(!showsTopic())}
      />
      <Show when={showsTopic()}>
        <TopicPanel room={props.room} close={closeTopic} />
      </Show>
    </>
  );
}

function HeaderBar(props: { room: Room; showsTopic: boolean; toggleTopic: () => void }): JSX.Element {
  const { state, run } = useChat();
  const direct = () => isDirect(props.room.name);
  const partner = () => (direct() ? state.directory.byUid(props.room.people[0]?.uid ?? "") : undefined);
  const about = () =>
    props.room.name === `@${state.me?.name}`
      ? ["Notes to yourself: only you see them"]
      : isArchived(state, props.room.name)
        ? ["archived", props.room.topic]
        : [externalLabel(state, props.room), partner()?.status, partner() && presenceText(state, partner())];
  const isPeopleClosed = () => state.lists.sidebar.includes("people");
  const showsPeople = () => !isPeopleClosed() && state.panel === "none";
  const togglePeople = () => {
    if (isPeopleClosed() || showsPeople()) run(toggleSidebar, "people");
    run(setPanel, "none");
  };
  const unread = () =>
    state.rooms.some((room) => unreadCount(state, room) > 0 && room.name !== state.current);
  /** All that the title counts, except the mentions in this room. */
  const unseenElsewhere = () =>
    unseenCount(state) - mentionCount(props.room) + props.room.counting.mentionsInThreads;
  return (
    <header class="flex min-h-14 flex-none items-center gap-1 border-b border-line px-2 py-0.5 max-[22.5rem]:gap-0 max-[22.5rem]:px-1 sm:px-4 low:min-h-11 low:py-0">
      <button
        class="icon-button relative md:hidden"
        aria-label="Show rooms"
        aria-expanded={state.drawer === "rooms"}
        onClick={() => run(toggleDrawer, "rooms")}
      >
        <Menu />
        <Show when={unread() || unseenElsewhere() > 0}>
          <span
            class={
              unseenElsewhere() > 0
                ? "count absolute top-0 right-0.5"
                : "absolute top-1.5 right-1.5 size-2 rounded-full bg-accent"
            }
            aria-hidden="true"
            data-count={unseenElsewhere() > 0 ? countText(unseenElsewhere()) : ""}
          />
        </Show>
      </button>
      <div class="flex min-w-0 flex-1 flex-col sm:flex-row sm:items-baseline sm:gap-3">
        <h1 class="remote min-w-0 max-w-full truncate text-lg leading-tight font-semibold sm:max-w-3/4">
          <span class="mr-1 inline-block font-normal text-muted" aria-hidden="true">
            <ConversationSign room={props.room} />
          </span>
          <RoomName title={shownTitle(state, props.room)} />
        </h1>
        <Show
          when={!isConversation(props.room) && !isArchived(state, props.room.name)}
          fallback={<DetailsLine details={about()} class="text-sm text-muted max-sm:text-xs" />}
        >
          <Topic room={props.room} isOpen={props.showsTopic} toggle={props.toggleTopic} />
        </Show>
      </div>
      <ConnectionStatus />
      <button
        class="icon-button"
        classList={{ "max-sm:hidden": !state.offline.isShown }}
        aria-label="Pinned messages"
        aria-expanded={state.panel === "pins"}
        title="Pinned messages"
        onClick={() => run(setPanel, state.panel === "pins" ? "none" : "pins")}
      >
        <Pin />
      </button>
      <button
        class="icon-button"
        aria-label="Search messages"
        aria-expanded={state.overlay.kind === "search"}
        title="Search (Ctrl+Shift+F)"
        onClick={() => run(setOverlay, { kind: state.overlay.kind === "search" ? "none" : "search" })}
      >
        <Magnifier />
      </button>
      <Show when={!direct() && !props.room.isCopy}>
        <button
          class="icon-button max-lg:hidden"
          aria-label="Member list"
          title="Member list"
          aria-expanded={showsPeople()}
          onClick={togglePeople}
        >
          <People />
        </button>
        <button
          class="icon-button lg:hidden"
          aria-label={`Show people, ${props.room.total} online`}
          aria-expanded={state.drawer === "people"}
          onClick={() => run(toggleDrawer, "people")}
        >
          <People />
        </button>
      </Show>
      <span class="flex flex-none">
        <RoomMenu room={props.room} />
      </span>
    </header>
  );
}

function Topic(props: { room: Room; isOpen: boolean; toggle: () => void }): JSX.Element {
  const text = () => sanitizeLine(props.room.topic) || "Set a topic";
  return (
    <div
      class={`flex items-baseline gap-x-2 max-sm:flex-wrap sm:flex-1 ${props.room.retention > 0 ? "sm:min-w-40" : "min-w-0"}`}
    >
      <button
        class="remote min-w-0 truncate rounded text-left text-sm text-muted hover:text-ink max-sm:text-xs"
        hidden={props.room.isCopy && props.room.topic === ""}
        title={text()}
        aria-expanded={props.isOpen}
        onClick={() => props.toggle()}
      >
        {text()}
      </button>
      <RetentionLabel room={props.room} />
    </div>
  );
}
