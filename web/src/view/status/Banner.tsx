/** The one banner below a header. Of those that apply, the first in this list is shown. */
import type { JSX } from "solid-js";
import { UrgentBar } from "../attention/urgent";
import { NotifyOffer } from "../notifications/NotifyOffer";
import { SignOnBar } from "../signOn/SignOnBar";
import { OpenChatBar } from "../team/OpenChatBar";
import { OfflineBar } from "./OfflineBar";
import { RestoredBar } from "./RestoredBar";
import { UnfitServerBar } from "./UnfitServerBar";

export function Banner(): JSX.Element {
  return (
    <div class="flex-none *:not-first:hidden">
      <UrgentBar />
      <OfflineBar />
      <UnfitServerBar />
      <SignOnBar />
      <RestoredBar />
      <OpenChatBar />
      <NotifyOffer />
    </div>
  );
}
