//! The fields of Mattermost's bulk export that the import uses. Mattermost writes `null` for many empty lists.

use serde::Deserialize;
use serde_json::Value;

/// A line has at most one of these fields. Lines about teams and direct channels are not needed, because each post
/// names its team or its members.
#[derive(Deserialize)]
pub(super) struct MattermostLine {
    pub version: Option<u32>,
    pub channel: Option<MattermostChannel>,
    pub user: Option<MattermostUser>,
    pub post: Option<MattermostPost>,
    pub direct_post: Option<MattermostPost>,
}

#[derive(Deserialize)]
pub(super) struct MattermostChannel {
    pub team: String,
    pub name: String,
    /// `O` for open, `P` for private.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    pub header: Option<String>,
    pub purpose: Option<String>,
}

#[derive(Deserialize)]
pub(super) struct MattermostUser {
    pub username: String,
    pub teams: Option<Vec<TeamMembership>>,
}

#[derive(Deserialize)]
pub(super) struct TeamMembership {
    pub name: String,
    pub channels: Option<Vec<ChannelMembership>>,
}

#[derive(Deserialize)]
pub(super) struct ChannelMembership {
    pub name: String,
}

/// A post has `team` and `channel`, a direct post has `channel_members`, and a reply has none of them.
#[derive(Deserialize)]
pub(super) struct MattermostPost {
    pub team: Option<String>,
    pub channel: Option<String>,
    pub channel_members: Option<Vec<String>>,
    pub user: String,
    #[serde(rename = "type")]
    pub kind: Option<String>,
    pub message: Option<String>,
    #[serde(default)]
    pub props: Value,
    /// Milliseconds since 1970.
    pub create_at: i64,
    /// 0 for a post that was never edited.
    pub edit_at: Option<i64>,
    pub reactions: Option<Vec<MattermostReaction>>,
    pub replies: Option<Vec<MattermostPost>>,
    attachments: Option<Vec<Attachment>>,
}

#[derive(Deserialize)]
pub(super) struct MattermostReaction {
    pub user: String,
    pub emoji_name: String,
}

#[derive(Deserialize)]
struct Attachment {
    path: String,
}

impl MattermostPost {
    pub(super) fn file_names(&self) -> impl Iterator<Item = &str> {
        let attachments = self.attachments.iter().flatten();
        attachments.filter_map(|attachment| attachment.path.rsplit('/').next())
    }
}
