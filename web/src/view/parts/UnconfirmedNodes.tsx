/** Lists the servers that have not yet confirmed a decision, such as the removal of a person. */
import { For, Show, type JSX } from "solid-js";
import type { UnconfirmedNode } from "../../protocol/generated";
import { sanitizeLine } from "../../text/sanitize";

/**
 * Lists the servers in `nodes`. `effect` is a text that says how these servers behave until they receive the decision.
 */
export function UnconfirmedNodes(props: { nodes: UnconfirmedNode[]; effect: string }): JSX.Element {
  return (
    <Show when={props.nodes.length > 0}>
      <div role="status" class="remote mt-3 rounded-xl bg-warn-soft px-3.5 py-2.5 text-sm">
        <p>{props.effect}</p>
        <ul class="mt-1 list-disc pl-5">
          <For each={props.nodes}>{(node) => <li>{describeNode(node)}</li>}</For>
        </ul>
      </div>
    </Show>
  );
}

function describeNode({ name, down_s }: UnconfirmedNode): string {
  const node = sanitizeLine(name);
  if (down_s === 0) return `${node} has not confirmed it yet`;
  const minutes = Math.ceil(down_s / 60);
  if (minutes === 1) return `${node} has been down for a minute`;
  return minutes < 120
    ? `${node} has been down for ${minutes} minutes`
    : `${node} has been down for ${Math.round(minutes / 60)} hours`;
}
