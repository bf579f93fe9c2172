/** Shows the one invitation link for the whole team, and creates, replaces or ends it. */
import { createSignal, onMount, Show, type JSX } from "solid-js";
import type { InvitationAction, TeamInvitation as Invitation } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { isLocalLink, linkOf, QrPicture } from "../account/codeDialogs";
import { HINT, LINK, SMALL_BUTTON } from "../notifications/parts";
import { formatEnd, LoadProblem, useRequests } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { CopyField, useCopy } from "../parts/copyParts";
import { useChat } from "../context";
import { useRefresh } from "../parts/useRefresh";

type Ending = Exclude<InvitationAction, "create">;

export function TeamInvitation(): JSX.Element {
  const { request, problem, isBusy } = useRequests();
  const [invitation, setInvitation] = createSignal<Invitation>();
  let section!: HTMLDivElement;
  const ask = async (action?: InvitationAction) => {
    const answer = await request("team_invitation", { type: "team_invitation", ...(action && { action }) });
    if (!answer) return;
    // Showing the same link anew would close its question and its QR code.
    if (linkState(answer) !== linkState(invitation())) setInvitation(answer);
    // The clicked button has disappeared, so the next step gets the focus.
    if (action) section.querySelector("button")?.focus();
  };
  const load = () => void ask();
  onMount(load);
  // A change whose answer was lost may have been made.
  useRefresh(useChat().state, load, () => null);
  return (
    <div ref={section}>
      <h3 class="font-semibold">Invitation link</h3>
      <Show when={invitation()} fallback={<LoadProblem text={problem()} retry={() => ask()} />}>
        <Show
          when={invitation()?.ticket ? invitation() : undefined}
          keyed
          fallback={
            <>
              <p class={HINT}>One link lets your whole team in, for 30 days.</p>
              <button class={`mt-2 ${MAIN_BUTTON}`} disabled={isBusy()} onClick={() => ask("create")}>
                Create the link
              </button>
            </>
          }
        >
          {(valid) => <Link invitation={valid} end={ask} />}
        </Show>
        <Problem class="not-empty:mt-2" text={problem()} />
      </Show>
    </div>
  );
}

function linkState(invitation: Invitation | undefined): string {
  return JSON.stringify({ ...invitation, re: undefined });
}

function Link(props: { invitation: Invitation; end: (action: Ending) => void }): JSX.Element {
  const { copy, copied } = useCopy("The browser has blocked copying. Copy the link yourself.");
  const [ending, setEnding] = createSignal<Ending>();
  let copyButton!: HTMLButtonElement;
  // The web app's own address is known to work, but an owner may have opened it on the server or through a tunnel.
  const link = () => {
    const own = linkOf(props.invitation.ticket ?? "");
    return sanitizeLine(isLocalLink(own) ? (props.invitation.url ?? own) : own);
  };
  return (
    <div class="flex gap-x-4 gap-y-2 max-sm:flex-col">
      <div class="min-w-0 flex-1">
        <p class={HINT}>Everybody who has it can join, until {formatEnd(props.invitation.expires ?? 0)}.</p>
        <div class="mt-2 flex gap-2">
          <CopyField label="Invitation link" value={link()} />
          <button ref={copyButton} class={MAIN_BUTTON} onClick={() => copy(link())}>
            Copy
          </button>
        </div>
        <Show when={isLocalLink(link())}>
          <p class="mt-2 text-warn">
            This link works only on this machine. For others, start the chat with <code>--https</code> and its
            host name.
          </p>
        </Show>
        <div class="mt-2 flex flex-wrap items-center gap-x-3 gap-y-1 text-xs">
          <Show
            when={ending()}
            fallback={
              <>
                <button class={LINK} onClick={() => setEnding("replace")}>
                  Replace the link
                </button>
                <button class={LINK} onClick={() => setEnding("revoke")}>
                  Revoke the link
                </button>
              </>
            }
          >
            {(action) => (
              <>
                <p id="link-ending" class="w-full">
                  This link stops working. People who have joined stay.
                </p>
                <button
                  class={`text-bad ${SMALL_BUTTON}`}
                  aria-describedby="link-ending"
                  onClick={() => props.end(action())}
                >
                  {action() === "replace" ? "Replace it" : "Revoke it"}
                </button>
                <button
                  ref={(button) => queueMicrotask(() => button.focus())}
                  class={SMALL_BUTTON}
                  aria-describedby="link-ending"
                  onClick={() => {
                    setEnding();
                    copyButton.focus();
                  }}
                >
                  Keep it
                </button>
              </>
            )}
          </Show>
          <span role="status" class="text-muted">
            {copied()}
          </span>
        </div>
      </div>
      <Show when={!isLocalLink(link())}>
        <QrPicture text={link()} class="size-36 flex-none max-sm:self-center sm:-mt-5" />
      </Show>
    </div>
  );
}
