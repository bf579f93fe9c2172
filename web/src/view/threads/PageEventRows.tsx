/** Rows of a page's timeline, such as "escalated to bo". They are no messages, so they take no focus and have no actions. */
import { Index, type JSX } from "solid-js";
import type { PageEvent } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { fullTime, isoTime } from "../../text/time";
import { formatClock, formatDay, isNewDay } from "../parts/displayTime";

/** `since` is the time of the message above the rows. */
export function PageEventRows(props: { events: PageEvent[]; since: number }): JSX.Element {
  return (
    <ol aria-label="Timeline of the page" class="py-1 text-xs text-muted">
      <Index each={props.events}>
        {(event, index) => (
          <li class="px-4 py-0.5">
            {isNewDay(props.events[index - 1]?.at ?? props.since, event().at) && (
              <p class="py-1 font-medium">{formatDay(event().at)}</p>
            )}
            <p class="flex gap-2">
              <time
                class="min-w-9 flex-none tabular-nums sm:min-w-10"
                datetime={isoTime(event().at)}
                title={fullTime(event().at)}
              >
                {formatClock(event().at)}
              </time>{" "}
              <span class={`remote min-w-0 ${event().kind === "undelivered" ? "text-warn" : ""}`}>
                {sanitizeLine(event().text)}
              </span>
            </p>
          </li>
        )}
      </Index>
    </ol>
  );
}
