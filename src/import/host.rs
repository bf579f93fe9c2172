//! The node and the output that an import gets from the program that runs it, and the errors that it returns.

use chat_protocol::control::{ControlAnswer, ControlRequest, TypedControl};

pub trait Host {
    /// A node closes a connection that is silent for a minute, so each step of an import opens its own.
    fn connect(&self) -> impl Future<Output = Result<impl Node, ImportError>>;

    /// Prints a result.
    fn print(&self, text: &str) -> Result<(), ImportError>;

    /// Prints a line about the progress.
    fn notice(&self, line: &str);
}

/// A connection to a node's control socket.
pub trait Node {
    /// Sends a request, and returns whatever answers it.
    fn exchange(
        &mut self,
        request: ControlRequest,
    ) -> impl Future<Output = Result<ControlAnswer, ImportError>>;

    /// Returns the answer of the request's row. A refusal becomes an error.
    fn control<R: TypedControl>(
        &mut self,
        request: R,
    ) -> impl Future<Output = Result<R::Answer, ImportError>> {
        async {
            let answer = self.exchange(request.into()).await?;
            answer.into_answer().map_err(failure)
        }
    }
}

#[derive(Debug)]
pub enum ImportError {
    /// A mistake in the options.
    Wrong(String),
    Failed(String),
}

pub(crate) fn usage_error(why: impl std::fmt::Display) -> ImportError {
    ImportError::Wrong(why.to_string())
}

pub(crate) fn failure(why: impl std::fmt::Display) -> ImportError {
    ImportError::Failed(why.to_string())
}
