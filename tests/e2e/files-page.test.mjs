// Tests attaching and showing files in the web app, with two real nodes and a bridge at each.

import assert from "node:assert/strict";
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";

import { assert_accessible } from "./support/axe.mjs";
import { join_as, join_in, room_is_open, say_and_wait } from "./support/browser.mjs";
import { enter, is, room_menu, sign_out, WHILE_TOASTS_LAST } from "./support/page-checks.mjs";
import { start, until, workspace } from "./support/programs.mjs";
import { choose, CLIP, drop, LATITUDE, paste, photo, png } from "./support/sample-files.mjs";
import { article, composer } from "./support/stack.mjs";
import { TOUCH_PHONE } from "./support/team.mjs";
import { expect, test } from "./support/test.mjs";
import { tap } from "./support/touch.mjs";

const MIB = 1 << 20;
const DAY_MS = 86_400_000;
const UPLOADS = /\/files\/[^/]+\?room=/;

const running = [];
let space, first, second;

/** Starts a node and a bridge, and returns the node's peer address and the web app's URL. */
async function serve(name, node_args, path = "") {
  const own = ["--listen", "127.0.0.1:0", "--secret-file", space.secret];
  const args = ["--name", name, "--peer", "127.0.0.1:0", "--rate", "0", "--data", `${space.folder}/${name}`];
  const node = await start("chat-node", [...own, ...args, ...node_args], space);
  running.push(node);
  const { listen, peer } = node.ready.nodes[0];
  const web = await start("chat-web", [...own, "--node", listen, ...(path ? ["--base-path", `/${path}`] : [])], space);
  running.push(web);
  return { peer, url: `http://${web.ready.web}/${path}` };
}

test.beforeAll(async () => {
  space = workspace();
  first = await serve("n1", ["--keep-free", "0"], "chat/");
  second = await serve("n2", ["--keep-free", "0", "--join", first.peer]);
});

test.afterAll(async () => {
  await Promise.all(running.map((program) => program.kill()));
  space.close();
});

/** Signs a user in, in a room of that name. */
const user = (browser, name, options) => join_as(browser, `${first.url}#${name}`, name, options);
const tray = (scope) => scope.getByRole("list", { name: "Attached files" });
const sent = (page, text = "") => article(page, text).and(page.locator("[data-status=sent]"));
const preview = (scope, name) => scope.getByRole("link", { name: `Image ${name}`, exact: true });
const is_loaded = (image) =>
  expect
    .poll(() => image.evaluate((it) => it.currentSrc.startsWith("http") && it.naturalWidth > 0), "the image is loaded")
    .toBe(true);

/** Sends files with a text, and returns the message. */
async function send(page, text, files) {
  await choose(page, files);
  await composer(page).fill(text);
  await composer(page).press("Enter");
  await sent(page, text).waitFor();
  return sent(page, text);
}

async function download(page, name) {
  const arrived = page.waitForEvent("download");
  await page.getByRole("link", { name: `Download ${name}` }).click();
  const file = await arrived;
  return { name: file.suggestedFilename(), bytes: readFileSync(await file.path()) };
}

/** Holds back the page's requests that match, until the returned function is called. */
async function hold(page, pattern) {
  const { promise: allowed, resolve: release } = Promise.withResolvers();
  await page.route(pattern, (route) => allowed.then(() => route.continue()).catch(() => {}));
  return release;
}

async function act_on(message, action) {
  await message.hover({ position: { x: 5, y: 5 } });
  await message.getByRole("button", { name: action }).click();
}

test("a pasted screenshot appears at another node without a jump of the list, and opens in the viewer", async ({ browser }) => {
  const [ann, bob] = await Promise.all([user(browser, "ann"), join_as(browser, `${second.url}#ann`, "bob")]);
  const release = await hold(bob, /\?preview$/);
  await paste(ann, png(1280, 720));
  await tray(ann).getByText("image.png").waitFor();
  await ann.keyboard.press("Enter");
  await sent(ann).waitFor();
  await say_and_wait(ann, "below it");
  await article(bob, "below it").waitFor();
  const places = async () => [await preview(bob, "image.png").boundingBox(), await article(bob, "below it").boundingBox()];
  const reserved = await places();
  release();
  await is_loaded(preview(bob, "image.png").locator("img"));
  assert.deepEqual(await places(), reserved);
  await expect(bob.getByRole("log")).not.toHaveText(/files\//, { useInnerText: true });
  await is_loaded(preview(ann, "image.png").locator("img"));

  await preview(bob, "image.png").press("Enter");
  const original = bob.getByRole("dialog").getByRole("img", { name: "image.png" });
  await is_loaded(original);
  await expect(original).toHaveJSProperty("naturalWidth", 1280);
  await original.click();
  await expect.poll(async () => (await original.boundingBox()).width).toBe(1280);
  await bob.keyboard.press("Escape");
  await preview(bob, "image.png").and(bob.locator(":focus")).waitFor();

  await send(ann, "notes", { "bob.txt": "a", "@bob.txt": "b" });
  await article(bob, "@bob.txt").waitFor();
  await expect(bob.locator("article.to-me"), "a file's name mentions nobody").toHaveCount(0);

  await paste(ann, png(40, 20), "cells of a table");
  await expect(composer(ann)).toHaveValue("cells of a table");
  await expect(tray(ann)).toHaveCount(0);
  // A copied image is attached although the clipboard has its address too.
  await composer(ann).fill("");
  await paste(ann, png(8, 8), "https://example.org/images?id=7");
  await tray(ann).getByText("image.png").waitFor();
  await expect(composer(ann)).toHaveValue("");
});

test("files with odd names and a long text come back whole, are listed, and are found by a search", async ({ browser }) => {
  const cat = await user(browser, "cat");
  const pdf = Buffer.from("%PDF-1.7\nnot much");
  const log = Array.from({ length: 500 }, (_, at) => `\x1b[32mstep\x1b[0m ${at}`).join("\n");
  const message = await send(cat, "papers", { "Größe (2) [final].pdf": pdf, "empty.txt": "", "build.log": log });
  assert.deepEqual(await download(cat, "Größe (2) [final].pdf"), { name: "Größe (2) [final].pdf", bytes: pdf });
  assert.equal((await download(cat, "empty.txt")).bytes.length, 0);
  await message.getByText("step 5").waitFor();
  await expect(message.locator("pre")).toHaveJSProperty("innerText", "step 0\nstep 1\nstep 2\nstep 3\nstep 4\nstep 5");

  const text = "/var/log: a line of the log\n".repeat(200);
  await composer(cat).fill(text);
  await cat.getByRole("button", { name: "Send as a file" }).click();
  await sent(cat, "paste.txt").getByText("a line of the log").waitFor();
  await expect(composer(cat)).toHaveValue("");
  assert.equal((await download(cat, "paste.txt")).bytes.toString(), text);

  await room_menu(cat, "Files");
  const list = cat.getByRole("complementary", { name: "Files" });
  await list.getByText("build.log").waitFor();
  await send(cat, "one more", { "later.png": png(30, 30) });
  await list.getByRole("link", { name: /^later.png/ }).click();
  await cat.getByRole("dialog").getByRole("button", { name: "Close" }).click();

  await cat.getByRole("button", { name: "Search messages" }).click();
  await cat.getByRole("textbox", { name: "Words to find" }).fill("größe");
  await expect(async () => {
    await cat.keyboard.press("Enter");
    await cat
      .getByRole("group", { name: "Results" })
      .getByText("(2) -final-.pdf empty.txt build.log")
      .waitFor({ timeout: 2000 });
  }, "the index has the name").toPass();
});

test("photos of all eight orientations stand upright, and their downloads have no location", async ({ browser }) => {
  const dan = await user(browser, "dan");
  const photos = {};
  for (let orientation = 1; orientation <= 8; orientation++) photos[`${orientation}.jpg`] = await photo(dan, orientation);
  await send(dan, "holiday", photos);
  const red_quarters = (image) =>
    image.evaluate((image) => {
      const context = new OffscreenCanvas(120, 80).getContext("2d");
      context.drawImage(image, 0, 0);
      const is_red = ([x, y]) => context.getImageData(x, y, 1, 1).data[0] > 128;
      return [image.naturalWidth, image.naturalHeight, ...[[30, 20], [90, 20], [30, 60], [90, 60]].map(is_red)];
    });
  await preview(dan, "1.jpg").click();
  for (const [name, bytes] of Object.entries(photos)) {
    const original = dan.getByRole("dialog").getByRole("img", { name });
    for (const image of [dan.locator(`a[aria-label="Image ${name}"] img`), original]) {
      await is_loaded(image);
      await expect.poll(() => red_quarters(image), name).toEqual([120, 80, true, false, false, false]);
    }
    const stored = await (await dan.request.get(await original.getAttribute("src"))).body();
    assert.deepEqual([bytes.includes(LATITUDE), stored.includes(LATITUDE)], [true, false], name);
    await dan.keyboard.press("ArrowRight");
  }
});

test("the web app says that scripts and broken images become plain files, and that a message takes only ten", async ({ browser }) => {
  const eve = await user(browser, "eve");
  const script = "<script>document.title = 'ran'</script>";
  const broken = {
    "cut.jpg": (await photo(eve, 1)).subarray(0, -200),
    "huge.png": png(8, 8, [60_000, 60_000]),
    "drawing.png": `<svg xmlns="http://www.w3.org/2000/svg">${script}</svg>`,
  };
  await choose(eve, broken);
  for (const name of Object.keys(broken)) await eve.getByText(`${name} is damaged, too large to show, or not an image`).waitFor();
  const message = await send(eve, "odd ones", { "page.html": script, "fake.mp4": "no video" });
  await message.locator("pre", { hasText: script }).waitFor();
  await message.getByText("This cannot be played here").waitFor();
  await expect(message.getByText("damaged, too large to show, or not an image")).toHaveCount(3);
  await expect(message.locator("img, script")).toHaveCount(0);

  await choose(eve, Object.fromEntries(Array.from({ length: 11 }, (_, at) => [`part${at}.bin`, `${at}`])));
  await eve.getByRole("alert").getByText("A message has 10 files at most. Not attached: part10.bin").waitFor();
  await composer(eve).press("Enter");
  await sent(eve, "part9.bin").waitFor();
});

test("a video in a direct conversation waits, plays and seeks, also in its own tab", async ({ browser }) => {
  const fay = await user(browser, "fay");
  const gus = await user(browser, "gus");
  await gus.goto(`${first.url}#@fay`);
  await gus.getByRole("heading", { name: "fay", level: 1 }).waitFor();
  const message = await send(gus, "watch", { "clip.webm": CLIP });
  const plays_to_the_end = async (video) => {
    await expect(video).toHaveJSProperty("duration", 4);
    await video.evaluate((it) => Object.assign(it, { muted: true, currentTime: 3.8 }).play());
    await expect(video).toHaveJSProperty("ended", true);
  };
  await fay.goto(`${first.url}#@gus`);
  const video = fay.locator("video");
  await expect.poll(() => video.evaluate((it) => it.readyState > 0), "the video is known").toBe(true);
  await expect(video).toHaveJSProperty("paused", true);
  await plays_to_the_end(video);
  await act_on(message, "React with thumbs up");
  await article(fay, "👍").waitFor();
  await expect(video, "a reaction leaves the player as it is").toHaveJSProperty("currentTime", 4);

  const opened = fay.context().waitForEvent("page");
  await fay.getByRole("link", { name: "clip.webm", exact: true }).click();
  await plays_to_the_end((await opened).locator("video"));

  await sign_out(fay);
  await expect.poll(async () => (await fay.context().cookies()).length, "the cookie is gone").toBe(0);
});

test("a file that is too large for the node offers no retry", async ({ browser }) => {
  const ida = await user(browser, "ida.large");
  const json = { type: "error", code: "line_too_long", message: "the file is too large: the limit is 50 MB" };
  await ida.route(UPLOADS, (route) => route.fulfill({ status: 413, json }));
  await choose(ida, { "dump.bin": "large" });
  await ida.getByRole("alert").getByText("dump.bin: The file is too large").waitFor();
  await expect(ida.getByRole("button", { name: "Retry dump.bin" })).toBeHidden();
});

test("an upload can be retried after it was cut off, Enter waits for it, and cancelling it leaves nothing", async ({ browser }) => {
  const hal = await user(browser, "hal");
  await hal.route(UPLOADS, (route) => route.abort("connectionreset"));
  await composer(hal).fill("the report");
  await choose(hal, { "report.txt": "all is well" });
  await hal.getByRole("alert").getByText("report.txt: The upload was interrupted. Try again.").waitFor();
  await hal.unroute(UPLOADS);
  const release = await hold(hal, UPLOADS);
  await hal.getByRole("button", { name: "Retry report.txt" }).click();
  await hal.keyboard.press("Enter");
  const waiting = hal.getByText("The message is sent as soon as its files are uploaded.");
  await waiting.waitFor();
  // A further file holds the message back.
  await choose(hal, { "wrong.txt": "oops" });
  await waiting.waitFor({ state: "detached" });
  await hal.getByRole("progressbar", { name: "Upload of wrong.txt" }).waitFor();
  await hal.getByRole("button", { name: "Cancel wrong.txt" }).click();
  await hal.keyboard.press("Enter");
  await waiting.waitFor();
  await expect(article(hal, "the report")).toHaveCount(0);
  await enter(hal, "elsewhere");
  await hal.getByTitle("Unsent draft").waitFor();
  release();
  await hal.getByTitle("Unsent draft").waitFor({ state: "detached" });
  await enter(hal, "hal");
  await sent(hal, "the report").getByText("all is well").waitFor();
  await expect(hal.getByText("wrong.txt")).toHaveCount(0, WHILE_TOASTS_LAST);

  // A route would keep the browser from slowing the upload down.
  await hal.unrouteAll();
  const session = await hal.context().newCDPSession(hal);
  await session.send("Network.enable");
  const slow = { offline: false, latency: 0, downloadThroughput: -1, uploadThroughput: 30_000 };
  await session.send("Network.emulateNetworkConditions", slow);
  await choose(hal, { "slow.bin": Buffer.alloc(MIB + 1) });
  await tray(hal).getByText(/^[1-9]\d?% of 1 MiB$/).waitFor();
  const begun = () => readdirSync(`${space.folder}/n1/files/tmp`).length;
  await until("the node has the first part", begun);
  await hal.getByRole("button", { name: "Cancel slow.bin" }).click();
  await until("the node has dropped it", () => begun() === 0);
});

test("a large file, a used-up quota and a full disk are refused in words, and the text stays", async ({ browser }) => {
  const [strict, full] = await Promise.all([
    serve("strict", ["--keep-free", "0", "--file-max", "2MiB", "--files-per-day", "20KiB"]),
    serve("full", ["--keep-free", "1000TiB"]),
  ]);
  const at_strict = await join_as(browser, strict.url, "greedy");
  const at_full = await join_as(browser, full.url, "late");
  for (const [page, size, words] of [
    [at_strict, 2 * MIB + 1, "the limit is 2 MiB"],
    [at_strict, 30_000, "may upload 20 KiB a day"],
    [at_full, 10, "disk is too full for this file"],
  ]) {
    const bodies = [];
    page.on("request", (request) => request.method() === "PUT" && !request.url().includes("check=") && bodies.push(request));
    const text = `my words about ${size} bytes`;
    await composer(page).fill(text);
    await choose(page, { "data.bin": Buffer.alloc(size) });
    await composer(page).press("Enter");
    await page.getByRole("alert").getByText(words).waitFor();
    await expect(composer(page)).toHaveValue(text);
    if (size > MIB) assert.equal(bodies.length, 0, "the web app asks before it sends a large file");
    await page.getByRole("button", { name: "Remove data.bin" }).click();
    await composer(page).press("Enter");
    await sent(page, text).waitFor();
  }
});

test("an edit keeps the files, and can remove one; a drop goes to the room or its thread", async ({ browser }) => {
  const jon = await user(browser, "jon");
  await send(jon, "two plans", { "a.png": png(60, 60), "b.png": png(70, 60) });
  await composer(jon).press("ArrowUp");
  await tray(jon).getByText("a.png").waitFor();
  await expect(composer(jon)).toHaveValue("two plans");
  await jon.getByRole("button", { name: "Remove b.png" }).click();
  await composer(jon).fill("one plan");
  await composer(jon).press("Enter");
  await preview(sent(jon, "one plan"), "a.png").waitFor();
  await expect(preview(jon, "b.png")).toHaveCount(0);

  const notes = `${space.folder}/notes.txt`;
  const folder = `${space.folder}/folder`;
  writeFileSync(notes, "in the thread");
  mkdirSync(folder);
  await act_on(sent(jon, "one plan"), "Reply in thread");
  const thread = jon.getByRole("complementary", { name: "Thread" });
  await drop(jon.getByRole("log"), [folder]);
  await jon.getByRole("main").getByRole("alert").getByText("Is it a folder").waitFor();
  await drop(thread.getByRole("group"), [notes]);
  await tray(thread).getByText("notes.txt").waitFor();
  await thread.getByRole("button", { name: "Send reply" }).click();
  await sent(thread, "in the thread").waitFor();
  await thread.getByText("1 reply").waitFor();
});

test("a message that has waited in the outbox for a week uploads its file again, after a reload too", async ({ browser }) => {
  const context = await browser.newContext();
  let loses_messages = true;
  await context.routeWebSocket(/\/ws\b/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((frame) => (loses_messages && frame.includes('"type":"send"')) || server.send(frame));
  });
  const kim = await join_in(context, `${first.url}#kim`, "kim");
  await is(kim, "online");
  await choose(kim, { "minutes.txt": "what we said" });
  await composer(kim).press("Enter");
  await article(kim, "minutes.txt").waitFor();
  await expect
    .poll(
      () =>
        kim.evaluate(async () => {
          const result = (request) => new Promise((resolve) => (request.onsuccess = () => resolve(request.result)));
          const database = await result(indexedDB.open("chat/chat/.files"));
          return result(database.transaction("unsent").objectStore("unsent").count());
        }),
      "the file is saved",
    )
    .toBeGreaterThan(0);
  await kim.close();
  loses_messages = false;
  const later = await context.newPage();
  await later.clock.setSystemTime(Date.now() + 8 * DAY_MS);
  const release = await hold(later, UPLOADS);
  const upload = later.waitForRequest(UPLOADS);
  await later.goto(first.url);
  await Promise.all([upload, room_is_open(later)]);
  await expect(article(later, "minutes.txt")).toHaveAttribute("data-status", "pending");
  release();
  await sent(later, "minutes.txt").getByText("what we said").waitFor();
});

test("on a phone, files fit the screen and meet the accessibility rules, in light and dark", async ({ browser }) => {
  const lea = await user(browser, "lea", TOUCH_PHONE);
  await choose(lea, { "wide.png": png(2000, 400), "tall.png": png(300, 900), "a.txt": "one\ntwo", "clip.webm": CLIP });
  await tap(lea.getByRole("button", { name: "Send" }));
  await sent(lea).getByText("two").waitFor();
  await choose(lea, { "no.png": "no image" });
  await lea.getByText("It is sent as a plain file").waitFor();
  await assert_accessible(lea, "files in a room");
  const { x, width } = await lea.locator("video").boundingBox();
  assert.ok(x + width <= TOUCH_PHONE.viewport.width);
  await tap(preview(lea, "wide.png"));
  await tap(lea.getByRole("button", { name: "Next image" }));
  await is_loaded(lea.getByRole("dialog").getByRole("img", { name: "tall.png" }));
  await assert_accessible(lea, "the image viewer");
  await tap(lea.getByRole("dialog").getByRole("button", { name: "Close" }));
  await room_menu(lea, "Files");
  await lea.getByRole("complementary", { name: "Files" }).getByText("clip.webm").waitFor();
  await assert_accessible(lea, "the list of files");
});

test("a private file is forwarded as a copy, and its bare link gets a warning", async ({ browser }) => {
  const vera = await user(browser, "vera");
  const walt = await join_as(browser, `${first.url}#vera`, "walt");
  const say = async (text) => {
    await composer(vera).fill(text);
    await composer(vera).press("Enter");
  };
  await say("/msg vera");
  await vera.waitForURL(/#(@|%40)vera/);
  const name = `${"Договор ".repeat(12)}[2].csv`;
  const original = await send(vera, "the list", { [name]: Buffer.from("M\xfcller", "latin1") });
  const link = await original.getByRole("link", { name, exact: true }).getAttribute("href");
  await say("/forward vera");
  await tray(vera).getByText(name).waitFor();
  // Another Enter could come so soon that the app takes it for the second half of a double press.
  await vera.getByRole("button", { name: "Send", exact: true }).click();
  await sent(walt, "Forwarded from vera").getByText("Müller").waitFor();
  await sent(walt, "the list").getByRole("link", { name, exact: true }).waitFor();

  await composer(vera).fill(link);
  await vera.getByRole("button", { name: "Attach a copy instead" }).click();
  await tray(vera).getByText(name).waitFor();
  await expect(composer(vera)).toHaveValue("");
});
