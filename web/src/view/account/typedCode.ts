/** Reads a form's `CodeField`, which the sign-in page loads only when a node asks for a code. */

export const CODE_FIELD = "one-time-code";

export function typedCode(form: HTMLFormElement): string {
  return (form.elements.namedItem(CODE_FIELD) as HTMLInputElement | null)?.value.trim() ?? "";
}
