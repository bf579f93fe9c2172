//! Tests four kinds of clients in a room while their node is killed or hangs: the terminal client, a script that
//! follows the room, and two browsers, of which one uses a WebSocket and one polls. The nodes and the web bridge run as
//! real processes.
//!
//! Each client must receive the other node's messages exactly once and within a fixed time. Each message that a client
//! sends during the outage must arrive at the other node exactly once.

use std::net::SocketAddr;
use std::time::{Duration, Instant};

use serde_json::{Value, json};
use tokio::task::spawn_blocking;

use crate::support::Client;
use crate::support::programs::{RunningProgram, Workspace};
use crate::support::terminal::{HomeDir, Terminal};
use crate::support::web::{Browser, PollSession};

/// Clients leave a silent node after five seconds. Those of a killed node must not wait for that.
const KILL_RECOVERY_MAX: Duration = Duration::from_secs(4);

/// The time limit for clients of a hanging node, whose connections stay open, to receive messages from the other node.
const SILENCE_RECOVERY_MAX: Duration = Duration::from_secs(10);

/// The texts of the messages that are sent before the fault, during the outage and after it.
const BEFORE: &str = "said before";
const DURING: &str = "said meanwhile";
const AFTER: &str = "said later";

/// The text of a message from the terminal client, and its text after an edit during the outage.
const OWN: &str = "of the terminal";
const EDITED: &str = "of the terminal, edited";

#[derive(Clone, Copy, Debug)]
enum Fault {
    Killed,
    /// The node is suspended and its connections stay open, as after a pulled cable.
    Silent,
}

/// For each client, the time from the fault until it received the message sent during the outage.
type Delays = Vec<(&'static str, Duration)>;

#[tokio::test(flavor = "multi_thread")]
async fn clients_of_a_killed_node_receive_messages_again_without_waiting_for_a_timeout() {
    assert_recovers_within(KILL_RECOVERY_MAX, Fault::Killed).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn clients_of_a_hanging_node_receive_messages_again_within_ten_seconds() {
    assert_recovers_within(SILENCE_RECOVERY_MAX, Fault::Silent).await;
}

async fn assert_recovers_within(bound: Duration, fault: Fault) {
    let delays = measure_failover(fault).await;
    assert!(delays.iter().all(|(_, took)| *took <= bound), "{delays:?}");
}

/// Connects all clients to the first of two nodes, kills or suspends that node, and sends messages on the second.
async fn measure_failover(fault: Fault) -> Delays {
    let space = Workspace::new();
    let mut first = space.node("n1", &[]);
    let second = space.node("n2", &["--join", &first.peer_address()]);
    let nodes = format!("{},{}", first.address(), second.address());
    let web = ["--listen", "127.0.0.1:0", "--node", &nodes];
    let bridge = space.start("chat-web", &web);
    let mut speaker = Client::connect(second.address().parse().unwrap()).await;
    speaker.user_join(json!({"name": "speaker"})).await;
    speaker.join("lobby").await;

    let home = HomeDir::new();
    let crowd = Clients::join_all(&space, &home, &[&first, &second], &bridge).await;
    speaker.say("lobby", BEFORE).await;
    let mut crowd = crowd.wait_all_show(BEFORE).await.0;
    crowd.terminal.say(OWN);
    crowd.terminal.wait_for_text("of the terminal ✓");
    speaker.next_where(OWN, |f| f["text"] == OWN).await;
    // Alt+E begins an edit of the latest message. The test leaves the edit open, and sends it later, during the outage.
    crowd.terminal.press("\x1be");
    crowd.terminal.wait_for_text("✎ of the terminal");

    match fault {
        Fault::Killed => first.signal("-KILL"),
        Fault::Silent => first.signal("-STOP"),
    }
    let lost_at = Instant::now();
    let words = crowd.send_messages().await;
    let saying = async {
        speaker.say("lobby", DURING).await;
        let mut due = vec![words[0], words[1], EDITED];
        while !due.is_empty() {
            let is_due = |f: &Value| due.iter().any(|text| f["text"] == *text);
            let said = speaker
                .next_where("what was said and changed", is_due)
                .await;
            due.retain(|text| said["text"] != *text);
        }
    };
    let ((), (crowd, shown_at)) = tokio::join!(saying, crowd.wait_all_show(DURING));
    let shown = shown_at.map(|(who, at)| (who, at - lost_at)).to_vec();

    speaker.say("lobby", AFTER).await;
    let (crowd, _) = crowd.wait_all_show(AFTER).await;
    crowd.assert_shown_once(&[BEFORE, DURING, AFTER]);
    let again = speaker.drain_frames().await;
    let told = |f: &&Value| words.iter().chain([&EDITED]).any(|word| f["text"] == *word);
    let again: Vec<_> = again.iter().filter(told).collect();
    assert!(again.is_empty(), "said twice: {again:?}");
    shown
}

/// The clients in the room, each with everything that it has received.
struct Clients {
    terminal: Terminal,
    tail: (RunningProgram, Vec<String>),
    socket: (Browser, Vec<String>),
    poll: (PollSession, u64, Vec<String>),
}

impl Clients {
    async fn join_all(
        space: &Workspace,
        home: &HomeDir,
        nodes: &[&RunningProgram],
        bridge: &RunningProgram,
    ) -> Clients {
        let addresses: Vec<SocketAddr> =
            nodes.iter().map(|n| n.address().parse().unwrap()).collect();
        let mut terminal = Terminal::start(home, "terminal", &addresses, (100, 40));
        terminal.wait_for_text("connected to n1");
        let all = nodes.iter().map(|n| n.address()).collect::<Vec<_>>();
        let all = all.join(",");
        let name = ["--name", "tail"];
        let follow = ["tail", "--node", &all, "--room", "lobby", "--json", "-f"];
        let tail = space.start("chat", &[&follow[..], &name].concat());
        let web: SocketAddr = bridge.ready["web"].as_str().unwrap().parse().unwrap();
        let socket = Browser::user_in(web, "socket", "lobby").await;
        let join = json!({"type": "join", "room": "lobby"});
        let (poll, _) = PollSession::open_with(web, "poll", &[join]).await;
        Clients {
            terminal,
            tail: (tail, Vec::new()),
            socket: (socket, Vec::new()),
            poll: (poll, 0, Vec::new()),
        }
    }

    /// Sends messages from the terminal and from a browser and completes the edit, without waiting for responses.
    async fn send_messages(&mut self) -> [&'static str; 2] {
        let words = ["from the terminal", "from the browser"];
        self.terminal.say(", edited");
        self.terminal.say(words[0]);
        let send = json!({"type": "send", "room": "lobby", "text": words[1]});
        self.socket.0.send(send).await;
        words
    }

    /// Waits until every client has received `text`, and returns the time at which each of them received it.
    async fn wait_all_show(self, text: &'static str) -> (Clients, [(&'static str, Instant); 4]) {
        let mut terminal = self.terminal;
        let mut tail = self.tail;
        let mut socket = self.socket;
        let mut poll = self.poll;
        let terminal = spawn_blocking(move || {
            terminal.wait_for_text(text);
            (terminal, Instant::now())
        });
        let tail = spawn_blocking(move || {
            while !tail.1.iter().any(|shown| shown == text) {
                let line = tail.0.next_line().expect("it goes on");
                let message: Value = serde_json::from_str(&line).unwrap();
                tail.1.push(message["text"].as_str().unwrap().to_owned());
            }
            (tail, Instant::now())
        });
        let socket = async {
            while !socket.1.iter().any(|shown| shown == text) {
                let message = socket.0.next("new_message").await;
                socket.1.push(message["text"].as_str().unwrap().to_owned());
            }
            (socket, Instant::now())
        };
        let poll = async {
            while !poll.2.iter().any(|shown| shown == text) {
                let answer = poll.0.poll(poll.1, 25).await;
                poll.1 = answer.json()["next"].as_u64().unwrap();
                let messages = answer.frames().into_iter();
                let messages = messages.filter(|frame| frame["type"] == "new_message");
                poll.2
                    .extend(messages.map(|m| m["text"].as_str().unwrap().to_owned()));
            }
            (poll, Instant::now())
        };
        let (terminal, tail, socket, poll) = tokio::join!(terminal, tail, socket, poll);
        let (terminal, at_terminal) = terminal.unwrap();
        let (tail, at_tail) = tail.unwrap();
        let (socket, at_socket) = socket;
        let (poll, at_poll) = poll;
        let shown_at = [
            ("terminal", at_terminal),
            ("tail", at_tail),
            ("socket", at_socket),
            ("poll", at_poll),
        ];
        let crowd = Clients {
            terminal,
            tail,
            socket,
            poll,
        };
        (crowd, shown_at)
    }

    fn assert_shown_once(&self, texts: &[&str]) {
        let screen = self.terminal.screen();
        for text in texts {
            assert_eq!(screen.matches(text).count(), 1, "{text}:\n{screen}");
            for shown in [&self.tail.1, &self.socket.1, &self.poll.2] {
                let count = shown.iter().filter(|shown| shown == text).count();
                assert_eq!(count, 1, "{text}: {shown:?}");
            }
        }
    }
}
