/** The files above a composer: the uploads for a new message, or the files of the message that is being edited. */
import { onMount, Show, untrack, type JSX } from "solid-js";
import { reportLostFiles } from "../../browser/files/lostFiles";
import { uploadsOf } from "../../browser/files/uploads";
import { focusComposer } from "../../machine/messages/composer";
import { removeLink } from "../../machine/messages/editing";
import { placeName, type Room } from "../../machine/model/state";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { lazyView } from "../lazyView";
import { takePastesAndDrops } from "./pasteAndDrop";

const AttachedFiles = lazyView(() => import("./AttachedFiles").then((part) => part.AttachedFiles));
const UploadNotes = lazyView(() => import("./UploadNotes").then((part) => part.UploadNotes));
const ClosedLinks = lazyView(() => import("./ClosedLinks").then((part) => part.ClosedLinks));

const LINK_BUTTON = "min-h-6 rounded px-1 font-semibold text-accent underline pointer-coarse:min-h-11";

export function DraftFiles(props: { room: Room }): JSX.Element {
  const chat = useChat();
  const { state, run } = chat;
  const uploads = uploadsOf(chat);
  // Each room and each thread gets a composer of its own.
  const room = untrack(() => props.room);
  const inThread = room.threadId !== null;
  onMount(() => void reportLostFiles(chat, room));
  const attach = (files: File[]) => state.connection.phase !== "ended" && uploads.add(room, files);
  const isDragOver = takePastesAndDrops(inThread, attach);
  const shown = () => (room.draft.editing === null ? uploads.of(room) : []);
  const links = () => room.draft.links ?? [];
  /** Runs the action of a button that then disappears. */
  const act = (action: () => void) => {
    action();
    run(focusComposer, room, false);
  };
  const announcement = () => {
    const done = shown().filter(({ status }) => status.is === "done").length;
    const waiting = uploads.isWaiting(room) ? " The message is sent when all are uploaded." : "";
    return shown().length === 0 ? "" : `${done} of ${shown().length} files uploaded.${waiting}`;
  };
  return (
    <>
      <Show when={isDragOver()}>
        <div class="pointer-events-none fixed inset-0 z-50 flex items-center justify-center bg-scrim p-4">
          <p class="remote rounded-xl border-2 border-dashed border-accent bg-raised px-8 py-6 text-lg font-semibold">
            Drop to attach to{" "}
            {inThread
              ? "your reply in the thread"
              : `your message in ${sanitizeLine(placeName(state, room.name))}`}
          </p>
        </div>
      </Show>
      <Show when={shown().length + links().length > 0}>
        <AttachedFiles
          uploads={shown()}
          links={links()}
          removeUpload={(upload) => act(() => uploads.remove(room, upload))}
          removeLink={(link) => act(() => run(removeLink, link, inThread))}
        />
      </Show>
      <div class="max-h-32 overflow-y-auto px-2 text-xs">
        <Show when={shown().length > 0}>
          <UploadNotes room={room} uploads={shown()} buttonClass={LINK_BUTTON} act={act} />
        </Show>
        <Show when={room.draft.text.includes("/files/")}>
          <ClosedLinks room={room} buttonClass={LINK_BUTTON} />
        </Show>
      </div>
      <span class="sr-only" aria-live="polite">
        {announcement()}
      </span>
    </>
  );
}
