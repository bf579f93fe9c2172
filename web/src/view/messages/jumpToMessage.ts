/** Scrolls to the target of a jump, such as a search result or the message that a reply quotes. */
import { createEffect, onCleanup } from "solid-js";
import type { Room } from "../../machine/model/state";

/** Maximum number of animation frames to wait until the list has rendered the message. Usually the list needs one. */
const FRAMES_MAX = 10;

interface JumpOptions {
  room(): Room;
  /** Returns false while a room is still opening, when the list renders only the newest messages. */
  ready(): boolean;
  /** Scrolls to the message at this index in the timeline. */
  show(index: number): void;
  row(id: string): HTMLElement | null;
  /** Called when the message is in view, or cannot be rendered. */
  done(): void;
}

export function createJumpEffect({ room, ready, show, row, done }: JumpOptions): void {
  createEffect(() => {
    const id = room().reading.jumpTarget;
    // If the timeline is empty, the room's messages are still loading.
    if (id === null || !ready() || room().timeline.length === 0) return;
    let frame = 0;
    const attempt = (left: number) => {
      // Runs in the next frame, after all other changes to the scroll position and the focus.
      frame = requestAnimationFrame(() => {
        if (room().reading.jumpTarget !== id) return;
        show(room().timeline.indexOf(id));
        if (room().reading.isQuietJump) return done();
        if (!row(id) && left > 0) return attempt(left - 1);
        done();
      });
    };
    attempt(FRAMES_MAX);
    onCleanup(() => cancelAnimationFrame(frame));
  });
}
