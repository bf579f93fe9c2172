// Tests that the lines in the empty lobby of a trial work as they are shown.

import { assert_accessible } from "./support/axe.mjs";
import { join_as } from "./support/browser.mjs";
import { start, workspace } from "./support/programs.mjs";
import { article } from "./support/stack.mjs";
import { expect, test } from "./support/test.mjs";
import { terminals } from "./support/tmux.mjs";

test("the lobby of a trial leads to the terminal, telnet, a script and the monitor", async ({ browser, on_end }) => {
  const space = workspace();
  const tmux = terminals(space);
  const chat = await start("chat", ["up", "--ports", "0,0", "--web", "127.0.0.1:0", "--data", `${space.folder}/data`], space);
  on_end(async () => {
    tmux.close();
    await chat.kill();
    space.close();
  });
  const page = await join_as(browser, `http://${chat.ready.web}/`, "ann");
  const guide = page.getByRole("region", { name: "First steps" });
  await guide.waitFor();
  await assert_accessible(page, "the first steps");
  await expect(page.locator("article")).toHaveCount(0);
  const [terminal, telnet, script, monitor] = await guide.locator("code").allInnerTexts();
  const run = (line) => tmux.open(["sh", "-c", `cd '${process.cwd()}' && ${line}`]);
  await run(terminal).shows("connected");
  await run(telnet).shows("Connected");
  await run(monitor).shows("n2");
  run(script);
  await article(page, "load average").waitFor();
});
