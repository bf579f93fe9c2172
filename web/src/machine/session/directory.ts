/** Reads the directory of the chat's people, and follows its changes. */
import type { Frame } from "../../protocol/frames";
import type { Person } from "../../protocol/generated";
import { DIRECTORY_FRESH_MS } from "../../protocol/limits";
import { Directory } from "../model/directory";
import type { UpdateContext } from "../model/updateContext";
import { followRename } from "../rooms/renames";
import { requestAnswer } from "../people/accountRequests";
import type { State } from "../model/state";
import { showFailure } from "../model/failures";

export function requestDirectory(context: UpdateContext, soFar = Directory.empty(), after?: string): void {
  context.state.directoryRequestedAt = context.now;
  context.ask(
    { type: "directory", bounded: true, ...(after === undefined ? {} : { after }) },
    (page, context) => {
      if (page?.type !== "directory") return;
      // In a large chat, the known people stay until they are fetched again, so that the web app notices their new
      // names.
      const kept =
        page.partial && after === undefined
          ? [...context.state.directory].filter(({ external }) => !external)
          : [];
      const directory = soFar.updated(kept).updated(page.people, page.apps, page.partial);
      if (page.next !== undefined) return requestDirectory(context, directory, page.next);
      followRenames(context, directory);
      context.state.directory = directory;
      context.state.onDemand.lacksPeople = page.partial === true;
      watchAnew(context.state);
    },
  );
}

/** In a large chat, makes the web app ask again for the people whom it needs. */
export function watchAnew({ onDemand }: State): void {
  Object.assign(onDemand, { round: onDemand.round + 1, shown: [], watchedCount: 0, askedFor: "" });
}

/** Asks again who is online, unless the last answer is recent. */
export function refreshDirectory(context: UpdateContext): void {
  const { connection, counts, directoryRequestedAt } = context.state;
  if (
    connection.phase === "up" &&
    counts.hasAnswer &&
    !context.state.onDemand.lacksPeople &&
    context.now - directoryRequestedAt > DIRECTORY_FRESH_MS
  )
    requestDirectory(context);
}

export function onDirectoryChanged(
  context: UpdateContext,
  { people, apps }: Pick<Frame<"directory">, "people" | "apps">,
): void {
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
export function setPicture(context: UpdateContext, data?: string, onFailure = showFailure): void {
  requestAnswer(
    context,
    { type: "set_picture", ...(data === undefined ? {} : { data }) },
    (answer, context) => {
      if (answer.type === "error") onFailure(context, answer.message);
      if (answer.type !== "directory") return;
      onDirectoryChanged(context, answer);
      const { overlay } = context.state;
      if (overlay.kind === "picture") context.state.overlay = overlay.back ?? { kind: "none" };
      context.showToast(data === undefined ? "You have no picture now." : "Your picture is saved.");
    },
  );
}
