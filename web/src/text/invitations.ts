/** Words for the invitations that end when somebody is removed. */
import type { EndedInvitations } from "../protocol/generated";

/** Returns a sentence for the team's link and one for the other invitations, as far as they have ended. */
export function endedInvitations({ team_link, others }: EndedInvitations, name: string): string[] {
  return [
    ...(team_link ? [`The team's link has ended, because ${name} knows it.`] : []),
    ...(others === 1 ? [`An invitation that ${name} knows has ended.`] : []),
    ...(others > 1 ? [`${others} invitations that ${name} knows have ended.`] : []),
  ];
}
