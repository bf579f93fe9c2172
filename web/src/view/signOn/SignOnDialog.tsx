/** The end of a sign-on in a browser in which somebody is signed in already. */
import { onCleanup, type JSX } from "solid-js";
import { cancel, enter, step, type Step } from "../../browser/signOn";
import type { Frame } from "../../protocol/frames";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { AccountDialog, SignOutLosses, useClose } from "../parts/accountParts";
import { Problem } from "../parts/Problem";
import { MAIN_BUTTON, QUIET_BUTTON } from "../parts/buttonStyles";
import { NewPersonForm } from "./NewPersonForm";
import { SignOnLink } from "./SignOnLink";

export function SignOnDialog(): JSX.Element {
  const { state } = useChat();
  // If the node has refused the old token meanwhile, the sign-in page goes on with the step.
  onCleanup(() => state.overlay.kind !== "sign_on" && state.me !== null && cancel());
  return <AccountDialog title="Single sign-on">{contentFor(step())}</AccountDialog>;
}

function contentFor(now: Step): JSX.Element {
  switch (now.kind) {
    case "new":
      return <NewPersonForm name={now.name} isTaken={now.isTaken} />;
    case "other_user":
      return <OtherUser session={now.session} />;
    case "failed":
      return (
        <>
          <Problem text={now.message} />
          <SignOnLink class={`mt-4 inline-block ${QUIET_BUTTON}`} />
        </>
      );
    default:
      return null;
  }
}

function OtherUser(props: { session: Frame<"session"> }): JSX.Element {
  const chat = useChat();
  const close = useClose();
  return (
    <>
      <div class="space-y-2">
        <p class="remote text-sm">
          You are <strong>{sanitizeLine(chat.state.me?.name ?? "")}</strong> in this browser, and will be
          signed out here.
        </p>
        <SignOutLosses />
      </div>
      <div class="mt-4 flex flex-wrap gap-2">
        <button class={`remote ${MAIN_BUTTON}`} onClick={() => enter(chat, props.session)}>
          Sign in as {sanitizeLine(props.session.user)}
        </button>
        <button class={QUIET_BUTTON} onClick={close}>
          Cancel
        </button>
      </div>
    </>
  );
}
