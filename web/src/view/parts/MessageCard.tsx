/** A message in a list outside its room, such as the pins. A click shows the message in its room. */
import { For, type JSX } from "solid-js";
import { placeName } from "../../machine/model/state";
import { setPanel } from "../../machine/panels/ui";
import { jumpToMessage } from "../../machine/rooms/jump";
import type { WireMessage } from "../../protocol/frames";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { fullTime, isoTime } from "../../text/time";
import { useChat } from "../context";
import { Avatar } from "./Avatar";
import { colourClass } from "../../text/colour";
import { formatMoment } from "./displayTime";
import { toOneLine } from "../../text/oneLine";
import type { Inline } from "../../text/inlineMarkdown";
import { parseMarkdown, type Block } from "../../text/markdown";
import { ExternalMark } from "../people/ExternalMark";

/** A link cannot stand inside the button, so the first few follow it. */
const LINKS_MAX = 3;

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
  return (
    <>
      <button
        class={`flex w-full gap-2.5 rounded-lg px-2 py-2 text-left ${props.isUnread ? "to-me" : "hover:bg-hover"}`}
        onClick={go}
      >
        <Avatar uid={props.message.uid} name={props.message.from} class="mt-0.5 size-7 text-xs leading-7" />
        <span class="min-w-0 flex-1">
          <span class="flex flex-wrap items-baseline gap-x-2 text-[13px]">
            {props.isUnread && <span class="sr-only">Unread:</span>}
            <span class={`remote min-w-0 truncate font-semibold ${colourClass(props.message.uid)}`}>
              {sanitizeLine(props.message.from)}
            </span>
            {state.directory.isApp(props.message.uid) && <span class="app-mark">app</span>}
            <ExternalMark uid={props.message.uid} />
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
              {formatMoment(props.message.ts)}
            </time>
          </span>
          <span class="remote line-clamp-4 text-sm" dir="auto">
            {toOneLine(sanitizeText(props.message.text ?? ""))}
          </span>
        </span>
      </button>
      <For each={linksOf(parseMarkdown(sanitizeText(props.message.text ?? ""))).slice(0, LINKS_MAX)}>
        {(href) => (
          <a
            class="block truncate pr-2 pl-11.5 text-[13px] leading-6 text-accent underline pointer-coarse:leading-11"
            href={href}
            target="_blank"
            rel="noopener noreferrer"
          >
            {href.replace(/^https?:\/\//, "")}
          </a>
        )}
      </For>
    </>
  );
}

/** Returns the addresses of the links, which the parser has checked. The message itself shows its files. */
function linksOf(nodes: (Block | Inline)[]): string[] {
  const links = nodes.flatMap((node): string[] => {
    if (node.kind === "link") return node.href.includes("/files/") ? [] : [node.href];
    if (node.kind === "list") return node.items.flatMap((item) => linksOf(item.children));
    return "children" in node ? linksOf(node.children) : [];
  });
  return [...new Set(links)];
}
