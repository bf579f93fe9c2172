/** A message in a list outside its room, such as the pins. A click shows the message in its room. */
import type { JSX } from "solid-js";
import { placeName } from "../../machine/model/state";
import { setPanel } from "../../machine/panels/ui";
import { jumpToMessage } from "../../machine/rooms/jump";
import type { WireMessage } from "../../protocol/frames";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { fullTime, isoTime } from "../../text/time";
import { useChat } from "../context";
import { Avatar } from "./Avatar";
import { personColour } from "./colours";
import { formatClock, formatDay } from "./displayTime";
import { toOneLine } from "../../text/oneLine";

export function MessageCard(props: {
  message: WireMessage;
  showsRoom?: boolean;
  isUnread?: boolean;
}): JSX.Element {
  const { state, run } = useChat();
  const go = () => {
    // On narrow screens, the panel covers the room.
    if (!matchMedia("(min-width: 64rem)").matches) run(setPanel, "none");
    run(jumpToMessage, props.message.room, props.message.id);
  };
  const day = () => formatDay(props.message.ts);
  return (
    <button
      class={`flex w-full gap-2.5 rounded-lg px-2 py-2 text-left ${props.isUnread ? "to-me" : "hover:bg-hover"}`}
      onClick={go}
    >
      <Avatar uid={props.message.uid} name={props.message.from} class="mt-0.5 size-7 text-xs leading-7" />
      <span class="min-w-0 flex-1">
        <span class="flex items-baseline gap-2 text-[13px]">
          {props.isUnread && <span class="sr-only">Unread:</span>}
          <span class={`remote min-w-0 truncate font-semibold ${personColour(props.message.uid)}`}>
            {sanitizeLine(props.message.from)}
          </span>
          {state.directory.isApp(props.message.uid) && <span class="app-mark">app</span>}
          {props.showsRoom && (
            <span class="remote min-w-0 truncate text-muted">
              {props.message.reply_to?.startsWith(`${state.me?.uid}.`) ? "replied in" : "in"}{" "}
              {sanitizeLine(placeName(state, props.message.room))}
            </span>
          )}
          <time
            class="ml-auto flex-none text-xs text-muted"
            datetime={isoTime(props.message.ts)}
            title={fullTime(props.message.ts)}
          >
            {day() === "Today" ? formatClock(props.message.ts) : day()}
          </time>
        </span>
        <span class="remote line-clamp-4 text-sm" dir="auto">
          {toOneLine(sanitizeText(props.message.text ?? ""))}
        </span>
      </span>
    </button>
  );
}
