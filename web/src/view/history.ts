/** Keeps the browser's history, so that Back leads to the previous room, or on a phone closes what covers the room. */
import { createEffect, onCleanup } from "solid-js";
import type { Chat } from "../browser/runtime";
import { overlayBelow, setOverlay, setPanel, toggleDrawer } from "../machine/panels/ui";
import { linkedMessage } from "../text/messageLink";

/**
 * The delay between opening a room and writing its name into the URL. Changing the URL is slow in Chromium, which even
 * fetches the page's icon again. So the page renders the room first.
 */
const ADDRESS_WAIT_MS = 100;

/** The state of the extra entry that the history has while something covers the room. */
const COVER = "cover";

export function keepHistory({ state, run }: Chat): void {
  let knownHash = location.hash;
  addEventListener("hashchange", () => (knownHash = location.hash));
  // Removing the extra entry takes time, and could cancel a change of room. So it stays after the user has closed the
  // cover. The next cover or the next room reuses it, and Back skips it.
  let isOnCover = history.state === COVER;
  const isCovered = () =>
    state.me !== null && (state.drawer !== "none" || state.panel !== "none" || state.overlay.kind !== "none");
  const addCover = () => {
    if (isOnCover || !isCovered() || !matchMedia("(max-width: 40rem)").matches) return;
    history.pushState(COVER, "");
    isOnCover = true;
  };
  createEffect(() => isCovered() && addCover());
  addEventListener("popstate", () => {
    const hasLeftCover = isOnCover && history.state !== COVER && location.hash === knownHash;
    isOnCover = history.state === COVER;
    if (!hasLeftCover) return;
    if (state.overlay.kind !== "none") run(setOverlay, overlayBelow(state));
    else if (state.drawer !== "none") run(toggleDrawer, "none");
    else if (state.panel !== "none") run(setPanel, "none");
    else history.back();
    addCover();
  });
  createEffect(() => {
    const room = state.current;
    if (room === "") return;
    const timer = setTimeout(() => {
      const address = `#${encodeURIComponent(room)}`;
      const { hash } = location;
      // Writing the URL would cancel a Back or Forward navigation in progress, so the page skips the write in two
      // cases:
      // - The URL already names the room. The user may have just pressed Back, and be pressing it again.
      // - The URL has changed, but `hashchange` has not fired yet. The user is already going to another room.
      if (hash === address || (hash !== "" && hash !== knownHash)) return;
      // A change of room adds a history entry, so that the Back button leads to the previous room. No entry is added
      // for the first room, after a link to a message, or if the new URL is another name of the same room.
      const isRenamed = state.roomStates.names.some(
        ([from, to]) => to === room && hash === `#${encodeURIComponent(from)}`,
      );
      const isStep =
        hash !== "" &&
        !isRenamed &&
        linkedMessage(hash) === null &&
        hash.toLowerCase() !== address.toLowerCase();
      history[isStep && !isOnCover ? "pushState" : "replaceState"](null, "", address);
      knownHash = location.hash;
      isOnCover = false;
      addCover();
    }, ADDRESS_WAIT_MS);
    onCleanup(() => clearTimeout(timer));
  });
}
