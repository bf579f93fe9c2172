//! The queue that keeps a session's responses in the order of their requests.

use std::collections::VecDeque;
use std::task::{Context, Poll, ready};

use super::response::{Answer, Handling};

/// Maximum pending requests per session. At this limit the node accepts no further requests from the session. The limit
/// is high enough for a single sender to fill a whole store transaction.
pub const IN_FLIGHT_MAX: usize = 256;

/// Responses in the order of their requests.
#[derive(Default)]
pub struct AnswerQueue {
    queue: VecDeque<Handling>,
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

    /// Returns whether the session's latest request runs now, and alone.
    pub(crate) fn runs_alone(&self) -> bool {
        matches!(self.queue.front(), Some(Handling::Alone(_)))
    }

    pub fn push(&mut self, handling: Handling) {
        self.is_exclusive |= matches!(handling, Handling::Alone(_));
        self.queue.push_back(handling);
    }

    /// Returns the next response. Stays pending while no response is ready. Cancel-safe.
    pub async fn next(&mut self) -> Answer {
        std::future::poll_fn(|context| self.poll_next(context)).await
    }

    /// Returns the next response if it is ready. Otherwise, registers the waker of `context`.
    pub fn poll_next(&mut self, context: &mut Context<'_>) -> Poll<Answer> {
        let answer = match self.queue.front_mut() {
            None => return Poll::Pending,
            Some(Handling::Now(answer)) => std::mem::take(answer),
            Some(Handling::Stored(coming) | Handling::Alone(coming)) => {
                ready!(coming.as_mut().poll(context))
            }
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
        Answer::frame(ServerFrame::Pong(Pong { time, stores: None }))
    }

    fn coming() -> (oneshot::Sender<Answer>, AnswerFuture) {
        let (done, later) = oneshot::channel();
        (done, Box::pin(later.map(Result::unwrap)))
    }

    fn time(answer: Option<Answer>) -> Option<i64> {
        answer.map(|answer| match &answer.frames[0].frame {
            ServerFrame::Pong(pong) => pong.time.0,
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
