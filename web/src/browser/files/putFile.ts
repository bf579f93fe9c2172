/** Uploads one file. It uses `XMLHttpRequest`, because `fetch` does not report the progress of an upload. */
import type { ErrorCode } from "../../protocol/frames";
import { parseFrame } from "../../protocol/parseFrame";
import { encodeName } from "../../text/fileLinks";
import { asSentence } from "../../text/sentence";
import { bridgeUrl, currentBridge, FILE_SILENCE_MS, leaveSilentBridge } from "../../transport/bridges";

/** Before it sends more bytes than this, the web app asks whether the node takes them. */
const UNASKED_BYTES_MAX = 1 << 20;

/** An upload without any progress ends after this time. A proxy may need a while to pass a large file on. */
const STALL_MS = 120_000;
const STALL_CHECK_EVERY_MS = 500;

/** The node asks for a pause of a second if the user's other tabs and devices use up the simultaneous uploads. */
const SHORT_PAUSE_MS = 2000;

export interface NamedFile {
  name: string;
  blob: Blob;
  /** The path of the file that is forwarded. The node copies that, and `blob` is empty. */
  original?: string | undefined;
}

export interface Destination {
  room: string;
  nonce: string;
  token: string;
}

export interface UploadFailure {
  problem: string;
  /** `cut_off`: no node has answered. `refused`: a proxy or the browser has refused the file. */
  code: ErrorCode | "cut_off" | "refused";
}

/** The words of a warning follow the file's name. */
export type UploadResult = { link: string; warning: string | null } | UploadFailure;

interface Answer {
  /** 0 if no answer came. */
  status: number;
  body: unknown;
}

const NO_ANSWER: Answer = { status: 0, body: null };

export async function putFile(
  { name, blob, original }: NamedFile,
  { room, nonce, token }: Destination,
  signal: AbortSignal,
  onProgress?: (bytes: number) => void,
): Promise<UploadResult> {
  const copy = original === undefined ? {} : { copy: original.split("/").slice(1, 3).join("/") };
  const path = `files/${encodeName(name)}?${new URLSearchParams({ room, nonce, ...copy })}`;
  const put = async (address: string, body: Blob | null): Promise<Answer> => {
    // An upload moves by itself only once, because a proxy that takes long to pass it on is silent too.
    for (let mayMove = true; ;) {
      const bridge = currentBridge();
      const givesUp = (silentMs: number) => {
        if (mayMove && silentMs > FILE_SILENCE_MS) void leaveSilentBridge(bridge);
        return silentMs > (bridge === currentBridge() ? STALL_MS : FILE_SILENCE_MS);
      };
      const answer = await bridgeUrl(address, bridge).then(
        (url) => request(url, token, body, signal, givesUp, onProgress),
        () => NO_ANSWER,
      );
      if (answer.status === 0 && !signal.aborted && bridge !== currentBridge()) {
        mayMove = false;
        continue;
      }
      const frame = parseFrame(answer.body);
      const pauseMs =
        frame?.type === "error" && frame.code === "rate_limited" ? frame.retry_after_ms : undefined;
      if (pauseMs === undefined || pauseMs > SHORT_PAUSE_MS) return answer;
      await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
  };
  if (blob.size > UNASKED_BYTES_MAX) {
    const checked = await put(`${path}&check=${blob.size}`, null);
    if (checked.status !== 204) return toFailure(checked);
  }
  const answer = await put(path, blob);
  const { link, warning } = (answer.body ?? {}) as { link?: unknown; warning?: unknown };
  if (answer.status === 201 && typeof link === "string")
    return { link, warning: typeof warning === "string" ? warning : null };
  if (answer.status === 0 && !(await isReadable(blob)))
    return {
      code: "refused",
      problem: "The browser cannot read this. Is it a folder, or was it changed or moved?",
    };
  return toFailure(answer);
}

function request(
  url: string,
  token: string,
  body: Blob | null,
  signal: AbortSignal,
  givesUp: (silentMs: number) => boolean,
  onProgress?: (bytes: number) => void,
): Promise<Answer> {
  return new Promise((resolve) => {
    if (signal.aborted) return resolve(NO_ANSWER);
    const xhr = new XMLHttpRequest();
    const abort = () => xhr.abort();
    let progressAt = Date.now();
    const timer = setInterval(() => givesUp(Date.now() - progressAt) && abort(), STALL_CHECK_EVERY_MS);
    xhr.upload.onprogress = ({ loaded }) => {
      progressAt = Date.now();
      onProgress?.(loaded);
    };
    xhr.onloadend = () => {
      clearInterval(timer);
      signal.removeEventListener("abort", abort);
      resolve({ status: xhr.status, body: xhr.response });
    };
    signal.addEventListener("abort", abort);
    xhr.open("PUT", url);
    xhr.responseType = "json";
    xhr.setRequestHeader("Authorization", `Bearer ${token}`);
    xhr.send(body);
  });
}

function toFailure({ status, body }: Answer): UploadFailure {
  const frame = parseFrame(body);
  if (frame?.type === "error")
    return { code: frame.code, problem: `${asSentence(frame.message)}.`.replace("?.", "?") };
  if (status === 413)
    return { code: "refused", problem: "The file is too large for the proxy in front of this chat." };
  if (status === 0 || status >= 500)
    return { code: "cut_off", problem: "The upload was interrupted. Try again." };
  return { code: "refused", problem: `The upload was rejected with the HTTP status ${status}.` };
}

function isReadable(blob: Blob): Promise<boolean> {
  const read = (blob.size === 0 ? blob : blob.slice(0, 1)).arrayBuffer();
  return read.then(
    () => true,
    () => false,
  );
}
