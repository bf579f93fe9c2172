import { expect, test, vi } from "vitest";
import { askForPersistence, askForPersistenceOnce } from "./persistence";
import { TestBrowser } from "./testBrowser";

const FIREFOX = "Mozilla/5.0 (X11; Linux x86_64; rv:140.0) Gecko/20100101 Firefox/140.0";

function refusingBrowser(userAgent: string) {
  const storage = { persist: vi.fn(async () => false), persisted: vi.fn(async () => false) };
  Object.assign(new TestBrowser().navigator, { userAgent, storage });
  return storage;
}

test("Firefox is asked at the first start, and afterwards only on request", async () => {
  const { persist, persisted } = refusingBrowser(FIREFOX);
  expect([await askForPersistenceOnce(), await askForPersistenceOnce()]).toEqual([false, false]);
  expect(persist).toHaveBeenCalledTimes(1);
  await askForPersistence();
  expect(persist).toHaveBeenCalledTimes(2);
  persisted.mockResolvedValue(true);
  expect(await askForPersistenceOnce()).toBe(true);
});

test("a question without an answer does not come again", async () => {
  const { persist } = refusingBrowser(FIREFOX);
  persist.mockReturnValue(new Promise(() => undefined));
  void askForPersistenceOnce();
  expect(await askForPersistenceOnce()).toBe(false);
});

test("Firefox is not asked if the question cannot be noted", async () => {
  const { persist } = refusingBrowser(FIREFOX);
  vi.stubGlobal("localStorage", undefined);
  await askForPersistenceOnce();
  expect(persist).not.toHaveBeenCalled();
});

test("a browser that decides silently may change its decision", async () => {
  const { persist } = refusingBrowser("Chrome/140.0");
  expect(await askForPersistenceOnce()).toBe(false);
  persist.mockResolvedValue(true);
  expect(await askForPersistenceOnce()).toBe(true);
});
