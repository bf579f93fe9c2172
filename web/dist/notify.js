// The service worker. It keeps a copy of the page for starts without a network, shows pushed notifications, and opens
// their rooms. It stores no messages.

/** The build replaces this line: see `listFilesInWorker` in vite.config.ts. */
const BUILD = {"hash":"a88e3d99e3f5a318","script":"assets/index-DR89r-uy.js","assets":["assets/Dialogs-CGklaRdz.js","assets/EmojiPicker-Dgw_ulSa.js","assets/SearchPanel-Yv-Kftdi.js","assets/ShortcutsHelp-SIcRvhye.js","assets/Switcher-y3cDDH03.js","assets/codeHighlight-DiM1bv1-.js","assets/emoji-CGbrl0-N.js","assets/index-A7DHxi-U.css","assets/index-DR89r-uy.js","assets/qrCode-uTFMRd6U.js"]};

/** The page's address. A proxy may serve the chat below a path, beside other chats that share the browser's caches. */
const PAGE = new URL("./", location.href);
const CACHE_PREFIX = `chat ${PAGE.pathname} `;
const CACHE = CACHE_PREFIX + BUILD.hash;
const ASSETS = new Set(BUILD.assets.map((path) => new URL(path, PAGE).href));

/** A start waits this long for the bridge, and then uses the copy. */
const NETWORK_WAIT_MS = 3000;

addEventListener("install", (event) => event.waitUntil(saveCopy().then(() => skipWaiting())));

addEventListener("activate", (event) => event.waitUntil(deleteOlderCopies()));

addEventListener("fetch", (event) => {
  const { request } = event;
  if (request.method !== "GET") return;
  if (request.mode === "navigate" && isPage(request.url)) event.respondWith(loadPage(request));
  else if (ASSETS.has(request.url)) event.respondWith(loadAsset(request));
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
  if (!page.ok || !(await page.clone().text()).includes(BUILD.script))
    throw new Error("the server has answered with another page");
  try {
    const cache = await caches.open(CACHE);
    await cache.addAll([...ASSETS]);
    await cache.put(PAGE, page);
  } catch (error) {
    // Notifications work without a copy, so a full disk must not keep the worker from starting.
    if (error.name !== "QuotaExceededError") throw error;
  }
}

async function deleteOlderCopies() {
  for (const name of await caches.keys())
    if (name.startsWith(CACHE_PREFIX) && name !== CACHE) await caches.delete(name);
}

function isPage(address) {
  return [PAGE.pathname, `${PAGE.pathname}index.html`].includes(new URL(address).pathname);
}

/** Asks the network first, so that one reload shows the new page after an upgrade. */
async function loadPage(request) {
  const fetched = fetch(request);
  const tooLate = new Promise((resolve) => setTimeout(resolve, NETWORK_WAIT_MS));
  const answer = await Promise.race([fetched, tooLate]).catch(() => undefined);
  if (answer && answer.status < 500) return answer;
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
