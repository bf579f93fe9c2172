/** The mentions of the user and the replies to the user, in all rooms. */
import { type JSX } from "solid-js";
import { createStore } from "solid-js/store";
import { countingFields, unreadReplies } from "../../machine/attention/mentions";
import { useChat } from "../context";
import { useRequests } from "../parts/accountParts";
import { MessageCard } from "../parts/MessageCard";
import type { CardPage } from "../parts/liveList";
import { MessageCards } from "../parts/MessageCards";
import { SidePanel } from "../parts/SidePanel";

export function MentionsPanel(): JSX.Element {
  const { state } = useChat();
  const { request, problem } = useRequests();
  const [unread, setUnread] = createStore<Record<string, boolean>>({});
  const load = async (before: number | undefined): Promise<CardPage | null> => {
    const page = await request("mentions", {
      type: "mentions",
      ...(before === undefined ? {} : { before }),
      ...countingFields(state),
    });
    if (!page) return null;
    for (const { id } of page.messages) setUnread(id, page.unread.includes(id));
    return { messages: page.messages, next: page.next };
  };
  const hasMentions = (name: string) =>
    state.rooms.some((room) => room.name === name && room.mentions > 0) ||
    state.attention.unreadThreads.all.some(({ room }) => room === name);
  return (
    <SidePanel title="Mentions and replies">
      <MessageCards
        load={load}
        messagesOf={(message) => [message]}
        membership={() => [
          state.notificationCount,
          unreadReplies(state),
          state.rooms.map((room) => room.mentions),
        ]}
        problem={problem()}
        empty="When somebody mentions you or replies to you in a room, you find it here."
      >
        {(message) => (
          <MessageCard
            message={message}
            showsRoom
            isUnread={unread[message.id] === true && hasMentions(message.room)}
          />
        )}
      </MessageCards>
    </SidePanel>
  );
}
