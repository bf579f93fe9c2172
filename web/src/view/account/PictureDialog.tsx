/** Lets the user choose a profile picture, and crops and scales it in a canvas. */
import { createEffect, createSignal, For, onCleanup, Show, type JSX } from "solid-js";
import { createStore } from "solid-js/store";
import { showFailure } from "../../machine/model/failures";
import type { UpdateContext } from "../../machine/model/updateContext";
import { setPicture } from "../../machine/session/directory";
import { useChat } from "../context";
import { AccountDialog } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { Avatar } from "../parts/Avatar";

/** The size and the limit of a picture in the protocol. */
const PICTURE_PX = 96;
const PICTURE_BYTES_MAX = 8192;

const PREVIEW_PX = 320;

/** `x` and `y` go from 0 to 1, from one edge of the image to the other. */
const START = { zoom: 1, x: 0.5, y: 0.5 };

const SLIDERS = [
  { key: "zoom", label: "Zoom", min: 1, max: 4 },
  { key: "x", label: "Left or right", min: 0, max: 1 },
  { key: "y", label: "Up or down", min: 0, max: 1 },
] as const;

export function PictureDialog(): JSX.Element {
  const { state, run } = useChat();
  const [image, setImage] = createSignal<ImageBitmap>();
  const [problem, setProblem] = createSignal<string | null>(null);
  const [crop, setCrop] = createStore({ ...START });
  let input!: HTMLInputElement;
  let preview!: HTMLCanvasElement;
  const choose = async (file: File | undefined) => {
    if (!file) return;
    const chosen = await createImageBitmap(file).catch(() => undefined);
    setProblem(chosen ? null : "The browser cannot read this file as a picture. Try a JPEG or a PNG.");
    if (!chosen) return;
    setCrop({ ...START });
    setImage(chosen);
  };
  const save = (data?: string) => {
    setProblem(null);
    run(setPicture, data, (context: UpdateContext, reason: string) =>
      preview.isConnected ? void setProblem(reason) : showFailure(context, reason),
    );
  };
  createEffect(() => {
    const shown = image();
    onCleanup(() => shown?.close());
  });
  createEffect(() => {
    const shown = image();
    if (shown) draw(preview, shown, crop);
  });
  return (
    <AccountDialog title="Your picture">
      <div class="flex justify-center">
        <canvas
          ref={preview}
          role="img"
          aria-label="Your new picture"
          width={PREVIEW_PX}
          height={PREVIEW_PX}
          class={image() ? "size-40 rounded-full" : "hidden"}
        />
        <Show when={!image()}>
          <Avatar uid={state.me?.uid ?? ""} name={state.me?.name ?? ""} class="size-24 text-4xl leading-24" />
        </Show>
      </div>
      <Show when={image()}>
        <For each={SLIDERS}>
          {({ key, label, min, max }) => (
            <label class="mt-2 flex items-center gap-3 text-sm pointer-coarse:min-h-11">
              <span class="w-28 flex-none">{label}</span>
              <input
                type="range"
                class="min-w-0 flex-1 accent-accent"
                min={min}
                max={max}
                step={(max - min) / 50}
                value={crop[key]}
                onInput={(event) => setCrop(key, event.currentTarget.valueAsNumber)}
              />
            </label>
          )}
        </For>
      </Show>
      <Problem class="mt-3" text={problem()} />
      <input
        ref={input}
        type="file"
        accept="image/*"
        hidden
        onChange={(event) => void choose(event.currentTarget.files?.[0])}
      />
      <div class="mt-4 flex flex-wrap justify-center gap-2">
        <button class={image() ? QUIET_BUTTON : MAIN_BUTTON} autofocus onClick={() => input.click()}>
          Choose a picture…
        </button>
        <Show when={image()}>
          <button class={MAIN_BUTTON} onClick={() => save(toJpeg(preview))}>
            Save
          </button>
        </Show>
        <Show when={!image() && state.directory.byUid(state.me?.uid ?? "")?.picture}>
          <button class={QUIET_BUTTON} onClick={() => save()}>
            Remove
          </button>
        </Show>
      </div>
      <p class="mt-3 text-center text-sm text-muted">Everybody in the chat sees it beside your name.</p>
    </AccountDialog>
  );
}

function draw(
  canvas: HTMLCanvasElement,
  image: ImageBitmap | HTMLCanvasElement,
  { zoom, x, y }: typeof START,
): void {
  const context = canvas.getContext("2d");
  if (!context) return;
  const side = Math.min(image.width, image.height) / zoom;
  // A JPEG has no transparency, and would be black there.
  context.fillStyle = "#fff";
  context.fillRect(0, 0, canvas.width, canvas.height);
  context.imageSmoothingQuality = "high";
  context.drawImage(
    image,
    (image.width - side) * x,
    (image.height - side) * y,
    side,
    side,
    0,
    0,
    canvas.width,
    canvas.height,
  );
}

/** Returns the preview as a JPEG in base64, with the best quality that fits the limit. */
function toJpeg(preview: HTMLCanvasElement): string {
  const canvas = Object.assign(document.createElement("canvas"), { width: PICTURE_PX, height: PICTURE_PX });
  draw(canvas, preview, START);
  const encoded = [0.92, 0.8, 0.6, 0.3].map(
    (quality) => canvas.toDataURL("image/jpeg", quality).split(",")[1] ?? "",
  );
  return encoded.find(({ length }) => length * 0.75 <= PICTURE_BYTES_MAX) ?? encoded.at(-1) ?? "";
}
