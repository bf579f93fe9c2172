//! Runs a handler for a session or for a shell, and gives it what its kind in `routes` needs.

use std::sync::Arc;

use chat_protocol::{Re, Refusal, Response, ServerFrame};
use futures_util::future::BoxFuture;

use super::actor::Actor;
use super::context::{RequestContext, RequestError};
use super::refusals::needs_session;
use super::replies::Reply;
use crate::session::{Answer, Handling, NodeSession, Rights};
use crate::shared::Shared;

/// A request that has been admitted, apart from its fields.
pub(crate) struct Call<'a> {
    pub caller: Caller<'a>,
    pub re: Option<Re>,
}

pub(crate) enum Caller<'a> {
    Session(&'a mut NodeSession),
    /// The operator, on the node's control socket.
    Shell(&'a Arc<Shared>),
}

/// The data for a handler that also serves a shell.
pub(crate) struct Acting {
    pub shared: Arc<Shared>,
    pub actor: Actor,
    /// `None` for a shell.
    pub session: Option<RequestContext>,
}

/// A handler's future is boxed before it is passed on, so that the code around it is compiled only once.
type Work<T> = BoxFuture<'static, Result<T, RequestError>>;

impl Call<'_> {
    pub fn with_session(
        self,
        start: impl FnOnce(&mut NodeSession, Option<Re>) -> Handling,
    ) -> Handling {
        match self.caller {
            Caller::Session(session) => start(session, self.re),
            Caller::Shell(_) => Handling::refused(self.re, needs_session()),
        }
    }

    pub fn with_user(self, start: impl FnOnce(RequestContext) -> Handling) -> Handling {
        self.with_session(|session, re| match RequestContext::of(session, re) {
            Ok(context) => start(context),
            Err(re) => Handling::refused(re, Refusal::not_joined()),
        })
    }

    /// Runs the work alone, so that it sees the effects of the session's earlier requests.
    pub fn for_member(
        self,
        work: Box<dyn FnOnce(RequestContext) -> Work<Answer> + Send>,
    ) -> Handling {
        self.with_user(|context| {
            Handling::Alone(Box::pin(async move {
                let mut answer = match work(context.clone()).await {
                    Ok(answer) => answer,
                    Err(error) => return context.error_reply::<()>(error).await.into_answer(),
                };
                for response in &mut answer.frames {
                    context
                        .shared
                        .access()
                        .restrict(&mut response.frame, &context.user.uid);
                }
                answer
            }))
        })
    }

    pub fn for_actor(self, work: Box<dyn FnOnce(Acting) -> Work<ServerFrame> + Send>) -> Handling {
        let Caller::Shell(shared) = self.caller else {
            return self.for_member(Box::new(|context| {
                let re = context.re.clone();
                let working = work(Acting {
                    shared: Arc::clone(&context.shared),
                    actor: Actor::of(&context),
                    session: Some(context),
                });
                Box::pin(async { Ok(Reply::to(re, working.await?).into_answer()) })
            }));
        };
        let working = work(Acting {
            shared: Arc::clone(shared),
            actor: Actor::at_machine(),
            session: None,
        });
        let re = self.re;
        Handling::Alone(Box::pin(async move {
            match working.await {
                Ok(frame) => Answer::frame(Response::to(re, frame)),
                Err(RequestError::Refused(refusal)) => Answer::refused(re, refusal),
                Err(RequestError::Store(error)) => Answer::refused(re, error.into()),
                Err(RequestError::NotInRoom(_)) => Answer::refused(re, needs_session()),
            }
        }))
    }

    /// The handler gets an actor only for a shell or a person, and none for an app or before the sign-in.
    pub fn for_anybody(
        self,
        answer: impl FnOnce(&Shared, Option<&Actor>) -> ServerFrame + Send + 'static,
    ) -> Handling {
        if let Caller::Session(session) = &self.caller
            && session
                .user()
                .is_none_or(|user| user.rights != Rights::Everything)
        {
            return Handling::Now(Answer::frame(Response::to(
                self.re,
                answer(session.shared(), None),
            )));
        }
        self.for_actor(Box::new(|by| {
            Box::pin(async move { Ok(answer(&by.shared, Some(&by.actor))) })
        }))
    }
}
