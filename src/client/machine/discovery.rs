//! Searches for more nodes if those in the client's settings do not respond. Before each new round through its nodes,
//! the client asks [`Seek`](crate::Seek) for further addresses, and tries these last.
//!
//! A search may also find nodes of other clusters. The client therefore disconnects from a found node that refuses the
//! user's token.

use std::collections::BTreeSet;

use super::{ClientPhase, Machine};
use crate::event::{Effect, Found};

#[derive(Debug, Default)]
pub(super) struct DiscoveryState {
    is_enabled: bool,
    /// The addresses of the cluster's nodes, as reported by the current node. `take_learnt` resets this to `None`.
    learned_nodes: Option<Vec<String>>,
    /// The map keys in `Options::admin` whose tokens a node has refused. The client never uses these tokens again.
    pub(super) refused_tokens: BTreeSet<String>,
}

impl Machine {
    /// Lets the client search for nodes beyond those in its settings.
    pub fn seeking(mut self) -> Machine {
        self.discovery.is_enabled = true;
        self
    }

    /// Returns the addresses of the cluster's nodes if a node has reported them since the last call.
    pub fn take_learnt(&mut self) -> Option<Vec<String>> {
        self.discovery.learned_nodes.take()
    }

    /// Starts the next connection attempt when the retry delay is over. At the start of a round through all nodes, the
    /// client first searches for further nodes; otherwise it connects at once.
    pub(super) fn retry_dial(&mut self) {
        if self.discovery.is_enabled && self.nodes.is_new_round() {
            self.phase = ClientPhase::FindingNodes;
            self.effects.push(Effect::Seek);
        } else {
            self.dial();
        }
    }

    pub(super) fn handle_found_nodes(&mut self, found: Found) {
        if self.phase != ClientPhase::FindingNodes {
            return;
        }
        self.nodes.set_discovered(found.nodes);
        let refused = &self.discovery.refused_tokens;
        let admin = found.admin.into_iter();
        let admin = admin.filter(|(key, _)| !refused.contains(key));
        self.options.admin.extend(admin);
        self.dial();
    }

    /// After the current node has opened a session, forgets the other nodes that the search found, because these may
    /// belong to another cluster.
    pub(super) fn confirm_node(&mut self) {
        if self.discovery.is_enabled {
            self.nodes.confirm_current();
        }
    }

    /// Call this if the user's token is not valid on the current node. If the client found this node by a search, the
    /// node most likely belongs to another cluster, so the client disconnects. Returns whether it has disconnected.
    pub(super) fn leave_foreign_node(&mut self) -> bool {
        let stranger = self.discovery.is_enabled && self.nodes.is_discovered();
        if stranger {
            let address = self.nodes.current();
            self.connection_lost(format!("{address} is a node of another system"), 0);
        }
        stranger
    }

    /// Adds the nodes that the current node has listed. The client will try these nodes too. A connection's first
    /// list is always reported, a later one only if it has a new node.
    pub(super) fn learn_nodes<'a>(&mut self, told: impl Iterator<Item = &'a str>, is_first: bool) {
        let here_only = self.options.stays_here;
        let known = self.nodes.known();
        let learnt = self.nodes.learn(told, here_only);
        let is_news = is_first || self.nodes.known() > known;
        if self.discovery.is_enabled && !here_only && is_news {
            self.discovery.learned_nodes = Some(learnt);
        }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use chat_protocol::{Response, UserName};
    use serde_json::json;

    use super::*;
    use crate::event::{ClientEvent, Input, Moment, Options, Reached};

    struct DiscoveryHarness {
        machine: Machine,
        now: Moment,
        effects: Vec<Effect>,
    }

    impl DiscoveryHarness {
        fn new(nodes: &[&str]) -> DiscoveryHarness {
            let options = Options {
                nodes: nodes.iter().map(ToString::to_string).collect(),
                name: UserName::parse("alice").unwrap(),
                token: None,
                take_suggestion: false,
                admin: BTreeMap::new(),
                stays_here: false,
            };
            let mut harness = DiscoveryHarness {
                machine: Machine::new(options, 7).seeking(),
                now: Moment::default(),
                effects: Vec::new(),
            };
            harness.apply(Input::Tick);
            assert_eq!(harness.take_attempts(), ["?"]);
            harness.apply(Input::Found(Found::default()));
            harness
        }

        /// Returns a client whose user has a token from an earlier session.
        fn with_token(nodes: &[&str]) -> DiscoveryHarness {
            let mut harness = DiscoveryHarness::new(nodes);
            harness.machine.options.token = Some("token".to_owned());
            harness
        }

        fn refuse_token(&mut self) {
            self.greet();
            let opening = self.session_request();
            assert_eq!(opening["token"], "token");
            self.receive(
                json!({"type": "error", "re": opening["re"], "code": "bad_token", "message": "no"}),
            );
        }

        fn apply(&mut self, input: Input) {
            self.effects.extend(self.machine.update(self.now, input));
        }

        /// Returns the addresses dialed since the last call, with `?` for each search for nodes.
        fn take_attempts(&mut self) -> Vec<String> {
            let tries = std::mem::take(&mut self.effects);
            let tries = tries.into_iter().filter_map(|effect| match effect {
                Effect::Dial(address) => Some(address),
                Effect::Seek => Some("?".to_owned()),
                _ => None,
            });
            tries.collect()
        }

        fn lose_connection(&mut self) {
            self.apply(Input::Lost("connection refused".to_owned()));
        }

        fn wait_for_retry(&mut self) {
            self.now.ms = self.machine.wake_at_ms();
            self.apply(Input::Tick);
        }

        fn find_nodes(&mut self, nodes: &[&str]) {
            let nodes = nodes.iter().map(ToString::to_string).collect();
            let admin = [("n1".to_owned(), "secret".to_owned())].into();
            self.apply(Input::Found(Found { nodes, admin }));
        }

        fn receive(&mut self, frame: serde_json::Value) {
            let frame = Response::decode(&frame.to_string()).unwrap();
            self.apply(Input::Frame(Box::new(frame)));
        }

        fn session_request(&mut self) -> serde_json::Value {
            self.last_line("user_join")
        }

        /// Returns the id of the last request of this type.
        fn request_id(&self, kind: &str) -> serde_json::Value {
            self.last_line(kind)["re"].clone()
        }

        fn last_line(&self, kind: &str) -> serde_json::Value {
            let lines = self.effects.iter().filter_map(|effect| match effect {
                Effect::Write(line) => serde_json::from_slice::<serde_json::Value>(line).ok(),
                _ => None,
            });
            let mut lines = lines.filter(|line| line["type"] == kind);
            lines.next_back().unwrap()
        }

        fn greet(&mut self) {
            let address = self.machine.nodes.current().to_owned();
            self.apply(Input::Reached(Reached::fit(address)));
            self.receive(
                json!({"type": "connect", "protocol": 1, "server": "chat/0", "node": "n1", "time": 0,
                "limits": {"line": 65536, "text": 4000, "name": 32, "room": 48, "history": 200}}),
            );
        }

        fn open_session(&mut self) {
            self.greet();
            let opening = self.session_request();
            self.receive(json!({"type": "session", "re": opening["re"], "user": "alice", "uid": "aaaa", "guest": true,
                "role": "user", "token": "token", "node": "n1"}));
            let online =
                |effect: &Effect| matches!(effect, Effect::Tell(ClientEvent::Online { .. }));
            assert!(self.effects.iter().any(online));
        }
    }

    #[test]
    fn the_client_searches_for_nodes_after_all_known_ones_have_failed() {
        let mut harness = DiscoveryHarness::new(&["a:1", "b:2"]);
        harness.lose_connection();
        harness.lose_connection();
        assert_eq!(
            harness.take_attempts(),
            ["a:1", "b:2"],
            "a start knows what is there"
        );
        harness.wait_for_retry();
        assert_eq!(harness.take_attempts(), ["?"]);
        harness.find_nodes(&["b:2", "c:3"]);
        harness.lose_connection();
        harness.lose_connection();
        harness.lose_connection();
        assert_eq!(harness.take_attempts(), ["a:1", "b:2", "c:3"]);
        harness.wait_for_retry();
        // This time, the search finds `d:4`, but no longer `c:3`.
        harness.find_nodes(&["d:4"]);
        (0..3).for_each(|_| harness.lose_connection());
        assert_eq!(harness.take_attempts(), ["?", "a:1", "b:2", "d:4"]);
    }

    #[test]
    fn a_client_that_joined_a_discovered_node_drops_all_other_addresses() {
        let mut harness = DiscoveryHarness::new(&["a:1"]);
        harness.lose_connection();
        harness.wait_for_retry();
        harness.find_nodes(&["b:2", "c:3"]);
        harness.lose_connection();
        harness.open_session();
        harness.take_attempts();
        harness.lose_connection();
        harness.wait_for_retry();
        assert_eq!(harness.take_attempts(), ["?"]);
        harness.find_nodes(&["d:4"]);
        harness.lose_connection();
        assert_eq!(harness.take_attempts(), ["b:2", "d:4"]);
    }

    #[test]
    fn a_client_leaves_a_discovered_node_that_rejects_its_token() {
        let mut harness = DiscoveryHarness::with_token(&["a:1"]);
        harness.lose_connection();
        harness.wait_for_retry();
        harness.find_nodes(&["b:2", "c:3"]);
        harness.lose_connection();
        harness.take_attempts();
        harness.refuse_token();
        assert_eq!(harness.take_attempts(), ["c:3"]);
        harness.open_session();
    }

    #[test]
    fn a_client_signs_in_by_name_when_a_configured_node_rejects_its_token() {
        let mut harness = DiscoveryHarness::with_token(&["a:1"]);
        harness.refuse_token();
        assert_eq!(harness.session_request()["name"], "alice");
    }

    #[test]
    fn the_client_reports_addresses_learned_from_a_node_once() {
        let mut harness = DiscoveryHarness::new(&["10.0.0.1:1", "10.0.0.9:1"]);
        harness.open_session();
        assert_eq!(harness.machine.take_learnt(), None);
        let told = ["10.0.0.1:1", "10.0.0.2:1", "127.0.0.1:1"];
        let told = told.map(|address| json!({"name": "n", "address": address, "up": true}));
        let re = harness.request_id("stats");
        harness.receive(
            json!({"type": "stats", "re": re, "node": "n1", "server": "chat/0", "uptime_s": 1,
            "nodes": told, "figures": []}),
        );
        let learnt = ["10.0.0.1:1", "10.0.0.2:1"].map(str::to_owned).to_vec();
        assert_eq!(harness.machine.take_learnt(), Some(learnt));
        assert_eq!(harness.machine.take_learnt(), None);
    }

    #[test]
    fn a_node_that_later_statistics_name_is_dialed_too() {
        let mut harness = DiscoveryHarness::new(&["10.0.0.1:1"]);
        harness.open_session();
        harness.take_attempts();
        let told = ["10.0.0.1:1", "10.0.0.2:1"];
        let told = told.map(|address| json!({"name": "n", "address": address, "up": true}));
        let stats = json!({"type": "stats", "node": "n1", "server": "chat/0", "uptime_s": 1, "nodes": told});
        for is_new in [true, false] {
            harness.receive(stats.clone());
            assert_eq!(harness.machine.take_learnt().is_some(), is_new);
        }
        harness.lose_connection();
        assert_eq!(harness.take_attempts(), ["10.0.0.2:1"]);
    }

    #[test]
    fn a_client_connected_to_a_configured_node_keeps_the_other_addresses() {
        let mut harness = DiscoveryHarness::new(&["a:1", "b:2"]);
        harness.lose_connection();
        harness.open_session();
        harness.take_attempts();
        harness.lose_connection();
        harness.wait_for_retry();
        harness.find_nodes(&[]);
        harness.lose_connection();
        assert_eq!(harness.take_attempts(), ["?", "a:1", "b:2"]);
    }

    #[test]
    fn an_administrators_token_that_was_refused_is_shown_to_nobody_again() {
        let mut harness = DiscoveryHarness::new(&["127.0.0.1:1"]);
        harness.lose_connection();
        harness.wait_for_retry();
        harness.find_nodes(&[]);
        harness.greet();
        assert_eq!(harness.session_request()["admin"], "secret");
        let opening = harness.session_request();
        harness.receive(
            json!({"type": "error", "re": opening["re"], "code": "forbidden", "message": "no"}),
        );
        assert!(harness.session_request().get("admin").is_none());
        harness.lose_connection();
        harness.wait_for_retry();
        harness.find_nodes(&[]);
        harness.greet();
        assert!(harness.session_request().get("admin").is_none());
    }

    #[test]
    fn search_results_that_the_client_did_not_request_are_ignored() {
        let mut harness = DiscoveryHarness::new(&["a:1"]);
        harness.find_nodes(&["b:2"]);
        harness.lose_connection();
        assert_eq!(harness.take_attempts(), ["a:1"]);
    }
}
