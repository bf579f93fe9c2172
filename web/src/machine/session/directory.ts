/** Reads the directory of the chat's people, and follows its changes. */
import type { Frame } from "../../protocol/frames";
import type { Person } from "../../protocol/generated";
import { DIRECTORY_FRESH_MS } from "../../protocol/limits";
import { Directory } from "../model/directory";
import type { UpdateContext } from "../model/updateContext";
import { followRename } from "../rooms/renames";
import { requestAnswer } from "../people/accountRequests";

export function requestDirectory(context: UpdateContext, soFar = Directory.empty(), after?: string): void {
  context.state.directoryRequestedAt = context.now;
  context.ask({ type: "directory", ...(after === undefined ? {} : { after }) }, (page, context) => {
    if (page?.type !== "directory") return;
    const directory = soFar.updated(page.people, page.apps);
    if (page.next !== undefined) return requestDirectory(context, directory, page.next);
    followRenames(context, directory);
    context.state.directory = directory;
  });
}

/** Asks again who is online, unless the last answer is recent. */
export function refreshDirectory(context: UpdateContext): void {
  const { connection, counts, directoryRequestedAt } = context.state;
  if (
    connection.phase === "up" &&
    counts.source === "node" &&
    context.now - directoryRequestedAt > DIRECTORY_FRESH_MS
  )
    requestDirectory(context);
}

export function onDirectoryChanged(context: UpdateContext, { people, apps }: Frame<"directory">): void {
  followRenames(context, people);
  context.state.directory = context.state.directory.updated(people, apps);
}

function followRenames(context: UpdateContext, people: Iterable<Person>): void {
  for (const { uid, name, presence } of people) {
    const former = context.state.directory.byUid(uid)?.name ?? name;
    if (former !== name && presence !== "removed") followRename(context, uid, former, name);
  }
}

/** Sets the user's profile picture, a JPEG in base64, or removes it. */
export function setPicture(context: UpdateContext, data?: string): void {
  requestAnswer(
    context,
    { type: "set_picture", ...(data === undefined ? {} : { data }) },
    (answer, context) => {
      if (answer.type === "error") context.showToast(answer.message, "warn");
      if (answer.type !== "directory") return;
      onDirectoryChanged(context, answer);
      if (context.state.overlay.kind === "picture") context.state.overlay = { kind: "none" };
      context.showToast(data === undefined ? "You have no picture now." : "Your picture is saved.");
    },
  );
}
