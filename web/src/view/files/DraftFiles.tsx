/** The files above a composer: the uploads for a new message, or the files of the message that is being edited. */
import { createSignal, For, Show, untrack, type JSX } from "solid-js";
import { isOnline, uploadsOf, type Upload } from "../../browser/files/uploads";
import { focusComposer } from "../../machine/messages/composer";
import { removeLink } from "../../machine/messages/editing";
import { placeName, type Room } from "../../machine/model/state";
import { attachmentsOf, messageOfLink } from "../../text/fileLinks";
import { formatSize } from "../../text/fileNames";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Close } from "../parts/icons";
import { lazyView } from "../lazyView";
import { isBrokenImage, Thumbnail } from "./fileParts";
import { FileIcon } from "./fileIcons";
import { takePastesAndDrops } from "./pasteAndDrop";

const ClosedLinks = lazyView(() => import("./ClosedLinks").then((part) => part.ClosedLinks));

const LINK_BUTTON = "min-h-6 rounded px-1 font-semibold text-accent underline pointer-coarse:min-h-11";

const fileOf = (link: string) => attachmentsOf(messageOfLink(link), link)[0];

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
        <ul aria-label="Attached files" class="flex gap-2 overflow-x-auto py-1.5 sm:max-h-40 sm:flex-wrap">
          <For each={shown()}>
            {(upload) => (
              <UploadChip upload={upload} remove={() => act(() => uploads.remove(room, upload))} />
            )}
          </For>
          <For each={links()}>
            {(link) => (
              <Show when={fileOf(link)}>
                {(file) => (
                  <Chip
                    name={file().name}
                    picture={<Thumbnail file={file()} />}
                    action="Remove"
                    remove={() => act(() => run(removeLink, link, inThread))}
                  >
                    {formatSize(file().size)}
                  </Chip>
                )}
              </Show>
            )}
          </For>
        </ul>
      </Show>
      <div class="max-h-32 overflow-y-auto px-2 text-xs">
        <For each={shown()}>
          {(upload) => (
            <Show when={upload.status.is === "done" && isBrokenImage(fileOf(upload.status.link))}>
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

function UploadChip(props: { upload: Upload; remove: () => void }): JSX.Element {
  const { state } = useChat();
  const [isUnreadable, setUnreadable] = createSignal(false);
  const size = () => formatSize(props.upload.size);
  const percent = () => {
    const { status, blob } = props.upload;
    return status.is === "running" ? Math.floor((100 * status.bytes) / Math.max(1, blob.size)) : 0;
  };
  const isPending = () => ["waiting", "running"].includes(props.upload.status.is);
  const detail = () =>
    ({
      waiting: isOnline(state) ? "Waiting…" : "Waiting for the connection…",
      running: percent() < 100 ? `${percent()}% of ${size()}` : "Storing…",
      done: size(),
      failed: "Not uploaded",
    })[props.upload.status.is];
  return (
    <Chip
      name={props.upload.name}
      action={isPending() ? "Cancel" : "Remove"}
      remove={props.remove}
      hasFailed={props.upload.status.is === "failed"}
      picture={
        <Show
          when={!isUnreadable() && props.upload.imageUrl}
          fallback={<FileIcon name={props.upload.name} />}
        >
          {(url) => (
            <img
              src={url()}
              alt=""
              decoding="async"
              class="size-full object-cover"
              onError={() => setUnreadable(true)}
            />
          )}
        </Show>
      }
    >
      {detail()}
      <Show when={isPending()}>
        <span
          role="progressbar"
          aria-label={`Upload of ${sanitizeLine(props.upload.name)}`}
          aria-valuenow={percent()}
          class="absolute inset-x-0 bottom-0 h-1 bg-line"
        >
          <span class="block h-full bg-accent transition-[width]" style={{ width: `${percent()}%` }} />
        </span>
      </Show>
    </Chip>
  );
}

function Chip(props: {
  name: string;
  picture: JSX.Element;
  action: "Cancel" | "Remove";
  remove: () => void;
  hasFailed?: boolean;
  children: JSX.Element;
}): JSX.Element {
  return (
    <li
      ref={(chip) => queueMicrotask(() => chip.scrollIntoView({ block: "nearest", inline: "nearest" }))}
      class={`relative flex w-60 max-w-full flex-none items-center gap-2 overflow-hidden rounded-xl border p-1.5 pr-0.5 ${props.hasFailed ? "border-bad bg-bad-soft" : "border-line bg-shade"}`}
    >
      <span class="flex size-11 flex-none items-center justify-center overflow-hidden rounded-lg bg-hover text-muted">
        {props.picture}
      </span>
      <span class="min-w-0 flex-1">
        <span class="remote block truncate text-sm font-medium" title={sanitizeLine(props.name)}>
          {sanitizeLine(props.name)}
        </span>
        <span class={`block truncate text-xs ${props.hasFailed ? "text-bad" : "text-muted"}`}>
          {props.children}
        </span>
      </span>
      <button
        class="tool"
        aria-label={`${props.action} ${sanitizeLine(props.name)}`}
        title={props.action}
        onClick={() => props.remove()}
      >
        <Close class="size-4" />
      </button>
    </li>
  );
}
