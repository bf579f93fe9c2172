//! The link to a node: finds a reachable node, proves that the web bridge knows the cluster's secret, transfers the
//! frames of all browsers, and fails over to another node when the linked node is lost or unfit.
//!
//! A killed node resets the connection, which the web bridge notices at once. A silent node counts as lost after five
//! seconds. A new connection counts only after a large packet has passed in each direction.

use std::collections::BTreeSet;
use std::io;
use std::time::{Duration, Instant};

use chat_common::dial;
use chat_common::packet_size::probe_bytes;
use chat_common::starttls::{self, cluster_fingerprint};
use chat_common::ticks;
use chat_protocol::accounts::Access;
use chat_protocol::bridge::NO_NODE_FRAME;
use chat_protocol::bridge::handshake::{FEATURE_MARKS, TLS_MARK};
use chat_protocol::bridge::{
    Auth, BridgeHello, BridgeReady, Challenge, LINK_LINE_BYTES_MAX, LINK_PING_EVERY_MS,
    LINK_SILENCE_MAX_MS, LinkNonce, ToNode,
};
use chat_protocol::cluster_secret::Secret;
use chat_protocol::server::Connect;
use chat_protocol::version::{OLDEST_SUPPORTED, VERSION_MARK, Version};
use chat_protocol::{ErrorCode, Refusal, ServerFrame};
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::time::{timeout, timeout_at};

use super::Gateway;
use super::announcements::Announcements;
use super::switchboard::core::PONG_EVERY;
use super::switchboard::{LinkState, LinkTerms, Switchboard};

/// How long a node may take to accept the link and prove that it knows the secret. After this time, the web bridge
/// tries the next node.
const OPEN_TIMEOUT: Duration = Duration::from_secs(2);

/// The delay before the web bridge tries all nodes again, if none accepted the link. It doubles after each failed
/// round, up to the maximum.
const RETRY_DELAY_MIN: Duration = Duration::from_millis(50);
const RETRY_DELAY_MAX: Duration = Duration::from_secs(1);

/// How often a web bridge without a link checks for requests that have waited too long.
const OUTAGE_CHECK_EVERY: Duration = Duration::from_millis(250);

/// Another node must be better for this long before the bridge moves. Equally slow nodes stall within less time.
const BETTER_FOR: Duration = Duration::from_secs(2);

/// Maximum number of bytes of one read from the node.
const READ_BYTES: usize = 64 * 1024;

/// Maximum number of bytes of a line in the handshake, including the node's greeting.
const HANDSHAKE_LINE_BYTES_MAX: u64 = 4096;

/// Why the web bridge could not link to an address.
#[derive(Debug, thiserror::Error)]
enum OpenError {
    #[error("cannot be reached: {0}")]
    Unreachable(#[from] io::Error),
    #[error("took too long to answer")]
    TimedOut,
    #[error("is not a node of this bridge's cluster: the secrets differ")]
    Refused,
    #[error("does not speak this bridge's protocol")]
    NotANode,
    #[error("at {0} is too old for this bridge: upgrade it to {OLDEST_SUPPORTED} or later")]
    TooOld(String),
    #[error("answers, but only small packets pass; check the network's MTU")]
    SmallPackets,
}

/// The two halves of a connection, with or without TLS.
type Reader = BufReader<Box<dyn AsyncRead + Send + Unpin>>;
type Writer = Box<dyn AsyncWrite + Send + Unpin>;

/// A connection to a node on which both sides have proved that they know the cluster's secret.
struct OpenLink {
    reader: Reader,
    writer: Writer,
    node: String,
    terms: LinkTerms,
    announcements: Announcements,
    /// The questions that the node answers.
    asks: Vec<String>,
    probe_bytes: usize,
}

/// Keeps the bridge linked to a node. Never returns.
pub async fn run(gateway: &Gateway, secret: &Secret) {
    let switchboard = &*gateway.switchboard;
    tokio::join!(
        send_pongs(switchboard),
        watch_outages(switchboard),
        keep_linked(gateway, secret)
    );
}

async fn send_pongs(switchboard: &Switchboard) {
    let mut ticks = ticks::every(PONG_EVERY);
    loop {
        ticks.tick().await;
        switchboard.lock().send_pongs();
    }
}

/// Sleeps for as long as there is a link.
async fn watch_outages(switchboard: &Switchboard) {
    let mut link = switchboard.link.subscribe();
    let is_down = |state: &LinkState| !matches!(state, LinkState::Up { .. });
    while link.wait_for(is_down).await.is_ok() {
        ticks::pause(OUTAGE_CHECK_EVERY).await;
        switchboard.lock().give_up_waiting(Instant::now());
    }
}

async fn keep_linked(gateway: &Gateway, secret: &Secret) {
    let switchboard = &*gateway.switchboard;
    let mut lost = None;
    let mut delay = RETRY_DELAY_MIN;
    // The last logged reason why there is no link, so that the web bridge does not log the same reason again.
    let mut told = None;
    // A link to a node that is better, or answers a question which the linked node does not know.
    let mut next = None;
    loop {
        let addresses = gateway.nodes.starting_after(lost.as_deref());
        let found = match next.take() {
            Some(next) => Ok(next),
            None => first_reachable(gateway, &addresses, secret).await,
        };
        let (address, open) = match found {
            Ok(found) => found,
            Err(error) => {
                report_down(switchboard, &error, &mut told);
                tokio::time::sleep(delay).await;
                delay = (delay * 2).min(RETRY_DELAY_MAX);
                continue;
            }
        };
        delay = RETRY_DELAY_MIN;
        told = None;
        let node = open.node.clone();
        tracing::info!(node, address, "linked to a node");
        switchboard.lock().link_up(Instant::now(), open.terms);
        switchboard.lock().asks.set_known(Some(open.asks));
        let fitness = gateway.nodes.fitness(&address).unwrap_or_default();
        switchboard.lock().set_fitness(fitness);
        switchboard.link.send_replace(LinkState::Up {
            node,
            address: address.clone(),
            secure: open.terms.accepts_secure,
        });
        let ended = tokio::select! {
            ended = read(switchboard, open.reader) => ended,
            ended = write(switchboard, open.writer, open.announcements) => ended,
            found = better_node(gateway, secret, &address) => {
                next = Some(found);
                Ok(())
            }
            found = node_for_asks(gateway, secret, &address, &open.node) => {
                next = Some(found);
                Ok(())
            }
        };
        switchboard.lock().link_lost(Instant::now());
        switchboard.link.send_replace(LinkState::Down);
        if let Err(error) = ended {
            tracing::warn!(%error, address, "the connection to the node is lost");
        }
        lost = Some(address);
    }
}

/// Passes the linked node's fitness on to the sessions, and returns a link to a node that is fitter, or as fit and upgraded.
async fn better_node(gateway: &Gateway, secret: &Secret, linked: &str) -> (String, OpenLink) {
    let mut changes = gateway.nodes.subscribe_probed();
    let mut moves_at = None;
    loop {
        let own = gateway.nodes.probed(linked);
        let better = own.map_or_else(Vec::new, |own| gateway.nodes.better_than(own));
        let Some(own) = own.filter(|_| !better.is_empty()) else {
            moves_at = None;
            if let Some(own) = own {
                gateway.switchboard.lock().set_fitness(own.fitness);
            }
            let _ = changes.changed().await;
            continue;
        };
        // The sessions are not told yet, because they need not move if the bridge does.
        let deadline = *moves_at.get_or_insert_with(|| tokio::time::Instant::now() + BETTER_FOR);
        if timeout_at(deadline, changes.changed()).await.is_ok() {
            continue;
        }
        let fitness = own.fitness;
        if let Ok(found) = first_reachable(gateway, &better, secret).await {
            if gateway.nodes.fitness(&found.0) > Some(fitness) {
                tracing::warn!(
                    address = linked,
                    ?fitness,
                    "the node is unfit; failing over"
                );
            } else {
                tracing::info!(
                    address = linked,
                    "the node is older than this bridge; switching to an upgraded node"
                );
            }
            return found;
        }
        moves_at = None;
        gateway.switchboard.lock().set_fitness(fitness);
    }
}

/// Waits for a question that the linked node does not know, and returns a link to a node that does. If there is none,
/// refuses the question and waits for the next.
async fn node_for_asks(
    gateway: &Gateway,
    secret: &Secret,
    linked_address: &str,
    linked_node: &str,
) -> (String, OpenLink) {
    let switchboard = &gateway.switchboard;
    loop {
        let unknown = switchboard.lock().asks.unknown();
        let Some(ask) = unknown else {
            switchboard.asked.notified().await;
            continue;
        };
        let mut old = BTreeSet::from([linked_node.to_owned()]);
        let mut others = gateway.nodes.all();
        others.retain(|address| address != linked_address);
        for address in others {
            let Ok(open) = open(gateway, &address, secret).await else {
                continue;
            };
            if open.asks.iter().any(|known| known == ask) {
                tracing::info!(
                    ask,
                    "{linked_node} is too old for a request; switching to another node"
                );
                return (address, open);
            }
            old.insert(open.node);
        }
        let what = ask.replace('_', "-");
        let old = Vec::from_iter(old).join(", ");
        let message = format!("no node that can be reached knows {what}: upgrade {old}");
        tracing::warn!("{message}");
        let refusal = Refusal::new(ErrorCode::Unavailable, message);
        switchboard.lock().asks.refuse(ask, refusal);
    }
}

/// Tries the addresses in turn. If all fail, it returns the most useful error: a node's refusal, if there was one.
async fn first_reachable(
    gateway: &Gateway,
    addresses: &[String],
    secret: &Secret,
) -> Result<(String, OpenLink), OpenError> {
    let mut worst = OpenError::TimedOut;
    for address in addresses {
        match open(gateway, address, secret).await {
            Ok(open) => return Ok((address.clone(), open)),
            Err(error) => {
                tracing::debug!(address, "a node {error}");
                if !matches!(worst, OpenError::Refused | OpenError::TooOld(_)) {
                    worst = error;
                }
            }
        }
    }
    Err(worst)
}

/// Records that no node accepted the link, and logs the reason if it changed. When an outage begins, it also tells the
/// browsers.
fn report_down(switchboard: &Switchboard, error: &OpenError, told: &mut Option<String>) {
    let (state, advice) = match error {
        OpenError::Refused => (
            LinkState::Refused,
            format!("a node {error}; give both the same --secret-file"),
        ),
        OpenError::TooOld(_) => (LinkState::Down, format!("the node {error}")),
        _ => (LinkState::Down, String::new()),
    };
    switchboard.link.send_replace(state);
    switchboard.lock().has_only_old_nodes = matches!(error, OpenError::TooOld(_));
    if told.is_none() {
        let core = switchboard.lock();
        core.outboxes()
            .for_each(|outbox| outbox.push_droppable(NO_NODE_FRAME.into()));
    }
    if told.as_ref() == Some(&advice) {
        return;
    }
    if advice.is_empty() {
        tracing::warn!("no node can be reached");
    } else {
        tracing::error!("{advice}");
    }
    *told = Some(advice);
}

async fn open(gateway: &Gateway, address: &str, secret: &Secret) -> Result<OpenLink, OpenError> {
    let opening = timeout(OPEN_TIMEOUT, shake_hands(gateway, address, secret));
    let mut link = opening.await.unwrap_or(Err(OpenError::TimedOut))?;
    if !probe(&mut link).await? {
        tracing::warn!(address, "a node {}", OpenError::SmallPackets);
        return Err(OpenError::SmallPackets);
    }
    Ok(link)
}

/// Sends enough pings to fill a packet. The node answers them together, and so fills one too. It sends
/// nothing else, because the link has no session yet. Returns false if the answers stop; a slow link passes.
async fn probe(link: &mut OpenLink) -> io::Result<bool> {
    let mut pings = Vec::new();
    let mut count = 0;
    while pings.len() < link.probe_bytes {
        ToNode::Ping { number: u32::MAX }.write(&mut pings);
        count += 1;
    }
    let silence_max = Duration::from_millis(LINK_SILENCE_MAX_MS);
    match timeout(silence_max, write_all(&mut link.writer, &pings)).await {
        Ok(written) => written?,
        Err(_) => return Ok(false),
    }
    for _ in 0..count {
        match timeout(silence_max, read_handshake_line(&mut link.reader)).await {
            Ok(line) => drop(line?),
            Err(_) => return Ok(false),
        }
    }
    Ok(true)
}

async fn shake_hands(
    gateway: &Gateway,
    address: &str,
    secret: &Secret,
) -> Result<OpenLink, OpenError> {
    let NodeConnection {
        mut reader,
        mut writer,
        is_private,
        is_closed,
        probe_bytes,
    } = connect(address, secret).await?;
    let mut random = [0; 16];
    getrandom::fill(&mut random).map_err(io::Error::other)?;
    // Guards against a TLS downgrade. If the node is on another machine and no offer of TLS has arrived, the web bridge
    // adds `TLS_MARK` to its name. A node that did offer TLS then knows that an attacker has removed the offer. A local
    // connection never gets `TLS_MARK`, even if the local port is a tunnel to another machine.
    let mark = if is_private { "" } else { TLS_MARK };
    let process = std::process::id();
    let version = env!("CARGO_PKG_VERSION");
    let name = format!("web-{process}{VERSION_MARK}{version}{FEATURE_MARKS}{mark}");
    let hello = BridgeHello {
        exposure: gateway.exposure,
        ..BridgeHello::new(&name, LinkNonce::new(random))
    };
    write_json(&mut writer, &hello).await?;
    let challenge: Challenge = read_json(&mut reader).await?;
    write_json(&mut writer, &Auth::new(secret, &hello, &challenge)).await?;
    let ready: BridgeReady = read_json(&mut reader).await?;
    if !ready.proves(secret, &hello, &challenge) {
        return Err(OpenError::Refused);
    }
    Ok(OpenLink {
        reader,
        writer,
        announcements: Announcements::new(gateway),
        // Questions and answers have passwords and tokens in them.
        asks: if is_private { ready.asks } else { Vec::new() },
        node: ready.node,
        probe_bytes,
        terms: LinkTerms {
            accepts_secure: is_private,
            is_closed,
        },
    })
}

/// A connection to a node, before the handshake in which both sides prove that they know the cluster's secret.
struct NodeConnection {
    reader: Reader,
    writer: Writer,
    /// Whether the connection uses TLS or stays within this machine, so that nobody can eavesdrop on it.
    is_private: bool,
    /// Whether the chat is closed, so that no new guests can join.
    is_closed: bool,
    probe_bytes: usize,
}

/// Connects to a node, and upgrades to TLS if the node offers it and is on another machine.
async fn connect(address: &str, secret: &Secret) -> Result<NodeConnection, OpenError> {
    let mut stream = dial::connect(address).await?;
    stream.set_nodelay(true)?;
    let is_local = starttls::is_local(&stream);
    let probe_bytes = probe_bytes(&stream);
    let greeting = parse_greeting(&starttls::read_greeting(&mut stream).await?)?;
    if Version::of_server(&greeting.server) < OLDEST_SUPPORTED {
        return Err(OpenError::TooOld(address.to_owned()));
    }
    if is_local || greeting.tls.is_none() {
        let (reader, writer) = stream.into_split();
        return Ok(NodeConnection {
            reader: BufReader::with_capacity(READ_BYTES, Box::new(reader) as Box<_>),
            writer: Box::new(writer),
            is_private: is_local,
            is_closed: greeting.access == Access::Closed,
            probe_bytes,
        });
    }
    let (stream, shown) = starttls::secure(stream).await?;
    if shown.fingerprint != cluster_fingerprint(secret).map_err(io::Error::other)? {
        return Err(OpenError::Refused);
    }
    let (reader, writer) = tokio::io::split(stream);
    let mut reader: Reader = BufReader::with_capacity(READ_BYTES, Box::new(reader));
    let greeting = parse_greeting(read_handshake_line(&mut reader).await?.as_bytes())?;
    Ok(NodeConnection {
        reader,
        writer: Box::new(writer),
        is_private: true,
        is_closed: greeting.access == Access::Closed,
        probe_bytes,
    })
}

fn parse_greeting(line: &[u8]) -> Result<Connect, OpenError> {
    match std::str::from_utf8(line).map(ServerFrame::decode) {
        Ok(Ok(ServerFrame::Connect(greeting))) => Ok(greeting),
        _ => Err(OpenError::NotANode),
    }
}

async fn write_json(to: &mut Writer, line: &impl serde::Serialize) -> io::Result<()> {
    let mut bytes = serde_json::to_vec(line).map_err(io::Error::other)?;
    bytes.push(b'\n');
    write_all(to, &bytes).await
}

/// Writes the bytes and flushes them. Without the flush, some could stay in the TLS buffer.
async fn write_all(to: &mut Writer, bytes: &[u8]) -> io::Result<()> {
    to.write_all(bytes).await?;
    to.flush().await
}

async fn read_json<T: serde::de::DeserializeOwned>(from: &mut Reader) -> Result<T, OpenError> {
    let line = read_handshake_line(from).await?;
    serde_json::from_str(&line).map_err(|_| match ServerFrame::decode(&line) {
        Ok(ServerFrame::Error(_)) => OpenError::Refused,
        _ => OpenError::NotANode,
    })
}

async fn read_handshake_line(from: &mut Reader) -> io::Result<String> {
    let mut line = String::new();
    let read = from
        .take(HANDSHAKE_LINE_BYTES_MAX)
        .read_line(&mut line)
        .await?;
    if read == 0 {
        return Err(io::ErrorKind::UnexpectedEof.into());
    }
    Ok(line)
}

async fn read(switchboard: &Switchboard, mut from: Reader) -> io::Result<()> {
    let silence_max = Duration::from_millis(LINK_SILENCE_MAX_MS);
    let mut part: Vec<u8> = Vec::new();
    loop {
        let silent = || io::Error::new(io::ErrorKind::TimedOut, "the node has stopped answering");
        let bytes = timeout(silence_max, from.fill_buf())
            .await
            .map_err(|_| silent())??;
        if bytes.is_empty() {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        let taken = bytes.len();
        let whole = bytes
            .iter()
            .rposition(|b| *b == b'\n')
            .map_or(0, |at| at + 1);
        if whole > 0 {
            part.extend_from_slice(&bytes[..whole]);
            deliver_lines(switchboard, &part)?;
            part.clear();
        }
        part.extend_from_slice(&bytes[whole..]);
        from.consume(taken);
        if part.len() > LINK_LINE_BYTES_MAX {
            return Err(io::Error::other("the node's line is too long"));
        }
        part.shrink_to(READ_BYTES);
    }
}

/// Passes lines from the node to the switchboard, which distributes them to the browsers. Locks the switchboard only
/// once for all lines.
fn deliver_lines(switchboard: &Switchboard, lines: &[u8]) -> io::Result<()> {
    let text = std::str::from_utf8(lines).map_err(io::Error::other)?;
    let mut core = switchboard.lock();
    if core.receive_lines(text).is_err() {
        tracing::warn!("the node sent a frame that this bridge does not know");
    }
    if core.has_output() {
        switchboard.output_ready.notify_one();
    }
    Ok(())
}

async fn write(
    switchboard: &Switchboard,
    mut to: Writer,
    mut announcements: Announcements,
) -> io::Result<()> {
    let mut pings = ticks::every(Duration::from_millis(LINK_PING_EVERY_MS));
    let mut number = 0u32;
    loop {
        // The loop runs at least once per ping interval, so the node soon learns when the web bridge has renewed its
        // certificate.
        let mut output = announcements.take_lines();
        output.append(&mut switchboard.lock().take_output());
        if !output.is_empty() {
            write_all(&mut to, &output).await?;
            continue;
        }
        tokio::select! {
            () = switchboard.output_ready.notified() => {}
            _ = pings.tick() => {
                number = number.wrapping_add(1);
                switchboard.lock().ping(number);
            }
        }
    }
}
