/** How well a server can serve people, as its bridge reports it. */
import type { Fitness } from "./generated";

export type { Fitness };

/** From the best to the worst. */
const STATES: Fitness[] = ["fit", "minority", "isolated", "stalled", "cannot_store", "no_node"];

/** A state that this version does not know counts as fit. */
export const parseFitness = (value: unknown): Fitness => STATES.find((state) => state === value) ?? "fit";

export const stepsBelowFit = (fitness: Fitness): number => STATES.indexOf(fitness);

export const isFitter = (one: Fitness, other: Fitness): boolean => stepsBelowFit(one) < stepsBelowFit(other);

export const hasDiskTrouble = (fitness: Fitness | null) =>
  fitness === "stalled" || fitness === "cannot_store";

/** Whether the server stores messages, but cannot pass them on to most other servers. */
export const isCutOff = (fitness: Fitness | null): boolean =>
  fitness === "minority" || fitness === "isolated";
