/**
 * Stand-ins for a browser, its clock and its network, which last until the end of the test. WebSockets lead to the fake
 * node. There is no DOM: the stories in `tests/e2e/` cover what needs one.
 */
import { IDBFactory } from "fake-indexeddb";
import { setImmediate } from "node:timers/promises";
import { onTestFinished, vi } from "vitest";
import { MY_UID, SERVER, wireMessage } from "../machine/testFrames";
import { TestNode } from "../machine/testNode";
import type { ClientFrame, ServerFrame, WireMessage } from "../protocol/frames";
import { DEFAULT_LIMITS } from "../protocol/limits";
import { HOME, learnBridges, setCurrentBridge } from "../transport/bridges";
import { forgetSuspects } from "./connect";
import type { Chat } from "./runtime";
import { saveValue } from "./storage";

export const OTHER_BRIDGE = "https://b.example";
export const DAY_MS = 86_400_000;
const SIGNED_IN = { name: "mia", member: "mia", uid: MY_UID, token: "token" };
/** IndexedDB and streams take one turn of the event loop for each step. */
const TURNS = 60;

interface HttpRequest extends Omit<RequestInit, "body"> {
  url: string;
  body: unknown;
}

/** Modules remember times and `navigator.locks` beyond a test. So each test runs later, and all share the locks. */
let startedAt = Date.UTC(2030, 0, 1);
const heldLocks = new Map<string, Promise<unknown>>();
const locks = {
  query: async () => ({ held: Array.from(heldLocks.keys(), (name) => ({ name })) }),
  request(name: string, act: () => Promise<unknown>) {
    const done = (heldLocks.get(name) ?? Promise.resolve()).then(act, act);
    heldLocks.set(name, done);
    return done;
  },
};

export class TestBrowser {
  /** Returns the program and version with which the bridge at a URL greets. */
  serverAt = (_url: string) => SERVER;
  readonly node = Object.assign(new TestNode(), { isMember: true });
  /** The requests that have reached the node. */
  readonly sent: ClientFrame[] = [];
  readonly sockets: FakeSocket[] = [];
  /** The outcome of new WebSockets. */
  network: "up" | "refusing" | "silent" = "up";
  /** The answers to `fetch`, by the address without its query and the web app's origin. All other requests fail. */
  readonly routes: Record<string, (request: HttpRequest) => Response | Promise<Response>> = {};
  readonly fetched: HttpRequest[] = [];
  readonly uploads: FakeUpload[] = [];
  /** The media queries that match. */
  media = ["(hover: hover)"];
  /** The elements of the document, by the selectors that find them. */
  readonly elements: Record<string, object> = {};
  readonly navigator: Record<string, unknown> = { locks, userAgent: "" };
  readonly location = Object.assign(new URL(HOME), { reload: vi.fn(), replace: vi.fn(), assign: vi.fn() });
  readonly document = Object.assign(new EventTarget(), {
    visibilityState: "visible",
    hidden: false,
    hasFocus: (): boolean => true,
    querySelector: (selector: string) => this.elements[selector] ?? null,
    querySelectorAll: (): object[] => [],
  });

  constructor() {
    startedAt += 100 * DAY_MS;
    vi.useFakeTimers({
      now: startedAt,
      toFake: ["Date", "performance", "setTimeout", "clearTimeout", "setInterval", "clearInterval"],
    });
    vi.spyOn(Math, "random").mockReturnValue(0);
    for (const [name, value] of Object.entries(this.globals())) vi.stubGlobal(name, value);
    onTestFinished(async () => {
      await this.pass();
      this.listBridges();
      setCurrentBridge(HOME);
      forgetSuspects();
      heldLocks.clear();
      vi.useRealTimers();
      vi.restoreAllMocks();
      vi.unstubAllGlobals();
    });
  }

  /** Starts the web app with these saved values. By default, mia is signed in. */
  async open(saved: Record<string, string | null> = {}): Promise<Chat> {
    for (const [key, value] of Object.entries({ ...SIGNED_IN, ...saved })) saveValue(key, value);
    // The runtime reads `navigator` when it is loaded.
    const chat = (await import("./runtime")).startChat();
    await this.pass();
    return chat;
  }

  /** Advances the clock, and lets all work finish that waits for no timer. */
  async pass(ms = 0): Promise<void> {
    if (ms > 0) await this.pass();
    await vi.advanceTimersByTimeAsync(ms);
    for (let turn = 0; turn < TURNS; turn++) await setImmediate();
  }

  /** Fires an event at the window. Returns false if a listener has prevented the default. */
  fire(type: string, fields: object = {}): boolean {
    const event = new Event(type, { cancelable: true });
    return dispatchEvent(Object.defineProperties(event, Object.getOwnPropertyDescriptors(fields)));
  }

  show(isVisible: boolean): void {
    Object.assign(this.document, { hidden: !isVisible, visibilityState: isVisible ? "visible" : "hidden" });
    this.document.dispatchEvent(new Event("visibilitychange"));
  }

  saved(key: string): string | null {
    return localStorage.getItem(`chat.${key}`);
  }

  saveInOtherTab(key: string, newValue: string | null): void {
    const oldValue = this.saved(key);
    saveValue(key, newValue);
    this.fire("storage", { key: `chat.${key}`, oldValue, newValue, storageArea: localStorage });
  }

  /** Tells the web app of other bridges. Their proofs pass; `transport/bridges.test.ts` checks real ones. */
  listBridges(...bridges: string[]): void {
    vi.spyOn(crypto.subtle, "importKey").mockResolvedValue({} as CryptoKey);
    vi.spyOn(crypto.subtle, "verify").mockResolvedValue(true);
    for (const bridge of ["", ...bridges])
      this.routes[`${bridge}/bridge`] = () => Response.json({ fitness: "fit" });
    this.elements["meta[name=bridges]"] = { getAttribute: () => ["a2V5", ...bridges].join(" ") };
    learnBridges(document);
  }

  get socket(): FakeSocket {
    return last(this.sockets);
  }

  get upload(): FakeUpload {
    return last(this.uploads);
  }

  /** Lets bob write his `n`th message at the node. */
  post(n: number, overrides: Partial<WireMessage> = {}): void {
    this.socket.receive(...this.node.store(wireMessage(n, overrides)));
  }

  /** Breaks the connection, and refuses new ones. */
  disconnect(): void {
    this.network = "refusing";
    this.socket.onclose?.();
  }

  /** Replaces the connection, if there is one, and waits for the new session. */
  async reconnect(): Promise<void> {
    this.disconnect();
    this.network = "up";
    await this.pass(6000);
  }

  /** Returns the tokens that the web app has revoked. */
  revokedTokens(): unknown[] {
    return this.fetched.flatMap(({ body }) =>
      Array.isArray(body) && body[1]?.type === "sign_out" ? body[0].token : [],
    );
  }

  private globals(): Record<string, unknown> {
    const window = Object.assign(new EventTarget(), { focus: vi.fn() });
    const { document, location, navigator } = this;
    return {
      window,
      document,
      location,
      navigator,
      addEventListener: window.addEventListener.bind(window),
      removeEventListener: window.removeEventListener.bind(window),
      dispatchEvent: window.dispatchEvent.bind(window),
      history: {
        replaceState: (_state: null, _title: string, to: string) =>
          (location.href = new URL(to, location).href),
      },
      matchMedia: (query: string) => ({ matches: this.media.includes(query) }),
      isSecureContext: true,
      localStorage: fakeStorage(),
      sessionStorage: fakeStorage(),
      indexedDB: new IDBFactory(),
      WebSocket: Object.assign(FakeSocket.bind(null, this), { OPEN: 1 }),
      XMLHttpRequest: FakeUpload.bind(null, this.uploads),
      fetch: async (address: string, init: RequestInit = {}) => {
        init.signal?.throwIfAborted();
        const request = {
          ...init,
          url: address.replace(HOME, ""),
          body: parseBody(String(init.body ?? null)),
        };
        this.fetched.push(request);
        const route = this.routes[request.url.replace(/\?.*/, "")];
        if (!route) throw new TypeError("the network has failed");
        return route(request);
      },
    };
  }
}

/** A notification's token is plain text. */
function parseBody(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return text;
  }
}

class FakeSocket {
  readyState = 0;
  isClosed = false;
  onopen?: () => void;
  onclose?: () => void;
  onerror?: () => void;
  onmessage?: (event: { data: unknown }) => void;

  constructor(
    private readonly browser: TestBrowser,
    readonly url: string,
  ) {
    browser.sockets.push(this);
    void setImmediate().then(() => {
      if (browser.network === "refusing") this.onclose?.();
      if (browser.network === "up") this.accept();
    });
  }

  /** Completes the handshake, and greets. */
  accept(): void {
    this.readyState = 1;
    this.onopen?.();
    this.receive({
      type: "connect",
      protocol: 1,
      server: this.browser.serverAt(this.url),
      node: "n1",
      time: Date.now() * 1000,
      limits: DEFAULT_LIMITS,
      secure: true,
    });
  }

  send(text: string): void {
    const request: ClientFrame = JSON.parse(text);
    // These two end at the bridge.
    if (request.type === "keep_alive" || request.type === "fitness") return;
    this.browser.sent.push(request);
    queueMicrotask(() => this.receive(...this.browser.node.handle(request)));
  }

  receive(...frames: ServerFrame[]): void {
    for (const frame of frames) this.onmessage?.({ data: JSON.stringify(frame) });
  }

  close(): void {
    this.isClosed = true;
  }
}

/** An `XMLHttpRequest` that waits until the test ends it. */
class FakeUpload {
  readonly upload: { onprogress?: (event: { loaded: number }) => void } = {};
  readonly headers: Record<string, string> = {};
  method = "";
  url = "";
  body: Blob | null = null;
  status = 0;
  responseType = "";
  response: unknown = null;
  isAborted = false;
  onloadend?: () => void;

  constructor(private readonly started: FakeUpload[]) {}

  open(method: string, url: string): void {
    Object.assign(this, { method, url });
  }

  setRequestHeader(name: string, value: string): void {
    this.headers[name] = value;
  }

  send(body: Blob | null): void {
    this.body = body;
    this.started.push(this);
  }

  abort(): void {
    this.isAborted = true;
    this.end(0);
  }

  end(status: number, body: object | null = null): void {
    this.status = status;
    this.response = this.responseType === "json" ? body : JSON.stringify(body);
    this.onloadend?.();
  }

  /** Accepts the file, and returns its link. */
  succeed(warning?: string): string {
    const { pathname, searchParams } = new URL(this.url);
    const name = pathname.split("/").at(-1);
    const file = `${this.started.indexOf(this)}`.padStart(32, "0");
    const link = `[${name}](${HOME}/files/${MY_UID}.${searchParams.get("nonce")}/${file}-${this.body?.size}/${name})`;
    this.end(201, { link, warning });
    return link;
  }
}

/** As in a browser, the items are the object's only own keys. */
function fakeStorage(): object {
  const items: Record<string, string> = Object.create({
    getItem: (key: string) => items[key] ?? null,
    setItem: (key: string, value: string) => (items[key] = `${value}`),
    removeItem: (key: string) => delete items[key],
  });
  return items;
}

function last<T>(items: T[]): T {
  const item = items.at(-1);
  if (item === undefined) throw new Error("the web app has made no such request");
  return item;
}
