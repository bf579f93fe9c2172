//! Builds the chat with which a test begins: a node, its people, and optionally a web bridge.

use std::net::SocketAddr;
use std::path::{Path, PathBuf};

use serde_json::json;

use super::{Client, TestNode};
use crate::support::people::{PASSWORD, accepted, at_shell, data};
use crate::support::programs::{RunningProgram, Workspace};

/// The node `n1` and its bridge, each in its own process. Some topics add methods to it.
pub struct Chat {
    pub bridge: Option<RunningProgram>,
    pub node: RunningProgram,
    pub space: Workspace,
}

#[derive(Default)]
pub struct ChatBuilder<'a> {
    space: Option<Workspace>,
    node: Option<RunningProgram>,
    node_options: &'a [&'a str],
    bridge_options: Option<&'a [&'a str]>,
    people: Vec<Person<'a>>,
    is_invite_only: bool,
}

struct Person<'a> {
    name: &'a str,
    is_owner: bool,
    rooms: &'a [&'a str],
}

impl Chat {
    pub fn data(&self) -> PathBuf {
        self.space.path("n1")
    }

    /// Returns the address of one of the bridge's ports, such as `web` or `irc`.
    pub fn port(&self, kind: &str) -> SocketAddr {
        self.bridge.as_ref().unwrap().port(kind)
    }

    /// Returns the bridge's address for plain HTTP, without a slash at its end.
    pub fn url(&self) -> String {
        format!("http://{}", self.port("web"))
    }
}

impl<'a> ChatBuilder<'a> {
    pub fn node_options(mut self, options: &'a [&'a str]) -> Self {
        self.node_options = options;
        self
    }

    /// Uses a node that the test has started itself. The bridge runs in `space`.
    pub fn running_node(mut self, space: Workspace, node: RunningProgram) -> Self {
        self.space = Some(space);
        self.node = Some(node);
        self
    }

    pub fn bridge(mut self, options: &'a [&'a str]) -> Self {
        self.bridge_options = Some(options);
        self
    }

    pub fn owner(self, name: &'a str, rooms: &'a [&'a str]) -> Self {
        self.person(name, true, rooms)
    }

    pub fn member(self, name: &'a str, rooms: &'a [&'a str]) -> Self {
        self.person(name, false, rooms)
    }

    /// Lets the first person, who must be an owner, close the chat after everybody has signed up.
    pub fn invite_only(mut self) -> Self {
        self.is_invite_only = true;
        self
    }

    /// Starts the programs of a chat without people.
    pub fn start(mut self) -> Chat {
        assert!(self.people.is_empty(), "use start_with_people");
        self.start_programs()
    }

    /// Starts the programs. Returns the people's clients in the order in which they were added.
    pub async fn start_with_people<const N: usize>(mut self) -> (Chat, [Client; N]) {
        let chat = self.start_programs();
        let address = chat.node.address().parse().unwrap();
        let people = self.sign_up(address, &chat.data()).await;
        (chat, people)
    }

    /// Starts a node in the test's own process, so that the test can look at its state.
    pub async fn start_in_process<const N: usize>(self) -> (TestNode, [Client; N]) {
        assert!(
            self.node.is_none() && self.node_options.is_empty() && self.bridge_options.is_none(),
            "use start_with_people"
        );
        let node = TestNode::start().await;
        let people = self.sign_up(node.node.listen, data(&node)).await;
        (node, people)
    }

    fn person(mut self, name: &'a str, is_owner: bool, rooms: &'a [&'a str]) -> Self {
        self.people.push(Person {
            name,
            is_owner,
            rooms,
        });
        self
    }

    fn start_programs(&mut self) -> Chat {
        let space = self.space.take().unwrap_or_else(Workspace::new);
        let node = match self.node.take() {
            Some(node) => node,
            None => space.node("n1", self.node_options),
        };
        let bridge = self
            .bridge_options
            .map(|options| space.bridge(&node, options));
        Chat {
            bridge,
            node,
            space,
        }
    }

    async fn sign_up<const N: usize>(&self, node: SocketAddr, folder: &Path) -> [Client; N] {
        let mut clients: Vec<Client> = Vec::new();
        for person in &self.people {
            let mut client = Client::connect(node).await;
            client.user_join(json!({"name": person.name})).await;
            let password = json!({"type": "password", "new": PASSWORD});
            client.session = accepted(&mut client, password).await;
            assert_eq!(client.session["rank"], "member");
            if person.is_owner {
                let rank = json!({"type": "rank", "user": person.name, "rank": "owner"});
                assert_eq!(at_shell(folder, rank).await["type"], "ok");
            }
            for room in person.rooms {
                client.join(room).await;
            }
            clients.push(client);
        }
        if self.is_invite_only {
            let close = json!({"type": "access", "access": "closed"});
            accepted(&mut clients[0], close).await;
        }
        <[Client; N]>::try_from(clients)
            .unwrap_or_else(|clients| panic!("the chat has {} people, not {N}", clients.len()))
    }
}
