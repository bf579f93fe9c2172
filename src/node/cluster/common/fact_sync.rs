//! Decides which account facts to request from a peer, and which to send. In its `Beat` frames, each node announces
//! which facts it has. A node that lacks some of these facts requests them. This module does no I/O.

use std::sync::Arc;

use chat_protocol::fact::Fact;
use chat_protocol::fact::index::ask_for_short_form;
use chat_protocol::peer::PeerFrame;
use chat_protocol::{Origin, VersionVector};

/// Maximum number of account facts in a frame.
const FACTS_MAX: usize = 500;

/// Number of account facts to read for [`facts_frame`]: one more than fit into a frame, so that the function knows
/// whether more remain.
pub const FACTS_READ: usize = FACTS_MAX + 1;

/// Once the account facts in a frame reach this many bytes, no further fact is added. This is a quarter of a frame's
/// maximum size, so the last fact still fits, even if it lists many users.
const FACTS_BYTES: usize = 1024 * 1024;

/// Returns whether this node has lost account facts that it created itself, for example because its disk was restored
/// from a backup. The node must then start a new log, so that new facts do not reuse the lost facts' sequence numbers.
/// `own` is this node's origin, `held` is its version vector of facts, and `theirs` is a peer's.
pub fn has_lost_facts(own: &Origin, held: &VersionVector, theirs: &VersionVector) -> bool {
    theirs.get(own) > held.get(own)
}

/// Returns the request for the account facts that a peer has and this node lacks; `None` if no fact is missing.
pub fn request_missing(held: VersionVector, theirs: &VersionVector) -> Option<PeerFrame> {
    (!held.includes(theirs)).then(|| request_after(held))
}

/// Creates a frame with as many of the `missing` account facts as fit. `missing` contains the first [`FACTS_READ`]
/// facts that the peer lacks. Returns `None` if `missing` is empty.
pub fn facts_frame(mut missing: Vec<Arc<Fact>>) -> Option<PeerFrame> {
    let mut bytes = 0;
    let fits = missing.iter().take(FACTS_MAX).take_while(|fact| {
        let has_space = bytes < FACTS_BYTES;
        bytes += serde_json::to_vec(&***fact).map_or(0, |json| json.len());
        has_space
    });
    let count = fits.count();
    let more = missing.len() > count;
    missing.truncate(count);
    (!missing.is_empty()).then_some(PeerFrame::Facts {
        facts: missing,
        more,
    })
}

/// After this node has received account facts of a peer, returns the request for the next ones. Returns `None` if the
/// peer has no further facts. Also returns `None` if none of the facts were new, because another request would
/// bring the same facts again.
pub fn request_next(held: VersionVector, has_new: bool, more: bool) -> Option<PeerFrame> {
    (has_new && more).then(|| request_after(held))
}

fn request_after(held: VersionVector) -> PeerFrame {
    let held = ask_for_short_form(held);
    PeerFrame::FactsAsk { held }
}
