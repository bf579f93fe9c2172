//! The traits by which a request knows its answer. The table of requests implements them.

use super::{AnyFrame, AnyRequest, ExtensionBody, ExtensionRequest};
use crate::accounts::AccountRequest;
use crate::{ErrorCode, Refusal, ServerFrame};

pub trait TypedRequest: Into<AnyRequest> + Clone {
    type Answer: Answer;
}

pub trait Answer: Clone {
    /// Returns `None` for a frame of another type.
    fn from_frame(frame: AnyFrame) -> Option<Self>;
}

/// A request for one page of a list.
pub trait Paged: TypedRequest<Answer: Page> {
    /// Returns the request for the page that follows this request's answer; `None` after the last one.
    fn after(self, page: &Self::Answer) -> Option<Self>;
}

pub trait Page: Sized {
    type Position;

    /// Returns where the next page begins; `None` on the last page.
    fn next(&self) -> Option<Self::Position>;

    /// Puts the entries of the earlier pages before this page's own. All other fields stay those of this page.
    fn with_earlier(self, earlier: Option<Self>) -> Self;
}

/// The answer to a request whose fields choose between two frames.
#[derive(Clone, Debug, PartialEq)]
pub enum Either<A, B> {
    First(A),
    Second(B),
}

impl<A: Answer, B: Answer> Answer for Either<A, B> {
    fn from_frame(frame: AnyFrame) -> Option<Self> {
        let first = A::from_frame(frame.clone()).map(Either::First);
        first.or_else(|| B::from_frame(frame).map(Either::Second))
    }
}

impl<A: Into<ExtensionBody>, B: Into<ExtensionBody>> From<Either<A, B>> for ExtensionBody {
    fn from(answer: Either<A, B>) -> ExtensionBody {
        match answer {
            Either::First(first) => first.into(),
            Either::Second(second) => second.into(),
        }
    }
}

/// For a command that makes one of several requests, and prints whatever answers it.
impl TypedRequest for ExtensionRequest {
    type Answer = ExtensionBody;
}

/// Like the implementation for [`ExtensionRequest`].
impl TypedRequest for AccountRequest {
    type Answer = ServerFrame;
}

impl AnyFrame {
    /// # Errors
    /// The server's refusal, or `internal` if the frame has another type.
    pub fn into_answer<A: Answer>(self) -> Result<A, Refusal> {
        match self {
            AnyFrame::Released(ServerFrame::Error(error)) => Err(Refusal {
                code: error.code,
                message: error.message,
                retry_after_ms: error.retry_after_ms,
                suggestion: error.suggestion,
                member: error.member,
            }),
            frame => A::from_frame(frame).ok_or_else(unexpected_answer),
        }
    }
}

/// Like [`AnyFrame::into_answer`], for a line from a server.
pub fn decode_answer<A: Answer>(line: &str) -> Result<A, Refusal> {
    AnyFrame::decode(line)
        .map_err(|_| unexpected_answer())?
        .into_answer()
}

fn unexpected_answer() -> Refusal {
    Refusal::new(ErrorCode::Internal, "the node sent an unexpected answer")
}
