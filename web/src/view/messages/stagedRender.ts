/**
 * Renders a room in two steps. The first step renders only the newest messages. After the browser has painted them, the
 * second step renders the others. So a long room appears as fast as an empty one.
 */
import { createEffect, createSignal, onCleanup, type Accessor } from "solid-js";
import type { Room } from "../../machine/model/state";

/**
 * The fallback delay before the second step, which normally waits for the browser to paint the newest messages. It is
 * needed because browsers do not paint background tabs.
 */
const PAINT_WAIT_MS = 250;

/**
 * Returns false while the web app renders only the newest messages of the room, and true when it renders all of them.
 */
export function createStagedRender(room: Accessor<Room>): Accessor<boolean> {
  const [rendersAll, setRendersAll] = createSignal(false);
  createEffect(() => {
    if ((room().phase !== "open" && !room().isCopy) || rendersAll()) return;
    const timer = setTimeout(() => setRendersAll(true), PAINT_WAIT_MS);
    // A timeout set inside an animation frame fires after the browser has painted that frame with the newest messages.
    const frame = requestAnimationFrame(() => setTimeout(() => setRendersAll(true)));
    onCleanup(() => {
      clearTimeout(timer);
      cancelAnimationFrame(frame);
    });
  });
  return rendersAll;
}
