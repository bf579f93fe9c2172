/** Asks for the members of the open room that the web app shows. Notices keep the list current afterwards. */
import { createEffect, createMemo } from "solid-js";
import { isDirect, isExternal, isPrivate, type Room } from "../../machine/model/state";
import { requestMembers } from "../../machine/people/roomMembers";
import { useChat } from "../context";
import { requestDirectory } from "../../machine/session/directory";
import { forgetManyShown } from "../../machine/session/onDemand";

export function useMembers(room: () => Room): void {
  const { state, run } = useChat();
  const version = createMemo(() => {
    const { name, phase, history } = room();
    if (isDirect(name) || isPrivate(name) || phase !== "open" || history.catchUpPages !== null) return null;
    if (state.connection.phase !== "up" || state.directory.size === 0) return null;
    // No notice of the room tells of a new member of the lobby, or of a guest who has set a password.
    const members = state.onDemand.lacksPeople
      ? 0
      : [...state.directory].filter(({ guest }) => !guest).length;
    return `${state.sessionCount} ${members}`;
  });
  createEffect(() => state.onDemand.lacksPeople && room().name !== "" && run(forgetManyShown));
  // The node sends an external member's entry again when their rooms change.
  const externals = createMemo(() => [...state.directory].filter(({ external }) => external), [], {
    equals: (before, now) => before.length === now.length && before.every((one, at) => one === now[at]),
  });
  createEffect(() => version() !== null && externals() && run(requestMembers, room().name));
  // An external member's directory has only the people of their rooms, so it lacks a newcomer.
  const strangers = createMemo(() => {
    const people =
      isExternal(state) && !state.onDemand.lacksPeople
        ? [...room().members, ...(room().openMembers ?? [])]
        : [];
    return people.flatMap(({ uid }) => (state.directory.byUid(uid) ? [] : uid)).join();
  });
  createEffect(() => strangers() !== "" && run(requestDirectory));
}
