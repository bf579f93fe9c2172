/** The banners below a header: that about blocked sound, and of the others that apply, the first in this list. */
import type { JSX } from "solid-js";
import { NotifyOffer } from "../notifications/NotifyOffer";
import { SignOnBar } from "../signOn/SignOnBar";
import { OpenChatBar } from "../team/OpenChatBar";
import { BlockedSoundBar } from "./BlockedSoundBar";
import { OfflineBar } from "./OfflineBar";
import { RestoredBar } from "./RestoredBar";
import { UnfitServerBar } from "./UnfitServerBar";

export function Banner(): JSX.Element {
  return (
    <div class="flex-none">
      <BlockedSoundBar />
      <div class="*:not-first:hidden">
        <OfflineBar />
        <UnfitServerBar />
        <SignOnBar />
        <RestoredBar />
        <OpenChatBar />
        <NotifyOffer />
      </div>
    </div>
  );
}
