//! The settings that the user changes with commands, and that this device saves for the next start.

use std::collections::BTreeMap;

use chat_protocol::notify::NotifyLevel;
use chat_protocol::{Ts, Uid};
use serde::{Deserialize, Serialize};

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct DeviceSettings {
    /// Whether replies appear only in their threads.
    pub folds_replies: bool,
    /// The keywords of `/notify words`. For a member, they are a copy of those on the node.
    pub words: Vec<String>,
    /// The ids of ignored people, with their last known names.
    pub ignored: BTreeMap<Uid, String>,
    /// The rooms whose level differs from their default. Like `paused_until`, a copy of the node's.
    pub levels: BTreeMap<String, NotifyLevel>,
    /// The end of "do not disturb".
    pub paused_until: Option<Ts>,
    /// Whether one of these two has changed at a node that could not keep them.
    pub has_unsent_levels: bool,
}
