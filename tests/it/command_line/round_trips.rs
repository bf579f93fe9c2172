//! Tests how many round trips the commands take through a bridge.
//!
//! Each test lists the flights of a command: the requests that leave together. A gate passes a flight on only when it is
//! complete, so a command that waits for an answer in between gets none, however fast the machine is. Each flight is one
//! round trip, after those for TCP and for the WebSocket.

use std::io::{BufRead, Write};
use std::net::SocketAddr;
use std::process::{Child, Stdio};

use serde_json::{Value, json};
use tokio::io::{self, AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpStream};
use tokio::task::{JoinHandle, JoinSet};
use tokio::time::timeout;

use crate::support::fixture::{Chat, ChatBuilder};
use crate::support::people::{PASSWORD, accepted};
use crate::support::programs::{Workspace, path_str};
use crate::support::relay::Relay;
use crate::support::{Client, DEADLINE};

const SIGN_IN: &str = "fitness user_join";

/// Ann's machine, which reaches the bridge through a relay.
struct Laptop {
    chat: Chat,
    space: Workspace,
    relay: Relay,
    ann: Client,
    bo: Client,
}

/// One connection through a gate. Dropping it closes the connection.
struct Gate {
    from_client: BufReader<OwnedReadHalf>,
    to_bridge: OwnedWriteHalf,
    /// The bytes that the bridge has not got yet.
    held: Vec<u8>,
    _answering: JoinSet<io::Result<u64>>,
}

impl Laptop {
    async fn start() -> Laptop {
        let builder = ChatBuilder::default().bridge(&[]);
        let builder = builder.owner("ann", &["ops"]).member("bo", &["ops"]);
        let (chat, [ann, bo]) = builder.start_with_people().await;
        let relay = Relay::start(chat.port("web")).await;
        let url = format!("http://{}", relay.address);
        let login = ["login", &url, "--name", "ann"];
        let space = Workspace::new();
        space.run_with("chat", &login, PASSWORD).assert_success();
        Laptop {
            chat,
            space,
            relay,
            ann,
            bo,
        }
    }

    /// Leads the next connection through a gate. The task returns that after the last flight.
    async fn expect(&self, flights: &[&str]) -> JoinHandle<Gate> {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        self.relay.lead_to(listener.local_addr().unwrap());
        let bridge = self.chat.port("web");
        let flights = Vec::from_iter(flights.iter().map(ToString::to_string));
        tokio::spawn(async move {
            let (client, _) = timeout(DEADLINE, listener.accept()).await.unwrap().unwrap();
            let mut gate = Gate::open(client, bridge).await.unwrap();
            for flight in flights {
                gate.pass(&flight).await;
            }
            gate
        })
    }

    fn start_agent(&self, options: &[&str]) -> Child {
        let mut command = self.space.command("chat", &[&["mcp"], options].concat());
        command.stdin(Stdio::piped()).spawn().unwrap()
    }

    /// Runs a command that needs no other flights than these, and returns its output.
    async fn run(&self, arguments: &[&str], flights: &[&str]) -> String {
        let gate = self.expect(flights).await;
        let output = self.space.run("chat", arguments);
        gate.await.unwrap();
        output.assert_success()
    }
}

impl Gate {
    /// Passes on the request that opens the WebSocket, and from then on all that the bridge sends.
    async fn open(client: TcpStream, bridge: SocketAddr) -> io::Result<Gate> {
        let (from_client, mut to_client) = client.into_split();
        let (mut from_bridge, mut to_bridge) = TcpStream::connect(bridge).await?.into_split();
        let mut answering = JoinSet::new();
        answering.spawn(async move { io::copy(&mut from_bridge, &mut to_client).await });
        let mut from_client = BufReader::new(from_client);
        let mut upgrade = String::new();
        while !upgrade.ends_with("\r\n\r\n") {
            assert_ne!(from_client.read_line(&mut upgrade).await?, 0);
        }
        to_bridge.write_all(upgrade.as_bytes()).await?;
        Ok(Gate {
            from_client,
            to_bridge,
            held: Vec::new(),
            _answering: answering,
        })
    }

    /// `flight` has the types of the requests, with spaces between them.
    async fn pass(&mut self, flight: &str) {
        let mut requests = Vec::new();
        while requests.len() < flight.split(' ').count() {
            let Ok(Ok(request)) = timeout(DEADLINE, self.read_request()).await else {
                break;
            };
            // A client pings whenever a busy machine keeps it waiting.
            if request != "ping" {
                requests.push(request);
            }
        }
        assert_eq!(requests.join(" "), flight);
        let held = std::mem::take(&mut self.held);
        self.to_bridge.write_all(&held).await.unwrap();
    }

    /// Reads a WebSocket frame of less than 64 KiB, and returns the type of the request in it.
    async fn read_request(&mut self) -> io::Result<String> {
        let length = match self.read(2).await?[1] & 0x7f {
            126 => u16::from_be_bytes(self.read(2).await?.try_into().unwrap()),
            short => short.into(),
        };
        let mask = self.read(4).await?;
        let mut text = self.read(length.into()).await?;
        for (byte, mask) in text.iter_mut().zip(mask.iter().cycle()) {
            *byte ^= mask;
        }
        let request: Value = serde_json::from_slice(&text)?;
        Ok(request["type"].as_str().unwrap().to_owned())
    }

    async fn read(&mut self, count: usize) -> io::Result<Vec<u8>> {
        let mut bytes = vec![0; count];
        self.from_client.read_exact(&mut bytes).await?;
        self.held.extend(&bytes);
        Ok(bytes)
    }
}

/// Calls a tool of `chat mcp`, and returns the line with its result.
fn call(agent: &mut Child, tool: &str, arguments: &Value) -> String {
    let params = json!({"name": tool, "arguments": arguments});
    let request = json!({"id": 1, "method": "tools/call", "params": params});
    writeln!(agent.stdin.as_mut().unwrap(), "{request}").unwrap();
    let output = std::io::BufReader::new(agent.stdout.as_mut().unwrap());
    output.lines().next().unwrap().unwrap()
}

#[tokio::test(flavor = "multi_thread")]
async fn send_and_tail_take_five_round_trips() {
    let laptop = Laptop::start().await;
    let send = [SIGN_IN, "keep_alive stats history", "join send"];
    laptop.run(&["send", "ops", "db2 is back"], &send).await;
    let tail = [SIGN_IN, "keep_alive stats history team", "join"];
    let printed = laptop.run(&["tail", "ops"], &tail).await;
    assert!(printed.contains("db2 is back"), "{printed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_search_with_fifty_results_takes_four_round_trips() {
    let mut laptop = Laptop::start().await;
    for number in 0..60 {
        let text = format!("deploy {number} has finished");
        laptop.bo.say("ops", &text).await;
    }
    let find = json!({"type": "find", "query": "deploy"});
    while accepted(&mut laptop.bo, find.clone()).await["indexed"] != true {}
    let printed = laptop
        .run(&["search", "deploy"], &[SIGN_IN, "keep_alive stats find"])
        .await;
    assert_eq!(printed.matches("has finished").count(), 50);
}

#[tokio::test(flavor = "multi_thread")]
async fn unread_with_many_threads_and_thread_take_five_round_trips() {
    let mut laptop = Laptop::start().await;
    let mut id = Value::Null;
    for number in 0..25 {
        let question = laptop.ann.say("ops", &format!("question {number}")).await;
        id = question["id"].clone();
        let reply = json!({"type": "send", "room": "ops", "text": "answer", "reply_to": id});
        accepted(&mut laptop.bo, reply).await;
    }
    let starts = ["linked_message"; 25].join(" ");
    let unread = [SIGN_IN, "keep_alive stats unread_messages", &starts];
    let printed = laptop.run(&["unread"], &unread).await;
    assert_eq!(printed.matches("thread of ann: question").count(), 25);

    let thread = [SIGN_IN, "keep_alive stats linked_message", "join thread"];
    let printed = laptop.run(&["thread", id.as_str().unwrap()], &thread).await;
    assert!(printed.contains("bo: answer"), "{printed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn the_list_of_rooms_takes_four_round_trips_and_the_status_three() {
    let laptop = Laptop::start().await;
    laptop
        .run(&["room", "list"], &[SIGN_IN, "keep_alive stats admin_list"])
        .await;
    let url = format!("http://{}", laptop.relay.address);
    let status = ["stats node_state alarm_counts"];
    let printed = laptop.run(&["status", "--node", &url], &status).await;
    assert!(printed.contains("n1"), "{printed}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_agent_keeps_its_connection_outside_of_rooms_and_replaces_one_that_has_died() {
    let mut laptop = Laptop::start().await;
    laptop.bo.say("ops", "db2 is back").await;
    let gate = laptop
        .expect(&[
            SIGN_IN,
            "keep_alive stats history",
            "join history",
            "urgent_messages",
            "leave unread_messages",
        ])
        .await;
    let mut agent = laptop.start_agent(&[]);
    let mut read_with = |tool: &str| {
        let result = call(&mut agent, tool, &json!({"room": "ops"}));
        assert!(result.contains("db2 is back"), "{result}");
    };
    read_with("read");
    read_with("unread");

    laptop.relay.lead_to(laptop.chat.port("web"));
    drop(gate.await.unwrap());
    read_with("read");
    assert!(agent.wait().unwrap().success());
}

#[tokio::test(flavor = "multi_thread")]
async fn the_next_message_of_an_apps_agent_takes_two_round_trips() {
    let mut laptop = Laptop::start().await;
    let create = json!({"type": "app", "name": "agent", "rooms": ["ops"], "read": true});
    let app = accepted(&mut laptop.ann, create).await;
    let token = laptop.space.path("token");
    std::fs::write(&token, app["token"].as_str().unwrap()).unwrap();
    let first = [SIGN_IN, "keep_alive stats history", "join send"];
    let next = ["leave history", "join send"];
    let gate = laptop.expect(&[&first[..], &next].concat()).await;
    let mut agent = laptop.start_agent(&["--token-file", path_str(&token)]);
    for text in ["one", "two"] {
        let result = call(&mut agent, "send", &json!({"room": "ops", "text": text}));
        assert!(result.contains("Sent to ops"), "{result}");
    }
    gate.await.unwrap();
    assert!(agent.wait().unwrap().success());
}
