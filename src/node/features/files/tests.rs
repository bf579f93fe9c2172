//! Tests of the limits that need no sockets.

use std::net::{Ipv4Addr, SocketAddr};
use std::time::Duration;

use bytes::Bytes;
use chat_protocol::ErrorCode;
use chat_protocol::cluster_secret::Secret;
use chat_protocol::peer::Incarnation;
use futures_util::FutureExt;

use super::reading::DOWNLOADS_MAX;
use super::*;
use crate::Node;
use crate::support::peer_channel::PeerChannel;

/// The link to a node that answers no frame about files.
struct SilentPeer;

impl PeerChannel for SilentPeer {
    fn send_frame(&self, _: Bytes) {}
}

async fn start() -> (Node, Arc<Files>, tempfile::TempDir) {
    let folder = tempfile::tempdir().unwrap();
    let config = Config {
        name: "n1".to_owned(),
        listen: SocketAddr::from((Ipv4Addr::LOCALHOST, 0)),
        peer: None,
        join: Vec::new(),
        data: folder.path().join("n1"),
        marks: folder.path().join("marks"),
        secret: Secret::new(&[b's'; 32]).unwrap(),
        copies: 2,
        rate: 0,
    };
    let node = Node::start(config).await.unwrap();
    let files = Arc::clone(node.shared().files());
    (node, files, folder)
}

#[tokio::test]
async fn the_513th_download_is_refused_until_another_ends() {
    let (_node, files, _folder) = start().await;
    let admitted = (0..DOWNLOADS_MAX).map(|_| files.admit_download().unwrap());
    let mut running: Vec<_> = admitted.collect();
    assert_eq!(
        files.admit_download().unwrap_err().code,
        ErrorCode::Unavailable
    );
    running.pop();
    assert!(files.admit_download().is_ok());
}

#[tokio::test]
async fn the_next_image_waits_for_a_decoder_whose_reader_has_left_and_survives_its_panic() {
    let (_node, files, _folder) = start().await;
    let (go_on, held) = oneshot::channel::<()>();
    let mut first = Box::pin(files.decode(move || -> Option<()> {
        let _ = held.blocking_recv();
        panic!("a damaged image");
    }));
    assert!((&mut first).now_or_never().is_none());
    drop(first);
    assert_eq!(files.decoding.available_permits(), 0);
    drop(go_on);
    assert_eq!(files.decode(|| Some(7)).await, Some(7));
}

#[tokio::test]
async fn beside_a_silent_node_an_upload_has_one_copy() {
    let (_node, files, _folder) = start().await;
    let _link = files.peers.register(Incarnation(1), Arc::new(SilentPeer));
    let key = FileKey::parse(&format!("k7q2m4zt5a3c.a/{:032}-1", 0)).unwrap();
    let spread = tokio::time::timeout(Duration::from_secs(30), files.spread(&key));
    assert_eq!(spread.await.unwrap(), 1);
}
