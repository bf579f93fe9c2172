//! Converts committed events to the frames that clients get. This module does no I/O.

use chat_protocol::server::{Message, MessageUpdate, TopicChanged};
use chat_protocol::{Body, Event, ServerFrame};

use super::ring::RingLine;
use crate::online::people::RoomView;
use crate::store::{Outcome, UpdateKind};

/// Encodes the frame that announces a committed event to clients; `None` if the event is invisible to clients. `view`
/// is the room as these clients see it.
pub fn event_line(event: &Event, outcome: &Outcome, view: &RoomView) -> Option<RingLine> {
    let room = &view.label;
    let frame = match outcome {
        Outcome::Message(message) | Outcome::Moved(message) => message_frame(message.clone(), view),
        Outcome::Updated {
            kind,
            view: message,
        } => {
            let mut frame = update(event, *kind, message, room);
            if let ServerFrame::MessageUpdate(update) = &mut frame {
                view.apply_to_update(update);
            }
            frame
        }
        Outcome::Early(early) => ServerFrame::MessageUpdate(MessageUpdate {
            room: room.clone(),
            ..early.clone()
        }),
        Outcome::Topic => topic(event, room)?,
        Outcome::Hidden => return None,
    };
    Some(RingLine {
        bytes: frame.encode().into(),
        place: Some((event.origin.clone(), event.seq)),
        received_at: None,
        except: None,
    })
}

/// Returns the frame that shows a new message to clients. `view` is the room as these clients see it.
fn message_frame(mut message: Message, view: &RoomView) -> ServerFrame {
    view.apply_to(&mut message);
    ServerFrame::NewMessage(message)
}

/// Returns the frame that announces an edit, deletion or reaction. `view` is the message with `event` already applied.
pub fn update(event: &Event, kind: UpdateKind, view: &Message, room: &str) -> ServerFrame {
    let mut update = MessageUpdate {
        room: room.to_owned(),
        id: view.id.clone(),
        ts: event.ts,
        origin: event.origin.clone(),
        seq: event.seq,
        text: None,
        edited: None,
        deleted: false,
        reactions: None,
    };
    match kind {
        UpdateKind::Edit => {
            update.text.clone_from(&view.text);
            update.edited = view.edited;
        }
        UpdateKind::Delete => update.deleted = true,
        UpdateKind::Reactions => update.reactions = Some(view.reactions.clone()),
    }
    ServerFrame::MessageUpdate(update)
}

/// Returns the frame for the topic that `event` sets; `None` for other events.
pub fn topic(event: &Event, room: &str) -> Option<ServerFrame> {
    let Body::Topic { topic } = &event.body else {
        return None;
    };
    Some(ServerFrame::Topic(TopicChanged {
        room: room.to_owned(),
        topic: topic.clone(),
        user: event.name.as_str().to_owned(),
        ts: event.ts,
        origin: event.origin.clone(),
        seq: event.seq,
    }))
}
