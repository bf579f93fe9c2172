//! The results of handlers that do more than answer. Their type parameter is the answer that the table of requests names,
//! so that the compiler checks them like all others.

use std::marker::PhantomData;

use chat_protocol::{Re, Refusal, Response, ServerFrame};
use futures_util::FutureExt;

use crate::session::{Answer, Effect, Handling};

/// An answer of the type `A` or a refusal, with the notices around it and its effects on the session.
pub(crate) struct Reply<A> {
    answer: Answer,
    of: PhantomData<fn() -> A>,
}

impl<A: Into<ServerFrame>> Reply<A> {
    pub fn to(re: Option<Re>, answer: A) -> Reply<A> {
        Reply::new(Answer::frame(Response::to(re, answer)))
    }
}

impl<A> Reply<A> {
    fn new(answer: Answer) -> Reply<A> {
        Reply {
            answer,
            of: PhantomData,
        }
    }

    /// Returns a reply without a frame, for a request that has no answer or gets it by an effect.
    pub fn none() -> Reply<A> {
        Reply::new(Answer::none())
    }

    pub fn refused(re: Option<Re>, refusal: Refusal) -> Reply<A> {
        Reply::new(Answer::refused(re, refusal))
    }

    pub fn and(self, effect: Effect) -> Reply<A> {
        Reply::new(self.answer.and(effect))
    }

    pub fn preceded_by(mut self, notice: Option<ServerFrame>) -> Reply<A> {
        self.answer.frames.splice(..0, notice.map(Response::from));
        self
    }

    pub fn followed_by(mut self, later: Answer) -> Reply<A> {
        self.answer.frames.extend(later.frames);
        self.answer.effects.extend(later.effects);
        self
    }

    pub fn into_answer(self) -> Answer {
        self.answer
    }
}

/// A handler returns either its bare answer or a [`Reply`].
pub(crate) trait IntoReply<A> {
    fn into_reply(self, re: Option<Re>) -> Reply<A>;
}

impl<A: Into<ServerFrame>> IntoReply<A> for A {
    fn into_reply(self, re: Option<Re>) -> Reply<A> {
        Reply::to(re, self)
    }
}

impl<A> IntoReply<A> for Reply<A> {
    fn into_reply(self, _: Option<Re>) -> Reply<A> {
        self
    }
}

/// A request that has begun, and will have a [`Reply`]. [`Handling`] explains the three kinds.
pub(crate) struct Started<A> {
    handling: Handling,
    of: PhantomData<fn() -> A>,
}

impl<A: 'static> Started<A> {
    fn new(handling: Handling) -> Started<A> {
        Started {
            handling,
            of: PhantomData,
        }
    }

    pub fn now(reply: Reply<A>) -> Started<A> {
        Started::new(Handling::Now(reply.answer))
    }

    pub fn refused(re: Option<Re>, refusal: Refusal) -> Started<A> {
        Started::now(Reply::refused(re, refusal))
    }

    pub fn stored(reply: impl Future<Output = Reply<A>> + Send + 'static) -> Started<A> {
        Started::new(Handling::Stored(Box::pin(reply.map(Reply::into_answer))))
    }

    pub fn alone(reply: impl Future<Output = Reply<A>> + Send + 'static) -> Started<A> {
        Started::new(Handling::Alone(Box::pin(reply.map(Reply::into_answer))))
    }

    pub fn into_handling(self) -> Handling {
        self.handling
    }
}
