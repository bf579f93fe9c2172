/**
 * A bar above the composer that warns when the draft mentions people who are not members of the private room. For the
 * room's managers, it also offers to add these people.
 */
import { createMemo, Show, type JSX } from "solid-js";
import { messageTextOf } from "../../machine/messages/composer";
import { mentionedNonMembers } from "../../machine/people/mentionedNonMembers";
import { isManager } from "../../machine/people/personActions";
import type { Room } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { useChat } from "../context";
import { joinNames } from "../parts/noticeText";

export function NonMembersBar(props: { room: Room }): JSX.Element {
  const { state, run } = useChat();
  const names = createMemo(() => {
    const text = messageTextOf(props.room.draft.text) ?? "";
    return mentionedNonMembers(state, props.room, text).map((person) => person.name);
  });
  const add = () =>
    run(setOverlay, { kind: "members", room: props.room.name, action: { kind: "add", names: names() } });
  return (
    <Show when={names().length > 0}>
      <div class="flex flex-wrap items-center gap-x-3 px-2 py-1 text-[13px]">
        <p role="status" class="remote min-w-0">
          {joinNames(names())} {names().length > 1 ? "are" : "is"} not in this room and cannot read this.
        </p>
        <Show when={isManager(state, props.room)}>
          <button
            type="button"
            class="remote rounded px-1 text-left font-semibold text-accent underline pointer-coarse:min-h-11"
            onClick={add}
          >
            Add {names().length > 1 ? "them" : joinNames(names())}…
          </button>
        </Show>
      </div>
    </Show>
  );
}
