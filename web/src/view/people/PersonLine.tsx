/** One row in a dialog's list of people: the avatar, the name and a short description. */
import { Show, type JSX } from "solid-js";
import type { UserRef } from "../../protocol/frames";
import { sanitizeLine } from "../../text/sanitize";
import { Avatar } from "../parts/Avatar";
import { useChat } from "../context";
import { formatClock, formatDay } from "../parts/displayTime";
import { ExternalMark } from "./ExternalMark";

export function PersonLine(props: { person: UserRef; description: string; isFaded: boolean }): JSX.Element {
  const { state } = useChat();
  return (
    <>
      <Avatar
        uid={props.person.uid}
        name={props.person.name}
        class={`size-8 text-sm leading-8 ${props.isFaded ? "opacity-50" : ""}`}
      />
      <span class="min-w-0 flex-1">
        <span class="remote block truncate text-sm font-medium">
          {sanitizeLine(props.person.name)}
          <Show when={props.person.uid === state.me?.uid}>
            <span class="font-normal text-muted"> (you)</span>
          </Show>
        </span>
        <span class="block text-xs text-muted">{props.description}</span>
      </span>
      <ExternalMark uid={props.person.uid} />
    </>
  );
}

/** Returns when a person was last online, as text. A person who was seen at `now` or later is online. */
export function describeSeen(seen: number, now: number): string {
  if (seen >= now) return "online";
  if (seen === 0) return "not seen recently";
  const day = formatDay(seen);
  if (day === "Today") return `last seen today at ${formatClock(seen)}`;
  return day === "Yesterday" ? "last seen yesterday" : `last seen on ${day}`;
}
