/** The reactions that stand for a state of a message. */

export const PIN = "📌";

export const URGENT_SIGN = "🚨";

export const ACKNOWLEDGED = "✅";
