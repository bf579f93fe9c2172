// Makes images for the tests of files, and brings files into the web app as people do.

import { readFileSync } from "node:fs";
import { crc32, deflateSync } from "node:zlib";

import { composer } from "./stack.mjs";

/** Four seconds of `ffmpeg -f lavfi -i testsrc=duration=4:size=160x90:rate=5 -c:v libvpx -b:v 12k -g 5`. */
export const CLIP = readFileSync(new URL("../samples/clip.webm", import.meta.url));

/** The latitude in a photo's Exif: 52/1, 31/1 and 12/1. */
export const LATITUDE = words(52, 1, 31, 1, 12, 1);

function words(...numbers) {
  const bytes = Buffer.alloc(4 * numbers.length);
  numbers.forEach((number, at) => bytes.writeUInt32BE(number, 4 * at));
  return bytes;
}

/** Returns a grey PNG. Its header may claim another size than its pixels have. */
export function png(width, height, claimed = [width, height]) {
  const chunk = (type, data) => {
    const body = Buffer.concat([Buffer.from(type), data]);
    return Buffer.concat([words(data.length), body, words(crc32(body))]);
  };
  const row = Buffer.from(Array.from({ length: width + 1 }, (_, x) => Math.floor((255 * x) / width)));
  return Buffer.concat([
    Buffer.from("89504e470d0a1a0a", "hex"),
    chunk("IHDR", Buffer.concat([words(...claimed), Buffer.from([8, 0, 0, 0, 0])])),
    chunk("IDAT", deflateSync(Buffer.concat(Array(height).fill(row)))),
    chunk("IEND", Buffer.alloc(0)),
  ]);
}

/**
 * Returns a JPEG as a camera stores it, with a location and this Exif orientation. Upright, it has 120 by 80 pixels, and
 * only its top left quarter is red.
 */
export async function photo(page, orientation) {
  const base64 = await page.evaluate((orientation) => {
    const [width, height] = orientation > 4 ? [80, 120] : [120, 80];
    const canvas = Object.assign(document.createElement("canvas"), { width, height });
    const context = canvas.getContext("2d");
    context.fillStyle = "blue";
    context.fillRect(0, 0, width, height);
    context.fillStyle = "red";
    const isRight = [2, 3, 7, 8].includes(orientation);
    const isBelow = [3, 4, 6, 7].includes(orientation);
    context.fillRect(isRight ? width / 2 : 0, isBelow ? height / 2 : 0, width / 2, height / 2);
    return canvas.toDataURL("image/jpeg").split(",")[1];
  }, orientation);
  const jpeg = Buffer.from(base64, "base64");
  // Each directory has its number of entries, the entries (tag and type, count, value), and the next one's offset.
  const first = [Buffer.from([0, 2]), words(0x0112_0003, 1, orientation << 16, 0x8825_0004, 1, 38, 0)];
  const location = [Buffer.from([0, 1]), words(0x0002_0005, 3, 56, 0), LATITUDE];
  const exif = Buffer.concat([Buffer.from("Exif\0\0MM\0*"), words(8), ...first, ...location]);
  return Buffer.concat([jpeg.subarray(0, 2), words(0xffe1_0000 + exif.length + 2), exif, jpeg.subarray(2)]);
}

/** Attaches `files`, which has contents by names, with the button in `scope`. */
export async function choose(page, files, scope = page.getByRole("main")) {
  const chooser = page.waitForEvent("filechooser");
  await scope.getByRole("button", { name: "Attach files" }).click();
  const chosen = Object.entries(files).map(([name, bytes]) => ({ name, mimeType: "", buffer: Buffer.from(bytes) }));
  await (await chooser).setFiles(chosen);
  await scope.getByTitle(chosen[0].name).last().waitFor();
}

/** Pastes a PNG through the real clipboard, which may hold a text too. */
export async function paste(page, image, text) {
  await page.context().grantPermissions(["clipboard-read", "clipboard-write"]);
  await composer(page).click();
  await page.evaluate(
    ([bytes, text]) => {
      const item = { "image/png": new Blob([new Uint8Array(bytes)], { type: "image/png" }) };
      if (text) item["text/plain"] = new Blob([text], { type: "text/plain" });
      return navigator.clipboard.write([new ClipboardItem(item)]);
    },
    [[...image], text],
  );
  await page.keyboard.press("Control+V");
}

/** Drags the files at `paths` from outside the browser onto an element, and drops them. */
export async function drop(target, paths) {
  const { x, y, width, height } = await target.boundingBox();
  const session = await target.page().context().newCDPSession(target.page());
  const drag = { x: x + width / 2, y: y + height / 2, data: { items: [], files: paths, dragOperationsMask: 1 } };
  for (const type of ["dragEnter", "dragOver", "drop"]) await session.send("Input.dispatchDragEvent", { type, ...drag });
}
