/** The lines below a draft's files: warnings, failed uploads, and that the message waits for its files. */
import { For, Show, type JSX } from "solid-js";
import { uploadsOf, type Upload } from "../../browser/files/uploads";
import type { Room } from "../../machine/model/state";
import { fileOfLink } from "../../text/fileLinks";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { isBrokenImage } from "./fileParts";

export function UploadNotes(props: {
  room: Room;
  uploads: Upload[];
  buttonClass: string;
  /** Runs the action of a button that then disappears. */
  act: (action: () => void) => void;
}): JSX.Element {
  const uploads = uploadsOf(useChat());
  const failed = () => props.uploads.filter(({ status }) => status.is === "failed");
  const stopWaiting = () => uploads.stopWaiting(props.room);
  return (
    <>
      <For each={props.uploads}>
        {(upload) => (
          <Show when={upload.status.is === "done" && isBrokenImage(fileOfLink(upload.status.link))}>
            <p role="status" class="remote pb-1 text-warn">
              {sanitizeLine(upload.name)} is damaged, too large to show, or not an image. It is sent as a
              plain file.
            </p>
          </Show>
        )}
      </For>
      <For each={props.uploads}>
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
      <For each={failed()}>
        {(upload) => (
          <p class="remote pb-1 text-bad">
            <span role="alert">
              {sanitizeLine(`${upload.name}: ${upload.status.is === "failed" ? upload.status.problem : ""}`)}
            </span>{" "}
            <button
              class={props.buttonClass}
              hidden={isTooLarge(upload)}
              aria-label={`Retry ${sanitizeLine(upload.name)}`}
              onClick={() => props.act(() => uploads.retry(upload))}
            >
              Retry
            </button>
          </p>
        )}
      </For>
      <Show when={uploads.isWaiting(props.room)}>
        <p class="pb-1 text-muted">
          The message is sent as soon as its files are uploaded. Keep this tab open until then.{" "}
          <button class={props.buttonClass} onClick={() => props.act(stopWaiting)}>
            Not yet
          </button>
        </p>
      </Show>
    </>
  );
}

/** The node would refuse such a file again. */
function isTooLarge({ status }: Upload): boolean {
  return status.is === "failed" && status.code === "line_too_long";
}
