/** The parts that messages, the viewer and the list of files share. */
import { createEffect, createMemo, createSignal, on, onCleanup, type Accessor, type JSX } from "solid-js";
import { copyFile } from "../../browser/files/fetchFile";
import { hasPass, renewPass } from "../../browser/files/pass";
import type { UpdateContext } from "../../machine/model/updateContext";
import { setOverlay } from "../../machine/panels/ui";
import type { Attachment } from "../../text/fileLinks";
import { kindOfName } from "../../text/fileNames";
import { sanitizeLine } from "../../text/sanitize";
import { serverUrl } from "../../transport/address";
import { currentBridge, HOME, watchSilence, type Bridge } from "../../transport/bridges";
import { useChat } from "../context";
import { Download } from "./fileIcons";

/** The grey behind transparent pixels, on which both black and white lines show. */
export const BACKDROP = "bg-backdrop";

export interface FileAttempts {
  /** The bridge from which to load the file; undefined while nothing can be loaded. */
  bridge: Accessor<Bridge | undefined>;
  hasFailed: Accessor<boolean>;
  onError: () => void;
  retry: () => void;
}

export interface FileSource extends FileAttempts {
  /** The address to load; undefined while there is none. */
  url: Accessor<string | undefined>;
}

/**
 * Says when to load a file: once the browser has the cookie. After the first error it renews the cookie and tries again;
 * after the second it waits for the user, a new connection or another bridge.
 */
export function useFileAttempts(canLoad: Accessor<boolean>): FileAttempts {
  const { state } = useChat();
  const [phase, setPhase] = createSignal<"first" | "renewing" | "second" | "failed">("first");
  const retry = () => {
    setPhase("renewing");
    void renewPass(state).then(() => setPhase("second"));
  };
  createEffect(
    on(
      () => state.sessionCount,
      () => phase() === "failed" && retry(),
      { defer: true },
    ),
  );
  createEffect(on(currentBridge, () => setPhase("first"), { defer: true }));
  const isLoading = () => phase() === "first" || phase() === "second";
  const bridge = createMemo(() => (canLoad() && isLoading() && hasPass(state) ? currentBridge() : undefined));
  return {
    bridge,
    hasFailed: () => phase() === "failed",
    onError: () => (phase() === "first" ? retry() : void (phase() === "second" && setPhase("failed"))),
    retry,
  };
}

/** Gives an element the address of a file, or of its copy if the file comes from another bridge. */
export function useFileSource(path: Accessor<string>, canLoad: Accessor<boolean> = () => true): FileSource {
  const { state } = useChat();
  const attempts = useFileAttempts(canLoad);
  const [copy, setCopy] = createSignal<string>();
  const wanted = createMemo(path);
  createEffect(
    on([attempts.bridge, wanted], ([bridge, path]) => {
      if (bridge === undefined || bridge === HOME) return;
      const stop = new AbortController();
      onCleanup(() => {
        stop.abort();
        URL.revokeObjectURL(copy() ?? "");
        setCopy(undefined);
      });
      copyFile(state, path, stop.signal).then(setCopy, () => stop.signal.aborted || attempts.onError());
    }),
  );
  return { ...attempts, url: () => (attempts.bridge() === HOME ? serverUrl(path()) : copy()) };
}

/** A `ref` for an image. It notices when a visible image gets no answer, which causes no error. */
export function watchImage(image: HTMLImageElement): void {
  let stop: (() => void) | undefined;
  const observer = new IntersectionObserver((entries) => {
    stop?.();
    if (entries.at(-1)?.isIntersecting && !image.complete && image.naturalWidth === 0) stop = watchSilence();
  });
  observer.observe(image);
  for (const type of ["load", "error"]) image.addEventListener(type, () => stop?.());
  onCleanup(() => {
    observer.disconnect();
    stop?.();
  });
}

/** Returns whether a file is named like an image, but the node could not read it as one. */
export function isBrokenImage(file: Attachment | undefined): boolean {
  return file?.pixels === null && kindOfName(file.name) === "image";
}

/** Returns whether an image is like the screenshot of a long page. Phones' screens are up to 2.4 times as high as wide. */
export function isLong({ pixels }: Attachment): boolean {
  return pixels !== null && pixels.height > 2.5 * pixels.width && pixels.height > 800;
}

/** Returns the path of an image's preview, which has only the top of a long one. */
export function previewPath(file: Attachment): string {
  return `${file.path}?preview${isLong(file) ? "=top" : ""}`;
}

/** Opens the viewer at `file`. It leads to the images among `others`. */
export function viewImage(context: UpdateContext, file: Attachment, others: Attachment[]): void {
  const images = others.some(({ path }) => path === file.path)
    ? others.filter(({ pixels }) => pixels)
    : [file];
  const back = { kind: context.state.overlay.kind === "search" ? "search" : "none" } as const;
  setOverlay(context, { kind: "image", path: file.path, images, back });
}

/** Returns whether a click on a link should stay in the web app. With a modifier key, the browser opens a tab. */
export function isPlainClick({ ctrlKey, metaKey, shiftKey, altKey }: MouseEvent): boolean {
  return !(ctrlKey || metaKey || shiftKey || altKey);
}

/** The link has no `download` attribute, so that a refusal shows the bridge's page, which signs in or explains. */
export function DownloadLink(props: { file: Attachment }): JSX.Element {
  return (
    <a
      class="icon-button"
      href={serverUrl(`${props.file.path}?download`)}
      target="_blank"
      aria-label={`Download ${sanitizeLine(props.file.name)}`}
      title="Download"
    >
      <Download />
    </a>
  );
}
