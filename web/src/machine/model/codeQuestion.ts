/** The node's question for a code of two-factor authentication, which follows a correct password. */
import type { ClientFrame, Frame } from "../../protocol/frames";
import type { FactorSetup } from "../../protocol/generated";

export interface CodeQuestion {
  /** Present if the chat requires two-factor authentication, and the person has to set it up first. */
  setup?: FactorSetup | undefined;
}

/**
 * Returns the question to show after a refusal, or null if the code was not at fault. `asked` has come with the
 * refusal. The node sends a setup only once, so the one that is shown outlasts a wrong code.
 */
export function nextQuestion(
  shown: CodeQuestion | null,
  asked: CodeQuestion | undefined,
  { code }: Frame<"error">,
): CodeQuestion | null {
  if (asked) return { setup: asked.setup ?? shown?.setup };
  return code === "rate_limited" || code === "unavailable" ? shown : null;
}

/** Returns the frame that has to precede the repeated request. */
export function codeFrame({ setup }: CodeQuestion, code: string): ClientFrame {
  return { type: "one_time_code", code, ...(setup && { setup: setup.id }) };
}
