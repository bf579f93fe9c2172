/** The dialog that shows a sign-in code for another of the user's devices, and the QR code of a link. */
import { createSignal, onCleanup, onMount, Show, type JSX } from "solid-js";
import { onPartLoadFailed } from "../../machine/panels/ui";
import type { NewTicket } from "../../protocol/generated";
import { serverUrl } from "../../transport/address";
import { AccountDialog, LoadProblem, useRequests } from "../parts/accountParts";
import { MAIN_BUTTON } from "../parts/buttonStyles";
import { useChat } from "../context";
import type { QrCode } from "./qrCode";

/** How long the server accepts a code for another device. */
const DEVICE_CODE_MINUTES = 10;
const MINUTE_MS = 60_000;

/** Returns the link for a sign-in code. The code is in the URL fragment, which browsers do not send to the server. */
export const linkOf = (code: string) => serverUrl(`#code=${code}`);

/** Returns whether a link has a loopback address such as `localhost`, and so would not work on another device. */
export const isLocalLink = (link: string) => /^https?:\/\/(localhost|127\.[\d.]+|\[::1\])[:/]/.test(link);

export function DeviceDialog(): JSX.Element {
  const [minutesLeft, setMinutesLeft] = createSignal(DEVICE_CODE_MINUTES);
  return (
    <AccountDialog title="Sign in another device">
      <NewCode ticket={{ for: "device" }}>
        {(code, renew) => {
          const madeAt = Date.now();
          const update = () =>
            setMinutesLeft(Math.ceil(DEVICE_CODE_MINUTES - (Date.now() - madeAt) / MINUTE_MS));
          update();
          const timer = setInterval(update, 1000);
          onCleanup(() => clearInterval(timer));
          return (
            <Show
              when={minutesLeft() > 0}
              fallback={
                <>
                  <p role="status" class="text-sm">
                    The code is not valid any more.
                  </p>
                  <button class={`mt-4 ${MAIN_BUTTON}`} onClick={renew}>
                    Create a new code
                  </button>
                </>
              }
            >
              <p class="text-sm">
                On the other device, open this chat, choose “I have a code or an invitation”, and type:
              </p>
              <p
                class="my-4 text-center font-mono text-4xl font-semibold tracking-widest select-all"
                aria-label={[...code].join(" ")}
                role="img"
              >
                {code}
              </p>
              <p class="text-sm">
                In a terminal, type <code>/code {code}</code> in <code>chat-tui</code>, which asks first.
              </p>
              <Show
                when={!isLocalLink(linkOf(code))}
                fallback={
                  <p class="my-3 text-sm">
                    Other devices cannot open {location.host}: they need this machine's address in the
                    network.
                  </p>
                }
              >
                <p class="mt-2 text-sm">Or scan this QR code:</p>
                <QrPicture text={linkOf(code)} class="mx-auto my-3 size-48" />
              </Show>
              <p class="text-sm text-muted">
                The code signs in one device, and is valid for{" "}
                {minutesLeft() === 1 ? "one more minute" : `${minutesLeft()} minutes`}. Show it to nobody
                else.
              </p>
            </Show>
          );
        }}
      </NewCode>
    </AccountDialog>
  );
}

/** Requests a code. When the code arrives, `children` renders it. */
function NewCode(props: {
  ticket: NewTicket;
  children: (code: string, renew: () => void) => JSX.Element;
}): JSX.Element {
  const { request, problem } = useRequests();
  const [code, setCode] = createSignal<string>();
  const renew = async () => {
    const answer = await request("ticket", { type: "ticket", ...props.ticket });
    if (answer) setCode(answer.ticket);
  };
  onMount(renew);
  return (
    <Show when={code()} keyed fallback={<LoadProblem text={problem()} retry={renew} />}>
      {(made) => props.children(made, renew)}
    </Show>
  );
}

/** A QR code. It is black on white even in the dark theme, because many cameras cannot read white on black. */
export function QrPicture(props: { text: string; class: string; label?: string }): JSX.Element {
  const { run } = useChat();
  const [code, setCode] = createSignal<QrCode>();
  onMount(() => {
    import("./qrCode").then(
      ({ qrCode }) => setCode(qrCode(props.text)),
      () => run(onPartLoadFailed),
    );
  });
  return (
    <svg
      viewBox={`0 0 ${code()?.size ?? 1} ${code()?.size ?? 1}`}
      role="img"
      aria-label={props.label ?? "QR code of a link with the code"}
      shape-rendering="crispEdges"
      class={`rounded-lg ${props.class}`}
    >
      <rect width="100%" height="100%" fill="#fff" />
      <path d={code()?.path} fill="#000" />
    </svg>
  );
}
