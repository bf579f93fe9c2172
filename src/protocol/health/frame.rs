//! The private frame between two nodes. What nodes newly tell each other is a variant here, and poses neither as a read
//! marker nor as file traffic. A node ignores the variants that it does not know, and any frame may be lost.

use bytes::Bytes;
use serde::{Deserialize, Serialize};

use super::report::{LoadSample, NodeReport};
use crate::fact::targets::TargetId;
use crate::requests::{AppDelivery, RoomReceipts, TurnState};
use crate::{MessageId, Nonce, Ts, Uid, VersionVector};

/// The name of each variant on the wire begins with `node_`.
const START: &[u8] = br#"{"node_"#;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub enum NodeFrame {
    /// Sent on a new link, after each change, and when asked for.
    #[serde(rename = "node_report")]
    Report {
        /// The greatest `id` of the requests that this answers; 0 for none.
        answers: u64,
        report: Box<NodeReport>,
    },
    #[serde(rename = "node_report_ask")]
    AskReport { id: u64 },
    #[serde(rename = "node_load")]
    Load { id: u64, samples: Vec<LoadSample> },
    #[serde(rename = "node_load_ask")]
    AskLoad { id: u64 },
    /// The sender's disk is slow, and the receiver should try its own now. If all disks are slow, all nodes then
    /// stall together, and nobody moves in vain.
    #[serde(rename = "node_probe_disk")]
    ProbeDisk {},
    /// The operator has confirmed this time at the sender.
    #[serde(rename = "node_time_confirmed")]
    TimeConfirmed(Ts),
    #[serde(rename = "node_paging")]
    Paging(PagingNews),
    /// The messages that one of a member's clients has received; see the request `receipts`.
    #[serde(rename = "node_receipts")]
    Receipts {
        uid: Uid,
        client: String,
        rooms: RoomReceipts,
    },
    #[serde(rename = "node_app")]
    App(AppNews),
    /// How many writes of each app the sender has stored since its last such frame.
    #[serde(rename = "node_app_writes")]
    AppWrites(Vec<(Uid, u32)>),
}

/// The progress of an app's events; see the request `app_turn`. News can be merged in any order.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AppNews {
    pub app: Uid,
    pub done: VersionVector,
    pub deliveries: Vec<AppDelivery>,
    pub connection: Option<AppConnection>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AppConnection {
    pub id: Nonce,
    /// The node that it asks.
    pub node: String,
    pub state: TurnState,
}

/// The progress of an urgent message. The databases carry the same, but not to or from a node whose disk fails.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct PagingNews {
    pub id: MessageId,
    pub acknowledged_by: Option<Uid>,
    pub is_resolved: bool,
    pub paged: Vec<(TargetId, PagedTarget)>,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct PagedTarget {
    /// The number of the last round that it has got, from 1.
    pub rounds: u32,
    /// No node pages it about this message before that time.
    pub not_before: Ts,
}

impl PagingNews {
    pub fn about(id: &MessageId) -> PagingNews {
        PagingNews {
            id: id.clone(),
            acknowledged_by: None,
            is_resolved: false,
            paged: Vec::new(),
        }
    }
}

impl NodeFrame {
    /// Returns the length field and the frame.
    pub fn encode(&self) -> Bytes {
        let json = serde_json::to_vec(self).expect("plain data always becomes JSON");
        let length = (json.len() as u32).to_be_bytes();
        [&length[..], &json].concat().into()
    }

    /// Parses a frame without its length field. Returns `None` for all other frames.
    pub fn decode(frame: &[u8]) -> Option<NodeFrame> {
        frame
            .starts_with(START)
            .then(|| serde_json::from_slice(frame).ok())?
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::peer::PeerFrame;

    #[test]
    fn these_frames_are_told_apart_from_those_of_the_replication() {
        let answers = 1;
        let report = Box::default();
        for frame in [
            NodeFrame::Report { answers, report },
            NodeFrame::AskReport { id: 1 },
            NodeFrame::AskLoad { id: 1 },
        ] {
            let encoded = frame.encode().slice(4..);
            assert!(PeerFrame::decode(&encoded).unwrap().is_none());
            assert_eq!(NodeFrame::decode(&encoded), Some(frame));
        }
    }
}
