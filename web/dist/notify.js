// The service worker. It keeps a copy of the page for starts without a network, shows pushed notifications, and opens
// their rooms. It stores no messages.

/** The build replaces this line: see `listFilesInWorker` in vite.config.ts. */
const BUILD = {"hash":"cc9dfe5e165b4009","script":"assets/index-BbAPvWtU.js","assets":["assets/Dialogs-CsWgYs6E.js","assets/EmojiPicker-BDjMX4Js.js","assets/SearchPanel-07S1of6m.js","assets/ShortcutsHelp-CdrZF0_J.js","assets/Switcher-DbldADqW.js","assets/codeHighlight-DiM1bv1-.js","assets/emoji-4TOoCWDj.js","assets/index-BbAPvWtU.js","assets/index-Cp0yM8en.css","assets/qrCode-uTFMRd6U.js"]};

/** The page's address. A proxy may serve the chat below a path, beside other chats that share the browser's caches. */
const PAGE = new URL("./", location.href);
const CACHE_PREFIX = `chat ${PAGE.pathname} `;
const CACHE = CACHE_PREFIX + BUILD.hash;
const ASSETS = new Set(BUILD.assets.map((path) => new URL(path, PAGE).href));

/** A start waits this long for the bridge, and then uses the copy. */
const NETWORK_WAIT_MS = 1000;

/** A bridge without a node marks its page with this header: it may not know the other bridges. */
const NO_NODE = "chat-no-node";

addEventListener("install", (event) => event.waitUntil(saveCopy().then(() => skipWaiting())));

// The page of a first visit gets its further parts from the copy too.
addEventListener("activate", (event) => event.waitUntil(Promise.all([deleteOlderCopies(), clients.claim()])));

addEventListener("fetch", (event) => {
  const { request } = event;
  if (request.method !== "GET") return;
  if (ASSETS.has(request.url)) return event.respondWith(loadAsset(request));
  if (!isPage(request.url)) return;
  const fetched = fetch(request);
  event.waitUntil(fetched.then((answer) => renewCopy(answer.clone())).catch(() => undefined));
  event.respondWith(request.mode === "navigate" ? loadPage(fetched) : fetched);
});

// Safari ends a subscription after three pushes that show nothing, so the worker shows every push.
addEventListener("push", (event) => event.waitUntil(showPush(readPush(event.data))));

addEventListener("notificationclick", (event) => {
  event.notification.close();
  event.waitUntil(openRoom(event.notification.data?.room));
});

/** Saves the whole page or fails, in which case the browser keeps the previous worker and tries again later. */
async function saveCopy() {
  const page = await fetch(PAGE, { cache: "no-cache", redirect: "error" });
  // During an upgrade, a bridge of another version may answer. A proxy may answer with its own page.
  if (!(await isThisBuild(page))) throw new Error("the server has answered with another page");
  try {
    const cache = await caches.open(CACHE);
    await cache.addAll([...ASSETS]);
    await cache.put(PAGE, page);
  } catch (error) {
    // Notifications work without a copy, so a full disk must not keep the worker from starting.
    if (error.name !== "QuotaExceededError") throw error;
  }
}

/** The page and its security policy name the chat's other bridges, so the copy follows each answer that knows them. */
async function renewCopy(page) {
  if (!page.headers.has(NO_NODE) && (await isThisBuild(page)) && (await findCopy(PAGE)))
    await (await caches.open(CACHE)).put(PAGE, page);
}

async function isThisBuild(page) {
  return page.ok && (await page.clone().text()).includes(BUILD.script);
}

async function deleteOlderCopies() {
  for (const name of await caches.keys())
    if (name.startsWith(CACHE_PREFIX) && name !== CACHE) await caches.delete(name);
}

function isPage(address) {
  const { origin, pathname } = new URL(address);
  return [PAGE.href, `${PAGE.href}index.html`].includes(origin + pathname);
}

/** Asks the network first, so that one reload shows the new page after an upgrade. */
async function loadPage(fetched) {
  const tooLate = new Promise((resolve) => setTimeout(resolve, NETWORK_WAIT_MS));
  const answer = await Promise.race([fetched, tooLate]).catch(() => undefined);
  const knowsLess = answer?.headers.has(NO_NODE) && (await isThisBuild(answer));
  if (answer && answer.status < 500 && !knowsLess) return answer;
  return (await findCopy(PAGE)) ?? fetched;
}

async function loadAsset(request) {
  return (await findCopy(request)) ?? fetch(request);
}

function findCopy(request) {
  return caches.match(request, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);
}

/** Returns the fields of a declarative push. A payload that cannot be read becomes "New message". */
function readPush(payload) {
  let notification;
  try {
    notification = payload.json().notification;
  } catch {
    notification = undefined;
  }
  const text = (value) => (typeof value === "string" ? value : "");
  return {
    title: text(notification?.title) || "New message",
    body: text(notification?.body),
    tag: text(notification?.tag) || "chat",
    room: text(notification?.data?.room),
  };
}

async function showPush({ title, body, tag, room }) {
  // An open page may have alerted for the same message already. Its notification is then replaced without a sound.
  const shown = await registration.getNotifications({ tag }).catch(() => []);
  const renotify = room === "" || !shown.some((other) => other.body === body && !other.data?.isPushed);
  const icon = new URL("icons/icon-192.png", PAGE).href;
  // Safari on macOS plays a sound only if `silent` is given.
  await registration.showNotification(title, {
    body,
    tag,
    renotify,
    silent: false,
    icon,
    data: { room, isPushed: true },
  });
}

/** Brings an open page to the front and sends it the notification's room, or opens a new page if there is none. */
async function openRoom(room) {
  const windows = await clients.matchAll({ type: "window", includeUncontrolled: true });
  const page = windows.find(({ url }) => isPage(url));
  if (!page) return clients.openWindow(room ? `./#${encodeURIComponent(room)}` : "./");
  if (room) page.postMessage({ room });
  return page.focus();
}
