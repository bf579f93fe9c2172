/** The reactions that stand for a state of a message. `messages/reactionEffect.ts` tells the user what each does. */

export const PIN = "📌";

export const URGENT_SIGN = "🚨";

export const ACKNOWLEDGED = "✅";
