/**
 * A bar above the composer that says when the draft mentions people who are not in the room. It offers to add them, in
 * a private room only to its managers.
 */
import { createMemo, Show, type JSX } from "solid-js";
import { messageTextOf } from "../../machine/messages/composer";
import { mentionedNonMembers } from "../../machine/people/mentionedNonMembers";
import { isManager } from "../../machine/people/personActions";
import { isExternal, currentRoom, isGroup, isPrivate, type Room } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { useChat } from "../context";
import { joinNames } from "../parts/noticeText";
import { addMembers } from "../../machine/people/roomMembers";

export function NonMembersBar(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  // The draft may be a thread's, which has no members of its own.
  const room = () => currentRoom(state) ?? props.room;
  const people = createMemo(() =>
    mentionedNonMembers(state, room(), messageTextOf(props.room.draft.text) ?? ""),
  );
  const names = () => people().map((person) => person.name);
  const isOpen = () => !isPrivate(room().name);
  const add = () => {
    const action = { kind: "add", names: names() } as const;
    if (!isOpen()) return run(setOverlay, { kind: "members", room: room().name, action });
    run(addMembers, room().name, people());
    const inThread = props.room.threadId !== null;
    run((context) => context.addEffect({ type: "focus_composer", inThread }));
  };
  return (
    <Show when={names().length > 0}>
      <div class="flex flex-wrap items-center gap-x-3 px-2 py-1 text-xs">
        <p role="status" class="remote min-w-0">
          {joinNames(names().map((name) => state.directory.markedName(name)))}{" "}
          {names().length > 1 ? "are" : "is"} not in this {isGroup(room()) ? "conversation" : "room"}
          {isOpen() && !people().some(({ uid }) => state.directory.isExternal(uid))
            ? ", but will see your mention."
            : " and cannot read this."}
        </p>
        <Show when={(isOpen() || isManager(state, room())) && !isExternal(state)}>
          <button
            type="button"
            class="remote rounded px-1 text-left font-semibold text-accent underline pointer-coarse:min-h-11"
            onClick={add}
          >
            Add {names().length > 1 ? "them" : joinNames(names())}
            {isOpen() ? "" : "…"}
          </button>
        </Show>
      </div>
    </Show>
  );
}
