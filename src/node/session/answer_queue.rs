//! The queue that keeps a session's responses in the order of their requests.

use std::collections::VecDeque;
use std::task::{Context, Poll, ready};

use chat_protocol::requests::ExtensionFrame;
use futures_util::future::BoxFuture;

use super::response::{Answer, Handling};

/// Maximum pending requests per session. At this limit the node accepts no further requests from the session. The limit
/// is high enough for a single sender to fill a whole store transaction.
pub const IN_FLIGHT_MAX: usize = 256;

/// The response to a request of either kind. An [`Answer`] can hold only the frames of version 0.2.0.
#[derive(Debug)]
pub(crate) enum Reply {
    Released(Answer),
    Extension(Box<ExtensionFrame>),
    /// The frame comes first, and says what a released error cannot.
    Explained(Box<ExtensionFrame>, Answer),
}

/// The result of starting a request of either kind.
pub(crate) enum PendingReply {
    Released(Handling),
    /// The request runs alone, like [`Handling::Alone`].
    Extension(BoxFuture<'static, Reply>),
}

/// Responses in the order of their requests.
#[derive(Default)]
pub struct AnswerQueue {
    queue: VecDeque<PendingReply>,
    /// Whether the queue contains a request that runs alone: until it has finished, the node takes no further request
    /// of the session.
    is_exclusive: bool,
}

impl AnswerQueue {
    /// Returns whether the session may take another request.
    pub fn has_room(&self) -> bool {
        !self.is_exclusive && self.queue.len() < IN_FLIGHT_MAX
    }

    pub fn is_empty(&self) -> bool {
        self.queue.is_empty()
    }

    /// Returns whether the request that runs now came after version 0.2.0, as all counts of unread messages did.
    pub(crate) fn runs_extension(&self) -> bool {
        matches!(self.queue.front(), Some(PendingReply::Extension(_)))
    }

    pub fn push(&mut self, handling: Handling) {
        self.push_reply(PendingReply::Released(handling));
    }

    pub(crate) fn push_reply(&mut self, reply: PendingReply) {
        self.is_exclusive |= matches!(
            reply,
            PendingReply::Released(Handling::Alone(_)) | PendingReply::Extension(_)
        );
        self.queue.push_back(reply);
    }

    /// Returns the next response. Stays pending while no response is ready. Cancel-safe.
    pub async fn next(&mut self) -> Answer {
        std::future::poll_fn(|context| self.poll_next(context)).await
    }

    /// Returns the next response if it is ready. Otherwise, registers the waker of `context`.
    pub fn poll_next(&mut self, context: &mut Context<'_>) -> Poll<Answer> {
        self.poll_reply(context).map(|reply| match reply {
            Reply::Released(answer) | Reply::Explained(_, answer) => answer,
            // Callers of the public methods cannot queue such a reply.
            Reply::Extension(_) => Answer::none(),
        })
    }

    /// Like [`AnswerQueue::next`], for replies of either kind.
    pub(crate) async fn next_reply(&mut self) -> Reply {
        std::future::poll_fn(|context| self.poll_reply(context)).await
    }

    pub(crate) fn poll_reply(&mut self, context: &mut Context<'_>) -> Poll<Reply> {
        let answer = match self.queue.front_mut() {
            None => return Poll::Pending,
            Some(PendingReply::Released(Handling::Now(answer))) => {
                Reply::Released(std::mem::take(answer))
            }
            Some(PendingReply::Released(Handling::Stored(coming) | Handling::Alone(coming))) => {
                Reply::Released(ready!(coming.as_mut().poll(context)))
            }
            Some(PendingReply::Extension(coming)) => ready!(coming.as_mut().poll(context)),
        };
        self.queue.pop_front();
        if self.queue.is_empty() {
            self.is_exclusive = false;
            self.queue = VecDeque::new();
        }
        Poll::Ready(answer)
    }
}

#[cfg(test)]
mod tests {
    use chat_protocol::server::Pong;
    use chat_protocol::{ServerFrame, Ts};
    use futures_util::FutureExt;
    use tokio::sync::oneshot;

    use super::*;
    use crate::session::AnswerFuture;

    fn pong(time: i64) -> Answer {
        let time = Ts(time);
        Answer::frame(ServerFrame::Pong(Pong {
            re: None,
            time,
            stores: None,
        }))
    }

    fn coming() -> (oneshot::Sender<Answer>, AnswerFuture) {
        let (done, later) = oneshot::channel();
        (done, Box::pin(later.map(Result::unwrap)))
    }

    fn time(answer: Option<Answer>) -> Option<i64> {
        answer.map(|answer| match &answer.frames[..] {
            [ServerFrame::Pong(pong)] => pong.time.0,
            other => panic!("{other:?}"),
        })
    }

    #[test]
    fn answers_come_in_the_order_of_their_requests() {
        let mut queue = AnswerQueue::default();
        let (first, waits) = coming();
        queue.push(Handling::Stored(waits));
        queue.push(Handling::Now(pong(2)));
        assert_eq!(time(queue.next().now_or_never()), None);
        first.send(pong(1)).unwrap();
        assert_eq!(time(queue.next().now_or_never()), Some(1));
        assert_eq!(time(queue.next().now_or_never()), Some(2));
        assert!(queue.is_empty());
    }

    #[test]
    fn no_request_is_accepted_during_an_exclusive_one_or_beyond_256_pending() {
        let mut queue = AnswerQueue::default();
        let (done, waits) = coming();
        queue.push(Handling::Alone(waits));
        assert!(!queue.has_room());
        done.send(pong(1)).unwrap();
        assert_eq!(time(queue.next().now_or_never()), Some(1));
        assert!(queue.has_room());
        for n in 0..IN_FLIGHT_MAX {
            assert!(queue.has_room(), "after {n}");
            queue.push(Handling::Now(pong(0)));
        }
        assert!(!queue.has_room());
    }
}
