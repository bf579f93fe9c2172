/** Adds notifications, a service worker and Web Push to a `TestBrowser`. */
import { vi } from "vitest";
import { serverUrl } from "../transport/address";
import { TestBrowser } from "./testBrowser";

export function addNotifications(browser: TestBrowser) {
  const shown: FakeNotification[] = [];
  class FakeNotification {
    static permission = "granted";
    /** Chrome on Android lets only a worker show notifications. */
    static needsWorker = false;
    static requestPermission = vi.fn(async () => (FakeNotification.permission = "granted" as string));
    isClosed = false;
    onclick?: () => void;

    constructor(
      readonly title: string,
      options?: NotificationOptions,
    ) {
      if (FakeNotification.needsWorker) throw new TypeError("illegal constructor");
      if (FakeNotification.permission === "granted") shown.push(Object.assign(this, options));
    }

    close(): void {
      this.isClosed = true;
    }
  }
  const worker = {
    scope: serverUrl("./"),
    active: {},
    pushManager: new FakePushManager(),
    showNotification: vi.fn(async () => undefined),
    getNotifications: vi.fn(async (): Promise<object[]> => []),
  };
  const serviceWorker = {
    getRegistration: vi.fn(async (): Promise<object | undefined> => worker),
    register: vi.fn(async (): Promise<object> => worker),
    onmessage: (_event: { data: object }) => undefined,
  };
  const cached = new Map<string, Response>();
  browser.navigator["serviceWorker"] = serviceWorker;
  vi.stubGlobal("Notification", FakeNotification);
  vi.stubGlobal("PushManager", FakePushManager);
  vi.stubGlobal("caches", {
    open: async () => ({ put: cached.set.bind(cached) }),
    match: async (address: string) => cached.get(address)?.clone(),
    delete: async () => cached.clear(),
  });
  return { shown, Notification: FakeNotification, worker, serviceWorker, pushManager: worker.pushManager };
}

class FakePushManager {
  subscription: { endpoint: string; options?: PushSubscriptionOptionsInit } | null = null;
  private count = 0;

  async getSubscription(): Promise<object | null> {
    const { subscription } = this;
    return (
      subscription && {
        ...subscription,
        toJSON: () => ({ endpoint: subscription.endpoint, keys: { p256dh: "public", auth: "secret" } }),
        unsubscribe: async () => (this.subscription = null),
      }
    );
  }

  subscribe(options: PushSubscriptionOptionsInit): Promise<object | null> {
    this.subscription ??= { endpoint: `https://push.example/${++this.count}`, options };
    return this.getSubscription();
  }
}
