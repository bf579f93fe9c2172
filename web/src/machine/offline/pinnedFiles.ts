/** Keeps the text files of pinned messages in the offline copy. A file stays only while a pin in the copy has it. */

import { attachmentsOf, type Attachment } from "../../text/fileLinks";
import { kindOfName } from "../../text/fileNames";
import { COPY_LIMITS, isPinned, type RoomCopy } from "../model/copiedRoom";
import type { OfflineCopy } from "../model/offlineCopy";
import type { UpdateContext } from "../model/updateContext";

const RETRY_AFTER_MS = 30_000;

type PinnedFile = Attachment & { ts: number };

/** Spares parsing the messages of unchanged rooms at each tick. */
const filesByRoom = new WeakMap<RoomCopy, PinnedFile[]>();

/** Drops the files that are no longer pinned. If the copy `isCurrent`, downloads the next one that it lacks. */
export function tickPinnedFiles(context: UpdateContext, isCurrent: boolean): void {
  const { copy, isWanted, isAllowed } = context.state.offline;
  const wanted = isWanted && isAllowed ? wantedPaths(copy) : new Set<string>();
  const kept = Object.entries(copy.files).filter(([path]) => wanted.has(path));
  if (kept.length < Object.keys(copy.files).length)
    [copy.files, copy.unstored] = [Object.fromEntries(kept), "urgent"];
  if (!isCurrent || copy.fetching !== null) return;
  copy.fetching =
    [...wanted].find((path) => !(path in copy.files) && context.now >= (copy.retryFileAt.get(path) ?? 0)) ??
    null;
  if (copy.fetching !== null) context.addEffect({ type: "fetch_pinned_file", path: copy.fetching });
}

/** `text` is null if the file is no text. */
export function onPinnedFile({ state }: UpdateContext, path: string, text: string | null): void {
  const { copy } = state.offline;
  if (copy.fetching !== path) return;
  copy.fetching = null;
  copy.files = { ...copy.files, [path]: text };
  if (copy.unstored === "nothing") copy.unstored = "addition";
}

export function onPinnedFileFailed({ state, now }: UpdateContext, path: string): void {
  state.offline.copy.fetching = null;
  state.offline.copy.retryFileAt.set(path, now + RETRY_AFTER_MS);
}

/** The newest messages get the budget first. */
function wantedPaths(copy: OfflineCopy): Set<string> {
  const wanted = new Set<string>();
  let free = COPY_LIMITS.allFilesBytes;
  for (const { path, size } of [...copy.rooms.values()].flatMap(filesOf).sort((a, b) => b.ts - a.ts)) {
    const bytes = copy.files[path] === null ? 0 : size;
    if (bytes > free) continue;
    free -= bytes;
    wanted.add(path);
  }
  return wanted;
}

/** A file with an unknown ending, such as RUNBOOK, may be text too. */
function filesOf(room: RoomCopy): PinnedFile[] {
  const files =
    filesByRoom.get(room) ??
    room.messages
      .filter(isPinned)
      .flatMap(({ id, text = "", ts }) => attachmentsOf(id, text).map((file) => ({ ...file, ts })))
      .filter(
        ({ name, size }) => size <= COPY_LIMITS.fileBytes && ["text", "other"].includes(kindOfName(name)),
      );
  filesByRoom.set(room, files);
  return files;
}
