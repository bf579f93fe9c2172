/**
 * Plays a soft sound for a new message, and a louder one for an urgent message. Oscillators generate it, so the web app
 * loads no audio file.
 *
 * Browsers block audio until the user presses a key or clicks, and WebKit lets it start only during that gesture. Audio
 * that has run once can be resumed at any time.
 */
import { createSignal } from "solid-js";

const SOUND_EVERY_MS = 700;

/** Audio that has not started after this time is blocked. */
const START_WAIT_MS = 1000;

/** A sound still plays this late, because wireless speakers take seconds to wake up. */
const LATE_MAX_MS = 5000;

/** Running audio keeps some computers from sleeping, so it is suspended this long after its last use. */
const IDLE_AFTER_MS = 5000;

/** With `pointerdown`, the bar about blocked sound would vanish, and move the page, between the press and the release. */
const GESTURES = ["keydown", "click"];

let context: AudioContext | null = null;
let hasRun = false;
let lastPlayedMs = 0;
let idleTimer: ReturnType<typeof setTimeout> | undefined;
let gestureCount = 0;

const [isBlocked, setBlocked] = createSignal(false);
export const isSoundBlocked = isBlocked;

/** Starts the audio at the first gesture, which may be on the sign-in page. */
export function startAudioAtGesture(): void {
  const onGesture = (): void => {
    // Keys such as Alt, Escape and Tab do not count as gestures.
    if (navigator.userActivation?.hasBeenActive === false) return;
    gestureCount += 1;
    // On a computer without speakers, audio never starts, and no further gesture would help.
    setBlocked(false);
    if (!hasRun) void resume();
  };
  for (const type of GESTURES) addEventListener(type, onGesture, { capture: true });
}

/** Finds out whether a page could be heard now. */
export function checkAudio(): void {
  if (!hasRun && gestureCount === 0) void resumeOrReport();
}

export function playSound(isUrgent = false): void {
  const now = performance.now();
  if (now - lastPlayedMs < SOUND_EVERY_MS && !isUrgent) return;
  lastPlayedMs = now;
  void resumeOrReport().then((audio) => {
    // Otherwise all sounds from the time of blocked audio would play at once.
    if (!audio || performance.now() - now > LATE_MAX_MS) return;
    const volume = isUrgent ? 0.2 : 0.06;
    for (const delayS of isUrgent ? [0, 0.35, 0.7] : [0]) {
      playTone(audio, 660, delayS, volume);
      playTone(audio, 880, delayS + 0.09, volume);
    }
  });
}

async function resumeOrReport(): Promise<AudioContext | null> {
  const gesturesBefore = gestureCount;
  const timer = setTimeout(() => {
    if (gestureCount !== gesturesBefore) return;
    hasRun = false;
    setBlocked(true);
  }, START_WAIT_MS);
  const audio = await resume();
  if (audio || !("AudioContext" in globalThis)) clearTimeout(timer);
  return audio;
}

/** Waits for as long as the browser blocks the audio. Returns null if it has none, or refuses. */
async function resume(): Promise<AudioContext | null> {
  if (!("AudioContext" in globalThis)) return null;
  const audio = (context ??= new AudioContext());
  clearTimeout(idleTimer);
  try {
    await audio.resume();
  } catch {
    return null;
  }
  hasRun = true;
  setBlocked(false);
  clearTimeout(idleTimer);
  idleTimer = setTimeout(() => void audio.suspend().catch(() => undefined), IDLE_AFTER_MS);
  return audio;
}

function playTone(audio: AudioContext, hertz: number, delayS: number, volume: number): void {
  const start = audio.currentTime + delayS;
  const oscillator = audio.createOscillator();
  const gain = audio.createGain();
  oscillator.frequency.value = hertz;
  gain.gain.setValueAtTime(0, start);
  gain.gain.linearRampToValueAtTime(volume, start + 0.015);
  gain.gain.exponentialRampToValueAtTime(0.0005, start + 0.22);
  oscillator.connect(gain).connect(audio.destination);
  oscillator.start(start);
  oscillator.stop(start + 0.25);
}
