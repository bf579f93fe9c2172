/** A bar above the composer that appears while the draft mentions people who are not in the room. */
import { createMemo, Show, type JSX } from "solid-js";
import { messageTextOf } from "../../machine/messages/composer";
import { mentionedNonMembers } from "../../machine/people/mentionedNonMembers";
import { currentRoom, type Room } from "../../machine/model/state";
import { useChat } from "../context";
import { lazyView } from "../lazyView";

const NonMembersNotice = lazyView(() => import("./NonMembersNotice").then((part) => part.NonMembersNotice));

export function NonMembersBar(props: { room: Room }): JSX.Element {
  const { state } = useChat();
  // The draft may be a thread's, which has no members of its own.
  const room = () => currentRoom(state) ?? props.room;
  const people = createMemo(() =>
    mentionedNonMembers(state, room(), messageTextOf(props.room.draft.text) ?? ""),
  );
  return (
    <Show when={people().length > 0}>
      <NonMembersNotice room={room()} people={people()} inThread={props.room.threadId !== null} />
    </Show>
  );
}
