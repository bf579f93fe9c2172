/**
 * Plays a soft sound for a new message, and a louder one for an urgent message. Oscillators generate it, so the web app
 * loads no audio file.
 */

const SOUND_EVERY_MS = 700;

let context: AudioContext | null = null;
let lastPlayedMs = 0;

export function playSound(isUrgent = false): void {
  const now = performance.now();
  if ((now - lastPlayedMs < SOUND_EVERY_MS && !isUrgent) || !("AudioContext" in globalThis)) return;
  lastPlayedMs = now;
  context ??= new AudioContext();
  // Browsers keep audio suspended until the user has interacted with the document.
  void context.resume().catch(() => undefined);
  const volume = isUrgent ? 0.2 : 0.06;
  for (const delayS of isUrgent ? [0, 0.35, 0.7] : [0]) {
    playTone(context, 660, delayS, volume);
    playTone(context, 880, delayS + 0.09, volume);
  }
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
