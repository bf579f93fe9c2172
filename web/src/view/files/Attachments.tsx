/** The files of a message. Each has its final size before anything is loaded, so the list does not jump. */
import { createEffect, createMemo, createSignal, For, on, onCleanup, Show, type JSX } from "solid-js";
import { isAnimation } from "../../browser/files/fetchFile";
import { hasPass } from "../../browser/files/pass";
import { uploadsOf } from "../../browser/files/uploads";
import { isIgnored } from "../../machine/attention/ignoring";
import type { Message, Room } from "../../machine/model/state";
import { isSentMessage } from "../../machine/model/timeline";
import { attachmentsOf, splitLinks, type Attachment } from "../../text/fileLinks";
import { formatSize, kindOfName } from "../../text/fileNames";
import { sanitizeLine } from "../../text/sanitize";
import { serverUrl } from "../../transport/address";
import { useChat } from "../context";
import { lazyView } from "../lazyView";
import { CopiedFile } from "./CopiedFile";
import { FileIcon } from "./fileIcons";
import {
  BACKDROP,
  DownloadLink,
  isBrokenImage,
  isLong,
  isPlainClick,
  previewPath,
  useFileAttempts,
  useFileSource,
  viewImage,
  watchImage,
} from "./fileParts";

const Player = lazyView(() => import("./fileContents").then((part) => part.Player), { isOptional: true });
const FirstLines = lazyView(() => import("./fileContents").then((part) => part.FirstLines), {
  isOptional: true,
});

/** The largest preview in CSS pixels, for one image and for each of several. The node's previews have 800 a side. */
const ONE_IMAGE = { width: 420, height: 300 };
const SEVERAL_IMAGES = { width: 260, height: 160 };

/** A tiny or very narrow image still gets a box that a finger can hit. */
const SIDE_PX_MIN = 48;

/** The preview of a long image's top is this much higher than wide. */
const TOP_RATIO = 1.25;

/** A larger animation plays only after a click, because it costs traffic and memory. */
const AUTOPLAY = { bytes: 8 << 20, pixels: 2_100_000 };

const LINES_MAX = 6;

/** A text file gets a line of space for each so many bytes, since its number of lines is unknown at first. */
const BYTES_PER_LINE = 24;

export interface FileProps {
  file: Attachment;
  /** Whether a node has the message. Until then, no node serves its files. */
  isSent: boolean;
}

const idOf = ({ id, uid, nonce, status }: Message) => (status === "sent" ? id : `${uid}.${nonce}`);
const filesOf = (message: Message) => (message.deleted ? [] : attachmentsOf(idOf(message), message.text));

export function textWithoutLinks(message: Message): string {
  return splitLinks(idOf(message), message.text).text;
}

/** The files of a message in a room. The viewer goes on to the room's other images. */
export function Attachments(props: { room: Room; message: Message }): JSX.Element {
  const { state } = useChat();
  const allFiles = () =>
    props.room.timeline
      .filter(isSentMessage)
      .filter(({ from, uid }) => !isIgnored(state, from, uid))
      .flatMap(filesOf);
  return (
    <FileList
      files={filesOf(props.message)}
      isSent={props.message.status === "sent"}
      isCopy={props.room.isCopy}
      gallery={allFiles}
    />
  );
}

export function FileList(props: {
  files: Attachment[];
  isSent: boolean;
  /** Whether the message comes from the offline copy. */
  isCopy: boolean;
  /** Returns the files among which the viewer moves. */
  gallery: () => Attachment[];
}): JSX.Element {
  const { state, run } = useChat();
  // A file keeps its object when its message changes, so that a reaction does not stop a video.
  const files = createMemo<Attachment[]>(
    (known) => props.files.map((file) => known.find(({ path }) => path === file.path) ?? file),
    [],
  );
  const images = () => files().filter(({ pixels }) => pixels !== null);
  const others = () => files().filter(({ pixels }) => pixels === null);
  const isSent = () => props.isSent;
  // The links to plain files need the cookie too.
  createEffect(() => files().length > 0 && hasPass(state));
  const view = (file: Attachment) => run(viewImage, file, props.gallery());
  return (
    <Show when={files().length > 0}>
      <div class="flex flex-col items-start gap-1.5 py-1">
        <div class="flex max-w-full flex-wrap items-start gap-1.5 empty:hidden">
          <For each={images()}>
            {(file) => (
              <Preview
                file={file}
                isSent={isSent()}
                isAlone={images().length === 1}
                view={() => view(file)}
              />
            )}
          </For>
        </div>
        <For each={others()}>
          {(file) => (
            <Show
              when={
                isSent() && state.offline.isShown && (props.isCopy || file.path in state.offline.copy.files)
              }
              fallback={<FileCard file={file} isSent={isSent()} />}
            >
              <CopiedFile file={file} />
            </Show>
          )}
        </For>
      </div>
    </Show>
  );
}

function Preview(props: FileProps & { isAlone: boolean; view: () => void }): JSX.Element {
  const uploads = uploadsOf(useChat());
  const animation = useAnimation(props);
  const source = useFileSource(
    () => (animation.isPlaying() ? props.file.path : previewPath(props.file)),
    () => props.isSent,
  );
  const url = () => source.url() ?? uploads.ownCopy(props.file.path);
  const size = () => {
    const { width, height } = props.file.pixels ?? ONE_IMAGE;
    const shown = isLong(props.file) ? width * TOP_RATIO : height;
    const max = props.isAlone ? ONE_IMAGE : SEVERAL_IMAGES;
    const scale = Math.min(1, max.width / width, max.height / shown);
    return [width, shown].map((pixels) => Math.round(pixels * scale) || 1) as [number, number];
  };
  const box = () => {
    const [width, height] = size().map((side) => Math.max(SIDE_PX_MIN, side));
    return { width: `${width}px`, "aspect-ratio": `${width} / ${height}` };
  };
  const name = () => sanitizeLine(props.file.name);
  return (
    <div class={`relative max-w-full ${props.isSent ? "" : "opacity-60"}`} style={box()}>
      <a
        href={serverUrl(props.file.path)}
        target="_blank"
        aria-label={`${isLong(props.file) ? "Long image" : "Image"} ${name()}`}
        aria-haspopup="dialog"
        title={`${name()}, ${formatSize(props.file.size)}`}
        class="absolute inset-0 cursor-zoom-in overflow-hidden rounded-lg bg-shade ring-1 ring-line"
        onClick={(event) => {
          if (props.isSent && !isPlainClick(event)) return;
          event.preventDefault();
          if (props.isSent) props.view();
        }}
      >
        <Show
          when={url()}
          fallback={
            <span class="remote absolute inset-0 flex items-center justify-center p-2 text-center text-xs text-muted">
              {source.hasFailed() ? `No preview of ${name()}` : props.isSent ? "" : name()}
            </span>
          }
        >
          <img
            ref={watchImage}
            src={url()}
            alt=""
            loading="lazy"
            class={`absolute inset-0 size-full ${isLong(props.file) ? "object-cover object-top" : "object-scale-down"}`}
            onLoad={({ currentTarget }) => currentTarget.classList.add(BACKDROP)}
            onError={source.onError}
          />
        </Show>
        <Show when={isLong(props.file)}>
          <span class="app-mark absolute right-1.5 bottom-1.5" aria-hidden="true">
            Long image
          </span>
        </Show>
      </a>
      <Show when={props.isSent && animation.exists()}>
        <button
          class="absolute bottom-0 left-0 flex min-h-6 items-end p-1.5 pointer-coarse:min-h-11"
          aria-label={`${animation.isPlaying() ? "Pause" : "Play"} ${name()}`}
          onClick={(event) => {
            event.stopPropagation();
            animation.toggle();
          }}
        >
          <span class="app-mark">{animation.isPlaying() ? "Pause" : "Play"}</span>
        </button>
      </Show>
    </div>
  );
}

/** Says whether an image is an animation, and whether that plays. Each check costs a request, so `.png` gets none. */
function useAnimation(props: FileProps): { exists(): boolean; isPlaying(): boolean; toggle(): void } {
  const { state } = useChat();
  const [exists, setFound] = createSignal(false);
  const [choice, setChoice] = createSignal<boolean>();
  const attempts = useFileAttempts(() => props.isSent && /\.(gif|webp|apng)$/i.test(props.file.name));
  createEffect(
    on(attempts.bridge, (bridge) => {
      if (bridge === undefined) return;
      const stop = new AbortController();
      onCleanup(() => stop.abort());
      isAnimation(state, props.file.path, stop.signal).then(
        setFound,
        () => stop.signal.aborted || attempts.onError(),
      );
    }),
  );
  const startsByItself = () => {
    const { width, height } = props.file.pixels ?? ONE_IMAGE;
    const isSmall = props.file.size <= AUTOPLAY.bytes && width * height <= AUTOPLAY.pixels;
    return isSmall && !matchMedia("(prefers-reduced-motion: reduce)").matches;
  };
  const isPlaying = () => exists() && (choice() ?? startsByItself());
  return { exists, isPlaying, toggle: () => setChoice(!isPlaying()) };
}

function FileCard(props: FileProps): JSX.Element {
  const kind = () => (props.file.size === 0 ? "other" : kindOfName(props.file.name));
  const lineCount = () => Math.min(LINES_MAX, 1 + Math.ceil(props.file.size / BYTES_PER_LINE));
  return (
    <div class="w-105 max-w-full overflow-hidden rounded-xl border border-line bg-shade">
      <div class="flex min-h-13 items-center gap-2.5 py-1 pr-1.5 pl-2.5">
        <FileIcon name={props.file.name} />
        <span class="min-w-0 flex-1 leading-snug">
          <a
            class="remote block truncate py-0.5 text-sm font-medium hover:underline"
            href={props.isSent ? serverUrl(props.file.path) : undefined}
            target="_blank"
            title={sanitizeLine(props.file.name)}
          >
            {sanitizeLine(props.file.name)}
          </a>
          <span class="block text-xs text-muted">
            {formatSize(props.file.size)}
            {isBrokenImage(props.file) ? " · damaged, too large to show, or not an image" : ""}
          </span>
        </span>
        <Show when={props.isSent}>
          <DownloadLink file={props.file} />
        </Show>
      </div>
      <Show when={kind() === "video" || kind() === "audio"}>
        <div
          class={`relative flex items-center justify-center ${kind() === "video" ? "aspect-video border-t border-line" : "mx-2 mb-2 h-10"}`}
          // A tap on the player does not open the message's toolbar too.
          onClick={(event) => event.stopPropagation()}
          // The player uses the arrow keys, Home and End itself.
          onKeyDown={(event) => /^(Arrow|Home|End)/.test(event.key) && event.stopPropagation()}
        >
          <Player file={props.file} isSent={props.isSent} isVideo={kind() === "video"} />
        </div>
      </Show>
      <Show when={kind() === "text"}>
        <div
          class="box-content border-t border-line bg-paper px-3 py-2 text-xs leading-[1.125rem]"
          style={{ height: `${lineCount()}lh` }}
        >
          <FirstLines file={props.file} isSent={props.isSent} count={lineCount()} />
        </div>
      </Show>
    </div>
  );
}
