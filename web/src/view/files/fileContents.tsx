/** A file's preview in its card: a player, or the first lines. The card reserves their space. */
import { createEffect, createSignal, on, onCleanup, Show, type JSX } from "solid-js";
import { fetchFirstLines } from "../../browser/files/firstLines";
import { sanitizeLine } from "../../text/sanitize";
import { currentBridge, HOME } from "../../transport/bridges";
import { useChat } from "../context";
import type { FileProps } from "./Attachments";
import { useFileAttempts, useFileSource } from "./fileParts";

export function Player(props: FileProps & { isVideo: boolean }): JSX.Element {
  // From another bridge the whole file comes at once, so the user has to ask for it.
  const [isWanted, setWanted] = createSignal(false);
  const isHeldBack = () => currentBridge() !== HOME && !isWanted();
  const source = useFileSource(
    () => props.file.path,
    () => props.isSent && !isHeldBack(),
  );
  // A browser that cannot decode the picture, such as HEVC, plays the sound without any error.
  const [lacksPicture, setLacksPicture] = createSignal(false);
  const fill = "absolute inset-0 size-full -outline-offset-2";
  return (
    <>
      <Show when={source.url()}>
        <Show
          when={props.isVideo}
          fallback={
            <audio
              src={source.url()}
              controls
              preload="metadata"
              aria-label={sanitizeLine(props.file.name)}
              class={fill}
              onError={source.onError}
            />
          }
        >
          <video
            src={source.url()}
            controls
            preload="metadata"
            aria-label={sanitizeLine(props.file.name)}
            class={fill}
            playsinline
            onLoadedMetadata={({ currentTarget }) => setLacksPicture(currentTarget.videoWidth === 0)}
            on:resize={({ currentTarget }) => setLacksPicture(currentTarget.videoWidth === 0)}
            onError={source.onError}
          />
        </Show>
      </Show>
      <Show when={lacksPicture() && source.url()}>
        <p class="pointer-events-none absolute inset-x-4 top-4 rounded-lg bg-raised px-3 py-2 text-center text-xs">
          This browser finds no picture that it can show. Download the video to watch it.
        </p>
      </Show>
      <Show when={props.isSent && isHeldBack()}>
        <button
          class="min-h-6 rounded px-1 text-xs font-semibold text-accent underline"
          onClick={() => setWanted(true)}
        >
          Load to play
        </button>
      </Show>
      <Show when={source.hasFailed()}>
        <Failure text="This cannot be played here. Download it to play it." retry={source.retry} />
      </Show>
    </>
  );
}

export function FirstLines(props: FileProps & { count: number }): JSX.Element {
  const { state } = useChat();
  const source = useFileAttempts(() => props.isSent);
  const [lines, setLines] = createSignal<string[] | null>([]);
  createEffect(
    on(source.bridge, (bridge) => {
      if (bridge === undefined) return;
      const stop = new AbortController();
      onCleanup(() => stop.abort());
      fetchFirstLines(state, props.file.path, stop.signal).then(
        setLines,
        () => stop.signal.aborted || source.onError(),
      );
    }),
  );
  const hasMore = () => (lines() ?? []).slice(props.count).some((line) => line !== "");
  return (
    <Show
      when={!source.hasFailed()}
      fallback={<Failure text="The file could not be loaded." retry={source.retry} />}
    >
      <Show when={lines()} fallback={<p class="text-muted">This is not a text file.</p>}>
        {(all) => (
          <pre dir="ltr" class={`h-full overflow-clip font-mono ${hasMore() ? "mask-b-from-70%" : ""}`}>
            {all().slice(0, props.count).join("\n")}
          </pre>
        )}
      </Show>
    </Show>
  );
}

function Failure(props: { text: string; retry: () => void }): JSX.Element {
  return (
    <p class="px-3 text-center text-xs text-muted">
      {props.text}{" "}
      <button class="min-h-6 rounded px-1 font-semibold text-accent underline" onClick={() => props.retry()}>
        Try again
      </button>
    </p>
  );
}
