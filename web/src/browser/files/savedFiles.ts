/**
 * Saves the files of unsent messages in IndexedDB, by the message's nonce. If that is missing or full, the files last
 * only as long as the tab.
 */
import { NAMESPACE } from "../../transport/address";
import type { NamedFile } from "./putFile";

const STORE = "unsent";

export async function saveFiles(nonce: string, files: NamedFile[]): Promise<void> {
  // A chosen file is only a reference to the disk, where it may change. So the bytes are saved.
  const read = async ({ blob, ...rest }: NamedFile) => ({ ...rest, bytes: await blob.arrayBuffer() });
  const saved = await Promise.all(files.map(read)).catch(() => undefined);
  if (saved) await inStore((store) => store.put(saved, nonce));
}

export async function loadFiles(nonce: string): Promise<NamedFile[] | undefined> {
  const saved = await inStore<{ name: string; original?: string; bytes: ArrayBuffer }[] | undefined>(
    (store) => store.get(nonce),
  );
  return saved?.map(({ name, original, bytes }) => ({ name, original, blob: new Blob([bytes]) }));
}

export async function dropFilesExcept(isNeeded: (nonce: string) => boolean): Promise<void> {
  for (const nonce of (await inStore((store) => store.getAllKeys())) ?? [])
    if (!isNeeded(nonce as string)) await inStore((store) => store.delete(nonce));
}

/** Returns the result of a request once it is committed, or undefined after any failure. */
function inStore<T>(ask: (store: IDBObjectStore) => IDBRequest<T>): Promise<T | undefined> {
  const done = new Promise<T>((resolve, reject) => {
    const opening = indexedDB.open(`${NAMESPACE}files`);
    opening.onupgradeneeded = () => opening.result.createObjectStore(STORE);
    opening.onerror = reject;
    opening.onsuccess = () => {
      try {
        const transaction = opening.result.transaction(STORE, "readwrite");
        const request = ask(transaction.objectStore(STORE));
        transaction.oncomplete = () => resolve(request.result);
        transaction.onabort = reject;
      } catch (error) {
        reject(error);
      }
      opening.result.close();
    };
  });
  return done.catch(() => undefined);
}
