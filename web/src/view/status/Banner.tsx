/** The one banner below a header. Of those that apply, the first in this list is shown. */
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
    <div class="flex-none *:not-first:hidden">
      <OfflineBar />
      <UnfitServerBar />
      <BlockedSoundBar />
      <SignOnBar />
      <RestoredBar />
      <OpenChatBar />
      <NotifyOffer />
    </div>
  );
}
