/** Shows who has pinned a message, and its reactions, with a button to add another one. */
import { For, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { toggleReaction } from "../../machine/messages/composer";
import { PIN, URGENT_SIGN } from "../../machine/model/reactionSigns";
import type { Message, State } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Pin, Smile } from "../parts/icons";
import { joinNames } from "../parts/noticeText";
import { pinnedBy } from "../../machine/threads/pins";
import { isArchived } from "../../machine/model/roomStates";
import { votersOf } from "../../machine/messages/votes";
import { reactionEffect } from "../../machine/messages/reactionEffect";

/** Maximum number of names to list in a reaction's tooltip. */
const REACTORS_NAMED_MAX = 12;

export function Reactions(props: { message: Message; isUrgent: boolean }): JSX.Element {
  const { state, run } = useChat();
  const names = (emoji: string) => votersOf(props.message, emoji);
  // The list has only the emoji, so that a button keeps the focus when its count changes.
  const shown = () =>
    Object.keys(props.message.reactions).filter(
      (emoji) =>
        props.message.reactions[emoji]?.length && emoji !== PIN && !(props.isUrgent && emoji === URGENT_SIGN),
    );
  const caption = (emoji: string) =>
    [names(emoji).length, reactionEffect(state, props.message, emoji)?.offer].filter(Boolean).join(" · ");
  const who = (emoji: string) => (names(emoji).length > 0 ? reactorNames(names(emoji), state) : "nobody yet");
  const mine = (emoji: string) => names(emoji).includes(state.me?.name ?? "");
  return (
    <>
      {pinnedBy(props.message).length > 0 && (
        <p class="remote flex items-center gap-1 text-xs text-muted">
          <Pin class="size-3.5 flex-none" />
          Pinned by {reactorNames(pinnedBy(props.message), state)}
        </p>
      )}
      {shown().length > 0 && (
        <div class="mt-1 mb-0.5 flex flex-wrap gap-1">
          <For each={shown()}>
            {(emoji) => (
              <button
                class={`flex min-h-6.5 items-center gap-1 rounded-full border px-2 py-px text-xs pointer-coarse:min-h-9 ${mine(emoji) ? "border-accent bg-accent-soft text-accent" : "border-line bg-shade hover:bg-hover"}`}
                disabled={isArchived(state, state.current)}
                aria-pressed={mine(emoji)}
                aria-label={`${sanitizeLine(emoji)} ${caption(emoji)}: ${who(emoji)}`}
                title={who(emoji)}
                onClick={() => run(toggleReaction, props.message.id, emoji, newNonce())}
              >
                <span class="remote emoji max-w-24 truncate">{sanitizeLine(emoji)}</span>
                {caption(emoji) && <span>{caption(emoji)}</span>}
              </button>
            )}
          </For>
          <button
            class="flex min-h-6.5 items-center rounded-full border border-line bg-shade px-2 text-muted hover:bg-hover hover:text-ink pointer-coarse:min-h-9"
            hidden={isArchived(state, state.current)}
            aria-label="Add a reaction"
            title="Add a reaction"
            onClick={() => run(setOverlay, { kind: "emoji", message: props.message.id })}
          >
            <Smile class="size-4" />
          </button>
        </div>
      )}
    </>
  );
}

/** Returns the names of the people who reacted, with the user first. */
function reactorNames(names: string[], { me, directory }: State): string {
  const others = names.filter((name) => name !== me?.name).map((name) => directory.markedName(name));
  return joinNames(others.length < names.length ? ["you", ...others] : others, REACTORS_NAMED_MAX);
}
