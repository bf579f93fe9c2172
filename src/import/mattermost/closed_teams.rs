//! In Mattermost, a public channel is public only within its team. This finds the teams that shut somebody out.

use std::collections::{BTreeSet, HashMap};

use chat_protocol::Uid;

use super::lines::{MattermostTeam, MattermostUser};

#[derive(Default)]
pub(super) struct ClosedTeams(HashMap<String, Team>);

#[derive(Default)]
struct Team {
    members: BTreeSet<Uid>,
    has_outsiders: bool,
}

impl ClosedTeams {
    pub(super) fn add_team(&mut self, team: MattermostTeam) {
        if team.kind.as_deref() == Some("I") || team.allow_open_invite == Some(false) {
            self.0.entry(team.name).or_default();
        }
    }

    /// Call it for active people who are no guests. A guest reads only their own channels in any team.
    pub(super) fn add_member(&mut self, uid: &Uid, user: &MattermostUser) {
        for (name, team) in &mut self.0 {
            if user
                .teams
                .iter()
                .flatten()
                .any(|joined| joined.name == *name)
            {
                team.members.insert(uid.clone());
            } else {
                team.has_outsiders = true;
            }
        }
    }

    /// Returns who may read the team's public channels; `None` for everybody.
    pub(super) fn readers(&self, team: &str) -> Option<&BTreeSet<Uid>> {
        self.0
            .get(team)
            .filter(|team| team.has_outsiders)
            .map(|team| &team.members)
    }
}
