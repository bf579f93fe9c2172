/** A message in a list outside its room, such as the pins. A click shows the message in its room. */
import { For, type JSX } from "solid-js";
import { waitingText } from "../../machine/messages/waiting";
import { placeName } from "../../machine/model/state";
import { setPanel } from "../../machine/panels/ui";
import { jumpToMessage } from "../../machine/rooms/jump";
import type { WireMessage } from "../../protocol/frames";
import { attachmentsOf, splitLinks } from "../../text/fileLinks";
import { sanitizeLine, sanitizeText } from "../../text/sanitize";
import { fullTime, isoTime } from "../../text/time";
import { useChat } from "../context";
import { FileList } from "../files/Attachments";
import { MessageText } from "../messages/MessageText";
import { PersonName } from "../people/PersonName";
import { Avatar } from "./Avatar";
import { formatMoment } from "./displayTime";
import { toOneLine } from "../../text/oneLine";
import type { Inline } from "../../text/inlineMarkdown";
import { parseMarkdown, type Block } from "../../text/markdown";

/** A link cannot stand inside the button, so the first few follow it. */
const LINKS_MAX = 3;

export function MessageCard(props: {
  message: WireMessage;
  showsRoom?: boolean;
  isUnread?: boolean;
  /** Shows the whole message with its formatting, in place of an excerpt. */
  isWhole?: boolean;
  hidesFiles?: boolean;
}): JSX.Element {
  const { state, run } = useChat();
  const text = () => sanitizeText(waitingText(state, props.message.id) ?? props.message.text ?? "");
  const files = () => (props.hidesFiles ? [] : attachmentsOf(props.message.id, text()));
  const go = () => {
    // On narrow screens, the panel covers the room.
    if (!matchMedia("(min-width: 64rem)").matches) run(setPanel, "none");
    run(jumpToMessage, props.message.room, props.message.id);
  };
  return (
    <>
      <button
        class={`flex w-full gap-2.5 rounded-lg px-2 py-2 text-left ${props.isWhole ? "items-center" : ""} ${props.isUnread ? "to-me" : "hover:bg-hover"}`}
        title="Show in its room"
        onClick={go}
      >
        <Avatar uid={props.message.uid} name={props.message.from} class="mt-0.5 size-7 text-xs leading-7" />
        <span class="min-w-0 flex-1">
          <span class="flex flex-wrap items-baseline gap-x-2 text-xs">
            {props.isUnread && <span class="sr-only">Unread:</span>}
            <PersonName name={props.message.from} uid={props.message.uid} class="text-sm" />
            {props.showsRoom && (
              <span class="remote min-w-0 truncate text-muted">
                {props.message.reply_to?.startsWith(`${state.me?.uid}.`) ? "replied in" : "in"}{" "}
                {sanitizeLine(placeName(state, props.message.room))}
              </span>
            )}
            <time
              class="flex-none text-xs text-muted"
              datetime={isoTime(props.message.ts)}
              title={fullTime(props.message.ts)}
            >
              {formatMoment(props.message.ts)}
            </time>
          </span>
          {!props.isWhole && <span class="remote line-clamp-4 text-sm">{toOneLine(text())}</span>}
        </span>
      </button>
      {props.isWhole && (
        <div class="px-2 pb-1">
          <MessageText
            text={splitLinks(props.message.id, text()).text}
            edited={props.message.edited ?? null}
            isUnfolded
          />
          <FileList files={files()} isSent isCopy={state.offline.isShown} gallery={files} />
        </div>
      )}
      <For each={props.isWhole ? [] : linksOf(parseMarkdown(text())).slice(0, LINKS_MAX)}>
        {(href) => (
          <a
            class="block truncate pr-2 pl-11.5 text-xs leading-6 text-accent underline pointer-coarse:leading-11"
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
