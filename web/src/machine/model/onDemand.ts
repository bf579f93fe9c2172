/** In a large chat, the web app has only the people and rooms that it has asked for. */
export interface OnDemand {
  lacksPeople: boolean;
  lacksRooms: boolean;
  /** When this grows, the views name the people whom they show again. */
  round: number;
  /** The people whom the views have named in this round. */
  shown: string[];
  /** The web app has asked for so many of them. */
  watchedCount: number;
  /** The beginning of a name that the user types, with its sign if it has one. */
  typed: string;
  askedFor: string;
  openRequests: number;
}

export function noneOnDemand(): OnDemand {
  return {
    lacksPeople: false,
    lacksRooms: false,
    round: 0,
    shown: [],
    watchedCount: 0,
    typed: "",
    askedFor: "",
    openRequests: 0,
  };
}

/** Returns whether the node may still find more for this text. */
export function isSearching(
  { lacksPeople, lacksRooms, openRequests, askedFor }: OnDemand,
  typed: string,
): boolean {
  return (lacksPeople || lacksRooms) && (openRequests > 0 || askedFor !== typed.trim());
}
