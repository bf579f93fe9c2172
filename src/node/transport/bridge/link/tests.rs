//! Tests what a link does while its web bridge does not read.

use chat_protocol::bridge::ToNode;
use tokio::net::{TcpListener, TcpStream};

use super::*;
use crate::dispatch::tests::room_of_two;
use crate::session::Handling;

#[tokio::test]
async fn with_full_output_a_running_request_ends_and_the_next_one_waits_for_room() {
    let folder = tempfile::tempdir().unwrap();
    let (node, alice, bob) = room_of_two(folder.path()).await;
    let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
    let socket = TcpStream::connect(listener.local_addr().unwrap());
    let socket = ClientSocket::new(socket.await.unwrap());
    let bridge = node.shared.metrics.bridges.add("web", "");
    let mut link = BridgeLink::new(Arc::clone(&node.shared), bridge, socket);
    let receive = |link: &mut BridgeLink, line: ToNode<'_>| {
        let mut bytes = Vec::new();
        line.write(&mut bytes);
        link.handle_line(str::from_utf8(&bytes).unwrap().trim_end());
    };
    let id = 1;
    let address = [127, 0, 0, 1].into();
    receive(
        &mut link,
        ToNode::Open {
            id,
            address,
            secure: false,
        },
    );

    let lock = Arc::new(tokio::sync::Mutex::new(()));
    let held = Arc::clone(&lock).lock_owned().await;
    let (finish, finished) = tokio::sync::oneshot::channel();
    let request = Handling::Alone(Box::pin(async move {
        finished.await.unwrap();
        drop(held);
        Answer::none()
    }));
    link.sessions.get_mut(&id).unwrap().responses.push(request);
    let json = r#"{"type":"ping"}"#;
    receive(&mut link, ToNode::Frame { id, json });
    link.output.buffer().resize(OUTPUT_BYTES_HIGH, b'\n');

    finish.send(()).unwrap();
    assert!(matches!(link.wait().await, LinkWakeup::Sessions));
    link.process_session(id);
    assert!(lock.try_lock().is_ok());
    assert_eq!(link.output.len(), OUTPUT_BYTES_HIGH);

    link.output = Output::default();
    link.process_waiting_sessions();
    assert!(
        str::from_utf8(link.output.buffer())
            .unwrap()
            .contains("pong")
    );
    drop((link, alice, bob));
    node.stop().await;
}
