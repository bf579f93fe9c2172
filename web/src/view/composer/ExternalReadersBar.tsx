/** A bar that warns a writer that external members read the room. */
import { createMemo, Show, type JSX } from "solid-js";
import { currentRoom } from "../../machine/model/state";
import { useChat } from "../context";
import { joinNames } from "../parts/noticeText";

export function ExternalReadersBar(): JSX.Element {
  const { state } = useChat();
  const names = createMemo(() => {
    const room = currentRoom(state);
    const readers = room ? [...room.members, ...room.people, ...(room.openMembers ?? [])] : [];
    const external = readers.filter(
      ({ uid }) => uid !== state.me?.uid && state.directory.byUid(uid)?.external,
    );
    return [...new Set(external.map(({ name }) => name))];
  });
  return (
    <Show when={names().length > 0}>
      <p class="remote px-2 py-1 text-xs text-warn">
        {joinNames(names())} {names().length > 1 ? "are" : "is"} external and can read this.
      </p>
    </Show>
  );
}
