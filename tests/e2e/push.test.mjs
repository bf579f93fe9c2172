// Tests how the web app reaches a user who is not looking: Web Push, the offer of it, ntfy and e-mail.

import assert from "node:assert/strict";
import { createRequire } from "node:module";
import { text } from "node:stream/consumers";

import { press, settings } from "./support/administration.mjs";
import { room_is_open, say } from "./support/browser.mjs";
import { account, in_settings } from "./support/page-checks.mjs";
import { root, until } from "./support/programs.mjs";
import { push_service } from "./support/push-service.mjs";
import { article } from "./support/stack.mjs";
import { DESKTOP, empty_team, room_link, TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";

const { SMTPServer } = createRequire(`${root}/web/package.json`)("smtp-server");

const WAITS = "idle=50,active=300,turn=500,settle=0,room=0,test=0";

/** Starts a chat with ann and bob in #ops, and signs ann in. The headless shell has no notifications. */
async function ann_and_bob(browser, on_end, { more_args = [], waits = WAITS, device = DESKTOP } = {}) {
  const service = await push_service();
  on_end(service.close);
  const node_args = ["--push-allow", "127.0.0.1", "--notify-waits", waits, ...more_args];
  const team = await empty_team(browser, on_end, { node_args, prepare: service.serve });
  (await team.member("ann", "ops")).close();
  const bob = await team.member("bob", "ops");
  const page = await team.sign_in("ann", { ...device, permissions: ["notifications"] }, `${team.url}#lobby`);
  return { ...team, service, bob, page, context: page.context() };
}

const is_pushing = (dialog) => dialog.getByText("Also while the web app is closed").waitFor();

const turn_on = (page) =>
  in_settings(page, async (dialog) => {
    await dialog.getByRole("checkbox", { name: "Notifications" }).click();
    await is_pushing(dialog);
  });

async function answers(page, command, answer) {
  await say(page, command);
  await page.getByTestId("note").getByText(answer).waitFor();
}

const set_visibility = (page, value) =>
  page.evaluate((value) => {
    Object.defineProperty(document, "visibilityState", { value, configurable: true });
    document.dispatchEvent(new Event("visibilitychange", { bubbles: true }));
  }, value);

/** Opens a tab that is not the chat, from which a test hands pushes to the worker and reads its notifications. */
async function worker_controls(context, url) {
  const tab = await context.newPage();
  await tab.goto(`${url}favicon.svg`);
  const devtools = await context.newCDPSession(tab);
  const found = new Promise((resolve) =>
    devtools.on("ServiceWorker.workerRegistrationUpdated", ({ registrations: [first] }) => first && resolve(first)),
  );
  await devtools.send("ServiceWorker.enable");
  const { registrationId } = await found;
  const deliver = (data) => devtools.send("ServiceWorker.deliverPushMessage", { origin: url, registrationId, data });
  const shown = () =>
    tab.evaluate(async () => {
      const worker = await navigator.serviceWorker.ready;
      // Chromium forgets a notification that is listed while it appears. The worker holds this lock until it has.
      const all = await navigator.locks.request("chat.notifications", () => worker.getNotifications());
      return all.map(({ title, body }) => `${title}: ${body}`).sort();
    });
  const shows = (expected) => expect.poll(shown).toEqual(expected);
  return { deliver, shows };
}

test("ann takes the offer and closes the page; a mention is pushed and shown, and its link opens the room", async ({ full_browser, on_end }) => {
  const { service, bob, page, context, url } = await ann_and_bob(full_browser, on_end);
  const offer = page.getByRole("region", { name: "Offer of notifications" });
  await expect(offer).toHaveCount(0);
  await bob.send("hello", { room: "@ann" });
  await offer.getByText("even when the app is closed").waitFor();
  await room_link(page, /bob/).click();
  await article(page, "hello").waitFor();
  await page.reload();
  await offer.getByText("even when the app is closed").waitFor();
  assert.equal(service.subscriptions.length, 0, "only a click subscribes");
  await offer.getByRole("button", { name: "Turn on notifications" }).click();
  await in_settings(page, is_pushing);
  await page.close();

  await bob.send("@ann the **disk** is full");
  const { payload, notification, claims } = await service.next();
  assert.equal(claims.sub, url);
  const worker = await worker_controls(context, url);
  await worker.deliver(payload);
  await worker.shows(["bob in ops: @ann the disk is full"]);
  await worker.deliver("{broken");
  await worker.shows(["New message: ", "bob in ops: @ann the disk is full"]);

  const opened = await context.newPage();
  await opened.goto(notification.navigate);
  await article(opened, "disk is full").waitFor();
  await worker.shows(["New message: "]);
  await in_settings(opened, is_pushing);
  assert.deepEqual([service.subscriptions.length, service.waiting()], [1, 0]);
});

test("the button of a pushed page acknowledges it without opening the app", async ({ full_browser, on_end }) => {
  const { service, bob, page, context, url } = await ann_and_bob(full_browser, on_end);
  await turn_on(page);
  await page.close();
  const { id } = await bob.send("@ann the shop is down");
  await bob.ask({ type: "urgent", id });
  let push = await service.next();
  while (!push.notification.requireInteraction) push = await service.next();
  const worker = await worker_controls(context, url);
  await worker.deliver(push.payload);
  await worker.shows(["Urgent: bob in ops: @ann the shop is down"]);

  // No driver can press a notification's button, so this sends the worker the event of that.
  const buttons = await context.serviceWorkers()[0].evaluate(async () => {
    const [notification] = await globalThis.registration.getNotifications();
    const click = new globalThis.NotificationEvent("notificationclick", { notification, action: notification.actions[0].action });
    click.waitUntil = () => undefined;
    globalThis.dispatchEvent(click);
    return notification.actions.map(({ title }) => title);
  });
  assert.deepEqual(buttons, ["Acknowledge", "30 min"]);
  const acknowledged_by = async () => (await bob.ask({ type: "urgent_messages" })).messages[0].acknowledged_by?.name;
  await expect.poll(acknowledged_by).toBe("ann");
  await worker.shows([]);
});

test("a test shows the service's answer; a revoked subscription is replaced, and signing out ends it", async ({ full_browser, on_end }) => {
  const { service, page, bob } = await ann_and_bob(full_browser, on_end);
  await turn_on(page);
  await answers(page, "/notify test", "Browser (127.0.0.1): sent (201 Created)");
  assert.equal((await service.next()).notification.title, "Test");
  await answers(page, "/notify text 1 none", "gets no text of messages");
  service.status = 403;
  await answers(page, "/notify test", "failed (403 Forbidden)");
  service.status = 410;
  await answers(page, "/notify test", "failed (410 Gone)");
  await answers(page, "/notify test", "There is nothing to test yet.");

  while (service.waiting() > 0) await service.next();
  service.status = 201;
  await page.reload();
  await in_settings(page, is_pushing);
  const ended = () => service.subscriptions.map(({ is_ended }) => is_ended);
  assert.deepEqual(ended(), [true, false]);
  // The new subscription gets no more text than the old one.
  await bob.send("ann, the password is 1234");
  assert.equal((await service.next()).notification.title, "New message");

  await answers(page, "/notify off 1", "Removed Browser");
  await until("the browser has unsubscribed", () => ended()[1]);
  await page.reload();
  await in_settings(page, async (dialog) => {
    await dialog.getByRole("button", { name: "Also while it is closed" }).click();
    await is_pushing(dialog);
  });

  // A new password ends all targets.
  await settings(page, "Account", "Change your password");
  await page.getByLabel("Current password").fill("tea at four");
  await page.getByLabel("New password").fill("coffee at nine");
  await page.keyboard.press("Enter");
  await until("the browser has subscribed again", () => ended().length === 4);
  await page.getByRole("dialog").getByRole("button", { name: "Close" }).first().click();
  await press(page, "General", "Close");
  await in_settings(page, is_pushing);

  // Securing the account ends them too.
  await say(page, "/signout all");
  await page.getByLabel("Current password").fill("coffee at nine");
  await page.getByLabel("New password").fill("cocoa at ten");
  await page.keyboard.press("Enter");
  await page.getByRole("list", { name: "What was revoked" }).getByText("notifications to a browser").waitFor();
  await page.keyboard.press("Escape");
  await expect(async () => {
    await say(page, "/devices");
    await page.getByText("your password:").waitFor();
    const targets = await page.getByText("notifications to a browser").count();
    await page.keyboard.press("Escape");
    assert.equal(targets, 1);
  }, "the node has a target again").toPass();

  await account(page, "Sign out");
  await page.getByText("This browser will get no more notifications").waitFor();
  await page.getByRole("dialog").getByRole("button", { name: "Sign out", exact: true }).click();
  await until("the browser has unsubscribed", () => ended().every(Boolean));
});

test("the web app and the worker replace a lost subscription, and say when they cannot", async ({ full_browser, on_end }) => {
  const { service, bob, page, context, url } = await ann_and_bob(full_browser, on_end);
  await turn_on(page);
  await answers(page, "/notify text 1 none", "gets no text of messages");
  const is_pushed = async (index) => {
    await bob.send("are you there?", { room: "@ann" });
    const { endpoint, notification } = await service.next();
    assert.deepEqual([endpoint, notification.title], [service.subscriptions[index].endpoint, "New message"]);
  };
  const lose_and_return = async (tab) => {
    await tab.evaluate(() => globalThis.push_service("unsubscribe"));
    await set_visibility(tab, "hidden");
    await set_visibility(tab, "visible");
  };
  await lose_and_return(page);
  await expect
    .poll(
      () =>
        page.evaluate((endpoint) => localStorage["chat.push"]?.includes(endpoint), service.subscriptions[1]?.endpoint),
      "the page has subscribed again",
    )
    .toBe(true);
  await in_settings(page, is_pushing);
  await is_pushed(1);

  const key = [...service.subscriptions[0].server_key];
  const changed = await page.evaluate(async (key) => {
    await globalThis.push_service("unsubscribe");
    return globalThis.push_service("subscribe", key);
  }, key);
  await page.close();
  await context.serviceWorkers()[0].evaluate(async (json) => {
    PushManager.prototype.getSubscription = async () => ({ toJSON: () => json });
    await new Promise((waitUntil) => dispatchEvent(Object.assign(new Event("pushsubscriptionchange"), { waitUntil })));
  }, changed);
  await is_pushed(2);

  const opened = await context.newPage();
  await opened.goto(url);
  await in_settings(opened, is_pushing);
  assert.equal(service.subscriptions.length, 3, "the page keeps the worker's subscription");
  await opened.evaluate(() => void (PushManager.prototype.subscribe = () => Promise.reject(new Error("No service."))));
  await lose_and_return(opened);
  const notice = opened.getByText("You get no notifications while the web app is closed. No service.");
  await notice.waitFor();
  await opened.getByRole("button", { name: "No, thanks" }).click();
  await notice.waitFor({ state: "detached" });
  await expect
    .poll(() => opened.evaluate(async () => !(await caches.has("chat.push"))), "the worker's copy of the token is gone")
    .toBe(true);
});

test("a phone is offered notifications at once, and its hidden page does not delay them", async ({ full_browser, on_end }) => {
  const waits = WAITS.replace("active=300", "active=600000");
  const { service, bob, page } = await ann_and_bob(full_browser, on_end, { waits, device: TOUCH_PHONE });
  await page.getByRole("button", { name: "Turn on notifications" }).click();
  await expect
    .poll(() => page.evaluate(() => localStorage["chat.push"]?.includes("endpoint")), "the node has the target")
    .toBe(true);
  await set_visibility(page, "hidden");
  await bob.send("are you there?", { room: "@ann" });
  assert.equal((await service.next()).notification.body, "are you there?");
  await set_visibility(page, "visible");
  await bob.send("welcome back", { room: "@ann" });
  await expect(page).toHaveTitle(/^\(2\)/);
});

test("the dialog adds an ntfy topic, and an e-mail address with its code", async ({ browser, on_end }) => {
  const mails = [];
  const onData = (stream, _session, done) => void text(stream).then((mail) => (mails.push(mail), done()));
  const smtp = new SMTPServer({ authOptional: true, disabledCommands: ["STARTTLS"], closeTimeout: 1, onData });
  await new Promise((resolve) => smtp.listen(0, "127.0.0.1", resolve));
  on_end(() => smtp.close());
  const more_args = ["--smtp", `smtp://127.0.0.1:${smtp.server.address().port}`, "--mail-from", "chat@example.org"];
  const { service, page } = await ann_and_bob(browser, on_end, { more_args });
  await say(page, "/notify");
  const dialog = page.getByRole("dialog", { name: "Notifications" });
  const fill = async (label, value) => {
    await dialog.getByRole("textbox", { name: label }).fill(value);
    await page.keyboard.press("Enter");
  };
  await dialog.getByText("Add an ntfy topic").click();
  await fill("Address of the topic", `${service.origin}/anns-phone`);
  await dialog.getByText("1. ntfy (127.0.0.1)").waitFor();
  await dialog.getByText("Add an e-mail address").click();
  await fill("E-mail address", "ann@example.org");
  const [code] = /\b\d{8}\b/.exec((await until("the mail arrives", () => mails[0])).split("\r\n\r\n").slice(1).join());
  await fill("Code from the mail", code);
  await dialog.getByText("Confirmed E-mail").waitFor();
  await dialog.getByRole("button", { name: "Send a test" }).click();
  await dialog.getByText("1. ntfy (127.0.0.1): sent (201 Created)").waitFor();
  assert.equal((await service.next()).url.pathname, "/anns-phone");
  await dialog.getByRole("button", { name: "Remove ntfy" }).click();
  await dialog.getByText("1. E-mail").waitFor();
});

test("an iPhone's tab explains the Home Screen and offers a code, but not again after an answer", async ({ browser, on_end }) => {
  const userAgent = "Mozilla/5.0 (iPhone; CPU iPhone OS 18_4 like Mac OS X) AppleWebKit/605.1.15 Mobile/15E148";
  const { bob, page } = await ann_and_bob(browser, on_end, { device: { ...TOUCH_PHONE, userAgent } });
  await page.getByRole("button", { name: "Show how" }).click();
  await bob.send("@ann look");
  await page.getByRole("dialog").getByText('"Add to Home Screen"').waitFor();
  await page.getByRole("button", { name: "a code" }).click();
  await page.getByRole("dialog", { name: "Sign in another device" }).waitFor();
  await page.reload();
  await room_is_open(page);
  await expect(page).toHaveTitle(/^\(1\)/);
  await expect(page.getByRole("region", { name: "Offer of notifications" })).toHaveCount(0);
});
