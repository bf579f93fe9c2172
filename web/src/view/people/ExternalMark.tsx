/** The mark beside the name of an external member. */
import type { JSX } from "solid-js";
import { useChat } from "../context";

export function ExternalMark(props: { uid: string | null | undefined }): JSX.Element {
  const { state } = useChat();
  return <>{state.directory.isExternal(props.uid) && <span class="app-mark">external</span>}</>;
}
