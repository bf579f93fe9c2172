/** Japanese and Chinese keyboards type `＠`, which nodes do not take for a mention. */
import { findMentionsOf } from "../../text/findMentions";
import { GROUP_MENTIONS } from "../attention/mentions";
import type { State } from "../model/state";

/** Replaces `＠` by `@` where it begins a known name outside of code. Elsewhere it often means "at a place". */
export function withAsciiMentions({ directory, attention, onDemand }: State, text: string): string {
  if (!text.includes("＠")) return text;
  const names = [...directory, ...attention.groups].map(({ name }) => `@${name}`).concat(GROUP_MENTIONS);
  return text.replace(/(`+)[^`]*\1|(?<![\w./=-])＠([^\s＠`]+)/g, (found, _ticks, run?: string) => {
    if (run === undefined) return found;
    const mayBeUnloaded = onDemand.lacksPeople && /^[a-z]/i.test(run);
    return mayBeUnloaded || findMentionsOf(names, `@${run}`)[0]?.from === 0 ? `@${run}` : found;
  });
}
