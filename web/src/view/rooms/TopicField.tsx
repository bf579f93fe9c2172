/** The field in which the user types a room's new topic. */
import type { JSX } from "solid-js";
import { setTopic } from "../../machine/rooms/topic";
import { useChat } from "../context";

/** The maximum length of a topic that the server accepts, in Unicode scalar values. */
const TOPIC_CHARS_MAX = 300;

export function TopicField(props: { topic: string; close: () => void }): JSX.Element {
  const { run } = useChat();
  return (
    <input
      ref={(element) => queueMicrotask(() => element.select())}
      class="field min-w-0 flex-1 px-2 py-0.5 text-sm"
      dir="auto"
      aria-label="Topic"
      onInput={(event) => {
        // Limits the length here and not with `maxlength`, which would count an emoji as two characters.
        const field = event.currentTarget;
        const characters = [...field.value];
        if (characters.length > TOPIC_CHARS_MAX) field.value = characters.slice(0, TOPIC_CHARS_MAX).join("");
      }}
      value={props.topic}
      onBlur={() => props.close()}
      onKeyDown={(event) => {
        if (event.key !== "Enter" && event.key !== "Escape") return;
        const text = event.currentTarget.value;
        props.close();
        if (event.key === "Enter") run(setTopic, text);
      }}
    />
  );
}
