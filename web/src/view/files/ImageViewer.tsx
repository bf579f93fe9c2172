/** Shows an image as large as the window allows, and leads to the room's other images. */
import { createEffect, createMemo, createSignal, Show, untrack, type JSX } from "solid-js";
import type { Overlay } from "../../machine/model/state";
import { setOverlay } from "../../machine/panels/ui";
import type { Attachment } from "../../text/fileLinks";
import { formatSize } from "../../text/fileNames";
import { sanitizeLine } from "../../text/sanitize";
import { serverUrl } from "../../transport/address";
import { HOME } from "../../transport/bridges";
import { useChat } from "../context";
import { LoadProblem } from "../parts/accountParts";
import { Close, pathIcon } from "../parts/icons";
import { Modal } from "../parts/Modal";
import { BACKDROP, DownloadLink, isLong, useFileSource, watchImage } from "./fileParts";
import { useLiveImages } from "./useLiveImages";

const NewTab = pathIcon("M14 4h6v6M20 4l-9 9M18 14v4a2 2 0 0 1-2 2H6a2 2 0 0 1-2-2V8a2 2 0 0 1 2-2h4");
const Left = pathIcon("M15 5l-7 7 7 7");
const Right = pathIcon("M9 5l7 7-7 7");

/** A finger that moves this far sideways changes the image. */
const SWIPE_PX = 60;

/** The viewer is dark in both themes, so that a screenshot does not look like the web app itself. */
const DARK =
  "[--color-accent:#9aa8ff] [--color-bad:#ff9a91] [--color-hover:#26282d] [--color-ink:#e9e8e4] [--color-muted:#a3a29d] [--color-shade:#101113]";

export function ImageViewer(props: { overlay: Extract<Overlay, { kind: "image" }> }): JSX.Element {
  const chat = useChat();
  const { run } = chat;
  const { images: opened, path, back } = untrack(() => ({ ...props.overlay }));
  const [image, setImage] = createSignal(opened.find((one) => one.path === path) as Attachment);
  const images = useLiveImages(chat, opened, () => image().path);
  const at = createMemo(() => images().indexOf(image()));
  const [isZoomed, setZoomed] = createSignal(false);
  const close = () => run(setOverlay, back);
  createEffect(() => {
    if (at() >= 0) return;
    close();
    run((context) => context.showToast("The image is no longer available."));
  });
  const step = (by: number) => {
    const next = images()[at() + by];
    if (!next) return;
    setZoomed(false);
    setImage(next);
    frame.scrollTo(0, 0);
  };
  let frame!: HTMLDivElement;
  let touchedAt: Touch | undefined;
  return (
    <Modal
      label="Image"
      back={back}
      class={`h-(--below-top-bars) max-h-none w-screen max-w-none! rounded-none! border-0! ${DARK}`}
    >
      <div
        class="flex h-full flex-col bg-shade"
        onKeyDown={({ key }) => isZoomed() || step(key === "ArrowLeft" ? -1 : key === "ArrowRight" ? 1 : 0)}
      >
        <div class="flex flex-none items-center gap-1 py-1.5 pr-2 pl-4">
          <div class="min-w-0 flex-1" aria-live="polite">
            <h2 class="remote truncate font-semibold">{sanitizeLine(image().name)}</h2>
            <p class="truncate text-xs text-muted">
              {images().length > 1 ? `${at() + 1} of ${images().length} · ` : ""}
              {image().pixels?.width} × {image().pixels?.height} · {formatSize(image().size)}
            </p>
          </div>
          <Show when={images().length > 1}>
            <StepButton label="Previous image" isAtEnd={at() === 0} step={() => step(-1)}>
              <Left />
            </StepButton>
            <StepButton label="Next image" isAtEnd={at() === images().length - 1} step={() => step(1)}>
              <Right />
            </StepButton>
          </Show>
          <a
            class="icon-button max-sm:hidden"
            href={serverUrl(image().path)}
            target="_blank"
            aria-label="Open in a new tab"
            title="Open in a new tab"
          >
            <NewTab />
          </a>
          <DownloadLink file={image()} />
          <button class="icon-button" aria-label="Close" title="Close (Esc)" onClick={close}>
            <Close />
          </button>
        </div>
        <div
          ref={frame}
          tabindex="0"
          autofocus
          role="group"
          aria-label="Picture. Enter changes its size"
          class={`relative flex min-h-0 flex-1 overflow-auto outline-none [container-type:size] ${isZoomed() ? "" : "sm:p-4"}`}
          onClick={({ target, currentTarget }) => target === currentTarget && close()}
          onKeyDown={({ key, target, currentTarget }) =>
            key === "Enter" && target === currentTarget && setZoomed(!isZoomed())
          }
          onTouchStart={({ touches }) => (touchedAt = touches.length === 1 ? touches[0] : undefined)}
          onTouchEnd={({ changedTouches }) => {
            const moved = (changedTouches[0]?.clientX ?? 0) - (touchedAt?.clientX ?? NaN);
            const scrolled = Math.abs((changedTouches[0]?.clientY ?? 0) - (touchedAt?.clientY ?? NaN));
            const isPanning = isZoomed() || (visualViewport?.scale ?? 1) > 1;
            if (!isPanning && Math.abs(moved) > Math.max(SWIPE_PX, scrolled)) step(-Math.sign(moved));
          }}
        >
          <Show when={image()} keyed>
            {(file) => <Picture file={file} isZoomed={isZoomed()} setZoomed={setZoomed} />}
          </Show>
        </div>
      </div>
    </Modal>
  );
}

/** The button stays enabled at the last image, because it would otherwise lose the focus. */
function StepButton(props: {
  label: string;
  isAtEnd: boolean;
  step: () => void;
  children: JSX.Element;
}): JSX.Element {
  return (
    <button
      class="icon-button aria-disabled:opacity-40"
      aria-label={props.label}
      aria-disabled={props.isAtEnd}
      data-repeats
      title={props.label}
      onClick={() => props.step()}
    >
      {props.children}
    </button>
  );
}

/** The original image. Until it has loaded, the preview stands behind it. Transparent parts are grey. */
function Picture(props: {
  file: Attachment;
  isZoomed: boolean;
  setZoomed: (on: boolean) => void;
}): JSX.Element {
  const source = useFileSource(() => props.file.path);
  const [isLoaded, setLoaded] = createSignal(false);
  const style = () => {
    const { width, height } = props.file.pixels ?? { width: 1, height: 1 };
    // A long image fits the width, and scrolls.
    const fitting = isLong(props.file) ? "100cqw" : `${width / height} * 100cqh`;
    return {
      width: props.isZoomed ? `${width}px` : `min(${width}px, 100cqw, ${fitting})`,
      "aspect-ratio": `${width} / ${height}`,
      // A copy from another bridge is whole, and has no preview.
      "background-image": isLoaded() || source.bridge() !== HOME ? "none" : `url("${source.url()}?preview")`,
    };
  };
  /** Changes the size, and keeps the clicked point under the pointer. */
  const zoom = ({
    currentTarget: picture,
    clientX,
    clientY,
  }: MouseEvent & { currentTarget: HTMLElement }) => {
    const before = picture.getBoundingClientRect();
    props.setZoomed(!props.isZoomed);
    const after = picture.getBoundingClientRect();
    const scale = after.width / before.width;
    picture.parentElement?.scrollBy(
      after.left + (clientX - before.left) * scale - clientX,
      after.top + (clientY - before.top) * scale - clientY,
    );
  };
  return (
    <>
      <Show when={source.url()}>
        <img
          ref={watchImage}
          src={source.url()}
          alt={sanitizeLine(props.file.name)}
          class={`m-auto max-w-none flex-none bg-cover ${BACKDROP} ${props.isZoomed ? "cursor-zoom-out" : "cursor-zoom-in"}`}
          style={style()}
          onLoad={() => setLoaded(true)}
          onError={source.onError}
          onClick={zoom}
        />
      </Show>
      <Show when={source.hasFailed()}>
        <div class="m-auto p-4 text-center">
          <LoadProblem
            text="The image could not be loaded. It may be deleted, or no node has it now."
            retry={source.retry}
          />
        </div>
      </Show>
    </>
  );
}
