//! The panels. An [`Overlay`](super::state::Overlay), such as the prompt for a password, can open above a panel.

pub(crate) mod admin;

use chat_protocol::bridge::ssh_session::KeyFingerprint;
use chat_protocol::files::FileLink;
use chat_protocol::requests::ThreadState;
use chat_protocol::{Ts, Uid};
use crossterm::event::KeyEvent;
use ratatui::layout::Position;
use ratatui::text::Line;

use super::factor_prompt::FactorPrompt;
use super::files::previews::Viewer;
use super::files::text_view::TextView;
use super::live_list::{Freshness, ViewedMessage};
use super::message_list::MessageList;
use super::picker::Picker;
use crate::text::web_address::WebAddress;

/// A panel with its data. It covers the chat and the monitoring pane, and takes the user's input. An overlay, such as
/// the prompt for a password, can open on top of it.
#[derive(Clone, Debug)]
pub(crate) enum Panel {
    Messages(Box<MessageList>),
    Image(Viewer),
    /// Asks whether this SSH key shall sign this user in from now on.
    KeyQuestion(KeyFingerprint, Uid),
    SecondFactor(Box<FactorPrompt>),
    Threads(Box<ThreadList>),
    Card(Box<Card>),
    /// A text, and the panel to return to.
    Text(Box<TextView>, Option<Box<Panel>>),
    Links(Box<LinkList>),
    Admin(Box<admin::AdminPanel>),
}

/// The links and files of one message, or of all loaded ones.
#[derive(Clone, Debug)]
pub(crate) struct LinkList {
    pub source: LinkSource,
    pub all: Vec<Openable>,
    /// Those that contain the typed text.
    pub list: Picker<Openable>,
}

#[derive(Clone, Debug)]
pub(crate) enum LinkSource {
    /// The loaded messages of this room.
    Room(String, Freshness),
    Message(ViewedMessage),
    /// Only the files of a message.
    Files(ViewedMessage),
}

#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Openable {
    Address(WebAddress),
    File(FileLink),
}

/// The threads that the user follows: those with unread replies, and then the others, the last active first.
#[derive(Clone, Debug, Default)]
pub(crate) struct ThreadList {
    pub list: Picker<ThreadState>,
    /// The time before which further threads may follow.
    pub next: Option<Ts>,
    pub is_loading: bool,
    pub freshness: Freshness,
    /// Why the last request has failed.
    pub failure: Option<String>,
}

/// The card of a person in the directory.
#[derive(Clone, Debug)]
pub(crate) struct Card {
    pub uid: Uid,
    /// The room and the time of the person's newest message.
    pub last_wrote: Option<(String, Ts)>,
    pub picture: Vec<Line<'static>>,
}

impl Panel {
    /// Returns the message whose text, links or files the panel shows.
    pub(crate) fn viewed_mut(&mut self) -> Option<&mut ViewedMessage> {
        match self {
            Panel::Image(viewer) => viewer.source.as_deref_mut(),
            Panel::Text(view, _) => view.source.as_mut(),
            Panel::Links(links) => match &mut links.source {
                LinkSource::Room(..) => None,
                LinkSource::Message(viewed) | LinkSource::Files(viewed) => Some(viewed),
            },
            Panel::Messages(_)
            | Panel::Admin(_)
            | Panel::KeyQuestion(..)
            | Panel::SecondFactor(_)
            | Panel::Threads(_)
            | Panel::Card(_) => None,
        }
    }

    /// Returns the panel that appears when this one closes.
    pub(crate) fn below(self) -> Option<Panel> {
        match self {
            Panel::Image(viewer) => viewer.list.map(Panel::Messages),
            Panel::Text(_, below) => below.map(|below| *below),
            Panel::Messages(_)
            | Panel::Admin(_)
            | Panel::Links(_)
            | Panel::KeyQuestion(..)
            | Panel::SecondFactor(_)
            | Panel::Threads(_)
            | Panel::Card(_) => None,
        }
    }
}

/// An input from the user while a panel is on top.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum PanelInput<'a> {
    Key(&'a KeyEvent),
    Paste(&'a str),
    /// A step of the wheel: -1 is up, and 1 is down.
    Wheel(isize),
    /// A click on this cell of the screen.
    Click(Position),
}
