//! The traits by which a request knows its answer. The table of requests implements them.

use crate::{ClientFrame, ErrorCode, Refusal, ServerFrame};

pub trait TypedRequest: Into<ClientFrame> + Clone {
    type Answer: Answer;
}

pub trait Answer<Frame = ServerFrame>: Into<Frame> + Clone {
    /// Returns `None` for a frame of another type.
    fn from_frame(frame: Frame) -> Option<Self>;
}

/// Handles the requests of one row. [`ClientFrame::route`] needs it for every row.
pub trait Route<Request, Output> {
    fn route(self, request: Request) -> Output;
}

/// A request for one page of a list.
pub trait Paginated: TypedRequest<Answer: Page> {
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

impl<Frame: Clone, A: Answer<Frame>, B: Answer<Frame>> Answer<Frame> for Either<A, B>
where
    Self: Into<Frame>,
{
    fn from_frame(frame: Frame) -> Option<Self> {
        let first = A::from_frame(frame.clone()).map(Either::First);
        first.or_else(|| B::from_frame(frame).map(Either::Second))
    }
}

/// For a command that makes one of several requests, and prints whatever answers it.
impl TypedRequest for ClientFrame {
    type Answer = ServerFrame;
}

impl Answer for ServerFrame {
    fn from_frame(frame: ServerFrame) -> Option<Self> {
        Some(frame)
    }
}

impl ServerFrame {
    /// Returns the frame in the type that its request's row names.
    ///
    /// # Errors
    /// The server's refusal, or `internal` if the frame has another type.
    pub fn into_answer<A: Answer>(self) -> Result<A, Refusal> {
        match self {
            ServerFrame::Error(error) => Err(error.into()),
            frame => A::from_frame(frame).ok_or_else(unexpected_answer),
        }
    }
}

/// Like [`ServerFrame::into_answer`], for a line from a server.
pub fn decode_answer<A: Answer>(line: &str) -> Result<A, Refusal> {
    ServerFrame::decode(line)
        .map_err(|_| unexpected_answer())?
        .into_answer()
}

fn unexpected_answer() -> Refusal {
    Refusal::new(ErrorCode::Internal, "the node sent an unexpected answer")
}
