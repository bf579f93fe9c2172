/** Replaces each line that is a link to a file by the file's name, for places that show no Markdown. */
export function withFileNames(text: string): string {
  const unescaped = (_line: string, label: string) => label.replace(/\\(.)/g, "$1");
  return text.replace(/^\[((?:[^\]\\\n]|\\.)*)\]\(\S*\/files\/\S*\)$/gm, unescaped);
}
