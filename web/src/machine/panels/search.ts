/**
 * Searches for messages: sends the user's query, and collects the results page by page. A new query replaces the old
 * one. The web app loads this code together with the search panel.
 */
import type { Frame, ServerFrame } from "../../protocol/frames";
import { SEARCH_RESULTS } from "../../protocol/limits";
import { asPrefixes } from "../../text/searchPrefixes";
import { assumeOlderNode } from "../model/state";
import type { UpdateContext } from "../model/updateContext";

const EXCLUSION = /(^|\s)-[\p{L}\p{N}]/u;
const TOO_OLD = "This server is too old to leave words out, and has searched for them instead.";

/**
 * Starts a search. `query` is what the user typed. `serverQuery` is the same query, but with its dates converted to the
 * numbers that the server expects.
 */
export function startSearch(
  context: UpdateContext,
  query: string,
  serverQuery: string,
  room: string | null,
): void {
  const { search } = context.state;
  const trimmed = query.trim();
  Object.assign(search, {
    query: trimmed,
    serverQuery: serverQuery.trim(),
    byPrefix: false,
    room,
    results: [],
    more: false,
    partial: false,
    notes: [],
    problem: null,
    phase: "idle",
  });
  search.serial++;
  if (trimmed !== "") sendSearch(context, null);
}

export function loadMoreResults(context: UpdateContext): void {
  const { search } = context.state;
  const last = search.results.at(-1);
  if (last && search.more && search.phase === "done") sendSearch(context, last.ts);
}

function sendSearch(context: UpdateContext, before: number | null): void {
  const { search, connection, attention } = context.state;
  if (connection.phase !== "up") {
    search.phase = "done";
    search.problem = "There is no connection at the moment. Search again when it is back.";
    return;
  }
  search.phase = "loading";
  search.problem = null;
  const { serial } = search;
  const usesFind = attention.isSupported;
  context.request(
    {
      ...(usesFind ? { type: "find", exclude: true } : { type: "search" }),
      query: search.serverQuery,
      limit: SEARCH_RESULTS,
      ...(search.room !== null ? { room: search.room } : {}),
      ...(before !== null ? { before } : {}),
    },
    {
      kind: "callback",
      onAnswer: (answer, context) => {
        // The user may have begun another search meanwhile.
        if (serial !== context.state.search.serial) return;
        const isTooNew = usesFind && answer?.type === "error" && answer.code === "unknown_type";
        if (!isTooNew) return onAnswer(context, answer);
        assumeOlderNode(context.state);
        sendSearch(context, before);
      },
    },
  );
}

function onAnswer(context: UpdateContext, answer: ServerFrame | null): void {
  const { search } = context.state;
  if (answer?.type === "results" || answer?.type === "found") return addResults(context, answer);
  search.phase = "done";
  search.problem = answer?.type === "error" ? explainError(answer) : "The server did not answer. Try again.";
}

/** Adds results. If an older node has found nothing, searches once more for the beginnings of words. */
function addResults(context: UpdateContext, frame: Frame<"results" | "found">): void {
  const { search } = context.state;
  const knownIds = new Set(search.results.map((message) => message.id));
  const newResults = frame.messages.filter((message) => !knownIds.has(message.id));
  if (frame.type === "found" && knownIds.size === 0)
    search.notes =
      frame.notes ?? (EXCLUSION.test(search.query.replace(/["“„][^"“”]*["“”]?/g, "x")) ? [TOO_OLD] : []);
  search.results.push(...newResults);
  // Stops paging if the response had no new result, because the next request would be identical to the last.
  search.more = frame.more && newResults.length > 0;
  search.partial = frame.indexed === false;
  search.phase = "done";
  const widened =
    frame.type === "results" && search.results.length === 0 && !search.byPrefix
      ? asPrefixes(search.serverQuery)
      : null;
  if (widened === null) return;
  Object.assign(search, { serverQuery: widened, byPrefix: true });
  sendSearch(context, null);
}

function explainError(error: Frame<"error">): string {
  switch (error.code) {
    case "unknown_type":
      return "This server cannot search yet.";
    case "rate_limited":
      return "Too many searches at once. Try again in a moment.";
    case "unavailable":
    case "internal":
      return "The search does not work at the moment. Try again later.";
    default:
      return error.message.replace(/^field "query": /i, "");
  }
}
