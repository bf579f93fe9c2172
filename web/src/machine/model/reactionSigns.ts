/** The reactions that stand for a state of a message, so that older clients show it too. */

export const PIN = "📌";

export const URGENT_SIGN = "🚨";

export const ACKNOWLEDGED = "✅";
