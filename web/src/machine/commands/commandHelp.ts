/**
 * The description of each command, for `/help` and the completion. The web app loads these texts when it first needs
 * them.
 */
import { COMMAND_GROUPS, type CommandHelp } from "../../protocol/generatedCommandHelp";
import { COMMANDS } from "../../protocol/generatedCommands";

export const COMMAND_HELP = COMMAND_GROUPS.flatMap((group) => group.commands);

/**
 * Returns the groups with only those commands whose names or description have all the words. Only a search finds the
 * commands of the administration.
 */
export function findCommands(query: string): typeof COMMAND_GROUPS {
  const words = query.toLowerCase().match(/[^\s/]+/g) ?? [];
  const fits = (help: CommandHelp) => {
    const names = COMMANDS.find(({ names }) => names[0] === help[0])?.names ?? [];
    const text = [...names, ...help].join(" ").toLowerCase();
    return words.every((word) => text.includes(word));
  };
  const listed = COMMAND_GROUPS.filter((group) => words.length > 0 || !group.isAdministration);
  const groups = listed.map(({ title, commands }) => ({ title, commands: commands.filter(fits) }));
  return groups.filter(({ commands }) => commands.length > 0);
}
