//! Tests `chat import`, and the move of a whole team from Slack.

pub mod command;
pub mod moving_from_slack;
