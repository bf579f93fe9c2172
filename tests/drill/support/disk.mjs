// Faults of disks. `run` gives the first machine of each scenario named *-disk an ext4 image, and thaws it at the end.

import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";

import { run } from "./processes.mjs";

export const freeze = async (machine) => run(["fsfreeze", "--freeze", (await image_of(machine)).folder]);
export const thaw = async (machine) => run(["fsfreeze", "--unfreeze", (await image_of(machine)).folder]);

/** Reports an error to ext4, which then refuses all writes, also to open files. */
export async function make_read_only(machine) {
  writeFileSync(`/sys/fs/ext4/${(await image_of(machine)).device}/trigger_fs_error`, "drill");
}

/** Call this before the services start. It has no effect on a statically linked program. */
export const allow_slow_disk = (machine) =>
  machine.type(
    "cc -shared -fPIC -o /usr/lib/slow-disk.so /srv/machine/slow-disk.c && echo /usr/lib/slow-disk.so >/etc/ld.so.preload",
  );

export const slow_down = (machine) => machine.type("touch /run/slow-disk");
export const speed_up = (machine) => machine.type("rm /run/slow-disk");

async function image_of({ name }) {
  const folder = `/run/drill/disks/${name}/data`;
  const source = await run(["findmnt", "--noheadings", "--output", "SOURCE", "--mountpoint", folder]);
  const [, device] = /^\/dev\/(loop\d+)$/m.exec(source) ?? assert.fail(`${folder} is no image`);
  return { folder, device };
}
