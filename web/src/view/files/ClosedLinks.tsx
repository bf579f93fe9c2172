/** Warns of links in a draft to files that not all readers of its room can open, and offers to attach copies. */
import { createMemo, createSignal, For, onCleanup, onMount, Show, type JSX } from "solid-js";
import { whoCanOpen } from "../../browser/files/readers";
import { uploadsOf } from "../../browser/files/uploads";
import { changeDraft } from "../../machine/messages/composer";
import type { Room } from "../../machine/model/state";
import { linkedFiles, type Attachment } from "../../text/fileLinks";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";

/** Each link costs a request. */
const CHECKED_MAX = 10;

/** `files/MESSAGE/FILE`, which stays the same while the user changes the name behind it. */
const keyOf = ({ path }: Attachment) => path.slice(0, path.lastIndexOf("/"));

export function ClosedLinks(props: { room: Room; buttonClass: string }): JSX.Element {
  const files = createMemo<Attachment[]>((known) => {
    const linked = linkedFiles(props.room.draft.text).slice(0, CHECKED_MAX);
    return linked.map((file) => known.find((other) => keyOf(other) === keyOf(file)) ?? file);
  }, []);
  return <For each={files()}>{(file) => <Warning {...props} file={file} />}</For>;
}

function Warning(props: { room: Room; buttonClass: string; file: Attachment }): JSX.Element {
  const chat = useChat();
  const [who, setWho] = createSignal("all");
  const text = () => `Not everybody here can open ${sanitizeLine(props.file.name)}.`;
  onMount(() => {
    let isShown = true;
    onCleanup(() => (isShown = false));
    const warning = text();
    const room = props.room;
    const tell = (answer: string) => {
      if (isShown) setWho(answer);
      // The user has sent the draft before the answer came.
      else if (answer !== "all" && room.draft.text === "")
        chat.run((context) => context.showToast(warning, "warn"));
    };
    whoCanOpen(chat.state, props.file.path, props.room.name).then(tell, () => {});
  });
  const attachCopy = () => {
    const room = props.room;
    const file = props.file;
    const link = new RegExp(`(^\\[.*\\]\\()?\\S*${keyOf(file)}/[\\w.%-]*(\\?\\w+)?\\)?`, "gm");
    chat.run(changeDraft, room.draft.text.replace(link, "").trim(), room.threadId !== null);
    uploadsOf(chat).add(room, [file]);
  };
  return (
    <Show when={who() !== "all"}>
      <p class="remote pb-1 text-warn">
        <span role="alert">{text()}</span>{" "}
        <Show when={who() === "some" && props.room.draft.editing === null}>
          <button class={props.buttonClass} onClick={attachCopy}>
            Attach a copy instead
          </button>
        </Show>
      </p>
    </Show>
  );
}
