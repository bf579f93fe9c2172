//! The state of the message search.

use chat_protocol::server::Message;

use crate::model::live_list::Freshness;
use crate::model::picker::Picker;

#[derive(Clone, Debug, Default)]
pub struct Search {
    pub list: Picker<Message>,
    /// The query of the current results.
    pub query: String,
    pub phase: Phase,
    /// Whether older results exist.
    pub more: bool,
    /// Whether results may be missing, because the node is still building its search index.
    pub partial: bool,
    /// The node's sentences on how it has understood the query.
    pub(crate) notes: Vec<String>,
    /// The id of the latest request. Responses to earlier ones are ignored.
    pub(crate) request_id: u32,
    pub(crate) freshness: Freshness,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum Phase {
    #[default]
    Idle,
    Asked,
    Done,
    /// The reason why the search failed.
    Failed(String),
}
