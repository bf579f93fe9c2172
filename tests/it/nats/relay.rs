//! A relay between one node and its NATS server, with which a test cuts the node off.

use std::collections::BTreeSet;
use std::io;
use std::net::SocketAddr;

use chat::node::cluster::nats::NatsServer;
use tokio::io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader};
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::watch;

use super::documented_config::server_url;

pub struct NatsRelay {
    address: SocketAddr,
    cuts: watch::Sender<RelayCuts>,
}

#[derive(Default)]
struct RelayCuts {
    /// True if nothing passes. The connection stays open, as with a pulled cable.
    is_isolated: bool,
    /// The nodes whose messages do not pass.
    unheard: BTreeSet<String>,
    /// The beginning of the subjects that do not pass.
    dropped: Option<&'static str>,
}

impl NatsRelay {
    pub async fn start(server: SocketAddr) -> NatsRelay {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let address = listener.local_addr().unwrap();
        let (cuts, seen) = watch::channel(RelayCuts::default());
        tokio::spawn(async move {
            while let Ok((node, _)) = listener.accept().await {
                tokio::spawn(relay(node, server, seen.clone()));
            }
        });
        NatsRelay { address, cuts }
    }

    /// Returns the relay's address, as the node's only NATS server.
    pub fn server(&self) -> NatsServer {
        server_url(self.address).parse().unwrap()
    }

    pub fn isolate(&self) {
        self.cuts.send_modify(|cuts| cuts.is_isolated = true);
    }

    /// Drops the messages of the named node.
    pub fn drop_messages_of(&self, node: &str) {
        self.cuts
            .send_modify(|cuts| drop(cuts.unheard.replace(node.to_owned())));
    }

    pub fn drop_subjects(&self, prefix: &'static str) {
        self.cuts.send_modify(|cuts| cuts.dropped = Some(prefix));
    }

    pub fn heal(&self) {
        self.cuts.send_replace(RelayCuts::default());
    }
}

async fn relay(
    mut node: TcpStream,
    server: SocketAddr,
    cuts: watch::Receiver<RelayCuts>,
) -> io::Result<()> {
    let mut server = TcpStream::connect(server).await?;
    node.set_nodelay(true)?;
    server.set_nodelay(true)?;
    let ((mut from_node, to_node), (from_server, mut to_server)) = (node.split(), server.split());
    let mut changes = cuts.clone();
    tokio::select! {
        biased;
        _ = changes.wait_for(|cuts| cuts.is_isolated) => {}
        _ = tokio::io::copy(&mut from_node, &mut to_server) => {}
        _ = filter_messages(from_server, to_node, &cuts) => {}
    }
    let _ = changes.wait_for(|cuts| !cuts.is_isolated).await;
    Ok(())
}

async fn filter_messages(
    from: impl AsyncRead + Unpin,
    mut to: impl AsyncWrite + Unpin,
    cuts: &watch::Receiver<RelayCuts>,
) -> io::Result<()> {
    let mut from = BufReader::new(from);
    let mut line = String::new();
    while from.read_line(&mut line).await? > 0 {
        let (mut payload, mut passes) = (Vec::new(), true);
        if let ["MSG" | "HMSG", subject, .., bytes] =
            line.split_whitespace().collect::<Vec<_>>()[..]
        {
            payload.resize(bytes.parse::<usize>().unwrap() + "\r\n".len(), 0);
            from.read_exact(&mut payload).await?;
            // A subject ends with the name of its sender, or of the sender's log.
            let sender = subject
                .rsplit('.')
                .next()
                .and_then(|last| last.split('-').next());
            let cuts = cuts.borrow();
            passes = !cuts.unheard.contains(sender.unwrap())
                && !cuts
                    .dropped
                    .is_some_and(|prefix| subject.starts_with(prefix));
        }
        if passes {
            to.write_all(&[line.as_bytes(), &payload].concat()).await?;
        }
        line.clear();
    }
    Ok(())
}
