import { Show, type JSX } from "solid-js";
import type { Attachment } from "../../text/fileLinks";
import { FileIcon } from "./fileIcons";
import { BACKDROP, previewPath, useFileSource, watchImage } from "./fileParts";

/** Fills its square with an image's preview, or shows an icon. */
export function Thumbnail(props: { file: Attachment }): JSX.Element {
  const source = useFileSource(() => previewPath(props.file));
  return (
    <Show when={props.file.pixels && source.url()} fallback={<FileIcon name={props.file.name} />}>
      {(url) => (
        <img
          ref={watchImage}
          src={url()}
          alt=""
          loading="lazy"
          class={`size-full object-cover ${BACKDROP}`}
          onError={source.onError}
        />
      )}
    </Show>
  );
}
