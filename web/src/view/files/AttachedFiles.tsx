/** Lists the files of a draft, each with its picture, its size or progress, and a button that removes it. */
import { createSignal, For, Show, type JSX } from "solid-js";
import { isOnline, type Upload } from "../../browser/files/uploads";
import { fileOfLink } from "../../text/fileLinks";
import { formatSize } from "../../text/fileNames";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Close } from "../parts/icons";
import { FileIcon } from "./fileIcons";
import { Thumbnail } from "./Thumbnail";

export function AttachedFiles(props: {
  uploads: Upload[];
  links: string[];
  removeUpload: (upload: Upload) => void;
  removeLink: (link: string) => void;
}): JSX.Element {
  return (
    <ul aria-label="Attached files" class="flex gap-2 overflow-x-auto py-1.5 sm:max-h-40 sm:flex-wrap">
      <For each={props.uploads}>
        {(upload) => <UploadChip upload={upload} remove={() => props.removeUpload(upload)} />}
      </For>
      <For each={props.links}>
        {(link) => (
          <Show when={fileOfLink(link)}>
            {(file) => (
              <Chip
                name={file().name}
                picture={<Thumbnail file={file()} />}
                action="Remove"
                remove={() => props.removeLink(link)}
              >
                {formatSize(file().size)}
              </Chip>
            )}
          </Show>
        )}
      </For>
    </ul>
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
