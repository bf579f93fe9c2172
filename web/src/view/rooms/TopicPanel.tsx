/** The whole topic of a room with its links, and the form that changes it. It opens below the room's header. */
import { createSignal, Show, untrack, type JSX } from "solid-js";
import type { Room } from "../../machine/model/state";
import { useChat } from "../context";
import { MessageText } from "../messages/MessageText";
import { useRequests } from "../parts/accountParts";
import { createForm } from "../parts/form";
import { createPressGuard } from "../parts/presses";
import { Problem } from "../parts/Problem";
import { RestoredNote } from "../parts/RestoredNote";

/** The maximum length of a topic that the server accepts, in Unicode scalar values. */
const TOPIC_CHARS_MAX = 300;

export function TopicPanel(props: { room: Room; close: () => void }): JSX.Element {
  const { state } = useChat();
  const { request, problem, forgetRefusal, isBusy } = useRequests();
  const form = createForm(
    state,
    untrack(() => `topic of ${props.room.name}`),
    () => ({ topic: props.room.topic }),
  );
  const [isEditing, setEditing] = createSignal(untrack(() => props.room.topic === "" || form.isRestored()));
  let panel!: HTMLElement;
  const cancel = () => {
    form.discard();
    props.close();
  };
  const [question, setQuestion] = createSignal("");
  const isSettling = createPressGuard(question);
  const askBeforeReplacing = () => {
    form.markSeen();
    forgetRefusal();
    const change = props.room.topic === "" ? "removed" : `changed to “${props.room.topic}”`;
    setQuestion(`The topic was ${change} meanwhile. Save again to replace that.`);
  };
  const save = async (event: Event) => {
    event.preventDefault();
    if (isBusy() || isSettling()) return;
    if (form.isOutdated()) return askBeforeReplacing();
    const { topic } = form.values();
    if (topic.trim() === props.room.topic) return cancel();
    if (!(await request("topic", { type: "topic", room: props.room.name, topic: topic.trim() }))) return;
    form.markSaved({ topic });
    if (panel.isConnected && form.changes().topic === undefined) props.close();
  };
  const onInput = ({ currentTarget: field }: { currentTarget: HTMLTextAreaElement }) => {
    // Limits the length here and not with `maxlength`, which would count an emoji as two characters.
    const topic = Array.from(field.value.replaceAll("\n", " ")).slice(0, TOPIC_CHARS_MAX).join("");
    if (topic !== field.value) field.value = topic;
    form.set("topic", topic);
  };
  return (
    <section
      ref={panel}
      aria-label="About this room"
      class="max-h-2/5 flex-none overflow-y-auto border-b border-line bg-shade px-4 py-2 text-sm"
      onKeyDown={(event) => event.key === "Escape" && cancel()}
    >
      <Show
        when={isEditing()}
        fallback={
          <div ref={(element) => queueMicrotask(() => element.focus())} tabindex="-1" class="outline-none">
            <MessageText text={props.room.topic} edited={null} />
            <button class="text-button" onClick={() => setEditing(true)}>
              Edit topic
            </button>
            <button class="text-button" onClick={() => props.close()}>
              Close
            </button>
          </div>
        }
      >
        <form onSubmit={save}>
          <textarea
            ref={(element) => queueMicrotask(() => element.select())}
            class="field block w-full resize-none px-2 py-1"
            rows={3}
            dir="auto"
            aria-label="Topic"
            value={form.values().topic}
            onInput={onInput}
            onKeyDown={(event) => event.key === "Enter" && void save(event)}
          />
          <RestoredNote form={form} />
          <Problem text={problem() ?? question()} />
          <button class="text-button font-semibold" aria-disabled={isBusy() || isSettling()}>
            Save topic
          </button>
          <button type="button" class="text-button" onClick={cancel}>
            Cancel
          </button>
        </form>
      </Show>
    </section>
  );
}
