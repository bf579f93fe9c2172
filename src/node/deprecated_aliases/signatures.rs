//! Former functions whose successors take or return something else.
#![allow(deprecated)]

use std::net::IpAddr;
use std::sync::Arc;

use chat_protocol::{RoomName, ServerFrame, VersionVector};

use super::node::rooms::Member;
use crate::Shared;
use crate::online::presence::Notice;
use crate::rooms::{Channel, ChannelKey, Hub, Publishing, Signal, SubscriptionId};
use crate::session::{NodeSession, User};

pub mod bridge {
    use std::sync::Arc;

    use chat_protocol::bridge::BridgeHello;
    use tokio::net::TcpStream;

    use crate::Shared;
    use crate::transport::bridge::serve;
    use crate::transport::client_socket::ClientSocket;

    #[doc(hidden)]
    #[deprecated = "use `serve`, which also takes a connection with TLS"]
    pub async fn run(shared: Arc<Shared>, socket: TcpStream, hello: BridgeHello) {
        serve(shared, ClientSocket::new(socket), hello).await;
    }
}

pub mod links {
    use tokio::net::{TcpListener, UdpSocket};

    use crate::cluster::links::bind_listener;
    use crate::config::PeerPort;

    const ATTEMPTS_MAX: usize = 16;

    #[doc(hidden)]
    #[deprecated = "use `bind_listener`; the links need no UDP"]
    pub async fn bind(port: PeerPort) -> std::io::Result<(TcpListener, UdpSocket)> {
        // Holds the TCP ports whose UDP port is in use, so that the next attempt gets another one.
        let mut unusable = Vec::new();
        let may_choose = port.search || port.address.port() == 0;
        loop {
            let listener = bind_listener(port).await?;
            match UdpSocket::bind(listener.local_addr()?).await {
                Err(_) if may_choose && unusable.len() < ATTEMPTS_MAX => unusable.push(listener),
                socket => return Ok((listener, socket?)),
            }
        }
    }
}

pub mod render {
    use chat_protocol::server::Message;
    use chat_protocol::{Event, ServerFrame};

    use crate::online::people::RoomView;
    use crate::rooms::RingLine;
    use crate::rooms::render::event_line;
    use crate::store::Outcome;

    #[doc(hidden)]
    #[deprecated = "use `event_line`"]
    pub fn line(event: &Event, outcome: &Outcome, room: &str) -> Option<RingLine> {
        event_line(event, outcome, &RoomView::named(room.to_owned()))
    }

    #[doc(hidden)]
    #[deprecated = "use `event_line`"]
    pub fn new_message(message: Message, room: &str) -> ServerFrame {
        let room = room.to_owned();
        ServerFrame::NewMessage(Message { room, ..message })
    }
}

#[doc(hidden)]
impl Channel {
    #[deprecated = "use `subscribe`"]
    pub fn enter(&self, signal: &Arc<Signal>, id: SubscriptionId) -> Arc<Member> {
        self.subscribe(signal, id);
        let signal = Arc::clone(signal);
        Arc::new(Member { signal, id })
    }

    #[deprecated = "use `unsubscribe`"]
    pub fn leave(&self, member: &Member) {
        self.unsubscribe(&member.signal);
    }
}

#[doc(hidden)]
impl Hub {
    #[deprecated = "use `try_publish`"]
    pub fn publish(&self, stored: &VersionVector, push: impl FnOnce(&mut Publishing<'_>)) {
        self.try_publish(stored, |publishing| {
            push(publishing);
            true
        });
    }
}

#[doc(hidden)]
impl Notice {
    #[deprecated = "use `to_frame`, which can name private rooms"]
    pub fn frame(&self) -> ServerFrame {
        let room = self.rooms().first();
        self.to_frame(room.map(RoomName::to_string).unwrap_or_default())
    }
}

#[doc(hidden)]
impl NodeSession {
    #[deprecated = "use `for_client`; this counts only a connection from this machine as secure"]
    pub fn new(shared: &Arc<Shared>, address: IpAddr) -> NodeSession {
        NodeSession::for_client(shared, address, address.to_canonical().is_loopback())
    }
}

#[doc(hidden)]
impl User {
    #[deprecated = "use `enter_room`, which knows private rooms"]
    pub fn enter(&self, room: &RoomName, max: usize) -> bool {
        self.enter_room(&ChannelKey::Room(room.clone()), max)
    }

    #[deprecated = "use `leave_room`"]
    pub fn leave(&self, room: &RoomName) -> bool {
        self.leave_room(room).is_some()
    }
}
