/** Shows what an authenticator app needs, and the recovery codes. The form around it has the field for the first code. */
import { createMemo, For, onMount, Show, type JSX } from "solid-js";
import type { FactorSetup } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { HINT, LINK, SMALL_BUTTON } from "../notifications/parts";
import { useCopy } from "../parts/copyParts";
import { QrPicture } from "./codeDialogs";

/** A browser reads a download's address after the click has returned. */
const DOWNLOAD_KEPT_MS = 60_000;

export function SetupSteps(props: { setup: FactorSetup }): JSX.Element {
  const { state } = useChat();
  const key = useCopy();
  const codes = useCopy();
  const url = createMemo(() => (props.setup.url.startsWith("otpauth://") ? props.setup.url : undefined));
  const codesText = () => props.setup.recovery_codes.map((code) => `${sanitizeLine(code)}\n`).join("");
  const title = () => `Recovery codes for ${state.teamName ?? "the chat"} (${location.host})`;
  let steps!: HTMLDivElement;
  // The button or field that had the focus has disappeared.
  onMount(() => steps.focus({ preventScroll: true }));
  return (
    <div ref={steps} tabindex="-1" class="space-y-4 text-sm outline-none">
      <div>
        <p class="font-semibold">1. Scan this with an authenticator app</p>
        <Show when={url()} keyed>
          {(address) => (
            <div class="mt-2 flex flex-col items-center gap-1">
              <QrPicture text={address} label="QR code for the authenticator app" class="size-40" />
              <a href={address} class={`content-center ${LINK}`}>
                Open in an app on this device
              </a>
            </div>
          )}
        </Show>
        <p class={`mt-2 ${HINT}`}>Or type this key into the app:</p>
        <div class="flex items-center justify-between gap-3">
          <code data-testid="factor-key" class="min-w-0 font-mono text-xs select-all">
            {sanitizeLine(props.setup.key).replace(/.{4}(?=.)/g, "$& ")}
          </code>
          <button type="button" class={SMALL_BUTTON} onClick={() => key.copy(props.setup.key)}>
            Copy key
          </button>
        </div>
        <p role="status" class={HINT}>
          {key.copied()}
        </p>
      </div>
      <div>
        <p class="font-semibold">2. Save your recovery codes</p>
        <p class={HINT}>If you lose your phone, each works once in place of a code. You see them only now.</p>
        <ul
          aria-label="Recovery codes"
          class="mt-2 grid grid-cols-[repeat(auto-fit,minmax(19ch,1fr))] gap-x-3 gap-y-0.5 rounded-xl border border-line p-2 text-center font-mono text-xs"
        >
          <For each={props.setup.recovery_codes}>{(code) => <li>{sanitizeLine(code)}</li>}</For>
        </ul>
        <div class="mt-2 flex flex-wrap items-center gap-2">
          <button type="button" class={SMALL_BUTTON} onClick={() => codes.copy(codesText())}>
            Copy codes
          </button>
          <button
            type="button"
            class={SMALL_BUTTON}
            onClick={() => download(`${title()}\nEach works once.\n\n${codesText()}`)}
          >
            Download
          </button>
          <span role="status" class={HINT}>
            {codes.copied()}
          </span>
        </div>
      </div>
      <p class="-mb-2 font-semibold">3. Confirm that the app works</p>
    </div>
  );
}

function download(text: string): void {
  const href = URL.createObjectURL(new Blob([text], { type: "text/plain" }));
  Object.assign(document.createElement("a"), { href, download: "chat-recovery-codes.txt" }).click();
  setTimeout(() => URL.revokeObjectURL(href), DOWNLOAD_KEPT_MS);
}
