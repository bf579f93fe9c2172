/**
 * Stores the offline copy in IndexedDB: a record for each room, one each for the people and the files, and one that describes the whole.
 * The web app works without it, so each failure only deletes what is stored.
 */
import { Directory } from "../machine/model/directory";
import type { StoredCopy } from "../machine/model/offlineCopy";
import * as check from "../protocol/checks";
import { parseFrame } from "../protocol/parseFrame";
import { NAMESPACE } from "../transport/address";
import { newNonce } from "./nonce";
import { loadObject, mayStoreCopyOf, saveValue } from "./storage";

const DATABASE = `${NAMESPACE}offline`;
const DELETED_AT = "copy-deleted";
const RECORDS = "records";
// No room's name has a space, so these keys never clash with a room's.
const FILES = " files";
const HEAD = " head";
const PEOPLE = " people";

/** `writer` names the tab that has written all records. */
type Head = Omit<StoredCopy, "rooms" | "directory" | "files"> & { writer: string };

const areFiles = check.recordOf((text) => text === null || typeof text === "string");

const isHead = check.objectOf({
  uid: check.text,
  since: check.recordOf(check.number),
  contactAt: check.number,
  pages: check.optional(
    (messages) => parseFrame({ type: "urgent_messages", messages })?.type === "urgent_messages",
  ),
  lost: check.optional(
    check.objectOf({
      backupAt: check.number,
      restoredAt: check.number,
      messages: check.arrayOf(
        check.objectOf({
          room: check.text,
          id: check.text,
          nonce: check.text,
          from: check.text,
          uid: check.text,
          ts: check.number,
          text: check.text,
        }),
      ),
    }),
  ),
});

/** A tab whose copy is this much older than the stored one was frozen, and would bring deleted texts back. */
const OUTDATED_MS = 10_000;

const writer = newNonce();
let written = new Map<string, unknown>();
let queue: Promise<unknown> = Promise.resolve();
let waiting: StoredCopy | null | undefined;

export function loadCopy(): Promise<StoredCopy | undefined> {
  return inTurn(() => transact("readonly", read));
}

/** With null, deletes the copy. Of several calls during a slow write, only the last counts. */
export function storeCopy(copy: StoredCopy | null, onDone: (hasWorked: boolean) => void): void {
  if (!copy) saveValue(DELETED_AT, `${Date.now()}`);
  const isQueued = waiting !== undefined;
  waiting = copy;
  if (isQueued) return;
  void inTurn(async () => {
    const last = waiting;
    waiting = undefined;
    await (last ? transact("readwrite", (records) => write(records, last)) : deleteAll());
    return true;
  }).then((hasWorked) => onDone(hasWorked === true));
}

async function read(records: IDBObjectStore): Promise<StoredCopy | undefined> {
  const hasFiles = (await result(records.count(FILES))) > 0;
  const all = (await result(records.getAll())).map((text: string): unknown => JSON.parse(text));
  const [files, head, people, ...rooms] = hasFiles ? all : [{}, ...all];
  if (head === undefined) return undefined;
  const page = parseFrame({ type: "offline_copy", persist: true, since: {}, rooms });
  const hasRooms = page?.type === "offline_copy" && page.rooms.every(({ reset }) => reset);
  const listed = parseFrame({ ...(people as object), type: "directory" });
  if (!isHead(head) || !areFiles(files) || !hasRooms || listed?.type !== "directory")
    throw new Error("the offline copy is damaged");
  return {
    ...(head as Head),
    directory: Directory.empty().updated(listed.people, listed.apps, listed.partial),
    rooms,
    ...(hasFiles && { files }),
  } as StoredCopy;
}

async function write(
  records: IDBObjectStore,
  { rooms, directory, files = {}, ...head }: StoredCopy,
): Promise<void> {
  const stored = JSON.parse((await result(records.get(HEAD))) ?? "null") as Head | null;
  // Another tab may just have signed out, or have deleted a newer copy.
  const deletedAt = loadObject<number>(DELETED_AT, check.number) ?? 0;
  if (!mayStoreCopyOf(head.uid) || (head.contactAt < deletedAt && deletedAt <= Date.now())) return;
  if (stored?.writer !== writer) {
    if (stored && Math.min(stored.contactAt, Date.now()) > head.contactAt + OUTDATED_MS) return;
    records.clear();
    written.clear();
  }
  const all = new Map<string, unknown>(rooms.map((room) => [room.room, room]));
  all.set(HEAD, { ...head, writer }).set(PEOPLE, directory);
  if (Object.keys(files).length > 0) all.set(FILES, files);
  for (const key of written.keys()) if (!all.has(key)) records.delete(key);
  for (const [key, value] of all)
    if (written.get(key) !== value)
      records.put(JSON.stringify(key === PEOPLE ? directory.toStored() : value), key);
  written = all;
}

async function deleteAll(): Promise<undefined> {
  written.clear();
  await result(indexedDB.deleteDatabase(DATABASE));
}

function inTurn<T>(work: () => Promise<T>): Promise<T | undefined> {
  const done = queue
    .then(work)
    .catch(deleteAll)
    .catch(() => undefined);
  queue = done;
  return done;
}

/** The database is open only for one transaction, so that no tab blocks its deletion. */
async function transact<T>(
  mode: IDBTransactionMode,
  work: (records: IDBObjectStore) => Promise<T>,
): Promise<T> {
  const opening = indexedDB.open(DATABASE);
  opening.onupgradeneeded = () => opening.result.createObjectStore(RECORDS);
  const database = await result(opening);
  try {
    const transaction = database.transaction(RECORDS, mode);
    const committed = new Promise((resolve, reject) => {
      transaction.oncomplete = resolve;
      transaction.onabort = () => reject(transaction.error);
    });
    return (await Promise.all([work(transaction.objectStore(RECORDS)), committed]))[0];
  } finally {
    database.close();
  }
}

function result<T>(request: IDBRequest<T>): Promise<T> {
  return new Promise((resolve, reject) => {
    request.onsuccess = () => resolve(request.result);
    request.onerror = () => reject(request.error);
  });
}
