/** Takes the files that the user pastes or drops. The thread's panel has its own composer; the room's gets the rest. */
import { createSignal, onCleanup, type Accessor } from "solid-js";

/** Browsers repeat `dragover` at least every 550 ms. Not all of them report that a drag was given up. */
const DRAG_SILENCE_MS = 700;

const ADDRESS = /^(file:\/\/.*|(https?:\/\/|blob:|data:image\/)\S+)$/i;

/** Returns whether files are being dragged over this composer's part of the window. */
export function takePastesAndDrops(inThread: boolean, add: (files: File[]) => void): Accessor<boolean> {
  const [isOver, setOver] = createSignal(false);
  let timer: ReturnType<typeof setTimeout> | undefined;
  /** Whether the drag began in this document, for example on a preview. */
  let isFromDocument = false;
  const isHere = ({ target }: Event) => {
    const panel = target instanceof Element ? target.closest("aside") : null;
    const isInThread = Boolean(panel?.querySelector("[data-thread-composer]"));
    return isInThread === inThread && !document.querySelector("dialog[open]");
  };
  const stop = new AbortController();
  onCleanup(() => stop.abort());
  const listen = <K extends keyof DocumentEventMap>(
    type: K,
    listener: (event: DocumentEventMap[K]) => void,
  ) => document.addEventListener(type, listener, { signal: stop.signal });

  listen("paste", (event) => {
    const files = pastedFiles(event.clipboardData);
    if (files.length === 0 || !isHere(event) || event.target instanceof HTMLInputElement) return;
    event.preventDefault();
    add(files);
  });
  listen("dragstart", () => (isFromDocument = true));
  // A row that the list removes during the drag gets no `dragend`. No pointer events come until a drag has ended.
  listen("pointermove", ({ buttons }) => buttons === 0 && (isFromDocument = false));
  listen("dragend", () => (isFromDocument = false));
  listen("dragover", (event) => {
    if (isFromDocument || !event.dataTransfer?.types.includes("Files")) return;
    // Also under a dialog, because the browser would replace the web app by the dropped file.
    event.preventDefault();
    setOver(isHere(event));
    clearTimeout(timer);
    timer = setTimeout(() => setOver(false), DRAG_SILENCE_MS);
  });
  listen("drop", (event) => {
    const files = [...(event.dataTransfer?.files ?? [])];
    setOver(false);
    if (isFromDocument || files.length === 0) return;
    event.preventDefault();
    if (isHere(event)) add(files);
  });
  return isOver;
}

/** Office programs add a picture of the copied text, so a text wins, unless it only names the files or their addresses. */
function pastedFiles(data: DataTransfer | null): File[] {
  const files = [...(data?.files ?? [])];
  if (files.length === 0) return [];
  const namesFile = (line: string) =>
    ADDRESS.test(line.trim()) || files.some(({ name }) => line.split(/[/\\]/).at(-1) === name);
  const lines = (data?.getData("text/plain") ?? "").split(/[\r\n]+/).filter((line) => line.trim() !== "");
  // A copied cell or paragraph may be only an address too. Its HTML then has that text, and a copied image's has none.
  const html = new DOMParser().parseFromString(data?.getData("text/html") ?? "", "text/html");
  const isCopiedText =
    lines.some((line) => /^https?:/.test(line)) &&
    html.body.textContent.trim() !== "" &&
    !html.querySelector("img");
  return lines.every(namesFile) && !isCopiedText ? files : [];
}
