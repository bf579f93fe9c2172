/** The bar that asks the user to sign on again, before and after the sign-on runs out. */
import { Show, type JSX } from "solid-js";
import type { State } from "../../machine/model/state";
import { momentText } from "../../text/time";
import { useChat } from "../context";
import { SignOnLink } from "./SignOnLink";

const LINK = "font-semibold underline pointer-coarse:min-h-11 pointer-coarse:content-center";

/** A node ends the session as it does for a ban, so that clients keep their token. Only the words differ. */
export function hasRunOut({ connection }: State): boolean {
  return connection.phase === "ended" && /^your sign-on has run out/i.test(connection.endReason);
}

export function SignOnBar(): JSX.Element {
  const { state } = useChat();
  const text = () => {
    if (hasRunOut(state))
      return "Your sign-on has expired. Sign in again, and all your devices work as before.";
    if (state.signOnDue === null || state.connection.phase === "ended") return null;
    const ms = state.signOnDue / 1000;
    const now = Date.now();
    return `To stay in this chat, sign in again ${ms > now ? `by ${momentText(ms, now)}` : "now"}.`;
  };
  return (
    <Show when={text()}>
      <section aria-label="Single sign-on" class="banner bg-warn-soft text-warn">
        <span role="status">{text()}</span>
        <SignOnLink class={LINK} />
      </section>
    </Show>
  );
}
