/** Asks the node who can open a file. */
import type { State } from "../../machine/model/state";
import { bridgeUrl, currentBridge } from "../../transport/bridges";

/** Says who can open a file among the readers of a room. */
export async function whoCanOpen(
  { token }: State,
  path: string,
  room: string,
): Promise<"all" | "some" | "none"> {
  const url = await bridgeUrl(`${path}?${new URLSearchParams({ readers: room })}`, currentBridge());
  const { status } = await fetch(url, { method: "HEAD", headers: { Authorization: `Bearer ${token}` } });
  return status === 403 ? "some" : status === 404 ? "none" : "all";
}
