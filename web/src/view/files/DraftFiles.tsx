/** The files above a composer: the uploads for a new message, or the files of the message that is being edited. */
import { For, Show, untrack, type JSX } from "solid-js";
import { uploadsOf } from "../../browser/files/uploads";
import { focusComposer } from "../../machine/messages/composer";
import { removeLink } from "../../machine/messages/editing";
import { placeName, type Room } from "../../machine/model/state";
import { fileOfLink } from "../../text/fileLinks";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { lazyView } from "../lazyView";
import { isBrokenImage } from "./fileParts";
import { takePastesAndDrops } from "./pasteAndDrop";

const AttachedFiles = lazyView(() => import("./AttachedFiles").then((part) => part.AttachedFiles));
const ClosedLinks = lazyView(() => import("./ClosedLinks").then((part) => part.ClosedLinks));

const LINK_BUTTON = "min-h-6 rounded px-1 font-semibold text-accent underline pointer-coarse:min-h-11";

export function DraftFiles(props: { room: Room }): JSX.Element {
  const chat = useChat();
  const { state, run } = chat;
  const uploads = uploadsOf(chat);
  // Each room and each thread gets a composer of its own.
  const room = untrack(() => props.room);
  const inThread = room.threadId !== null;
  const attach = (files: File[]) => state.connection.phase !== "ended" && uploads.add(room, files);
  const isDragOver = takePastesAndDrops(inThread, attach);
  const shown = () => (room.draft.editing === null ? uploads.of(room) : []);
  const links = () => room.draft.links ?? [];
  const failed = () => shown().filter(({ status }) => status.is === "failed");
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
        <For each={shown()}>
          {(upload) => (
            <Show when={upload.status.is === "done" && isBrokenImage(fileOfLink(upload.status.link))}>
              <p role="status" class="remote pb-1 text-warn">
                {sanitizeLine(upload.name)} is damaged, too large to show, or not an image. It is sent as a
                plain file.
              </p>
            </Show>
          )}
        </For>
        <For each={shown()}>
          {(upload) => (
            <Show when={upload.status.is === "done" && upload.status.warning}>
              {(warning) => (
                <p role="alert" class="remote pb-1 text-warn">
                  {sanitizeLine(`${upload.name} ${warning()}.`)}
                </p>
              )}
            </Show>
          )}
        </For>
        <Show when={room.draft.text.includes("/files/")}>
          <ClosedLinks room={room} buttonClass={LINK_BUTTON} />
        </Show>
        <For each={failed()}>
          {(upload) => (
            <p class="remote pb-1 text-bad">
              <span role="alert">
                {sanitizeLine(
                  `${upload.name}: ${upload.status.is === "failed" ? upload.status.problem : ""}`,
                )}
              </span>{" "}
              <button
                class={LINK_BUTTON}
                aria-label={`Retry ${sanitizeLine(upload.name)}`}
                onClick={() => act(() => uploads.retry(upload))}
              >
                Retry
              </button>
            </p>
          )}
        </For>
        <Show when={uploads.isWaiting(room)}>
          <p class="pb-1 text-muted">
            The message is sent as soon as its files are uploaded.{" "}
            <button class={LINK_BUTTON} onClick={() => act(() => uploads.stopWaiting(room))}>
              Not yet
            </button>
          </p>
        </Show>
      </div>
      <span class="sr-only" aria-live="polite">
        {announcement()}
      </span>
    </>
  );
}
