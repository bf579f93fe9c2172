//! Requests the stats of all nodes from the linked node. All callers share one request, and the web bridge sends at
//! most one per second.

use std::sync::Arc;
use std::time::{Duration, Instant};

use chat_protocol::ServerFrame;
use chat_protocol::bridge::ToNode;
use chat_protocol::stats::Stats;
use tokio::sync::watch;

use super::core::Core;

/// How long a response is reused for later callers.
const CACHE_TTL: Duration = Duration::from_secs(1);

/// Maximum number of callers that wait for one response.
const WAITING_MAX: usize = 256;

/// The requests for stats on one link. Dropping this value ends the wait of all callers.
#[derive(Debug, Default)]
pub struct StatsRequests {
    number: u32,
    /// The response to the request with this `number`. Each waiting caller holds a receiver.
    response: watch::Sender<StatsResponse>,
}

/// The stats and the time of their arrival; `None` until they arrive.
type StatsResponse = Option<(Instant, Arc<Stats>)>;

impl Core {
    /// Returns a receiver that has recent stats, or will get them. Returns `None` if no node can answer, or if too many
    /// callers wait already.
    pub fn request_stats(&mut self, now: Instant) -> Option<watch::Receiver<StatsResponse>> {
        let requests = self.stats_requests.as_mut()?;
        let waiting = requests.response.receiver_count();
        if waiting >= WAITING_MAX {
            return None;
        }
        let must_ask = match *requests.response.borrow() {
            Some((at, _)) => now.saturating_duration_since(at) >= CACHE_TTL,
            None => waiting == 0,
        };
        let response = requests.response.subscribe();
        if must_ask {
            requests.response.send_replace(None);
            requests.number = requests.number.wrapping_add(1);
            let number = requests.number;
            self.write_line(&ToNode::Figures { number });
        }
        Some(response)
    }

    pub(super) fn receive_stats(&mut self, now: Instant, number: u32, json: &str) {
        if let Some(requests) = &self.stats_requests
            && requests.number == number
            && let Ok(ServerFrame::Stats(stats)) = ServerFrame::decode(json)
        {
            requests.response.send_replace(Some((now, stats.into())));
        }
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::Ts;

    use super::*;
    use crate::switchboard::LinkTerms;

    #[test]
    fn the_bridge_requests_statistics_once_a_second_however_many_browsers_ask() {
        let start = Instant::now();
        let mut core = Core::new(start, || Ts(0));
        // There are no stats without a node.
        assert!(core.request_stats(start).is_none());
        core.link_up(start, LinkTerms::default());
        let first = core.request_stats(start);
        let second = core.request_stats(start);
        assert_eq!(core.take_output(), b"f1\n");
        let answer = r#"{"type":"stats","node":"n1","server":"s","uptime_s":1,"nodes":[]}"#;
        assert!(core.receive_lines(&format!("f1 {answer}")).is_ok());
        for response in [first, second, core.request_stats(start)] {
            let (_, stats) = response.unwrap().borrow().clone().unwrap();
            assert_eq!(stats.node, "n1");
        }
        assert_eq!(core.take_output(), b"");
        let later = Instant::now() + CACHE_TTL;
        let lost = core.request_stats(later).unwrap();
        assert!(lost.borrow().is_none(), "an old answer was given");
        assert_eq!(core.take_output(), b"f2\n");
        core.link_lost(later);
        assert!(lost.has_changed().is_err());
    }
}
