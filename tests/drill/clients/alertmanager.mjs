// Debian's Alertmanager, which posts to a webhook at the shared name. Its alerts are pushed to the owner's phone.

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";

import { folder, start, until } from "../support/processes.mjs";

const ADDRESS = "127.0.0.1:9093";

export const alertmanager = {
  row: "an alert from Alertmanager, with its push",
  limit_s: 60,
  async start({ room }, { victims, survivor, team }) {
    const [hook] = /https:\S+/.exec(
      await victims[0].type("chat app create prometheus --room alerts --webhook --yes"),
    );
    const home = folder(room);
    const [, manual] = /```yaml\n([^`]+)```/.exec(readFileSync("docs/WEBHOOKS.md", "utf8"));
    writeFileSync(`${home}/settings.yml`, manual.replace(/https:[^"]+/, hook));
    const program = start(room, [
      "prometheus-alertmanager",
      `--config.file=${home}/settings.yml`,
      `--storage.path=${home}`,
      `--web.listen-address=${ADDRESS}`,
      "--cluster.listen-address=",
      "--log.level=debug",
    ]);
    const names = [];
    const fire = async (word) => {
      const alertname = `${word}${room.replaceAll("-", "")}`;
      names.push(alertname);
      const headers = { "Content-Type": "application/json" };
      const body = JSON.stringify([{ labels: { alertname }, endsAt: "2999-01-01T00:00:00Z" }]);
      const post = () => fetch(`http://${ADDRESS}/api/v2/alerts`, { method: "POST", headers, body });
      await until("Alertmanager takes the alert", async () => (await post()).ok);
      await until(
        `${alertname} is pushed`,
        () => team.pushes.some(({ body }) => body.includes(alertname)),
        180_000,
      );
    };
    // The first alert leaves an open connection to the machine that will die.
    await fire("Before");
    return {
      go_on: () => fire("After"),
      async afterwards() {
        const pat = await team.connect("pat", survivor);
        const messages = await pat.history("alerts").finally(pat.close);
        for (const name of names)
          assert.equal(messages.filter(({ text }) => text.includes(name)).length, 1, name);
      },
      explain: () => program.output().slice(-2000),
      close: program.kill,
    };
  },
};
