// The service worker. It keeps a copy of the web app for starts without a network, shows pushed notifications, opens
// their rooms, acknowledges or snoozes their pages, and replaces a subscription that the browser has lost. It stores no
// messages.

/** The build replaces this line: see `listFilesInWorker` in vite.config.ts. */
const BUILD = {"hash":"ea6a445002429f82","script":"assets/index-CoqiyHpR.js","assets":["assets/ArchivedBar-CM_26VNs.js","assets/AttachedFiles-DSG3919R.js","assets/ClosedLinks-B01R_oI-.js","assets/CodeField-DcJu7Qf2.js","assets/CodeForm-J6_yIARe.js","assets/Dialogs-CQcHOA8-.js","assets/EmojiPicker-BIM4hQJV.js","assets/FormattingBar-bjUO93T_.js","assets/ListPanels-Df-ascFu.js","assets/LongTextBar-UmdH0G_Q.js","assets/MessageCard-Zx8698NI.js","assets/Modal-B830_iAd.js","assets/NewPersonForm-BsbBeBoq.js","assets/NonMembersNotice-k_YWL2BE.js","assets/PageAgain-B6AcbuF2.js","assets/RestoredBar-CddcSPg_.js","assets/RestoredNote-Dc_noMXb.js","assets/SearchPanel-Bw0epe6I.js","assets/SetupSteps-Bli0DZPD.js","assets/ShortcutsHelp-DfBkw-8L.js","assets/Switcher-rzYSxZ-h.js","assets/Thumbnail-BdW9D0xu.js","assets/TopicPanel-MaFejhvs.js","assets/TrialGuide-jp75DOz_.js","assets/UncalledWords-Cm4w_EdU.js","assets/UnreadButtons-_IRMKh6L.js","assets/UnsentTexts-7L4-NSBn.js","assets/UploadNotes-Dfioxae9.js","assets/accountParts-EUpGoPGo.js","assets/codeHighlight-DwymI5sN.js","assets/commandHelp-CUvIM4JA.js","assets/emoji-BRuEIecO.js","assets/emojiNames-TjIfCTwi.js","assets/fileContents-B2T2_Vjs.js","assets/htmlToMarkdown-BxQ2_CTQ.js","assets/index-C6bAViMP.css","assets/index-CoqiyHpR.js","assets/qrCode-kf000d22.js","assets/rolldown-runtime-BLXQ4ufn.js","assets/switcherItems-C9zDmlxg.js","assets/useListChanges-B11E95GS.js"]};

/**
 * The web app's address. A proxy may serve the chat below a path, beside other chats that share the browser's caches.
 */
const WEB_URL = new URL("./", location.href);
const CACHE_PREFIX = `chat ${WEB_URL.pathname} `;
const CACHE = CACHE_PREFIX + BUILD.hash;
const ASSETS = new Set(BUILD.assets.map((path) => new URL(path, WEB_URL).href));

/** A start waits this long for the bridge, and then uses the copy. */
const NETWORK_WAIT_MS = 1000;

/** A bridge without a node marks its HTML with this header: it may not know the other bridges. */
const NO_NODE = "chat-no-node";

/** The web app has the same names: see `NAMESPACE` and `src/browser/pushCopy.ts`. */
const NAMESPACE = WEB_URL.pathname === "/" ? "chat." : `chat${WEB_URL.pathname}.`;
const PUSH_CACHE = `${NAMESPACE}push`;
const PUSH_COPY = new URL("push", WEB_URL).href;

/** A frozen tab may hold a lock for ever, so the worker goes on without it after this time. */
const LOCK_WAIT_MS = 3000;

/** The pauses before each try to replace a subscription. Firefox ends a worker 30 s after its event. */
const RENEW_PAUSES_MS = [0, 2000, 6000];
const RENEW_TIMEOUT_MS = 6000;

/** A bridge waits 12 s for a node, and a browser may first try a dead machine. */
const ACK_TIMEOUT_MS = 25_000;

/** A notification's buttons. Each posts the notification's token to the bridge's path that its `action` names. */
const ACKNOWLEDGE = { action: "ack", title: "Acknowledge" };
const SNOOZE = { action: "snooze", title: "30 min" };
const FAILURE_TITLES = { ack: "Not acknowledged", snooze: "Not snoozed" };

addEventListener("install", (event) => event.waitUntil(saveCopy().then(() => skipWaiting())));

// The tab of a first visit gets its further parts from the copy too.
addEventListener("activate", (event) => event.waitUntil(Promise.all([deleteOlderCopies(), clients.claim()])));

addEventListener("fetch", (event) => {
  const { request } = event;
  if (request.method !== "GET") return;
  if (ASSETS.has(request.url)) return event.respondWith(loadAsset(request));
  if (!isWebApp(request.url)) return;
  const fetched = fetch(request);
  event.waitUntil(fetched.then((answer) => renewCopy(answer.clone())).catch(() => undefined));
  event.respondWith(request.mode === "navigate" ? loadWebApp(request, fetched) : fetched);
});

// Safari ends a subscription after three pushes that show nothing, so the worker shows every push.
addEventListener("push", (event) => {
  const push = readPush(event.data);
  event.waitUntil(Promise.all([showPush(push), showBadge(push)]));
});

addEventListener("pushsubscriptionchange", (event) => event.waitUntil(keepSubscription()));

addEventListener("notificationclick", (event) => {
  event.notification.close();
  const { room = "", ack = "" } = event.notification.data ?? {};
  event.waitUntil(
    event.action in FAILURE_TITLES ? pressButton(event.action, room, ack) : openRoom(room, ack),
  );
});

/** Saves the whole web app or fails, in which case the browser keeps the previous worker and tries again later. */
async function saveCopy() {
  const response = await fetch(WEB_URL, { cache: "no-cache", redirect: "error" });
  // During an upgrade, a bridge of another version may answer. A proxy may answer with its own page.
  if (!(await isThisBuild(response))) throw new Error("the server has answered with another page");
  try {
    const cache = await caches.open(CACHE);
    await cache.addAll([...ASSETS]);
    await cache.put(WEB_URL, response);
  } catch (error) {
    // Notifications work without a copy, so a full disk must not keep the worker from starting.
    if (error.name !== "QuotaExceededError") throw error;
  }
}

/**
 * The HTML document and its security policy name the chat's other bridges, so the copy follows each answer that knows
 * them.
 */
async function renewCopy(response) {
  if (!response.headers.has(NO_NODE) && (await isThisBuild(response)) && (await findCopy(WEB_URL)))
    await (await caches.open(CACHE)).put(WEB_URL, response);
}

async function isThisBuild(response) {
  return response.ok && (await response.clone().text()).includes(BUILD.script);
}

async function deleteOlderCopies() {
  for (const name of await caches.keys())
    if (name.startsWith(CACHE_PREFIX) && name !== CACHE) await caches.delete(name);
}

function isWebApp(address) {
  const { origin, pathname } = new URL(address);
  return [WEB_URL.href, `${WEB_URL.href}index.html`].includes(origin + pathname);
}

/**
 * Asks the network first, so that one reload shows the new version after an upgrade. The web app's banner links to
 * `?server`, because a proxy's page may be its sign-in form.
 */
async function loadWebApp(request, fetched) {
  if (new URL(request.url).search === "?server") return fetched;
  const tooLate = new Promise((resolve) => setTimeout(resolve, NETWORK_WAIT_MS));
  const isBetter = await Promise.race([fetched.then(isBetterThanCopy), tooLate]).catch(() => false);
  return isBetter ? fetched : ((await findCopy(WEB_URL)) ?? fetched);
}

/** Accepts the web app in any version, a redirect, and a proxy's question for a password. */
async function isBetterThanCopy(answer) {
  if (answer.type === "opaqueredirect") return true;
  if (!answer.ok) return answer.status === 401 && answer.headers.has("www-authenticate");
  if (answer.headers.has(NO_NODE) && (await isThisBuild(answer))) return false;
  const html = await answer.clone().text();
  return html.includes('<div id="app">') && html.includes("<noscript>This page needs JavaScript");
}

async function loadAsset(request) {
  return (await findCopy(request)) ?? fetch(request);
}

function findCopy(request) {
  return caches.match(request, { cacheName: CACHE, ignoreVary: true }).catch(() => undefined);
}

/** Returns the fields of a declarative push. A payload that cannot be read becomes "New message". */
function readPush(payload) {
  let push;
  try {
    push = payload.json();
  } catch {
    push = undefined;
  }
  const notification = push?.notification;
  const text = (value) => (typeof value === "string" ? value : "");
  return {
    title: text(notification?.title) || "New message",
    body: text(notification?.body),
    tag: text(notification?.tag) || "chat",
    room: text(notification?.data?.room),
    ack: text(notification?.data?.ack) || (/[#&]ack=(.+)$/.exec(text(notification?.navigate))?.[1] ?? ""),
    isRepeated: notification?.renotify === true,
    silent: notification?.silent === true,
    requireInteraction: notification?.requireInteraction === true,
    count: Number.isSafeInteger(push?.app_badge) && push.app_badge >= 0 ? push.app_badge : undefined,
  };
}

/** Chromium forgets a notification if anybody lists the notifications while it appears, so all take turns. */
function showPush(push) {
  return inTurn("notifications", () => replaceNotification(push));
}

async function replaceNotification({
  title,
  body,
  tag,
  room,
  ack,
  isRepeated,
  requireInteraction,
  silent = false,
}) {
  // An open tab may have alerted for the same message already. Its notification is then replaced without a sound.
  const shown = await registration.getNotifications({ tag }).catch(() => []);
  const renotify =
    isRepeated || room === "" || !shown.some((other) => other.body === body && !other.data?.isPushed);
  const icon = new URL("icons/icon-192.png", WEB_URL).href;
  // Safari on macOS plays a sound only if `silent` is given.
  await registration.showNotification(title, {
    body,
    tag,
    renotify,
    ...(requireInteraction && { requireInteraction }),
    silent,
    icon,
    ...(ack && { actions: hasPages(ack) ? [ACKNOWLEDGE, SNOOZE] : [ACKNOWLEDGE] }),
    data: { room, isPushed: true, ...(ack && { ack }) },
  });
}

/** A token is `UID.DEVICE.SENT.PAGES.MAC`, and that of a test has no pages. */
function hasPages(token) {
  return Boolean(token.split(".")[3]);
}

/** After a failure, a new notification says so and has the buttons again. */
async function pressButton(action, room, ack) {
  let body = "The chat cannot be reached.";
  try {
    const signal = AbortSignal.timeout(ACK_TIMEOUT_MS);
    const answer = await fetch(new URL(action, WEB_URL), {
      method: "POST",
      body: ack,
      redirect: "error",
      signal,
    });
    // A proxy may answer with its own page, even with status 200.
    const isOfBridge = answer.headers.get("content-type")?.startsWith("text/plain");
    if (isOfBridge && answer.ok) return;
    body = isOfBridge ? await answer.text() : `The server has answered with status ${answer.status}.`;
    if (action === "snooze" && [404, 405].includes(answer.status))
      body = "The server is too old for this: it needs an upgrade.";
  } catch {
    // The notification has the reason.
  }
  await showPush({
    title: FAILURE_TITLES[action],
    body,
    tag: "ack failed",
    room,
    ack,
    isRepeated: true,
    requireInteraction: true,
  });
}

/** If the node could not count, the icon gets a badge without a number. A test has no room, and is nothing unread. */
async function showBadge({ count, room }) {
  if (count === undefined && room === "") return;
  await navigator.setAppBadge?.(...(count === undefined ? [] : [count])).catch(() => undefined);
}

/** Gives the node a new subscription. If that fails, a last notification asks the user to open the web app. */
async function keepSubscription() {
  for (const pause of RENEW_PAUSES_MS) {
    await new Promise((resolve) => setTimeout(resolve, pause));
    try {
      return await inTurn("push", renewSubscription);
    } catch {
      // The network may have just come back, or the bridge may be restarting.
    }
  }
  const body = "Open the chat to turn them on again.";
  await showPush({ title: "Notifications have stopped", body, tag: "stopped", room: "" });
}

async function renewSubscription() {
  const copy = await (await caches.match(PUSH_COPY, { cacheName: PUSH_CACHE }))?.json();
  if (!copy) return;
  const { pushManager } = registration;
  const subscription =
    (await pushManager.getSubscription()) ??
    (await pushManager.subscribe({ userVisibleOnly: true, applicationServerKey: copy.key }));
  const { endpoint, keys } = subscription.toJSON();
  if (endpoint === copy.endpoint) return;
  const { token, key, text } = copy;
  const [, , added] = await send([
    { type: "user_join", token, brief: true },
    { type: "notify_target", id: copy.id, on: false },
    { type: "notify_target", kind: "web", url: endpoint, ...keys, key, page: WEB_URL.href, text },
    { type: "quit" },
  ]);
  if (typeof added?.target !== "string") throw new Error("the node has not taken the subscription");
  const renewed = JSON.stringify({ ...copy, id: added.target, endpoint });
  await (await caches.open(PUSH_CACHE)).put(PUSH_COPY, new Response(renewed));
  for (const tab of await openTabs()) tab.postMessage({ isPushRenewed: true });
}

/** Sends frames to the bridge, and returns their answers. */
async function send(frames) {
  const answer = await fetch(new URL("send", WEB_URL), {
    method: "POST",
    headers: { "Content-Type": "application/json" },
    body: JSON.stringify(frames),
    signal: AbortSignal.timeout(RENEW_TIMEOUT_MS),
  });
  return (await answer.json()).frames;
}

/** Runs `act` under a lock that the tabs take too. */
async function inTurn(lock, act) {
  let result;
  try {
    const signal = AbortSignal.timeout(LOCK_WAIT_MS);
    await navigator.locks.request(NAMESPACE + lock, { signal }, () => (result = act()));
  } catch {
    // Either `act` has failed, which `result` passes on, or the worker has not got the lock.
  }
  return result ?? act();
}

async function openTabs() {
  const windows = await clients.matchAll({ type: "window", includeUncontrolled: true });
  return windows.filter(({ url }) => isWebApp(url));
}

/** Brings an open tab to the front and sends it the notification's room and token, or opens a new tab if there is none. */
async function openRoom(room, ack) {
  const [tab] = await openTabs();
  const hash = [encodeURIComponent(room), ack && `ack=${ack}`].filter(Boolean).join("&");
  if (!tab) return clients.openWindow(hash ? `./#${hash}` : "./");
  if (hash) tab.postMessage({ ...(room && { room }), ...(ack && { ack }) });
  return tab.focus();
}
