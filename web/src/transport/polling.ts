/**
 * A connection over plain HTTP requests, `POST /send` and `GET /poll`, for networks that block WebSockets.
 *
 * Frames are sent in order, one request at a time. A failed poll is retried from the same position in the stream of
 * frames, so no frames are missed if a response is lost. All timeouts measure silence, so a large response may take as
 * long as it needs.
 */
import type { ClientFrame, ServerFrame } from "../protocol/frames";
import { parseFrame } from "../protocol/parseFrame";
import { bridgeUrl, otherBridges, type Bridge } from "./bridges";
import { WATCH_FITNESS, type ConnectionEvents, type ServerConnection } from "./connection";

/**
 * `POLL_WAIT_S` is how long the server may wait for new frames before it answers a poll, in seconds. `POLL_TIMEOUT_MS`
 * is how long the web app waits for that answer, and thus how long a silent network failure can go unnoticed.
 */
const POLL_WAIT_S = 4;
const POLL_TIMEOUT_MS = 6_500;
/**
 * The timeout for retrying a failed poll. The server answers a retry at once, so a short timeout is enough. A long one
 * would hurt: the browser may reuse several dead connections in a row, and each costs a full timeout.
 */
const RETRY_TIMEOUT_MS = 2_500;
/** The timeout for `POST /send`, which the server answers within ten seconds. */
const SEND_TIMEOUT_MS = 15_000;
/**
 * The maximum numbers of frames and of characters to send in one request. The server accepts bodies of up to 64 KiB.
 */
const BATCH_FRAMES_MAX = 16;
const BATCH_CHARS_MAX = 12_000;
/** Failed polls in a row before the connection counts as lost; fewer if another bridge can take over. */
const POLL_FAILURES_MAX = 5;
const POLL_FAILURES_WITH_OTHERS_MAX = 2;
const POLL_PAUSE_MS = 200;
/** How long the remaining frames of a closed connection may take. Later, they could overtake those of the next one. */
const CLOSE_WAIT_MS = 500;
/**
 * The web app ends a session this long after it has left it. Meanwhile the next connection signs in and joins the
 * rooms, so that nobody sees the user leave.
 */
const QUIT_AFTER_MS = 10_000;

export class PollingConnection implements ServerConnection {
  private readonly abort = new AbortController();
  private readonly queue: ClientFrame[] = [];
  /** For each running request, the function that restarts its timeout. */
  private readonly running = new Set<() => void>();
  private sending = false;
  private session: string | null = null;
  private isClosed = false;
  /** Whether the bridge has ended the session. */
  private hasEnded = false;

  constructor(
    private readonly bridge: Bridge,
    private readonly events: ConnectionEvents,
  ) {
    // Polling needs no handshake, so the connection opens as soon as the caller holds it.
    queueMicrotask(() => this.isClosed || events.opened());
  }

  send(frame: ClientFrame): void {
    if (this.isClosed) return;
    this.queue.push(frame);
    void this.flush();
  }

  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    setTimeout(() => this.abort.abort(), CLOSE_WAIT_MS);
    setTimeout(() => this.quit(), QUIT_AFTER_MS);
  }

  /** The bridge cannot see that a client has stopped polling, and would show the user as online for another minute. */
  private quit(): void {
    if (this.session === null || this.hasEnded) return;
    void this.request(
      "send",
      SEND_TIMEOUT_MS,
      JSON.stringify([{ type: "quit" }]),
      new AbortController().signal,
    );
  }

  private fail(): void {
    if (this.isClosed) return;
    this.close();
    this.abort.abort();
    this.events.closed();
  }

  private receive(frames: unknown): void {
    if (!Array.isArray(frames)) return;
    if (!this.isClosed) this.events.received();
    for (const value of frames) {
      const frame: ServerFrame | null = parseFrame(value);
      if (!frame) continue;
      if (frame.type === "session" && frame.poll !== undefined && this.session === null) {
        this.session = frame.poll;
        void this.poll(frame.poll);
      }
      if (frame.type === "disconnect") this.hasEnded = true;
      if (!this.isClosed) this.events.frame(frame);
    }
  }

  private async flush(): Promise<void> {
    if (this.sending) return;
    this.sending = true;
    while (this.queue.length > 0 && !this.abort.signal.aborted) {
      // Until there is a session, a request has only the sign-in frame, and the code that precedes it.
      const signInSize = this.queue[0]?.type === "one_time_code" ? 2 : 1;
      const count = this.session === null ? signInSize : batchSize(this.queue);
      if (count > this.queue.length) break;
      const batch = this.queue.splice(0, count);
      // The first report of fitness comes with the session, so that no poll with a later report can overtake it.
      const frames =
        this.session === null && batch.at(-1)?.type === "user_join" ? [...batch, WATCH_FITNESS] : batch;
      const answer = await this.request("send", SEND_TIMEOUT_MS, JSON.stringify(frames));
      if (!answer || isRefusalOfAddress(answer, batch)) {
        this.fail();
        break;
      }
      // A refused sign-in is answered by a single error, which has no request id (`re`) if it is the bridge's own. The
      // web app copies the id from the sign-in frame into the error. A question for a code is a field of that error.
      const refusal = [answer["second_factor_needed"], { ...answer, re: batch.at(-1)?.re }];
      this.receive(answer["type"] === "error" ? refusal : answer["frames"]);
    }
    this.sending = false;
  }

  private async poll(session: string): Promise<void> {
    let after = 0;
    let failures = 0;
    const failuresMax = otherBridges().length > 0 ? POLL_FAILURES_WITH_OTHERS_MAX : POLL_FAILURES_MAX;
    while (!this.isClosed && this.session === session) {
      const [wait, timeoutMs] = failures === 0 ? [POLL_WAIT_S, POLL_TIMEOUT_MS] : [0, RETRY_TIMEOUT_MS];
      const answer = await this.request(`poll?after=${after}&wait=${wait}`, timeoutMs);
      if (answer) {
        failures = 0;
        if (typeof answer["next"] === "number") after = answer["next"];
        this.receive(answer["frames"]);
      } else if (++failures >= failuresMax) return this.fail();
      else await new Promise((done) => setTimeout(done, POLL_PAUSE_MS));
    }
  }

  /** Returns the body of the response, or null if the request failed or the session has ended. */
  private async request(
    path: string,
    timeoutMs: number,
    body?: string,
    stop: AbortSignal = this.abort.signal,
  ): Promise<Record<string, unknown> | null> {
    const headers: Record<string, string> = {};
    if (this.session !== null) headers["Authorization"] = `Bearer ${this.session}`;
    if (body !== undefined) headers["Content-Type"] = "application/json";
    const request = new AbortController();
    const abort = () => request.abort();
    // `AbortSignal.any` would do this, but Safari has it only since 17.4.
    stop.addEventListener("abort", abort);
    if (stop.aborted) abort();
    let timer: ReturnType<typeof setTimeout> | undefined;
    const restartTimeout = () => {
      clearTimeout(timer);
      timer = setTimeout(abort, timeoutMs);
    };
    try {
      const url = await bridgeUrl(path, this.bridge);
      this.running.add(restartTimeout);
      restartTimeout();
      const response = await fetch(url, {
        method: body === undefined ? "GET" : "POST",
        headers,
        cache: "no-store",
        signal: request.signal,
        ...(body !== undefined ? { body } : {}),
      });
      restartTimeout();
      const answer = JSON.parse(await this.readBody(response)) as Record<string, unknown>;
      if (response.status === 401 && this.session !== null) {
        this.hasEnded = true;
        this.fail();
        return null;
      }
      if (response.ok) return answer;
      return answer["type"] === "error" && this.session === null ? answer : null;
    } catch {
      return null;
    } finally {
      clearTimeout(timer);
      this.running.delete(restartTimeout);
      stop.removeEventListener("abort", abort);
    }
  }

  /** A large response fills a slow line, so its progress also counts for the other requests. */
  private async readBody(response: Response): Promise<string> {
    const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
    let text = "";
    for (let chunk = await reader?.read(); chunk && !chunk.done; chunk = await reader?.read()) {
      if (text !== "" && response.ok && !this.isClosed) {
        for (const restartTimeout of this.running) restartTimeout();
        this.events.progressed();
      }
      text += chunk.value;
    }
    return text;
  }
}

/** A bridge that refuses the web app's host or origin uses the code of a ban, but no node has seen the token. */
function isRefusalOfAddress(answer: Record<string, unknown>, batch: ClientFrame[]): boolean {
  return answer["code"] === "forbidden" && !("re" in answer) && batch.some((frame) => "token" in frame);
}

function batchSize(frames: ClientFrame[]): number {
  let count = 0;
  let chars = 0;
  for (const frame of frames) {
    chars += JSON.stringify(frame).length;
    if (count > 0 && (count >= BATCH_FRAMES_MAX || chars > BATCH_CHARS_MAX)) break;
    count++;
  }
  return Math.max(1, count);
}
