/** The checks of values, from which `generated.ts` builds a check for each frame. */

export type Check = (value: unknown) => boolean;

/** Rejects unpaired surrogates: UTF-8 cannot encode them, and `encodeURIComponent` throws on them. */
export const text: Check = (value) => typeof value === "string" && !/[\ud800-\udfff]/u.test(value);
/** Rejects infinity, which `JSON.parse` returns for numbers that are too large. */
export const number: Check = (value) => Number.isFinite(value);
export const boolean: Check = (value) => typeof value === "boolean";
export const isNull: Check = (value) => value === null;
export const anything: Check = () => true;
export const oneOf =
  (...checks: Check[]): Check =>
  (value) =>
    checks.some((check) => check(value));
export const optional =
  (check: Check): Check =>
  (value) =>
    value === undefined || check(value);
export const arrayOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
export const isObject = (value: unknown): value is Record<string, unknown> =>
  typeof value === "object" && value !== null && !Array.isArray(value);
export const objectOf =
  (checks: Record<string, Check>): Check =>
  (value) =>
    isObject(value) && Object.entries(checks).every(([name, check]) => check(value[name]));
/**
 * Validates an object with arbitrary keys. Deletes the key `__proto__`, because copying it to another object would set
 * that object's prototype.
 */
export const recordOf =
  (check: Check): Check =>
  (value) => {
    if (!isObject(value)) return false;
    delete value["__proto__"];
    return Object.values(value).every(check);
  };
