//! [`State::ask_node`], by which a handler sends a request together with the functions that take its answer or its failure.

use std::collections::HashMap;
use std::sync::Arc;

use chat_client::{Command, Priority};
use chat_protocol::requests::{Answer, Page, Paginated, TypedRequest};
use chat_protocol::server::ErrorFrame;
use chat_protocol::{ClientFrame, ErrorCode, Re, RoomRef, ServerFrame};

use super::requests::RoomList;
use super::{RoomRequest, State};
use crate::model::outcome::Outcome;

pub(crate) const CONNECTION_LOST: &str = "the connection was lost before the answer came";

/// During an upgrade, a node may lack a request of this version.
const NODE_TOO_OLD: &str = "this node is too old for that: ask the operator to upgrade it";

/// The requests on their way to the node and back.
#[derive(Clone, Debug, Default)]
pub(crate) struct Requests {
    /// The commands for the network client, such as all requests, in the order in which the handlers have given
    /// them. The runtime sends them after it has run the effects of the same event.
    pub outgoing: Vec<Command>,
    /// By request id. The network client answers each request, or reports it as unanswered.
    pub pending: HashMap<i64, Pending>,
    /// A list of rooms that has just come. It concerns many features, so `update` applies it.
    pub room_list: Option<RoomList>,
    /// The argument of the last `Command::Show`.
    shown: Option<Option<RoomRef>>,
    last_id: i64,
}

impl Requests {
    /// Returns the id that the next request will get.
    pub(crate) fn next_id(&self) -> i64 {
        self.last_id + 1
    }
}

/// The things for which the client asks by itself, with one request at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Topic {
    Unread,
    UnreadThreads,
    /// The open list or viewer, which is loaded again.
    LiveList,
    Directory,
    OnDemand,
    Members,
    Membership,
    Threads,
    PageTimeline,
    Pins,
    Muting,
    FollowUp,
    Monitor,
    AdminList,
    OfflineCopy,
    LinkedMessage,
    FullName,
    /// A room or conversation to which the user wants to go.
    Destination,
}

/// Why a request has no answer.
#[derive(Clone, Debug)]
pub(crate) struct Failure {
    /// `None` if the answer was lost with the connection.
    pub code: Option<ErrorCode>,
    pub why: String,
    /// The refusal as the node has sent it.
    pub error: Option<Box<ErrorFrame>>,
}

/// A request that is sent by [`Asking::then`]. Unless the caller says otherwise, a failure appears on the bottom line.
#[must_use]
pub(crate) struct Asking<'a, R> {
    state: &'a mut State,
    request: R,
    topic: Option<Topic>,
    background: Option<Priority>,
    on_failure: Stored<Failure>,
}

#[derive(Clone)]
pub(crate) struct Pending {
    pub topic: Option<Topic>,
    pub handler: Handler,
}

#[derive(Clone)]
pub(crate) enum Handler {
    /// Takes the frame that answers, or `None` if that was lost.
    Function(Stored<Option<ServerFrame>>),
    /// See [`Asking::for_room`].
    Room(String, RoomRequest),
}

type Stored<T> = Arc<dyn Fn(&mut State, T) + Send + Sync>;

/// The traits that a function needs for the state to keep it.
pub(crate) trait Keepable: Clone + Send + Sync + 'static {}

impl<T: Clone + Send + Sync + 'static> Keepable for T {}

/// The result of a function that takes an answer: nothing, or the outcome of a further request.
pub(crate) trait Handled {
    fn show_failure(self, state: &mut State);
}

impl State {
    pub(crate) fn ask_node<R: TypedRequest>(&mut self, request: R) -> Asking<'_, R> {
        let on_failure = store(|state, failure: Failure| state.flash_news(failure.why));
        Asking {
            state: self,
            request,
            topic: None,
            background: None,
            on_failure,
        }
    }

    /// Like [`State::ask_node`], for what the client asks by itself. The request waits in the network client's queue.
    pub(crate) fn ask_in_background<R: TypedRequest>(&mut self, request: R) -> Asking<'_, R> {
        self.ask_node(request).queued(Some(Priority::Normal))
    }

    /// Sends a request whose answer does not matter, such as `typing`.
    pub(crate) fn tell_node(&mut self, request: impl Into<ClientFrame>) {
        self.push_request(request.into(), None);
    }

    /// Queues commands for the network client.
    pub(crate) fn tell_client(&mut self, commands: impl IntoIterator<Item = Command>) {
        self.requests.outgoing.extend(commands);
    }

    /// Returns the request's id.
    fn push_request(&mut self, request: ClientFrame, priority: Option<Priority>) -> i64 {
        let re = self.requests.next_id();
        self.requests.last_id = re;
        self.requests.outgoing.push(Command::Ask {
            re,
            request,
            priority,
        });
        re
    }

    /// Returns all commands for the network client after an event.
    pub(crate) fn take_commands(&mut self) -> Vec<Command> {
        let shown = self
            .rooms
            .get(self.active)
            .and_then(|room| room.to_room_ref());
        let requests = &mut self.requests;
        let has_moved = requests.shown.replace(shown.clone()).as_ref() != Some(&shown);
        let mut commands = Vec::from_iter(has_moved.then_some(Command::Show(shown)));
        commands.append(&mut requests.outgoing);
        commands
    }

    pub(crate) fn is_asking(&self, topic: Topic) -> bool {
        self.requests
            .pending
            .values()
            .any(|pending| pending.topic == Some(topic))
    }

    pub(crate) fn take_pending(&mut self, re: Option<&Re>) -> Option<Pending> {
        match re {
            Some(Re::Number(re)) => self.requests.pending.remove(re),
            Some(Re::Text(_)) | None => None,
        }
    }
}

impl<R: TypedRequest> Asking<'_, R> {
    /// Lets [`State::is_asking`] find the request.
    pub(crate) fn about(mut self, topic: Topic) -> Self {
        self.topic = Some(topic);
        self
    }

    /// Sets the request's priority in the background queue. With `None`, it leaves at once.
    pub(crate) fn queued(mut self, priority: Option<Priority>) -> Self {
        self.background = priority;
        self
    }

    pub(crate) fn on_failure<H: Handled>(
        mut self,
        handle: impl FnOnce(&mut State, Failure) -> H + Keepable,
    ) -> Self {
        self.on_failure = store(handle);
        self
    }

    /// Ignores a failure, because nobody waits for the answer, and the next session asks again.
    pub(crate) fn quietly(self) -> Self {
        self.on_failure(|_, _| ())
    }

    /// Sends the request. Without a connection it fails at once, and neither function runs.
    pub(crate) fn then<H: Handled>(
        self,
        handle: impl FnOnce(&mut State, R::Answer) -> H + Keepable,
    ) -> Outcome {
        let on_failure = Arc::clone(&self.on_failure);
        let finish = store(
            move |state, frame: Option<ServerFrame>| match answer_in(frame) {
                Ok(answer) => handle(state, answer).show_failure(state),
                Err(failure) => on_failure(state, failure),
            },
        );
        self.send(Handler::Function(finish))
    }

    /// Sends a request whose answer or failure `update` applies to an open room. Unlike a function, such a request
    /// follows the room to a new name, and can be cancelled when the room closes or drops its messages.
    pub(crate) fn for_room(self, room: impl Into<String>, about: RoomRequest) -> Outcome {
        self.send(Handler::Room(room.into(), about))
    }

    fn send(self, handler: Handler) -> Outcome {
        self.state.check_online()?;
        let re = self
            .state
            .push_request(self.request.into(), self.background);
        let topic = self.topic;
        self.state
            .requests
            .pending
            .insert(re, Pending { topic, handler });
        Ok(())
    }
}

impl<R: Paginated<Answer: Keepable> + Keepable> Asking<'_, R> {
    /// Like [`Asking::then`], but joins all pages of the list.
    pub(crate) fn then_all_pages<H: Handled>(
        self,
        handle: impl FnOnce(&mut State, R::Answer) -> H + Keepable,
    ) -> Outcome {
        self.pages_after(None, store(handle))
    }

    fn pages_after(self, earlier: Option<R::Answer>, handle: Stored<R::Answer>) -> Outcome {
        let asked = self.request.clone();
        let topic = self.topic;
        let background = self.background;
        let on_failure = Arc::clone(&self.on_failure);
        self.then(
            move |state, page| match (asked.after(&page), page.with_earlier(earlier)) {
                (Some(request), all) => Asking {
                    state,
                    request,
                    topic,
                    background,
                    on_failure,
                }
                .pages_after(Some(all), handle),
                (None, all) => {
                    handle(state, all);
                    Ok(())
                }
            },
        )
    }
}

/// Clones of the state share the function, so each call runs a copy.
fn store<T, H: Handled>(handle: impl FnOnce(&mut State, T) -> H + Keepable) -> Stored<T> {
    Arc::new(move |state, input| handle.clone()(state, input).show_failure(state))
}

fn answer_in<A: Answer>(frame: Option<ServerFrame>) -> Result<A, Failure> {
    let error = match &frame {
        Some(ServerFrame::Error(error)) => Some(Box::new(error.clone())),
        _ => None,
    };
    let failure = |code, why: &str| Failure {
        code,
        why: why.to_owned(),
        error,
    };
    match frame {
        None => Err(failure(None, CONNECTION_LOST)),
        Some(ServerFrame::Error(error)) if error.code != ErrorCode::UnknownType => {
            Err(failure(Some(error.code), &error.message))
        }
        // A node that answers with another frame does not know the request either, so a retry would not help.
        Some(frame) => frame
            .into_answer()
            .map_err(|_| failure(Some(ErrorCode::UnknownType), NODE_TOO_OLD)),
    }
}

impl Failure {
    /// Returns whether the same request may succeed later.
    pub(crate) fn is_passing(&self) -> bool {
        self.code.is_none_or(ErrorCode::is_passing)
    }
}

impl Handled for () {
    fn show_failure(self, _: &mut State) {}
}

impl Handled for Outcome {
    fn show_failure(self, state: &mut State) {
        state.flash_if_failed(self);
    }
}

impl std::fmt::Debug for Pending {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Pending").field(&self.topic).finish()
    }
}
