//! The fields of Mattermost's bulk export that the import uses. Mattermost writes `null` for many empty lists.

use serde::Deserialize;
use serde_json::Value;
use serde_json::value::RawValue;

/// A line has at most one of these fields. Lines about direct channels are not needed, because each post names its members.
#[derive(Deserialize)]
pub(super) struct MattermostLine<'a> {
    #[serde(rename = "type")]
    pub kind: Option<String>,
    pub version: Option<u32>,
    pub team: Option<MattermostTeam>,
    pub channel: Option<MattermostChannel>,
    pub user: Option<MattermostUser>,
    pub bot: Option<MattermostUser>,
    #[serde(borrow)]
    pub post: Option<MattermostPost<'a>>,
    #[serde(borrow)]
    pub direct_post: Option<MattermostPost<'a>>,
}

#[derive(Deserialize)]
pub(super) struct MattermostTeam {
    pub name: String,
    /// `I` for invite-only.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// Whether anybody with an account may join.
    pub allow_open_invite: Option<bool>,
}

#[derive(Deserialize)]
pub(super) struct MattermostChannel {
    pub team: String,
    /// The channel's part of its URL, which stays when the channel is renamed.
    pub name: String,
    pub display_name: Option<String>,
    /// `O` for open, `P` for private.
    #[serde(rename = "type")]
    pub kind: Option<String>,
    pub header: Option<String>,
    pub purpose: Option<String>,
    /// Above 0 for an archived channel.
    pub deleted_at: Option<i64>,
}

#[derive(Deserialize)]
pub(super) struct MattermostUser {
    pub username: String,
    pub first_name: Option<String>,
    pub last_name: Option<String>,
    pub email: Option<String>,
    /// Separated by spaces, such as `system_guest`.
    pub roles: Option<String>,
    /// Above 0 for a deactivated user.
    pub delete_at: Option<i64>,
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
    /// Separated by spaces, such as `channel_user channel_admin`.
    pub roles: Option<String>,
}

/// A post has `team` and `channel`, a direct post has `channel_members`, and a reply has none of them.
#[derive(Deserialize)]
pub(super) struct MattermostPost<'a> {
    pub team: Option<String>,
    pub channel: Option<String>,
    pub channel_members: Option<Vec<String>>,
    pub user: String,
    #[serde(rename = "type")]
    pub kind: Option<String>,
    /// This field, `props` and `replies` can be large, so they stay unparsed until they are needed.
    #[serde(borrow)]
    pub message: Option<&'a RawValue>,
    #[serde(borrow)]
    pub props: Option<&'a RawValue>,
    /// Milliseconds since 1970; seconds in the files of some converters.
    pub create_at: i64,
    /// 0 for a post that was never edited.
    pub edit_at: Option<i64>,
    pub reactions: Option<Vec<MattermostReaction>>,
    #[serde(borrow)]
    pub replies: Option<Vec<&'a RawValue>>,
    pub is_pinned: Option<bool>,
    attachments: Option<Vec<Attachment>>,
}

#[derive(Deserialize)]
pub(super) struct MattermostReaction {
    pub user: String,
    pub emoji_name: String,
}

#[derive(Deserialize)]
struct Attachment {
    /// Below the folder `data` beside the export.
    path: String,
}

impl MattermostPost<'_> {
    pub(super) fn file_paths(&self) -> impl Iterator<Item = &str> {
        let attachments = self.attachments.iter().flatten();
        attachments.map(|attachment| attachment.path.as_str())
    }
}

pub(super) fn has_role(roles: Option<&str>, role: &str) -> bool {
    roles
        .unwrap_or_default()
        .split(' ')
        .any(|known| known == role)
}

/// Returns the name that people saw above a webhook's post. `user` of such a post is whoever created the webhook.
pub(super) fn webhook_name(props: &Value, is_by_bot: bool) -> Option<&str> {
    if props["from_webhook"] != "true" && props["from_webhook"] != true {
        return None;
    }
    let named = |field: &str| props[field].as_str().filter(|name| !name.is_empty());
    let default = named("webhook_display_name").unwrap_or("webhook");
    named("override_username").or((!is_by_bot).then_some(default))
}
