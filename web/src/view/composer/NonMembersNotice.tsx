/** Names the mentioned people who are not in the room. It offers to add them, in a private room only to its managers. */
import { Show, type JSX } from "solid-js";
import type { mentionedNonMembers } from "../../machine/people/mentionedNonMembers";
import { isManager } from "../../machine/people/personActions";
import { isExternal, isGroup, isPrivate, type Room } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { useChat } from "../context";
import { joinNames } from "../parts/noticeText";
import { addMembers } from "../../machine/people/roomMembers";

export function NonMembersNotice(props: {
  room: Room;
  people: ReturnType<typeof mentionedNonMembers>;
  inThread: boolean;
}): JSX.Element {
  const { state, run } = useChat();
  const names = () => props.people.map((person) => person.name);
  const isOpen = () => !isPrivate(props.room.name);
  const add = () => {
    const action = { kind: "add", names: names() } as const;
    if (!isOpen()) return run(setOverlay, { kind: "members", room: props.room.name, action });
    run(addMembers, props.room.name, props.people);
    const { inThread } = props;
    run((context) => context.addEffect({ type: "focus_composer", inThread }));
  };
  return (
    <div class="flex flex-wrap items-center gap-x-3 px-2 py-1 text-xs">
      <p role="status" class="remote min-w-0">
        {joinNames(names().map((name) => state.directory.markedName(name)))}{" "}
        {names().length > 1 ? "are" : "is"} not in this {isGroup(props.room) ? "conversation" : "room"}
        {isOpen() && !props.people.some(({ uid }) => state.directory.isExternal(uid))
          ? ", but will see your mention."
          : " and cannot read this."}
      </p>
      <Show when={(isOpen() || isManager(state, props.room)) && !isExternal(state)}>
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
  );
}
