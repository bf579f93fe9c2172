//! The figures about files, of this node and of its peers. Those about notifications and bridges travel with them.

use std::sync::atomic::Ordering::Relaxed;
use std::time::Duration;

use chat_protocol::extra_figures::ExtraFigures;
use chat_protocol::files::peer::FileFrame;
use tokio::time::{Instant, sleep};

use super::Files;

/// A peer that takes longer to answer is left out.
const ANSWER_WAIT_MAX: Duration = Duration::from_millis(500);

const POLL_INTERVAL: Duration = Duration::from_millis(5);

impl Files {
    pub(crate) async fn figures_of_all(&self) -> Vec<ExtraFigures> {
        let (asked_at, peers) = (Instant::now(), self.peers.linked());
        for peer in &peers {
            self.peers.send(*peer, &FileFrame::FiguresAsk {});
        }
        while self.peers.figures_since(asked_at).len() < peers.len()
            && asked_at.elapsed() < ANSWER_WAIT_MAX
        {
            sleep(POLL_INTERVAL).await;
        }
        let others = self.peers.figures_since(asked_at).into_values();
        others.chain([self.figures()]).collect()
    }

    pub(super) fn figures(&self) -> ExtraFigures {
        let mut figures = ExtraFigures {
            node: self.node.clone(),
            files: self.stored_files.load(Relaxed),
            bytes: self.stored_bytes.load(Relaxed),
            wanted: self.wanted.count(),
            free_bytes: self.free_bytes(),
            notifications: Default::default(),
            entrances: Vec::new(),
        };
        if let Some(fill_in) = self.other_figures.get() {
            fill_in(&mut figures);
        }
        figures
    }
}
