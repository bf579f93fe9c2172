/** The top of a trial's lobby: the other ways to join, and three steps that show the product. It stays while the first messages arrive. */
import { For, type JSX } from "solid-js";
import { runTrialStep, TRIAL_STEPS } from "../../machine/commands/trialCommand";
import { requestCopy } from "../../machine/panels/ui";
import type { Trial, TrialStep } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";
import { useChat } from "../context";
import { Copy } from "../parts/icons";

/** The programs find a node at these addresses by themselves. */
const USUAL_NODES = ["127.0.0.1:9001", "127.0.0.1:9002"];

export function TrialGuide(props: { trial: Trial }): JSX.Element {
  const { run } = useChat();
  const steps = () => {
    const { command, node } = props.trial;
    const option = USUAL_NODES.includes(node) ? "" : ` --node ${node}`;
    return [
      { title: "Join from a terminal", line: `${command} tui${option}` },
      { title: "Join by telnet", line: `telnet ${node.replace(/:(\d+)$/, " $1")}` },
      { title: "Post from a script", line: `uptime | ${command} send${option} lobby -` },
      { title: "Open the monitor", line: `${command} monitor${option}` },
    ];
  };
  return (
    <section aria-label="First steps" class="mb-4 max-w-2xl text-left text-ink">
      <h2 class="text-xl font-semibold">Your chat is running</h2>
      <p class="mt-1 text-muted">
        It works without a browser too. Run a line in the folder where you started the chat. What you write
        there appears here.
      </p>
      <dl class="mt-4 divide-y divide-line rounded-xl border border-line">
        <For each={steps()}>
          {({ title, line }) => (
            <div class="items-center gap-3 py-1.5 pr-1.5 pl-4 sm:flex">
              <dt class="w-40 flex-none font-medium">{title}</dt>
              <dd class="flex min-w-0 flex-1 items-center gap-2">
                <code class="remote flex-1 text-xs">{sanitizeLine(line)}</code>
                <button
                  class="icon-button"
                  aria-label={`Copy: ${title}`}
                  title="Copy"
                  onClick={() => run(requestCopy, sanitizeLine(line))}
                >
                  <Copy class="size-4" />
                </button>
              </dd>
            </div>
          )}
        </For>
      </dl>
      <p class="mt-3 text-muted">
        Only this machine can reach the trial. To invite people, follow “Set up a team” in the README.
      </p>
      <Tour />
    </section>
  );
}

function Tour(): JSX.Element {
  const { state, run } = useChat();
  const label = (step: TrialStep) =>
    ({
      stop: `Stop ${sanitizeLine(state.connection.node)}`,
      alert: "Get an alert",
      runbook: "Pin a runbook",
    })[step];
  return (
    <>
      <h3 class="mt-5 text-base font-semibold">See what sets it apart, in two minutes</h3>
      <p class="remote mt-1 text-muted">
        {state.rank === "owner"
          ? `You are connected to node ${sanitizeLine(state.connection.node)}. As the owner, you can also type /admin.`
          : "These steps and the administration are for the owner. To become the owner, open the link that the chat printed in the terminal."}
      </p>
      <ol class="mt-2 divide-y divide-line rounded-xl border border-line">
        <For each={TRIAL_STEPS}>
          {({ step, title, text }, at) => (
            <li class="flex min-h-11 items-center gap-3 py-1.5 pr-1.5 pl-4">
              <span class="flex-1">
                <strong class="font-medium">
                  {at() + 1}. {title}.
                </strong>{" "}
                {text}
              </span>
              {state.rank === "owner" && (
                <button
                  class="w-32 flex-none rounded-lg border border-line-strong py-1 font-medium hover:bg-hover pointer-coarse:min-h-11"
                  onClick={() => run(runTrialStep, step)}
                >
                  {label(step)}
                </button>
              )}
            </li>
          )}
        </For>
      </ol>
    </>
  );
}
