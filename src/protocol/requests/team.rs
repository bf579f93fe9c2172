//! The team's settings and its one invitation: the frames and their texts.

use serde::{Deserialize, Serialize};

use crate::limits::TEAM_NAME_CHARS_MAX;
use crate::text::parse_line;
use crate::{Refusal, Ts};

/// The warning that administrators read if the chat is open, and other machines can reach it.
pub const OPEN_WARNING: &str = "This chat is open: everybody who can reach it can read and write.";

/// The team's details, as far as one user may see them.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct TeamInfo {
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub name: Option<String>,
    /// The rooms in which new members land, besides the lobby.
    pub rooms: Vec<String>,
    /// For an owner: the team has not been set up yet.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub welcome: bool,
    /// For an administrator: the chat is open, and other machines can reach it.
    #[serde(skip_serializing_if = "std::ops::Not::not", default)]
    #[cfg_attr(test, ts(optional, as = "Option<bool>"))]
    pub exposed: bool,
    /// The public address of the web app, if a bridge has one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub url: Option<String>,
    /// Present while `chat up` runs an open chat that only its own machine can reach.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub trial: Option<Trial>,
}

/// Says how to join a trial from a shell.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS))]
pub struct Trial {
    /// Runs the program `chat`, in the folder in which the trial was started.
    pub command: String,
    /// This node's address for clients.
    pub node: String,
}

/// The steps of the trial's guide, in their order.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum TrialStep {
    /// Stops a node for 30 seconds.
    Stop,
    /// Pages the user with a sample alert.
    Alert,
    /// Pins a sample runbook in the lobby.
    Runbook,
}

/// The invitation for the whole team. All fields are absent if there is none.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(test, derive(ts_rs::TS), ts(optional_fields))]
pub struct TeamInvitation {
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub ticket: Option<String>,
    /// Also absent if no bridge has told the nodes the web app's address.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub url: Option<String>,
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub expires: Option<Ts>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
#[cfg_attr(test, derive(ts_rs::TS))]
pub enum InvitationAction {
    /// Makes an invitation, unless there is one.
    Create,
    Replace,
    Revoke,
}

impl TeamInfo {
    pub fn lines(&self) -> Vec<String> {
        let name = match &self.name {
            Some(name) => format!("the team is called {name}"),
            None => "the team has no name".to_owned(),
        };
        let rooms = if self.rooms.is_empty() {
            "new members land in the lobby".to_owned()
        } else {
            format!(
                "new members land in the lobby and in {}",
                self.rooms.join(", ")
            )
        };
        let warning = self.exposed.then(|| OPEN_WARNING.to_owned());
        [name, rooms].into_iter().chain(warning).collect()
    }
}

impl TeamInvitation {
    pub fn lines(&self, team: Option<&str>, time: impl Fn(Ts) -> String) -> Vec<String> {
        let (Some(code), Some(expires)) = (&self.ticket, self.expires) else {
            return vec!["the team has no invitation now".to_owned()];
        };
        let team = team.unwrap_or("the chat");
        let until = time(expires);
        let mut lines = vec![
            format!("{code} invites everybody who has it to {team}, until {until}"),
            format!("type it on the sign-in page, or /code {code} in a terminal"),
        ];
        if let Some(url) = &self.url {
            lines.extend(["this link opens the page with it:".to_owned(), url.clone()]);
        }
        lines
    }
}

/// Checks a team's name. An empty one stands for none.
pub fn parse_team_name(text: &str) -> Result<String, Refusal> {
    parse_line(text, "name", "team's name", TEAM_NAME_CHARS_MAX)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_team_name_is_one_line_of_60_characters_at_most() {
        assert_eq!(parse_team_name(" Acme Labs ").unwrap(), "Acme Labs");
        assert!(parse_team_name(&"ü".repeat(TEAM_NAME_CHARS_MAX)).is_ok());
        assert!(parse_team_name(&"ü".repeat(TEAM_NAME_CHARS_MAX + 1)).is_err());
        assert!(parse_team_name("a\nb").is_err());
    }
}
