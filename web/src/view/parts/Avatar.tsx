/** A person's picture, or else a circle with the first letter of their name, in their colour. */
import { createEffect, Show, type JSX } from "solid-js";
import { loadPicture, pictureOf } from "../../browser/pictures";
import { colourClass, initial } from "../../text/colour";
import { useChat } from "../context";
import { usePerson } from "./useOnDemand";

/** `class` sets the size and an equal line height. The avatar is grey if the person's `uid` is unknown. */
export function Avatar(props: {
  uid: string | null;
  name: string;
  class: string;
  onClick?: () => void;
}): JSX.Element {
  const { state } = useChat();
  usePerson(() => props.uid);
  const changedAt = () => state.directory.byUid(props.uid ?? "")?.picture;
  return (
    <span
      class={`avatar ${props.class} ${props.uid === null ? "text-muted" : colourClass(props.uid)}`}
      aria-hidden="true"
      data-initial={initial(props.name)}
      onClick={() => props.onClick?.()}
    >
      {changedAt() !== undefined && <Picture uid={props.uid ?? ""} changedAt={changedAt() ?? 0} />}
    </span>
  );
}

function Picture(props: { uid: string; changedAt: number }): JSX.Element {
  const chat = useChat();
  createEffect(() => {
    if (chat.state.connection.phase === "up") loadPicture(chat.run, props.uid, props.changedAt);
  });
  return (
    <span class="-mt-[1lh] block h-full">
      <Show when={pictureOf(props.uid, props.changedAt)}>
        {(data) => <img class="size-full rounded-full" alt="" src={`data:image/jpeg;base64,${data()}`} />}
      </Show>
    </span>
  );
}
