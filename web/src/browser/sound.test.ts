import { expect, test, vi } from "vitest";
import { playSound } from "./sound";
import { TestBrowser } from "./testBrowser";

test("sounds keep a distance, except the louder ones of urgent messages", async () => {
  const browser = new TestBrowser();
  const start = vi.fn();
  const stop = vi.fn();
  const rise = vi.fn();
  const gain = {
    setValueAtTime: vi.fn(),
    linearRampToValueAtTime: rise,
    exponentialRampToValueAtTime: vi.fn(),
  };
  await browser.pass(1000);
  expect(playSound).not.toThrow();
  vi.stubGlobal(
    "AudioContext",
    class {
      currentTime = 0;
      resume = () => Promise.reject(new Error("the user has not touched the document"));
      createGain = () => ({ gain, connect: vi.fn() });
      createOscillator = () => ({ frequency: {}, connect: (next: object) => next, start, stop });
    },
  );
  const tonesAfter = (ms: number, isUrgent?: boolean) => {
    vi.advanceTimersByTime(ms);
    start.mockClear();
    playSound(isUrgent);
    return start.mock.calls.length;
  };
  expect([tonesAfter(0), tonesAfter(699), tonesAfter(1), tonesAfter(0, true)]).toEqual([2, 0, 2, 6]);
  expect(stop).toHaveBeenCalledTimes(10);
  expect(rise.mock.lastCall?.[0]).toBeGreaterThan(rise.mock.calls[0]?.[0]);
});
