/** Keeps the browser's history, so that Back leads to the previous place, or closes what covers the room. */
import { createEffect, onCleanup } from "solid-js";
import { newNonce } from "../browser/nonce";
import type { Chat } from "../browser/runtime";
import { currentRoom } from "../machine/model/state";
import { currentPlace, returnToPlace, type Place } from "../machine/panels/places";
import { overlayBelow, setOverlay, setPanel, toggleDrawer } from "../machine/panels/ui";
import { linkedMessage } from "../text/messageLink";

/**
 * The delay between opening a room and writing its name into the URL. Changing the URL is slow in Chromium, which even
 * fetches the tab's icon again. So the web app renders the room first.
 */
const ADDRESS_WAIT_MS = 100;

/** Browsers keep no more entries than this. */
const PLACES_KEPT = 100;

/** The state of an entry. The places stay in memory, so that the browser's history keeps no search after a sign-out. */
interface Entry {
  id?: string;
  /** Marks the extra entry that the history has while something covers the room. */
  isCover?: boolean;
}

/** Returns the present entry. One that the browser has made gets an id first. */
function presentEntry(): Entry {
  if (!(history.state as Entry | null)?.id) history.replaceState({ id: newNonce() }, "");
  return history.state as Entry;
}

function topMessage(view: Element | null): Place["top"] {
  const top = view?.getBoundingClientRect().top ?? 0;
  for (const row of view?.querySelectorAll<HTMLElement>("article[data-status=sent]") ?? []) {
    const box = row.getBoundingClientRect();
    if (box.bottom > top) return { id: row.dataset["messageId"] ?? "", offset: box.top - top };
  }
  return null;
}

export function keepHistory({ state, run }: Chat): void {
  let { id } = presentEntry();
  /** The room and the jump that the present entry stands for. */
  let written = { room: state.current, jumps: state.jumpCount };
  const places = new Map<string | undefined, Place>();
  const rememberPlace = () => {
    if (written.room !== state.current || written.jumps !== state.jumpCount) return;
    // The switcher has replaced the search results, and the key that opened it has saved the place with them.
    if (state.overlay.kind === "switcher") return;
    const top = currentRoom(state)?.reading.following
      ? null
      : topMessage(document.querySelector("[role=log]"));
    const threadTop = topMessage(document.querySelector("[data-scrolled-thread]"));
    places.set(id, currentPlace(state, { top, threadTop }));
    if (places.size > PLACES_KEPT) places.delete(places.keys().next().value);
  };
  // These come before whatever leads away from the place.
  for (const type of ["click", "keydown"]) addEventListener(type, rememberPlace, { capture: true });
  addEventListener("blur", rememberPlace);
  createEffect(() => state.me === null && places.clear());
  let knownHash = location.hash;
  addEventListener("hashchange", () => (knownHash = location.hash));
  // Removing the extra entry takes time, and could cancel a change of room. So it stays after the user has closed the
  // cover. The next cover or the next room reuses it, and Back skips it.
  let isOnCover = presentEntry().isCover === true;
  /** A dialog covers the room on every screen. Panels, drawers and the search do so only on a phone. */
  const isCovered = () => {
    const { me, drawer, panel, overlay } = state;
    const hasDialog = overlay.kind !== "none" && overlay.kind !== "search";
    const hasPanel = drawer !== "none" || panel !== "none" || overlay.kind === "search";
    return me !== null && (hasDialog || (hasPanel && matchMedia("(max-width: 40rem)").matches));
  };
  const addCover = () => {
    if (isOnCover || !isCovered()) return;
    history.pushState({ id, isCover: true }, "");
    isOnCover = true;
  };
  createEffect(() => isCovered() && addCover());
  addEventListener("popstate", () => {
    const entry = presentEntry();
    const hasLeftCover = isOnCover && !entry.isCover && entry.id === id;
    isOnCover = entry.isCover === true;
    if (entry.id !== id) {
      rememberPlace();
      const left = places.get(id);
      const place = places.get(entry.id);
      // The entry of a link to a message gets the room's address again, and its jump adds another.
      const isLink = linkedMessage(location.hash) !== null;
      id = entry.id;
      if (isLink && left) places.set(id, left);
      if (place) run(returnToPlace, place);
      written = { room: place?.room ?? "", jumps: state.jumpCount };
      if (isLink || location.hash === knownHash) written.room = state.current;
    }
    if (!hasLeftCover) return;
    if (!isCovered()) history.back();
    else if (state.overlay.kind !== "none") run(setOverlay, overlayBelow(state));
    else if (state.drawer !== "none") run(toggleDrawer, "none");
    else run(setPanel, "none");
    addCover();
  });
  createEffect(() => {
    const room = state.current;
    const jumps = state.jumpCount;
    if (room === "") return;
    const timer = setTimeout(() => {
      const address = `#${encodeURIComponent(room)}`;
      const { hash } = location;
      const hasJumped = jumps !== written.jumps;
      written = { room, jumps };
      // Writing the URL would cancel a Back or Forward navigation in progress, so the web app skips the write in two
      // cases:
      // - The URL already names the room. The user may have just pressed Back, and be pressing it again.
      // - The URL has changed, but `hashchange` has not fired yet. The user is already going to another room.
      if ((hash === address && !hasJumped) || (hash !== "" && hash !== knownHash)) return;
      // A jump or a change of room adds a history entry, so that Back leads to the previous place. No entry is added
      // for the first room, after a link to a message, or if the new URL is another name of the same room.
      const isRenamed = state.roomStates.names.some(
        ([from, to]) => to === room && hash === `#${encodeURIComponent(from)}`,
      );
      const isStep =
        hash !== "" &&
        !isRenamed &&
        linkedMessage(hash) === null &&
        (hasJumped || hash.toLowerCase() !== address.toLowerCase());
      if (isStep) id = newNonce();
      history[isStep && !isOnCover ? "pushState" : "replaceState"]({ id }, "", address);
      knownHash = location.hash;
      isOnCover = false;
      addCover();
    }, ADDRESS_WAIT_MS);
    onCleanup(() => clearTimeout(timer));
  });
}
