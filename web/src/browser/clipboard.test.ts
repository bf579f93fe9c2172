import { expect, test, vi } from "vitest";
import { copyText } from "./clipboard";
import { TestBrowser } from "./testBrowser";

test("without the clipboard's API, the text is selected in the open dialog and copied before the click ends", async () => {
  const browser = new TestBrowser();
  const steps: string[] = [];
  const step = (name: string) => () => steps.push(name) > 0;
  class Button {
    closest = () => ({ append: step("append") });
    focus = step("focus");
  }
  const area = { style: {}, setAttribute: vi.fn(), select: step("select"), remove: step("remove") };
  vi.stubGlobal("HTMLElement", Button);
  Object.assign(browser.document, {
    activeElement: new Button(),
    createElement: () => area,
    execCommand: step("copy"),
  });
  const done = copyText("text");
  expect(steps).toEqual(["append", "select", "copy", "remove", "focus"]);
  expect([await done, area]).toMatchObject([true, { value: "text", readOnly: true }]);

  browser.navigator["clipboard"] = { writeText: () => Promise.reject(new Error("blocked")) };
  expect(await copyText("text")).toBe(true);
  Reflect.deleteProperty(browser.document, "execCommand");
  expect(await copyText("text")).toBe(false);
});
