/** The banners below a header: that about blocked sound, and of the others that apply, the first in this list. */
import { Show, type JSX } from "solid-js";
import { useChat } from "../context";
import { lazyView } from "../lazyView";
import { NotifyOffer } from "../notifications/NotifyOffer";
import { SignOnBar } from "../signOn/SignOnBar";
import { OpenChatBar } from "../team/OpenChatBar";
import { BlockedSoundBar } from "./BlockedSoundBar";
import { OfflineBar } from "./OfflineBar";
import { UnfitServerBar } from "./UnfitServerBar";

const RestoredBar = lazyView(() => import("./RestoredBar").then((part) => part.RestoredBar));

export function Banner(): JSX.Element {
  const { state } = useChat();
  return (
    <div class="flex-none">
      <BlockedSoundBar />
      <div class="*:not-first:hidden">
        <OfflineBar />
        <UnfitServerBar />
        <SignOnBar />
        <Show when={state.offline.lost.messages.length > 0 || state.offline.lost.isProvisional}>
          <RestoredBar />
        </Show>
        <OpenChatBar />
        <NotifyOffer />
      </div>
    </div>
  );
}
