/** The audit log of a node that is too old to word its entries. */
import type { AuditEntry, AuditRecord } from "../protocol/generated";

/** Shows the node's phrase as it is, such as `alice: rank member (bob)`. */
export function toRecord({
  ts,
  by,
  did,
  user,
  node,
  why = "",
  void: isVoid = false,
}: AuditEntry): AuditRecord {
  // `by` is null if the decision was made on the command line of a node's machine, where no chat user is signed in.
  const author = by ?? `An operator on ${node.replace(/-[^-]*$/, "")}`;
  const text = [
    `${author}: ${did}`,
    user && ` (${user})`,
    why && `: ${why}`,
    isVoid ? " (does not count)" : "",
  ];
  return { ts, node, why, void: isVoid, text: text.join("") };
}
