/** The interfaces between the virtual list, its room and its rows. */
import type { Accessor } from "solid-js";
import type { TimelineItem } from "../../../machine/model/state";
import type { Timeline } from "../../../machine/model/timeline";

export interface ListSource {
  timeline(): Timeline;
  /** Returns false for hidden messages, such as folded replies. Their rows stay empty, and `RowEntry.previous` skips them. */
  isShown(item: TimelineItem): boolean;
  /** Returns false while a room is still opening, when the list renders only the newest messages. */
  rendersAll(): boolean;
  following(): boolean;
  setFollowing(on: boolean): void;
  onNearTop(): void;
  onNearEnd(): void;
  /** Called when the rows are in the document. */
  onRendered(shown: RenderedRows): void;
}

/** A row's item, and the last item above it that is shown. Messages of ignored people are not shown. */
export interface RowEntry {
  item: TimelineItem;
  previous: TimelineItem | undefined;
}

/** The rendered rows from top to bottom, identified by their keys. */
export interface RenderedRows {
  keys: string[];
  entries: ReadonlyMap<string, RowEntry>;
}

export interface VirtualList {
  /**
   * Must be called once, when the elements are in the document. `rows` are the elements for `shown`, in the same order.
   */
  attach(view: HTMLElement, content: HTMLElement, rows: Accessor<HTMLElement[]>): void;
  shown: Accessor<RenderedRows>;
  /** The id of the first message in view. */
  firstVisibleId: Accessor<string | null>;
  /**
   * Must be called after any change to the room. The first call renders the list at once. Further calls before the next
   * animation frame are combined into one render in that frame. Do not call `update` during a Solid update, because the
   * list would measure rows that still show their old content.
   */
  update(): void;
  /** Must be called when the user starts or stops ignoring a person, because this changes the results of `isShown`. */
  redraw(): void;
  /** Must be called when the size of the list's view or content has changed. */
  onResize(): void;
  onScroll(): void;
  /** Scrolls to a message and focuses it. With `top`, which opens a room at its "New" line, the focus stays. */
  scrollToIndex(index: number, where: "nearest" | "middle" | "top", offset?: number | null): void;
  /** Returns whether the rendered rows are those of the timeline as it is now. */
  isCurrent(): boolean;
  /** Returns the index of the message that is `px` pixels below the one at `index`. Used for Page Up and Page Down. */
  indexAtOffset(index: number, px: number): number;
  detach(): void;
}
