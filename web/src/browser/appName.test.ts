import { expect, test } from "vitest";
import { showAppName } from "./appName";
import { TestBrowser } from "./testBrowser";

test("the manifest's address has the team's name, and changes only with it", () => {
  const addresses = ["app.json"];
  new TestBrowser().elements['link[rel="manifest"]'] = {
    getAttribute: () => addresses.at(-1),
    setAttribute: (_: string, to: string) => addresses.push(to),
  };
  for (const name of [null, "R&D", "R&D", null]) showAppName(name);
  expect(addresses).toEqual(["app.json", "app.json?name=R%26D", "app.json"]);
});
