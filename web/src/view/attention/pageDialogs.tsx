/** The node's list of pages, and its forms for one page. */
import { createMemo, Index, Show, type JSX } from "solid-js";
import { newNonce } from "../../browser/nonce";
import { isAcknowledging, pageName, waitingUrgent } from "../../machine/attention/urgent";
import { acknowledgeUrgent } from "../../machine/messages/outbox";
import { type Overlay, placeName } from "../../machine/model/state";
import type { UrgentMessage } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { Details } from "../admin/Details";
import { List } from "../admin/List";
import { useChat } from "../context";
import { AccountDialog, useClose } from "../parts/accountParts";
import { QUIET_BUTTON } from "../parts/buttonStyles";
import { formatMoment } from "../parts/displayTime";
import { createPressGuard } from "../parts/presses";

/** A storm of alerts can have thousands. Each acknowledgement makes room for the next page. */
const WAITING_SHOWN_MAX = 50;

export function PagesDialog(props: { filter?: string | undefined }): JSX.Element {
  return (
    <AccountDialog title="Pages" class="w-[74rem]">
      <List list="pages" title="Pages" filter={props.filter} substitute={<WaitingPages />} />
    </AccountDialog>
  );
}

export function PageFormDialog(props: { overlay: Extract<Overlay, { kind: "page_form" }> }): JSX.Element {
  const close = useClose();
  return (
    <AccountDialog title="Page" class="w-[34rem]">
      <Details list="pages" id={props.overlay.id} action={props.overlay.action} close={close} />
    </AccountDialog>
  );
}

/** The waiting pages as the web app knows them. They can be acknowledged without a connection, and at an older node. */
function WaitingPages(): JSX.Element {
  const { state } = useChat();
  const pages = createMemo(() => {
    const offered = state.attention.urgent.all.filter(
      (page) => page.may_acknowledge && !isAcknowledging(state, page),
    );
    return [...new Set([...waitingUrgent(state), ...offered])];
  });
  return (
    <Show when={pages().length > 0}>
      <section class="mb-4 text-sm">
        <h3 class="pb-1 font-semibold">Waiting: {pages().length}</h3>
        <ul aria-label="Waiting pages">
          <Index each={pages().slice(0, WAITING_SHOWN_MAX)}>{(page) => <WaitingPage page={page()} />}</Index>
        </ul>
      </section>
    </Show>
  );
}

function WaitingPage(props: { page: UrgentMessage }): JSX.Element {
  const { state, run } = useChat();
  const isSettling = createPressGuard(() => props.page.id);
  return (
    <li class="flex items-center gap-3 border-t border-line py-2">
      <div class="remote min-w-0 flex-1">
        <p class="line-clamp-3 font-semibold">{pageName(props.page)}</p>
        <p class="text-xs text-muted">
          {formatMoment(props.page.since)} · <bdi>{sanitizeLine(props.page.from)}</bdi>
          {!props.page.room.startsWith("@") && ` in ${sanitizeLine(placeName(state, props.page.room))}`}
        </p>
      </div>
      <button
        class={`flex-none aria-disabled:opacity-60 ${QUIET_BUTTON}`}
        aria-disabled={isSettling()}
        onClick={() => isSettling() || run(acknowledgeUrgent, props.page, newNonce())}
      >
        Acknowledge
      </button>
    </li>
  );
}
