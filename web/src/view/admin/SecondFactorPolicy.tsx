/** Shows administrators who lacks two-factor authentication, and lets owners require it. */
import { createSignal, onMount, Show, type JSX } from "solid-js";
import type { FactorPolicy } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { HINT, Section } from "../notifications/parts";
import { LoadProblem, Problem, QUIET_BUTTON, useRequests } from "../parts/accountParts";

export function SecondFactorPolicy(props: { onChange: () => void }): JSX.Element {
  const { state } = useChat();
  const { request, problem } = useRequests();
  const [policy, setPolicy] = createSignal<FactorPolicy>();
  const load = async (change: { required?: boolean } = {}) => {
    const answer = await request("second_factor_policy", { type: "second_factor_policy", ...change });
    if (answer) setPolicy(answer);
  };
  onMount(() => void load());
  const setRequired = async (required: boolean) => {
    await load({ required });
    if (problem() === null) props.onChange();
  };
  return (
    <Section title="In this chat">
      <Show when={policy()} fallback={<LoadProblem text={problem()} retry={load} />}>
        {(now) => (
          <>
            <p role="status">
              It is {now().required ? "required" : "optional"}. {describeCounts(now())}
            </p>
            <Show when={now().without > 0}>
              <p
                role="group"
                aria-label="Members without it"
                tabindex="0"
                class="remote mt-1 max-h-28 overflow-y-auto font-medium"
              >
                {listNames(now())}
              </p>
            </Show>
            <Show when={state.rank === "owner"}>
              <button
                class={`mt-3 ${QUIET_BUTTON}`}
                aria-describedby="policy-effect"
                onClick={() => setRequired(!now().required)}
              >
                {now().required ? "Make it optional" : "Require it of everybody"}
              </button>
              <p id="policy-effect" class={`mt-1.5 ${HINT}`}>
                While it is required, nobody signs in or joins by a password without setting it up. Members
                who are signed in stay, and are reminded.
              </p>
            </Show>
            <Problem class="not-empty:mt-2" text={problem()} />
          </>
        )}
      </Show>
    </Section>
  );
}

function describeCounts(policy: FactorPolicy): string {
  if (policy.without === 0) return "Every member with a password has it.";
  const lack = policy.without === 1 ? "lacks" : "lack";
  return `${policy.without} of ${policy.with + policy.without} members ${lack} it:`;
}

function listNames({ names, without }: FactorPolicy): string {
  const more = without > names.length ? `, and ${without - names.length} more` : "";
  return names.map(sanitizeLine).join(", ") + more;
}
