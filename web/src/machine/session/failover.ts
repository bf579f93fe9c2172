/**
 * Moves the web app from an unfit bridge to a fitter one. It keeps its connection while it looks, and moves
 * only to a bridge that is strictly fitter in two looks. So it stays where all machines have the same trouble, and
 * never returns to a bridge just because that has recovered.
 */
import { hasDiskTrouble, isFitter, type Fitness } from "../../protocol/fitness";
import type { Frame } from "../../protocol/frames";
import { adoptMarkedMessages } from "../messages/unreplicated";
import { hasPendingRequest, type UpdateContext } from "../model/updateContext";
import { reconnect } from "./connection";

/** The time between the two looks. Machines that are equally slow stall within this time of each other. */
const CONFIRM_AFTER_MS = 2000;
/** The pause after a look that finds nothing grows by a step each time, up to the maximum. */
const LOOK_PAUSE_STEP_MS = 2000;
const LOOK_PAUSE_MS_MAX = 15_000;
/** A bridge that has left a sign-in unanswered for this long counts as one without a node, unless it says why. */
const SLOW_SIGN_IN_MS = 3000;
/**
 * A move may not help: the bridge gives no session, or a shared name leads to the unfit machine again. The web app then
 * avoids that bridge for this time, which doubles with each such move.
 */
const AVOID_MS = 60_000;

export function onFitness(context: UpdateContext, frame: Frame<"fitness">): void {
  const { connection } = context.state;
  connection.fitness = frame.state;
  connection.hasNoNode = connection.fitness === "no_node";
  if (connection.fitness === "fit") adoptMarkedMessages(context);
}

/** Runs after every action, because browsers slow a hidden tab's timers down to one a minute. */
export function lookForFitterBridge(context: UpdateContext): void {
  const { connection } = context.state;
  const than = ownFitness(context);
  if (than === "fit") {
    if (connection.search?.dueAt !== Infinity) connection.search = null;
    if (connection.phase === "up" && connection.fitness === "fit" && connection.moves.length > 0)
      connection.moves = [];
    return;
  }
  connection.search ??= { dueAt: 0, misses: 0, candidate: null };
  const { search, serial, moves } = connection;
  if (context.now < search.dueAt) return;
  search.dueAt = Infinity;
  const avoid = moves.filter(({ avoidUntil }) => context.now < avoidUntil).map(({ bridge }) => bridge);
  context.addEffect({ type: "look_for_bridge", serial, than, only: search.candidate, avoid });
}

export function onLookEnded(
  context: UpdateContext,
  found: { bridge: string; fitness: Fitness } | null,
): void {
  const { search } = context.state.connection;
  if (search === null) return;
  if (found === null || !isFitter(found.fitness, ownFitness(context))) {
    search.candidate = null;
    search.dueAt = context.now + Math.min(LOOK_PAUSE_MS_MAX, ++search.misses * LOOK_PAUSE_STEP_MS);
  } else if (found.bridge !== search.candidate) {
    search.candidate = found.bridge;
    search.dueAt = context.now + CONFIRM_AFTER_MS;
  } else moveTo(context, found.bridge);
}

function moveTo(context: UpdateContext, bridge: string): void {
  const { connection } = context.state;
  const count = connection.moves.find((move) => move.bridge === bridge)?.count ?? 0;
  connection.moves = [
    ...connection.moves.filter((move) => move.bridge !== bridge),
    { bridge, count: count + 1, avoidUntil: context.now + AVOID_MS * 2 ** count },
  ];
  reconnect(context, bridge);
}

/** Returns the fitness that another bridge has to beat. With "fit", the web app does not look. */
function ownFitness({ state, now }: UpdateContext): Fitness {
  const { phase, fitness, hasNoNode } = state.connection;
  if (phase === "up") return fitness ?? (hasNoNode ? "no_node" : "fit");
  const isSlow = hasPendingRequest(
    state,
    ({ kind, waitsSince }) => kind === "session" && now - waitsSince >= SLOW_SIGN_IN_MS,
  );
  // A one-time code would not work a second time.
  if (!isSlow || state.oneTimeCode !== null) return "fit";
  return hasDiskTrouble(fitness) ? fitness : "no_node";
}
