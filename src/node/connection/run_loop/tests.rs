//! Tests that a user who loses access to a room or to the account does not get the frames that were already queued for
//! the connection.

use std::net::SocketAddr;
use std::sync::Arc;

use tokio::net::{TcpListener, TcpStream};

use crate::node::connection::{Connection, Mode};
use crate::node::dispatch::tests::{EXPEL, JOIN, ask, room_of_two};
use crate::node::facts::SignedOut;

const WAITING: &str = concat!(
    r#"{"type":"new_message","room":"&leads","text":"a secret"}"#,
    "\n",
    r#"{"type":"new_message","room":"lobby","text":"lunch?"}"#,
    "\n"
);

async fn socket() -> (TcpStream, TcpStream) {
    let listener = TcpListener::bind(SocketAddr::from(([127, 0, 0, 1], 0)))
        .await
        .unwrap();
    let client = TcpStream::connect(listener.local_addr().unwrap());
    let (client, accepted) = tokio::join!(client, listener.accept());
    (client.unwrap(), accepted.unwrap().0)
}

#[tokio::test]
async fn lines_that_wait_for_a_slow_client_are_dropped_with_the_room_and_with_the_account() {
    let folder = tempfile::tempdir().unwrap();
    let (node, mut alice, mut bob) = room_of_two(folder.path()).await;
    ask(&mut bob, JOIN).await;
    let (client, accepted) = socket().await;
    let address = accepted.peer_addr().unwrap();
    let mut connection = Connection::new(Arc::clone(&node.shared), accepted, address);
    connection.session = bob;
    connection.mode = Mode::Json;
    let output = |connection: &mut Connection| {
        String::from_utf8(connection.output.buffer().to_vec()).unwrap()
    };
    connection
        .output
        .buffer()
        .extend_from_slice(WAITING.as_bytes());
    ask(&mut alice, EXPEL).await;
    for lost in connection.session.check_accounts().unwrap() {
        connection.leave_lost_room(lost);
    }
    let left = output(&mut connection);
    assert!(
        !left.contains("a secret") && left.contains("lunch?"),
        "{left}"
    );
    assert!(left.contains("expelled"), "{left}");

    connection.end_signed_out(SignedOut::Removed);
    let left = output(&mut connection);
    assert!(
        !left.contains("lunch?") && left.contains("disconnect"),
        "{left}"
    );
    drop((connection, client, alice));
    node.stop().await;
}
