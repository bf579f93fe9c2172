/** Takes images out of the viewer when their messages are deleted or edited, or when the user may no longer read them. */
import { createEffect, createMemo, createSignal, on } from "solid-js";
import type { Chat } from "../../browser/runtime";
import type { ListChange, ListedMessage } from "../../machine/model/listChanges";
import { catchUp } from "../../machine/panels/changesSince";
import { ask } from "../../machine/people/accountRequests";
import { attachmentsOf, type Attachment } from "../../text/fileLinks";
import { useListChanges } from "../parts/useListChanges";

const messageIdOf = (path: string) => path.split("/")[1] ?? "";

/** Returns those of `opened` that are left. `shownPath` is the path of the image on the screen. */
export function useLiveImages(
  { state, run }: Chat,
  opened: Attachment[],
  shownPath: () => string,
): () => Attachment[] {
  const [images, setImages] = createSignal(opened);
  const shownId = createMemo(() => messageIdOf(shownPath()));
  // An image's path names only its message. The node tells the room and the time of the shown one.
  const [shownMessage, setShownMessage] = createSignal<ListedMessage>();
  const messageOf = ({ path }: Attachment): ListedMessage => {
    const id = messageIdOf(path);
    const known = shownMessage();
    return known?.id === id ? known : { id, room: "" };
  };

  const followText = (id: string, text: string) => {
    const paths = attachmentsOf(id, text).map(({ path }) => path);
    setImages(images().filter(({ path }) => messageIdOf(path) !== id || paths.includes(path)));
  };
  const apply = (change: ListChange) => {
    if (change.kind === "edited") followText(change.id, change.text);
    if (change.kind === "removed") setImages(images().filter((image) => !change.covers(messageOf(image))));
  };
  const reload = async () => {
    const id = shownId();
    // The node does not know an unsent message yet.
    if (state.outbox.some(({ nonce }) => id.endsWith(`.${nonce}`))) return;
    const askedAt = state.listChanges;
    const answer = await ask(run, "linked_message", { type: "linked_message", id });
    if (answer.type === "error") return answer.code === "no_such_message" ? followText(id, "") : undefined;
    const { message } = answer;
    setShownMessage(message);
    followText(id, catchUp(message, askedAt) ? (message.text ?? "") : "");
  };
  createEffect(on(shownId, () => void reload()));
  useListChanges(state, { messages: () => images().map(messageOf), apply, reload: () => void reload() });
  return images;
}
