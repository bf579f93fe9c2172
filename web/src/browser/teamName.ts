/** Asks for the team's name before anybody has signed in. */
import { lookUpTeam } from "./httpRequests";
import type { Run } from "../machine/model/actionTypes";
import { setTeamName } from "../machine/session/team";

/** The web app goes on with the name that it has, if the node is older or does not answer. */
export async function loadTeamName(run: Run): Promise<void> {
  const team = await lookUpTeam();
  if (team.type === "team") run(setTeamName, team.name);
}
